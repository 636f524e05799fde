package dev.pinfold.cql.schema;

import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.SerialConsistency;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// The serial consistency scope: the set of replicas that agree on a keyspace's conditional writes.
/// It is fixed per database, because nodes with different scopes would miss each other's decisions.
///
/// @param text the stored form: `SERIAL`, or `LOCAL_SERIAL` with the data centre
record ConditionalScope(String text) {

  /// The name of the constant.
  static final String FACT = "conditional-writes";

  static ConditionalScope of(CqlConfig config, String localDataCentre) {
    return new ConditionalScope(
        config.serial() == SerialConsistency.SERIAL
            ? config.serial().name()
            : config.serial().name() + " " + localDataCentre);
  }

  /// Stores this scope if none is stored.
  String insertion() {
    return "INSERT INTO facts (name, value) VALUES ('" + FACT + "', " + blob() + ") IF NOT EXISTS";
  }

  /// Replaces another scope by this one.
  String change(ConditionalScope other) {
    return "UPDATE facts SET value = %s WHERE name = '%s' IF value = %s"
        .formatted(blob(), FACT, other.blob());
  }

  private String blob() {
    return "0x" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return text;
  }
}
