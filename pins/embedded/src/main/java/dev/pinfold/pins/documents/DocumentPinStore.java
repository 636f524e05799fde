package dev.pinfold.pins.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.ChangeWatch;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PastOperation;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.RequestEvent;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Rounds;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.usage.PeerBytes;
import dev.pinfold.pins.usage.UsageCounters;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Stores pins in the embedded document engine.
///
/// | collection | id | content |
/// |---|---|---|
/// | `pins` | CID | see [PinDocument] |
/// | `requests` | [RequestKey] | see [RequestDocument] |
/// | `request-pages` | CID and name | see [PinRecords] |
/// | `events` | CID | see [EventsDocument] |
/// | `request-events` | request, kind and number | see [RequestEventLog] |
/// | `peer-aliases` | alias | see [PeerAliases] |
/// | `operations` | owner and operation id | the first outcome, until it expires |
/// | `relayed` | owner and operation id | the first outcome of a request that a cluster member may
/// retry |
///
/// A command is one transaction on the documents of its pin. Counts are engine counters that are
/// updated in the same commit.
///
/// Opening upgrades the database, after which earlier releases reject it. The store reads formats 4
/// and 5, and writes the layout of format 5.
///
/// Thread-safe. Calls run native code and block the carrier thread of a virtual thread.
public final class DocumentPinStore implements MovablePinStore {

  static final String PINS = "pins";
  static final String REQUESTS = "requests";
  static final String EVENTS = "events";
  static final String OPERATIONS = "operations";
  static final String RELAYED = "relayed";

  /// Commands per transaction.
  private static final int TRANSACTION_MAX = 256;

  private final Database database;
  private final Function<List<Submission>, List<Outcome>> applying;
  private final CommandWriter writing;
  private final ImageInstaller installing;
  private final PeerAliases aliases;
  private final PinRecords records;
  private final FormatConversion conversion;
  private final Lists lists;
  private final RequestLists requests;
  private final ChangeStream changes;
  private final RequestEventLog requestEvents;
  private final boolean transactional;
  private final boolean writable;
  private final DocumentUsage usage;
  private volatile @Nullable DocumentWatch watch;
  private final PlacementIndex placements;
  private final DigestTable digests = new DigestTable();

  /// Opens the store in a database, upgrades its format and creates its indexes.
  ///
  /// @throws ProblemException `upgrade_incomplete` on the leader of a cluster in format 4
  public DocumentPinStore(Database database, PinRules rules, Clock clock) {
    this(database, rules, clock, null);
  }

  /// @param loading a bulk loader that applies commands instead of transactions, or null
  DocumentPinStore(
      Database database,
      PinRules rules,
      Clock clock,
      @Nullable Function<List<Submission>, List<Outcome>> loading) {
    this.database = database;
    this.transactional = loading == null;
    this.applying = loading == null ? this::transact : loading;
    boolean isNew = database.collection(PINS).indexes().isEmpty();
    this.writable = upgrade(database);
    this.aliases = new PeerAliases(database);
    this.records = new PinRecords(aliases);
    this.conversion = new FormatConversion(database, aliases, records);
    Versions versions = new Versions(database);
    this.requestEvents = new RequestEventLog(database);
    this.writing =
        new CommandWriter(
            versions, aliases, rules.forStore(this::isUpgraded), clock, records, requestEvents);
    this.installing = new ImageInstaller(database, versions, aliases, writing, records);
    this.lists = new Lists(database, aliases, records);
    this.changes = new ChangeStream(database);
    this.requests = new RequestLists(database, records);
    this.usage = new DocumentUsage(database, aliases, clock, records);
    this.placements = new PlacementIndex(database, aliases, records);
    database.repairAfterRollback(usage::invalidate);
    PinIndexes.create(database);
    if (writable) {
      conversion.switchFormat(isNew && database.collection(PINS).count() == 0);
      new RequestEventUpgrade(database, this, requestEvents).run();
    }
  }

  /// Returns false on a follower, which only reads.
  private static boolean upgrade(Database database) {
    if (database.isFollower()) {
      return false;
    }
    if (!database.upgradeFormat()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.UPGRADE_INCOMPLETE,
              "cannot lead a cluster that writes format 4: run the other members on release 1.0.0"
                  + " with `store-format: 5`, or upgrade and start them all"));
    }
    return true;
  }

  @Override
  public boolean isUpgraded() {
    return database.format() == Engine.FORMAT_MAX;
  }

  PeerAliases aliases() {
    return aliases;
  }

  /// Prepares a database to store the operations that cluster members relay. They expire by TTL.
  public static void expectRelayed(Database database) {
    PinIndexes.createRelayed(database);
  }

  // ---- writing

  @Override
  public List<Outcome> apply(List<Submission> batch) {
    Rounds.checkSize(batch.size(), "commands");
    return Rounds.applyCommands(batch, Submission::command, TRANSACTION_MAX, applying);
  }

  /// Applies the submissions that fit into one transaction, and returns their outcomes.
  private List<Outcome> transact(List<Submission> submissions) {
    Access access = database.access();
    for (Submission submission : submissions) {
      writing.plan(submission, access);
    }
    try {
      return commit(access, submissions);
    } catch (ProblemException e) {
      if (submissions.size() > 1 && isOfOne(e.problem().kind())) {
        // One of them was refused, which must not touch the others.
        List<Outcome> outcomes = new ArrayList<>(submissions.size());
        long bytes = 0;
        while (outcomes.size() < submissions.size() && bytes < MemoryPool.batchBytes()) {
          outcomes.addAll(transact(List.of(submissions.get(outcomes.size()))));
          bytes += CommandWriter.heapBytes(outcomes.getLast());
        }
        return List.copyOf(outcomes);
      }
      // A failed write may or may not have reached the disk.
      Outcome outcome =
          switch (e.problem().kind()) {
            case INVALID, NOT_FOUND, CONFLICT, LIMIT, BUSY -> new Outcome.Refused(e.problem());
            case UNAVAILABLE, CORRUPT, CANCELLED, INTERNAL -> new Outcome.Unknown(e.problem());
          };
      if (outcome instanceof Outcome.Unknown) {
        digests.invalidate();
      }
      return submissions.stream().map(_ -> outcome).toList();
    }
  }

  private List<Outcome> commit(Access access, List<Submission> submissions) {
    CommandWriter.Written written =
        database.transact(
            access,
            transaction -> writing.apply(transaction, submissions, MemoryPool.batchBytes()));
    return committed(written);
  }

  private List<Outcome> committed(CommandWriter.Written written) {
    written.changes().forEach(digests::add);
    DocumentWatch open = watch;
    if (open != null) {
      open.charged(written.accounts());
    }
    return written.outcomes();
  }

  @Override
  public ChangeWatch watchChanges() {
    DocumentWatch opened = new DocumentWatch(database);
    watch = opened;
    return opened;
  }

  @Override
  public boolean hasTransactions() {
    return transactional;
  }

  @Override
  public List<Outcome> tryAtomically(List<Submission> batch) {
    if (!transactional) {
      return List.of();
    }
    Access access = database.access();
    batch.forEach(submission -> writing.plan(submission, access));
    try {
      CommandWriter.Written written =
          database.transact(
              access,
              transaction -> requireAllDone(writing.apply(transaction, batch, Long.MAX_VALUE)));
      return committed(written);
    } catch (ProblemException e) {
      if (isOfOne(e.problem().kind())) {
        return List.of();
      }
      digests.invalidate();
      return batch.stream().<Outcome>map(_ -> new Outcome.Unknown(e.problem())).toList();
    }
  }

  /// Rolls the transaction back unless it has applied every command for the first time.
  private static CommandWriter.Written requireAllDone(CommandWriter.Written written) {
    if (written.outcomes().stream()
        .allMatch(outcome -> outcome instanceof Outcome.Done done && !done.repeated())) {
      return written;
    }
    throw new ProblemException(
        Problem.of(
            Problem.Kind.CONFLICT,
            ErrorCodes.VERSION_CONFLICT,
            "a command of the transaction was not applied"));
  }

  /// True if a problem of this kind comes from one command, so that others can be applied.
  private static boolean isOfOne(Problem.Kind kind) {
    return switch (kind) {
      case INVALID, NOT_FOUND, CONFLICT, LIMIT, BUSY -> true;
      case UNAVAILABLE, CORRUPT, CANCELLED, INTERNAL -> false;
    };
  }

  @Override
  public void install(List<PinImage> images) {
    Rounds.checkSize(images.size(), "pins");
    try {
      installing.install(images);
    } finally {
      digests.invalidate();
    }
  }

  @Override
  public void installOperations(List<PastOperation> operations) {
    Rounds.checkSize(operations.size(), "operations");
    installing.installOperations(operations);
  }

  // ---- reading

  @Override
  public List<@Nullable Outcome> outcomesOf(List<Operation> operations) {
    Rounds.checkSize(operations.size(), "operations");
    List<@Nullable Outcome> outcomes = new ArrayList<>(operations.size());
    try (ReadView view = database.readView()) {
      Map<String, Iterator<@Nullable ValueReader>> documents = new HashMap<>();
      operations.stream()
          .collect(
              Collectors.groupingBy(
                  OperationDocument::collection,
                  Collectors.mapping(OperationDocument::key, Collectors.toList())))
          .forEach((collection, keys) ->
              documents.put(collection, view.read(collection, keys).iterator()));
      for (Operation operation : operations) {
        ValueReader first =
            Objects.requireNonNull(documents.get(OperationDocument.collection(operation))).next();
        outcomes.add(first == null ? null : writing.repeat(first, operation));
      }
    }
    return outcomes;
  }

  @Override
  public OperationPage operations(Instant since, int max, @Nullable String token) {
    return installing.operations(since, max, token);
  }

  @Override
  public @Nullable Pin pin(Cid cid) {
    ValueReader document = database.collection(PINS).read(cid.toString());
    try {
      return document == null
          ? null
          : records.decode(
              cid, document, (collection, id) -> database.collection(collection).read(id));
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      // A commit between the reads can have replaced a page of requests. A snapshot excludes that.
      return pins(List.of(cid)).getFirst();
    }
  }

  @Override
  public List<@Nullable Pin> pins(List<Cid> cids) {
    List<@Nullable Pin> pins = new ArrayList<>(cids.size());
    try (ReadView view = database.readView()) {
      List<@Nullable ValueReader> documents =
          view.read(PINS, cids.stream().map(Cid::toString).toList());
      for (int i = 0; i < cids.size(); i++) {
        ValueReader document = documents.get(i);
        pins.add(document == null ? null : records.decode(cids.get(i), document, view::read));
      }
    }
    return pins;
  }

  @Override
  public @Nullable PinRequest request(RequestId id) {
    ValueReader document = database.collection(REQUESTS).read(RequestKey.of(id));
    return document == null ? null : RequestDocument.decode(id, document);
  }

  @Override
  public List<PinImage> images(List<Pin> pins, int events) {
    List<PinImage> images = new ArrayList<>(pins.size());
    List<@Nullable Pin> now = pins(pins.stream().map(Pin::cid).toList());
    for (int i = 0; i < pins.size(); i++) {
      Pin pin = now.get(i);
      if (pin == null || pin.version() != pins.get(i).version()) {
        continue;
      }
      List<PinRequest> requests = requestsAsOf(pin);
      if (requests != null) {
        List<PinEvent> told = events == 0 ? List.of() : events(pin.cid(), events);
        images.add(new PinImage(pin.cid(), pin, requests, told, pin.version()));
      }
    }
    return images;
  }

  /// The requests of a pin; null if it changed since.
  private @Nullable List<PinRequest> requestsAsOf(Pin pin) {
    List<PinRequest> requests = new ArrayList<>(pin.requests().size());
    for (RequestRef ref : pin.requests()) {
      PinRequest request = request(ref.id());
      if (request == null
          || request.version() > pin.version()
          || request.status() != pin.statusOf(ref)
          || !request.cid().equals(pin.cid())) {
        return null;
      }
      requests.add(request);
    }
    return requests;
  }

  @Override
  public RequestPage requests(RequestQuery query, int max, @Nullable String token) {
    return requests.requests(query, max, token);
  }

  @Override
  public String tokenBehind(RequestId id) {
    return RequestLists.token(id);
  }

  @Override
  public RequestId idIn(String token) {
    return RequestLists.idIn(token);
  }

  @Override
  public Tally count(RequestQuery query, int max) {
    return requests.count(query, max);
  }

  @Override
  public PinScan scan() {
    return scan(1).getFirst();
  }

  @Override
  public List<PinScan> scan(int parts) {
    return lists.scan(parts);
  }

  @Override
  public List<Pin> page(@Nullable Cid after, int max) {
    return lists.page(after, max);
  }

  @Override
  public PinPage unsettled(Set<PlacementStatus> statuses, int max, @Nullable String token) {
    return lists.unsettled(null, statuses, max, token);
  }

  @Override
  public PinPage unsettled(
      String peer, Set<PlacementStatus> statuses, int max, @Nullable String token) {
    return lists.unsettled(peer, statuses, max, token);
  }

  @Override
  public PinPage placed(String peer, BitSet buckets, @Nullable Cid after, int max) {
    return placements.isReady()
        ? placements.page(peer, buckets, after, max)
        : PinBatches.placed(this, peer, buckets, after, max);
  }

  @Override
  public List<Long> digests(String peer) {
    return digests.of(peer);
  }

  @Override
  public List<Pin> work(String peer, PinIntent intent, Instant now, int max) {
    return lists.work(peer, intent, now, max);
  }

  @Override
  public boolean isIdle(String peer) {
    return lists.isIdle(peer);
  }

  @Override
  public List<PinRequest> due(Instant by, int max) {
    return lists.due(by, max);
  }

  @Override
  public List<PinEvent> events(Cid cid, int max) {
    String id = cid.toString();
    try (ReadView view = database.readView()) {
      String recent = EventLog.in(view.read(PINS, id));
      List<PinEvent> events =
          EventsDocument.history(view.read(EVENTS, id), recent, aliases).reversed();
      return events.subList(0, Math.min(max, events.size()));
    }
  }

  @Override
  public int forget(Instant before, int max) {
    int forgotten = lists.forget(before, max);
    return forgotten + requestEvents.forget(max - forgotten);
  }

  @Override
  public Feed changes(long after, int max) {
    return changes.after(after, max);
  }

  @Override
  public RequestEvent.Page requestEvents(long after, int max) {
    return requestEvents.after(after, max);
  }

  @Override
  public boolean continues(String earlier) {
    return earlier.startsWith(database.identity());
  }

  @Override
  public String history() {
    return database.history();
  }

  @Override
  public long lastChange() {
    return database.sequence();
  }

  /// Returns at once: acknowledged changes are committed, and the feed has all commits.
  @Override
  public void awaitSettled() {}

  @Override
  public Map<PinStatus, Long> requestCounts(int owner) {
    Map<PinStatus, Long> counts = new EnumMap<>(PinStatus.class);
    // In one view: a request whose status changes meanwhile is counted once.
    try (ReadView view = database.readView()) {
      long[] values = CounterSet.REQUESTS.ofOwner(view, owner);
      for (PinStatus status : PinStatus.values()) {
        counts.put(status, values[status.number()]);
      }
    }
    return counts;
  }

  @Override
  public Map<PlacementStatus, Long> placementCounts(@Nullable String peer) {
    long[] sums = CounterSet.PLACEMENTS.zeros();
    Consumer<long[]> add = values -> Arrays.setAll(sums, i -> sums[i] + values[i]);
    try (ReadView view = database.readView()) {
      if (peer == null) {
        CounterSet.PLACEMENTS.forEach(view, aliases, (_, values) -> add.accept(values));
      } else {
        add.accept(CounterSet.PLACEMENTS.read(view, peer, aliases::find));
      }
    }
    Map<PlacementStatus, Long> counts = new EnumMap<>(PlacementStatus.class);
    for (PlacementStatus status : PlacementStatus.values()) {
      counts.put(status, sums[status.number()]);
    }
    return counts;
  }

  @Override
  public PeerBytes peerBytes(String peer) {
    try (ReadView view = database.readView()) {
      return new PeerBytes(CounterSet.PEER_BYTES.read(view, peer, aliases::find));
    }
  }

  @Override
  public long pinCount() {
    return database.collection(PINS).count();
  }

  @Override
  public UsageCounters usage() {
    return usage;
  }

  @Override
  public Map<String, Map<String, Long>> figures() {
    Map<String, Map<String, Long>> figures = new LinkedHashMap<>(database.statistics());
    figures.put(
        "format",
        Map.of(
            "version",
            (long) database.format(),
            "converting",
            conversion.isUnfinished() ? 1L : 0L));
    return figures;
  }

  /// Starts or resumes the background conversion of an upgraded store. Until it has finished, reads
  /// of counts and queues consult both formats. Call [#stopBackgroundWork] or [#close] before you
  /// close the database.
  public void startConversion() {
    if (writable) {
      conversion.start();
    }
  }

  /// Stops index builds and format conversions, and leaves the database open.
  public void stopBackgroundWork() {
    conversion.close();
    placements.close();
  }

  @Override
  public void close() {
    stopBackgroundWork();
    database.close();
  }

  static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
