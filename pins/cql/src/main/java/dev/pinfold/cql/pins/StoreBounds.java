package dev.pinfold.cql.pins;

import dev.pinfold.cql.pins.changes.ChangeLog;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.counts.CountSubject;
import dev.pinfold.cql.pins.counts.Counts;
import dev.pinfold.cql.pins.lists.Entries;
import dev.pinfold.cql.pins.lists.ListTable;
import dev.pinfold.cql.pins.lists.Slice;
import dev.pinfold.cql.pins.lists.Widths;
import dev.pinfold.cql.pins.rows.History;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.writers.WriterTable;
import dev.pinfold.model.PinDigests;

/// Partitioning constants of the store, for capacity planning.
public final class StoreBounds {

  /// Number of partitions of table `pins`.
  public static final long SLOTS = 1L << Slots.BITS;

  /// Retention of former states of pins.
  public static final long BEFORE_SECONDS = PinRows.BEFORE_SECONDS;

  /// Duration of one writer's partition of former states.
  public static final double HISTORY_BUCKET_SECONDS = (1L << History.BUCKET_BITS) / 1e6;

  /// Retention of the rows of removed pins.
  public static final long GONE_SECONDS = PinRows.GONE_SECONDS;

  /// Number of entries that makes a slice full, so that it is narrowed.
  public static final int SLICE_FULL = Widths.Limits.DEFAULT.full();

  /// One insertion in so many counts the entries of its slice.
  public static final int SLICE_LOOKED = Widths.Limits.DEFAULT.looked();

  /// Target number of entries for slices after narrowing.
  public static final int SLICE_AIM = Widths.AIM;

  /// Time until all nodes know a new width.
  public static final double SLICE_LEAD_SECONDS =
      (Widths.Limits.DEFAULT.leadMillis() + Widths.Limits.DEFAULT.knownNanos() / 1_000_000)
          / 1_000.0;

  /// Number of groups of an owner's widths.
  public static final int WIDTH_BUCKETS = Widths.BUCKETS;

  /// Default duration of a slice in a peer's queue.
  public static final double PEER_SLICE_SECONDS = seconds(ListTable.PEERS.shift());

  /// Default duration of a slice in the queues shared by all owners.
  public static final double QUEUE_SLICE_SECONDS = seconds(ListTable.DUE.shift());

  /// Number of parts of each of those queues.
  public static final int QUEUE_PARTS = Entries.PARTS;

  /// Maximum number of narrow slices in one era: rows of a partition of the directory.
  public static final long ERA_SLICES = Slice.narrowInEra();

  /// Duration of an era.
  public static final double ERA_SECONDS = seconds(Slice.ERA);

  /// Duration of the narrowest wide slices, which the directory lists outside the eras.
  public static final double WIDE_SLICE_SECONDS = seconds(Slice.NARROW);

  /// Maximum number of one writer's changes in a wide segment of the feed.
  public static final int SEGMENT_CHANGES = ChangeLog.WIDE_CHANGES;

  /// Maximum duration of a segment.
  public static final long SEGMENT_SECONDS = ChangeLog.WIDE_LENGTH.toSeconds();

  /// Duration of the segments that follow a full one.
  public static final double NARROW_SEGMENT_SECONDS = ChangeLog.NARROW_LENGTH.toMillis() / 1e3;

  /// Maximum number of events of a CID, before the oldest are deleted.
  public static final int EVENTS = Events.KEPT + Events.TRIM_EVERY;

  /// Maximum number of writing nodes.
  public static final int WRITERS = WriterTable.WRITERS_MAX;

  /// Number of partitions of the directory of peers.
  public static final int PEER_BUCKETS = Counts.PEER_BUCKETS;

  /// Number of partitions of one peer in the index of placements.
  public static final int PLACEMENT_BUCKETS = PinDigests.BUCKETS;

  /// Number of counted subjects that hold the digests of one peer.
  public static final int DIGEST_ROWS = PinDigests.BUCKETS / CountSubject.DIGESTS;

  /// Retention of the changes of registry records.
  public static final double LOG_SECONDS = RegistryLog.KEPT_SECONDS;

  /// Number of partitions of those changes in a period.
  public static final int LOG_BUCKETS = 1 << RegistryLog.BUCKET_LEVEL;

  /// Duration of one partition of those changes.
  public static final double LOG_PERIOD_SECONDS = RegistryLog.PERIOD_MICROS / 1e6;

  private StoreBounds() {}

  private static double seconds(int shift) {
    return (1L << shift) / 1_000.0;
  }
}
