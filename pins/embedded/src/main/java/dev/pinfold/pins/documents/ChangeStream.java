package dev.pinfold.pins.documents;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinStore.Feed;
import dev.pinfold.pins.PinStore.PinChange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Reads the changes of pins from the engine's change feed. The newest commits are decoded once
/// for all readers, such as feeds, webhooks and the health monitor.
///
/// Thread-safe.
final class ChangeStream {
  private static final int COMMITS_PER_READ = 64;

  /// The limit on cached commits and changes together.
  private static final int CACHED_MAX = 4_096;

  private record Commit(long number, List<PinChange> changes) {}

  private final Database database;

  /// The newest decoded commits by the number of their predecessor.
  private final NavigableMap<Long, Commit> recent = new TreeMap<>();

  private int cached;

  ChangeStream(Database database) {
    this.database = database;
  }

  /// Returns up to `max` whole commits, and stops once they have `max` changes.
  Feed after(long position, int max) {
    List<PinChange> changes = new ArrayList<>();
    long last = position;
    int commits = 0;
    while (commits < max && changes.size() < max) {
      int wanted = Math.min(COMMITS_PER_READ, max - commits);
      // Only the engine knows whether an older commit is still retained.
      List<Commit> known =
          database.sequence() - last <= CACHED_MAX ? lookUp(last, wanted) : List.of();
      List<Commit> some = known.isEmpty() ? read(last, wanted) : known;
      if (some.isEmpty()) {
        break;
      }
      for (Commit commit : some) {
        if (changes.size() < max) {
          changes.addAll(commit.changes());
          last = commit.number();
        }
      }
      commits += some.size();
    }
    return new Feed(changes, last);
  }

  private synchronized List<Commit> lookUp(long after, int max) {
    List<Commit> commits = new ArrayList<>();
    for (Commit next = recent.get(after);
        next != null && commits.size() < max;
        next = recent.get(next.number())) {
      commits.add(next);
    }
    return commits;
  }

  private List<Commit> read(long after, int max) {
    List<Commit> commits = database.changes(after, max).stream().map(ChangeStream::decode).toList();
    remember(after, commits);
    return commits;
  }

  private synchronized void remember(long after, List<Commit> commits) {
    long previous = after;
    for (Commit commit : commits) {
      // Position 0 means the oldest retained commit, which changes over time.
      if (previous > 0 && recent.putIfAbsent(previous, commit) == null) {
        cached += 1 + commit.changes().size();
      }
      previous = commit.number();
    }
    while (cached > CACHED_MAX) {
      cached -= 1 + recent.pollFirstEntry().getValue().changes().size();
    }
  }

  private static Commit decode(CommittedChanges commit) {
    List<PinChange> changes = new ArrayList<>();
    for (Change change : commit.changes()) {
      if (change.collection().equals(DocumentPinStore.PINS)) {
        changes.add(
            new PinChange(
                commit.sequence(),
                commit.time(),
                Cid.parse(change.id()),
                change.kind() == Change.Kind.DELETED));
      }
    }
    return new Commit(commit.sequence(), List.copyOf(changes));
  }
}
