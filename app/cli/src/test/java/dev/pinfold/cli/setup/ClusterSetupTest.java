package dev.pinfold.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Disk;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.node.config.ClientProfile;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.PrivateFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the files of `cluster init` and `cluster renew`. No server is started.
class ClusterSetupTest {

  private static final String MEMBERS = "a=127.0.0.2,b=127.0.0.2:9198,c=[::1]";

  @TempDir Path directory;

  private CommandRun run(String... arguments) {
    return CommandRun.in(
        Map.of("XDG_CONFIG_HOME", directory.resolve("home").toString()), arguments);
  }

  private CommandRun init(String... arguments) {
    return run(
        Stream.concat(
                Stream.of("cluster", "init", "--to", site("").toString()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private static void assertDone(CommandRun run) {
    assertEquals(0, run.code(), run.err());
  }

  private Path site(String name) {
    return directory.resolve("site").resolve(name);
  }

  private NodeConfig config(String member) {
    return NodeConfig.read(site(member + "/pinfold.yaml"), Map.of(), Map.of());
  }

  private static X509Certificate certificate(Path file) {
    return (X509Certificate) PemContext.certificates(file).getFirst();
  }

  @Test
  void init_directoryIsMoved_needsNoOtherFile() throws Exception {
    Path list = Files.writeString(directory.resolve("my list.deny"), "# empty\n");
    Path other = Files.writeString(directory.resolve("users.yaml"), "# another list\n");
    Path here = Path.of("").toAbsolutePath();
    assertDone(
        init(
            MEMBERS,
            "--gateway",
            "--documents",
            "--name",
            "pins.example.org",
            "--backup",
            "s3://bucket",
            "--set",
            "denylist.files=" + here.relativize(list) + "," + here.relativize(other)));
    Path moved = Files.move(site("c"), directory.resolve("moved"));
    Disk.deleteTree(site(""));

    NodeConfig config = NodeConfig.read(moved.resolve("pinfold.yaml"), Map.of(), Map.of());
    assertEquals("c", config.member());
    assertEquals(moved.resolve("data"), config.data());
    assertEquals(
        List.of(moved.resolve("my list.deny"), moved.resolve("2-users.yaml")),
        config.denylistFiles());
    assertEquals(-1, Files.mismatch(other, config.denylistFiles().getLast()));
    assertFalse(config.admin().isOpen() || config.cluster().isOpen());
    assertEquals(
        List.of(
            "https://[::1]:9094",
            "https://[::1]:9097",
            "https://[::1]:9096",
            "https://[::1]:27017",
            "https://[::1]:8443"),
        Stream.concat(
                config.endpoints().stream(),
                Stream.of(config.mongodb(), config.gateway().endpoint()))
            .filter(Endpoint::enabled)
            .map(Endpoint::localUrl)
            .toList());
    assertTrue(
        certificate(moved.resolve("server.pem"))
            .getSubjectAlternativeNames()
            .contains(List.of(2, "pins.example.org")));
    assertEquals(
        moved.resolve("admin.token"),
        ClientProfile.read(moved.resolve("profiles.yaml")).get("default").tokenFile());
    assertEquals(List.of(), PrivateFiles.openToAll(config));
    assertFalse(
        Files.exists(moved.resolve("ca.key")) || Files.exists(moved.resolve("authority.key")));
  }

  @Test
  void init_backupOnAShare_usesAParentInsideIt() {
    Path share = directory.resolve("share");
    assertDone(init(MEMBERS, "--backup", share.toString()));

    assertEquals(share + "/pinfold/pins", Objects.requireNonNull(config("a").backup()).to());
    assertEquals(
        share + "/pinfold/content", Objects.requireNonNull(config("a").contentBackup()).to());
  }

  @Test
  void init_newMemberOfAClusterWithAnotherBackupLayout_getsTheSameDestinations() {
    Path share = directory.resolve("share");
    assertDone(init(MEMBERS, "--set", "backup.to=" + share + "/pins"));
    assertDone(init(MEMBERS + ",d=127.0.0.9", "--backup", share.toString()));

    assertEquals(share + "/pins", Objects.requireNonNull(config("d").backup()).to());
    assertEquals(share + "/content", Objects.requireNonNull(config("d").contentBackup()).to());
  }

  @Test
  void init_furtherNetworks_areConfiguredAndCertified() throws Exception {
    assertTrue(init(MEMBERS, "--cluster-network", "x=127.0.1.2").err().contains("not a member"));
    assertTrue(
        init(MEMBERS, "--cluster-network", "a=127.0.1.2,b=127.0.1.2")
            .err()
            .contains("would both listen on 127.0.1.2:9098"));

    assertDone(
        init(MEMBERS, "--cluster-network", "a=127.0.1.2", "--management-network", "a=127.0.2.2"));

    assertEquals(
        "{CLUSTER=127.0.1.2:9098, MANAGEMENT=127.0.2.2:9098}",
        config("a").network().addresses().toString());
    assertEquals("127.0.2.2:9096", config("a").admin().endpoint().listen().toString());
    assertTrue(
        ClientProfile.read(site("b/profiles.yaml"))
            .get("default")
            .admin()
            .startsWith("https://127.0.2.2:9096,https://127.0.0.2:9196,"));
    assertTrue(
        certificate(site("a/tls.crt"))
            .getSubjectAlternativeNames()
            .containsAll(
                List.of(
                    List.of(7, "127.0.0.2"), List.of(7, "127.0.1.2"), List.of(7, "127.0.2.2"))));
    assertTrue(
        certificate(site("a/server.pem"))
            .getSubjectAlternativeNames()
            .contains(List.of(7, "127.0.2.2")));
  }

  @Test
  void init_longerList_addsMemberWithTheSameSecrets() throws Exception {
    assertDone(init(MEMBERS));
    String before = Files.readString(site("a/tls.key"));
    assertTrue(init(MEMBERS).err().contains("configuration_exists"));

    assertDone(init(MEMBERS + ",d=127.0.0.4"));

    assertEquals(before, Files.readString(site("a/tls.key")));
    assertEquals(9196, config("b").admin().endpoint().listen().port());
    for (String file :
        List.of("admin.token", "users.yaml", "join.token", "ca.crt", "authority.pem")) {
      assertEquals(-1, Files.mismatch(site("a/" + file), site("d/" + file)), file);
    }
    Files.delete(site("ca.key"));
    Files.delete(site("ca.crt"));
    assertTrue(init(MEMBERS + ",e=127.0.0.5").err().contains("ca.key"));
    assertFalse(Files.exists(site("e")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a=127.0.0.2,a=127.0.0.3 | duplicate member name",
        "a=127.0.0.2,agent=127.0.0.3 | reserved",
        "a=127.0.0.2,b=127.0.0.2:9096 | both listen on 127.0.0.2:9096",
        "a=127.0.0.2 --set replication.mni=2 | did you mean replication.min",
        "a=127.0.0.2 --set backup.key-file=absent | file not found"
      })
  void init_invalidArguments_writesNoMember(String arguments, String error) {
    CommandRun rejected = init(arguments.split(" "));

    assertNotEquals(0, rejected.code());
    assertTrue(rejected.err().contains(error), rejected.err());
    assertFalse(Files.exists(site("a")));
  }

  @Test
  void renew_expiredCertificates_areValidWithTheOldKeysAndCa() throws Exception {
    Instant longAgo = Instant.now().minus(Duration.ofDays(4_000));
    Files.createDirectory(site(""));
    AuthorityFiles.ofMembers(site(""))
        .certify(MemberAddress.of("a=127.0.0.2"), List.of(), site("a"), longAgo);
    Path oldCa = Files.copy(site("ca.crt"), directory.resolve("old.crt"));
    X509Certificate old = certificate(site("a/tls.crt"));
    String foreign = Authority.make(longAgo).pair().certificate();
    Files.writeString(site("a/ca.crt"), Files.readString(oldCa) + foreign);
    Files.writeString(site("a/server.pem"), foreign);
    Files.setPosixFilePermissions(site("a/tls.crt"), PosixFilePermissions.fromString("rw-r-----"));

    CommandRun run = run("cluster", "renew", site("").toString());

    assertDone(run);
    X509Certificate renewed = certificate(site("a/tls.crt"));
    assertEquals(old.getPublicKey(), renewed.getPublicKey());
    assertEquals(
        List.copyOf(old.getSubjectAlternativeNames()),
        List.copyOf(renewed.getSubjectAlternativeNames()));
    for (Path ca : List.of(oldCa, site("a/ca.crt"))) {
      ((X509TrustManager) PemContext.trusted(ca)[0])
          .checkClientTrusted(new X509Certificate[] {renewed}, "EC");
    }
    certificate(site("a/ca.crt")).checkValidity();
    assertTrue(Files.readString(site("a/ca.crt")).endsWith(foreign));
    assertTrue(run.err().contains("key is not here: " + site("a/server.pem")), run.err());
    assertEquals(
        "rw-r-----",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(site("a/tls.crt"))));
  }

  @Test
  void renew_withoutTheRightCaKey_changesNothing() throws Exception {
    assertDone(init("a=127.0.0.2"));
    String before = Files.readString(site("a/tls.crt"));
    Files.writeString(site("ca.key"), Files.readString(site("authority.key")));

    assertTrue(run("cluster", "renew", site("a").toString()).err().contains("contains no key"));
    assertTrue(run("cluster", "renew", site("").toString()).err().contains("does not match"));
    assertEquals(before, Files.readString(site("a/tls.crt")));
  }
}
