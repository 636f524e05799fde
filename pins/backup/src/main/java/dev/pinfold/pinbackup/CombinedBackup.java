package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The backups of pins and documents as one. An alert of either fires under its usual name, and a
/// verification covers both. Thread-safe.
public final class CombinedBackup implements RunningBackup {

  private final RunningBackup pins;
  private final RunningBackup documents;

  /// The verifications that the documents have not finished: their number for the documents, by
  /// their number for the pins.
  private final NavigableMap<Long, Long> requested = new TreeMap<>();

  /// @param pins a backup whose archive contains that of the documents
  public CombinedBackup(RunningBackup pins, RunningBackup documents) {
    this.pins = pins;
    this.documents = documents;
  }

  @Override
  public synchronized Status status() {
    Status own = pins.status();
    Status other = documents.status();
    Map<String, String> alerts = new LinkedHashMap<>(own.alerts());
    other
        .alerts()
        .forEach(
            (name, text) ->
                alerts.merge(name, "documents: " + text, (first, second) -> first + "; " + second));
    requested.values().removeIf(number -> number <= other.verifications());
    return new Status(
        own.to(),
        own.encrypted(),
        own.commit(),
        own.lag(),
        own.base(),
        own.verified(),
        requested.isEmpty()
            ? own.verifications()
            : Math.min(own.verifications(), requested.firstKey() - 1),
        alerts);
  }

  @Override
  public Status documents() {
    return documents.status();
  }

  @Override
  public synchronized long verify() {
    long number = pins.verify();
    requested.put(number, documents.verify());
    return number;
  }

  @Override
  public Archive.Traffic traffic() {
    return pins.traffic();
  }
}
