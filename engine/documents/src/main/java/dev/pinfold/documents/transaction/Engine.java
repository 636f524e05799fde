package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SipHash;
import dev.pinfold.documents.lock.LockListener;
import dev.pinfold.documents.lock.LockOwner;
import dev.pinfold.documents.lock.LockTable;
import dev.pinfold.documents.lock.rules.LockPlan;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.schema.SchemaMemory;
import dev.pinfold.documents.storage.Envelope;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.SlotHash;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.storage.Tables;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.documents.value.JsonEncoder;
import dev.pinfold.documents.value.NodeAllocator;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.TypeCounts;
import dev.pinfold.documents.value.ValueLimits;
import dev.pinfold.documents.value.ValueWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The core of an open database, without the query layer. It manages collections, locks and the
/// committer, and runs transactions.
///
/// Safe for use by many threads. Calls block, some of them in native code.
public final class Engine implements AutoCloseable {

  /// The format of a new database.
  public static final int FORMAT = Catalog.FORMAT;

  /// The first format with counter arrays.
  public static final int FORMAT_ARRAYS = Catalog.FORMAT_ARRAYS;

  /// The newest supported format, see [#upgradeFormat].
  public static final int FORMAT_MAX = Catalog.FORMAT_MAX;

  private static final int COLLECTION_NAME_BYTES_MAX = 255;
  private static final int COLLECTIONS_MAX = 100_000;

  /// Input of the database's identity hash. The hash key itself is secret: it would allow ids that
  /// collide in one slot.
  private static final byte[] IDENTITY = "identity".getBytes(StandardCharsets.US_ASCII);

  /// Initial buffer of an encoded document; most fit.
  private static final int BODY_BYTES = 512;

  /// A node hosts many shards, so their schemas share one limit.
  private static final SchemaMemory SHARD_SCHEMAS = new SchemaMemory(MemoryPool.ofProcess());

  private final SchemaMemory schemaMemory;
  private final EngineOptions options;
  private final Store store;
  private final @Nullable Consensus consensus;
  private final Catalog catalog;
  private final Committer committer;
  private final LockTable locks;
  private final JsonEncoder encoder;
  private final SlotHash hash;

  private final Map<String, CollectionState> byName = new ConcurrentHashMap<>();
  private final Map<Integer, CollectionState> byId = new ConcurrentHashMap<>();
  private final AtomicInteger lastCollection = new AtomicInteger();
  private final IndexIds indexIds = new IndexIds(this);
  private final AtomicLong ages = new AtomicLong();
  private final LongAdder committed = new LongAdder();
  private final LongAdder restarted = new LongAdder();

  /// Opens the database in `directory`, and creates it if it does not exist.
  ///
  /// @param lockListener observes all locks, or null
  /// @param journalBytes of the journal to keep for readers
  /// @throws ProblemException see [Store], and `format_newer`
  public Engine(
      Path directory,
      EngineOptions options,
      Clock clock,
      RandomGenerator random,
      @Nullable LockListener lockListener,
      long journalBytes) {
    this(
        new Store(directory, options.store(), journalBytes),
        null,
        options,
        clock,
        random,
        lockListener);
  }

  /// Loads the database in a store.
  ///
  /// @param consensus takes all that is to be written, and the store stays the caller's; null if
  ///     the engine writes and closes it
  public Engine(
      Store store,
      @Nullable Consensus consensus,
      EngineOptions options,
      Clock clock,
      RandomGenerator random,
      @Nullable LockListener lockListener) {
    this(store, consensus, options, clock, random, lockListener, SlotHash.drawn(random, false));
  }

  /// Makes an empty database with the hash that all shards of a cluster have.
  public static void createShard(Path directory, EngineOptions options, SlotHash hash) {
    try (Engine engine =
        new Engine(
            new Store(directory, options.store()),
            null,
            options,
            Clock.systemUTC(),
            new SecureRandom(),
            null,
            hash)) {
      engine.beginJournal(0);
    }
  }

  private Engine(
      Store store,
      @Nullable Consensus consensus,
      EngineOptions options,
      Clock clock,
      RandomGenerator random,
      @Nullable LockListener lockListener,
      SlotHash ifNew) {
    this.consensus = consensus;
    this.options = options;
    this.encoder = new JsonEncoder(options.values());
    this.locks = new LockTable(options.lockTimeout(), this::collectionName, lockListener);
    this.store = store;
    try {
      this.catalog = new Catalog(store);
      this.hash = catalog.hash(store.directory(), ifNew);
      this.schemaMemory = hash.placed() ? SHARD_SCHEMAS : new SchemaMemory(MemoryPool.ofProcess());
      for (CollectionState collection :
          catalog.collections(options.schemaNodesMax(), options.values().nameBytesMax())) {
        register(collection);
      }
      lastCollection.accumulateAndGet(catalog.lastDropped(), Math::max);
      this.committer = recover(clock, hash.key(), random);
      byName.values().forEach(this::loadIndexes);
    } catch (RuntimeException e) {
      releaseSchemas();
      if (consensus == null) {
        store.close();
      }
      throw e;
    }
  }

  /// Returns whether this database is a shard. On a shard, ids may have hash tags, index ids are
  /// assigned externally, and uniqueness is checked across the cluster.
  public boolean isShard() {
    return hash.placed();
  }

  /// Whether it only reads, and [Following] tells it what another one writes.
  public boolean follows() {
    return consensus instanceof Following;
  }

  @Nullable CollectionState numbered(int id) {
    return byId.get(id);
  }

  /// The version of a collection's schema, as it is written.
  public int schemaVersion(CollectionState collection) {
    return Catalog.lastNode(store, collection.id());
  }

  Schema emptySchema(String name) {
    return new Schema(name, options.schemaNodesMax(), options.values().nameBytesMax());
  }

  void register(CollectionState collection) {
    collection.schema().chargeTo(schemaMemory);
    byName.put(collection.name(), collection);
    byId.put(collection.id(), collection);
    lastCollection.accumulateAndGet(collection.id(), Math::max);
  }

  /// Recovers the schema counts from the persisted counts and the later change records.
  private Committer recover(Clock clock, byte[] hashKey, RandomGenerator random) {
    long countsSequence = catalog.countsSequence();
    long last = countsSequence;
    long first = 1;
    long time = 0;
    byte[] end = ChangeRecord.key(Long.MAX_VALUE);
    try (Store.View view = store.view()) {
      try (RecordCursor up = view.scan(Table.CHANGES, ChangeRecord.key(0), end)) {
        if (up.next()) {
          first = ChangeRecord.sequence(up.key());
        }
      }
      try (RecordCursor down = view.scanDown(Table.CHANGES, ChangeRecord.key(0), end)) {
        if (down.next()) {
          last = ChangeRecord.sequence(down.key());
          time = ChangeRecord.time(down.value());
        }
      }
      applyCounts(view, countsSequence, byId);
    }
    Envelope entry = store.lastEntry();
    Journal journal =
        new Journal(store, consensus, catalog, hashKey, identityHash(), entry, last, random);
    if (catalog.format() == 0) {
      journal.begin(clock.millis());
    }
    Committer recovered =
        new Committer(
            store,
            clock,
            catalog,
            journal,
            options.changesRetained(),
            last,
            entry == null ? time : Math.max(time, entry.time()),
            first,
            countsSequence);
    if (last > countsSequence) {
      recovered.countsChanged(byId.values());
    }
    return recovered;
  }

  /// Replays the schema counts of all commits behind `sequence`.
  static void applyCounts(Tables tables, long sequence, Map<Integer, CollectionState> collections) {
    Catalog catalog = new Catalog(tables);
    try (RecordCursor changes =
        tables.scan(
            Table.CHANGES, ChangeRecord.key(sequence + 1), ChangeRecord.key(Long.MAX_VALUE))) {
      while (changes.next()) {
        ChangeRecord.readCounts(
            changes.value(),
            (number, code, sign) -> {
              CollectionState collection = collections.get(number);
              if (collection == null && catalog.isDropped(number)) {
                return;
              }
              if (collection == null) {
                throw new ProblemException(
                    Problem.of(
                        Problem.Kind.CORRUPT,
                        ErrorCodes.CATALOG_CORRUPT,
                        "unknown collection number " + number));
              }
              collection.schema().apply(code, sign);
            });
      }
    }
  }

  IndexIds indexIds() {
    return indexIds;
  }

  void loadIndexes(CollectionState collection) {
    List<IndexDefinition> maintained = new ArrayList<>();
    List<IndexDefinition> readable = new ArrayList<>();
    for (Catalog.StoredIndex stored : catalog.indexes(collection.id())) {
      IndexDefinition index = stored.definition();
      collection.rule(index, stored.rule());
      maintained.add(index);
      indexIds.reserve(index.id());
      if (stored.complete()) {
        readable.add(index);
      }
    }
    collection.indexes(maintained, readable);
  }

  /// The name of a collection, for display.
  public String nameOf(int id) {
    return collectionName(id);
  }

  private String collectionName(int id) {
    CollectionState collection = byId.get(id);
    String values = UniqueValues.describe(id);
    return values != null ? values : collection == null ? "collection " + id : collection.name();
  }

  /// All collections, by name.
  public List<CollectionState> collections() {
    List<CollectionState> all = new ArrayList<>(byName.values());
    all.sort((a, b) -> a.name().compareTo(b.name()));
    return all;
  }

  /// Returns a live view of the collections, which is cheaper than [#collections].
  public Iterable<CollectionState> unsortedCollections() {
    return byName.values();
  }

  /// The collection of that name, or null if no commit has created it.
  public @Nullable CollectionState find(String name) {
    return byName.get(name);
  }

  /// The collection of that name. Its first commit creates it.
  ///
  /// @throws ProblemException `invalid_collection`, `too_many_collections`
  public CollectionState collection(String name) {
    CollectionState found = byName.get(name);
    if (found != null) {
      return found;
    }
    requireName(name);
    if (follows()) {
      // Numbers are the leader's to give. As it is dropped, its users ask again.
      CollectionState absent = new CollectionState(0, name, emptySchema(name), false);
      absent.drop();
      return absent;
    }
    synchronized (byId) {
      found = byName.get(name);
      if (found != null) {
        return found;
      }
      if (byId.size() >= COLLECTIONS_MAX) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.TOO_MANY_COLLECTIONS,
                "the database has reached the limit of " + COLLECTIONS_MAX + " collections"));
      }
      Schema schema = emptySchema(name);
      CollectionState made =
          new CollectionState(lastCollection.incrementAndGet(), name, schema, false);
      register(made);
      return made;
    }
  }

  /// Refuses what cannot be the name of a collection, as `invalid_collection`.
  public static void requireName(String name) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0 || bytes > COLLECTION_NAME_BYTES_MAX || !isUnicode(name)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_COLLECTION,
                  "a collection name must have 1 to "
                      + COLLECTION_NAME_BYTES_MAX
                      + " bytes of valid Unicode; this one has "
                      + bytes)
              .with("found", bytes));
    }
  }

  /// Replaces a dropped collection with another one, or with none.
  void replace(CollectionState dropped, @Nullable CollectionState with) {
    synchronized (byId) {
      dropped.schema().chargeTo(null);
      byId.remove(dropped.id());
      byName.remove(dropped.name(), dropped);
      if (with != null) {
        register(with);
      }
    }
  }

  /// An empty collection under a number of its own, which nobody can find yet.
  CollectionState emptyLike(CollectionState other) {
    return new CollectionState(
        lastCollection.incrementAndGet(), other.name(), emptySchema(other.name()), false);
  }

  /// Gives a collection another name.
  ///
  /// @throws ProblemException `collection_exists`, `invalid_collection`
  void rename(CollectionState collection, String name) {
    requireName(name);
    synchronized (byId) {
      CollectionState other = byName.get(name);
      if (other != null && other.count() > 0) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.COLLECTION_EXISTS,
                    "collection " + name + " already exists")
                .with("collection", name));
      }
      byName.remove(collection.name(), collection);
      collection.rename(name);
      byName.put(name, collection);
    }
  }

  /// Tests that a string has no lone surrogate, which UTF-8 cannot encode.
  public static boolean isUnicode(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isHighSurrogate(c)
          && i + 1 < text.length()
          && Character.isLowSurrogate(text.charAt(i + 1))) {
        i++;
      } else if (Character.isSurrogate(c)) {
        return false;
      }
    }
    return true;
  }

  /// The key of a document's first record.
  ///
  /// @throws ProblemException `invalid_id`
  public byte[] documentKey(CollectionState collection, String id) {
    return documentKey(collection, idBytes(id));
  }

  byte[] documentKey(CollectionState collection, byte[] id) {
    return documentKey(collection.id(), id);
  }

  byte[] documentKey(int collection, byte[] id) {
    return Keys.document(collection, hash.slot(id), id);
  }

  byte[] idBytes(String id) {
    return idBytes(id, options);
  }

  /// An id in UTF-8.
  ///
  /// @throws ProblemException `invalid_id`
  public static byte[] idBytes(String id, EngineOptions options) {
    byte[] utf8 = id.getBytes(StandardCharsets.UTF_8);
    if (utf8.length == 0 || utf8.length > options.idBytesMax() || !isUnicode(id)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_ID,
                  "a document id must have 1 to "
                      + options.idBytesMax()
                      + " bytes of valid Unicode; this one has "
                      + utf8.length)
              .with("found", utf8.length)
              .with("allowed", options.idBytesMax()));
    }
    return utf8;
  }

  public EngineOptions options() {
    return options;
  }

  public Store store() {
    return store;
  }

  public LockTable locks() {
    return locks;
  }

  Committer committer() {
    return committer;
  }

  Catalog catalog() {
    return catalog;
  }

  /// Encodes a document of a collection.
  ///
  /// @param values receives the counts of its values
  /// @throws ProblemException see [JsonEncoder#encode]
  public byte[] encode(CollectionState collection, byte[] json, TypeCounts values) {
    return encode(collection, json, NodeNames.ROOT, values);
  }

  /// Encodes a value for the schema node `node`. A refused value leaves the schema unchanged: one
  /// with new paths is checked as a whole before any of them gets a node.
  byte[] encode(CollectionState collection, byte[] json, int node, TypeCounts values) {
    return encode(
        collection,
        node,
        values,
        (at, nodes, found) -> encoder.encode(json, 0, json.length, at, nodes, found));
  }

  /// Encodes a document of a collection.
  ///
  /// @param values receives the counts of its values
  /// @throws ProblemException see [ValueWriter]
  byte[] encode(
      CollectionState collection, DocumentBody body, ValueLimits limits, TypeCounts values) {
    return encode(
        collection,
        NodeNames.ROOT,
        values,
        (at, nodes, found) -> {
          ValueWriter out = new ValueWriter(limits, at, nodes, found, BODY_BYTES);
          body.write(out);
          return out.toDocument();
        });
  }

  /// Encodes a value with the nodes of some schema.
  private interface Packing {
    byte[] pack(int node, NodeAllocator nodes, TypeCounts values);
  }

  private byte[] encode(CollectionState collection, int node, TypeCounts values, Packing packing) {
    Schema schema = collection.schema();
    TypeCounts known = new TypeCounts();
    try {
      byte[] packed = packing.pack(node, schema.unwidened(), known);
      values.addAll(known);
      return packed;
    } catch (Schema.NewPath e) {
      if (follows()) {
        throw Following.refusal();
      }
      Schema alone = emptySchema(collection.name());
      packing.pack(NodeNames.ROOT, alone, new TypeCounts());
      schema.checkRoom(alone, node);
      return packing.pack(node, schema, values);
    }
  }

  /// The sequence number of the last commit.
  public long lastSequence() {
    return committer.lastSequence();
  }

  /// How many commits there are behind one up to another.
  public static long commitsBetween(long earlier, long later) {
    return (later - earlier) % Branches.GAP;
  }

  /// Returns the last commit that a snapshot can contain, which may not be acknowledged yet.
  public long lastVisibleSequence() {
    long last = lastSequence();
    try (RecordCursor later =
        store.scan(Table.CHANGES, ChangeRecord.key(last + 1), ChangeRecord.key(Long.MAX_VALUE))) {
      while (later.next()) {
        last = ChangeRecord.sequence(later.key());
      }
    }
    return last;
  }

  /// The number that the next commit will have. It is far greater where a branch begins.
  public long nextSequence() {
    return committer.nextSequence();
  }

  /// The value of a counter in a snapshot; 0 if it does not exist.
  ///
  /// @throws ProblemException `invalid_counter`
  public long counter(Tables tables, String name) {
    return new Catalog(tables).counter(Counters.name(name));
  }

  /// Visits the counters with a name that begins with `prefix` and a value other than 0, in the
  /// order of names.
  ///
  /// @throws ProblemException `invalid_counter`
  public void counters(Tables tables, String prefix, BiConsumer<String, Long> action) {
    new Catalog(tables).counters(Counters.prefix(prefix), action);
  }

  /// Returns a counter array in a snapshot, without its trailing zeros.
  public long[] counterArray(Tables tables, String name) {
    return new Catalog(tables).counterArray(Counters.name(name));
  }

  /// Visits the counter arrays whose names begin with `prefix`, in the order of names.
  public void counterArrays(Tables tables, String prefix, BiConsumer<String, long[]> action) {
    new Catalog(tables).counterArrays(Counters.prefix(prefix), action);
  }

  /// Returns the stored format version.
  public int format() {
    return catalog.format();
  }

  /// Upgrades the database to the newest format that all members support. Returns whether this
  /// engine may write counter arrays.
  public boolean upgradeFormat() {
    int format = consensus == null ? FORMAT_MAX : Math.min(FORMAT_MAX, consensus.format());
    if (format < FORMAT_ARRAYS) {
      return false;
    }
    committer.upgradeFormat(format);
    return true;
  }

  /// Commits, restarted attempts, and syncs since the database was opened.
  public record Figures(long commits, long restarts, long syncs) {}

  public Figures figures() {
    return new Figures(committed.sum(), restarted.sum(), committer.syncs());
  }

  /// Runs a transaction to its commit. The locks of `requests` are acquired first, in the global
  /// lock order, further ones as the body needs them. If one of those collides with an older
  /// transaction, the attempt is aborted and retried, with all locks known by then acquired first.
  ///
  /// @param body may run several times; its side effects must tolerate that
  /// @throws ProblemException `transaction_restarted` after the allowed attempts, and what the body
  ///     throws: nothing is written then
  public <T extends @Nullable Object> T transact(
      String label,
      Durability durability,
      Collection<? extends LockRequest> requests,
      Function<Transaction, T> body) {
    if (follows()) {
      throw Following.refusal();
    }
    LockPlan plan = requests.isEmpty() ? LockPlan.EMPTY : LockPlan.of(requests);
    LockOwner owner = new LockOwner(ages.incrementAndGet(), label);
    for (int i = 0; i < options.triesMax(); i++) {
      Transaction transaction = new Transaction(this, owner, durability);
      T result;
      try {
        locks.acquire(owner, plan);
        transaction.begin(requests);
        result = body.apply(transaction);
        transaction.commit();
        committed.increment();
      } catch (Restart e) {
        restarted.increment();
        plan = plan.with(transaction.locks().needed());
        continue;
      } finally {
        locks.releaseAll(owner);
        transaction.locks().end();
      }
      layOutGrown(transaction, durability);
      return result;
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.BUSY,
                ErrorCodes.TRANSACTION_RESTARTED,
                "the transaction ("
                    + label
                    + ") was aborted "
                    + options.triesMax()
                    + " times by lock conflicts with older transactions; retry, or declare its"
                    + " accesses in advance")
            .with("tries", options.triesMax()));
  }

  void layOutGrown(Transaction committed, Durability durability) {
    // The write has committed, so the limits of its request must not make it appear to fail.
    committed.forGrown(
        (collection, id) ->
            Operation.withoutLimits(
                () ->
                    transact(
                        "lay out again",
                        durability,
                        List.of(),
                        again -> {
                          again.layAgain(collection, id);
                          return Boolean.TRUE;
                        })));
  }

  /// Reads the change feed.
  ///
  /// @param after the last known sequence number; 0 for the first retained commit
  /// @return the next commits, in order and without gaps
  /// @throws ProblemException `changes_gone` if the commits after `after` are no longer retained,
  ///     or that commit was lost or rolled back
  public List<CommittedChanges> changes(long after, int max) {
    List<CommittedChanges> commits = new ArrayList<>();
    changes(after, max, commits::add);
    return commits;
  }

  private void changes(long after, int max, Consumer<CommittedChanges> action) {
    // Commits that are not acknowledged yet are not in the feed.
    long last = committer.lastSequence();
    Branches branches = committer.branches();
    if (after >= branches.next(last) || branches.isLost(after)) {
      throw gone(
          after,
          "commit " + after + " was lost, was rolled back, or never existed",
          branches.next(last));
    }
    long expected = branches.next(after);
    try (RecordCursor cursor =
        store.scan(Table.CHANGES, ChangeRecord.key(after + 1), ChangeRecord.key(last + 1))) {
      for (int i = 0; i < max && cursor.next(); i++) {
        CommittedChanges commit =
            ChangeRecord.read(cursor.key(), cursor.value(), this::collectionName);
        if (commit.sequence() != expected && !(after == 0 && i == 0)) {
          throw gone(
              after,
              "the changes after commit " + after + " are no longer retained",
              commit.sequence());
        }
        expected = branches.next(commit.sequence());
        action.accept(commit);
      }
    }
  }

  private static ProblemException gone(long after, String why, long first) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.CHANGES_GONE,
                why + "; read all documents again, then resume the change feed at commit " + first)
            .with("after", after)
            .with("first", first));
  }

  /// Syncs all commits, also those with weaker durability.
  public void sync() {
    store.sync();
  }

  /// Runs a body while no commit is being written, see [Committer#pause].
  public <T extends @Nullable Object> T pause(LongFunction<T> body) {
    return committer.pause(body);
  }

  /// Writes what stands before the first commit, see [Committer#beginJournal].
  public void beginJournal(long known) {
    committer.beginJournal(known);
  }

  /// Returns the database's random id, which replicas and backups share.
  public String identity() {
    return String.format("%016x", identityHash());
  }

  private long identityHash() {
    return SipHash.hash(hash.k0(), hash.k1(), IDENTITY, 0, IDENTITY.length);
  }

  @Override
  public void close() {
    releaseSchemas();
    if (consensus != null) {
      return;
    }
    try {
      committer.writeCounts();
    } finally {
      store.close();
    }
  }

  private void releaseSchemas() {
    byId.values().forEach(collection -> collection.schema().chargeTo(null));
  }
}
