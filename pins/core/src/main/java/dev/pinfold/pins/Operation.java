package dev.pinfold.pins;

import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An idempotency key, which makes a command take effect once even if the client retries it.
///
/// @param owner the owner's number; ids are unique per owner
/// @param id the key that the client chose, 1 to 255 characters
/// @param hash a hash of the request; reusing the id with a different hash is rejected
public record Operation(int owner, String id, byte[] hash) {

  /// What the id begins with that a member of a cluster gives a request for its own retries. No
  /// client's has a space.
  public static final String RELAYED = " ";

  /// The retention period of relayed operations.
  public static final Duration RELAYED_KEPT = Duration.ofMinutes(5);

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Operation(int o, String i, byte[] h)
        && owner == o
        && id.equals(i)
        && Arrays.equals(hash, h);
  }

  @Override
  public int hashCode() {
    return id.hashCode() * 31 + owner;
  }
}
