package dev.pinfold.shards.leader;

import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.ShardAssignment;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Serves the target of a slot transfer with documents from the source shard. Every response has
/// the documents' current state, so the target can safely repeat any request.
record TransferSource(LeaderContext context) {
  private static final int DOCUMENTS_MAX = 500;
  private static final int BYTES_MAX = 2 << 20;

  Reply.Delivery pull(Request.Pull pull) {
    long start = System.nanoTime();
    long commit = context.database.sequence();
    List<Reply.Moved> found = new ArrayList<>();
    long bytes = 0;
    try (ReadView view = context.database.readView()) {
      for (int collection :
          context.collections().stream().filter(number -> number >= pull.collection()).toList()) {
        try (DocumentCursor all =
            view.scan(
                CollectionInfo.stored(collection),
                pull.slots().from(),
                pull.slots().to(),
                collection == pull.collection() ? pull.after() : null)) {
          while (found.size() < DOCUMENTS_MAX && bytes < BYTES_MAX && all.next()) {
            byte[] document = all.read().portable();
            found.add(new Reply.Moved(collection, all.id(), document));
            bytes += document.length;
          }
        }
      }
    }
    verify(pull.slots(), start);
    return new Reply.Delivery(found, commit, !found.isEmpty(), null);
  }

  Reply.Delivery follow(Request.Follow follow) {
    long start = System.nanoTime();
    ShardAssignment assignment = context.assignment();
    boolean sealed =
        assignment != null
            && assignment.isFenced()
            && context.tasks.await(
                () -> context.isSealedFor(follow.transfer()), Duration.ofMillis(50));
    List<CommittedChanges> commits = context.database.changes(follow.after(), DOCUMENTS_MAX);
    Map<Map.Entry<Integer, String>, Reply.Moved> found = new LinkedHashMap<>();
    long reached = follow.after();
    long bytes = 0;
    int taken = 0;
    try (ReadView view = context.database.readView()) {
      for (; taken < commits.size() && found.size() < DOCUMENTS_MAX && bytes < BYTES_MAX; taken++) {
        reached = commits.get(taken).sequence();
        for (Change change : commits.get(taken).changes()) {
          int collection = CollectionInfo.numberOf(change.collection());
          if (collection != 0
              && follow.slots().has(context.host.map().slot(change.id()))
              && !found.containsKey(Map.entry(collection, change.id()))) {
            byte[] document = Operations.portable(view.read(change.collection(), change.id()));
            found.put(
                Map.entry(collection, change.id()),
                new Reply.Moved(collection, change.id(), document));
            bytes += document == null ? 0 : document.length;
          }
        }
      }
      boolean more = taken < commits.size() || taken == DOCUMENTS_MAX;
      Map<String, Long> counters =
          sealed && !more ? LeaderContext.counters(view, "", follow.slots()) : null;
      verify(follow.slots(), start);
      return new Reply.Delivery(List.copyOf(found.values()), reached, more, counters);
    }
  }

  /// Checks that this shard still owns the slots. After losing them it deletes their documents, so
  /// the read could be incomplete.
  private void verify(Slots slots, long since) {
    context.confirm(since);
    ShardAssignment assignment = context.assignment();
    if (assignment == null || !assignment.shard().slots().covers(slots)) {
      throw context.elsewhere("it does not own the requested slots");
    }
  }
}
