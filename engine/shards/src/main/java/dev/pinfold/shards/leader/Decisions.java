package dev.pinfold.shards.leader;

import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The commits by which this shard has decided transactions of several. No record means no commit;
/// so a record goes only when nobody can ask for it any more.
///
/// Safe for use by many threads; one sweeps.
final class Decisions {
  private static final int DELETED_AT_ONCE = 500;

  private final Office office;

  /// Those that were there at the last sweep.
  private List<String> old = List.of();

  private long swept = System.nanoTime();

  Decisions(Office office) {
    this.office = office;
  }

  /// Whether a transaction is committed. If it is not, it is ended first.
  boolean isCommitted(String transaction) {
    Session open = office.sessions.get(transaction);
    if (open != null) {
      open.cancel();
    }
    if (!office.chores.await(() -> !office.sessions.containsKey(transaction), Office.PATIENCE)) {
      throw office.elsewhere("a transaction is being decided");
    }
    long start = System.nanoTime();
    boolean committed = participants(transaction) != null;
    office.confirm(start);
    return committed;
  }

  private int @Nullable [] participants(String transaction) {
    return office.decisions.get(transaction, int[].class);
  }

  boolean areGone() {
    return office.database.collection(office.decisions.collection()).count() == 0;
  }

  /// Deletes those that are old, and that no shard waits for.
  boolean sweep() {
    if (System.nanoTime() - swept < Request.Outcome.KEPT.toNanos()) {
      return false;
    }
    List<String> due = old;
    old = office.decisions.ids();
    swept = System.nanoTime();
    Map<Integer, Optional<Set<String>>> waiting = new HashMap<>();
    due.stream()
        .filter(
            transaction -> {
              int[] shards = participants(transaction);
              return shards != null
                  && IntStream.of(shards)
                      .allMatch(
                          shard ->
                              waiting
                                  .computeIfAbsent(shard, this::prepared)
                                  .filter(all -> !all.contains(transaction))
                                  .isPresent());
            })
        .gather(Gatherers.windowFixed(DELETED_AT_ONCE))
        .forEach(
            some ->
                office.database.transact(
                    transaction -> {
                      some.forEach(id -> transaction.delete(office.decisions.collection(), id));
                      return true;
                    }));
    return false;
  }

  /// What a shard has prepared; empty if it does not say.
  private Optional<Set<String>> prepared(int shard) {
    Router router = office.host.router();
    try {
      if (router.map().shard(shard) == null) {
        router.amend(null);
      }
      return Optional.of(
          router.map().shard(shard) == null
              ? Set.of()
              : router
                  .ask(shard, new Request.ListPrepared(shard), Reply.Prepared.class)
                  .transactions());
    } catch (ProblemException e) {
      if (!Refusals.isPassing(e)) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
