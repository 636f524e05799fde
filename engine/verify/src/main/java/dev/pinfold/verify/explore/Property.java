package dev.pinfold.verify.explore;

/// The properties that the protocol must satisfy.
public enum Property {
  NO_DEADLOCK("deadlock freedom"),
  EXCLUSION("mutual exclusion"),
  STRICTNESS("strictness"),
  CAN_FINISH("commit reachability"),
  NO_OVERTAKING("bounded overtaking"),
  PROGRESS("progress under weak fairness"),
  SERIALIZABLE("serializability");

  private final String text;

  Property(String text) {
    this.text = text;
  }

  /// Returns the property's display name.
  public String text() {
    return text;
  }
}
