package dev.pinfold.feeds.webhooks;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Sends HTTP requests to the addresses that the operator allows. Thread-safe.
public interface Transport {

  /// The result of a request.
  ///
  /// @param status the HTTP status, or 0 if there was no response
  /// @param error why there was no response; otherwise empty
  /// @param retryAfter the delay that the receiver asked for, or zero
  record Response(int status, String error, Duration retryAfter) {}

  /// Validates a URL without contacting anything.
  ///
  /// @throws dev.pinfold.base.ProblemException `invalid_webhook_url`,
  ///     `webhook_address_not_allowed`
  void check(String url);

  /// Posts a JSON document. The future completes normally, within the request timeout.
  CompletableFuture<Response> post(String url, Map<String, String> headers, String body);
}
