package dev.pinfold.pins.service;

import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An owner removal in progress.
///
/// @param to the owner that receives the requests; null if they are deleted
/// @param requests the number of requests when the removal started
public record Departure(String owner, @Nullable String to, Instant begun, long requests) {

  /// The stored form. The id is the owner's name.
  record Stored(@Nullable String to, Instant begun, long requests) {

    Departure of(String owner) {
      return new Departure(owner, to, begun, requests);
    }
  }

  static final RecordTable<Stored> TABLE = RecordTable.of(RecordKind.DEPARTURES, Stored.class);
}
