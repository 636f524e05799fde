package dev.pinfold.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares [Requests] with a sorted map.
class RequestsTest {

  private static final Pin EMPTY =
      Pin.bare(
          Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, new byte[32])),
          PinSpec.DEFAULT,
          Instant.EPOCH);

  private static RequestRef draw(RequestId id, Random random) {
    return new RequestRef(
        id,
        random.nextInt(40) == 0,
        random.nextInt(10) == 0 ? PinMode.DIRECT : PinMode.RECURSIVE,
        1,
        random.nextInt(50) == 0 ? 3 : 1,
        random.nextInt(5) == 0
            ? new ClassLabel("größe", random.nextBoolean(), id.owner(), -7)
            : null,
        random.nextInt(5) == 0
            ? new TierLabel(Tier.WARM, true, id.owner(), -8, 2, Instant.ofEpochSecond(99))
            : null,
        random.nextInt(20) == 0 ? PinStatus.FAILED : null,
        random.nextInt(8) == 0);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void changes_inAnyOrder_matchASortedMapAndWriteFewPages(long seed) {
    Random random = new Random(seed);
    NavigableMap<RequestId, RequestRef> expected = new TreeMap<>();
    Requests requests = Requests.NONE;
    for (int step = 0; step < 1_500; step++) {
      int owner = 1 + random.nextInt(100);
      RequestId id =
          random.nextInt(8) == 0
              ? RequestId.ofRetention(owner, 0, step)
              : RequestId.of(random.nextInt(4) == 0 ? random.nextInt(step + 1) : step, owner, step);
      // The list grows, and then shrinks to nothing.
      boolean removes = random.nextInt(10) < (step < 700 ? 2 : 9);
      if (!expected.isEmpty() && (removes || random.nextInt(6) == 0)) {
        id =
            random.nextBoolean()
                ? expected.firstKey()
                : List.copyOf(expected.keySet()).get(random.nextInt(expected.size()));
      }
      Requests before = requests;
      RequestRef old = expected.remove(id);
      RequestRef next = removes ? null : expected.computeIfAbsent(id, key -> draw(key, random));
      requests = (next == null ? before.without(id) : before.with(next)).paged();

      List<RequestRef> all = List.copyOf(expected.values());
      assertEquals(all, List.copyOf(requests));
      assertEquals(Requests.of(all), requests);
      assertEquals(next, requests.find(id));
      assertEquals(
          all.stream().filter(ref -> ref.id().payer() == owner).toList(), requests.ofPayer(owner));
      assertEquals(RequestRef.leading(all), RequestRef.leading(requests.kinds()));
      assertEquals(
          all.stream().map(RequestRef::kind).distinct().toList(),
          requests.kinds().stream().map(RequestRef::kind).distinct().toList());
      assertEquals(
          Objects.equals(old, next) ? List.of() : List.of(id),
          RequestChange.between(EMPTY.withRequests(before), EMPTY.withRequests(requests)).stream()
              .map(RequestChange::id)
              .toList());
      assertTrue(requests.inline().size() <= Requests.INLINE_MAX);
      assertTrue(requests.pagesNotIn(before).size() <= 2);
      for (RequestPage page : requests.pagesNotIn(before)) {
        assertEquals(
            page.refs(),
            Objects.requireNonNull(RequestPage.decode(page.name(), page.bytes())).refs());
      }
    }
  }

  @Test
  void decode_flippedBit_returnsNull() {
    RequestPage page = new RequestPage(List.of(draw(RequestId.of(1, 1, 1), new Random(1))));
    byte[] bytes = page.bytes();
    bytes[3] ^= 1;
    assertNull(RequestPage.decode(page.name(), bytes));
  }

  @Test
  void storedSpec_labelsOfSeveralRequests_areRestored() {
    Random random = new Random(4);
    List<RequestRef> refs =
        Stream.concat(
                Stream.of(RequestRef.of(RequestId.of(0, 1, 0), true, PinSpec.DEFAULT)),
                Stream.iterate(1, i -> i + 1)
                    .limit(30)
                    .map(i -> draw(RequestId.of(i, i, 0), random)))
            .toList();
    Pin pin = PlacementNotes.withLeaving(EMPTY.withRequests(refs), "peer");
    PinSpec stored = PlacementNotes.storedSpec(pin, refs);

    assertEquals("@leaving peer", stored.userAllocations().getLast());
    assertEquals(
        pin,
        PlacementNotes.fromStored(
            pin.withRequests(
                refs.stream().map(ref -> ref.withLabels(null, null)).toList(),
                stored,
                pin.created())));
  }
}
