package dev.pinfold.node.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.http.admin.Alert;
import dev.pinfold.node.config.NetworkConfig.Role;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.network.NetworkProbe.Sample;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Uses the default expectations.
class NetworkAlertsTest {
  private static final Sample FAR = new Sample("b:1", Duration.ofMillis(350), "");
  private static final Sample SLOW = new Sample("b:1", Duration.ofMillis(501), "");
  private static final Sample DOWN = new Sample("b:1", null, "connection refused");

  private final NetworkAlerts alerts =
      new NetworkAlerts(NodeConfig.read(null, Map.of(), Map.of()).network());

  private List<String> after(int minute, Role role, Sample sample) {
    alerts.update("b", Map.of(role, sample), Duration.ofMinutes(minute).toNanos());
    return alerts.firing().stream().map(Alert::name).toList();
  }

  @Test
  void latency_highForFiveMinutesWithoutInterruption_firesUntilItRecovers() {
    assertEquals(List.of(), after(0, Role.REPLICATION, SLOW));
    assertEquals(List.of(), after(4, Role.REPLICATION, FAR));
    assertEquals(List.of(), after(5, Role.REPLICATION, SLOW));
    assertEquals(List.of(), after(9, Role.REPLICATION, SLOW));
    assertEquals(List.of("latency"), after(10, Role.REPLICATION, SLOW));
    assertEquals(List.of(), after(11, Role.REPLICATION, FAR));
  }

  @Test
  void node_isDown_firesNothing() {
    assertEquals(List.of(), after(0, Role.REPLICATION, DOWN));
    assertEquals(List.of(), after(10, Role.REPLICATION, DOWN));
  }

  @Test
  void clusterAddress_isUnreachable_firesUntilTheNodeIsRemoved() {
    assertEquals(List.of(), after(0, Role.CLUSTER, DOWN));
    assertEquals(List.of("unreachable"), after(5, Role.CLUSTER, DOWN));
    alerts.retain(Set.of("a"));
    assertEquals(List.of(), alerts.firing());
  }
}
