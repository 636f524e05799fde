package dev.pinfold.contentbackup.archive;

import dev.pinfold.model.ClassLabel;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.RequestRef;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The one rule for the content that the backup adds, keeps and repairs.
///
/// @param excludedClasses the storage classes whose requests do not count
public record Coverage(Set<String> excludedClasses) {

  /// Returns the widest mode of the requests that count, or null if the pin has none.
  public @Nullable PinMode mode(Pin pin) {

    PinMode widest = null;
    for (RequestRef request : pin.requests().kinds()) {
      ClassLabel label = request.label();
      if (request.isActive()
          && widest != PinMode.RECURSIVE
          && (label == null || !excludedClasses.contains(label.name()))) {
        widest = request.mode();
      }
    }
    return widest;
  }
}
