package dev.pinfold.node.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.pinfold.feeds.Remote;
import dev.pinfold.node.Parts;
import dev.pinfold.node.TestNode;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Finding.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DoctorTest {

  @TempDir Path directory;

  private final Doctor doctor = new Doctor(Clock.systemUTC(), Parts.ALL);
  private HttpServer server;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(String method, String path, int status) {
    server.createContext(
        path,
        exchange -> {
          exchange.sendResponseHeaders(
              exchange.getRequestMethod().equals(method) ? status : 405, -1);
          exchange.close();
        });
  }

  private String served() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private NodeConfig config(Map<String, String> overrides) {
    return NodeConfig.read(
        null,
        Map.of(
            "PINFOLD_DATA", directory.resolve("data").toString(),
            "PINFOLD_IPFS_ADD_API", "null",
            "PINFOLD_CLUSTER_LISTEN", "127.0.0.1:0",
            "PINFOLD_PINNING_LISTEN", "127.0.0.1:0",
            "PINFOLD_ADMIN_LISTEN", "127.0.0.1:0"),
        overrides);
  }

  private List<Finding> examine(Map<String, String> overrides) {
    return doctor.examine(config(overrides));
  }

  private static void assertFound(Status status, String subject, String found, List<Finding> all) {
    assertTrue(
        all.stream()
            .anyMatch(finding ->
                finding.status() == status
                    && finding.subject().equals(subject)
                    && finding.found().contains(found)
                    && (status == Status.OK || !finding.advice().isEmpty())),
        () -> status + " " + subject + ": " + found + " is not in\n" + all);
  }

  @Test
  void listsTheMistakesOfAConfiguration() throws IOException {
    Path file = Files.writeString(directory.resolve("pinfold.yaml"), "heartbeat: x\nlease: y\n");
    List<Finding> findings = doctor.examine(file, Map.of(), Map.of());
    assertEquals(2, findings.size());
    assertFound(
        Status.FAILED,
        "configuration",
        "heartbeat: \"x\" is not a duration from 1s to 1h (" + file + ", line 1)",
        findings);
    assertFound(
        Status.FAILED,
        "configuration",
        "file not found",
        doctor.examine(directory.resolve("none"), Map.of(), Map.of()));
  }

  @Test
  void tellsWhereTheConfigurationComesFrom() throws IOException {
    Map<String, String> environment = Map.of("PINFOLD_DATA", directory.toString());
    assertFound(
        Status.OK,
        "configuration",
        "no configuration file; using defaults, overridden by PINFOLD_DATA, lease",
        doctor.examine(null, environment, Map.of("lease", "1m")));
    Path file = Files.writeString(directory.resolve("pinfold.yaml"), "lease: 1m\n");
    assertFound(
        Status.OK,
        "configuration",
        "is valid, overridden by PINFOLD_DATA",
        doctor.examine(file, environment, Map.of()));
  }

  @Test
  void findsNothingToDoWhereAllIsWell() {
    List<Finding> findings = examine(Map.of());
    assertFound(Status.OK, "listener cluster", "is free", findings);
    assertFound(Status.OK, "data directory", "does not exist and can be created in", findings);
    assertFound(Status.OK, "IPFS daemon", "not configured", findings);
    assertFound(Status.OK, "clock", "is stable", findings);
    assertFound(Status.OK, "Java", "25", findings);
    assertTrue(findings.stream().noneMatch(f -> f.status() == Status.FAILED), findings::toString);
  }

  @Test
  void contentBackupWithAnUnmountedShareAndShortRetentionIsReported() {
    List<Finding> findings =
        examine(
            Map.of(
                "backup.to",
                directory.resolve("archive").toString(),
                "backup.content.to",
                directory.resolve("share/content").toString(),
                "backup.content.keep",
                "1h"));
    assertFound(Status.FAILED, "content_backup", "mount or create it", findings);
    assertFound(Status.WARNING, "content_backup", "content has expired", findings);
  }

  @Test
  void warnsOfDataThatNoBackupCovers() {
    assertFound(Status.WARNING, "backup", "covers the pins", examine(Map.of()));
    assertFound(Status.WARNING, "backup", "covers the content", examine(Map.of()));
    assertFound(
        Status.WARNING,
        "backup",
        "covers the documents",
        examine(Map.of("mongodb.enabled", "true", "mongodb.listen", "127.0.0.1:0")));
    List<Finding> findings =
        examine(
            Map.of(
                "backup.content.to",
                directory.resolve("content").toString(),
                "backup.to",
                directory.resolve("archive").toString(),
                "mongodb.enabled",
                "true",
                "mongodb.listen",
                "127.0.0.1:0"));
    assertTrue(findings.stream().noneMatch(f -> f.found().contains("no continuous backup")));
  }

  @Test
  void warnsIfRedisDoesNotRespond() {
    Finding finding =
        RedisCheck.examine(new Remote(URI.create("redis://" + served()), null, null, null));
    assertFound(Status.WARNING, "Redis", "cannot use redis://" + served(), List.of(finding));
  }

  @Test
  void tellsAPinfoldFromAnotherProgram() throws IOException {
    Map<String, String> taken = Map.of("admin.listen", served());
    assertFound(
        Status.FAILED,
        "listener admin",
        "another program is listening on " + served(),
        examine(taken));
    answer("GET", "/health/live", 200);
    assertFound(Status.OK, "listener admin", "Pinfold is listening on " + served(), examine(taken));
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertFound(
          Status.FAILED,
          "listener admin",
          "another program is listening on",
          examine(Map.of("admin.listen", "127.0.0.1:" + silent.getLocalPort())));
    }
  }

  @Test
  void findsAddressesThatCannotBeListenedAt() {
    assertFound(
        Status.FAILED,
        "listener pinning",
        "is not an address of this machine",
        examine(Map.of("pinning.listen", "192.0.2.1:9097", "pinning.plaintext", "true")));
    assertFound(
        Status.FAILED,
        "listener pinning",
        "cannot resolve the host name pins.invalid",
        examine(Map.of("pinning.listen", "pins.invalid:9097", "pinning.plaintext", "true")));
    assertFound(
        Status.WARNING,
        "listener pinning",
        "without TLS",
        examine(Map.of("pinning.listen", "0.0.0.0:0", "pinning.plaintext", "true")));
  }

  @Test
  void namesSecretsThatEveryUserCanRead() throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "secret");
    Map<String, String> named = Map.of("admin.token-file", token.toString());
    Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-r--r--"));
    assertFound(
        Status.WARNING,
        "file permissions",
        token + " is accessible to other users",
        examine(named));
    Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-r-----"));
    assertTrue(examine(named).stream().noneMatch(f -> f.subject().equals("file permissions")));
  }

  @Test
  void findsADataDirectoryThatCannotBeUsed() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "");
    assertFound(
        Status.FAILED,
        "data directory",
        "is not a directory",
        examine(Map.of("data", file.resolve("data").toString())));
  }

  @Test
  void findsADatabaseThatIsOpenElsewhere() throws Exception {
    NodeConfig config = config(Map.of());
    TestNode.start(config).close();
    Path lock = config.databaseDirectory().resolve("LOCK");
    assertFound(
        Status.OK, "data directory", "no process has the database open", doctor.examine(config));
    Process holder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                source("Holder", HOLDER).toString(),
                lock.toString())
            .start();
    try {
      assertEquals('h', holder.getInputStream().read());
      assertFound(
          Status.FAILED,
          "data directory",
          "open",
          DataCheck.examine(config.data(), config.databaseDirectory(), false));
      assertFound(
          Status.OK,
          "data directory",
          "the running server has the database open",
          DataCheck.examine(config.data(), config.databaseDirectory(), true));
    } finally {
      holder.destroy();
      holder.waitFor();
    }
  }

  @Test
  void asksAPinfoldThatSpeaksTls() throws Exception {
    Path store = directory.resolve("tls.p12");
    Path certificate = directory.resolve("certificate.pem");
    keytool(
        "-genkeypair -alias it -keyalg EC -dname CN=elsewhere.example -validity 30 -storepass"
            + " secret -keystore "
            + store);
    keytool(
        "-exportcert -rfc -alias it -storepass secret -keystore "
            + store
            + " -file "
            + certificate);
    KeyStore keys = KeyStore.getInstance(store.toFile(), "secret".toCharArray());
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(keys, "secret".toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(factory.getKeyManagers(), null, null);
    server.stop(0);
    HttpsServer secure =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    secure.setHttpsConfigurator(new HttpsConfigurator(context));
    secure.start();
    server = secure;
    answer("GET", "/health/live", 200);
    Path key =
        Files.writeString(
            directory.resolve("key.pem"),
            "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getEncoder()
                    .encodeToString(keys.getKey("it", "secret".toCharArray()).getEncoded())
                + "\n-----END PRIVATE KEY-----\n");
    Map<String, String> tls =
        Map.of(
            "admin.listen", served(),
            "admin.tls.certificate-file", certificate.toString(),
            "admin.tls.key-file", key.toString());
    assertFound(Status.OK, "listener admin", "Pinfold is listening on", examine(tls));
    assertFound(Status.OK, "certificate admin", "is valid until", examine(tls));
    Clock later = Clock.offset(Clock.systemUTC(), Duration.ofDays(25));
    assertFound(
        Status.WARNING,
        "certificate admin",
        "expires soon",
        new Doctor(later, Parts.ALL).examine(config(tls)));
    Clock tooLate = Clock.offset(Clock.systemUTC(), Duration.ofDays(31));
    assertFound(
        Status.FAILED,
        "certificate admin",
        "expired at",
        new Doctor(tooLate, Parts.ALL).examine(config(tls)));
    Files.writeString(certificate, "nonsense");
    assertFound(Status.FAILED, "certificate admin", certificate.toString(), examine(tls));
  }

  private static void keytool(String arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of(arguments.split(" ")));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  private static final String HOLDER =
      """
      void main(String[] args) throws Exception {
        var file = new java.io.RandomAccessFile(args[0], "rw");
        var lock = file.getChannel().lock();
        System.out.println("held " + lock);
        System.in.read();
      }
      """;

  private Path source(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name + ".java"), text);
  }

  @Test
  void asksTheIpfsDaemon() throws IOException {
    Map<String, String> api = Map.of("ipfs.add-api", "http://" + served());
    assertFound(Status.WARNING, "IPFS daemon", "responded with status 404", examine(api));
    answer("POST", "/api/v0/id", 200);
    assertFound(Status.OK, "IPFS daemon", "is reachable", examine(api));
    server.removeContext("/api/v0/id");
    server.createContext(
        "/api/v0/id",
        exchange -> {
          String secret = exchange.getRequestHeaders().getFirst("Authorization");
          exchange.sendResponseHeaders("Bearer open-sesame".equals(secret) ? 200 : 403, -1);
          exchange.close();
        });
    assertFound(Status.WARNING, "IPFS daemon", "responded with status 403", examine(api));
    Path secret = Files.writeString(directory.resolve("secret"), "bearer:open-sesame");
    assertFound(
        Status.OK,
        "IPFS daemon",
        "is reachable",
        examine(
            Map.of(
                "ipfs.add-api",
                "http://" + served(),
                "ipfs.add-authorization-file",
                secret.toString())));
    server.stop(0);
    assertFound(Status.WARNING, "IPFS daemon", "is unreachable", examine(api));
  }

  @Test
  void judgesTheProcess() {
    assertEquals(Status.FAILED, ProcessCheck.java(Runtime.Version.parse("21.0.1")).status());
    assertEquals(Status.WARNING, ProcessCheck.files(1_024).status());
    assertEquals(Status.OK, ProcessCheck.files(1 << 20).status());
  }

  @Test
  void memory_documentsAndDuckDb_areIncluded() {
    NodeConfig plain = NodeConfig.read(null, Map.of(), Map.of());
    assertEquals(Status.OK, ProcessCheck.memory(plain, 512L << 20, 2L << 30).status());

    Map<String, String> variables =
        Map.of(
            "PINFOLD_MONGODB_ENABLED",
            "true",
            "PINFOLD_FEEDS_LAKE_TO",
            "parquet",
            "PINFOLD_FEEDS_LAKE_URL",
            "/srv/lake");
    Finding finding =
        ProcessCheck.memory(NodeConfig.read(null, variables, Map.of()), 512L << 20, 2L << 30);
    assertEquals(Status.WARNING, finding.status());
    assertEquals(
        "may use up to 2816 MiB of 2048 MiB: heap 512, JVM 256, pins 768, documents 768, DuckDB 512",
        finding.found());
  }
}
