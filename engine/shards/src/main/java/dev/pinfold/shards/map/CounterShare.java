package dev.pinfold.shards.map;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.transaction.Engine;
import java.util.HexFormat;

/// Names a shard's share of a counter. The counter's value is the sum of all shares. A share's name
/// includes a slot, so the share moves with that slot.
public final class CounterShare {
  private static final int SLOT_DIGITS = 6;
  private static final int NAME_BYTES_MAX = 255 - 1 - SLOT_DIGITS;

  private CounterShare() {}

  /// Returns the prefix of the names of all shares of a counter.
  ///
  /// @throws ProblemException `invalid_counter`
  public static String prefix(String counter) {
    int bytes = counter.getBytes(UTF_8).length;
    if (bytes == 0 || bytes > NAME_BYTES_MAX || !Engine.isUnicode(counter)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_COUNTER,
              "invalid counter name: a sharded cluster requires 1 to "
                  + NAME_BYTES_MAX
                  + " bytes of valid Unicode, but the name has "
                  + bytes));
    }
    return counter + '\0';
  }

  public static String of(String counter, int slot) {
    return prefix(counter) + HexFormat.of().toHexDigits(slot, SLOT_DIGITS);
  }

  public static String counter(String share) {
    return share.substring(0, share.length() - 1 - SLOT_DIGITS);
  }

  public static int slot(String share) {
    return HexFormat.fromHexDigits(share, share.length() - SLOT_DIGITS, share.length());
  }
}
