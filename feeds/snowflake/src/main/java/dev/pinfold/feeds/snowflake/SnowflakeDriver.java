package dev.pinfold.feeds.snowflake;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.analytics.Warehouse;
import java.io.IOException;
import java.net.URI;
import java.util.Base64;
import java.util.Objects;
import java.util.Properties;

/// Connects to `snowflake://HOST/DATABASE/SCHEMA`. The URL's parameters are passed to Snowflake's
/// JDBC driver.
public final class SnowflakeDriver implements Warehouse.Driver {
  /// Called by the service loader.
  public SnowflakeDriver() {}

  @Override
  public Warehouse connect(Remote remote, Row.Kind kind, boolean defaultCredentials)
      throws IOException {
    URI url = remote.url();
    String[] path = url.getPath().split("/", -1);
    Properties options = options(remote);
    options.setProperty("db", path[1]);
    options.setProperty("schema", path[2]);
    String address =
        "jdbc:snowflake://"
            + url.getAuthority()
            + "/"
            + (url.getQuery() == null ? "" : "?" + url.getQuery());
    return new SnowflakeWarehouse(new SnowflakeSession(address, options), path[1], path[2], kind);
  }

  static Properties options(Remote remote) {
    Properties options = new Properties();
    // By default, the driver probes the metadata addresses of three clouds when it logs in.
    options.setProperty("disablePlatformDetection", "true");
    options.setProperty("disableGcsDefaultCredentials", "true");
    options.setProperty("CLIENT_OUT_OF_BAND_TELEMETRY_ENABLED", "false");
    options.setProperty("CLIENT_TELEMETRY_ENABLED", "false");
    // The default format, Arrow, needs access to internals of the JDK.
    options.setProperty("JDBC_QUERY_RESULT_FORMAT", "JSON");
    // The defaults let a large result take 1.5 GB of heap. Sizes are in megabytes.
    // The limit must fit the chunk that is being read and the prefetched one.
    options.setProperty("CLIENT_MEMORY_LIMIT", "128");
    options.setProperty("CLIENT_RESULT_CHUNK_SIZE", "48");
    options.setProperty("CLIENT_PREFETCH_THREADS", "1");
    options.setProperty("AUTOCOMMIT", "true");
    options.setProperty("QUERY_TAG", "pinfold");
    // The driver counts a postponed prefetch as a retry, so 1 fails large results. Its default of 7
    // would delay the report of an outage.
    options.setProperty("maxHttpRetries", "3");
    options.setProperty("loginTimeout", String.valueOf(Remote.CALLING.toSeconds()));
    // Snowflake responds to a long query every 45 s.
    options.setProperty("HTTP_CLIENT_SOCKET_TIMEOUT", "90000");
    options.setProperty("user", Objects.requireNonNull(remote.user()));
    String secret = Objects.requireNonNull(remote.secret());
    if (secret.contains("PRIVATE KEY-----")) {
      options.setProperty(
          "private_key_base64", Base64.getEncoder().encodeToString(secret.getBytes(UTF_8)));
    } else {
      options.setProperty("password", secret);
    }
    return options;
  }
}
