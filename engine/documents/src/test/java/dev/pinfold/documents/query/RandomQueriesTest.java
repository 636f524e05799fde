package dev.pinfold.documents.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.Document;
import dev.pinfold.documents.IndexOptions;
import dev.pinfold.documents.Page;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.value.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Random filters on random documents: [MongoRules], a scan, and every index that may be used give
/// the same answer; pages cover it once, while documents come and go.
class RandomQueriesTest {

  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final String[] PATHS = {
    "a",
    "b",
    "o.x",
    "o.y",
    "list",
    "list.x",
    "list.0",
    "list.1",
    "list.1.x",
    "list.0.0",
    "a.0",
    "o",
    "o.x.1",
    "none",
    "_id"
  };
  private static final String[] SORTS = {"a", "b", "o.x", "list", "list.x", "o", "list.x"};

  @TempDir java.nio.file.Path directory;
  private Random random = new Random();
  private final Map<String, ObjectNode> model = new TreeMap<>();

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Boolean.getBoolean("tests.atLength") ? 12 : 2);
  }

  @Tag("lengths")
  @ParameterizedTest
  @MethodSource("seeds")
  void everyPlanGivesTheSameAnswer(int seed) throws Exception {
    random = new Random(seed);
    try (Database database =
        Database.open(directory.resolve("db"), DatabaseOptions.DEFAULT.with(Durability.BUFFERED))) {
      Collection documents = database.collection("docs");
      for (int i = 0; i < 400; i++) {
        ObjectNode document = document();
        String id = (i < 5 ? "" : "d") + i;
        model.put(id, document);
        documents.put(id, MAPPER.writeValueAsBytes(document));
      }
      List<ObjectNode> filters = new ArrayList<>();
      for (int i = 0; i < 250; i++) {
        filters.add(filter(2));
      }
      check(documents, filters);
      documents.createIndex("a", sparse(seed), Path.of("a"));
      documents.createIndex("list", sparse(seed / 2), Path.of("list"));
      documents.createIndex("b, x", sparse(seed + 1), Path.of("b"), Path.of("o", "x"));
      documents.createIndex("o", sparse(seed), Path.parse("o.*"));
      documents.createIndex("y, list", sparse(seed), Path.of("o", "y"), Path.of("list", "x"));
      Set<String> plans = check(documents, filters);
      assertTrue(plans.containsAll(Set.of("scan", "index")), plans.toString());
      sorting(documents);
      paging(documents);
    }
  }

  private static IndexOptions sparse(int number) {
    return new IndexOptions(number % 2 == 1);
  }

  private Set<String> check(Collection documents, List<ObjectNode> filters) {
    Set<String> plans = new HashSet<>();
    int telling = 0;
    for (ObjectNode filter : filters) {
      TreeSet<String> expected = new TreeSet<>();
      model.forEach(
          (id, document) -> {
            if (MongoRules.matches(filter, id, document)) {
              expected.add(id);
            }
          });
      Query query = Query.where(filter.toString());
      TreeSet<String> found = new TreeSet<>();
      Page page = documents.find(query);
      page.documents().forEach(document -> found.add(document.id()));
      Explanation explanation = documents.explain(query, false);
      plans.add(explanation.plan());
      assertEquals(expected, found, () -> filter + " by " + explanation);
      assertEquals(expected.size(), page.documents().size(), filter::toString);
      telling += expected.isEmpty() || expected.size() == model.size() ? 0 : 1;
    }
    assertTrue(telling > filters.size() / 4, "find some of the documents: " + telling);
    return plans;
  }

  private void paging(Collection documents) throws Exception {
    for (String sort : new String[] {"{}", "{\"a\":1}", "{\"b\":-1,\"a\":-1}", "{\"_id\":1}"}) {
      Query query = Query.where("{\"b\":{\"$exists\":true}}").sortedBy(sort).limitedTo(13);
      Set<String> before = new HashSet<>();
      model.forEach(
          (id, document) -> {
            if (document.has("b")) {
              before.add(id);
            }
          });
      List<String> seen = new ArrayList<>();
      String token = null;
      int round = 0;
      do {
        Page page = documents.find(query.from(token));
        page.documents().forEach(document -> seen.add(document.id()));
        token = page.nextPageToken();
        String id = "new" + sort.length() + "-" + round++;
        ObjectNode added = document();
        documents.put(id, MAPPER.writeValueAsBytes(added));
        model.put(id, added);
        String gone = "d" + random.nextInt(400);
        documents.delete(gone);
        model.remove(gone);
        before.remove(gone);
      } while (token != null);
      assertEquals(new HashSet<>(seen).size(), seen.size(), "twice in " + sort);
      assertTrue(seen.containsAll(before), "lost in " + sort);
    }
    String other = documents.find(Query.where("{}").limitedTo(1)).nextPageToken();
    assertEquals(
        "invalid_page_token",
        assertThrows(
                ProblemException.class, () -> documents.find(Query.where("{\"a\":1}").from(other)))
            .problem()
            .code());
  }

  /// What is sorted comes in the order of the rules.
  private void sorting(Collection documents) {
    for (int i = 0; i < 40; i++) {
      ObjectNode sort = MAPPER.createObjectNode();
      sort.put(SORTS[random.nextInt(SORTS.length)], random.nextBoolean() ? 1 : -1);
      sort.put(SORTS[random.nextInt(SORTS.length)], random.nextBoolean() ? 1 : -1);
      List<Document> sorted =
          documents.find(Query.where("{}").sortedBy(sort.toString())).documents();
      assertEquals(model.size(), sorted.size());
      for (int k = 1; k < sorted.size(); k++) {
        ObjectNode before = model.get(sorted.get(k - 1).id());
        ObjectNode after = model.get(sorted.get(k).id());
        assertTrue(
            MongoRules.compare(sort, before, after) <= 0,
            () -> sort + ": " + before + " before " + after);
      }
    }
  }

  private ObjectNode document() {
    ObjectNode document = MAPPER.createObjectNode();
    if (random.nextInt(4) > 0) {
      document.set("a", value(0));
    }
    if (random.nextInt(4) > 0) {
      document.put("b", random.nextInt(8));
    }
    if (random.nextInt(3) > 0) {
      ObjectNode o = document.putObject("o");
      if (random.nextInt(4) > 0) {
        o.set("x", value(1));
      }
      if (random.nextBoolean()) {
        o.put("y", "s" + random.nextInt(5));
      }
    }
    if (random.nextBoolean()) {
      ArrayNode list = document.putArray("list");
      for (int i = random.nextInt(4); i > 0; i--) {
        switch (random.nextInt(6)) {
          case 0, 1 -> list.addObject().put("x", random.nextInt(6));
          case 2 -> list.addObject().set(random.nextBoolean() ? "y" : "0", value(1));
          case 3 -> list.addArray().add(value(1)).addObject().put("x", random.nextInt(3));
          default -> list.add(value(1));
        }
      }
    }
    return document;
  }

  private JsonNode value(int depth) {
    return switch (random.nextInt(depth == 0 ? 9 : 6)) {
      case 0 -> MAPPER.getNodeFactory().nullNode();
      case 1 -> MAPPER.getNodeFactory().booleanNode(random.nextBoolean());
      case 2, 3 -> MAPPER.getNodeFactory().numberNode(random.nextInt(6));
      case 4 -> MAPPER.getNodeFactory().textNode("s" + random.nextInt(5));
      case 5 -> MAPPER.getNodeFactory().numberNode(random.nextInt(6) + 0.5);
      case 6 -> MAPPER.createObjectNode().set("x", value(1));
      default -> {
        ArrayNode array = MAPPER.createArrayNode();
        for (int i = random.nextInt(3); i > 0; i--) {
          array.add(value(1));
        }
        yield array;
      }
    };
  }

  private ObjectNode filter(int depth) {
    ObjectNode filter = MAPPER.createObjectNode();
    int kind = random.nextInt(depth > 0 ? 9 : 6);
    if (kind == 8) {
      String operator = new String[] {"$eq", "$ne", "$gt", "$lte"}[random.nextInt(4)];
      filter
          .putObject("$expr")
          .putArray(operator)
          .add("$" + PATHS[random.nextInt(6)])
          .add(random.nextBoolean() ? value(1) : MAPPER.getNodeFactory().textNode("$a"));
      return filter;
    }
    if (kind >= 6) {
      ArrayNode parts = filter.putArray(new String[] {"$or", "$and", "$nor"}[random.nextInt(3)]);
      parts.add(filter(depth - 1));
      parts.add(filter(depth - 1));
      return filter;
    }
    for (int i = random.nextInt(2); i >= 0; i--) {
      filter.set(PATHS[random.nextInt(PATHS.length)], condition(1));
    }
    return filter;
  }

  private JsonNode condition(int depth) {
    ObjectNode condition = MAPPER.createObjectNode();
    switch (random.nextInt(depth > 0 ? 20 : 15)) {
      case 0 -> {
        return value(depth > 0 ? 0 : 1);
      }
      case 1 -> condition.set("$ne", value(0));
      case 2 -> condition.set("$gt", value(0));
      case 3 -> condition.set("$lte", value(0));
      case 4 -> {
        condition.set("$gte", value(1));
        condition.set("$lt", value(1));
      }
      case 5 -> condition.putArray("$in").add(value(1)).add(value(0)).add(value(1));
      case 6 -> condition.put("$exists", random.nextInt(2));
      case 7 -> condition.put("$prefix", "s" + random.nextInt(5));
      case 8 -> condition.putArray("$nin").add(value(1)).add(value(1));
      case 9 -> condition.putArray("$mod").add(3).add(random.nextInt(3));
      case 10 ->
          condition
              .put("$regex", new String[] {"^s1", "[2-3]$", "S4", "^S", "^s0*"}[random.nextInt(5)])
              .put("$options", random.nextBoolean() ? "i" : "");
      case 11 -> condition.putArray("$type").add(random.nextInt(2) + 1).add("array");
      case 12 -> condition.put("$type", new String[] {"null", "int", "object"}[random.nextInt(3)]);
      case 13 -> condition.put("$size", random.nextInt(3));
      case 14 -> condition.putArray("$all").add(value(1)).add(value(1));
      case 15 -> {
        ArrayNode all = condition.putArray("$all");
        all.addObject().set("$elemMatch", element());
        all.addObject().set("$elemMatch", element());
      }
      case 16, 17 -> condition.set("$elemMatch", element());
      default -> condition.set("$not", operators());
    }
    return condition;
  }

  private JsonNode operators() {
    while (true) {
      JsonNode condition = condition(0);
      if (condition.isObject() && !condition.isEmpty()) {
        return condition;
      }
    }
  }

  private JsonNode element() {
    ObjectNode element = MAPPER.createObjectNode();
    return switch (random.nextInt(4)) {
      case 0 -> operators();
      case 1 -> {
        element.set("x", condition(0));
        element.putArray("$or").addObject().set("x", condition(0));
        yield element;
      }
      case 2 -> element.set("0", condition(0));
      default -> element.set("x", condition(0));
    };
  }
}
