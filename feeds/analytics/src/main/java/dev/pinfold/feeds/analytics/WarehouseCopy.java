package dev.pinfold.feeds.analytics;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.pinfold.base.Disk;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Buffers versions of rows as JSON lines in a local file. The file is loaded when it is full, and
/// together with the progress on each save. Loading a version twice does not change the views.
final class WarehouseCopy implements Copy {
  private static final System.Logger LOG = System.getLogger(WarehouseCopy.class.getName());
  private static final long BUFFER_BYTES_MAX = 128 << 20;

  /// Every account of both warehouses accepts rows of this size. A larger row would fail its whole
  /// load, so it is rejected before it is buffered.
  private static final int ROW_BYTES_MAX = 16_000_000;

  private final WarehouseSink.Connector connector;
  private final String table;
  private final Row.Kind kind;
  private final Path scratch;
  private final Path buffer;
  private final Duck duck;
  private Warehouse warehouse;
  private long buffered;

  /// The digests of all loaded and buffered rows during a full scan, otherwise null.
  private @Nullable Digests digests;

  /// @param warehouse closed with this copy
  /// @param scratch a directory, which this copy empties
  WarehouseCopy(
      Warehouse warehouse,
      WarehouseSink.Connector connector,
      String table,
      Row.Kind kind,
      Path scratch)
      throws IOException {
    this.warehouse = warehouse;
    this.connector = connector;
    this.table = table;
    this.kind = kind;
    this.scratch = scratch;
    this.buffer = scratch.resolve("rows.ndjson");
    Disk.deleteTree(scratch);
    Disk.makeDirectories(scratch);
    this.duck = new Duck(scratch, 1);
  }

  @Override
  public @Nullable String progress() throws IOException {
    try {
      return warehouse.progress(table);
    } catch (IOException e) {
      reconnect(e);
      return warehouse.progress(table);
    }
  }

  @FunctionalInterface
  private interface Call {
    void run() throws IOException;
  }

  /// Runs an idempotent call, and repeats it once on a new connection if it fails.
  private void retrying(Call call) throws IOException {
    try {
      call.run();
    } catch (IOException e) {
      reconnect(e);
      call.run();
    }
  }

  /// Replaces the connection. A session can expire between two heartbeats, and failing the call
  /// would discard the buffer.
  private void reconnect(IOException failure) throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw failure;
    }
    LOG.log(System.Logger.Level.INFO, "reconnecting for " + table + ": " + failure.getMessage());
    Warehouse previous = warehouse;
    warehouse = connector.connect();
    try {
      previous.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.INFO, "cannot close the previous connection: " + e.getMessage());
    }
  }

  @Override
  public void save(String progress, long stamp) throws IOException {
    try (OutputStream out = openBuffer()) {
      append(
          out,
          line(
              json -> {
                json.writeStringField(kind.key(), "");
                json.writeStringField("progress", progress);
              },
              stamp,
              0));
    }
    flush();
  }

  @Override
  public boolean buffers() {
    return true;
  }

  @Override
  public Map<String, Refusal> write(Batch batch) throws IOException {
    Map<String, Refusal> refused = new HashMap<>();
    Map<String, Long> written = new HashMap<>();
    try (OutputStream out = openBuffer()) {
      for (Row row : batch.rows()) {
        long digest = Digests.of(row);
        byte[] line = line(row::columns, batch.stamp(), digest);
        if (line.length > ROW_BYTES_MAX) {
          String reason =
              "the row has " + line.length + " bytes, and the limit is " + ROW_BYTES_MAX;
          refused.put(row.key(), new Refusal(reason, true));
        } else {
          append(out, line);
          written.put(row.key(), digest);
        }
      }
      for (String key : batch.removed().keySet()) {
        append(out, line(json -> json.writeStringField(kind.key(), key), batch.stamp(), 0));
        written.put(key, 0L);
      }
    }
    if (digests != null && !written.isEmpty()) {
      add(
          digests,
          consumer -> {
            for (Map.Entry<String, Long> each : written.entrySet()) {
              consumer.accept(each.getKey(), batch.stamp(), each.getValue());
            }
          });
    }
    if (Files.size(buffer) >= BUFFER_BYTES_MAX) {
      flush();
    }
    return refused;
  }

  /// @param digest 0 for a deletion
  private static byte[] line(RowJson.Writing columns, long stamp, long digest) {
    return RowJson.bytes(
        json ->
            RowJson.line(
                json,
                _ -> {
                  columns.to(json);
                  json.writeNumberField("stamp", stamp);
                  // BigQuery rounds JSON numbers above 2^53.
                  json.writeStringField("digest", String.valueOf(digest));
                  json.writeBooleanField("removed", digest == 0);
                }));
  }

  private OutputStream openBuffer() throws IOException {
    return new BufferedOutputStream(
        Files.newOutputStream(buffer, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
  }

  private void append(OutputStream out, byte[] line) throws IOException {
    out.write(line);
    buffered++;
  }

  private void flush() throws IOException {
    if (buffered > 0) {
      retrying(() -> warehouse.load(table, buffer, buffered));
      Files.delete(buffer);
      buffered = 0;
    }
  }

  @FunctionalInterface
  private interface DigestSource {
    void read(Warehouse.DigestConsumer consumer) throws IOException;
  }

  private void add(Digests target, DigestSource source) throws IOException {
    Path file = scratch.resolve("digests.ndjson");
    try (JsonGenerator json = RowJson.MAPPER.createGenerator(Files.newOutputStream(file))) {
      json.setRootValueSeparator(null);
      source.read(
          (key, stamp, digest) ->
              RowJson.line(
                  json,
                  _ -> {
                    json.writeStringField("key", key);
                    json.writeNumberField("stamp", stamp);
                    json.writeNumberField("digest", digest);
                  }));
    }
    target.add(
        "key",
        "read_ndjson("
            + Duck.file(file)
            + ", hive_partitioning = false, columns = {key: 'VARCHAR', stamp: 'BIGINT', digest: 'BIGINT'})");
    Files.delete(file);
  }

  private Digests digests() throws IOException {
    if (digests == null) {
      flush();
      Digests loaded = new Digests(duck);
      retrying(() -> add(loaded, consumer -> warehouse.digests(table, consumer)));
      loaded.sort();
      digests = loaded;
    }
    return digests;
  }

  private void dropDigests() throws IOException {
    if (digests != null) {
      digests.drop();
      digests = null;
    }
  }

  @Override
  public List<Row> differing(List<Row> rows) throws IOException {
    return digests().differing(rows);
  }

  @Override
  public Page<String> keys(@Nullable String after, int max) throws IOException {
    Page<String> page = digests().keys(after, max);
    if (page.next() == null) {
      dropDigests();
    }
    return page;
  }

  @Override
  public void distrust() throws IOException {
    dropDigests();
    retrying(() -> warehouse.compact(table));
  }

  @Override
  public void close() throws IOException {
    try (Warehouse _ = warehouse) {
      duck.close();
      Disk.deleteTree(scratch);
    }
  }
}
