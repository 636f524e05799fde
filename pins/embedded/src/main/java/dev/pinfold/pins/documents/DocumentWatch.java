package dev.pinfold.pins.documents;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.pins.ChangeWatch;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/// Reads changed records from the change feed. The feed omits counters, so the store reports the
/// accounts; no other process can write to it.
final class DocumentWatch implements ChangeWatch {

  private static final int COMMITS_MAX = 1_000;

  private final Database database;
  private final Set<Integer> charged = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;
  private long position;

  DocumentWatch(Database database) {
    this.database = database;
    this.position = database.sequence();
  }

  /// Notes the accounts of a transaction that has committed. Thread-safe.
  void charged(Set<Integer> accounts) {
    if (!closed) {
      charged.addAll(accounts);
    }
  }

  @Override
  public void drain(BiConsumer<String, String> records, IntConsumer accounts) {
    for (int account : List.copyOf(charged)) {
      charged.remove(account);
      accounts.accept(account);
    }
    for (long end = database.sequence(); position < end; ) {
      List<CommittedChanges> commits = database.changes(position, COMMITS_MAX);
      commits.forEach(
          commit ->
              commit.changes().forEach(change -> records.accept(change.collection(), change.id())));
      position = commits.isEmpty() ? end : commits.getLast().sequence();
    }
  }

  @Override
  public void close() {
    closed = true;
    charged.clear();
  }
}
