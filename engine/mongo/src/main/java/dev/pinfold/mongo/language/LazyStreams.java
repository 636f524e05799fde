package dev.pinfold.mongo.language;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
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

  /// Returns the items of a stream, followed by those of one that is created only when the first
  /// has ended.
  public static <T> Stream<T> concat(Stream<T> first, Supplier<Stream<T>> second) {
    List<Stream<T>> streams = new ArrayList<>(List.of(first));
    List<Iterator<T>> iterators = new ArrayList<>(List.of(first.iterator()));
    return LazyStreams.<T>stream(
            () -> {
              if (streams.size() == 1 && !iterators.getLast().hasNext()) {
                streams.add(second.get());
                iterators.add(streams.getLast().iterator());
              }
              return iterators.getLast().hasNext() ? iterators.getLast().next() : null;
            })
        .onClose(() -> streams.forEach(Stream::close));
  }
}
