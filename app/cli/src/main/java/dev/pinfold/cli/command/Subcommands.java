package dev.pinfold.cli.command;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// Builds the commands of a group lazily. Creating all commands takes longer than most commands
/// run, so only the one that the arguments name is created. If they name none, all are created for
/// the help and for suggestions.
public final class Subcommands {

  private final Map<String, Function<List<String>, Object>> commands = new LinkedHashMap<>();
  private final Map<String, String> headings = new LinkedHashMap<>();
  private @Nullable String nextHeading;

  /// Starts a section of the help, which lists the commands added after this call.
  public Subcommands heading(String heading) {
    nextHeading = heading;
    return this;
  }

  /// Adds a command. The help lists commands in the order in which they were added.
  public Subcommands with(String name, Supplier<Object> command) {
    return add(name, _ -> command.get());
  }

  /// Adds a command group.
  ///
  /// @param group builds the group from the arguments after its name
  public Subcommands withGroup(String name, Function<List<String>, CommandLine> group) {
    return add(name, group::apply);
  }

  private Subcommands add(String name, Function<List<String>, Object> command) {
    commands.put(name, command);
    if (nextHeading != null) {
      headings.put(name, nextHeading);
      nextHeading = null;
    }
    return this;
  }

  /// Builds the command line of a group.
  ///
  /// @param arguments the arguments after the group's name
  public CommandLine of(Object group, List<String> arguments) {
    CommandLine commandLine = new CommandLine(group);
    ExitCode.describeIn(commandLine.getCommandSpec().usageMessage());
    int place = ArgumentOrder.leading(arguments);
    String named = place < arguments.size() ? arguments.get(place) : "";
    commands.forEach(
        (name, command) -> {
          if (name.equals(named)
              || !(commands.containsKey(named) || arguments.contains("--version"))) {
            List<String> rest =
                name.equals(named) ? arguments.subList(place + 1, arguments.size()) : List.of();
            commandLine.addSubcommand(name, command.apply(rest));
          }
        });
    HelpText.shape(commandLine, headings);
    return commandLine;
  }
}
