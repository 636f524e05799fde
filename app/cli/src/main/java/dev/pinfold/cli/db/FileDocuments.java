package dev.pinfold.cli.db;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Input;
import dev.pinfold.documents.Importer;
import dev.pinfold.files.DecimalMark;
import dev.pinfold.files.ExtendedJson;
import dev.pinfold.files.JsonDocuments;
import dev.pinfold.files.TableDocuments;
import dev.pinfold.files.TableRows;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads documents from one file and detects its format: JSON lines, multi-line JSON, a JSON array,
/// `mongoexport` output, or CSV/TSV.
///
/// Not thread-safe.
final class FileDocuments implements Importer.Source {

  /// The database's maximum document size.
  private static final int DOCUMENT_BYTES_MAX = 16 << 20;

  /// Storing a document takes up to about 64 bytes of memory per value.
  private static final long VALUES_MAX = MemoryPool.ofProcess().capacity() / 64;

  /// Error codes that affect one document rather than the whole file.
  private static final Set<String> BROKEN =
      Set.of(ErrorCodes.JSON_DOCUMENT_TOO_LONG, ErrorCodes.JSON_DOCUMENT_CUT_OFF);

  private static final int LOOK_BYTES = 8 << 10;
  private static final int LOOK_LINES = 20;

  private final InputStream in;
  private final long skip;
  private final boolean allText;
  private final @Nullable DecimalMark mark;
  private final boolean isCalledTable;
  private @Nullable JsonDocuments json;
  private @Nullable TableDocuments table;

  /// @param in the file
  /// @param skip documents that start within this many leading lines are skipped
  /// @param allText whether all CSV cells are imported as strings
  /// @param mark the decimal mark of CSV cells, or null to infer it
  FileDocuments(Input in, long skip, boolean allText, @Nullable DecimalMark mark) {
    this.mark = mark;
    this.in = new BufferedInputStream(in);
    this.skip = skip;
    this.allText = allText;
    this.isCalledTable = in.name().matches("(?i).*\\.(csv|tsv)(\\.\\w+)?");
  }

  @Override
  public Importer.@Nullable Text next() throws IOException {
    if (json == null && table == null) {
      if (isTable()) {
        table = new TableDocuments(in, allText, mark);
      } else {
        json = new JsonDocuments(in, DOCUMENT_BYTES_MAX, JsonDocuments.Wrapping.NONE);
      }
    }
    while (true) {
      Importer.Text next = table != null ? row(table) : document(json);
      if (next == null || next.line() > skip) {
        return next;
      }
    }
  }

  /// Returns the numbers of the lines that were skipped as titles of a table.
  List<Long> titleLines() {
    return table == null ? List.of() : table.titleLines();
  }

  /// Detects CSV/TSV from the first lines: there are separators, and no line starts like JSON.
  private boolean isTable() throws IOException {
    in.mark(LOOK_BYTES);
    String begin = new String(in.readNBytes(LOOK_BYTES), StandardCharsets.UTF_8);
    in.reset();
    List<String> lines =
        begin.lines().map(String::strip).filter(line -> !line.isEmpty()).limit(LOOK_LINES).toList();
    return !lines.isEmpty()
        && lines.stream().noneMatch(line -> line.startsWith("{") || line.startsWith("["))
        && (isCalledTable || lines.stream().anyMatch(line -> TableRows.separatorOf(line) != 0));
  }

  private static Importer.@Nullable Text row(TableDocuments from) throws IOException {
    TableRows.Row row = from.next();
    return row == null ? null : new RowText(row, from);
  }

  private static Importer.@Nullable Text document(@Nullable JsonDocuments from) throws IOException {
    if (from == null) {
      throw new IllegalStateException("The file format has not been detected yet");
    }
    try {
      JsonDocuments.Document next = from.next();
      return next == null ? null : new JsonText(next);
    } catch (ProblemException e) {
      if (e.getCause() instanceof InterruptedIOException interrupted) {
        throw interrupted;
      }
      if (!BROKEN.contains(e.problem().code())) {
        throw e;
      }
      // The document is too long or truncated. The next call continues after it.
      return new Broken(from.documentLine(), e.problem());
    }
  }

  private record RowText(TableRows.Row row, TableDocuments table) implements Importer.Text {
    @Override
    public long line() {
      return row.line();
    }

    @Override
    public byte[] bytes() {
      return row.text().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] json() {
      return table.json(row);
    }
  }

  private record JsonText(JsonDocuments.Document document) implements Importer.Text {
    @Override
    public long line() {
      return document.line();
    }

    @Override
    public byte[] bytes() {
      return document.bytes();
    }

    @Override
    public byte[] json() {
      byte[] bytes = document.bytes();
      if (document.isText() || bytes.length == 0 || bytes[0] != '{') {
        String begin = new String(bytes, 0, Math.min(60, bytes.length), StandardCharsets.UTF_8);
        throw new ProblemException(
            Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.NO_DOCUMENT,
                "a document must be a JSON object such as {\"name\": \"Ann\"}, but found "
                    + begin.strip()));
      }
      if (bytes.length > 2 * VALUES_MAX && separators(bytes) > VALUES_MAX) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.LIMIT,
                    ErrorCodes.DOCUMENT_TOO_LARGE,
                    "the document has too many values for the heap; raise -Xmx in PINFOLD_JAVA_OPTS")
                .with("allowed", VALUES_MAX));
      }
      return ExtendedJson.plain(bytes);
    }

    /// Counts the commas outside strings.
    private static long separators(byte[] json) {
      long commas = 0;
      boolean inString = false;
      boolean escaped = false;
      for (byte b : json) {
        inString ^= b == '"' && !escaped;
        escaped = b == '\\' && !escaped;
        commas += b == ',' && !inString ? 1 : 0;
      }
      return commas;
    }
  }

  /// Input that could not be read as a document.
  private record Broken(long line, Problem problem) implements Importer.Text {
    @Override
    public byte[] bytes() {
      return new byte[0];
    }

    @Override
    public byte[] json() {
      boolean tooLong = problem.code().equals(ErrorCodes.JSON_DOCUMENT_TOO_LONG);
      throw new ProblemException(
          tooLong
              ? Problem.of(
                      Problem.Kind.LIMIT,
                      ErrorCodes.DOCUMENT_TOO_LARGE,
                      "the document exceeds the limit of " + DOCUMENT_BYTES_MAX + " bytes")
                  .with("allowed", DOCUMENT_BYTES_MAX)
              : Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_JSON,
                  "the file ends inside this document: a closing bracket is missing"));
    }
  }
}
