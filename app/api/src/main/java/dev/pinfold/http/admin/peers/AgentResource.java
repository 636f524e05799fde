package dev.pinfold.http.admin.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.ItemSink;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Ndjson;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.hosts.PeerGateways;
import dev.pinfold.pins.rules.AdmissionRules;
import dev.pinfold.pins.rules.DirectRules;
import dev.pinfold.pins.service.Assignment;
import dev.pinfold.pins.service.ByteQuotas;
import dev.pinfold.pins.service.GarbageCollections;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PeerWork;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinChecks;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.space.SpaceEstimates;
import dev.pinfold.pins.work.BackupTransfers;
import dev.pinfold.pins.work.OtherPinRequests;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The server side of the agent protocol, which `app/agent/PROTOCOL.md` specifies.
///
/// All routes but the heartbeat return 404 for a peer that is not registered.
public final class AgentResource {

  private static final int PROTOCOL = 3;

  /// Marking items as fresh costs a read of the store, and saves calls only in a burst.
  private static final int FRESH_ITEMS_MIN = 8;

  private static final int PAGE_MAX = 1_000;
  private static final int CID_CHARS_MAX = 2_048;
  private static final int ERROR_CHARS_MAX = 1_000;
  private static final int WORK = 64;
  private static final int PER_GROUP_MAX = 5_000;

  private static final int WAIT_MILLIS_MAX = 60_000;

  /// Limits each list of origins in an item, because agents accept lines of up to 64 KiB.
  private static final int ORIGINS_BYTES_MAX = 16_000;

  private static final int NEIGHBOR_ADDRESSES_MAX = 32;
  private static final Pattern BUCKET = Pattern.compile("[0-9]{1,3}");

  private final PeerWork work;
  private final GarbageCollections collections;
  private final Peers peers;
  private final PeerGateways gateways;
  private final OtherPinRequests otherPins;
  private final PinStore store;
  private final Clock clock;
  private final ConfirmedClock confirmedClock;

  public AgentResource(
      PeerWork work,
      GarbageCollections collections,
      Peers peers,
      PeerGateways gateways,
      OtherPinRequests otherPins,
      PinStore store,
      Clock clock,
      ConfirmedClock confirmedClock) {
    this.work = work;
    this.collections = collections;
    this.peers = peers;
    this.gateways = gateways;
    this.otherPins = otherPins;
    this.store = store;
    this.clock = clock;
    this.confirmedClock = confirmedClock;
  }

  public void heartbeat(Exchange exchange) {
    String peer = PeersResource.id(exchange);
    Members body = Members.body(exchange);
    Heartbeat heartbeat = Heartbeat.read(peer, body, clock.instant());
    PeerGateways.Report gateway = GatewayReports.read(exchange, body);
    work.outside().announce(peer, body.bool("pins_offline", false));
    // Only the operator decides where a peer is, and so which content it may store.
    Duration interval =
        work.heartbeat(
            exchange.principal().right() == Right.PEER
                ? peers.withoutOwnTags(heartbeat.peer())
                : heartbeat.peer(),
            heartbeat.host());
    if (body.has("clock")) {
      Members reading = Members.of(body.object().required("clock").asObject());
      reading.object().required("time");
      confirmedClock.witness(
          peer,
          Instant.ofEpochMilli(reading.number("time", 0, 0, Long.MAX_VALUE)),
          Duration.ofMillis(reading.number("steady_ms", 0, 0, Long.MAX_VALUE)));
    }
    if (gateway != null) {
      gateways.report(peer, gateway);
    }
    BackupTransfers backup = work.backup();
    BackupTransfers.Export export =
        backup == null ? null : backup.heartbeat(peer, AgentBackupResource.report(body));
    collections.register(peer, heartbeat.host().session(), body.bool("checks_deletions", false));
    String collection = collection(peer, heartbeat.collection());
    Heartbeat.Swarm swarm = heartbeat.swarm();
    PinChecks.Pending checks = work.takeChecks(peer);
    List<SpaceEstimates.Question> questions =
        body.has("estimates") ? work.estimates().heartbeat(peer, estimates(body)) : List.of();
    peers.mesh().report(peer, swarm.connected(), swarm.isolated());
    exchange.json(
        Json.document(json -> {
          json.beginObject().number("interval_ms", interval.toMillis());
          json.number("protocol", PROTOCOL);
          neighbors(peers.mesh().neighbors(heartbeat.peer()), swarm.version(), json);
          json.beginObject("confirmation")
              .number("id", work.confirmationId(peer))
              .number("time", clock.millis())
              .endObject();
          if (checks != null) {
            checks(checks, json);
          }
          if (!questions.isEmpty()) {
            questions(questions, json);
          }
          if (export != null) {
            AgentBackupResource.write(export, json);
          }
          if (collection != null) {
            json.text("gc", collection);
          }
          printOtherPins(peer, json);
          printIgnoredTags(heartbeat.peer(), json);
          RestoreMark.Restore restore = work.restoreMark().last();
          if (restore != null) {
            json.text("restore", restore.id());
          }
          json.endObject();
        }));
  }

  private void printIgnoredTags(Peer reported, JsonWriter json) {
    Peer known = peers.find(reported.id());
    if (known != null && !known.tags().entrySet().containsAll(reported.tags().entrySet())) {
      json.texts("assigned_tags", known.tags());
    }
  }

  private void printOtherPins(String peer, JsonWriter json) {
    OtherPinRequests.Request request = otherPins.get(peer);
    if (request != null && request.result() == null) {
      json.beginObject("other_pins")
          .text("id", request.id())
          .text("after", request.after())
          .texts("remove", request.remove())
          .endObject();
    }
  }

  /// Returns the id of the collection that a peer should run. An operator's request comes first.
  private @Nullable String collection(String peer, GarbageCollections.@Nullable Told told) {
    String requested = collections.heartbeat(peer, told);
    GarbageCollections.Outcome outcome = told == null ? null : told.outcome();
    String scheduled =
        work.space()
            .collections()
            .heartbeat(
                peer,
                told == null ? "" : told.id(),
                outcome == null ? null : outcome.error(),
                !collections.isPending(
                    id -> Stream.ofNullable(peers.find(id)).anyMatch(peers::isAlive)));
    return requested == null ? scheduled : requested;
  }

  /// Writes the neighbors, unless the agent already has this version of the list.
  private static void neighbors(List<Peer> neighbors, String known, JsonWriter json) {
    CRC32C checksum = new CRC32C();
    neighbors.forEach(peer -> checksum.update((peer.ipfsId() + addresses(peer)).getBytes(UTF_8)));
    String version = Long.toHexString(checksum.getValue());
    if (!version.equals(known)) {
      json.beginObject("swarm").text("version", version).beginArray("neighbors");
      for (Peer peer : neighbors) {
        json.beginObject()
            .text("id", peer.ipfsId())
            .texts("addresses", addresses(peer))
            .endObject();
      }
      json.endArray().endObject();
    }
  }

  private static List<String> addresses(Peer peer) {
    return peer.ipfsAddresses().stream().sorted().limit(NEIGHBOR_ADDRESSES_MAX).toList();
  }

  private static Map<Cid, Long> estimates(Members heartbeat) {
    Map<Cid, Long> results = new LinkedHashMap<>();
    for (JsonValue value : heartbeat.object().required("estimates").asElements()) {
      value.asObject().required("absent_bytes");
      Members result = Members.of(value.asObject());
      results.put(
          cid(result), result.number("absent_bytes", 0, SpaceEstimates.DEFERRED, Long.MAX_VALUE));
    }
    return results;
  }

  private static void questions(List<SpaceEstimates.Question> questions, JsonWriter json) {
    json.beginArray("estimate");
    for (SpaceEstimates.Question question : questions) {
      json.beginObject()
          .text("cid", question.cid().toString())
          .number("size_bytes", question.sizeBytes())
          .text("mode", question.mode() == PinMode.DIRECT ? "direct" : "recursive")
          .bool("backup", question.backup())
          .endObject();
    }
    json.endArray();
  }

  private static void checks(PinChecks.Pending checks, JsonWriter json) {
    json.bool("verify", checks.all()).beginObject("check");
    checks.cids().forEach((cid, mode) -> json.text(cid.toString(), mode.word()));
    json.endObject().texts("hashed", checks.hashed().stream().map(Cid::toString).toList());
  }

  /// Returns the peer of a request that takes work or reports on it. An outdated agent continues to
  /// send such requests after its heartbeats are rejected.
  private String agentOf(Exchange exchange) {
    String peer = PeersResource.known(exchange, peers);
    if (peers.hasOutdatedAgent(peer)) {
      throw Heartbeat.outdatedAgent();
    }
    peers.sessions().check(peer, exchange.header(PeersResource.SESSION_HEADER));
    return peer;
  }

  // ---- work

  public void work(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "max", "wait_ms", "per_group");
    int perGroup = (int) parameters.number("per_group", PER_GROUP_MAX, 1, PER_GROUP_MAX);
    int max = (int) parameters.number("max", WORK, 1, PeerWork.WORK_MAX);
    Duration wait = Duration.ofMillis(parameters.number("wait_ms", 0, 0, WAIT_MILLIS_MAX));
    String peer = agentOf(exchange);
    try {
      sendWork(exchange, peer, max, perGroup, wait);
    } catch (RuntimeException e) {
      // The items would otherwise wait for their leases to expire.
      work.cancelWork(peer);
      throw e;
    }
  }

  private void sendWork(Exchange exchange, String peer, int max, int perGroup, Duration wait) {
    List<Pin> pins;
    exchange.waits();
    try {
      if (exchange.method().equals("HEAD")) {
        // The response has no body, so nothing may be leased.
        pins = List.of();
      } else {
        pins = work.work(peer, max, perGroup, wait);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The server is shutting down."),
          e);
    }
    boolean fresh = pins.size() >= FRESH_ITEMS_MIN && !work.mayHaveOtherPins(peer);
    exchange.stream(
        Ndjson.CONTENT_TYPE,
        WhenEmpty.EMPTY_BODY,
        sink -> {
          for (Pin pin : pins) {
            Set<String> named = new LinkedHashSet<>();
            Assignment assignment = work.assignment(peer, pin, named::add);
            sink.item(
                Json.document(
                    json -> item(peer, assignment, named, work.bytesMax(pin), fresh, json)));
          }
        });
  }

  private static void origins(String field, Collection<String> origins, JsonWriter json) {
    if (origins.isEmpty()) {
      return;
    }
    json.beginArray(field);
    int bytes = 0;
    for (String origin : origins) {
      bytes += Json.document(one -> one.text(origin)).length + 1;
      if (bytes <= ORIGINS_BYTES_MAX) {
        json.text(origin);
      }
    }
    json.endArray();
  }

  private void item(
      String peer,
      Assignment assignment,
      Set<String> named,
      long bytesMax,
      boolean fresh,
      JsonWriter json) {
    Pin pin = assignment.pin();
    Placement placement = assignment.placement();
    boolean held = placement.status().intent() == PinIntent.HELD;
    json.beginObject()
        .text("cid", pin.cid().toString())
        .text("action", held ? "pin" : "unpin")
        .number("epoch", placement.epoch())
        .number("attempts", placement.attempts());
    if (held) {
      json.text("mode", pin.mode().word())
          .number("owner", assignment.owner())
          .text("priority", assignment.priority().word());
      origins("origins", assignment.origins(), json);
      if (!named.isEmpty()) {
        origins("named_origins", named, json);
        json.texts(
            "allowed_networks",
            work.originPolicy().addresses().allowed().stream()
                .map(network -> network.base().getHostAddress() + "/" + network.prefixBits())
                .toList());
      }
      if (bytesMax != ByteQuotas.UNLIMITED) {
        json.number("bytes_max", bytesMax);
      }
      if (work.needsCheck(peer, pin)) {
        json.bool("check", true);
      }
      if (fresh && placement.attempts() == 0) {
        json.bool("fresh", true);
      }
      if (work.needsNarrowing(peer, pin)) {
        json.bool("narrow", true);
      }
      if (DirectRules.needsRoot(pin)) {
        json.bool("root_first", true);
      }
      if (work.outside().isOutside(peer, pin)) {
        json.bool("offline", true);
      }
      BackupTransfers backup = work.backup();
      BackupTransfers.Source source =
          backup == null ? BackupTransfers.Source.NONE : backup.source(peer, pin);
      if (source != BackupTransfers.Source.NONE) {
        json.text("backup", source.name().toLowerCase(Locale.ROOT));
      }
      Cid from = pin.spec().pinUpdate();
      if (from != null) {
        json.text("update_from", from.toString());
      }
    }
    json.endObject();
  }

  // ---- acknowledgements

  public void acknowledge(Exchange exchange) {
    String peer = agentOf(exchange);
    List<Command.Acknowledge> told = Ndjson.all(exchange, line -> acknowledgement(peer, line));
    List<Outcome> outcomes = work.acknowledge(told);
    outcomes.forEach(AgentResource::check);
    answer(
        exchange,
        sink -> {
          for (int i = 0; i < outcomes.size(); i++) {
            Cid cid = told.get(i).cid();
            Outcome outcome = outcomes.get(i);
            sink.item(Json.document(json -> acknowledged(cid, outcome, json)));
          }
        });
  }

  private static Command.Acknowledge acknowledgement(String peer, JsonObject line) {
    Members members = Members.of(line);
    String word = members.required("state", 64);
    Observation state =
        switch (word) {
          case "pinning" -> Observation.PINNING;
          case "pinned" -> Observation.PINNED;
          case "failed" -> Observation.FAILED;
          case "unpinning" -> Observation.UNPINNING;
          case "unpinned" -> Observation.UNPINNED;
          default ->
              throw Members.invalid(
                  "$.state", word, "pinning, pinned, failed, unpinning or unpinned");
        };
    String error =
        members.text(state == Observation.PINNING ? "waiting" : "error", "", Integer.MAX_VALUE);
    line.required("epoch");
    return new Command.Acknowledge(
        cid(members),
        peer,
        members.number("epoch", 0, 0, Long.MAX_VALUE),
        state,
        error.length() > ERROR_CHARS_MAX ? error.substring(0, ERROR_CHARS_MAX) : error,
        Math.max(0, members.number("size_bytes", 0, -1, Long.MAX_VALUE)),
        null,
        findings(line));
  }

  private static Findings findings(JsonObject line) {
    Members members = Members.of(line);
    Findings.Hashed hashed =
        members.bool("hashed", false) ? Findings.Hashed.YES : Findings.Hashed.NO;
    return new Findings(
        line.optional("hashed") == null ? Findings.Hashed.UNSTATED : hashed,
        members.bool("synced", false),
        members.bool("damaged", false),
        members.bool("direct", false),
        members.number("root_bytes", 0, 0, Long.MAX_VALUE));
  }

  private static Cid cid(Members members) {
    return Cid.parse(members.required("cid", CID_CHARS_MAX));
  }

  /// Any outcome other than accepted or stale fails the whole request. The agent retries it, which
  /// is safe because reports are idempotent.
  private static void check(Outcome outcome) {
    if (!(outcome instanceof Outcome.Stale)) {
      outcome.orThrow();
    }
  }

  private static void acknowledged(Cid cid, Outcome outcome, JsonWriter json) {
    json.beginObject().text("cid", cid.toString());
    if (outcome instanceof Outcome.Stale(_, long epoch)) {
      json.text("result", "stale");
      json.text("now", epoch == 0 ? "none" : "unpin");
      json.number("epoch", epoch);
    } else {
      json.text("result", "accepted");
    }
    json.endObject();
  }

  // ---- verification

  public void digests(Exchange exchange) {
    Parameters _ = Parameters.of(exchange);
    String peer = PeersResource.known(exchange, peers);
    long queued = store.placementCounts(peer).getOrDefault(PlacementStatus.QUEUED, 0L);
    List<String> digests = store.digests(peer).stream().map(HexFormat.of()::toHexDigits).toList();
    exchange.json(
        Json.document(json ->
            json.beginObject().number("queued", queued).texts("digests", digests).endObject()));
  }

  public void placements(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "max", "after", "status", "buckets");
    BitSet buckets = buckets(parameters);
    int max = (int) parameters.number("max", PAGE_MAX, 1, PAGE_MAX);
    Set<PlacementStatus> statuses = statuses(parameters);
    String after = parameters.text("after");
    String peer = PeersResource.known(exchange, peers);
    PinStore.PinPage page;
    if (statuses.stream().noneMatch(PlacementStatus::isSettled)) {
      page = store.unsettled(peer, statuses, max, after);
    } else {
      page = store.placed(peer, buckets, after == null ? null : token(after), max);
    }
    answer(
        exchange,
        sink -> {
          for (Pin pin : page.pins()) {
            Placement placement = pin.placements().get(peer);
            if (placement != null
                && statuses.contains(placement.status())
                && buckets.get(PinDigests.bucket(pin.cid()))) {
              sink.item(Json.document(json -> placement(peer, pin, placement, json)));
            }
          }
          sink.item(
              Json.document(json -> json.beginObject().text("next", page.next()).endObject()));
        });
  }

  /// Parses the `buckets` parameter. Without it, all buckets are selected.
  private static BitSet buckets(Parameters parameters) {
    BitSet buckets = new BitSet();
    for (String number : parameters.list("buckets", PinDigests.BUCKETS)) {
      int bucket = BUCKET.matcher(number).matches() ? Integer.parseInt(number) : -1;
      if (bucket < 0 || bucket >= PinDigests.BUCKETS) {
        throw Parameters.invalid(
            "buckets", number, "whole numbers from 0 to " + (PinDigests.BUCKETS - 1));
      }
      buckets.set(bucket);
    }
    return buckets.isEmpty() ? PinDigests.allBuckets() : buckets;
  }

  /// Parses the `status` parameter. Without it, all statuses are selected.
  private static Set<PlacementStatus> statuses(Parameters parameters) {
    List<String> words = parameters.list("status", PlacementStatus.values().length);
    Set<PlacementStatus> statuses = EnumSet.noneOf(PlacementStatus.class);
    Set<String> known = new LinkedHashSet<>();
    for (PlacementStatus status : PlacementStatus.values()) {
      known.add(word(status));
      if (words.isEmpty() || words.contains(word(status))) {
        statuses.add(status);
      }
    }
    for (String word : words) {
      if (!known.contains(word)) {
        throw Parameters.invalid("status", word, String.join(", ", known));
      }
    }
    return statuses;
  }

  private void placement(String peer, Pin pin, Placement placement, JsonWriter json) {
    json.beginObject().text("cid", pin.cid().toString()).text("status", word(placement.status()));
    if (pin.mode() == PinMode.DIRECT) {
      json.text("mode", pin.mode().word());
    }
    if (placement.status() == PlacementStatus.PINNED
        && work.sizeDisputes().needsMeasurement(pin, peer)) {
      json.number("measure", placement.epoch());
    }
    if (placement.status() == PlacementStatus.PINNED
        && pin.mode() == PinMode.RECURSIVE
        && placement.evidence().hashed() == null) {
      json.bool("unhashed", true);
    }
    if (work.mustUnpinExcess(peer, pin)) {
      json.number("excess", placement.epoch());
    }
    if (work.needsCheck(peer, pin)) {
      json.bool("check", true);
    }
    json.endObject();
  }

  private static @Nullable Cid token(String after) {
    try {
      return Cid.parse(after);
    } catch (ProblemException _) {
      throw Parameters.invalid("after", after, "the value of \"next\" in the previous page");
    }
  }

  /// Returns the protocol's name for a status. A failed unpin is retried, so it counts as queued.
  private static String word(PlacementStatus status) {
    return switch (status) {
      case QUEUED, PINNING, PINNED, FAILED, UNPIN_QUEUED, UNPINNING ->
          status.name().toLowerCase(Locale.ROOT);
      case UNPIN_FAILED -> "unpin_queued";
    };
  }

  public void drift(Exchange exchange) {
    String peer = agentOf(exchange);
    Map<Cid, Long> roots = new HashMap<>();
    List<Command.Verify> found =
        Ndjson.all(
            exchange,
            line -> {
              line.required("held");
              Members members = Members.of(line);
              Cid cid = cid(members);
              long rootBytes = members.number("root_bytes", 0, 0, Long.MAX_VALUE);
              if (rootBytes > 0) {
                roots.put(cid, rootBytes);
              }
              return new Command.Verify(
                  cid, peer, members.bool("held", false), null, findings(line));
            });
    List<Outcome> outcomes = work.verify(found);
    roots.forEach((cid, bytes) -> work.rootMeasured(peer, cid, bytes));
    outcomes.forEach(AgentResource::check);
    answer(
        exchange,
        sink -> {
          for (int i = 0; i < outcomes.size(); i++) {
            Command.Verify verify = found.get(i);
            Outcome outcome = outcomes.get(i);
            sink.item(Json.document(json -> verified(verify, outcome, json)));
          }
        });
  }

  private static void verified(Command.Verify verify, Outcome outcome, JsonWriter json) {
    json.beginObject().text("cid", verify.cid().toString()).text("result", result(verify, outcome));
    // An adopted replica has no acknowledgement that could contradict another holder's size.
    // A quota that waits for a size needs the measurement after a requested check too.
    if (outcome instanceof Outcome.Done(Pin pin, _, _) && pin != null) {
      boolean awaited =
          AdmissionRules.hasUnchecked(pin)
              && verify.findings().direct() == (pin.mode() == PinMode.DIRECT);
      Placement own = pin.placements().get(verify.peer());
      if (own != null
          && own.status() == PlacementStatus.PINNED
          && (awaited || (pin.size() > 0 && pin.mode() == PinMode.RECURSIVE))) {
        json.number("measure", own.epoch());
        if (awaited) {
          json.bool("awaited", true);
        }
      }
    }
    json.endObject();
  }

  /// Derives the response to a drift report from the resulting placement.
  private static String result(Command.Verify verify, Outcome outcome) {
    Pin pin = outcome instanceof Outcome.Done done ? done.pin() : null;
    Placement placement = pin == null ? null : pin.placements().get(verify.peer());
    if (placement == null) {
      return "ignored";
    }
    boolean isQueued =
        switch (placement.status()) {
          case QUEUED, PINNING -> !verify.held();
          case UNPIN_QUEUED, UNPINNING, UNPIN_FAILED -> verify.held();
          case PINNED, FAILED -> false;
        };
    return isQueued ? "queued" : "settled";
  }

  private static void answer(Exchange exchange, Consumer<ItemSink> lines) {
    exchange.stream(Ndjson.CONTENT_TYPE, WhenEmpty.EMPTY_BODY, lines::accept);
  }
}
