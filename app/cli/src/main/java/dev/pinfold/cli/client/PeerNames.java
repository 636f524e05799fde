package dev.pinfold.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.NextStep;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Resolves a peer from its ID, its name, or a unique part of either.
///
/// @param names the names of all peers, by their ids
public record PeerNames(Map<String, String> names) {

  /// The minimum length of a partial match. A shorter one could remove the wrong peer by accident.
  private static final int PART_MIN = 4;

  /// The length of the shortest peer ID.
  private static final int ID_MIN = 46;

  /// Loads the peers from the admin API.
  public static PeerNames of(ApiClient admin) {
    Map<String, String> names = new LinkedHashMap<>();
    for (JsonNode peer : admin.get("/v1/peers").path("peers")) {
      names.put(peer.path("id").asText(), peer.path("name").asText());
    }
    return new PeerNames(names);
  }

  /// Loads the peers from the cluster API.
  public static PeerNames ofCluster(ApiClient cluster) {
    Map<String, String> names = new LinkedHashMap<>();
    cluster.lines(
        "GET",
        "/peers",
        peer -> names.put(peer.path("id").asText(), peer.path("peername").asText()));
    return new PeerNames(names);
  }

  /// Resolves a comma-separated list of peers to IDs. Returns null for a null list.
  public static @Nullable String ids(ApiClient cluster, @Nullable String list) {
    if (list == null) {
      return null;
    }
    List<String> ids = new ArrayList<>(List.of(list.strip().split("\\s*,\\s*")));
    if (ids.stream().anyMatch(id -> id.length() < ID_MIN)) {
      PeerNames peers = ofCluster(cluster);
      ids.replaceAll(peers::id);
    }
    return String.join(",", ids);
  }

  /// Returns whether a text is the complete ID or name of a peer.
  public boolean knows(String text) {
    return names.containsKey(text) || names.containsValue(text);
  }

  /// Resolves a name, an ID or a part of either to the peer's ID.
  ///
  /// @throws ProblemException `peer_not_found`, `peer_ambiguous`
  public String id(String text) {
    if (names.containsKey(text)) {
      return text;
    }
    String lower = text.toLowerCase(Locale.ROOT);
    List<String> found = matching((_, name) -> name.equals(text));
    if (found.isEmpty() && text.length() >= PART_MIN) {
      found =
          matching(
              (id, name) -> id.contains(text) || name.toLowerCase(Locale.ROOT).contains(lower));
    }
    if (found.size() == 1) {
      return found.getFirst();
    }
    String message =
        found.isEmpty() ? "peer not found: " + text : found.size() + " peers match " + text;
    throw new ProblemException(
        Problem.of(
                found.isEmpty() ? Problem.Kind.NOT_FOUND : Problem.Kind.INVALID,
                found.isEmpty() ? ErrorCodes.PEER_NOT_FOUND : ErrorCodes.PEER_AMBIGUOUS,
                message)
            .with(NextStep.DETAIL, "list peer names and IDs with pinfold peer ls -o wide"));
  }

  private List<String> matching(BiPredicate<String, String> condition) {
    return names.entrySet().stream()
        .filter(peer -> condition.test(peer.getKey(), peer.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Formats a peer as its name, followed by its ID if that differs.
  public String shown(String id) {
    String name = names.getOrDefault(id, "");
    return name.isEmpty() || name.equals(id) ? id : name + " (" + id + ")";
  }
}
