package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Stores small records in a table; each write is conditional on the version that was read.
///
/// Each record stores a unique *mark* for each of its recent changes, newest first. Writes are
/// conditional on the marks, which also let a writer determine after a timeout whether its change
/// was applied.
///
/// Lists are sorted by the code points of the ids. Background tasks poll many lists, so pages are
/// cached. One read of the [RegistryLog] shows whether a cached list is still exact.
final class CqlRegistry implements Registry {

  /// Kinds with one record per owner or per pin.
  private static final Set<String> LARGE =
      Set.of(
          RecordKind.OWNERS.storedName(),
          RecordKind.OWNER_NUMBERS.storedName(),
          RecordKind.TOKENS.storedName(),
          RecordKind.TOKEN_CREATORS.storedName(),
          RecordKind.OWNER_GATEWAYS.storedName(),
          RecordKind.CONTENT_INDEX.storedName(),
          RecordKind.CONTENT_MANIFESTS.storedName(),
          RecordKind.EGRESS.storedName(),
          RecordKind.PIN_ACCESS.storedName(),
          RecordKind.RECORD_INDEX.storedName(),
          RecordKind.TIER_DUE.storedName(),
          RecordKind.UPLOADS.storedName(),
          RecordKind.TRACKED_NAMES.storedName(),
          RecordKind.USAGE.storedName());

  /// Number of partitions for each of those kinds.
  static final int BUCKETS = 512;

  /// Number of partitions for the other kinds, with one record per peer at most.
  static final int BUCKETS_FEW = 16;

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

  /// Minimum and maximum number of records read from a bucket at a time.
  private static final int BLOCK_MIN = 8;

  private static final int BLOCK_MAX = 512;

  private static final String GET =
      "SELECT json, marks FROM registry WHERE kind = ? AND bucket = ? AND id = ?";

  private static final String LIST =
      "SELECT id, json FROM registry WHERE kind = ? AND bucket = ? AND id >= ? AND id < ?"
          + " LIMIT ?";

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
  private final PreparedStatement list;
  private final PreparedStatement insert;
  private final PreparedStatement change;
  private final PreparedStatement delete;

  /// Prevents competition within this process for the same record.
  private final Lock[] turns = new Lock[BUCKETS];

  CqlRegistry(Cql cql, RegistryLog log) {
    this.log = log;
    this.cql = cql;
    this.get = cql.prepare(GET);
    this.list = cql.prepare(LIST);
    this.insert = cql.prepare(INSERT);
    this.change = cql.prepare(CHANGE);
    this.delete = cql.prepare(DELETE);
    for (int i = 0; i < BUCKETS; i++) {
      turns[i] = new ReentrantLock();
    }
  }

  /// A record with its version.
  ///
  /// @param marks of its last changes, the newest first
  private record Found(ByteBuffer json, ByteBuffer marks) {

    static @Nullable Found of(@Nullable Row row) {
      ByteBuffer json = row == null ? null : row.getByteBuffer("json");
      ByteBuffer marks = row == null ? null : row.getByteBuffer("marks");
      return json == null || marks == null ? null : new Found(json, marks);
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

  private static int buckets(String kind) {
    return LARGE.contains(kind) ? BUCKETS : BUCKETS_FEW;
  }

  static short bucket(String kind, String id) {
    return (short) Math.floorMod((id.hashCode() * 0x9E37_79B9) >>> 16, buckets(kind));
  }

  @Override
  public byte @Nullable [] get(String kind, String id) {
    Found found = Found.of(cql.one(get.bind(kind, bucket(kind, id), id)));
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
    Lock turn = turns[bucket(kind, id)];
    turn.lock();
    try {
      Found before = Found.of(cql.one(get.bind(kind, bucket(kind, id), id)));
      for (int i = 0; i < TRIES_MAX; i++) {
        byte[] json = with.apply(before == null ? null : before.bytes());
        if (json == null && before == null) {
          return null;
        }
        long number = log.reserve(before == null ? 0 : before.number());
        try {
          RegistryLog.Entry entry = new RegistryLog.Entry(number, kind, id, json);
          log.announce(entry);
          ByteBuffer mark = mark(number);
          Decision decision = cql.decide(statement(kind, id, before, json, mark));
          if (decision instanceof Decision.Applied) {
            return json;
          }
          // Settles changes in progress, so that a change not seen here is never applied.
          Found now = Found.of(cql.serial(get.bind(kind, bucket(kind, id), id)));
          if (decision instanceof Decision.Unknown(Problem problem)) {
            if (json == null ? isGone(before, now) : now != null && now.has(mark)) {
              return json;
            }
            if (!isUntouched(before, now)) {
              throw new ProblemException(problem);
            }
          }
          log.abort(entry);
          before = now;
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
  void changes(long after, long last, Consumer<RegistryLog.Entry> action) {
    Map<Key, Logged> logged = new HashMap<>();
    log.forEach(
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
    List<Key> keys = List.copyOf(logged.keySet());
    for (int from = 0; from < keys.size(); from += COMPARED_MAX) {
      List<Key> some = keys.subList(from, Math.min(keys.size(), from + COMPARED_MAX));
      List<List<Row>> rows =
          cql.all(
              some.stream()
                  .map(key -> get.bind(key.kind(), bucket(key.kind(), key.id()), key.id()))
                  .toList());
      for (int i = 0; i < some.size(); i++) {
        Key key = some.get(i);
        Logged end = Objects.requireNonNull(logged.get(key));
        Found now = rows.get(i).isEmpty() ? null : Found.of(rows.get(i).getFirst());
        if (!end.matches(now) && (now == null || now.number() <= last)) {
          correct(key, end.number(), last, action);
        }
      }
    }
  }

  /// Visits the stored value of a record, unless a change after `last` may have produced it. The
  /// record is then checked again with that change.
  private void correct(Key key, long number, long last, Consumer<RegistryLog.Entry> action) {
    // Only a serial read completes a change that Paxos has accepted but not committed.
    Found now = Found.of(cql.serial(get.bind(key.kind(), bucket(key.kind(), key.id()), key.id())));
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
      String kind, String id, @Nullable Found before, byte @Nullable [] json, ByteBuffer mark) {
    short bucket = bucket(kind, id);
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
    Range range = new Range(kind, prefix, after, max);
    long lastChange = log.lastChange(kind);
    Listing cached = listings.getIfPresent(range);
    if (cached != null && cached.lastChange() == lastChange) {
      return copy(cached.records());
    }
    // This check precedes the read, so that the read cannot miss a change in flight.
    boolean settled = log.isSettled(lastChange);
    NavigableMap<String, byte[]> records = read(kind, prefix, after, max);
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

  private NavigableMap<String, byte[]> read(String kind, String prefix, String after, int max) {
    Comparator<String> order = CqlRegistry::compare;
    TreeMap<String, byte[]> records = new TreeMap<>(order);
    int buckets = buckets(kind);
    int limit = Math.min(max, Math.clamp(2L * max / buckets, BLOCK_MIN, BLOCK_MAX));
    String end = prefix + Character.toString(Character.MAX_CODE_POINT);
    String from = after;
    while (from != null && records.size() < max) {
      String first = compare(from, prefix) < 0 ? prefix : from + '\0';
      List<BoundStatement> reads = new ArrayList<>();
      for (short bucket = 0; bucket < buckets; bucket++) {
        reads.add(list.bind(kind, bucket, first, end, limit));
      }
      TreeMap<String, byte[]> some = new TreeMap<>(order);
      String covered = null;
      for (List<Row> rows : cql.all(reads)) {
        String last = "";
        for (Row row : rows) {
          last = row.getString("id");
          ByteBuffer json = row.getByteBuffer("json");
          if (last != null && json != null) {
            some.put(last, bytes(json));
          }
        }
        if (rows.size() == limit && last != null) {
          covered = covered == null || compare(last, covered) < 0 ? last : covered;
        }
      }
      records.putAll(covered == null ? some : some.headMap(covered, true));
      from = covered;
    }
    while (records.size() > max) {
      records.pollLastEntry();
    }
    return records;
  }

  /// By code points, the order of UTF-8.
  private static int compare(String a, String b) {
    int[] first = a.codePoints().toArray();
    int[] second = b.codePoints().toArray();
    return Arrays.compare(first, second);
  }
}
