package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Allocator.Demand;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.allocation.BalancedAllocator;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.allocation.Candidates.Absence;
import dev.pinfold.pins.hosts.PeerSpace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests peer allocation against the rules of IPFS Cluster's balanced allocator.
class BalancedAllocatorTest {

  private static final List<Peer> THREE =
      List.of(Stage.peer("a", 10), Stage.peer("b", 30), Stage.peer("c", 20));

  private final Map<String, AtomicLong> queues = new TreeMap<>();
  private final Set<Absence> missing = new HashSet<>();

  private Candidates candidates(List<String> tags, List<Peer> alive, Set<String> kept) {
    return candidates(tags, alive, kept, Set.of());
  }

  private Candidates candidates(
      List<String> tags, List<Peer> alive, Set<String> kept, Set<String> lost) {
    Set<String> known = new HashSet<>(kept);
    known.addAll(lost);
    alive.forEach(peer -> known.add(peer.id()));
    Map<String, Topology.Node> nodes = new TreeMap<>();
    known.forEach(id -> nodes.put(id, new Topology.Node(Map.of(), true, false, false)));
    alive.forEach(
        peer ->
            nodes.put(
                peer.id(), new Topology.Node(peer.tags(), true, false, peer.freeBytes() == 0)));
    return new Candidates(
        alive,
        new Confirmations(Map.of(), new Topology(nodes, tags, Map.of())),
        _ -> true,
        kept::contains,
        id -> queues.computeIfAbsent(id, _ -> new AtomicLong()),
        _ -> new PeerSpace(),
        missing::addAll);
  }

  private Candidates candidates(List<String> tags, List<Peer> peers) {
    return candidates(tags, peers, Set.copyOf(peers.stream().map(Peer::id).toList()));
  }

  /// An allocator for the first command there is.
  private Allocator of(List<String> tags, List<Peer> peers) {
    queues.clear();
    return new BalancedAllocator(candidates(tags, peers));
  }

  private static Demand fresh(int min, int max, String... preferred) {
    return new Demand(List.of(), Set.of(), Set.of(), min, max, List.of(preferred), true);
  }

  /// Of a pin that all these peers hold.
  private static Demand on(List<String> current, int min, int max, String... preferred) {
    return new Demand(current, Set.copyOf(current), Set.of(), min, max, List.of(preferred), false);
  }

  private static Peer in(String id, long free, String region) {
    return Stage.peer(id, free, Map.of("region", region));
  }

  // ---- whom a new pin gets

  @Test
  void theMostFreeSpaceFirst() {
    assertEquals(List.of("b"), of(List.of(), THREE).allocate(fresh(1, 1)));
    assertEquals(List.of("b", "c", "a"), of(List.of(), THREE).allocate(fresh(1, 5)));
    assertEquals(List.of("a", "b", "c"), of(List.of(), THREE).everyone());
  }

  @Test
  void equalOnesByTheirIds() {
    List<Peer> equal = List.of(Stage.peer("c", 5), Stage.peer("a", 5), Stage.peer("b", 5));
    assertEquals(List.of("a", "b", "c"), of(List.of(), equal).allocate(fresh(3, 3)));
  }

  @Test
  void askedAgainItAnswersTheSame() {
    Allocator allocator = of(List.of(), THREE);
    List<String> first = allocator.allocate(fresh(2, 2));
    assertEquals(first, allocator.allocate(fresh(2, 2)));
    assertEquals(List.of("b", "c", "a"), allocator.allocate(fresh(3, 3)));
  }

  @Test
  void manyPinsGoWhereThereIsRoomForEach() {
    Candidates peers =
        candidates(
            List.of(), List.of(Stage.peer("a", 1_000), Stage.peer("b", 1_001), in("c", 500, "")));
    Map<String, Integer> given = new TreeMap<>();
    for (int i = 0; i < 500; i++) {
      new BalancedAllocator(peers)
          .allocate(fresh(1, 1))
          .forEach(peer -> given.merge(peer, 1, Integer::sum));
    }
    assertEquals(Map.of("a", 200, "b", 200, "c", 100), given);
  }

  @Test
  void aLongQueueCounts() {
    queues.put("b", new AtomicLong(300));
    Candidates peers = candidates(List.of(), List.of(Stage.peer("a", 10), Stage.peer("b", 11)));
    for (int i = 0; i < 200; i++) {
      assertEquals(List.of("a"), new BalancedAllocator(peers).allocate(fresh(1, 1)));
    }
  }

  @Test
  void aFullPeerIsLeftOutOneThatDoesNotTellIsNot() {
    List<Peer> peers = List.of(Stage.peer("full", 0), Stage.peer("a", 5), Stage.peer("b", -1));
    assertEquals(List.of("a", "b"), of(List.of(), peers).allocate(fresh(1, 3)));
    assertEquals(Set.of(new Absence("full", true, 0)), missing);
    assertThrows(ProblemException.class, () -> of(List.of(), peers).allocate(fresh(3, 3)));
    assertEquals(
        List.of("full"), of(List.of(), peers).allocate(on(List.of("full"), 1, 1)), "but kept");
  }

  @Test
  void endlessRoomOverflowsNothing() {
    List<Peer> peers =
        List.of(in("a", Long.MAX_VALUE, "eu"), in("b", Long.MAX_VALUE, "eu"), in("c", 1_000, "us"));
    assertEquals(List.of("a"), of(List.of("region"), peers).allocate(fresh(1, 1)));
  }

  @Test
  void theOwnersWishComesFirst() {
    assertEquals(List.of("a", "b"), of(List.of(), THREE).allocate(fresh(2, 2, "a", "gone")));
    assertEquals(List.of("a", "c"), of(List.of(), THREE).allocate(fresh(1, 2, "a", "c")));
  }

  // ---- what a pin has

  @Test
  void aPinIsKeptAtItsMostPeers() {
    assertEquals(List.of("a", "b", "c"), of(List.of(), THREE).allocate(on(List.of("a"), 1, 3)));
    assertEquals(List.of("a", "b"), of(List.of(), THREE).allocate(on(List.of("a"), 2, 2)));
    assertEquals(
        List.of("a", "c"), of(List.of(), THREE).allocate(on(List.of("a", "c", "b"), 1, 2)));
    assertEquals(Set.of(), missing);
  }

  @Test
  void anOutageChangesNothingWhileTheFewestAreThere() {
    List<Peer> alive = List.of(Stage.peer("b", 30), Stage.peer("c", 20));
    List<String> both = List.of("a", "b");
    assertEquals(
        both,
        new BalancedAllocator(candidates(List.of(), alive, Set.of("a", "b", "c")))
            .allocate(on(both, 2, 2)),
        "one is away");
    assertEquals(
        List.of("b", "c", "a"),
        new BalancedAllocator(candidates(List.of(), alive, Set.of("b", "c")))
            .allocate(on(both, 1, 2)),
        "one has never joined");
    Candidates lost = candidates(List.of(), alive, Set.of("b", "c"), Set.of("a"));
    assertEquals(
        List.of("b", "a"), new BalancedAllocator(lost).allocate(on(both, 1, 2)), "one is lost");
    assertEquals(
        List.of("b", "c", "a"),
        new BalancedAllocator(lost).allocate(on(both, 2, 2)),
        "another takes over, and the copy is kept");
  }

  @Test
  void allocate_surplusPeers_choosesTheFirstHolders() {
    List<String> three = List.of("a", "b", "c");
    assertEquals(List.of("a", "b"), of(List.of(), THREE).allocate(on(three, 2, 2)));
    Demand copying = new Demand(three, Set.of("a", "c"), Set.of(), 2, 2, List.of(), false);
    assertEquals(List.of("a", "c"), of(List.of(), THREE).allocate(copying), "b has yet to begin");
  }

  @Test
  void allocate_otherPreferredPeer_choosesIt() {
    assertEquals(List.of("c"), of(List.of(), THREE).allocate(on(List.of("a"), 1, 1, "c")));
    assertEquals(List.of("c"), of(List.of(), THREE).allocate(on(List.of("c", "a"), 1, 1, "c")));
  }

  @Test
  void whoGivesUpIsReplacedAFewTimes() {
    Demand one = new Demand(List.of("b"), Set.of(), Set.of("b"), 1, 1, List.of(), false);
    assertEquals(List.of("c"), of(List.of(), THREE).allocate(one));
    Demand two = new Demand(List.of("b", "c"), Set.of(), Set.of("b", "c"), 1, 1, List.of(), false);
    assertEquals(List.of(), of(List.of(), THREE).allocate(two));
    Demand done = new Demand(List.of("b", "c"), Set.of("c"), Set.of("b"), 1, 1, List.of(), false);
    assertEquals(List.of("c"), of(List.of(), THREE).allocate(done));
  }

  // ---- tags

  @Test
  void valuesOfATagTakeTurnsTheFreestFirst() {
    List<Peer> peers =
        List.of(
            in("eu1", 100, "eu"),
            in("eu2", 90, "eu"),
            in("eu3", 80, "eu"),
            in("us1", 10, "us"),
            in("us2", 5, "us"),
            in("as1", 200, "as"));
    // eu has 270 free, as 200, us 15.
    assertEquals(
        List.of("eu1", "as1", "us1", "eu2", "us2", "eu3"),
        of(List.of("region"), peers).allocate(fresh(6, 6)));
    assertEquals(List.of("us2", "eu1"), of(List.of("region"), peers).allocate(fresh(2, 2, "us2")));
  }

  @Test
  void withinAValueTheNextTagCounts() {
    List<Peer> peers = new ArrayList<>();
    for (String region : List.of("eu", "us")) {
      for (String rack : List.of("r1", "r2")) {
        for (int i = 0; i < 2; i++) {
          long free = (region.equals("eu") ? 100 : 0) + (rack.equals("r1") ? 10 : 0) + i;
          peers.add(Stage.peer(region + rack + i, free, Map.of("region", region, "rack", rack)));
        }
      }
    }
    assertEquals(
        List.of("eur11", "usr11", "eur21", "usr21"),
        of(List.of("region", "rack"), peers).allocate(fresh(4, 4)));
  }

  @Test
  void whoLacksATagIsNotChosen() {
    List<Peer> peers = List.of(in("a", 1, "eu"), Stage.peer("b", 100));
    assertEquals(List.of("a"), of(List.of("region"), peers).allocate(fresh(1, 2, "b")));
    assertEquals(
        List.of("b", "a"),
        of(List.of("region"), peers).allocate(on(List.of("b"), 1, 2)),
        "but kept");
  }

  @Test
  void saysWhatIsLacking() {
    Demand demand = new Demand(List.of("a"), Set.of(), Set.of(), 5, 7, List.of(), true);
    ProblemException e =
        assertThrows(ProblemException.class, () -> of(List.of(), THREE).allocate(demand));
    assertEquals(Problem.Kind.UNAVAILABLE, e.problem().kind());
    assertEquals("not_enough_peers", e.problem().code());
    assertEquals(
        "not enough peers to allocate CID. Needed at least: 4. Wanted at most: 6. Available"
            + " candidates: 2. See logs for more info.",
        e.problem().message());
    assertEquals(3, of(List.of(), THREE).allocate(demand.lenient()).size());
  }

  @Test
  void byChanceNoValueHasTwoMoreThanAnotherThatHadRoom() {
    Random random = new Random(3);
    for (int run = 0; run < 2_000; run++) {
      List<Peer> peers = new ArrayList<>();
      Map<String, Integer> room = new TreeMap<>();
      int count = 1 + random.nextInt(20);
      for (int i = 0; i < count; i++) {
        String region = "r" + random.nextInt(4);
        peers.add(in("p" + i, 1 + random.nextInt(5), region));
        room.merge(region, 1, Integer::sum);
      }
      int min = 1 + random.nextInt(count);
      int max = min + random.nextInt(3);
      List<String> chosen = of(List.of("region"), peers).allocate(fresh(min, max));
      assertEquals(Math.min(max, count), chosen.size());
      assertEquals(chosen.size(), new HashSet<>(chosen).size());
      Map<String, Integer> taken = new TreeMap<>();
      room.keySet().forEach(region -> taken.put(region, 0));
      for (String id : chosen) {
        taken.merge(
            "" + peers.get(Integer.parseInt(id.substring(1))).tags().get("region"),
            1,
            Integer::sum);
      }
      taken.forEach(
          (region, n) ->
              taken.forEach(
                  (other, m) ->
                      assertTrue(n <= m + 1 || m.equals(room.get(other)), taken + " of " + room)));
    }
  }

  @Test
  void allocate_randomHolders_reachesTheBestSpreadAndThenStays() {
    Random random = new Random(4);
    List<String> tags = List.of("region", "rack");
    for (int run = 0; run < 1_000; run++) {
      // An id starts with its region and rack.
      List<Peer> peers = new ArrayList<>();
      for (int i = 0; i < 7; i++) {
        String region = "" + random.nextInt(3);
        String rack = "" + random.nextInt(2);
        peers.add(
            Stage.peer(
                region + rack + i, 1 + random.nextInt(5), Map.of("region", region, "rack", rack)));
      }
      int factor = 1 + random.nextInt(5);
      int best =
          IntStream.range(0, 128)
              .filter(bits -> Integer.bitCount(bits) == factor)
              .map(bits -> crowding(subset(peers, bits)))
              .min()
              .orElseThrow();
      List<String> holders = subset(peers, random.nextInt(128));

      List<String> chosen = of(tags, peers).allocate(on(holders, factor, factor));

      assertEquals(best, crowding(chosen), holders + " to " + chosen);
      List<String> moving = Stream.concat(chosen.stream(), holders.stream()).distinct().toList();
      assertEquals(chosen, of(tags, peers).allocate(on(holders, factor, factor).on(moving)));
      if (holders.size() == factor) {
        boolean poor = crowding(holders) > best;
        assertEquals(poor, !chosen.equals(holders));
        assertEquals(
            poor,
            candidates(tags, peers).confirmations().topology().pool("").isPoorlySpread(holders));
      }
    }
  }

  private static List<String> subset(List<Peer> peers, int bits) {
    return IntStream.range(0, peers.size())
        .filter(i -> (bits >> i & 1) == 1)
        .mapToObj(i -> peers.get(i).id())
        .toList();
  }

  /// Counts the pairs in one region, and then those in one rack.
  private static int crowding(List<String> ids) {
    int sum = 0;
    for (String a : ids) {
      for (String b : ids) {
        sum += (a.regionMatches(0, b, 0, 1) ? 100 : 0) + (a.regionMatches(0, b, 0, 2) ? 1 : 0);
      }
    }
    return sum;
  }

  @Test
  void allocate_onlyOtherDomainIsBusy_defersTheReplica() {
    Candidates peers =
        candidates(
            List.of("region"), List.of(in("a", 1, "eu"), in("b", 9, "eu"), in("c", 1, "us")));
    BalancedAllocator allocator = new BalancedAllocator(peers, "c"::equals, false);
    assertEquals(List.of("a"), allocator.allocate(on(List.of("a"), 2, 2)));
    assertEquals(Set.of("c"), allocator.deferred());
  }

  @Test
  void aPinOnAllPeersNeedsFewEnough() {
    Set<String> few = ids(BalancedAllocator.PEERS_OF_PIN_MAX);
    assertEquals(
        few.size(), new BalancedAllocator(candidates(List.of(), List.of(), few)).everyone().size());
    Allocator many =
        new BalancedAllocator(
            candidates(List.of(), List.of(), ids(BalancedAllocator.PEERS_OF_PIN_MAX + 1)));
    ProblemException refused = assertThrows(ProblemException.class, many::everyone);
    assertEquals("too_many_peers_for_pin", refused.problem().code());
  }

  private static Set<String> ids(int count) {
    return IntStream.range(0, count).mapToObj(i -> "peer" + i).collect(Collectors.toSet());
  }
}
