package dev.pinfold.pins.hosts;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Records which tokens belong to each peer, so that a peer ID can be claimed atomically. A peer
/// has a record while it has a token that was not revoked.
///
/// Thread-safe, also across servers.
public final class Enrollments {

  private final Registry registry;
  private final int peersMax;

  public Enrollments(Registry registry, int peersMax) {
    this.peersMax = peersMax;
    this.registry = registry;
  }

  /// Claims a peer ID for a token. Does nothing if the token already has the claim.
  ///
  /// @throws ProblemException `peer_enrolled` if the peer is registered or has another token, and
  ///     `too_many_peers`
  public void claim(String peer, String hash) {
    if (has(peer, hash)) {
      return;
    }
    if (RecordKind.PEERS.get(registry, peer) != null) {
      throw taken(peer);
    }
    if (RecordKind.ENROLLMENTS.list(registry, "", peersMax).size() == peersMax) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.TOO_MANY_PEERS,
                  "the maximum number of peers have tokens; revoke those of unused peers")
              .with("allowed", peersMax));
    }
    byte[] stored =
        RecordKind.ENROLLMENTS.update(
            registry, peer, old -> old == null ? encode(Set.of(hash)) : old);
    if (!decode(stored).contains(hash)) {
      throw taken(peer);
    }
  }

  public static ProblemException taken(String peer) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.PEER_ENROLLED,
                "the peer already exists or has a token, so a join token cannot enroll it; create"
                    + " a token for it with \"pinfold token create --peer\"")
            .with("peer", peer));
  }

  public boolean has(String peer, String hash) {
    return decode(RecordKind.ENROLLMENTS.get(registry, peer)).contains(hash);
  }

  /// Adds a token to a peer, whether or not it has others.
  public void add(String peer, String hash) {
    change(peer, hashes -> hashes.add(hash));
  }

  public void remove(String peer, String hash) {
    change(peer, hashes -> hashes.remove(hash));
  }

  private void change(String peer, Consumer<Set<String>> edit) {
    RecordKind.ENROLLMENTS.update(
        registry,
        peer,
        old -> {
          Set<String> hashes = decode(old);
          edit.accept(hashes);
          return hashes.isEmpty() ? null : encode(hashes);
        });
  }

  private static byte[] encode(Set<String> hashes) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    hashes.forEach(json.putArray("tokens")::add);
    return RecordJson.write(json);
  }

  private static Set<String> decode(byte @Nullable [] json) {
    Set<String> hashes = new TreeSet<>();
    if (json != null) {
      RecordJson.read(json).path("tokens").forEach(hash -> hashes.add(hash.asText()));
    }
    return hashes;
  }
}
