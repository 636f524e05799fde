package dev.pinfold.agent;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// A proxy in front of a real Kubo daemon. It records calls, and lets a test delay or replace the
/// response to a command in order to inject faults that a healthy daemon does not produce.
final class FaultProxy implements AutoCloseable {

  /// Handles a call. If it writes no response, the connection is closed.
  interface Script {
    void answer(KuboExchange exchange) throws IOException, InterruptedException;
  }

  private final URI daemon;
  private final ServerSocket listening = new ServerSocket(0, 512, InetAddress.getLoopbackAddress());
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
  private final Map<String, Script> scripts = new ConcurrentHashMap<>();

  /// The CIDs of each `pin/add` call.
  final List<List<String>> pinCalls = new CopyOnWriteArrayList<>();

  FaultProxy(URI daemon) throws IOException {
    this.daemon = daemon;
    Thread.ofVirtual().start(this::accept);
  }

  URI api() {
    return URI.create("http://127.0.0.1:" + listening.getLocalPort());
  }

  void script(String command, Script script) {
    scripts.put(command, script);
  }

  /// Returns the CIDs of all `pin/add` calls.
  List<String> added() {
    return pinCalls.stream().flatMap(List::stream).toList();
  }

  /// Lets the real daemon handle a call.
  void forward(KuboExchange exchange) throws IOException {
    exchange.forward(daemon);
  }

  private void accept() {
    try {
      while (true) {
        Socket connection = listening.accept();
        connections.add(connection);
        Thread.ofVirtual().start(() -> serve(connection));
      }
    } catch (IOException e) {
      // The proxy was closed.
    }
  }

  private void serve(Socket connection) {
    try (connection) {
      InputStream in = new BufferedInputStream(connection.getInputStream());
      OutputStream out = new BufferedOutputStream(connection.getOutputStream());
      boolean kept = true;
      while (kept) {
        KuboExchange exchange = KuboExchange.read(in, out);
        if (exchange.command().equals("pin/add")) {
          pinCalls.add(exchange.args());
        }
        scripts.getOrDefault(exchange.command(), this::forward).answer(exchange);
        kept = exchange.end();
      }
      // Like Go's server, drain the request so that a reset does not discard the response.
      connection.shutdownOutput();
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // The client closed the connection.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      connections.remove(connection);
    }
  }

  @Override
  public void close() throws IOException {
    listening.close();
    for (Socket connection : connections) {
      connection.close();
    }
  }
}
