package dev.pinfold.cli.command;

/// A column of a [Table].
///
/// @param header the column heading
/// @param isNumber whether cells are right-aligned
/// @param isWide whether the column appears only with `-o wide`
/// @param least the minimum width on a narrow terminal, or 0 if cells are never truncated
public record Column(String header, boolean isNumber, boolean isWide, int least) {

  /// A text column that is never truncated, for values that users copy, such as CIDs.
  public static Column whole(String header) {
    return new Column(header, false, false, 0);
  }

  /// A text column that may be truncated to `least` characters.
  public static Column text(String header, int least) {
    return new Column(header, false, false, Math.max(least, header.length()));
  }

  /// A right-aligned column for numbers or sizes.
  public static Column number(String header) {
    return new Column(header, true, false, 0);
  }

  /// Returns a copy that appears only with `-o wide`.
  public Column wide() {
    return new Column(header, isNumber, true, least);
  }
}
