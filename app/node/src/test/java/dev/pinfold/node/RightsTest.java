package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.auth.Right;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.Tokens;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each route that the APIs describe is asked by every kind of caller, and lets in those that the
/// table of rights says.
class RightsTest {

  private static final Pattern PATH = Pattern.compile("^  (/\\S*):$");
  private static final Pattern METHOD =
      Pattern.compile("^    (get|put|post|patch|delete|options):$");
  private static final Pattern NAME = Pattern.compile("\\{\\w+(?::([^|}]*)[^}]*|\\.\\.\\.)?}");

  private static final Pattern REFUSED =
      Pattern.compile("^(401|4.*(right_missing|read-only access))");

  @TempDir Path directory;
  private Server server;
  private HttpClient client;

  @BeforeEach
  void start() throws IOException {
    Files.writeString(directory.resolve("token"), "of-the-configuration");
    Path file =
        Files.writeString(
            directory.resolve("pinfold.yaml"),
            """
            data: data
            cluster.listen: 127.0.0.1:0
            cluster.credentials: {alice: secret, idle: secret}
            cluster.operators: [alice, idle]
            pinning.listen: 127.0.0.1:0
            admin.listen: 127.0.0.1:0
            admin.token-file: token
            """);
    server = Server.start(NodeConfig.read(file, Map.of(), Map.of()), 0);
    client = HttpClient.newHttpClient();
    server.owners().change("idle", Quota.UNLIMITED, true);
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  /// @param refusal of what the caller has no right to
  private record Caller(String who, @Nullable String authorization, Right may, String refusal) {

    static Caller stranger(String who, @Nullable String authorization) {
      return new Caller(who, authorization, Right.NONE, "401");
    }

    boolean hasToken() {
      return authorization != null && authorization.startsWith("Bearer ");
    }

    static Caller bearer(String who, Tokens.Issued token, Right may, String refusal) {
      return new Caller(who, "Bearer " + token.text(), may, refusal);
    }
  }

  private static String basic(String credentials) {
    return "Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
  }

  private Tokens.Issued ofOwner(String owner, @Nullable String right) {
    return server.owners().tokens().issue(owner, "", right, null);
  }

  private Tokens.Issued ofServer(String right) {
    return server.owners().tokens().issueForServer(right, right, null);
  }

  @Test
  void theClusterApiLetsInWhomItShould() throws Exception {
    check(
        server.clusterUri(),
        rights("cluster"),
        List.of(
            Caller.stranger("nobody", null),
            Caller.stranger("a wrong password", basic("alice:other")),
            Caller.stranger("a token of an owner", "Bearer " + ofOwner("alice", null).text()),
            new Caller("a user", basic("alice:secret"), Right.ADMINISTER, ""),
            new Caller("a suspended user", basic("idle:secret"), Right.READ, "read-only access")));
  }

  @Test
  void thePinningServiceLetsInWhomItShould() throws Exception {
    check(
        server.pinningUri(),
        rights("pinning"),
        List.of(
            Caller.stranger("nobody", null),
            Caller.stranger("a wrong token", "Bearer other"),
            Caller.stranger("a user of the cluster", basic("alice:secret")),
            Caller.stranger("the operator", "Bearer of-the-configuration"),
            Caller.stranger("a token of the server", "Bearer " + ofServer("administer").text()),
            Caller.bearer("an old token", ofOwner("alice", null), Right.ADMINISTER, ""),
            Caller.bearer("to pin", ofOwner("alice", "pin"), Right.PIN, ""),
            Caller.bearer("to read", ofOwner("alice", "read"), Right.READ, "right_missing"),
            Caller.bearer("suspended", ofOwner("idle", null), Right.READ, "read-only access")));
  }

  @Test
  void pinfoldsOwnApiLetsInWhomItShould() throws Exception {
    check(
        server.adminUri(),
        rights("admin"),
        List.of(
            Caller.stranger("nobody", null),
            Caller.stranger("a wrong token", "Bearer other"),
            Caller.stranger("a user of the cluster", basic("alice:secret")),
            Caller.bearer("to read", ofServer("read"), Right.READ, "right_missing"),
            Caller.bearer("to pin", ofServer("pin"), Right.PIN, "right_missing"),
            Caller.bearer("to administer", ofServer("administer"), Right.ADMINISTER, ""),
            new Caller("the operator", "Bearer of-the-configuration", Right.ADMINISTER, "")));
  }

  private static Map<String, Right> rights(String api) {
    Map<String, Right> rights = new TreeMap<>();
    RouteRulesTest.declared(api).forEach(route -> rights.put(route.name(), route.access().needs()));
    return rights;
  }

  private void check(URI api, Map<String, Right> table, List<Caller> callers) throws Exception {
    SortedMap<String, Right> described = new TreeMap<>();
    table.forEach((route, needs) -> described.put(NAME.matcher(route).replaceAll("{}"), needs));
    assertEquals(List.copyOf(described.keySet()), operations(api));
    List<String> wrong = new ArrayList<>();
    for (Map.Entry<String, Right> route : table.entrySet()) {
      for (Caller caller : callers) {
        boolean isLocalScrape =
            route.getKey().equals("GET /metrics") && caller.authorization() == null;
        boolean isAllowed = isLocalScrape || caller.may().compareTo(route.getValue()) >= 0;
        String answer = ask(api, route.getKey(), caller.authorization());
        if (route.getKey().equals("POST /token") && caller.hasToken()) {
          // A signed token has all of a user's permissions, so it requires the user's password.
          assertTrue(answer.startsWith("401"), caller.who() + ": " + answer);
          continue;
        }
        boolean isRefused = REFUSED.matcher(answer).find();
        if (isAllowed ? isRefused : !answer.contains(caller.refusal())) {
          wrong.add(caller.who() + ": " + route + ": " + answer);
        }
      }
    }
    assertEquals(List.of(), wrong);
  }

  /// What the API says that it can do, without the names in paths.
  private List<String> operations(URI api) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(api.resolve("/openapi.yaml")).build();
    String text = client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    List<String> operations = new ArrayList<>();
    String path = "";
    for (String line : text.lines().toList()) {
      Matcher asPath = PATH.matcher(line);
      Matcher asMethod = METHOD.matcher(line);
      if (asPath.matches()) {
        path = NAME.matcher(asPath.group(1)).replaceAll("{}");
      } else if (asMethod.matches()) {
        operations.add(asMethod.group(1).toUpperCase(Locale.ROOT) + " " + path);
      }
    }
    assertFalse(operations.isEmpty());
    return operations.stream().sorted().toList();
  }

  /// Asks for things that are not there, without a body.
  private String ask(URI api, String route, @Nullable String authorization) throws Exception {
    String[] words = route.split(" ", -1);
    String path =
        NAME.matcher(words[1]).replaceAll(name -> name.group(1) == null ? "000000" : name.group(1));
    HttpRequest.Builder request =
        HttpRequest.newBuilder(api.resolve(path))
            .method(words[0], HttpRequest.BodyPublishers.noBody());
    if (authorization != null) {
      request.header("Authorization", authorization);
    }
    HttpResponse<String> answer =
        client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    return answer.statusCode()
        + " "
        + answer.body().lines().findFirst().orElse("").toLowerCase(Locale.ROOT);
  }
}
