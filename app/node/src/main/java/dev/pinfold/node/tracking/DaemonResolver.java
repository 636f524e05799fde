package dev.pinfold.node.tracking;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboNames;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.tracking.NameResolver;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Resolves names on the daemon of `ipfs.add-api`.
///
/// @param kubo null if no daemon is configured
record DaemonResolver(@Nullable KuboClient kubo) implements NameResolver {

  private KuboNames names() {
    if (kubo == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.NO_IPFS_DAEMON,
              "cannot resolve the name: no IPFS daemon is configured (set ipfs.add-api)"));
    }
    return kubo.names();
  }

  @Override
  public IpnsRecord ipns(String name, Duration timeout) {
    KuboNames.IpnsRecord record = names().record(name, timeout);
    return new IpnsRecord(record.value(), record.sequence(), record.validity());
  }

  @Override
  public String dnsLink(String domain, Duration timeout) {
    return names().dnsLink(domain, timeout);
  }

  @Override
  public Cid content(String path, Duration timeout) {
    return names().content(path, timeout);
  }
}
