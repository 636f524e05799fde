package dev.pinfold.verify.run;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Collects the results of checks and compares their state counts.
public final class Results {

  private final List<Row> rows = new ArrayList<>();

  /// For each model, the first result with a state count.
  private final Map<String, Row> counts = new HashMap<>();

  /// Adds a result and returns it, marked as failed if its count differs from an earlier one.
  public Row add(Check check, Row row) {
    Row compared = check.compares() && row.holds() ? compared(check, row) : row;
    rows.add(compared);
    return compared;
  }

  private Row compared(Check check, Row row) {
    Row first = counts.computeIfAbsent(check.group(), _ -> row);
    return first.states() == row.states()
        ? row
        : row.failed("count differs", first.tool() + " counted " + first.states());
  }

  public List<Row> rows() {
    return List.copyOf(rows);
  }

  /// Returns the number of unexpected results.
  public long failures() {
    return rows.stream().filter(row -> Boolean.FALSE.equals(row.asExpected())).count();
  }
}
