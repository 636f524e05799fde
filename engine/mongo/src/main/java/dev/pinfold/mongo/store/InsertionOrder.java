package dev.pinfold.mongo.store;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import java.util.Collections;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Returns the keys of the documents that were inserted into a collection, newest first, as far as
/// the engine's change feed reaches back. A key may belong to a document that was deleted later.
final class InsertionOrder implements Supplier<@Nullable String> {
  private static final int COMMITS_AT_ONCE = 64;

  private final Database database;
  private final String collection;
  private final long oldest;
  private long unread;
  private Iterator<String> keys = Collections.emptyIterator();

  InsertionOrder(Database database, Namespace namespace) {
    this.database = database;
    this.collection = namespace.stored();
    this.unread = database.sequence();
    this.oldest =
        database.changes(0, 1).stream()
            .mapToLong(CommittedChanges::sequence)
            .findFirst()
            .orElse(Long.MAX_VALUE);
  }

  /// Returns the next key, or null at the beginning of the feed.
  @Override
  public @Nullable String get() {
    while (!keys.hasNext() && unread >= oldest) {
      Operation.check();
      long after = Math.max(oldest - 1, unread - COMMITS_AT_ONCE);
      try {
        keys =
            database.changes(after, (int) (unread - after)).stream()
                .filter(commit -> commit.sequence() <= unread)
                .flatMap(this::inserted)
                .toList()
                .reversed()
                .iterator();
        unread = after;
      } catch (ProblemException e) {
        if (!e.problem().code().equals(ErrorCodes.CHANGES_GONE)) {
          throw e;
        }
        unread = -1;
      }
    }
    return keys.hasNext() ? keys.next() : null;
  }

  private Stream<String> inserted(CommittedChanges commit) {
    // A transaction commits an update as a deletion and an insertion.
    Set<String> deleted = ids(commit, Change.Kind.DELETED).collect(Collectors.toSet());
    return ids(commit, Change.Kind.CREATED).filter(id -> !deleted.contains(id));
  }

  private Stream<String> ids(CommittedChanges commit, Change.Kind kind) {
    return commit.changes().stream()
        .filter(change -> change.kind() == kind && change.collection().equals(collection))
        .map(Change::id);
  }
}
