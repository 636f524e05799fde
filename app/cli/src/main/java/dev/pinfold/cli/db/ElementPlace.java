package dev.pinfold.cli.db;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.Path;

/// The insertion point of a new array element.
///
/// @param array the path of the array
/// @param position the index to insert before, or -1 to append
record ElementPlace(Path array, int position) {

  private static final String APPENDED = "[-]";
  private static final int END = -1;

  /// Whether a path ends in `[-]`, which means appending to an array.
  static boolean isAppended(String path) {
    return path.endsWith(APPENDED);
  }

  /// Parses `tags[-]` or `tags` as an append, and `tags[2]` as an insert before index 2.
  ///
  /// @throws ProblemException `invalid_path`
  static ElementPlace parse(String text) {
    if (isAppended(text)) {
      return new ElementPlace(
          Path.parse(text.substring(0, text.length() - APPENDED.length())), END);
    }
    Path path = Path.parse(text);
    if (path.isRoot() || !(path.segments().getLast() instanceof Path.Position(int position))) {
      return new ElementPlace(path, END);
    }
    if (position < 0) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_PATH,
                  "the insert position must be 0 or greater, or [-] to append")
              .with("path", text));
    }
    return new ElementPlace(path.parent(), position);
  }
}
