package dev.pinfold.acceptance.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// All that a server says about what it has stored: a question, and a JSON value for each thing
/// that the answer tells. Its peers must be down: what depends on the time is left out.
final class ServerAnswers {

  private static final JsonMapper JSON = new JsonMapper();

  /// Cursors are a release's own. Numbers of changes grow when a server starts.
  private static final List<String> PASSING = List.of("next", "last", "last_change");

  private static final Set<String> NOT_THERE = Set.of("remote", "unpinned");

  /// Conditions of the lists of an owner's requests.
  private static final List<String> ADMIN_FILTERS =
      List.of(
          "",
          "&status=queued,pinning",
          "&status=pinned",
          "&status=failed",
          "&name=%C3%9C&match=prefix",
          "&name=%C3%BCber&match=ipartial",
          "&name=photos-03",
          "&meta.kind=photo",
          "&before=2030-01-01T00:00:00Z");

  private static final List<String> PINNING_FILTERS =
      List.of(
          "status=queued,pinning,pinned,failed",
          "",
          "status=failed",
          "status=queued,pinning,pinned,failed&name=%E5%86%99%E7%9C%9F&match=partial",
          "status=queued,pinning,pinned,failed&meta=%7B%22kind%22%3A%22photo%22%7D");

  private final Served server;
  private final Map<String, String> tokens;
  private final SortedMap<String, JsonNode> answers = new TreeMap<>();

  private ServerAnswers(Served server, Map<String, String> tokens) {
    this.server = server;
    this.tokens = tokens;
  }

  /// Asks a server.
  ///
  /// @param tokens of owners, by their names
  static SortedMap<String, JsonNode> of(Served server, Map<String, String> tokens)
      throws Exception {
    return of(server, tokens, null);
  }

  /// Asks a server whose change feed may have expired.
  ///
  /// @param cids the pins to ask for, or null to ask for the change feed and the pins in it
  static SortedMap<String, JsonNode> of(
      Served server, Map<String, String> tokens, @Nullable Set<String> cids) throws Exception {
    server.await(() -> !server.get("admin", "/v1/peers").contains("\"alive\":true"));
    ServerAnswers asked = new ServerAnswers(server, tokens);
    asked.owners();
    asked.peers();
    asked.pins(cids == null ? asked.changes() : cids);
    asked.pinset();
    asked.pinningService();
    return asked.answers;
  }

  /// Whether a server has forgotten what it keeps of pins for some days after they are gone.
  static boolean hasNoEventsOfPinsThatAreGone(Served server)
      throws IOException, InterruptedException {
    for (String line : server.get("admin", "/v1/changes?max=1000").lines().toList()) {
      JsonNode change = JSON.readTree(line);
      String pin = "/v1/pins/" + change.path("cid").asText();
      if (change.has("cid")
          && server.send("admin", "GET", pin, "").status() == 404
          && server.send("admin", "GET", pin + "/events", "").body().contains("\"at\"")) {
        return false;
      }
    }
    return true;
  }

  private void owners() throws IOException, InterruptedException {
    for (JsonNode owner : each("admin", "/v1/owners", "owners", "name")) {
      String name = owner.path("name").asText();
      one("admin", "/v1/owners/" + name);
      one("admin", "/v1/statistics?owner=" + name);
      each("admin", "/v1/owners/" + name + "/tokens", "tokens", "id");
      for (String filter : ADMIN_FILTERS) {
        pages("/v1/pins?limit=7&owner=" + name + filter);
        one("admin", "/v1/pins/count?owner=" + name + filter);
      }
    }
  }

  private void peers() throws IOException, InterruptedException {
    for (JsonNode peer : each("admin", "/v1/peers", "peers", "id")) {
      lines("admin", "/v1/peers/" + peer.path("id").asText() + "/placements", "cid");
    }
    lines("cluster", "/peers", "id");
  }

  /// Returns the CIDs in the change feed.
  private Set<String> changes() throws IOException, InterruptedException {
    SortedSet<String> cids = new TreeSet<>();
    int number = 0;
    for (String line : server.get("admin", "/v1/changes?max=1000").lines().toList()) {
      JsonNode change = JSON.readTree(line);
      if (change.has("cid")) {
        cids.add(change.path("cid").asText());
        keep("admin /v1/changes #" + number++, change);
      }
    }
    return cids;
  }

  /// Pins that are gone have their events yet.
  private void pins(Set<String> cids) throws IOException, InterruptedException {
    for (String cid : cids) {
      one("admin", "/v1/pins/" + cid);
      one("admin", "/v1/pins/" + cid + "/events");
      one("cluster", "/allocations/" + cid);
    }
  }

  private void pinset() throws IOException, InterruptedException {
    lines("admin", "/v1/export", "cid");
    lines("cluster", "/allocations", "cid");
    lines("cluster", "/pins", "cid");
    lines("cluster", "/pins?filter=pin_error,unpin_error", "cid");
    lines("cluster", "/pins?filter=queued", "cid");
  }

  private void pinningService() throws IOException, InterruptedException {
    for (Map.Entry<String, String> token : tokens.entrySet()) {
      String bearer = "Bearer " + token.getValue();
      for (String filter : PINNING_FILTERS) {
        String path = "/pins?limit=1000&" + filter;
        JsonNode page =
            JSON.readTree(server.ask("pinning", "GET", path, "", "Authorization", bearer));
        String question = "pinning " + token.getKey() + " " + path;
        keep(question + " count", page.path("count"));
        for (JsonNode result : page.path("results")) {
          // What a condition finds is told whole without it.
          boolean whole = filter.equals(PINNING_FILTERS.getFirst());
          String id = result.path("requestid").asText();
          keep(question + " " + id, whole ? result : result.path("status"));
        }
      }
    }
  }

  // ---- kinds of answers

  /// An answer of one value, also that there is none.
  private void one(String api, String path) throws IOException, InterruptedException {
    Served.Answer answer = server.send(api, "GET", path, "");
    JsonNode body = answer.json();
    keep(
        api + " " + path + " " + answer.status(), answer.status() == 200 ? body : body.at("/code"));
  }

  private JsonNode each(String api, String path, String member, String name)
      throws IOException, InterruptedException {
    JsonNode all = JSON.readTree(server.get(api, path)).path(member);
    for (JsonNode value : all) {
      keep(api + " " + path + " " + value.path(name).asText(), value);
    }
    return all;
  }

  private void pages(String path) throws IOException, InterruptedException {
    int number = 0;
    String cursor = "";
    do {
      JsonNode page = JSON.readTree(server.get("admin", path + cursor));
      for (JsonNode pin : page.path("pins")) {
        keep("admin %s #%02d".formatted(path, number++), pin.path("id"));
      }
      cursor = page.path("next").isNull() ? "" : "&cursor=" + page.path("next").asText();
    } while (!cursor.isEmpty());
  }

  private void lines(String api, String path, String name)
      throws IOException, InterruptedException {
    for (String line : server.get(api, path).lines().toList()) {
      JsonNode value = JSON.readTree(line);
      for (JsonNode peer : value.path("peer_map")) {
        // Whether the pin is young enough to go first.
        ((ObjectNode) peer).remove("priority_pin");
        if (NOT_THERE.contains(peer.path("status").asText())) {
          // The time of the answer.
          ((ObjectNode) peer).remove("timestamp");
        }
      }
      if (value.has(name)) {
        keep(api + " " + path + " " + value.path(name).asText(), value);
      }
    }
  }

  private void keep(String question, JsonNode answer) {
    if (answer instanceof ObjectNode object) {
      object.remove(PASSING);
    }
    if (answers.put(question, answer) != null) {
      throw new IllegalStateException("Two answers to " + question);
    }
  }
}
