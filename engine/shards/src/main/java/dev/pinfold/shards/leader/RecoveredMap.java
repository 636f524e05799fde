package dev.pinfold.shards.leader;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Header;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Rules;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardAssignment;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.map.Transfer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/// Computes the shard map of a one-node cluster from the replicas of a node that survived alone.
/// Each replica may have missed a different number of recent changes.
///
/// Not thread-safe.
public final class RecoveredMap {

  /// Added to the last collection number, because a replica may have seen higher ones than the map.
  private static final int LISTING_MARGIN = 1_000;

  /// Added to the epoch, so that the old cluster does not reach it if its nodes return.
  private static final long EPOCH_MARGIN = 1L << 32;

  private final ShardMap map = new ShardMap();
  private final Map<Integer, Long> replicas = new HashMap<>();
  private final Map<Integer, ShardAssignment> assignments = new HashMap<>();

  /// The slots of which each replica has all documents, by shard id.
  private final Map<Integer, Slots> complete = new HashMap<>();

  /// @param saved the map that the node had saved
  public RecoveredMap(MapUpdate saved) {
    map.apply(saved);
  }

  /// Takes a surviving replica into account.
  public void add(int shard, long replica, Database database) {
    replicas.put(shard, replica);
    if (shard == Shard.DIRECTORY) {
      Optional.ofNullable(new MapStore(database).load()).ifPresent(map::apply);
      return;
    }
    ShardAssignment stored = LeaderContext.storedAssignment(database);
    if (stored != null) {
      assignments.put(shard, stored);
      Transfer transfer = stored.transfer();
      Slots slots = stored.shard().slots();
      boolean received =
          transfer != null
              && transfer.isOpen()
              && transfer.target() == shard
              && TransferWorker.hasCopied(database, transfer);
      complete.put(shard, received ? slots.with(Objects.requireNonNull(transfer).slots()) : slots);
    }
  }

  /// A replica that missed the end of a split or merge lacks old documents, not just recent
  /// changes.
  private boolean isComplete(Shard shard) {
    Slots stored = complete.getOrDefault(shard.id(), Slots.NONE);
    return shard.slots().isEmpty()
        || (stored.from() <= shard.slots().from() && shard.slots().to() <= stored.to());
  }

  /// Stores the map of the new cluster in the directory's database, and returns it. The cluster has
  /// a new id, so the old nodes cannot join it with their data.
  ///
  /// @throws ProblemException `shards_missing`
  public MapUpdate store(Node self, Database directory) {
    map.transfers().forEach(this::settle);
    List<Shard> shards = new ArrayList<>();
    for (Shard old : map.shards()) {
      Long number = replicas.get(old.id());
      if (number == null || !isComplete(old)) {
        throw missing(List.of(old.id()));
      }
      Copy copy = new Copy(number, self.name(), self.port(), Copy.Role.VOTING, 0);
      shards.add(
          new Shard(
              old.id(),
              old.slots(),
              old.region(),
              old.tier(),
              Shard.Stage.NEW,
              List.of(copy),
              old.changed()));
    }
    Header old = map.header();
    long epoch =
        EPOCH_MARGIN
            + assignments.values().stream()
                .mapToLong(ShardAssignment::epoch)
                .reduce(old.epoch(), Math::max);
    MapUpdate recovered =
        new MapUpdate(
            true,
            new Header(
                old.format(),
                UUID.randomUUID().toString(),
                old.key(),
                epoch,
                epoch,
                old.lastShard(),
                old.lastNumber(),
                old.lastListing() + LISTING_MARGIN,
                old.regions()),
            List.of(self),
            shards,
            map.transfers(),
            map.listings(),
            MapUpdate.Removed.NONE);
    new MapStore(directory).replace(recovered);
    return recovered;
  }

  /// Returns the error for a node that lacks the replicas of these shards.
  public static ProblemException missing(List<Integer> shards) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.SHARDS_MISSING,
                "this node has no complete replica of some shards, so the documents cannot be recovered"
                    + " from it: move its directory \"shards\" and any datasets of replicas aside, and restore"
                    + " the documents from a backup")
            .with("shards", shards.stream().limit(20).toList()));
  }

  /// Ends a transfer. It is completed if the source has already given up the slots, because it may
  /// have deleted their documents. Otherwise it is rolled back.
  private void settle(Transfer transfer) {
    ShardAssignment source = assignments.get(transfer.source());
    if (source != null
        && source.epoch() > map.epoch()
        && !source.shard().slots().has(transfer.slots().from())
        && replicas.containsKey(transfer.target())) {
      apply(new Event.CaughtUp(transfer.id()));
      apply(new Event.Copied(transfer.id()));
    }
    apply(new Event.Undo(transfer.id()));
    if (!replicas.containsKey(transfer.source())) {
      apply(new Event.Cleaned(transfer.id()));
    }
  }

  private void apply(Event event) {
    Optional.ofNullable(Rules.amend(map, event, System.currentTimeMillis())).ifPresent(map::apply);
  }
}
