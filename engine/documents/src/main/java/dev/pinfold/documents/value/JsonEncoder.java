package dev.pinfold.documents.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Encoder from JSON text to the packed form, in one pass. Allocates a schema node for each new
/// path.
///
/// Accepts exactly RFC 8259 in UTF-8, except what is ambiguous: duplicate names and lone surrogates
/// are rejected. Numbers keep their exact value: 64-bit integers as such, every other number as its
/// literal. Besides parsing, it needs one growing buffer and, for a document of known shape, one
/// positional lookup per field.
///
/// Safe for use by many threads.
public final class JsonEncoder {

  private final ValueLimits limits;
  private final JsonFactory factory;

  public JsonEncoder(ValueLimits limits) {
    this.limits = limits;
    this.factory =
        JsonFactory.builder()
            // The default pool is thread-local, which does not help short-lived virtual threads.
            .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    .maxNestingDepth(limits.depthMax())
                    .maxNumberLength(limits.numberCharsMax())
                    .maxStringLength(limits.documentBytesMax())
                    .maxNameLength(Math.max(limits.nameBytesMax(), 1) * 4)
                    .maxDocumentLength(-1)
                    .build())
            .build();
  }

  /// Encodes the JSON value from `start` to `end`.
  ///
  /// @param node the value's schema node
  /// @param counts receives the counts of its values
  /// @throws ProblemException `invalid_json` with line and column, `duplicate_name`,
  ///     `document_too_large`, `too_deep`, `too_many_paths`, `name_too_long`,
  ///     `number_out_of_range`, or whatever `nodes` throws
  public byte[] encode(
      byte[] json, int start, int end, int node, NodeAllocator nodes, TypeCounts counts) {
    if (end - start > limits.documentBytesMax()) {
      throw ValueLimits.exceeded(
          ErrorCodes.DOCUMENT_TOO_LARGE,
          "the size of the JSON text",
          end - start,
          limits.documentBytesMax());
    }
    checkEncoding(json, start, end);
    try (JsonParser parser = factory.createParser(json, start, end - start)) {
      ValueWriter out = new ValueWriter(limits, node, nodes, counts, end - start);
      JsonToken token = parser.nextToken();
      if (token == null) {
        throw invalid("the text contains no value", parser.currentLocation(), null);
      }
      value(parser, token, out);
      if (parser.nextToken() != null) {
        throw invalid("unexpected text after the value", parser.currentTokenLocation(), null);
      }
      return out.toBytes();
    } catch (StreamConstraintsException e) {
      throw constraint(e);
    } catch (JsonProcessingException e) {
      throw invalid(JsonFault.of(firstLine(e.getOriginalMessage())), e.getLocation(), e);
    } catch (IOException e) {
      // The parser reports malformed UTF-8 as a plain CharConversionException in some positions.
      throw invalid(JsonFault.of(firstLine(String.valueOf(e.getMessage()))), null, e);
    }
  }

  /// Refuses text that is not UTF-8. The parser would accept overlong forms and three-byte
  /// surrogates as the characters that they imitate. It would guess UTF-16 or UTF-32 from zeros at
  /// the beginning, where no JSON text in UTF-8 has one.
  private static void checkEncoding(byte[] json, int start, int end) {
    int bad = Utf8.invalidAt(json, start, end);
    for (int i = start; bad < 0 && i < Math.min(end, start + 4); i++) {
      bad = json[i] == 0 ? i : -1;
    }
    if (bad < 0) {
      return;
    }
    int line = 1;
    int column = 1;
    for (int i = start; i < bad; i++) {
      if (json[i] == '\n') {
        line++;
        column = 1;
      } else {
        column++;
      }
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_JSON,
                "not valid JSON: the text is not UTF-8")
            .with("line", line)
            .with("column", column));
  }

  private ProblemException constraint(StreamConstraintsException e) {
    String parser = firstLine(e.getOriginalMessage());
    Problem problem =
        parser.contains("nesting depth")
            ? limit(
                ErrorCodes.TOO_DEEP,
                "the document has more than %d levels of nesting",
                limits.depthMax())
            : parser.contains("Name ") || parser.contains("name ")
                ? limit(
                    ErrorCodes.NAME_TOO_LONG,
                    "a name has more than %d bytes",
                    limits.nameBytesMax())
                : parser.contains("Number ")
                    ? limit(
                        ErrorCodes.NUMBER_OUT_OF_RANGE,
                        "a number has more than %d digits",
                        limits.numberCharsMax())
                    : limit(
                        ErrorCodes.DOCUMENT_TOO_LARGE,
                        "the document has more than %d bytes",
                        limits.documentBytesMax());
    JsonLocation at = e.getLocation();
    if (at != null) {
      problem = problem.with("line", at.getLineNr()).with("column", at.getColumnNr());
    }
    return new ProblemException(problem, e);
  }

  private static Problem limit(String code, String message, int allowed) {
    return Problem.of(Problem.Kind.LIMIT, code, String.format(message, allowed))
        .with("allowed", allowed);
  }

  private static ProblemException invalid(
      String what, @Nullable JsonLocation at, @Nullable Throwable cause) {
    Problem problem =
        Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_JSON, "not valid JSON: " + what);
    if (at != null) {
      problem = problem.with("line", at.getLineNr()).with("column", at.getColumnNr());
    }
    return cause == null ? new ProblemException(problem) : new ProblemException(problem, cause);
  }

  private static String firstLine(String message) {
    int end = message.indexOf('\n');
    return end < 0 ? message : message.substring(0, end);
  }

  private void value(JsonParser parser, JsonToken token, ValueWriter out) throws IOException {
    switch (token) {
      case START_OBJECT -> {
        out.beginObject();
        String name;
        while ((name = parser.nextFieldName()) != null) {
          out.name(name);
          value(parser, parser.nextToken(), out);
        }
        end(parser, out);
      }
      case START_ARRAY -> {
        out.beginArray();
        JsonToken element;
        while ((element = parser.nextToken()) != JsonToken.END_ARRAY) {
          value(parser, element, out);
        }
        out.end();
      }
      case VALUE_STRING -> {
        if (!out.string(
            parser.getTextCharacters(), parser.getTextOffset(), parser.getTextLength())) {
          throw invalid(
              "a string contains an unpaired surrogate", parser.currentTokenLocation(), null);
        }
      }
      case VALUE_NUMBER_INT -> integer(parser, out);
      case VALUE_NUMBER_FLOAT -> {
        String literal = parser.getText();
        checkExponent(parser, literal);
        out.decimal(literal);
      }
      case VALUE_TRUE -> out.bool(true);
      case VALUE_FALSE -> out.bool(false);
      case VALUE_NULL -> out.none();
      default -> throw new JsonParseException(parser, "unexpected " + token);
    }
  }

  /// Ends an object. Adds line and column to the problem of a duplicate name.
  private static void end(JsonParser parser, ValueWriter out) throws IOException {
    try {
      out.end();
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.DUPLICATE_NAME)) {
        throw e;
      }
      JsonLocation at = parser.currentTokenLocation();
      throw new ProblemException(
          e.problem().with("line", at.getLineNr()).with("column", at.getColumnNr()), e);
    }
  }

  private static void integer(JsonParser parser, ValueWriter out) throws IOException {
    if (parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
      long value = parser.getLongValue();
      if (value != 0 || parser.getTextCharacters()[parser.getTextOffset()] != '-') {
        out.integer(value);
        return;
      }
    }
    out.decimal(parser.getText());
  }

  private static void checkExponent(JsonParser parser, String literal) throws IOException {
    int e = Math.max(literal.indexOf('e'), literal.indexOf('E'));
    if (e < 0) {
      return;
    }
    String digits = literal.substring(e + 1);
    int from = digits.charAt(0) == '-' || digits.charAt(0) == '+' ? 1 : 0;
    while (from < digits.length() - 1 && digits.charAt(from) == '0') {
      from++;
    }
    int count = digits.length() - from;
    if (count > 5) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.NUMBER_OUT_OF_RANGE,
                  "the exponent of "
                      + ValueWriter.shorten(literal)
                      + " exceeds ±"
                      + ValueLimits.EXPONENT_MAX)
              .with("line", parser.currentTokenLocation().getLineNr())
              .with("column", parser.currentTokenLocation().getColumnNr()));
    }
  }
}
