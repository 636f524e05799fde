package dev.pinfold.pins.hosts;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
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

  /// @param tokens the hashes of the peer's tokens
  /// @param tags null unless the operator has given the peer tags
  private record Enrollment(SortedSet<String> tokens, @Nullable Map<String, String> tags) {}

  private static final RecordTable<Enrollment> ENROLLMENTS =
      RecordTable.of(RecordKind.ENROLLMENTS, Enrollment.class);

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
    if (ENROLLMENTS.list(registry, "", peersMax).size() == peersMax) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.TOO_MANY_PEERS,
                  "the maximum number of peers have tokens; revoke those of unused peers")
              .with("allowed", peersMax));
    }
    Enrollment first = new Enrollment(new TreeSet<>(Set.of(hash)), tags);
    Enrollment stored =
        ENROLLMENTS.edit(registry, peer, old -> old.tokens().isEmpty() ? first : old);
    if (!stored.tokens().contains(hash)) {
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
    return ENROLLMENTS.getOrDefault(registry, peer).tokens().contains(hash);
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
    ENROLLMENTS.edit(
        registry,
        peer,
        old -> {
          SortedSet<String> hashes = new TreeSet<>(old.tokens());
          edit.accept(hashes);
          return new Enrollment(hashes, hashes.isEmpty() && !registered ? null : old.tags());
        });
  }

  /// Returns the tags that the operator has given a peer, or null if it has no such record.
  public @Nullable Map<String, String> tagsOf(String peer) {
    return ENROLLMENTS.getOrDefault(registry, peer).tags();
  }

  /// Returns the result of [#tagsOf] for all peers.
  public Map<String, Map<String, String>> allTags() {
    Map<String, Map<String, String>> all = new HashMap<>();
    ENROLLMENTS.forEach(registry, (peer, stored) -> all.compute(peer, (_, _) -> stored.tags()));
    return all;
  }

  /// Replaces the tags of a peer that is registered or has a token.
  public void setTags(String peer, Map<String, String> tags) {
    ENROLLMENTS.edit(registry, peer, old -> new Enrollment(old.tokens(), tags));
  }

  /// Records the removal of a peer. If it still has a token, it keeps its tags for its return.
  public void peerRemoved(String peer, Map<String, String> lastTags) {
    ENROLLMENTS.update(
        registry,
        peer,
        old ->
            old == null || old.tokens().isEmpty()
                ? null
                : new Enrollment(old.tokens(), Objects.requireNonNullElse(old.tags(), lastTags)));
  }
}
