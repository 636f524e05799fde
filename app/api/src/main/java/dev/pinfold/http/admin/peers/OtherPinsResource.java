package dev.pinfold.http.admin.peers;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.ItemSink;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Ndjson;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.reconcile.PendingUploads;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.space.CollectionGate;
import dev.pinfold.pins.work.OtherPinRequests;
import dev.pinfold.pins.work.OtherPinRequests.Request;
import dev.pinfold.pins.work.OtherPinRequests.Result;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Lists and removes a daemon's *other pins*, which belong neither to a placement nor to an upload.
/// The peer's agent does the work, and the responses are streamed while the server waits for it.
public record OtherPinsResource(Services services, Audit audit) {
  private static final int PAGE_MAX = 5_000;
  private static final int REMOVALS_MAX = 100;
  private static final int ID_CHARS_MAX = 64;
  private static final int ERROR_CHARS_MAX = 4_096;
  private static final Duration POLL_FIRST = Duration.ofMillis(50);
  private static final Duration POLL_LAST = Duration.ofSeconds(2);
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

  private OtherPinRequests requests() {
    return new OtherPinRequests(services.registry(), services.clock());
  }

  public void list(Exchange exchange) {
    Parameters.of(exchange);
    Peer peer = available(PeersResource.known(exchange, services.peers()));
    exchange.waits();
    exchange.stream(Ndjson.CONTENT_TYPE, WhenEmpty.EMPTY_BODY, sink -> list(peer, sink));
  }

  private void list(Peer peer, ItemSink sink) {
    String after = "";
    while (true) {
      Result result = ask(peer, after, List.of(), sink);
      SortedMap<String, String> page = result.pins();
      page.forEach(
          (cid, mode) -> {
            if (!isManaged(peer, cid)) {
              sink.item(
                  Json.document(
                      json -> json.beginObject().text("cid", cid).text("mode", mode).endObject()));
            }
          });
      if (!result.more()) {
        return;
      }
      if (page.isEmpty() || page.lastKey().compareTo(after) <= 0) {
        throw unavailable("the peer's agent has repeated a page of its list");
      }
      after = page.lastKey();
    }
  }

  private boolean isManaged(Peer peer, String text) {
    Cid cid;
    try {
      cid = Cid.parse(text);
    } catch (ProblemException _) {
      // A daemon can pin CIDs that Pinfold rejects.
      return false;
    }
    Pin pin = services.store().pin(cid);
    String upload = PendingUploads.ROOT_KEY + peer.ipfsId() + " " + cid;
    return (pin != null
            && pin.placements().keySet().stream().anyMatch(other -> hasDaemonOf(peer, other)))
        || RecordKind.SERVER.get(services.registry(), upload) != null;
  }

  private boolean hasDaemonOf(Peer peer, String id) {
    Peer other = services.peers().find(id);
    return other != null
        && (id.equals(peer.id())
            || (!other.ipfsId().isEmpty() && other.ipfsId().equals(peer.ipfsId())));
  }

  public void remove(Exchange exchange) {
    List<String> texts = Members.body(exchange).only("cids").object().required("cids").asTexts();
    if (texts.size() > REMOVALS_MAX) {
      throw Members.invalid("$.cids", texts.size() + " CIDs", "up to " + REMOVALS_MAX);
    }
    List<Cid> cids = texts.stream().map(Cid::parse).distinct().toList();
    Peer peer = available(PeersResource.known(exchange, services.peers()));
    if (services.work().restoreMark().holdsUnpins()) {
      throw unavailable("unpins are suspended after a restore; finish the restore first");
    }
    Map<String, @Nullable String> kept = new HashMap<>();
    cids.forEach(cid -> kept.put(cid.toString(), obstacle(peer, cid)));
    List<String> removable =
        cids.stream().map(Cid::toString).filter(cid -> kept.get(cid) == null).toList();
    for (String cid : removable) {
      String details = "peer " + peer.id() + ": removal of the other pin " + cid;
      audit.note(exchange, AuditEvent.Kind.CLUSTER_CHANGED, null, details);
    }
    exchange.waits();
    exchange.stream(
        Ndjson.CONTENT_TYPE,
        WhenEmpty.EMPTY_BODY,
        sink -> {
          if (!removable.isEmpty()) {
            Map<String, String> reasons = ask(peer, "", removable, sink).kept();
            removable.forEach(cid -> kept.put(cid, reasons.get(cid)));
          }
          for (Cid cid : cids) {
            sink.item(
                Json.document(
                    json ->
                        json.beginObject()
                            .text("cid", cid.toString())
                            .text("error", kept.get(cid.toString()))
                            .endObject()));
          }
        });
  }

  /// Returns why a pin must stay on a daemon, or null.
  private @Nullable String obstacle(Peer peer, Cid cid) {
    if (isManaged(peer, cid.toString())) {
      return "Pinfold manages this pin; remove its requests instead";
    }
    Pin pin = services.store().pin(cid);
    PinHealth health = pin == null ? null : services.health().of(pin);
    return health == PinHealth.UNAVAILABLE || health == PinHealth.PENDING
        ? "the CID is requested and " + health.word() + ", so this may be its only copy"
        : null;
  }

  private Peer available(String id) {
    Peer peer = services.peers().find(id);
    String outage = peer == null ? "the peer was removed" : services.peers().outages().reason(id);
    if (outage != null) {
      throw unavailable(outage);
    }
    if (new CollectionGate(services.registry()).isUnchecked(id)) {
      throw unavailable("the peer's agent cannot list or remove other pins; upgrade the agent");
    }
    return Objects.requireNonNull(peer);
  }

  /// Sends a request to the agent, and waits for its result.
  private Result ask(Peer peer, String after, List<String> remove, ItemSink sink) {
    String id = requests().open(peer.id(), after, remove);
    if (id == null) {
      throw unavailable("another request for this peer's other pins is running; retry later");
    }
    try {
      services.work().requestHeartbeat(peer.id());
      Result result = await(peer, id, sink);
      if (!result.error().isEmpty()) {
        throw unavailable("the peer's agent has failed: " + result.error());
      }
      return result;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The request was interrupted."),
          e);
    } finally {
      requests().close(peer.id(), id);
    }
  }

  private Result await(Peer peer, String id, ItemSink sink) throws InterruptedException {
    Backoff backoff = new Backoff(POLL_FIRST, POLL_LAST);
    long written = System.nanoTime();
    while (true) {
      Request request = requests().get(peer.id());
      if (request == null || !request.id().equals(id)) {
        throw unavailable(
            "the peer's agent did not respond in "
                + OtherPinRequests.TIMEOUT.toMinutes()
                + " minutes");
      }
      Result result = request.result();
      if (result != null) {
        return result;
      }
      available(peer.id());
      if (System.nanoTime() - written > KEEP_ALIVE.toNanos()) {
        written = System.nanoTime();
        // This also detects a client that has disconnected.
        sink.item(new byte[] {'\n'});
      }
      Thread.sleep(backoff.next());
    }
  }

  /// Receives the result from the agent.
  public void report(Exchange exchange) {
    String peer = PeersResource.known(exchange, services.peers());
    Members body = Members.body(exchange);
    Result result =
        new Result(
            new TreeMap<>(texts(body, "pins", PAGE_MAX)),
            body.bool("more", false),
            texts(body, "kept", REMOVALS_MAX),
            body.text("error", "", ERROR_CHARS_MAX));
    requests().answer(peer, body.required("id", ID_CHARS_MAX), result);
    exchange.json(Json.document(json -> json.beginObject().endObject()));
  }

  private static Map<String, String> texts(Members body, String field, int max) {
    JsonValue value = body.object().optional(field);
    Map<String, String> texts = value == null ? Map.of() : value.asTextMap();
    if (texts.size() > max) {
      throw Members.invalid("$." + field, texts.size() + " CIDs", "up to " + max);
    }
    return texts;
  }

  private static ProblemException unavailable(String reason) {
    return new ProblemException(
        Problem.of(Problem.Kind.CONFLICT, ErrorCodes.OTHER_PINS_UNAVAILABLE, reason));
  }
}
