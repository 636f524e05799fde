package dev.pinfold.http.pinning;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multiaddr;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.service.Wish;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Where clients are told to connect to.
final class DelegatesTest {

  private static final String ID = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";

  @TempDir Path directory;

  private static List<String> delegates(TestPinning pinning) {
    String id = pinning.addNamed("n");
    return pinning.get("/pins/" + id).expect(200).json().required("delegates").asTexts();
  }

  @Test
  void withoutPeersThereIsAnAddressOfNobody() {
    assertTrue(Multiaddr.parse(Delegates.NOBODY).hasPeerId());
    assertEquals(Delegates.NOBODY, Multiaddr.parse(Delegates.NOBODY).toString());
    try (TestPinning pinning = new TestPinning(directory, List.of())) {
      assertEquals(List.of(Delegates.NOBODY), delegates(pinning));
    }
  }

  @Test
  void addressesAreThoseAtWhichOthersReachThePeers() {
    try (TestPinning pinning = new TestPinning(directory, List.of())) {
      pinning.live(
          "agent-2",
          ID,
          List.of(
              "/ip4/127.0.0.1/tcp/4001",
              "/ip4/192.168.1.7/tcp/4001",
              "/ip4/203.0.113.9/tcp/4001",
              "/ip4/203.0.113.9/udp/4001/quic-v1/p2p/" + ID,
              "/newer/than/this"));
      pinning.live("agent-4", "no-id", List.of("/ip4/192.0.2.4/tcp/4001"));
      pinning.live("agent-3", ID, List.of("/ip4/127.0.0.1/tcp/4001/p2p/" + ID));
      pinning.live("agent-1", ID, List.of("/ip6/::1/tcp/4001", "/ip4/10.0.0.5/tcp/4001"));
      assertEquals(
          List.of(
              "/ip4/203.0.113.9/tcp/4001/p2p/" + ID,
              "/p2p/" + ID,
              "/ip4/203.0.113.9/udp/4001/quic-v1/p2p/" + ID,
              "/ip4/10.0.0.5/tcp/4001/p2p/" + ID),
          delegates(pinning));
      pinning.clock.advance(Duration.ofMinutes(1));
      assertEquals(List.of(Delegates.NOBODY), delegates(pinning));
    }
  }

  @Test
  void onlyPeersThatAreToHoldThePinAreTold() {
    try (TestPinning pinning = new TestPinning(directory, List.of())) {
      for (int i = 1; i <= 3; i++) {
        String daemon = i == 2 ? ID : ID.substring(0, ID.length() - 1) + i;
        pinning.live("agent-" + i, daemon, List.of("/ip4/192.0.2." + i + "/tcp/4001"));
      }
      Cid cid = TestPinning.cid("on one peer");
      PinSpec one =
          new PinSpec.Builder().replication(1, 1).userAllocations(List.of("agent-2")).build();
      Outcome.Done made = pinning.service.want(pinning.alice(), Wish.of(cid, one, false));
      String expected = "/ip4/192.0.2.2/tcp/4001/p2p/" + ID;
      String id = Objects.requireNonNull(made.request()).id().toString();
      JsonObject single = pinning.get("/pins/" + id).expect(200).json();
      assertEquals(List.of(expected), single.required("delegates").asTexts());
      JsonValue listed =
          pinning.get("/pins?status=queued").json().required("results").asElements().getFirst();
      assertEquals(List.of(expected), listed.asObject().required("delegates").asTexts());
    }
  }

  @Test
  void thereAreAtMostTwentyAndOneOfEachPeerFirst() {
    try (TestPinning pinning = new TestPinning(directory, List.of())) {
      for (int i = 10; i < 40; i++) {
        pinning.live(
            "agent-" + i,
            ID,
            List.of("/ip4/192.0.2." + i + "/tcp/4001", "/ip4/198.51.100." + i + "/tcp/4001"));
      }
      assertEquals(
          IntStream.range(10, 30)
              .mapToObj(i -> "/ip4/192.0.2." + i + "/tcp/4001/p2p/" + ID)
              .toList(),
          delegates(pinning));
    }
  }

  @Test
  void addressesThatClientsWouldRefuseAreRefusedAtTheStart() {
    try (TestPinning pinning = new TestPinning(directory)) {
      assertThrows(
          IllegalArgumentException.class,
          () -> new Delegates(List.of("/ip4/192.0.2.1/tcp/1"), pinning.peers, pinning.clock));
      assertThrows(
          ProblemException.class,
          () -> new Delegates(List.of("192.0.2.1"), pinning.peers, pinning.clock));
      List<String> tooMany =
          IntStream.range(0, 21).mapToObj(i -> "/ip4/192.0.2." + i + "/p2p/" + ID).toList();
      assertThrows(
          IllegalArgumentException.class,
          () -> new Delegates(tooMany, pinning.peers, pinning.clock));
    }
  }
}
