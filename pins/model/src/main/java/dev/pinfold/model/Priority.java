package dev.pinfold.model;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The scheduling priority of a pin, from most to least urgent.
public enum Priority {
  CRITICAL,
  HIGH,
  NORMAL,
  LOW;

  /// Its name on the wire.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The priority of that name on the wire.
  public static Optional<Priority> of(String word) {
    return Arrays.stream(values()).filter(priority -> priority.word().equals(word)).findFirst();
  }
}
