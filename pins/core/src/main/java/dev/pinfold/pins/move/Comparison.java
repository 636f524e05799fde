package dev.pinfold.pins.move;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Compares pins, placements and requests between a store and its follower. Events are not
/// compared, because stores retain different numbers of them.
final class Comparison {

  private final MovablePinStore from;
  private final MovablePinStore to;
  private final Follower follower;

  /// @param follower of `from`, towards `to`
  Comparison(MovablePinStore from, MovablePinStore to, Follower follower) {
    this.from = from;
    this.to = to;
    this.follower = follower;
  }

  /// Pins that differ although all earlier changes were replicated. Pins that change during the
  /// comparison do not count: their change is replicated anyway.
  ///
  /// @param pins as they were read from either store
  List<Cid> differing(List<Pin> pins) {
    Set<Cid> same = same(pins);
    List<Cid> suspects = pins.stream().map(Pin::cid).filter(cid -> !same.contains(cid)).toList();
    if (suspects.isEmpty()) {
      return suspects;
    }
    // Once the follower has caught up, the target has what was read of the source. A pin that came
    // and went meanwhile looks like one that never existed; but then the target's copy has changed.
    List<@Nullable Pin> before = to.pins(suspects);
    List<@Nullable Pin> read = from.pins(suspects);
    follower.catchUp();
    List<@Nullable Pin> after = to.pins(suspects);
    List<@Nullable Pin> now = from.pins(suspects);
    Set<Cid> equal = same(read.stream().filter(Objects::nonNull).toList());
    List<Cid> differing = new ArrayList<>();
    for (int i = 0; i < suspects.size(); i++) {
      Cid cid = suspects.get(i);
      Pin pin = read.get(i);
      boolean isEqual = pin == null ? after.get(i) == null : equal.contains(cid);
      if (!isEqual
          && unchanged(pin, now.get(i))
          && unchanged(before.get(i), after.get(i))
          && unchanged(pin, from.pin(cid))) {
        differing.add(cid);
      }
    }
    return differing;
  }

  private static boolean unchanged(@Nullable Pin before, @Nullable Pin now) {
    if (before == null || now == null) {
      return before == null && now == null;
    }
    return before.version() == now.version();
  }

  /// Pins that both stores have as they were read, with equal images.
  private Set<Cid> same(List<Pin> pins) {
    Set<Cid> same = new HashSet<>();
    PinBatches.forEachImage(
        from,
        pins,
        0,
        ours -> {
          List<Pin> read = ours.stream().map(PinImage::pin).filter(Objects::nonNull).toList();
          Set<PinImage> theirs = Set.copyOf(to.images(read, 0));
          ours.stream().filter(theirs::contains).map(PinImage::cid).forEach(same::add);
        });
    return same;
  }
}
