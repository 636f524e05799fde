package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Serving;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The deprecated members of the library still behave as they did when they were released.
@SuppressWarnings("deprecation") // They are the subject of this test.
class DeprecatedApiTest {

  @TempDir Path directory;

  @Test
  void ownersIssueAuthenticateAndRevokeTokens() {
    try (Stage stage = new Stage(directory)) {
      Owners owners = stage.owners;
      Owner alice = owners.ensure("alice");
      Owners.NewToken issued = owners.issue("alice", "laptop", null);
      assertEquals(alice, owners.authenticate(issued.text()));
      assertEquals(alice, owners.authenticateHash(issued.token().hash()));

      assertNull(owners.authenticate("chosen"));
      Token chosen = owners.register("chosen", "alice", "file", null);
      assertEquals(new Token(chosen.hash(), "alice", "file", Stage.START, null), chosen);
      assertEquals(alice, owners.authenticate("chosen"));

      assertNull(owners.authenticate(owners.tokens().issueForServer("ops", "admin", null).text()));
      assertEquals(Set.of(issued.token(), chosen), Set.copyOf(owners.tokens(null)));
      assertEquals(chosen, owners.revoke(chosen.id()));
      assertNull(owners.authenticate("chosen"));
      assertEquals(List.of(issued.token()), owners.tokens("alice"));
      assertNull(owners.authenticate(owners.tokens().issue("alice", "", "read", null).text()));
    }
  }

  @Test
  void bothFormsOfAllocatorServeBothKindsOfCaller() {
    Allocator older =
        new Allocator() {
          @Override
          public List<String> allocate(
              List<String> current, int min, int max, List<String> preferred) {
            if (preferred.size() < min) {
              throw new ProblemException(
                  Problem.of(Problem.Kind.UNAVAILABLE, "not_enough_peers", "too few"));
            }
            return preferred;
          }

          @Override
          public List<String> everyone() {
            return List.of();
          }
        };
    var demand = new Allocator.Demand(List.of("a"), Set.of(), Set.of(), 1, 2, List.of(), true);
    assertEquals(List.of("b"), older.allocate(demand.preferring(List.of("b"))));
    assertThrows(ProblemException.class, () -> older.allocate(demand));
    assertEquals(List.of("a"), older.allocate(demand.lenient()));

    Allocator newer = Allocator.fixed(List.of("b"), () -> List.of("a", "b"));
    assertEquals(List.of("b", "a"), newer.allocate(List.of("a"), 2, 2, List.of()));
    assertEquals(List.of("a", "b"), newer.everyone());
  }

  @Test
  void pinsMigrateThroughPlainPinStores() {
    try (Stage from = new Stage(directory.resolve("from"));
        Stage to = new Stage(directory.resolve("to"))) {
      assertTrue(from.peers.tell(Stage.peer("a", 100), "session"));
      assertFalse(from.peers.tell(Stage.peer("a", 100), "session"));
      from.want(from.owners.ensure("alice"), Stage.cid(1), PinSpec.DEFAULT);
      PeerWork work =
          new PeerWork(from.service, from.peers, from.sweeps, from.settings, from.clock);
      List<Pin> pins = work.placements("a", null, 10).pins();
      assertEquals(1, pins.size());

      // A view that implements PinStore but not MovablePinStore, as an older store does.
      PinStore plain =
          (PinStore)
              Proxy.newProxyInstance(
                  PinStore.class.getClassLoader(),
                  new Class<?>[] {PinStore.class},
                  (_, method, arguments) -> method.invoke(to.store, arguments));
      PinStore source = new Serving(new Backend("embedded", from.store, from.registry)).pins();
      PinStore target = new Serving(new Backend("embedded", plain, to.registry)).pins();
      source.awaitSettled();
      target.install(source.images(source.page(null, 10), 10));
      assertNotNull(to.store.pin(Stage.cid(1)));
      assertEquals(from.store.pin(Stage.cid(1)), target.pin(Stage.cid(1)));
      assertSame(from.store, new Backend("embedded", from.store, from.registry).pins());
    }
  }

  @Test
  void statusAndQueryKeepTheirMeaning() {
    var mixed = List.of(PlacementStatus.PINNED, PlacementStatus.FAILED);
    assertEquals(PinStatus.PINNED, PinStatus.of(mixed, 1));
    assertEquals(PinStatus.FAILED, PinStatus.of(mixed, 2));
    assertEquals(PinStatus.QUEUED, PinStatus.of(List.of(), 0));
    assertEquals(
        RequestQuery.of(7), new RequestQuery(7, Set.of(), null, List.of(), null, null, Map.of()));
  }
}
