package dev.pinfold.cli.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.OutputFile;
import dev.pinfold.cli.command.Table;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.analytics.ParquetFiles;
import dev.pinfold.feeds.analytics.Report;
import dev.pinfold.node.config.FeedConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.SinkKind;
import dev.pinfold.node.feeds.Sinks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold report`.
@Command(
    name = "report",
    description = "Reports usage from the server's ledger, or history from a Parquet feed.",
    footer = {
      "",
      "Reports:",
      "  usage        pins and bytes per owner for the month, for billing",
      "  hours        byte-hours and pin-hours per owner for the month",
      "  classes      byte-hours per owner and storage class, from the ledger",
      "  tiers        byte-hours per owner and tier, from the ledger",
      "  daily        pins and bytes per owner at the end of each day",
      "  bill         GB-months and GB of egress per owner, from the ledger",
      "  egress       gateway bytes and requests per owner, from the ledger",
      "  daily-egress gateway bytes and requests per owner and day, from the ledger",
      "  growth       change in pins and bytes per owner",
      "  failures     failed pins by peer",
      "  shared       content currently pinned by several owners",
      "  single-copy  pins currently stored on only one peer",
      "  peer-loss    pins and bytes lost if a given peer fails",
      "",
      "usage, hours and daily are read from the server's ledger, unless you pass --from.",
      "",
      "Examples:",
      "  pinfold report usage --month 2026-11 --to november.csv",
      "  pinfold report --from ./lake --sql 'SELECT count(*) FROM requests'",
      "SQL views: pins, requests, placements, daily, holdings and changes."
    })
public final class ReportCommand extends ClientCommand {
  private static final int DAYS_MAX = 3_660;

  /// How far the files of a running feed may lag behind the present without a warning.
  private static final Duration LAG_MAX = Duration.ofMinutes(30);

  private static final ObjectReader ROWS =
      RowJson.MAPPER
          .reader()
          .with(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

  @Mixin NodeOptions node = new NodeOptions();

  @Option(
      names = "--ledger",
      description = "Fail if the report would not come from the server's usage ledger.")
  boolean ledger;

  @Parameters(
      paramLabel = "REPORT",
      arity = "0..1",
      description = "One of the reports below (default: usage).")
  @Nullable String question;

  @Option(names = "--sql", paramLabel = "SELECT", description = "Run a custom query in DuckDB SQL.")
  @Nullable String sql;

  @Option(
      names = "--month",
      paramLabel = "YYYY-MM[..YYYY-MM]",
      description = "The report period, in UTC (default: the current month to date).")
  @Nullable String month;

  @Option(
      names = "--from",
      paramLabel = "FEED|URL",
      description = "The name or URL of a Parquet feed (default: the configured one).")
  @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "FILE",
      description = "Write to FILE.csv or FILE.parquet; - writes CSV to standard output.")
  @Nullable String to;

  @Override
  protected ExitCode run() throws IOException {
    boolean onlyLedger = question != null && LedgerReport.EXCLUSIVE.contains(question);
    if (onlyLedger && (sql != null || from != null)) {
      throw common.usage("the report " + question + " reads the ledger; omit --sql and --from");
    }
    String select = onlyLedger ? "" : select();
    if (to != null && !to.matches("(?i)-|.*\\.(csv|parquet)")) {
      throw common.usage("--to must be - or a file name ending in .csv or .parquet");
    }
    List<LocalDate> days = days();
    String asked = Objects.requireNonNullElse(question, "usage");
    boolean inLedger = sql == null && from == null && LedgerReport.answers(asked);
    if (ledger && !inLedger) {
      throw common.usage(
          "--ledger supports the reports usage, bill, hours, daily, classes, tiers, egress and daily-egress, without --sql and --from");
    }
    if ("bill".equals(asked)
        && !YearMonth.from(days.getFirst()).equals(YearMonth.from(days.getLast()))) {
      throw common.usage("the report bill covers one month; give --month without a range");
    }
    if (inLedger) {
      print(LedgerReport.read(server.admin(), asked, days.getFirst(), days.getLast()));
      return ExitCode.DONE;
    }
    ParquetFiles files = Sinks.files(feed());
    try (Target _ = files.target();
        Report report = Report.over(files, days.getFirst(), days.getLast())) {
      if (!files.areWhole()) {
        common
            .output()
            .note(
                Json.object("whole", false),
                "the report may be incomplete: the feed has not finished its initial copy, or files are missing");
      }
      noteCoverage(report, days.getLast());
      List<String> columns = report.ask(select);
      if (sql != null) {
        noteTruncation(report.truncatedRequests());
      }
      if (toParquet()) {
        write(report);
      } else {
        print(columns, report::rows);
      }
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.REPORT_FAILED,
              "cannot read the Parquet files: " + e.getMessage()),
          e);
    }
    return ExitCode.DONE;
  }

  private String select() throws IOException {
    if (question != null && (sql != null || !Report.QUESTIONS.contains(question))) {
      throw common.usage(
          "specify either --sql or one of these reports: "
              + String.join(", ", Report.QUESTIONS)
              + ", "
              + String.join(", ", LedgerReport.EXCLUSIVE));
    }
    return sql == null ? Report.sql(question == null ? "usage" : question) : sql;
  }

  /// The first and the last.
  private List<LocalDate> days() {
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    List<YearMonth> months;
    try {
      months =
          month == null
              ? List.of(YearMonth.from(today))
              : Stream.of(month.split("\\.\\.", 2)).map(YearMonth::parse).toList();
    } catch (DateTimeParseException _) {
      throw common.usage(
          "--month must be a month such as 2026-11, or a range such as 2026-01..2026-06");
    }
    LocalDate first = months.getFirst().atDay(1);
    LocalDate last = Collections.min(List.of(today, months.getLast().atEndOfMonth()));
    if (last.isBefore(first) || first.plusDays(DAYS_MAX).isBefore(last)) {
      throw common.usage(
          "--month must not start in the future or span more than ten years, and the earlier month comes first");
    }
    return List.of(first, last);
  }

  private List<FeedConfig> configuredFeeds() {
    return node.read().feeds().all().stream()
        .filter(feed -> feed.to() == SinkKind.PARQUET && feed.collection() == null)
        .filter(feed -> from == null || from.equals(feed.name()) || from.equals(feed.url()))
        .toList();
  }

  private FeedConfig feed() {
    List<FeedConfig> feeds = configuredFeeds();
    if (feeds.isEmpty() && from != null) {
      feeds =
          NodeConfig.read(
                  null, Map.of(), Map.of("feeds.from.to", "parquet", "feeds.from.url", from))
              .feeds()
              .all();
    }
    if (feeds.size() != 1) {
      throw common.usage(
          "cannot determine which Parquet feed to read; use --from, or --config with exactly one such feed, for example feeds: {lake: {to: parquet, url: ./lake}}");
    }
    return feeds.getFirst();
  }

  /// States how far the files reach, and warns if they do not cover the period.
  private void noteCoverage(Report report, LocalDate last) {
    Instant reached = report.reached();
    Instant end = last.plusDays(1).atStartOfDay(ZoneOffset.UTC).toInstant();
    Instant now = Instant.now();
    boolean covered =
        reached != null && !reached.isBefore(end.isAfter(now) ? now.minus(LAG_MAX) : end);
    String time = reached == null ? null : reached.truncatedTo(ChronoUnit.SECONDS).toString();
    String extent =
        time == null
            ? "the files do not state how far they reach"
            : "the files contain all changes until " + time;
    common
        .output()
        .note(
            JsonNodeFactory.instance
                .objectNode()
                .put("reached", time)
                .put("covers_period", covered),
            covered
                ? extent
                : "warning: "
                    + extent
                    + ", and the last known state is counted for the rest of the period; check \"pinfold feed status\"");
    if (report.lacking() != null) {
      common
          .output()
          .note(
              Json.object("files_missing", report.lacking()),
              "warning: files of "
                  + report.lacking()
                  + " were deleted, so amounts for this period may be wrong; report a later month");
    }
  }

  /// Only a custom query can read names, tags and metadata.
  private void noteTruncation(long requests) {
    if (requests > 0) {
      common
          .output()
          .note(
              Json.object("truncated_requests", requests),
              "warning: "
                  + requests
                  + " requests lack their tags, metadata and full name, because their CIDs have too many large requests; they have the metadata key "
                  + PinRow.TRUNCATED);
    }
  }

  private void print(LedgerReport report) throws IOException {
    if (report.warning() != null) {
      common.output().note(Json.object("warning", report.warning()), report.warning());
    }
    List<String> rows = report.rows().stream().map(JsonNode::toString).toList();
    if (toParquet()) {
      try (Report converted = Report.of(report.types(), rows)) {
        write(converted);
      }
    } else {
      print(report.columns(), rows::forEach);
    }
  }

  /// The rows of a result, as JSON objects.
  @FunctionalInterface
  private interface Rows {
    void forEach(Consumer<String> action) throws IOException;
  }

  private boolean toParquet() {
    return to != null && to.toLowerCase(Locale.ROOT).endsWith(".parquet");
  }

  private void write(Report report) throws IOException {
    try (OutputFile file = OutputFile.replacing(Path.of(Objects.requireNonNull(to)))) {
      file.copy(report.parquet());
      file.commit();
    }
  }

  private void print(List<String> columns, Rows rows) throws IOException {
    if (to == null) {
      table(columns, rows);
    } else if (to.equals("-")) {
      csv(columns, rows, line -> common.output().line(line.getBytes(UTF_8)));
    } else {
      try (OutputFile file = OutputFile.replacing(Path.of(to))) {
        csv(columns, rows, file::line);
        file.commit();
      }
    }
  }

  private static void csv(List<String> columns, Rows rows, Consumer<String> lines)
      throws IOException {
    lines.accept(Csv.line(columns.stream().map(TextNode::valueOf)));
    rows.forEach(row -> lines.accept(Csv.line(parse(row).valueStream())));
  }

  private void table(List<String> columns, Rows rows) throws IOException {
    Column[] heads =
        columns.stream()
            .map(name -> name.toUpperCase(Locale.ROOT))
            .map(name ->
                name.matches(".*(PINS|BYTES|SIZE|DAYS|HOURS|REQUESTS|_ID)")
                    ? Column.number(name)
                    : Column.whole(name))
            .toArray(Column[]::new);
    try (Table table = common.output().table(heads)) {
      rows.forEach(row ->
          table.row(
              new Json.Raw(row), parse(row).valueStream().map(Csv::text).toArray(String[]::new)));
    }
  }

  private static JsonNode parse(String row) {
    try {
      return ROWS.readTree(row);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
