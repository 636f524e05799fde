package dev.pinfold.pins.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.records.RecordJson;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The stored progress of a sweep. Not thread-safe.
final class SweepRecord {

  /// The findings of one pass over the sweep's pins.
  static final class Pass {
    /// The [FleetState#fingerprint] at the start.
    int fleet;

    /// For a drain, the [FleetState#keepers] at the start.
    int keepers;

    /// For a drain, the peer's placements at the end, or fewer ones that it has had since.
    Exposure exposure = Exposure.NONE;

    long visited;
    Instant ended = Instant.EPOCH;
    final Map<Obstacle.Reason, Obstacle> obstacles = new EnumMap<>(Obstacle.Reason.class);

    private void write(ObjectNode json) {
      json.put("fleet", fleet)
          .put("keepers", keepers)
          .put("held", exposure.held())
          .put("leaving", exposure.leaving())
          .put("visited", visited)
          .put("ended", ended.toEpochMilli());
      obstacles.forEach(
          (reason, obstacle) ->
              json.putObject(reason.word())
                  .put("pins", obstacle.pins())
                  .put("example", obstacle.example()));
    }

    private static Pass read(JsonNode json) {
      Pass pass = new Pass();
      pass.fleet = json.path("fleet").asInt();
      pass.keepers = json.path("keepers").asInt();
      pass.exposure = new Exposure(json.path("held").asLong(), json.path("leaving").asLong());
      pass.visited = json.path("visited").asLong();
      pass.ended = Instant.ofEpochMilli(json.path("ended").asLong());
      for (Obstacle.Reason reason : Obstacle.Reason.values()) {
        JsonNode found = json.get(reason.word());
        if (found != null) {
          new Obstacle(reason, found.path("pins").asLong(), found.path("example").asText())
              .addTo(pass.obstacles);
        }
      }
      return pass;
    }
  }

  /// Changes when the sweep is restarted.
  final String run;

  /// The CIDs of a [listed][SweepId#isListed] sweep, separated by spaces.
  String cids = "";

  String cursor = "";

  /// The [Urgency] up to which this pass waits for each pin; 0 before the first pass.
  int level;

  /// The most urgent level that this pass has left to a later one, or 0.
  int postponed;

  Pass pass = new Pass();

  /// Whether the sweep waits for a change of the fleet.
  boolean parked;

  /// The pass after which the sweep was last parked.
  @Nullable Pass result;

  SweepRecord(String run) {
    this.run = run;
  }

  /// Returns the obstacles of the last complete pass, or else those found so far.
  List<Obstacle> obstacles() {
    return List.copyOf(Objects.requireNonNullElse(result, pass).obstacles.values());
  }

  byte[] encode(SweepId id) {
    // Earlier releases scan all pins from `after`, so no other cursor may be stored there.
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("run", run)
            .put("after", id.isScan() ? cursor : "")
            .put("placed", id.isScan() ? "" : cursor)
            .put("level", level)
            .put("postponed", postponed)
            .put("parked", parked);
    if (!cids.isEmpty()) {
      json.put("cids", cids);
    }
    pass.write(json.putObject("pass"));
    if (result != null) {
      result.write(json.putObject("result"));
    }
    return RecordJson.write(json);
  }

  static SweepRecord decode(SweepId id, byte[] stored) {
    JsonNode json = RecordJson.read(stored);
    SweepRecord record = new SweepRecord(json.path("run").asText());
    record.cursor = json.path(id.isScan() ? "after" : "placed").asText();
    record.cids = json.path("cids").asText();
    record.level = json.path("level").asInt();
    record.postponed = json.path("postponed").asInt();
    record.parked = json.path("parked").asBoolean();
    record.pass = Pass.read(json.path("pass"));
    record.result = json.has("result") ? Pass.read(json.path("result")) : null;
    return record;
  }
}
