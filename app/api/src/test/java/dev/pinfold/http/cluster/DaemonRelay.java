package dev.pinfold.http.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;

/// A TCP relay in front of a real daemon, with which a test acts in the middle of a call.
final class DaemonRelay implements AutoCloseable {

  /// Receives each chunk that a client sends, with one character per byte, and has to forward it.
  interface Tap {
    void pass(String chunk, InputStream client, OutputStream daemon) throws IOException;
  }

  private interface Copy {
    void run() throws IOException;
  }

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

  DaemonRelay(URI daemon, Tap tap) throws IOException {
    start(
        listener,
        () -> {
          while (true) {
            relay(listener.accept(), new Socket(daemon.getHost(), daemon.getPort()), tap);
          }
        });
  }

  private static void relay(Socket client, Socket daemon, Tap tap) {
    start(client, () -> daemon.getInputStream().transferTo(client.getOutputStream()));
    start(
        daemon,
        () -> {
          InputStream in = client.getInputStream();
          byte[] chunk = new byte[1 << 16];
          for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
            tap.pass(new String(chunk, 0, count, ISO_8859_1), in, daemon.getOutputStream());
          }
        });
  }

  private static void start(Closeable target, Copy copy) {
    Thread.startVirtualThread(
        () -> {
          try (target) {
            copy.run();
          } catch (IOException _) {
            // One side has closed its socket, which ends the other side too.
          }
        });
  }

  URI api() {
    return URI.create("http://127.0.0.1:" + listener.getLocalPort());
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
