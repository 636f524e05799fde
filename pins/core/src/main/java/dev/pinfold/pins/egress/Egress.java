package dev.pinfold.pins.egress;

import java.util.Collection;

/// An amount of gateway traffic.
///
/// @param bytes the response body bytes
public record Egress(long bytes, long requests) {
  public static final Egress NONE = new Egress(0, 0);

  public Egress plus(Egress other) {
    return new Egress(bytes + other.bytes, requests + other.requests);
  }

  public static Egress sum(Collection<Egress> amounts) {
    return amounts.stream().reduce(NONE, Egress::plus);
  }
}
