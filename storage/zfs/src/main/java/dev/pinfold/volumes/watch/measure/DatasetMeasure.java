package dev.pinfold.volumes.watch.measure;

import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.Property;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/// The measured state of a dataset.
///
/// @param used the bytes used by the dataset, its snapshots and its children
/// @param available the bytes still available to it
/// @param usedBySnapshots the bytes that destroying its snapshots would free
/// @param referenced the size of its current files in bytes
/// @param logicalReferenced the same size before compression
/// @param compressRatio the overall compression ratio
/// @param quota the quota in bytes, or 0
/// @param settings the properties that affect performance, with their sources, by name
public record DatasetMeasure(
    long used,
    long available,
    long usedBySnapshots,
    long referenced,
    long logicalReferenced,
    double compressRatio,
    long quota,
    Map<String, Property> settings) {

  static final List<String> SETTINGS =
      List.of(
          "recordsize",
          "compression",
          "atime",
          "primarycache",
          "secondarycache",
          "logbias",
          "sync",
          "dedup",
          "mountpoint",
          "mounted",
          "encryption",
          "creation",
          Property.KEY_CHANGED);

  static final List<String> PROPERTIES =
      List.of(
          "used",
          "available",
          "usedbysnapshots",
          "referenced",
          "logicalreferenced",
          "compressratio",
          "quota");

  public DatasetMeasure {
    settings = Map.copyOf(settings);
  }

  static DatasetMeasure of(String command, Dataset dataset) {
    return new DatasetMeasure(
        number(command, dataset, "used"),
        number(command, dataset, "available"),
        number(command, dataset, "usedbysnapshots"),
        number(command, dataset, "referenced"),
        number(command, dataset, "logicalreferenced"),
        Output.decimal(command, dataset.property("compressratio").value()),
        number(command, dataset, "quota"),
        dataset.properties().entrySet().stream()
            .filter(one -> SETTINGS.contains(one.getKey()))
            .collect(java.util.stream.Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  private static long number(String command, Dataset dataset, String property) {
    return Output.number(command, dataset.property(property).value());
  }

  /// One of its settings.
  public Property setting(String name) {
    return settings.getOrDefault(name, new Property("-", "-"));
  }

  /// When its key was last changed; null if it has none.
  public @Nullable Instant keyChanged() {
    String encryption = setting("encryption").value();
    if (encryption.equals("off") || encryption.equals("-")) {
      return null;
    }
    Property changed = setting(Property.KEY_CHANGED);
    String seconds = changed.isSet() ? changed.value() : setting("creation").value();
    try {
      return Instant.ofEpochSecond(Long.parseLong(seconds));
    } catch (NumberFormatException _) {
      return null;
    }
  }

  /// Bytes that it can hold at most: its quota, or what there is.
  public long capacity() {
    long room = used + available;
    return quota > 0 ? Math.min(quota, room) : room;
  }

  /// The part of its quota that is taken; empty if it has none.
  public OptionalDouble quotaRatio() {
    return quota == 0 ? OptionalDouble.empty() : OptionalDouble.of((double) used / quota);
  }
}
