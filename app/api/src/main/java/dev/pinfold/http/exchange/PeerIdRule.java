package dev.pinfold.http.exchange;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.service.Peer;

/// Refuses what cannot be the id of a peer, and names the field.
public final class PeerIdRule {

  private PeerIdRule() {}

  /// Returns `id` if it is valid.
  ///
  /// @param field name of the place where it stands
  /// @throws ProblemException `invalid_peer`
  public static String check(String field, String id) {
    if (!Peer.isId(id)) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, "invalid_peer", "This is no id that a peer can have.")
              .with("field", field)
              .with("found", id.length() > 200 ? id.substring(0, 200) + "..." : id)
              .with("allowed", Peer.IDS));
    }
    return id;
  }
}
