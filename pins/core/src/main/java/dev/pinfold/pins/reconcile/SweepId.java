package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.health.PinHealth;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// The id of a sweep's record, which determines the pins that it visits.
///
/// A subject that is not a peer contains a space, which no peer id does.
record SweepId(Reason reason, String subject) {

  private static final String DRAIN = "drain ";

  private static final String OWNER = "owner ";
  private static final String LISTED = "listed ";

  /// Peers that some pin needed are available again.
  static final SweepId RETURNED = new SweepId(Reason.SHORT, "");

  static final SweepId ALL = new SweepId(Reason.SHORT, "all pins");
  static final SweepId GRACE_OVER = new SweepId(Reason.SHORT, "grace period");

  /// The pins that the health counts list as misplaced.
  static final SweepId MISPLACED = new SweepId(Reason.SHORT, "misplaced pins");

  /// Only corrects the modes and sizes of direct requests.
  static final SweepId DIRECT = new SweepId(Reason.RULES, "direct");

  /// The sweep that derives the status of each request in a store of release 1.0.0.
  static final SweepId STATUSES = new SweepId(Reason.RULES, "statuses");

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

  /// Returns whether the pins of one range can be listed without reading the others.
  boolean isDivisible() {
    return !isListed() && !subject.startsWith(OWNER);
  }

  /// Returns whether the sweep is known to have pins to change.
  boolean isUrgent() {
    return switch (reason) {
      case LOST, REMOVED, CLOCK -> true;
      case SHORT -> equals(RETURNED) || isDrain();
      case JOINED, RULES -> false;
    };
  }

  /// Returns the selector: a list, an owner, a peer or all pins.
  ///
  /// @param cids see [SweepRecord#cids]
  Listing<Pin> listing(ReconcilerContext context, KeyRange range, String cids) {
    PinStore store = context.store();
    Listing<Cid> listed;
    if (isListed()) {
      List<Cid> all =
          Stream.of(cids.split(" ", -1)).filter(cid -> !cid.isEmpty()).map(Cid::parse).toList();
      listed = (_, _) -> new Listing.Page<>(all, null);
    } else if (equals(MISPLACED)) {
      listed = context.health().listing(PinHealth.MISPLACED, range);
    } else if (subject.startsWith(OWNER)) {
      listed =
          Listing.requests(store, RequestQuery.of(Integer.parseInt(target())))
              .map(requests -> requests.stream().map(PinRequest::cid).distinct().toList());
    } else if (isScan()) {
      return Listing.pins(store, range).map(pins -> pins.stream().map(Pin::abridged).toList());
    } else {
      return Listing.placed(store, range, target());
    }
    return listed.map(page -> PinBatches.existing(store, page));
  }
}
