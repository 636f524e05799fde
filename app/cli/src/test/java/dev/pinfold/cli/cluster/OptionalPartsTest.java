package dev.pinfold.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Disk;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.client.RunningServer;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers and members whose backup, feeds or caches fail, and commands that consult the backup.
class OptionalPartsTest {

  private static final String KEY = "ab".repeat(32);

  @TempDir Path directory;
  private final Map<String, RunningServer> running = new HashMap<>();
  private final List<Integer> ports = Stream.generate(Ports::free).limit(4).toList();

  @AfterEach
  void stopAll() {
    running.values().forEach(RunningServer::close);
    running.clear();
  }

  private Map<String, String> backup(String keyFile) {
    return Map.of(
        "backup.to", directory.resolve("archive").toString(),
        "backup.key-command", "cat," + directory.resolve(keyFile),
        "backup.every", "100ms",
        "backup.lease", "1s",
        "backup.verify-every", "0s");
  }

  private RunningServer start(String name, Map<String, String> keys) {
    RunningServer server = RunningServer.start(directory.resolve(name), keys, 0);
    running.put(name, server);
    return server;
  }

  private RunningServer member(int number, List<Integer> listed, Map<String, String> more) {
    Map<String, String> keys = new HashMap<>(more);
    keys.put("store", "replicated");
    keys.put("replicated.name", "m" + number);
    keys.put(
        "replicated.members",
        String.join(
            ",", listed.stream().map(n -> "m" + n + "=127.0.0.1:" + ports.get(n)).toList()));
    return start("m" + number, keys);
  }

  private static <T> void await(Supplier<T> value, Predicate<T> condition) {
    Poll.every(200, Duration.ofMinutes(2)).until("the expected response", value::get, condition);
  }

  private static void until(RunningServer server, String... words) {
    await(() -> server.run(words), run -> run.code() == 0);
  }

  private static String alerts(RunningServer server) {
    try (InputStream in = server.server().adminUri().resolve("/v1/alerts").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aServerRunsWithoutItsBackupAndFeedAndStartsThemLater() throws IOException {
    Path authority = Files.writeString(directory.resolve("ca.pem"), "not a certificate");
    String closed = "://127.0.0.1:" + ports.getFirst();
    Map<String, String> keys = new HashMap<>(backup("key"));
    keys.putAll(
        Map.of(
            "feeds.copy.to",
            "clickhouse",
            "feeds.copy.url",
            "https" + closed,
            "feeds.copy.ca-file",
            authority.toString(),
            "http-cache.shared-for",
            "1s",
            "http-cache.purge-url",
            "http" + closed));
    RunningServer server = start("single", keys);
    assertEquals(0, server.run("owner", "create", "alice").code());
    // Changing an owner purges the HTTP cache.
    assertEquals(0, server.run("owner", "rm", "alice").code());
    await(
        () -> alerts(server),
        all ->
            all.contains("\"backup\",\"name\":\"not_started\"")
                && all.contains("\"not_started\",\"subject\":\"copy\"")
                && all.contains("cannot purge the HTTP cache"));
    assertEquals(1, server.run("backup", "status").code());

    Files.writeString(directory.resolve("key"), KEY);
    Files.writeString(authority, Authority.make(Instant.now()).pair().certificate());
    await(() -> alerts(server), all -> !all.contains("not_started"));
    until(server, "backup", "verify");
    assertTrue(server.run("feed", "ls").out().contains("copy"));
  }

  @Test
  @Tag("members")
  void aMemberWithoutTheKeyIsReportedAsAFollowerAndCanLead() throws IOException {
    Files.writeString(directory.resolve("key"), KEY);
    RunningServer first = member(1, List.of(1, 2), backup("key"));
    RunningServer second = member(2, List.of(1, 2), backup("missing"));
    await(() -> first.run("cluster", "status").err(), said -> said.contains("m2: the key command"));
    await(
        () -> first.run("cluster", "transfer", "m2"),
        run -> run.toString().contains("m2 is the leader"));
    until(second, "owner", "create", "alice");
    Files.writeString(directory.resolve("missing"), KEY);
    until(first, "cluster", "status");
    until(first, "backup", "verify");
  }

  @Test
  @Tag("members")
  void aFollowerBuildsItsSearchIndexOnceTheLeaderHasOne() throws IOException {
    RunningServer first = member(1, List.of(1, 2), Map.of());
    RunningServer second = member(2, List.of(1, 2), Map.of());
    until(first, "cluster", "status");
    until(first, "cluster", "transfer", "m1");
    until(first, "import", pins("early", 0, 10_000));
    Path index = directory.resolve("m2/search-index/index");
    assertFalse(Files.exists(index));

    assertTrue(second.run("search", "early-9999.").out().contains("early-9999."));
    // Lucene writes this file for each segment.
    await(
        () -> Stream.ofNullable(index.toFile().list()).flatMap(Stream::of).toList(),
        files -> files.stream().anyMatch(name -> name.endsWith(".si")));
    until(first, "import", pins("late", 10_000, 10_001));
    until(first, "cluster", "transfer", "m2");
    await(() -> second.run("feed", "status", "index").out(), said -> said.contains("following"));
    assertTrue(second.run("search", "early-9999.").out().contains("early-9999."));
    assertTrue(second.run("search", "late-").out().contains("late-10000."));
  }

  /// Writes a file of pins that are named `PREFIX-NUMBER.jpg`, and returns its path.
  private String pins(String prefix, int from, int to) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int n = from; n < to; n++) {
      byte[] digest = ByteBuffer.allocate(32).putInt(n).array();
      Cid cid = Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, digest));
      lines.add("{\"cid\": \"%s\", \"name\": \"%s-%d.jpg\"}".formatted(cid, prefix, n));
    }
    return Files.write(directory.resolve(prefix + ".json"), lines).toString();
  }

  @Test
  @Tag("members")
  void theBackupStopsARecoveryThatLosesMoreAndAnEmptyBootstrap() throws IOException {
    Files.writeString(directory.resolve("key"), KEY);
    List<Integer> all = List.of(1, 2, 3);
    all.forEach(number -> member(number, all, backup("key")));
    RunningServer first = running.get("m1");
    until(first, "cluster", "status");
    running.remove("m3").close();
    until(first, "owner", "create", "alice");
    until(first, "backup", "verify");
    stopAll();

    CommandRun behind = recover("m3", "key", "--yes");
    assertTrue(behind.code() != 0 && behind.err().contains("more recent"), behind::toString);
    CommandRun blind = recover("m3", "missing", "--yes");
    assertTrue(blind.code() != 0 && blind.err().contains("cannot be read"), blind::toString);
    assertEquals(0, recover("m3", "key", "--yes", "--ignore-backup").code());
    CommandRun current = recover("m2", "key", "--yes");
    assertEquals(0, current.code(), current::toString);

    Disk.deleteTree(directory.resolve("m1"));
    RunningServer empty = member(1, List.of(1), backup("missing"));
    await(() -> empty.run("cluster", "status").err(), said -> said.contains("pinfold restore"));
    assertFalse(Files.exists(directory.resolve("m1/member/membership")));
  }

  private CommandRun recover(String name, String keyFile, String... options) {
    List<String> words = new ArrayList<>(List.of("cluster", "recover"));
    words.add("--data=" + directory.resolve(name));
    backup(keyFile).forEach((key, value) -> words.add("--set=" + key + "=" + value));
    words.addAll(List.of(options));
    return CommandRun.of(words.toArray(String[]::new));
  }

  @Test
  @Tag("members")
  void aCommandRejectsServersOfTwoClusters() {
    RunningServer one = member(1, List.of(1), Map.of());
    RunningServer other = member(2, List.of(2), Map.of());
    until(one, "cluster", "status");
    until(other, "cluster", "status");
    String admins = one.server().adminUri() + "," + other.server().adminUri();
    String hosts = one.server().clusterUri() + "," + other.server().clusterUri();
    await(
        () -> CommandRun.of("owner", "ls", "--admin", admins).err(),
        said -> said.contains("different clusters"));
    await(
        () -> CommandRun.of("pin", "ls", "--host", hosts).err(),
        said -> said.contains("different clusters"));
    assertTrue(one.run("cluster", "add", "m3=node_3:9098").err().contains("contains '_'"));
  }
}
