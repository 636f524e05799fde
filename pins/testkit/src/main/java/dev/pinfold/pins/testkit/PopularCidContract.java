package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.ClassLabel;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore.PinScan;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.usage.Usage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests a CID with so many requests that a store keeps them in pages, against a model without any.
abstract class PopularCidContract extends ContractSection {

  private static final Cid CID = Samples.v1(1);
  private static final List<String> PEERS = List.of("a", "b", "c");
  private static final List<String> CLASSES = List.of("gold", "silver");
  private static final Allocator ALL_PEERS = new AllPeers();
  private static final int OWNERS = 40;
  private static final long SIZE = 1_000;

  /// Allocates every peer. Each of them belongs to every class.
  private static final class AllPeers implements Allocator {
    private static final Topology.Node NODE = new Topology.Node(Map.of(), true, false, false);
    private static final StorageClass ANY_PEER = new StorageClass(Map.of(), 0, 0, null);

    @Override
    public List<String> allocate(Demand demand) {
      return PEERS;
    }

    @Override
    public List<String> everyone() {
      return PEERS;
    }

    @Override
    public Confirmations confirmations() {
      return new Confirmations(
          Map.of(),
          new Topology(
              PEERS.stream().collect(Collectors.toMap(peer -> peer, _ -> NODE)),
              List.of(),
              CLASSES.stream().collect(Collectors.toMap(name -> name, _ -> ANY_PEER))));
    }
  }

  /// The model's record of a request.
  private record Expected(
      RequestId id, boolean keyed, String name, int copies, @Nullable ClassLabel label) {
    PinSpec spec() {
      return PlacementNotes.withLabel(
          Samples.some(copies, PEERS.size()).toBuilder().name(name).build(), label);
    }
  }

  private final Random random = new Random(126);
  private final NavigableMap<RequestId, Expected> model = new TreeMap<>();
  private int replicas;
  private int names;

  PopularCidContract(PinStoreContract contract) {
    super(contract);
  }

  @Test
  void randomChanges_untilThePinIsRemoved_matchTheModel() {
    fill();
    assertEquals(store.isUpgraded(), !pin(CID).requests().pages().isEmpty());
    for (String peer : PEERS) {
      change(count(40, 400));
      verify();
      reportPinned(peer);
    }
    reopen();
    verify();
    while (model.size() > 100) {
      remove(model.firstKey());
    }
    verify();
    while (!model.isEmpty()) {
      remove(anyId());
    }
    verify();
    settle(CID);
    assertNull(store.pin(CID));
  }

  @Test
  void scan_afterItsPagesWereReplaced_returnsTheSnapshot() {
    fill();
    Pin before = pin(CID);
    try (PinScan scan = store.scan()) {
      reportPinned("a");
      change(40);
      assertEquals(before, scan.next());
      assertNull(scan.next());
    }
    verify();
  }

  @Test
  void operation_repeatedAfterItsPagesWereReplaced_returnsItsFirstOutcome() {
    fill();
    Expected added = draw();
    PinRequest oldest = request(model.firstKey());
    List<Submission> operations =
        List.of(
            with(operation(added.id().owner(), "add", "add"), want(added, null)),
            with(operation(oldest.owner(), "remove", "remove"), release(oldest, ALL_PEERS)));
    List<Outcome.Done> first = store.apply(operations).stream().map(Outcome::orThrow).toList();
    model.put(added.id(), added);
    model.remove(oldest.id());
    reportPinned("a");
    change(20);
    reopen();

    List<Outcome> repeated = store.apply(operations);
    for (int i = 0; i < operations.size(); i++) {
      Outcome.Done again = repeated.get(i).orThrow();
      PinRequest request = Objects.requireNonNull(first.get(i).request());
      Pin pin = pin(first.get(i));
      assertTrue(again.repeated());
      assertEquals(request, again.request());
      assertEquals(pin.summarizedFor(request.owner()), again.pin());
      assertEquals(
          pin.requests().ofOwner(request.owner()), pin(again).requests().ofOwner(request.owner()));
    }
    verify();
  }

  @Test
  void install_overOtherPagesAndOverNoPin_restoresEveryRequest() {
    fill();
    reportPinned("a");
    PinImage image = image();
    Map<RequestId, Expected> saved = Map.copyOf(model);
    change(40);

    model.clear();
    model.putAll(saved);
    install(image, pin(CID).version(), Objects.requireNonNull(image.pin()).requests());

    long gone = pin(CID).version() + 1;
    movable().install(List.of(PinImage.gone(CID, List.of(), gone)));
    assertNull(store.pin(CID));
    // A backup has no pages.
    install(image, gone, List.copyOf(Objects.requireNonNull(image.pin()).requests()));
    change(20);
    reopen();
    verify();
  }

  // ---- changes of both the store and the model

  private MovablePinStore movable() {
    return assertInstanceOf(MovablePinStore.class, store);
  }

  private PinImage image() {
    return movable().images(List.of(pin(CID)), 0).getFirst();
  }

  private void install(PinImage image, long after, List<RequestRef> refs) {
    Pin saved = Objects.requireNonNull(image.pin()).withRequests(refs);
    Pin pin = saved.with(saved.placements(), saved.status(), saved.updated(), after + 1);
    PinImage newer = new PinImage(CID, pin, image.requests(), List.of(), pin.version());
    movable().install(List.of(newer));
    assertEquals(newer, image());
    verify();
  }

  private void fill() {
    List<Submission> wants = new ArrayList<>();
    for (int i = count(200, 600); i > 0; i--) {
      Expected request = draw();
      model.put(request.id(), request);
      wants.add(Submission.of(want(request, null)));
    }
    store.apply(wants).forEach(Outcome::orThrow);
  }

  private void change(int times) {
    for (int i = 0; i < times; i++) {
      switch (random.nextInt(6)) {
        case 0, 1 -> put(draw(), null);
        case 2 -> edit(anyId());
        case 3 -> handOver(anyId());
        case 4 -> remove(anyId());
        default -> remove(Objects.requireNonNull(pin(CID).lead()));
      }
    }
  }

  /// Returns a new request. Some have an old id, as imported ones do, and so belong in a page.
  private Expected draw() {
    clock.advance(Duration.ofMillis(1));
    int owner = 1 + random.nextInt(OWNERS);
    long millis = clock.millis() - (random.nextInt(8) == 0 ? random.nextInt(200) : 0);
    return new Expected(
        RequestId.of(millis, owner, ++names),
        random.nextInt(4) == 0 && !hasKeyed(owner),
        "request " + names,
        1 + random.nextInt(PEERS.size()),
        anyLabel(owner));
  }

  private @Nullable ClassLabel anyLabel(int owner) {
    int index = random.nextInt(CLASSES.size() + 1);
    return index == CLASSES.size()
        ? null
        : new ClassLabel(CLASSES.get(index), false, owner, account(owner, index));
  }

  private static int account(int owner, int classIndex) {
    return -(owner * CLASSES.size() + classIndex);
  }

  private RequestId anyId() {
    return List.copyOf(model.keySet()).get(random.nextInt(model.size()));
  }

  private List<Expected> ofOwner(int owner) {
    return model.values().stream().filter(each -> each.id().owner() == owner).toList();
  }

  private boolean hasKeyed(int owner) {
    return ofOwner(owner).stream().anyMatch(Expected::keyed);
  }

  private Command.Want want(Expected request, @Nullable Long version) {
    return new Command.Want(
        CID, request.id(), request.keyed(), request.spec(), clock.instant(), ALL_PEERS, version);
  }

  private void put(Expected request, @Nullable Long version) {
    assertEquals(status(request), made(want(request, version)).status());
    model.put(request.id(), request);
  }

  private void edit(RequestId id) {
    Expected old = Objects.requireNonNull(model.get(id));
    put(
        new Expected(id, old.keyed(), "edit " + ++names, old.copies(), anyLabel(id.owner())),
        request(id).version());
  }

  private void handOver(RequestId id) {
    int to = 1 + (id.owner() + random.nextInt(OWNERS - 1)) % OWNERS;
    Expected old = Objects.requireNonNull(model.remove(id));
    boolean keyed = old.keyed() && !hasKeyed(to);
    done(new Command.HandOver(CID, id, to));
    model.put(id.of(to), new Expected(id.of(to), keyed, old.name(), old.copies(), old.label()));
  }

  private void remove(RequestId id) {
    boolean keyed = Objects.requireNonNull(model.remove(id)).keyed();
    done(new Command.Release(CID, id.owner(), keyed ? null : id, ALL_PEERS, null, null));
    assertNull(store.request(id));
  }

  private void reportPinned(String peer) {
    long epoch = placement(CID, peer).epoch();
    done(new Command.Acknowledge(CID, peer, epoch, Observation.PINNED, "", SIZE, ALL_PEERS));
    replicas++;
  }

  // ---- comparisons

  /// Until a store is upgraded, every request has the status of the widest one.
  private PinStatus status(Expected request) {
    if (replicas == 0) {
      return PinStatus.QUEUED;
    }
    int needed = store.isUpgraded() ? request.copies() : PEERS.size();
    return replicas >= needed ? PinStatus.PINNED : PinStatus.PINNING;
  }

  private void verify() {
    assertEquals(
        List.copyOf(model.keySet()), pin(CID).requests().stream().map(RequestRef::id).toList());
    for (int owner = 1; owner <= OWNERS; owner++) {
      List<Expected> own = ofOwner(owner);
      assertEquals(own.reversed(), listed(RequestQuery.of(owner)));
      assertEquals(own.reversed(), listed(RequestQuery.of(owner).withCids(List.of(CID))));
      Map<PinStatus, Long> counts = store.requestCounts(owner);
      for (PinStatus status : PinStatus.values()) {
        List<Expected> some = own.stream().filter(each -> status(each) == status).toList();
        assertEquals(some.reversed(), listed(RequestQuery.of(owner).withStatuses(Set.of(status))));
        assertEquals(some.size(), counts.getOrDefault(status, 0L), status + " of " + owner);
      }
      verifyUsage(owner, own);
    }
  }

  private List<Expected> listed(RequestQuery query) {
    return store.requests(query, 1_000, null).requests().stream()
        .map(request ->
            new Expected(
                request.id(),
                request.keyed(),
                request.spec().name(),
                request.spec().replicationMin(),
                PlacementNotes.label(request.spec())))
        .toList();
  }

  /// An owner pays once, in the class of its oldest request that it has given a class itself.
  private void verifyUsage(int owner, List<Expected> own) {
    Usage once = new Usage(1, replicas == 0 ? 0 : SIZE);
    assertEquals(own.isEmpty() ? Usage.ZERO : once, store.usage().of(owner), "owner " + owner);
    int charged =
        own.stream()
            .map(Expected::label)
            .filter(Objects::nonNull)
            .filter(label -> label.owner() == owner)
            .mapToInt(ClassLabel::account)
            .findFirst()
            .orElse(0);
    for (int index = 0; index < CLASSES.size(); index++) {
      int account = account(owner, index);
      assertEquals(
          account == charged ? once : Usage.ZERO, store.usage().of(account), "account " + account);
    }
  }
}
