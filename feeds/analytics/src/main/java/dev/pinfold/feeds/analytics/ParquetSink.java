package dev.pinfold.feeds.analytics;

import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;

/// Parquet files that keep each state of each row, and its removal: the row with the greatest
/// stamp is the present, the others are the history that bills are made of. So nothing is ever
/// deleted, and there is no rebuild.
///
/// @param scratch a directory of its own on this machine, which it empties
public record ParquetSink(ParquetFiles files, Row.Kind kind, Path scratch, Clock clock)
    implements Sink {
  private static final Pace PACE =
      new Pace(5_000, 20_000, Duration.ofSeconds(5), Duration.ofMinutes(10));

  @Override
  public Pace pace() {
    return PACE;
  }

  @Override
  public Copy open() throws IOException {
    return new ParquetCopy(files, kind, scratch, clock);
  }

  @Override
  public void close() {
    files.target().close();
  }
}
