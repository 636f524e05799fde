package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.SizeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/// A column of `pinfold peer ls` that appears only if some peer has a tier or a ZFS pool.
record StorageColumn(Column column, Function<JsonNode, String> cell) {

  static List<StorageColumn> of(JsonNode peers) {
    List<StorageColumn> columns = new ArrayList<>();
    if (peers.valueStream().anyMatch(peer -> peer.path("tags").has("tier"))) {
      columns.add(
          new StorageColumn(Column.whole("TIER"), peer -> peer.at("/tags/tier").asText("-")));
    }
    if (peers.valueStream().anyMatch(peer -> peer.has("pool"))) {
      columns.add(
          new StorageColumn(Column.whole("POOL"), peer -> peer.at("/pool/health").asText("-")));
      columns.add(measured(Column.number("ERRORS"), StorageColumn::errors));
      columns.add(
          measured(
              Column.number("AVAIL").wide(),
              pool -> SizeText.of(pool.path("available_bytes").asLong())));
      columns.add(
          measured(
              Column.number("RATIO").wide(),
              pool ->
                  String.format(Locale.ROOT, "%.2fx", pool.path("compression_ratio").asDouble())));
      columns.add(
          measured(
              Column.number("FRAG").wide(),
              pool -> pool.path("fragmentation_percent").asText() + "%"));
    }
    return columns;
  }

  private static StorageColumn measured(Column column, Function<JsonNode, String> ofPool) {
    return new StorageColumn(
        column,
        peer ->
            peer.at("/pool/available_bytes").asLong(-1) < 0
                ? "-"
                : ofPool.apply(peer.path("pool")));
  }

  private static String errors(JsonNode pool) {
    return Long.toString(
        Stream.of("read_errors", "write_errors", "checksum_errors", "data_errors")
            .mapToLong(kind -> Math.max(0, pool.path(kind).asLong()))
            .sum());
  }
}
