package dev.pinfold.replication;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RedialTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final byte[] FRAME = {1};

  private final InetSocketAddress address =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), Ports.free());
  private final ClusterPort port = new ClusterPort(address, null);
  private final Network network = new Network();
  private final Dialer dialer = new Dialer("test", "echo", null);

  @AfterEach
  void stop() throws IOException {
    dialer.close();
    network.close();
    port.close();
  }

  @Test
  void redial_timeoutOnRecentlyActiveConnection_keepsConnection() throws IOException {
    listen();
    String relay = network.relay("m1", address);
    echo(relay);
    try (Link link = dialer.open(relay, Topic.REPORT, "")) {
      assertThrows(ProblemException.class, () -> link.receive(Duration.ofMillis(1)));
    }

    dialer.redial(relay, LONG);

    echo(relay);
    assertEquals(1, network.connections());
  }

  @Test
  void redial_silentConnection_replacesConnection() throws IOException {
    listen();
    String relay = network.relay("m1", address);
    echo(relay);

    dialer.redial(relay, Duration.ZERO);

    echo(relay);
    assertEquals(2, network.connections());
  }

  @Test
  void redial_refusedConnection_connectsWithoutBackoff() {
    String direct = "127.0.0.1:" + address.getPort();
    assertThrows(ProblemException.class, () -> echo(direct));
    listen();

    dialer.redial(direct, LONG);

    echo(direct);
  }

  private void listen() {
    Runnable _ =
        port.links().add(List.of("echo"), () -> "", (_, link) -> link.send(link.receive(LONG)));
    port.start();
  }

  private void echo(String target) {
    try (Link link = dialer.open(target, Topic.REPORT, "")) {
      link.send(FRAME);
      assertArrayEquals(FRAME, link.receive(LONG));
    }
  }
}
