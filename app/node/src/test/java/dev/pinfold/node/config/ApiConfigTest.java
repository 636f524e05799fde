package dev.pinfold.node.config;

import static dev.pinfold.node.config.ConfigAssertions.DEFAULTS;
import static dev.pinfold.node.config.ConfigAssertions.assertMistake;
import static dev.pinfold.node.config.ConfigAssertions.mistakes;
import static dev.pinfold.node.config.ConfigAssertions.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Priority;
import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApiConfigTest {

  private static final String ONE_OF_ITS_OWN = "; allowed: a different port (pinfold.yaml, line 1)";

  @TempDir Path directory;

  private Path file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  @Test
  void defaultsAreRecorded() {
    assertEquals(
        new ClusterConfig(
            new Endpoint("cluster", true, new ListenAddress("127.0.0.1", 9094), null),
            null,
            "cluster",
            false,
            List.of(),
            List.of(),
            List.of("*"),
            List.of("GET"),
            List.of()),
        DEFAULTS.cluster());
    assertEquals(
        new PinningConfig(
            new Endpoint("pinning", true, new ListenAddress("127.0.0.1", 9097), null),
            List.of(),
            List.of(),
            Priority.NORMAL,
            null,
            false,
            true,
            null),
        DEFAULTS.pinning());
    assertEquals(
        new AdminConfig(
            new Endpoint("admin", true, new ListenAddress("127.0.0.1", 9096), null),
            null,
            null,
            Duration.ofDays(90),
            null),
        DEFAULTS.admin());
    assertEquals(
        new Endpoint("ipfs-proxy", false, new ListenAddress("127.0.0.1", 9095), null),
        DEFAULTS.ipfsProxy());
    assertEquals(
        new LimitsConfig(
            1 << 20,
            4096,
            1024,
            4096,
            Duration.ofSeconds(5),
            Duration.ofMinutes(1),
            Duration.ofMinutes(1),
            Duration.ofMinutes(2),
            Duration.ofMillis(100)),
        DEFAULTS.limits());
  }

  @Test
  void mapsEveryKey() throws IOException {
    Path certificate = file("cert.pem", "certificate");
    Path key = file("key.pem", "key");
    Path token = file("token", "a-token-of-somebody\n");
    String tls = "{certificate-file: %s, key-file: %s}".formatted(certificate, key);
    NodeConfig config =
        parse(
            """
            cluster:
              enabled: false
              listen: 0.0.0.0:1
              tls: %1$s
              credentials: {ada: 007, bob: "y"}
              owner: everyone
              cors-origins: ["https://example.org"]
            pinning:
              enabled: false
              listen: "[::]:2"
              tls: %1$s
              delegates: [/dns4/ipfs.example.org/tcp/4001/ipfs/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA]
              cors-origins: ["https://App.example.org", "moz-extension://0a1b"]
              highest-priority: critical
            admin:
              enabled: false
              listen: /ip4/10.1.2.3/tcp/3
              tls: %1$s
              token-file: %2$s
              events-kept: 1h
            ipfs-proxy:
              enabled: true
              listen: /ip4/127.0.0.1/tcp/4
              tls: %1$s
            ipfs.add-api: http://127.0.0.1:5001
            limits:
              body-bytes: 2MiB
              header-bytes: 8KiB
              requests-in-flight: 10
              connections: 20
              head-timeout: 1s
              read-timeout: 2s
              write-timeout: 3s
              idle-timeout: 4s
            """
                .formatted(tls, token));
    TlsConfig both = new TlsConfig(certificate, key);
    assertEquals(
        new ClusterConfig(
            new Endpoint("cluster", false, new ListenAddress("0.0.0.0", 1), both),
            Map.of("ada", new Secret("007"), "bob", new Secret("y")),
            "everyone",
            false,
            List.of(),
            List.of(),
            List.of("https://example.org"),
            List.of("GET"),
            List.of()),
        config.cluster());
    assertFalse(config.cluster().isOpen());
    assertEquals(
        new PinningConfig(
            new Endpoint("pinning", false, new ListenAddress("::", 2), both),
            List.of(
                "/dns4/ipfs.example.org/tcp/4001/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"),
            List.of("https://app.example.org", "moz-extension://0a1b"),
            Priority.CRITICAL,
            null,
            false,
            true,
            null),
        config.pinning());
    assertEquals(
        new AdminConfig(
            new Endpoint("admin", false, new ListenAddress("10.1.2.3", 3), both),
            new Secret("a-token-of-somebody"),
            null,
            Duration.ofHours(1),
            null),
        config.admin());
    assertFalse(config.admin().isOpen());
    assertEquals(
        new Endpoint("ipfs-proxy", true, new ListenAddress("127.0.0.1", 4), both),
        config.ipfsProxy());
    assertEquals(
        new LimitsConfig(
            2 << 20,
            8192,
            10,
            20,
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            Duration.ofSeconds(3),
            Duration.ofSeconds(4),
            Duration.ofMillis(100)),
        config.limits());
  }

  @Test
  void readsCredentialsFromAFile() throws IOException {
    Path users = file("users.json", "{\"ada\": \"s\"}");
    assertEquals(
        Map.of("ada", new Secret("s")),
        parse("cluster: {credentials-file: " + users + "}").cluster().credentials());
    assertEquals(
        List.of(
            "cluster.credentials-file: conflicts with cluster.credentials; allowed: at most one of the two keys (pinfold.yaml, line 1)"),
        mistakes("cluster: {credentials-file: " + users + ", credentials: {bob: y}}"));
  }

  @Test
  void namesMistakesOfCredentials() throws IOException {
    String allowed = "; allowed: null, or {USER: PASSWORD, ...} (pinfold.yaml, line 1)";
    assertMistake(
        "cluster.credentials: no users are listed, so every request would be rejected" + allowed,
        "cluster: {credentials: {}}");
    assertMistake(
        "cluster.credentials: the user \"ada\" has no password" + allowed,
        "cluster: {credentials: {ada: }}");
    assertMistake(
        "cluster.credentials: \"a b\" is not a valid owner name" + allowed,
        "cluster: {credentials: {a b: secret}}");
    assertMistake(
        "cluster.credentials: expected a map of users to passwords" + allowed,
        "cluster: {credentials: secret}");
    Path broken = file("broken", "[");
    assertMistake(
        "cluster.credentials-file: "
            + broken
            + " has a syntax error on line 1; allowed: null, or a readable file (pinfold.yaml, line 1)",
        "cluster: {credentials-file: " + broken + "}");
    Path empty = file("empty", " \n");
    assertMistake(
        "admin.token-file: "
            + empty
            + " must contain one token of printable ASCII characters; allowed: null,"
            + " or a readable file (pinfold.yaml, line 1)",
        "admin: {token-file: " + empty + "}");
  }

  @Test
  void namesMistakesOfTls() throws IOException {
    Path key = file("key.pem", "key");
    assertMistake(
        "cluster.tls.certificate-file: must be set together with cluster.tls.key-file; allowed: both keys or neither (default)",
        "cluster: {tls: {key-file: " + key + "}}");
    assertMistake(
        "pinning.tls.key-file: must be set together with pinning.tls.certificate-file; allowed: both keys or neither (default)",
        "pinning: {tls: {certificate-file: " + key + "}}");
    assertMistake(
        "admin.tls.key-file: file not found: nowhere.pem; allowed: null, or a readable file (pinfold.yaml, line 1)",
        "admin: {tls: {certificate-file: " + key + ", key-file: nowhere.pem}}");
    assertMistake(
        "admin.tls.key-file: "
            + directory
            + " is not a readable file; allowed: null, or a readable file (pinfold.yaml, line 1)",
        "admin: {tls: {certificate-file: " + key + ", key-file: " + directory + "}}");
  }

  @Test
  void doesNotOpenToTheNetworkByAccident() throws IOException {
    assertMistake(
        "cluster.listen: 0.0.0.0:9094 is reachable from other machines, but the API requires no authentication; allowed: a loopback address such as 127.0.0.1, or"
            + " cluster.credentials or cluster.credentials-file, or open-to-network: true"
            + " (pinfold.yaml, line 1)",
        "cluster: {listen: 0.0.0.0:9094}");
    assertMistake(
        "admin.listen: pins.example.org:9096 is reachable from other machines, but the API requires no authentication; allowed: a loopback address such as 127.0.0.1, or"
            + " admin.token-file, or open-to-network: true (pinfold.yaml, line 1)",
        "admin: {listen: pins.example.org:9096}");
    parse("cluster: {listen: 0.0.0.0:9094, plaintext: true}\nopen-to-network: true");
    parse("cluster: {listen: 0.0.0.0:9094, plaintext: true, credentials: {ada: x}}");
    parse("cluster: {listen: 0.0.0.0:9094, enabled: false}");
    parse("pinning: {listen: 0.0.0.0:9097, plaintext: true}");
    parse("admin: {listen: 0.0.0.0:9096, plaintext: true, token-file: " + file("token", "t") + "}");
  }

  @Test
  void theProxyNeedsADaemonAndTheCredentialsOfTheCluster() {
    assertMistake(
        "ipfs-proxy.enabled: the proxy requires an IPFS daemon; allowed: false, or the daemon's RPC"
            + " API in ipfs.add-api (pinfold.yaml, line 1)",
        "ipfs-proxy: {enabled: true}");
    String proxy =
        "ipfs-proxy: {enabled: true, listen: 0.0.0.0:9095}\nipfs.add-api: http://a:5001\n";
    assertMistake(
        "ipfs-proxy.listen: 0.0.0.0:9095 is reachable from other machines, but the API requires no authentication; allowed: a loopback address such as 127.0.0.1, or"
            + " cluster.credentials or cluster.credentials-file, or open-to-network: true"
            + " (pinfold.yaml, line 1)",
        proxy);
    parse(proxy + "cluster.credentials: {ada: x}\nipfs-proxy.plaintext: true");
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster", "pinning", "admin", "ipfs-proxy", "gateway"})
  void listener_beyondLoopback_needsTlsOrItsOwnPlaintextKey(String api) throws IOException {
    String exposed =
        """
        %s.listen: 0.0.0.0:1
        open-to-network: true
        ipfs-proxy.enabled: true
        ipfs.add-api: http://127.0.0.1:5001
        """
            .formatted(api);
    String other = api.equals("admin") ? "cluster" : "admin";
    assertMistake(
        ("%1$s.listen: 0.0.0.0:1 is reachable from other machines without TLS, which exposes"
                + " credentials; allowed: a loopback address, or %1$s.tls.certificate-file and"
                + " %1$s.tls.key-file, or %1$s.plaintext: true (pinfold.yaml, line 1)")
            .formatted(api),
        exposed + other + ".plaintext: true");
    parse(exposed + api + ".plaintext: true");
    Path pem = file("any.pem", "pem");
    parse(exposed + api + ".tls: {certificate-file: " + pem + ", key-file: " + pem + "}");
  }

  @Test
  void noTwoListenersShareAPlace() {
    assertMistake(
        "pinning.listen: the port is already used by cluster.listen (127.0.0.1:9094)"
            + ONE_OF_ITS_OWN,
        "pinning: {listen: 127.0.0.1:9094}");
    assertMistake(
        "pinning.listen: the port is already used by cluster.listen (127.0.0.1:9094)"
            + ONE_OF_ITS_OWN,
        "pinning: {listen: '[::]:9094'}");
    parse("cluster: {listen: 127.0.0.2:9097}");
    parse("cluster: {listen: 127.0.0.1:0}\npinning: {listen: 127.0.0.1:0}");
    parse("cluster: {listen: 127.0.0.1:9097}\npinning: {enabled: false}");
  }

  @Test
  void namesMistakesOfListsAndLimits() {
    assertMistake(
        "pinning.delegates: \"/dnsaddr/ipfs.example.org\" is not a peer multiaddr; allowed: a"
            + " list; each item: such as /dns4/ipfs.example.org/tcp/4001/p2p/PEER_ID"
            + " (pinfold.yaml, line 1)",
        "pinning: {delegates: [/dnsaddr/ipfs.example.org]}");
    assertMistake(
        "pinning.delegates: too many addresses (21); allowed: up to 20 addresses (pinfold.yaml, line 1)",
        IntStream.range(0, 21)
            .mapToObj(
                i ->
                    "/ip4/192.0.2."
                        + i
                        + "/tcp/1/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA")
            .collect(Collectors.joining(", ", "pinning: {delegates: [", "]}")));
    assertMistake(
        "cluster.cors-origins: a group of keys is not a list; allowed: a list; each item: \"*\","
            + " or such as https://example.org (pinfold.yaml, line 1)",
        "cluster: {cors-origins: {a: b}}");
    assertMistake(
        "limits.connections: \"0\" is not a whole number from 1 to 1000000;"
            + " allowed: 1 to 1000000 (pinfold.yaml, line 1)",
        "limits: {connections: 0}");
  }

  @Test
  void secretsAreNotPrinted() {
    assertTrue(parse("cluster: {credentials: {ada: xyzzy}}").toString().contains("ada=***"));
    assertFalse(parse("cluster: {credentials: {ada: xyzzy}}").toString().contains("xyzzy"));
  }

  @Test
  void authorizationOfTheDaemonIsReadFromItsFile() throws IOException {
    Path good = file("ipfs", "basic:alice:password123\n");
    Secret header = parse("ipfs.add-authorization-file: " + good).ipfs().addAuthorization();
    assertEquals(new Secret("Basic YWxpY2U6cGFzc3dvcmQxMjM="), header);
    assertEquals(null, DEFAULTS.ipfs().addAuthorization());

    Path bad = file("bad", "digest:s3cret\n");
    String mistake = mistakes("ipfs.add-authorization-file: " + bad).toString();
    assertTrue(mistake.contains("does not contain an AuthSecret"), mistake);
    assertFalse(mistake.contains("s3cret"), mistake);
  }
}
