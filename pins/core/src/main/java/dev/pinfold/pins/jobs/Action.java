package dev.pinfold.pins.jobs;

import java.util.Locale;

/// What a job does to each of its pins. The names are stored.
public enum Action {
  /// Makes the owner's keyed request; one that is there stays as it is.
  ADD,
  CHANGE,
  RETRY,
  REMOVE;

  /// Its name on the wire.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
