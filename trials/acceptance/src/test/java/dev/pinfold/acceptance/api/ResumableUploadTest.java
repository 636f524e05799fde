package dev.pinfold.acceptance.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.InterruptedUpload;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// tus-js-client and `pinfold add` upload to the public port of a server that is killed.
@Tag("daemons")
class ResumableUploadTest {

  @TempDir static Path directory;
  private static IpfsHost host;
  private static ServerProcess server;
  private static String token;
  private static Path tokenFile;

  @BeforeAll
  static void start() throws Exception {
    host = IpfsHost.start("resumable");
    server =
        ServerProcess.start(
            "resumable",
            directory.resolve("data"),
            "--set=ipfs.add-api=" + host.daemon().api(),
            "--set=log.access=" + directory.resolve("access.log"));
    host.join(server);
    token = server.newOwner("alice");
    tokenFile = Files.writeString(directory.resolve("token"), token);
  }

  @AfterAll
  static void stop() throws IOException {
    server.close();
    host.close();
  }

  @Test
  void tusJsClient_serverKilled_sendsOnlyTheRest() throws Exception {
    try (InterruptedUpload upload =
        new InterruptedUpload(directory.resolve("tus"), server.pinning())) {
      upload.startTusClient(token);
      upload.awaitStall(server);
      server.kill();
      server.restart();

      String cid = upload.resume().orFail().output().strip();

      upload.checkStored(host, cid);
      server.pinning(token).get("/v1/pins/" + cid).expect(200);
      Path log = directory.resolve("access.log");
      Await.until("the requests are logged", () -> Files.readString(log).contains("PATCH"));
      String path = upload.tusPath();
      assertFalse(
          (Files.readString(log) + server.log()).contains(path.substring(path.length() - 32)));
    }
  }

  private static ProcessBuilder add(InterruptedUpload upload, Path path) {
    return PinfoldCommand.of(
        List.of(
            "add",
            path.toString(),
            "--admin=" + upload.proxy().base(),
            "--token-file=" + tokenFile));
  }

  @Test
  void add_serverKilled_sendsOnlyTheRestOfTheDirectory() throws Exception {
    Path site = directory.resolve("site");
    try (InterruptedUpload upload = new InterruptedUpload(site, server.pinning())) {
      Files.writeString(site.resolve("a+b %20.txt"), "before");
      Files.writeString(site.resolve("z.txt"), "after");
      upload.start(add(upload, site));
      upload.awaitStall(server);
      server.kill();
      server.restart();

      String cid =
          upload.resume().orFail().output().lines().findFirst().orElseThrow().split(" ", 2)[0];

      assertEquals(
          host.daemon().run("add", "-rQn", "--cid-version=1", site.toString()).strip(), cid);
      upload.checkStored(host, cid + "/content.bin");
    }
  }

  /// Starts `pinfold add`, and kills it in the middle of the content.
  private static void addAndKill(InterruptedUpload upload) throws Exception {
    Path pid = Files.createTempFile(directory, "add", ".pid");
    ProcessBuilder command = add(upload, upload.file());
    command
        .command()
        .addAll(0, List.of("sh", "-c", "echo $$ >\"$0\"; exec \"$@\"", pid.toString()));
    upload.start(command);
    upload.awaitStall(server);
    ProcessHandle process =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    process.destroyForcibly();
    process.onExit().get();
    assertNotEquals(0, upload.resume().status());
  }

  @Test
  void add_repeatedAfterItWasKilled_sendsOnlyTheRest() throws Exception {
    try (InterruptedUpload upload =
        new InterruptedUpload(directory.resolve("killed"), server.pinning())) {
      addAndKill(upload);

      String output = Programs.run(add(upload, upload.file())).orFail().output();

      upload.checkStored(host, output.split(" ", 2)[0]);
      assertEquals(List.of(), InterruptedUpload.parts(server));
    }
  }

  @Test
  void uploadRm_uploadOfAKilledCommand_removesIt() throws Exception {
    String address = "--server=" + server.pinning().base();
    String credential = "--token-file=" + tokenFile;
    try (InterruptedUpload upload =
        new InterruptedUpload(directory.resolve("abandoned"), server.pinning())) {
      addAndKill(upload);
      String id =
          PinfoldCommand.run("upload", "ls", "-o", "name", address, credential)
              .orFail()
              .output()
              .strip();

      PinfoldCommand.run("upload", "rm", id, address, credential).orFail();

      assertEquals(List.of(), InterruptedUpload.parts(server));
    }
  }

  @Test
  void add_fileChangedMeanwhile_failsAndTerminatesTheUpload() throws Exception {
    Path site = directory.resolve("changing");
    try (InterruptedUpload upload = new InterruptedUpload(site, server.pinning())) {
      Path sent = Files.writeString(site.resolve("a.txt"), "old");
      upload.start(add(upload, site));
      upload.awaitStall(server);
      Files.writeString(sent, "new");

      Programs.Ended ended = upload.resume();

      assertNotEquals(0, ended.status());
      assertTrue(ended.errors().contains("changed during the upload"), ended::toString);
      assertEquals(List.of(), InterruptedUpload.parts(server));
    }
  }

  @Test
  void uploadUrl_printsAUrlThatAcceptsOneForm() throws Exception {
    Programs.Ended created =
        PinfoldCommand.run(
            "upload-url",
            "--bytes-max=1KiB",
            "--admin=" + server.pinning().base(),
            "--token-file=" + tokenFile);
    URI url = URI.create(created.orFail().output().strip());
    assertEquals(server.pinning().base().getAuthority(), url.getAuthority());
    Http page = IpfsHost.formTo(server.pinning()).with("Origin", "https://app.example");

    Http.Answer first = page.send("POST", url.getPath(), IpfsHost.form("signed")).expect(201);

    assertEquals("*", first.header("Access-Control-Allow-Origin"));
    assertTrue(host.holds(Cids.of("signed")));
    page.send("POST", url.getPath(), IpfsHost.form("again")).expect(410);
  }
}
