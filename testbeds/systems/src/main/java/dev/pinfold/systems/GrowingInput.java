package dev.pinfold.systems;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;

/// An HTTP request that grows along one dimension. The growth test and the growth benchmark send
/// [#ALL] of them. They expect an owner named [#OWNER].
///
/// @param sizeMax the largest size to try, which is beyond the server's limit if it has one
/// @param target the method, path and query for a size
public record GrowingInput(
    Api api, String name, int sizeMax, IntFunction<String> target, IntFunction<byte[]> body) {

  /// The API that receives a request.
  public enum Api {
    ADMIN,
    PINNING,
    CLUSTER
  }

  /// A status, and the end of the response. The status is 0 if the connection was closed first.
  public record Response(int status, String tail) {}

  public static final String OWNER = "growing";

  private static final String CID = "bafkreifllkuxa5geksqggicx44ccedm2mz4px53tucsya36atoaxhmdtbe";
  private static final String PIN = "{\"cid\":\"" + CID + "\"";
  private static final String IMPORT = "POST /v1/import?owner=" + OWNER;
  private static final String BULK = "POST /v1/owners/" + OWNER + "/bulk/";
  private static final int TAIL_CHARS = 2_000;
  private static final int K = 1_000;
  private static final int M = 1_000_000;

  public static final List<GrowingInput> ALL =
      List.of(
          body(
              Api.PINNING,
              "name length",
              4 * M,
              "POST /pins",
              n -> PIN + ",\"name\":\"" + "a".repeat(n) + "\"}"),
          body(
              Api.PINNING,
              "metadata entries",
              200 * K,
              "POST /pins",
              n -> PIN + ",\"meta\":{" + join(n, ",", i -> "\"k" + i + "\":\"\"") + "}}"),
          body(
              Api.PINNING,
              "origins",
              20 * K,
              "POST /pins",
              n ->
                  PIN
                      + ",\"origins\":["
                      + join(n, ",", i -> "\"/ip4/127.0.0.1/tcp/" + i + "\"")
                      + "]}"),
          body(
              Api.PINNING,
              "origin length",
              100 * K,
              "POST /pins",
              n -> PIN + ",\"origins\":[\"/p2p/" + "z".repeat(n) + "\"]}"),
          body(
              Api.PINNING,
              "CID length",
              200 * K,
              "POST /pins",
              n -> "{\"cid\":\"z" + "2".repeat(n) + "\"}"),
          body(Api.PINNING, "JSON depth", M, "POST /pins", "["::repeat),
          body(Api.PINNING, "JSON values", 500 * K, "POST /pins", n -> "[" + "0,".repeat(n) + "0]"),
          body(
              Api.PINNING,
              "JSON values under a long name",
              200 * K,
              "POST /pins",
              n -> "{\"" + "a".repeat(n) + "\":[" + "0,".repeat(n / 10) + "0]}"),
          body(Api.PINNING, "number length", M, "POST /pins", "1"::repeat),
          body(
              Api.PINNING,
              "bulk lines",
              5 * K,
              "POST /bulk/pins",
              n -> join(n, "\n", i -> "{\"cid\":\"" + cid(i) + "\"}")),
          body(
              Api.PINNING,
              "bulk statuses",
              5 * K,
              "POST /bulk/statuses",
              n -> (PIN + "}\n").repeat(n)),
          body(Api.PINNING, "bulk line length", 10 * M, "POST /bulk/unpins", "x"::repeat),
          body(Api.PINNING, "bulk blank lines", 2 * M, "POST /bulk/pins", "\r\n"::repeat),
          target(
              Api.PINNING,
              "CIDs in a filter",
              K,
              n -> "GET /pins?cid=" + join(n, ",", GrowingInput::cid)),
          target(
              Api.PINNING,
              "name filter length",
              20 * K,
              n -> "GET /pins?match=ipartial&name=" + "a".repeat(n)),
          target(
              Api.CLUSTER,
              "query parameters",
              5 * K,
              n -> "POST /pins/" + CID + "?" + join(n, "&", i -> "meta-" + i + "=v")),
          target(
              Api.CLUSTER, "path segments", 10 * K, n -> "POST /pins/ipfs/" + CID + "/a".repeat(n)),
          target(
              Api.CLUSTER,
              "status filter length",
              2 * K,
              n -> "GET /pins?filter=" + "error,".repeat(n) + "error"),
          target(
              Api.CLUSTER,
              "duration length",
              5 * K,
              n -> "POST /pins/" + CID + "?expire-in=" + "1h".repeat(n)),
          body(
              Api.CLUSTER,
              "peer ID length",
              200 * K,
              "POST /peers",
              n -> "{\"peer_id\":\"" + "Q".repeat(n) + "\"}"),
          target(
              Api.ADMIN,
              "search words",
              5 * K,
              n -> "GET /v1/search?q=" + join(n, "+", i -> "w" + i)),
          target(
              Api.ADMIN,
              "page token length",
              10 * K,
              n -> "GET /v1/pins?owner=" + OWNER + "&cursor=" + "A".repeat(n)),
          body(
              Api.ADMIN,
              "tags",
              50 * K,
              "PUT /v1/owners/" + OWNER + "/pins/" + CID,
              n -> "{\"tags\":[" + join(n, ",", i -> "\"t" + i + "\"") + "]}"),
          body(
              Api.ADMIN,
              "pins in a job",
              50 * K,
              "POST /v1/jobs",
              n ->
                  "{\"action\":\"add\",\"dry_run\":true,\"owner\":\""
                      + OWNER
                      + "\",\"pins\":["
                      + join(n, ",", i -> "{\"cid\":\"" + cid(i) + "\"}")
                      + "]}"),
          body(
              Api.ADMIN,
              "job filter length",
              20 * K,
              "POST /v1/jobs",
              n ->
                  "{\"action\":\"retry\",\"dry_run\":true,\"filter\":\""
                      + "status=queued&".repeat(n)
                      + "owner="
                      + OWNER
                      + "\"}"),
          body(Api.ADMIN, "bulk statuses", 10 * K, BULK + "status", n -> (PIN + "}\n").repeat(n)),
          body(
              Api.ADMIN,
              "bulk JSON values",
              60 * K,
              BULK + "pin",
              n -> ("[" + "0,".repeat(n) + "0]\n").repeat(10)),
          file("CIDs", 10 * K, n -> join(n, "\n", GrowingInput::cid)),
          file("quotes in a cell", 200 * K, n -> "cid,name\n" + CID + "," + "a\"b\"".repeat(n)),
          file("cells", M, n -> CID + ",".repeat(n)),
          file(
              "lines in a cell",
              200 * K,
              n -> "cid,name\n" + CID + ",\"" + "a\n".repeat(n / 10) + "\""),
          file("open quotes", 20 * K, n -> "cid,name\n" + (CID + ",\"a\n").repeat(n / 10)),
          file(
              "ipfs-cluster-ctl fields",
              25 * K,
              n -> CID + " | " + "a | Repl. Factor: 1 | Allocations: [".repeat(n)),
          file(
              "ipfs-cluster-ctl peers",
              400 * K,
              n -> CID + " | a | Repl. Factor: 1 | Allocations: [" + "a ".repeat(n) + "]"),
          file("spaces after a CID", M, n -> CID + " ".repeat(n) + "|"),
          file("carriage returns in a line", 400 * K, n -> CID + "\n" + "a\r".repeat(n)),
          file("line length", 10 * M, "a"::repeat),
          file("leading tabs", 10 * M, n -> "\t".repeat(n) + "a"),
          file("invalid lines", 20 * K, "x\n"::repeat),
          file("JSON depth", M, "{\"a\":["::repeat),
          file("nested wrappers", 200 * K, n -> "{" + "\"data\":{\"files\":[],".repeat(n)),
          file(
              "large numbers as metadata",
              30 * K,
              n ->
                  PIN
                      + ",\"mime_type\":\"\",\"keyvalues\":{"
                      + join(n, ",", i -> "\"" + i + "\":1e999")
                      + "}}"),
          new GrowingInput(
              Api.ADMIN,
              "import: gzip layers",
              300,
              _ -> IMPORT,
              n -> gzip(CID.getBytes(UTF_8), n)),
          new GrowingInput(
              Api.ADMIN,
              "import: compressed blank lines",
              50 * M,
              _ -> IMPORT,
              n -> gzip("\n".repeat(n).getBytes(UTF_8), 2)));

  private static GrowingInput body(
      Api api, String name, int sizeMax, String target, IntFunction<String> body) {
    return new GrowingInput(api, name, sizeMax, _ -> target, n -> body.apply(n).getBytes(UTF_8));
  }

  private static GrowingInput target(
      Api api, String name, int sizeMax, IntFunction<String> target) {
    return new GrowingInput(api, name, sizeMax, target, _ -> new byte[0]);
  }

  private static GrowingInput file(String name, int sizeMax, IntFunction<String> text) {
    return body(Api.ADMIN, "import: " + name, sizeMax, IMPORT, text);
  }

  /// Joins `count` parts.
  public static String join(int count, String separator, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
  }

  /// Returns a different valid CID for each number.
  public static String cid(int number) {
    return "f01551220%064x".formatted(number);
  }

  /// Compresses bytes `layers` times.
  public static byte[] gzip(byte[] plain, int layers) {
    byte[] bytes = plain;
    for (int i = 0; i < layers; i++) {
      ByteArrayOutputStream packed = new ByteArrayOutputStream();
      try (OutputStream out = new GZIPOutputStream(packed)) {
        out.write(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      bytes = packed.toByteArray();
    }
    return bytes;
  }

  /// Returns the bytes of the request.
  ///
  /// @param token empty for none
  public byte[] request(int size, String token) {
    byte[] content = body.apply(size);
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.writeBytes((head(target.apply(size), token, content.length) + "\r\n").getBytes(UTF_8));
    request.writeBytes(content);
    return request.toByteArray();
  }

  /// Returns the request line and headers, without the empty line after them.
  public static String head(String target, String token, long length) {
    return target
        + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\n"
        + (token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n")
        + "Content-Length: "
        + length
        + "\r\n";
  }

  /// Sends a request to a local port, and reads the response while sending.
  public static Response send(int port, byte[] request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(300_000);
      OutputStream out = socket.getOutputStream();
      // The write fails if the server rejects the request early. The response then tells why.
      CompletableFuture<Void> _ =
          CompletableFuture.runAsync(
              () -> {
                try {
                  out.write(request);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              },
              Thread::startVirtualThread);
      String start = new String(socket.getInputStream().readNBytes(12), UTF_8);
      StringBuilder tail = new StringBuilder();
      byte[] buffer = new byte[64 << 10];
      try {
        for (int n = socket.getInputStream().read(buffer);
            n >= 0;
            n = socket.getInputStream().read(buffer)) {
          tail.append(
              new String(buffer, Math.max(0, n - TAIL_CHARS), Math.min(n, TAIL_CHARS), UTF_8));
          tail.delete(0, Math.max(0, tail.length() - TAIL_CHARS));
        }
      } catch (SocketException e) {
        // Closing a connection with unread input resets it.
        tail.append(e.getMessage());
      }
      return new Response(
          start.length() < 12 ? 0 : Integer.parseInt(start.substring(9)), tail.toString());
    }
  }

  @Override
  public String toString() {
    return api.name().toLowerCase(Locale.ROOT) + ", " + name;
  }
}
