package dev.pinfold.node.config;

import dev.pinfold.pins.tracking.TrackingLimits;
import java.time.Duration;

/// The request limits and timeouts of each API.
/// @param bodyBytes the maximum size of a buffered request body
/// @param headerBytes the maximum size of the request line and headers
/// @param headTimeout the timeout for receiving the headers
/// @param readTimeout the timeout for receiving a body, or one line of a streamed body
/// @param writeTimeout how long a client may read nothing of a response
/// @param idleTimeout how long a connection may be idle between requests
/// @param queueTimeout how long a request may wait on an overloaded server, or zero for no limit
public record LimitsConfig(
    int bodyBytes,
    int headerBytes,
    int requestsInFlight,
    int connections,
    Duration headTimeout,
    Duration readTimeout,
    Duration writeTimeout,
    Duration idleTimeout,
    Duration queueTimeout) {

  static LimitsConfig read(ConfigReader reader) {
    return new LimitsConfig(
        Math.toIntExact(reader.get(Settings.LIMITS_BODY_BYTES)),
        Math.toIntExact(reader.get(Settings.LIMITS_HEADER_BYTES)),
        Math.toIntExact(reader.get(Settings.LIMITS_REQUESTS_IN_FLIGHT)),
        Math.toIntExact(reader.get(Settings.LIMITS_CONNECTIONS)),
        reader.get(Settings.LIMITS_HEAD_TIMEOUT),
        reader.get(Settings.LIMITS_READ_TIMEOUT),
        reader.get(Settings.LIMITS_WRITE_TIMEOUT),
        reader.get(Settings.LIMITS_IDLE_TIMEOUT),
        reader.get(Settings.LIMITS_QUEUE_TIMEOUT));
  }

  /// Reads the limits on tracked names.
  static TrackingLimits readTracking(ConfigReader reader) {
    return new TrackingLimits(
        reader.get(Settings.TRACKING_NAMES_PER_OWNER).intValue(),
        reader.get(Settings.TRACKING_NAMES_MAX).intValue(),
        reader.get(Settings.TRACKING_INTERVAL_MIN),
        reader.get(Settings.TRACKING_CONCURRENCY).intValue(),
        reader.get(Settings.TRACKING_TIMEOUT));
  }
}
