package dev.pinfold.content.kubo;

import java.time.Duration;

/// Timeouts for calls to an IPFS daemon.
///
/// @param connect for establishing a connection
/// @param quick for the lightweight calls `id`, `version` and `swarm/connect`
/// @param pinStall the idle timeout of `pin/add` and `pin/update`; progress resets it
/// @param pin the total timeout of `pin/add`. It is sent to the daemon, so that the daemon cancels
///     abandoned calls.
/// @param unpin for `pin/rm`
/// @param collect the total timeout of `repo/gc`, which sends nothing until it has marked all
///     pinned blocks
/// @param call for all other calls; an idle timeout for streams and uploads
public record KuboTimeouts(
    Duration connect,
    Duration quick,
    Duration pinStall,
    Duration pin,
    Duration unpin,
    Duration collect,
    Duration call) {

  /// IPFS Cluster's timeouts, except for unpins. It allows those three hours, which only obsolete
  /// Kubo versions needed for reference counting.
  public static final KuboTimeouts DEFAULT =
      new KuboTimeouts(
          Duration.ofSeconds(5),
          Duration.ofSeconds(30),
          Duration.ofMinutes(2),
          Duration.ofHours(24),
          Duration.ofMinutes(10),
          Duration.ofHours(24),
          Duration.ofMinutes(5));

  /// Returns a copy with a different `pinStall` timeout.
  public KuboTimeouts withPinStall(Duration stall) {
    return new KuboTimeouts(connect, quick, stall, pin, unpin, collect, call);
  }

  /// Returns a copy with a different `call` timeout.
  public KuboTimeouts withCall(Duration other) {
    return new KuboTimeouts(connect, quick, pinStall, pin, unpin, collect, other);
  }
}
