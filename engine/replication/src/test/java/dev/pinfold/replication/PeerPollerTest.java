package dev.pinfold.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PeerPollerTest {

  @Test
  void poll_memberBeforeVersion1_countsAsUnreachableWithTheUpgradeStep() {
    int number = Ports.free();
    String address = "127.0.0.1:" + number;
    byte[] withoutMetadata = "{\"name\":\"old\",\"format\":4,\"warning\":\"\"}".getBytes(UTF_8);
    try (ClusterPort port =
            new ClusterPort(
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), number), null);
        Dialer dialer = new Dialer("test", "member", null);
        PeerPoller poller =
            new PeerPoller(
                dialer,
                Duration.ofMillis(50),
                to -> dialer.open(to, Topic.REPORT, ""),
                () -> Set.of(address),
                _ -> {},
                () -> false)) {
      Runnable _ =
          port.links().add(List.of("member"), () -> "", (_, link) -> link.send(withoutMetadata));
      port.start();
      poller.start();
      Poll.every(50, Duration.ofMinutes(2))
          .until(
              () -> poller.failure(address),
              () -> poller.failure(address).contains("upgrade all members to 1.0.0 first"));
      assertNull(poller.of(address));
    }
  }
}
