package dev.pinfold.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.base.Sha256;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.model.Cid;
import dev.pinfold.node.Server;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.service.Tokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A server with the owners alice and bob, the credentials of each [Caller], and the data that the
/// placeholders of an [AccessRow] stand for.
final class TenantServer implements AutoCloseable {

  /// Part of all names and metadata of alice.
  static final String CONFIDENTIAL = "merger";

  /// The IDs of alice's data, which are created when they are first used.
  static final List<String> IDS = List.of("request", "job", "webhook", "name", "token");

  private static final Pattern PLACEHOLDER = Pattern.compile("\\{([\\w.]+)}");

  private static final String PEER = "/v1/peers/host";

  enum Caller {
    OPERATOR("O", "cluster"),
    OWNER("A", "alice"),
    OTHER_OWNER("B", "bob"),
    READ_ONLY("R", "viewer"),
    REVOKED("X", "removed"),
    ANONYMOUS("N", ""),
    /// Like [#ANONYMOUS], but through a reverse proxy. It has no column in the table.
    FORWARDED("F", "");

    final String letter;
    final String user;

    Caller(String letter, String user) {
      this.letter = letter;
      this.user = user;
    }
  }

  /// @param request the target and the body that were sent
  record Response(String request, int status, String headers, String body) {}

  /// Whether the server has the default configuration, which has no sign-in.
  final boolean open;

  private final HttpServer receiver;
  private final Server server;
  private final HttpClient client;
  private final Map<Caller, String> tokens = new HashMap<>();
  private final Map<Caller, String> passwords = new HashMap<>();
  private final Map<String, String> ids = new HashMap<>();
  private int created;

  TenantServer(Path directory, boolean open) throws IOException {
    this.open = open;
    Path file = directory.resolve("pinfold.yaml");
    Map<String, String> settings = new HashMap<>();
    for (String api : List.of("cluster", "pinning", "admin", "ipfs-proxy")) {
      settings.put(api + ".listen", "127.0.0.1:0");
    }
    settings.put("ipfs-proxy.enabled", "true");
    settings.put("ipfs.add-api", "/unix" + directory.resolve("absent.sock"));
    settings.put("webhooks.allowed-networks", "127.0.0.1");
    // The only peer has no agent, so that no pin changes in the background.
    settings.put("heartbeat", "1h");
    settings.put("retry.first", "1h");
    HttpClient.Builder http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    if (open) {
      Files.writeString(file, "data: data\n");
    } else {
      init(directory, file);
      settings.put("cluster.read-only-users", Caller.READ_ONLY.user);
      http.sslContext(PemContext.of(null, null, directory.resolve("authority.pem")));
    }
    receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.start();
    client = http.build();
    server = Server.start(NodeConfig.read(file, Map.of(), settings), 0);
    issueTokens();
    admin(
        Caller.OPERATOR,
        "PUT",
        PEER,
        "{'session':'s','ipfs':{'up':true,'free_bytes':1000000000000},'confirmation':{}}");
  }

  /// Runs `pinfold init`, and adds users as the manual describes.
  private void init(Path directory, Path file) throws IOException {
    CommandRun run =
        CommandRun.in(
            Map.of("XDG_CONFIG_HOME", directory.resolve("home").toString()),
            "init",
            "localhost",
            "--config",
            file.toString());
    assertEquals(0, run.code(), run.err());
    Files.writeString(
        directory.resolve("users.yaml"),
        "alice: secret\nbob: secret\nviewer: secret\n",
        StandardOpenOption.APPEND);
    for (Caller caller :
        List.of(Caller.OWNER, Caller.OTHER_OWNER, Caller.READ_ONLY, Caller.REVOKED)) {
      passwords.put(caller, caller.user + ":secret");
    }
    passwords.put(
        Caller.OPERATOR, Files.readString(directory.resolve("cluster.credentials")).strip());
    tokens.put(Caller.OPERATOR, Files.readString(directory.resolve("admin.token")).strip());
  }

  private void issueTokens() {
    server.owners().ensure("alice");
    server.owners().ensure("bob");
    Tokens issuer = server.owners().tokens();
    if (open) {
      tokens.put(Caller.OPERATOR, issuer.issueForServer("ops", "administer", null).text());
    }
    tokens.put(Caller.OWNER, issuer.issue("alice", CONFIDENTIAL, null, null).text());
    tokens.put(Caller.OTHER_OWNER, issuer.issue("bob", "", null, null).text());
    tokens.put(Caller.READ_ONLY, issuer.issue("alice", "", "read", null).text());
    Tokens.Issued revoked = issuer.issue("alice", "", null, null);
    tokens.put(Caller.REVOKED, revoked.text());
    admin(Caller.REVOKED, "GET", "/v1/session", "");
    admin(Caller.OPERATOR, "DELETE", "/v1/tokens/" + revoked.token().id(), "");
  }

  /// Creates or restores an owner's request for the CID of a placeholder.
  void pin(Caller owner, String placeholder) {
    String text = owner == Caller.OWNER ? CONFIDENTIAL : "holiday";
    admin(
        Caller.OPERATOR,
        "PUT",
        "/v1/owners/" + owner.user + "/pins/{" + placeholder + "}",
        "{'name':'%1$s','metadata':{'%1$s':'%1$s'},'tags':['report','%1$s']}".formatted(text));
  }

  /// Reports that the peer has failed to fetch the CID of a placeholder.
  void fail(String placeholder) throws IOException {
    String cid = value(placeholder);
    String pin = admin(Caller.OPERATOR, "GET", "/v1/pins/" + cid, "");
    long epoch = new ObjectMapper().readTree(pin).findPath("epoch").asLong();
    String ack = "{'cid':'%s','epoch':%d,'state':'failed','error':'lost'}".formatted(cid, epoch);
    admin(Caller.OPERATOR, "POST", PEER + "/acks", ack);
    assertTrue(admin(Caller.OPERATOR, "GET", "/v1/pins/" + cid, "").contains("lost"));
  }

  /// Makes the next use of a placeholder in [#IDS] create new data.
  void forget(String placeholder) {
    ids.remove(placeholder);
  }

  /// Returns the value of a placeholder.
  String value(String placeholder) {
    if (IDS.contains(placeholder)) {
      if (!ids.containsKey(placeholder)) {
        ids.put(placeholder, create(placeholder));
      }
      return Objects.requireNonNull(ids.get(placeholder));
    }
    return switch (placeholder) {
      case "private", "shared", "unknown" -> cid(placeholder);
      case "new" -> cid("new " + created++);
      case "other" -> "000000";
      case "receiver" -> "http://127.0.0.1:" + receiver.getAddress().getPort() + "/" + CONFIDENTIAL;
      default -> placeholder;
    };
  }

  private static String cid(String content) {
    return Cid.parse("f01551220" + HexFormat.of().formatHex(Sha256.of(content))).toString();
  }

  private String create(String kind) {
    String named = "{'name':'" + CONFIDENTIAL + "'}";
    return switch (kind) {
      case "request" ->
          post("/v1/requests", "{'owner':'alice','cid':'{new}','change':" + named + "}");
      case "job" -> post("/v1/jobs", "{'action':'retry','filter':'owner=alice&name=merger'}");
      case "webhook" ->
          post("/v1/owners/alice/webhooks", "{'url':'{receiver}','events':['quota.exceeded']}");
      case "name" -> post("/v1/tracked-names", "{'path':'/ipns/merger.{new}.invalid'}");
      default -> post("/v1/owners/alice/tokens", "{'label':'merger'}");
    };
  }

  private String post(String target, String body) {
    try {
      return new ObjectMapper()
          .readTree(admin(Caller.OWNER, "POST", target, body))
          .required("id")
          .asText();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Sends a request that must succeed to the admin API, and returns the response body.
  String admin(Caller caller, String method, String target, String body) {
    Response response =
        send(caller, new AccessRow("admin", "", false, method, target, body.replace('\'', '"')));
    assertTrue(response.status() < 300, response::toString);
    return response.body();
  }

  Response send(Caller caller, AccessRow row) {
    return send(caller, row, Map.of());
  }

  /// @param renamed the placeholders to use in place of others
  Response send(Caller caller, AccessRow row, Map<String, String> renamed) {
    String target = fill(row.target(), renamed);
    String body = fill(row.body(), renamed);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri(row.api()).resolve(target))
            .timeout(Duration.ofSeconds(60))
            .method(row.method(), HttpRequest.BodyPublishers.ofString(body));
    String authorization = authorization(caller, row);
    if (authorization != null) {
      request.header("Authorization", authorization);
    }
    if (caller == Caller.FORWARDED) {
      request.header("X-Forwarded-For", "192.0.2.1");
    }
    try {
      HttpResponse<String> response =
          client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return new Response(
          target + " " + body,
          response.statusCode(),
          response.headers().map().toString(),
          response.body());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(caller + " got no response from " + row, e);
    }
  }

  private String fill(String text, Map<String, String> renamed) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    value(renamed.getOrDefault(found.group(1), found.group(1)))));
  }

  /// Without users, the operator sends no credentials, and the owners try their tokens.
  private @Nullable String authorization(Caller caller, AccessRow row) {
    String password = row.takesPasswords() ? passwords.get(caller) : null;
    if (password != null) {
      return "Basic " + Base64.getEncoder().encodeToString(password.getBytes(UTF_8));
    }
    String token = row.takesPasswords() && caller == Caller.OPERATOR ? null : tokens.get(caller);
    return token == null ? null : "Bearer " + token;
  }

  private URI uri(String api) {
    return switch (api) {
      case "cluster" -> server.clusterUri();
      case "ipfs-proxy" -> Objects.requireNonNull(server.proxyUri());
      case "admin" -> server.adminUri();
      default -> server.pinningUri();
    };
  }

  @Override
  public void close() {
    client.close();
    server.close();
    receiver.stop(0);
  }
}
