package dev.pinfold.base.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the limits of tokens, and the client address with which they are compared.
class TokenLimitsTest {

  private static final TokenLimits OFFICE =
      new TokenLimits(List.of("192.0.2.0/25", "2001:db8::/32"), List.of("eu", "ssd"));
  private static final TrustedProxies PROXIES =
      new TrustedProxies(List.of(Network.parse("10.0.0.0/8")));

  private static TokenLimits networks(String... networks) {
    return new TokenLimits(List.of(networks), List.of());
  }

  private static @Nullable InetAddress client(String peer, String... forwardedFor) {
    return PROXIES.client(peer, Stream.of("Host", "x-forwarded-for"), List.of(forwardedFor));
  }

  @Test
  void allows_addressesOfBothFamilies_acceptsOnlyThoseInTheRanges() {
    for (String inside : List.of("192.0.2.127", "::ffff:192.0.2.1", "[2001:db8:ffff::1]")) {
      assertTrue(OFFICE.allows(InetAddress.ofLiteral(inside)), inside);
    }
    for (String outside : List.of("192.0.2.128", "2001:db9::1", "::192.0.2.1")) {
      assertFalse(OFFICE.allows(InetAddress.ofLiteral(outside)), outside);
    }
    assertFalse(OFFICE.allows(null));
    assertTrue(TokenLimits.NONE.allows(null));
  }

  @Test
  void isNetwork_ambiguousOrMalformed_isFalse() {
    for (String text :
        List.of(
            "",
            "10/8",
            "10.0.0.0/33",
            "::/129",
            "fe80::1%1",
            "localhost",
            "::1,::2",
            "1.2.3.256")) {
      assertFalse(TokenLimits.isNetwork(text), text);
    }
    assertTrue(Stream.of("0.0.0.0/0", "::/0", "::1", "192.0.2.1").allMatch(TokenLimits::isNetwork));
  }

  @Test
  void storedPermission_withKnownAndUnknownLimits_separatesOnlyTheKnownOnes() {
    assertEquals(OFFICE, TokenLimits.of("pin" + OFFICE.suffix()));
    assertEquals("pin", TokenLimits.permission("pin" + OFFICE.suffix()));
    assertEquals("pin;hours=9", TokenLimits.permission("pin;hours=9"));
  }

  @Test
  void excludesAnyOf_widerRangeOrOtherClass_isTrue() {
    assertFalse(OFFICE.excludesAnyOf(networks("192.0.2.64/26", "2001:db8:1::/48")));
    assertTrue(OFFICE.excludesAnyOf(networks("192.0.2.0/24")));
    assertTrue(OFFICE.excludesAnyOf(networks("192.0.2.1", "192.0.2.128/26")));
    assertTrue(OFFICE.excludesAnyOf(new TokenLimits(List.of(), List.of("eu", "us"))));
  }

  @Test
  void client_behindProxies_isTheLastAddressThatATrustedOneReports() {
    InetAddress real = InetAddress.ofLiteral("198.51.100.7");
    assertEquals(real, PROXIES.client("198.51.100.7", Stream.of("Host"), List.of()));
    assertEquals(real, client("10.0.0.1", "192.0.2.1, 198.51.100.7", "10.0.0.2"));
    assertNull(client("198.51.100.7", "192.0.2.1"));
    assertNull(client("10.0.0.1", "192.0.2.1, unknown"));
    assertNull(client("10.0.0.1"));
  }
}
