package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.databases.GraphMapping;
import dev.pinfold.feeds.databases.Neo4jSink;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Documents as Neo4j nodes.
@Tag("feeds")
final class Neo4jNodesTest extends GraphContract {
  @Override
  Sink sink() {
    return sink(new GraphMapping.Nodes("Message"), FIELDS);
  }

  @Override
  List<String> lines() {
    return run(
        "MATCH (m:Message) RETURN m.id, m.from, m.to, m.order, m.score, m.isRead, m.sent.epochMillis");
  }

  @Override
  void tamper() {
    run("MATCH (m:Message {id: 'a'}) SET m.order = 0");
    run("MATCH (m:Message {id: 'b'}) DELETE m");
    run("MATCH (m:Message {id: 'c'}) SET m.id = 'stranger'");
  }

  @Test
  void follow_fieldRemoved_removesTheProperty() {
    put("a", "x", "y", OCTOBER);
    carry(feed());
    putRaw("a", Map.of("to", "z"));
    carry(feed());
    assertEquals(List.of("a|null|z|null|null|null|null"), lines());
  }

  @Test
  void check_pinsAndForeignNodesInTheDatabase_keepsThemAndTheirPosition() {
    pins.change(20, 10);
    carry(feed(pins.source, new Neo4jSink(remote(), "neo4j"), Clock.systemUTC()));
    run("CREATE (:Message {id: 'foreign', text: 'mine'})");
    put("a", "x", "y", OCTOBER);
    carry(feed());
    assertEquals(0, check(feed()));
    assertEquals(List.of("mine"), run("MATCH (m:Message {id: 'foreign'}) RETURN m.text"));
    assertEquals(
        0, carry(feed(pins.source, new Neo4jSink(remote(), "neo4j"), Clock.systemUTC())).carried());
    assertEquals(
        List.of("(:Message)", "1"),
        run("MATCH (f:PinfoldFeed) WHERE f.progress IS NOT NULL RETURN f.id ORDER BY f.id"));
  }
}
