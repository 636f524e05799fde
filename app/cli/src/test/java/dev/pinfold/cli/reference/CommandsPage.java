package dev.pinfold.cli.reference;

import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.server.NodeOptions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Generates the command reference from the picocli model.
final class CommandsPage {

  /// Options that many commands accept, and that the page lists only once.
  private record Shared(Object mixin, String heading, String introduction) {}

  private final List<Shared> shared =
      List.of(
          new Shared(
              new CommonOptions(), "Common options", "Options may also precede the command name."),
          new Shared(
              new ServerOptions(),
              "Connection options",
              """
              These options select the server that a client command calls. An explicit option takes precedence, then the profile
              named by `--profile`, then the environment, then the `default` profile. The environment variables are `PINFOLD_HOST`,
              `PINFOLD_ADMIN`, `PINFOLD_PROFILE`, `CLUSTER_CREDENTIALS`, `PINFOLD_CREDENTIALS_FILE`, `PINFOLD_TOKEN_FILE`,
              `PINFOLD_CA` and `PINFOLD_PLAINTEXT`.
              """),
          new Shared(
              new NodeOptions(),
              "Server options",
              """
              These options override the environment and the [configuration file](configuration.md). `PINFOLD_CONFIG` sets the
              default of `--config`.
              """));

  private final Markdown page = new Markdown("Command reference");

  private CommandsPage() {}

  static String render() {
    return new CommandsPage().write(CommandRun.model().getCommandSpec());
  }

  private String write(CommandSpec root) {
    page.paragraph(
        "This page contains the text of `pinfold COMMAND --help` for every command. `pinfold --version` prints the version.");
    subcommands(root);
    page.heading(2, "Exit codes");
    page.table("Code", "Meaning");
    root.usageMessage()
        .exitCodeList()
        .forEach((code, meaning) -> page.row(code.strip(), Markdown.text(meaning)));
    for (Shared options : shared) {
      page.heading(2, options.heading());
      page.paragraph(options.introduction());
      arguments(CommandSpec.forAnnotatedObject(options.mixin()), Set.of());
    }
    root.subcommands().values().forEach(command -> command(command, 2));
    return page.toString();
  }

  private void command(CommandLine command, int level) {
    CommandSpec spec = command.getCommandSpec();
    page.heading(level, spec.qualifiedName());
    page.paragraph(text(spec.usageMessage().description()));
    String synopsis = new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0);
    page.codeBlock(List.of(synopsis.strip().replaceAll("\\s+", " ")));
    if (spec.subcommands().isEmpty()) {
      options(spec);
    } else {
      subcommands(spec);
    }
    footer(spec.usageMessage().footer());
    spec.subcommands().values().forEach(below -> command(below, level + 1));
  }

  private void subcommands(CommandSpec group) {
    page.table("Command", "Description");
    for (CommandLine command : group.subcommands().values()) {
      CommandSpec spec = command.getCommandSpec();
      page.row(
          link(Markdown.code(spec.name()), spec.qualifiedName()),
          text(spec.usageMessage().description()).replaceFirst("[.] [A-Z\"].*", "."));
    }
  }

  private void options(CommandSpec spec) {
    Set<String> listed = new HashSet<>();
    List<String> links = new ArrayList<>();
    for (Shared options : shared) {
      for (CommandSpec mixin : spec.mixins().values()) {
        if (options.mixin().getClass().isInstance(mixin.userObject())) {
          listed.addAll(mixin.optionsMap().keySet());
          links.add(link(options.heading().toLowerCase(Locale.ROOT), options.heading()));
        }
      }
    }
    arguments(spec, listed);
    if (!links.isEmpty()) {
      page.paragraph("Accepts the " + String.join(" and the ", links) + ".");
    }
  }

  private void arguments(CommandSpec spec, Set<String> omitted) {
    List<ArgSpec> arguments =
        Stream.<ArgSpec>concat(
                spec.positionalParameters().stream(),
                spec.options().stream().filter(option -> !omitted.contains(option.longestName())))
            .filter(argument -> !argument.hidden())
            .toList();
    if (!arguments.isEmpty()) {
      page.table("Argument", "Description");
      arguments.forEach(one -> page.row(Markdown.code(label(one)), text(one.description())));
    }
  }

  private static String label(ArgSpec argument) {
    return argument instanceof OptionSpec option
        ? String.join(", ", option.names())
            + (option.arity().max() > 0 ? " " + option.paramLabel() : "")
        : argument.paramLabel();
  }

  /// Renders indented footer lines as code blocks and the others as paragraphs.
  private void footer(String[] lines) {
    List<String> examples = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith("  ")) {
        examples.add(line.substring(2).replace("%%", "%"));
        continue;
      }
      flush(examples);
      if (!line.isBlank()) {
        page.paragraph(text(line));
      }
    }
    flush(examples);
  }

  private void flush(List<String> examples) {
    if (!examples.isEmpty()) {
      page.codeBlock(examples);
      examples.clear();
    }
  }

  /// Joins help lines, which picocli treats as format strings.
  private static String text(String... lines) {
    return Markdown.text(String.join(" ", lines).replace("%n", " ").replace("%%", "%"));
  }

  private static String link(String label, String heading) {
    return "[" + label + "](#" + heading.toLowerCase(Locale.ROOT).replace(' ', '-') + ")";
  }
}
