package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Api;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.listen.Listener;
import dev.pinfold.node.role.Leader;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.AuditLog;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Wish;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeTest {

  private static final Cid CID =
      Cid.parse("bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy");

  @TempDir Path directory;

  private final List<String> seen = new ArrayList<>();

  private NodeConfig config(Map<String, String> more) {
    return NodeConfig.read(null, more, Map.of("data", directory.resolve("data").toString()));
  }

  private NodeConfig config() {
    return config(Map.of());
  }

  /// Notes what it is told.
  private class NotingListener implements Listener {

    private final String name;
    private final Leader leader;

    NotingListener(String name, Leader leader) {
      this.name = name;
      this.leader = leader;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public @Nullable Api api() {
      return null;
    }

    @Override
    public void start() {
      seen.add("start " + name + ", ready " + leader.readiness().reasons().isEmpty());
      if (name.equals("broken")) {
        throw new ProblemException(
            Problem.of(Problem.Kind.BUSY, "address_in_use", "the address is in use"));
      }
    }

    @Override
    public InetSocketAddress address() {
      return InetSocketAddress.createUnresolved(name, 1);
    }

    @Override
    public void close() {
      // The parts can be used until the last listener has closed.
      seen.add(
          "close "
              + name
              + ", "
              + leader.readiness().reasons()
              + ", pins "
              + leader.services().store().pinCount());
    }
  }

  private Function<Leader, List<Listener>> named(String... names) {
    return leader -> {
      List<Listener> listeners = new ArrayList<>();
      for (String name : names) {
        listeners.add(new NotingListener(name, leader));
      }
      return listeners;
    };
  }

  private static Peer peer(String id) {
    return new Peer(
        id, id, id, List.of(), "", 1_000, 10, Map.of(), "1", Instant.EPOCH, Instant.EPOCH);
  }

  private List<String> changedSettings(Map<String, String> environment) {
    try (TestNode node = TestNode.start(config(environment))) {
      return node
          .leader()
          .services()
          .audit()
          .list(new AuditLog.Query(null, null, null, List.of("settings_changed"), null), 10, null)
          .events()
          .stream()
          .map(AuditEvent::details)
          .toList();
    }
  }

  @Test
  void tellsWhatIsSetOtherwiseThanAtTheLastStart() {
    Map<String, String> secret = Map.of("PINFOLD_CLUSTER_CREDENTIALS", "{alice: rosebud}");
    assertEquals(List.of(), changedSettings(Map.of("PINFOLD_LIMITS_CONNECTIONS", "20")));
    assertEquals(List.of(), changedSettings(Map.of("PINFOLD_LIMITS_CONNECTIONS", "20")));
    assertEquals(
        List.of("cluster.credentials default to {alice=***}, limits.connections 20 to default"),
        changedSettings(secret));
    assertEquals(1, changedSettings(secret).size());
  }

  @Test
  void keepsPinsFromOneStartToTheNext() throws Exception {
    try (TestNode node = TestNode.start(config())) {
      Leader leader = node.leader();
      leader.services().work().heartbeat(peer("p1"), "s1");
      Owner owner = leader.services().owners().require("cluster");
      leader.services().pins().want(owner, Wish.of(CID, PinSpec.DEFAULT, true));
      assertEquals(1, leader.services().work().work("p1", 10, Duration.ZERO).size());
    }
    try (TestNode node = TestNode.start(config())) {
      assertNotNull(node.leader().services().store().pin(CID));
      assertNotNull(node.leader().services().peers().find("p1"));
    }
  }

  @Test
  void makesTheOwnersThatTheConfigurationNames() {
    try (TestNode node = TestNode.start(config())) {
      assertNotNull(node.leader().services().owners().find("cluster"));
    }
    NodeConfig closed = config(Map.of("PINFOLD_CLUSTER_CREDENTIALS", "{ada: x, bob: y}"));
    try (TestNode node = TestNode.start(closed)) {
      assertNotNull(node.leader().services().owners().find("ada"));
      assertNotNull(node.leader().services().owners().find("bob"));
      assertNull(node.leader().services().owners().find("eve"));
    }
  }

  @Test
  void opensFromBelowAndClosesFromAbove() {
    TestNode node = TestNode.start(config(), named("one", "two"));
    assertTrue(node.leader().readiness().reasons().isEmpty());
    node.close();
    node.close();
    assertFalse(node.leader().readiness().reasons().isEmpty());
    assertEquals(
        List.of(
            "start one, ready false",
            "start two, ready false",
            "close two, {node=shutting down}, pins 0",
            "close one, {node=shutting down}, pins 0"),
        seen);
  }

  @Test
  void closesWhatItOpenedIfAListenerCannotStart() {
    ProblemException e =
        assertThrows(
            ProblemException.class, () -> TestNode.start(config(), named("one", "broken", "two")));
    assertEquals("address_in_use", e.problem().code());
    assertEquals(
        List.of(
            "start one, ready false",
            "start broken, ready false",
            "close broken, {node=starting}, pins 0",
            "close one, {node=starting}, pins 0"),
        seen);
    TestNode.start(config()).close();
  }

  @Test
  void closesTheRestIfAListenerDoesNotClose() {
    Function<Leader, List<Listener>> listeners =
        leader ->
            List.of(
                new NotingListener("stuck", leader) {
                  @Override
                  public void close() {
                    throw new IllegalStateException("stuck");
                  }
                });
    TestNode node = TestNode.start(config(), listeners);
    assertEquals("stuck", assertThrows(IllegalStateException.class, node::close).getMessage());
    TestNode.start(config()).close();
  }

  @Test
  void refusesADirectoryThatIsInUse() {
    try (TestNode _ = TestNode.start(config())) {
      ProblemException e =
          assertThrows(ProblemException.class, () -> TestNode.start(config()).close());
      assertEquals("directory_in_use", e.problem().code());
    }
  }
}
