package dev.pinfold.volumes.spec;

import dev.pinfold.volumes.watch.rules.Metric;
import dev.pinfold.volumes.watch.rules.TuningRule;
import dev.pinfold.volumes.watch.rules.TuningRule.Condition;
import dev.pinfold.volumes.watch.rules.TuningRule.Goal;
import dev.pinfold.volumes.watch.rules.TuningRule.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the `watch.tuning` list of the volumes file:
///
/// ```yaml
/// tuning:
///   - {name: access_times, off: true}
///   - name: large_records
///     property: recordsize
///     value: 1048576
///     present: [131072]
///     when: [{metric: reads, at_most: 1}]
///     goal: {metric: compress_ratio_new, better: larger, by: 0.05}
///     priority: 15
///     why: the archive is read in order
/// ```
///
/// A rule with the name of a built-in rule overrides the fields that it specifies.
final class TuningFields {

  private static final Pattern VALUE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  private static final String NAMES = "up to 63 characters from a-z, 0-9, '_' and '-'";
  private static final String METRICS =
      "one of " + Stream.of(Metric.values()).map(Metric::word).collect(Collectors.joining(", "));
  private static final int PRIORITY = 100;

  private TuningFields() {}

  static List<TuningRule> read(List<Fields> all) {
    Map<String, TuningRule> rules = new LinkedHashMap<>();
    TuningRule.defaults().forEach(rule -> rules.put(rule.name(), rule));
    for (Fields fields : all) {
      String name = fields.required("name", NAMES, SpecFile::name);
      boolean off = fields.parsed("off", "true or false", "false", SpecFile::flag);
      if (off) {
        rules.remove(name);
      } else {
        rules.put(name, rule(name, rules.get(name), fields));
      }
      fields.end();
    }
    return List.copyOf(rules.values());
  }

  private static TuningRule rule(String name, @Nullable TuningRule base, Fields fields) {
    String property =
        base == null
            ? fields.required("property", "a dataset property", SpecFile::property)
            : base.property();
    Value given = fields.optional("value", "a ZFS property value", TuningFields::value);
    Value value = given != null ? given : base != null ? base.value() : null;
    Fields better = fields.object("goal");
    Goal goal = better != null ? goal(better) : base != null ? base.goal() : null;
    if (value == null || goal == null) {
      throw Fields.wrong("watch.tuning", name, "a value and a goal, which a custom rule requires");
    }
    List<String> present =
        fields.texts(
            "present",
            "current values for which the rule applies",
            text -> SpecFile.form(VALUE, text));
    List<Condition> conditions = conditions(fields.objects("when"));
    try {
      return new TuningRule(
          name,
          fields.parsed(
              "priority",
              "a number; lower numbers come first",
              Integer.toString(base == null ? PRIORITY : base.priority()),
              Integer::valueOf),
          property,
          present.isEmpty() && base != null ? base.present() : Set.copyOf(present),
          conditions.isEmpty() && base != null ? base.conditions() : conditions,
          value,
          TuningRule.effectOf(property),
          goal,
          fields.parsed(
              "why", "a string", base == null ? "custom rule" : base.why(), text -> text));
    } catch (IllegalArgumentException e) {
      throw Fields.wrong("watch.tuning", name, String.valueOf(e.getMessage()));
    }
  }

  private static Value value(String text) {
    return new Value.Fixed(SpecFile.form(VALUE, text));
  }

  private static Goal goal(Fields fields) {
    Goal goal =
        new Goal(
            fields.required("metric", METRICS, TuningFields::metric),
            fields.required("better", "smaller or larger", TuningFields::isSmaller),
            fields.parsed(
                "by", "a fraction of the previous value, such as 0.05", "0.05", Double::valueOf));
    fields.end();
    return goal;
  }

  private static List<Condition> conditions(List<Fields> all) {
    List<Condition> conditions = new ArrayList<>();
    for (Fields fields : all) {
      Metric metric = fields.required("metric", METRICS, TuningFields::metric);
      Double from = fields.optional("at_least", "a number", Double::valueOf);
      Double to = fields.optional("at_most", "a number", Double::valueOf);
      fields.end();
      if (from == null && to == null) {
        throw Fields.wrong("watch.tuning.when", metric.word(), "at_least, at_most, or both");
      }
      conditions.add(
          new Condition(
              metric,
              from == null ? Double.NEGATIVE_INFINITY : from,
              to == null ? Double.POSITIVE_INFINITY : to));
    }
    return conditions;
  }

  private static Metric metric(String text) {
    return Metric.valueOf(text.toUpperCase(Locale.ROOT));
  }

  private static boolean isSmaller(String text) {
    return switch (text) {
      case "smaller" -> true;
      case "larger" -> false;
      default -> throw new IllegalArgumentException(text);
    };
  }
}
