package dev.pinfold.shards.leader;

import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The commit records of the cross-shard transactions that this shard has decided. A missing record
/// means that the transaction aborted (presumed abort), so a record is deleted only when no
/// participant can still ask for it.
///
/// Safe for use by many threads, but only one may call [#sweep].
final class Decisions {
  private static final int DELETED_AT_ONCE = 500;

  private final LeaderContext context;

  /// The ids of the records that existed at the last sweep.
  private List<String> old = List.of();

  private long swept = System.nanoTime();

  Decisions(LeaderContext context) {
    this.context = context;
  }

  /// Returns whether a transaction committed. A transaction that is still open is aborted first, so
  /// the result is final.
  boolean isCommitted(String transaction) {
    Session open = context.sessions.get(transaction);
    if (open != null) {
      open.cancel();
    }
    if (!context.tasks.await(
        () -> !context.sessions.containsKey(transaction), LeaderContext.TIMEOUT)) {
      throw context.elsewhere("a transaction is still committing");
    }
    long start = System.nanoTime();
    boolean committed = participants(transaction) != null;
    context.confirm(start);
    return committed;
  }

  private int @Nullable [] participants(String transaction) {
    return context.decisions.get(transaction, int[].class);
  }

  boolean areGone() {
    return context.database.collection(context.decisions.collection()).count() == 0;
  }

  /// Deletes the records that are older than the retention time and that no participant still
  /// needs.
  boolean sweep() {
    if (System.nanoTime() - swept < Request.Outcome.KEPT.toNanos()) {
      return false;
    }
    List<String> due = old;
    old = context.decisions.ids();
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
                context.database.transact(
                    transaction -> {
                      some.forEach(id -> transaction.delete(context.decisions.collection(), id));
                      return true;
                    }));
    return false;
  }

  /// Returns the ids of a shard's prepared transactions, or empty if the shard is unavailable.
  private Optional<Set<String>> prepared(int shard) {
    Router router = context.host.router();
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
      if (!RetryableErrors.isRetryable(e)) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
