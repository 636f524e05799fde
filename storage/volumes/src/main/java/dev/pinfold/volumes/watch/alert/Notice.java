package dev.pinfold.volumes.watch.alert;

/// An alert notification for one channel.
///
/// @param kind the reason for the notification
/// @param alert the alert's current state
/// @param severity the rule's severity
/// @param threshold the rule's threshold
/// @param channel the channel name
public record Notice(Kind kind, Alert alert, Severity severity, double threshold, String channel) {

  /// The reason for a notification.
  public enum Kind {
    /// It has begun.
    FIRING,
    /// It goes on, and nobody has acknowledged it.
    ESCALATED,
    /// It is over.
    RESOLVED
  }
}
