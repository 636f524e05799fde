package dev.pinfold.acceptance.owners;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;

/// A delegated router for IPNS records and a DNS-over-HTTP server, on the loopback address.
final class NameServers implements AutoCloseable {

  private static final int DNS_HEADER_BYTES = 12;
  private static final short TXT = 16;

  /// The signed records by IPNS name, as they were published.
  final Map<String, byte[]> records = new ConcurrentHashMap<>();

  /// The records to serve instead, even if the daemon republishes the newer ones.
  final Map<String, byte[]> stale = new ConcurrentHashMap<>();

  /// The DNSLink values by domain.
  final Map<String, String> links = new ConcurrentHashMap<>();

  volatile boolean failing;

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  NameServers() throws IOException {
    server.createContext("/routing/v1/ipns/", this::route);
    server.createContext("/dns-query", this::lookUp);
    server.start();
  }

  /// Restarts a daemon with these servers as its only router and DNS resolver.
  void serve(Kubo daemon) throws IOException {
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    daemon.run(
        "config",
        "--json",
        "Routing",
        "{\"Type\":\"delegated\",\"DelegatedRouters\":[\"" + url + "\"]}");
    daemon.run("config", "--json", "Ipns.DelegatedPublishers", "[\"" + url + "\"]");
    daemon.run("config", "--json", "DNS.Resolvers", "{\".\":\"" + url + "/dns-query\"}");
    daemon.run("config", "--json", "Provide.Enabled", "false");
    daemon.restart();
  }

  private void route(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String name = path.substring(path.lastIndexOf('/') + 1);
    if (exchange.getRequestMethod().equals("PUT")) {
      records.put(name, exchange.getRequestBody().readAllBytes());
    }
    byte[] record = stale.getOrDefault(name, records.getOrDefault(name, new byte[0]));
    respond(exchange, record.length == 0 ? 404 : 200, "application/vnd.ipfs.ipns-record", record);
  }

  private void lookUp(HttpExchange exchange) throws IOException {
    byte[] query = exchange.getRequestBody().readAllBytes();
    StringJoiner domain = new StringJoiner(".");
    int end = DNS_HEADER_BYTES;
    for (; query[end] != 0; end += query[end] + 1) {
      domain.add(new String(query, end + 1, query[end], StandardCharsets.US_ASCII));
    }
    String link = links.get(domain.toString().replaceFirst("^_dnslink\\.", ""));
    ByteBuffer response = ByteBuffer.allocate(1_024).put(query, 0, 2);
    // The flags say NXDOMAIN or success. The question is repeated with its type and class.
    response.putShort((short) (link == null ? 0x8183 : 0x8180)).putShort((short) 1);
    response.putShort((short) (link == null ? 0 : 1)).putInt(0);
    response.put(query, DNS_HEADER_BYTES, end + 5 - DNS_HEADER_BYTES);
    if (link != null) {
      byte[] text = ("dnslink=" + link).getBytes(StandardCharsets.US_ASCII);
      // The answer points to the name in the question, and has a TTL of 0.
      response.putShort((short) 0xC00C).putShort(TXT).putShort((short) 1).putInt(0);
      response.putShort((short) (text.length + 1)).put((byte) text.length).put(text);
    }
    byte[] body = new byte[response.flip().remaining()];
    response.get(body);
    respond(exchange, 200, "application/dns-message", body);
  }

  private void respond(HttpExchange exchange, int status, String type, byte[] body)
      throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", type);
      exchange.sendResponseHeaders(failing ? 503 : status, 0);
      exchange.getResponseBody().write(failing ? new byte[0] : body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
