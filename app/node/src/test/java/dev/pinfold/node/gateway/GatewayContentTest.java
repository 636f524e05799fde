package dev.pinfold.node.gateway;

import static dev.pinfold.node.gateway.TestGateway.POLL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.eclipse.jetty.client.CompletableResponseListener;
import org.eclipse.jetty.client.ContentResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads from two Kubo daemons. The first has `NoFetch` off, and both have `HashOnRead` off, as by
/// default.
@Tag("daemons")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GatewayContentTest {

  private final List<Kubo> daemons = new ArrayList<>();
  private final Random random = new Random(1);
  private TestGateway gateway;
  private Path directory;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    gateway = new TestGateway(directory, 0, Map.of("gateway.domains", "[gw.test]"));
    for (int i = 0; i < 2; i++) {
      Kubo daemon = Kubo.startWithGateway();
      daemons.add(daemon);
      daemon.run("config", "--json", "Gateway.NoFetch", Boolean.toString(i > 0));
      daemon.restart();
      gateway.server.startAgent("peer" + i, daemon.api(), null);
    }
    gateway.awaitHolders();
  }

  @AfterAll
  void stop() throws IOException {
    gateway.close();
    for (Kubo daemon : daemons) {
      daemon.close();
    }
  }

  /// Stores a directory of names and texts in turn on both daemons, and returns its CID.
  private String store(String... files) throws IOException {
    Path root = Files.createTempDirectory(directory, "site");
    for (int i = 0; i < files.length; i += 2) {
      Files.createDirectories(root.resolve(files[i]).getParent());
      Files.writeString(root.resolve(files[i]), files[i + 1]);
    }
    String cid = "";
    for (Kubo daemon : daemons) {
      cid =
          daemon.run(
              "add",
              "-Qr",
              "--pin=false",
              "--cid-version=1",
              "--chunker=size-16384",
              root.toString());
    }
    return cid;
  }

  private String pinned(String... files) throws Exception {
    String path = gateway.pin(store(files), "");
    gateway.await(200, path + "/");
    return path;
  }

  private String resolve(String path) throws IOException {
    return daemons.getFirst().run("resolve", path);
  }

  private static String subdomain(String path) {
    return path.substring("/ipfs/".length()) + ".ipfs.gw.test";
  }

  private int status(String path, String... headers) throws Exception {
    return gateway.get(path, headers).getStatus();
  }

  @Test
  void get_pinnedRoot_isServedInBothVersionsUntilUnpinned() throws Exception {
    String root = pinned("a.txt", "versions");
    Cid cid = Cid.parse(root.substring("/ipfs/".length()));
    assertEquals(
        "versions",
        gateway.get("/ipfs/" + Cid.v0(cid.multihash()) + "/a.txt").getContentAsString());
    assertEquals("versions", gateway.get("/a.txt", "Host", subdomain(root)).getContentAsString());
    assertEquals(404, status(root + "/missing"));
    assertEquals(404, status(resolve(root + "/a.txt")));

    assertEquals(200, status(root + "/a.txt"));
    assertEquals(200, status(root + "/a.txt"));
    long hits = gateway.metric("cache_hits_total");
    assertEquals("versions", gateway.get(root + "/a.txt").getContentAsString());
    assertEquals(hits + 1, gateway.metric("cache_hits_total"));
    assertEquals("ers", gateway.get(root + "/a.txt", "Range", "bytes=1-3").getContentAsString());

    gateway.cluster("DELETE", cid.toString());
    gateway.await(404, root + "/a.txt");
  }

  @Test
  void get_pathOrRedirectRuleThatLeavesTheRoot_servesNoOtherRoot() throws Exception {
    String other = store("a.txt", "not pinned") + "/a.txt";
    for (String rule : List.of("/x /../%s 200", "/x /../%s 404", "/x/* /.:splat./%s 200")) {
      String root = pinned("_redirects", rule.formatted(other));
      for (String path : List.of("/x", "/x//")) {
        ContentResponse response = gateway.get(path, "Host", subdomain(root));
        assertNotEquals("not pinned", response.getContentAsString(), rule);
      }
      assertEquals(400, status(root + "/%2e%2e/" + other));
    }
    String app = pinned("_redirects", "/* /app.min.txt 200", "app.min.txt", "app");
    assertEquals("app", gateway.get("/x", "Host", subdomain(app)).getContentAsString());
  }

  @Test
  void get_rewriteToDeniedFile_returns410() throws Exception {
    String root =
        pinned(
            "_redirects",
            "/a /page.html 200\n/b /dir 200\n/* /page.html 404",
            "page.html",
            "page",
            "dir/index.html",
            "index");
    assertEquals("index", gateway.get("/b", "Host", subdomain(root)).getContentAsString());
    gateway.deny(root + "/page.html");
    gateway.deny(resolve(root + "/dir/index.html"));
    gateway.await(410, root + "/dir/");
    for (String path : List.of("/a", "/b", "/c")) {
      assertEquals(410, status(path, "Host", subdomain(root)), path);
    }
  }

  @Test
  void get_valuesThatWouldOverflowTheResponseHeaders_causeNoServerError() throws Exception {
    String root = pinned("dir/a", "long values");
    String text = "x".repeat(7_000);
    assertEquals(400, status(root + "/dir/a?filename=" + text));
    assertEquals(414, status(root + "/dir?" + text));
    assertEquals(200, status(root + "/dir?" + text, "Accept", "application/vnd.ipld.raw"));
    assertEquals(
        200, status(root + "/dir/a", "Accept", "application/json;a=\";\\, application/cbor;\""));
  }

  @Test
  void get_page_isSandboxedOnlyOnASharedOrigin() throws Exception {
    String root = pinned("a.html", "<p>", "a.svg", "<svg/>", "a.pdf", "%PDF-");
    String policy = "Content-Security-Policy";
    assertTrue(gateway.get(root + "/a.html").getHeaders().get(policy).startsWith("sandbox "));
    assertTrue(gateway.get(root + "/a.svg").getHeaders().get(policy).startsWith("sandbox "));
    assertNull(gateway.get(root + "/a.pdf").getHeaders().get(policy));
    assertNull(gateway.get("/a.html", "Host", subdomain(root)).getHeaders().get(policy));
  }

  @Test
  void get_commonFilesAndArchives_agreesWithKubo() throws Exception {
    String root =
        pinned(
            "a.css",
            "p{}",
            "a.js",
            "f()",
            "a.json",
            "1",
            "a.wasm",
            "x",
            "a.webp",
            "x",
            "a.mp4",
            "x",
            "html",
            "<!DOCTYPE html><p>",
            "json",
            "{\"a\":[1]}",
            "pdf",
            "%PDF-1.7\n",
            "text",
            "[a] é b",
            "svg",
            "<svg xmlns=\"http://www.w3.org/2000/svg\"/>",
            "gif",
            "GIF89a",
            "large",
            chunk() + chunk().repeat(3) + "end");
    List<String> paths =
        List.of(
            "/a.css",
            "/a.js",
            "/a.json",
            "/a.wasm",
            "/a.webp",
            "/a.mp4",
            "/html",
            "/json",
            "/pdf",
            "/text",
            "/svg",
            "/gif",
            "/large",
            "/?format=car",
            "/large?format=car&car-dups=y",
            "/large?format=car&dag-scope=entity&entity-bytes=20000:-1");
    for (String path : paths) {
      ContentResponse expected =
          gateway.client.GET(daemons.getFirst().gateway().resolve(root + path));
      ContentResponse actual = gateway.get(root + path);
      assertEquals(
          expected.getHeaders().get("Content-Type"), actual.getHeaders().get("Content-Type"), path);
      assertArrayEquals(expected.getContent(), actual.getContent(), path);
    }
  }

  /// Stores bytes on both daemons, and returns the path of their pin.
  private String pinFile(byte[] content, String options) throws IOException {
    Path file = Files.write(Files.createTempFile(directory, "file", ""), content);
    String cid = "";
    for (Kubo daemon : daemons) {
      cid = daemon.run(("add -Q --pin=false " + options + " " + file).split(" ")).strip();
    }
    return gateway.pin(cid, "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--cid-version=0",
        "--cid-version=1 --chunker=rabin",
        "--cid-version=0 --trickle --chunker=size-16384",
        "--cid-version=1 --trickle --chunker=size-16384",
        "--cid-version=0 --chunker=size-4096",
        "--cid-version=1 --chunker=size-16384 --hash=blake3"
      })
  void get_fileInAnyLayout_returnsItsBytesAndBlamesNoHolder(String layout) throws Exception {
    byte[] content = new byte[6_000_001];
    random.nextBytes(content);
    String path = pinFile(content, layout);
    long failures = gateway.metric("holder_failures");

    for (int i = 0; i < 6; i++) {
      int from = i == 0 ? 0 : random.nextInt(content.length / 2);
      int to = i == 0 ? content.length : from + 1 + random.nextInt(content.length / 2);
      byte[] body =
          new CompletableResponseListener(
                  gateway
                      .client
                      .newRequest(gateway.uri())
                      .path(path)
                      .headers(fields -> fields.put("Range", "bytes=" + from + "-" + (to - 1))),
                  content.length)
              .send()
              .get()
              .getContent();
      assertArrayEquals(Arrays.copyOfRange(content, from, to), body, from + "-" + to);
    }
    assertEquals(failures, gateway.metric("holder_failures"));
  }

  @Test
  void get_mediaWithoutAnExtension_hasTheTypeThatKuboSends() throws Exception {
    List<String> starts =
        List.of(
            "\211PNG\r\n\032\n",
            "\377\330\377\340",
            "RIFF\0\1\0\0WEBPVP8 ",
            "RIFF\0\1\0\0WAVEfmt ",
            "RIFF\0\1\0\0AVI LIST",
            "\0\0\0 ftypisom\0\0\2\0isomiso2avc1mp41",
            "\0\0\0\034ftypavif",
            "\0\0\0\030ftypheic",
            "\0\0\0\034ftypM4A ",
            "\0\0\0\024ftypqt  ",
            "\032E\337\243\237B\206\201\1B\367\201\1B\202\204webm",
            "OggS\0\2" + "\0".repeat(22) + "OpusHead",
            "fLaC\0\0\0\"",
            "glTF\2\0\0\0",
            "wOF2",
            "\0asm\1",
            "\037\213\010",
            "\1\2\3");
    Path root = Files.createTempDirectory(directory, "media");
    for (int i = 0; i < starts.size(); i++) {
      Files.writeString(root.resolve("f" + i), starts.get(i) + "\0".repeat(64), ISO_8859_1);
    }
    String cid = "";
    for (Kubo daemon : daemons) {
      cid = daemon.run("add", "-Q", "-r", "--pin=false", root.toString()).strip();
    }
    String path = gateway.pin(cid, "");

    List<String> expected = new ArrayList<>();
    List<String> actual = new ArrayList<>();
    for (int i = 0; i < starts.size(); i++) {
      URI direct = daemons.getFirst().gateway().resolve(path + "/f" + i);
      expected.add(gateway.client.GET(direct).getHeaders().get("Content-Type"));
      actual.add(gateway.get(path + "/f" + i).getHeaders().get("Content-Type"));
    }
    assertEquals(expected, actual);
  }

  /// Kubo's types for these files depend on its version or on the machine.
  @Test
  void get_otherWebFiles_haveTheirRegisteredTypes() throws Exception {
    String root = pinned("a.vtt", "WEBVTT", "app.WebManifest", "{}", "song", "ID3\4\0");
    assertEquals("audio/mpeg", gateway.get(root + "/song").getMediaType());
    assertEquals("text/vtt", gateway.get(root + "/a.vtt").getMediaType());
    assertEquals(
        "application/manifest+json", gateway.get(root + "/app.WebManifest").getMediaType());
  }

  @Test
  void get_directPin_servesItsBlockAndFetchesNothing() throws Exception {
    String cid = store("a.txt", "below a direct pin");
    String child = resolve("/ipfs/" + cid + "/a.txt").substring("/ipfs/".length());
    daemons.getFirst().run("block", "rm", child);
    daemons.getFirst().connect(daemons.getLast());
    String root = gateway.pin(cid, "?mode=direct");

    assertEquals(200, status(root + "?format=raw", "Accept", "application/vnd.ipld.car"));
    for (String below : List.of("/", "/a.txt", "?format=car", "?%66ormat=car&format=raw")) {
      assertEquals(404, status(root + below), below);
    }
    assertFalse(daemons.getFirst().hasBlock(child));
  }

  @Test
  void get_deniedCidOrPathBelowTheRoot_returns410AlsoFromTheCache() throws Exception {
    String root =
        pinned(
            "file",
            "denied file",
            "site/index.html",
            "denied page",
            "dir/x",
            "denied path",
            "dir/y",
            "allowed");
    List<String> paths =
        List.of(
            "/file",
            "/site/",
            "/site?go-get=1",
            "/dir/x",
            "?format=car",
            "?format=tar",
            "/dir?format=tar",
            "/dir?format=car",
            "/file?format=raw");
    for (String path : paths) {
      // The second response is cached.
      assertEquals(200, status(root + path), path);
      assertEquals(200, status(root + path), path);
    }
    gateway.deny(resolve(root + "/file"));
    gateway.deny(resolve(root + "/site/index.html"));
    gateway.deny(resolve(root + "/dir") + "/x");
    gateway.await(410, root + "/dir/x");

    for (String path : paths) {
      assertEquals(410, status(root + path), path);
      assertEquals(410, gateway.head(root + path).getStatus(), path);
    }
    assertEquals(410, status(root + "/file", "If-None-Match", "*"));
    assertEquals(410, status("/site/", "Host", subdomain(root)));
    assertEquals(200, status(root + "/dir/y"));
  }

  /// Each format has its own file, because the first read of a damaged block starts its repair.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "?format=car",
        "?format=car&dag-scope=entity&entity-bytes=9:-9",
        "?format=tar"
      })
  void get_damagedReplicas_continuesOnAnIntactOneOrAborts(String query) throws Exception {
    List<String> chunks = Stream.generate(this::chunk).limit(40).toList();
    // The last block is a duplicate, which a complete CAR file omits.
    String file = pinned("large", String.join("", chunks) + chunks.getFirst()) + "/large";
    byte[] intact = gateway.get(file + query).getContent();

    damage(daemons.getLast(), chunks.get(35));
    long failures = gateway.metric("holder_failures_total");
    POLL.until(
        "a read starts on the damaged replica",
        () -> {
          assertArrayEquals(intact, gateway.get(file + query).getContent());
          return gateway.metric("holder_failures_total") > failures;
        });

    // Another block, because the agent may already be repairing the first one.
    for (Kubo daemon : daemons) {
      damage(daemon, chunks.get(30));
    }
    assertThrows(ExecutionException.class, () -> gateway.get(file + query));
    assertEquals(200, status(file + "?format=car&dag-scope=entity&entity-bytes=0:9"));
  }

  private String chunk() {
    byte[] bytes = new byte[8 << 10];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static void damage(Kubo daemon, String block) throws IOException {
    try (Stream<Path> files = Files.walk(daemon.repository().resolve("blocks"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Arrays.equals(block.getBytes(UTF_8), Files.readAllBytes(file))) {
          Files.writeString(file, "x" + block.substring(1));
        }
      }
    }
  }
}
