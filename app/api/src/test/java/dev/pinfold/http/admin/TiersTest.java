package dev.pinfold.http.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TiersTest {

  @TempDir Path directory;

  private static String quoted(String json) {
    return json.replace('\'', '"');
  }

  private static void assertContains(String expected, Answer response) {
    assertTrue(response.body().contains(quoted(expected)), response.body());
  }

  @Test
  void owner_tierFields_areValidatedStoredAndBilled() {
    try (TestServer server = new TestServer(directory)) {
      server.beat("peer", "one");
      String dave = "/v1/owners/dave";
      assertContains(
          "require a tier", server.post("/v1/owners", quoted("{'name':'dave','cold_after':'1d'}")));
      assertEquals(404, server.get(dave).status());
      server.post("/v1/owners", quoted("{'name':'dave','tier':'hot','cold_after':'90d'}"));
      for (String invalid :
          List.of(
              "'tier':'icy'",
              "'tier':'cold'",
              "'warm_after':'59s'",
              "'warm_after':'90d'",
              "'cold_after':'soon'")) {
        assertEquals(
            400, server.patch(dave, quoted("{'pins_max':1," + invalid + "}")).status(), invalid);
      }
      assertContains("'pins_max':0", server.get(dave));
      assertContains(
          "'tier':'hot','warm_after':'1m','cold_after':'90d'",
          server.patch(dave, quoted("{'warm_after':'1m'}")));

      String pin = "/pins/" + TestServer.cid("tiered");
      assertContains("'tier':'hot','tier_inherited':true", server.put(dave + pin, "{}"));
      assertContains("hot, warm or cold", server.put(dave + pin, quoted("{'tier':'icy'}")));
      assertContains(
          "'tier':'cold','tier_inherited':false",
          server.put(dave + pin, quoted("{'tier':'cold'}")));
      assertFalse(server.get("/v1" + pin).body().contains("@"));
      assertContains("{'tier':'cold','pins':1,", server.get("/v1/usage"));
      assertContains("'classes':[{'class':null,'pins':1,", server.get("/v1/usage"));
      assertContains("{'name':null,'peers':['peer']", server.get("/v1/tiers"));
      assertContains(
          "'tier':null,'warm_after':null,'cold_after':null",
          server.patch(dave, quoted("{'tier':''}")));
    }
  }
}
