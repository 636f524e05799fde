package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.health.Throttle;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The id of a sweep's record, which determines the pins that it visits.
///
/// Earlier releases reject an unknown reason, but scan all pins for an unknown subject. New kinds
/// of sweeps therefore use subjects with a space, which no peer id contains.
record SweepId(Reason reason, String subject) {

  private static final String DRAIN = "drain ";

  private static final String OWNER = "owner ";
  private static final String LISTED = "listed ";
  private static final int PAGE = 500;

  /// Peers that some pin needed are available again.
  static final SweepId RETURNED = new SweepId(Reason.SHORT, "");

  static final SweepId ALL = new SweepId(Reason.SHORT, "all pins");
  static final SweepId GRACE_OVER = new SweepId(Reason.SHORT, "grace period");

  /// The pins that the health counts list as misplaced.
  static final SweepId MISPLACED = new SweepId(Reason.SHORT, "misplaced pins");

  /// Only corrects the modes and sizes of direct requests.
  static final SweepId DIRECT = new SweepId(Reason.RULES, "direct");

  enum Reason {
    JOINED,
    LOST,
    REMOVED,
    /// Any other change of the peers or the policy.
    SHORT,
    /// The pins were stored under other rules.
    RULES,
    /// Work is due by a clock that was ahead.
    CLOCK
  }

  static SweepId parse(String id) {
    int space = id.indexOf(' ');
    return new SweepId(Reason.valueOf(id.substring(0, space)), id.substring(space + 1));
  }

  static SweepId ofPeer(String peer) {
    return new SweepId(Reason.SHORT, peer);
  }

  static SweepId ofDrain(String peer) {
    return new SweepId(Reason.SHORT, DRAIN + peer);
  }

  static SweepId ofOwner(int owner) {
    return new SweepId(Reason.SHORT, OWNER + owner);
  }

  static SweepId ofList() {
    return new SweepId(Reason.SHORT, LISTED + UUID.randomUUID());
  }

  /// Returns whether the sweep's record lists its pins, which form one page.
  boolean isListed() {
    return subject.startsWith(LISTED);
  }

  String stored() {
    return reason + " " + subject;
  }

  /// Returns the peer or the owner's number.
  String target() {
    return subject.substring(subject.indexOf(' ') + 1);
  }

  boolean isDrain() {
    return subject.startsWith(DRAIN);
  }

  /// Returns whether the sweep reads all pins.
  boolean isScan() {
    return switch (reason) {
      case LOST, REMOVED -> false;
      case SHORT -> equals(RETURNED) || equals(ALL) || equals(GRACE_OVER);
      case JOINED, RULES, CLOCK -> true;
    };
  }

  /// Returns whether the sweep is known to have pins to change.
  boolean isUrgent() {
    return switch (reason) {
      case LOST, REMOVED, CLOCK -> true;
      case SHORT -> equals(RETURNED) || isDrain();
      case JOINED, RULES -> false;
    };
  }

  /// Reads the page after the record's cursor.
  PinStore.PinPage read(
      PinStore store, HealthMonitor health, Throttle throttle, SweepRecord record) {
    if (isListed()) {
      List<Cid> cids =
          Stream.of(record.cids.split(" ", -1))
              .filter(cid -> !cid.isEmpty())
              .map(Cid::parse)
              .toList();
      return new PinStore.PinPage(PinBatches.existing(store, cids), null);
    }
    String token = record.cursor.isEmpty() ? null : record.cursor;

    if (subject.startsWith(OWNER)) {
      PinStore.RequestPage page =
          store.requests(RequestQuery.of(Integer.parseInt(target())), PAGE, token);
      List<Cid> cids = page.requests().stream().map(PinRequest::cid).distinct().toList();
      return new PinStore.PinPage(PinBatches.existing(store, cids), page.next());
    }

    Cid after = token == null ? null : Cid.parse(token);
    if (equals(MISPLACED)) {
      if (health.counts().of(PinHealth.MISPLACED) == 0) {
        return new PinStore.PinPage(List.of(), null);
      }
      HealthMonitor.Page page = health.list(PinHealth.MISPLACED, after, PAGE);
      Cid next = page.next();
      return new PinStore.PinPage(
          PinBatches.existing(store, page.cids()), next == null ? null : next.toString());
    }
    return throttle.read((from, max) -> page(store, from, max), after, PAGE);
  }

  private PinStore.PinPage page(PinStore store, @Nullable Cid after, int max) {
    if (!isScan()) {
      return store.placed(target(), PinDigests.allBuckets(), after, max);
    }
    List<Pin> pins = PinBatches.page(store, after, max);
    boolean more = !pins.isEmpty() && !store.page(pins.getLast().cid(), 1).isEmpty();
    return new PinStore.PinPage(
        pins.stream().map(Pin::abridged).toList(), more ? pins.getLast().cid().toString() : null);
  }
}
