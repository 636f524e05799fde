package dev.pinfold.mongo.language;

import java.util.List;

/// Gives tests the names in the table of expression operators.
public final class Operators {
  private Operators() {}

  public static List<String> functions() {
    return Functions.ALL.names().stream().sorted().toList();
  }
}
