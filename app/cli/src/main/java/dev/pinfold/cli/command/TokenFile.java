package dev.pinfold.cli.command;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Reads secrets from files, which keeps them out of the process list. Error messages never include
/// the secret.
public final class TokenFile {

  private TokenFile() {}

  /// The token in a file; null if no file is named.
  ///
  /// @throws ProblemException `file_not_found`, `invalid_token_file`
  public static @Nullable String read(@Nullable Path file) {
    return read(file, "exactly one token of printable ASCII characters", c -> c <= ' ' || c > '~');
  }

  /// The one line of a file, such as `USER:PASSWORD`; null if no file is named.
  ///
  /// @throws ProblemException `file_not_found`, `invalid_token_file`
  public static @Nullable String line(@Nullable Path file) {
    return read(file, "the credentials on a single line", Character::isISOControl);
  }

  private static @Nullable String read(@Nullable Path file, String wanted, IntPredicate wrong) {
    if (file == null || file.toString().isEmpty()) {
      return null;
    }
    try {
      String text = TextFile.read(file).strip();
      if (text.isEmpty() || text.chars().anyMatch(wrong)) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.INVALID,
                    ErrorCodes.INVALID_TOKEN_FILE,
                    "the file must contain " + wanted)
                .with("file", file.toString()));
      }
      return text;
    } catch (TextFile.InvalidTextException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_TOKEN_FILE,
                  String.valueOf(e.getMessage()))
              .with("file", file.toString()),
          e);
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.FILE_NOT_FOUND,
                  "cannot read the token or credentials file")
              .with("file", file.toString()),
          e);
    }
  }
}
