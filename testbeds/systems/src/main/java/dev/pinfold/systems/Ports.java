package dev.pinfold.systems;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Reserves TCP ports until this JVM exits, so that a program can stop and restart on its port.
///
/// The ports are below the ephemeral range, so the operating system assigns them to no other
/// socket. A JVM claims a block of ports by binding a UDP socket to the first one, which keeps
/// concurrent test JVMs apart.
public final class Ports {
  private static final int FIRST = 10_000;
  private static final int BLOCK = 100;
  private static final int BLOCKS = (32_768 - FIRST) / BLOCK;
  private static final Ports OF_THIS_JVM = new Ports();

  private final List<DatagramSocket> claims = new ArrayList<>();

  /// The number of unused ports at the end of the last claimed block.
  private int unused;

  private Ports() {}

  /// Reserves a port that is free on the loopback address.
  public static int free() {
    return range(1);
  }

  /// Reserves up to 100 consecutive free ports, and returns the first one.
  public static int range(int count) {
    if (count < 1 || count > BLOCK) {
      throw new IllegalArgumentException("cannot reserve " + count + " consecutive ports");
    }
    return OF_THIS_JVM.reserve(count);
  }

  private synchronized int reserve(int count) {
    while (true) {
      if (unused < count) {
        claims.add(claimBlock());
        unused = BLOCK;
      }
      int first = claims.getLast().getLocalPort() + BLOCK - unused;
      unused -= count;
      if (IntStream.range(first, first + count).allMatch(Ports::isFree)) {
        return first;
      }
    }
  }

  private static DatagramSocket claimBlock() {
    // Processes of a killed test may still call its ports, so avoid reusing the same blocks.
    int start = ThreadLocalRandom.current().nextInt(BLOCKS);
    for (int i = 0; i < BLOCKS; i++) {
      try {
        return new DatagramSocket(
            FIRST + (start + i) % BLOCKS * BLOCK, InetAddress.getLoopbackAddress());
      } catch (BindException _) {
        // The block is already claimed.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    throw new IllegalStateException("all test ports are reserved");
  }

  private static boolean isFree(int port) {
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (BindException _) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
