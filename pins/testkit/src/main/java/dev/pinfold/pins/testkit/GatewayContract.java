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
import dev.pinfold.pins.KeyRange;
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
import dev.pinfold.pins.egress.EgressWarnings;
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
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
        SignedLink.sign(
            gateways.linkKey(ALICE), ALICE, A, List.of("d"), START.plusSeconds(60), null);
    Function<String, Object> open = text -> outcome("", A, null, text, "d", "file");
    assertEquals(ALICE, open.apply(link.text()));
    List<Object> rejected =
        new ArrayList<>(
            List.of(
                outcome("", A, null, link.text()),
                outcome("", A, null, link.text(), "d2"),
                outcome("", B, null, link.text(), "d"),
                open.apply(
                    new SignedLink(ALICE, link.expires() + 1, 1, link.signature(), null).text()),
                open.apply(new SignedLink(ALICE, link.expires(), 0, link.signature(), null).text()),
                open.apply("999999999" + link.text()),
                open.apply("")));
    clock.advance(Duration.ofMinutes(1));
    rejected.add(open.apply(link.text()));
    clock.advance(Duration.ofMinutes(-1));
    gateways.revokeLinks(ALICE, random);
    rejected.add(open.apply(link.text()));
    rejected.forEach(outcome -> assertEquals(Reason.CREDENTIALS_INVALID, outcome));
  }

  private String link(int owner, Cid root, @Nullable String tokenHash) {
    return SignedLink.sign(
            gateways.linkKey(owner), owner, root, List.of(), START.plusSeconds(60), tokenHash)
        .text();
  }

  @Test
  void admit_linkOfRelease100_worksUntilItExpires() {
    Cid root = Cid.parse("bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy");
    pinned(ALICE, root);
    OwnerGateways.SETTINGS.put(
        registry, "" + ALICE, new OwnerGateways.Stored(RESTRICTED, "ab".repeat(32)));
    String link = "1.1772400000.1.HpVN13HRATEAbMF42Pv_FtD3SngL1kyyeNtT7cLGYEU";

    assertEquals(ALICE, outcome("", root, null, link, "d"));
    clock.advance(Duration.ofDays(1));
    assertEquals(Reason.CREDENTIALS_INVALID, outcome("", root, null, link, "d"));
  }

  @Test
  void admit_linkOfAToken_needsThatTokenAndItsNetworks() {
    pinned(ALICE, A);
    set(ALICE, RESTRICTED);
    Tokens tokens = services.owners().tokens();
    String hash = tokens.issue("alice", "", null, null).token().hash();
    String link = link(ALICE, A, hash);
    String expiring =
        link(ALICE, A, tokens.issue("alice", "", null, START.plusSeconds(30)).token().hash());
    String limited =
        link(ALICE, A, tokens.issue("alice", "", "pin;networks=192.0.2.0/24", null).token().hash());
    assertEquals(ALICE, outcome("", A, null, link));
    assertEquals(ALICE, outcome("", A, null, expiring));
    InetAddress inside = InetAddress.ofLiteral("192.0.2.9");
    assertTrue(
        access.admit(
                GatewayHost.COMMON, A, List.of(), null, limited, limits -> limits.allows(inside))
            instanceof Grant);

    tokens.revoke(hash);
    String stripped = link.substring(0, link.lastIndexOf('.'));
    String swapped = stripped + expiring.substring(expiring.lastIndexOf('.'));
    for (String rejected : List.of(link, stripped, swapped, limited)) {
      assertEquals(Reason.CREDENTIALS_INVALID, outcome("", A, null, rejected), rejected);
    }
    clock.advance(Duration.ofSeconds(30));
    assertEquals(Reason.CREDENTIALS_INVALID, outcome("", A, null, expiring));
  }

  @Test
  void admit_linkToASharedCid_neverChargesAnotherOwner() {
    pinned(ALICE, A);
    PinRequest request = pinned(BOB, A);
    set(BOB, new GatewaySettings("", "", false, 10, 0));
    String unsigned = SignedLink.unsigned(BOB);
    String signed = link(BOB, A, null);
    Supplier<List<Object>> outcomes =
        () -> List.of(outcome("", A, null, unsigned), outcome("", A, null, signed));
    assertEquals(List.of(BOB, BOB), outcomes.get());
    clock.advance(Duration.ofMinutes(1));
    assertEquals(List.of(BOB, BOB), outcomes.get());

    meter.sent((Grant) access.admit(GatewayHost.COMMON, A, List.of(), null, unsigned), 10);
    assertEquals(List.of(Reason.QUOTA_EXCEEDED, Reason.QUOTA_EXCEEDED), outcomes.get());
    set(BOB, RESTRICTED);
    assertEquals(List.of(Reason.CREDENTIALS_MISSING, Reason.CREDENTIALS_INVALID), outcomes.get());
    unpin(request);
    assertEquals(List.of(Reason.NOT_PINNED, Reason.CREDENTIALS_INVALID), outcomes.get());
    assertEquals(ALICE, anonymous(A));
  }

  @Test
  void admit_linkOfAnOwnerWhoHasHandedOver_chargesTheSuccessor() {
    pinned(ALICE, A);
    services.departures().handOver("alice", "bob");
    for (int i = 0; i < 5; i++) {
      services.departures().step();
      clock.advance(Duration.ofMinutes(1));
    }

    assertEquals(BOB, outcome("", A, null, SignedLink.unsigned(ALICE)));
  }

  @Test
  void flush_nearAndAtTheQuota_warnsOncePerLevelAndMonth() {
    pinned(ALICE, A);
    set(ALICE, new GatewaySettings("", "", false, 100, 0));
    List<String> sent = new ArrayList<>();
    services
        .quotaEvents()
        .listenToEgress((_, _) -> {
          throw new IllegalStateException("the warning is lost");
        });
    Supplier<Set<String>> alerts =
        () ->
            new EgressWarnings(registry)
                .alerts(clock.instant(), services.owners()::nameOf)
                .keySet();
    read(A, 79);
    meter.flush();
    assertEquals(Set.of(), alerts.get());
    read(A, 1);
    assertThrows(IllegalStateException.class, meter::flush);
    services
        .quotaEvents()
        .listenToEgress((owner, warning) ->
            sent.add(owner.name() + " " + warning.level() + " " + warning.used()));
    meter.flush();
    read(A, 19);
    meter.flush();
    assertEquals(Set.of("egress_quota_warning"), alerts.get());
    Grant download = read(A, 1);
    meter.flush();
    meter.sent(download, 5);
    meter.flush();
    assertEquals(Set.of("egress_quota_exceeded"), alerts.get());

    pass(Duration.ofDays(31));
    assertEquals(Set.of(), alerts.get());
    read(A, 90);
    meter.flush();
    assertEquals(List.of("alice WARNING 80", "alice EXCEEDED 100", "alice WARNING 90"), sent);
    gateways.remove(ALICE);
    assertEquals(Set.of(), alerts.get());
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
      AccessCleanup cleanup = new AccessCleanup(store, registry, KeyRange.ALL, clock);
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
