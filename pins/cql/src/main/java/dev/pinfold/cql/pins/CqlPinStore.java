package dev.pinfold.cql.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.Actor;
import dev.pinfold.cql.crash.CrashSafeCql;
import dev.pinfold.cql.pins.changes.ChangeLog;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.changes.FeedReader;
import dev.pinfold.cql.pins.changes.Fence;
import dev.pinfold.cql.pins.changes.Recovery;
import dev.pinfold.cql.pins.changes.Unfinished;
import dev.pinfold.cql.pins.counts.CountSubject;
import dev.pinfold.cql.pins.counts.Counts;
import dev.pinfold.cql.pins.lists.Coverage;
import dev.pinfold.cql.pins.lists.Lists;
import dev.pinfold.cql.pins.load.CqlLoad;
import dev.pinfold.cql.pins.load.LoadMark;
import dev.pinfold.cql.pins.load.LoadOptions;
import dev.pinfold.cql.pins.load.LoadTarget;
import dev.pinfold.cql.pins.rows.History;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PrimaryRowReader;
import dev.pinfold.cql.pins.rows.RecentPins;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.pins.stats.SlotStatistics;
import dev.pinfold.cql.pins.writers.LeaseTimes;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.pins.writers.OpenNumbers;
import dev.pinfold.cql.pins.writers.Watermark;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Tokens;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.ChangeWatch;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PastOperation;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore.PinChange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestEvent;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Rounds;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.usage.PeerBytes;
import dev.pinfold.pins.usage.UsageCounters;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps pins on ScyllaDB or Cassandra; several nodes may serve the same keyspace.
/// `pins/cql/DESIGN.md` describes the parts.
///
/// Safe for use by many threads. Calls block; use virtual threads.
public final class CqlPinStore implements MovablePinStore {

  private static final Logger LOG = System.getLogger(CqlPinStore.class.getName());

  /// Maximum number of commands in one round.
  private static final int ROUND_MAX = 256;

  private static final Duration IDLE_POLL = Duration.ofSeconds(3);

  private final CrashSafeCql cql;
  private final PinRules rules;
  private final KnownPins known;
  private final Writers writers;
  private final Numbers numbers;
  private final Slots slots;
  private final ChangeLog log;
  private final PrimaryRowReader truth;
  private final Counts counts;
  private final Lists lists;
  private final Events events;
  private final FeedReader feed;
  private final Unfinished unfinished;
  private final Recovery recovery;
  private final ChangePipeline writing;
  private final PastOperations operations;
  private final RetentionCleaner forgetting;
  private final SlotStatistics statistics;
  private final Scans scans;
  private final Check check;
  private final CqlUsage usage;
  private final UsageRetention usageRetention;
  private final CqlRegistry registry;
  private final ChangeHistory changeHistory;
  private final RequestEventReader requestEvents;
  private final Coverage placementCoverage;
  private final LoadTarget loadTarget;
  private volatile @Nullable LoadOptions loadOptions;

  private CqlPinStore(Cql session, PinRules rules, Clock clock, Writers writers, KnownPins known) {
    this.cql = new CrashSafeCql(session, InstantSource.system());
    this.rules = rules.forStore(writers::isUpgraded);
    this.known = known;
    this.writers = writers;

    // Primary data.
    this.slots = Slots.open(cql);
    this.statistics = new SlotStatistics(cql, slots, writers.number());
    PinRows rows = new PinRows(cql, slots, statistics::read);
    History history = new History(cql, rows, slots);
    RecentPins recent = new RecentPins(writers::micros);
    this.truth = new PrimaryRowReader(cql, rows, recent);

    this.numbers = new Numbers(writers::micros, writers.first() - 1);
    writers.publish(this::durableNumbers);
    RegistryLog registryLog = new RegistryLog(cql, writers, numbers, this::settled);
    this.registry = new CqlRegistry(cql, registryLog);

    // Secondary data.
    this.counts = new Counts(cql, writers, numbers::openNumbers);
    Coverage coverage = new Coverage(cql, Coverage.LISTS, slots.isNew());
    Coverage usageCoverage = new Coverage(cql, Coverage.USAGE, slots.isNew());
    this.placementCoverage = new Coverage(cql, Coverage.PLACEMENTS, slots.isNew());
    this.lists = new Lists(cql, truth, clock, this::settled, coverage::isWhole);
    this.events = new Events(cql, slots);

    // Changes.
    this.log =
        new ChangeLog(
            cql,
            numbers,
            slots,
            writers.number(),
            () -> writers.isUpgraded() ? writers.running() : 0);
    writers.publishNewest(log::newest);
    Fence fence = new Fence(cql, rows);
    this.feed = new FeedReader(cql, this::progress, writers::idLimit, writers.micros());
    this.unfinished = new Unfinished();
    this.recovery = new Recovery(cql, writers, numbers, feed, log, fence, history, counts, events);

    // Commands.
    FormerRequests formerRequests = new FormerRequests(cql);
    Operations claimed = new Operations(cql);
    Batches batches = new Batches(rows);
    OperationClaims claims = new OperationClaims(cql, claimed, batches, truth, lists, numbers);
    Completion completion =
        new Completion(cql, fence, log, events, counts, numbers, unfinished, statistics, recent);
    this.writing =
        new ChangePipeline(
            clock,
            slots,
            writers,
            unfinished,
            claims,
            new ChangePlanner(
                truth, known, lists, log, numbers, unfinished, claims, formerRequests),
            new ChangeDecider(
                cql, slots, writers, known, lists, log, history, batches, fence, completion),
            completion);
    this.operations = new PastOperations(cql, claimed, claims, truth, lists, numbers);
    this.scans = new Scans(cql, slots, numbers, writers, rows, history);
    this.changeHistory =
        new ChangeHistory(
            feed,
            this::settled,
            writers::micros,
            truth,
            history,
            scans,
            formerRequests,
            events,
            operations,
            registry);
    this.requestEvents = new RequestEventReader(feed, truth, history, formerRequests);
    this.forgetting = new RetentionCleaner(cql, claimed, rows, truth, events, lists, numbers);

    this.check =
        new Check(
            cql,
            feed,
            numbers,
            rows,
            slots,
            lists,
            counts,
            coverage,
            usageCoverage,
            placementCoverage,
            statistics,
            new Misplaced(cql, slots, events, this),
            registry);
    this.loadTarget =
        new LoadTarget(
            cql,
            writers,
            numbers,
            rows,
            events,
            feed,
            statistics,
            List.of(coverage, usageCoverage, placementCoverage));
    this.usageRetention = new UsageRetention(cql, registry, clock);
    this.usage =
        new CqlUsage(
            counts,
            new CountsCheck(counts, numbers),
            usageCoverage,
            scans::awaitMoment,
            usageRetention);
  }

  /// Opens the store in a keyspace with its tables. Closing it closes `cql`.
  ///
  /// @param clock of rules, events and due times
  /// @param node name of this node, for people
  /// @throws ProblemException `store_unavailable`, `store_clock_differs`,
  ///   `store_writers_exhausted`, `store_pins_misplaced`, `load_unfinished`, `upgrade_incomplete`
  public static CqlPinStore open(Cql cql, PinRules rules, Clock clock, String node) {
    requireWellPlaced(cql);
    CqlPinStore store = openToCheck(cql, rules, clock, node);
    store.writers.startUpgrade();
    return store;
  }

  private static void requireWellPlaced(Cql cql) {
    Problem misplaced = misplaced(cql);
    if (misplaced != null) {
      throw new ProblemException(misplaced);
    }
  }

  /// Looks at some pins whether they would be found. Writes nothing.
  ///
  /// @return why the keyspace cannot be served, and what to do; null if it can
  public static @Nullable Problem misplaced(Cql cql) {
    Cid cid;
    try {
      cid = Slots.misplaced(cql);
    } catch (ProblemException e) {
      // As where many pins were removed: a server must start nevertheless.
      LOG.log(
          Logger.Level.WARNING, "could not check whether pins are in the correct partitions", e);
      return null;
    }
    return cid == null
        ? null
        : Problem.of(
                Problem.Kind.CORRUPT,
                ErrorCodes.STORE_PINS_MISPLACED,
                "Some pins are in the wrong partitions, because a server started on this keyspace"
                    + " before a backup was loaded into it. Stop all servers, truncate all tables and"
                    + " load the backup again, or move the pins with \"pinfold cql check --repair\".")
            .with("cid", cid.toString());
  }

  /// Opens the store even if pins are misplaced, for a [Check] while no server is using it.
  public static CqlPinStore openToCheck(Cql cql, PinRules rules, Clock clock, String node) {
    Writers writers = Writers.open(cql, node, LeaseTimes.DEFAULT);
    try {
      LoadMark.requireNone(cql);
    } catch (RuntimeException e) {
      writers.close();
      throw e;
    }
    return openAndRecover(cql, rules, clock, writers);
  }

  /// Opens the store as the target of a [bulk load][#bulkLoad], even if one is unfinished.
  public static CqlPinStore openToLoad(
      Cql cql, PinRules rules, Clock clock, String node, LoadOptions options) {
    requireWellPlaced(cql);
    String name = options.share().isWhole() ? node : node + LoadOptions.LOADER;
    CqlPinStore store =
        openAndRecover(cql, rules, clock, Writers.open(cql, name, LeaseTimes.DEFAULT));
    store.loadOptions = options;
    store.writers.startUpgrade();
    return store;
  }

  private static CqlPinStore openAndRecover(Cql cql, PinRules rules, Clock clock, Writers writers) {
    CqlPinStore store = open(cql, rules, clock, writers, KnownPins.careful());
    store.recovery.start();
    store.statistics.start();
    return store;
  }

  /// Opens the store for a writer, which it closes; starts no recovery in the background.
  static CqlPinStore open(Cql cql, PinRules rules, Clock clock, Writers writers, KnownPins known) {
    boolean done = false;
    try {
      CqlPinStore store = new CqlPinStore(cql, rules, clock, writers, known);
      done = true;
      return store;
    } finally {
      if (!done) {
        writers.close();
      }
    }
  }

  /// Completes the open changes of dead writers.
  void recover() {
    recovery.recoverAll();
  }

  /// Returns the open change numbers, after making the rows of all other changes durable.
  private OpenNumbers durableNumbers() {
    OpenNumbers open = numbers.openNumbers();
    cql.sync();
    return open;
  }

  /// The low watermark of all writers.
  private long settled() {
    // Its own first: see Writers#othersHorizon.
    long own = numbers.horizon();
    return Math.min(own, writers.othersHorizon());
  }

  private Watermark progress() {
    long own = numbers.horizon();
    return new Watermark(own, log.newest()).and(writers.othersProgress());
  }

  // ---- writing

  @Override
  public List<Outcome> apply(List<Submission> batch) {
    Rounds.checkSize(batch.size(), "commands");
    List<CommandGroup> groups = CommandGroup.of(batch);
    Actor actor = Actor.current();
    return CommandGroup.outcomes(
        groups,
        Rounds.applyCommands(
            groups,
            CommandGroup::command,
            ROUND_MAX,
            round ->
                writing.apply(round.stream().map(group -> group.attempt(rules, actor)).toList())));
  }

  @Override
  public boolean isShared() {
    return true;
  }

  @Override
  public boolean isUpgraded() {
    return writers.isUpgraded();
  }

  @Override
  public boolean combinesAcknowledgements() {
    return true;
  }

  @Override
  public void install(List<PinImage> images) {
    List<Attempt> attempts = new ArrayList<>(images.size());
    for (PinImage image : images) {
      attempts.add(new Attempt(new Installed(image, isUpgraded()), null));
    }
    Rounds.checkSize(attempts.size(), "pins");
    Rounds.apply(attempts, attempt -> attempt.cid, ROUND_MAX, writing::apply)
        .forEach(Outcome::orThrow);
  }

  @Override
  public void installOperations(List<PastOperation> past) {
    Rounds.checkSize(past.size(), "operations");
    for (int from = 0; from < past.size(); from += ROUND_MAX) {
      operations.install(past.subList(from, Math.min(past.size(), from + ROUND_MAX)));
    }
  }

  @Override
  public List<@Nullable Outcome> outcomesOf(List<Operation> past) {
    Rounds.checkSize(past.size(), "operations");
    return operations.outcomesOf(past);
  }

  @Override
  public OperationPage operations(Instant since, int max, @Nullable String token) {
    return operations.page(since, max, token);
  }

  /// Only a store from [#openToLoad] has a bulk load.
  @Override
  public @Nullable BulkLoad bulkLoad() {
    LoadOptions options = loadOptions;
    return options == null ? null : CqlLoad.open(loadTarget, options);
  }

  @Override
  public int forget(Instant before, int max) {
    return forget(KeyRange.ALL, before, max);
  }

  @Override
  public int forget(KeyRange range, Instant before, int max) {
    return forgetting.forget(range, before, max);
  }

  // ---- reading

  @Override
  public @Nullable Pin pin(Cid cid) {
    return truth.pin(cid);
  }

  @Override
  public List<@Nullable Pin> pins(List<Cid> cids) {
    return truth.pins(cids);
  }

  @Override
  public @Nullable Pin recentPin(PinChange change) {
    Stored recent = truth.recent(change.cid());
    return recent.number() >= change.number() ? recent.pin() : null;
  }

  @Override
  public List<PinImage> images(List<Pin> pins, int most) {
    List<PrimaryRowReader.@Nullable Whole> all = truth.whole(pins);
    List<List<PinEvent>> told =
        most == 0 ? null : events.of(pins.stream().map(Pin::cid).toList(), most);
    List<PinImage> images = new ArrayList<>(pins.size());
    for (int i = 0; i < pins.size(); i++) {
      PrimaryRowReader.Whole whole = all.get(i);
      if (whole != null) {
        Pin pin = whole.pin();
        images.add(
            new PinImage(
                pin.cid(),
                pin,
                whole.requests(),
                told == null ? List.of() : told.get(i),
                pin.version()));
      }
    }
    return images;
  }

  @Override
  public @Nullable PinRequest request(RequestId id) {
    return lists.requests(List.of(id)).getFirst();
  }

  @Override
  public List<@Nullable PinRequest> requests(List<RequestId> ids) {
    return lists.requests(ids);
  }

  @Override
  public RequestPage requests(RequestQuery query, int max, @Nullable String token) {
    return lists.requests(query, max, token);
  }

  @Override
  public String tokenBehind(RequestId id) {
    return Lists.tokenBehind(id);
  }

  @Override
  public RequestId idIn(String token) {
    return Lists.idIn(token);
  }

  @Override
  public Tally count(RequestQuery query, int max) {
    return lists.count(query, max, counts.of(CountSubject.owner(query.owner())));
  }

  @Override
  public PinScan scan() {
    return scan(1).getFirst();
  }

  @Override
  public List<PinScan> scan(int parts) {
    return scans.scan(parts);
  }

  @Override
  public List<Pin> page(@Nullable Cid after, int max) {
    return page(KeyRange.ALL, after, max);
  }

  @Override
  public List<Pin> page(KeyRange range, @Nullable Cid after, int max) {
    return scans.page(range, after, max);
  }

  /// The token of the pin's partition.
  @Override
  public long keyOf(Cid cid) {
    return Tokens.ofSlot(slots.of(cid));
  }

  @Override
  public PinPage unsettled(Set<PlacementStatus> statuses, int max, @Nullable String token) {
    return lists.unsettled(statuses, max, token, counts.peers());
  }

  @Override
  public PinPage unsettled(
      String peer, Set<PlacementStatus> statuses, int max, @Nullable String token) {
    return lists.unsettled(statuses, max, token, Set.of(peer));
  }

  @Override
  public PinPage placed(String peer, BitSet buckets, @Nullable Cid after, int max) {
    return placementCoverage.isWhole()
        ? lists.placements().page(peer, buckets, _ -> true, 1, after, max)
        : PinBatches.placed(this, peer, buckets, after, max);
  }

  @Override
  public PinPage placed(String peer, KeyRange range, @Nullable Cid after, int max) {
    return placementCoverage.isWhole()
        ? lists
            .placements()
            .page(
                peer,
                PinDigests.allBuckets(),
                cid -> range.contains(keyOf(cid)),
                range.share(),
                after,
                max)
        : MovablePinStore.super.placed(peer, range, after, max);
  }

  @Override
  public List<Long> digests(String peer) {
    List<Long> digests = new ArrayList<>(PinDigests.BUCKETS);
    while (digests.size() < PinDigests.BUCKETS) {
      Arrays.stream(counts.signed(CountSubject.digests(peer, digests.size())))
          .forEach(digests::add);
    }
    return digests;
  }

  @Override
  public List<Pin> work(String peer, PinIntent intent, Instant now, int max) {
    return work(peer, intent, now, max, _ -> true);
  }

  @Override
  public List<Pin> work(
      String peer, PinIntent intent, Instant now, int max, Predicate<Pin> needed) {
    return lists.work(peer, intent, now, max, needed);
  }

  @Override
  public Duration idlePollInterval() {
    return IDLE_POLL;
  }

  @Override
  public List<PinRequest> due(Instant by, int max) {
    return due(KeyRange.ALL, by, max);
  }

  @Override
  public List<PinRequest> due(KeyRange range, Instant by, int max) {
    return lists.due(range, by, max, progress());
  }

  @Override
  public List<PinEvent> events(Cid cid, int max) {
    return events.of(cid, max);
  }

  @Override
  public Feed changes(long after, int max) {
    return changes(KeyRange.ALL, after, max);
  }

  @Override
  public Feed changes(KeyRange range, long after, int max) {
    return feed.changes(range, after, max);
  }

  @Override
  public RequestEvent.Page requestEvents(long after, int max) {
    return requestEvents(KeyRange.ALL, after, max);
  }

  @Override
  public RequestEvent.Page requestEvents(KeyRange owners, long after, int max) {
    return requestEvents.after(owners, after, max);
  }

  @Override
  public String history() {
    return "cql-" + feed.born();
  }

  @Override
  public long lastChange() {
    return feed.last();
  }

  @Override
  public long changeMark() {
    return progress().end();
  }

  @Override
  public void awaitSettled() {
    long _ = scans.awaitMoment();
  }

  @Override
  public Map<PinStatus, Long> requestCounts(int owner) {
    long[] found = counts.of(CountSubject.owner(owner));
    Map<PinStatus, Long> byStatus = new EnumMap<>(PinStatus.class);
    for (PinStatus status : PinStatus.values()) {
      byStatus.put(status, found[status.number()]);
    }
    return byStatus;
  }

  @Override
  public Map<PlacementStatus, Long> placementCounts(@Nullable String peer) {
    long[] found = counts.of(peer == null ? CountSubject.PLACEMENTS : CountSubject.peer(peer));
    Map<PlacementStatus, Long> byStatus = new EnumMap<>(PlacementStatus.class);
    for (PlacementStatus status : PlacementStatus.values()) {
      byStatus.put(status, found[status.number()]);
    }
    return byStatus;
  }

  @Override
  public PeerBytes peerBytes(String peer) {
    return new PeerBytes(counts.signed(CountSubject.peerBytes(peer)));
  }

  @Override
  public long pinCount() {
    return counts.of(CountSubject.PINS)[0];
  }

  @Override
  public UsageCounters usage() {
    return usage;
  }

  @Override
  public Map<String, Map<String, Long>> figures() {
    Map<String, Map<String, Long>> figures = new TreeMap<>();
    figures.put("lists", lists.figures());
    figures.put(
        "changes",
        Map.of(
            "open",
            (long) numbers.openNumbers().open().size(),
            "unfinished",
            (long) unfinished.size(),
            "known_pins",
            known.size(),
            "known_right_per_mille",
            known.rightPerMille()));
    return figures;
  }

  /// Returns the problem that permanently stopped this store's writes, or null. Reopening the store
  /// clears it, unless its kind is [Problem.Kind#CORRUPT].
  public @Nullable Problem failure() {
    return Stream.of(writers.loss(), cql.failure(), writing.failure())
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /// Returns the names of the other processes that use the keyspace.
  public List<String> otherNodes() {
    return writers.others();
  }

  @Override
  public ChangeWatch watchChanges() {
    return changeHistory.watch(this::awaitSettled);
  }

  /// Returns the source of the changes that a backup archives.
  public ChangeHistory changeHistory() {
    return changeHistory;
  }

  /// Sets the retention of the usage counters of closed days. The default, zero, has no limit.
  public void keepDailyUsage(Duration kept) {
    usageRetention.keepFor(kept);
  }

  /// Returns the registry of the keyspace. It can be used until the store is closed.
  public Registry registry() {
    return registry;
  }

  /// Returns this server's partition statistics.
  public SlotStatistics statistics() {
    return statistics;
  }

  /// The check of secondary data against the pins.
  public Check check() {
    return check;
  }

  /// Stops the background work. A node without open changes leaves nothing to recover.
  @Override
  public void close() {
    recovery.close();
    unfinished.close();
    lists.close();
    counts.close();
    statistics.close();
    try {
      writers.close();
    } catch (ProblemException e) {
      LOG.log(
          Logger.Level.WARNING,
          "could not release the writer id; another node can take it over when its lease expires",
          e);
    } finally {
      cql.close();
    }
  }
}
