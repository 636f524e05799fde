package dev.pinfold.feeds.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.RequestIndex;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.RequestSearch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Searches a feed's OpenSearch index, which may lag the store by a few seconds.
///
/// Each document is a pin. Pins are sorted by their newest matching request, so a page of pins
/// contains every request down to that of its last pin.
record OpenSearchQuery(OpenSearchLink link, String aliases, PinSource pins)
    implements RequestIndex {
  private static final int GRAM = 3;

  @Override
  public @Nullable Found list(RequestQuery query, int max, @Nullable RequestId behind) {
    if (!query.cids().isEmpty()) {
      return null;
    }
    JsonNode hits;
    try {
      hits = link.search("/" + aliases, search(query, max + 1, behind));
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.SEARCH_UNAVAILABLE,
              "the search engine is unavailable; retry later"),
          e);
    }
    RequestId floor =
        hits.size() <= max
            ? null
            : RequestId.parse(hits.path(max).at("/sort/0").asText()).orElse(null);
    List<RequestId> ids =
        hits.findValuesAsText("id").stream()
            .flatMap(id -> RequestId.parse(id).stream())
            .filter(id -> query.owner() == RequestSearch.EVERYBODY || id.owner() == query.owner())
            .filter(id ->
                (behind == null || id.compareTo(behind) < 0)
                    && (floor == null || id.compareTo(floor) >= 0))
            .sorted(Comparator.reverseOrder())
            .toList();
    return new Hits(ids, floor).verified(pins.store(), query, max);
  }

  private static ObjectNode search(RequestQuery query, int size, @Nullable RequestId behind) {
    Object request = all(conditions(query, behind));
    List<Object> pin = new ArrayList<>();
    pin.add(Map.of("nested", Map.of("path", "requests", "query", request)));
    if (!query.statuses().isEmpty()) {
      pin.add(
          Map.of(
              "terms", Map.of("status", query.statuses().stream().map(PinStatus::word).toList())));
    }
    ObjectNode search =
        RowJson.MAPPER.createObjectNode().put("size", size).put("_source", "requests.id");
    search
        .putArray("sort")
        .addObject()
        .putObject("requests.id")
        .put("order", "desc")
        .putPOJO("nested", Map.of("path", "requests", "filter", request));
    return search.putPOJO("query", all(pin));
  }

  private static List<Object> conditions(RequestQuery query, @Nullable RequestId behind) {
    List<Object> all = new ArrayList<>();
    if (query.owner() != RequestSearch.EVERYBODY) {
      all.add(where("term", "owner_id", query.owner()));
    }
    IdRange range = IdRange.of(query, behind);
    all.add(
        where("range", "id", Map.of("gte", range.from().toString(), "lt", range.to().toString())));
    List<Object> texts = new ArrayList<>();
    if (query.name() != null) {
      for (String part : query.name().parts()) {
        texts.add(
            part.codePointCount(0, part.length()) >= GRAM
                ? where("match_phrase", "name.part", part)
                : where(
                    "wildcard", "name.whole", "*" + part.replaceAll("[*?\\\\]", "\\\\$0") + "*"));
      }
    }
    query.tags().forEach(tag -> texts.add(where("term", "tags", tag)));
    query
        .metadata()
        .forEach((key, value) -> {
          texts.add(where("term", "metadata.key", key));
          // As ignore_above in the mapping.
          if (value.length() <= 1_024) {
            texts.add(where("term", "metadata.value", value));
          }
        });
    if (!texts.isEmpty()) {
      // Only the store can tell whether a truncated request matches.
      Object truncated = where("term", "metadata.key", PinRow.TRUNCATED);
      all.add(Map.of("bool", Map.of("should", List.of(all(texts), truncated))));
    }
    if (!query.priorities().isEmpty()) {
      all.add(where("terms", "priority", query.priorities().stream().map(Priority::word).toList()));
    }
    return all;
  }

  private static Object where(String kind, String field, Object value) {
    return Map.of(kind, Map.of("requests." + field, value));
  }

  private static Object all(List<Object> conditions) {
    return Map.of("bool", Map.of("filter", conditions));
  }
}
