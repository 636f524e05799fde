package dev.pinfold.documents.value;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Translates the JSON parser's error messages, which refer to its tokens and features, into
/// messages for users.
final class JsonFault {

  private static final Pattern CHARACTER =
      Pattern.compile("Unexpected character \\((?:'(.)')? ?\\(?code (\\d+).*?\\)\\)?:? ?(.*)");

  private static final Pattern WORD =
      Pattern.compile("(?:Unrecognized|Non-standard) token '(.*?)'.*");

  private JsonFault() {}

  /// What the parser means.
  static String of(String message) {
    Matcher word = WORD.matcher(message);
    if (word.matches()) {
      return ofWord(word.group(1));
    }
    Matcher character = CHARACTER.matcher(message);
    if (character.matches()) {
      return ofCharacter((char) Integer.parseInt(character.group(2)), character.group(3));
    }
    if (message.startsWith("Unexpected end-of-input") || message.startsWith("Unexpected end of")) {
      return "it ends too early: a closing bracket or quote is missing";
    }
    if (message.startsWith("Unexpected close marker")) {
      return "a bracket closes here that is not the open one";
    }
    if (message.startsWith("Illegal unquoted character")) {
      return "a string goes over a line break or a tab; write \\n or \\t there";
    }
    if (message.startsWith("Unrecognized character escape")
        || message.contains("character for char escape")
        || message.contains("hex-digit")) {
      return "a backslash in a string stands before none of \" \\ / b f n r t and uXXXX; write \\\\ for"
          + " a backslash";
    }
    if (message.startsWith("Invalid numeric value")) {
      return "a number is written like -12.5e3: no zeros before it, digits on both sides of a point";
    }
    if (message.startsWith("Illegal character") || message.startsWith("Invalid UTF-8")) {
      return "it has a character that JSON does not allow there";
    }
    return message.startsWith("unexpected") ? message : "something does not belong there";
  }

  private static String ofWord(String word) {
    return switch (word) {
      case "NaN", "Infinity", "-Infinity", "+Infinity", "INF", "-INF" ->
          "JSON has no number " + word + "; write null, or a string";
      case "True", "False", "None", "TRUE", "FALSE", "NULL", "undefined", "nil" ->
          word + " is written true, false or null";
      default ->
          ValueWriter.shorten(word)
              + " is neither a number nor true, false or null; strings stand in double quotes";
    };
  }

  private static String ofCharacter(char c, String expected) {
    String shown = Character.isISOControl(c) ? "a control character" : String.valueOf(c);
    if (c == '\'' || c == '‘' || c == '’' || c == '“' || c == '”' || c == '`') {
      return "names and strings stand in straight double quotes, not in " + shown;
    }
    if (expected.contains("comment") || c == '/' || c == '#') {
      return "JSON has no comments";
    }
    if (expected.contains("colon")) {
      return "a colon is missing between a name and its value";
    }
    if (expected.contains("start field name") || expected.contains("start name")) {
      return c == '}'
          ? "a comma stands before }, and nothing behind it"
          : "a name is missing, or does not stand in double quotes";
    }
    if (expected.contains("comma")) {
      return "a comma is missing before " + shown;
    }
    if ((c == ']' || c == '}' || c == ',') && expected.contains("expected a valid value")) {
      return "a value is missing before " + shown;
    }
    return shown + " does not belong there";
  }
}
