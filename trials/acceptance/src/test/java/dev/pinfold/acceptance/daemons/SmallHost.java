package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinfold.acceptance.fixtures.AgentProcess;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.SystemProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/// A storage host whose Kubo repository is on a small ext4 file system in an image file.
final class SmallHost {
  /// The pins that were made on the daemon by hand.
  final Set<String> manualPins = new HashSet<>();

  final String name;
  final IpfsHost ipfs;
  private final Path image;
  private final Path disk;

  SmallHost(String name, Path directory) throws Exception {
    assumeTrue(SystemProcess.IS_ROOT, "only root can mount a small disk");
    this.name = name;
    this.image = directory.resolve(name + ".img");
    this.disk = Files.createDirectory(directory.resolve(name));
    run("mkfs.ext4", "-q", "-b", "1024", "-N", "2048", "-m", "0", image, "16M");
    mount();
    this.ipfs = IpfsHost.startIn(name, Files.createDirectory(disk.resolve("repo")));
    run("sync", "-f", disk);
  }

  /// The long commit interval keeps unsynced writes out of the image.
  private void mount() throws Exception {
    run("mount", "-o", "loop,commit=300", image, disk);
  }

  private static void run(Object... command) throws IOException, InterruptedException {
    ProcessBuilder program = new ProcessBuilder();
    for (Object word : command) {
      program.command().add(word.toString());
    }
    Programs.run(program).orFail();
  }

  void join(ServerProcess server) throws Exception {
    ipfs.join(server, AgentProcess.FAST_REPAIR);
  }

  Kubo daemon() {
    return ipfs.daemon();
  }

  Http.Answer rpc(String call) throws Exception {
    return Http.at(daemon().api()).post("/api/v0/" + call);
  }

  boolean hasBlock(String cid) throws Exception {
    return rpc("block/stat?offline=true&arg=" + cid).status() == 200;
  }

  /// Adds and pins a file in one call, so that no collection can remove it, and syncs it.
  String pinByHand(String content) throws Exception {
    String cid =
        IpfsHost.formTo(Http.at(daemon().api()))
            .send("POST", "/api/v0/add?cid-version=1", IpfsHost.form(content))
            .expect(200)
            .json()
            .path("Hash")
            .asText();
    run("sync", "-f", disk);
    manualPins.add(cid);
    return cid;
  }

  /// Adds unpinned data until the disk is 85% full, and returns its CID.
  String addGarbage(String label) throws Exception {
    File files = disk.toFile();
    long bytes = files.getUsableSpace() - files.getTotalSpace() * 15 / 100;
    return ipfs.add(MixedFleet.text(label, (int) Math.max(1_000, bytes)).getBytes(UTF_8));
  }

  void kill() throws Exception {
    daemon().kill();
    ipfs.agent().kill();
  }

  void start() throws Exception {
    daemon().restart();
    ipfs.agent().restart();
  }

  /// Kills the processes, and keeps only what the file system has written to its device.
  void losePower() throws Exception {
    kill();
    Path written = image.resolveSibling(name + ".written");
    Files.copy(image, written);
    replaceImage(written);
  }

  /// Copies the disk while the daemon is stopped.
  Path snapshot() throws Exception {
    daemon().kill();
    run("umount", disk);
    Path copy = Files.copy(image, image.resolveSibling(name + ".snapshot"));
    mount();
    daemon().restart();
    return copy;
  }

  /// Moves an image into place. The daemon must be stopped.
  void replaceImage(Path other) throws Exception {
    run("umount", disk);
    run("mv", other, image);
    mount();
  }

  /// Makes the running daemon's block directory read-only, or writable again.
  void setReadOnly(boolean readOnly) throws Exception {
    Path blocks = daemon().repository().resolve("blocks");
    if (readOnly) {
      run("mount", "-o", "bind,ro", blocks, blocks);
    } else {
      run("umount", "--lazy", blocks);
    }
  }

  /// Deletes the pin database of the stopped daemon.
  void deletePins() throws Exception {
    run("rm", "-r", daemon().repository().resolve("datastore"));
    manualPins.clear();
  }

  void close() throws Exception {
    ipfs.close();
    run("umount", "--recursive", "--lazy", disk);
  }
}
