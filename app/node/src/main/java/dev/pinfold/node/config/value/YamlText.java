package dev.pinfold.node.config.value;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses YAML, including JSON, into values with line numbers.
/// Aliases are not supported.
public final class YamlText {

  private static final int DEPTH_MAX = 16;
  private static final YAMLFactory YAML = new YAMLFactory();
  private static final Pattern PLACE = Pattern.compile(" in .*, line (\\d{1,9}), column");
  private static final Pattern INDENT = Pattern.compile("^[ \\t]+", Pattern.MULTILINE);
  private static final String STANDARD_TAG = "tag:yaml.org,2002:";

  private final YAMLParser parser;

  private YamlText(YAMLParser parser) {
    this.parser = parser;
  }

  /// A YAML syntax error.
  public static final class SyntaxException extends Exception {

    private static final long serialVersionUID = 1L;

    private final int line;

    SyntaxException(String message, int line) {
      super(message);
      this.line = line;
    }

    /// Returns the 1-based line, or 0 if it is unknown.
    public int line() {
      return line;
    }
  }

  /// Parses one YAML document.
  public static ConfigValue parse(String text) throws SyntaxException {
    // JSON may be indented with tabs, which the YAML parser rejects.
    boolean json = text.stripLeading().startsWith("{");
    String plain = json ? INDENT.matcher(text).replaceAll("") : text;
    try (YAMLParser parser = YAML.createParser(plain)) {
      YamlText yaml = new YamlText(parser);
      JsonToken first = parser.nextToken();
      ConfigValue value =
          first == null ? new ConfigValue.Nothing(false, 0) : yaml.value(first, 0, yaml.line());
      if (parser.nextToken() != null) {
        throw new SyntaxException("multiple YAML documents are not supported", yaml.line());
      }
      return value;
    } catch (JsonProcessingException e) {
      throw syntax(e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Extracts the reason and line number. Indented lines quote the input, which may contain
  /// secrets, so they are dropped.
  private static SyntaxException syntax(JsonProcessingException e) {
    int line = e.getLocation() == null ? 0 : Math.max(0, e.getLocation().getLineNr());
    List<String> reasons = new ArrayList<>();
    for (String part : e.getOriginalMessage().lines().toList()) {
      Matcher place = PLACE.matcher(part);
      if (place.lookingAt()) {
        line = Integer.parseInt(place.group(1));
      } else if (!part.startsWith(" ")) {
        reasons.add(part.replaceFirst(", got this instead: .*", ""));
      }
    }
    return new SyntaxException(String.join(", ", reasons), line);
  }

  private int line() {
    return Math.max(0, parser.currentTokenLocation().getLineNr());
  }

  private ConfigValue value(JsonToken token, int depth, int line)
      throws IOException, SyntaxException {
    if (depth > DEPTH_MAX) {
      throw new SyntaxException("values are nested too deeply", line());
    }
    if (parser.isCurrentAlias()) {
      throw new SyntaxException("YAML aliases are not supported", line());
    }
    String tag = parser.getTypeId();
    if (tag != null
        && (!tag.startsWith(STANDARD_TAG) || token == JsonToken.VALUE_EMBEDDED_OBJECT)) {
      throw new SyntaxException("the YAML tag " + tag + " is not supported", line());
    }
    return switch (token) {
      case START_OBJECT -> members(depth, line);
      case START_ARRAY -> items(depth, line);
      case VALUE_NULL -> new ConfigValue.Nothing(!parser.getText().isEmpty(), line);
      default -> new ConfigValue.Text(parser.getText(), line);
    };
  }

  private ConfigValue items(int depth, int line) throws IOException, SyntaxException {
    List<ConfigValue> items = new ArrayList<>();
    for (JsonToken token = next(); token != JsonToken.END_ARRAY; token = next()) {
      items.add(value(token, depth + 1, line()));
    }
    return new ConfigValue.Items(items, line);
  }

  private ConfigValue members(int depth, int line) throws IOException, SyntaxException {
    Map<String, ConfigValue> members = new LinkedHashMap<>();
    while (next() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      int nameLine = line();
      ConfigValue first = members.put(name, value(next(), depth + 1, nameLine));
      if (first != null) {
        throw new SyntaxException(
            "duplicate key \"" + name + "\", first set on line " + first.line(), nameLine);
      }
    }
    return new ConfigValue.Members(members, line);
  }

  private JsonToken next() throws IOException, SyntaxException {
    JsonToken token = parser.nextToken();
    if (token == null) {
      throw new SyntaxException("unexpected end of input", line());
    }
    return token;
  }
}
