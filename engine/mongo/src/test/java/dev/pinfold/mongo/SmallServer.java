package dev.pinfold.mongo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.mongo.access.Account;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;

/// A server in its own process, with a heap of 256 MB. Every token is accepted as the name of an
/// administrator.
final class SmallServer implements AutoCloseable {
  private final Process process;
  private final Path log;
  final int port;

  SmallServer(Path directory) throws IOException {
    log = directory.resolve("log");
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+DisplayVMOutputToStderr",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                SmallServer.class.getName(),
                directory.resolve("db").toString())
            .redirectError(log.toFile())
            .start();
    port = Integer.parseInt(process.inputReader(UTF_8).readLine());
  }

  /// Serves until standard input ends.
  static void main(String[] arguments) throws IOException {
    try (Database database = Database.open(Path.of(arguments[0]));
        MongoServer server =
            MongoServer.start(
                database,
                new MongoServer.Options(
                    Served.HERE.address(),
                    null,
                    "password",
                    (token, _) -> Account.root(token),
                    Map.of(),
                    Clock.systemUTC()))) {
      System.out.println(server.address().getPort());
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  /// Connects as a user, whose database has the same name.
  Wire connect(String user) throws IOException {
    Wire wire = new Wire(port, user);
    assertEquals(0, wire.login(user));
    return wire;
  }

  /// Fails if the server has exited or logged an error.
  void assertHealthy() throws IOException {
    String logged = Files.readString(log);
    assertTrue(
        process.isAlive() && !logged.contains("Error") && !logged.contains("internal error"),
        logged);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
