package dev.pinfold.acceptance.kills;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// A client that takes what it can get by the rules of HTTP: connections, places, memory,
/// processors.
final class Greed implements AutoCloseable {

  private static final int PAGES = 16;
  private static final int SLOW_PAGES = 16;
  private static final int STREAMS = 8;
  private static final int HALF_BODIES = 600;
  private static final int SILENT = 300;

  private static final String LARGE_PAGE = "GET /pins?limit=1000&status=queued,pinning,pinned";

  private final URI api;
  private final String token;
  private final List<Thread> threads = new ArrayList<>();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> answers = new ConcurrentSkipListMap<>();
  private volatile boolean stopped;

  /// Begins at once.
  ///
  /// @param lines of a bulk request that asks for all of the client's pins
  Greed(URI api, String token, String lines) {
    this.api = api;
    this.token = token;
    repeat(PAGES, "pages", () -> read(send(head(LARGE_PAGE) + "\r\n"), 1 << 16, 0));
    repeat(SLOW_PAGES, "slow pages", () -> read(send(head(LARGE_PAGE) + "\r\n"), 1 << 10, 50));
    String statuses =
        head("POST /bulk/statuses") + "Content-Length: " + lines.length() + "\r\n\r\n" + lines;
    repeat(STREAMS, "streams", () -> read(send(statuses), 1 << 16, 0));
    String half = head("POST /pins") + "Content-Length: 100\r\n\r\n{";
    repeat(HALF_BODIES, "half bodies", () -> read(send(half), 1 << 10, 0));
    repeat(SILENT, "silent", () -> read(send(""), 1 << 10, 0));
  }

  @FunctionalInterface
  private interface Step {

    /// @return the status, or what else became of it
    String run() throws IOException, InterruptedException;
  }

  private void repeat(int times, String what, Step step) {
    for (int i = 0; i < times; i++) {
      threads.add(
          Thread.ofVirtual()
              .start(
                  () -> {
                    while (!stopped) {
                      String became;
                      try {
                        became = step.run();
                      } catch (IOException e) {
                        became = "closed";
                      } catch (InterruptedException e) {
                        return;
                      }
                      answers.merge(what + " " + became, 1, Integer::sum);
                    }
                  }));
    }
  }

  private String head(String request) {
    return request + " HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + token + "\r\n";
  }

  private Socket send(String text) throws IOException {
    Socket socket = new Socket(api.getHost(), api.getPort());
    sockets.add(socket);
    socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    return socket;
  }

  /// Reads an answer to its end, or until the server closes the connection.
  private String read(Socket socket, int bytes, int pauseMillis)
      throws IOException, InterruptedException {
    byte[] part = new byte[bytes];
    String status = "closed";
    try (socket) {
      InputStream in = socket.getInputStream();
      for (int read = in.read(part); read >= 0; read = in.read(part)) {
        if (status.equals("closed")) {
          status = new String(part, 9, 3, StandardCharsets.ISO_8859_1);
        }
        // The last chunk, with its trailers, or a short answer.
        if (part[read - 1] == '\n' && (!status.equals("200") || endsWithTrailers(part, read))) {
          return status;
        }
        Thread.sleep(pauseMillis);
      }
      return status;
    } finally {
      sockets.remove(socket);
    }
  }

  private static boolean endsWithTrailers(byte[] part, int length) {
    return length >= 4 && part[length - 3] == '\n' && part[length - 2] == '\r';
  }

  /// How often what was answered.
  Map<String, Integer> answers() {
    return answers;
  }

  @Override
  public void close() {
    try {
      stopped = true;
      for (Thread thread : threads) {
        thread.interrupt();
      }
      while (threads.stream().anyMatch(Thread::isAlive)) {
        for (Socket socket : sockets) {
          try {
            socket.close();
          } catch (IOException e) {
            throw new IllegalStateException("A socket cannot be closed", e);
          }
        }
        Thread.sleep(10);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while closing", e);
    }
  }
}
