package dev.pinfold.systems;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/// Allocates ports for programs that need a fixed one. They are below the ephemeral range, so the
/// operating system cannot assign one to another socket before the program listens on it.
public final class Ports {

  private static final int FIRST = 10_000;
  private static final int END = 32_768;

  private static final Set<Integer> DRAWN = ConcurrentHashMap.newKeySet();

  private Ports() {}

  /// One that is free on the loopback address, and that this process was not given before.
  public static int free() throws IOException {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      if (DRAWN.add(port) && isFree(port)) {
        return port;
      }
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
