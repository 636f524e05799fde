package dev.pinfold.pins.tracking;

import dev.pinfold.model.Cid;
import java.time.Duration;
import java.time.Instant;

/// Performs single steps of a resolution. Implementations are thread-safe, throw a
/// `ProblemException` on failure, and cancel a call when the thread is interrupted.
public interface NameResolver {

  /// An IPNS record whose signature and expiry time have been verified.
  ///
  /// @param sequence an unsigned number
  record IpnsRecord(String value, long sequence, Instant validity) {}

  /// Returns the record of an IPNS name, bypassing caches. It may be outdated.
  IpnsRecord ipns(String name, Duration timeout);

  /// Returns the value of a domain's DNSLink record, without following it.
  String dnsLink(String domain, Duration timeout);

  /// Returns the CID at the end of an `/ipfs/` path.
  Cid content(String path, Duration timeout);
}
