package dev.pinfold.cli.volume;

import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.volumes.checkpoint.Checkpoint;
import java.util.Locale;
import java.util.Map;

/// Formats checkpoints as text and as JSON.
final class CheckpointText {

  private CheckpointText() {}

  static Map<String, Object> json(Checkpoint one) {
    return Json.object(
        "name",
        one.name(),
        "dataset",
        one.snapshot().dataset().text(),
        "time",
        one.time().toString(),
        "sequence",
        one.sequence(),
        "state",
        state(one),
        "database",
        one.database(),
        "made_by",
        one.madeBy(),
        "used_bytes",
        one.used(),
        "referenced_bytes",
        one.referenced(),
        "holds",
        one.holds(),
        "clones",
        one.clones().stream().map(Object::toString).toList());
  }

  static String line(Checkpoint one) {
    String rest = one.state() == Checkpoint.State.MADE ? "" : "  " + state(one);
    rest += one.holds() == 0 ? "" : "  held by " + one.holds();
    rest += one.clones().isEmpty() ? "" : "  clones " + one.clones();
    return String.format(
        Locale.ROOT,
        "%-40s %s %12d %10s%s",
        one.name(),
        one.time(),
        one.sequence(),
        SizeText.of(one.used()),
        rest);
  }

  private static String state(Checkpoint one) {
    return one.state().name().toLowerCase(Locale.ROOT);
  }
}
