package dev.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.client.pins.PinCommand;
import dev.pinfold.cli.command.ArgumentOrder;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.LeanCommand;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/// Compares the lean model of each pin command with the one that picocli builds.
final class LeanCommandTest {

  static Set<String> commands() {
    return PinCommand.commandLine(List.of()).getSubcommands().keySet();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void parse_validAndInvalidArguments_agreesWithTheFullModel(String name) throws Exception {
    CommandLine full = new CommandLine(PinCommand.commands().create(name));
    List<String> cases =
        new ArrayList<>(
            List.of(
                "",
                "a",
                "a b",
                "a b c",
                "-- -a",
                "a --unknown",
                "a -ojson",
                "-host h a",
                "a --tag x --tag y",
                "a --json --json",
                "a --metadata k=v"));
    for (String option : full.getCommandSpec().optionsMap().keySet()) {
      cases.addAll(List.of("a " + option, option + " 2 a", "a b " + option + "=json"));
    }
    Pinfold root = new Pinfold(InputStream.nullInputStream(), Map.of(), new Interruption());
    boolean anyParsed = false;
    for (String text : cases) {
      List<String> arguments = text.isEmpty() ? List.of() : List.of(text.split(" "));
      CommandLine lean =
          LeanCommand.parse(root, name, PinCommand.commands().create(name), arguments);
      assertEquals(parse(full, arguments), lean == null ? Map.of() : values(lean), text);
      anyParsed |= lean != null;
    }
    assertTrue(anyParsed);
  }

  private static Map<String, Object> parse(CommandLine full, List<String> arguments) {
    try {
      full.parseArgs(ArgumentOrder.of(full, arguments).toArray(String[]::new));
      return full.isUsageHelpRequested() ? Map.of() : values(full);
    } catch (CommandLine.ParameterException _) {
      return Map.of();
    }
  }

  private static Map<String, Object> values(CommandLine line) {
    Map<String, Object> values = new TreeMap<>();
    line.getCommandSpec()
        .optionsMap()
        .forEach((name, option) -> values.put(name, option.getValue()));
    line.getCommandSpec()
        .positionalParameters()
        .forEach(one -> values.put("#" + one.index().min(), one.getValue()));
    return values;
  }
}
