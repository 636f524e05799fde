package dev.pinfold.cli.db;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Failures;
import dev.pinfold.cli.command.Input;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/// `pinfold db batch`.
@Command(
    name = "batch",
    description = "Runs put, set, insert and rm commands in one transaction.",
    footer = {
      "",
      "Examples:",
      "  pinfold db batch changes.txt",
      "  printf 'set fruit apple stock 3\\nset fruit pear stock 4\\n' | pinfold db batch",
      "Write one command per line in shell syntax, without 'pinfold db'. A # starts a"
          + " comment:",
      "  put fruit apple '{\"colour\": \"red\"}'",
      "  insert fruit apple 'sizes[-]' 7"
    })
final class BatchCommand extends DatabaseAction {

  /// The input limit, which is above the maximum transaction size.
  private static final int BYTES_MAX = 64 << 20;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The file of commands, or - for standard input (default).")
  String file = Input.STANDARD;

  private final List<Line> lines = new ArrayList<>();

  /// A parsed command and its line number.
  private record Line(int number, WriteAction command) {}

  @Override
  boolean creates() {
    return lines.stream().anyMatch(line -> line.command().creates());
  }

  @Override
  void prepare() throws IOException {
    byte[] text;
    try (Input in = common.open(file)) {
      text = in.readNBytes(BYTES_MAX + 1);
    }
    if (text.length > BYTES_MAX) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.LIMIT,
              ErrorCodes.BATCH_TOO_LARGE,
              "the batch exceeds the limit of " + BYTES_MAX + " bytes for one transaction"));
    }
    int number = 0;
    for (String line : decode(text).lines().toList()) {
      number++;
      try {
        List<String> words = ShellWords.of(line);
        if (!words.isEmpty()) {
          lines.add(new Line(number, command(words)));
        }
      } catch (ProblemException e) {
        throw inLine(number, e);
      }
    }
  }

  private static String decode(byte[] text) {
    try {
      return TextFile.decode(text, "the batch");
    } catch (TextFile.InvalidTextException e) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.NOT_UTF8, String.valueOf(e.getMessage())), e);
    }
  }

  private static WriteAction command(List<String> words) {
    WriteAction command =
        switch (words.getFirst()) {
          case "put" -> new PutCommand();
          case "set" -> new SetCommand();
          case "insert" -> new InsertCommand();
          case "rm" -> new RemoveCommand();
          default ->
              throw invalid("expected put, set, insert or rm, but found " + words.getFirst());
        };
    try {
      String[] arguments = words.subList(1, words.size()).toArray(String[]::new);
      CommandLine parser = new CommandLine(command).setExpandAtFiles(false);
      for (OptionSpec option : parser.parseArgs(arguments).matchedOptions()) {
        if (!option.longestName().equals(PutCommand.NEW)) {
          throw invalid(
              option.longestName() + " applies to the whole batch and is not allowed on a line");
        }
      }
    } catch (CommandLine.ParameterException e) {
      throw new ProblemException(invalid(Failures.usage(e).message()).problem(), e);
    }
    if (command.isValuePiped()) {
      throw invalid("the value must be given on the line, not on standard input");
    }
    return command;
  }

  private static ProblemException invalid(String message) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_BATCH, message));
  }

  private static ProblemException inLine(int number, ProblemException e) {
    Problem problem = e.problem();
    return new ProblemException(
        new Problem(
                problem.code(),
                problem.kind(),
                "line " + number + ": " + problem.message(),
                problem.details())
            .with("line", number)
            .with(NextStep.DETAIL, "nothing was written: fix that line and run the batch again"),
        e);
  }

  @Override
  ExitCode run(Database database) {
    List<WriteAction.Written> written = database.transact(this::apply);
    if (output().isJson()) {
      written.forEach(one -> output().json(one.result()));
    } else {
      written.stream()
          .map(WriteAction.Written::line)
          .filter(line -> !line.isEmpty())
          .forEach(output()::line);
    }
    output().note(written.size() + " commands applied in commit " + database.sequence());
    return ExitCode.DONE;
  }

  private List<WriteAction.Written> apply(DatabaseTransaction transaction) {
    List<WriteAction.Written> written = new ArrayList<>();
    for (Line line : lines) {
      try {
        written.add(line.command().apply(transaction));
      } catch (ProblemException e) {
        throw inLine(line.number(), e);
      }
    }
    return written;
  }
}
