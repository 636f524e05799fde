package dev.pinfold.node.webhooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.AddressPolicy;
import dev.pinfold.base.access.Network;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.eclipse.jetty.util.Promise;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the address checks alone. Nothing here opens a connection or looks up a name.
class AddressPolicyTest {

  private static final AddressPolicy DEFAULT = new AddressPolicy(List.of());

  private static List<String> allowed(AddressPolicy policy, String addresses) {
    return Stream.of(addresses.strip().split("\\s+"))
        .filter(each -> policy.allows(InetAddress.ofLiteral(each)))
        .toList();
  }

  @Test
  void rejectsEveryAddressThatIsNotPublic() {
    assertEquals(
        List.of(),
        allowed(
            DEFAULT,
            """
            0.0.0.0 0.1.2.3 127.0.0.1 127.255.255.255 10.0.0.0 10.255.255.255 172.16.0.0
            172.31.255.255 192.168.0.1 169.254.0.1 169.254.255.255 100.64.0.0 100.127.255.255
            198.18.0.1 192.0.0.1 224.0.0.1 255.255.255.255
            :: ::1 fe80::1 fc00::1 fdff::1 fec0::1 ff02::1 ::127.0.0.1 ::ffff:10.0.0.1
            64:ff9b::7f00:1 64:ff9b:1::1 2002:7f00:1::1 2001::1 2001:db8::1
            """));
  }

  @Test
  void rejectsAMappedAddressThatKeptItsIpv6Form() throws IOException {
    byte[] mapped = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, 127, 0, 0, 1};
    assertFalse(DEFAULT.allows(Inet6Address.getByAddress(null, mapped, 0)));
  }

  @Test
  void allowsTheNeighborsOfThePrivateRanges() {
    String neighbors =
        "9.255.255.255 11.0.0.0 172.15.255.255 172.32.0.0 100.63.255.255 100.128.0.0"
            + " 223.255.255.255 2001:200::1 2600::1 64:ff9b::b00:0";
    assertEquals(List.of(neighbors.split(" ")), allowed(DEFAULT, neighbors));
  }

  @Test
  void theOperatorAllowsExactlyTheListedNetworks() {
    AddressPolicy policy =
        new AddressPolicy(
            Stream.of("10.1.0.0/17", "127.0.0.2", "fd00::/8").map(Network::parse).toList());
    assertEquals(
        List.of("10.1.127.255", "127.0.0.2", "fd12::1"),
        allowed(policy, "10.1.127.255 10.1.128.0 127.0.0.1 127.0.0.2 fd12::1 fc00::1 ::1"));
  }

  @Test
  void theClientGetsOnlyTheAllowedAddressesOfAName() {
    assertEquals(List.of(socket("11.0.0.0")), resolve("127.0.0.1", "11.0.0.0", "10.0.0.1").join());
    assertEquals(
        CheckedResolver.NotAllowedException.class,
        resolve("127.0.0.1", "::1").exceptionNow().getClass());
  }

  private static InetSocketAddress socket(String address) {
    return new InetSocketAddress(InetAddress.ofLiteral(address), 443);
  }

  private static CompletableFuture<List<InetSocketAddress>> resolve(String... records) {
    Promise.Completable<List<InetSocketAddress>> result = new Promise.Completable<>();
    new CheckedResolver(
            (_, _, _, promise) ->
                promise.succeeded(Stream.of(records).map(AddressPolicyTest::socket).toList()),
            DEFAULT)
        .resolve("hooks.example", 443, Map.of(), result);
    return result;
  }

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1/,webhook_address_not_allowed",
    "http://2130706433/,webhook_address_not_allowed",
    "https://[::1]:8443/,webhook_address_not_allowed",
    "http://[::ffff:10.0.0.1]/,webhook_address_not_allowed",
    "http://LOCALHOST:9095/,webhook_address_not_allowed",
    "ftp://hooks.example/,invalid_webhook_url",
    "hooks.example/path,invalid_webhook_url",
    "https://user:secret@hooks.example/,invalid_webhook_url",
    "https://hooks.example:99999/,invalid_webhook_url",
    "https://hooks.example/a b,invalid_webhook_url",
    "https://hooks.example/é,invalid_webhook_url"
  })
  void registrationRejectsUnusableUrls(String url, String code) {
    try (HttpTransport transport = new HttpTransport(DEFAULT, Duration.ofSeconds(1))) {
      transport.check("https://hooks.example:8443/path?key=1");
      assertEquals(
          code, assertThrows(ProblemException.class, () -> transport.check(url)).problem().code());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.0/33", "hooks.example", "10.0.0.0/"})
  void theConfigurationRejectsInvalidNetworks(String network) {
    ProblemException invalid =
        assertThrows(
            ProblemException.class,
            () -> NodeConfig.read(null, Map.of(), Map.of("webhooks.allowed-networks", network)));
    assertTrue(NodeConfig.mistakes(invalid.problem()).toString().contains("is not a network"));
  }
}
