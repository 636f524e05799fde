package dev.pinfold.http.exchange;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;

/// Syntax of the ids of peers, which stand in keys and paths.
public final class PeerIdRule {

  private static final int CHARS_MAX = 128;

  /// By character. A pattern is too slow for every line of an import.
  private static final boolean[] ALLOWED = new boolean[0x80];

  static {
    for (char c = 0; c < ALLOWED.length; c++) {
      ALLOWED[c] = Character.isLetterOrDigit(c) || "._:-".indexOf(c) >= 0;
    }
  }

  private PeerIdRule() {}

  /// Returns `id` if it is valid.
  ///
  /// @param field name of the place where it stands
  /// @throws ProblemException `invalid_peer`
  public static String check(String field, String id) {
    if (!isValid(id)) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, "invalid_peer", "This is no id that a peer can have.")
              .with("field", field)
              .with("found", id.length() > 200 ? id.substring(0, 200) + "..." : id)
              .with("allowed", "1 to 128 letters, digits, '.', ':', '_' or '-'"));
    }
    return id;
  }

  private static boolean isValid(String id) {
    for (int i = 0; i < id.length(); i++) {
      if (id.charAt(i) >= ALLOWED.length || !ALLOWED[id.charAt(i)]) {
        return false;
      }
    }
    return !id.isEmpty() && id.length() <= CHARS_MAX;
  }
}
