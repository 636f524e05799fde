package dev.pinfold.files;

/// The character between the whole and the fractional part of a number.
public enum DecimalMark {
  /// `1,234.5`
  POINT,
  /// `1.234,5`
  COMMA
}
