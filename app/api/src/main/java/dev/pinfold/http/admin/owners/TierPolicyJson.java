package dev.pinfold.http.admin.owners;

import dev.pinfold.base.DurationText;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.TierPolicy;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and writes the fields `tier`, `warm_after` and `cold_after` of an owner.
final class TierPolicyJson {

  private static final int CHARS_MAX = 64;

  private TierPolicyJson() {}

  static boolean isPresent(Members body) {
    return Stream.of("tier", "warm_after", "cold_after")
        .anyMatch(body.object().members()::containsKey);
  }

  /// Applies a body to a policy. An absent field keeps its value, and null or an empty string
  /// clears it. Clearing the tier also clears the periods.
  static @Nullable TierPolicy read(Members body, @Nullable TierPolicy old) {
    String word = text(body, "tier", old == null ? "" : old.tier().word());
    Tier tier =
        word.isEmpty()
            ? null
            : Tier.of(word).orElseThrow(() -> Members.invalid("tier", word, "hot, warm or cold"));
    TierPolicy kept = tier == null ? null : old;
    return TierPolicy.of(
        tier,
        period(body, "warm_after", kept == null ? Duration.ZERO : kept.warmAfter()),
        period(body, "cold_after", kept == null ? Duration.ZERO : kept.coldAfter()));
  }

  private static String text(Members body, String name, String old) {
    return body.object().members().containsKey(name) ? body.text(name, "", CHARS_MAX) : old;
  }

  private static Duration period(Members body, String name, Duration old) {
    String text = text(body, name, DurationText.print(old));
    Duration period = text.isEmpty() ? Duration.ZERO : DurationText.parse(text);
    if (period == null) {
      throw Members.invalid(name, text, "a duration such as 5m, 12h or 90d, or 0 for never");
    }
    return period;
  }

  static void write(@Nullable TierPolicy policy, JsonWriter json) {
    json.text("tier", policy == null ? null : policy.tier().word())
        .text("warm_after", policy == null ? null : print(policy.warmAfter()))
        .text("cold_after", policy == null ? null : print(policy.coldAfter()));
  }

  private static @Nullable String print(Duration period) {
    return period.isZero() ? null : DurationText.print(period);
  }

  /// Describes a policy for the audit log.
  static String describe(@Nullable TierPolicy policy) {
    return policy == null
        ? "no tier"
        : "tier %s, warm_after %s, cold_after %s"
            .formatted(
                policy.tier().word(),
                DurationText.print(policy.warmAfter()),
                DurationText.print(policy.coldAfter()));
  }
}
