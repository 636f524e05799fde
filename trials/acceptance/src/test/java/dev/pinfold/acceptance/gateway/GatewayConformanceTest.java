package dev.pinfold.acceptance.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.LoopbackNamespace;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the IPFS project's gateway conformance suite against the open mode.
@Tag("daemons")
class GatewayConformanceTest {

  private static final String PROGRAM = "gateway-conformance.test";
  private static final String HOME = "GATEWAY_CONFORMANCE_HOME";

  /// The gateway resolves no names, and is no forward proxy.
  private static final String SPECS =
      "-specs=-trustless-ipns-gateway,-path-ipns-gateway,-subdomain-ipns-gateway,-dnslink-gateway,"
          + "-proxy-gateway";

  private static final Pattern RESULT = Pattern.compile("--- (PASS|FAIL|SKIP): (\\S+)");

  @Test
  void openModePassesEveryTest(@TempDir Path directory) throws Exception {
    assumeTrue(
        System.getenv(HOME) != null
            && Programs.run(new ProcessBuilder("sh", "-c", "command -v " + PROGRAM)).status() == 0,
        "This test needs " + PROGRAM + " 0.13.2 on the PATH, and its sources in " + HOME);
    // Kubo cannot be installed inside the namespace.
    Kubo.program();
    LoopbackNamespace.run(Conformance.class, directory);
  }

  static final class Conformance {

    private Conformance() {}

    public static void main(String[] arguments) throws Exception {
      String listen = "127.0.0.1:" + Ports.free();
      try (Kubo kubo = Kubo.startWithGateway();
          ServerProcess _ =
              ServerProcess.start(
                  "gateway-conformance",
                  Path.of(arguments[0], "data"),
                  "--ipfs=" + kubo.api(),
                  "--set=gateway.listen=" + listen,
                  "--set=gateway.mode=open",
                  "--set=gateway.domains=[example.com]")) {
        importFixtures(kubo);
        String block = kubo.run("add", "-Q", "--pin=false", System.getenv(HOME) + "/go.mod");
        Http gateway = Http.at(URI.create("http://" + listen));
        Await.until(
            "the gateway has a holder", () -> gateway.get("/ipfs/" + block).status() == 200);

        ProcessBuilder suite = new ProcessBuilder(PROGRAM, "-test.v", SPECS);
        suite.environment().put("GATEWAY_URL", gateway.base().toString());
        suite.environment().put("SUBDOMAIN_GATEWAY_URL", "http://example.com");
        Programs.Ended ended = Programs.run(suite);

        Path log = Folders.target("servers").resolve("gateway-conformance.txt");
        Files.writeString(log, ended.output());
        assertEquals(List.of(), leaves(ended.output(), "FAIL"), "see " + log);
        assertEquals(0, ended.status(), ended.errors());
        assertEquals(747, leaves(ended.output(), "PASS").size());
      }
    }

    /// The fixtures stay unpinned, because one of them is incomplete on purpose.
    private static void importFixtures(Kubo kubo) throws IOException {
      try (Stream<Path> files = Files.walk(Path.of(System.getenv(HOME), "fixtures"))) {
        for (Path car : files.filter(file -> file.toString().endsWith(".car")).toList()) {
          kubo.run("dag", "import", "--pin-roots=false", car.toString());
        }
      }
    }

    /// Returns the tests with a result that have no subtests.
    private static List<String> leaves(String output, String result) {
      List<MatchResult> all = RESULT.matcher(output).results().toList();
      return all.stream()
          .filter(test -> test.group(1).equals(result))
          .map(test -> test.group(2))
          .filter(name -> all.stream().noneMatch(other -> other.group(2).startsWith(name + "/")))
          .toList();
    }
  }
}
