package dev.pinfold.volumes.checkpoint;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Identifies the process that created a checkpoint or clone, so that abandoned ones can be
/// detected. It includes the start time because process ids are reused.
///
/// @param started the process start time, in milliseconds
record CreatorProcess(String host, long process, long started) {

  private static final Pattern FORM = Pattern.compile("([^/]*)/(\\d{1,18})/(\\d{1,18})");

  /// This process.
  static CreatorProcess here() {
    ProcessHandle self = ProcessHandle.current();
    return new CreatorProcess(hostName(), self.pid(), started(self));
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName().replace('/', '_');
    } catch (UnknownHostException _) {
      return "localhost";
    }
  }

  private static long started(ProcessHandle process) {
    return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
  }

  /// Reads what [#toString] wrote; null if it is something else.
  static @Nullable CreatorProcess parse(String text) {
    Matcher matcher = FORM.matcher(text);
    return matcher.matches()
        ? new CreatorProcess(
            matcher.group(1), Long.parseLong(matcher.group(2)), Long.parseLong(matcher.group(3)))
        : null;
  }

  /// Whether it has surely ended. Processes of other hosts may live.
  boolean isGone() {
    if (!host.equals(hostName())) {
      return false;
    }
    Optional<ProcessHandle> found = ProcessHandle.of(process).filter(ProcessHandle::isAlive);
    return found.isEmpty() || started(found.get()) != started;
  }

  @Override
  public String toString() {
    return host + "/" + process + "/" + started;
  }
}
