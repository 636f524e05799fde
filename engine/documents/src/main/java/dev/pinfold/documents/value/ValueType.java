package dev.pinfold.documents.value;

/// The types of values. Their codes are stored on disk, in the schema counts, and must never be
/// reused.
public enum ValueType {
  NULL(0, "null"),
  BOOLEAN(1, "boolean"),
  /// A number that fits a signed 64-bit integer.
  INTEGER(2, "integer"),
  /// Any other number; its literal is stored as written.
  DECIMAL(3, "decimal"),
  STRING(4, "string"),
  OBJECT(5, "object"),
  ARRAY(6, "array");

  private static final ValueType[] BY_CODE = values();

  private final int code;
  private final String label;

  ValueType(int code, String label) {
    this.code = code;
    this.label = label;
  }

  public int code() {
    return code;
  }

  /// The name for display.
  public String label() {
    return label;
  }

  public static ValueType of(int code) {
    return BY_CODE[code];
  }
}
