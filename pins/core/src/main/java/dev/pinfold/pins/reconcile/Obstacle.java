package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Pin;
import java.util.Locale;

/// A group of pins that cannot proceed for one reason.
///
/// @param example the CID of one of the pins, followed by any details
public record Obstacle(Reason reason, long pins, String example) {

  /// The reasons. Their words are stored.
  public enum Reason {
    NO_TARGET(
        "no other peer can accept the replica; add or uncordon a peer, free disk space, or resolve the alerts of the other peers"),
    NO_SOURCE("no live peer has the content; restart a holder, or remove the pins"),
    PEER_DOWN("another peer of the pin is down; restart or drain that peer"),
    SUSPENDED("reallocation is suspended; see \"pinfold peer repair\""),
    TRANSFER_FAILED("a transfer has failed; \"pinfold pin recover --all\" retries it immediately"),
    UPLOAD("an upload to the peer's daemon has too few replicas; send uploads to another daemon"),
    SLOW("a transfer or its confirmation is taking more than a minute");

    private final String message;

    Reason(String message) {
      this.message = message;
    }

    public String message() {
      return message;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static Obstacle of(Reason reason, Pin pin, String details) {
    return new Obstacle(reason, 1, pin.cid() + (details.isEmpty() ? "" : " (" + details + ")"));
  }
}
