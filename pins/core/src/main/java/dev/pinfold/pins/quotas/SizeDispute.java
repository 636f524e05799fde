package dev.pinfold.pins.quotas;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command.Acknowledge;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.rules.SizeRules;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The sizes that the peers of one pin have reported, with one vote per peer.
///
/// A pin does not record which peers reported its size. A holder without a recorded report is
/// therefore *presumed* to agree with the stored size, until it measures again.
///
/// Not thread-safe.
final class SizeDispute {

  /// The voter for the stored size while only one peer has a vote. A former holder may have
  /// reported that size.
  private static final String EARLIER = "";

  /// How long an only holder is a suspect after it has lowered the size.
  private static final Duration EARLIER_KEPT = Duration.ofDays(1);

  private static final String MEASURED = "measured";
  private static final String PRESUMED = "presumed";

  /// A stopped or rejected fetch, or an implausible size. It can contradict a size, but never
  /// sets one.
  private static final String AT_LEAST = "at_least";

  private record Vote(String basis, long bytes) {
    boolean isExact() {
      return !basis.equals(AT_LEAST);
    }

    boolean isPresumed() {
      return basis.equals(PRESUMED);
    }

    boolean contradicts(long size) {
      return isExact() ? bytes != size : bytes > size;
    }
  }

  /// The stored form of a dispute. The id is the CID.
  record Stored(PinMode mode, Instant opened, List<PeerVote> votes) {}

  private record PeerVote(String peer, @JsonUnwrapped Vote vote) {}

  static final RecordTable<Stored> TABLE = RecordTable.of(RecordKind.SIZE_DISPUTES, Stored.class);

  private final Pin pin;
  private final Instant now;
  private final Instant opened;
  private final SortedMap<String, Vote> votes = new TreeMap<>();

  /// Reads a stored dispute, and updates it with the pin's current peers and a new report.
  SizeDispute(@Nullable Stored stored, Pin pin, @Nullable Acknowledge report, Instant now) {
    this.pin = pin;
    this.now = now;
    if (stored != null && stored.mode() == pin.mode()) {
      opened = stored.opened();
      stored.votes().forEach(each -> votes.put(each.peer(), each.vote()));
    } else {
      opened = now;
    }
    if (report != null) {
      String basis =
          SizeRules.isMeasurement(report) && holders().anyMatch(report.peer()::equals)
              ? MEASURED
              : AT_LEAST;
      votes.put(report.peer(), new Vote(basis, report.size()));
    }
    updateVoters();
  }

  private void updateVoters() {
    Vote earlier = votes.remove(EARLIER);
    votes.keySet().removeIf(peer -> !isAssigned(pin.placements().get(peer)));
    if (pin.size() == 0) {
      votes.values().removeIf(Vote::isPresumed);
      return;
    }
    Vote presumed = new Vote(PRESUMED, pin.size());
    holders().forEach(peer -> votes.putIfAbsent(peer, presumed));
    if (votes.values().stream().filter(Vote::isExact).count() == 1) {
      votes.put(EARLIER, earlier == null || isOlderThan(EARLIER_KEPT) ? presumed : earlier);
    }
  }

  static boolean isAssigned(@Nullable Placement placement) {
    return placement != null && placement.status().intent() == PinIntent.HELD;
  }

  Stream<String> holders() {
    return pin.placements().entrySet().stream()
        .filter(entry -> entry.getValue().status() == PlacementStatus.PINNED)
        .map(Map.Entry::getKey);
  }

  boolean isOlderThan(Duration age) {
    return Duration.between(opened, now).abs().compareTo(age) > 0;
  }

  /// Returns the lower median of the votes. One peer can never raise it, and cannot lower it
  /// against two others. Without a vote, returns the stored size.
  long agreedSize() {
    List<Long> sizes =
        votes.values().stream().filter(Vote::isExact).map(Vote::bytes).sorted().toList();
    return sizes.isEmpty() ? pin.size() : sizes.get((sizes.size() - 1) / 2);
  }

  /// Returns the largest size that a peer other than `peer` has reported, or 0.
  long largestExcept(String peer) {
    return votes.entrySet().stream()
        .filter(vote -> !vote.getKey().equals(peer))
        .mapToLong(vote -> vote.getValue().bytes())
        .max()
        .orElse(0);
  }

  /// Returns the peers that contradict the majority, or all voters if there is no majority.
  Set<String> suspects() {
    long size = agreedSize();
    Set<String> suspects = new HashSet<>();
    votes.forEach(
        (peer, vote) -> {
          if (pin.size() == 0 ? vote.bytes() > SizeRules.BYTES_MAX : vote.contradicts(size)) {
            suspects.add(peer);
          }
        });
    Set<String> voters = new HashSet<>(votes.keySet());
    voters.remove(EARLIER);
    return suspects.contains(EARLIER) || 2 * suspects.size() >= voters.size() ? voters : suspects;
  }

  /// Returns whether a peer's own measurement is recorded.
  boolean hasMeasured(String peer) {
    Vote vote = votes.get(peer);
    return vote != null && vote.basis().equals(MEASURED);
  }

  /// Returns the peers whose measurement could resolve the dispute, which includes the suspects.
  Set<String> toMeasure() {
    Set<String> suspects = suspects();
    return holders()
        .filter(peer -> !hasMeasured(peer) || suspects.contains(peer))
        .collect(Collectors.toSet());
  }

  /// Returns whether the record is no longer needed.
  boolean isResolved() {
    return pin.size() > 0
        ? votes.values().stream().noneMatch(vote -> vote.contradicts(pin.size()))
        : holders().findAny().isEmpty()
            && pin.placements().values().stream().allMatch(placement -> placement.due() == null);
  }

  Stored toStored() {
    return new Stored(
        pin.mode(),
        opened,
        votes.entrySet().stream()
            .map(each -> new PeerVote(each.getKey(), each.getValue()))
            .toList());
  }
}
