package dev.pinfold.volumes.watch.measure;

import dev.pinfold.base.Problem;
import dev.pinfold.volumes.tool.DatasetName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Everything measured in one round. Failed measurements are omitted and listed in `failures`.
///
/// @param at when the round ended
/// @param took its duration
/// @param pools the pools by name
/// @param datasets the datasets by name
/// @param arc the ARC statistics, or null if unavailable
/// @param io the application I/O of each dataset since it was mounted
/// @param failures the failed measurements, by pool or dataset
public record Measurement(
    Instant at,
    Duration took,
    Map<String, PoolMeasure> pools,
    Map<DatasetName, DatasetMeasure> datasets,
    @Nullable ArcStats arc,
    Map<DatasetName, DatasetIo> io,
    Map<String, List<Problem>> failures) {

  /// The key in `failures` for the ARC statistics.
  public static final String ARC = "arc";

  public Measurement {
    pools = Collections.unmodifiableMap(new TreeMap<>(pools));
    datasets = Collections.unmodifiableMap(new TreeMap<>(datasets));
    io = Collections.unmodifiableMap(new TreeMap<>(io));
    failures = Collections.unmodifiableMap(new TreeMap<>(failures));
  }
}
