package dev.pinfold.cql.pins.load;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.sort.ExternalSorter;
import dev.pinfold.cql.pins.counts.CountDeltas;
import dev.pinfold.cql.pins.counts.CountSubject;
import dev.pinfold.cql.pins.counts.Counts;
import dev.pinfold.cql.pins.lists.Entry;
import dev.pinfold.cql.pins.lists.ListLoader;
import dev.pinfold.cql.pins.lists.Lists;
import dev.pinfold.cql.pins.lists.PlacementIndex;
import dev.pinfold.cql.pins.load.LoadState.Stage;
import dev.pinfold.cql.pins.stats.RangeSizes;
import dev.pinfold.cql.session.RowCodec;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.PinImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The bulk load of a keyspace. Each [Stage] reads one sorter from its start. A resumed stage skips
/// the writes that its last checkpoint covers. Several machines can each load a [Share], with the
/// same timestamp; they add their entries to the same lists.
public final class CqlLoad implements BulkLoad {

  // The names of the sorters.
  private static final String PINS = "pins";
  private static final String ENTRIES = "entries";
  private static final String ROWS = "rows";
  private static final String SAMPLES = "samples";

  private static final int STEP_RECORDS = 2_048;
  private static final int STEP_BYTES = 1 << 20;

  /// One record in this many is read back, besides the first of each table and SSTable.
  private static final int SAMPLE_EVERY = 10_000;

  /// A later conditional write must have a greater timestamp, even on a node with a slow clock.
  private static final long SKEW_MICROS = 2_000_000;

  private final LoadTarget target;
  private final LoadOptions options;
  private final WorkDirectory work;
  private final LoadState state;
  private final RowCodec codec;
  private final PinRecords records;
  private final RowSink sink;

  /// The sorter of the input; null after [Stage#READING].
  private volatile @Nullable ExternalSorter input;

  private final AtomicLong rank;
  private final AtomicLong added;

  private @Nullable Pass pass;
  private boolean finished;
  private boolean ready;

  private CqlLoad(LoadTarget target, LoadOptions options, WorkDirectory work, LoadState state)
      throws IOException {
    this.target = target;
    this.options = options;
    this.work = work;
    this.state = state;
    this.codec = new RowCodec(target.cql(), state.statements);
    this.records =
        new PinRecords(
            target.rows(), target.events(), codec, state.number, target.writers().isUpgraded());
    this.rank = new AtomicLong(state.rank);
    this.added = new AtomicLong(state.total);
    this.input = state.stage == Stage.READING ? work.sorter(PINS, state) : null;
    LoadOptions.SsTables files = options.sstables();
    this.sink =
        files == null || state.stage == Stage.VERIFYING
            ? new CqlSink(target.cql(), codec)
            : new SsTableSink(codec, target.keyspace(), files, work.path());
  }

  /// Starts or resumes a load. It replaces a different load that has written nothing yet.
  ///
  /// @return null if the keyspace has pins and no unfinished load
  /// @throws ProblemException `load_unfinished`, `keyspace_in_use`, `directory_in_use`
  public static @Nullable CqlLoad open(LoadTarget target, LoadOptions options) {
    Collection<Node> nodes = target.cql().session().getMetadata().getNodes().values();
    if (options.sstables() != null
        && nodes.stream().anyMatch(node -> node.getShardingInfo() != null)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.STORE_UNSUITABLE,
              "--sstables needs Cassandra, because the files are written in its format and imported with its tools:"
                  + " load without that option."));
    }
    try {
      WorkDirectory work = new WorkDirectory(options.work());
      CqlLoad load = null;
      try {
        load = open(target, options, work);
        return load;
      } finally {
        if (load == null) {
          work.close();
        }
      }
    } catch (IOException e) {
      throw Disk.failure(e, "open the bulk load in " + options.work());
    }
  }

  private static @Nullable CqlLoad open(LoadTarget target, LoadOptions options, WorkDirectory work)
      throws IOException {
    LoadMark mark = LoadMark.read(target.cql());
    LoadState saved = LoadState.read(work.path());
    boolean isSaved = mark != null && saved != null && saved.number == mark.number();
    if (saved != null
        && isSaved
        && saved.identity.equals(options.identity())
        && Objects.requireNonNull(mark).matches(options)) {
      return new CqlLoad(target, options, work, saved);
    }
    if (saved != null && isSaved && !Objects.requireNonNull(mark).isReplaceable()) {
      throw new ProblemException(
          LoadMark.unfinished().problem().with("unfinished", saved.identity));
    }
    LoadMark claimed = mark == null || mark.isReplaceable() ? target.claim(mark, options) : null;
    LoadMark other = claimed == null ? LoadMark.read(target.cql()) : null;
    if (other != null) {
      return join(target, options, work, other);
    }

    CqlLoad load = null;
    try {
      if (claimed != null) {
        requireNoFiles(target, options);
        LoadState state = new LoadState(claimed.number(), options.identity());
        work.save(state);
        load = new CqlLoad(target, options, work, state);
      }
      return load;
    } finally {
      if (load == null) {
        work.delete();
        if (claimed != null) {
          claimed.remove(target.cql());
        }
      }
    }
  }

  /// Starts a share of the load that another machine has begun.
  private static CqlLoad join(
      LoadTarget target, LoadOptions options, WorkDirectory work, LoadMark mark)
      throws IOException {
    int share = options.share().index();
    boolean done = mark.done().testBit(share);
    if (mark.shares() > 1 && !mark.matches(options)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.LOAD_UNFINISHED,
                  mark.shares() == options.share().count()
                      ? "the other shares of this bulk load have other input files or options"
                      : "the unfinished bulk load into this keyspace has another number of shares")
              .with("shares", mark.shares()));
    }
    if (mark.shares() == 1 || (mark.writing().testBit(share) && !done && !options.repeatable())) {
      throw new ProblemException(LoadMark.unfinished().problem().with("shares", mark.shares()));
    }
    LoadState state = new LoadState(mark.number(), options.identity());
    if (done) {
      state.stage = Stage.VERIFYING;
    } else {
      requireNoFiles(target, options);
    }
    work.save(state);
    return new CqlLoad(target, options, work, state);
  }

  /// The SSTables of another load would be imported with the new ones.
  private static void requireNoFiles(LoadTarget target, LoadOptions options) throws IOException {
    LoadOptions.SsTables sstables = options.sstables();
    Path directory = sstables == null ? null : SsTableSink.directory(sstables, target.keyspace());
    if (directory != null && Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        if (files.anyMatch(Files::isRegularFile)) {
          throw new ProblemException(
              Problem.of(
                      Problem.Kind.CONFLICT,
                      ErrorCodes.SSTABLES_EXIST,
                      "the directory for SSTables contains files of another load; delete them or"
                          + " choose another directory")
                  .with("directory", directory.toString()));
        }
      }
    }
  }

  // ---- reading

  @Override
  public boolean isReading() {
    return input != null;
  }

  @Override
  public @Nullable String position() {
    return state.position;
  }

  @Override
  public long version() {
    return state.number;
  }

  @Override
  public void add(PinImage image) {
    add(image, rank.incrementAndGet());
  }

  @Override
  public void addIfAbsent(PinImage image) {
    add(image, -rank.incrementAndGet());
  }

  private void add(PinImage image, long ranked) {
    input().add(List.of(records.encode(image, ranked)));
    added.incrementAndGet();
  }

  private ExternalSorter input() {
    ExternalSorter sorter = input;
    if (sorter == null) {
      throw new IllegalStateException("the bulk load no longer accepts pins");
    }
    return sorter;
  }

  @Override
  public void mark(String position) {
    state.position = position;
    try {
      saveInput();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void saveInput() throws IOException {
    // The sync comes first: concurrent calls may add ranks and statements until it returns.
    state.sorters.put(PINS, input().sync());
    state.rank = rank.get();
    state.total = added.get();
    save();
  }

  private void save(String... sorters) throws IOException {
    state.statements = codec.statements();
    work.save(state, sorters);
  }

  // ---- writing

  @Override
  public boolean step() {
    if (finished) {
      return false;
    }
    try {
      if (state.stage == Stage.READING) {
        announce();
        begin(Stage.PINS, state.total);
      }
      Pass current = pass == null ? newPass() : pass;
      pass = current;
      if (current.advance()) {
        return true;
      }
      pass = null;
      current.end();
      return !finished && !(state.stage == Stage.VERIFYING && options.sstables() != null);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /// Ends the input, and marks the share as writing. Two machines must not write different rows for
  /// it.
  private void announce() throws IOException {
    boolean mayRepeat = state.announced || options.repeatable();
    state.announced = true;
    saveInput();
    input = null;
    AtomicBoolean taken = new AtomicBoolean();
    LoadMark mark =
        LoadMark.update(
            target.cql(),
            state.number,
            old -> {
              taken.set(old.writing().testBit(options.share().index()));
              return old.withWriting(options.share());
            });
    if (mark == null || (taken.get() && !mayRepeat)) {
      work.delete();
      throw LoadMark.unfinished();
    }
  }

  private Pass newPass() {
    return switch (state.stage) {
      case READING, PINS -> new PinsPass();
      case LISTS -> new ListsPass();
      case ROWS -> new RowsPass();
      case VERIFYING -> new VerifyingPass();
    };
  }

  /// Saves the start of a stage, with the sorters that the previous one has filled.
  private void begin(Stage stage, long total, String... sorters) throws IOException {
    state.stage = stage;
    state.total = total;
    state.written = 0;
    save(sorters);
  }

  /// One pass over the records of a sorter.
  private abstract class Pass {
    private final ExternalSorter.Cursor cursor;

    /// The number of records read, including the current one.
    long done;

    /// The statement of the last written rows, or -1 after a checkpoint.
    private int statement = -1;

    Pass(String sorter) {
      this.cursor = work.sorter(sorter, state).sorted();
    }

    abstract void take(byte[] key, byte[] value) throws IOException;

    abstract void end() throws IOException;

    /// Takes the next records, and returns whether more may follow.
    final boolean advance() throws IOException {
      for (int count = 0, bytes = 0; count < STEP_RECORDS && bytes < STEP_BYTES; count++) {
        if (!cursor.next()) {
          return false;
        }
        done++;
        bytes += cursor.value().length;
        take(cursor.key(), cursor.value());
      }
      return true;
    }

    /// Writes the rows of the current record, unless an earlier attempt has.
    final void write(byte[] partition, byte[] rows) throws IOException {
      if (done <= state.written) {
        return;
      }
      if (partition[0] != statement || done % SAMPLE_EVERY == 0) {
        work.sorter(SAMPLES, state).add(partition, rows);
        statement = partition[0];
      }
      sink.write(partition, rows);
      if (sink.isFull()) {
        sink.flush();
        statement = -1;
        state.written = done;
        save(SAMPLES);
      }
    }
  }

  private final class PinsPass extends Pass {
    private final ExternalSorter entries = work.sorter(ENTRIES, state);
    private final RowGroups groups = new RowGroups(codec, work.sorter(ROWS, state));
    private final Map<CountSubject, long[]> counts = new HashMap<>();
    private final PreparedStatement placement = target.cql().prepare(PlacementIndex.INSERT);
    private final RangeSizes sizes = target.statistics().recount();
    private byte[] lastKey = {};
    private long pinCount;
    private long entryCount;

    PinsPass() {
      super(PINS);
    }

    @Override
    void take(byte[] key, byte[] value) throws IOException {
      if (PinRecords.isSamePin(key, lastKey)) {
        return;
      }
      lastKey = key;
      PinRecords.Decoded record = records.decode(key, value);
      Pin pin = record.pin();
      write(record.partition(), record.rows());
      pinCount++;
      sizes.add(pin, record.requests());
      byte[] cid = pin.cid().bytes();
      for (Entry entry : Lists.entriesOf(pin, record.requests())) {
        entries.add(entry.key(), cid);
        entryCount++;
      }
      for (String peer : pin.placements().keySet()) {
        groups.add(placement.bind(PlacementIndex.values(peer, pin.cid(), state.number).toArray()));
      }
      record.events().forEach(groups::add);
      CountDeltas.of(null, pin).addTo(counts);
    }

    @Override
    void end() throws IOException {
      sink.flush();
      counts.forEach((subject, values) ->
          Counts.loaded(target.cql(), subject, values, state.number, options.share().index())
              .forEach(groups::add));
      target.statistics().loaded(options.share().index(), sizes);
      state.pins = pinCount;
      state.groups = groups.finish();
      begin(Stage.LISTS, entryCount, ENTRIES, ROWS, SAMPLES);
      work.drop(PINS, state);
    }
  }

  private final class ListsPass extends Pass {
    private final RowGroups groups = new RowGroups(codec, work.sorter(ROWS, state));
    private final ListLoader lists =
        new ListLoader(target.cql(), state.number, options.share().count(), groups::add);

    ListsPass() {
      super(ENTRIES);
    }

    @Override
    void take(byte[] key, byte[] value) {
      lists.add(key, Cid.of(value));
    }

    @Override
    void end() throws IOException {
      lists.flush();
      begin(Stage.ROWS, state.groups + groups.finish(), ROWS);
      work.drop(ENTRIES, state);
    }
  }

  private final class RowsPass extends Pass {
    RowsPass() {
      super(ROWS);
    }

    @Override
    void take(byte[] key, byte[] value) throws IOException {
      write(key, value);
    }

    @Override
    void end() throws IOException {
      sink.flush();
      begin(Stage.VERIFYING, 0, SAMPLES);
      work.drop(ROWS, state);
    }
  }

  private final class VerifyingPass extends Pass {
    private final Samples samples = new Samples(target.cql(), codec);
    private final List<BoundStatement> waiting = new ArrayList<>();

    VerifyingPass() {
      super(SAMPLES);
    }

    @Override
    void take(byte[] key, byte[] value) {
      waiting.add(codec.decode(value).getFirst());
      if (waiting.size() == STEP_RECORDS) {
        samples.require(waiting);
        waiting.clear();
      }
    }

    @Override
    void end() throws IOException {
      samples.require(waiting);
      while (target.numbers().moment() < state.number + SKEW_MICROS) {
        LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
      }
      ready = target.release(state.number, options.share());
      finished = true;
      work.delete();
    }
  }

  @Override
  public Status status() {
    String unit =
        switch (state.stage) {
          case READING, PINS -> "pins written";
          case LISTS -> "list entries sorted";
          case ROWS -> "row groups written";
          case VERIFYING -> "rows verified";
        };
    return new Status(unit, pass == null ? 0 : pass.done, state.total, state.pins, finished, ready);
  }

  /// Releases the keyspace if an undivided load has saved nothing.
  @Override
  public void close() {
    try (work) {
      sink.close();
      if (state.sorters.isEmpty() && options.share().isWhole()) {
        work.delete();
        LoadMark.start(state.number, options).remove(target.cql());
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private ProblemException failure(IOException e) {
    return Disk.failure(e, "write the files of the bulk load");
  }
}
