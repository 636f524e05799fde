package dev.pinfold.acceptance.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Processes whose host names resolve late. A hosts file replaces DNS.
@Tag("members")
class LateDnsTest {
  @TempDir Path directory;
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void killAll() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  private void resolve(String names) throws IOException {
    Files.move(
        Files.writeString(directory.resolve("next"), "127.0.0.1 localhost " + names + "\n"),
        directory.resolve("hosts"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  private Process start(String... arguments) throws IOException {
    ProcessBuilder command = PinfoldCommand.of(List.of(arguments));
    command
        .command()
        .addAll(
            1,
            List.of(
                "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                "-Djava.security.properties="
                    + Files.writeString(
                        directory.resolve(arguments[0] + ".security"),
                        "networkaddress.cache.negative.ttl=0")));
    processes.add(
        command
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(arguments[0]).toFile())
            .start());
    return processes.getLast();
  }

  private void awaitLog(String command, String text) throws Exception {
    Await.until(
        text, () -> Files.readString(directory.resolve(command)), log -> log.contains(text));
  }

  @Test
  void memberAndAgent_namesResolveLate_waitAndConnect() throws Exception {
    resolve("");
    int admin = Ports.free();
    start(
        "serve",
        "--data=" + directory.resolve("data"),
        "--store=replicated",
        "--cluster=m=member.test:" + Ports.free(),
        "--admin-listen=api.test:" + admin,
        "--set=replicated.plaintext=true",
        "--set=open-to-network=true",
        "--set=admin.plaintext=true",
        "--set=host-names=api.test",
        "--set=cluster.enabled=false",
        "--set=pinning.enabled=false");
    start(
        "agent",
        "--server=http://api.test:" + admin,
        "--peer=late-peer",
        "--ipfs=/unix" + directory.resolve("absent.sock"));
    awaitLog("serve", "do not resolve: member.test");
    awaitLog("agent", "unknown host api.test");
    resolve("member.test");
    awaitLog("serve", "waiting for DNS: the host name api.test does not resolve");
    resolve("member.test api.test");
    awaitLog("serve", "Member m is listening");
    Http api = Http.at(URI.create("http://127.0.0.1:" + admin));
    Await.until("the peer", () -> api.get("/v1/peers").body().contains("late-peer"));
  }

  @Test
  void shardNode_stoppedWhileWaiting_exitsCleanly() throws Exception {
    resolve("");
    Process node =
        start(
            "serve",
            "--data=" + directory.resolve("data"),
            "--set=shards.nodes=n=node.test:" + Ports.free(),
            "--set=shards.name=n",
            "--set=shards.plaintext=true");
    awaitLog("serve", "waiting for DNS: the host name node.test does not resolve");
    node.destroy();
    assertEquals(0, node.waitFor());
  }
}
