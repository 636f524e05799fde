package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.analytics.ParquetSink;
import dev.pinfold.feeds.analytics.Report;
import dev.pinfold.feeds.carrier.Feed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ReportTest extends WithPins {
  private void on(int day) {
    pins.now = Instant.parse("2026-03-01T23:30:00Z").plus(Duration.ofDays(day - 1));
  }

  private static List<String> answer(Report report, String sql) throws IOException {
    List<String> rows = new ArrayList<>();
    report.ask(Report.QUESTIONS.contains(sql) ? Report.sql(sql) : sql);
    report.rows(
        row ->
            rows.add(
                SinkContract.json(row)
                    .valueStream()
                    .map(JsonNode::asText)
                    .collect(Collectors.joining(" "))));
    return rows;
  }

  @Test
  void billsTheOwnersOfTruncatedRequests() throws IOException {
    pins.crowd(1, 1, 20);
    pins.work(1, "north", 100, false);
    Path lake = directory.resolve("crowded");
    ParquetSink sink = ParquetTest.sink(lake, directory, Row.Kind.PINS);
    carry(feed(pins.source, sink));
    LocalDate day = LocalDate.ofInstant(pins.now, ZoneOffset.UTC);
    try (Report report = Report.over(sink.files(), day, day)) {
      assertEquals(List.of("20 2000"), answer(report, "SELECT count(*), sum(bytes) FROM daily"));
      assertEquals(8, report.truncatedRequests());
    }
  }

  @Test
  void billsByTheDaysOfTheChangesAndReachesNothingElse() throws IOException {
    Path lake = directory.resolve("it's [a] lake=1");
    ParquetSink sink = ParquetTest.sink(lake, directory, Row.Kind.PINS);
    Feed feed = feed(pins.source, sink, Clock.systemUTC());
    on(-5);
    pins.want(1, 1, "of February");
    on(2);
    pins.work(1, "north", 1_000, false);
    pins.want(2, 2, "for two days");
    pins.work(2, "north", 40, false);
    pins.work(2, "south", 0, true);
    carry(feed);
    on(3);
    pins.want(1, 3, "shared");
    on(4);
    pins.release(2, 2);
    carry(feed);

    try (Report report =
        Report.over(sink.files(), LocalDate.of(2026, 3, 1), LocalDate.of(2026, 3, 5))) {
      assertEquals(
          List.of("owner-1 1 1000 1000 1000 5", "owner-3 1 1000 1000 600 3", "owner-2 0 0 40 16 2"),
          answer(report, "usage"));
      assertEquals(
          List.of(
              "2026-03-01 owner-1 1 1000", "2026-03-02 owner-1 1 1000", "2026-03-02 owner-2 1 40"),
          answer(report, "daily").subList(0, 3));
      assertEquals(
          List.of("owner-3 1 1000 1 1000", "owner-1 0 0 1 1000", "owner-2 0 0 0 0"),
          answer(report, "growth"));
      assertEquals(List.of("south 1 no room 2026-03-02"), answer(report, "failures"));
      assertEquals(List.of(Pins.cid(1) + " 1000 2 1000 owner-1 owner-3"), answer(report, "shared"));
      assertEquals(
          List.of(Pins.cid(1) + " 1000 north owner-1 owner-3"), answer(report, "single-copy"));
      assertEquals(List.of("north 1 1000"), answer(report, "peer-loss"));
      assertEquals(List.of("4"), answer(report, "SELECT count(*) FROM placements;"));

      Path beside = Files.writeString(directory.resolve("beside.txt"), "private");
      String pinsFolder = lake.resolve("pins").toString().replace("'", "''");
      for (String sql :
          List.of(
              "FROM read_text('" + beside + "')",
              "COPY pins TO '" + pinsFolder + "/x.csv'",
              "SELECT 1; SET enable_external_access = true",
              "SELEKT")) {
        assertEquals(
            "invalid_sql",
            assertThrows(ProblemException.class, () -> report.ask(sql)).problem().code());
      }
    }
    assertTrue(sink.files().areWhole());
    Files.delete(lake.resolve(sink.files().target().list("pins").firstKey()));
    assertFalse(sink.files().areWhole());
  }
}
