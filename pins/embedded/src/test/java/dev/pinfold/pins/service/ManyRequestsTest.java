package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore.RequestPage;
import dev.pinfold.pins.PinStore.Tally;
import dev.pinfold.pins.RequestQuery;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests lists and counts with more requests per status than the store contract uses, so that
/// different indexes are chosen.
class ManyRequestsTest {

  private static final int PINS = 2_600;

  @TempDir Path directory;

  private static List<PinRequest> list(Stage stage, RequestQuery query) {
    List<PinRequest> all = new ArrayList<>();
    String token = null;
    do {
      RequestPage page = stage.store.requests(query, 1_000, token);
      all.addAll(page.requests());
      token = page.next();
    } while (token != null);
    return all;
  }

  private static RequestQuery.NameMatch exactly(String name) {
    return new RequestQuery.NameMatch(name, RequestQuery.NameMatch.Kind.WHOLE, false);
  }

  private static Wish wish(int n) {
    PinSpec.Builder spec =
        Stage.everywhere().toBuilder().metadata(Map.of("third", "" + n % 3, "rare", "" + n % 700));
    spec.name(n % 2 == 0 ? "common" : "name" + n);
    return Wish.of(Stage.cid(n), spec.tags(n % 2 == 0 ? List.of("even") : List.of()).build(), true);
  }

  @Test
  void theyAreThoseOfAllRequests() {
    try (Stage stage = new Stage(directory)) {
      stage.alive("a");
      Owner owner = stage.owners.create("o", Quota.UNLIMITED);
      stage
          .service
          .want(owner, IntStream.range(0, PINS).mapToObj(ManyRequestsTest::wish).toList())
          .forEach(Outcome::orThrow);
      stage.work.verify(
          IntStream.range(0, PINS)
              .filter(n -> n % 7 < 4)
              .mapToObj(n -> new Command.Verify(Stage.cid(n), "a", true))
              .toList());
      IntStream.of(6, 20, 706)
          .forEach(n -> stage.tell(Stage.cid(n), "a", Command.Observation.PINNING));
      RequestQuery whole = RequestQuery.of(owner.number());
      List<PinRequest> all = list(stage, whole);
      assertEquals(PINS, all.size());
      Instant middle = Instant.ofEpochMilli(all.get(PINS / 2).id().millis());
      for (RequestQuery conditions :
          List.of(
              whole.withMetadata(Map.of("third", "0")),
              whole.withMetadata(Map.of("third", "0", "rare", "6")),
              whole
                  .withMetadata(Map.of("third", "0"))
                  .withTags(Set.of("even"))
                  .withTimes(null, middle),
              whole.withMetadata(Map.of("third", "0")).withName(exactly("name21")),
              whole.withMetadata(Map.of("third", "0")).withName(exactly("common")),
              whole.withMetadata(Map.of("rare", "6")).withName(exactly("common")),
              whole.withTimes(middle, null))) {
        for (Set<PinStatus> statuses :
            List.of(
                Set.<PinStatus>of(),
                Set.of(PinStatus.PINNED),
                Set.of(PinStatus.PINNING),
                Set.of(PinStatus.FAILED),
                Set.of(PinStatus.QUEUED, PinStatus.PINNING))) {
          RequestQuery query = conditions.withStatuses(statuses);
          List<PinRequest> expected = all.stream().filter(query::matches).toList();
          assertEquals(expected, list(stage, query), query::toString);
          assertEquals(
              new Tally(expected.size(), true), stage.store.count(query, PINS), query::toString);
          assertEquals(
              new Tally(Math.min(2, expected.size()), expected.size() <= 2),
              stage.store.count(query, 2));
        }
      }
    }
  }
}
