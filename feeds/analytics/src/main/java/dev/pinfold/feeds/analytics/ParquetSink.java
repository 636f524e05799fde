package dev.pinfold.feeds.analytics;

import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;

/// A sink that appends every version and every deletion of a row to Parquet files. The version with
/// the highest fencing token is current; the others form the history that usage reports need.
/// Nothing is ever deleted, so the sink cannot be rebuilt.
///
/// @param scratch a local working directory, which this sink empties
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
