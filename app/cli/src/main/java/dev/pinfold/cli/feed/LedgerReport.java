package dev.pinfold.cli.feed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.cli.client.ApiClient;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A report from a server's usage ledger.
///
/// @param columns the names of the columns
/// @param rows the rows, with one field per column
/// @param warning why the report may be incomplete or may still change; null if it is final
record LedgerReport(List<String> columns, List<JsonNode> rows, @Nullable String warning) {

  private static final String BILL = "bill";
  private static final String CLASSES = "classes";
  private static final String TIERS = "tiers";

  /// The reports that only the ledger provides.
  static final List<String> EXCLUSIVE = List.of(BILL, CLASSES, TIERS, "egress", "daily-egress");

  private static final Map<String, List<String>> COLUMNS =
      Map.of(
          BILL,
          List.of("owner", "owner_id", "gb_months", "egress_gb"),
          TIERS,
          List.of("owner", "owner_id", "tier", "pins", "bytes", "byte_hours", "pin_hours"),
          CLASSES,
          List.of("owner", "owner_id", "class", "pins", "bytes", "byte_hours", "pin_hours"),
          "usage",
          List.of(
              "owner",
              "pins",
              "bytes",
              "peak_bytes",
              "mean_bytes",
              "pin_days",
              "owner_id",
              "byte_hours",
              "pin_hours"),
          "egress",
          List.of("owner", "owner_id", "egress_bytes", "egress_requests"),
          "daily-egress",
          List.of("day", "owner", "owner_id", "egress_bytes", "egress_requests"),
          "hours",
          List.of("owner", "owner_id", "byte_hours", "pin_hours"),
          "daily",
          List.of("day", "owner", "pins", "bytes", "owner_id", "byte_hours", "pin_hours"));

  /// Returns whether the ledger can answer this question.
  static boolean answers(String question) {
    return COLUMNS.containsKey(question);
  }

  /// Reads a report. The rows are in the same order as in a report on Parquet files.
  static LedgerReport read(ApiClient admin, String question, LocalDate first, LocalDate last) {
    boolean daily = question.startsWith("daily");
    List<String> columns = Objects.requireNonNull(COLUMNS.get(question));
    List<JsonNode> rows = new ArrayList<>();
    String query = "/v1/usage?limit=1000&from=" + first + "&to=" + last + "&daily=" + daily;
    JsonNode head = admin.get(query);
    for (JsonNode page = head; ; ) {
      for (JsonNode owner : page.path("owners")) {
        Iterable<JsonNode> totals =
            question.equals(CLASSES) || question.equals(TIERS)
                ? owner.path(question)
                : List.of(owner);
        for (JsonNode amounts : daily ? owner.path("days") : totals) {
          ObjectNode row = JsonNodeFactory.instance.objectNode();
          columns.forEach(name -> row.set(name, (amounts.has(name) ? amounts : owner).path(name)));
          if (row.has("pin_hours")) {
            row.put(
                "pin_hours",
                row.path("pin_hours").decimalValue().setScale(3, RoundingMode.HALF_UP));
          }
          if (question.equals(BILL)) {
            row.put("gb_months", gigabytes(owner.path("byte_hours"), 24L * first.lengthOfMonth()));
            row.put("egress_gb", gigabytes(owner.path("egress_bytes"), 1));
          }
          rows.add(row);
        }
      }
      if (!page.hasNonNull("next")) {
        break;
      }
      page = admin.get(query + "&after=" + page.path("next"));
    }
    String amount =
        switch (question) {
          case BILL -> "gb_months";
          case "usage" -> "mean_bytes";
          case "egress" -> "egress_bytes";
          default -> "byte_hours";
        };
    Comparator<JsonNode> order =
        daily
            ? Comparator.comparing(row -> row.path("day").asText())
            : Comparator.comparing(row -> row.path(amount).decimalValue().negate());
    rows.sort(order.thenComparing(row -> row.path("owner").asText()));
    return new LedgerReport(columns, rows, warning(head, first, last));
  }

  private static BigDecimal gigabytes(JsonNode bytes, long divisor) {
    return bytes
        .decimalValue()
        .movePointLeft(9)
        .divide(BigDecimal.valueOf(divisor), 6, RoundingMode.HALF_UP);
  }

  /// Returns the DuckDB type of each column.
  Map<String, String> types() {
    Map<String, String> types = new LinkedHashMap<>();
    for (String name : columns) {
      types.put(
          name,
          switch (name) {
            case "owner", "class", "tier" -> "VARCHAR";
            case "day" -> "DATE";
            case "byte_hours" -> "DECIMAL(38, 0)";
            case "gb_months", "egress_gb" -> "DECIMAL(24, 6)";
            case "pin_hours" -> "DECIMAL(21, 3)";
            default -> "BIGINT";
          });
    }
    return types;
  }

  private static @Nullable String warning(JsonNode head, LocalDate first, LocalDate last) {
    if (!head.path("complete").asBoolean()) {
      return "the report is incomplete: the store has not counted the pins of an older version"
          + " yet; on Cassandra or ScyllaDB, run \"pinfold cql check --repair\"";
    }
    LocalDate since = LocalDate.parse(head.path("ledger_since").asText());
    if (since.isAfter(first)) {
      return "the ledger starts on " + since + ", and has no usage before that day";
    }
    JsonNode closed = head.path("closed_through");
    return closed.isTextual() && !LocalDate.parse(closed.asText()).isBefore(last)
        ? null
        : "the period is not closed yet, so the amounts can still change";
  }
}
