package dev.pinfold.cli.db;

import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Input;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.OutputFile;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.Importer;
import dev.pinfold.documents.value.Path;
import dev.pinfold.files.DecimalMark;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/// `pinfold db import`.
@Command(
    name = "import",
    description = "Imports documents from JSON, mongoexport, CSV or TSV files.",
    footer = {
      "",
      "Examples:",
      "  pinfold db import people people.json",
      "  pinfold db import orders orders.csv --id number",
      "  pinfold db import pins pins.ndjson.gz --skip-bad refused.ndjson",
      "  mongoexport --collection=roles | pinfold db import roles -",
      "JSON input may have one document per line, multi-line documents, or one array. Files"
          + " may be compressed with gzip, zstd, xz or zip. The document ID is taken from the"
          + " field _id or from the path given with --id; otherwise it is generated.",
      "",
      "An invalid document stops the import and its line is reported. With --skip-bad, it"
          + " is written to a report with the reason and the import continues. An interrupted"
          + " import reports how many lines it has stored; resume with --skip-lines."
    })
final class ImportCommand extends DatabaseAction {

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
  String collection = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "FILE",
      description = "The files to import, or - for standard input (default).")
  List<String> files = List.of(Input.STANDARD);

  @Option(
      names = "--id",
      paramLabel = "PATH",
      description =
          "The path of the field to use as the document ID. The field _id is then dropped.")
  @Nullable String id;

  @Option(
      names = "--skip-bad",
      paramLabel = "FILE",
      description = "Write invalid documents to FILE and continue.")
  java.nio.file.@Nullable Path report;

  @Option(
      names = "--skip-lines",
      paramLabel = "N",
      description = "Skip the first N lines of the first file.")
  long skipLines;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "The encoding of files without a byte order mark, such as windows-1252 (default: UTF-8).")
  Charset encoding = StandardCharsets.UTF_8;

  @Option(
      names = "--all-text",
      description = "Import all CSV and TSV cells as strings, including numbers.")
  boolean allText;

  @Option(
      names = "--decimal-mark",
      paramLabel = "MARK",
      converter = MarkConverter.class,
      description =
          "The decimal mark in CSV and TSV cells: point or comma. By default it is inferred for each column.")
  @Nullable DecimalMark decimalMark;

  static final class MarkConverter implements ITypeConverter<DecimalMark> {
    @Override
    public DecimalMark convert(String text) {
      return switch (text) {
        case "point", "." -> DecimalMark.POINT;
        case "comma", "," -> DecimalMark.COMMA;
        default -> throw new TypeConversionException("expected point or comma");
      };
    }
  }

  private @Nullable Input first;
  private long documents;
  private long refused;

  @Override
  boolean creates() {
    return true;
  }

  private List<String> names() {
    return files.isEmpty() ? List.of(Input.STANDARD) : files;
  }

  @Override
  void prepare() {
    common.interruption().watch();
    // Fail on a missing file before importing anything.
    names().forEach(Input::requireFile);
    first = common.open(names().getFirst(), encoding);
  }

  @Override
  ExitCode run(Database database) throws IOException {
    String idPath = id;
    Collection into = database.collection(collection);
    Importer importer = into.importer(idPath == null ? null : Path.parse(idPath));
    long before = into.count();
    java.nio.file.Path reportFile = report;
    long start = System.nanoTime();
    try (OutputFile bad = reportFile == null ? null : OutputFile.open(reportFile)) {
      long skip = skipLines;
      for (String name : names()) {
        Input in = first == null ? common.open(name, encoding) : first;
        first = null;
        FileDocuments documentsOf = new FileDocuments(in, skip, allText, decimalMark);
        run(importer, new FileImport(in, documentsOf, skip, bad, common.interruption()));
        if (!documentsOf.titleLines().isEmpty()) {
          String message =
              name + ": not imported: lines " + documentsOf.titleLines() + " (above the header)";
          output()
              .note(
                  Json.object("file", name, "reason", "ignored_input", "message", message),
                  message);
        }
        skip = 0;
      }
    } finally {
      database.sync();
    }
    tell((System.nanoTime() - start) / 1e9, documents - (into.count() - before));
    return ExitCode.DONE;
  }

  private void run(Importer importer, FileImport file) throws IOException {
    try (Progress progress = output().progress("documents", file.bytes())) {
      Importer.Result result = file.run(importer, progress);
      documents += result.documents();
      refused += result.refused();
    }
  }

  /// @param replaced the number of documents that replaced one with the same ID
  private void tell(double seconds, long replaced) {
    Output output = output();
    if (output.isJson()) {
      output.json(Json.object("documents", documents, "refused", refused, "seconds", seconds));
    }
    output.note(
        String.format(
            "%,d documents imported in %.1f s (%,.0f/s)%s",
            documents,
            seconds,
            documents / Math.max(1e-3, seconds),
            (replaced == 0 ? "" : ", " + replaced + " replaced a document with the same ID")
                + (refused == 0 ? "" : ", " + refused + " rejected")));
  }
}
