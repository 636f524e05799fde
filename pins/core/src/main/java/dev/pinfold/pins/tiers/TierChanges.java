package dev.pinfold.pins.tiers;

import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PinType;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Tier;
import dev.pinfold.model.TierLabel;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RecentReads;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.TierPolicy;
import dev.pinfold.pins.TierPolicy.Stay;
import dev.pinfold.pins.allocation.BalancedAllocator;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.classes.ClassChanges;
import dev.pinfold.pins.classes.ClassRecords.Setting;
import dev.pinfold.pins.classes.OwnerClasses;
import dev.pinfold.pins.egress.AccessCounts;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.reconcile.SweepTriggers;
import dev.pinfold.pins.rules.PlacementRules;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies the owners' [TierPolicy] to pins: relabels their requests, and asks the reconciler to
/// move the replicas. After a crash between the two, the reconciler finds the pins as misplaced.
///
/// Thread-safe and without state. Each write is conditional, so several servers can review one pin.
public final class TierChanges {

  /// Demotions wait while this many pages of moves per server do, so labels and bills follow the
  /// transfers.
  private static final int DEMOTION_BACKLOG = 8;

  private static final int PROMOTION_BACKLOG = 24;

  /// The most requests in one write, and of one pin in one review. The change schedules the rest.
  private static final int WRITES_MAX = 64;

  private static final Duration RETRY = Duration.ofMinutes(1);

  private record Move(RequestId request, TierLabel from, Setting setting, Stay to) {}

  /// @param due the next time at which a request can move down, or null
  /// @param popular whether some owner's readers use the pin repeatedly
  private record Review(List<Move> moves, @Nullable Instant due, boolean popular) {
    boolean promotes() {
      return moves.stream().anyMatch(move -> move.to().tier().isHotterThan(move.from().tier()));
    }
  }

  private final OwnerClasses classes;
  private final PinStore store;
  private final AccessCounts counts;
  private final Registry registry;
  private final Ranges ranges;
  private final PinWriter writer;
  private final Supplier<Candidates> candidates;
  private final SweepTriggers sweeps;
  private final Clock clock;

  public TierChanges(
      OwnerClasses classes,
      PinStore store,
      Registry registry,
      Ranges ranges,
      PinWriter writer,
      Supplier<Candidates> candidates,
      SweepTriggers sweeps,
      Clock clock) {
    this.classes = classes;
    this.store = store;
    this.counts = new AccessCounts(store, registry);
    this.registry = registry;
    this.ranges = ranges;
    this.writer = writer;
    this.candidates = candidates;
    this.sweeps = sweeps;
    this.clock = clock;
  }

  boolean isInUse() {
    return classes.usesTiers();
  }

  boolean hasBacklog() {
    return sweeps.pinVisits() >= (long) DEMOTION_BACKLOG * ranges.count();
  }

  /// Promotes the requests that a stored batch of reads has qualified. Popular pins that have
  /// waited for room in their tier get it before the others. Other reads write nothing.
  public void afterReads(List<EgressBatch.Reads> reads) {
    List<Cid> cids =
        reads.stream()
            .filter(each ->
                each.payers().keySet().stream()
                    .anyMatch(owner -> hasPeriods(classes.of(owner).policy())))
            .map(each -> Cid.parse(each.cid()))
            .toList();
    Instant now = clock.instant();
    List<Pin> pins = PinBatches.existing(store, cids);
    Map<Cid, Review> reviews = review(pins, now);
    reviews.values().removeIf(review -> !review.popular());
    List<Cid> entering =
        pins.stream()
            .filter(pin -> reviews.containsKey(pin.cid()) && canEnterTier(pin))
            .map(Pin::cid)
            .toList();
    reviews.values().removeIf(review -> !review.promotes());
    if (reviews.isEmpty() && entering.isEmpty()) {
      return;
    }
    if (sweeps.pinVisits() < (long) PROMOTION_BACKLOG * ranges.count()) {
      visit(Stream.concat(entering.stream(), relabel(reviews, now).stream()).toList());
    } else {
      remind(reviews, now);
    }
  }

  private boolean canEnterTier(Pin pin) {
    Candidates snapshot = candidates.get();
    Tier tier = Tier.hottest(pin);
    return !pin.allocations().stream()
            .allMatch(peer -> snapshot.confirmations().topology().isInTier(peer, tier))
        && !pin.allocations()
            .containsAll(
                PlacementRules.preview(pin, new BalancedAllocator(snapshot, _ -> false, true))
                    .allocations());
  }

  private void visit(List<Cid> cids) {
    if (!cids.isEmpty()) {
      sweeps.visitPins(cids.stream().distinct().toList());
    }
  }

  private static boolean hasPeriods(@Nullable TierPolicy policy) {
    return policy != null && !policy.firstPeriod().isZero();
  }

  /// Adds the next review of each pin to the index.
  void schedule(List<Pin> pins) {
    Instant now = clock.instant();
    remind(review(pins, now), now);
  }

  /// Makes the changes that are due, and schedules the unchanged pins for a time after `now`.
  void apply(List<Cid> cids, Instant now) {
    Map<Cid, Review> reviews = review(PinBatches.existing(store, cids), now);
    visit(relabel(reviews, now));
    reviews.values().removeIf(review -> !review.moves().isEmpty());
    remind(reviews, now);
  }

  private void remind(Map<Cid, Review> reviews, Instant now) {
    Map<Cid, Instant> times = new LinkedHashMap<>();
    reviews.forEach((cid, review) -> {
      Instant due = review.moves().isEmpty() ? review.due() : now.plusSeconds(1);
      if (due != null) {
        times.put(cid, due);
      }
    });
    remindAt(times, now);
  }

  /// Adds reminders to the indexes of their pins' ranges.
  void remindAt(Map<Cid, Instant> times, Instant now) {
    int level = ranges.level();
    Map<KeyRange, Map<Cid, Instant>> byRange = new HashMap<>();
    times.forEach((cid, time) ->
        byRange
            .computeIfAbsent(KeyRange.of(store.keyOf(cid), level), _ -> new LinkedHashMap<>())
            .put(cid, time));
    byRange.forEach((range, some) -> new DueIndex(registry, range).add(some, now));
  }

  private Map<Cid, Review> review(List<Pin> pins, Instant now) {
    // A cached policy could be older than the label whose change has caused the review.
    Map<Integer, Setting> settings = new HashMap<>();
    Map<Cid, Review> reviews = new LinkedHashMap<>();
    for (Pin pin : pins) {
      // A write would retry a failed pin, and reads of sharded content count only for its root.
      if (pin.status() != PinStatus.FAILED && pin.spec().type() == PinType.DATA) {
        reviews.put(pin.cid(), review(pin, settings, now));
      }
    }
    return reviews;
  }

  private Review review(Pin pin, Map<Integer, Setting> settings, Instant now) {

    Map<Integer, RecentReads> reads = null;
    List<Move> moves = new ArrayList<>();
    Instant earliest = null;
    boolean popular = false;
    for (RequestRef ref : pin.requests()) {
      TierLabel label = ref.tier();
      if (label == null
          || !label.inherited()
          || !ref.isActive()
          || label.owner() != ref.id().payer()) {
        continue;
      }
      Setting setting = settings.computeIfAbsent(label.owner(), classes::read);
      TierPolicy policy = setting.policy();
      if (policy == null || !hasPeriods(policy)) {
        continue;
      }
      reads = reads == null ? counts.recent(pin.cid()) : reads;
      RecentReads own = reads.getOrDefault(label.owner(), RecentReads.NONE);
      popular |= policy.isPopular(own, now);
      Stay stay = new Stay(label.tier(), label.since());
      Stay next = policy.next(stay, own, now);
      if (!next.equals(stay) && moves.size() < WRITES_MAX) {
        moves.add(new Move(ref.id(), label, setting, next));
      }
      Instant due = policy.due(next, own, now);
      earliest = earliest == null || (due != null && due.isBefore(earliest)) ? due : earliest;
    }
    return new Review(moves, earliest, popular);
  }

  /// Returns the pins that may have changed.
  private List<Cid> relabel(Map<Cid, Review> reviews, Instant now) {
    List<Move> moves =
        reviews.values().stream().flatMap(review -> review.moves().stream()).toList();
    List<Cid> written = new ArrayList<>();
    Map<Cid, Instant> retries = new LinkedHashMap<>();
    for (int from = 0; from < moves.size(); from += WRITES_MAX) {
      List<Submission> batch =
          moves.subList(from, Math.min(moves.size(), from + WRITES_MAX)).stream()
              .flatMap(move -> Stream.ofNullable(submission(move)))
              .toList();
      List<Outcome> outcomes = Actor.TIERS.call(() -> writer.write(batch));
      for (int i = 0; i < batch.size(); i++) {
        Cid cid = batch.get(i).command().cid();
        written.add(cid);
        if (!(outcomes.get(i) instanceof Outcome.Done)) {
          retries.put(cid, now.plus(RETRY));
        }
      }
    }
    remindAt(retries, now);
    return written;
  }

  /// Returns null if the request has changed since the review, which schedules another review.
  private @Nullable Submission submission(Move move) {
    PinRequest request = store.request(move.request());
    if (request == null
        || request.status() == PinStatus.FAILED
        || !move.from().equals(PlacementNotes.tier(request.spec()))) {
      return null;
    }
    TierLabel label = classes.tierLabel(move.from().owner(), move.setting(), move.to());
    PinSpec spec = PlacementNotes.withTier(request.spec(), label);
    return new Submission(ClassChanges.relabelling(request, spec, candidates.get()), null, false);
  }
}
