package dev.pinfold.shards.router;

import dev.pinfold.documents.ReadView;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One moment of some shards, in which each transaction is whole or not at all:
/// docs/locking/shards.md.
///
/// Under the lock of its view.
final class Cut implements AutoCloseable {
  private final List<Leg> legs = new ArrayList<>();

  /// Takes it, once.
  ///
  /// @param age kept over the tries of a view, so that transactions cannot keep it waiting
  Cut(Router router, List<Route> routes, long age) {
    try {
      routes.forEach(route -> legs.add(router.open(route)));
      Patience patience = router.patience();
      while (!take(age)) {
        patience.after(
            Refusals.elsewhere("a transaction of several shards waits for its decision"));
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private boolean take(long age) {
    boolean alone = legs.size() == 1;
    List<Reply.Seen> seen =
        Leg.askAll(
            legs, leg -> new Request.Look(leg.route(), age, alone), Reply.Seen.class, () -> {});
    Set<String> held =
        seen.stream().flatMap(each -> each.held().stream()).collect(Collectors.toSet());
    return alone
        || (seen.stream().allMatch(each -> held.containsAll(each.pending()))
            && !Leg.askAll(legs, _ -> new Request.Confirm(), Boolean.class, () -> {})
                .contains(false));
  }

  /// Those that own some slots, or all; null if it lacks one.
  @Nullable List<Leg> legs(@Nullable Set<Integer> slots) {
    if (slots == null) {
      return legs.stream().mapToLong(leg -> leg.route().slots().size()).sum() == ReadView.SLOTS
          ? legs
          : null;
    }
    List<Leg> owners =
        legs.stream().filter(leg -> slots.stream().anyMatch(leg.route().slots()::has)).toList();
    return slots.stream()
            .allMatch(slot -> owners.stream().anyMatch(leg -> leg.route().slots().has(slot)))
        ? owners
        : null;
  }

  boolean has(Leg leg) {
    return legs.contains(leg);
  }

  @Override
  public void close() {
    legs.forEach(Leg::end);
  }
}
