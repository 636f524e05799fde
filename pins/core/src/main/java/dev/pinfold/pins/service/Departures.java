package dev.pinfold.pins.service;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.classes.OwnerClasses;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.records.RecordCache;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Removes owners, and either deletes their requests or transfers them to another owner. An owner's
/// tokens are invalid from the start of the removal, and nothing else may change its data. The
/// requests are processed page by page, and the owner is deleted last.
///
/// A removal is persisted and resumes after a restart.
///
/// Thread-safe.
public final class Departures {

  /// Requests that are removed or handed over in a step.
  private static final int PAGE = 1_000;

  /// Owners that are looked at in a round.
  private static final int OWNERS_MAX = 100;

  /// How long it may take until nobody acts for an owner any more, on other servers either.
  private static final Duration GRACE = RecordCache.TTL.multipliedBy(2);

  private final PinStore store;
  private final PinWriter writer;
  private final Retentions retentions;
  private final OwnerClasses classes;
  private final ByteQuotas byteQuotas;
  private final Owners owners;
  private final Registry registry;
  private final Ranges ranges;
  private final Clock clock;
  private final List<Consumer<Owner>> cleanups = new CopyOnWriteArrayList<>();

  /// The walks through the requests of each departing owner.
  private final Map<Departure, Walk<PinRequest>> walks = new HashMap<>();

  /// While idle, the interval between the checks for removals that another server has started.
  private final Interval polls;

  Departures(
      PinStore store,
      PinWriter writer,
      OwnerClasses classes,
      Retentions retentions,
      ByteQuotas byteQuotas,
      Owners owners,
      Registry registry,
      Ranges ranges,
      Clock clock) {
    this.ranges = ranges;
    this.store = store;
    this.writer = writer;
    this.classes = classes;
    this.retentions = retentions;
    this.byteQuotas = byteQuotas;
    this.owners = owners;
    this.registry = registry;
    this.clock = clock;
    this.polls = new Interval(clock, Duration.ofSeconds(10));
  }

  /// Registers an idempotent action that deletes an owner's records. It runs when a removal begins,
  /// and again before the owner is deleted, for the records that other servers have written
  /// meanwhile.
  public void onRemoval(Consumer<Owner> cleanup) {
    cleanups.add(cleanup);
  }

  /// Returns whether an owner exists and is not being removed. Bypasses the cache.
  public boolean stays(int number) {
    Owner owner = Owners.stored(registry, number);
    return owner != null && !owner.leaving();
  }

  /// Returns whether a hand-over to an owner is in progress.
  public boolean isReceiving(int number) {
    return all().stream().anyMatch(departure -> owners.nameOf(number).equals(departure.to()));
  }

  /// How an owner goes; null if it stays.
  public @Nullable Departure find(String owner) {
    Departure.Stored record = Departure.TABLE.get(registry, owner);
    return record == null ? null : record.of(owner);
  }

  // ---- beginning

  /// Begins to remove an owner. For one that is being removed, this says how from now on.
  ///
  /// @param withRequests whether it may have requests, which are removed
  /// @throws ProblemException `owner_not_found`, `owner_has_pins`, `owner_receives`
  public synchronized Departure remove(String name, boolean withRequests) {
    Owner owner = owners.require(name);
    long requests = requests(owner);
    if (requests > 0 && !withRequests) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.OWNER_HAS_PINS,
                  "the owner still has pins; remove them with the owner or hand them over to another owner")
              .with("owner", name)
              .with("requests", requests));
    }
    return begin(owner, null, requests);
  }

  /// Begins to remove an owner whose requests become another's.
  ///
  /// @throws ProblemException `owner_not_found`, `invalid_owner`, `owner_leaving`,
  ///   `owner_receives`, `owner_restricted`, `quota_exceeded`
  public synchronized Departure handOver(String name, String to) {
    Owner owner = owners.require(name);
    Owner heir = owners.require(to);
    if (owner.number() == heir.number()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_OWNER,
                  "cannot hand an owner's pins over to the same owner")
              .with("owner", name));
    }
    heir.checkStays();
    checkRestriction(owner, heir);
    long requests = requests(owner);
    long used = requests(heir);
    long allowed = heir.quota().pinsMax();
    if (allowed > 0 && used + requests > allowed) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.QUOTA_EXCEEDED,
                  "the hand-over would exceed the receiving owner's pin quota; raise the quota first")
              .with("owner", to)
              .with("used", used)
              .with("more", requests)
              .with("allowed", allowed));
    }
    if (byteQuotas.max(heir) > 0) {
      long bytes = store.usage().of(owner.number()).bytes();
      if (bytes > byteQuotas.remaining(heir)) {
        throw new ProblemException(byteQuotas.reject(heir, bytes));
      }
    }
    return begin(owner, to, requests);
  }

  /// Access is a setting of the owner, so only a restricted owner can keep restricted pins private.
  private void checkRestriction(Owner owner, Owner heir) {
    OwnerGateways gateways = new OwnerGateways(registry);
    if (gateways.of(owner.number()).restricted() && !gateways.of(heir.number()).restricted()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.OWNER_RESTRICTED,
                  "the hand-over would make restricted content public; restrict the receiving owner"
                      + " with \"pinfold owner gateway OWNER --access restricted\"")
              .with("owner", owner.name())
              .with("to", heir.name()));
    }
  }

  private Departure begin(Owner owner, @Nullable String to, long requests) {
    for (Departure other : all()) {
      if (owner.name().equals(other.to())) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.OWNER_RECEIVES,
                    "the owner is receiving another owner's pins; wait for the hand-over to finish")
                .with("owner", owner.name())
                .with("from", other.owner()));
      }
    }
    Departure departure = new Departure(owner.name(), to, clock.instant(), requests);
    Departure.TABLE.put(
        registry, owner.name(), new Departure.Stored(to, departure.begun(), requests));
    owners.leave(owner.name());
    polls.expire();
    cleanups.forEach(cleanup -> cleanup.accept(owner));
    return departure;
  }

  private List<Departure> all() {
    return Departure.TABLE.list(registry, "", OWNERS_MAX).entrySet().stream()
        .map(entry -> entry.getValue().of(entry.getKey()))
        .toList();
  }

  private long requests(Owner owner) {
    return store.requestCounts(owner.number()).values().stream().mapToLong(Long::longValue).sum();
  }

  // ---- the work

  /// Processes one page of each owner of this server, and returns whether more can follow at once.
  public synchronized boolean step() {
    if (!polls.take()) {
      return false;
    }
    List<Departure> all =
        all().stream().filter(departure -> ranges.holds(departure.owner())).toList();
    walks.keySet().retainAll(all);
    boolean more = false;
    for (Departure departure : all) {
      polls.expire();
      more |= PeriodicTask.attempt("the owner " + departure.owner(), () -> step(departure));
    }
    return more;
  }

  private boolean step(Departure departure) {
    String name = departure.owner();
    Owner owner = owners.find(name);
    if (owner == null) {
      Departure.TABLE.remove(registry, name);
      return false;
    }
    if (!owner.leaving()) {
      // The server ended between the two records.
      owners.leave(name);
    }
    RequestQuery query = RequestQuery.of(owner.number());
    Walk<PinRequest> walk =
        walks.computeIfAbsent(
            departure, _ -> new Walk<>(store, Listing.requests(store, query), PAGE, clock));
    if (walk.isDone() || walk.position().isEmpty()) {
      // Another server may have created requests since the first page.
      if (store.requests(query, 1, null).requests().isEmpty()) {
        return finish(departure, owner);
      }
      if (walk.isDone()) {
        walk.restart();
      }
    }
    if (departure.to() != null) {
      // The receiver may have become public since the hand-over began.
      checkRestriction(owner, owners.require(departure.to()));
    }
    return walk.step(page -> process(departure, owner, page)) || walk.isDone();
  }

  /// Deletes an owner without requests once the grace period is over, and returns false.
  private boolean finish(Departure departure, Owner owner) {
    String name = departure.owner();
    // The removal may have begun while the clock was ahead.
    if (Duration.between(departure.begun(), clock.instant()).abs().compareTo(GRACE) < 0) {
      return false;
    }
    cleanups.forEach(cleanup -> cleanup.accept(owner));
    Owner heir = departure.to() == null ? null : owners.find(departure.to());
    classes.depart(owner.number(), heir == null ? null : heir.number());
    owners.remove(name);
    Departure.TABLE.remove(registry, name);
    return false;
  }

  private List<Submission> commands(Departure departure, Owner owner, List<PinRequest> requests) {
    String to = departure.to();
    if (to == null) {
      return requests.stream()
          .map(request ->
              Submission.of(
                  new Command.Release(
                      request.cid(), owner.number(), request.id(), writer.allocator(), null, null)))
          .toList();
    }
    int heir = owners.require(to).number();
    Outcome failure = retentions.handOver(requests, heir);
    if (failure != null) {
      failure.orThrow();
    }
    return requests.stream()
        .map(request -> Submission.of(new Command.HandOver(request.cid(), request.id(), heir)))
        .toList();
  }

  /// A request that is already gone needs no change.
  private void process(Departure departure, Owner owner, List<PinRequest> requests) {
    for (Outcome outcome : writer.apply(commands(departure, owner, requests))) {
      if (!(outcome instanceof Outcome.Refused(Problem problem))
          || !problem.code().equals(ErrorCodes.NOT_PINNED)) {
        outcome.orThrow();
      }
    }
  }
}
