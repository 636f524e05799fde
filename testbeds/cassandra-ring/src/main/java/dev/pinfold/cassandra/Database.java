package dev.pinfold.cassandra;

import java.util.Locale;

/// The database that the rings of this JVM run. The system property `pinfold.database` selects it.
public enum Database {
  CASSANDRA,

  /// The program `scylla` on the `PATH`.
  SCYLLADB;

  public static Database selected() {
    return valueOf(System.getProperty("pinfold.database", "cassandra").toUpperCase(Locale.ROOT));
  }

  /// Returns whether new keyspaces have tablets, which `pinfold.scylladb.tablets` can turn off.
  public static boolean hasTablets() {
    return SCYLLADB.isSelected()
        && Boolean.parseBoolean(System.getProperty("pinfold.scylladb.tablets", "true"));
  }

  public boolean isSelected() {
    return this == selected();
  }
}
