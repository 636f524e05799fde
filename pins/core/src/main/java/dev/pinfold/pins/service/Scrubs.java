package dev.pinfold.pins.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stores how far each peer has checked the blocks of its replicas.
///
/// There is one record per peer, and a scrub writes nothing to intact pins. A pass checks every
/// replica that was pinned when it started, so its start time applies to all of them.
///
/// Thread-safe, also across servers.
public final class Scrubs {

  private static final int WANTING_PEERS_MAX = 1_000;
  private static final int WANTED_MAX = 200;
  private static final Duration BACKOFF_MIN = Duration.ofSeconds(30);
  private static final Duration BACKOFF_MAX = Duration.ofDays(1);
  private static final String ERRORS_PENDING = "errors_pending";
  private static final String BACKOFF = "backoff_seconds";

  /// What an agent reports. The counts are totals over all passes.
  ///
  /// @param running whether a pass has started and is not complete
  /// @param cursor the last CID that the running pass has checked
  /// @param damaged the CIDs of the replicas that are damaged now
  public record Report(
      boolean running,
      @Nullable String cursor,
      long pins,
      long bytes,
      long repaired,
      List<String> damaged) {}

  /// A peer's record. Times come from the server's clock.
  ///
  /// @param requested whether a pass is due at an operator's request or after disk errors
  /// @param started the start of the running pass
  /// @param verified the start of the last complete pass
  /// @param finished the end of that pass
  public record State(
      boolean requested,
      @Nullable Instant started,
      @Nullable Instant verified,
      @Nullable Instant finished,
      Report report) {}

  private final Registry registry;
  private final Clock clock;

  Scrubs(Registry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
  }

  /// Returns a peer's record, which is empty if it has never reported.
  public State of(String peer) {
    return decode(RecordKind.PEER_SCRUBS.get(registry, peer));
  }

  /// Returns a time at or after which all blocks of a peer's placement were found intact, or null
  /// if no complete pass has covered it.
  public @Nullable Instant verified(String peer, Placement placement) {
    if (placement.status() != PlacementStatus.PINNED) {
      return null;
    }
    Instant verified = of(peer).verified();
    return verified != null && placement.observed().isBefore(verified) ? verified : null;
  }

  /// Returns the records of the first `max` peers that have one.
  public SortedMap<String, State> list(int max) {
    SortedMap<String, State> states = new TreeMap<>();
    RecordKind.PEER_SCRUBS
        .list(registry, "", max)
        .forEach((peer, json) -> states.put(peer, decode(json)));
    return states;
  }

  /// Asks a peer for a pass. If one is running, another follows it.
  public State request(String peer) {
    return change(peer, json -> json.put("requested", true));
  }

  /// Asks a peer for a pass because reads from its disk have failed. Every pass fails again on an
  /// irreparable block, so the pause between such passes doubles until one ends without errors.
  ///
  /// @param newDamage whether further data is known to be damaged, which ends the pause
  void requestAfterErrors(String peer, boolean newDamage) {
    change(
        peer,
        json -> {
          if (newDamage || (!json.has(ERRORS_PENDING) && !json.has("started") && hasPaused(json))) {
            json.remove(BACKOFF);
          }
          json.put(ERRORS_PENDING, true);
        });
  }

  /// Schedules another pass after the pause. A pass cannot find damage on disk while the file
  /// system
  /// caches an intact copy of the block.
  void repeatAfterPause(String peer) {
    if (!read(RecordKind.PEER_SCRUBS.get(registry, peer)).has(ERRORS_PENDING)) {
      change(peer, json -> json.put(ERRORS_PENDING, true));
    }
  }

  private boolean hasPaused(JsonNode json) {
    Instant finished = time(json, "finished");
    return finished == null
        || Duration.between(finished, clock.instant()).abs().toSeconds()
            >= json.path(BACKOFF).asLong();
  }

  /// Records an agent's progress. Repeating a report has no effect.
  public State report(String peer, Report report) {
    String now = clock.instant().toString();
    return change(
        peer,
        json -> {
          if (report.running() && !json.has("started")) {
            json.put("started", now).remove("requested");
            if (json.remove(ERRORS_PENDING) != null) {
              json.put(
                  BACKOFF,
                  Math.clamp(
                      2 * json.path(BACKOFF).asLong(),
                      BACKOFF_MIN.toSeconds(),
                      BACKOFF_MAX.toSeconds()));
            }
          } else if (!report.running() && json.has("started")) {
            json.put("finished", now).set("verified", json.remove("started"));
          }
          json.put("cursor", report.cursor())
              .put("pins", report.pins())
              .put("bytes", report.bytes())
              .put("repaired", report.repaired());
          report.damaged().forEach(json.putArray("damaged")::add);
        });
  }

  /// Returns the blocks that a peer's daemon has and cannot return intact.
  public List<String> corruptBlocks(String peer) {
    return blocks(RecordKind.PEER_CORRUPT_BLOCKS.get(registry, peer));
  }

  /// Replaces the list of a peer's corrupt blocks.
  public void reportCorruptBlocks(String peer, List<String> blocks) {
    if (blocks.equals(corruptBlocks(peer))) {
      return;
    }
    if (blocks.isEmpty()) {
      RecordKind.PEER_CORRUPT_BLOCKS.remove(registry, peer);
    } else {
      ObjectNode json = JsonNodeFactory.instance.objectNode();
      blocks.forEach(json.putArray("blocks")::add);
      RecordKind.PEER_CORRUPT_BLOCKS.put(registry, peer, RecordJson.write(json));
    }
  }

  /// Returns the corrupt blocks of the other peers, for which this peer may have replacements. If
  /// there are many, the result is a sample that changes over time.
  public List<String> wantedBlocks(String peer) {
    List<String> wanted = new ArrayList<>();
    RecordKind.PEER_CORRUPT_BLOCKS
        .list(registry, "", WANTING_PEERS_MAX)
        .forEach(
            (other, json) -> {
              if (!other.equals(peer)) {
                wanted.addAll(blocks(json));
              }
            });
    Collections.shuffle(wanted, new SplittableRandom(clock.millis()));
    return wanted.stream().distinct().limit(WANTED_MAX).toList();
  }

  private static List<String> blocks(byte @Nullable [] stored) {
    return read(stored).path("blocks").valueStream().map(JsonNode::asText).toList();
  }

  private State change(String peer, Consumer<ObjectNode> edit) {
    return decode(
        RecordKind.PEER_SCRUBS.update(
            registry,
            peer,
            old -> {
              ObjectNode json = read(old);
              edit.accept(json);
              return RecordJson.write(json);
            }));
  }

  private static ObjectNode read(byte @Nullable [] stored) {
    return stored == null ? JsonNodeFactory.instance.objectNode() : RecordJson.read(stored);
  }

  private State decode(byte @Nullable [] stored) {
    JsonNode json = read(stored);
    return new State(
        json.path("requested").asBoolean() || (json.has(ERRORS_PENDING) && hasPaused(json)),
        time(json, "started"),
        time(json, "verified"),
        time(json, "finished"),
        new Report(
            json.has("started"),
            json.path("cursor").textValue(),
            json.path("pins").asLong(),
            json.path("bytes").asLong(),
            json.path("repaired").asLong(),
            json.path("damaged").valueStream().map(JsonNode::asText).toList()));
  }

  private static @Nullable Instant time(JsonNode json, String field) {
    return json.has(field) ? Instant.parse(json.path(field).asText()) : null;
  }
}
