package dev.pinfold.acceptance.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Gives a server something to store, through its interfaces: owners, tokens, quotas, peers that
/// have done some of their work, and pins of all kinds.
final class ServerMaker {

  private static final JsonMapper JSON = new JsonMapper();
  private static final int PINS = 16;
  private static final List<String> PEERS =
      List.of(
          "12D3KooWBgnLTDKVRaSmyqqzvUEtdcyAzzjZbPxKgmRHN2nN1abc",
          "12D3KooWDhP4eUCvoSCBXA1NGZWbZ1x6kRCPRPnqHsJHSDgEvdef",
          "12D3KooWQz3rkJxuDMAV8UgxZSq9A2Ki9mWuYVNdGbxhVhNJzghj");

  private final Served server;

  private ServerMaker(Served server) {
    this.server = server;
  }

  /// Makes owners, peers and pins.
  ///
  /// @return tokens of owners, by their names
  static Map<String, String> fill(Served server) throws Exception {
    ServerMaker maker = new ServerMaker(server);
    Map<String, String> tokens = maker.owners();
    maker.peers();
    maker.pins(tokens);
    maker.work();
    maker.releases();
    return tokens;
  }

  private Map<String, String> owners() throws Exception {
    admin(
        "POST", "/v1/owners", "{\"name\":\"alice\",\"pins_max\":500,\"requests_per_second\":900}");
    admin("POST", "/v1/owners", "{\"name\":\"bob@example.org\"}");
    admin("POST", "/v1/owners", "{\"name\":\"carol\",\"pins_max\":3}");
    Map<String, String> tokens = new TreeMap<>();
    for (String owner : List.of("alice", "bob@example.org")) {
      String token = admin("POST", "/v1/owners/" + owner + "/tokens", "{\"label\":\"Schlüssel\"}");
      tokens.put(owner, JSON.readTree(token).path("token").asText());
    }
    admin(
        "POST",
        "/v1/owners/alice/tokens",
        "{\"label\":\"ends\",\"expires_at\":\"2200-01-01T00:00:00Z\"}");
    return tokens;
  }

  private void peers() throws Exception {
    for (int i = 0; i < PEERS.size(); i++) {
      ObjectNode heartbeat = JSON.createObjectNode();
      heartbeat.put("name", "Süd-" + i).put("session", "s" + i).put("agent_version", "0.1.0");
      heartbeat.putObject("confirmation");
      heartbeat.putObject("tags").put("region", i == 0 ? "eu" : "us");
      ObjectNode ipfs = heartbeat.putObject("ipfs");
      ipfs.put("up", true).put("peer_id", PEERS.get(i)).put("free_bytes", 1L << (40 + i));
      ipfs.put("repo_bytes", 1 << 20);
      ipfs.putArray("addresses").add("/ip4/192.0.2." + i + "/tcp/4001/p2p/" + PEERS.get(i));
      admin("PUT", "/v1/peers/" + PEERS.get(i), heartbeat.toString());
    }
  }

  private void pins(Map<String, String> tokens) throws Exception {
    List<String> priorities = List.of("critical", "high", "normal", "low");
    for (int i = 0; i < PINS; i++) {
      ObjectNode wish = JSON.createObjectNode();
      wish.put("name", i % 3 == 0 ? "Überlieferung 写真 🎉 " + i : "photos-%02d".formatted(i));
      wish.put("replication_min", 1).put("replication_max", 1 + i % 2);
      wish.putObject("metadata").put("kind", i % 4 == 0 ? "photo" : "Büro").put("n", "" + i);
      wish.putArray("tags").add("t" + i % 2).add("straße");
      wish.put("priority", priorities.get(i % priorities.size()));
      wish.putArray("user_allocations").add(PEERS.get(i % PEERS.size()));
      if (i % 5 == 0) {
        wish.put("expire_at", "2200-01-0" + (1 + i / 5) + "T00:00:00Z");
        wish.putArray("origins").add("/ip4/192.0.2.9/tcp/4001/p2p/" + PEERS.getFirst());
      }
      if (i == 7) {
        wish.put("mode", "direct");
      }
      admin("PUT", "/v1/owners/alice/pins/" + cid(i), wish.toString());
    }
    // Several owners, and several requests of one, on the same CIDs.
    for (int i = 0; i < 2 * PINS; i += 3) {
      for (Map.Entry<String, String> token : tokens.entrySet()) {
        String authorization = "Bearer " + token.getValue();
        String pin =
            "{\"cid\":\"%s\",\"name\":\"写真 von %s %d\",\"meta\":{\"kind\":\"photo\"}}"
                .formatted(cid(i), token.getKey(), i);
        server.ask("pinning", "POST", "/pins", pin, "Authorization", authorization);
      }
    }
    admin("PUT", "/v1/owners/carol/pins/" + cid(1), "{}");
    admin("PUT", "/v1/owners/carol/pins/" + cid(2), "{}");
    String options = "?name=from%20cluster&replication-min=2&replication-max=2&meta-a=%C3%A4";
    server.ask("cluster", "POST", "/pins/" + cid(40) + options, "");
  }

  /// What peers do: most is pinned, some fails, some is under way, and some they never begin.
  private void work() throws Exception {
    for (String peer : PEERS) {
      List<JsonNode> items = work(peer);
      List<String> states = List.of("pinned", "pinned", "failed", "pinning", "pinned", "");
      List<String> acknowledged = new ArrayList<>();
      for (int i = 0; i < items.size(); i++) {
        if (!states.get(i % states.size()).isEmpty()) {
          acknowledged.add(acknowledgement(items.get(i), states.get(i % states.size())));
        }
      }
      admin("POST", "/v1/peers/" + peer + "/acks", String.join("\n", acknowledged));
    }
  }

  /// Owners let pins go: some are gone, some are under way, some fail, some wait for their peers.
  private void releases() throws Exception {
    for (int i : new int[] {1, 2, 4, 5, 7, 8, 10, 11}) {
      admin("DELETE", "/v1/owners/alice/pins/" + cid(i), "");
    }
    admin("DELETE", "/v1/owners/carol/pins/" + cid(1), "");
    unpin("unpinned", "unpinned", "unpinning", "failed", "");
    admin("PATCH", "/v1/owners/bob@example.org", "{\"suspended\":true}");
  }

  /// Peers let go what they are to, with these outcomes in turn; with none they leave it.
  private void unpin(String... outcomes) throws Exception {
    int next = 0;
    for (String peer : PEERS) {
      for (JsonNode item : work(peer)) {
        String outcome = outcomes[next % outcomes.length];
        if (item.path("action").asText().equals("unpin")) {
          next++;
          if (!outcome.isEmpty()) {
            admin("POST", "/v1/peers/" + peer + "/acks", acknowledgement(item, outcome));
          }
        }
      }
    }
  }

  /// Its peers tell that they hold a pin no more, without having been handed any work.
  private void letGo(String cid) throws Exception {
    JsonNode pin = JSON.readTree(server.get("admin", "/v1/pins/" + cid));
    for (Map.Entry<String, JsonNode> placement : pin.path("placements").properties()) {
      ObjectNode item = JSON.createObjectNode().put("cid", cid);
      item.set("epoch", placement.getValue().path("epoch"));
      admin("POST", "/v1/peers/" + placement.getKey() + "/acks", acknowledgement(item, "unpinned"));
    }
  }

  private List<JsonNode> work(String peer) throws Exception {
    List<JsonNode> items = new ArrayList<>();
    for (String line :
        server.get("admin", "/v1/peers/" + peer + "/work?max=1000").lines().toList()) {
      items.add(JSON.readTree(line));
    }
    return items;
  }

  private static String acknowledgement(JsonNode item, String state) {
    ObjectNode told = JSON.createObjectNode();
    told.put("cid", item.path("cid").asText()).put("epoch", item.path("epoch").asLong());
    told.put("state", state);
    if (state.equals("failed")) {
      told.put("error", "kein Platz: ünmöglich");
    } else if (state.equals("pinned")) {
      told.put("size_bytes", 12_345);
    }
    return told.toString();
  }

  /// Asks for things once, with a key; a line for each has the request and its answer.
  static List<String> operate(Served server, String token) throws Exception {
    String bearer = "Bearer " + token;
    List<String> done = new ArrayList<>();
    for (int i = 50; i < 54; i++) {
      String wish = "{\"name\":\"einmal ü " + i + "\",\"replication_min\":1}";
      String path = "/v1/owners/alice/pins/" + cid(i);
      done.add(once(server, "admin", "PUT", path, wish, "put-" + i, ""));
      String pin = "{\"cid\":\"" + cid(i) + "\",\"name\":\"noch einmal\"}";
      if (i > 51) {
        done.add(once(server, "admin", "DELETE", path, "", "delete-" + i, ""));
      } else {
        done.add(once(server, "pinning", "POST", "/pins", pin, "post-" + i, bearer));
      }
    }
    // Of these nothing but their events is left then.
    new ServerMaker(server).letGo(cid(52));
    new ServerMaker(server).letGo(cid(53));
    return done;
  }

  private static String once(
      Served server, String api, String method, String path, String body, String key, String bearer)
      throws IOException, InterruptedException {
    ObjectNode operation = JSON.createObjectNode();
    operation.put("api", api).put("method", method).put("path", path).put("body", body);
    operation.put("key", key).put("authorization", bearer);
    ObjectNode answer = (ObjectNode) repeat(server, operation).json();
    // These are of the peers that live just then.
    answer.remove("delegates");
    operation.set("answer", answer);
    return operation.toString();
  }

  /// Sends the request of an operation, again if it was sent before.
  static Served.Answer repeat(Served server, JsonNode operation)
      throws IOException, InterruptedException {
    List<String> headers = new ArrayList<>();
    headers.addAll(List.of("Idempotency-Key", operation.path("key").asText()));
    if (!operation.path("authorization").asText().isEmpty()) {
      headers.addAll(List.of("Authorization", operation.path("authorization").asText()));
    }
    return server.send(
        operation.path("api").asText(),
        operation.path("method").asText(),
        operation.path("path").asText(),
        operation.path("body").asText(),
        headers.toArray(String[]::new));
  }

  private String admin(String method, String path, String body) throws Exception {
    return server.ask("admin", method, path, body);
  }

  /// The CID of a raw block that has the number as its text.
  static String cid(int number) throws NoSuchAlgorithmException {
    byte[] hash =
        MessageDigest.getInstance("SHA-256")
            .digest(Integer.toString(number).getBytes(StandardCharsets.UTF_8));
    // In base 16, which is read as any other.
    return "f01551220" + HexFormat.of().formatHex(hash);
  }
}
