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
      return "unexpected end of input: a closing bracket or quote is missing";
    }
    if (message.startsWith("Unexpected close marker")) {
      return "the closing bracket does not match the opening one";
    }
    if (message.startsWith("Illegal unquoted character")) {
      return "a string contains a raw line break or tab; write \\n or \\t instead";
    }
    if (message.startsWith("Unrecognized character escape")
        || message.contains("character for char escape")
        || message.contains("hex-digit")) {
      return "invalid escape: a backslash must be followed by \" \\ / b f n r t or uXXXX; write \\\\ for"
          + " a backslash";
    }
    if (message.startsWith("Invalid numeric value")) {
      return "invalid number: write it like -12.5e3, without leading zeros and with digits on both sides of the point";
    }
    if (message.startsWith("Illegal character") || message.startsWith("Invalid UTF-8")) {
      return "the text contains a character that JSON does not allow at this position";
    }
    return message.startsWith("unexpected") ? message : "unexpected content";
  }

  private static String ofWord(String word) {
    return switch (word) {
      case "NaN", "Infinity", "-Infinity", "+Infinity", "INF", "-INF" ->
          word + " is not a JSON number; write null or a string";
      case "True", "False", "None", "TRUE", "FALSE", "NULL", "undefined", "nil" ->
          word + " must be written as true, false or null";
      default ->
          ValueWriter.shorten(word)
              + " is neither a number nor true, false or null; strings must be in double quotes";
    };
  }

  private static String ofCharacter(char c, String expected) {
    String shown = Character.isISOControl(c) ? "a control character" : String.valueOf(c);
    if (c == '\'' || c == '‘' || c == '’' || c == '“' || c == '”' || c == '`') {
      return "names and strings must be in straight double quotes, not in " + shown;
    }
    if (expected.contains("comment") || c == '/' || c == '#') {
      return "JSON does not allow comments";
    }
    if (expected.contains("colon")) {
      return "a colon is missing between a name and its value";
    }
    if (expected.contains("start field name") || expected.contains("start name")) {
      return c == '}'
          ? "a trailing comma before } is not allowed"
          : "a field name is missing or is not in double quotes";
    }
    if (expected.contains("comma")) {
      return "a comma is missing before " + shown;
    }
    if ((c == ']' || c == '}' || c == ',') && expected.contains("expected a valid value")) {
      return "a value is missing before " + shown;
    }
    return shown + " is not expected here";
  }
}
