package dev.pinfold.http.uploads;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.access.TokenLimits;
import dev.pinfold.http.Api;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.cluster.KuboFixture;
import dev.pinfold.http.cluster.TestCluster;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.form.Spool;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.service.ContentFilter;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Token;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// The upload routes over a real store and a real daemon, called with the token of `alice`.
abstract class UploadFixture extends KuboFixture {

  static final int SPOOL_BYTES = 8 << 20;

  @TempDir Path directory;
  TestCluster cluster;
  Services services;
  Owner alice;
  Token token;

  /// The limits of the token, from the next restart on.
  TokenLimits limits = TokenLimits.NONE;

  Spool spool;
  ResumableUploads uploads;
  private Api api;
  private Path data;

  @BeforeEach
  void open() throws IOException {
    cluster = new TestCluster(directory.resolve("store"), kubo.api());
    cluster.live("peer-1", "ipfs-1");
    services = cluster.services;
    alice = services.owners().create("alice", Quota.UNLIMITED);
    token = services.owners().tokens().issue("alice", "", "pin", null).token();
    start("a", null);
  }

  @AfterEach
  void close() {
    uploads.close();
    cluster.close();
  }

  /// Replaces the server with one that knows only the store and the named data directory.
  void restart(String server, @Nullable RemoteParts members) throws IOException {
    uploads.close();
    start(server, members);
  }

  private void start(String server, @Nullable RemoteParts members) throws IOException {
    data = Files.createDirectories(directory.resolve(server));
    spool = new Spool(data.resolve("uploads"), SPOOL_BYTES);
    UploadHandler handler = new UploadHandler(cluster.uploads());
    uploads =
        new ResumableUploads(
            services, handler, spool, new PartDirectory(data), members, MemoryPool.ofProcess());
    uploads.sweep();
    UploadLinks links =
        new UploadLinks(null, Map.of("admin", new UploadLinks.Port(null, false)), false);
    api =
        Api.named("admin")
            .router(
                UploadsResource.ROUTES.bind(
                    new UploadsResource(services, handler, uploads, links, "cluster")))
            .errors(ErrorShape.problemDetails())
            .authenticator(
                new OpenAccess(new Principal("alice", Right.PIN, true, null, token.hash(), limits)))
            .openToNetwork(true)
            .build();
  }

  List<Path> partFiles() throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  MemoryTransport send(MemoryTransport request) {
    api.handle(request);
    return request;
  }

  Thread sendInBackground(MemoryTransport request) {
    return Thread.ofVirtual().start(() -> api.handle(request));
  }

  static MemoryTransport tus(String method, String target) {
    return new MemoryTransport(method, target, "Tus-Resumable", "1.0.0");
  }

  static MemoryTransport creation(String target, long length) {
    return tus("POST", target).with("Upload-Length", Long.toString(length)).finish();
  }

  /// Sends a creation, and returns the path of the upload.
  String create(MemoryTransport creation) {
    expect(201, send(creation));
    return URI.create(creation.rawPath()).resolve(header(creation, "Location")).toString();
  }

  String create(long length) {
    return create(creation("/v1/uploads", length));
  }

  /// Returns a `PATCH` whose body has not ended.
  static MemoryTransport patch(String upload, byte[] content, int from, int to) {
    return tus("PATCH", upload)
        .with("Content-Type", "application/offset+octet-stream")
        .with("Upload-Offset", Integer.toString(from))
        .send(Arrays.copyOfRange(content, from, to));
  }

  MemoryTransport sendRest(String upload, byte[] content, int from) {
    return send(patch(upload, content, from, content.length).finish());
  }

  MemoryTransport head(String upload) {
    return send(tus("HEAD", upload).finish());
  }

  long offset(String upload) {
    return Long.parseLong(header(expect(200, head(upload)), "Upload-Offset"));
  }

  /// Sends the rest, and checks that exactly this content is pinned, also on the daemon.
  void finishAndCheck(String upload, byte[] content, int from) throws IOException {
    String cid = header(expect(204, sendRest(upload, content, from)), "Pinfold-Cid");
    assertArrayEquals(content, kubo.pipe(new byte[0], "cat", cid));
    assertTrue(kubo.isPinned(cid));
    assertEquals(List.of(cid), cluster.pinned());
  }

  static MemoryTransport expect(int status, MemoryTransport response) {
    assertEquals(status, response.status(), response::body);
    return response;
  }

  static void expect(int status, String code, MemoryTransport response) {
    assertEquals(code, json(expect(status, response)).required("code").asText());
  }

  static String header(MemoryTransport response, String name) {
    return Objects.requireNonNull(response.headers().get(name), name);
  }

  static JsonValue.JsonObject json(MemoryTransport response) {
    return Json.parse(response.bytes()).asObject();
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(length).nextBytes(bytes);
    return bytes;
  }

  /// Changes the last character of a URL.
  static String altered(String url) {
    return url.substring(0, url.length() - 1) + (url.endsWith("0") ? "1" : "0");
  }

  /// Installs a denylist, which is asked between the steps of an upload.
  void deny(Predicate<String> denied) {
    cluster.service.filter(
        new ContentFilter() {
          @Override
          public @Nullable Problem rejection(Cid cid) {
            return rejection("/ipfs/" + cid);
          }

          @Override
          public @Nullable Problem rejection(String path) {
            return denied.test(path)
                ? Problem.of(Problem.Kind.INVALID, "cid_denied", "denied")
                : null;
          }
        });
  }
}
