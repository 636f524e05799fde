package dev.pinfold.acceptance.released;

import dev.pinfold.acceptance.fixtures.Await;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Optional;

/// The ports of frozen members and shard nodes, which store their addresses. They are below those
/// of [dev.pinfold.systems.Ports].
final class FixedPorts {

  /// The first of 100 ports.
  static final int FIRST = 9_700;

  private FixedPorts() {}

  /// Waits until no other test uses the ports. Closing the socket releases them.
  static DatagramSocket claim() throws Exception {
    return Await.until("the fixed ports are free", FixedPorts::tryClaim, Optional::isPresent)
        .orElseThrow();
  }

  private static Optional<DatagramSocket> tryClaim() throws Exception {
    try {
      return Optional.of(new DatagramSocket(FIRST, InetAddress.getLoopbackAddress()));
    } catch (BindException _) {
      return Optional.empty();
    }
  }
}
