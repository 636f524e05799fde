package dev.pinfold.pins.testkit;

import static dev.pinfold.pins.RequestEvent.Kind.EXPIRED;
import static dev.pinfold.pins.RequestEvent.Kind.FAILED;
import static dev.pinfold.pins.RequestEvent.Kind.PINNED;
import static dev.pinfold.pins.RequestEvent.Kind.REMOVED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.RequestEvent;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.SizeRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests [dev.pinfold.pins.PinStore#requestEvents].
abstract class RequestEventsContract extends ContractSection {

  private static final Cid CID = Samples.v1(1);
  private static final Allocator PEERS = Samples.firstOf("a", "b");
  private static final PinSpec ONE = named("one", 1);

  private record Seen(RequestEvent.Kind kind, RequestId request) {}

  private final PinStoreContract contract;
  private long start;

  RequestEventsContract(PinStoreContract contract) {
    super(contract);
    this.contract = contract;
  }

  @BeforeEach
  void subscribe() {
    List.of(ALICE, BOB, RequestId.RETENTION_OWNER).forEach(contract::subscribe);
    start = store.lastChange();
  }

  private static PinSpec named(String name, int replicas) {
    return Samples.some(replicas, replicas).toBuilder().name(name).build();
  }

  private List<RequestEvent> events(int max) {
    List<RequestEvent> events = new ArrayList<>();
    RequestEvent.Page page = new RequestEvent.Page(List.of(), start, true);
    while (page.more()) {
      long after = page.last();
      page = store.requestEvents(after, max);
      for (RequestEvent event : page.events()) {
        assertTrue(event.number() > after && event.number() <= page.last());
        assertTrue(events.isEmpty() || events.getLast().number() <= event.number());
        events.add(event);
      }
    }
    return events;
  }

  private List<RequestEvent> assertEvents(List<Seen> expected) {
    List<RequestEvent> events = events(1_000);
    assertEquals(expected, events.stream().map(e -> new Seen(e.kind(), e.request())).toList());
    assertEquals(events, events(2), "pages of any size have the same events");
    return events;
  }

  private void exhaustAttempts(String peer) {
    while (placement(CID, peer).due() != null) {
      done(told(CID, peer, Observation.FAILED));
    }
  }

  @Test
  void requestEvents_afterThePinIsGoneAndARestart_areCompleteAndInOrder() {
    RequestId id = made(keyed(ALICE, CID, ONE, PEERS)).id();
    exhaustAttempts("a");
    done(new Command.Recover(CID, null));
    clock.advance(Duration.ofSeconds(1));
    long epoch = placement(CID, "a").epoch();
    done(new Command.Acknowledge(CID, "a", epoch, Observation.PINNED, "", 42));
    done(release(ALICE, CID, PEERS));
    settle(CID);
    PinSpec expiring = ONE.toBuilder().expireAt(START).build();
    RequestId second = made(keyed(ALICE, CID, expiring, PEERS)).id();
    done(new Command.Release(CID, ALICE, second, PEERS, null, clock.instant()));

    List<RequestEvent> events =
        assertEvents(
            List.of(
                new Seen(FAILED, id),
                new Seen(PINNED, id),
                new Seen(REMOVED, id),
                new Seen(EXPIRED, second)));
    assertEquals(
        List.of(
            new RequestEvent(events.get(0).number(), START, FAILED, id, CID, "one", 0, "it broke"),
            new RequestEvent(
                events.get(1).number(), clock.instant(), PINNED, id, CID, "one", 42, "")),
        events.subList(0, 2));
    reopen();
    assertEquals(events, events(1_000));
  }

  @Test
  void sharedPin_withDifferentMinimums_hasEventsOnlyForARequestsOwnStatus() {
    RequestId two = made(keyed(BOB, CID, named("two", 2), PEERS)).id();
    RequestId one = made(keyed(ALICE, CID, ONE, PEERS)).id();
    done(told(CID, "a", Observation.PINNED));
    exhaustAttempts("b");
    done(keyed(ALICE, CID, named("renamed", 1), PEERS));
    done(release(BOB, CID, PEERS));
    done(release(ALICE, CID, PEERS));

    List<RequestEvent> events =
        assertEvents(
            List.of(
                new Seen(PINNED, one),
                new Seen(FAILED, two),
                new Seen(REMOVED, two),
                new Seen(REMOVED, one)));
    assertEquals("one", events.getFirst().name());
  }

  @Test
  void pinnedContent_newRequestIsPinned_andHandOversEditsAndRetentionsHaveNoEvent() {
    RequestId first = made(keyed(ALICE, CID, ONE, PEERS)).id();
    settle(CID);
    RequestId second = made(another(ALICE, CID, ONE, PEERS)).id();
    done(new Command.HandOver(CID, second, BOB));
    done(keyed(ALICE, CID, named("renamed", 1), PEERS));
    done(keyed(ALICE, CID, PlacementNotes.naming(ONE, "gold"), PEERS));
    PinRequest retention = made(another(RequestId.RETENTION_OWNER, CID, ONE, PEERS));
    done(release(retention, PEERS));

    assertEvents(List.of(new Seen(PINNED, first), new Seen(PINNED, second)));
  }

  @Test
  void rejectedRequest_failsWithItsQuotaError() {
    RequestId kept = made(keyed(ALICE, CID, ONE, PEERS)).id();
    RequestId rejected = made(keyed(BOB, CID, ONE, PEERS)).id();
    done(
        SizeRules.reject(
            CID, List.of(Objects.requireNonNull(pin(CID).requests().find(rejected))), 9, PEERS));
    settle(CID);

    List<RequestEvent> events =
        assertEvents(List.of(new Seen(FAILED, rejected), new Seen(PINNED, kept)));
    assertEquals(OverQuota.error(9), events.getFirst().error());
  }

  @Test
  void popularCid_hasOneEventPerRequestAndChange() {
    List<Command.Want> wants =
        IntStream.range(0, count(80, 300))
            .mapToObj(i -> another(ALICE, CID, named("n" + i, 1), PEERS))
            .toList();
    store.apply(wants.stream().map(Submission::of).toList());
    settle(CID);
    wants.forEach(want -> done(release(request(want.id()), PEERS)));

    List<Seen> expected = new ArrayList<>();
    wants.forEach(want -> expected.add(new Seen(PINNED, want.id())));
    wants.forEach(want -> expected.add(new Seen(REMOVED, want.id())));
    assertEquals(
        wants.stream().map(want -> want.spec().name()).toList(),
        assertEvents(expected).stream().limit(wants.size()).map(RequestEvent::name).toList());
  }

  @Test
  void installedPins_haveNoEvents() {
    RequestId id = made(keyed(ALICE, CID, ONE, PEERS)).id();
    settle(CID);
    MovablePinStore movable = (MovablePinStore) store;
    PinImage pinned = movable.images(List.of(pin(CID)), 0).getFirst();
    movable.install(List.of(PinImage.gone(CID, List.of(), pinned.version() + 1)));
    movable.install(List.of(pinned));
    done(release(ALICE, CID, PEERS));

    assertEvents(List.of(new Seen(PINNED, id), new Seen(REMOVED, id)));
  }
}
