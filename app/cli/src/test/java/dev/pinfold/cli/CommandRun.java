package dev.pinfold.cli;

import dev.pinfold.cli.command.Interruption;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine;

/// The output and exit code of one in-process run of the `pinfold` command.
///
/// @param code its exit code
/// @param out the standard output, unless the caller supplied a stream
/// @param err the standard error output
public record CommandRun(int code, String out, String err) {

  /// Hides the developer's own profiles.
  private static final Map<String, String> ENVIRONMENT = Map.of("XDG_CONFIG_HOME", "/nowhere");

  /// Builds the picocli model of all commands.
  public static CommandLine model() {
    return Pinfold.commandLine(
        new Pinfold(InputStream.nullInputStream(), Map.of(), new Interruption()), List.of());
  }

  /// Runs a command with nothing on standard input.
  public static CommandRun of(String... arguments) {
    return withInput("", arguments);
  }

  /// Runs a command with variables of the environment.
  public static CommandRun in(Map<String, String> environment, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    InputStream in = InputStream.nullInputStream();
    CommandRun run = run(environment, in, out, _ -> {}, arguments);
    return new CommandRun(run.code(), out.toString(StandardCharsets.UTF_8), run.err());
  }

  /// Runs a command with a text on standard input.
  public static CommandRun withInput(String input, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    CommandRun run = run(in, out, _ -> {}, arguments);
    return new CommandRun(run.code(), out.toString(StandardCharsets.UTF_8), run.err());
  }

  /// Runs a command whose standard output is that stream.
  public static CommandRun withOutput(OutputStream out, String... arguments) {
    return run(InputStream.nullInputStream(), out, _ -> {}, arguments);
  }

  /// Runs a command that may be interrupted.
  ///
  /// @param before receives an action that interrupts the command, before the command starts
  public static CommandRun run(
      InputStream in, OutputStream out, Consumer<Runnable> before, String... arguments) {
    return run(ENVIRONMENT, in, out, before, arguments);
  }

  private static CommandRun run(
      Map<String, String> environment,
      InputStream in,
      OutputStream out,
      Consumer<Runnable> before,
      String... arguments) {
    StringWriter err = new StringWriter();
    try (Interruption interruption = new Interruption()) {
      before.accept(interruption::request);
      int code =
          Pinfold.run(
              List.of(arguments), environment, in, out, new PrintWriter(err, true), interruption);
      return new CommandRun(code, "", err.toString());
    }
  }
}
