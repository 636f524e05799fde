package dev.pinfold.shards.router;

import dev.pinfold.shards.wire.Request;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The shards as a view or a transaction reads them.
interface Reach {
  /// Those that own some slots, or all.
  List<Leg> legs(@Nullable Set<Integer> slots);

  /// Asks some of them at once.
  <T> List<T> ask(List<Leg> legs, Function<Leg, Request> request, Class<T> reply);

  /// A number for a cursor.
  int cursor();

  /// Reads by it. If that loses a shard and may go on at a later moment, it is run again.
  <T extends @Nullable Object> T reading(Supplier<T> read);

  /// Closes a cursor on those of its shards that still have it.
  void close(List<Leg> legs, int cursor);
}
