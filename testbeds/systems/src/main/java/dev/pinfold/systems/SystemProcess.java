package dev.pinfold.systems;

import dev.pinfold.base.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An external system with a port and a data directory. Tests can kill it, freeze it, or fill its
/// disk.
public final class SystemProcess implements Closeable {
  private static final Duration STARTING = Duration.ofMinutes(5);

  /// Whether this process may mount, and must not run what refuses to be root.
  public static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final Path home = Files.createTempDirectory("pinfold-system");
  private final Thread hook = new Thread(this::kill);
  private final int port = Ports.free();
  private final boolean inMemory;
  private List<String> command = List.of();
  private String ready = "";
  private @Nullable Process process;

  /// @param fillable whether its data is to lie on a file system of its own, as root may have it
  SystemProcess(boolean fillable) throws IOException {
    this.inMemory = fillable && IS_ROOT;
    Files.createDirectory(data());
    if (inMemory) {
      Installed.run(List.of("mount", "-t", "tmpfs", "-o", "size=3g", "tmpfs", data().toString()));
    }
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /// A directory alone, for a sink without a process.
  public static SystemProcess disk(boolean fillable) throws IOException {
    return new SystemProcess(fillable);
  }

  public Path home() {
    return home;
  }

  public Path data() {
    return home.resolve("data");
  }

  public int port() {
    return port;
  }

  public URI url(String scheme, String path) {
    return URI.create(scheme + "://127.0.0.1:" + port + path);
  }

  /// Starts it for the first time.
  ///
  /// @param words that it prints when it serves
  SystemProcess run(String words, List<String> started) throws IOException {
    this.ready = words;
    this.command = started;
    try {
      start();
    } catch (IOException e) {
      close();
      throw e;
    }
    return this;
  }

  /// Starts it with the data that it had.
  public void start() throws IOException {
    if (command.isEmpty()) {
      return;
    }
    Path log = home.resolve("log");
    Process started =
        new ProcessBuilder(command)
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    process = started;
    long end = System.nanoTime() + STARTING.toNanos();
    while (!Files.readString(log, StandardCharsets.ISO_8859_1).contains(ready)) {
      if (!started.isAlive() || System.nanoTime() > end) {
        throw new IOException(
            command + " does not start: " + Files.readString(log, StandardCharsets.ISO_8859_1));
      }
      LockSupport.parkNanos(50_000_000);
    }
  }

  private List<ProcessHandle> processes() {
    return process == null || !process.isAlive()
        ? List.of()
        : Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
  }

  /// As `kill -9`.
  public void kill() {
    List<ProcessHandle> all = processes();
    all.forEach(ProcessHandle::destroyForcibly);
    if (process != null) {
      process.onExit().join();
    }
  }

  /// Stops it in its tracks, or lets it go on.
  public void freeze(boolean frozen) throws IOException {
    for (ProcessHandle each : processes()) {
      // A child may have ended meanwhile.
      new ProcessBuilder("sh", "-c", (frozen ? "kill -STOP " : "kill -CONT ") + each.pid())
          .start()
          .onExit()
          .join();
    }
  }

  /// Takes all room from its file system, or gives it back; nothing unless it has one.
  public void fill(boolean full) throws IOException {
    for (int tries = 1; inMemory; tries++) {
      long used = data().toFile().getTotalSpace() - data().toFile().getFreeSpace();
      try {
        Installed.run(
            List.of(
                "mount",
                "-o",
                "remount,size=" + (full ? String.valueOf(used + 1) : "3g"),
                data().toString()));
        return;
      } catch (IOException e) {
        // It has written more meanwhile.
        if (tries == 100) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    kill();
    Runtime.getRuntime().removeShutdownHook(hook);
    if (inMemory) {
      Installed.run(List.of("umount", "--lazy", data().toString()));
    }
    Disk.deleteTree(home);
  }
}
