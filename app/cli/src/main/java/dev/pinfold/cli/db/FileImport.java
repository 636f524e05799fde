package dev.pinfold.cli.db;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Input;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.OutputFile;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.documents.Importer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Imports one file. If the import stops early, reports its progress and how to resume.
final class FileImport {

  private final Input in;
  private final @Nullable OutputFile report;
  private final Interruption interruption;
  private final Importer.Source documents;
  private long lines;

  /// @param documents the documents of the file
  /// @param skipped the number of leading lines to skip
  /// @param report receives rejected documents, or null to abort at the first one
  FileImport(
      Input in,
      Importer.Source documents,
      long skipped,
      @Nullable OutputFile report,
      Interruption interruption) {
    this.in = in;
    this.documents = documents;
    this.report = report;
    this.interruption = interruption;
    this.lines = skipped;
  }

  /// The size of the file; 0 if that is not known.
  long bytes() {
    return in.size();
  }

  /// Imports every document and closes the file.
  ///
  /// @throws ProblemException `interrupted`, or an error in the file or one of its lines
  Importer.Result run(Importer importer, Progress progress) throws IOException {
    try (in) {
      Importer.Result result =
          importer.run(
              documents,
              this::refuse,
              (linesDone, put, _) -> {
                lines = Math.max(lines, linesDone);
                progress.at(put, in.consumed(), in.size());
                return !interruption.isRequested();
              });
      if (!result.ended()) {
        throw new ProblemException(interrupted());
      }
      return result;
    } catch (InterruptedIOException e) {
      throw new ProblemException(interrupted(), e);
    } catch (ProblemException e) {
      throw new ProblemException(located(e.problem()), e);
    }
  }

  private boolean refuse(long line, byte[] text, ProblemException problem) {
    if (report == null) {
      return false;
    }
    report.line(
        Json.text(
            Json.object(
                "file",
                in.name(),
                "line",
                line,
                "code",
                problem.problem().code(),
                "reason",
                problem.problem().message(),
                "text",
                new String(text, StandardCharsets.UTF_8))));
    return true;
  }

  private Problem interrupted() {
    return Interruption.problem("interrupted after " + lines + " lines of " + in.name())
        .with("file", in.name())
        .with("lines", lines)
        .with(NextStep.DETAIL, "resume from " + in.name() + " with --skip-lines " + lines);
  }

  private Problem located(Problem problem) {
    if (problem.details().containsKey(NextStep.DETAIL)) {
      return problem;
    }
    Problem located = problem.with("file", in.name());
    if (!(problem.details().get("line") instanceof Long line)) {
      return located.with("lines_put", lines);
    }
    // All documents before this line were imported.
    long begin = problem.details().get(Importer.DOCUMENT_LINE) instanceof Long at ? at : line;
    return located.with(
        NextStep.DETAIL,
        (isEncoding(problem) ? "set the encoding, such as --encoding windows-1252; or " : "")
            + "fix the document and resume with --skip-lines "
            + (begin - 1)
            + ", or skip invalid documents with --skip-bad REPORT");
  }

  private static boolean isEncoding(Problem problem) {
    return problem.message().contains("not UTF-8");
  }
}
