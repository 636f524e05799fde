package dev.pinfold.agent.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.base.access.AddressPolicy;
import dev.pinfold.base.access.Network;
import dev.pinfold.content.http.JsonLines;
import dev.pinfold.model.Priority;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the JSON objects of `PROTOCOL.md`.
final class Wire {

  private Wire() {}

  static ObjectNode encode(Heartbeat heartbeat) {
    ObjectNode node =
        JsonLines.newObject()
            .put("name", heartbeat.name())
            .put("session", heartbeat.session())
            .put("agent_version", heartbeat.agentVersion())
            .put("checks_deletions", true)
            .put("pins_offline", true);
    ObjectNode tags = node.putObject("tags");
    heartbeat.tags().forEach(tags::put);
    Heartbeat.Daemon daemon = heartbeat.daemon();
    ObjectNode ipfs =
        node.putObject("ipfs")
            .put("up", daemon.up())
            .put("error", daemon.error())
            .put("peer_id", daemon.ipfsPeerId());
    daemon.addresses().forEach(ipfs.putArray("addresses")::add);
    ipfs.put("version", daemon.version())
        .put("free_bytes", daemon.freeBytes())
        .put("repo_bytes", daemon.repoBytes());
    Heartbeat.InFlight inFlight = heartbeat.inFlight();
    node.putObject("in_flight")
        .put("queued", inFlight.queued())
        .put("pinning", inFlight.pinning())
        .put("unpinning", inFlight.unpinning())
        .put("unacknowledged", inFlight.unacknowledged());
    Heartbeat.Disk disk = heartbeat.disk();
    if (disk != null) {
      node.putObject("disk")
          .put("storage_max", disk.storageMax())
          .put("reserve_bytes", disk.reserveBytes())
          .put("file_system", disk.fileSystem())
          .put("inodes_percent", disk.inodesPercent())
          .put("write_error", disk.writeError());
    }
    SteadyClock.Reading clock = heartbeat.clock();
    if (clock != null) {
      node.putObject("clock")
          .put("time", Math.max(0, clock.time().toEpochMilli()))
          .put("steady_ms", clock.steady().toMillis());
    }
    PoolState pool = heartbeat.pool();
    if (pool != null) {
      writePool(pool, node.putObject("pool"));
    }
    Heartbeat.Gateway gateway = heartbeat.gateway();
    if (gateway != null) {
      ObjectNode settings = node.putObject("gateway");
      List<String> listen = gateway.listen();
      if (listen != null) {
        settings.put("no_fetch", gateway.noFetch()).put("probe_names_peer", true);
        listen.forEach(settings.putArray("listen")::add);
      }
    }
    Map<String, Long> estimates = heartbeat.estimates();
    if (estimates != null) {
      ArrayNode results = node.putArray("estimates");
      estimates.forEach(
          (cid, bytes) -> results.addObject().put("cid", cid).put("absent_bytes", bytes));
    }
    Export.Report export = heartbeat.export();
    if (export != null) {
      node.putObject("export").put("id", export.id()).put("error", export.error());
    }
    Heartbeat.Swarm swarm = heartbeat.swarm();
    if (swarm != null) {
      ObjectNode links =
          node.putObject("swarm").put("version", swarm.version()).put("isolated", swarm.isolated());
      swarm.connected().forEach(links.putArray("connected")::add);
    }
    Heartbeat.Confirmation confirmation = heartbeat.confirmation();
    node.putObject("confirmation")
        .put("generation", confirmation.generation())
        .put("id", confirmation.id())
        .put("synced", confirmation.synced());
    GarbageCollection collection = heartbeat.collection();
    if (collection != null) {
      ObjectNode gc =
          node.putObject("gc")
              .put("id", collection.id())
              .put("state", collection.state().name().toLowerCase(Locale.ROOT))
              .put("removed", collection.removed())
              .put("error", collection.error());
      if (!collection.freed().isEmpty()) {
        collection.freed().forEach(gc.putArray("freed")::add);
      }
      if (!collection.containing().isEmpty()) {
        collection.containing().forEach(gc.putObject("containing")::put);
      }
    }
    return node;
  }

  static Heartbeat.Answer heartbeatAnswer(JsonNode node) throws JsonLines.BadAnswerException {
    Map<String, Boolean> checks = new LinkedHashMap<>();
    node.path("check")
        .properties()
        .forEach(check -> checks.put(check.getKey(), !check.getValue().asText().equals("direct")));
    List<EstimateRequest> estimates = new ArrayList<>();
    for (JsonNode request : node.path("estimate")) {
      estimates.add(
          new EstimateRequest(
              text(request, "cid"),
              number(request, "size_bytes"),
              !request.path("mode").asText().equals("direct"),
              request.path("backup").asBoolean()));
    }
    JsonNode confirmation = node.path("confirmation");
    return new Heartbeat.Answer(
        Duration.ofMillis(number(node, "interval_ms")),
        optionalText(node, "gc"),
        optionalText(node, "restore"),
        node.has("swarm") ? neighbors(node.path("swarm")) : null,
        node.path("verify").asBoolean(),
        checks,
        Set.copyOf(texts(node.path("hashed"))),
        estimates,
        confirmation.isObject()
            ? new Heartbeat.ConfirmationRequest(
                number(confirmation, "id"), number(confirmation, "time"))
            : null,
        node.hasNonNull("export") ? export(node.path("export")) : null,
        node.hasNonNull("other_pins") ? otherPins(node.path("other_pins")) : null);
  }

  private static Export export(JsonNode export) throws JsonLines.BadAnswerException {
    return new Export(text(export, "id"), roots(export.path("pins")));
  }

  static ProtectedPins protectedPins(JsonNode page) throws JsonLines.BadAnswerException {
    if (!page.path("pins").isArray()) {
      throw new JsonLines.BadAnswerException("the field \"pins\" is missing");
    }
    return new ProtectedPins(roots(page.path("pins")), optionalText(page, "next"));
  }

  static ObjectNode denialCheck(List<String> cids, boolean blocks) {
    ObjectNode node = JsonLines.newObject().put("blocks", blocks);
    cids.forEach(node.putArray("cids")::add);
    return node;
  }

  static List<String> denied(JsonNode node) throws JsonLines.BadAnswerException {
    if (!node.path("denied").isArray()) {
      throw new JsonLines.BadAnswerException("the field \"denied\" is missing");
    }
    return texts(node.path("denied"));
  }

  private static OtherPinsRequest otherPins(JsonNode node) throws JsonLines.BadAnswerException {
    return new OtherPinsRequest(
        text(node, "id"), node.path("after").asText(""), texts(node.path("remove")));
  }

  static ObjectNode encode(OtherPinsRequest.Result result) {
    ObjectNode node =
        JsonLines.newObject()
            .put("id", result.id())
            .put("more", result.more())
            .put("error", result.error());
    ObjectNode pins = node.putObject("pins");
    result.pins().forEach(pin -> pins.put(pin.cid(), pin.recursive() ? "recursive" : "direct"));
    result.kept().forEach(node.putObject("kept")::put);
    return node;
  }

  private static List<Export.Root> roots(JsonNode array) throws JsonLines.BadAnswerException {
    List<Export.Root> pins = new ArrayList<>();
    for (JsonNode pin : array) {
      pins.add(new Export.Root(text(pin, "cid"), recursive(pin)));
    }
    return pins;
  }

  private static Heartbeat.Neighbors neighbors(JsonNode swarm) throws JsonLines.BadAnswerException {
    List<Heartbeat.Neighbor> peers = new ArrayList<>();
    for (JsonNode peer : swarm.path("neighbors")) {
      peers.add(new Heartbeat.Neighbor(text(peer, "id"), texts(peer.path("addresses"))));
    }
    return new Heartbeat.Neighbors(text(swarm, "version"), peers);
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }

  static WorkItem workItem(JsonNode node) throws JsonLines.BadAnswerException {
    String action = text(node, "action");
    return new WorkItem(
        text(node, "cid"),
        switch (action) {
          case "pin" -> WorkItem.Action.PIN;
          case "unpin" -> WorkItem.Action.UNPIN;
          default -> throw unknown("action", action);
        },
        recursive(node),
        number(node, "epoch"),
        node.path("attempts").asInt(),
        texts(node.path("origins")),
        optionalText(node, "update_from"),
        node.path("owner").asInt(),
        Priority.of(node.path("priority").asText()).orElse(Priority.NORMAL),
        node.path("bytes_max").asLong(WorkItem.UNLIMITED),
        node.path("check").asBoolean(),
        node.path("narrow").asBoolean(),
        switch (node.path("backup").asText()) {
          case "first" -> WorkItem.Backup.FIRST;
          case "fallback" -> WorkItem.Backup.FALLBACK;
          default -> WorkItem.Backup.NONE;
        },
        node.path("fresh").asBoolean(),
        node.path("offline").asBoolean(),
        node.path("root_first").asBoolean(),
        namedOrigins(node));
  }

  private static NamedOrigins namedOrigins(JsonNode item) throws JsonLines.BadAnswerException {
    List<Network> allowed = new ArrayList<>();
    for (String network : texts(item.path("allowed_networks"))) {
      try {
        allowed.add(Network.parse(network));
      } catch (IllegalArgumentException _) {
        throw unknown("network", network);
      }
    }
    return new NamedOrigins(texts(item.path("named_origins")), new AddressPolicy(allowed));
  }

  static ObjectNode encode(Acknowledgement acknowledgement) {
    ObjectNode node =
        JsonLines.newObject()
            .put("cid", acknowledgement.cid())
            .put("epoch", acknowledgement.epoch())
            .put("state", acknowledgement.state().name().toLowerCase(Locale.ROOT));
    if (acknowledgement.error() != null) {
      node.put(acknowledgement.state().ended() ? "error" : "waiting", acknowledgement.error());
    }
    if (acknowledgement.sizeBytes() != null) {
      node.put("size_bytes", acknowledgement.sizeBytes());
    }
    if (acknowledgement.hashed()) {
      node.put("hashed", true);
    }
    if (acknowledgement.synced()) {
      node.put("synced", true);
    }
    if (acknowledgement.rootBytes() > 0) {
      node.put("root_bytes", acknowledgement.rootBytes());
    }
    return node;
  }

  static Acknowledgement.Answer acknowledgementAnswer(JsonNode node)
      throws JsonLines.BadAnswerException {
    String cid = text(node, "cid");
    String result = text(node, "result");
    return switch (result) {
      case "accepted" -> new Acknowledgement.Answer.Accepted(cid);
      case "stale" -> {
        String now = text(node, "now");
        yield new Acknowledgement.Answer.Stale(
            cid,
            switch (now) {
              case "none", "pin" -> Acknowledgement.Now.NOTHING;
              case "unpin" -> Acknowledgement.Now.UNPIN;
              default -> throw unknown("now", now);
            },
            number(node, "epoch"));
      }
      default -> throw unknown("result", result);
    };
  }

  static Placement placement(JsonNode node) throws JsonLines.BadAnswerException {
    String status = text(node, "status");
    for (Placement.Status each : Placement.Status.values()) {
      if (each.name().toLowerCase(Locale.ROOT).equals(status)) {

        return new Placement(
            text(node, "cid"),
            each,
            recursive(node),
            measureEpoch(node),
            node.path("check").asBoolean(),
            node.path("unhashed").asBoolean(),
            node.hasNonNull("excess") ? (Long) number(node, "excess") : null);
      }
    }
    throw unknown("status", status);
  }

  private static @Nullable Long measureEpoch(JsonNode node) throws JsonLines.BadAnswerException {
    return node.hasNonNull("measure") ? (Long) number(node, "measure") : null;
  }

  static ObjectNode encode(Drift drift) {
    ObjectNode node = JsonLines.newObject().put("cid", drift.cid()).put("held", drift.held());
    if (drift.held()) {
      node.put("hashed", drift.hashed()).put("synced", drift.synced());
    } else if (drift.damaged()) {
      node.put("damaged", true);
    }
    if (drift.direct()) {
      node.put("direct", true);
    }
    return drift.rootBytes() > 0 ? node.put("root_bytes", drift.rootBytes()) : node;
  }

  static Drift.Answer driftAnswer(JsonNode node) throws JsonLines.BadAnswerException {
    String result = text(node, "result");
    return new Drift.Answer(
        text(node, "cid"),
        switch (result) {
          case "queued" -> Drift.Action.QUEUED;
          case "settled" -> Drift.Action.SETTLED;
          case "ignored" -> Drift.Action.IGNORED;
          default -> throw unknown("result", result);
        },
        measureEpoch(node),
        node.path("awaited").asBoolean());
  }

  static ObjectNode encode(ScrubState scrub) {
    ObjectNode node =
        JsonNodeFactory.instance
            .objectNode()
            .put("running", scrub.running())
            .put("cursor", scrub.cursor())
            .put("pins", scrub.pins())
            .put("bytes", scrub.bytes())
            .put("repaired", scrub.repaired());
    scrub.damaged().forEach(node.putArray("damaged_cids")::add);
    scrub.corrupt().forEach(node.putArray("corrupt_blocks")::add);
    return node;
  }

  static Digests digests(JsonNode node) throws JsonLines.BadAnswerException {
    List<String> sums = node.path("digests").valueStream().map(JsonNode::asText).toList();
    try {
      return new Digests(
          sums.stream().map(HexFormat::fromHexDigitsToLong).toList(), number(node, "queued"));
    } catch (IllegalArgumentException _) {
      throw new JsonLines.BadAnswerException("a digest is not a 64-bit hexadecimal number");
    }
  }

  static ScrubState scrubState(JsonNode node) throws JsonLines.BadAnswerException {
    String verified = optionalText(node, "verified");
    try {
      return new ScrubState(
          node.path("requested").asBoolean(),
          verified == null ? null : Instant.parse(verified),
          node.path("running").asBoolean(),
          optionalText(node, "cursor"),
          number(node, "pins"),
          number(node, "bytes"),
          number(node, "repaired"),
          texts(node.path("damaged_cids")),
          texts(node.path("corrupt_blocks")),
          texts(node.path("wanted_blocks")));
    } catch (DateTimeParseException _) {
      throw unknown("verified", String.valueOf(verified));
    }
  }

  static @Nullable String optionalText(JsonNode node, String field) {
    JsonNode value = node.path(field);
    return value.isTextual() ? value.textValue() : null;
  }

  private static boolean recursive(JsonNode node) throws JsonLines.BadAnswerException {
    String mode = node.path("mode").asText("recursive");
    return switch (mode) {
      case "recursive" -> true;
      case "direct" -> false;
      default -> throw unknown("mode", mode);
    };
  }

  private static String text(JsonNode node, String field) throws JsonLines.BadAnswerException {
    String value = optionalText(node, field);
    if (value == null) {
      throw new JsonLines.BadAnswerException("the field \"" + field + "\" is missing");
    }
    return value;
  }

  private static long number(JsonNode node, String field) throws JsonLines.BadAnswerException {
    JsonNode value = node.path(field);
    if (!value.canConvertToLong()) {
      throw new JsonLines.BadAnswerException("the field \"" + field + "\" is not a number");
    }
    return value.longValue();
  }

  private static JsonLines.BadAnswerException unknown(String field, String value) {
    return new JsonLines.BadAnswerException(
        "the field \"" + field + "\" has an unknown value: " + value);
  }

  private static void writePool(PoolState pool, ObjectNode json) {
    json.put("dataset", pool.dataset())
        .put("health", pool.health().name().toLowerCase(Locale.ROOT))
        .put("detail", pool.detail());
    PoolState.Statistics statistics = pool.statistics();
    if (statistics != null) {
      json.put("read_errors", statistics.readErrors())
          .put("write_errors", statistics.writeErrors())
          .put("checksum_errors", statistics.checksumErrors())
          .put("data_errors", statistics.dataErrors())
          .put("used_bytes", statistics.usedBytes())
          .put("available_bytes", statistics.availableBytes())
          .put("compression_ratio", statistics.compressionRatio())
          .put("fragmentation_percent", statistics.fragmentationPercent())
          .put("scrub_age_seconds", statistics.scrubAgeSeconds());
    }
  }
}
