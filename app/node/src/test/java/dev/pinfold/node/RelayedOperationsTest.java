package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.http.Api;
import dev.pinfold.http.Router;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.server.Exposure;
import dev.pinfold.http.server.HttpListener;
import dev.pinfold.http.server.ListenerConfig;
import dev.pinfold.http.transport.Transport;
import dev.pinfold.model.Cid;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each change of one pin that a member asks again has its first answer, and is not made again.
class RelayedOperationsTest {

  private static final String CID = "QmP63DkAFEnDYNjDYBpyNDfttu1fvUw99x1brscPzpqmmq";

  private TestNode node;
  private Map<String, Api> apis;
  private String token;

  @Test
  void onEveryApi(@TempDir Path directory) throws Exception {
    // No command here asks the daemon.
    Map<String, String> keys =
        Map.of(
            "data",
            directory.toString(),
            "ipfs-proxy.enabled",
            "true",
            "ipfs.add-api",
            "http://127.0.0.1:1");
    try (TestNode started = TestNode.start(NodeConfig.read(null, Map.of(), keys))) {
      node = started;
      apis = node.leader().apis().byName();
      token = node.leader().services().owners().tokens().issue("cluster", "", null, null).text();
      twice("cluster", "POST", "/pins/" + CID, "");
      twice("cluster", "DELETE", "/pins/" + CID, "");
      twice("admin", "PUT", "/v1/owners/cluster/pins/" + CID, "{}");
      twice("admin", "DELETE", "/v1/owners/cluster/pins/" + CID, "");
      String request =
          twice("admin", "POST", "/v1/requests", "{\"owner\":\"cluster\",\"cid\":\"" + CID + "\"}");
      String path = "/v1/requests/" + new JsonMapper().readTree(request).path("id").asText();
      twice("admin", "PATCH", path, "{\"name\":\"renamed\",\"expire_in\":\"1h\"}");
      twice("admin", "DELETE", path, "");
      twice("ipfs-proxy", "POST", "/api/v0/pin/add?arg=" + CID, "");
      twice("ipfs-proxy", "POST", "/api/v0/pin/rm?arg=" + CID, "");
      String pin = "{\"cid\":\"" + CID + "\"}";
      String made = twice("pinning", "POST", "/pins", pin);
      twice("pinning", "DELETE", pathOf(twice("pinning", "POST", pathOf(made), pin)), "");

      Set<String> actors = new TreeSet<>();
      for (PinEvent event : node.leader().services().store().events(Cid.parse(CID), 50)) {
        assertNotNull(EventDetails.of(event).request(), event::toString);
        actors.add(EventDetails.of(event).actor());
      }
      String id = node.leader().services().owners().tokens().authenticate(token).id();
      assertEquals(Set.of("token:" + id, "user:cluster", "user:operator"), actors);
    }
  }

  private static String pathOf(String answer) throws IOException {
    return "/pins/" + new JsonMapper().readTree(answer).path("requestid").asText();
  }

  private String twice(String api, String method, String path, String body) throws Exception {
    String id = UUID.randomUUID().toString();
    Api front =
        Api.named(api)
            .router(Router.EMPTY)
            .errors(ErrorShape.cluster())
            .authenticator(new OpenAccess(new Principal("cluster")))
            .relay(List.of(), (_, transport) -> apis.get(api).handle(under(id, transport)))
            .build();
    try (HttpListener listener =
            HttpListener.start(
                ListenerConfig.of(api, "127.0.0.1", 0), front, Exposure.LOOPBACK_ONLY);
        HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest.Builder builder =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + listener.port() + path));
      if (api.equals("pinning")) {
        builder.header("Authorization", "Bearer " + token);
      }
      HttpRequest request =
          builder.method(method, HttpRequest.BodyPublishers.ofString(body)).build();
      HttpResponse<String> first = client.send(request, HttpResponse.BodyHandlers.ofString());
      assertEquals(2, first.statusCode() / 100, first.body());
      PinStore store = node.leader().services().store();
      long last = store.lastChange();
      assertEquals(
          first.body(), client.send(request, HttpResponse.BodyHandlers.ofString()).body(), path);
      assertEquals(List.of(), store.changes(last, 10).changes(), path);
      return first.body();
    }
  }

  private static Transport under(String id, Transport transport) {
    return (Transport)
        Proxy.newProxyInstance(
            Transport.class.getClassLoader(),
            new Class<?>[] {Transport.class},
            (_, method, arguments) ->
                method.getName().equals("operationId") ? id : method.invoke(transport, arguments));
  }
}
