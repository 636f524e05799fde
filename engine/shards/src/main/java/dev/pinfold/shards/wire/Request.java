package dev.pinfold.shards.wire;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Home;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.plan.Load;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A request to a node. Each comment names the [Reply] type; if it names none, the response is
/// `true`.
public sealed interface Request {
  /// Checks that the node is running.
  @JsonTypeName("Ping")
  record Ping() implements Request {}

  /// Asks whether the node leads a shard, and for its map updates after an epoch: [Reply.Probed].
  @JsonTypeName("Probe")
  record Probe(int shard, long since) implements Request {}

  /// Gets the active users of the shards that the node leads: [Reply.ActiveUsers].
  @JsonTypeName("CountUsers")
  record CountUsers() implements Request {}

  /// Reads the directory's mirror of a collection: [Reply.Mirrored].
  ///
  /// @param documents false to read only the version
  @JsonTypeName("ReadMirror")
  record ReadMirror(String collection, boolean documents) implements ToDirectory {}

  /// Replaces the directory's mirror of a collection. The response is false if its version is not
  /// the expected one.
  ///
  /// @param expected null if no mirror is expected
  /// @param documents null if the collection is too large for a mirror
  @JsonTypeName("WriteMirror")
  record WriteMirror(
      String collection,
      @Nullable String expected,
      String version,
      @Nullable Map<String, byte[]> documents)
      implements ToDirectory {}

  /// A request to the directory leader.
  sealed interface ToDirectory extends Request {}

  /// Applies an event: [Reply.Amended], which includes all updates made before the request.
  ///
  /// @param event the event, or null to only read the updates
  /// @param knowsHomes true, or null from a release before 1.0.0
  @JsonTypeName("Propose")
  record Propose(@Nullable Event event, long since, @Nullable Boolean knowsHomes)
      implements ToDirectory {}

  /// A node's periodic report: [Reply.HeartbeatAck], which is sent early if the map changes.
  ///
  /// @param loads the load of each shard that the node leads
  /// @param voters the number of responsive voters in each Raft group that the node leads
  /// @param pressure the disk pressure, from 0 (enough free space) to 1 (full)
  /// @param onePort always true, because release 1.0.0 checks it
  /// @param knowsHomes true, or null from a release before 1.0.0
  @JsonTypeName("Heartbeat")
  record Heartbeat(
      String node,
      long since,
      List<Load> loads,
      Map<Integer, Integer> voters,
      double pressure,
      @Nullable Boolean onePort,
      @Nullable Boolean knowsHomes)
      implements ToDirectory {}

  /// Gets an [Overview] that lists shards from an id upward.
  @JsonTypeName("Survey")
  record Survey(int from, int limit) implements ToDirectory {}

  /// Makes a [Plan], and starts it if `begin` is true.
  @JsonTypeName("MakePlan")
  record MakePlan(boolean begin) implements ToDirectory {}

  /// Splits a shard. The response is the [Plan] that was started.
  @JsonTypeName("Divide")
  record Divide(int shard, @Nullable String tier) implements ToDirectory {}

  /// Gets a [dev.pinfold.shards.plan.RegionOverview].
  @JsonTypeName("SurveyRegions")
  record SurveyRegions() implements ToDirectory {}

  /// A change of the homes or shares; see [dev.pinfold.shards.map.RegionRules].
  sealed interface ChangeRegions extends ToDirectory {}

  @JsonTypeName("AddHome")
  record AddHome(String name, String region) implements ChangeRegions {}

  @JsonTypeName("AdoptHomes")
  record AdoptHomes(List<Home> homes) implements ChangeRegions {}

  @JsonTypeName("MoveHome")
  record MoveHome(String name, String region) implements ChangeRegions {}

  @JsonTypeName("SetShares")
  record SetShares(Map<String, Integer> shares) implements ChangeRegions {}

  /// A request to a shard leader.
  sealed interface ToShard extends Request {
    int shard();
  }

  /// A request that is valid only while the sender's route is current.
  sealed interface Routed extends ToShard {
    Route route();

    @Override
    default int shard() {
      return route().shard();
    }
  }

  /// Reads a document, or the JSON at a path in it: [Reply.Done].
  @JsonTypeName("Get")
  record Get(Route route, int collection, String id, @Nullable String path) implements Routed {}

  /// Gets a collection's document count or its schema: [Reply.Done].
  @JsonTypeName("Describe")
  record Describe(Route route, int collection, boolean schema) implements Routed {}

  /// Waits until the shard has applied a catalog epoch: [Reply.Synced].
  @JsonTypeName("Sync")
  record Sync(int shard, long catalog) implements ToShard {}

  /// Checks the leader's replica: [dev.pinfold.documents.transaction.Check.Report].
  @JsonTypeName("Inspect")
  record Inspect(Route route, boolean files) implements Routed {}

  /// Asks the deciding shard whether a transaction committed. If it did not, it never will.
  @JsonTypeName("Outcome")
  record Outcome(int shard, String transaction) implements ToShard {
    /// The minimum time for which a commit decision is kept.
    public static final Duration KEPT = Duration.ofSeconds(30);
  }

  /// Lists the shard's prepared transactions: [Reply.Prepared].
  @JsonTypeName("ListPrepared")
  record ListPrepared(int shard) implements ToShard {}

  /// Reads the next documents in a range of slots: [Reply.Delivery].
  ///
  /// @param collection the collection to resume in, or 0 to start with the first
  /// @param after the document id to resume after, or null
  @JsonTypeName("Pull")
  record Pull(int shard, Slots slots, int collection, @Nullable String after) implements ToShard {}

  /// Reads the documents in a range of slots that changed after a commit: [Reply.Delivery].
  @JsonTypeName("Follow")
  record Follow(int shard, long transfer, Slots slots, long after) implements ToShard {}

  /// Gets the commit after which a new change reader starts, as a number.
  ///
  /// @param millis the time to start at, or null for the end of the log
  @JsonTypeName("LocateChanges")
  record LocateChanges(int shard, Slots slots, @Nullable Long millis) implements ToShard {}

  /// Reads the shard's change log after a commit: [ChangePage].
  ///
  /// @param slots the slots that the shard owned at that commit
  /// @param changes the number of changes at which the page ends
  @JsonTypeName("ReadChanges")
  record ReadChanges(int shard, Slots slots, long after, int changes) implements ToShard {}

  /// Opens a view, or retakes its snapshot: [Reply.Seen]. The view uses the link until [End].
  ///
  /// @param alone whether the view covers only this shard, and so needs no [Confirm]
  @JsonTypeName("Look")
  record Look(Route route, long age, boolean alone) implements Routed {}

  /// Begins a transaction on a shard. The transaction uses the link until it ends.
  @JsonTypeName("Begin")
  record Begin(Route route, String transaction, long age, String label, Step first)
      implements Routed {}

  /// One step of a transaction.
  ///
  /// @param holdsLater whether the transaction holds locks on a shard with a higher id, or is
  ///     waiting for several shards at once
  /// @param request a [Do], or a request that reads, checks or ends the transaction
  @JsonTypeName("Step")
  record Step(boolean holdsLater, Request request) implements Request {}

  /// Runs an operation: [Reply.Done].
  ///
  /// @param commit whether it is the transaction's only operation and should be committed
  ///     immediately, unless other shards must take part
  @JsonTypeName("Do")
  record Do(Operation operation, boolean commit) implements Request {}

  /// Fails if an older transaction has wounded this one.
  @JsonTypeName("Check")
  record Check() implements Request {}

  /// Announces that a cross-shard transaction has all its locks. Views must wait until it ends.
  @JsonTypeName("Admit")
  record Admit() implements Request {}

  /// Prepares the transaction: stores it and keeps its locks until the deciding shard has decided.
  @JsonTypeName("Prepare")
  record Prepare(int decider) implements Request {}

  /// Commits and ends the transaction.
  ///
  /// @param prepared the prepared shards if this commit decides for them; null for a single-shard
  ///     transaction or a prepared participant
  @JsonTypeName("Commit")
  record Commit(@Nullable List<Integer> prepared) implements Request {}

  /// Confirms that the reads were valid. For a transaction, this ends it, and fails if they were
  /// not.
  @JsonTypeName("Confirm")
  record Confirm() implements Request {}

  /// Ends a view or aborts a transaction. It has no response.
  @JsonTypeName("End")
  record End() implements Request {}

  /// A read within a view or transaction.
  sealed interface Reading extends Request {}

  /// Reads documents by id, omitting those that do not exist: [Reply.Batch].
  @JsonTypeName("Read")
  record Read(int collection, List<String> ids) implements Reading {}

  /// Reads the counters with a name prefix, within a view: [Reply.Counted].
  @JsonTypeName("Count")
  record Count(String prefix) implements Request {}

  /// Opens a cursor, replacing any with the same number: [Reply.Batch].
  @JsonTypeName("Open")
  record Open(int cursor, int collection, Scan scan, int rows, int bytes) implements Reading {}

  /// Reads the next items of a cursor: [Reply.Batch].
  @JsonTypeName("More")
  record More(int cursor, int rows, int bytes) implements Reading {}

  @JsonTypeName("Close")
  record Close(int cursor) implements Reading {}

  /// The data that a cursor scans.
  sealed interface Scan {}

  /// The results of a query.
  ///
  /// @param slot the only slot that can contain matches, or null
  @JsonTypeName("OfRows")
  record OfRows(byte[] query, @Nullable Integer slot) implements Scan {}

  @JsonTypeName("OfEntries")
  record OfEntries(int index, byte[] from, byte[] to, boolean down) implements Scan {}

  @JsonTypeName("OfDocuments")
  record OfDocuments(Slots slots, byte @Nullable [] after) implements Scan {}
}
