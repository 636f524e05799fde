package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RequestSearchTest {

  private static final RequestQuery ALL = RequestQuery.of(RequestSearch.EVERYBODY);

  @TempDir Path directory;

  @Test
  void pagesOfAllOwnersHaveEachRequestOnceAndInOrder() {
    SplittableRandom random = new SplittableRandom(25);
    try (Stage stage = new Stage(directory)) {
      List<PinRequest> made = new ArrayList<>();
      for (int n = 0; n < 200; n++) {
        // Many share a millisecond, and some are so long that pages end early.
        PinSpec spec =
            Stage.everywhere().toBuilder()
                .tags(List.of("t" + n % 2))
                .metadata(Map.of("k", "v".repeat(n % 3 == 0 ? 50_000 : 1)))
                .build();
        PinService.Imported pin =
            new PinService.Imported(
                Stage.cid(n), spec, Stage.START.plusMillis(1L + random.nextInt(20)), List.of());
        Owner owner = stage.owners.ensure("o" + random.nextInt(1 + random.nextInt(5)));
        made.add(
            Objects.requireNonNull(
                stage.service.restore(owner, List.of(pin)).getFirst().orThrow().request()));
      }
      RequestSearch search = new RequestSearch(stage.store, stage.owners);
      for (RequestQuery query :
          List.of(
              ALL,
              ALL.withTags(Set.of("t1")),
              ALL.withTimes(Stage.START.plusMillis(5), Stage.START.plusMillis(15)))) {
        List<RequestId> wanted =
            made.stream()
                .filter(one -> query.withOwner(one.owner()).matches(one))
                .map(PinRequest::id)
                .sorted()
                .toList()
                .reversed();
        assertEquals(new PinStore.Tally(wanted.size(), true), search.count(query, 1_000));
        for (int max : List.of(1, 7, 1_000)) {
          List<RequestId> found = new ArrayList<>();
          RequestId behind = null;
          do {
            RequestSearch.Page page = search.list(query, max, behind);
            assertTrue(page.requests().size() <= Math.min(max, 120));
            page.requests().forEach(request -> found.add(request.id()));
            behind = page.next();
          } while (behind != null);
          assertEquals(wanted, found);
        }
      }
      assertFalse(search.count(ALL.withTags(Set.of("t1")), 50).exact());
      assertEquals(200, Objects.requireNonNull(search.totals()).get(PinStatus.QUEUED));
    }
  }

  @Test
  void ofVeryManyOwnersOnlyACidIsSearched() {
    try (Stage stage = new Stage(directory)) {
      stage.want(stage.owners.ensure("zoe"), Stage.cid(1), Stage.everywhere());
      IntStream.range(0, 1_000).forEach(n -> stage.owners.ensure("o" + n));
      RequestSearch search = new RequestSearch(stage.store, stage.owners);
      assertNull(search.totals());
      assertEquals(
          "too_many_owners",
          assertThrows(ProblemException.class, () -> search.list(ALL, 1, null)).problem().code());
      assertEquals(1, search.list(ALL.withCids(List.of(Stage.cid(1))), 9, null).requests().size());
    }
  }
}
