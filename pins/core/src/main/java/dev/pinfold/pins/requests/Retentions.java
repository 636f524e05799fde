package dev.pinfold.pins.requests;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.SurplusRule;
import dev.pinfold.pins.work.Arrivals;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps a replaced root pinned until its successor is pinned or removed, and then releases it.
///
/// The stored [Retention]s are the only durable state. A change to a successor's pin on this server
/// triggers a check in the next housekeeping round. A slow scan of all retentions covers
/// restarts, outages and changes made by other servers.
///
/// Thread-safe.
public final class Retentions {

  /// The maximum number of roots retained for one successor. Retentions count against no quota.
  static final int ROOTS_MAX = 16;

  /// The minimum time between two passes.
  static final Duration PASS_INTERVAL = Duration.ofSeconds(5);

  private static final int PAGE = 200;
  private static final int WATCHED_MAX = 20_000;
  private static final RequestQuery ALL = RequestQuery.of(RequestId.RETENTION_OWNER);

  private final PinWriter writer;
  private final PinStore store;
  private final Arrivals arrivals;
  private final Supplier<Confirmations> confirmed;
  private final Clock clock;

  /// Retention ids by their successor's CID. An evicted entry only delays a release until the pass.
  private final ConcurrentMap<Cid, Set<RequestId>> watched =
      Caffeine.newBuilder().maximumSize(WATCHED_MAX).<Cid, Set<RequestId>>build().asMap();

  /// Retentions to check in the next step.
  private final Set<RequestId> due = ConcurrentHashMap.newKeySet();

  private Instant passStarted = Instant.EPOCH;

  /// The token of the next page of the current pass, or null between passes.
  private @Nullable String cursor;

  public Retentions(
      PinWriter writer,
      PinStore store,
      Arrivals arrivals,
      Supplier<Confirmations> confirmed,
      Clock clock) {
    this.writer = writer;
    this.arrivals = arrivals;
    this.confirmed = confirmed;
    this.store = store;
    this.clock = clock;
  }

  /// Retains the root of `replaced`, and the roots that were retained for it, for `successor`.
  /// Call this after the successor is stored and before `replaced` is removed. It is idempotent.
  ///
  /// @return the outcome of a write that failed, or null on success
  public @Nullable Outcome retain(PinRequest replaced, PinRequest successor) {
    Retention link = Retention.until(successor);
    // Only a keyed request can be the target of several updates.
    int free = ROOTS_MAX - (successor.keyed() ? retentionsFor(successor).size() : 0);
    Pin next = store.pin(successor.cid());
    Confirmations confirmations = confirmed.get();
    Instant now = clock.instant();
    List<Command.Want> wants =
        roots(replaced, confirmations, now).stream()
            .filter(root -> !root.pin().cid().equals(successor.cid()))
            .filter(root -> link.isNeeded(root.pin(), next, confirmations, now))
            .limit(Math.max(0, free))
            .map(root -> want(root.request(), link))
            .toList();
    if (wants.isEmpty()) {
      return null;
    }
    List<Outcome> outcomes = writer.apply(wants.stream().map(Submission::of).toList());
    wants.forEach(want -> due.add(want.id()));
    return outcomes.stream().filter(Retentions::hasFailed).findFirst().orElse(null);
  }

  /// A root to retain, and the request that holds it now.
  private record Root(PinRequest request, Pin pin) {

    long copies() {
      return pin.placements().values().stream()
          .filter(placement -> placement.status() == PlacementStatus.PINNED)
          .count();
    }
  }

  /// Selects the roots to retain from a chain of replacements. A version supersedes an older one
  /// once it has as many copies, which keeps chains short.
  private List<Root> roots(PinRequest replaced, Confirmations confirmations, Instant now) {
    // Read before the pins, so that a root released in between is not pinned again.
    List<PinRequest> older = retentionsFor(replaced);
    Root newest = root(replaced);
    if (newest == null) {
      return List.of();
    }
    long safeCopies = SurplusRule.safeCopies(newest.pin(), confirmations, now);
    List<Root> roots = new ArrayList<>();
    for (PinRequest retention : older) {
      Root root = root(retention);
      if (root != null && safeCopies < Math.max(1, root.copies())) {
        roots.add(root);
      }
    }
    // Daemons can hold content that they have not reported yet, as they do after an import.
    if (newest.copies() > 0 || (roots.isEmpty() && newest.pin().status() != PinStatus.FAILED)) {
      roots.add(newest);
    }
    return roots;
  }

  private @Nullable Root root(PinRequest request) {
    Pin pin = store.pin(request.cid());
    return pin == null || pin.requests().stream().noneMatch(ref -> ref.id().equals(request.id()))
        ? null
        : new Root(request, pin);
  }

  private List<PinRequest> retentionsFor(PinRequest successor) {
    Instant time = Instant.ofEpochMilli(successor.id().millis());
    RequestQuery query = ALL.withTimes(time.minusMillis(1), time.plusMillis(1));
    Retention link = Retention.until(successor);
    List<PinRequest> found = new ArrayList<>();
    String token = null;
    do {
      PinStore.RequestPage page = store.requests(query, PAGE, token);
      page.requests().stream().filter(each -> Retention.of(each).equals(link)).forEach(found::add);
      token = page.next();
    } while (token != null);
    return found;
  }

  private Command.Want want(PinRequest holder, Retention link) {
    return new Command.Want(
        holder.cid(),
        link.id(holder.cid()),
        false,
        link.spec(holder.spec()),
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
    release(ids.stream().map(store::request).filter(Objects::nonNull).toList());
    release(nextPage());
    return ids.size() == PAGE;
  }

  private List<PinRequest> nextPage() {
    String token = cursor;
    // A failure ends the pass, because a token is invalid after a move to another store.
    cursor = null;
    if (token == null) {
      Instant now = clock.instant();
      if (Duration.between(passStarted, now).abs().compareTo(PASS_INTERVAL) < 0) {
        return List.of();
      }
      passStarted = now;
      if (store.requestCounts(ALL.owner()).values().stream().allMatch(count -> count == 0)) {
        return List.of();
      }
    }
    PinStore.RequestPage page = store.requests(ALL, PAGE, token);
    cursor = page.next();
    return page.requests();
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
      if (root != null && !links.get(i).isNeeded(root, successor, confirmations, now)) {
        watched.computeIfPresent(links.get(i).successorCid(), (_, ids) -> without(ids, id));
        releases.add(
            Submission.of(
                new Command.Release(root.cid(), id.owner(), id, writer.allocator(), null, null)));
      } else if (successor != null && successor.status() == PinStatus.PINNED) {
        arrivals.requestSyncs(successor, confirmations, clock.instant());
      }
    }
    if (!releases.isEmpty()) {
      writer.apply(releases);
    }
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
