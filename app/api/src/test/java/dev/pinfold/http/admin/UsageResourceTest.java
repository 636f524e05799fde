package dev.pinfold.http.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.usage.UsageChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsageResourceTest {

  @TempDir Path directory;

  private static JsonValue.JsonObject page(TestServer server, String query) {
    return Json.parse(server.get("/v1/usage?" + query).body().getBytes(UTF_8)).asObject();
  }

  private static List<String> owners(JsonValue.JsonObject page) {
    return page.required("owners").asElements().stream()
        .map(JsonValue::asObject)
        .map(
            owner ->
                owner.required("owner").asText()
                    + " "
                    + owner.required("owner_id").asLong()
                    + " "
                    + owner.required("pins").asLong())
        .toList();
  }

  @Test
  void aRecreatedOwnerHasItsOwnBillAndSeesNoOther() {
    try (TestServer server = new TestServer(directory)) {
      String period = "from=" + UsageChange.dayOf(server.now());
      new UsageLedger(server.services).closeDays(() -> false);
      server.beat("p", "one");
      server.post("/v1/owners", "{\"name\":\"dave\"}");
      server.put("/v1/owners/dave/pins/" + TestServer.cid("old"), "{}");
      server.pass(Duration.ofSeconds(5));
      server.delete("/v1/owners/dave?with-pins=true");
      server.departures.step();
      server.pass(Duration.ofMinutes(1));
      server.departures.step();
      server.beat("p", "one");
      server.post("/v1/owners", "{\"name\":\"dave\"}");
      server.put("/v1/owners/dave/pins/" + TestServer.cid("new"), "{}");

      assertEquals(List.of("dave 1 0", "dave 2 1"), owners(page(server, period)));
      JsonValue.JsonObject first = page(server, period + "&limit=1");
      assertEquals(List.of("dave 1 0"), owners(first));
      assertEquals(
          List.of("dave 2 1"),
          owners(page(server, period + "&after=" + first.required("next").asLong())));
      for (String wrong :
          List.of(
              "from=yesterday",
              "from=2999-01-01",
              "from=1990-01-01",
              "to=-999999999-01-01&from=2020-01-01")) {
        assertEquals(400, server.get("/v1/usage?" + wrong).status(), wrong);
      }

      server.askAs(new Principal("dave", Right.READ, true));
      assertEquals(List.of("dave 2 1"), owners(page(server, period)));
      assertEquals(403, server.get("/v1/usage?owner=alice").status());
    }
  }
}
