package dev.pinfold.http.admin.peers;

import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.hosts.PoolReport;
import org.jspecify.annotations.Nullable;

/// Reads the `pool` of a heartbeat, and prints that of a peer.
final class PoolJson {

  private static final int NAME_CHARS_MAX = 255;
  private static final int DETAIL_CHARS_MAX = 1_000;
  private static final double RATIO_MAX = 1e6;

  private PoolJson() {}

  static @Nullable PoolReport read(JsonObject heartbeat) {
    JsonValue value = heartbeat.optional("pool");
    if (value == null) {
      return null;
    }
    Members pool = Members.of(value.asObject());
    String detail = pool.text("detail", "", Integer.MAX_VALUE);
    return new PoolReport(
        pool.required("dataset", NAME_CHARS_MAX),
        PoolReport.Health.parse(pool.required("health", NAME_CHARS_MAX)),
        detail.substring(0, Math.min(DETAIL_CHARS_MAX, detail.length())),
        pool.number("read_errors", -1, -1, Long.MAX_VALUE),
        pool.number("write_errors", -1, -1, Long.MAX_VALUE),
        pool.number("checksum_errors", -1, -1, Long.MAX_VALUE),
        pool.number("data_errors", -1, -1, Long.MAX_VALUE),
        pool.number("used_bytes", -1, -1, Long.MAX_VALUE),
        pool.number("available_bytes", -1, -1, Long.MAX_VALUE),
        ratio(pool.object().optional("compression_ratio")),
        pool.number("fragmentation_percent", -1, -1, 100),
        pool.number("scrub_age_seconds", -1, -1, Long.MAX_VALUE));
  }

  private static double ratio(@Nullable JsonValue value) {
    if (value == null) {
      return -1;
    }
    if (value instanceof JsonValue.JsonNumber ratio) {
      return Math.clamp(ratio.number().doubleValue(), -1, RATIO_MAX);
    }
    throw Members.invalid(value.place(), "another type", "a number");
  }

  static void print(@Nullable PoolReport pool, JsonWriter json) {
    if (pool != null) {
      json.beginObject("pool")
          .text("dataset", pool.dataset())
          .text("health", pool.health().word())
          .text("detail", pool.detail())
          .number("read_errors", pool.readErrors())
          .number("write_errors", pool.writeErrors())
          .number("checksum_errors", pool.checksumErrors())
          .number("data_errors", pool.dataErrors())
          .number("used_bytes", pool.usedBytes())
          .number("available_bytes", pool.availableBytes())
          .name("compression_ratio")
          .fraction(pool.compressionRatio())
          .number("fragmentation_percent", pool.fragmentationPercent())
          .number("scrub_age_seconds", pool.scrubAgeSeconds())
          .endObject();
    }
  }
}
