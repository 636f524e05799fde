package dev.pinfold.cli.command;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/// The name of this machine.
public final class HostName {
  private static final Path KERNEL = Path.of("/proc/sys/kernel/hostname");

  private HostName() {}

  /// Returns the host name without its domain, or `fallback` if it is unknown.
  public static String shortName(String fallback) {
    try {
      // Java resolves the name, which may be slow or fail, so the kernel is asked where possible.
      String name =
          Files.isReadable(KERNEL)
              ? Files.readString(KERNEL).strip()
              : InetAddress.getLocalHost().getHostName();
      String first = name.split("\\.", 2)[0];
      return first.isEmpty() ? fallback : first;
    } catch (IOException _) {
      return fallback;
    }
  }
}
