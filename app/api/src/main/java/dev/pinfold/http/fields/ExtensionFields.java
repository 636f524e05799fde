package dev.pinfold.http.fields;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Query;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.ClassLabel;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.Priority;
import dev.pinfold.model.Tier;
import dev.pinfold.model.TierLabel;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and writes the fields that Pinfold adds to a pin. They have the same JSON form in the
/// three APIs, in exports and in imports; only the error formats differ.
public final class ExtensionFields {

  /// The JSON names of the fields.
  public static final List<String> NAMES = List.of("tags", "priority", "class", "tier");

  /// Creates an API's error for an invalid JSON value.
  public interface Invalid {
    RuntimeException of(JsonValue value, List<String> allowed);
  }

  private ExtensionFields() {}

  /// Returns the JSON names of these fields and of the given ones.
  public static Set<String> namesWith(String... others) {
    return Stream.concat(NAMES.stream(), Stream.of(others)).collect(Collectors.toUnmodifiableSet());
  }

  /// Reads the fields that are present in a JSON object.
  ///
  /// @param highest the highest priority to accept
  public static void read(JsonObject pin, PinSpec.Builder spec, Priority highest, Invalid invalid) {
    JsonValue tags = pin.optional("tags");
    if (tags != null) {
      spec.tags(tags.asTexts());
    }
    JsonValue priority = pin.optional("priority");
    if (priority != null) {
      spec.priority(priority(priority, highest, invalid));
    }
    JsonValue storageClass = pin.optional("class");
    if (storageClass != null) {
      nameClass(spec, storageClass.asText());
    }
    nameTier(spec, tier(pin, invalid));
  }

  /// Returns the tier that a JSON object names, or null.
  public static @Nullable Tier tier(JsonObject pin, Invalid invalid) {
    JsonValue value = pin.optional("tier");
    return value == null || value.asText().isEmpty()
        ? null
        : Tier.of(value.asText()).orElseThrow(() -> invalid.of(value, Tier.WORDS));
  }

  /// Returns the tier that the query parameters name, or null.
  public static @Nullable Tier tier(Query query) {
    String word = query.first("tier", "");
    return word.isEmpty()
        ? null
        : Tier.of(word)
            .orElseThrow(
                () ->
                    new ProblemException(
                        Problem.of(
                                Problem.Kind.INVALID,
                                ErrorCodes.INVALID_PARAMETER,
                                "invalid tier; use hot, warm or cold")
                            .with("tier", word)));
  }

  private static void nameTier(PinSpec.Builder spec, @Nullable Tier tier) {
    if (tier != null) {
      spec.userAllocations(PlacementNotes.namingTier(spec.build(), tier).userAllocations());
    }
  }

  /// The class is stored with the preferred peers, so a caller must set those first.
  private static void nameClass(PinSpec.Builder spec, String name) {
    if (!name.isEmpty()) {
      spec.userAllocations(PlacementNotes.naming(spec.build(), name).userAllocations());
    }
  }

  /// Reads the fields that are present in query parameters.
  ///
  /// @param invalid creates the error for the named parameter
  public static void read(
      Query query, PinSpec.Builder spec, Function<String, RuntimeException> invalid) {
    spec.tags(query.all("tag").stream().filter(tag -> !tag.isEmpty()).toList());
    nameClass(spec, query.first("class", ""));
    nameTier(spec, tier(query));
    String priority = query.first("priority", "");
    if (!priority.isEmpty()) {
      spec.priority(Priority.of(priority).orElseThrow(() -> invalid.apply("priority")));
    }
  }

  /// Reads a priority that is not above `highest`.
  public static Priority priority(JsonValue value, Priority highest, Invalid invalid) {
    return Priority.of(value.asText())
        .filter(priority -> priority.compareTo(highest) >= 0)
        .orElseThrow(() -> invalid.of(value, priorityWords(highest)));
  }

  static List<String> priorityWords(Priority highest) {
    return Arrays.stream(Priority.values()).skip(highest.ordinal()).map(Priority::word).toList();
  }

  /// Writes the fields that differ from their defaults.
  public static void write(PinSpec spec, JsonWriter json) {
    if (!spec.tags().isEmpty()) {
      json.texts("tags", spec.tags());
    }
    if (spec.priority() != Priority.NORMAL) {
      json.text("priority", spec.priority().word());
    }
    String named = PlacementNotes.namedClass(spec);
    if (!named.isEmpty()) {
      json.text("class", named);
    }
    Tier tier = PlacementNotes.namedTier(spec);
    if (tier != null) {
      json.text("tier", tier.word());
    }
  }

  /// Writes all fields.
  public static void writeAll(PinSpec spec, JsonWriter json) {
    json.texts("tags", spec.tags()).text("priority", spec.priority().word());
    ClassLabel label = PlacementNotes.label(spec);
    if (label != null) {
      json.text("class", label.name()).bool("class_inherited", label.inherited());
    }
    TierLabel tier = PlacementNotes.tier(spec);
    if (tier != null) {
      json.text("tier", tier.tier().word()).bool("tier_inherited", tier.inherited());
    }
  }

  /// Returns all fields as JSON values, by name.
  public static Map<String, Object> values(PinSpec spec) {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("tags", List.copyOf(spec.tags()));
    values.put("priority", spec.priority().word());
    String named = PlacementNotes.namedClass(spec);
    if (!named.isEmpty()) {
      values.put("class", named);
    }
    Tier tier = PlacementNotes.namedTier(spec);
    if (tier != null) {
      values.put("tier", tier.word());
    }
    return values;
  }

  /// Lists allowed values for an error, such as "high, normal or low".
  public static String listed(List<String> allowed, String conjunction) {
    String others = String.join(", ", allowed.subList(0, allowed.size() - 1));
    return others.isEmpty()
        ? allowed.getLast()
        : others + " " + conjunction + " " + allowed.getLast();
  }
}
