package dev.pinfold.pins.requests;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.names.NameRecords;
import dev.pinfold.pins.work.EvidenceRequests;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps a replaced root pinned until its successor is pinned or removed, and then releases it.
///
/// A retained root counts for the owner of its successor.
///
/// A retention also stays while a tracked name lists its root as a complete version.
///
/// The stored [Retention]s are the only durable state. A change to a successor's pin on this server
/// triggers a check in the next housekeeping round. A slow scan of all retentions covers restarts,
/// outages and changes made by other servers.
///
/// Thread-safe.
public final class Retentions {

  /// The maximum number of roots retained for one successor.
  static final int ROOTS_MAX = 16;

  /// The minimum time between two passes.
  static final Duration PASS_INTERVAL = Duration.ofSeconds(5);

  /// The maximum number of other retentions that one [#credit] includes.
  private static final int CREDITED_MAX = 1_000;

  private static final int PAGE = 200;
  private static final int WATCHED_MAX = 20_000;
  private static final RequestQuery ALL = RequestQuery.of(RequestId.RETENTION_OWNER);

  private final PinWriter writer;
  private final PinStore store;
  private final EvidenceRequests evidence;
  private final Supplier<Confirmations> confirmed;
  private final NameRecords names;
  private final Clock clock;
  private final Interval passes;
  private final Walk<PinRequest> pass;

  /// Retention ids by their successor's CID. An evicted entry only delays a release until the pass.
  private final ConcurrentMap<Cid, Set<RequestId>> watched =
      Caffeine.newBuilder().maximumSize(WATCHED_MAX).<Cid, Set<RequestId>>build().asMap();

  /// The CIDs of recent successors.
  private final Set<Cid> successors =
      Collections.newSetFromMap(
          Caffeine.newBuilder().maximumSize(WATCHED_MAX).<Cid, Boolean>build().asMap());

  /// Retentions to check in the next step.
  private final Set<RequestId> due = ConcurrentHashMap.newKeySet();

  private volatile Consumer<PinRequest> markers = _ -> {};

  public Retentions(
      PinWriter writer,
      PinStore store,
      EvidenceRequests evidence,
      Supplier<Confirmations> confirmed,
      NameRecords names,
      Clock clock) {
    this.names = names;
    this.writer = writer;
    this.evidence = evidence;
    this.confirmed = confirmed;
    this.store = store;
    this.clock = clock;
    this.passes = new Interval(clock, PASS_INTERVAL);
    this.pass = new Walk<>(store, Listing.requests(store, ALL), PAGE, clock);
    pass.end();
  }

  /// Replaces the listener for the [markers][RequestId#isMarker], which each pass also lists.
  public void listenToMarkers(Consumer<PinRequest> next) {
    markers = next;
  }

  /// Retains the root of `replaced`, and the roots that were retained for it, for `successor`. Call
  /// this after the successor is stored and before `replaced` is removed. It is idempotent.
  ///
  /// @return the outcome of a write that failed, or null on success
  public @Nullable Outcome retain(PinRequest replaced, PinRequest successor) {
    // Only a keyed request can be the target of several updates.
    int free =
        ROOTS_MAX - (successor.keyed() ? retentionsFor(successor.cid(), successor.id()).size() : 0);
    Retention link = Retention.until(successor.cid(), successor.id());
    if (link.find(store.pin(successor.cid())) == null) {
      return null;
    }
    List<Command.Want> wants =
        roots(replaced, confirmed.get(), clock.instant()).stream()
            .filter(root -> !root.isKeptBy(successor.cid(), successor.spec()))
            .limit(Math.max(0, free))
            .map(root -> want(root.request(), link, successor.owner()))
            .toList();
    return write(wants);
  }

  /// Retains the root of `holder` for a successor that need not exist yet. It is idempotent.
  ///
  /// @return the outcome of a write that failed, or null on success
  public @Nullable Outcome retainInAdvance(PinRequest holder, Cid cid, RequestId successor) {
    return write(List.of(want(holder, Retention.until(cid, successor), successor.owner())));
  }

  /// Returns the ID of the retention of `root` for `successor`.
  public static RequestId idOf(Cid root, RequestId successor) {
    return Retention.until(root, successor).id(root, successor.owner());
  }

  /// Tries to create a successor, retain the roots for it and remove `replaced` in one commit.
  ///
  /// @return the outcome of the creation, or null if nothing was written
  public @Nullable Outcome tryReplace(
      PinRequest replaced, Submission creation, Submission removal) {
    Command.Want successor = (Command.Want) creation.command();
    if (!store.hasTransactions()) {
      return null;
    }
    Retention link = Retention.until(successor.cid(), successor.id());
    List<Command.Want> wants =
        roots(replaced, confirmed.get(), clock.instant()).stream()
            .filter(root -> !root.isKeptBy(successor.cid(), successor.spec()))
            .limit(ROOTS_MAX)
            .map(root -> want(root.request(), link, replaced.owner()))
            .toList();
    List<Submission> batch = new ArrayList<>(List.of(creation));
    wants.forEach(want -> batch.add(Submission.of(want)));
    batch.add(removal);
    List<Outcome> outcomes = writer.tryAtomically(batch);
    wants.forEach(want -> due.add(want.id()));
    return outcomes.isEmpty() ? null : outcomes.getFirst();
  }

  private List<PinRequest> stored(List<RequestId> ids) {
    return ids.stream().map(store::request).filter(Objects::nonNull).toList();
  }

  /// Retains the root block for a request that has just changed from direct to recursive.
  ///
  /// @return the outcome of a write that failed, or null on success
  public @Nullable Outcome retainBlock(PinRequest widened) {
    PinRequest direct =
        new PinRequest(
            widened.id(),
            widened.cid(),
            widened.keyed(),
            widened.spec().toBuilder().mode(PinMode.DIRECT).build(),
            widened.created(),
            widened.status(),
            widened.version());
    return write(
        List.of(want(direct, Retention.until(widened.cid(), widened.id()), widened.owner())));
  }

  /// Copies the retentions of requests to the owner who is about to receive them, so that this
  /// owner's replacements find them at once. The originals are released after the hand-over.
  ///
  /// @return the outcome of a write that failed, or null on success
  public @Nullable Outcome handOver(List<PinRequest> successors, int heir) {
    if (successors.isEmpty() || retentionsOf(successors.getFirst().owner(), 1).isEmpty()) {
      return null;
    }
    return write(
        successors.stream()
            .flatMap(successor -> retentionsFor(successor.cid(), successor.id()).stream())
            .filter(retention -> !isRejected(retention))
            .map(retention -> want(retention, Retention.of(retention), heir))
            .toList());
  }

  private boolean isRejected(PinRequest retention) {
    Root root = root(retention);
    return root == null || root.isRejected();
  }

  /// Returns whether a replaced root probably waits for a hash of a pin's new replicas. Their peers
  /// then hash them at once, and take the size from the same read. Does not access the store.
  public boolean awaitsHash(Pin pin) {
    return pin.spec().pinUpdate() != null || successors.contains(pin.cid());
  }

  /// Returns whether any root is retained for a request.
  public boolean isSuccessor(Cid cid, RequestId id) {
    return !id.isRetention() && !retentionsFor(cid, id).isEmpty();
  }

  /// Returns the bytes that an owner frees when a replacement completes, or 0 if it replaces
  /// nothing.
  ///
  /// @param successor the request for which roots are retained
  /// @param replacement the CID that is about to replace that request, or null. The request's own
  ///   root is then freed too, but not a retained root with this CID
  /// @param isCounted selects the pins of the owner's other successors whose roots to include; null
  ///   for none
  public long credit(
      Cid cid, RequestId successor, @Nullable Cid replacement, @Nullable Predicate<Pin> isCounted) {
    int owner = successor.payer();
    Map<RequestId, Cid> leaving =
        new HashMap<>(replacement != null ? Map.of(successor, cid) : Map.of());
    if (!successor.isRetention()) {
      retentionsFor(cid, successor).forEach(each -> leaving.put(each.id(), each.cid()));
    }
    if (isCounted != null && !leaving.isEmpty()) {
      List<PinRequest> others = retentionsOf(owner, CREDITED_MAX);
      List<Retention> links = others.stream().map(Retention::of).toList();
      List<@Nullable Pin> next =
          PinBatches.abridged(store, links.stream().map(Retention::successorCid).toList());
      for (int i = 0; i < links.size(); i++) {
        Pin pin = next.get(i);
        RequestRef request = links.get(i).find(pin);
        if (pin == null || request == null || (request.isActive() && isCounted.test(pin))) {
          leaving.put(others.get(i).id(), others.get(i).cid());
        }
      }
    }
    // The CID that is being added stays, and the caller has already subtracted its bytes.
    leaving.values().removeIf(Objects.requireNonNullElse(replacement, cid)::equals);
    long credit = 0;
    for (Pin root : PinBatches.abridged(store, leaving.values().stream().distinct().toList())) {
      if (root != null
          && root.requests().stream()
              .filter(ref -> ref.isActive() && ref.id().payer() == owner)
              .allMatch(ref -> leaving.containsKey(ref.id()))) {
        credit += Charges.of(root, owner);
      }
    }
    return credit;
  }

  private @Nullable Outcome write(List<Command.Want> wants) {
    if (wants.isEmpty()) {
      return null;
    }
    List<Outcome> outcomes = writer.apply(wants.stream().map(Submission::of).toList());
    wants.forEach(want -> due.add(want.id()));
    return outcomes.stream().filter(Retentions::hasFailed).findFirst().orElse(null);
  }

  /// A root to retain, and the request that holds it now.
  private record Root(PinRequest request, Pin pin) {

    boolean isRejected() {
      return pin.hasRejected(request.id());
    }

    boolean isPinned() {
      return pin.statusOf(request.id()) == PinStatus.PINNED;
    }

    /// A recursive successor does not keep a direct root, because it can fail on a byte quota.
    boolean isKeptBy(Cid successor, PinSpec spec) {
      return pin.cid().equals(successor)
          && (request.spec().mode() == PinMode.RECURSIVE || spec.mode() == PinMode.DIRECT);
    }

    /// Returns whether a direct request shares or has just shared its pin with a recursive one. Its
    /// peers can then have the block although their placements are queued.
    boolean isShared() {
      return request.spec().mode() == PinMode.DIRECT && Charges.rootSize(pin) >= 0 && !isRejected();
    }

    long copies() {
      return isRejected()
          ? 0
          : pin.placements().values().stream()
              .filter(placement -> placement.status() == PlacementStatus.PINNED)
              .count();
    }
  }

  /// Selects the roots to retain from a chain of replacements. A version supersedes an older one
  /// once it has as many copies, which keeps chains short. Only a `pinned` version supersedes the
  /// oldest one.
  private List<Root> roots(PinRequest replaced, Confirmations confirmations, Instant now) {
    // Read before the pins, so that a root released in between is not pinned again.
    List<PinRequest> older = retentionsFor(replaced.cid(), replaced.id());
    Root newest = root(replaced);
    if (newest == null) {
      return List.of();
    }
    Assessment assessment = Assessment.of(newest.pin(), confirmations, now);

    Instant first =
        older.stream().map(PinRequest::created).min(Comparator.naturalOrder()).orElse(now);
    List<Root> roots = new ArrayList<>();
    for (PinRequest retention : older) {
      Root root = root(retention);
      int safeCopies =
          Stream.ofNullable(newest.pin().requests().find(replaced.id()))
              .filter(RequestRef::isActive)
              .mapToInt(ref -> assessment.safeFor(ref, Retention.since(retention)))
              .sum();
      boolean needed = !newest.isPinned() && retention.created().equals(first);
      if (root != null
          && !root.isRejected()
          && (needed || safeCopies < Math.max(1, root.copies()))) {
        roots.add(root);
      }
    }
    // Daemons can hold content that they have not reported yet, as they do after an import.
    if (newest.copies() > 0
        || newest.isShared()
        || (roots.isEmpty() && newest.pin().statusOf(replaced.id()) != PinStatus.FAILED)) {
      // A widened request retains its own block. That retention would take the id of the whole
      // DAG's.
      roots.removeIf(root -> root.pin().cid().equals(replaced.cid()));
      roots.add(newest);
    }
    return List.copyOf(roots);
  }

  private @Nullable Root root(PinRequest request) {
    Pin pin = store.pin(request.cid());
    return pin == null || pin.requests().find(request.id()) == null ? null : new Root(request, pin);
  }

  private List<PinRequest> retentionsFor(Cid cid, RequestId successor) {
    return of(store, cid, successor);
  }

  /// Returns the retentions of the roots that a request has replaced.
  public static List<PinRequest> of(PinStore store, Cid cid, RequestId successor) {
    Retention link = Retention.until(cid, successor);
    // Earlier releases gave a retention the time of its successor. Those are read first, because
    // the pass replaces them.
    return Stream.of(successor, link.id(cid, successor.owner()))
        .flatMap(id -> list(store, between(id, id), Integer.MAX_VALUE).stream())
        .filter(each -> Retention.of(each).equals(link))
        .toList();
  }

  private List<PinRequest> retentionsOf(int payer, int max) {
    return list(store, queryOf(payer), max);
  }

  /// Selects the retentions that count for an owner.
  public static RequestQuery queryOf(int payer) {
    return between(RequestId.ofRetention(payer, 0, 0), RequestId.ofRetention(payer, -1, 0));
  }

  /// Selects the retentions between the times of two ids, inclusive.
  private static RequestQuery between(RequestId first, RequestId last) {
    return ALL.withTimes(
        Instant.ofEpochMilli(first.millis() - 1), Instant.ofEpochMilli(last.millis() + 1));
  }

  private static List<PinRequest> list(PinStore store, RequestQuery query, int max) {
    List<PinRequest> found = new ArrayList<>();
    String token = null;
    do {
      PinStore.RequestPage page = store.requests(query, Math.min(PAGE, max), token);
      found.addAll(page.requests());
      token = page.next();
    } while (token != null && found.size() < max);
    return found;
  }

  private Command.Want want(PinRequest holder, Retention link, int payer) {
    successors.add(link.successorCid());
    return new Command.Want(
        holder.cid(),
        link.id(holder.cid(), payer),
        false,
        link.spec(holder.spec(), clock.instant()),
        holder.created(),
        writer.lenientAllocator(),
        0L);
  }

  /// A version conflict means that the retention exists. A limit means that a thousand other
  /// requests hold the root.
  private static boolean hasFailed(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Problem problem)
        ? !problem.code().equals(ErrorCodes.VERSION_CONFLICT)
            && problem.kind() != Problem.Kind.LIMIT
        : !(outcome instanceof Outcome.Done);
  }

  /// Schedules a check of the retentions that wait for a pin. Does not access the store.
  public void pinChanged(Cid cid) {
    Set<RequestId> waiting = watched.remove(cid);
    if (waiting != null) {
      due.addAll(waiting);
    }
  }

  /// Checks the scheduled retentions and one page of the pass.
  ///
  /// @return whether more checks are scheduled
  public synchronized boolean step() {
    List<RequestId> ids = due.stream().limit(PAGE).toList();
    ids.forEach(due::remove);
    if (pass.hasEnded()
        && passes.take()
        && store.requestCounts(ALL.owner()).values().stream().anyMatch(count -> count > 0)) {
      pass.restart();
    }
    PeriodicTask.attempt(
        "the scheduled checks",
        () -> {
          release(stored(ids));
          return true;
        });
    pass.step(this::review);
    return ids.size() == PAGE;
  }

  private void review(List<PinRequest> page) {
    release(page.stream().filter(each -> !each.id().isMarker()).toList());
    page.stream().filter(each -> each.id().isMarker()).forEach(markers);
  }

  /// Releases the retentions that are no longer needed. The next pass retries a failed release.
  private void release(List<PinRequest> retentions) {
    if (retentions.isEmpty()) {
      return;
    }
    List<Retention> links = retentions.stream().map(Retention::of).toList();
    // Watch before reading, so that no change is missed.
    for (int i = 0; i < links.size(); i++) {
      watched.merge(links.get(i).successorCid(), Set.of(retentions.get(i).id()), Retentions::union);
      successors.add(links.get(i).successorCid());
    }
    List<@Nullable Pin> roots =
        PinBatches.abridged(store, retentions.stream().map(PinRequest::cid).toList());
    List<@Nullable Pin> next =
        PinBatches.abridged(store, links.stream().map(Retention::successorCid).toList());
    Confirmations confirmations = confirmed.get();
    Instant now = clock.instant();
    List<Submission> releases = new ArrayList<>();
    for (int i = 0; i < links.size(); i++) {
      Pin root = roots.get(i);
      Pin successor = next.get(i);
      RequestId id = retentions.get(i).id();
      Instant since = Retention.since(retentions.get(i));
      RequestRef request = links.get(i).find(successor);
      if (root != null
          && (root.hasRejected(id)
              || !(links.get(i).isNeeded(root, successor, since, confirmations, now)
                  || names.needsRetention(root.cid(), links.get(i).successor().of(id.payer())))
              || transfer(retentions.get(i), root, successor))) {
        watched.computeIfPresent(links.get(i).successorCid(), (_, ids) -> without(ids, id));
        releases.add(
            Submission.of(
                new Command.Release(root.cid(), id.owner(), id, writer.allocator(), null, null)));
      } else if (successor != null && request != null && successor.status() == PinStatus.PINNED) {
        evidence.forRequest(successor, request, since);
      }
    }
    if (!releases.isEmpty()) {
      writer.apply(releases);
    }
  }

  /// Copies a retention to the owner of its successor if it counts for another owner or for none.
  ///
  /// @return whether the copy now holds the root
  private boolean transfer(PinRequest retention, Pin root, @Nullable Pin next) {
    Retention link = Retention.of(retention);
    RequestRef successor = link.find(next);
    if (successor == null
        || successor.owner() == retention.id().payer()
        || root.requests().stream().noneMatch(ref -> ref.id().equals(retention.id()))) {
      return false;
    }
    Command.Want copy = want(retention, link, successor.owner());
    return write(List.of(copy)) == null && store.request(copy.id()) != null;
  }

  private static Set<RequestId> union(Set<RequestId> some, Set<RequestId> others) {
    return Stream.concat(some.stream(), others.stream()).collect(Collectors.toUnmodifiableSet());
  }

  private static @Nullable Set<RequestId> without(Set<RequestId> ids, RequestId id) {
    Set<RequestId> rest =
        ids.stream().filter(other -> !other.equals(id)).collect(Collectors.toUnmodifiableSet());
    return rest.isEmpty() ? null : rest;
  }
}
