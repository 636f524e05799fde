package dev.pinfold.mongo.language;

import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Creates streams that fetch their items lazily, one at a time.
public final class LazyStreams {
  private LazyStreams() {}

  /// Returns a stream of a supplier's items.
  ///
  /// @param next returns null at the end, and is not called again after that
  public static <T> Stream<T> stream(Supplier<@Nullable T> next) {
    return StreamSupport.stream(
        new Spliterators.AbstractSpliterator<T>(Long.MAX_VALUE, Spliterator.ORDERED) {
          private boolean ended;

          @Override
          public boolean tryAdvance(Consumer<? super T> action) {
            T item = ended ? null : next.get();
            ended = item == null;
            if (item != null) {
              action.accept(item);
            }
            return item != null;
          }
        },
        false);
  }
}
