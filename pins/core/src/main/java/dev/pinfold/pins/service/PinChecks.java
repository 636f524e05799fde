package dev.pinfold.pins.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Requests to agents to ask their daemons whether pins are still there.
///
/// Requests are stored in the registry, because the agent may be connected to another server. They
/// are delivered in the response to a heartbeat, and the agent reports the results as drift.
///
/// Thread-safe.
public final class PinChecks {

  private static final String ALL = "all";
  private static final String CIDS = "cids";

  /// More pending checks than this are replaced by a full verification.
  private static final int CIDS_MAX = 1_000;

  private static final Duration RETRY = Duration.ofSeconds(15);
  private static final int REMEMBERED_MAX = 20_000;
  private static final JsonMapper JSON = new JsonMapper();

  /// The checks that one peer has to run.
  ///
  /// @param all whether to verify all of its pins
  public record Pending(boolean all, Map<Cid, PinMode> cids) {}

  private record Check(String peer, Cid cid) {}

  private final Registry registry;
  private final Cache<Check, Instant> requested =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).build();

  /// For each waiting caller, the checks without a result. Guarded by this object.
  private final Set<Set<Check>> awaited = Collections.newSetFromMap(new IdentityHashMap<>());

  PinChecks(Registry registry) {
    this.registry = registry;
  }

  /// Requests a check of one pin.
  void request(String peer, Cid cid, PinMode mode) {
    update(
        peer,
        json -> {
          if (json.withObjectProperty(CIDS).put(cid.toString(), mode.name()).size() > CIDS_MAX) {
            json.put(ALL, true).remove(CIDS);
          }
        });
  }

  /// Requests checks for a caller that keeps asking until it has the results. Checks that were
  /// requested recently, or that exceed the limit, are skipped.
  void requestUnlessPending(String peer, List<Pin> pins, Instant now) {
    List<Pin> due =
        pins.stream()
            .filter(
                pin -> {
                  Instant last = requested.getIfPresent(new Check(peer, pin.cid()));
                  return last == null || Duration.between(last, now).abs().compareTo(RETRY) >= 0;
                })
            .toList();
    if (!due.isEmpty()) {
      update(
          peer,
          json -> {
            ObjectNode cids = json.withObjectProperty(CIDS);
            due.stream()
                .limit(Math.max(0, CIDS_MAX - cids.size()))
                .forEach(pin -> cids.put(pin.cid().toString(), pin.mode().name()));
          });
      due.forEach(pin -> requested.put(new Check(peer, pin.cid()), now));
    }
  }

  /// Requests a verification of all pins.
  void requestAll(String peer) {
    update(peer, json -> json.put(ALL, true));
  }

  private void update(String peer, Consumer<ObjectNode> change) {
    RecordKind.PEER_CHECKS.update(
        registry,
        peer,
        old -> {
          ObjectNode json = old == null ? JSON.createObjectNode() : (ObjectNode) read(old);
          change.accept(json);
          return json.toString().getBytes(UTF_8);
        });
  }

  /// Removes and returns the pending checks of a peer, or returns null if it has none.
  @Nullable Pending take(String peer) {
    byte[] stored = RecordKind.PEER_CHECKS.get(registry, peer);
    if (stored == null) {
      return null;
    }
    byte[][] taken = {stored};
    RecordKind.PEER_CHECKS.update(
        registry,
        peer,
        latest -> {
          taken[0] = latest == null ? stored : latest;
          return null;
        });
    JsonNode json = read(taken[0]);
    Map<Cid, PinMode> cids = new LinkedHashMap<>();
    json.path(CIDS)
        .properties()
        .forEach(
            one -> cids.put(Cid.parse(one.getKey()), PinMode.valueOf(one.getValue().asText())));
    return new Pending(json.path(ALL).asBoolean(), cids);
  }

  private static JsonNode read(byte[] json) {
    try {
      return JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Runs `request`, then waits until all of `peers` have reported on the CID, or until the
  /// timeout.
  @SuppressWarnings("ReferenceEquality") // Another caller may await an equal set.
  void await(List<String> peers, Cid cid, Duration timeout, Runnable request)
      throws InterruptedException {
    Set<Check> open = new HashSet<>();
    peers.forEach(peer -> open.add(new Check(peer, cid)));
    synchronized (this) {
      awaited.add(open);
    }
    try {
      request.run();
      long end = System.nanoTime() + timeout.toNanos();
      synchronized (this) {
        while (!open.isEmpty() && end - System.nanoTime() > 0) {
          TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
        }
      }
    } finally {
      synchronized (this) {
        awaited.remove(open);
      }
    }
  }

  /// Notifies the callers that wait for a peer's report on a CID.
  synchronized void reported(String peer, Cid cid) {
    requested.invalidate(new Check(peer, cid));
    for (Set<Check> open : awaited) {
      if (open.remove(new Check(peer, cid))) {
        notifyAll();
      }
    }
  }
}
