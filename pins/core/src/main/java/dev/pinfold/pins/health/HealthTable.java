package dev.pinfold.pins.health;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Requirement;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.assessment.Replica;
import dev.pinfold.pins.assessment.ReplicaState;
import dev.pinfold.pins.assessment.Replicas;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A temporary map from CIDs to their [Replicas] and health. It is a B-tree of two levels: the root
/// is on the heap, and the leaves are in a [PageFile]. The root counts the rows of each leaf by
/// health, so a listing reads only leaves with a match.
///
/// ```
/// row = length:2 health:1 keyLength:1 key:8 cid since:8 stage:1 wanted:1 min:2 max:2 replicas policy
/// policy = count:2 (classNumber:2 min:2 max:2 tierNumber:2)... preferring:1
/// replicas = count:2 (peerNumber:2 state:1 partial:1)...
/// ```
///
/// Rows are in the order of the pins' keys in the store, and then of their CIDs' bytes.
///
/// Thread-safe. After a failed write the table must be discarded.
final class HealthTable implements AutoCloseable {

  /// Limits the file to 8 GiB, and the root to about 64 MiB.
  private static final int LEAVES_MAX = 1 << 19;

  private static final int HEALTH_OFFSET = 2;
  private static final int KEY_OFFSET = 4;
  private static final PinHealth[] HEALTHS = PinHealth.values();
  private static final Replicas.Stage[] STAGES = Replicas.Stage.values();
  private static final ReplicaState[] STATES = ReplicaState.values();

  /// @param since the Unix time in milliseconds at which the table got this health
  record Row(Cid cid, Replicas replicas, PinHealth health, long since) {}

  private static final class Leaf {
    final int number;
    final short[] counts = new short[HEALTHS.length];
    int length;

    Leaf(int number) {
      this.number = number;
    }
  }

  private final PageFile file;
  private final ToLongFunction<Cid> keys;
  private final TreeMap<byte[], Leaf> root = new TreeMap<>(Arrays::compareUnsigned);
  private final List<Leaf> leaves = new ArrayList<>();
  private final long[] totals = new long[HEALTHS.length];
  private final List<String> peers = new ArrayList<>();
  private final Map<String, Integer> peerNumbers = new HashMap<>();

  /// The loaded leaf, with space for the row that makes it split.
  private final byte[] bytes = new byte[2 * PageFile.PAGE_BYTES];

  private final ByteBuffer buffer = ByteBuffer.wrap(bytes);
  private final long[] changes = new long[HEALTHS.length];

  HealthTable(Path directory, ToLongFunction<Cid> keys) {
    this.keys = keys;
    this.file = new PageFile(directory);
    addLeaf(new byte[0]);
  }

  synchronized long count(PinHealth health) {
    return totals[health.ordinal()];
  }

  /// Returns how often a row has got a health or has ceased to have it.
  synchronized long changes(PinHealth health) {
    return changes[health.ordinal()];
  }

  private byte[] keyOf(Cid cid) {
    return KeyRange.sortable(keys.applyAsLong(cid), cid.bytes());
  }

  /// Returns the number of leaves. A split moves rows only to a new last leaf, so an iteration by
  /// leaf number misses no row.
  synchronized int leaves() {
    return leaves.size();
  }

  /// Counts the matching rows by reading all leaves.
  synchronized long countMatches(Predicate<Replicas> condition) {
    long count = 0;
    for (Leaf leaf : leaves) {
      load(leaf);
      for (int at = 0; at < leaf.length; at = next(at)) {
        count += condition.test(decode(at).replicas()) ? 1 : 0;
      }
    }
    return count;
  }

  /// Returns up to `max` rows of a range with a health, in order.
  ///
  /// @param after null, or a CID of the range
  synchronized List<Row> list(PinHealth health, KeyRange range, @Nullable Cid after, int max) {
    byte[] key = after == null ? KeyRange.sortable(range.first()) : keyOf(after);
    byte[] end = KeyRange.sortable(range.last(), (byte) -1);
    List<Row> rows = new ArrayList<>();
    for (Leaf leaf : root.subMap(root.floorKey(key), end).values()) {
      if (rows.size() >= Math.min(max, count(health))) {
        break;
      }
      if (leaf.counts[health.ordinal()] > 0) {
        load(leaf);
        for (int at = 0; at < leaf.length && rows.size() < max; at = next(at)) {
          if (healthAt(at) == health && compare(at, key) > 0 && compare(at, end) < 0) {
            rows.add(decode(at));
          }
        }
      }
    }
    return rows;
  }

  synchronized @Nullable Row get(Cid cid) {
    byte[] key = keyOf(cid);
    Leaf leaf = load(root.floorEntry(key).getValue());
    int at = find(leaf, key);
    return at < leaf.length && compare(at, key) == 0 ? decode(at) : null;
  }

  /// Replaces the row of a CID. Null stands for an absent row.
  synchronized void update(Cid cid, UnaryOperator<@Nullable Row> change) {
    byte[] key = keyOf(cid);
    Leaf leaf = load(root.floorEntry(key).getValue());
    int at = find(leaf, key);
    Row before = at < leaf.length && compare(at, key) == 0 ? decode(at) : null;
    if (replace(leaf, at, before, change.apply(before))) {
      save(leaf, at);
    }
  }

  /// Replaces or removes each row of a leaf. The rows must keep their CIDs and replicas.
  synchronized void updateLeaf(int number, Function<Row, @Nullable Row> change) {
    Leaf leaf = load(leaves.get(number));
    boolean changed = false;
    for (int at = 0; at < leaf.length; ) {
      Row before = decode(at);
      Row after = change.apply(before);
      changed |= replace(leaf, at, before, after);
      at = after == null ? at : next(at);
    }
    if (changed) {
      save(leaf, 0);
    }
  }

  private boolean replace(Leaf leaf, int at, @Nullable Row before, @Nullable Row after) {
    if (Objects.equals(before, after)) {
      return false;
    }

    byte[] row = after == null ? new byte[0] : encode(after);
    int rest = before == null ? at : next(at);
    System.arraycopy(bytes, rest, bytes, at + row.length, leaf.length - rest);
    System.arraycopy(row, 0, bytes, at, row.length);
    leaf.length += at + row.length - rest;
    if (before != null) {
      add(leaf, before.health(), -1);
    }
    if (after != null) {
      add(leaf, after.health(), 1);
    }
    if (before == null || after == null || before.health() != after.health()) {
      Stream.of(before, after)
          .filter(Objects::nonNull)
          .forEach(each -> changes[each.health().ordinal()]++);
    }
    return true;
  }

  private void add(Leaf leaf, PinHealth health, int delta) {
    leaf.counts[health.ordinal()] += (short) delta;
    totals[health.ordinal()] += delta;
  }

  private Leaf load(Leaf leaf) {
    file.read(leaf.number, bytes, leaf.length);
    return leaf;
  }

  private void save(Leaf leaf, int changedFrom) {
    if (leaf.length > PageFile.PAGE_BYTES) {
      split(leaf);
    }
    file.write(leaf.number, bytes, Math.min(changedFrom, leaf.length), leaf.length);
  }

  /// Both halves fit, because a pin has at most 1,000 peers.
  private void split(Leaf leaf) {
    int last = 0;
    while (next(last) < leaf.length / 2) {
      last = next(last);
    }
    int middle = next(last);
    byte[] first = keyAt(middle);
    Leaf upper = addLeaf(Arrays.copyOf(first, Arrays.mismatch(keyAt(last), first) + 1));
    for (int at = middle; at < leaf.length; at = next(at)) {
      add(leaf, healthAt(at), -1);
      add(upper, healthAt(at), 1);
    }
    upper.length = leaf.length - middle;
    file.write(upper.number, Arrays.copyOfRange(bytes, middle, leaf.length), 0, upper.length);
    leaf.length = middle;
  }

  private Leaf addLeaf(byte[] lowestKey) {
    if (leaves.size() == LEAVES_MAX) {
      throw new IllegalStateException("the table of pins that are not healthy exceeds 8 GiB");
    }
    Leaf leaf = new Leaf(leaves.size());
    leaves.add(leaf);
    root.put(lowestKey, leaf);
    return leaf;
  }

  /// Returns the offset of the first row whose key is not less than `key`.
  private int find(Leaf leaf, byte[] key) {
    int at = 0;
    while (at < leaf.length && compare(at, key) < 0) {
      at = next(at);
    }
    return at;
  }

  private int next(int at) {
    return at + buffer.getChar(at);
  }

  private PinHealth healthAt(int at) {
    return HEALTHS[bytes[at + HEALTH_OFFSET]];
  }

  private int keyEnd(int at) {
    return at + KEY_OFFSET + Byte.toUnsignedInt(bytes[at + KEY_OFFSET - 1]);
  }

  private byte[] keyAt(int at) {
    return Arrays.copyOfRange(bytes, at + KEY_OFFSET, keyEnd(at));
  }

  private int compare(int at, byte[] key) {
    return Arrays.compareUnsigned(bytes, at + KEY_OFFSET, keyEnd(at), key, 0, key.length);
  }

  private Row decode(int at) {
    long since = buffer.position(keyEnd(at)).getLong();
    Replicas replicas =
        new Replicas(
            STAGES[buffer.get()],
            buffer.get() != 0,
            buffer.getChar(),
            buffer.getChar(),
            decodeReplicas(),
            decodeRequirements(),
            buffer.get() != 0);
    return new Row(
        Cid.of(Arrays.copyOfRange(bytes, at + KEY_OFFSET + Long.BYTES, keyEnd(at))),
        replicas,
        healthAt(at),
        since);
  }

  private List<Requirement> decodeRequirements() {
    Requirement[] all = new Requirement[buffer.getChar()];
    Arrays.setAll(
        all,
        _ ->
            new Requirement(
                peers.get(buffer.getChar()),
                buffer.getShort(),
                buffer.getShort(),
                Tier.of(peers.get(buffer.getChar())).orElse(null),
                buffer.getShort()));
    return Arrays.asList(all);
  }

  private List<Replica> decodeReplicas() {
    Replica[] all = new Replica[buffer.getChar()];
    Arrays.setAll(
        all,
        _ -> new Replica(peers.get(buffer.getChar()), STATES[buffer.get()], buffer.get() != 0));
    return Arrays.asList(all);
  }

  private byte[] encode(Row row) {
    byte[] key = keyOf(row.cid());
    Replicas replicas = row.replicas();
    int numbers = 4 + 5 * replicas.requirements().size() + 2 * replicas.all().size();
    byte[] encoded = new byte[KEY_OFFSET + key.length + Long.BYTES + 3 + Character.BYTES * numbers];
    ByteBuffer out =
        ByteBuffer.wrap(encoded)
            .putChar((char) encoded.length)
            .put((byte) row.health().ordinal())
            .put((byte) key.length)
            .put(key)
            .putLong(row.since())
            .put((byte) replicas.stage().ordinal())
            .put((byte) (replicas.isWanted() ? 1 : 0))
            .putChar((char) Math.min(replicas.min(), Character.MAX_VALUE))
            .putChar((char) Math.min(replicas.max(), Character.MAX_VALUE));
    out.putChar((char) replicas.all().size());
    for (Replica each : replicas.all()) {
      out.putChar((char) (int) peerNumbers.computeIfAbsent(each.peer(), this::addPeer))
          .put((byte) each.state().ordinal())
          .put((byte) (each.partial() ? 1 : 0));
    }
    out.putChar((char) replicas.requirements().size());
    for (Requirement each : replicas.requirements()) {
      String tier = each.tier() == null ? "" : each.tier().word();
      // Class and tier names share the dictionary of the peer ids.
      out.putChar((char) (int) peerNumbers.computeIfAbsent(each.storageClass(), this::addPeer))
          .putShort((short) Math.min(each.min(), Short.MAX_VALUE))
          .putShort((short) Math.min(each.max(), Short.MAX_VALUE))
          .putChar((char) (int) peerNumbers.computeIfAbsent(tier, this::addPeer))
          .putShort((short) Math.min(each.tierPeersMin(), Short.MAX_VALUE));
    }
    out.put((byte) (replicas.preferring() ? 1 : 0));
    return encoded;
  }

  private int addPeer(String id) {
    if (peers.size() > Character.MAX_VALUE) {
      throw new IllegalStateException("the pins name more than 65,536 peers");
    }
    peers.add(id);
    return peers.size() - 1;
  }

  @Override
  public synchronized void close() {
    file.close();
  }
}
