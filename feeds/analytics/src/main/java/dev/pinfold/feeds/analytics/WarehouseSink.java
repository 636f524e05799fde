package dev.pinfold.feeds.analytics;

import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Stores rows in a cloud data warehouse. Bulk loads append versions to the table `NAME_rows`, and
/// views expose the current state.
public final class WarehouseSink implements Sink.Rebuildable {
  /// Each heartbeat with changes is one load. BigQuery allows 1,500 loads per table and day, and
  /// Snowflake bills at least a minute for each.
  private static final Pace PACE =
      new Pace(5_000, 20_000, Duration.ofSeconds(5), Duration.ofMinutes(10));

  /// Opens a connection with the current credentials.
  @FunctionalInterface
  public interface Connector {
    Warehouse connect() throws IOException;
  }

  private final Connector connector;
  private final String name;
  private final String live;
  private final String next;
  private final Row.Kind kind;
  private final Path scratch;

  /// @param name the name of the view of current rows, and the prefix of all other names
  /// @param scratch a local working directory
  public WarehouseSink(Connector connector, String name, Row.Kind kind, Path scratch) {
    this.connector = connector;
    this.name = name;
    this.live = name + "_rows";
    this.next = name + "_next";
    this.kind = kind;
    this.scratch = scratch;
  }

  @Override
  public Pace pace() {
    return PACE;
  }

  @Override
  public boolean isMetered() {
    return true;
  }

  @Override
  public Copy open() throws IOException {
    return open(live);
  }

  @Override
  public Copy openNext() throws IOException {
    return open(next);
  }

  private Copy open(String table) throws IOException {
    Warehouse warehouse = connector.connect();
    try {
      ensureTable(warehouse, table);
      if (table.equals(live)) {
        createViews(warehouse);
      }
      return new WarehouseCopy(warehouse, connector, table, kind, scratch.resolve(table));
    } catch (IOException | RuntimeException e) {
      try (warehouse) {
        throw e;
      }
    }
  }

  private static void ensureTable(Warehouse warehouse, String table) throws IOException {
    switch (warehouse.origin(table)) {
      case ABSENT -> warehouse.createTable(table);
      case FEED -> {}
      case FOREIGN ->
          throw new IOException(
              warehouse.identifier(table)
                  + " exists, but no feed created it: rename it, or give the feed another name");
    }
  }

  private void createViews(Warehouse warehouse) throws IOException {
    warehouse.createView(name, warehouse.currentRows(live));
    if (kind == Row.Kind.PINS) {
      String requests = name + "_requests";
      warehouse.createView(
          requests, warehouse.elements(name, List.of("cid", "status", "size"), "requests"));
      warehouse.createView(
          name + "_placements", warehouse.elements(name, List.of("cid", "size"), "placements"));
      warehouse.createView(
          name + "_usage",
          """
          SELECT owner, owner_id, COUNT(*) AS pins, CAST(SUM(size) AS BIGINT) AS bytes
          FROM (SELECT DISTINCT owner, owner_id, cid, size FROM %s) AS held
          GROUP BY owner, owner_id"""
              .formatted(warehouse.identifier(requests)));
    }
  }

  @Override
  public void promote() throws IOException {
    try (Warehouse warehouse = connector.connect()) {
      ensureTable(warehouse, live);
      warehouse.replace(live, next);
    }
  }

  @Override
  public void dropNext() throws IOException {
    try (Warehouse warehouse = connector.connect()) {
      if (warehouse.origin(next) == Warehouse.Origin.FEED) {
        warehouse.drop(next);
      }
    }
  }

  @Override
  public void close() {}
}
