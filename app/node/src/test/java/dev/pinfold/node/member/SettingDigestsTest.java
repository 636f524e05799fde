package dev.pinfold.node.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.base.Sha256;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.SharedSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingDigestsTest {
  private static final String FILES =
      """
      admin.token-file: token
      cluster.credentials-file: users
      denylist.files: [deny]
      backup: {to: "s3://bucket/pins", key-file: key}
      """;

  @TempDir Path directory;

  private void write(String file, String content) throws IOException {
    Path path = directory.resolve(file);
    Files.createDirectories(path.getParent());
    Files.setPosixFilePermissions(
        Files.writeString(path, content), PosixFilePermissions.fromString("rw-------"));
  }

  @BeforeEach
  void writeEqualFiles() throws IOException {
    for (String member : List.of("a", "b")) {
      write(member + "/token", "secret");
      write(member + "/users", "{alice: one, bob: two}");
      write(member + "/deny", "/ipns/example.org");
      write(member + "/key", "ab".repeat(32));
    }
  }

  private NodeConfig config(String member, String yaml) throws IOException {
    write(member + "/pinfold.yaml", "data: data\nstore: replicated\n" + yaml);
    return NodeConfig.read(
        directory.resolve(member + "/pinfold.yaml"),
        Map.of(),
        Map.of("replicated.members", "a=127.0.0.1:1,b=127.0.0.1:2", "replicated.name", member));
  }

  private SettingDigests digests(String member, String yaml) throws IOException {
    NodeConfig config = config(member, yaml);
    return new SettingDigests(SharedSettings.of(config, config, Set.of()));
  }

  private static List<String> differingKeys(SettingDigests a, SettingDigests b) {
    return SettingDigests.differences(
            new TreeMap<>(Map.of("a", a.compute(), "b", b.compute(), "c", b.compute())))
        .stream()
        .map(message -> message.replace(" on a differs from b, c", ""))
        .toList();
  }

  @Test
  void compare_otherPathsNotationsAndLocalKeys_findsNothing() throws IOException {
    write("b/token", "secret\n");
    write("b/key", "AB".repeat(32) + "\n");
    String other =
        """
        admin: {token-file: token, listen: "127.0.0.1:5"}
        cluster.credentials: {bob: two, alice: one}
        denylist.files: [deny]
        backup: {to: "s3://bucket/pins", key-command: [cat, "%s"], verify-in: scratch}
        lease: 120s
        heartbeat: 10s
        mongodb.enabled: true
        shards: {balance: true, zone: west}
        memory.block-cache: 1GiB
        log: {level: debug, access: access.log}
        ipfs.add-api: http://127.0.0.1:6
        """
            .formatted(directory.resolve("b/key"));
    assertEquals(List.of(), differingKeys(digests("a", FILES + "lease: 2m"), digests("b", other)));
  }

  @Test
  void compare_differentValues_namesKeysAndMinority() throws IOException {
    write("a/token", "another");
    write("a/users", "{alice: one, bob: three}");
    String other =
        FILES.replace("/pins", "/other")
            + "classes: {eu: {tags: {region: eu}}}\nmongodb.enabled: true\nshards.balance: false";
    assertEquals(
        List.of(
            "admin.token-file",
            "backup.to",
            "classes",
            "cluster.credentials or cluster.credentials-file",
            "shards.balance"),
        differingKeys(digests("a", other), digests("b", FILES)));
  }

  @Test
  void compare_filesChangeWhileRunning_followsContent() throws IOException {
    SettingDigests a = digests("a", FILES);
    SettingDigests b = digests("b", FILES);
    assertEquals(List.of(), differingKeys(a, b));
    write("a/deny", "");
    write("a/key", "cd".repeat(32));
    assertEquals(
        List.of("backup.key-file or backup.key-command", "denylist.files"), differingKeys(a, b));
    Files.delete(directory.resolve("a/deny"));
    Files.delete(directory.resolve("a/key"));
    assertEquals(List.of("denylist.files"), differingKeys(a, b));
  }

  @Test
  void compare_afterReload_usesOnlyValuesInEffect() throws IOException {
    NodeConfig started = config("a", FILES);
    write("a/token", "another");
    Map<String, Object> reloaded =
        SharedSettings.of(started, config("a", FILES + "lease: 2m"), Set.of("admin.token-file"));
    assertEquals(
        List.of("admin.token-file"),
        differingKeys(new SettingDigests(reloaded), digests("b", FILES)));
  }

  /// A different encoding would raise false alerts during a rolling upgrade.
  @Test
  void compute_eachValueType_keepsItsEncoding() throws IOException {
    String more =
        """
        classes: {eu: {tags: {region: eu}, replication: {min: 2}, allocate-by: [rack]}}
        backup.keep-bases: 2x1d
        reallocate-after: 0s
        webhooks: {allowed-networks: [127.0.0.0/8], retries: [1m], queue-max: 2000}
        pinning: {highest-priority: high, anonymous: true}
        feeds.copy: {to: clickhouse, url: "http://127.0.0.1:7"}
        """;
    assertEquals(
        "5c20939775c56a6d08434d1af19f9ab16e105c56c6df3684aed0db9ef4e73732",
        HexFormat.of().formatHex(Sha256.of(digests("a", FILES + more).compute().toString())));
  }
}
