package dev.pinfold.node.denylist;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the compact denylist format: an optional YAML header that ends with `---`, then one block
/// item per line, each with optional hints.
final class DenylistParser {

  private static final int HEADER_BYTES_MAX = 1 << 20;
  private static final int LINE_BYTES_MAX = 2 << 20;
  private static final int LINES_MAX = 20_000_000;
  private static final Pattern SEPARATOR = Pattern.compile("(?m)^---[ \\t]*\\r?(\\n|\\z)");
  private static final Pattern SPACE = Pattern.compile("\\s+");

  /// @param rules the valid rules
  /// @param error describes the first invalid line; null if the whole file is valid
  record Parsed(RuleSet rules, @Nullable String error) {}

  private final InputStream in;
  private final byte[] buffer = new byte[1 << 16];
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private int position;
  private int end;
  private int number;

  private DenylistParser(InputStream in) {
    this.in = in;
  }

  /// @throws IOException if the file cannot be read, has an invalid header or exceeds a limit
  static Parsed parse(Path file) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      DenylistParser parser = new DenylistParser(in);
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
    Matcher separator = SEPARATOR.matcher(new String(start, StandardCharsets.ISO_8859_1));
    if (!separator.find()) {
      return MissingNode.getInstance();
    }
    in.skipNBytes(separator.end());
    for (int i = 0; i < separator.end(); i++) {
      number += start[i] == '\n' ? 1 : 0;
    }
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
    return header;
  }

  private Parsed rules(RuleSet rules) throws IOException {
    String firstError = null;
    int errors = 0;
    for (String text = nextLine(); text != null; text = nextLine()) {
      if (text.isEmpty() || text.startsWith("#")) {
        continue;
      }
      boolean hasHints = text.indexOf(' ') >= 0 || text.indexOf('\t') >= 0;
      String[] words = hasHints ? SPACE.split(text, -1) : new String[] {text};
      try {
        rules.add(words[0], number, reason(words));
      } catch (IllegalArgumentException e) {
        if (errors++ == 0) {
          firstError = "line " + number + ": " + e.getMessage();
        }
      }
    }
    rules.compact();
    return new Parsed(
        rules, errors > 1 ? firstError + " (" + errors + " invalid lines)" : firstError);
  }

  /// Returns the hint `reason`. The specification separates with `:`, and some lists with `=`.
  private static @Nullable String reason(String[] words) {
    for (int i = 1; i < words.length; i++) {
      if (words[i].startsWith("reason:") || words[i].startsWith("reason=")) {
        return words[i].substring("reason:".length());
      }
    }
    return null;
  }

  /// Returns the next line without surrounding white space, or null at the end.
  private @Nullable String nextLine() throws IOException {
    line.reset();
    boolean complete = false;
    while (!complete && fill()) {
      int from = position;
      while (position < end && !complete) {
        complete = buffer[position++] == '\n';
      }
      line.write(buffer, from, position - from);
      if (line.size() > LINE_BYTES_MAX) {
        throw new IOException("line " + (number + 1) + " is longer than 2 MiB");
      }
    }
    if (line.size() == 0) {
      return null;
    }
    if (++number > LINES_MAX) {
      throw new IOException("the file has more than " + LINES_MAX + " lines; split it");
    }
    String text = line.toString(StandardCharsets.UTF_8);
    return (number == 1 && text.startsWith("\uFEFF") ? text.substring(1) : text).strip();
  }

  private boolean fill() throws IOException {
    if (position == end) {
      position = 0;
      end = Math.max(0, in.read(buffer));
    }
    return position < end;
  }
}
