package dev.pinfold.node.listen;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits connections so that the store keeps enough file descriptors. A store that cannot open its
/// next file stops accepting writes.
final class Descriptors {

  private static final Logger LOG = LoggerFactory.getLogger(Descriptors.class);

  private Descriptors() {}

  /// Returns the connection limit per listener. All listeners together get at most half of the
  /// process's free descriptors.
  /// @param wanted the configured limit
  /// @param warn whether to log a lowered limit
  static int connections(int wanted, int listeners, boolean warn) {
    if (!(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix)) {
      return wanted;
    }
    long left = unix.getMaxFileDescriptorCount() - unix.getOpenFileDescriptorCount();
    int allowed = share(wanted, listeners, left);
    if (warn && allowed < wanted) {
      LOG.warn(
          "connection limit per API lowered to {} (configured: {}) because the open file"
              + " limit is {}; raise it with ulimit -n or systemd's LimitNOFILE=",
          allowed,
          wanted,
          unix.getMaxFileDescriptorCount());
    }
    return allowed;
  }

  static int share(int wanted, int listeners, long left) {
    return Math.clamp(left / 2 / Math.max(1, listeners), 1, wanted);
  }
}
