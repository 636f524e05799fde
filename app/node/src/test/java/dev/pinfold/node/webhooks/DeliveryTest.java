package dev.pinfold.node.webhooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.AddressPolicy;
import dev.pinfold.base.access.Network;
import dev.pinfold.cql.capacity.Demand;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.feeds.webhooks.DeliveryPolicy;
import dev.pinfold.feeds.webhooks.Dispatcher;
import dev.pinfold.feeds.webhooks.EventType;
import dev.pinfold.feeds.webhooks.Message;
import dev.pinfold.feeds.webhooks.Message.State;
import dev.pinfold.feeds.webhooks.MessageQueue;
import dev.pinfold.feeds.webhooks.Webhook;
import dev.pinfold.feeds.webhooks.Webhooks;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.webhooks.Receiver.Received;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Move;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Phase;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.testkit.SharedStore;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs webhooks on a real store, with real HTTP receivers on the loopback address.
@Tag("feeds")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class DeliveryTest {

  private static final List<Duration> SOON = Collections.nCopies(2, Duration.ofMillis(100));
  private static final List<Duration> LATE = List.of(Duration.ofDays(30));

  @TempDir Path directory;
  private final ShiftedClock clock = new ShiftedClock();
  private final List<Network> allowed =
      new CopyOnWriteArrayList<>(List.of(Network.parse("127.0.0.1")));
  private DocumentPinStore store;
  private volatile MovablePinStore active;
  private Supplier<Serving.Switch> switches = () -> null;
  private Services services;
  private HttpTransport transport;
  private Webhooks webhooks;
  private final List<PeriodicTask> renewals = new ArrayList<>();
  private Dispatcher dispatcher;
  private Receiver receiver;
  private Owner alice;
  private Webhook hook;
  private String secret;
  private WebhookKeys keys;
  private volatile List<String> lacking = List.of();
  private long requests;

  private static final class ShiftedClock extends Clock {
    private volatile Duration shift = Duration.ZERO;

    @Override
    public Instant instant() {
      return Instant.now().plus(shift);
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  @BeforeEach
  void open() throws IOException {
    transport = new HttpTransport(new AddressPolicy(allowed), Duration.ofMinutes(5));
    openStore();
    receiver = new Receiver();
    alice = services.owners().ensure("alice");
    Webhooks.WithSecret created = subscribe(alice, receiver);
    hook = created.webhook();
    secret = created.secret();
  }

  private void openStore() {
    NodeConfig config =
        NodeConfig.read(
            null,
            Map.of("XDG_CONFIG_HOME", directory.toString()),
            Map.of("changes-kept", "10000", "retry.attempts", "1"));
    Database database =
        Database.open(directory.resolve("pins"), config.database().with(Durability.BUFFERED));
    store = new DocumentPinStore(database, new PinRules(config.retry()), clock);
    active = store;
    services =
        Services.over(
            store,
            new DocumentRegistry(database),
            ReadCache.NONE,
            config.service(),
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    keys = new WebhookKeys(config, services.registry(), _ -> lacking);
    webhooks = new Webhooks(services, () -> active, transport, keys);
    services.quotaEvents().listen(webhooks::quotaExceeded);
  }

  @AfterEach
  void close() {
    stop();
    renewals.forEach(PeriodicTask::close);
    transport.close();
    receiver.close();
    store.close();
  }

  private void start(List<Duration> retries) {
    dispatcher =
        new Dispatcher(
            services, () -> active, switches, transport, keys, new DeliveryPolicy(retries, 1_000));
    dispatcher.start();
  }

  /// Returns the services of one of several servers, which renews its ranges in the background.
  private Services sharedServer(String name) {

    Services server =
        Services.over(
            new SharedStore(store),
            services.registry(),
            ReadCache.NONE,
            services.settings(),
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    server.ranges().setName(name);
    renewals.add(PeriodicTask.every("ranges", Duration.ofMillis(50), server.ranges()::step));
    renewals.getLast().start();
    return server;
  }

  private void stop() {
    if (dispatcher != null) {
      dispatcher.close();
    }
  }

  private Webhooks.WithSecret subscribe(Owner owner, Receiver to) {
    return webhooks.create(owner, new Webhook.Target(to.url(), EventType.SELECTABLE, ""));
  }

  private static Cid cid(int n) {
    return Cid.v1(
        Cid.RAW, Multihash.of(Multihash.SHA2_256, ByteBuffer.allocate(32).putInt(n).array()));
  }

  private static Allocator on(String... peers) {
    return new Allocator() {
      @Override
      public List<String> allocate(Demand demand) {
        return List.of(peers);
      }

      @Override
      public List<String> everyone() {
        return List.of(peers);
      }
    };
  }

  private RequestId want(Owner owner, int n, int min, String... peers) {
    PinSpec spec =
        new PinSpec.Builder()
            .name("“ü” " + n)
            .replication(min, peers.length)
            .expireAt(Instant.EPOCH)
            .build();
    RequestId id = RequestId.of(clock.millis(), owner.number(), ++requests);
    return store
        .apply(new Command.Want(cid(n), id, true, spec, clock.instant(), on(peers), null))
        .orThrow()
        .request()
        .id();
  }

  private void report(int n, String peer, Observation observation) {
    long epoch = store.pin(cid(n)).placements().get(peer).epoch();
    String error = observation == Observation.FAILED ? "no provider" : "";
    store.apply(new Command.Acknowledge(cid(n), peer, epoch, observation, error, 0)).orThrow();
  }

  private RequestId pin(Owner owner, int n) {
    RequestId id = want(owner, n, 1, "a");
    report(n, "a", Observation.PINNED);
    return id;
  }

  private void release(Owner owner, int n, boolean expired) {
    store
        .apply(
            new Command.Release(
                cid(n), owner.number(), null, on("a"), null, expired ? clock.instant() : null))
        .orThrow();
  }

  private static void await(BooleanSupplier condition) {
    Poll.every(10, Duration.ofMinutes(5)).until("the expected deliveries", condition::getAsBoolean);
  }

  private List<Message> log() {
    return webhooks.queue(hook).page(_ -> true, Long.MAX_VALUE, 100_000).messages().reversed();
  }

  private long count(State state) {
    return log().stream().filter(message -> message.state() == state).count();
  }

  /// Waits until all earlier changes are collected, and returns the types of their events.
  private List<String> collected() throws InterruptedException {
    int marker = (int) (1_000_000 + requests);
    pin(alice, marker);
    await(
        () -> log().stream().anyMatch(message -> message.body().contains(cid(marker).toString())));
    return log().stream()
        .filter(message -> !message.body().contains(" 100"))
        .map(Message::type)
        .toList();
  }

  private static void verify(String secret, Received request) throws Exception {
    new com.standardwebhooks.Webhook(secret).verify(request.body(), request.headers());
  }

  @Test
  void sendsEveryEventTypeWithASignatureThatTheOfficialLibraryAccepts() throws Exception {
    start(SOON);
    RequestId pinned = pin(alice, 1);
    RequestId failed = want(alice, 2, 1, "a");
    report(2, "a", Observation.FAILED);
    await(() -> receiver.received.size() == 2);
    release(alice, 1, false);
    report(1, "a", Observation.UNPINNED);
    release(alice, 2, true);
    want(alice, 3, 1, "a");
    Owner limited = services.owners().change("alice", new Quota(1, 0), false);
    for (int i = 0; i < 3; i++) {
      assertThrows(
          ProblemException.class,
          () -> services.pins().want(limited, Wish.of(cid(4), PinSpec.DEFAULT, true)));
    }
    await(() -> count(State.DELIVERED) >= 5);

    Map<String, String> data = new TreeMap<>();
    for (Received request : receiver.received) {
      verify(secret, request);
      assertEquals(List.of("application/json"), request.headers().get("content-type"));
      assertNull(
          data.put(request.type(), request.json().path("data").toString().replace('"', '\'')));
    }
    String first = "{'owner':'alice','cid':'" + cid(1) + "','request_id':'" + pinned + "'";
    String second = "{'owner':'alice','cid':'" + cid(2) + "','request_id':'" + failed + "'";
    assertEquals(
        Map.of(
            "pin.pinned", first + ",'name':'“ü” 1','size_bytes':null}",
            "pin.failed", second + ",'name':'“ü” 2','error':'no provider'}",
            "pin.removed", first + "}",
            "pin.expired", second + "}",
            "quota.exceeded", "{'owner':'alice','resource':'pins','used':1,'allowed':1}"),
        data);
  }

  @Test
  void aFailureIsAnnouncedOnceWhenFurtherPeersFailAndAnotherOwnerPins() throws Exception {
    start(SOON);
    want(alice, 1, 3, "a", "b", "c");
    want(alice, 2, 1, "a", "b", "c");
    for (String peer : List.of("a", "b", "c")) {
      report(1, peer, Observation.FAILED);
      long epoch = store.pin(cid(2)).placements().get(peer).epoch();
      store
          .apply(
              new Command.Acknowledge(
                  cid(2), peer, epoch, Observation.FAILED, OverQuota.error(9), 0))
          .orThrow();
      collected();
    }
    pin(services.owners().create("other", Quota.UNLIMITED), 2);
    assertEquals(List.of("pin.failed", "pin.failed"), collected());
  }

  @Test
  void aPinIsAnnouncedOnceWhenItReachesItsMinimum() throws Exception {
    start(SOON);
    want(alice, 1, 2, "a", "b", "c");
    report(1, "a", Observation.PINNED);
    assertEquals(List.of(), collected());
    report(1, "b", Observation.PINNED);
    assertEquals(List.of("pin.pinned"), collected());
    clock.shift = Duration.ofHours(1);
    stop();
    start(SOON);
    report(1, "c", Observation.PINNED);
    Owner bob = services.owners().ensure("bob");
    want(bob, 1, 1, "a", "b", "c");
    assertEquals(List.of("pin.pinned"), collected());
  }

  @Test
  void pinned_replicasAreCheckedBeforeASurplusUnpin_isNotAnnouncedAgain() throws Exception {
    start(SOON);
    want(alice, 1, 2, "a", "b", "c");
    report(1, "a", Observation.PINNED);
    report(1, "b", Observation.PINNED);
    assertEquals(List.of("pin.pinned"), collected());
    store.apply(new Command.Assign(cid(1), on("a", "b"), null, null)).orThrow();
    for (String peer : List.of("a", "b", "a")) {
      clock.shift = clock.shift.plusSeconds(40);
      Instant before = store.pin(cid(1)).placements().get(peer).observed();
      store.apply(new Command.Verify(cid(1), peer, true)).orThrow();
      assertTrue(store.pin(cid(1)).placements().get(peer).observed().isAfter(before));
      assertEquals(List.of("pin.pinned"), collected());
    }
  }

  @Test
  void aRequestForPinnedContentAndALoweredMinimumAreAnnounced() throws Exception {
    start(SOON);
    pin(services.owners().ensure("bob"), 1);
    want(alice, 2, 2, "a", "b");
    report(2, "a", Observation.PINNED);
    assertEquals(List.of(), collected());
    clock.shift = Duration.ofHours(1);
    want(alice, 1, 1, "a");
    assertEquals(List.of("pin.pinned"), collected());
    want(alice, 2, 1, "a", "b");
    assertEquals(List.of("pin.pinned", "pin.pinned"), collected());
  }

  /// Waits until all earlier events are delivered, and returns those that the receiver got for a
  /// request, in the order of their queue.
  private List<Received> receivedFor(RequestId request) throws InterruptedException {
    collected();
    await(() -> count(State.PENDING) == 0);
    List<String> order = log().stream().map(Message::id).toList();
    return receiver.received.stream()
        .filter(each -> each.json().at("/data/request_id").asText().equals(request.toString()))
        .sorted(Comparator.comparingInt(each -> order.indexOf(each.id())))
        .toList();
  }

  private List<String> typesFor(RequestId request) throws InterruptedException {
    return receivedFor(request).stream().map(Received::type).toList();
  }

  @Test
  void busyCid_withHundredsOfEventsBetweenTwoReads_missesNoRemoval() throws Exception {
    List<String> removed = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      removed.add(want(alice, 1, 1, "a").toString());
      release(alice, 1, false);
    }
    start(SOON);
    assertEquals(300, collected().size());
    await(() -> count(State.PENDING) == 0);
    assertEquals(
        removed.stream().sorted().toList(),
        receiver.ofType("pin.removed").stream()
            .map(each -> each.json().at("/data/request_id").asText())
            .sorted()
            .toList());
  }

  @Test
  void statuses_thatHavePassedBeforeTheRead_areAllDeliveredWithTheirDetails() throws Exception {
    RequestId id = want(alice, 1, 1, "a");
    for (int i = 0; i < 2; i++) {
      report(1, "a", Observation.FAILED);
      store.apply(new Command.Recover(cid(1), null)).orThrow();
    }
    report(1, "a", Observation.PINNED);
    release(alice, 1, false);
    report(1, "a", Observation.UNPINNED);
    start(SOON);
    List<Received> got = receivedFor(id);
    assertEquals(
        List.of("pin.failed", "pin.failed", "pin.pinned", "pin.removed"),
        got.stream().map(Received::type).toList());
    assertEquals("no provider", got.get(0).json().at("/data/error").asText());
    assertEquals("“ü” 1", got.get(2).json().at("/data/name").asText());
  }

  @Test
  void sharedCid_withDifferentMinimums_sendsEachOwnerOnlyItsOwnStatus() throws Exception {
    Owner bob = services.owners().ensure("bob");
    try (Receiver other = new Receiver()) {
      subscribe(bob, other);
      start(SOON);
      RequestId one = want(alice, 1, 1, "a", "b");
      want(bob, 1, 2, "a", "b");
      report(1, "a", Observation.PINNED);
      assertEquals(List.of("pin.pinned"), typesFor(one));
      report(1, "b", Observation.FAILED);
      await(() -> !other.received.isEmpty());
      release(bob, 1, false);
      await(() -> !other.ofType("pin.removed").isEmpty());
      assertEquals(List.of("pin.pinned"), typesFor(one));
      assertEquals(
          List.of("pin.failed", "pin.removed"),
          other.received.stream().map(Received::type).toList());
    }
  }

  @Test
  void directRequest_besideAnotherOwnersRecursiveOne_isAnnouncedOnce() throws Exception {
    start(SOON);
    Cid dag = Cid.v0(cid(1).multihash());
    RequestId direct = RequestId.of(clock.millis(), alice.number(), 0);
    Owner bob = services.owners().ensure("bob");
    for (RequestId id : List.of(direct, direct.of(bob.number()))) {
      PinMode mode = id.equals(direct) ? PinMode.DIRECT : PinMode.RECURSIVE;
      PinSpec spec = new PinSpec.Builder().mode(mode).replication(1, 1).build();
      store.apply(new Command.Want(dag, id, true, spec, clock.instant(), on("a"), null)).orThrow();
      clock.shift = clock.shift.plusSeconds(1);
      long epoch = store.pin(dag).placements().get("a").epoch();
      store.apply(new Command.Acknowledge(dag, "a", epoch, Observation.PINNED, "", 0)).orThrow();
      assertEquals(List.of("pin.pinned"), typesFor(direct));
    }
  }

  @Test
  void aWebhookGetsOnlyTheChosenTypes() throws Exception {
    hook =
        webhooks.change(
            hook, old -> new Webhook.Target(old.url(), List.of("pin.pinned"), ""), null);
    start(SOON);
    want(alice, 1, 1, "a");
    release(alice, 1, false);
    assertEquals(List.of(), collected());
  }

  @Test
  void retriesUntilTheScheduleEndsAndReplaysWithTheSameId() throws Exception {
    receiver.status = _ -> 500;
    start(SOON);
    pin(alice, 1);
    await(() -> count(State.FAILED) == 1);
    assertEquals(3, receiver.received.size());
    assertEquals("HTTP status 500", log().getFirst().last().error());
    receiver.status = _ -> 200;
    assertEquals(1, webhooks.replay(hook, message -> message.state() == State.FAILED));
    await(() -> count(State.DELIVERED) == 1);
    assertEquals(
        Collections.nCopies(4, log().getFirst().id()),
        receiver.received.stream().map(Received::id).toList());
  }

  @Test
  void aRejectedMessageDoesNotHoldUpTheOthers() throws Exception {
    receiver.status = request -> request.body().contains(cid(0).toString()) ? 400 : 204;
    start(LATE);
    for (int n = 0; n < 200; n++) {
      pin(alice, n);
    }
    await(() -> count(State.DELIVERED) == 199);
    assertEquals(1, count(State.PENDING));
  }

  @Test
  void aReceiverThatNeverRespondsDelaysNoOtherWebhook() throws Exception {
    CompletableFuture<Integer> never = new CompletableFuture<>();
    try (Receiver slow = new Receiver()) {
      slow.status = _ -> never.join();
      for (int i = 0; i < 9; i++) {
        subscribe(alice, slow);
      }
      start(SOON);
      for (int n = 0; n < 300; n++) {
        pin(alice, n);
      }
      await(() -> count(State.DELIVERED) == 300 && slow.received.size() >= 9);
      assertEquals(0, dispatcher.totals().retried().sum());
    } finally {
      never.complete(204);
    }
  }

  @Test
  void followsNoRedirectAndHonorsRetryAfter() throws Exception {
    try (Receiver target = new Receiver()) {
      receiver.responseHeaders.putAll(Map.of("Location", target.url(), "Retry-After", "1800"));
      receiver.status = _ -> 307;
      start(SOON);
      webhooks.test(hook);
      await(() -> log().getFirst().attempts() == 1);
      Message message = log().getFirst();
      assertEquals(307, message.last().status());
      assertEquals(1_800_000, message.due() - message.last().at());
      assertEquals(List.of(), target.received);
    }
  }

  @Test
  void theAddressIsCheckedAgainAtDelivery() throws Exception {
    allowed.clear();
    start(LATE);
    webhooks.test(hook);
    await(() -> log().getFirst().attempts() == 1);
    assertTrue(log().getFirst().last().error().contains("no public address"));
    assertEquals(List.of(), receiver.received);
  }

  @Test
  void goneDisablesTheWebhookUntilItIsEnabledAgain() throws Exception {
    receiver.status = _ -> 410;
    start(SOON);
    webhooks.test(hook);
    await(
        () -> dispatcher.status().disabled() == 1 && !webhooks.require(alice, hook.id()).enabled());
    receiver.status = _ -> 204;
    webhooks.change(hook, UnaryOperator.identity(), true);
    await(() -> count(State.DELIVERED) == 1);
  }

  @Test
  void aFailingWebhookRaisesAnAlertAndIsDisabledAfterDays() throws Exception {
    receiver.status = _ -> 500;
    start(LATE);
    webhooks.test(hook);
    await(() -> log().getFirst().attempts() == 1);
    assertEquals(List.of(), alerts());
    clock.shift = Duration.ofHours(2);
    await(() -> alerts().equals(List.of("webhook_failing")));
    clock.shift = Duration.ofDays(6);
    webhooks.replay(hook, _ -> true);
    await(() -> !webhooks.require(alice, hook.id()).enabled() && alerts().isEmpty());
  }

  private List<String> alerts() {
    return WebhooksPart.alerts(dispatcher.status(), dispatcher.keyAlert(), clock.millis()).stream()
        .map(Alert::name)
        .toList();
  }

  private String storedWebhooks() {
    return new String(
        services.registry().get("webhooks", Integer.toString(alice.number())),
        StandardCharsets.UTF_8);
  }

  private void deliverAndVerify(String expected) throws Exception {
    int before = receiver.received.size();
    webhooks.test(hook);
    await(() -> receiver.received.size() > before);
    verify(expected, receiver.received.getLast());
  }

  @Test
  void plaintextSecret_whileAServerLacksTheKey_signsAndIsConvertedOnlyAfterwards()
      throws Exception {
    String released = storedWebhooks().replace(hook.keys().secret(), secret);
    services
        .registry()
        .put(
            "webhooks",
            Integer.toString(alice.number()),
            released.getBytes(StandardCharsets.UTF_8));
    Files.writeString(directory.resolve("pinfold/webhooks.key"), KeyFile.generate());
    lacking = List.of("old-member");
    start(SOON);
    deliverAndVerify(secret);
    assertTrue(dispatcher.keyAlert().contains("old-member"), dispatcher.keyAlert());
    assertEquals(
        "webhook_key_missing",
        assertThrows(ProblemException.class, () -> webhooks.rotate(hook)).problem().code());
    assertEquals(released, storedWebhooks());

    lacking = List.of();
    await(() -> !storedWebhooks().contains("whsec_") && dispatcher.keyAlert() == null);
    deliverAndVerify(secret);
    lacking = List.of("stopped-member");
    deliverAndVerify(webhooks.rotate(hook).secret());
  }

  @Test
  void keyFile_missingAndThenAppendedToAnother_losesNoMessageAndNoSecret() throws Exception {
    Path file = directory.resolve("pinfold/webhooks.key");
    String key = Files.readString(file);
    Files.delete(file);
    start(SOON);
    pin(alice, 1);
    await(() -> count(State.PENDING) == 1 && dispatcher.keyAlert() != null);
    assertTrue(dispatcher.keyAlert().contains(file + " does not exist"), dispatcher.keyAlert());
    assertThrows(ProblemException.class, () -> subscribe(alice, receiver));
    assertFalse(Files.exists(file));
    assertFalse(webhooks.canSign(hook));
    assertEquals(List.of(), receiver.received);

    String next = KeyFile.generate();
    Files.writeString(file, next + key);
    await(() -> receiver.received.size() == 1 && !storedWebhooks().contains(hook.keys().secret()));
    verify(secret, receiver.received.getFirst());
    stop();
    Files.writeString(file, next);
    start(SOON);
    deliverAndVerify(secret);
  }

  @Test
  void rotate_afterTheKeyIsLost_resumesDelivery() throws Exception {
    Files.writeString(directory.resolve("pinfold/webhooks.key"), KeyFile.generate());
    start(SOON);
    await(() -> dispatcher.keyAlert() != null);
    deliverAndVerify(webhooks.rotate(hook).secret());
    await(() -> dispatcher.keyAlert() == null);
  }

  @Test
  void sharedStore_serverWithoutTheKey_yieldsToOneThatHasIt() throws Exception {
    NodeConfig elsewhere =
        NodeConfig.read(null, Map.of("XDG_CONFIG_HOME", directory + "/other"), Map.of());
    WebhookKeys none = new WebhookKeys(elsewhere, services.registry(), _ -> lacking);
    DeliveryPolicy policy = new DeliveryPolicy(SOON, 1_000);
    try (Dispatcher keyless =
        new Dispatcher(sharedServer("keyless"), () -> active, switches, transport, none, policy)) {
      keyless.start();
      pin(alice, 1);
      await(() -> count(State.PENDING) == 1);
      dispatcher =
          new Dispatcher(sharedServer("keyed"), () -> active, switches, transport, keys, policy);
      dispatcher.start();
      await(() -> !receiver.received.isEmpty());
      verify(secret, receiver.received.getFirst());
    }
  }

  @Test
  void bothSecretsSignAfterARotation() throws Exception {
    Webhooks.WithSecret next = webhooks.rotate(hook);
    Webhook rotated = next.webhook();
    start(SOON);
    webhooks.test(rotated);
    await(() -> receiver.received.size() == 1);
    Received request = receiver.received.getFirst();
    verify(secret, request);
    verify(next.secret(), request);
    String other = subscribe(alice, receiver).secret();
    assertThrows(WebhookVerificationException.class, () -> verify(other, request));
    clock.shift = Duration.ofHours(25);
    webhooks.test(rotated);
    await(() -> receiver.received.size() == 2);
    assertFalse(
        receiver.received.getLast().headers().get("webhook-signature").getFirst().contains(" "));
  }

  @Test
  void restartsAtRandomTimesLoseNoEvent() throws Exception {
    Random random = new Random(50);
    Set<String> expected = new HashSet<>();
    for (int round = 0; round < 12; round++) {
      for (int i = 0; i < 60; i++) {
        int n = round * 60 + i;
        if (random.nextBoolean()) {
          expected.add("pin.pinned " + pin(alice, n));
        } else {
          expected.add("pin.removed " + want(alice, n, 1, "a"));
          release(alice, n, false);
        }
      }
      start(SOON);
      Thread.sleep(random.nextInt(60));
      stop();
    }
    start(SOON);
    Map<String, Set<String>> ids = new HashMap<>();
    while (ids.size() < expected.size()) {
      Thread.sleep(50);
      for (Received request : receiver.received) {
        String event = request.type() + " " + request.json().at("/data/request_id").asText();
        ids.computeIfAbsent(event, _ -> new HashSet<>()).add(request.id());
      }
    }
    assertEquals(expected, ids.keySet());
    assertTrue(ids.values().stream().allMatch(each -> each.size() == 1));
  }

  @Test
  void aFullQueueDropsItsOldestMessagesAndTellsTheReceiver() throws Exception {
    receiver.status = _ -> 503;
    for (int n = 0; n < 1_500; n++) {
      pin(alice, n);
    }
    start(Collections.nCopies(100, Duration.ofMillis(100)));
    await(() -> alerts().equals(List.of("webhook_events_missed")));
    receiver.status = _ -> 204;
    await(() -> !receiver.ofType("webhook.events_missed").isEmpty() && count(State.PENDING) == 0);
    long dropped = webhooks.queue(hook).head().health().dropped();
    assertTrue(dropped >= 400 && dropped <= 500, "dropped " + dropped);
    assertTrue(log().size() <= 1_100, "log " + log().size());
    await(() -> dispatcher.totals().delivered().sum() == 1_500 - dropped + 1);
    await(() -> alerts().isEmpty());

    List<Message> paged = new ArrayList<>();
    for (Long next = Long.MAX_VALUE; next != null; ) {
      MessageQueue.Page page = webhooks.queue(hook).page(_ -> true, next, 97);
      paged.addAll(page.messages());
      next = page.next();
    }
    assertEquals(
        log().stream().map(Message::id).toList(),
        paged.reversed().stream().map(Message::id).toList());
  }

  @Test
  void aGapInTheChangeLogIsAnnouncedAndDeliveryContinues() throws Exception {
    long first = store.lastChange();
    for (int n = 0; isRetained(first); n++) {
      services
          .registry()
          .put("filler", "one", ("{\"n\":" + n + "}").getBytes(StandardCharsets.UTF_8));
    }
    start(SOON);
    await(() -> receiver.ofType("webhook.events_missed").size() == 1);
    await(() -> alerts().equals(List.of("webhook_events_missed")));
    assertEquals(List.of("webhook.events_missed"), collected());
  }

  private boolean isRetained(long change) {
    try {
      store.changes(change, 1);
      return true;
    } catch (ProblemException e) {
      assertEquals("changes_gone", e.problem().code());
      return false;
    }
  }

  @Test
  void aSwitchToAnotherStoreIsAnnouncedAndDeliveryContinues() throws Exception {
    start(SOON);
    assertEquals(List.of(), collected());
    try (DocumentPinStore _ = store) {
      Database other = Database.open(directory.resolve("other"), DatabaseOptions.DEFAULT);
      store = new DocumentPinStore(other, new PinRules(RetryPolicy.DEFAULT), clock);
      services
          .registry()
          .forEach("webhooks", (id, json) -> other.collection("webhooks").put(id, json));
      active = store;
      await(() -> receiver.ofType("webhook.events_missed").size() == 1);
      assertEquals(List.of("webhook.events_missed"), collected());
      stop();
    }
  }

  @Test
  void migration_withUncollectedEventsInBothStores_deliversEachOnce() throws Exception {
    RequestId old = pin(alice, 1);
    start(SOON);
    assertEquals(List.of("pin.pinned"), typesFor(old));
    stop();
    Database other = Database.open(directory.resolve("other"), DatabaseOptions.DEFAULT);
    DocumentPinStore target = new DocumentPinStore(other, new PinRules(RetryPolicy.DEFAULT), clock);
    Backend source = new Backend("source", store, services.registry());
    try (DocumentPinStore _ = store;
        Mover mover =
            Mover.start(
                source, name -> new Backend(name, target, new DocumentRegistry(other)), clock)) {
      RequestId moved = pin(alice, 2);
      mover.begin("target", 0);
      await(() -> mover.status().state().phase() == Phase.READY);
      mover.tell(Move::switchOver);
      store = target;
      active = target;
      switches = mover.serving()::lastSwitch;
      release(alice, 2, false);
      start(SOON);
      assertEquals(List.of("pin.pinned", "pin.removed"), typesFor(moved));
      assertEquals(List.of("pin.pinned", "pin.pinned", "pin.removed"), collected());
      stop();
    }
  }

  @Test
  void newTimeline_ofTheSameDatabase_isAnnouncedAndLosesNoEvent() throws Exception {
    pin(alice, 1);
    start(SOON);
    assertEquals(List.of("pin.pinned"), collected());
    stop();
    release(alice, 1, false);
    String before = store.history();
    store.close();
    Database.beginBranch(directory.resolve("pins"));
    openStore();
    want(alice, 2, 1, "a");
    assertNotEquals(before, store.history());
    start(SOON);
    assertEquals(List.of("pin.pinned", "webhook.events_missed", "pin.removed"), collected());
  }

  @Test
  void removingTheOwnerDeletesItsWebhooksAndTheirMessages() throws Exception {
    start(SOON);
    webhooks.test(hook);
    await(() -> count(State.DELIVERED) == 1);
    stop();
    services.departures().remove("alice", true);
    clock.shift = Duration.ofMinutes(1);
    services.departures().step();
    start(SOON);
    await(() ->
        Stream.of("webhooks", "webhook-queues", "webhook-messages")
            .allMatch(kind -> services.registry().list(kind, "", 1).isEmpty()));
  }

  private void heartbeat(String id) {
    Instant now = clock.instant();
    services
        .peers()
        .heartbeat(new Peer(id, id, id, List.of(), "", 100, 0, Map.of(), "1", now, now), "session");
  }

  /// Advances the clock, with heartbeats of the `live` peers, until the log has `count` events of a
  /// type.
  private void advanceUntil(String type, int count, String... live) throws InterruptedException {
    await(() -> {
      clock.shift = clock.shift.plusMillis(200);
      List.of(live).forEach(this::heartbeat);
      services.health().step();
      return cidsOf(type).size() >= count;
    });
  }

  private List<Integer> cidsOf(String type) {
    return log().stream()
        .filter(message -> message.type().equals(type))
        .flatMap(message ->
            IntStream.range(0, 10).filter(n -> message.body().contains(cid(n).toString())).boxed())
        .sorted()
        .toList();
  }

  private void restartServer() {
    stop();
    services =
        Services.over(
            store,
            services.registry(),
            ReadCache.NONE,
            services.settings(),
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    services.health().step();
    start(SOON);
  }

  @Test
  void outageIsReportedOnceAcrossRestartsAndEndsOnlyWithAHeartbeat() throws Exception {
    heartbeat("a");
    pin(alice, 1);
    pin(alice, 2);
    pin(services.owners().ensure("bob"), 3);
    want(alice, 4, 1, "a");
    start(SOON);
    advanceUntil("pin.unavailable", 2);

    // The restarted server presumes for three heartbeats that the peer is live.
    restartServer();
    pin(alice, 5);
    advanceUntil("pin.unavailable", 3);
    assertEquals(List.of(), cidsOf("pin.available"));

    release(alice, 2, false);
    restartServer();
    advanceUntil("pin.available", 2, "a");
    await(() -> services.registry().list("webhook-losses", "", 1).isEmpty());
    assertEquals(List.of(1, 2, 5), cidsOf("pin.unavailable"));
    assertEquals(List.of(1, 5), cidsOf("pin.available"));
  }

  @Test
  void lastReplicaThatIsMissingOrRemovedIsReportedUntilItIsPinnedAgain() throws Exception {
    pin(alice, 1);
    pin(alice, 2);
    pin(alice, 3);
    clock.shift = Duration.ofSeconds(5);
    store.apply(new Command.Verify(cid(1), "a", false)).orThrow();
    store.apply(new Command.Assign(cid(2), on("b"), "a", null)).orThrow();
    start(SOON);
    advanceUntil("pin.unavailable", 2, "a", "b");
    report(1, "a", Observation.PINNED);
    report(2, "b", Observation.PINNED);
    advanceUntil("pin.available", 2, "a", "b");
    assertEquals(List.of(1, 2), cidsOf("pin.unavailable"));
    assertEquals(List.of(1, 2), cidsOf("pin.available"));
  }

  @Test
  void lossesBeyondTheLimitOfAnOwnerAreReportedAsMissed() throws Exception {
    IntStream.range(0, 10_300).forEach(n -> pin(alice, n));
    while (services.health().step()) {
      // Each step reads one page.
    }
    clock.shift = Duration.ofMinutes(1);
    dispatcher =
        new Dispatcher(
            services, () -> active, switches, transport, keys, new DeliveryPolicy(LATE, 100_000));
    dispatcher.start();
    await(() ->
        webhooks.queue(hook).page(_ -> true, Long.MAX_VALUE, 1).messages().stream()
            .anyMatch(message -> message.body().contains("too many pins")));
    int stored = 0;
    for (byte[] json : services.registry().list("webhook-losses", "", 1_000).values()) {
      stored += new JsonMapper().readTree(json).path("cids").size();
    }
    assertEquals(10_000, stored);
  }

  @Test
  void sharedStore_serverWithoutHealthCounts_getsThemFromAnother() throws Exception {
    Services other = sharedServer("other");

    other.health().disable();
    DeliveryPolicy policy = new DeliveryPolicy(SOON, 1_000);
    try (Dispatcher standby =
        new Dispatcher(other, () -> active, switches, transport, keys, policy)) {
      standby.start();
      pin(alice, 1);
      await(() -> !receiver.received.isEmpty());
      services = sharedServer("counting");
      dispatcher = new Dispatcher(services, () -> active, switches, transport, keys, policy);
      dispatcher.start();
      advanceUntil("pin.unavailable", 1);
    }
  }
}
