package dev.pinfold.bench.served.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/// Stores new blocks in a daemon without pinning them.
public final class LocalContent {

  private final Kubo kubo;
  private final Path files;
  private int blocks;

  /// Uses `files` as a scratch directory.
  public LocalContent(Kubo kubo, Path files) {
    this.kubo = kubo;
    this.files = files;
  }

  /// Returns the CIDs of `count` new blocks.
  public List<String> add(int count) throws IOException {
    return add(count, () -> ("block " + blocks++).getBytes(UTF_8));
  }

  /// Returns the CIDs of `count` files with the supplied contents.
  public List<String> add(int count, Supplier<byte[]> contents) throws IOException {
    Files.createDirectories(files);
    for (int i = 0; i < count; i++) {
      Files.write(files.resolve("file-" + i), contents.get());
    }
    String added = kubo.run("add", "-q", "-r", "--pin=false", "--cid-version=1", files.toString());
    Disk.deleteTree(files);
    return added.lines().limit(count).toList();
  }
}
