package dev.pinfold.files;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.files.TableRows.Cell;
import dev.pinfold.files.TableRows.Row;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Recognizes the numbers in a table. `15.000` is either fifteen or fifteen thousand, so each
/// column's decimal mark is inferred from its unambiguous values in a sample of rows.
///
/// Immutable.
final class ColumnNumbers {

  private static final Pattern JSON =
      Pattern.compile("-?(?:0|[1-9]\\d{0,17})(?:\\.\\d{1,30})?(?:[eE][+-]?\\d{1,3})?");

  /// A number whose only mark may separate either decimals or thousands.
  private static final Pattern AMBIGUOUS = Pattern.compile("-?[1-9]\\d{0,2}[.,]\\d{3}");

  /// An IPv4 address has the form of a number with three separators.
  private static final Pattern ADDRESS = Pattern.compile("\\d{1,3}(?:\\.\\d{3}){3}");

  private static final Pattern WITH_POINT =
      Pattern.compile("-?(?:0|[1-9]\\d{0,17}|[1-9]\\d{0,2}(?:,\\d{3}){1,5})(?:\\.\\d{1,30})?");

  private static final Pattern WITH_COMMA =
      Pattern.compile("-?(?:0|[1-9]\\d{0,17}|[1-9]\\d{0,2}(?:\\.\\d{3}){1,5})(?:,\\d{1,30})?");

  private final boolean hasSemicolons;
  private final @Nullable DecimalMark given;

  /// The columns with a value that is a number only with a decimal point, or only with a comma.
  private final BitSet points = new BitSet();
  private final BitSet commas = new BitSet();

  /// @param given the decimal mark of all columns, or null to infer it
  ColumnNumbers(char separator, Iterable<Row> sample, @Nullable DecimalMark given) {
    this.hasSemicolons = separator == ';';
    this.given = given;
    for (Row row : sample) {
      List<Cell> cells = row.cells();
      for (int column = 0; column < cells.size(); column++) {
        String value = cells.get(column).text().strip();
        boolean point = WITH_POINT.matcher(value).matches();
        if (point != isWithComma(value)) {
          (point ? points : commas).set(column);
        }
      }
    }
  }

  private static boolean isWithComma(String value) {
    return WITH_COMMA.matcher(value).matches() && !ADDRESS.matcher(value).matches();
  }

  /// Returns a cell as a JSON number, or null if it is text.
  ///
  /// @throws ProblemException `ambiguous_number`
  @Nullable String number(int column, String value) {
    if (value.indexOf('.') < 0 && value.indexOf(',') < 0) {
      return JSON.matcher(value).matches() ? value : null;
    }
    DecimalMark mark = given == null ? inferred(column) : given;
    boolean isAmbiguous = AMBIGUOUS.matcher(value).matches();
    if (given == null && !hasSemicolons) {
      // Without semicolons, a comma more often separates the items of a list, which stays text.
      return JSON.matcher(value).matches() && !(isAmbiguous && commas.get(column)) ? value : null;
    }
    if (isAmbiguous && mark == null) {
      if (value.indexOf(',') < 0 || points.get(column)) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.AMBIGUOUS_NUMBER,
                value
                    + " may have decimals or thousands; use --decimal-mark point or --decimal-mark comma"));
      }
      mark = DecimalMark.COMMA;
    }
    boolean point = JSON.matcher(value).matches() || WITH_POINT.matcher(value).matches();
    if (isWithComma(value) && (mark == DecimalMark.COMMA || (!point && given == null))) {
      return value.replace(".", "").replace(',', '.');
    }
    return point && given != DecimalMark.COMMA ? value.replace(",", "") : null;
  }

  /// Returns the mark that a column's own values show. A column that shows none follows the table
  /// if all other columns have decimal commas.
  private @Nullable DecimalMark inferred(int column) {
    if (points.get(column) != commas.get(column)) {
      return points.get(column) ? DecimalMark.POINT : DecimalMark.COMMA;
    }
    return points.isEmpty() && !commas.isEmpty() ? DecimalMark.COMMA : null;
  }
}
