package dev.pinfold.pins.jobs;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/// The action that a job applies to each pin. The constant names are part of the stored format.
public enum Action {
  /// Makes the owner's keyed request; one that is there stays as it is.
  ADD,
  CHANGE,
  RETRY,
  REMOVE;

  /// Returns the name in stored records.
  @JsonValue
  String stored() {
    return name();
  }

  /// Its name on the wire.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
