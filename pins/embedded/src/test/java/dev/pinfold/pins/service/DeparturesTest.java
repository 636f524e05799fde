package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.RequestQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests owner removal, including pins that the owner shares with others.
class DeparturesTest {

  /// More than a step has.
  private static final int PINS = 2_300;

  @TempDir Path directory;
  private Stage stage;
  private Departures departures;
  private Owner alice;
  private Owner bob;

  @BeforeEach
  void open() {
    stage = new Stage(directory);
    stage.peers.heartbeat(Stage.peer("p1", 1_000), "s");
    departures = departures();
    alice = stage.owners.create("alice", Quota.UNLIMITED);
    bob = stage.owners.create("bob", new Quota(5_000, 0));
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private Departures departures() {
    return stage.servicesOn(stage.store, stage.registry).departures();
  }

  private void want(Owner owner, int from, int to) {
    List<Wish> wishes = new ArrayList<>();
    for (int i = from; i < to; i++) {
      wishes.add(Wish.of(Stage.cid(i), Stage.named(owner.name() + i), true));
    }
    stage.service.want(owner, wishes).forEach(Outcome::orThrow);
  }

  private static String code(Executable call) {
    return assertThrows(ProblemException.class, call).problem().code();
  }

  private long requests(Owner owner) {
    return stage.store.requestCounts(owner.number()).values().stream()
        .mapToLong(Long::longValue)
        .sum();
  }

  /// Works until nothing is left to do but to wait.
  private int steps() {
    int steps = 0;
    while (departures.step()) {
      steps++;
    }
    return steps;
  }

  private void end() {
    steps();
    stage.clock.advance(Duration.ofMinutes(1));
    stage.peers.heartbeat(Stage.peer("p1", 1_000), "s");
    steps();
  }

  @Test
  void anOwnerGoesWithAllThatIsItsOwn() {
    want(alice, 0, PINS);
    want(bob, 0, 10);
    String token = stage.owners.tokens().issue("alice", "", null, null).text();
    assertEquals("owner_has_pins", code(() -> departures.remove("alice", false)));
    assertNotNull(stage.owners.tokens().authenticate(token));
    assertEquals(PINS, departures.remove("alice", true).requests());
    assertNull(stage.owners.tokens().authenticate(token));
    assertEquals("owner_leaving", code(() -> want(stage.owners.require("alice"), PINS, PINS + 1)));
    assertEquals("owner_leaving", code(() -> stage.owners.tokens().issue("alice", "", null, null)));

    assertEquals(true, departures.step());
    long left = requests(alice);
    assertEquals(PINS - 1_000, left, "a step has a bound");
    stage = stage.reopen();
    departures = departures();
    assertEquals(PINS, Objects.requireNonNull(departures.find("alice")).requests());
    steps();
    assertEquals(0, requests(alice));
    assertNotNull(stage.owners.find("alice"), "other servers may act for it yet");
    end();
    assertNull(stage.owners.find("alice"));
    assertNull(departures.find("alice"));
    assertEquals(List.of(), stage.owners.tokens().of("alice"));
    assertEquals(10, requests(bob));
    Pin shared = Objects.requireNonNull(stage.store.pin(Stage.cid(0)));
    assertFalse(shared.isReleased());
    assertEquals("bob0", shared.spec().name());

    Owner again = stage.owners.create("alice", Quota.UNLIMITED);
    assertEquals(0, requests(again));
  }

  @Test
  void anOwnerThatHasNothingGoesByItself() {
    departures.remove("alice", false);
    end();
    assertNull(stage.owners.find("alice"));
  }

  @Test
  void whatIsHandedOverCountsForTheOtherAndStaysWhereItIs() {
    want(alice, 0, PINS);
    want(bob, 0, 10);
    Pin before = Objects.requireNonNull(stage.store.pin(Stage.cid(20)));
    departures.handOver("alice", "bob");
    assertEquals("owner_receives", code(() -> departures.remove("bob", true)));
    end();
    assertNull(stage.owners.find("alice"));
    assertEquals(PINS + 10, requests(bob));
    assertEquals(0, requests(alice));
    Pin after = Objects.requireNonNull(stage.store.pin(Stage.cid(20)));
    assertEquals(before.placements(), after.placements());
    PinRequest handed =
        stage
            .store
            .requests(RequestQuery.of(bob.number()).withCids(List.of(Stage.cid(20))), 10, null)
            .requests()
            .getFirst();
    assertEquals("alice20", handed.spec().name());
    assertEquals(PinStatus.QUEUED, handed.status());
    // The quota holds from then on.
    want(bob, 10_000, 10_000 + 5_000 - PINS - 10);
    assertEquals("quota_exceeded", code(() -> want(bob, 20_000, 20_001)));
    departures.remove("bob", true);
    end();
    assertNull(stage.owners.find("bob"));
  }

  @Test
  void nobodyIsGivenWhatWouldBeTooMuch() {
    want(alice, 0, 20);
    stage.owners.change("bob", new Quota(19, 0), false);
    assertEquals("quota_exceeded", code(() -> departures.handOver("alice", "bob")));
    assertEquals("invalid_owner", code(() -> departures.handOver("alice", "alice")));
    assertEquals("owner_not_found", code(() -> departures.handOver("alice", "carol")));
    departures.remove("bob", true);
    stage.owners.change("bob", Quota.UNLIMITED, false);
    assertEquals("owner_leaving", code(() -> departures.handOver("alice", "bob")));
    want(alice, 20, 21);
  }

  @Test
  void oneThatIsHandedOverCanStillBeRemovedWithTheRest() {
    want(alice, 0, PINS);
    departures.handOver("alice", "bob");
    departures.step();
    departures.remove("alice", true);
    end();
    assertNull(stage.owners.find("alice"));
    assertEquals(1_000, requests(bob));
  }
}
