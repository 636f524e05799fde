package dev.pinfold.shards.leader;

import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps the transactions of several shards from committing across the moment of a view:
/// docs/locking/shards.md. Those of one shard do not pass it.
///
/// Safe for use by many threads.
final class Gate {
  /// For so long a view may keep it closed.
  private static final Duration CLOSED_MAX = Duration.ofSeconds(1);

  /// A view for which it is closed.
  ///
  /// @param admitted how many transactions were before
  record Closure(long age, long since, long admitted, Reply.Seen seen) {}

  private final List<Closure> closures = new ArrayList<>();
  private final Set<String> pending = new HashSet<>();

  /// The ages of those that wait to be admitted.
  private final Map<String, Long> held = new HashMap<>();

  private long admitted;

  /// Admits a transaction, when the views that are older have their moments.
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
      throw Refusals.elsewhere("the tenure has ended");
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

  /// Whether those that were pending have all ended.
  synchronized boolean haveLeft(Set<String> transactions) {
    return transactions.stream().noneMatch(pending::contains);
  }

  /// Closes it for a view, whose moment is to be taken behind the call.
  ///
  /// @param before its closure so far, or null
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

  /// Opens it for a view.
  ///
  /// @return whether no transaction was admitted meanwhile
  synchronized boolean open(Closure closure) {
    closures.remove(closure);
    notifyAll();
    return closure.admitted() == admitted;
  }
}
