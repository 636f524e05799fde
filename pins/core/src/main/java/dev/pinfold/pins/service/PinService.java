package dev.pinfold.pins.service;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PinType;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.allocation.Allocators;
import dev.pinfold.pins.classes.OwnerClasses;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.quotas.Quotas;
import dev.pinfold.pins.quotas.Reservations;
import dev.pinfold.pins.requests.PresetRequests;
import dev.pinfold.pins.requests.RequestIds;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.requests.SpecRules;
import dev.pinfold.pins.rules.ActorRules;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.rules.Texts;
import dev.pinfold.pins.work.EvidenceRequests;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements the operations of owners: pin, replace, unpin and recover.
///
/// Thread-safe. A change is durable when the call returns.
public final class PinService {

  private final PinStore store;
  private final Peers peers;
  private final Clock clock;
  private final RequestIds ids;
  private final SpecRules specs;
  private final OwnerClasses classes;
  private final Quotas quotas;
  private final Reservations reservations;
  private final ByteQuotas byteQuotas;
  private final PinWriter writer;
  private final Retentions retentions;
  private final EvidenceRequests evidence;
  private final ShardedContent sharded;
  private final ConfirmedClock confirmedClock;
  private final QuotaEvents quotaEvents;
  private volatile @Nullable ContentFilter filter;

  PinService(
      PinStore store,
      PinWriter writer,
      Peers peers,
      RequestIds ids,
      SpecRules specs,
      OwnerClasses classes,
      Quotas quotas,
      Reservations reservations,
      ByteQuotas byteQuotas,
      QuotaEvents quotaEvents,
      Retentions retentions,
      EvidenceRequests evidence,
      ConfirmedClock confirmedClock,
      Clock clock) {
    this.store = store;
    this.writer = writer;
    this.peers = peers;
    this.ids = ids;
    this.specs = specs;
    this.classes = classes;
    this.quotas = quotas;
    this.reservations = reservations;
    this.byteQuotas = byteQuotas;
    this.quotaEvents = quotaEvents;
    this.retentions = retentions;
    this.evidence = evidence;
    this.confirmedClock = confirmedClock;
    this.clock = clock;
    this.sharded = new ShardedContent(writer, store, this::releaseExactly);
  }

  PresetRequests presets() {
    return new Presets();
  }

  /// Returns the clock by which everything in this store expires.
  public ConfirmedClock confirmedClock() {
    return confirmedClock;
  }

  /// Rejects all further commands that would pin content which `chosen` rejects.
  public void filter(ContentFilter chosen) {
    filter = chosen;
    writer.filter(chosen::rejection);
  }

  /// Returns whether the [filter][#filter] denies a CID.
  public boolean isDenied(Cid cid) {
    ContentFilter current = filter;
    return current != null && current.denies(cid);
  }

  /// Starts a prediction of which requests would be rejected, for a dry run.
  public AdmissionPreview preview() {
    return new AdmissionPreview(store, quotas, reservations, byteQuotas, filter);
  }

  /// Checks a path before a daemon resolves it.
  ///
  /// @throws ProblemException the rejection of the [filter][#filter]
  public void checkPath(String path) {
    ContentFilter current = filter;
    Problem rejection = current == null ? null : current.rejection(path);
    if (rejection != null) {
      throw new ProblemException(rejection);
    }
  }

  /// Runs an action under the owner's byte quota lock, with one pin reserved.
  private <T> T withFreePin(Owner owner, Supplier<T> action) {
    return byteQuotas.exclusively(
        owner,
        () -> {
          owner.checkMayWrite();
          int granted = quotas.reserve(owner.number(), owner.quota().pinsMax(), 1);
          try {
            if (granted == 0) {
              throw pinQuotaExceeded(owner);
            }
            return action.get();
          } finally {
            quotas.release(owner.number(), owner.quota().pinsMax(), granted);
          }
        });
  }

  /// Reserves one pin for an upload of unknown size. The caller must close the result.
  ///
  /// @throws ProblemException `owner_suspended`, `owner_leaving`, `quota_exceeded`
  public Reservations.Hold reserveForm(Owner owner) {
    return withFreePin(
        owner,
        () -> {
          if (!byteQuotas.isAvailable(owner, 1)) {
            throw new ProblemException(byteQuotas.reject(owner, 0));
          }
          String id = owner.number() + "-" + ids.next(owner.number()).toString().replace("-", "");
          return reservations.open(owner.number(), id, 0);
        });
  }

  /// Stores the reservation of a resumable upload: one pin, and its length.
  ///
  /// @return false if the owner already has `uploadsMax` unfinished uploads
  /// @throws ProblemException `owner_suspended`, `owner_leaving`, `quota_exceeded`
  public boolean reserveUpload(Owner owner, String id, long bytes, int uploadsMax) {
    return withFreePin(
        owner,
        () -> {
          long balance = byteQuotas.balance(owner);
          if (reservations.add(
              owner.number(),
              id,
              bytes,
              others ->
                  others.size() < uploadsMax && bytes <= balance - Reservations.sum(others))) {
            return true;
          }
          if (reservations.of(owner.number()).size() >= uploadsMax) {
            return false;
          }
          throw new ProblemException(byteQuotas.reject(owner, bytes));
        });
  }

  /// Checks that an owner's requests may name a storage class. An empty name is always allowed.
  ///
  /// @throws ProblemException `unknown_class`, `class_not_allowed`
  public void checkClass(Owner owner, String name) {
    classes.checkAllowed(owner.number(), name);
    classes.checkActor(owner.number(), name);
  }

  private ProblemException pinQuotaExceeded(Owner owner) {
    long used = quotas.used(owner.number());
    quotaEvents.report(owner, "pins", used, owner.quota().pinsMax());
    return new ProblemException(owner.pinQuotaExceeded(used, reservations.of(owner.number())));
  }

  /// Asks the holders of a pin whose replicas are not known to be on disk for an early heartbeat.
  public void requestSyncs(Pin pin) {
    evidence.forSyncs(pin);
  }

  /// Returns the storage classes of owners.
  public OwnerClasses classes() {
    return classes;
  }

  /// Returns the requests to peers for hashes and syncs.
  public EvidenceRequests evidence() {
    return evidence;
  }

  // ---- asking

  /// Makes a request, or changes the owner's.
  ///
  /// @throws ProblemException why it is refused
  public Outcome.Done want(Owner owner, Wish wish) {
    return want(owner, List.of(wish)).getFirst().orThrow();
  }

  /// Creates or changes requests independently of each other. If a request is an
  /// [update][PinSpec#pinUpdate] of another pin, that pin is retained until the new one is pinned,
  /// even if the owner unpins it earlier.
  ///
  /// @return an outcome for each, in their order
  public List<Outcome> want(Owner owner, List<Wish> wishes) {
    owner.checkMayWrite();
    Instant now = clock.instant();
    return PinWriter.submit(
        wishes,
        wish -> submission(owner, wish, now, peers.allocator(), PinSpec.DEFAULT),
        valid ->
            applyWithinQuota(owner, valid).stream()
                .map(this::retryRejected)
                .map(outcome -> retainUpdated(owner, outcome))
                .toList());
  }

  /// A request for content that the server has measured.
  ///
  /// @param bytes the size as an agent would report it; 0 if the content is empty
  public record Measured(Wish wish, long bytes) {}

  /// Creates or changes all requests or none. When it returns, their sizes count, and no quota can
  /// fail them. Each CID is a separate write, so a crash or an unavailable store can leave some
  /// requests.
  ///
  /// @return a result for each root, in order
  /// @throws ProblemException the first rejection, after all writes have been undone
  public List<Outcome.Done> wantAll(Owner owner, List<Measured> roots) {
    owner.checkMayWrite();
    Instant now = clock.instant();
    List<Submission> submissions =
        roots.stream()
            .map(root ->
                submission(
                    owner,
                    root.wish(),
                    now,
                    Allocators.sized(peers.allocator(), root.bytes()),
                    keyedSpec(owner, root.wish())))
            .toList();
    submissions.forEach(writer::check);
    List<Withdrawal> created = new ArrayList<>();
    List<Submission> reversals = new ArrayList<>();
    try {
      return byteQuotas
          .admitAll(owner, roots, () -> writeAll(owner, submissions, created, reversals))
          .stream()
          .map(this::retryRejected)
          .map(outcome -> retainUpdated(owner, outcome).orThrow())
          .toList();
    } catch (ProblemException e) {
      releaseExactly(owner, created);
      writer.write(reversals);
      throw e;
    }
  }

  /// Writes the new requests before it changes existing ones, because the former are undone without
  /// a trace.
  ///
  /// @param created receives the requests that may have been created
  /// @param reversals receives the commands that undo the changes of existing requests
  private List<Outcome> writeAll(
      Owner owner,
      List<Submission> submissions,
      List<Withdrawal> created,
      List<Submission> reversals) {
    List<Integer> adding = new ArrayList<>();
    List<Integer> changing = new ArrayList<>();
    List<Withdrawal> undo = new ArrayList<>();
    Set<Cid> keyed = new HashSet<>();
    Map<RequestId, PinRequest> earlier = new HashMap<>();
    for (int i = 0; i < submissions.size(); i++) {
      Command.Want want = (Command.Want) submissions.get(i).command();
      PinRequest existing = want.keyed() ? keyedRequest(owner, want.cid()) : null;
      if (existing != null) {
        earlier.put(existing.id(), existing);
      }
      if ((want.keyed() && !keyed.add(want.cid())) || existing != null) {
        changing.add(i);
      } else {
        adding.add(i);
        undo.add(Withdrawal.of(want.cid(), want.id()));
      }
    }
    long max = owner.quota().pinsMax();
    int granted = adding.isEmpty() ? 0 : quotas.reserve(owner.number(), max, adding.size());
    try {
      if (granted < adding.size()) {
        throw pinQuotaExceeded(owner);
      }
      reservations.convert();
      created.addAll(undo);
      Outcome[] outcomes = new Outcome[submissions.size()];
      for (List<Integer> positions : List.of(adding, changing)) {
        List<Outcome> written = writer.write(positions.stream().map(submissions::get).toList());
        for (Outcome outcome : written) {
          PinRequest changed = outcome instanceof Outcome.Done done ? done.request() : null;
          PinRequest before = changed == null ? null : earlier.get(changed.id());
          if (changed != null && before != null) {
            reversals.add(reversal(before, changed));
          }
        }
        Iterator<Outcome> results = written.iterator();
        positions.forEach(i -> outcomes[i] = results.next().orThrow());
      }
      return List.of(outcomes);
    } finally {
      quotas.release(owner.number(), max, granted);
    }
  }

  /// Returns the command that restores the options of a request, unless it has changed again.
  private Submission reversal(PinRequest before, PinRequest changed) {
    return Submission.of(
        new Command.Want(
            before.cid(),
            before.id(),
            true,
            before.spec(),
            before.created(),
            Allocators.lenient(peers.allocator()),
            changed.version()));
  }

  /// Retains the source of an update. If that fails, so does the update, and the client keeps the
  /// source.
  private Outcome retainUpdated(Owner owner, Outcome outcome) {
    PinRequest request = outcome instanceof Outcome.Done done ? done.request() : null;
    Cid from = request == null ? null : request.spec().pinUpdate();
    if (request == null || from == null || from.equals(request.cid())) {
      return outcome;
    }
    try {
      Pin pin = store.pin(from);
      PinRequest source = pin == null ? null : own(owner, pin);
      Outcome failure = source == null ? null : retentions.retain(source, request);
      return failure == null ? outcome : failure;
    } catch (ProblemException e) {
      return new Outcome.Unknown(e.problem());
    }
  }

  /// Returns the spec that an upload with a named class replaces, or the default spec.
  private PinSpec keyedSpec(Owner owner, Wish wish) {
    Pin pin = PlacementNotes.namedClass(wish.spec()).isEmpty() ? null : store.pin(wish.cid());
    PinRequest own = pin == null ? null : own(owner, pin);
    return own == null ? PinSpec.DEFAULT : own.spec();
  }

  /// @param replaced a spec whose named class and tier apply unless the request names others
  private Submission submission(
      Owner owner, Wish wish, Instant now, Allocator allocator, PinSpec replaced) {
    PinSpec spec = wish.spec();
    Allocator chosen = allocator;
    Cid from = spec.pinUpdate();
    PinSpec stored = PinSpec.DEFAULT;
    if (from != null) {
      Pin existing = store.pin(from);
      PinRequest own = existing == null ? null : own(owner, existing);
      if (existing == null || own == null) {
        throw notPinned();
      }
      stored = own.spec();
      ShardedContent.checkReplaceable(stored);
      spec = updated(spec, classes.relabel(owner.number(), stored), from, now);
      chosen = Allocators.preferring(chosen, existing.allocations());
    }
    PinSpec predecessor = from == null ? replaced : stored;
    String named = PlacementNotes.namedClass(wish.spec());
    spec =
        PlacementNotes.naming(
            spec, named.isEmpty() ? PlacementNotes.namedClass(predecessor) : named);
    Tier tier = PlacementNotes.namedTier(wish.spec());
    spec =
        PlacementNotes.namingTier(
            spec, tier == null ? PlacementNotes.namedTier(predecessor) : tier);
    // New content does not inherit the idle time of the content that it replaces.
    predecessor = PlacementNotes.withTier(predecessor, null);
    return new Submission(
        new Command.Want(
            wish.cid(),
            ids.next(owner.number()),
            wish.keyed(),
            specs.complete(classes.label(owner.number(), spec, predecessor), stored, now),
            now,
            chosen,
            wish.expectedVersion()),
        wish.operation(),
        true);
  }

  /// Applies the submissions that fit into the owner's quota. Updates of existing requests and
  /// repeated operations succeed even if the quota is used up.
  private List<Outcome> applyWithinQuota(Owner owner, List<Submission> submissions) {
    // The filter comes first, so that rejected content takes no part of a quota.
    return writer.filtered(
        submissions,
        allowed ->
            byteQuotas.admit(owner, allowed, null, fitting -> applyWithinPinQuota(owner, fitting)));
  }

  private List<Outcome> applyWithinPinQuota(Owner owner, List<Submission> submissions) {
    int granted = quotas.reserve(owner.number(), owner.quota().pinsMax(), submissions.size());
    try {
      if (granted == submissions.size()) {
        return writer.write(submissions);
      }
      List<Submission> fitting = new ArrayList<>(submissions.size());
      List<Submission> others = new ArrayList<>();
      boolean[] fits = new boolean[submissions.size()];
      int free = granted;
      Set<Cid> keyed = new HashSet<>();
      for (int i = 0; i < fits.length; i++) {
        Submission submission = submissions.get(i);
        fits[i] = true;
        // A keyed request that repeats an earlier one of the batch changes it, and uses no quota.
        if (submission.command() instanceof Command.Want want
            && !(want.keyed() && keyed.contains(want.cid()))
            && !changes(owner, want)) {
          fits[i] = free-- > 0;
          if (fits[i] && want.keyed()) {
            keyed.add(want.cid());
          }
        }
        (fits[i] ? fitting : others).add(submission);
      }
      Iterator<Outcome> applied = writer.write(fitting).iterator();
      Iterator<Outcome> refused = withoutRoom(owner, others).iterator();
      List<Outcome> outcomes = new ArrayList<>(fits.length);
      for (boolean fit : fits) {
        outcomes.add((fit ? applied : refused).next());
      }
      return outcomes;
    } finally {
      quotas.release(owner.number(), owner.quota().pinsMax(), granted);
    }
  }

  /// Refuses submissions, except those whose operations were done before.
  private List<Outcome> withoutRoom(Owner owner, List<Submission> submissions) {
    List<Operation> operations =
        submissions.stream().map(Submission::operation).filter(Objects::nonNull).toList();
    Iterator<@Nullable Outcome> before = store.outcomesOf(operations).iterator();
    Outcome exceeded =
        new Outcome.Refused(
            owner.pinQuotaExceeded(quotas.used(owner.number()), reservations.of(owner.number())));
    List<Outcome> outcomes = new ArrayList<>(submissions.size());
    for (Submission submission : submissions) {
      Outcome first = submission.operation() == null ? null : before.next();
      outcomes.add(first == null ? exceeded : first);
    }
    if (outcomes.contains(exceeded)) {
      quotaEvents.report(owner, "pins", quotas.used(owner.number()), owner.quota().pinsMax());
    }
    return outcomes;
  }

  private boolean changes(Owner owner, Command.Want want) {
    Pin pin = want.keyed() ? store.pin(want.cid()) : null;
    return pin != null && pin.requests().keyed(owner.number()) != null;
  }

  /// Imports requests with the times and peers that they had elsewhere, without events. Where those
  /// peers are too few, others take the pin, too.
  ///
  /// @param imported requests to import; one replaces the owner's request on the same CID
  /// @return an outcome for each, in their order
  public List<Outcome> restore(Owner owner, List<Imported> imported) {
    return restore(owner, imported, false);
  }

  /// Imports requests as [#restore(Owner, List)] does, but also moves existing pins to the listed
  /// peers. Use it to mirror the changes of a system that still controls the daemons.
  public List<Outcome> mirror(Owner owner, List<Imported> imported) {
    return restore(owner, imported, true);
  }

  private List<Outcome> restore(Owner owner, List<Imported> imported, boolean moving) {
    owner.checkMayWrite();
    return PinWriter.submit(
        imported, pin -> importing(owner, pin, moving), valid -> applyWithinQuota(owner, valid));
  }

  private Submission importing(Owner owner, Imported pin, boolean moving) {
    Allocator allocator =
        Allocators.importing(peers.allocator(), pin.allocations(), moving, peers::candidates);
    if (pin.spec().type() == PinType.META) {
      allocator = Allocator.fixed(pin.allocations(), allocator.everyone());
    }
    return new Submission(
        new Command.Want(
            pin.cid(),
            ids.at(owner.number(), pin.created(), pin.cid()),
            true,
            classes.label(owner.number(), pin.spec(), PinSpec.DEFAULT),
            pin.created(),
            allocator,
            null),
        null,
        false);
  }

  /// A pin of another system.
  ///
  /// @param spec with factors that are not 0
  public record Imported(Cid cid, PinSpec spec, Instant created, List<String> allocations) {
    public Imported {
      SpecRules.checkImported(spec);
      allocations = List.copyOf(allocations);
    }
  }

  /// The request that speaks for the owner on a pin: the keyed one, or the first.
  private @Nullable PinRequest keyedRequest(Owner owner, Cid cid) {
    Pin pin = store.pin(cid);
    PinRequest own = pin == null ? null : own(owner, pin);
    return own != null && own.keyed() ? own : null;
  }

  private @Nullable PinRequest own(Owner owner, Pin pin) {
    RequestRef own = null;
    for (RequestRef ref : pin.requests().ofOwner(owner.number())) {
      if (own == null || ref.keyed()) {
        own = ref;
      }
    }
    return own == null ? null : store.request(own.id());
  }

  /// The spec of a request that updates another pin: the owner's spec there, with its own name,
  /// expiry, tags and priority as far as they are given.
  private static PinSpec updated(PinSpec spec, PinSpec existing, Cid from, Instant now) {
    PinSpec.Builder updated = existing.toBuilder().pinUpdate(from);
    if (!spec.name().isEmpty()) {
      updated.name(spec.name());
    }
    Instant expireAt = spec.expireAt();
    if (expireAt != null && expireAt.isAfter(now)) {
      updated.expireAt(expireAt);
    }
    if (!spec.tags().isEmpty()) {
      updated.tags(spec.tags());
    }
    if (spec.priority() != Priority.NORMAL) {
      updated.priority(spec.priority());
    }
    return updated.build();
  }

  /// Replaces a request. The old request is removed at once, but its root stays pinned until the
  /// new one is pinned or removed. A replacement succeeds even if the owner's pin quota is used up.
  ///
  /// If one commit is not possible, the writes are ordered so that a crash loses nothing: the new
  /// request, the retention of the old root, then the removal of the old request. A retry with the
  /// same operation completes them.
  ///
  /// @throws ProblemException `not_pinned`
  public Outcome.Done replace(
      Owner owner, RequestId old, Cid cid, PinSpec spec, @Nullable Operation operation) {
    owner.checkMayWrite();
    Wish wish = new Wish(cid, spec, false, operation, null);
    PinRequest existing = request(owner, old);
    Pin pin = existing == null ? null : store.pin(existing.cid());
    Submission made =
        submission(
            owner,
            wish,
            clock.instant(),
            Allocators.preferring(peers.allocator(), pin == null ? List.of() : pin.allocations()),
            existing == null ? PinSpec.DEFAULT : existing.spec());
    if (existing == null) {
      // This very operation may have replaced it.
      Outcome before = operation == null ? null : store.outcomeOf(operation);
      if (before == null) {
        throw notPinned();
      }
      return before.orThrow();
    }
    ShardedContent.checkReplaceable(existing.spec());
    // The store would reject only the removal, after the new request exists.
    ActorRules.checkClass(Actor.current(), existing);
    byteQuotas.checkOverlapIsFree(owner, existing, cid, spec.mode());
    // All writes are part of the admission, so that no size is checked before the retention exists.
    Outcome.Done done =
        byteQuotas
            .admit(
                owner,
                List.of(made),
                existing,
                fitting ->
                    fitting.stream()
                        .map(creation -> writeReplacement(owner, existing, creation))
                        .toList())
            .getFirst()
            .orThrow();
    // A repeated operation bypasses the admission if it no longer fits.
    return done.repeated() && request(owner, old) != null
        ? supersede(owner, existing, done, operation)
        : done;
  }

  private Outcome writeReplacement(Owner owner, PinRequest existing, Submission creation) {
    Operation operation = creation.operation();
    Outcome whole =
        retentions.tryReplace(
            existing, creation, removalUnlessPinned(existing, existing.version(), operation));
    if (whole != null) {
      return whole;
    }
    Outcome created = writer.apply(List.of(creation)).getFirst();
    return created instanceof Outcome.Done done
        ? supersede(owner, existing, done, operation)
        : created;
  }

  /// Retains the root of a request for its stored successor, and removes the request.
  private Outcome.Done supersede(
      Owner owner, PinRequest existing, Outcome.Done done, @Nullable Operation operation) {
    PinRequest request = Objects.requireNonNull(done.request());
    Outcome failure = retentions.retain(existing, request);
    if (failure != null) {
      return failure.orThrow();
    }
    Outcome released =
        writer.apply(List.of(removalUnlessPinned(existing, null, operation))).getFirst();
    if (released.equals(new Outcome.Refused(PinRules.PRECONDITION_FAILED))) {
      return supersede(owner, existing.with(PinStatus.PINNED), done, operation);
    }
    if (!(released instanceof Outcome.Refused(Problem problem))
        || !problem.code().equals(ErrorCodes.NOT_PINNED)) {
      released.orThrow();
    } else if (!done.repeated()) {
      // Another call has removed the old one meanwhile: there is nothing to replace.
      release(owner, List.of(Withdrawal.of(request.cid(), request.id())));
      throw notPinned();
    }
    return done;
  }

  /// Returns the removal of a replaced request. The store rejects it if the request has become
  /// `pinned` since it was read, because its root may then lack a retention.
  private Submission removalUnlessPinned(
      PinRequest replaced, @Nullable Long version, @Nullable Operation operation) {
    Allocator allocator =
        Allocators.requiring(
            peers.allocator(),
            pin ->
                replaced.status() == PinStatus.PINNED
                    || pin.statusOf(replaced.id()) != PinStatus.PINNED);
    return new Submission(
        new Command.Release(
            replaced.cid(), replaced.owner(), replaced.id(), allocator, version, null),
        end(operation),
        true);
  }

  /// The part of a replacement that removes the old request: an operation of its own, so that a
  /// repetition learns that this part was done, too.
  private static @Nullable Operation end(@Nullable Operation operation) {
    return operation == null
        ? null
        : new Operation(operation.owner(), operation.id() + "\0end", operation.hash());
  }

  private final class Presets implements PresetRequests {

    @Override
    public long nextMillis(int owner) {
      return ids.next(owner).millis();
    }

    @Override
    public void check(int owner, PinSpec spec) {
      Texts.check(complete(owner, spec));
      checkActor(owner, spec);
    }

    @Override
    public void checkActor(int owner, PinSpec spec) {
      classes.checkActor(owner, PlacementNotes.namedClass(spec));
    }

    private PinSpec complete(int owner, PinSpec spec) {
      return specs.complete(
          classes.label(owner, spec, PinSpec.DEFAULT), PinSpec.DEFAULT, clock.instant());
    }

    @Override
    public void retain(PinRequest holder, Cid cid, RequestId successor) {
      Outcome failure = retentions.retainInAdvance(holder, cid, successor);
      if (failure != null) {
        failure.orThrow();
      }
    }

    @Override
    public void renew(PinRequest request) {
      Command.Want want =
          new Command.Want(
              request.cid(),
              request.id(),
              request.keyed(),
              request.spec(),
              clock.instant(),
              writer.lenientAllocator(),
              request.version());
      writer.apply(List.of(new Submission(want, null, true))).getFirst().orThrow();
    }

    @Override
    public Outcome create(
        RequestId id, Cid cid, PinSpec spec, @Nullable RequestId replaced, @Nullable Cid near) {
      Owner owner = Owners.stored(peers.registry(), id.owner());
      if (owner == null) {
        throw notPinned();
      }
      owner.checkMayWrite();
      PinRequest old = replaced == null ? null : request(owner, replaced);
      PinRequest made = store.request(id);
      Outcome outcome =
          made != null
              ? new Outcome.Done(null, made, true)
              : PinWriter.submit(
                      List.of(id),
                      _ -> creation(owner, id, cid, spec, old, near),
                      valid -> admit(owner, valid, old))
                  .getFirst();
      return outcome instanceof Outcome.Done done && done.repeated()
          ? finish(owner, old, done)
          : outcome;
    }

    /// The operation keeps a slow server from creating the request again after its removal.
    private Submission creation(
        Owner owner,
        RequestId id,
        Cid cid,
        PinSpec spec,
        @Nullable PinRequest old,
        @Nullable Cid near) {
      if (old != null) {
        byteQuotas.checkOverlapIsFree(owner, old, cid, spec.mode());
      }
      Pin pin = near == null ? null : store.pin(near);
      return new Submission(
          new Command.Want(
              cid,
              id,
              false,
              complete(owner.number(), spec),
              clock.instant(),
              Allocators.preferring(peers.allocator(), pin == null ? List.of() : pin.allocations()),
              0L),
          new Operation(owner.number(), "preset " + id, Sha256.of(cid.bytes())),
          true);
    }

    private List<Outcome> admit(Owner owner, List<Submission> creation, @Nullable PinRequest old) {
      if (old == null) {
        return applyWithinQuota(owner, creation);
      }
      return byteQuotas.admit(
          owner,
          creation,
          old,
          fitting ->
              writer.apply(fitting).stream()
                  .map(outcome ->
                      outcome instanceof Outcome.Done done && !done.repeated()
                          ? finish(owner, old, done)
                          : outcome)
                  .toList());
    }

    /// The new request counts as repeated, so that it stays if another call removes the old one.
    private Outcome finish(Owner owner, @Nullable PinRequest old, Outcome.Done done) {
      if (old != null) {
        supersede(owner, old, new Outcome.Done(done.pin(), done.request(), true), null);
      }
      return done;
    }
  }

  /// Changes requests independently. They keep their ids and times.
  ///
  /// @param requests of the owner, as they were read
  /// @return an outcome for each, in their order; refused as `version_conflict` if it has changed
  ///   or gone since
  public List<Outcome> change(Owner owner, List<PinRequest> requests, SpecEdit edit) {
    return changeAll(owner, requests, edit, null);
  }

  /// Changes one request, at most once per operation.
  public Outcome change(
      Owner owner, PinRequest request, SpecEdit edit, @Nullable Operation operation) {
    return changeAll(owner, List.of(request), edit, operation).getFirst();
  }

  private List<Outcome> changeAll(
      Owner owner, List<PinRequest> requests, SpecEdit edit, @Nullable Operation operation) {
    owner.checkMayWrite();
    Instant now = clock.instant();
    // Peers that are too few today are no reason to refuse another name.
    Supplier<Allocator> allocators =
        edit.replication() == null ? writer::lenientAllocator : peers::allocator;
    return PinWriter.submit(
        requests,
        request ->
            new Submission(
                new Command.Want(
                    request.cid(),
                    request.id(),
                    request.keyed(),
                    specs.complete(
                        classes.label(
                            owner.number(),
                            edit.apply(classes.relabel(owner.number(), request.spec())),
                            request.spec()),
                        request.spec(),
                        now),
                    request.created(),
                    allocators.get(),
                    request.version()),
                operation,
                true),
        valid -> byteQuotas.admit(owner, valid, null, writer::apply));
  }

  // ---- taking back

  /// Unpins: removes the owner's request on a CID.
  ///
  /// @return with the pin as it was
  /// @throws ProblemException `not_pinned`
  public Outcome.Done release(Owner owner, Cid cid) {
    return release(owner, List.of(Withdrawal.of(cid))).getFirst().orThrow();
  }

  /// Removes requests of the owner independently; they share commits. The root of sharded content
  /// is removed together with its shards, which cannot be unpinned by their CIDs.
  ///
  /// @return an outcome for each, in their order; refused as `not_pinned` if there is no such
  ///   request
  /// @throws ProblemException `owner_suspended`
  public List<Outcome> release(Owner owner, List<Withdrawal> withdrawals) {
    owner.checkMayWrite();
    return sharded.release(owner, withdrawals);
  }

  /// Removes exactly these requests, even if they are parts of sharded content. Use it to mirror
  /// the removals of another system, which lists each part.
  public List<Outcome> releaseExactly(Owner owner, List<Withdrawal> withdrawals) {
    owner.checkMayWrite();
    return writer.apply(withdrawals.stream().map(each -> removal(owner, each)).toList());
  }

  private Submission removal(Owner owner, Withdrawal withdrawal) {
    return new Submission(
        new Command.Release(
            withdrawal.cid(),
            owner.number(),
            withdrawal.id(),
            peers.allocator(),
            withdrawal.expectedVersion(),
            null),
        withdrawal.operation(),
        true);
  }

  /// Removes all requests on a pin, including retentions and those of suspended owners.
  ///
  /// @return an outcome for each request; refused as `not_pinned` if it was already removed
  public List<Outcome> evict(Pin pin) {
    return writer.apply(
        pin.requests().stream()
            .filter(ref -> !ref.id().isMarker())
            .map(ref ->
                Submission.of(
                    new Command.Release(
                        pin.cid(), ref.owner(), ref.id(), peers.allocator(), null, null)))
            .toList());
  }

  /// Removes expired requests.
  ///
  /// @return their number
  int expire(KeyRange range, int max) {
    Instant now = confirmedClock.now();
    if (now == null) {
      return 0;
    }
    List<PinRequest> due = store.due(range, now, max);
    List<Outcome> outcomes =
        writer.apply(
            due.stream()
                .map(request ->
                    Submission.of(
                        new Command.Release(
                            request.cid(),
                            request.owner(),
                            request.id(),
                            peers.allocator(),
                            null,
                            now)))
                .toList());
    return (int) outcomes.stream().filter(Outcome.Done.class::isInstance).count();
  }

  // ---- the rest

  /// A request of the owner, or null.
  public @Nullable PinRequest request(Owner owner, RequestId id) {
    PinRequest request = id.owner() == owner.number() ? store.request(id) : null;
    return request != null && request.owner() == owner.number() ? request : null;
  }

  /// Retries the failed placements of a pin.
  ///
  /// @param peer where; null for everywhere
  /// @throws ProblemException `not_pinned`
  public Pin recover(Cid cid, @Nullable String peer) {
    Pin pin = recover(List.of(cid), peer).getFirst().orThrow().pin();
    if (pin == null) {
      throw notPinned();
    }
    return pin;
  }

  /// Makes the peers of a direct pin convert any recursive pin of its CID.
  public void narrow(Cid cid) {
    writer.applyVerdict(SizeRules.narrow(cid));
  }

  /// Retries the failed placements of pins independently, and the rejected requests that fit now.
  public List<Outcome> recover(List<Cid> cids, @Nullable String peer) {
    return recover(cids, peer, _ -> true);
  }

  /// Retries the failed placements of pins, and the rejected requests of the selected owners only.
  public List<Outcome> recover(List<Cid> cids, @Nullable String peer, IntPredicate owners) {
    // Sweeps skip a pin that has failed on a quota, so its peers may be outdated.
    List<Submission> assignments =
        PinBatches.existing(store, cids).stream()
            .filter(OverQuota::hasFailed)
            .map(pin -> Submission.of(new Command.Assign(pin.cid(), peers.allocator(), null, null)))
            .toList();
    List<Outcome> recovered =
        writer.apply(
            cids.stream()
                .map(cid -> Submission.of(new Command.Recover(cid, peer, owners)))
                .toList());
    if (!assignments.isEmpty()) {
      writer.apply(assignments);
    }
    return recovered.stream().map(outcome -> readmit(outcome, owners)).toList();
  }

  /// Retries an owner's rejected requests for a CID that it has just requested again. A root that
  /// is retained for one of them would otherwise stay. A failed retry leaves them rejected.
  private Outcome retryRejected(Outcome outcome) {
    if (outcome instanceof Outcome.Done(_, PinRequest request, boolean repeated)
        && !repeated
        && request != null
        && request.spec().mode() == PinMode.RECURSIVE) {
      readmit(outcome, owner -> owner == request.owner());
    }
    return outcome;
  }

  private Outcome readmit(Outcome recovered, IntPredicate owners) {
    if (!(recovered instanceof Outcome.Done(Pin pin, _, _))
        || pin == null
        || pin.requests().kinds().stream().noneMatch(RequestRef::isRejected)) {
      return recovered;
    }
    Outcome result = recovered;
    for (RequestRef ref : pin.requests()) {
      PinRequest request =
          ref.isRejected() && owners.test(ref.owner()) ? store.request(ref.id()) : null;
      Owner owner = request == null ? null : Owners.stored(peers.registry(), ref.owner());
      if (request != null && owner != null) {
        Command want =
            new Command.Want(
                pin.cid(),
                ref.id(),
                ref.keyed(),
                classes.relabel(ref.owner(), request.spec()),
                request.created(),
                writer.lenientAllocator(),
                request.version());
        result =
            switch (byteQuotas
                .admit(owner, List.of(Submission.of(want)), null, writer::apply)
                .getFirst()) {
              case Outcome.Done done -> new Outcome.Done(done.pin(), null, false);
              case Outcome.Unknown unknown -> unknown;
              case Outcome.Refused _, Outcome.Stale _ -> result;
            };
      }
    }
    return result;
  }

  static ProblemException notPinned() {
    return new ProblemException(
        Problem.of(Problem.Kind.NOT_FOUND, ErrorCodes.NOT_PINNED, "pin is not part of the pinset"));
  }
}
