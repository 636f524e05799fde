package dev.pinfold.pins.hosts;

import java.time.Instant;
import java.util.Map;

/// The fields of a peer's last heartbeat on which confirmation and allocation depend.
public interface PeerView {
  String id();

  /// Returns the daemon's ID, or an empty string if the agent has not reached it.
  String ipfsId();

  /// Returns why the daemon is down, or an empty string.
  String error();

  /// Returns the space available for more content, or -1 if it is unknown.
  long freeBytes();

  Map<String, String> tags();

  /// Returns the time of the heartbeat.
  Instant seen();
}
