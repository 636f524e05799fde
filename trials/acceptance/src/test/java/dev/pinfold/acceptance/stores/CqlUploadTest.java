package dev.pinfold.acceptance.stores;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers on CQL are interchangeable behind a load balancer, but only one has an upload's bytes.
@Tag("daemons")
class CqlUploadTest {
  private static final String KEYSPACE = "uploads_" + ProcessHandle.current().pid();

  @TempDir Path directory;

  @Test
  void add_largeFile_isResumableOnlyOnRequest() throws Exception {
    Path log = directory.resolve("access.log");
    try (IpfsHost host = IpfsHost.start("cql-upload");
        ServerProcess server = start(host, log)) {
      host.join(server);

      add(server, host, 1);
      Await.until("the form is logged", () -> Files.readString(log).contains("/v1/uploads"));
      assertFalse(Files.readString(log).contains("PATCH"));

      add(server, host, 2, "--resume-timeout=1m");
      Await.until("the upload is logged", () -> Files.readString(log).contains("PATCH"));
    }
  }

  private ServerProcess start(IpfsHost host, Path log) throws Exception {
    List<String> options = new ArrayList<>(OnCql.where(KEYSPACE));
    options.add("--store=cql");
    options.add("--set=ipfs.add-api=" + host.daemon().api());
    options.add("--set=log.access=" + log);
    return ServerProcess.start(
        "cql-upload", directory.resolve("data"), options.toArray(String[]::new));
  }

  private void add(ServerProcess server, IpfsHost host, int seed, String... options)
      throws Exception {
    byte[] content = new byte[9 << 20];
    new Random(seed).nextBytes(content);
    String file = Files.write(directory.resolve("file" + seed), content).toString();
    List<String> words =
        new ArrayList<>(List.of("add", file, "--wait", "--admin=" + server.admin().base()));
    words.addAll(List.of(options));

    String output = PinfoldCommand.run(words.toArray(String[]::new)).orFail().output();

    String cid = host.daemon().run("add", "-Qn", "--cid-version=1", file).strip();
    assertEquals(cid, output.split("\\s", 2)[0]);
    assertTrue(host.holds(cid));
  }
}
