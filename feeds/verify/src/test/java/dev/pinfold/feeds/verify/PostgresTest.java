package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.databases.PostgresSink;
import dev.pinfold.feeds.sources.ChosenPins;
import dev.pinfold.feeds.sources.OwnerChoice;
import dev.pinfold.model.PinSpec;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("feeds")
final class PostgresTest extends SinkContract {
  @Override
  SystemProcess start() throws IOException {
    return Systems.postgres(true);
  }

  @Override
  Sink sink(Row.Kind kind) {
    return new PostgresSink(
        new Remote(system.url("postgresql", "/postgres"), "pinfold", Systems.SECRET, null),
        name,
        kind);
  }

  @Override
  List<String> lines() throws Exception {
    return run(
        "SELECT concat_ws('|', cid, status, size, r.id, o.name, r.name) FROM requests r JOIN pins USING (cid) JOIN owners o ON o.id = owner_id UNION ALL SELECT concat_ws('|', cid, peer, status) FROM placements");
  }

  @Override
  Map<String, JsonNode> documents() throws Exception {
    return byId(run("SELECT to_json(d) FROM documents d").stream().map(SinkContract::json));
  }

  @Override
  void empty() throws Exception {
    run("DELETE FROM pins");
  }

  @Override
  boolean refusePoison() throws SQLException {
    run("ALTER TABLE documents ADD CHECK (document ->> 'n' <> 'poison')");
    return true;
  }

  @Override
  AutoCloseable rejectAllRows(Flaky connection) throws SQLException {
    run("ALTER TABLE pins ADD CONSTRAINT broken CHECK (false) NOT VALID");
    return () -> run("ALTER TABLE pins DROP CONSTRAINT broken");
  }

  private List<String> run(String sql) throws SQLException {
    return column(
        DriverManager.getConnection(
            "jdbc:" + system.url("postgresql", "/postgres?currentSchema=" + name),
            "pinfold",
            Systems.SECRET),
        sql);
  }

  @Test
  void viewsAnswerAndThoseOfOthersOutliveARebuild() throws Exception {
    pins.want(1, 1, new PinSpec.Builder().metadata(Map.of("kind", "video")));
    pins.want(1, 2, "shared");
    pins.work(1, "north", 100, false);
    pins.work(1, "south", 0, true);
    Feed feed = feed();
    carry(feed);
    run(
        "CREATE VIEW public.videos AS SELECT count(*) FROM requests WHERE metadata ->> 'kind' = 'video'");
    feed.rebuild();
    carry(feed);
    assertEquals(List.of("1"), run("TABLE public.videos"));
    assertEquals(
        List.of("(owner-1,1,100)", "(owner-2,1,100)"),
        run("SELECT v FROM usage_by_owner v ORDER BY 1"));
    assertEquals(
        List.of("(north,1,100,0)", "(south,0,0,1)"),
        run("SELECT v FROM load_by_peer v ORDER BY 1"));
    assertEquals(List.of("north"), run("SELECT peer FROM single_copies"));
    assertEquals(List.of("{owner-1,owner-2}"), run("SELECT owners FROM shared_content"));
    assertEquals(
        List.of("no room"),
        run("SELECT details FROM events WHERE kind = 'failed' AND peer = 'south'"));
  }

  @Test
  void worksBehindPgBouncerWithARoleThatOwnsOnlyItsSchema() throws Exception {
    run("CREATE ROLE feed LOGIN PASSWORD '" + Systems.SECRET + "'");
    run("CREATE SCHEMA " + name + " AUTHORIZATION feed");
    try (SystemProcess pool = Systems.pgBouncer(system, "feed")) {
      Remote remote = new Remote(pool.url("postgresql", "/postgres"), "feed", Systems.SECRET, null);
      Feed feed =
          feed(
              pins.source.withEvents(),
              new PostgresSink(remote, name, Row.Kind.PINS),
              Clock.systemUTC());
      for (int round = 0; round < 2; round++) {
        pins.change(300, 100);
        feed.rebuild();
        carry(feed);
        assertEqual();
        assertEquals(0, check(feed));
      }
    }
    assertEquals(
        List.of("events", "owners", "pinfold_feed", "pins", "placements", "requests"),
        run("SELECT tablename FROM pg_tables WHERE tableowner = 'feed' ORDER BY 1"));
  }

  @Test
  void worksUnderAPublicationOfAllTables() throws Exception {
    pins.change(100, 50);
    Feed feed = feed();
    carry(feed);
    run("CREATE PUBLICATION everything FOR ALL TABLES");
    try {
      pins.change(100, 50);
      carry(feed);
      // Earlier versions created the table this way.
      run("ALTER TABLE events REPLICA IDENTITY DEFAULT");
      pins.change(100, 50);
      carry(feed);
      assertEqual();
      openNext().close();
      assertEquals(
          List.of(),
          run(
              "SELECT tablename FROM pg_publication_tables WHERE schemaname = current_schema AND tablename ~ '_next_'"));
      feed.rebuild();
      carry(feed);
      assertEqual();
    } finally {
      run("DROP PUBLICATION everything");
    }
  }

  private Copy openNext() throws IOException {
    return ((PostgresSink) sink(Row.Kind.PINS)).openNext();
  }

  @Test
  void aRebuildKeepsAViewOnItsStagingTables() throws Exception {
    pins.change(100, 50);
    openNext().close();
    run("CREATE VIEW staged AS SELECT count(*) FROM pinfold_next_pins");
    Feed feed = feed();
    for (int round = 0; round < 2; round++) {
      feed.rebuild();
      carry(feed);
      assertEqual();
      assertEquals(List.of("0"), run("TABLE staged"));
    }
  }

  @Test
  void aRebuildKeepsAForeignTableWithItsStagingName() throws Exception {
    run("CREATE SCHEMA " + name + "; CREATE TABLE pinfold_next_pins AS SELECT 'mine'");
    cancelBlockedRebuild();
    assertEquals(List.of("mine"), run("TABLE pinfold_next_pins"));
  }

  @Test
  void aCrashBeforeTheSwitchKeepsTheLiveRows() throws Exception {
    pins.change(100, 50);
    carry(feed());
    try (Copy next = openNext()) {
      next.save("{}", 1);
    }
    system.kill();
    system.start();
    assertThrows(IOException.class, ((PostgresSink) sink(Row.Kind.PINS))::promote);
    assertEqual();
  }

  @Test
  void anOwnerMovesToAnotherDatabase() throws Exception {
    pins.change(1_000, 300);
    String first = name;
    assertChosen(first + "_a", List.of("1/2"), "owner-1", "owner-3");
    assertChosen(first + "_b", List.of("2/2"), "owner-2");
    assertChosen(first + "_b", List.of("2/2", "owner-3"), "owner-2", "owner-3");
    assertChosen(first + "_a", List.of("1/2", "!owner-3"), "owner-1");
  }

  private void assertChosen(String schema, List<String> where, String... owners) throws Exception {
    name = schema;
    carry(
        feed(
            new ChosenPins(pins.source.withEvents(), new OwnerChoice(where)), sink(Row.Kind.PINS)));
    assertEquals(List.of(owners), run("SELECT name FROM owners ORDER BY 1"));
    assertEquals(
        List.of(owners),
        run("SELECT DISTINCT 'owner-' || owner_id FROM events WHERE owner_id > 0 ORDER BY 1"));
    assertSameLines(
        pins.lines().stream().filter(line -> Stream.of(owners).anyMatch(line::contains)).toList(),
        lines().stream().filter(line -> line.contains("owner-")).toList());
  }
}
