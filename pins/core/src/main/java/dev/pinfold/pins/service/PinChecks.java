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
import dev.pinfold.pins.assessment.ReplicaCheck;
import dev.pinfold.pins.records.RecordKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private static final String HASHED = "hashed";

  /// More pending checks than this are replaced by a full verification.
  private static final int CIDS_MAX = 1_000;

  private static final Duration RETRY = Duration.ofSeconds(15);
  private static final int REMEMBERED_MAX = 100_000;
  private static final JsonMapper JSON = new JsonMapper();

  /// The checks that one peer has to run.
  ///
  /// @param all whether to verify all of its pins
  /// @param hashed those of `cids` whose blocks need not be hashed again
  public record Pending(boolean all, Map<Cid, PinMode> cids, Set<Cid> hashed) {

    /// Creates checks that hash all blocks.
    public Pending(boolean all, Map<Cid, PinMode> cids) {
      this(all, cids, Set.of());
    }

    private static Pending none() {
      return new Pending(false, new LinkedHashMap<>(), new LinkedHashSet<>());
    }

    /// Adds a check. A deep one replaces a shallow one, but not the reverse.
    private void add(Cid cid, PinMode mode, boolean deep) {
      boolean first = cids.put(cid, mode) == null;
      if (deep) {
        hashed.remove(cid);
      } else if (first) {
        hashed.add(cid);
      }
    }
  }

  private record Check(String peer, Cid cid) {}

  private final Registry registry;
  private final Cache<Check, Instant> requested =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).build();

  /// The first requests of [#requestUnlessPending] to the peers that send heartbeats to this
  /// server.
  /// A write for each would cost more than the move that needs the check. Guarded by this object.
  private final Map<String, Pending> local = new HashMap<>();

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
          add(json, cid, mode, true);
          if (json.path(CIDS).size() > CIDS_MAX) {
            json.put(ALL, true).remove(List.of(CIDS, HASHED));
          }
        });
  }

  /// Requests checks for a caller that keeps asking until it has the results. Checks that were
  /// requested recently, or that exceed the limit, are skipped.
  void requestUnlessPending(ReplicaCheck check, List<Pin> pins, Instant now) {
    String peer = check.peer();
    List<Pin> due = new ArrayList<>();
    for (Pin pin : pins) {
      Instant last = requested.getIfPresent(new Check(peer, pin.cid()));
      if (last == null
          ? !requestLocally(check, pin, now)
          : Duration.between(last, now).abs().compareTo(RETRY) >= 0) {
        due.add(pin);
      }
    }
    if (!due.isEmpty()) {
      update(
          peer,
          json ->
              due.stream()
                  .limit(Math.max(0, CIDS_MAX - json.path(CIDS).size()))
                  .forEach(pin -> add(json, pin.cid(), pin.mode(), check.deep())));
      due.forEach(pin -> requested.put(new Check(peer, pin.cid()), now));
    }
  }

  private static void add(ObjectNode json, Cid cid, PinMode mode, boolean deep) {
    String key = cid.toString();
    if (deep && json.get(HASHED) instanceof ObjectNode hashed) {
      hashed.remove(key);
    } else if (!deep && !json.path(CIDS).has(key)) {
      json.withObjectProperty(HASHED).put(key, true);
    }
    json.withObjectProperty(CIDS).put(key, mode.name());
  }

  /// Returns false if the peer has sent no heartbeat to this server, or has too many checks.
  private synchronized boolean requestLocally(ReplicaCheck check, Pin pin, Instant now) {
    Pending pending = local.get(check.peer());
    if (pending == null || pending.cids().size() >= CIDS_MAX) {
      return false;
    }
    pending.add(pin.cid(), pin.mode(), check.deep());
    requested.put(new Check(check.peer(), pin.cid()), now);
    return true;
  }

  /// Drops the checks in memory for a peer that was removed or now uses another server.
  synchronized void forget(String peer) {
    Objects.requireNonNullElseGet(local.remove(peer), Pending::none)
        .cids()
        .keySet()
        .forEach(cid -> requested.invalidate(new Check(peer, cid)));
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
    Pending pending = Objects.requireNonNullElseGet(takeStored(peer), Pending::none);
    synchronized (this) {
      Pending own = local.computeIfAbsent(peer, _ -> Pending.none());
      for (Cid cid : List.copyOf(own.cids().keySet())) {
        if (pending.cids().size() < CIDS_MAX) {
          pending.add(
              cid, Objects.requireNonNull(own.cids().remove(cid)), !own.hashed().remove(cid));
        }
      }
    }
    return pending.all() || !pending.cids().isEmpty() ? pending : null;
  }

  private @Nullable Pending takeStored(String peer) {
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
    Pending pending =
        new Pending(json.path(ALL).asBoolean(), new LinkedHashMap<>(), new LinkedHashSet<>());
    for (Map.Entry<String, JsonNode> one : json.path(CIDS).properties()) {
      pending.add(
          Cid.parse(one.getKey()),
          PinMode.valueOf(one.getValue().asText()),
          !json.path(HASHED).has(one.getKey()));
    }
    return pending;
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
