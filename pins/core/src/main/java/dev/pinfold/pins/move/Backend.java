package dev.pinfold.pins.move;

import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.util.List;
import java.util.stream.Stream;

/// A pin store together with its registry.
///
/// @param name the store's name in the configuration: `embedded` or `cql`
public record Backend(String name, MovablePinStore pins, Registry registry) {

  /// The exported kinds of records, except for the audit log, the usage ledger and the access
  /// counts, which a migration copies separately.
  public static final List<String> RECORDS =
      Stream.of(RecordKind.values())
          .filter(kind -> kind.isExported() && kind != RecordKind.AUDIT && kind != RecordKind.USAGE)
          .filter(kind -> kind != RecordKind.PIN_ACCESS)
          .map(RecordKind::storedName)
          .toList();
}
