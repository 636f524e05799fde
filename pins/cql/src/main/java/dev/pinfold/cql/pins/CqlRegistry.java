package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.RecordLayout.Place;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Stores small records in a table; each write is conditional on the version that was read.
///
/// Each record stores a unique *mark* for each of its recent changes, newest first. Writes are
/// conditional on the marks, which also let a writer determine after a timeout whether its change
/// was applied. The [RecordFence] makes that answer final.
///
/// Lists are sorted by the code points of the ids. Background tasks poll many lists, so pages are
/// cached. One read of the [RegistryLog] shows whether a cached list is still exact.
final class CqlRegistry implements Registry {

  /// Maximum number of attempts while others change the same record.
  private static final int TRIES_MAX = 100;

  private static final int MARK_BYTES = 16;

  /// The byte after the change number in a mark. Earlier versions used random UUIDs as marks, which
  /// never have this value there.
  private static final byte NUMBERED = 1;

  private static final int COMPARED_MAX = 64;
  private static final int CACHED_BYTES_MAX = 8 << 20;
  private static final int RECORD_OVERHEAD = 128;

  /// Limits the effect of a write that arrives after its server has given up on it.
  private static final Duration CACHED_FOR = Duration.ofMinutes(10);

  private record Range(String kind, String prefix, String after, int max) {}

  /// The records of a range, as of the last change of its kind.
  private record Listing(long lastChange, NavigableMap<String, byte[]> records) {
    int bytes() {
      return RECORD_OVERHEAD
          + records.values().stream().mapToInt(json -> RECORD_OVERHEAD + json.length).sum();
    }
  }

  /// Number of changes after which a time-out cannot be resolved.
  private static final int MARKS_MAX = 8;

  private static final String GET =
      "SELECT json, marks FROM registry WHERE kind = ? AND bucket = ? AND id = ?";

  private static final String INSERT =
      "INSERT INTO registry (kind, bucket, id, json, marks) VALUES (?, ?, ?, ?, ?) IF NOT EXISTS";

  private static final String CHANGE =
      "UPDATE registry SET json = ?, marks = ? WHERE kind = ? AND bucket = ? AND id = ?"
          + " IF marks = ?";

  private static final String DELETE =
      "DELETE FROM registry WHERE kind = ? AND bucket = ? AND id = ? IF marks = ?";

  private final Cql cql;
  private final RegistryLog log;
  private final Cache<Range, Listing> listings =
      Caffeine.newBuilder()
          .maximumWeight(CACHED_BYTES_MAX)
          .weigher((Range _, Listing listing) -> listing.bytes())
          .expireAfterWrite(CACHED_FOR)
          .build();
  private final PreparedStatement get;
  private final RecordReader reader;
  private final RecordFence fence;
  private final PreparedStatement insert;
  private final PreparedStatement change;
  private final PreparedStatement delete;

  /// Prevents competition within this process for the same record.
  private final Lock[] turns = new Lock[RecordLayout.MANY];

  /// Whether a kind has records in its former partitions, once it can get no more of them.
  private final Map<String, Boolean> hasFormer = new ConcurrentHashMap<>();

  CqlRegistry(Cql cql, RegistryLog log) {
    this.log = log;
    this.cql = cql;
    this.get = cql.prepare(GET);
    this.reader = new RecordReader(cql);
    this.fence = new RecordFence(cql);
    this.insert = cql.prepare(INSERT);
    this.change = cql.prepare(CHANGE);
    this.delete = cql.prepare(DELETE);
    for (int i = 0; i < turns.length; i++) {
      turns[i] = new ReentrantLock();
    }
  }

  /// A record with its version.
  ///
  /// @param marks of its last changes, the newest first
  private record Found(Place place, ByteBuffer json, ByteBuffer marks) {
    static @Nullable Found of(Place place, @Nullable Row row) {
      ByteBuffer json = row == null ? null : row.getByteBuffer("json");
      ByteBuffer marks = row == null ? null : row.getByteBuffer("marks");
      return json == null || marks == null ? null : new Found(place, json, marks);
    }

    ByteBuffer mark() {
      return marks.slice(0, MARK_BYTES);
    }

    /// Returns the number of the last change, or 0 if an earlier version made it.
    long number() {
      return marks.get(Long.BYTES) == NUMBERED ? marks.getLong(0) : 0;
    }

    /// Returns whether the change with that mark is one of the last.
    boolean has(ByteBuffer mark) {
      for (int i = 0; i < marks.remaining(); i += MARK_BYTES) {
        if (marks.slice(i, MARK_BYTES).equals(mark)) {
          return true;
        }
      }
      return false;
    }

    /// Returns whether the marks go back to the first change.
    boolean isYoung() {
      return marks.remaining() < MARKS_MAX * MARK_BYTES;
    }

    byte[] bytes() {
      return CqlRegistry.bytes(json);
    }
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  /// Returns the places where a record can be. It is in at most one of them.
  private List<Place> places(String kind, String id) {
    RecordLayout layout = RecordLayout.of(kind);
    Boolean former = layout.formerBuckets() == 0 ? Boolean.FALSE : hasFormer.get(kind);
    if (former == null && log.hasSwitched()) {
      former = !reader.list(new RecordLayout(kind, layout.formerBuckets(), 0), "", "", 1).isEmpty();
      hasFormer.put(kind, former);
    }
    return Boolean.FALSE.equals(former)
        ? List.of(layout.place(id))
        : List.of(layout.place(id), layout.formerPlace(id));
  }

  private BoundStatement read(Place place) {
    return get.bind(place.kind(), place.bucket(), place.id());
  }

  private @Nullable Found find(
      String kind, String id, Function<BoundStatement, @Nullable Row> read) {
    for (Place place : places(kind, id)) {
      Found found = Found.of(place, read.apply(read(place)));
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  @Override
  public byte @Nullable [] get(String kind, String id) {
    Found found = find(kind, id, cql::one);
    return found == null ? null : found.bytes();
  }

  @Override
  public void put(String kind, String id, byte[] json) {
    update(kind, id, _ -> json);
  }

  @Override
  public boolean remove(String kind, String id) {
    boolean[] found = {false};
    update(
        kind,
        id,
        before -> {
          found[0] = before != null;
          return null;
        });
    return found[0];
  }

  @Override
  public byte @Nullable [] update(String kind, String id, UnaryOperator<byte @Nullable []> with) {
    RecordLayout layout = RecordLayout.of(kind);
    Lock turn = turns[RecordLayout.hash(kind + id, turns.length)];
    turn.lock();
    try {
      boolean switched = layout.formerBuckets() == 0 || log.hasSwitched();
      Found before = find(kind, id, cql::one);
      for (int i = 0; i < TRIES_MAX; i++) {
        byte[] json = with.apply(before == null ? null : before.bytes());
        if (json == null && before == null) {
          return null;
        }
        long previous = before == null ? 0 : before.number();
        long number = log.reserve(previous);
        try {
          if (before == null && !switched && log.isAfterSwitch(number)) {
            // Until then, another server may have created the record in its former partition.
            log.awaitSwitch();
            switched = true;
            before = find(kind, id, cql::one);
            continue;
          }
          Place place =
              before != null
                  ? before.place()
                  : switched ? layout.place(id) : layout.formerPlace(id);
          RegistryLog.Entry entry = new RegistryLog.Entry(number, kind, id, json);
          boolean logged = RegistryLog.isLogged(entry, previous);
          log.announce(entry, logged);
          ByteBuffer mark = mark(number);
          Decision decision =
              cql.decide(fence.guard(statement(place, before, json, mark), place, mark));
          if (decision instanceof Decision.Applied) {
            return json;
          }
          if (decision instanceof Decision.Unknown) {
            fence.raise(place, mark);
          }
          Found now = Found.of(place, cql.serial(read(place)));
          if (decision instanceof Decision.Unknown(Problem problem)) {
            if (json == null ? isGone(before, now) : now != null && now.has(mark)) {
              return json;
            }
            if (!isUntouched(before, now)) {
              throw new ProblemException(problem);
            }
          }
          if (logged) {
            log.abort(entry);
          }
          before = now == null && layout.formerBuckets() > 0 ? find(kind, id, cql::one) : now;
        } finally {
          log.settle(number);
        }
      }
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.BUSY,
                  ErrorCodes.REGISTRY_CONTENDED,
                  "the record could not be updated because of concurrent changes: retry later")
              .with("kind", kind)
              .with("id", id)
              .with("tries", TRIES_MAX));
    } finally {
      turn.unlock();
    }
  }

  private record Key(String kind, String id) {}

  /// The last logged change of a record.
  ///
  /// @param doubtful whether an aborted change follows, or two servers have used the number
  private record Logged(long number, boolean removal, boolean doubtful) {
    Logged doubted() {
      return new Logged(number, removal, true);
    }

    boolean matches(@Nullable Found now) {
      return !doubtful && (now == null ? removal : !removal && now.number() == number);
    }
  }

  /// Visits the changes of exported records in a settled range of numbers.
  ///
  /// The log can contain a change that was never applied, because its server failed. Each changed
  /// record is therefore read, and visited once more if the log does not end with its last change.
  void changes(KeyRange range, long after, long last, Consumer<RegistryLog.Entry> action) {
    Map<Key, Logged> logged = new HashMap<>();
    log.forEach(
        range,
        after,
        last,
        entry -> {
          action.accept(entry);
          logged.merge(
              new Key(entry.kind(), entry.id()),
              new Logged(entry.number(), entry.json() == null, false),
              (earlier, next) -> earlier.number() == next.number() ? next.doubted() : next);
        },
        aborted ->
            logged.merge(
                new Key(aborted.kind(), aborted.id()),
                new Logged(aborted.number(), false, true),
                (earlier, _) -> earlier.doubted()));
    logged.entrySet().stream()
        .gather(
            Gatherers.mapConcurrent(
                COMPARED_MAX,
                end -> {
                  Found now = find(end.getKey().kind(), end.getKey().id(), cql::one);
                  return Optional.of(end)
                      .filter(_ ->
                          !end.getValue().matches(now) && (now == null || now.number() <= last));
                }))
        .flatMap(Optional::stream)
        .forEach(end -> correct(end.getKey(), end.getValue().number(), last, action));
  }

  /// Visits the stored value of a record, unless a change after `last` may have produced it. The
  /// record is then checked again with that change.
  private void correct(Key key, long number, long last, Consumer<RegistryLog.Entry> action) {
    // Only a serial read completes a change that Paxos has accepted but not committed.
    Found now = find(key.kind(), key.id(), cql::serial);
    long changed = now == null ? log.lastRemoval(key.kind(), key.id()) : now.number();
    if (changed <= last) {
      action.accept(
          new RegistryLog.Entry(number, key.kind(), key.id(), now == null ? null : now.bytes()));
    }
  }

  private static ByteBuffer mark(long number) {
    return ByteBuffer.allocate(MARK_BYTES)
        .putLong(number)
        .putLong(UUID.randomUUID().getLeastSignificantBits())
        .put(Long.BYTES, NUMBERED)
        .flip();
  }

  private BoundStatement statement(
      Place place, @Nullable Found before, byte @Nullable [] json, ByteBuffer mark) {
    String kind = place.kind();
    short bucket = place.bucket();
    String id = place.id();
    if (before == null) {
      return insert.bind(kind, bucket, id, ByteBuffer.wrap(json), mark);
    }
    if (json == null) {
      return delete.bind(kind, bucket, id, before.marks());
    }
    int kept = Math.min(before.marks().remaining(), (MARKS_MAX - 1) * MARK_BYTES);
    ByteBuffer marks =
        ByteBuffer.allocate(MARK_BYTES + kept)
            .put(mark.duplicate())
            .put(before.marks().slice(0, kept))
            .flip();
    return change.bind(ByteBuffer.wrap(json), marks, kind, bucket, id, before.marks());
  }

  /// Returns whether the record was deleted, even if there is a new one.
  private static boolean isGone(@Nullable Found before, @Nullable Found now) {
    return before != null && (now == null || (!now.has(before.mark()) && now.isYoung()));
  }

  /// Returns whether the marks cover everything since the read, so that an unlisted change was not
  /// applied.
  private static boolean isUntouched(@Nullable Found before, @Nullable Found now) {
    if (before == null) {
      return now == null || now.isYoung();
    }
    return now != null && now.has(before.mark());
  }

  @Override
  public SortedMap<String, byte[]> list(String kind, String prefix, String after, int max) {
    RecordLayout layout = RecordLayout.of(kind);
    if (layout.isScattered()) {
      throw new IllegalArgumentException(
          "the records of the kind " + kind + " can only be scanned");
    }
    if (!layout.isCached()) {
      return reader.list(layout, prefix, after, max);
    }
    Range range = new Range(kind, prefix, after, max);
    long lastChange = log.lastChange(kind);
    Listing cached = listings.getIfPresent(range);
    if (cached != null && cached.lastChange() == lastChange) {
      return copy(cached.records());
    }
    // This check precedes the read, so that the read cannot miss a change in flight.
    boolean settled = log.isSettled(lastChange);
    NavigableMap<String, byte[]> records = reader.list(layout, prefix, after, max);
    if (settled) {
      listings.put(range, new Listing(lastChange, copy(records)));
    }
    return records;
  }

  private static NavigableMap<String, byte[]> copy(NavigableMap<String, byte[]> records) {
    NavigableMap<String, byte[]> copy = new TreeMap<>(records.comparator());
    records.forEach((id, json) -> copy.put(id, json.clone()));
    return copy;
  }

  @Override
  public Page scan(String kind, KeyRange range, @Nullable String token, int max) {
    RecordLayout layout = RecordLayout.of(kind);
    return layout.isScattered()
        ? reader.scan(layout, range, token, max)
        : Registry.super.scan(kind, range, token, max);
  }
}
