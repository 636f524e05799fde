package dev.pinfold.node.gateway;

import dev.pinfold.node.Server;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.util.component.LifeCycle;

/// A server with a gateway in this process, and a client that sends any path and host name.
final class TestGateway implements AutoCloseable {

  static final Poll POLL = Poll.every(50, Duration.ofMinutes(2));

  final Server server;
  final HttpClient client = new HttpClient();
  private final Path denylist;
  private final Map<String, String> all;

  TestGateway(Path directory, int instantPeers, Map<String, String> settings) throws Exception {
    denylist = Files.createFile(directory.resolve("test.deny"));
    all = new HashMap<>(settings);
    List.of("cluster", "pinning", "admin", "gateway")
        .forEach(api -> all.put(api + ".listen", "127.0.0.1:0"));
    all.put("data", directory.resolve("data").toString());
    all.put("denylist.files", "[" + denylist + "]");
    all.putIfAbsent("replication.min", "2");
    all.put("replication.max", "2");
    server = Server.start(NodeConfig.read(null, Map.of(), all), instantPeers);
    client.setFollowRedirects(false);
    client.start();
  }

  /// Changes a setting of the running server.
  void reload(String key, String value) {
    all.put(key, value);
    server.take(NodeConfig.read(null, Map.of(), all));
  }

  URI uri() {
    return Objects.requireNonNull(server.gatewayUri());
  }

  /// Sends a request with header names and values in turn.
  ContentResponse get(String path, String... headers) throws Exception {
    return client
        .newRequest(uri())
        .path(path)
        .headers(
            fields -> {
              for (int i = 0; i < headers.length; i += 2) {
                fields.put(headers[i], headers[i + 1]);
              }
            })
        .send();
  }

  ContentResponse head(String path) throws Exception {
    return client.newRequest(uri()).method("HEAD").path(path).send();
  }

  void await(int status, String path) {
    POLL.until(path, () -> get(path).getStatus(), actual -> actual == status);
  }

  /// Pins a CID on both peers, and returns its path.
  String pin(String cid, String query) {
    POLL.until("the pin is accepted", () -> cluster("POST", cid + query).getStatus() < 300);
    POLL.until(
        "both peers have pinned",
        () -> cluster("GET", cid).getContentAsString().split("\"pinned\"", -1).length == 3);
    return "/ipfs/" + cid;
  }

  ContentResponse cluster(String method, String cid) throws Exception {
    return client.newRequest(server.clusterUri() + "/pins/" + cid).method(method).send();
  }

  void deny(String rule) throws IOException {
    Files.writeString(denylist, rule + "\n", StandardOpenOption.APPEND);
  }

  long metric(String name) throws Exception {
    return client
        .GET(server.adminUri() + "/metrics")
        .getContentAsString()
        .lines()
        .filter(line -> line.startsWith("pinfold_gateway_" + name))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  void awaitHolders() {
    POLL.until("both gateways are ready", () -> metric("peers{state=\"ready\"}") == 2);
  }

  @Override
  public void close() {
    LifeCycle.stop(client);
    server.close();
  }
}
