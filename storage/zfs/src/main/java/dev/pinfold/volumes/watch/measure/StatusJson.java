package dev.pinfold.volumes.watch.measure;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pinfold.base.ProblemException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Parses the output of `zpool status -j --json-int -vP POOL`, available from OpenZFS 2.3. If the
/// scan section is unrecognized, only that section is omitted.
final class StatusJson {

  private static final ObjectMapper JSON = new ObjectMapper();

  /// What holds data, and so has errors; spares and caches do not.
  private static final List<String> CLASSES = List.of("vdevs", "logs", "special", "dedup");

  private static final int DEPTH_MAX = 8;

  private final String command;
  private final List<String> unread = new ArrayList<>();

  private StatusJson(String command) {
    this.command = command;
  }

  /// @param command that printed it
  static PoolStatus parse(String command, String text) {
    JsonNode tree;
    try {
      tree = JSON.readTree(text);
    } catch (JsonProcessingException e) {
      throw Output.unknown(command, text);
    }
    JsonNode pools = tree.path("pools");
    if (pools.size() != 1) {
      throw Output.unknown(command, text);
    }
    return new StatusJson(command).status(pools.elements().next());
  }

  private PoolStatus status(JsonNode pool) {
    List<Vdev> vdevs = new ArrayList<>();
    for (String kind : CLASSES) {
      vdevs(pool.path(kind), vdevs, 0);
    }
    List<String> damaged = new ArrayList<>();
    pool.path("errlist").forEach(file -> damaged.add(file.asText()));
    if (vdevs.isEmpty()) {
      throw Output.unknown(command, pool.toString());
    }
    Scan last = scan(pool.path("scan_stats"));
    String messageId = pool.path("msgid").asText();
    long known = PoolStatus.damagedAtLeast(damaged, messageId);
    return new PoolStatus(
        text(pool, "name"),
        text(pool, "state"),
        messageId,
        last,
        vdevs,
        pool.path("error_count").isMissingNode() ? known : number(pool, "error_count"),
        damaged,
        unread);
  }

  private void vdevs(JsonNode members, List<Vdev> into, int depth) {
    if (depth > DEPTH_MAX) {
      throw Output.unknown(command, "vdevs are nested more than " + DEPTH_MAX + " levels deep");
    }
    for (JsonNode vdev : members) {
      JsonNode below = vdev.path("vdevs");
      boolean other =
          vdev.path("configured_ashift").isNumber() && vdev.path("physical_ashift").isNumber();
      into.add(
          new Vdev(
              text(vdev, vdev.has("path") ? "path" : "name"),
              text(vdev, "state"),
              number(vdev, "read_errors"),
              number(vdev, "write_errors"),
              number(vdev, "checksum_errors"),
              below.isEmpty(),
              other ? 1L << number(vdev, "configured_ashift") : 0,
              other ? 1L << number(vdev, "physical_ashift") : 0));
      vdevs(below, into, depth + 1);
    }
  }

  private Scan scan(JsonNode stats) {
    try {
      Scan last = healing(stats);
      for (JsonNode rebuild : stats.path("rebuild_stats")) {
        last = later(last, rebuild(rebuild));
      }
      return last;
    } catch (ProblemException e) {
      unread.add(String.valueOf(e.problem().details().get("said")));
      return Scan.NONE;
    }
  }

  private static Scan later(Scan a, Scan b) {
    if (a.state() == Scan.State.RUNNING || b.at() == null) {
      return a;
    }
    boolean first = b.state() != Scan.State.RUNNING && a.at() != null && a.at().isAfter(b.at());
    return first ? a : b;
  }

  /// A scan of the whole pool.
  private Scan healing(JsonNode stats) {
    // A pool that was never scanned has none, nor has one a scrub of errors alone.
    String function = stats.path("function").asText("NONE");
    if (function.equals("NONE") || function.equals("ERRORSCRUB")) {
      return Scan.NONE;
    }
    Scan.Kind kind =
        switch (function) {
          case "SCRUB" -> Scan.Kind.SCRUB;
          case "RESILVER" -> Scan.Kind.RESILVER;
          default -> throw Output.unknown(command, function);
        };
    return switch (text(stats, "state")) {
      case "SCANNING" ->
          scan(
              kind,
              number(stats, "scrub_pause") > 0 ? Scan.State.PAUSED : Scan.State.RUNNING,
              stats);
      case "FINISHED" -> scan(kind, Scan.State.FINISHED, stats);
      case "CANCELED" -> scan(kind, Scan.State.CANCELED, stats);
      case "NONE" -> Scan.NONE;
      default -> throw Output.unknown(command, stats.toString());
    };
  }

  /// A sequential rebuild of one part of the pool.
  private Scan rebuild(JsonNode stats) {
    return switch (text(stats, "state")) {
      case "ACTIVE" -> scan(Scan.Kind.RESILVER, Scan.State.RUNNING, stats);
      case "COMPLETE" -> scan(Scan.Kind.RESILVER, Scan.State.FINISHED, stats);
      case "CANCELED" -> scan(Scan.Kind.RESILVER, Scan.State.CANCELED, stats);
      case "NONE" -> Scan.NONE;
      default -> throw Output.unknown(command, stats.toString());
    };
  }

  private Scan scan(Scan.Kind kind, Scan.State state, JsonNode stats) {
    boolean began = state == Scan.State.RUNNING || state == Scan.State.PAUSED;
    return new Scan(
        kind,
        state,
        Instant.ofEpochSecond(number(stats, began ? "start_time" : "end_time")),
        number(stats, "errors"));
  }

  private String text(JsonNode node, String name) {
    JsonNode value = node.path(name);
    if (!value.isTextual() || value.asText().isEmpty()) {
      throw Output.unknown(command, name + " in " + node);
    }
    return value.asText();
  }

  private long number(JsonNode node, String name) {
    JsonNode value = node.path(name);
    if (value.isIntegralNumber()) {
      return value.asLong();
    }
    return value.asText().equals("-") ? 0 : Output.number(command, value.asText());
  }
}
