package dev.pinfold.node.doctor;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Compares a daemon's version with the range that `docs/operations/kubo.md` lists as supported.
final class KuboVersion {

  private static final int MINOR_MIN = 40;
  private static final int MINOR_MAX = 43;
  private static final Pattern VERSION =
      Pattern.compile("(?:kubo|go-ipfs)/([0-9]{1,6})\\.([0-9]{1,6})\\.");

  private KuboVersion() {}

  /// Judges the `AgentVersion` of a daemon, such as `kubo/0.40.1/`.
  static Finding judge(String subject, String version) {
    String shown = version.isEmpty() ? "the daemon" : PeerCheck.visible(version);
    String advice = "use Kubo 0." + MINOR_MIN + " to 0." + MINOR_MAX;
    Matcher matcher = VERSION.matcher(version);
    if (!matcher.lookingAt()) {
      return Finding.warning(subject, shown + " is not a known version of Kubo", advice);
    }
    int minor = Integer.parseInt(matcher.group(2));
    if (Integer.parseInt(matcher.group(1)) > 0 || minor > MINOR_MAX) {
      return Finding.warning(
          subject,
          shown + " is newer than the supported versions",
          advice + ", or upgrade Pinfold");
    }
    return minor < MINOR_MIN
        ? Finding.warning(subject, shown + " is older than the supported versions", advice)
        : Finding.ok(subject, shown + " is supported");
  }
}
