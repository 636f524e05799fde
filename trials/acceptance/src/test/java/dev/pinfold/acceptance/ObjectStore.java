package dev.pinfold.acceptance;

import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// MinIO as a process of its own, with the bucket `pins`, behind a line that can be slow or break.
final class ObjectStore implements AutoCloseable {

  static final String SECRET = "a-secret-of-the-store";

  /// How long each read of the line waits.
  volatile int delayMillis;

  /// Each read of the line that has more bytes passes so many, and ends its connection.
  volatile int cutAt = Integer.MAX_VALUE;

  private final Path program = Systems.minioProgram();
  private final Path directory;
  private final ServerSocket line = listen();
  private final int port;
  private String secret = SECRET;
  private Process process;

  /// Starts MinIO, or skips the test if it is not available.
  ObjectStore(Path directory) throws Exception {

    this.directory = directory;
    try (ServerSocket free = listen()) {
      this.port = free.getLocalPort();
    }
    Files.createDirectories(directory.resolve("drive/pins"));
    writeCredentials();
    start();
    Thread.startVirtualThread(this::accept);
  }

  private void writeCredentials() throws IOException {
    Files.writeString(
        credentials(),
        "[default]\naws_access_key_id = pinfold\naws_secret_access_key = " + secret + "\n");
  }

  /// Revokes the secret key, and writes a new one to the credentials file.
  void rotateKey() throws Exception {
    kill();
    secret += "-rotated";
    start();
    writeCredentials();
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  Path credentials() {
    return directory.resolve("credentials");
  }

  URI endpoint() {
    return URI.create("http://127.0.0.1:" + line.getLocalPort());
  }

  void start() throws Exception {
    ProcessBuilder minio =
        new ProcessBuilder(
                program.toString(),
                "server",
                "--address",
                "127.0.0.1:" + port,
                "--certs-dir",
                "certs",
                "drive")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Folders.target("servers").resolve("minio.log").toFile());
    minio
        .environment()
        .putAll(
            Map.of(
                "MINIO_ROOT_USER",
                "pinfold",
                "MINIO_ROOT_PASSWORD",
                secret,
                "MINIO_UPDATE",
                "off",
                "MINIO_BROWSER",
                "off"));
    process = minio.start();
    Http direct = Http.at(URI.create("http://127.0.0.1:" + port));
    Await.until(
        "the object store serves",
        () -> direct.untilAnswered("GET", "/minio/health/cluster").status() == 200);
  }

  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  private void accept() {
    while (!line.isClosed()) {
      try {
        Socket client = line.accept();
        Thread.startVirtualThread(() -> connect(client));
      } catch (IOException _) {
        // It is closed.
      }
    }
  }

  private void connect(Socket client) {
    try (client;
        Socket store = new Socket(InetAddress.getLoopbackAddress(), port)) {
      Thread.startVirtualThread(() -> pass(store, client));
      pass(client, store);
    } catch (IOException _) {
      // The store is away, as the client sees.
    }
  }

  private void pass(Socket from, Socket to) {
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (int read = from.getInputStream().read(buffer);
          read >= 0;
          read = from.getInputStream().read(buffer)) {
        Thread.sleep(delayMillis);
        int passed = Math.min(read, cutAt);
        to.getOutputStream().write(buffer, 0, passed);
        if (passed < read) {
          return;
        }
      }
    } catch (IOException | InterruptedException _) {
      // One side has gone, and the other is closed with it.
    }
  }

  @Override
  public void close() throws IOException {
    try {
      line.close();
      kill();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while closing", e);
    }
  }
}
