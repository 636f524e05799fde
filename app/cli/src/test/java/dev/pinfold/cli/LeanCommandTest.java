package dev.pinfold.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.client.pins.PinCommand;
import dev.pinfold.cli.command.ArgumentOrder;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.LeanCommand;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Compares the lean parser with picocli on each pin command.
final class LeanCommandTest {

  private static final List<String> VALUES =
      List.of(
          "a",
          "2",
          "json",
          "JSON",
          "k=v",
          "k=v=w",
          "k=",
          "=v",
          "\"k=v\"=w",
          "k\\=v",
          "\"a\"",
          "a,b",
          "a b",
          "",
          "false",
          "+2",
          "0x2",
          "3000000000",
          "${env:HOME}",
          "a\0",
          "-",
          "--",
          "-1",
          "-ojson",
          "-host",
          "--json",
          "--unknown",
          "@@a");

  static Set<String> commands() {
    return PinCommand.commandLine(List.of()).getSubcommands().keySet();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void parse_eachOptionInItsPlainForms_needsNoPicocli(String name) throws Exception {
    CommandLine full = new CommandLine(create(name));
    int positionals = full.getCommandSpec().positionalParameters().size();
    for (Map.Entry<String, OptionSpec> entry : full.getCommandSpec().optionsMap().entrySet()) {
      OptionSpec option = entry.getValue();
      String value = option.type().isEnum() ? "json" : option.type() == Map.class ? "k=v" : "2";
      for (List<String> form :
          option.type() == boolean.class
              ? List.of(List.of(entry.getKey()))
              : List.of(List.of(entry.getKey(), value), List.of(entry.getKey() + "=" + value))) {
        List<String> arguments = new ArrayList<>(form);
        arguments.addAll(List.of("a", "b").subList(0, positionals));
        assertEquals(!option.usageHelp(), parseAndCompare(name, full, arguments), form::toString);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("commands")
  void parse_randomArguments_agreesWithPicocliOrDeclines(String name) throws Exception {
    CommandLine full = new CommandLine(create(name));
    List<String> options = List.copyOf(full.getCommandSpec().optionsMap().keySet());
    Random random = new Random(1);
    int cases = Integer.getInteger("pinfold.lean.cases", 1_000);
    int accepted = 0;
    for (int i = 0; i < cases; i++) {
      List<String> arguments = new ArrayList<>();
      String option = "";
      for (int parts = random.nextInt(5); parts > 0; parts--) {
        if (option.isEmpty() || random.nextBoolean()) {
          option = options.get(random.nextInt(options.size()));
        }
        String value = VALUES.get(random.nextInt(VALUES.size()));
        arguments.addAll(
            switch (random.nextInt(6)) {
              case 0 -> List.of(option);
              case 1 -> List.of(option, value);
              case 2 -> List.of(option + "=" + value);
              default -> List.of(value);
            });
      }
      accepted += parseAndCompare(name, full, arguments) ? 1 : 0;
    }
    assertTrue(accepted > cases / 50, "the lean parser accepted only " + accepted);
  }

  private static Object create(String name) {
    return requireNonNull(PinCommand.commands().create(name));
  }

  /// Returns whether the lean parser accepts the arguments. If so, picocli must read the same.
  private static boolean parseAndCompare(String name, CommandLine full, List<String> arguments)
      throws Exception {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    Pinfold root = new Pinfold(InputStream.nullInputStream(), Map.of(), new Interruption());
    LeanCommand lean = new LeanCommand(root, name, nowhere, nowhere);
    Object command = create(name);
    if (!lean.parse(command, arguments)) {
      return false;
    }
    CommandLine.ParseResult expected =
        full.parseArgs(ArgumentOrder.of(full, arguments).toArray(String[]::new));
    assertFalse(full.isUsageHelpRequested(), arguments::toString);
    assertEquals(
        values(full.getCommandSpec(), expected::hasMatchedOption),
        values(CommandSpec.forAnnotatedObject(command), lean::isGiven),
        arguments::toString);
    assertEquals(full.getCommandSpec().optionsMap().keySet(), lean.optionNames());
    return true;
  }

  private static Map<String, Object> values(CommandSpec command, Predicate<String> isGiven) {
    Map<String, Object> values = new TreeMap<>();
    command
        .optionsMap()
        .forEach(
            (name, option) ->
                values.put(name + (isGiven.test(name) ? " (given)" : ""), option.getValue()));
    command
        .positionalParameters()
        .forEach(one -> values.put("#" + one.index().min(), one.getValue()));
    return values;
  }
}
