package dev.pinfold.cql.pins.lists;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import dev.pinfold.cql.pins.rows.EntryValidator;
import dev.pinfold.cql.pins.rows.Found;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.pins.PinStore.PinPage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The index of all placements by peer. It has one partition per peer and [PinDigests#bucket], in a
/// lane of the table `pins_by_peer` that no queue uses. The partitions are fixed, so they need no
/// slice directory.
///
/// As in the other lists, a row is inserted before its placement exists and deleted afterwards, and
/// readers validate each row. A change of a placement's status does not write to the index.
///
/// Safe for use by many threads.
public final class PlacementIndex {

  /// Inserts a row with the given [#values].
  public static final String INSERT =
      "INSERT INTO pins_by_peer (peer, lane, slice, position, cid) VALUES (?, ?, ?, ?, ?)"
          + " USING TIMESTAMP ?";

  private static final String PARTITION =
      " WHERE peer = ? AND lane = ? AND slice = ? AND position = ?";
  private static final String DELETE =
      "DELETE FROM pins_by_peer USING TIMESTAMP ?" + PARTITION + " AND cid = ?";
  private static final String READ =
      "SELECT slice, cid FROM pins_by_peer WHERE peer = ? AND lane = ? AND slice IN ?"
          + " PER PARTITION LIMIT ?";

  private static final String FIND = "SELECT cid FROM pins_by_peer" + PARTITION + " AND cid IN ?";

  /// The number of keys in one statement, and of pins in memory before they are abridged.
  private static final int BATCH = 64;

  /// The most rows that one page reads to find the pins of a range.
  private static final int ROWS_MAX = 10_000;

  /// The placement of a pin on a peer.
  public record Key(String peer, Cid cid) {}

  private record Partition(String peer, long bucket) {}

  private final Cql cql;
  private final EntryValidator validator;
  private final LongSupplier settled;
  private final BackgroundTasks background;
  private final PreparedStatement insert;
  private final PreparedStatement delete;
  private final PreparedStatement read;
  private final SliceReader reader;
  private final PreparedStatement find;

  PlacementIndex(
      Cql cql, EntryValidator validator, LongSupplier settled, BackgroundTasks background) {
    this.cql = cql;
    this.validator = validator;
    this.settled = settled;
    this.background = background;
    this.insert = cql.prepare(INSERT);
    this.delete = cql.prepare(DELETE);
    this.read = cql.prepare(READ);
    this.reader = new SliceReader(cql);
    this.find = cql.prepare(FIND);
  }

  // ---- writing

  /// Returns the bind values of [#INSERT].
  ///
  /// @param number the change number, which is the row's timestamp
  public static List<Object> values(String peer, Cid cid, long number) {
    long bucket = PinDigests.bucket(cid);
    return List.of(peer, Entries.PLACED, bucket, bucket, bytes(cid), number);
  }

  /// Returns the rows of a pin's placements, as [Lists#scan] reports them.
  public static List<Entry> entriesOf(Pin pin) {
    Place place = new Place(PinDigests.bucket(pin.cid()), bytes(pin.cid()));
    return pin.placements().keySet().stream()
        .map(peer -> new Entry(Entries.lane(peer, Entries.PLACED), place, pin.cid()))
        .toList();
  }

  /// Returns whether a list is a part of this index.
  static boolean isIndex(ListKey list) {
    return list.table() == ListTable.PEERS && list.parts().get(1).equals(Entries.PLACED);
  }

  /// Returns the statement that inserts a row.
  public Statement<?> insertion(Key key, long number) {
    return insert.bind(values(key.peer(), key.cid(), number).toArray());
  }

  private Statement<?> deletion(Key key, long number) {
    long bucket = PinDigests.bucket(key.cid());
    return delete.bind(number, key.peer(), Entries.PLACED, bucket, bucket, bytes(key.cid()));
  }

  /// Adds the writes of this index to the other list writes of a change.
  public ListWrites extend(
      ListWrites writes, @Nullable Pin before, @Nullable Pin after, long number) {
    List<Statement<?>> puts = new ArrayList<>(writes.puts());
    List<Statement<?>> deletions = new ArrayList<>(writes.deletions());
    onlyIn(after, before).forEach(key -> puts.add(insertion(key, number)));
    onlyIn(before, after).forEach(key -> deletions.add(deletion(key, number)));
    return new ListWrites(puts, deletions, writes.placed());
  }

  private static List<Key> onlyIn(@Nullable Pin pin, @Nullable Pin other) {
    return pin == null
        ? List.of()
        : pin.placements().keySet().stream()
            .filter(peer -> other == null || !other.placements().containsKey(peer))
            .map(peer -> new Key(peer, pin.cid()))
            .toList();
  }

  // ---- reading

  /// See [dev.pinfold.pins.PinStore#placed]. The order is by bucket, and then by CID.
  ///
  /// @param share the fraction of all CIDs that `wanted` selects. Only their pins are read
  public PinPage page(
      String peer,
      BitSet buckets,
      Predicate<Cid> wanted,
      double share,
      @Nullable Cid after,
      int max) {
    int rows = (int) Math.min(Math.max(max, ROWS_MAX), max / share);
    List<Cid> listed = cids(peer, buckets, after, rows);
    List<Cid> cids = listed.stream().filter(wanted).limit(max).toList();
    List<Pin> pins = new ArrayList<>();
    for (int from = 0; from < cids.size(); from += BATCH) {
      addValid(peer, cids.subList(from, Math.min(cids.size(), from + BATCH)), pins);
    }
    Cid last = cids.size() == max ? cids.getLast() : listed.size() < rows ? null : listed.getLast();
    return new PinPage(pins, last == null ? null : last.toString());
  }

  /// Reads `max` rows, or all that remain. The shorter the partitions are, the more of them one
  /// statement reads.
  private List<Cid> cids(String peer, BitSet buckets, @Nullable Cid after, int max) {
    List<Cid> cids = new ArrayList<>();
    int first = after == null ? -1 : PinDigests.bucket(after);
    if (after != null && buckets.get(first)) {
      reader
          .read(List.of(range(peer, new Place(first, bytes(after)).next())), max)
          .getFirst()
          .forEach(row -> cids.add(cid(row)));
    }
    List<Long> remaining =
        buckets.stream().filter(bucket -> bucket > first).asLongStream().boxed().toList();
    int done = 0;
    while (done < remaining.size() && cids.size() < max) {
      int wanted = max - cids.size();
      long needed = (long) wanted * done / (cids.size() + 1) + 1;
      int end =
          Math.min(remaining.size(), done + Math.clamp(needed, 1, Math.min(BATCH, 4 * done + 1)));
      List<Long> some = remaining.subList(done, end);
      List<SliceReader.Range> ranges =
          some.stream().map(bucket -> range(peer, Place.before(bucket))).toList();
      reader.read(ranges, wanted, () -> readTogether(peer, some, wanted)).stream()
          .flatMap(List::stream)
          .limit(wanted)
          .forEach(row -> cids.add(cid(row)));
      done = end;
    }
    return cids;
  }

  /// Returns the rest of a bucket, whose number is both the slice and the position of its rows.
  private static SliceReader.Range range(String peer, Place from) {
    return new SliceReader.Range(
        Entries.lane(peer, Entries.PLACED),
        new Slice(from.position()),
        from,
        Place.before(from.position() + 1));
  }

  private List<List<Row>> readTogether(String peer, List<Long> buckets, int limit) {
    List<List<Row>> rows = new ArrayList<>();
    buckets.forEach(_ -> rows.add(new ArrayList<>()));
    // The engines do not promise an order of partitions.
    for (Row row : cql.rows(read.bind(peer, Entries.PLACED, buckets, limit))) {
      rows.get(buckets.indexOf(row.getLong("slice"))).add(row);
    }
    return rows;
  }

  /// Reads the pins of rows, and deletes stale rows with the timestamps of [CheckedLists].
  private void addValid(String peer, List<Cid> cids, List<Pin> pins) {
    long watermark = settled.getAsLong();
    List<Found> found = validator.look(Collections.nCopies(cids.size(), null), cids);
    List<Statement<?>> deletions = new ArrayList<>();
    for (int i = 0; i < cids.size(); i++) {
      Pin pin = found.get(i).pin();
      long asOf = Math.max(found.get(i).version(), watermark - 1);
      if (pin != null && pin.placements().containsKey(peer)) {
        pins.add(pin.abridged());
      } else if (asOf > 0) {
        deletions.add(deletion(new Key(peer, cids.get(i)), asOf));
      }
    }
    if (!deletions.isEmpty()) {
      background.add(() -> cql.writeDeferred(deletions));
    }
  }

  /// Returns the placements of `pins` that have no row.
  public Set<Key> missing(Collection<Pin> pins) {
    Set<Key> missing = new HashSet<>();
    Map<Partition, List<ByteBuffer>> partitions = new HashMap<>();
    for (Pin pin : pins) {
      int bucket = PinDigests.bucket(pin.cid());
      for (String peer : pin.placements().keySet()) {
        missing.add(new Key(peer, pin.cid()));
        partitions
            .computeIfAbsent(new Partition(peer, bucket), _ -> new ArrayList<>())
            .add(bytes(pin.cid()));
      }
    }
    List<BoundStatement> reads = new ArrayList<>();
    List<String> peers = new ArrayList<>();
    partitions.forEach((at, all) -> {
      for (int from = 0; from < all.size(); from += BATCH) {
        List<ByteBuffer> some = all.subList(from, Math.min(all.size(), from + BATCH));
        reads.add(find.bind(at.peer(), Entries.PLACED, at.bucket(), at.bucket(), some));
        peers.add(at.peer());
      }
    });
    List<List<Row>> answers = cql.all(reads);
    for (int i = 0; i < answers.size(); i++) {
      for (Row row : answers.get(i)) {
        missing.remove(new Key(peers.get(i), cid(row)));
      }
    }
    return missing;
  }

  private static ByteBuffer bytes(Cid cid) {
    return ByteBuffer.wrap(cid.bytes());
  }

  private static Cid cid(Row row) {
    return Cid.of(ByteUtils.getArray(Objects.requireNonNull(row.getByteBuffer("cid"))));
  }
}
