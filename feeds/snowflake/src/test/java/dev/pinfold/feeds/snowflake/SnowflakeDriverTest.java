package dev.pinfold.feeds.snowflake;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.feeds.Remote;
import java.net.URI;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class SnowflakeDriverTest {
  /// Checks the options without connecting, so that a regression cannot send a probe.
  @Test
  void metadataProbesAndTelemetryAreOff() {
    Properties options =
        SnowflakeDriver.options(
            new Remote(URI.create("snowflake://127.0.0.1/d/s"), "user", "password", null));
    assertEquals("true", options.get("disablePlatformDetection"));
    assertEquals("true", options.get("disableGcsDefaultCredentials"));
    assertEquals("false", options.get("CLIENT_OUT_OF_BAND_TELEMETRY_ENABLED"));
  }
}
