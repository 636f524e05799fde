package dev.pinfold.http.exchange;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.service.Peer;

/// Validates peer IDs and names the offending field.
public final class PeerIdRule {

  private PeerIdRule() {}

  /// Returns `id` if it is valid.
  /// @param field the field name for the error
  /// @throws ProblemException `invalid_peer`
  public static String check(String field, String id) {
    if (!Peer.isId(id)) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_PEER, "Invalid peer ID.")
              .with("field", field)
              .with("found", id.length() > 200 ? id.substring(0, 200) + "..." : id)
              .with("allowed", Peer.IDS));
    }
    return id;
  }
}
