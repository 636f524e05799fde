package dev.pinfold.acceptance.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.InterruptedUpload;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("members")
class UploadFailoverTest {

  @TempDir Path directory;

  private final String members =
      "a=127.0.0.1:%s,b=127.0.0.1:%s,c=127.0.0.1:%s"
          .formatted(Ports.free(), Ports.free(), Ports.free());

  private ServerProcess start(String name, IpfsHost host) throws Exception {
    return ServerProcess.start(
        "upload-failover-" + name,
        directory.resolve(name),
        "--store=replicated",
        "--cluster=" + members,
        "--member=" + name,
        "--set=replicated.election-timeout=2s",
        "--set=ipfs.add-api=" + host.daemon().api());
  }

  private static JsonNode status(ServerProcess member) throws Exception {
    return member.admin().get("/v1/cluster").json();
  }

  /// Waits until the members have a leader and no alert, and returns that leader.
  private static ServerProcess awaitWhole(List<ServerProcess> all) throws Exception {
    for (ServerProcess member : all) {
      Await.until(
          "the member is in a whole cluster",
          () -> status(member),
          status -> status.has("leader") && status.path("alerts").isEmpty());
    }
    return all.get(status(all.getFirst()).path("leader").asText().charAt(0) - 'a');
  }

  @Test
  void tusJsClient_throughAFollowerWhoseLeaderIsKilled_sendsOnlyTheRest() throws Exception {
    try (IpfsHost host = IpfsHost.start("upload-failover");
        ServerProcess a = start("a", host);
        ServerProcess b = start("b", host);
        ServerProcess c = start("c", host)) {
      List<ServerProcess> all = List.of(a, b, c);
      ServerProcess leader = awaitWhole(all);
      ServerProcess follower = all.get((all.indexOf(leader) + 1) % 3);
      host.join(follower);
      try (InterruptedUpload upload =
          new InterruptedUpload(directory.resolve("files"), follower.pinning())) {
        upload.startTusClient(follower.newOwner("alice"));
        upload.awaitStall(leader);

        leader.kill();
        Http.Answer waiting =
            Await.until(
                "the new leader waits for the bytes",
                () -> follower.pinning().get(upload.tusPath()).expect(503),
                answer -> answer.body().contains("upload_pending"));
        assertEquals("2", waiting.header("Retry-After"));
        leader.restart();
        awaitWhole(all);

        upload.checkStored(host, upload.resume().orFail().output().strip());
      }
      // A member keeps a file that was written recently.
      for (Path part : InterruptedUpload.parts(leader)) {
        Files.setLastModifiedTime(part, FileTime.fromMillis(0));
      }
      Await.until(
          "no member has a file",
          () -> all.stream().allMatch(member -> InterruptedUpload.parts(member).isEmpty()));
    }
  }
}
