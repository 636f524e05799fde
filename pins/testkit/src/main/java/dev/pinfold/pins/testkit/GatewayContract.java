package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.access.AccessDecision.Grant;
import dev.pinfold.pins.access.AccessDecision.Reason;
import dev.pinfold.pins.access.AccessDecision.Refusal;
import dev.pinfold.pins.access.EgressMeter;
import dev.pinfold.pins.access.EgressRecorder;
import dev.pinfold.pins.access.GatewayAccess;
import dev.pinfold.pins.access.GatewayHost;
import dev.pinfold.pins.access.ServicesReader;
import dev.pinfold.pins.access.SignedLink;
import dev.pinfold.pins.egress.AccessCleanup;
import dev.pinfold.pins.egress.AccessCounts;
import dev.pinfold.pins.egress.Egress;
import dev.pinfold.pins.egress.EgressLedger;
import dev.pinfold.pins.egress.GatewaySettings;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.service.Departures;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Tokens;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.service.Wish;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the gateway's access decisions and metering on the store. Each test starts at noon.
abstract class GatewayContract extends ContractSection {
  private static final LocalDate FIRST = LocalDate.of(2026, 3, 1);
  private static final Cid A = Samples.v0(1);
  private static final Cid B = Samples.v0(2);
  private static final Cid C = Samples.v0(3);
  private static final String HOST = "alice.test";
  private static final PinSpec SITE = Samples.some(1, 1).toBuilder().name("site").build();
  private static final GatewaySettings RESTRICTED = new GatewaySettings("", "", true, 0, 0);

  private final MemoryRegistry registry = new MemoryRegistry();
  private final OwnerGateways gateways = new OwnerGateways(registry);
  private final SecureRandom random = new SecureRandom();
  private Services services;
  private EgressMeter meter;
  private GatewayAccess access;
  private boolean losesResponses;

  GatewayContract(PinStoreContract contract) {
    super(contract);
  }

  @BeforeEach
  void startServices() {
    services =
        Services.over(
            store,
            registry,
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            random);
    services.owners().create("alice", Quota.UNLIMITED);
    services.owners().create("bob", Quota.UNLIMITED);
    services
        .work()
        .heartbeat(
            new Peer("p", "p", "p", List.of(), "", 100, 0, Map.of(), "1", START, START), "session");
    meter =
        new EgressMeter(
            batch -> {
              new EgressRecorder(services).accept(batch);
              if (losesResponses) {
                throw new IllegalStateException("the response is lost");
              }
            },
            clock);
    useMode(false);
    pass(Duration.ZERO);
  }

  private void useMode(boolean open) {
    access = new GatewayAccess(ServicesReader.of(services), meter, open, Duration.ZERO, clock);
  }

  private void pass(Duration time) {
    clock.advance(time);
    new UsageLedger(services).closeDays(() -> false);
  }

  private void set(int owner, GatewaySettings settings) {
    gateways.change(owner, _ -> settings, clock.instant(), random);
  }

  private PinRequest pinned(int owner, Cid cid) {
    clock.advance(Duration.ofMillis(1));
    PinRequest request = made(another(owner, cid, SITE, Samples.on("p")));
    settle(cid);
    return request;
  }

  private PinRequest replace(PinRequest old, Cid cid) {
    clock.advance(Duration.ofMillis(1));
    return Objects.requireNonNull(
        services
            .pins()
            .replace(services.owners().require(ALICE), old.id(), cid, SITE, null)
            .request());
  }

  private void unpin(PinRequest request) {
    done(release(request, Samples.on("p")));
    settle(request.cid());
  }

  /// Returns the payer or the reason for the refusal.
  private Object outcome(
      String host, Cid cid, @Nullable String token, @Nullable String link, String... path) {
    return switch (access.admit(access.host(host), cid, List.of(path), token, link)) {
      case Grant grant -> grant.payer();
      case Refusal refusal -> refusal.reason();
    };
  }

  private Object anonymous(Cid cid) {
    return outcome("", cid, null, null);
  }

  private Grant read(Cid cid, long bytes) {
    Grant grant = (Grant) access.admit(GatewayHost.COMMON, cid, List.of(), null, null);
    meter.served(grant);
    meter.sent(grant, bytes);
    return grant;
  }

  private String token(String owner) {
    return services.owners().tokens().issue(owner, "", null, null).text();
  }

  private Map<LocalDate, Egress> billed() {
    return new EgressLedger(registry).days(ALICE, FIRST, FIRST.plusDays(99));
  }

  @Test
  void admit_sharedCid_chargesTheOldestPublisherWithinItsQuota() {
    pinned(BOB, Cid.v1(Cid.DAG_PB, A.multihash()));
    pinned(ALICE, A);
    set(ALICE, new GatewaySettings(HOST, "", false, 10, 0));
    set(BOB, new GatewaySettings("", "", false, 10, 0));
    assertEquals(ALICE, outcome(HOST, A, token("bob"), null));
    assertEquals(ALICE, outcome("", A, token("alice"), null));
    assertEquals(BOB, read(A, 6).payer());
    meter.flush();
    assertEquals(BOB, read(A, 6).payer());
    assertEquals(ALICE, read(A, 10).payer());
    assertEquals(Reason.QUOTA_EXCEEDED, anonymous(A));
    meter.flush();
    pass(Duration.ofDays(2));
    pass(Duration.ofDays(28));
    assertEquals(Reason.QUOTA_EXCEEDED, anonymous(A));
    pass(Duration.ofDays(1));
    assertEquals(BOB, anonymous(A));
    set(BOB, RESTRICTED);
    assertEquals(ALICE, anonymous(A));
    assertFalse(access.isRestricted(A));
  }

  @Test
  void admit_restrictedRoot_needsTheOwnersCredentialsUnderEveryCid() {
    pinned(ALICE, A);
    pinned(BOB, B);
    set(ALICE, new GatewaySettings(HOST, "", true, 0, 0));
    Cid raw = Cid.v1(Cid.RAW, A.multihash());
    assertEquals(Reason.NOT_PINNED, anonymous(raw));
    useMode(true);
    for (Cid cid : List.of(A, Cid.v1(Cid.DAG_PB, A.multihash()), raw)) {
      assertEquals(Reason.CREDENTIALS_MISSING, anonymous(cid));
      assertEquals(Reason.CREDENTIALS_INVALID, outcome("", cid, token("bob"), null));
      assertEquals(ALICE, outcome("", cid, token("alice"), null));
      assertFalse(access.permitsBelow(read(C, 0), cid));
    }
    assertEquals(0, anonymous(C));
    assertEquals(Reason.NOT_PINNED, outcome(HOST, B, token("bob"), null));
    assertEquals(Reason.NOT_PINNED, outcome(HOST, C, null, null));
  }

  @Test
  void handOver_restrictedOwner_neverMakesItsContentPublic() {
    pinned(ALICE, A);
    set(ALICE, RESTRICTED);
    Departures departures = services.departures();

    ProblemException refused =
        assertThrows(ProblemException.class, () -> departures.handOver("alice", "bob"));

    assertEquals("owner_restricted", refused.problem().code());
    assertEquals(ALICE, outcome("", A, token("alice"), null));
    set(BOB, RESTRICTED);
    departures.handOver("alice", "bob");
    set(BOB, GatewaySettings.DEFAULT);
    assertThrows(ProblemException.class, departures::step);
    assertEquals(Reason.CREDENTIALS_MISSING, anonymous(A));
    set(BOB, RESTRICTED);
    assertTrue(departures.step());
    assertEquals(Reason.CREDENTIALS_MISSING, anonymous(A));
    assertEquals(BOB, outcome("", A, token("bob"), null));
  }

  @Test
  void admit_pinHasFailedOnItsQuota_isNotPinned() {
    made(another(ALICE, A, SITE, Samples.on("p")));
    assertEquals(ALICE, anonymous(A));

    done(
        new Command.Acknowledge(
            A,
            "p",
            placement(A, "p").epoch(),
            Command.Observation.FAILED,
            OverQuota.error(150),
            150));

    assertEquals(Reason.NOT_PINNED, anonymous(A));
  }

  @Test
  void admit_publicRootWithAnInvalidToken_isRejectedUnlessTheTokenIsForeign() {
    pinned(ALICE, A);
    assertEquals(Reason.CREDENTIALS_INVALID, outcome("", A, Tokens.newSecret(random), null));
    assertEquals(ALICE, outcome("", A, token("bob"), null));
    assertEquals(ALICE, outcome("", A, "a-token-of-the-site", null));
  }

  @Test
  void admit_signedLink_permitsItsPathUntilItExpiresOrIsRevoked() {
    pinned(ALICE, A);
    pinned(ALICE, B);
    set(ALICE, RESTRICTED);
    SignedLink link =
        SignedLink.sign(gateways.linkKey(ALICE), ALICE, A, List.of("d"), START.plusSeconds(60));
    Function<String, Object> open = text -> outcome("", A, null, text, "d", "file");
    assertEquals(ALICE, open.apply(link.text()));
    List<Object> rejected =
        new ArrayList<>(
            List.of(
                outcome("", A, null, link.text()),
                outcome("", A, null, link.text(), "d2"),
                outcome("", B, null, link.text(), "d"),
                open.apply(new SignedLink(ALICE, link.expires() + 1, 1, link.signature()).text()),
                open.apply(new SignedLink(ALICE, link.expires(), 0, link.signature()).text()),
                open.apply("999999999" + link.text()),
                open.apply("")));
    clock.advance(Duration.ofMinutes(1));
    rejected.add(open.apply(link.text()));
    clock.advance(Duration.ofMinutes(-1));
    gateways.revokeLinks(ALICE, random);
    rejected.add(open.apply(link.text()));
    rejected.forEach(outcome -> assertEquals(Reason.CREDENTIALS_INVALID, outcome));
  }

  @Test
  void admit_farAboveTheRate_delaysAndRejectsOnlyThatOwner() {
    pinned(ALICE, A);
    pinned(BOB, B);
    set(ALICE, new GatewaySettings("", "", false, 0, 1));
    assertEquals(10, Duration.ofNanos(meter.sent(read(A, 0), 11 * 3_600)).toHours());
    assertEquals(Reason.RATE_EXCEEDED, anonymous(A));
    assertEquals(0, meter.sent(read(B, 0), 1 << 30));
    set(ALICE, new GatewaySettings("", "", false, 0, 1 << 20));
    assertEquals(ALICE, anonymous(A));
  }

  @Test
  void site_replacedTwice_switchesWhenTheNewRootHasAReplica() {
    set(ALICE, new GatewaySettings(HOST, "site", false, 0, 0));
    assertNull(access.host(HOST).site());
    replace(replace(pinned(ALICE, A), B), C);
    assertEquals(A, access.host(HOST).site());
    assertEquals(ALICE, outcome(HOST, A, null, null));
    settle(C);
    pinned(BOB, B);
    assertEquals(C, access.host(HOST).site());
  }

  @Test
  void site_earlierVersionIsPinnedAgain_returnsToIt() {
    set(ALICE, new GatewaySettings(HOST, "site", false, 0, 0));
    for (Cid version : List.of(A, B, A)) {
      clock.advance(Duration.ofSeconds(1));
      services.pins().want(services.owners().require(ALICE), Wish.of(version, SITE, true));
      settle(version);

      assertEquals(version, access.host(HOST).site());
    }
  }

  @Test
  void flush_repeatedInTheNextMonth_countsOnceAndChangesNoClosedDay() {
    pinned(ALICE, A);
    read(A, 100);
    losesResponses = true;
    assertThrows(IllegalStateException.class, meter::flush);
    losesResponses = false;
    read(A, 20);
    pass(Duration.ofDays(1));
    pass(Duration.ofDays(30));
    meter.start().run();
    assertEquals(
        Map.of(FIRST, new Egress(100, 1), FIRST.plusMonths(1), new Egress(20, 1)), billed());
    assertEquals(2, new AccessCounts(store, registry).of(A).reads());
    assertEquals(0, meter.unbilledBytes());
  }

  @Test
  void flush_acrossMidnightAndAReopening_billsEachByteOnItsDay() {
    pinned(ALICE, A);
    Grant download = read(A, 1);
    pass(Duration.ofHours(12).plusMinutes(1));
    meter.sent(download, 2);
    meter.flush();
    pass(Duration.ofDays(3));
    pass(Duration.ofDays(3));
    pass(Duration.ofDays(-6));
    meter.sent(download, 4);
    meter.flush();
    assertEquals(Map.of(FIRST, new Egress(1, 1), FIRST.plusDays(1), new Egress(6, 0)), billed());
  }

  @Test
  void accessCounts_pinRemoved_areRemovedWithIt() {
    AccessCounts counts = new AccessCounts(store, registry);
    PinRequest beforeFirstCleanup = pinned(ALICE, A);
    PinRequest later = pinned(ALICE, B);
    pinned(ALICE, C);
    long version = pin(C).version();
    read(A, 1);
    Grant stale = read(B, 1);
    read(C, 1);
    meter.flush();
    for (PinRequest request : List.of(beforeFirstCleanup, later)) {
      assertEquals(1, counts.of(request.cid()).reads());
      unpin(request);
      if (store instanceof MovablePinStore movable) {
        movable.awaitSettled();
      }
      AccessCleanup cleanup = new AccessCleanup(store, registry, clock);
      while (cleanup.step()) {
        // Each call reads one page.
      }
      assertEquals(0, counts.of(request.cid()).reads());
    }
    meter.served(stale);
    meter.flush();
    assertEquals(0, counts.of(B).reads());
    assertEquals(new AccessCounts.Count(1, clock.instant()), counts.of(C));
    assertEquals(version, pin(C).version());
  }

  @Test
  void admit_tokenLimitedToANetwork_opensRestrictedContentOnlyFromThere() {
    pinned(ALICE, A);
    set(ALICE, RESTRICTED);
    String token =
        services.owners().tokens().issue("alice", "", "read;networks=192.0.2.0/24", null).text();
    Predicate<@Nullable InetAddress> granted =
        client ->
            access.admit(
                    GatewayHost.COMMON, A, List.of(), token, null, limits -> limits.allows(client))
                instanceof Grant;

    assertTrue(granted.test(InetAddress.ofLiteral("192.0.2.9")));
    assertFalse(granted.test(InetAddress.ofLiteral("192.0.3.9")));
    assertFalse(granted.test(null));
  }
}
