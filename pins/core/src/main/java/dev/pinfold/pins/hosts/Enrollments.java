package dev.pinfold.pins.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Records which tokens belong to each peer, so that a peer ID can be claimed atomically, and the
/// tags that the operator has given it. A record lasts while its peer has a token that was not
/// revoked, or is registered and has such tags. It is separate from the peer's own record, which
/// every server overwrites after a heartbeat.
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
  /// @param tags the tags of the join token
  /// @throws ProblemException `peer_enrolled` if the peer is registered or has another token, and
  ///     `too_many_peers`
  public void claim(String peer, String hash, Map<String, String> tags) {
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
            registry, peer, old -> hashes(old).isEmpty() ? encode(Set.of(hash), tags) : old);
    if (!hashes(stored).contains(hash)) {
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
    return hashes(RecordKind.ENROLLMENTS.get(registry, peer)).contains(hash);
  }

  /// Adds a token to a peer, whether or not it has others.
  public void add(String peer, String hash) {
    change(peer, hashes -> hashes.add(hash));
  }

  public void remove(String peer, String hash) {
    change(peer, hashes -> hashes.remove(hash));
  }

  private void change(String peer, Consumer<Set<String>> edit) {
    boolean registered = RecordKind.PEERS.get(registry, peer) != null;
    RecordKind.ENROLLMENTS.update(
        registry,
        peer,
        old -> {
          Set<String> hashes = hashes(old);
          edit.accept(hashes);
          Map<String, String> tags = tags(old);
          return hashes.isEmpty() && (tags == null || !registered) ? null : encode(hashes, tags);
        });
  }

  /// Returns the tags that the operator has given a peer, or null if it has no such record.
  public @Nullable Map<String, String> tagsOf(String peer) {
    return tags(RecordKind.ENROLLMENTS.get(registry, peer));
  }

  /// Returns the result of [#tagsOf] for all peers.
  public Map<String, Map<String, String>> allTags() {
    Map<String, Map<String, String>> all = new HashMap<>();
    RecordKind.ENROLLMENTS.forEach(
        registry, (peer, json) -> all.compute(peer, (_, _) -> tags(json)));
    return all;
  }

  /// Replaces the tags of a peer that is registered or has a token.
  public void setTags(String peer, Map<String, String> tags) {
    RecordKind.ENROLLMENTS.update(registry, peer, old -> encode(hashes(old), tags));
  }

  /// Records the removal of a peer. If it still has a token, it keeps its tags for its return.
  public void peerRemoved(String peer, Map<String, String> lastTags) {
    RecordKind.ENROLLMENTS.update(
        registry,
        peer,
        old ->
            hashes(old).isEmpty()
                ? null
                : encode(hashes(old), Objects.requireNonNullElse(tags(old), lastTags)));
  }

  private static byte[] encode(Set<String> hashes, @Nullable Map<String, String> tags) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    hashes.forEach(json.putArray("tokens")::add);
    if (tags != null) {
      tags.forEach(json.putObject("tags")::put);
    }
    return RecordJson.write(json);
  }

  private static Set<String> hashes(byte @Nullable [] json) {
    Set<String> hashes = new TreeSet<>();
    if (json != null) {
      RecordJson.read(json).path("tokens").forEach(hash -> hashes.add(hash.asText()));
    }
    return hashes;
  }

  /// Returns the field `tags` of a record, or null if it has none.
  public static @Nullable Map<String, String> tags(byte @Nullable [] json) {
    JsonNode field = json == null ? null : RecordJson.read(json).get("tags");
    if (field == null) {
      return null;
    }
    Map<String, String> tags = new TreeMap<>();
    field.forEachEntry((name, value) -> tags.put(name, value.asText()));
    return tags;
  }
}
