package dev.pinfold.agent;

import dev.pinfold.base.ProblemException;
import java.util.Map;

/// The codes of the problems that [KuboClient] throws.
public final class DaemonProblem {

  /// No connection to the daemon, or it broke: nothing is known about what was asked for.
  public static final String UNREACHABLE = "daemon_unreachable";

  /// The daemon refused or failed; the detail `said` has its words.
  public static final String FAILED = "daemon_failed";

  /// The daemon did not answer, or a pin made no progress, in time.
  public static final String TIMEOUT = "daemon_timeout";

  /// The daemon wants another authorization; the detail `next` tells what to do.
  public static final String FORBIDDEN = "daemon_forbidden";

  /// What lets an agent or a server in at a daemon with `API.Authorizations`.
  static final String LET_IN =
      "name a file with an AuthSecret of the daemon's API.Authorizations, whose AllowedPaths have"
          + " /api/v0, with --ipfs-authorization-file at the agent or"
          + " ipfs.add-authorization-file at the server";

  /// The CID has no pin of its own.
  public static final String NOT_PINNED = "not_pinned";

  /// The daemon is of a kind or version that has no such command.
  public static final String NO_SUCH_COMMAND = "daemon_lacks_command";

  private DaemonProblem() {}

  /// Returns whether an offline call failed because a block is not in the daemon's repository.
  static boolean lacksBlock(ProblemException failure) {
    String said = String.valueOf(failure.problem().details().get("said"));
    return said.contains("not found") || said.contains("could not find");
  }

  /// Whether a failure has this code.
  static boolean is(ProblemException failure, String code) {
    return failure.problem().code().equals(code);
  }

  /// What a person who looks at a failed pin or an absent daemon wants to read, in one line: the
  /// daemon's own words if there are any, and what can be done.
  public static String text(ProblemException failure) {
    Map<String, Object> details = failure.problem().details();
    Object said = details.get("said");
    Object cause = details.get("cause");
    Object next = details.get("next");
    String text;
    if (next != null) {
      text = failure.problem().message() + " To be let in, " + next + ".";
    } else if (said != null && !said.toString().isBlank()) {
      text = said.toString();
    } else {
      text = failure.problem().message() + (cause == null ? "" : " (" + cause + ")");
    }
    return LogText.line(text);
  }
}
