package dev.pinfold.http.pinning;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Multiaddr;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Chooses the `delegates` that clients should connect to so that content transfers sooner: the
/// configured addresses, or else those of the live peers allocated to the pin.
/// Public addresses come first. Private ones are returned only for peers without a public address.
/// Every address ends in a peer ID, because clients reject a response otherwise. The list is never
/// empty, because the specification requires at least one address.
/// Thread-safe.
final class Delegates {

  static final int DELEGATES_MAX = 20;

  /// The placeholder when no peer is available. Its name never resolves, and its ID is the hash of
  /// a sentence, not of a key.
  static final String NOBODY =
      "/dns4/no-peer-yet.invalid/tcp/4001/p2p/QmX2hVdRhq8v6BiNHXVHdGn1DLtYT4oU9at1TmciAkAqwD";

  private static final Duration FRESH = Duration.ofSeconds(5);

  private static final int COMBINATIONS_MAX = 1_000;

  /// The delegates by the addresses of a pin's peers. Sorting them parses every address.
  private final Map<List<List<String>>, List<String>> combined = new ConcurrentHashMap<>();

  private final List<String> named;
  private final Peers peers;
  private final Clock clock;
  private Live known = new Live(Collections.emptySortedMap(), List.of(NOBODY));
  private Instant freshUntil = Instant.MIN;

  /// @param named the configured addresses; empty to use those of the peers
  /// @throws IllegalArgumentException if there are too many, or one lacks a peer ID
  /// @throws ProblemException `invalid_multiaddr`
  Delegates(List<String> named, Peers peers, Clock clock) {
    Set<String> canonical = new LinkedHashSet<>();
    for (String text : named) {
      Multiaddr address = Multiaddr.parse(text);
      if (!address.hasPeerId()) {
        throw new IllegalArgumentException("A delegate address must contain a peer ID: " + text);
      }
      canonical.add(address.toString());
    }
    if (canonical.size() > DELEGATES_MAX) {
      throw new IllegalArgumentException("At most " + DELEGATES_MAX + " delegates are allowed");
    }
    this.named = List.copyOf(canonical);
    this.peers = peers;
    this.clock = clock;
  }

  /// Returns whether a request's delegates do not depend on its pin, because they are configured or
  /// because all peers store the content.
  private boolean areForAll(PinRequest request) {
    return !named.isEmpty()
        || (request.spec().replicationMax() < 0
            && PlacementNotes.label(request.spec()) == null
            && PlacementNotes.tier(request.spec()) == null);
  }

  /// Returns the delegates of a request.
  /// @param pin the request's pin; ignored if [#areForAll]
  List<String> of(PinRequest request, @Nullable Pin pin) {
    if (!named.isEmpty()) {
      return named;
    }
    Live live = live();
    if (areForAll(request)) {
      return live.told();
    }
    List<List<String>> addresses = new ArrayList<>();
    if (pin != null) {
      pin.placements()
          .forEach(
              (id, placement) -> {
                List<String> ofPeer = live.addresses().get(id);
                if (ofPeer != null && placement.status().intent() == PinIntent.HELD) {
                  addresses.add(ofPeer);
                }
              });
    }
    if (combined.size() >= COMBINATIONS_MAX) {
      combined.clear();
    }
    return combined.computeIfAbsent(addresses, Delegates::told);
  }

  /// Public addresses first, and one of each peer before the second of any.
  private static List<String> told(Collection<List<String>> ofPeers) {
    List<String> all = new ArrayList<>();
    ofPeers.forEach(addresses -> all.add(addresses.getFirst()));
    ofPeers.forEach(addresses -> all.addAll(addresses.subList(1, addresses.size())));
    return all.isEmpty()
        ? List.of(NOBODY)
        : all.stream()
            .distinct()
            .sorted(Comparator.comparing(Reach::of))
            .limit(DELEGATES_MAX)
            .toList();
  }

  /// A snapshot of the live peers.
  /// @param addresses the non-empty address list of each peer, by ID
  /// @param told the delegates for a pin on all peers
  private record Live(SortedMap<String, List<String>> addresses, List<String> told) {}

  private synchronized Live live() {
    Instant now = clock.instant();
    if (!now.isBefore(freshUntil)) {
      SortedMap<String, List<String>> live = new TreeMap<>();
      for (Peer peer : peers.all()) {
        List<String> addresses = peers.isAlive(peer) ? addresses(peer) : List.of();
        if (!addresses.isEmpty()) {
          live.put(peer.id(), addresses);
        }
      }
      known = new Live(live, told(live.values()));
      freshUntil = now.plus(FRESH);
    }
    return known;
  }

  /// Returns a peer's reachable addresses, or else its bare ID, which clients can look up.
  private static List<String> addresses(Peer peer) {
    Map<Reach, List<String>> addresses = new EnumMap<>(Reach.class);
    for (String text : peer.ipfsAddresses()) {
      String address = canonical(text, "/p2p/" + peer.ipfsId());
      if (address != null) {
        addresses.computeIfAbsent(Reach.of(address), _ -> new ArrayList<>()).add(address);
      }
    }
    List<String> reachable = addresses.getOrDefault(Reach.PUBLIC, addresses.get(Reach.PRIVATE));
    if (reachable != null) {
      return reachable;
    }
    String id = canonical("/p2p/" + peer.ipfsId(), "");
    return id == null ? List.of() : List.of(id);
  }

  /// Returns the address with its peer ID, or null if it cannot be parsed. A peer may use a
  /// protocol that is newer than this server.
  private static @Nullable String canonical(String text, String peer) {
    try {
      Multiaddr address = Multiaddr.parse(text);
      return (address.hasPeerId() ? address : Multiaddr.parse(address + peer)).toString();
    } catch (ProblemException _) {
      return null;
    }
  }
}
