package dev.pinfold.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.ChangeReader;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

/// A read view of a database together with the collections that it had at that time. Every
/// transaction is in it completely or not at all.
///
/// @param feed a position in the change feed from before the view
record DocumentCut(Database database, ReadView view, Contents contents, String feed)
    implements AutoCloseable {

  private static final int IDS_MAX = 50_000;

  /// The longest wait for a commit that a shard has stored but does not report yet.
  private static final Duration SILENCE = Duration.ofSeconds(30);

  private static final Duration LOOK = Duration.ofMillis(5);

  /// Opens a view.
  ///
  /// @throws ProblemException `catalog_changed`, and the errors of the database
  static DocumentCut take(Database database) {
    return take(database, database.changeReader().position(), Contents.describe(database));
  }

  /// Like [#take(Database)], for a caller that has just read the end of the feed and the
  /// collections.
  static DocumentCut take(Database database, String feed, List<Contents.Described> before) {
    ReadView view = database.readView();
    try {
      Contents contents = Contents.of(database, view);
      if (!contents.collections().equals(before)) {
        throw catalogChanged();
      }
      return new DocumentCut(database, view, contents, feed);
    } catch (RuntimeException e) {
      view.close();
      throw e;
    }
  }

  /// Returns whether an error is worth another attempt with a new view at once.
  static boolean isTransient(ProblemException e) {
    return Set.of(ErrorCodes.CATALOG_CHANGED, ErrorCodes.VIEW_LOST).contains(e.problem().code());
  }

  static ProblemException catalogChanged() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.BUSY,
            ErrorCodes.CATALOG_CHANGED,
            "collections or indexes were changed while the backup was reading them"));
  }

  /// Checks that everything read so far is valid. A view reads collections by name, and finds
  /// nothing in one that was dropped after it was opened.
  ///
  /// @throws ProblemException `catalog_changed`
  void confirm() {
    if (!new Contents(Contents.describe(database), Map.of())
        .names()
        .entrySet()
        .containsAll(contents.names().entrySet())) {
      throw catalogChanged();
    }
  }

  /// Lists, in batches, the ids of all documents that changed between a position in the change feed
  /// and this view. It may list an id twice, and ids that changed later.
  ///
  /// @throws ProblemException `changes_gone`
  void changedSince(String position, BiConsumer<Contents.Described, Set<String>> each) {
    Map<String, Set<String>> changed = new HashMap<>();
    ChangeReader reader = database.changeReader(position);
    long heard = System.nanoTime();
    int count = 0;
    // The first peek also rejects a position that the feed does not have.
    for (CommittedChanges commit = reader.peek(); !reader.isCaughtUp(); commit = reader.peek()) {
      Archive.stopIfInterrupted();
      if (commit == null) {
        awaitMore(heard);
        continue;
      }
      for (Change change : commit.changes()) {
        if (changed.computeIfAbsent(change.collection(), _ -> new HashSet<>()).add(change.id())) {
          count++;
        }
      }
      reader.advance();
      if (count >= IDS_MAX) {
        pass(changed, each);
        count = 0;
      }
      heard = System.nanoTime();
    }
    pass(changed, each);
  }

  private static void awaitMore(long heard) {
    if (System.nanoTime() - heard > SILENCE.toNanos()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.SHARD_UNAVAILABLE,
              "the change feed has stalled before its end"));
    }
    LockSupport.parkNanos(LOOK.toNanos());
  }

  private void pass(
      Map<String, Set<String>> changed, BiConsumer<Contents.Described, Set<String>> each) {
    for (Contents.Described collection : contents.collections()) {
      Set<String> ids = changed.get(collection.name());
      if (ids != null) {
        each.accept(collection, ids);
      }
    }
    changed.clear();
  }

  @Override
  public void close() {
    view.close();
  }
}
