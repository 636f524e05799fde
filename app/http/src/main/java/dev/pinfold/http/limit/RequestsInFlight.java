package dev.pinfold.http.limit;

/// Limits concurrent requests. A single caller may use at most half of the limit.
public final class RequestsInFlight {

  private final FairShareLimiter places;

  /// @throws IllegalArgumentException if `max` is not positive
  public RequestsInFlight(int max) {
    if (max <= 0) {
      throw new IllegalArgumentException("The in-flight limit must be positive");
    }
    this.places = new FairShareLimiter(max);
  }

  /// Tries to admit a request. On success the caller must call [#leave].
  boolean enter(String caller) {
    return places.take(caller, 1);
  }

  void leave(String caller) {
    places.give(caller, 1);
  }

  /// Returns the number of requests in flight.
  public int count() {
    return (int) places.taken();
  }
}
