package dev.pinfold.volumes.spec;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Reads and validates `shards.NAME.key.rotate` in the volumes file.
final class RotationFields {

  private static final Duration EVERY_MIN = Duration.ofMinutes(1);

  private RotationFields() {}

  static @Nullable RotationSpec read(@Nullable Fields key, Path base) {
    Fields fields = key == null ? null : key.object("rotate");
    if (fields == null) {
      return null;
    }
    Duration every =
        fields.required("every", "a duration of at least 1m, such as 90d", RotationFields::period);
    Path directory = fields.optional("escrow", "a directory", base::resolve);
    String allowed = "the file with the passphrase for the escrow files";
    RotationSpec.EscrowTarget escrow =
        directory == null
            ? null
            : new RotationSpec.EscrowTarget(
                directory, fields.required("passphrase-file", allowed, base::resolve));
    fields.end();
    return new RotationSpec(every, escrow);
  }

  private static Duration period(String text) {
    Duration period = SpecFile.span(text);
    if (period.compareTo(EVERY_MIN) < 0) {
      throw new IllegalArgumentException(text);
    }
    return period;
  }

  /// Rejects a schedule that cannot work, or that could make other datasets unreadable.
  static void verify(VolumesSpec spec) {
    for (ShardSpec shard : spec.shards().values()) {
      RotationSpec rotation = shard.rotation();
      if (rotation == null) {
        continue;
      }
      String field = "shards." + shard.name() + ".key";
      if (!(shard.key() instanceof KeySource.InFile key)) {
        throw Fields.wrong(
            field,
            "a command",
            "a key file, because scheduled rotation cannot store a new key through a command");
      }
      if (spec.shards().values().stream().map(ShardSpec::key).filter(key::isSameFile).count() > 1) {
        throw Fields.wrong(
            field + ".file",
            key.file().toString(),
            "a file that no other shard uses, because rotation replaces it");
      }
      if (rotation.escrow() == null && !spec.replicas().isEmpty()) {
        throw Fields.wrong(
            field + ".rotate.escrow",
            "nothing",
            "a directory on another host, because the replicas need the new key if this host is lost");
      }
    }
  }
}
