package dev.pinfold.cli.command;

import java.io.File;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// Keeps picocli from interpreting the values of options. It would otherwise replace the value
/// `@FILE` with the content of that file, and reject `--name=-rc1` because `-r` is an option.
public final class LiteralValues {

  /// Hides the dash at the start of a text. No argument of a process can contain this character.
  private static final String MARK = "\0";

  private LiteralValues() {}

  /// Returns the arguments with the necessary escapes, and configures the parser to remove them.
  ///
  /// @param ordered the result of [ArgumentOrder#of]
  public static String[] escape(CommandLine root, List<String> ordered) {
    root.registerConverter(String.class, text -> text.startsWith(MARK) ? text.substring(1) : text);
    String[] arguments = ordered.toArray(String[]::new);
    CommandLine command = root;
    boolean isValue = false;
    boolean afterOptions = false;
    for (int i = 0; i < arguments.length; i++) {
      String argument = arguments[i];
      if (argument.startsWith("@")
          && (isValue || afterOptions || new File(argument.substring(1)).isDirectory())) {
        arguments[i] = "@" + argument;
      }
      if (isValue || afterOptions) {
        isValue = false;
        continue;
      }
      command = command.getSubcommands().getOrDefault(argument, command);
      String[] parts = argument.split("=", 2);
      OptionSpec option = command.getCommandSpec().optionsMap().get(parts[0]);
      if (parts.length == 2 && parts[1].startsWith("-") && takesText(option)) {
        arguments[i] = parts[0] + "=" + MARK + parts[1];
      }
      isValue = parts.length == 1 && option != null && option.arity().min() > 0;
      afterOptions = argument.equals("--");
    }
    return arguments;
  }

  private static boolean takesText(@Nullable OptionSpec option) {
    return option != null
        && option.converters().length == 0
        && List.of(option.auxiliaryTypes()).equals(List.of(String.class));
  }
}
