package dev.pinfold.verify.nodes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.Document;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.Page;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.Explanation;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.query.Projection;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.value.Path;
import dev.pinfold.shards.plan.Overview;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Shards split, merge, move and drain while they are used, and no request fails.
@Tag("shards")
@Tag("soak")
class ChangingShardsTest {
  private static Nodes nodes;
  private static Database database;

  @BeforeAll
  static void start(@TempDir java.nio.file.Path directory) {
    nodes = new Nodes(directory, 3, 4);
    database = nodes.connect().database();
  }

  @AfterAll
  static void stop() {
    try (Nodes _ = nodes;
        Database ending = database) {
      assertEquals(List.of(), ending.check(true, _ -> {}).findings());
    }
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  private static void fill(Collection into, int count) throws IOException {
    String lines =
        IntStream.range(0, count)
            .mapToObj(i -> "{'_id':'d" + i + "','n':" + i % 50 + ",'mail':" + i + "}\n")
            .collect(Collectors.joining());
    assertEquals(
        count,
        into.importer(null)
            .run(new ByteArrayInputStream(json(lines)), 0, (_, _, _) -> false, (_, _, _) -> true)
            .documents());
  }

  @Test
  void aSplitAndAMergeChangeNoAnswer() throws Exception {
    Collection things = database.collection("things");
    fill(things, 6_000);
    things.createIndex("n", Path.of("n"));
    things.createIndex("mail", IndexRule.UNIQUE, Path.of("mail"));
    for (int i = 0; i < 40; i++) {
      things.put("list" + i, json("{'mail':'" + i + "','t':['x','y']}"));
      things.remove("list" + i, Path.parse("t[0]"));
    }
    List<Query> queries =
        Stream.of(
                Query.ALL,
                Query.where("{\"n\":{\"$gt\":45}}"),
                Query.ALL.sortedBy("{\"n\":-1}"),
                Query.ALL.sortedBy("{\"none\":1,\"mail\":1}"))
            .toList();
    List<List<String>> expected = queries.stream().map(query -> ids(things.find(query))).toList();
    List<Page> firsts = queries.stream().map(query -> things.find(query.limitedTo(100))).toList();
    List<Overview.ShardSeen> before = nodes.owners();
    long counted = database.counter("transfers");
    Accounts accounts = new Accounts(database, 3);
    try (accounts;
        ReadView view = database.readView()) {
      int split = before.getFirst().shard().id();
      nodes.cluster().split(split, null);
      nodes.await(
          "it is split",
          () -> {
            assertEquals(6_040, things.count());
            Accounts.assertWhole(database);
            return nodes.isCalm();
          });
      assertEquals(before.size() + 1, nodes.owners().size());
      assertEquals(expected.getFirst(), ids(view.find("things", Query.ALL, Projection.ALL)));
      nodes.cluster().merge(before.get(1).shard().id(), nodes.owners().get(1).shard().id());
      nodes.await(
          "they are merged",
          () -> {
            assertEquals(6_040, things.count());
            Accounts.assertWhole(database);
            return nodes.owners().size() == before.size();
          });
    }
    assertTrue(accounts.done.get() > 0);
    assertEquals(counted + accounts.done.get(), database.counter("transfers"));
    for (int i = 0; i < queries.size(); i++) {
      List<String> paged = new ArrayList<>(ids(firsts.get(i)));
      paged.addAll(ids(things.find(queries.get(i).from(firsts.get(i).nextPageToken()))));
      assertEquals(expected.get(i), paged);
    }
    for (int i = 0; i < 40; i++) {
      String mail = "{'mail':'" + i + "'}";
      assertArrayEquals(json("'y'"), things.get("list" + i, Path.parse("t[#1]")));
      assertEquals(
          "duplicate_value",
          assertThrows(ProblemException.class, () -> things.put("other", json(mail)))
              .problem()
              .code());
    }
  }

  private static List<String> ids(Page page) {
    return page.documents().stream().map(Document::id).toList();
  }

  @Test
  void aNodeTakesItsShareAndGivesItBack() throws Exception {
    fill(database.collection("grown"), 3_000);
    try (Accounts _ = new Accounts(database, 3);
        ReadView view = database.queryView();
        DocumentCursor cursor = view.scan("grown", null)) {
      assertTrue(cursor.next());
      nodes.start(3);
      nodes.await("it has joined", () -> nodes.overview().nodes().size() == 4);
      assertEquals(0, nodes.overview().nodes().getLast().copies());
      nodes.await(
          "all is even",
          () -> nodes.overview().underWay() == 0 && nodes.cluster().apply().steps().isEmpty());
      IntSummaryStatistics copies =
          nodes.overview().nodes().stream().mapToInt(Overview.NodeSeen::copies).summaryStatistics();
      assertTrue(copies.getMax() - copies.getMin() <= 1, copies::toString);
      nodes.cluster().drain("n0", true);
      nodes.await("it is drained", () -> nodes.overview().nodes().getFirst().copies() == 0);
      nodes.await(
          "its files are gone",
          () -> nodes.directory(0).resolve("copies").toFile().list().length == 0);
      nodes.stop(0);
      nodes.await("it is forgotten", () -> nodes.overview().nodes().size() == 3);
      Set<String> read = new HashSet<>(Set.of(cursor.id()));
      while (cursor.next()) {
        assertTrue(read.add(cursor.id()));
      }
      assertEquals(3_000, read.size());
    }
    Accounts.assertWhole(database);
  }

  @Test
  void aPlacementKeyKeepsDocumentsOnOneShard() throws IOException {
    Collection orders = database.collection("orders");
    fill(orders, 2_000);
    IntStream.range(0, 20).forEach(i -> orders.put("{alice}" + i, json("{'n':" + i + "}")));
    Query hers = Query.where("{\"_id\":{\"$prefix\":\"{alice}\"},\"n\":{\"$gte\":5}}");
    Explanation plan = orders.explain(hers, true);
    assertEquals(15, plan.actual().rows());
    assertEquals(20, plan.actual().documentsRead());
    assertTrue(plan.documents() < 1_500, plan::toString);
  }

  @Test
  void whatOneClientDefinesHoldsForAnother() {
    Collection first = database.collection("renamed");
    first.put("a", json("{'n':1}"));
    try (Database other = nodes.connect().database()) {
      other.collection("renamed").rename("new name");
      assertNull(first.get("a"));
      other.collection("new name").drop();
      assertEquals(0, database.collection("new name").count());
      Problem absent =
          assertThrows(ProblemException.class, () -> first.set("a", Path.of("n"), json("2")))
              .problem();
      assertTrue(absent.message().contains("renamed"), absent::toString);
    }
  }
}
