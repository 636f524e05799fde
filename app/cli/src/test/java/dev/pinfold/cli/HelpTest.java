package dev.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.db.DatabaseCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

class HelpTest {

  private static final int WIDTH = 80;

  /// All commands and groups, by what one types.
  private static final Map<String, CommandLine> ALL = all();

  private static Map<String, CommandLine> all() {
    Map<String, CommandLine> all = new LinkedHashMap<>();
    add("pinfold", CommandRun.model(), all);
    return all;
  }

  private static void add(String name, CommandLine command, Map<String, CommandLine> all) {
    all.put(name, command);
    command.getSubcommands().forEach((below, line) -> add(name + " " + below, line, all));
  }

  private static Stream<Executable> each(Check check) {
    return ALL.entrySet().stream().map(entry -> () -> check.of(entry.getKey(), entry.getValue()));
  }

  private interface Check {
    void of(String name, CommandLine command);
  }

  @Test
  void everyCommandHasAnExampleAndTellsWhatItsArgumentsAre() {
    assertTrue(ALL.size() > 80, ALL.keySet().toString());
    assertAll(
        each(
            (name, command) -> {
              String help = command.getUsageMessage();
              int examples = Math.max(help.indexOf("Example"), help.indexOf("Getting started"));
              examples = Math.max(examples, help.indexOf("In this order"));
              assertTrue(examples > 0 && help.indexOf("  " + name, examples) > 0, name);
              for (ArgSpec argument : command.getCommandSpec().args()) {
                assertTrue(
                    argument.hidden() || argument.description().length > 0, name + " " + argument);
              }
            }));
  }

  @Test
  void everyLineFitsATerminal() {
    assertAll(
        each(
            (name, command) -> {
              for (String line : command.getUsageMessage().lines().toList()) {
                assertTrue(line.length() <= WIDTH, name + ": " + line);
              }
              for (String line : command.getCommandSpec().usageMessage().footer()) {
                assertTrue(
                    !line.startsWith(" ") || line.length() <= WIDTH, "cannot be pasted: " + line);
              }
            }));
  }

  @Test
  void noSentenceBreaksOff() {
    assertAll(
        each(
            (name, command) -> {
              UsageMessageSpec usage = command.getCommandSpec().usageMessage();
              String help = plain(command.getUsageMessage());
              assertTrue(help.contains(plain(String.join(" ", usage.description()))), name);
              command
                  .getSubcommands()
                  .forEach(
                      (below, line) -> {
                        String about =
                            String.join(" ", line.getCommandSpec().usageMessage().description());
                        String sentence = about.replaceFirst("[.] [A-Z\"].*", ".");
                        assertTrue(sentence.endsWith("."), name + " " + below + ": " + sentence);
                        assertTrue(
                            help.contains(plain(below + " " + sentence)), name + " " + below);
                      });
            }));
  }

  private static String plain(String text) {
    return text.replaceAll("\\s+", "");
  }

  @Test
  void aGroupByItselfPrintsItsHelpAndSoDoesTheWordHelp() {
    for (String group : List.of("db", "pin", "owner", "token", "peer", "zfs")) {
      CommandRun run = CommandRun.of(group);
      assertEquals(0, run.code());
      assertTrue(run.out().startsWith("Usage: pinfold " + group + " "), run.out());
      assertEquals(CommandRun.of(group, "--help"), run);
      assertEquals(CommandRun.of("help", group), run);
    }
    assertEquals(CommandRun.of("pin", "add", "--help"), CommandRun.of("help", "pin", "add"));
    assertEquals(CommandRun.of("--help"), CommandRun.of("help"));
  }

  @Test
  void commandsAreListedUnderHeadings() {
    String help = CommandRun.of("--help").out();
    assertTrue(help.contains("\n\nRun a server:\n  demo "), help);
    assertTrue(help.contains("\n\nManage pins:\n  pin "), help);
    assertTrue(help.contains("\n\nCompatibility with ipfs-cluster-ctl:\n  status "), help);
    String withoutHeadings = CommandRun.of("token", "--help").out();
    assertTrue(withoutHeadings.contains("\nCommands:\n  create "), withoutHeadings);
  }

  @Test
  void theHelpOfOneCommandNeedsNoOther() {
    CommandLine all = DatabaseCommand.commandLine(List.of("--help"));
    CommandLine one = DatabaseCommand.commandLine(List.of("--db", "x", "find", "pins"));
    assertTrue(all.getSubcommands().size() > 20);
    assertEquals(Set.of("find"), one.getSubcommands().keySet());
  }
}
