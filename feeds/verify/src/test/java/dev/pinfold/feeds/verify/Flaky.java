package dev.pinfold.feeds.verify;

import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A real sink behind a line that fails as a test says.
final class Flaky implements Sink {
  /// Whether each second item is to come again later.
  volatile boolean refusesHalf;

  /// Rows that are refused for good.
  volatile Predicate<Row> poison = _ -> false;

  /// Rows that make the whole write fail with an error that does not blame them.
  volatile Predicate<Row> crashes = _ -> false;

  /// Asked before and after each write and save: whether the line breaks there.
  volatile BooleanSupplier breaks = () -> false;

  /// Of the batches that came.
  final List<Integer> sizes = new CopyOnWriteArrayList<>();

  private final Sink sink;

  Flaky(Sink sink) {
    this.sink = sink;
  }

  @Override
  public Pace pace() {
    return sink.pace();
  }

  private void pass() throws IOException {
    if (breaks.getAsBoolean()) {
      throw new IOException("the line is broken");
    }
  }

  @Override
  public Copy open() throws IOException {
    return new Line(sink.open());
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }

  private final class Line implements Copy {
    private final Copy copy;

    Line(Copy copy) {
      this.copy = copy;
    }

    @Override
    public Map<String, Refusal> write(Batch batch) throws IOException {
      pass();
      sizes.add(batch.size());
      if (batch.rows().stream().anyMatch(crashes)) {
        throw new IOException("internal error");
      }
      Map<String, Refusal> refusals = new HashMap<>();
      List<String> keys = batch.keys();
      for (int i = 1; refusesHalf && i < keys.size(); i += 2) {
        refusals.put(keys.get(i), new Refusal("busy", false));
      }
      batch.rows().stream()
          .filter(poison)
          .forEach(row -> refusals.put(row.key(), new Refusal("poison", true)));
      if (refusals.size() == keys.size()) {
        return refusals;
      }
      refusals.putAll(
          copy.write(
              batch.only(
                  keys.stream()
                      .filter(key -> !refusals.containsKey(key))
                      .collect(Collectors.toSet()))));
      pass();
      return refusals;
    }

    @Override
    public void save(String progress, long stamp) throws IOException {
      pass();
      copy.save(progress, stamp);
      pass();
    }

    @Override
    public @Nullable String progress() throws IOException {
      return copy.progress();
    }

    @Override
    public boolean buffers() {
      return copy.buffers();
    }

    @Override
    public List<Row> differing(List<Row> rows) throws IOException {
      return copy.differing(rows);
    }

    @Override
    public Page<String> keys(@Nullable String after, int max) throws IOException {
      return copy.keys(after, max);
    }

    @Override
    public void close() throws IOException {
      copy.close();
    }
  }
}
