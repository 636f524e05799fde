package dev.pinfold.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.UsageMessageSpec;

/// Formats help messages: 80 columns, the command's own options first, and reflowed paragraphs.
final class HelpText {

  static final int WIDTH = 80;

  private static final int MARGIN = 2;

  /// A source line of at least this length is assumed to continue on the next line.
  private static final int FULL = 68;

  private static final Pattern SENTENCE = Pattern.compile("^(.*?[.])( [A-Z\"].*)?$");

  private HelpText() {}

  /// Applies the format to a group and its commands.
  ///
  /// @param headings the section headings of the command list, by the first command of each section
  static void shape(CommandLine group, Map<String, String> headings) {
    shapeOne(group);
    group.getSubcommands().values().forEach(HelpText::shapeOne);
    if (!headings.isEmpty()) {
      group.getCommandSpec().usageMessage().commandListHeading("");
    }
    group
        .getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> listCommands(help, headings));
  }

  private static void shapeOne(CommandLine command) {
    UsageMessageSpec usage = command.getCommandSpec().usageMessage();
    usage.width(WIDTH).abbreviateSynopsis(true).sortOptions(false);
    // Wrap at the width of the help, not at the line breaks of the source.
    usage.description(String.join(" ", usage.description()));
    usage.footer(paragraphs(usage.footer()));
  }

  /// Joins source lines into paragraphs. Examples start with a space and are left unchanged.
  static String[] paragraphs(String[] lines) {
    List<String> paragraphs = new ArrayList<>();
    String before = "";
    for (String line : lines) {
      boolean goesOn = before.length() >= FULL && !before.startsWith(" ") && !line.startsWith(" ");
      if (goesOn && !line.isEmpty()) {
        paragraphs.add(paragraphs.removeLast() + " " + line);
      } else {
        paragraphs.add(line);
      }
      before = line;
    }
    return paragraphs.toArray(String[]::new);
  }

  /// Lists the commands under their headings, each with the first sentence of its description.
  private static String listCommands(Help help, Map<String, String> headings) {
    int longest = help.subcommands().keySet().stream().mapToInt(String::length).max().orElse(0);
    int names = MARGIN + longest;
    StringBuilder list = new StringBuilder();
    help.subcommands()
        .forEach(
            (name, command) -> {
              if (headings.containsKey(name)) {
                list.append(String.format("%n%s:%n", headings.get(name)));
              }
              TextTable row =
                  TextTable.forColumns(
                      help.colorScheme(),
                      new Help.Column(names, MARGIN, Overflow.SPAN),
                      new Help.Column(WIDTH - names, MARGIN, Overflow.WRAP));
              String about = String.join(" ", command.commandSpec().usageMessage().description());
              Text text = help.colorScheme().text(firstSentence(about));
              row.addRowValues(help.colorScheme().commandText(name), text);
              list.append(row);
            });
    return list.toString();
  }

  static String firstSentence(String text) {
    Matcher sentence = SENTENCE.matcher(text);
    return sentence.matches() ? sentence.group(1) : text;
  }
}
