package dev.pinfold.acceptance.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.agent.InstantPeer;
import dev.pinfold.agent.protocol.HttpCoordinator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An IPFS daemon that takes uploads for the server, and is no peer of it.
@Tag("daemons")
class UploadTest {

  private static final String PEER = "12D3KooWCpQRw86Rq4wEhTTuZcUJjPwBZbBL9aQkr9v113uu6SHC";

  @TempDir Path directory;

  @Test
  void whatIsUploadedIsPinnedThereUntilAPeerHasIt() throws Exception {
    try (IpfsHost host = IpfsHost.start("uploads");
        ServerProcess server =
            ServerProcess.start(
                "uploads",
                directory.resolve("data"),
                "--set",
                "ipfs.add-api=" + host.daemon().api())) {
      List<JsonNode> added =
          IpfsHost.formTo(server.cluster())
              .send("POST", "/add?cid-version=1", form("one", "two", "three"))
              .expect(200)
              .lines();
      Set<String> cids =
          added.stream().map(line -> line.path("cid").asText()).collect(Collectors.toSet());
      assertEquals(Set.of(Cids.of("one"), Cids.of("two"), Cids.of("three")), cids);
      for (String cid : cids) {
        server.cluster().get("/allocations/" + cid).expect(200);
      }
      server.cluster().post("/ipfs/gc").expect(200);
      assertTrue(host.held().containsAll(cids));

      server.kill();
      server.restart();
      assertTrue(host.held().containsAll(cids));
      try (HttpCoordinator coordinator =
              new HttpCoordinator(server.admin().base(), null, Duration.ofMinutes(1));
          InstantPeer _ =
              InstantPeer.start(
                  PEER, "peer", coordinator, InstantPeer.Behaviour.PROMPT, new SecureRandom())) {
        Await.until(
            "the daemon has let it go",
            host::held,
            held -> held.stream().noneMatch(cids::contains));
      }
      assertNamesAndSettingsAreKept(host, server);
    }
  }

  /// A browser's form and `pinfold add` yield the CID of `ipfs add`, and leave the request
  /// unchanged.
  private void assertNamesAndSettingsAreKept(IpfsHost host, ServerProcess server) throws Exception {
    String name = "C++ a%20b.txt";
    String file = Files.writeString(directory.resolve(name), "notes").toString();
    String cid = host.daemon().run("add", "-Q", "-n", "-w", "--cid-version=1", file).strip();
    String path = "/v1/owners/cluster/pins/" + cid;
    server.admin().send("PUT", path, "{\"name\":\"report\",\"tags\":[\"public\"]}");

    String form = IpfsHost.form("notes").replace("filename=\"file", "filename=\"" + name);
    assertEquals(
        cid,
        IpfsHost.formTo(server.admin())
            .send("POST", "/v1/uploads?wrap=true", form)
            .expect(201)
            .json()
            .at("/roots/0/cid")
            .asText());
    Programs.Ended added =
        PinfoldCommand.run("add", "--wrap", file, "--admin", server.admin().base().toString());
    assertTrue(added.output().startsWith(cid), added::toString);
    JsonNode request = server.admin().get(path).expect(200).json();
    assertEquals("report", request.path("name").asText());
    assertEquals("public", request.at("/tags/0").asText());
    assertStandardInputExpires(host, server);
  }

  private void assertStandardInputExpires(IpfsHost host, ServerProcess server) throws Exception {
    // The input must not be decompressed or decoded.
    Path piped = Files.write(directory.resolve("piped"), new byte[] {0x1f, (byte) 0x8b, -1, -2, 0});
    String cid = host.daemon().run("add", "-Q", "-n", "--cid-version=1", piped.toString()).strip();
    Instant start = Instant.now();
    Programs.run(
            PinfoldCommand.of(
                    List.of(
                        "add",
                        "--expire-in",
                        "72h",
                        "-",
                        "--admin",
                        server.admin().base().toString()))
                .redirectInput(piped.toFile()))
        .orFail();
    JsonNode request = server.admin().get("/v1/owners/cluster/pins/" + cid).expect(200).json();
    assertEquals("stdin", request.path("name").asText());
    assertEquals(
        72, Duration.between(start, Instant.parse(request.path("expire_at").asText())).toHours());
  }

  /// Several files, as a form sends them.
  private static String form(String... contents) {
    StringBuilder form = new StringBuilder();
    String end = "";
    for (String content : contents) {
      String one = IpfsHost.form(content).replace("\"file\"\r", "\"" + content + ".txt\"\r");
      int rest = one.lastIndexOf("--", one.length() - 5);
      form.append(one, 0, rest);
      end = one.substring(rest);
    }
    return form + end;
  }
}
