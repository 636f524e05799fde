package dev.pinfold.cli.command;

import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Mixin with the options that every command has, and with access to the process's streams and
/// environment.
///
/// ```java
/// @Mixin CommonOptions common = new CommonOptions();
/// ```
public final class CommonOptions {

  /// The sort order of shared options in the help: after the command's own options.
  public static final int LAST = 1_000;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      order = LAST,
      description =
          "Output format: json, table, wide (all columns and exact times) or name (names only).")
  @Nullable Format format;

  /// The ipfs-cluster-ctl name of `--output`.
  @Option(names = "--enc", hidden = true)
  @Nullable Format encoding;

  @Option(
      names = "--json",
      order = LAST,
      description = "Same as -o json. Errors are also printed as JSON.")
  boolean json;

  // Failures reads this flag from the raw arguments, because it also applies when parsing fails.
  @Option(names = "--debug", order = LAST, description = "Print a stack trace on failure.")
  boolean debug;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      order = LAST,
      description = "Show this help.")
  boolean help;

  @Spec(Spec.Target.MIXEE)
  CommandSpec command = CommandSpec.create();

  /// Returns the command's output.
  public Output output() {
    return new Output(command.commandLine().getOut(), command.commandLine().getErr(), format());
  }

  /// Whether the caller used ipfs-cluster-ctl's `--enc` option and so expects its output format.
  public boolean speaksClusterCtl() {
    return encoding != null;
  }

  private Format format() {
    Format wanted = format == null ? encoding : format;
    return json ? Format.JSON : wanted == null ? Format.TEXT : wanted;
  }

  /// Returns the environment variables.
  public Map<String, String> environment() {
    return process().environment();
  }

  /// Returns the process's shutdown signal.
  public Interruption interruption() {
    return process().interruption();
  }

  /// Opens a file, or standard input for `-`.
  ///
  /// @throws dev.pinfold.base.ProblemException `file_not_found` or another file error
  public Input open(String name) {
    return open(name, StandardCharsets.UTF_8);
  }

  /// Opens an input that has the given encoding unless it starts with a byte order mark.
  public Input open(String name, Charset charset) {
    InputStream standard = process().standardInput();
    return Input.open(name, charset, standard, interruption());
  }

  /// Returns the unchanged bytes of standard input.
  public InputStream standardInput() {
    return new InterruptibleInput(process()::standardInput, interruption());
  }

  /// Creates a usage error for arguments that parse but are invalid, alone or in combination.
  public RuntimeException usage(String message) {
    return new ParameterException(command.commandLine(), message);
  }

  /// Runs a command of another group as part of this command, sharing its output.
  ///
  /// @param arguments the arguments after the group's name
  /// @return its exit code
  public int execute(String name, CommandLine group, List<String> arguments) {
    CommandLine root = command.root().commandLine();
    List<String> all = new ArrayList<>(List.of(name));
    all.addAll(arguments);
    return new CommandLine(process())
        .addSubcommand(name, group)
        // The outer command has already expanded the argument files.
        .setExpandAtFiles(false)
        .setOut(root.getOut())
        .setErr(root.getErr())
        .setExecutionExceptionHandler(root.getExecutionExceptionHandler())
        .setParameterExceptionHandler(root.getParameterExceptionHandler())
        .execute(all.toArray(String[]::new));
  }

  private RootCommand process() {
    return (RootCommand) command.root().userObject();
  }
}
