package dev.pinfold.shards.leader;

import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.RetryableErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A barrier that stops cross-shard transactions from committing while a view takes its snapshots.
/// Single-shard transactions bypass it. See docs/locking/shards.md.
///
/// Safe for use by many threads.
final class Gate {
  /// The longest time that one view may keep the gate closed.
  private static final Duration CLOSED_MAX = Duration.ofSeconds(1);

  /// The state of the gate when a view closed it.
  ///
  /// @param admitted the number of transactions admitted until then
  record Closure(long age, long since, long admitted, Reply.Seen seen) {}

  private final List<Closure> closures = new ArrayList<>();
  private final Set<String> pending = new HashSet<>();

  /// The timestamps of the transactions that are waiting for admission, by transaction id.
  private final Map<String, Long> held = new HashMap<>();

  private long admitted;

  /// Admits a transaction, after waiting until all older views have taken their snapshots.
  synchronized void admit(String transaction, long age) {
    held.put(transaction, age);
    try {
      while (closures.stream()
          .anyMatch(
              closure ->
                  closure.age() < age
                      && System.nanoTime() - closure.since() < CLOSED_MAX.toNanos())) {
        wait(CLOSED_MAX.toMillis() / 10);
      }
    } catch (InterruptedException _) {
      throw RetryableErrors.elsewhere("the leader term has ended");
    } finally {
      held.remove(transaction);
    }
    pending.add(transaction);
    admitted++;
  }

  synchronized void leave(String transaction) {
    pending.remove(transaction);
  }

  synchronized Set<String> pending() {
    return Set.copyOf(pending);
  }

  /// Returns whether all the given transactions have ended.
  synchronized boolean haveLeft(Set<String> transactions) {
    return transactions.stream().noneMatch(pending::contains);
  }

  /// Closes the gate for a view. The view must take its snapshot after this call.
  ///
  /// @param before the view's previous closure, or null
  synchronized Closure close(long age, @Nullable Closure before) {
    closures.remove(before);
    Set<String> younger =
        held.entrySet().stream()
            .filter(each -> each.getValue() > age)
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    closures.add(
        new Closure(
            age,
            before == null ? System.nanoTime() : before.since(),
            admitted,
            new Reply.Seen(pending(), younger)));
    return closures.getLast();
  }

  /// Reopens the gate for a view.
  ///
  /// @return whether no transaction was admitted since the view closed it
  synchronized boolean open(Closure closure) {
    closures.remove(closure);
    notifyAll();
    return closure.admitted() == admitted;
  }
}
