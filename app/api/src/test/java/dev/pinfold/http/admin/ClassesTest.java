package dev.pinfold.http.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.pins.StorageClass;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassesTest {

  @TempDir Path directory;

  private static void assertContains(String expected, Answer response) {
    assertTrue(response.body().contains(expected), response.body());
  }

  @Test
  void pin_sharedByTwoClasses_showsEachOwnerOnlyItsOwn() {
    try (TestServer server = new TestServer(directory)) {
      server
          .services
          .peers()
          .defineClasses(
              Map.of(
                  "anywhere",
                  new StorageClass(Map.of(), 1, 1, null),
                  "eu",
                  new StorageClass(Map.of("region", "eu", "disk", "ssd"), 1, 1, null)));
      server.beat("hdd-peer", "one");
      assertContains(
          "are: anywhere, eu", server.post("/v1/owners", "{\"name\":\"dave\",\"class\":\"mars\"}"));
      assertEquals(201, server.post("/v1/owners", "{\"name\":\"dave\",\"class\":\"eu\"}").status());
      server.post("/v1/owners", "{\"name\":\"erin\",\"allowed_classes\":[\"anywhere\"]}");
      String pin = "/pins/" + TestServer.cid("shared");
      String named = "{\"class\":\"anywhere\"}";
      assertContains("class_not_allowed", server.put("/v1/owners/dave" + pin, named));
      assertContains("\"class_inherited\":false", server.put("/v1/owners/erin" + pin, named));
      assertContains("storage class eu: 0 of 1", server.put("/v1/owners/dave" + pin, "{}"));
      assertContains("\"peers\":[\"hdd-peer\"]", server.get("/v1/classes"));
      assertContains("hdd-peer", server.get("/v1" + pin));
      assertFalse(server.get("/v1" + pin).body().contains("@"));

      server.askAs(new Principal("dave", Right.READ, true));
      assertEquals(403, server.get("/v1/classes").status());
      assertContains("\"classes\":[{\"class\":\"eu\",\"pins\":1,", server.get("/v1/usage"));
      for (String path : List.of(pin, pin + "/events")) {
        Answer response = server.get("/v1" + path);
        assertContains("dave", response);
        assertFalse(response.body().matches("(?s).*(hdd-peer|anywhere|erin).*"), response.body());
      }
    }
  }
}
