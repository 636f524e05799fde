package dev.pinfold.replication;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/// What is between members of one process: each is reached through a relay, which can hold back
/// what a member sends and is sent. Who calls is read from the first bytes, which name it.
final class Network implements AutoCloseable {

  private static final Pattern CALLER = Pattern.compile("pinfold/(m\\d)|(m\\d)\\.\\p{XDigit}{8}");

  private static final Duration SLOW = Duration.ofMillis(100);

  private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
  private final Set<String> cut = ConcurrentHashMap.newKeySet();
  private final Set<String> slow = ConcurrentHashMap.newKeySet();
  private final AtomicInteger connections = new AtomicInteger();
  private volatile Duration delay = Duration.ZERO;

  /// Begins to relay to a member, and returns where.
  String relay(String member, InetSocketAddress to) throws IOException {
    ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    run(
        server,
        () -> {
          while (true) {
            Socket caller = server.accept();
            connections.incrementAndGet();
            run(caller, () -> connect(caller, member, to));
          }
        });
    return "127.0.0.1:" + server.getLocalPort();
  }

  /// Returns the number of connections that the relays have accepted.
  int connections() {
    return connections.get();
  }

  /// Limits each connection of a member to 64 KiB per 100 ms, with that latency.
  void slow(String member) {
    slow.add(member);
  }

  private void connect(Socket caller, String member, InetSocketAddress to) throws Exception {
    try (Socket called = new Socket(to.getAddress(), to.getPort())) {
      Set<String> ends = new CopyOnWriteArraySet<>(List.of(member));
      run(caller, () -> pass(called, caller, ends));
      pass(caller, called, ends);
    }
  }

  private void pass(Socket from, Socket to, Set<String> ends) throws Exception {
    to.setTcpNoDelay(true);
    byte[] bytes = new byte[64 << 10];
    for (int length; (length = from.getInputStream().read(bytes)) >= 0; ) {
      if (ends.size() == 1) {
        CALLER
            .matcher(new String(bytes, 0, length, StandardCharsets.ISO_8859_1))
            .results()
            .findFirst()
            .ifPresent(name -> ends.add(name.group(name.group(1) == null ? 2 : 1)));
      }
      LockSupport.parkNanos(delay.toNanos());
      if (!Collections.disjoint(ends, slow)) {
        LockSupport.parkNanos(SLOW.toNanos());
      }
      while (!Collections.disjoint(ends, cut)) {
        Thread.sleep(10);
      }
      to.getOutputStream().write(bytes, 0, length);
    }
  }

  private void run(Closeable socket, org.junit.jupiter.api.function.Executable body) {
    open.add(socket);
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try (socket) {
                body.execute();
              } catch (IOException _) {
                // One end has closed, which the other one learns so.
              } catch (Throwable e) {
                throw new AssertionError(e);
              } finally {
                open.remove(socket);
              }
            });
  }

  void cut(String member) {
    cut.add(member);
  }

  void heal() {
    cut.clear();
  }

  void delay(Duration each) {
    delay = each;
  }

  @Override
  public void close() throws IOException {
    heal();
    for (Closeable socket : open) {
      socket.close();
    }
  }
}
