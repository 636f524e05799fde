package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The commands, routes, metrics and configuration keys of the last release still exist.
class ListingTest {

  /// Lost replicas are replaced by default, and the server rejects agents that do not confirm their
  /// replicas. Those of 1.0.0 send the field. Metrics need a token beyond loopback. Stores in
  /// format 4 are converted.
  private static final List<String> ACCEPTED =
      List.of(
          "gone: config reallocate-after defaults to 0s",
          "gone: config store-format defaults to 4",
          "gone: http admin GET /metrics is open to anybody",
          "new: http admin PUT /v1/peers/{peer} body needs .confirmation");

  @Test
  void whatWasReleasedIsThere() throws Exception {
    SortedSet<String> released = new TreeSet<>(Resources.lines("listing-9653f685.txt"));
    assertEquals(
        String.join("\n", ACCEPTED),
        String.join("\n", Comparison.broken(released, Listing.all())),
        "incompatible changes since 1.0.0");
  }

  @Test
  void whatVanishesOrIsDemandedIsNamed() {
    Set<String> released =
        Set.of("command a", "command a --b", "command a --n needs at most 9", "command a --n");
    assertEquals(List.of(), Comparison.broken(released, released));
    assertEquals(
        List.of("gone: command a --b"),
        Comparison.broken(released, Set.of("command a", "command a --n")));
    Set<String> more = new TreeSet<>(released);
    more.addAll(List.of("command c", "command c needs --d"));
    assertEquals(List.of(), Comparison.broken(released, more));
    more.add("command a needs --c");
    assertEquals(List.of("new: command a needs --c"), Comparison.broken(released, more));
  }

  @Test
  void aBoundMayBecomeWider() {
    Set<String> released = Set.of("x", "x needs at most 9 elements", "x needs at least 2");
    assertEquals(
        List.of(),
        Comparison.broken(
            released, Set.of("x", "x needs at most 10 elements", "x needs at least 1")));
    assertEquals(
        List.of("new: x needs at least 3"),
        Comparison.broken(released, Set.of("x", "x needs at least 3")));
    assertEquals(
        List.of("new: x needs at most 7"),
        Comparison.broken(released, Set.of("x", "x needs at most 7")));
  }
}
