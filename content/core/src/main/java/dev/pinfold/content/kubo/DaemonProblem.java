package dev.pinfold.content.kubo;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.LogText;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The codes of the problems that [KuboClient] throws.
public final class DaemonProblem {

  /// Instructions for accessing a daemon that has `API.Authorizations`.
  static final String ACCESS_HELP =
      "put an AuthSecret from the daemon's API.Authorizations in a file, and pass that file with"
          + " --ipfs-authorization-file (agent) or ipfs.add-authorization-file (server); its"
          + " AllowedPaths must include /api/v0";

  private static final Pattern MISSING_BLOCK = Pattern.compile("could not find (\\w{8,})");

  /// Go's form of a failed operation on a file, such as `open /repo/x: read-only file system`, and
  /// the corresponding error of the command `sync`.
  private static final Pattern FILE_ERROR =
      Pattern.compile(
          "\\b(open|mkdir|read|write|sync|syncing|close|rename|stat|remove) [^:]*/[^:]*: [a-z/ -]+$");

  private DaemonProblem() {}

  /// Describes a call that was cancelled, or whose connection to the daemon failed.
  public static Problem ofConnection(URI api, IOException failure) {
    if (failure instanceof InterruptedIOException) {
      return Problem.of(
          Problem.Kind.CANCELLED, ErrorCodes.DAEMON_CALL_CANCELLED, "The IPFS call was cancelled.");
    }
    String cause = failure.getMessage();
    return Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.DAEMON_UNREACHABLE,
            "The connection to the IPFS daemon failed.")
        .with("address", api)
        .with("cause", cause == null ? failure.getClass().getSimpleName() : cause);
  }

  /// Returns whether an offline call failed because a block is not in the daemon's repository.
  public static boolean lacksBlock(ProblemException failure) {
    String said = String.valueOf(failure.problem().details().get("said"));
    return said.contains("not found") || said.contains("could not find");
  }

  /// Returns whether a call failed because the daemon's own denylist has its CID.
  public static boolean isBlocked(ProblemException failure) {
    return String.valueOf(failure.problem().details().get("said"))
        .contains("is blocked and cannot be provided");
  }

  /// Returns the block that an offline call did not find, or null if the failure names none.
  public static @Nullable Cid missingBlock(ProblemException failure) {
    Matcher found = MISSING_BLOCK.matcher(KuboRpc.withoutQuotations(text(failure)));
    return found.find() ? Cid.parse(found.group(1)) : null;
  }

  /// Returns whether `dag/stat` failed because all blocks are empty. Kubo then cannot encode its
  /// deduplication ratio, which is 0/0.
  static boolean measuredZeroBytes(ProblemException failure) {
    return text(failure).equals("json: unsupported value: NaN");
  }

  /// Returns whether the daemon could not write because its file system is full.
  public static boolean isDiskFull(ProblemException failure) {
    String said = text(failure);
    return said.endsWith("no space left on device") || said.endsWith("disk quota exceeded");
  }

  /// Returns whether the daemon's file system has failed for another reason than a lack of space.
  public static boolean isStorageError(ProblemException failure) {
    return is(failure, ErrorCodes.DAEMON_FAILED)
        && !isDiskFull(failure)
        && FILE_ERROR.matcher(KuboRpc.withoutQuotations(text(failure))).find();
  }

  /// Returns whether a failure has the given code.
  public static boolean is(ProblemException failure, String code) {
    return failure.problem().code().equals(code);
  }

  /// Returns a one-line description of a failure for users: the daemon's own message if there is
  /// one, or instructions if access was denied.
  public static String text(ProblemException failure) {
    Map<String, Object> details = failure.problem().details();
    Object said = details.get("said");
    Object cause = details.get("cause");
    Object next = details.get("next");
    String text;
    if (next != null) {
      text = failure.problem().message() + " To get access, " + next + ".";
    } else if (said != null && !said.toString().isBlank()) {
      text = said.toString();
    } else {
      text = failure.problem().message() + (cause == null ? "" : " (" + cause + ")");
    }
    return LogText.line(text);
  }
}
