package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.DocumentRow;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.analytics.Drivers;
import dev.pinfold.feeds.analytics.Warehouse;
import dev.pinfold.feeds.analytics.WarehouseSink;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.model.PinSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The contract of sinks, and the behavior that the warehouses share. The drivers are loaded from
/// the directories that the Maven profile `drivers` builds.
abstract class WarehouseContract extends SinkContract {
  abstract String driverName();

  abstract Remote remote();

  /// Runs a statement without the sink's code and returns its rows.
  abstract List<List<String>> query(String sql) throws Exception;

  Warehouse.Driver driver() {
    return Drivers.load(driverName(), Path.of("..", driverName(), "target", "driver"));
  }

  @Override
  WarehouseSink sink(Row.Kind kind) {
    return new WarehouseSink(
        () -> driver().connect(remote(), kind, false), name, kind, directory.resolve("scratch"));
  }

  /// Runs a statement in which `@` stands for the feed's name, and joins the cells of each row.
  List<String> run(String sql) throws Exception {
    return query(sql.replace("@", "feeds." + name)).stream()
        .map(cells -> String.join("|", cells))
        .toList();
  }

  @Override
  List<String> lines() throws Exception {
    return Stream.concat(
            run("SELECT cid, status, size, id, owner, name FROM @_requests").stream(),
            run("SELECT cid, peer, status FROM @_placements").stream())
        .toList();
  }

  @Override
  Map<String, JsonNode> documents() throws Exception {
    return query("SELECT id, document FROM feeds." + name).stream()
        .collect(Collectors.toMap(List::getFirst, cells -> json(cells.getLast())));
  }

  @Override
  void empty() throws Exception {
    run("TRUNCATE TABLE @_rows");
  }

  @Override
  boolean refusePoison() {
    return false;
  }

  @Test
  void theViewsHaveTypedColumnsAndCountACidOncePerOwner() throws Exception {
    pins.want(1, 1, "first");
    pins.want(1, 2, "shared");
    pins.change(300, 40);
    carry(feed());
    Map<String, List<String[]>> owned =
        pins.lines().stream()
            .map(line -> line.split("\\|", 6))
            .filter(cells -> cells.length == 6)
            .collect(Collectors.groupingBy(cells -> cells[4]));
    List<String> usage =
        owned.entrySet().stream()
            .map(
                owner -> {
                  Map<String, Long> sizes =
                      owner.getValue().stream()
                          .collect(
                              Collectors.toMap(
                                  cells -> cells[0], cells -> Long.valueOf(cells[2]), Math::max));
                  long bytes = sizes.values().stream().mapToLong(Long::longValue).sum();
                  return owner.getKey() + "|" + sizes.size() + "|" + bytes;
                })
            .toList();
    assertSameLines(usage, run("SELECT owner, pins, bytes FROM @_usage"));

    pins.want(
        100, 1, new PinSpec.Builder().name("late").expireAt(Instant.parse("2031-05-06T07:08:09Z")));
    carry(feed());
    assertEquals(
        List.of("late"),
        run(
            "SELECT name FROM @_requests WHERE cid = '"
                + Pins.cid(100)
                + "' AND expires = CAST('2031-05-06 07:08:09+00:00' AS TIMESTAMP)"));
  }

  @Test
  void aRepeatedLoadChangesNoView() throws Exception {
    Path buffer = directory.resolve("scratch/" + name + "_rows/rows.ndjson");
    Path first = directory.resolve("first.ndjson");
    try (Copy copy = sink(Row.Kind.DOCUMENTS).open()) {
      copy.write(
          new Batch(List.of(document("a", 1), document("b", 1), document("c", 1)), Map.of(), 1));
      Files.copy(buffer, first);
      copy.save("{}", 2);
      copy.write(new Batch(List.of(document("a", 2)), Map.of("b", pins.now), 3));
      copy.save("{}", 4);
    }
    try (Warehouse warehouse = driver().connect(remote(), Row.Kind.DOCUMENTS, false)) {
      warehouse.load(name + "_rows", first, 3);
      warehouse.load(name + "_rows", first, 3);
    }
    assertEquals(Map.of("a", json("2"), "c", json("1")), documents());
  }

  private static Row document(String key, int value) {
    return new DocumentRow(key, String.valueOf(value));
  }

  @Test
  void aRowAboveTheLimitIsRejectedAndTheOthersAreLoaded() throws Exception {
    Row large = new DocumentRow("large", '"' + "x".repeat(16_000_000) + '"');
    try (Copy copy = sink(Row.Kind.DOCUMENTS).open()) {
      Map<String, Copy.Refusal> refused =
          copy.write(new Batch(List.of(large, document("small", 1)), Map.of(), 1));
      assertEquals(Set.of("large"), refused.keySet());
      assertTrue(refused.get("large").forGood());
      copy.save("{}", 2);
    }
    assertEquals(Set.of("small"), documents().keySet());
  }

  @Test
  void aCheckDeletesOldVersions() throws Exception {
    Feed feed = feed();
    for (int version = 0; version < 3; version++) {
      for (int number = 0; number < 50; number++) {
        pins.want(number, 1, "version " + version);
      }
      carry(feed);
    }
    assertTrue(versions() > 150);
    assertEquals(0, check(feed));
    assertTrue(versions() < 70, "50 rows and the progress of this check");
    assertEqual();
  }

  private long versions() throws Exception {
    return Long.parseLong(run("SELECT COUNT(*) FROM @_rows").getFirst());
  }

  @Test
  void aTableThatNoFeedCreatedIsNeitherWrittenNorDropped() throws Exception {
    pins.want(1, 1, "first");
    carry(feed());
    run("CREATE TABLE @_next AS SELECT 'mine' AS note");
    WarehouseSink sink = sink(Row.Kind.PINS);
    assertTrue(
        assertThrows(IOException.class, sink::openNext).getMessage().contains("no feed created"));
    sink.dropNext();
    assertEquals(List.of("mine"), run("SELECT note FROM @_next"));

    name += "y";
    run("CREATE TABLE @_rows AS SELECT 'mine' AS note");
    assertNotNull(feed().catchUp().failure());
    WarehouseSink other = sink(Row.Kind.PINS);
    other.openNext().close();
    assertThrows(IOException.class, other::promote);
    assertEquals(List.of("mine"), run("SELECT note FROM @_rows"));
  }
}
