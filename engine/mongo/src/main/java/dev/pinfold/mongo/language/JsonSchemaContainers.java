package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Compiles the keywords of a [JsonSchema] that apply to arrays and objects.
record JsonSchemaContainers(JsonSchema schema) {
  private record Property(String name, List<String> path, JsonSchema schema) {
    boolean holds(BsonDocument document) {
      BsonValue value = Values.at(document, path);
      Operation.progress(Operation.STEP);
      return Values.isMissing(value) || schema.matches(value);
    }
  }

  private record Patterned(String pattern, Predicate<BsonValue> names, JsonSchema schema) {}

  /// @param explanation describes an object that has the property but violates the dependency
  private record Dependency(
      String name,
      Predicate<BsonDocument> holds,
      Function<BsonDocument, BsonDocument> explanation) {
    boolean isViolated(BsonDocument document) {
      return has(document, name) && !holds.test(document);
    }
  }

  void compile() {
    for (String keyword : List.of("minItems", "maxItems")) {
      schema.size(
          keyword,
          BsonArray.class,
          BsonArray::size,
          array ->
              schema
                  .quote(keyword, "array did not match specified length", array)
                  .append("numberOfItems", Values.of(array.size())));
    }
    uniqueItems();
    items();
    properties();
    List<Patterned> patterns =
        members("patternProperties")
            .map(
                each ->
                    new Patterned(
                        each.getKey(),
                        new Filters(schema.context).regex(Values.of(each.getKey()), Values.MISSING),
                        nested(each.getValue())))
            .toList();
    additionalProperties(patterns);
    patternProperties(patterns);
    required();
    for (String keyword : List.of("minProperties", "maxProperties")) {
      schema.size(
          keyword,
          BsonDocument.class,
          BsonDocument::size,
          document ->
              schema
                  .quote(keyword, "specified number of properties was not satisfied", null)
                  .append("numberOfProperties", Values.of(document.size())));
    }
    dependencies();
  }

  private JsonSchema nested(BsonValue given) {
    return new JsonSchema(given, schema.context);
  }

  private Stream<Map.Entry<String, BsonValue>> members(String keyword) {
    BsonDocument members = schema.keyword(keyword, BsonDocument.class);
    return members == null ? Stream.empty() : members.entrySet().stream();
  }

  private void uniqueItems() {
    if (BsonBoolean.TRUE.equals(schema.keyword("uniqueItems", BsonBoolean.class))) {
      schema.add(
          "uniqueItems",
          BsonArray.class,
          array -> duplicate(array).isEmpty(),
          array ->
              schema
                  .quote("uniqueItems", "found a duplicate item", array)
                  .append("duplicatedValue", duplicate(array).orElseThrow()));
    }
  }

  private Optional<BsonValue> duplicate(BsonArray array) {
    MemoryBudget memory = schema.context.memory();
    Set<BsonValue> seen = new TreeSet<>(Collation.SIMPLE);
    return memory.scoped(
        () ->
            array.stream()
                .filter(item -> !seen.add(memory.hold(JsonSchema.withSortedFields(item))))
                .findFirst());
  }

  private void items() {
    BsonValue items = schema.given.get("items");
    BsonValue additional = schema.given.get("additionalItems", BsonBoolean.TRUE);
    JsonSchema others = additional.isBoolean() ? null : nested(additional);
    if (!(items instanceof BsonArray positions)) {
      if (items != null) {
        itemsFrom(0, "items", "item", nested(items));
      }
      return;
    }
    List<JsonSchema> schemas = positions.stream().map(this::nested).toList();
    Function<BsonArray, IntStream> failing =
        array ->
            IntStream.range(0, Math.min(array.size(), schemas.size()))
                .filter(at -> !schemas.get(at).matches(array.get(at)));
    schema.add(
        "items",
        BsonArray.class,
        array -> failing.apply(array).findAny().isEmpty(),
        array ->
            Values.document(
                "details",
                failing
                    .apply(array)
                    .mapToObj(
                        at ->
                            Values.document(
                                "itemIndex",
                                (long) at,
                                "details",
                                schemas.get(at).violations(array.get(at))))
                    .toList()));
    if (others != null) {
      itemsFrom(schemas.size(), "additionalItems", "additional item", others);
    } else if (!Values.isTrue(additional)) {
      schema.add(
          "additionalItems",
          BsonArray.class,
          array -> array.size() <= schemas.size(),
          array ->
              schema
                  .quote("additionalItems", "found additional items", null)
                  .append(
                      "additionalItems", Values.of(array.subList(schemas.size(), array.size()))));
    }
  }

  private void itemsFrom(int first, String keyword, String noun, JsonSchema each) {
    Function<BsonArray, OptionalInt> failing =
        array ->
            IntStream.range(first, array.size())
                .filter(at -> !each.matches(array.get(at)))
                .findFirst();
    schema.add(
        keyword,
        BsonArray.class,
        array -> failing.apply(array).isEmpty(),
        array -> {
          int at = failing.apply(array).orElseThrow();
          return Values.document(
              "reason",
              "At least one " + noun + " did not match the sub-schema",
              "itemIndex",
              at,
              "details",
              each.violations(array.get(at)));
        });
  }

  private void properties() {
    List<Property> properties =
        members("properties")
            .map(
                each ->
                    new Property(
                        each.getKey(), Values.path(each.getKey()), nested(each.getValue())))
            .toList();
    if (!properties.isEmpty()) {
      schema.add(
          "properties",
          BsonDocument.class,
          document -> properties.stream().allMatch(each -> each.holds(document)),
          document ->
              Values.document(
                  "propertiesNotSatisfied",
                  properties.stream()
                      .filter(each -> !each.holds(document))
                      .map(
                          each ->
                              each.schema()
                                  .explain(
                                      Values.document("propertyName", each.name()),
                                      "details",
                                      Values.at(document, each.path())))
                      .toList()));
    }
  }

  private static boolean isNamedBy(Patterned pattern, String name) {
    Operation.progress(Operation.STEP);
    return pattern.names().test(Values.of(name));
  }

  private void additionalProperties(List<Patterned> patterns) {
    String keyword = "additionalProperties";
    BsonValue given = schema.given.get(keyword, BsonBoolean.TRUE);
    if (given.equals(BsonBoolean.TRUE)) {
      return;
    }
    JsonSchema others = given.isBoolean() ? null : nested(given);
    BsonDocument named = schema.given.getDocument("properties", new BsonDocument());
    Function<BsonDocument, Stream<String>> failing =
        document -> {
          Operation.progress((long) Operation.STEP * document.size());
          return document.keySet().stream()
              .filter(name -> !named.containsKey(name))
              .filter(name -> patterns.stream().noneMatch(each -> isNamedBy(each, name)))
              .filter(name -> others == null || !others.matches(field(document, name)));
        };
    schema.add(
        keyword,
        BsonDocument.class,
        document -> failing.apply(document).findAny().isEmpty(),
        document -> {
          List<String> names = failing.apply(document).toList();
          return others == null
              ? schema.quote(keyword, null, null).append(keyword, Values.of(names))
              : Values.document(
                  "reason", "at least one additional property did not match the subschema",
                  "failingProperty", names.getFirst(),
                  "details", others.violations(field(document, names.getFirst())));
        });
  }

  private static BsonValue field(BsonDocument document, String name) {
    return document.get(name, Values.MISSING);
  }

  private static Optional<String> firstFailing(Patterned pattern, BsonDocument document) {
    return document.keySet().stream()
        .filter(
            name -> isNamedBy(pattern, name) && !pattern.schema().matches(field(document, name)))
        .findFirst();
  }

  private void patternProperties(List<Patterned> patterns) {
    if (patterns.isEmpty()) {
      return;
    }
    schema.add(
        "patternProperties",
        BsonDocument.class,
        document -> patterns.stream().allMatch(each -> firstFailing(each, document).isEmpty()),
        document -> {
          List<BsonDocument> details = new ArrayList<>();
          for (Patterned each : patterns) {
            firstFailing(each, document)
                .map(
                    name ->
                        Values.document(
                            "propertyName", name,
                            "regexMatched", each.pattern(),
                            "details", each.schema().violations(field(document, name))))
                .ifPresent(details::add);
          }
          return Values.document("details", details);
        });
  }

  private static boolean has(BsonDocument document, String name) {
    Operation.progress(Operation.STEP);
    return document.containsKey(name) || !Values.isMissing(Values.at(document, Values.path(name)));
  }

  /// Compiles a list of required names to a function that returns the missing ones.
  private static Function<BsonDocument, List<String>> missing(String keyword, BsonArray listed) {
    List<String> names = listed.stream().map(Values::text).toList();
    JsonSchema.require(
        !names.isEmpty() && new HashSet<>(names).size() == names.size(),
        keyword,
        "must name at least one property, and none twice");
    return document -> names.stream().filter(name -> !has(document, name)).sorted().toList();
  }

  private void required() {
    BsonArray listed = schema.keyword("required", BsonArray.class);
    if (listed != null) {
      Function<BsonDocument, List<String>> missing = missing("required", listed);
      schema.add(
          "required",
          BsonDocument.class,
          document -> missing.apply(document).isEmpty(),
          document ->
              schema
                  .quote("required", null, null)
                  .append("missingProperties", Values.of(missing.apply(document))));
    }
  }

  private Dependency dependency(String name, BsonValue given) {
    if (given instanceof BsonArray listed) {
      Function<BsonDocument, List<String>> missing = missing("dependencies", listed);
      return new Dependency(
          name,
          document -> missing.apply(document).isEmpty(),
          document ->
              Values.document(
                  "conditionalProperty", name, "missingProperties", missing.apply(document)));
    }
    JsonSchema needed = nested(given);
    return new Dependency(
        name,
        needed::matches,
        document ->
            Values.document("conditionalProperty", name, "details", needed.violations(document)));
  }

  private void dependencies() {
    List<Dependency> all =
        members("dependencies").map(each -> dependency(each.getKey(), each.getValue())).toList();
    if (!all.isEmpty()) {
      schema.add(
          "dependencies",
          BsonDocument.class,
          document -> all.stream().noneMatch(each -> each.isViolated(document)),
          document ->
              Values.document(
                  "failingDependencies",
                  all.stream()
                      .filter(each -> each.isViolated(document))
                      .map(each -> each.explanation().apply(document))
                      .toList()));
    }
  }
}
