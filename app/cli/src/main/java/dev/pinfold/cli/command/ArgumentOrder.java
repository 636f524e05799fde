package dev.pinfold.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;

/// Reorders arguments so that options may precede the command, as in `pinfold --json pin ls`. Also
/// rewrites `pinfold help pin ls` to `pinfold pin ls --help`.
public final class ArgumentOrder {

  /// The options that may precede a command and take a value.
  private static final Set<String> WITH_VALUE =
      Set.of(
          "-o",
          "--output",
          "--enc",
          "--host",
          "--admin",
          "--server",
          "--basic-auth",
          "--credentials-file",
          "--token-file",
          "--ca",
          "--profile",
          "--silence",
          "--secret",
          "--config",
          "--db");

  /// Maps the global options of ipfs-cluster-ctl to their Pinfold names.
  private static final Map<String, String> CLUSTER_CTL =
      Map.of(
          "--encoding",
          "--enc",
          "-l",
          "--host",
          "-s",
          "--https",
          "-t",
          "--silence",
          "--timeout",
          "--silence",
          "-d",
          "--debug",
          "-f",
          "--force-http",
          "-v",
          "--version");

  private static final String HELP = "help";
  private static final String LONG_WITH_ONE_DASH = "-[a-z][a-z-]+(=.*)?";

  private ArgumentOrder() {}

  /// Counts the arguments that precede the command name.
  public static int leading(List<String> arguments) {
    int end = 0;
    while (end < arguments.size() && isLeading(arguments.get(end))) {
      end += takesNext(arguments.get(end)) ? 2 : 1;
    }
    return Math.min(end, arguments.size());
  }

  private static boolean isLeading(String argument) {
    return argument.equals(HELP) || (argument.startsWith("-") && !argument.equals("--"));
  }

  private static boolean takesNext(String option) {
    return WITH_VALUE.contains(longName(option));
  }

  private static String longName(String option) {
    if (option.equals(HELP)) {
      return "--help";
    }
    String name = option.matches(LONG_WITH_ONE_DASH) ? "-" + option : option;
    int equals = name.indexOf('=');
    String value = equals < 0 ? "" : name.substring(equals);
    String known = name.substring(0, name.length() - value.length());
    return CLUSTER_CTL.getOrDefault(known, known) + value;
  }

  /// Returns the arguments in the order that picocli expects.
  ///
  /// @param root the command line, including the subcommands that the arguments name
  public static List<String> of(CommandLine root, List<String> arguments) {
    List<String> ordered = new ArrayList<>();
    List<String> moved = new ArrayList<>();
    List<String> rest = arguments;
    CommandLine command = root;
    while (!command.getSubcommands().isEmpty()) {
      int end = leading(rest);
      for (int i = 0; i < end; i++) {
        moved.add(longName(rest.get(i)));
        if (takesNext(rest.get(i)) && i + 1 < end) {
          moved.add(rest.get(++i));
        }
      }
      rest = rest.subList(end, rest.size());
      CommandLine next = rest.isEmpty() ? null : command.getSubcommands().get(rest.getFirst());
      if (next == null) {
        // Report the unknown command, not the options before it.
        ordered.addAll(rest);
        ordered.addAll(moved);
        return ordered;
      }
      ordered.add(rest.getFirst());
      rest = rest.subList(1, rest.size());
      command = next;
    }
    ordered.addAll(moved);
    ordered.addAll(withTwoDashes(rest, command.getCommandSpec().optionsMap().keySet()));
    return ordered;
  }

  /// Accepts long options with one dash, such as `-rmin 2`, as Go programs do.
  private static List<String> withTwoDashes(List<String> arguments, Set<String> options) {
    int end = arguments.indexOf("--");
    List<String> all = new ArrayList<>(arguments);
    for (int i = 0; i < (end < 0 ? all.size() : end); i++) {
      String argument = all.get(i);
      if (argument.matches(LONG_WITH_ONE_DASH)
          && options.contains("-" + argument.replaceFirst("=.*", ""))) {
        all.set(i, "-" + argument);
      }
    }
    return all;
  }
}
