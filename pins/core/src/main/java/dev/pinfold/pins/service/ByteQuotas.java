package dev.pinfold.pins.service;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.quotas.ByteLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Stores the owners' limits on stored bytes, and rejects new requests that are known to exceed
/// them. `FetchLimits` handles content whose size is not known yet.
///
/// If several servers share a store, a changed limit reaches the others within ten seconds.
///
/// Thread-safe.
public final class ByteQuotas {

  /// The remaining quota of an owner without a limit.
  public static final long UNLIMITED = ByteLimits.UNLIMITED;

  private final Registry registry;
  private final PinStore store;
  private final ByteLimits limits;
  private final QuotaEvents events;

  private final LongAdder rejections = new LongAdder();

  ByteQuotas(ByteLimits limits, Registry registry, PinStore store, QuotaEvents events) {
    this.events = events;
    this.registry = registry;
    this.store = store;
    this.limits = limits;
  }

  /// Returns an owner's limit in bytes, or 0 if it has none.
  public long max(Owner owner) {
    return limits.limit(owner.number()).bytes();
  }

  /// Sets an owner's limit in bytes; 0 removes it. Content that is already requested stays.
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
    return Problem.of(
            Problem.Kind.LIMIT,
            ErrorCodes.QUOTA_EXCEEDED,
            "the content does not fit into the owner's byte quota; remove pins or raise the quota")
        .with("owner", owner.name())
        .with("used_bytes", used)
        .with("more_bytes", more)
        .with("allowed_bytes", max(owner));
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
  /// @param credit bytes that the owner is about to release
  /// @return one outcome per submission, in order
  List<Outcome> admit(
      Owner owner,
      List<Submission> submissions,
      long credit,
      Function<List<Submission>, List<Outcome>> apply) {
    if (max(owner) == 0 || submissions.isEmpty()) {
      return apply.apply(submissions);
    }
    List<Cid> cids = submissions.stream().map(submission -> submission.command().cid()).toList();
    List<@Nullable Pin> pins = PinBatches.abridged(store, cids);
    Map<Integer, Long> excess = new HashMap<>();
    // Content of unknown size adds no bytes yet, so such requests need not wait for each other.
    Iterator<Outcome> applied =
        (pins.stream().allMatch(pin -> pin == null || pin.size() == 0)
                ? apply.apply(fitting(owner, submissions, pins, credit, excess))
                : limits.exclusively(
                    List.of(owner.number()),
                    () ->
                        apply.apply(
                            fitting(
                                owner,
                                submissions,
                                PinBatches.abridged(store, cids),
                                credit,
                                excess))))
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

  /// @param excess receives the position and the size of each submission that does not fit
  private List<Submission> fitting(
      Owner owner,
      List<Submission> submissions,
      List<@Nullable Pin> pins,
      long credit,
      Map<Integer, Long> excess) {
    long max = max(owner);
    long free = max == 0 ? UNLIMITED : max - store.usage().of(owner.number()).bytes() + credit;
    List<Submission> fitting = new ArrayList<>(submissions.size());
    Set<Cid> added = new HashSet<>();
    for (int i = 0; i < submissions.size(); i++) {
      Pin pin = pins.get(i);
      Cid cid = submissions.get(i).command().cid();
      long size = pin == null ? 0 : pin.size();
      if (added.contains(cid) || (pin != null && requestsOf(owner.number(), pin) > 0)) {
        fitting.add(submissions.get(i));
      } else if (free > 0 && size <= free) {
        free -= size;
        added.add(cid);
        fitting.add(submissions.get(i));
      } else {
        excess.put(i, size);
      }
    }
    return fitting;
  }

  static long requestsOf(int owner, Pin pin) {
    return pin.requests().stream().filter(request -> request.owner() == owner).count();
  }
}
