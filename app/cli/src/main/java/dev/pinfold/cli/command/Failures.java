package dev.pinfold.cli.command;

import dev.pinfold.base.ClosestName;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// Reports errors on standard error and selects the exit code. The format is `pinfold: CODE:
/// message` followed by a next step, or one line of JSON if JSON output was requested. Commands
/// throw exceptions and leave all error reporting to this class.
public final class Failures
    implements CommandLine.IExecutionExceptionHandler, CommandLine.IParameterExceptionHandler {

  /// Details that have a fixed position in the text and are not printed as name and value.
  private static final List<String> PLACED = List.of("file", "line", "column", NextStep.DETAIL);

  private static final Pattern CHOICE =
      Pattern.compile("expected one of \\[(.*)] \\(case-(?:in)?sensitive\\) but was ('.*')$");

  private final List<String> arguments;

  /// The options of the running command. Hints mention only these.
  private Set<String> options = Set.of();

  /// @param arguments the raw arguments, which show whether JSON was requested even if parsing
  ///     fails
  public Failures(List<String> arguments) {
    this.arguments = arguments;
  }

  @Override
  public int handleExecutionException(
      Exception e, CommandLine commandLine, CommandLine.ParseResult parsed) {
    if (e instanceof CommandLine.ParameterException wrong) {
      return handleParseException(wrong, new String[0]);
    }
    commandLine.getOut().flush();
    options = parsedCommand(parsed).optionsMap().keySet();
    return tell(e, commandLine.getErr()).number();
  }

  @Override
  public int handleParseException(CommandLine.ParameterException e, String[] given) {
    CommandLine command = e.getCommandLine();
    say(
        usage(e)
            .with(
                NextStep.DETAIL, "see " + command.getCommandSpec().qualifiedName(" ") + " --help"),
        e,
        command.getErr());
    return ExitCode.USAGE.number();
  }

  /// Converts a parse error to a problem.
  public static Problem usage(CommandLine.ParameterException e) {
    String message = String.valueOf(e.getMessage()).replaceFirst("^Error: ", "");
    Matcher choice = CHOICE.matcher(message);
    if (choice.find()) {
      // picocli lists each choice twice, as a constant name and in lower case.
      String words =
          Stream.of(choice.group(1).split(", "))
              .filter(word -> word.equals(word.toLowerCase(Locale.ROOT)))
              .collect(Collectors.joining(", "));
      message = choice.replaceFirst("$2 is not one of " + words);
    }
    if (e instanceof CommandLine.UnmatchedArgumentException unmatched) {
      String given = unmatched.getUnmatched().getFirst().replaceFirst("^(--?[^=]+)=.*", "$1");
      String similar = similar(given, e.getCommandLine());
      String kind =
          given.startsWith("-")
              ? "unknown option "
              : e.getCommandLine().getSubcommands().isEmpty()
                  ? "unexpected argument "
                  : "unknown command ";
      message = kind + given + (similar == null ? "" : "; did you mean " + similar + "?");
    }
    return Problem.of(Problem.Kind.INVALID, ErrorCodes.USAGE, message);
  }

  /// The option or command that was probably meant.
  private static @Nullable String similar(String given, CommandLine command) {
    return given.startsWith("-")
        ? ClosestName.of(given, command.getCommandSpec().optionsMap().keySet())
        : ClosestName.of(given, command.getSubcommands().keySet());
  }

  /// Reports a failure and returns its exit code.
  public ExitCode tell(Throwable e, PrintWriter err) {
    Problem problem = problem(e);
    if (problem.code().equals(ErrorCodes.OUTPUT_CLOSED)) {
      return ExitCode.OUTPUT_CLOSED;
    }
    say(problem, e, err);
    return ExitCode.of(problem);
  }

  private static CommandLine.Model.CommandSpec parsedCommand(CommandLine.ParseResult parsed) {
    CommandLine.ParseResult last = parsed;
    while (last.hasSubcommand()) {
      last = last.subcommand();
    }
    return last.commandSpec();
  }

  private boolean isDebugging() {
    int end = arguments.indexOf("--");
    return arguments.subList(0, end < 0 ? arguments.size() : end).contains("--debug");
  }

  private void say(Problem problem, Throwable e, PrintWriter err) {
    String next = NextStep.of(problem, options);
    StringWriter trace = new StringWriter();
    if (isDebugging()) {
      e.printStackTrace(new PrintWriter(trace, true));
    }
    if (Format.isJson(arguments)) {
      Map<String, Object> error = new LinkedHashMap<>();
      error.put("code", problem.code());
      error.put("message", problem.message());
      problem.details().forEach(error::putIfAbsent);
      if (next != null) {
        error.put(NextStep.DETAIL, next);
      }
      if (!trace.toString().isEmpty()) {
        error.put("trace", trace.toString());
      }
      err.println(Json.text(Map.of("error", error)));
    } else {
      err.print(trace);
      err.println(
          PlainText.of("pinfold: " + problem.code() + ": " + problem.message() + details(problem)));
      for (Object value : problem.details().values()) {
        if (value instanceof Collection<?> several) {
          several.forEach(one -> err.println(PlainText.of("  " + one)));
        }
      }
      if (next != null) {
        err.println("  next: " + next);
      }
    }
    err.flush();
  }

  /// Formats the location of the error and the details that the message does not already contain.
  private static String details(Problem problem) {
    List<String> parts = new ArrayList<>();
    Map<String, Object> details = problem.details();
    Object file = details.get("file");
    String told = problem.message() + " " + details.getOrDefault("reason", "");
    if (file != null && !isNamed(file, told)) {
      parts.add(file.toString());
    }
    Object column = details.get("column");
    Object line = details.get("line");
    if (line != null && (column != null || !isNamed(line, problem.message()))) {
      parts.add("line " + line);
    }
    if (column != null) {
      parts.add("column " + column);
    }
    details.forEach(
        (name, value) -> {
          boolean isListed = value instanceof Collection;
          if (!isListed && !PLACED.contains(name) && !isNamed(value, problem.message())) {
            parts.add(name.replace('_', ' ') + " " + value);
          }
        });
    return parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ")";
  }

  private static boolean isNamed(Object value, String message) {
    return Pattern.compile("(?<!\\w)" + Pattern.quote(value.toString()) + "(?!\\w)")
        .matcher(message)
        .find();
  }

  /// Converts any exception to a problem.
  public static Problem problem(Throwable e) {
    return switch (e) {
      case ProblemException known -> known.problem();
      case UncheckedIOException wrapped when wrapped.getCause() != null ->
          problem(wrapped.getCause());
      case FileSystemException failed when failed.getFile() != null ->
          file(failed.getFile(), failed);
      case IOException failed ->
          Problem.of(
              Problem.Kind.UNAVAILABLE, ErrorCodes.IO_FAILED, String.valueOf(failed.getMessage()));
      case InterruptedException _ -> Interruption.problem("interrupted");
      default -> Problem.of(Problem.Kind.INTERNAL, ErrorCodes.INTERNAL, e.toString());
    };
  }

  /// Converts a file I/O error to a problem.
  public static Problem file(String name, IOException e) {
    Problem problem =
        switch (e) {
          case NoSuchFileException _ ->
              Problem.of(
                  Problem.Kind.NOT_FOUND, ErrorCodes.FILE_NOT_FOUND, "file not found: " + name);
          case AccessDeniedException _ ->
              Problem.of(
                  Problem.Kind.UNAVAILABLE, ErrorCodes.FILE_DENIED, "permission denied: " + name);
          case FileAlreadyExistsException _ ->
              Problem.of(
                  Problem.Kind.CONFLICT, ErrorCodes.FILE_EXISTS, "file already exists: " + name);
          case FileSystemException failed when failed.getReason() != null ->
              failed(name, failed.getReason());
          default -> failed(name, String.valueOf(e.getMessage()));
        };
    return problem.with("file", name);
  }

  private static Problem failed(String name, String reason) {
    return Problem.of(
        Problem.Kind.UNAVAILABLE,
        ErrorCodes.FILE_FAILED,
        "cannot access file " + name + ": " + reason);
  }
}
