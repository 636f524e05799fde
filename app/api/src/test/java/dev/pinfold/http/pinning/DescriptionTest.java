package dev.pinfold.http.pinning;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.http.Access;
import dev.pinfold.http.idempotency.IdempotencyKey;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The description says what there is. That answers are as it says is checked by every other test.
final class DescriptionTest {

  @Test
  void everyRouteIsDescribedAndNoOther() {
    Map<String, Boolean> routes = new TreeMap<>();
    PinningApi.ROUTES
        .declared()
        .forEach(route -> routes.put(route.name(), route.access() == Access.OPEN));
    assertEquals(routes, new TreeMap<>(Description.read().operations()));
  }

  @Test
  void everyParameterIsDescribed() {
    Description description = Description.read();
    assertEquals(
        Set.of(
            "cid",
            "name",
            "match",
            "status",
            "before",
            "after",
            "limit",
            "meta",
            "tag",
            "priority",
            "cursor"),
        description.parameters("get", "/pins", "query"));
    assertEquals(
        Set.of("exact", "iexact", "partial", "ipartial", "prefix", "iprefix"),
        description.words("match"));
    for (String path : Set.of("/pins", "/pins/{requestid}", "/bulk/pins")) {
      assertEquals(Set.of(IdempotencyKey.HEADER), description.parameters("post", path, "header"));
    }
    assertEquals(
        Set.of("requestid"), description.parameters("delete", "/pins/{requestid}", "path"));
  }

  @Test
  void everyReferenceLeadsSomewhere() {
    Description.read().checkReferences();
  }
}
