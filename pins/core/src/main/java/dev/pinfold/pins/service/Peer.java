package dev.pinfold.pins.service;

import dev.pinfold.pins.hosts.PeerView;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// An IPFS peer, as described by its agent's last heartbeat.
///
/// @param id the peer id that placements refer to
/// @param freeBytes the space available for more content
/// @param seen the time of the last heartbeat
/// @param joined the time of the first heartbeat
public record Peer(
    String id,
    String name,
    String ipfsId,
    List<String> ipfsAddresses,
    String error,
    long freeBytes,
    long repoBytes,
    Map<String, String> tags,
    String version,
    Instant seen,
    Instant joined)
    implements PeerView {

  /// Describes the valid peer ids. They are restricted because they appear in keys and URL paths.
  public static final String IDS = "1 to 128 letters, digits, '.', ':', '_' or '-'";

  private static final int ID_CHARS_MAX = 128;
  private static final boolean[] IN_IDS = new boolean[0x80];

  static {
    for (char c = 0; c < IN_IDS.length; c++) {
      IN_IDS[c] = Character.isLetterOrDigit(c) || "._:-".indexOf(c) >= 0;
    }
  }

  public Peer {
    ipfsAddresses = List.copyOf(ipfsAddresses);
    tags = Map.copyOf(tags);
  }

  /// Whether a peer can have this id. A pattern is too slow for every line of an import.
  public static boolean isId(String id) {
    for (int i = 0; i < id.length(); i++) {
      char c = id.charAt(i);
      if (c >= IN_IDS.length || !IN_IDS[c]) {
        return false;
      }
    }
    return !id.isEmpty() && id.length() <= ID_CHARS_MAX;
  }

  Peer seen(Instant now) {
    return with(error, now, joined);
  }

  Peer withTags(Map<String, String> newTags) {
    return new Peer(
        id,
        name,
        ipfsId,
        ipfsAddresses,
        error,
        freeBytes,
        repoBytes,
        newTags,
        version,
        seen,
        joined);
  }

  Peer with(String newError, Instant now, Instant first) {
    return new Peer(
        id, name, ipfsId, ipfsAddresses, newError, freeBytes, repoBytes, tags, version, now, first);
  }
}
