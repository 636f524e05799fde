package dev.pinfold.bench.endurance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// An order-independent digest of a set of pin requests.
record Digest(long requests, long sum) {

  static final Digest EMPTY = new Digest(0, 0);

  /// The same digest as two SQL aggregates over the view `requests` of `pinfold report`.
  static final String SQL =
      "count(*) AS requests, sum(('0x' || substr(md5(cid || ' ' || name), 1, 8))::BIGINT)::BIGINT"
          + " AS digest";

  static Digest of(String cid, String name) {
    try {
      byte[] hash = MessageDigest.getInstance("MD5").digest((cid + " " + name).getBytes(UTF_8));
      return new Digest(1, Integer.toUnsignedLong(ByteBuffer.wrap(hash).getInt()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  Digest plus(Digest other) {
    return new Digest(requests + other.requests, sum + other.sum);
  }
}
