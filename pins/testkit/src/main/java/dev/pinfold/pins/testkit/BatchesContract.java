package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests that the commands of a batch are applied independently.
abstract class BatchesContract extends ContractSection {

  private static final Allocator ON_A = Samples.firstOf("a");
  private static final PinSpec ONE = Samples.some(1, 1);

  BatchesContract(PinStoreContract contract) {
    super(contract);
  }

  @Test
  void reportsOfSeveralPeersOnOnePinHaveTheirOwnOutcomes() {
    Cid cid = Samples.v1(1);
    done(keyed(ALICE, cid, Samples.some(2, 3), Samples.on("a", "b", "c")));
    long epoch = placement(cid, "a").epoch();
    List<Outcome> outcomes =
        store.apply(
            Stream.of(
                    told(cid, "a", epoch, Command.Observation.PINNED),
                    told(cid, "c", epoch - 1, Command.Observation.PINNED),
                    told(cid, "b", epoch, Command.Observation.PINNED),
                    told(cid, "d", epoch, Command.Observation.PINNED))
                .map(Submission::of)
                .toList());
    assertEquals(placement(cid, "a"), pin(outcomes.get(0).orThrow()).placements().get("a"));
    assertEquals(new Outcome.Stale(PinIntent.HELD, epoch), outcomes.get(1));
    assertEquals(pin(cid), pin(outcomes.get(2).orThrow()));
    assertEquals(new Outcome.Stale(PinIntent.RELEASED, 0), outcomes.get(3));
    assertEquals(PinStatus.PINNED, pin(cid).status());
    assertEquals(
        List.of("b", "a"),
        store.events(cid, 10).stream()
            .filter(event -> event.kind() == PinEvent.Kind.PINNED)
            .map(PinEvent::peer)
            .toList());
  }

  @Test
  void aCommandBetweenTwoReportsKeepsItsPlaceInTheOrder() {
    Cid cid = Samples.v1(1);
    done(keyed(ALICE, cid, Samples.some(2, 2), Samples.on("a", "b")));
    List<Outcome> outcomes =
        store.apply(
            Stream.<Command>of(
                    told(cid, "a", Command.Observation.PINNED),
                    release(ALICE, cid, Samples.on("a", "b")),
                    told(cid, "b", Command.Observation.PINNED))
                .map(Submission::of)
                .toList());
    assertEquals(
        new Outcome.Stale(PinIntent.RELEASED, placement(cid, "b").epoch()), outcomes.get(2));

    store
        .apply(
            Stream.of("a", "b")
                .map(peer -> Submission.of(told(cid, peer, Command.Observation.UNPINNED)))
                .toList())
        .forEach(Outcome::orThrow);
    assertEquals(0, store.pinCount());
  }

  private List<Outcome> apply(List<? extends Command> commands) {
    return store.apply(commands.stream().<Submission>map(Submission::of).toList());
  }

  @Test
  void anEmptyBatchHasNoOutcomes() {
    assertEquals(List.of(), store.apply(List.of()));
  }

  @Test
  void eachHasItsOutcomeInOrder() {
    List<Command> commands = new ArrayList<>();
    int size = count(60, 1_000);
    for (int i = 0; i < size; i++) {
      Cid cid = Samples.v1(i);
      commands.add(
          i % 3 == 0 ? release(ALICE, cid, ON_A) : keyed(ALICE, cid, ONE, Samples.on("p" + i % 7)));
    }
    List<Outcome> outcomes = apply(commands);
    assertEquals(size, outcomes.size());
    for (int i = 0; i < size; i++) {
      if (i % 3 == 0) {
        assertEquals("not_pinned", refused(outcomes.get(i)).code());
      } else {
        assertEquals(Samples.v1(i), pin(outcomes.get(i).orThrow()).cid());
        assertEquals(List.of("p" + i % 7), pin(Samples.v1(i)).allocations());
      }
    }
    assertEquals(size * 2 / 3, store.pinCount());
  }

  @Test
  void whatIsNotAcceptedLeavesTheOthersAlone() {
    PinSpec broken = ONE.toBuilder().name("half \ud83d pair").build();
    PinSpec far = ONE.toBuilder().name("far too long ".repeat(2_000_000)).build();
    Cid three = Samples.v1(3);
    List<Outcome> outcomes =
        apply(
            List.of(
                keyed(ALICE, Samples.v1(0), ONE, ON_A),
                keyed(ALICE, Samples.v1(1), broken, ON_A),
                keyed(ALICE, Samples.v1(2), Samples.some(2, 2), ON_A),
                keyed(ALICE, three, far, ON_A),
                keyed(ALICE, Samples.v1(4), ONE, ON_A),
                told(Samples.v1(5), "a", 1, Observation.PINNED)));
    outcomes.get(0).orThrow();
    assertEquals("invalid_text", refused(outcomes.get(1)).code());
    assertEquals("not_enough_peers", refused(outcomes.get(2)).code());
    refused(outcomes.get(3));
    outcomes.get(4).orThrow();
    assertEquals(new Outcome.Stale(PinIntent.RELEASED, 0), outcomes.get(5));
    assertEquals(2, store.pinCount());
    assertNull(store.pin(three));
  }

  @Test
  void commandsOnOnePinAreAppliedInOrder() {
    Cid cid = Samples.v1(1);
    List<Command> commands = new ArrayList<>();
    int names = count(10, 50);
    for (int i = 0; i < names; i++) {
      commands.add(keyed(ALICE, cid, ONE.toBuilder().name("n" + i).build(), ON_A));
      commands.add(keyed(ALICE, Samples.v1(100 + i), ONE, ON_A));
    }
    commands.add(release(ALICE, cid, ON_A));
    commands.add(release(ALICE, cid, ON_A));
    commands.add(keyed(BOB, cid, ONE.toBuilder().name("last").build(), ON_A));
    List<Outcome> outcomes = apply(commands);
    long version = 0;
    for (int i = 0; i < names; i++) {
      Outcome.Done done = outcomes.get(2 * i).orThrow();
      assertEquals("n" + i, Objects.requireNonNull(done.request()).spec().name());
      assertTrue(pin(done).version() > version);
      version = pin(done).version();
    }
    assertInstanceOf(Outcome.Done.class, outcomes.get(2 * names));
    assertEquals("not_pinned", refused(outcomes.get(2 * names + 1)).code());
    assertEquals("last", pin(cid).spec().name());
    assertEquals(names + 1, store.pinCount());
  }

  @Test
  void manyAtOnceAndNoMoreThanTheBound() {
    List<Command> commands = new ArrayList<>();
    int size = count(300, PinStore.BATCH_MAX);
    for (int i = 0; i < size; i++) {
      commands.add(keyed(ALICE, Samples.v0(i), ONE, ON_A));
    }
    apply(commands).forEach(Outcome::orThrow);
    assertEquals(size, store.pinCount());
    assertEquals(size, store.requestCounts(ALICE).get(PinStatus.QUEUED));
    int some = count(50, 500);
    List<Command> told = new ArrayList<>();
    for (int i = 0; i < some; i++) {
      told.add(told(Samples.v0(i), "a", Observation.PINNED));
    }
    apply(told).forEach(Outcome::orThrow);
    assertEquals(some, store.placementCounts("a").get(PlacementStatus.PINNED));
    List<Command> more =
        new ArrayList<>(Collections.nCopies(PinStore.BATCH_MAX + 1, commands.getFirst()));
    ProblemException tooMany = assertThrows(ProblemException.class, () -> apply(more));
    assertEquals("batch_too_large", tooMany.problem().code());
  }
}
