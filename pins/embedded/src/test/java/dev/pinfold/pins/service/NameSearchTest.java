package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.RequestQuery.NameMatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameSearchTest {

  /// The store searches only the name index of the small owner, and first the newest documents of
  /// the large one.
  @ParameterizedTest
  @ValueSource(ints = {200, 4_500})
  void returnsTheSameAsFilteringAllRequests(int requests, @TempDir Path directory) {
    try (Stage stage = new Stage(directory)) {
      stage.alive("a");
      Owner owner = stage.owners.create("o", Quota.UNLIMITED);
      List<Wish> wishes =
          IntStream.range(0, requests)
              .mapToObj(i -> Wish.of(Stage.cid(i), Stage.named(i % 9 == 0 ? "" : "File" + i), true))
              .toList();
      stage.service.want(owner, wishes).forEach(Outcome::orThrow);
      RequestQuery all = RequestQuery.of(owner.number());
      List<String> names = names(stage.store, all);
      assertEquals(requests, names.size());

      for (String words : List.of("file", "7", "e19", "77 file", "missing", " ")) {
        NameMatch match = NameMatch.words(words);
        assertEquals(
            names.stream().filter(match.matcher()).toList(),
            names(stage.store, all.withName(match)),
            words);
      }
    }
  }

  private static List<String> names(PinStore store, RequestQuery query) {
    List<String> names = new ArrayList<>();
    String token = null;
    do {
      PinStore.RequestPage page = store.requests(query, 100, token);
      page.requests().forEach(request -> names.add(request.spec().name()));
      token = page.next();
    } while (token != null);
    return names;
  }
}
