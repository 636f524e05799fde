package dev.pinfold.cql.pins.lists;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.cql.session.Cql;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/// Adapts the width of a list's slices to its insertion rate.
///
/// A list starts with the default width of its table. When a slice reaches [Limits#full] entries,
/// the nodes switch to narrower slices from a position slightly in the future, so that all of them
/// learn the new width in time. If an import fills old positions, the new width applies
/// immediately. A node with outdated widths inserts into the wide slice, where readers still find
/// the entry. A deletion from the narrow slice then misses that entry and leaves it stale.
///
/// Two mechanisms detect a full slice. Each node counts its own insertions into recently used
/// slices, which detects fast growth even if entries are deleted equally fast. In addition, one in
/// [Limits#looked] insertions counts the slice's entries, which detects slow growth and growth from
/// many nodes. A slice therefore exceeds `full` by at most a small multiple of [Limits#looked].
///
/// After a burst, slices widen again step by step whenever a node's insertions into one slice would
/// not have filled a much wider one.
///
/// Safe for use by many threads.
public final class Widths {

  private static final String READ =
      "SELECT list, since, shift FROM slice_widths WHERE entity = ? AND bucket = ?"
          + " LIMIT 10000";

  private static final String PUT =
      "INSERT INTO slice_widths (entity, bucket, list, since, shift) VALUES (?, ?, ?, ?, ?)"
          + " USING TIMESTAMP ?";

  /// Limits for narrowing.
  ///
  /// @param full number of entries that makes a slice full
  /// @param looked one insertion in so many counts the entries of its slice
  /// @param leadMillis time between an agreement and its first position
  /// @param knownNanos time for which widths are cached
  /// @param cached maximum number of cached groups of widths, and of counted slices
  public record Limits(int full, int looked, long leadMillis, long knownNanos, int cached) {
    public static final Limits DEFAULT = new Limits(16_384, 4_096, 15_000, 10_000_000_000L, 65_536);
  }

  /// Target number of entries for new slices at the current rate of their list.
  public static final int AIM = 8_192;

  /// Number of groups of an owner's widths: an owner with 10^11 requests may have millions of long
  /// lists.
  public static final int BUCKETS = 1_024;

  /// The group that lists the others.
  private static final short ROOT = -1;

  /// Positions farther from the clock are not current ones.
  private static final long NOW_MILLIS = 600_000;

  /// Widening requires a wider slice to stay below the target by this factor.
  private static final int CALM = 2;

  /// Some lists of an owner or a peer, or the list of its groups.
  private record Group(ByteBuffer entity, short bucket) {}

  /// Agreed widths of a group: exponents by first position, for each list.
  private record Agreed(Map<ByteBuffer, TreeMap<Long, Integer>> shifts, long readNanos) {}

  /// Own insertions into a slice.
  private static final class Filled {
    private int count;
    private long first = Long.MAX_VALUE;
    private long last;
  }

  /// The slice of a list's last insertions with current positions.
  private static final class Latest {
    private Slice slice;
    private int count;

    Latest(Slice slice) {
      this.slice = slice;
    }
  }

  private record Part(ListKey list, Slice slice) {}

  private final Cql cql;
  private final Clock clock;
  private final Limits limits;
  private final PreparedStatement read;
  private final PreparedStatement put;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Map<Group, Agreed> agreed;

  @GuardedBy("lock")
  private final Map<Part, Filled> filled;

  @GuardedBy("lock")
  private final Map<ListKey, Latest> latest;

  Widths(Cql cql, Clock clock, Limits limits) {
    this.cql = cql;
    this.clock = clock;
    this.limits = limits;
    this.read = cql.prepare(READ);
    this.put = cql.prepare(PUT);
    this.agreed = bounded(limits.cached());
    this.filled = bounded(limits.cached());
    this.latest = bounded(limits.cached());
  }

  /// Creates a map that evicts the least recently used entry.
  static <K, V> Map<K, V> bounded(int max) {
    return new LinkedHashMap<>(16, 0.75f, true) {
      @Override
      protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > max;
      }
    };
  }

  /// The slice for an insertion now.
  Slice slice(ListKey list, long position) {
    return Slice.of(position, shift(list, position));
  }

  /// Limit of the count for [#looked].
  int full() {
    return limits.full();
  }

  /// Decides at random whether an insertion counts the entries of its slice.
  boolean isToLook() {
    return ThreadLocalRandom.current().nextInt(limits.looked()) == 0;
  }

  private int shift(ListKey list, long position) {
    Map.Entry<Long, Integer> entry = shifts(list).floorEntry(position);
    return entry == null ? list.table().shift() : entry.getValue();
  }

  private TreeMap<Long, Integer> shifts(ListKey list) {
    ByteBuffer entity = list.entity();
    short bucket = bucket(list);
    if (!agreed(new Group(entity, ROOT)).shifts().containsKey(name(bucket))) {
      return new TreeMap<>();
    }
    return agreed(new Group(entity, bucket)).shifts().getOrDefault(list.bytes(), new TreeMap<>());
  }

  private static short bucket(ListKey list) {
    return (short) Math.floorMod((list.bytes().hashCode() * 0x9E37_79B9) >>> 16, BUCKETS);
  }

  private static ByteBuffer name(short bucket) {
    return ByteBuffer.allocate(Short.BYTES).putShort(0, bucket);
  }

  private Agreed agreed(Group group) {
    long now = System.nanoTime();
    synchronized (lock) {
      Agreed known = agreed.get(group);
      if (known != null && now - known.readNanos() < limits.knownNanos()) {
        return known;
      }
    }
    Map<ByteBuffer, TreeMap<Long, Integer>> shifts = new HashMap<>();
    for (Row row : cql.rows(read.bind(group.entity(), group.bucket()))) {
      shifts
          .computeIfAbsent(row.getByteBuffer("list"), _ -> new TreeMap<>())
          .put(row.getLong("since"), (int) row.getByte("shift"));
    }
    Agreed found = new Agreed(shifts, now);
    synchronized (lock) {
      agreed.put(group, found);
    }
    return found;
  }

  /// Counts an insertion.
  ///
  /// @return statements that narrow or widen the list's slices, if it is time
  List<Statement<?>> count(ListKey list, Slice slice, long position, long number) {
    int wider = Slice.WHOLE;
    long spread = 0;
    boolean full;
    synchronized (lock) {
      Part part = new Part(list, slice);
      Filled slot = filled.computeIfAbsent(part, _ -> new Filled());
      slot.count++;
      slot.first = Math.min(slot.first, position);
      slot.last = Math.max(slot.last, position);
      full = slot.count >= limits.full();
      if (full) {
        spread = slot.last - slot.first;
        filled.remove(part);
      }
      if (list.table().isOfNow() && isNow(position)) {
        wider = wider(list, slice);
      }
    }
    if (full) {
      return narrowing(list, slice, position, spread, number);
    }
    return wider == Slice.WHOLE
        ? List.of()
        : agreement(list, Math.max(clock.millis(), position) + limits.leadMillis(), wider, number);
  }

  /// Records the number of entries found in a slice.
  ///
  /// @param position of an inserted entry
  /// @param count number of entries, at most [#full]
  /// @param spread distance of their least and greatest position
  /// @return statements that narrow the slices, if this one is full
  List<Statement<?>> looked(
      ListKey list, Slice slice, long position, int count, long spread, long number) {
    return count < limits.full() ? List.of() : narrowing(list, slice, position, spread, number);
  }

  private List<Statement<?>> narrowing(
      ListKey list, Slice slice, long position, long spread, long number) {
    int shift = narrower(slice.shift(), Math.max(1, spread) * AIM / limits.full());
    if (shift == slice.shift()) {
      return List.of();
    }
    long since =
        isNow(position) ? Math.max(clock.millis(), position) + limits.leadMillis() : slice.start();
    Map.Entry<Long, Integer> there = shifts(list).floorEntry(since);
    boolean isAgreed = there != null && there.getValue() <= shift;
    return isAgreed ? List.of() : agreement(list, since, shift, number);
  }

  private boolean isNow(long position) {
    return Math.abs(position - clock.millis()) <= NOW_MILLIS;
  }

  /// The greatest exponent below `shift` whose width is at most `width`, or the smallest of all.
  private static int narrower(int shift, long width) {
    int best = shift == Slice.SHIFTS[0] ? shift : Slice.SHIFTS[0];
    for (int each : Slice.SHIFTS) {
      if ((shift == Slice.WHOLE || each < shift) && 1L << each <= width) {
        best = each;
      }
    }
    return best;
  }

  /// The next wider exponent, if the list filled its previous slice so slowly that wider ones are
  /// better; else [Slice#WHOLE].
  @GuardedBy("lock")
  private int wider(ListKey list, Slice slice) {
    Latest last = latest.computeIfAbsent(list, _ -> new Latest(slice));
    Slice before = last.slice;
    if (slice.equals(before)) {
      last.count++;
      return Slice.WHOLE;
    }
    if (slice.start() < before.start()) {
      return Slice.WHOLE;
    }
    int count = last.count;
    last.slice = slice;
    last.count = 1;
    if (slice.shift() != before.shift()) {
      return Slice.WHOLE;
    }
    long passed = slice.start() - before.start();
    int widest = list.table().shift() == Slice.WHOLE ? Slice.WIDEST : list.table().shift();
    for (int each : Slice.SHIFTS) {
      if (each > slice.shift() && each <= widest) {
        // Entries in each wider slice at this rate.
        boolean calm = (double) count / passed * (1L << each) * CALM <= (double) aim();
        return calm ? each : Slice.WHOLE;
      }
    }
    return Slice.WHOLE;
  }

  private int aim() {
    return Math.min(AIM, limits.full());
  }

  /// Statements that set the width from a position on, unless it is agreed already.
  List<Statement<?>> agreement(ListKey list, long since, int shift, long number) {
    Map.Entry<Long, Integer> there = shifts(list).floorEntry(since);
    if (there != null && there.getValue() == shift) {
      return List.of();
    }
    return List.copyOf(rows(list, since, shift, number));
  }

  /// Returns the insertions that set the width from a position on.
  List<BoundStatement> rows(ListKey list, long since, int shift, long number) {
    short bucket = bucket(list);
    return List.of(
        put.bind(list.entity(), bucket, list.bytes(), since, (byte) shift, number),
        put.bind(list.entity(), ROOT, name(bucket), 0L, (byte) 0, number));
  }
}
