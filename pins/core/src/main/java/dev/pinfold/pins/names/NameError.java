package dev.pinfold.pins.names;

import dev.pinfold.base.LogText;
import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.records.AsText;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An error that the owner of a tracked name may see.
///
/// @param cid the affected version; null for a failed resolution
public record NameError(String code, String message, @AsText Instant at, @Nullable Cid cid) {

  private static final int MESSAGE_CHARS_MAX = 500;

  public NameError {
    message = message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX));
  }

  /// Keeps the daemon's message, and omits the other details, such as the daemon's address.
  public static NameError of(Problem problem, Instant at, @Nullable Cid cid) {
    Object said = problem.details().get("said");
    String message = problem.message() + (said == null ? "" : " " + said);
    return new NameError(problem.code(), LogText.line(message), at, cid);
  }
}
