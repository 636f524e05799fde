package dev.pinfold.pins.background;

/// A kind of background work that is divided by range. If the holder of a range does not offer a
/// duty, for example because it lacks the configuration, a server that does takes its place.
public enum Duty {
  /// The work that every server can do.
  HOUSEKEEPING,
  HEALTH,
  WEBHOOKS,
  CONTENT_BACKUP,
  CHANGE_ARCHIVE
}
