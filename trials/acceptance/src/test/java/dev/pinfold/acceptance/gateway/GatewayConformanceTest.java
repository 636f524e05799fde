package dev.pinfold.acceptance.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.LoopbackNamespace;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.content.car.CarReader;
import dev.pinfold.model.Cid;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the IPFS project's gateway conformance suite against both modes.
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
  void suite_bothModes_passesTheDocumentedTests(@TempDir Path directory) throws Exception {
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
      try (Kubo kubo = Kubo.startWithGateway()) {
        List<String> roots = importFixtures(kubo);
        String open = run(kubo, "open", List.of(), Path.of(arguments[0]));
        assertEquals(List.of(), leaves(open, "FAIL"));
        assertEquals(747, leaves(open, "PASS").size());

        String pinned = run(kubo, "pinned", roots, Path.of(arguments[0]));
        assertEquals(
            List.of(554, 193),
            List.of(leaves(pinned, "PASS").size(), leaves(pinned, "FAIL").size()));
      }
    }

    /// Pins some roots, and returns the suite's output, which is also kept in `target/servers`.
    private static String run(Kubo kubo, String mode, List<String> roots, Path directory)
        throws Exception {
      String listen = "127.0.0.1:" + Ports.free();
      String name = "gateway-conformance-" + mode;
      try (ServerProcess server =
          ServerProcess.start(
              name,
              directory.resolve(mode),
              "--ipfs=" + kubo.api(),
              "--set=gateway.listen=" + listen,
              "--set=gateway.mode=" + mode,
              "--set=gateway.domains=[example.com]")) {
        Await.until(
            "the gateway has a holder",
            () -> server.admin().get("/v1/peer-gateways").body().contains("\"ready\""));
        for (String root : roots) {
          server.cluster().post("/pins/" + root).expect(200);
        }
        ProcessBuilder suite = new ProcessBuilder(PROGRAM, "-test.v", SPECS);
        suite.environment().put("GATEWAY_URL", "http://" + listen);
        suite.environment().put("SUBDOMAIN_GATEWAY_URL", "http://example.com");
        Programs.Ended ended = Programs.run(suite);
        Files.writeString(Folders.target("servers").resolve(name + ".txt"), ended.output());
        assertEquals(leaves(ended.output(), "FAIL").isEmpty(), ended.status() == 0, ended.errors());
        return ended.output();
      }
    }

    /// Returns the roots. The daemon does not pin them, because one is incomplete on purpose.
    private static List<String> importFixtures(Kubo kubo) throws IOException {
      List<String> roots = new ArrayList<>();
      try (Stream<Path> files = Files.walk(Path.of(System.getenv(HOME), "fixtures"))) {
        for (Path car : files.filter(file -> file.toString().endsWith(".car")).toList()) {
          kubo.run("dag", "import", "--pin-roots=false", car.toString());
          try (InputStream in = new BufferedInputStream(Files.newInputStream(car))) {
            CarReader.copy(
                in,
                OutputStream.nullOutputStream(),
                new CarReader.Listener() {
                  @Override
                  public void root(Cid cid) {
                    roots.add(cid.toString());
                  }

                  @Override
                  public void block(Cid cid, long bytes) {}
                });
          }
        }
      }
      return roots;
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
