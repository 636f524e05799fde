package dev.pinfold.cli.server;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Share;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that divides a command among several machines.
public final class ShareOption {
  @Option(
      names = "--share",
      paramLabel = "I/N",
      description = "For the CQL store: do the part I of N, while other machines do the others.")
  @Nullable String text;

  /// Returns the share, which is the whole without the option.
  ///
  /// @param onKeyspace whether the command works on the CQL store
  public Share share(boolean onKeyspace) {
    try {
      Share share = text == null ? Share.WHOLE : Share.parse(text);
      if (!share.isWhole() && !onKeyspace) {
        throw new IllegalArgumentException("only the work on a whole keyspace can be divided");
      }
      return share;
    } catch (IllegalArgumentException e) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.USAGE, "--share: " + e.getMessage()), e);
    }
  }
}
