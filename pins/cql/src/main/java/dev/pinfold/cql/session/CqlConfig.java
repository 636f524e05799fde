package dev.pinfold.cql.session;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The configuration of connections and statements. Class path files and system properties are
/// ignored.
///
/// @param hosts the contact points, all in the same cluster
/// @param localDc the data centre to use; null if the cluster has only one
/// @param credentials the credentials, or null to connect without authentication
/// @param tls the TLS settings, or null for unencrypted connections
public record CqlConfig(
    List<Contact> hosts,
    String keyspace,
    @Nullable String localDc,
    Consistency consistency,
    SerialConsistency serial,
    Patience patience,
    Load load,
    Breaking breaking,
    Slowness slowness,
    @Nullable Credentials credentials,
    @Nullable TlsTrust tls) {

  public static final int HOSTS_MAX = 100;

  /// Names that need no quotes, so that printed statements can be typed again.
  public static final Pattern KEYSPACE = Pattern.compile("[a-z][a-z0-9_]{0,47}");

  public CqlConfig {
    hosts = List.copyOf(hosts);
    if (hosts.isEmpty() || hosts.size() > HOSTS_MAX) {
      throw Unsuitable.setting("hosts", hosts, "1 to " + HOSTS_MAX + " hosts");
    }
    if (!KEYSPACE.matcher(keyspace).matches() || keyspace.startsWith("system")) {
      throw Unsuitable.setting(
          "keyspace",
          keyspace,
          "a letter, then up to 47 of a-z, 0-9 and _; not beginning with \"system\"");
    }
    if (localDc != null && localDc.isBlank()) {
      throw Unsuitable.setting("local-dc", localDc, "the name of a data centre, or nothing");
    }
  }

  /// Returns the same configuration for another keyspace.
  public CqlConfig withKeyspace(String name) {
    return new CqlConfig(
        hosts,
        name,
        localDc,
        consistency,
        serial,
        patience,
        load,
        breaking,
        slowness,
        credentials,
        tls);
  }

  /// A configuration with defaults for all other values.
  public static CqlConfig of(List<Contact> hosts, String keyspace) {
    return new CqlConfig(
        hosts,
        keyspace,
        null,
        Consistency.LOCAL_QUORUM,
        SerialConsistency.LOCAL_SERIAL,
        Patience.DEFAULT,
        Load.DEFAULT,
        Breaking.DEFAULT,
        Slowness.DEFAULT,
        null,
        null);
  }
}
