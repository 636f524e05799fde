package dev.pinfold.cli;

import dev.pinfold.cli.command.Interruption;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// Generates the man pages (`man(7)` format) and the Bash completion script for the packages from
/// the picocli command model.
public final class ManualPages {

  private static final String SECTION = ".SH ";

  /// The prefix of a line that is shown verbatim, such as an example.
  private static final String VERBATIM = "  ";

  private ManualPages() {}

  /// Writes `pinfold.1`, `pinfold-pin.1` and so on, and `pinfold.bash`, into a directory.
  public static void main(String[] arguments) throws IOException {
    Path directory = Files.createDirectories(Path.of(arguments[0]));
    try (Interruption interruption = new Interruption()) {
      CommandLine all =
          Pinfold.commandLine(
              new Pinfold(InputStream.nullInputStream(), Map.of(), interruption),
              List.of("--help"));
      write(all, directory);
      Files.writeString(directory.resolve("pinfold.bash"), AutoComplete.bash("pinfold", all));
    }
  }

  private static void write(CommandLine command, Path directory) throws IOException {
    Files.writeString(directory.resolve(page(command) + ".1"), text(command));
    for (CommandLine subcommand : command.getSubcommands().values()) {
      write(subcommand, directory);
    }
  }

  private static String page(CommandLine command) {
    return command.getCommandSpec().qualifiedName("-");
  }

  /// Renders the man page of a command.
  static String text(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    UsageMessageSpec usage = spec.usageMessage();
    List<String> lines = new ArrayList<>();
    String about = String.join(" ", usage.description());
    lines.add(".TH " + escape(page(command)).toUpperCase(Locale.ROOT) + " 1");
    lines.add(SECTION + "NAME");
    lines.add(escape(page(command)) + " \\- " + escape(firstSentence(about)));
    lines.add(SECTION + "SYNOPSIS");
    lines.add(escape(command.getHelp().synopsis(0).strip()));
    lines.add(SECTION + "DESCRIPTION");
    lines.add(escape(about));
    commands(command.getSubcommands(), lines);
    arguments(spec, lines);
    if (!usage.exitCodeList().isEmpty()) {
      lines.add(SECTION + "EXIT STATUS");
      usage.exitCodeList().forEach((code, meaning) -> item(code.strip(), meaning, lines));
    }
    footer(usage.footer(), lines);
    CommandSpec parent = spec.parent();
    if (parent != null) {
      lines.add(SECTION + "SEE ALSO");
      lines.add(".BR " + escape(parent.qualifiedName("-")) + " (1)");
    }
    return String.join("\n", lines) + "\n";
  }

  private static void commands(Map<String, CommandLine> commands, List<String> lines) {
    if (commands.isEmpty()) {
      return;
    }
    lines.add(SECTION + "COMMANDS");
    commands.forEach(
        (name, command) -> {
          String about = String.join(" ", command.getCommandSpec().usageMessage().description());
          item(name, about, lines);
          lines.add("See");
          lines.add(".BR " + escape(page(command)) + " (1).");
        });
  }

  private static void arguments(CommandSpec spec, List<String> lines) {
    lines.add(SECTION + "OPTIONS");
    for (PositionalParamSpec parameter : spec.positionalParameters()) {
      if (!parameter.hidden()) {
        item(parameter.paramLabel(), description(parameter), lines);
      }
    }
    for (OptionSpec option : spec.options()) {
      if (!option.hidden()) {
        String value = option.arity().max() > 0 ? " " + option.paramLabel() : "";
        item(String.join(", ", option.names()) + value, description(option), lines);
      }
    }
  }

  private static String description(ArgSpec argument) {
    return String.join(" ", argument.description());
  }

  private static void item(String name, String about, List<String> lines) {
    lines.add(".TP");
    lines.add(".B " + escape(name));
    lines.add(escape(about));
  }

  /// Renders the help footer: headings, examples and paragraphs.
  private static void footer(String[] footer, List<String> lines) {
    if (footer.length > 0) {
      lines.add(SECTION + "NOTES");
    }
    for (String line : footer) {
      if (line.startsWith(VERBATIM)) {
        lines.add(".nf");
        lines.add(escape(line));
        lines.add(".fi");
      } else {
        lines.add(line.isBlank() ? ".PP" : escape(line));
      }
    }
  }

  private static String firstSentence(String text) {
    int end = text.indexOf(". ");
    return end < 0 ? text.replaceFirst("[.]$", "") : text.substring(0, end);
  }

  /// Escapes text so that `man(7)` interprets none of it as a macro.
  private static String escape(String text) {
    return text.lines()
        .map(line -> line.replace("\\", "\\e").replace("-", "\\-"))
        .map(line -> line.startsWith(".") || line.startsWith("'") ? "\\&" + line : line)
        .collect(Collectors.joining("\n.br\n"));
  }
}
