package dev.pinfold.pins.move;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Replicates changes from one store to another that has no other writer. Only one thread may
/// replicate at a time; any thread may read the position.
final class Follower {

  private final MovablePinStore from;
  private final MovablePinStore to;
  private final ChangedPins changed;

  /// @param number of the last replicated change
  Follower(MovablePinStore from, MovablePinStore to, long number) {
    this.from = from;
    this.to = to;
    this.changed = new ChangedPins(from, number);
  }

  /// Number of the last replicated change.
  long number() {
    return changed.number();
  }

  /// True if there is nothing to replicate now.
  boolean isAtEnd() {
    return changed.isAtEnd();
  }

  /// Replicates some changes.
  ///
  /// @return the number of changed pins
  /// @throws ProblemException `changes_gone` if it has fallen behind too far
  int step() {
    return changed.step(this::bring);
  }

  /// Replicates all changes that were made before this call; later ones may remain.
  ///
  /// @throws ProblemException `changes_gone`, `feed_stands_still`
  void catchUp() {
    changed.catchUp(this::bring);
  }

  /// Copies pins as they are now.
  void bring(List<Cid> cids) {
    PinBatches.forEach(from, cids, this::install);
  }

  private void install(List<Cid> cids, List<@Nullable Pin> now) {
    // A pin that is changing comes again with its next change.
    PinBatches.forEachImage(
        from, now.stream().filter(Objects::nonNull).toList(), PinImage.EVENTS_MAX, to::install);
    List<PinImage> images = new ArrayList<>();
    List<Cid> gone = new ArrayList<>();
    for (int i = 0; i < cids.size(); i++) {
      if (now.get(i) == null) {
        gone.add(cids.get(i));
      }
    }
    for (Pin old : PinBatches.abridged(to, gone)) {
      if (old != null) {
        // Greater than the version that went, and less than that of a pin that comes back: its
        // removal and its return were a change each.
        images.add(
            PinImage.gone(
                old.cid(), from.events(old.cid(), PinImage.EVENTS_MAX), old.version() + 1));
      }
    }
    to.install(images);
  }
}
