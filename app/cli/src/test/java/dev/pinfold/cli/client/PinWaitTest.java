package dev.pinfold.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that `--wait` ends when the pin can no longer reach the awaited status.
@Timeout(120)
class PinWaitTest {
  private static final String CID = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
  private static final String OTHER_CID =
      "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku";

  @TempDir Path data;

  private static void put(RunningServer server, String path, String body)
      throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> response =
          http.send(
              HttpRequest.newBuilder(server.server().adminUri().resolve(path))
                  .header("Content-Type", "application/json")
                  .PUT(HttpRequest.BodyPublishers.ofString(body))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertEquals(2, response.statusCode() / 100, response.body());
    }
  }

  private static void assertFails(String note, CommandRun run) {
    assertEquals(ExitCode.FAILED.number(), run.code(), run.err());
    assertTrue(run.err().contains(note), run.err());
  }

  @Test
  void add_requestExpiresBeforeAllPeersHavePinned_fails() throws Exception {
    try (RunningServer server = RunningServer.start(data, Map.of("heartbeat", "1m"), 1)) {
      // This peer never fetches its work.
      put(
          server,
          "/v1/peers/idle",
          "{\"session\":\"s\",\"confirmation\":{},\"ipfs\":{\"up\":true,\"peer_id\":\"i\"}}");
      assertFails(
          "will not be pinned",
          server.run("pin", "add", "--wait", "--replication=-1", "--expire-in", "2s", CID));
    }
  }

  @Test
  void add_requestExpiresWithoutPeers_fails() {
    try (RunningServer server = RunningServer.start(data, Map.of(), 0)) {
      assertFails(
          "will not be pinned",
          server.run("pin", "add", "--wait", "--replication=-1", "--expire-in", "2s", CID));
    }
  }

  @Test
  void add_peerIsDown_namesTheCauseAndTheTimeout() throws Exception {
    try (RunningServer server = RunningServer.start(data, Map.of("heartbeat", "1m"), 0)) {
      put(
          server,
          "/v1/peers/down",
          "{\"session\":\"s\",\"confirmation\":{},\"ipfs\":{\"up\":true,\"peer_id\":\"i\"}}");
      assertEquals(0, server.run("pin", "add", "--replication=-1", CID).code());
      put(
          server,
          "/v1/peers/down",
          "{\"session\":\"s\",\"confirmation\":{},\"ipfs\":{\"up\":false}}");
      CommandRun run = server.run("pin", "add", "--wait", "--wt=3s", "--replication=-1", CID);
      assertFails("waits for an unavailable peer", run);
      assertFails("the wait timed out", run);
    }
  }

  @Test
  void addAndUpdate_allPeersAreCordoned_waitForAPeer() throws Exception {
    try (RunningServer server = RunningServer.start(data, Map.of("heartbeat", "1m"), 0)) {
      put(
          server,
          "/v1/peers/idle",
          "{\"session\":\"s\",\"confirmation\":{},\"ipfs\":{\"up\":true,\"peer_id\":\"i\"}}");
      assertEquals(0, server.run("peer", "cordon", "idle").code());
      for (CommandRun run :
          List.of(
              server.run("pin", "add", "--wait", "--wt=1s", "--replication=-1", CID),
              server.run("pin", "update", "--wait", "--wt=1s", CID, OTHER_CID))) {
        assertFails("is not allocated to any peer", run);
        assertFails("the wait timed out", run);
      }
      assertEquals(0, server.run("pin", "rm", "--wait", CID).code());
    }
  }

  @Test
  void add_serverStops_reportsThatTheRequestWasAccepted() throws Exception {
    FutureTask<CommandRun> waiting;
    try (RunningServer server = RunningServer.start(data, Map.of(), 0)) {
      String host = server.server().clusterUri().toString();
      waiting =
          new FutureTask<>(
              () -> CommandRun.of("--host", host, "pin", "add", "--wait", "--replication=-1", CID));
      Thread.startVirtualThread(waiting);
      Poll.growing(20, 200, Duration.ofMinutes(1))
          .until("the pin exists", () -> server.run("pin", "ls", CID).code() == 0);
    }
    assertFails("has accepted the change of " + CID, waiting.get());
  }

  @Test
  void remove_withoutPeers_succeeds() {
    try (RunningServer server = RunningServer.start(data, Map.of(), 0)) {
      assertEquals(0, server.run("pin", "add", "--replication=-1", CID).code());
      assertEquals(0, server.run("pin", "rm", "--wait", CID).code());
    }
  }

  @Test
  void remove_anotherOwnerKeepsTheContent_fails() throws Exception {
    try (RunningServer server = RunningServer.start(data, Map.of(), 2)) {
      assertEquals(0, server.run("pin", "add", "--wait", CID).code());
      assertEquals(0, server.run("pin", "rm", "--wait", CID).code());

      assertEquals(0, server.run("owner", "create", "alice").code());
      put(server, "/v1/owners/alice/pins/" + CID, "{}");
      assertEquals(0, server.run("pin", "add", "--wait", CID).code());
      assertFails("stays pinned", server.run("pin", "rm", "--wait", CID));
    }
  }
}
