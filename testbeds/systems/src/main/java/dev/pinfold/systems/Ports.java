package dev.pinfold.systems;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/// Allocates ports for programs that need a fixed one. They are below the ephemeral range, so the
/// operating system cannot assign one to another socket before the program listens on it.
public final class Ports {

  private static final int FIRST = 10_000;
  private static final int END = 32_768;

  private static final Set<Integer> DRAWN = ConcurrentHashMap.newKeySet();

  /// A process reserves a port until it exits, by locking the byte at that position.
  private static final RandomAccessFile RESERVATIONS = openReservations();

  private Ports() {}

  /// Returns a port that is free on the loopback address, and that no running test JVM has
  /// received.
  public static int free() throws IOException {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      if (DRAWN.add(port)
          && RESERVATIONS.getChannel().tryLock(port, 1, false) != null
          && isFree(port)) {
        return port;
      }
    }
  }

  private static RandomAccessFile openReservations() {
    String name = "pinfold-ports-" + System.getProperty("user.name");
    try {
      return new RandomAccessFile(
          Path.of(System.getProperty("java.io.tmpdir"), name).toFile(), "rw");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isFree(int port) throws IOException {
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (BindException _) {
      return false;
    }
  }
}
