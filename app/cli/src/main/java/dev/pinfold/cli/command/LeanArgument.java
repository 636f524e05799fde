package dev.pinfold.cli.command;

import static java.util.Objects.requireNonNull;

import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationElement;
import java.lang.classfile.AnnotationValue;
import java.lang.reflect.Field;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One option or positional parameter of a [LeanCommand], and the field that stores it.
final class LeanArgument {

  private static final String VARIABLE = "${env:";

  private final Object owner;
  private final Field field;
  private final List<String> names = new ArrayList<>();
  private final List<String> values = new ArrayList<>();
  private @Nullable String defaultValue;
  private boolean required;
  private boolean help;

  /// @param annotation the field's `@Option` or `@Parameters`
  /// @throws IllegalStateException if the annotation has an unsupported attribute
  LeanArgument(Object owner, Field field, Annotation annotation) {
    this.owner = owner;
    this.field = field;
    String arity = isRepeatable() ? "0" : "1";
    for (AnnotationElement element : annotation.elements()) {
      AnnotationValue value = element.value();
      switch (element.name().stringValue()) {
        case "names" -> {
          for (AnnotationValue name : ((AnnotationValue.OfArray) value).values()) {
            names.add(string(name));
          }
        }
        case "defaultValue" -> defaultValue = expand(string(value));
        case "arity" -> arity = string(value);
        case "usageHelp" -> help = true;
        // Positional parameters are declared in the order of their indexes.
        case "index", "description", "paramLabel", "order", "hidden" -> {}
        default ->
            throw new IllegalStateException(
                "unsupported attribute " + element.name().stringValue() + " on " + field);
      }
    }
    required = names.isEmpty() && !arity.startsWith("0");
  }

  private static String string(AnnotationValue value) {
    return ((AnnotationValue.OfString) value).stringValue();
  }

  /// Expands a default of the form `${env:NAME}` or `${env:NAME:-FALLBACK}`.
  private static @Nullable String expand(String text) {
    if (!text.startsWith(VARIABLE)) {
      return text;
    }
    int end = text.length() - 1;
    int fallback = text.indexOf(":-");
    String value = System.getenv(text.substring(VARIABLE.length(), fallback < 0 ? end : fallback));
    return value != null || fallback < 0 ? value : text.substring(fallback + 2, end);
  }

  /// Returns the names of an option. A positional parameter has none.
  List<String> names() {
    return names;
  }

  boolean isFlag() {
    return field.getType() == boolean.class;
  }

  boolean isRepeatable() {
    return field.getType() == List.class || field.getType() == Map.class;
  }

  boolean isGiven() {
    return !values.isEmpty();
  }

  void add(String value) {
    values.add(value);
  }

  /// Sets the field from the added values or the default. Returns false if picocli has to parse the
  /// arguments instead.
  boolean store() throws IllegalAccessException {
    if (values.isEmpty() && defaultValue == null) {
      return !required;
    }
    if (help || (values.size() > 1 && !isRepeatable())) {
      return false;
    }
    Object value = convert(values.isEmpty() ? List.of(requireNonNull(defaultValue)) : values);
    if (value != null) {
      field.set(owner, value);
    }
    return value != null;
  }

  private @Nullable Object convert(List<String> texts) {
    Class<?> type = field.getType();
    String text = texts.getFirst();
    try {
      if (type == String.class) {
        return text;
      } else if (type == boolean.class) {
        return Boolean.valueOf(text);
      } else if (type == int.class || type == Integer.class) {
        return Integer.valueOf(text);
      } else if (type == Long.class) {
        return Long.valueOf(text);
      } else if (type == Path.class) {
        return Path.of(text);
      } else if (type == Format.class) {
        return format(text);
      } else if (type == List.class) {
        return new ArrayList<>(texts);
      } else if (type == Map.class) {
        return pairs(texts);
      }
    } catch (NumberFormatException | InvalidPathException _) {
      // picocli reports the invalid value.
      return null;
    }
    throw new IllegalStateException("unsupported type of " + field);
  }

  private static @Nullable Format format(String text) {
    for (Format format : Format.values()) {
      if (format.toString().equals(text)) {
        return format;
      }
    }
    return null;
  }

  private static @Nullable Map<String, String> pairs(List<String> texts) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String text : texts) {
      int equals = text.indexOf('=');
      // picocli does not split a pair inside quotes.
      if (equals < 0 || text.contains("\"")) {
        return null;
      }
      pairs.put(text.substring(0, equals), text.substring(equals + 1));
    }
    return pairs;
  }
}
