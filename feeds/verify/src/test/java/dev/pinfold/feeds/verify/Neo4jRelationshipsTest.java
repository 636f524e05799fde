package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.Collection;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.databases.DocumentField;
import dev.pinfold.feeds.databases.GraphMapping;
import dev.pinfold.feeds.sources.CollectionRows;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Documents as Neo4j relationships, alone and together with a feed of their nodes.
@Tag("feeds")
final class Neo4jRelationshipsTest extends GraphContract {
  private static final String USERS = "MATCH (u:User) RETURN u.id, u.name ORDER BY u.id";

  @Override
  Sink sink() {
    return sink(
        new GraphMapping.Relationships(
            "WROTE",
            new GraphMapping.Endpoint("User", "from"),
            new GraphMapping.Endpoint("User", "to")),
        FIELDS.subList(2, FIELDS.size()));
  }

  @Override
  List<String> lines() {
    assertEquals(
        List.of(), run("MATCH (u:User) WHERE NOT (u)--() AND u._document IS NULL RETURN u.id"));
    return run(
        "MATCH (a:User)-[m:WROTE]->(b:User) RETURN m.id, a.id, b.id, m.order, m.score, m.isRead, m.sent.epochMillis");
  }

  @Override
  void tamper() {
    run("MATCH ()-[m:WROTE {id: 'a'}]->() SET m.order = 0");
    run("MATCH ()-[m:WROTE {id: 'b'}]->() DELETE m");
    run("MATCH ()-[m:WROTE {id: 'c'}]->() SET m.id = 'stranger'");
  }

  @Test
  void check_endpointChangedByOthers_repairsIt() throws Exception {
    put("a", "x", "y", OCTOBER);
    carry(feed());
    run("MATCH (u:User {id: 'y'}) SET u.id = 'z'");
    assertEquals(1, check(feed()));
    assertEqual();
  }

  @Test
  void follow_endpointMissingOrTooLong_deadLettersTheRow() throws Exception {
    put("a", "x", "y", OCTOBER);
    putRaw("b", Map.of("from", "x"));
    putRaw("c", Map.of("from", "x", "to", "y".repeat(1_025)));
    Feed feed = feed();
    carry(feed);
    String reason = ": the field to is an endpoint, and must be an ID of up to 1024 characters";
    assertEquals(List.of("b" + reason, "c" + reason), refusals(feed));
    assertEqual();
  }

  @Test
  void follow_nodesArriveLaterAndLeaveEarlier_keepsPlaceholdersWhileTheyAreUsed() throws Exception {
    Collection users = pins.database().collection("users");
    Feed nodes =
        feed(
            new CollectionRows(pins.database(), "users"),
            sink(
                new GraphMapping.Nodes("User"),
                List.of(new DocumentField("name", DocumentField.Type.TEXT, "name"))),
            Clock.systemUTC());
    put("a", "x", "y", OCTOBER);
    carry(feed());
    assertEquals(List.of("x|null", "y|null"), run(USERS));

    users.put("x", RowJson.write(Map.of("name", "Xena")));
    users.put("y", RowJson.write(Map.of("name", "Yuri")));
    carry(nodes);
    users.delete("y");
    carry(nodes);
    assertEquals(List.of("x|Xena", "y|null"), run(USERS));
    assertEqual();
    assertEquals(0, check(nodes) + check(feed()));

    put("a", "z", "z", OCTOBER);
    carry(feed());
    assertEquals(List.of("x|Xena", "z|null"), run(USERS));
    delete("a");
    carry(feed());
    assertEquals(List.of("x|Xena"), run(USERS));
  }
}
