package dev.pinfold.node.denylist;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.pinfold.base.TextFile;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the compact denylist format: an optional YAML header that ends with `---`, then one block
/// item per line, each with optional hints.
final class DenylistParser {

  /// As the last line, confirms that a file is complete. Other programs read it as a comment.
  static final String END_MARK = "# end";

  private static final int IGNORED_SHOWN = 20;
  private static final int HEADER_BYTES_MAX = 1 << 20;
  private static final int LINE_BYTES_MAX = 2 << 20;
  private static final int LINES_MAX = 20_000_000;
  private static final Pattern SEPARATOR = Pattern.compile("(?m)^---[ \\t]*(\\r\\n?|\\n|\\z)");
  private static final Pattern SPACE = Pattern.compile("\\s+");
  private static final Pattern LINE_END = Pattern.compile("\\r\\n?|\\n");
  private static final Pattern COMMENT = Pattern.compile("\\s#");
  private static final Pattern HINT = Pattern.compile("([\\w.-]{1,40})[:=]");

  /// Finds a rule or CID after a separator, or a rule that was appended to an unterminated line.
  private static final Pattern FURTHER_RULE =
      Pattern.compile(
          "[\\h\\v,;|][!+-]?(?:/ip(?:fs|ns|ld)/|//\\w|(?:Qm|baf)\\w{44})"
              + "|(?<![:=])(?:/ipfs/|//)\\w{46}");

  /// A hint may link to content.
  private static final Pattern URL = Pattern.compile("https?://\\S*");

  /// @param rules the valid rules
  /// @param error describes the first invalid line; null if the whole file is valid
  /// @param ignored describes the first hints and rules that are valid but have no effect
  record Parsed(
      RuleSet rules,
      @Nullable String error,
      Baseline baseline,
      boolean hasEndMark,
      Set<String> ignored) {}

  private final InputStream in;
  private final byte[] buffer = new byte[1 << 16];
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final Set<String> ignored = new LinkedHashSet<>();
  private int position;
  private int end;
  private int number;

  private DenylistParser(InputStream in) {
    this.in = in;
  }

  /// @throws IOException if the file cannot be read, has an invalid header or exceeds a limit
  static Parsed parse(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      DenylistParser parser =
          new DenylistParser(
              new BufferedInputStream(TextFile.asUtf8(in, StandardCharsets.UTF_8, "the file")));
      JsonNode header = parser.header();
      return parser.rules(
          new RuleSet(
              header.path("name").asText(String.valueOf(file.getFileName())),
              header.path("hints").path("reason").asText("")));
    }
  }

  /// Reads the header if there is one, and leaves the input at the first block item.
  private JsonNode header() throws IOException {
    in.mark(HEADER_BYTES_MAX + 1);
    byte[] start = in.readNBytes(HEADER_BYTES_MAX);
    in.reset();
    String text = new String(start, StandardCharsets.ISO_8859_1);
    Matcher separator = SEPARATOR.matcher(text);
    if (!separator.find()) {
      return MissingNode.getInstance();
    }
    in.skipNBytes(separator.end());
    number = (int) LINE_END.matcher(text).region(0, separator.end()).results().count();
    JsonNode header;
    try {
      header = new YAMLMapper().readTree(start, 0, separator.start());
    } catch (JacksonException e) {
      throw new IOException("the header before line " + number + " is not valid YAML", e);
    }
    if (!header.isObject() && !header.isMissingNode() && !header.isNull()) {
      throw new IOException("the header before line " + number + " is not a YAML map");
    }
    if (!header.path("version").asText("1").equals("1")) {
      throw new IOException("the header names an unsupported version; only version 1 is known");
    }
    if (header.propertyStream().anyMatch(field -> field.getKey().startsWith("/"))) {
      throw new IOException("the header before line " + number + " contains a rule");
    }
    header.path("hints").fieldNames().forEachRemaining(this::noteHint);
    return header;
  }

  private Parsed rules(RuleSet rules) throws IOException {
    String firstError = null;
    int errors = 0;
    String lastRule = "";
    boolean hasEndMark = false;
    for (String text = nextLine(); text != null; text = nextLine()) {
      hasEndMark = text.isEmpty() ? hasEndMark : text.equals(END_MARK);
      if (text.isEmpty() || text.startsWith("#")) {
        continue;
      }
      boolean hasHints = text.indexOf(' ') >= 0 || text.indexOf('\t') >= 0;
      String item = hasHints ? COMMENT.split(text, 2)[0].strip() : text;
      String[] words = hasHints ? SPACE.split(item, -1) : new String[] {item};
      words[0] = trimmed(words[0]);
      try {
        if (words[0].indexOf('\uFFFD') >= 0) {
          throw new IllegalArgumentException("the rule is not valid UTF-8; save the file as UTF-8");
        }
        rules.add(words[0], number, reason(words));
        lastRule = words[0];
        // A double hash without hints, which is most of a large list, has been validated
        // completely.
        if ((hasHints || !item.startsWith("//"))
            && FURTHER_RULE.matcher(URL.matcher(item).replaceAll("")).find(2)) {
          throw new IllegalArgumentException(
              "the line has several rules; put each on its own line");
        }
      } catch (IllegalArgumentException e) {
        if (errors++ == 0) {
          firstError = "line " + number + ": " + e.getMessage();
        }
      }
    }
    rules.compact();
    for (ContentPath empty : RuleSet.EMPTY.values()) {
      RuleSet.Match match = rules.match(empty);
      if (match != null && match.denies()) {
        ignored.add("the rule for empty content on line " + match.line());
      }
    }
    return new Parsed(
        rules,
        errors > 1 ? firstError + " (" + errors + " invalid lines)" : firstError,
        new Baseline(rules.size(), lastRule.hashCode()),
        hasEndMark,
        ignored);
  }

  /// Returns the hint `reason`. The specification separates with `:`, and some lists with `=`.
  private @Nullable String reason(String[] words) {
    String reason = null;
    for (int i = 1; i < words.length; i++) {
      Matcher hint = HINT.matcher(words[i]);
      if (!hint.lookingAt()) {
        ignore("the text after a space on line " + number);
      } else if (reason == null && hint.group(1).equals("reason")) {
        reason = words[i].substring(hint.end());
      } else {
        noteHint(hint.group(1));
      }
    }
    return reason;
  }

  private void noteHint(String name) {
    if (!name.equals("reason")) {
      ignore("the hint " + name);
    }
  }

  private void ignore(String entry) {
    if (ignored.size() < IGNORED_SHOWN) {
      ignored.add(entry);
    }
  }

  /// Returns the next line without surrounding white space, or null at the end.
  private @Nullable String nextLine() throws IOException {
    line.reset();
    boolean complete = false;
    while (!complete && fill()) {
      int from = position;
      while (position < end && !complete) {
        complete = buffer[position] == '\n' || buffer[position] == '\r';
        position++;
      }
      line.write(buffer, from, position - from);
      if (line.size() > LINE_BYTES_MAX) {
        throw new IOException("line " + (number + 1) + " is longer than 2 MiB");
      }
    }
    if (complete && buffer[position - 1] == '\r' && fill() && buffer[position] == '\n') {
      position++;
    }
    if (line.size() == 0) {
      return null;
    }
    if (++number > LINES_MAX) {
      throw new IOException("the file has more than " + LINES_MAX + " lines; split it");
    }
    return trimmed(line.toString(StandardCharsets.UTF_8));
  }

  /// Also removes the no-break and zero-width spaces that come with text from a web page or an
  /// email.
  private static String trimmed(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && isBlank(text.charAt(from))) {
      from++;
    }
    while (from < to && isBlank(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  private static boolean isBlank(char c) {
    return Character.isWhitespace(c)
        || Character.isSpaceChar(c)
        || Character.getType(c) == Character.FORMAT;
  }

  private boolean fill() throws IOException {
    if (position == end) {
      position = 0;
      end = Math.max(0, in.read(buffer));
    }
    return position < end;
  }
}
