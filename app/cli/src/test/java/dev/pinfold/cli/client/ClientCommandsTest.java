package dev.pinfold.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pinfold.cli.CommandRun;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the client commands against one shared server.
class ClientCommandsTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PHOTOS = "QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG";
  private static final String PHOTOS_V1 =
      "bafybeie5nqv6kd3qnfjupgvz34woh3oksc3iau6abmyajn7qvtf6d2ho34";
  private static final String BACKUP =
      "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
  private static final String NEVER_PINNED =
      "bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi";

  private static RunningServer server;

  @BeforeAll
  static void start(@TempDir Path data) {
    server = RunningServer.start(data, Map.of(), 2);
    ok("pin", "add", "--wait", "--name", "Fotoalbum Köln", "--metadata", "album=2024", PHOTOS);
    ok("pin", "add", "--wait", "--name", "backup", "--tag", "nightly", BACKUP);
    ok("owner", "create", "alice", "--pins-max", "100");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String ok(String... arguments) {
    CommandRun run = server.run(arguments);
    assertEquals(0, run.code(), run.err());
    return run.out();
  }

  private static JsonNode json(String... arguments) throws JsonProcessingException {
    return JSON.readTree(ok(arguments));
  }

  @Test
  void listsArePlainWithoutRawJson() {
    CommandRun pins = server.run("pin", "ls");
    assertEquals(
        "CID                                                          NAME", pins.err().strip());
    assertEquals(
        List.of(PHOTOS + "               Fotoalbum Köln", BACKUP + "  backup"),
        pins.out().lines().sorted().toList());
    for (List<String> list :
        List.of(
            List.of("pin", "ls", "-o", "wide"),
            List.of("pin", "status"),
            List.of("peer", "ls", "-o", "wide"),
            List.of("owner", "ls"),
            List.of("owner", "show", "alice"),
            List.of("events"))) {
      String out = ok(list.toArray(String[]::new));
      assertFalse(out.isEmpty() || out.contains("{") || out.contains("\""), out);
      assertFalse(out.matches("(?s).*\\d\\.\\d{3}Z.*"), "times to the second at most: " + out);
    }
    assertTrue(ok("pin", "ls", "-o", "wide").contains("album=2024"));
    assertTrue(ok("owner", "ls").matches("(?s).*alice +active +100 +no limit .*"));
  }

  @ParameterizedTest
  @CsvSource({
    "--json pin ls",
    "pin --json ls",
    "pin ls --json",
    "pin ls -o json",
    "-o json pin ls",
    "pin ls --output=json",
    "--enc=json pin ls",
    "--encoding json pin ls",
    "pin ls --enc json"
  })
  void jsonIsAskedForAnywhere(String line) throws Exception {
    CommandRun run = server.run((line + " --limit 1").split(" "));
    assertEquals("", run.err());
    assertEquals(1, run.out().lines().count());
    assertTrue(JSON.readTree(run.out()).path("cid").isTextual(), run.out());
  }

  @Test
  void aListIsWatchedUntilSomebodyEndsIt() {
    Runnable[] end = new Runnable[1];
    ByteArrayOutputStream printed =
        new ByteArrayOutputStream() {
          @Override
          public void flush() {
            if (toString(StandardCharsets.UTF_8).lines().count() > 1) {
              end[0].run();
            }
          }
        };
    CommandRun run =
        CommandRun.run(
            InputStream.nullInputStream(),
            printed,
            interrupt -> end[0] = interrupt,
            "pin",
            "ls",
            PHOTOS,
            "--watch",
            "-o",
            "name",
            "--host",
            server.server().clusterUri().toString());
    assertEquals(0, run.code(), run.err());
    assertEquals((PHOTOS + "\n").repeat(2), printed.toString(StandardCharsets.UTF_8));
  }

  @Test
  void namesAreForScripts() {
    assertEquals(List.of(PHOTOS, BACKUP), ok("pin", "ls", "-o", "name").lines().sorted().toList());
    assertEquals(List.of("alice", "cluster"), ok("-o", "name", "owner", "ls").lines().toList());
    assertEquals(
        PHOTOS + "\n",
        ok(
            "pin",
            "add",
            PHOTOS,
            "-o",
            "name",
            "--name",
            "Fotoalbum Köln",
            "--metadata",
            "album=2024"));
  }

  @Test
  void aPinIsKnownByEachOfItsIds() throws Exception {
    JsonNode requests =
        new ApiClient(Access.of(Api.ADMIN, server.server().adminUri()))
            .ask("GET", "/v1/pins?owner=cluster&cid=" + PHOTOS, null);
    String request = requests.at("/pins/0/id").asText();
    for (String text : List.of(PHOTOS, PHOTOS_V1, request, "https://ipfs.io/ipfs/" + PHOTOS_V1)) {
      assertEquals(PHOTOS, json("pin", "ls", text, "--json").path("cid").asText());
      assertTrue(ok("pin", "status", text).startsWith(PHOTOS + "  Fotoalbum Köln\n    instant-"));
    }
    assertEquals(NEVER_PINNED + "  is not pinned\n", ok("pin", "status", NEVER_PINNED));
    assertEquals(1, server.run("pin", "ls", NEVER_PINNED).code());
  }

  @Test
  void whatTheServerDidIsFoundByTheIdOfTheRequest() throws Exception {
    JsonNode event = json("events", "--kind", "owner_created", "--json");
    String id = event.path("request_id").asText();
    assertEquals(event, json("events", id.substring(0, 8), "--json"));
  }

  @Test
  void peersAreKnownByTheirNames() throws Exception {
    String status = ok("peer", "ls");
    assertTrue(status.contains("  instant-1  alive "), status);
    String pins = ok("peer", "pins", "instant-1", "--status", "pinned");
    assertEquals(2, pins.lines().count(), pins);
    JsonNode pin =
        json(
            "pin",
            "add",
            "--allocs",
            "instant-2",
            "-r",
            "1",
            BACKUP,
            "--tag",
            "nightly",
            "--name",
            "backup",
            "--json");
    assertEquals(1, pin.path("allocations").size());
    CommandRun unknown = server.run("peer", "rm", "instant-9");
    assertEquals(1, unknown.code());
    assertEquals(
        """
        pinfold: peer_not_found: peer not found: instant-9
          next: list peer names and IDs with pinfold peer ls -o wide
        """,
        unknown.err());
  }

  @Test
  void import_allocs_resolvesNamesAndWarnsAboutUnknownPeers(@TempDir Path directory)
      throws Exception {
    String file = Files.writeString(directory.resolve("pins.txt"), PHOTOS + "\n").toString();
    try (RunningServer empty = RunningServer.start(directory.resolve("data"), Map.of(), 1)) {
      String id = JSON.readTree(empty.run("peer", "ls", "--json").out()).findPath("id").asText();
      assertNotEquals("instant-1", id);

      CommandRun run =
          empty.run("import", file, "--rmin", "2", "--rmax", "2", "--allocs", "instant-1, later");

      assertEquals(0, run.code(), run.err());
      assertEquals(
          List.of("no peer has the name or ID later; assuming that a peer with this ID will join"),
          run.err().lines().filter(line -> line.startsWith("no peer")).toList());
      JsonNode pin = JSON.readTree(empty.run("pin", "ls", PHOTOS, "--json").out());
      assertEquals(JSON.valueToTree(List.of(id, "later")), pin.path("allocations"));
    }
  }

  @Test
  void scriptsForClusterCtlGoOn() throws Exception {
    assertTrue(
        ok("status", PHOTOS)
            .matches(
                "(?s)"
                    + PHOTOS
                    + " \\| Fotoalbum Köln:\n    > instant-\\d {11} : PINNED \\| .* \\| Attempts: 0 \\| Priority: false\n"),
        ok("status", PHOTOS));
    assertTrue(json("--enc=json", "status", PHOTOS).path("peer_map").isObject());
    assertTrue(
        json("--enc=json", "pin", "add", "--name", "Fotoalbum Köln", PHOTOS)
            .path("peer_map")
            .isObject());
    assertEquals(2, json("--enc=json", "id").path("cluster_peers").size());
    assertEquals(2, ok("--enc=json", "peers", "ls").lines().count());
    assertTrue(
        ok("peers", "ls")
            .contains(" | instant-1 | Sees 1 other peers\n  > Addresses:\n  > IPFS: "));
    assertEquals("1.1.6\n", ok("--enc=text", "version"));
    assertEquals("{\"version\":\"1.1.6\"}\n", ok("--enc", "json", "version"));
    assertEquals("", ok("recover"));
    assertEquals("freespace\nping\npinqueue\n", ok("health", "metrics"));
    assertEquals(2, ok("health", "metrics", "freespace").lines().count());
    assertEquals("", ok("health", "alerts"));
    assertEquals(2, ok("ipfs", "gc").lines().count());
    assertTrue(ok("health", "graph").startsWith("digraph cluster {\n"));
    assertEquals(1, server.run("peers", "rm", "12D3KooWNobody").code());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "pin ls --limmit 3 | unknown option --limmit; did you mean --limit?",
        "pin ls --limit 0 | --limit must be at least 1",
        "pin lss | unknown command lss; did you mean ls?",
        "--json=x pni ls | unknown command pni; did you mean pin?",
        "peer rm | Missing required parameter: 'PEER'",
        "pin ls -o yaml | option '--output': 'yaml' is not one of text, table, wide, name, json"
      })
  void aTypoIsToldWithWhatWasMeant(String line, String told) {
    CommandRun run = server.run(line.split(" "));
    assertEquals(2, run.code());
    assertTrue(run.err().contains(told), run.err());
  }
}
