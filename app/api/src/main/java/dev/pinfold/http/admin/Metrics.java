package dev.pinfold.http.admin;

import org.jspecify.annotations.Nullable;

/// Supplies the metrics of the server.
@FunctionalInterface
public interface Metrics {

  /// Collects the current metrics.
  /// @param accept the client's `Accept` header, or null
  Scrape scrape(@Nullable String accept);

  /// Metrics in a text format.
  record Scrape(byte[] bytes, String contentType) {}
}
