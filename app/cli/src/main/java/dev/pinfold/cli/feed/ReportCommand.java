package dev.pinfold.cli.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.OutputFile;
import dev.pinfold.cli.command.Table;
import dev.pinfold.cli.server.NodeOptions;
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
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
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
    description = "Runs usage and history reports on a Parquet feed.",
    footer = {
      "",
      "Reports:",
      "  usage        pins and bytes per owner for the month, for billing",
      "  daily        pins and bytes per owner at the end of each day",
      "  growth       change in pins and bytes per owner",
      "  failures     failed pins by peer",
      "  shared       content currently pinned by several owners",
      "  single-copy  pins currently stored on only one peer",
      "  peer-loss    pins and bytes lost if a given peer fails",
      "",
      "Examples:",
      "  pinfold report usage --month 2026-11 --to november.csv",
      "  pinfold report --from ./lake --sql 'SELECT count(*) FROM requests'",
      "SQL views: pins, requests, placements, daily, holdings and changes."
    })
public final class ReportCommand implements Callable<Integer> {
  private static final int DAYS_MAX = 3_660;
  private static final ObjectReader ROWS =
      RowJson.MAPPER
          .reader()
          .with(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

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
  public Integer call() throws IOException {
    String select = select();
    if (to != null && !to.matches("(?i)-|.*\\.(csv|parquet)")) {
      throw common.usage("--to must be - or a file name ending in .csv or .parquet");
    }
    List<LocalDate> days = days();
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
      List<String> columns = report.ask(select);
      if (to == null) {
        table(report, columns);
      } else if (to.equals("-")) {
        csv(report, columns, line -> common.output().line(line.getBytes(UTF_8)));
      } else {
        write(report, columns, to);
      }
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              "report_failed",
              "cannot read the Parquet files: " + e.getMessage()),
          e);
    }
    return ExitCode.DONE.number();
  }

  private String select() throws IOException {
    if (question != null && (sql != null || !Report.QUESTIONS.contains(question))) {
      throw common.usage(
          "specify either --sql or one of these reports: " + String.join(", ", Report.QUESTIONS));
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

  private FeedConfig feed() {
    List<FeedConfig> feeds =
        node.read().feeds().all().stream()
            .filter(feed -> feed.to() == SinkKind.PARQUET && feed.collection() == null)
            .filter(feed -> from == null || from.equals(feed.name()) || from.equals(feed.url()))
            .toList();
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

  private void write(Report report, List<String> columns, String name) throws IOException {
    try (OutputFile file = OutputFile.replacing(Path.of(name))) {
      if (name.toLowerCase(Locale.ROOT).endsWith(".csv")) {
        csv(report, columns, file::line);
      } else {
        file.copy(report.parquet());
      }
      file.commit();
    }
  }

  private static void csv(Report report, List<String> columns, Consumer<String> lines)
      throws IOException {
    lines.accept(Csv.line(columns.stream().map(TextNode::valueOf)));
    report.rows(row -> lines.accept(Csv.line(parse(row).valueStream())));
  }

  private void table(Report report, List<String> columns) throws IOException {
    Column[] heads =
        columns.stream()
            .map(name -> name.toUpperCase(Locale.ROOT))
            .map(
                name ->
                    name.matches(".*(PINS|BYTES|SIZE|DAYS)")
                        ? Column.number(name)
                        : Column.whole(name))
            .toArray(Column[]::new);
    try (Table table = common.output().table(heads)) {
      report.rows(
          row ->
              table.row(
                  new Json.Raw(row),
                  parse(row).valueStream().map(Csv::text).toArray(String[]::new)));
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
