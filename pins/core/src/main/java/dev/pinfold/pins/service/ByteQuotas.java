package dev.pinfold.pins.service;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.quotas.ByteLimits;
import dev.pinfold.pins.quotas.QuotaPreconditions;
import dev.pinfold.pins.quotas.Reservations;
import dev.pinfold.pins.quotas.SizeCheck;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.work.PinWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Stores the owners' limits on stored bytes, and rejects new requests that are known to exceed
/// them. `FetchLimits` handles content whose size is not known yet.
///
/// Thread-safe.
public final class ByteQuotas {

  /// The remaining quota of an owner without a limit.
  public static final long UNLIMITED = ByteLimits.UNLIMITED;

  private record UploadedSize(Cid cid, PinMode mode, long bytes) {}

  private final Registry registry;
  private final PinStore store;
  private final ByteLimits limits;
  private final Reservations uploads;
  private final QuotaEvents events;
  private final PinWriter writer;
  private final Retentions retentions;

  private final LongAdder rejections = new LongAdder();

  ByteQuotas(
      ByteLimits limits,
      Reservations uploads,
      Registry registry,
      PinStore store,
      QuotaEvents events,
      PinWriter writer,
      Retentions retentions) {
    this.writer = writer;
    this.retentions = retentions;
    this.events = events;
    this.registry = registry;
    this.store = store;
    this.limits = limits;
    this.uploads = uploads;
  }

  /// Returns an owner's limit in bytes, or 0 if it has none.
  public long max(Owner owner) {
    return limits.limit(owner.number()).bytes();
  }

  /// Sets an owner's limit in bytes; 0 removes it. Content that is already stored stays.
  public void set(Owner owner, long bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("a quota must not be negative");
    }
    limits.set(owner.number(), bytes);
  }

  /// Returns the bytes that an owner may still add, or [#UNLIMITED].
  public long remaining(Owner owner) {
    return limits.remaining(owner.number());
  }

  /// Records that an owner has reached its limit, and returns the problem for the client.
  ///
  /// @param more the bytes that did not fit; 0 if unknown
  public Problem reject(Owner owner, long more) {
    return exceeded(owner, report(owner), more);
  }

  Problem exceeded(Owner owner, long used, long more) {
    return Owner.withReservations(
        Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.QUOTA_EXCEEDED,
                "the content does not fit into the owner's byte quota; remove pins or raise the quota")
            .with("owner", owner.name())
            .with("used_bytes", used)
            .with("more_bytes", more)
            .with("allowed_bytes", max(owner)),
        uploads.of(owner.number()));
  }

  /// Runs an action while nothing else on this server uses or reserves an owner's quota.
  <T> T exclusively(Owner owner, Supplier<T> action) {
    return limits.exclusively(List.of(owner.number()), action);
  }

  /// Returns whether bytes fit beside the reservations. Another server may just have freed one.
  boolean isAvailable(Owner owner, long bytes) {
    if (bytes <= limits.available(owner.number())) {
      return true;
    }
    uploads.refresh(owner.number());
    return bytes <= limits.available(owner.number());
  }

  /// Returns an owner's limit less its usage, or [#UNLIMITED].
  public long balance(Owner owner) {
    return limits.balance(owner.number());
  }

  /// Grows the reservation of a running upload. The final check is that of its requests.
  ///
  /// @param balance a recent [#balance], which saves a read if the bytes fit
  /// @throws ProblemException `quota_exceeded`
  public void grow(Owner owner, Reservations.Hold hold, long bytes, long balance) {
    if (balance == UNLIMITED) {
      hold.resize(bytes);
      return;
    }
    boolean fits =
        hold.spend(() ->
            exclusively(
                owner,
                () -> {
                  boolean granted =
                      bytes <= limits.unreserved(owner.number(), balance)
                          || isAvailable(owner, bytes);
                  // A rejected upload frees its bytes at once, so that competing uploads do not all
                  // fail.
                  hold.resize(granted ? bytes : 0);
                  return granted;
                }));
    if (!fits) {
      throw new ProblemException(hold.spend(() -> reject(owner, bytes)));
    }
  }

  /// Records that the owner with this number has reached its limit, if it has one.
  void report(int number) {
    Owner owner = limits.limit(number).bytes() == 0 ? null : Owners.stored(registry, number);
    if (owner != null) {
      report(owner);
    }
  }

  /// Returns the owner's stored bytes.
  private long report(Owner owner) {
    rejections.increment();
    long used = store.usage().of(owner.number()).bytes();
    events.report(owner, "bytes", used, max(owner));
    return used;
  }

  /// Returns how often this server has rejected or failed something because of a byte quota.
  public long rejections() {
    return rejections.sum();
  }

  /// Applies the submissions that fit into the owner's limit, and rejects the others. Requests for
  /// CIDs that the owner already has, and repeated operations, always fit.
  ///
  /// @param submissions of [Command.Want]
  /// @param replaced the request that the only submission replaces, or null
  /// @return one outcome per submission, in order
  List<Outcome> admit(
      Owner owner,
      List<Submission> submissions,
      @Nullable PinRequest replaced,
      Function<List<Submission>, List<Outcome>> apply) {
    limits.refresh(owner.number());
    if (max(owner) == 0 || submissions.isEmpty()) {
      return apply.apply(submissions);
    }
    return QuotaPreconditions.retrying(
        submissions, remaining -> admitOnce(owner, remaining, replaced, apply));
  }

  private List<Outcome> admitOnce(
      Owner owner,
      List<Submission> submissions,
      @Nullable PinRequest replaced,
      Function<List<Submission>, List<Outcome>> apply) {
    List<Cid> cids = submissions.stream().map(submission -> submission.command().cid()).toList();
    Map<Integer, Long> excess = new HashMap<>();
    Function<List<@Nullable Pin>, List<Outcome>> write =
        pins ->
            retainWidened(pins, apply.apply(fitting(owner, submissions, pins, replaced, excess)));
    Iterator<Outcome> applied =
        limits
            .requesting(
                cids,
                () -> {
                  List<@Nullable Pin> pins = PinBatches.abridged(store, cids);
                  // Content of unknown size adds no bytes yet, so such requests need not wait for
                  // each other.
                  return pins.stream()
                          .allMatch(
                              pin -> pin == null || (pin.size() == 0 && Charges.rootSize(pin) <= 0))
                      ? write.apply(pins)
                      : limits.admitting(
                          List.of(owner.number()),
                          () -> write.apply(PinBatches.abridged(store, cids)));
                })
            .iterator();
    List<Outcome> outcomes = new ArrayList<>(submissions.size());
    Map<Long, Outcome> refusals = new HashMap<>();
    for (int i = 0; i < submissions.size(); i++) {
      Long more = excess.get(i);
      if (more == null) {
        outcomes.add(applied.next());
        continue;
      }
      Operation operation = submissions.get(i).operation();
      Outcome first = operation == null ? null : store.outcomeOf(operation);
      outcomes.add(
          first != null
              ? first
              : refusals.computeIfAbsent(more, _ -> new Outcome.Refused(reject(owner, more))));
    }
    return outcomes;
  }

  /// Retains the blocks of direct requests that have become recursive, because the quota can still
  /// fail them.
  private List<Outcome> retainWidened(List<@Nullable Pin> before, List<Outcome> outcomes) {
    Map<RequestId, Long> blockBytes = new HashMap<>();
    for (Pin pin : before) {
      if (pin != null && mayStoreRootBlock(pin)) {
        pin.requests().stream()
            .filter(ref -> ref.isActive() && !ref.unchecked() && ref.mode() == PinMode.DIRECT)
            .forEach(ref -> blockBytes.put(ref.id(), Charges.expected(pin, PinMode.DIRECT)));
      }
    }
    List<Outcome> results = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      Outcome failure = null;
      if (outcome instanceof Outcome.Done(Pin pin, PinRequest request, _)
          && pin != null
          && request != null
          && blockBytes.containsKey(request.id())
          && request.spec().mode() == PinMode.RECURSIVE
          && pin.size() == 0) {
        failure = retentions.retainBlock(request);
        writer.applyVerdict(
            SizeRules.measure(
                pin.cid(), PinMode.DIRECT, blockBytes.getOrDefault(request.id(), 0L)));
      }
      results.add(failure == null ? outcome : failure);
    }
    return results;
  }

  /// A stored root block can lack a size, because it is measured after the pin is reported. A pin
  /// with a record of the block's size can also be queued while its peers have the block.
  private static boolean mayStoreRootBlock(Pin pin) {
    return pin.size() > 0 || pin.status() == PinStatus.PINNED || Charges.rootSize(pin) >= 0;
  }

  /// Rejects the replacement of a request while the previous version, which is about to be
  /// released, uses the overlap. Content of unknown size could otherwise fail permanently for lack
  /// of that room.
  ///
  /// @throws ProblemException `replacement_in_progress`
  void checkOverlapIsFree(Owner owner, PinRequest replaced, Cid cid, PinMode mode) {
    if (replaced.status() == PinStatus.PINNED
        && limits.balance(owner.number()) < 0
        && retentions.isSuccessor(replaced.cid(), replaced.id())
        && Charges.expected(store.pin(cid), mode) == 0) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.BUSY,
              ErrorCodes.REPLACEMENT_IN_PROGRESS,
              "the previous version still uses the byte quota until this one is on disk; retry in a few seconds"));
    }
  }

  /// @param excess receives the position and the size of each submission that does not fit
  private List<Submission> fitting(
      Owner owner,
      List<Submission> submissions,
      List<@Nullable Pin> pins,
      @Nullable PinRequest replaced,
      Map<Integer, Long> excess) {
    int number = owner.number();
    long free = limits.available(number);
    List<Submission> fitting = new ArrayList<>(submissions.size());
    Map<Cid, Long> added = new HashMap<>();
    long pending = 0;
    for (int i = 0; i < submissions.size(); i++) {
      Pin pin = pins.get(i);
      Command.Want want = (Command.Want) submissions.get(i).command();
      PinMode mode = want.spec().mode();
      long more =
          Math.max(
              0,
              Charges.expected(pin, mode)
                  - Charges.of(pin, number)
                  - added.getOrDefault(want.cid(), 0L));
      // Content of unknown size needs at least one byte. A retained root needs none, but must not
      // make the overlap of its replacement permanent.
      long needed = pending + (Charges.expected(pin, mode) > 0 ? more : 1);
      if (Charges.covers(pin, number, mode) || (more == 0 && added.containsKey(want.cid()))) {
        fitting.add(QuotaPreconditions.unlessGrown(submissions.get(i), pin));
      } else if (needed <= free
          || (replaced != null
              ? fitsAsReplacement(replaced.cid(), replaced.id(), want.cid(), needed)
              : pin != null
                  && pin.hasRejected(want.id())
                  && fitsAsReplacement(want.cid(), want.id(), null, needed))) {
        pending += more;
        added.merge(want.cid(), more, Long::sum);
        fitting.add(QuotaPreconditions.unlessGrown(submissions.get(i), pin));
      } else {
        excess.put(i, more);
      }
    }
    return fitting;
  }

  private boolean fitsAsReplacement(Cid cid, RequestId id, @Nullable Cid replacement, long bytes) {
    return new SizeCheck(limits, retentions).fits(cid, id, replacement, bytes);
  }

  /// Runs `create` if all roots fit into the owner's limit, and stores their sizes.
  ///
  /// @throws ProblemException `quota_exceeded`
  <T> T admitAll(Owner owner, List<PinService.Measured> roots, Supplier<T> create) {
    List<Cid> cids = roots.stream().map(root -> root.wish().cid()).toList();
    return limits.requesting(
        cids,
        () -> {
          SizeCheck check = new SizeCheck(limits, retentions);
          limits.refresh(owner.number());
          Set<Integer> owners = new HashSet<>(max(owner) == 0 ? Set.of() : Set.of(owner.number()));
          PinBatches.abridged(store, cids).stream()
              .filter(Objects::nonNull)
              .forEach(pin -> {
                check.refreshLimits(pin);
                owners.addAll(check.owners(pin));
              });
          return limits.admitting(
              owners,
              () -> {
                checkFit(owner, roots, PinBatches.abridged(store, cids), check);
                T created = create.get();
                storeSizes(owner, roots);
                return created;
              });
        });
  }

  private void checkFit(
      Owner owner, List<PinService.Measured> roots, List<@Nullable Pin> pins, SizeCheck check) {
    Map<Cid, Long> added = new HashMap<>();
    for (int i = 0; i < roots.size(); i++) {
      Wish wish = roots.get(i).wish();
      Pin pin = pins.get(i);
      boolean isAccepted =
          pin != null
              && Charges.covers(pin, owner.number(), wish.spec().mode())
              && unchecked(owner, pin, wish.spec().mode()).isEmpty()
              && !check.owners(pin).contains(owner.number());
      long stored = Charges.expected(pin, wish.spec().mode());
      long bytes = (stored > 0 ? stored : roots.get(i).bytes()) - Charges.of(pin, owner.number());
      if (!isAccepted) {
        added.merge(wish.cid(), Math.max(0, bytes), Math::max);
      }
    }
    long more = added.values().stream().mapToLong(Long::longValue).sum();
    if (!added.isEmpty() && !isAvailable(owner, more)) {
      throw new ProblemException(reject(owner, more));
    }
  }

  private static List<RequestRef> unchecked(Owner owner, Pin pin, PinMode mode) {
    return pin.requests().ofPayer(owner.number()).stream()
        .filter(ref -> ref.unchecked() && ref.mode() == mode)
        .toList();
  }

  /// Stores the sizes of an upload, and admits the owner's requests that were waiting for them.
  private void storeSizes(Owner owner, List<PinService.Measured> roots) {
    List<UploadedSize> sizes =
        roots.stream()
            .filter(root -> root.bytes() > 0)
            .map(root ->
                new UploadedSize(root.wish().cid(), root.wish().spec().mode(), root.bytes()))
            .distinct()
            .toList();
    List<Outcome> outcomes =
        QuotaPreconditions.retrying(sizes, remaining -> storeSizesOnce(owner, remaining));
    for (int i = 0; i < sizes.size(); i++) {
      Pin pin = outcomes.get(i) instanceof Outcome.Stale ? null : outcomes.get(i).orThrow().pin();
      List<RequestRef> waiting =
          pin == null ? List.of() : unchecked(owner, pin, sizes.get(i).mode());
      if (pin != null && !waiting.isEmpty()) {
        writer.applyVerdict(SizeRules.admit(pin, waiting, writer.allocator()));
      }
    }
  }

  /// A verdict has no effect on a pin that has the size already.
  private List<Outcome> storeSizesOnce(Owner owner, List<UploadedSize> sizes) {
    List<@Nullable Pin> pins =
        PinBatches.abridged(store, sizes.stream().map(UploadedSize::cid).toList());
    SizeCheck check = new SizeCheck(limits, retentions);
    List<Submission> verdicts = new ArrayList<>();
    for (int i = 0; i < sizes.size(); i++) {
      Pin pin = pins.get(i);
      UploadedSize size = sizes.get(i);
      if (pin != null
          && Charges.expected(pin, size.mode()) == 0
          && (size.mode() == pin.mode() || Charges.isSingleBlock(pin))) {
        pin = rejectOthers(owner, pin, size.bytes(), check);
        check.accept(pin, size.bytes());
      }
      Command.Acknowledge verdict =
          SizeRules.measure(size.cid(), size.mode(), size.bytes()).with(writer.allocator());
      verdicts.add(Submission.of(QuotaPreconditions.unlessJoined(verdict, pin)));
    }
    return writer.apply(verdicts);
  }

  /// Rejects the requests of other owners who are waiting for uploaded content that exceeds their
  /// quotas, and returns the resulting pin.
  private Pin rejectOthers(Owner uploader, Pin pin, long bytes, SizeCheck check) {
    List<RequestRef> failing =
        check.exceeding(pin, bytes).stream()
            .filter(ref -> ref.id().payer() != uploader.number())
            .toList();
    if (failing.isEmpty()) {
      return pin;
    }
    Pin after =
        writer.applyVerdict(SizeRules.reject(pin.cid(), failing, bytes, writer.allocator()));
    failing.stream().mapToInt(ref -> ref.id().payer()).distinct().forEach(this::report);
    return Objects.requireNonNullElse(after, pin);
  }
}
