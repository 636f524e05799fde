package dev.pinfold.pins;

import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/// Reports the changes of a store's registry and usage counters, by any server. Not thread-safe.
public interface ChangeWatch extends AutoCloseable {

  /// Reports at least the changes that were acknowledged before this call, and after the start of
  /// the previous call or of the watch. It may repeat a change.
  ///
  /// @param records receives the kind and id of each exported record that was written or removed,
  ///     and possibly of other data
  /// @param accounts receives each owner or account whose usage a command has changed
  /// @throws dev.pinfold.base.ProblemException `changes_gone`
  void drain(BiConsumer<String, String> records, IntConsumer accounts);

  @Override
  default void close() {}
}
