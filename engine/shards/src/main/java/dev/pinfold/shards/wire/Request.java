package dev.pinfold.shards.wire;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.plan.Load;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a node is asked. Each names the [Reply] that it gets; the others get `true`.
public sealed interface Request {
  /// Whether it is there.
  @JsonTypeName("Ping")
  record Ping() implements Request {}

  /// Whether it leads a shard, and what its map has behind an epoch: [Reply.Probed].
  @JsonTypeName("Probe")
  record Probe(int shard, long since) implements Request {}

  /// For the leader of the directory.
  sealed interface ToDirectory extends Request {}

  /// [Reply.Amended], with all that was amended before the request.
  ///
  /// @param event null to read only
  @JsonTypeName("Propose")
  record Propose(@Nullable Event event, long since) implements ToDirectory {}

  /// The regular report of a node: [Reply.Tidings], as soon as there are any.
  ///
  /// @param loads of the shards that it leads
  /// @param voters of those and of the directory: how many copies answer, and have their votes
  /// @param pressure from 0 while it has room to 1 when it is full
  @JsonTypeName("Heartbeat")
  record Heartbeat(
      String node, long since, List<Load> loads, Map<Integer, Integer> voters, double pressure)
      implements ToDirectory {}

  /// An [Overview] with shards from an id on.
  @JsonTypeName("Survey")
  record Survey(int from, int limit) implements ToDirectory {}

  /// A [Plan], which is begun too if that is wanted.
  @JsonTypeName("MakePlan")
  record MakePlan(boolean begin) implements ToDirectory {}

  /// A shard is to be split: the [Plan] that was begun.
  @JsonTypeName("Divide")
  record Divide(int shard, @Nullable String tier) implements ToDirectory {}

  /// For the leader of a shard.
  sealed interface ToShard extends Request {
    int shard();
  }

  /// One that counts only while the shard is as its sender knows it.
  sealed interface Routed extends ToShard {
    Route route();

    @Override
    default int shard() {
      return route().shard();
    }
  }

  /// A document, or the JSON of a part of it: [Reply.Done].
  @JsonTypeName("Get")
  record Get(Route route, int collection, String id, @Nullable String path) implements Routed {}

  /// The number of a collection's documents, and its schema if that is wanted: [Reply.Done].
  @JsonTypeName("Describe")
  record Describe(Route route, int collection, boolean schema) implements Routed {}

  /// The shard is to have the collections and indexes of an epoch: [Reply.Synced].
  @JsonTypeName("Sync")
  record Sync(int shard, long catalog) implements ToShard {}

  /// The [dev.pinfold.documents.transaction.Check.Report] of the leader's copy.
  @JsonTypeName("Inspect")
  record Inspect(Route route, boolean files) implements Routed {}

  /// Whether a transaction that this shard decides is committed. If it is not, it never will be.
  @JsonTypeName("Outcome")
  record Outcome(int shard, String transaction) implements ToShard {
    /// For so long at least a decision stays on record.
    public static final Duration KEPT = Duration.ofSeconds(30);
  }

  /// The transactions that are prepared here: [Reply.Prepared].
  @JsonTypeName("ListPrepared")
  record ListPrepared(int shard) implements ToShard {}

  /// The next documents of some slots: [Reply.Delivery].
  ///
  /// @param collection 0 for the first
  /// @param after the id that they lie behind, or null
  @JsonTypeName("Pull")
  record Pull(int shard, Slots slots, int collection, @Nullable String after) implements ToShard {}

  /// The documents of some slots that have changed behind a commit: [Reply.Delivery].
  @JsonTypeName("Follow")
  record Follow(int shard, long transfer, Slots slots, long after) implements ToShard {}

  /// Begins a view, which has the link until [End]; or takes its moment again: [Reply.Seen].
  ///
  /// @param alone whether it is of no other shard, and so needs no [Confirm]
  @JsonTypeName("Look")
  record Look(Route route, long age, boolean alone) implements Routed {}

  /// Begins a shard's part in a transaction, which has the link until it ends.
  @JsonTypeName("Begin")
  record Begin(Route route, String transaction, long age, String label, Step first)
      implements Routed {}

  /// A step of it.
  ///
  /// @param holdsLater whether the transaction holds locks on a later shard, or waits for several
  /// at once
  /// @param request a [Do], or one that reads, checks or ends it
  @JsonTypeName("Step")
  record Step(boolean holdsLater, Request request) implements Request {}

  /// [Reply.Done].
  ///
  /// @param commit whether it is the only one, and is to be committed unless other shards must
  /// agree
  @JsonTypeName("Do")
  record Do(Operation operation, boolean commit) implements Request {}

  /// Fails if the transaction is wounded.
  @JsonTypeName("Check")
  record Check() implements Request {}

  /// A transaction of several shards has all its locks: views are to wait for its end.
  @JsonTypeName("Admit")
  record Admit() implements Request {}

  /// It is to be kept, with its locks, until a shard has decided.
  @JsonTypeName("Prepare")
  record Prepare(int decider) implements Request {}

  /// Commits and ends.
  ///
  /// @param prepared the shards that this decides for; null if it is alone, or was prepared itself
  @JsonTypeName("Commit")
  record Commit(@Nullable List<Integer> prepared) implements Request {}

  /// Whether what was read counts. A transaction fails otherwise, and ends with it.
  @JsonTypeName("Confirm")
  record Confirm() implements Request {}

  /// Ends a view, or a transaction that is not committed. It has no reply.
  @JsonTypeName("End")
  record End() implements Request {}

  /// Within a view or a transaction.
  sealed interface Reading extends Request {}

  /// Those that are there of some documents: [Reply.Batch].
  @JsonTypeName("Read")
  record Read(int collection, List<String> ids) implements Reading {}

  /// Within a view: [Reply.Counted].
  @JsonTypeName("Count")
  record Count(String prefix) implements Request {}

  /// Opens a cursor, in the place of one of that number: [Reply.Batch].
  @JsonTypeName("Open")
  record Open(int cursor, int collection, Scan scan, int rows, int bytes) implements Reading {}

  /// [Reply.Batch].
  @JsonTypeName("More")
  record More(int cursor, int rows, int bytes) implements Reading {}

  @JsonTypeName("Close")
  record Close(int cursor) implements Reading {}

  /// What a cursor goes through.
  sealed interface Scan {}

  /// The results of a query.
  ///
  /// @param slot the only one that can have any, or null
  @JsonTypeName("OfRows")
  record OfRows(byte[] query, @Nullable Integer slot) implements Scan {}

  @JsonTypeName("OfEntries")
  record OfEntries(int index, byte[] from, byte[] to, boolean down) implements Scan {}

  @JsonTypeName("OfDocuments")
  record OfDocuments(Slots slots, byte @Nullable [] after) implements Scan {}
}
