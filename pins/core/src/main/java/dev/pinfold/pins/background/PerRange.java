package dev.pinfold.pins.background;

import dev.pinfold.pins.KeyRange;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// One instance of a task's state for each range in which this server has a duty. An instance is
/// discarded when its range moves, and the next holder continues from the stored progress.
///
/// Not thread-safe.
public final class PerRange<T> {

  private final Ranges ranges;
  private final Duty duty;
  private final Function<KeyRange, T> open;
  private final Consumer<T> close;
  private final Map<KeyRange, T> instances = new LinkedHashMap<>();

  public PerRange(Ranges ranges, Duty duty, Function<KeyRange, T> open) {
    this(ranges, duty, open, _ -> {});
  }

  /// @param close releases the resources of an instance
  public PerRange(Ranges ranges, Duty duty, Function<KeyRange, T> open, Consumer<T> close) {
    this.ranges = ranges;
    this.duty = duty;
    this.open = open;
    this.close = close;
  }

  /// Returns the instances of the ranges that are held now.
  public Map<KeyRange, T> refresh() {
    List<KeyRange> held = ranges.held(duty);
    List.copyOf(instances.keySet()).stream()
        .filter(range -> !held.contains(range))
        .forEach(this::discard);
    held.forEach(range -> instances.computeIfAbsent(range, open));
    return Collections.unmodifiableMap(instances);
  }

  /// Runs a step in each range, and returns whether any has more work. A failure is thrown after
  /// the other ranges have had their turn.
  public boolean step(Predicate<T> step) {
    boolean more = false;
    RuntimeException failure = null;
    for (T instance : refresh().values()) {
      try {
        more |= step.test(instance);
      } catch (RuntimeException e) {
        failure = failure == null ? e : failure;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return more;
  }

  /// Discards the instance of a range. The next step creates another one.
  public void discard(KeyRange range) {
    T instance = instances.remove(range);
    if (instance != null) {
      close.accept(instance);
    }
  }

  public void clear() {
    List.copyOf(instances.keySet()).forEach(this::discard);
  }
}
