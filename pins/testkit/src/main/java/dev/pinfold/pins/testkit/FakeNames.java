package dev.pinfold.pins.testkit;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.tracking.NameResolver;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// The records that the network currently returns. A name without a record fails to resolve.
public class FakeNames implements NameResolver {

  /// The records by IPNS name, domain or `/ipfs/` path.
  public final Map<String, IpnsRecord> records = new ConcurrentHashMap<>();

  public final AtomicInteger lookups = new AtomicInteger();

  public void publish(String name, long sequence, String value) {
    records.put(name, new IpnsRecord(value, sequence, Instant.EPOCH));
  }

  @Override
  public IpnsRecord ipns(String name, Duration timeout) {
    lookups.incrementAndGet();
    IpnsRecord record = records.get(name);
    if (record == null) {
      throw new ProblemException(
          Problem.of(Problem.Kind.NOT_FOUND, ErrorCodes.NAME_UNRESOLVED, "no record"));
    }
    return record;
  }

  @Override
  public String dnsLink(String domain, Duration timeout) {
    return ipns(domain, timeout).value();
  }

  @Override
  public Cid content(String path, Duration timeout) {
    return Cid.parse(ipns(path, timeout).value());
  }
}
