package dev.pinfold.pins.service;

/// An owner's limits.
///
/// @param pinsMax the maximum number of pin requests; 0 for no limit
/// @param requestsPerSecond the maximum sustained rate of API calls; 0 for no limit
public record Quota(long pinsMax, int requestsPerSecond) {

  public static final Quota UNLIMITED = new Quota(0, 0);

  public Quota {
    if (pinsMax < 0 || requestsPerSecond < 0) {
      throw new IllegalArgumentException("a quota must not be negative");
    }
  }
}
