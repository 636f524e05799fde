package dev.pinfold.bench.endurance;

import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.endurance.Account.Holding;
import dev.pinfold.bench.endurance.Account.Time;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import dev.pinfold.systems.Zipf;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// The request mix of 1,000 owners with Zipf-distributed activity, and the record of its effects.
/// The most active owner has the loaded pins. As many pins are removed as are created.
///
/// Thread-safe.
final class Workload {

  /// A kind of request, with its share in percent.
  enum Kind {
    PIN(25),
    PIN_WITH_TTL(5),
    REPLACE(10),
    UNPIN(15),
    UNPIN_LOADED(10),
    FIRST_PAGE(25),
    OLDER_PAGE(5),
    SEARCH(5);

    private final int percent;

    Kind(int percent) {
      this.percent = percent;
    }

    static Kind next(RandomGenerator random) {
      int left = random.nextInt(100);
      for (Kind kind : values()) {
        left -= kind.percent;
        if (left < 0) {
          return kind;
        }
      }
      throw new IllegalStateException("the shares add up to less than 100");
    }
  }

  private static final int OWNERS = 1_000;
  private static final int OWNERS_PER_WEBHOOK = 10;
  private static final Duration TTL = Duration.ofSeconds(30);

  /// The bill is correct if a request is removed at most this long after it expires.
  private static final Duration EXPIRY_DELAY_MAX = Duration.ofSeconds(30);

  /// A replaced root is billed until its successor is pinned, which may take this long.
  private static final Duration RETENTION_MAX = Duration.ofSeconds(30);

  private final List<ServerProcess> servers;
  private final WebhookReceiver webhooks;
  private final List<Account> accounts = new ArrayList<>();
  private final LoadedPins loaded;
  private final Zipf activity = new Zipf(OWNERS, 1);
  private final Instant started = Instant.now();

  /// The number of the next new pin, which is above those of the loaded pins.
  private final AtomicLong nextPin = new AtomicLong(1L << 41);

  /// Creates the owners, their tokens and their webhooks.
  Workload(List<ServerProcess> servers, WebhookReceiver webhooks, long loadedPins)
      throws IOException, InterruptedException {
    this.servers = servers;
    this.webhooks = webhooks;
    try (Client admin = Client.admin(servers)) {
      for (int rank = 0; rank < OWNERS; rank++) {
        String name = rank == 0 ? PinSets.OWNER : "owner-" + rank;
        String path = "/v1/owners/" + name;
        boolean subscribed = rank % OWNERS_PER_WEBHOOK == 1;
        if (rank > 0) {
          admin.call("POST", "/v1/owners", "{\"name\":\"" + name + "\"}");
        }
        if (subscribed) {
          admin.call("POST", path + "/webhooks", "{\"url\":\"" + webhooks.url() + "\"}");
        }
        String token =
            admin.send(RawHttp.request("POST", path + "/tokens", "", "{}")).field("token");
        accounts.add(new Account(name, token, subscribed));
      }
      long midnight =
          LocalDate.parse(admin.get("/v1/usage?limit=1").path("ledger_since").asText())
              .atStartOfDay(ZoneOffset.UTC)
              .toEpochSecond();
      this.loaded = new LoadedPins(loadedPins, new Time(midnight, midnight));
    }
  }

  /// Returns the owners. The first one also has the [#loaded] pins.
  List<Account> accounts() {
    return accounts;
  }

  LoadedPins loaded() {
    return loaded;
  }

  /// One client of the workload. Not thread-safe.
  final class Session implements AutoCloseable {
    private final Client admin = Client.admin(servers);
    private final Client pinning = Client.pinning(servers);
    private final RandomGenerator random;

    Session(RandomGenerator random) {
      this.random = random;
    }

    /// See [Client#reportRejections]. After a rejection, the record no longer matches the store.
    void reportRejections() {
      admin.reportRejections();
      pinning.reportRejections();
    }

    /// Sends a random request, and returns its kind. An owner without pins lists them instead of
    /// removing one.
    ///
    /// @throws IllegalStateException if the server rejects it
    Kind next() throws IOException, InterruptedException {
      Kind kind = Kind.next(random);
      Account owner = accounts.get(activity.next(random));
      switch (kind) {
        case PIN -> pin(owner, "/pins");
        case PIN_WITH_TTL -> pinWithTtl(owner);
        case REPLACE -> kind = replace(owner);
        case UNPIN -> kind = unpin(owner);
        case UNPIN_LOADED -> kind = unpinLoaded(owner);
        case FIRST_PAGE -> list(owner, "");
        case OLDER_PAGE -> list(owner, "&before=" + randomTime());
        case SEARCH -> search(owner);
      }
      return kind;
    }

    /// Builds a request that creates a pin. In a cluster, a retry must not create a second one.
    private byte[] creation(String method, String path, String token, long number, String body) {
      String key = servers.size() > 1 ? "Idempotency-Key: " + number + "\r\n" : "";
      return RawHttp.request(method, path, token, key, body);
    }

    private static String description(long number, String metadataField) {
      return "\"name\":\""
          + PinLines.name(number)
          + "\",\""
          + metadataField
          + "\":{\"kind\":\""
          + PinLines.kind(number)
          + "\",\"network\":\""
          + PinLines.network(number)
          + "\"}";
    }

    private void expect(Account owner, String event, String cid, long dueMillis) {
      if (owner.isSubscribed()) {
        webhooks.expect(event, cid, dueMillis);
      }
    }

    private Time pin(Account owner, String path) throws IOException, InterruptedException {
      long number = nextPin.getAndIncrement();
      String cid = PinLines.cid(number);
      String body = "{\"cid\":\"" + cid + "\"," + description(number, "meta") + "}";
      long sent = System.currentTimeMillis();
      expect(owner, "pin.pinned", cid, sent);
      String id =
          pinning.send(creation("POST", path, owner.token(), number, body)).field("requestid");
      Time created = Time.since(sent);
      owner.add(new Holding(id, cid, PinLines.name(number), SimulatedPeers.size(cid), created));
      return created;
    }

    private void pinWithTtl(Account owner) throws IOException, InterruptedException {
      long number = nextPin.getAndIncrement();
      String cid = PinLines.cid(number);
      String body =
          "{\"expire_in\":\"" + TTL.toSeconds() + "s\"," + description(number, "metadata") + "}";
      long sent = System.currentTimeMillis();
      expect(owner, "pin.expired", cid, sent + TTL.toMillis());
      String path = "/v1/owners/" + owner.name() + "/pins/" + cid;
      RawHttp.Answer response = admin.send(creation("PUT", path, "", number, body));
      long expires = Instant.parse(response.field("expire_at")).getEpochSecond();
      owner.bill(Time.since(sent), new Time(expires, expires + EXPIRY_DELAY_MAX.toSeconds()));
    }

    private Kind replace(Account owner) throws IOException, InterruptedException {
      Holding old = owner.take(random);
      if (old == null) {
        list(owner, "");
        return Kind.FIRST_PAGE;
      }
      expect(owner, "pin.removed", old.cid(), System.currentTimeMillis());
      Time replaced = pin(owner, "/pins/" + old.id());
      owner.bill(
          old.created(),
          new Time(replaced.earliest(), replaced.latest() + RETENTION_MAX.toSeconds()));
      return Kind.REPLACE;
    }

    private Kind unpin(Account owner) throws IOException, InterruptedException {
      Holding old = owner.take(random);
      if (old == null) {
        list(owner, "");
        return Kind.FIRST_PAGE;
      }
      expect(owner, "pin.removed", old.cid(), System.currentTimeMillis());
      owner.bill(old.created(), delete(pinning, "/pins/" + old.id(), owner.token()));
      return Kind.UNPIN;
    }

    private Kind unpinLoaded(Account otherwise) throws IOException, InterruptedException {
      OptionalLong number = loaded.take();
      if (number.isEmpty()) {
        return unpin(otherwise);
      }
      String path = "/v1/owners/" + PinSets.OWNER + "/pins/" + PinLines.cid(number.getAsLong());
      accounts.getFirst().bill(loaded.billedSince(), delete(admin, path, ""));
      return Kind.UNPIN_LOADED;
    }

    private Instant randomTime() {
      return Instant.ofEpochMilli(
          random.nextLong(started.toEpochMilli(), System.currentTimeMillis() + 1));
    }

    private void list(Account owner, String filter) throws IOException, InterruptedException {
      pinning.send(RawHttp.request("GET", "/pins?limit=20" + filter, owner.token(), "")).orThrow();
    }

    private void search(Account owner) throws IOException, InterruptedException {
      String word = "dataset-" + random.nextInt(10_000) + "%2F";
      admin.call("GET", "/v1/search?owner=" + owner.name() + "&q=" + word, "");
    }

    @Override
    public void close() throws IOException {
      try (admin) {
        pinning.close();
      }
    }
  }

  /// Deletes a request, and returns the time of the change.
  static Time delete(Client client, String path, String token)
      throws IOException, InterruptedException {
    long sent = System.currentTimeMillis();
    RawHttp.Answer answer = client.send(RawHttp.request("DELETE", path, token, ""));
    // An attempt whose response was lost may have deleted the request.
    if (answer.status() != 404 || !client.wasRetried()) {
      answer.orThrow();
    }
    return Time.since(sent);
  }

  /// Returns the time after the last request at which every pin with a TTL must be gone.
  static Duration expiryTime() {
    return TTL.plus(EXPIRY_DELAY_MAX);
  }
}
