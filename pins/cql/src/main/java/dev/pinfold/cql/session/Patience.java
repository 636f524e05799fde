package dev.pinfold.cql.session;

import java.time.Duration;

/// The timeouts and retry settings for statements.
///
/// @param connect the timeout for connecting to a node, including its first requests
/// @param request the timeout for a response, including all attempts and backoffs
/// @param attempt the timeout for one attempt
/// @param retries the maximum number of retries of an idempotent statement
/// @param retryFirst the backoff before the first retry, which doubles each time
/// @param retryLongest the maximum backoff. Jitter shortens each backoff by up to half.
/// @param speculate the delay before a read is also sent to another node; zero disables this
public record Patience(
    Duration connect,
    Duration request,
    Duration attempt,
    int retries,
    Duration retryFirst,
    Duration retryLongest,
    Duration speculate) {

  public static final Duration SHORTEST = Duration.ofMillis(1);
  public static final Duration LONGEST = Duration.ofMinutes(10);
  public static final int RETRIES_MAX = 100;

  /// For a cluster nearby.
  public static final Patience DEFAULT =
      new Patience(
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofSeconds(3),
          5,
          Duration.ofMillis(20),
          Duration.ofSeconds(1),
          Duration.ofMillis(250));

  public Patience {
    check("connect-timeout", connect, SHORTEST);
    check("request-timeout", request, SHORTEST);
    check("attempt-timeout", attempt, SHORTEST);
    Unsuitable.check("retry.attempts", retries, 0, RETRIES_MAX);
    check("retry.first", retryFirst, SHORTEST);
    check("retry.longest", retryLongest, SHORTEST);
    check("speculate-after", speculate, Duration.ZERO);
    if (attempt.compareTo(request) > 0) {
      throw Unsuitable.setting("attempt-timeout", attempt, "at most request-timeout");
    }
    if (retryFirst.compareTo(retryLongest) > 0) {
      throw Unsuitable.setting("retry.first", retryFirst, "at most retry.longest");
    }
  }

  static void check(String field, Duration value, Duration shortest) {
    if (value.compareTo(shortest) < 0 || value.compareTo(LONGEST) > 0) {
      throw Unsuitable.setting(field, value, shortest + " to " + LONGEST);
    }
  }
}
