package dev.pinfold.shards.router;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.Slots;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/// A position in the changes of all shards. Sinks and clients store its text, which consists of
/// hexadecimal numbers with these numbers of digits:
///
/// ```
/// next:8 (shard:6 first-slot:6 commit:16)…
/// ```
///
/// @param next the shard whose commit must be returned first, or [#ANY]
/// @param entries the shards that owned the slots at this position, in slot order
record ChangePosition(int next, List<Entry> entries) {
  static final int ANY = Shard.DIRECTORY;

  private static final int NEXT_DIGITS = 8;
  private static final int DIGITS = 6;
  private static final int ENTRY_DIGITS = 2 * DIGITS + 2 * Long.BYTES;

  /// @param commit the last commit of the shard that was passed
  record Entry(int shard, Slots slots, long commit) {}

  /// @throws ProblemException `invalid_change_position`
  static ChangePosition parse(String text) {
    require(
        text.length() > NEXT_DIGITS
            && (text.length() - NEXT_DIGITS) % ENTRY_DIGITS == 0
            && text.chars().allMatch(HexFormat::isHexDigit));
    List<Entry> entries = new ArrayList<>();
    Set<Integer> shards = new HashSet<>(Set.of(Shard.DIRECTORY));
    int to = Slots.ALL.to();
    for (int at = text.length() - ENTRY_DIGITS; at >= NEXT_DIGITS; at -= ENTRY_DIGITS) {
      int shard = HexFormat.fromHexDigits(text, at, at + DIGITS);
      int from = HexFormat.fromHexDigits(text, at + DIGITS, at + 2 * DIGITS);
      long commit = HexFormat.fromHexDigitsToLong(text, at + 2 * DIGITS, at + ENTRY_DIGITS);
      require(shards.add(shard) && from < to && commit > 0);
      entries.add(new Entry(shard, new Slots(from, to), commit));
      to = from;
    }
    int next = HexFormat.fromHexDigits(text, 0, NEXT_DIGITS);
    require(to == 0 && shards.contains(next));
    return new ChangePosition(next, entries.reversed());
  }

  static void require(boolean valid) {
    if (!valid) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_CHANGE_POSITION,
              "the change feed position is malformed or belongs to another kind of database"));
    }
  }

  String text() {
    HexFormat hex = HexFormat.of();
    StringBuilder text = new StringBuilder(hex.toHexDigits(next));
    for (Entry entry : entries) {
      text.append(hex.toHexDigits(entry.shard(), DIGITS))
          .append(hex.toHexDigits(entry.slots().from(), DIGITS))
          .append(hex.toHexDigits(entry.commit()));
    }
    return text.toString();
  }
}
