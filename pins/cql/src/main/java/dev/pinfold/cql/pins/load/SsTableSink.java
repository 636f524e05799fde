package dev.pinfold.cql.pins.load;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.metadata.schema.ColumnMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.TableMetadata;
import dev.pinfold.base.Disk;
import dev.pinfold.cql.session.RowCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes rows as SSTables, through a [WriterProcess]. A file is written in a temporary directory,
/// and moved to the directory of its table when it is complete.
final class SsTableSink implements RowSink {

  private static final long FILE_BYTES = 256 << 20;

  /// Cassandra's writer keeps a partition in memory, so a larger one continues in the next file.
  private static final long PARTITION_BYTES = 16 << 20;

  /// The component that is moved last, and therefore marks a complete SSTable.
  private static final String LAST_COMPONENT = "-TOC.txt";

  private static final String TEMPORARY = ".incomplete";

  private final RowCodec codec;
  private final KeyspaceMetadata keyspace;
  private final Path output;
  private final WriterProcess writer;

  /// The open file's temporary directory and its final one.
  private record OpenFile(Path temporary, Path table) {}

  private @Nullable OpenFile file;
  private byte[] current = {};
  private long partitionBytes;
  private long bytes;

  /// Starts the writer, so that an unsuitable installation is reported before the input is read.
  SsTableSink(RowCodec codec, KeyspaceMetadata keyspace, LoadOptions.SsTables options, Path work)
      throws IOException {
    this.codec = codec;
    this.keyspace = keyspace;
    this.output = directory(options, keyspace).toAbsolutePath();
    Disk.makeDirectories(output);
    Disk.deleteTree(output.resolve(TEMPORARY));
    this.writer = WriterProcess.start(options, work);
  }

  /// Returns the directory that has a subdirectory per table.
  static Path directory(LoadOptions.SsTables options, KeyspaceMetadata keyspace) {
    return options.directory().resolve(keyspace.getName().asInternal());
  }

  @Override
  public void write(byte[] partition, byte[] rows) throws IOException {
    if (!Arrays.equals(partition, current)) {
      if (current.length > 0 && partition[0] != current[0]) {
        endFile();
      }
      current = partition;
      partitionBytes = 0;
    } else if (partitionBytes >= PARTITION_BYTES) {
      endFile();
    }
    if (file == null) {
      beginFile(codec.statement(partition));
    }
    writer.rows(rows);
    partitionBytes += rows.length;
    bytes += rows.length;
  }

  private void beginFile(PreparedStatement statement) throws IOException {
    TableMetadata table = codec.table(statement);
    String name = table.getName().asCql(true);
    String qualified = keyspace.getName().asCql(true) + "." + name;
    Path temporary =
        Files.createTempDirectory(Files.createDirectories(output.resolve(TEMPORARY)), name);
    writer.begin(
        temporary,
        keyspace.getUserDefinedTypes().values().stream().map(type -> type.describe(false)).toList(),
        definition(qualified, table),
        statement.getQuery().replaceFirst("\\b" + name + "\\b", qualified),
        statement.getVariableDefinitions().size());
    file = new OpenFile(temporary, output.resolve(name));
    partitionBytes = 0;
  }

  /// Returns the table's definition without its options, which an SSTable does not depend on.
  private static String definition(String qualified, TableMetadata table) {
    Function<ColumnMetadata, String> name = column -> column.getName().asCql(true);
    var clustering = table.getClusteringColumns();
    return "CREATE TABLE %s (%s, PRIMARY KEY ((%s), %s)) WITH CLUSTERING ORDER BY (%s)"
        .formatted(
            qualified,
            joined(
                table.getColumns().values(),
                column -> name.apply(column) + " " + column.getType().asCql(true, true)),
            joined(table.getPartitionKey(), name),
            joined(clustering.keySet(), name),
            joined(
                clustering.keySet(), column -> name.apply(column) + " " + clustering.get(column)));
  }

  private static String joined(
      Collection<ColumnMetadata> columns, Function<ColumnMetadata, String> text) {
    return columns.stream().map(text).collect(Collectors.joining(", "));
  }

  private void endFile() throws IOException {
    OpenFile open = file;
    if (open == null) {
      return;
    }
    writer.end();
    file = null;
    Files.createDirectories(open.table());
    // The next generation replaces the components of an incomplete move.
    long generation =
        1
            + names(open.table()).stream()
                .filter(name -> name.endsWith(LAST_COMPONENT))
                .mapToLong(name -> Long.parseLong(name.split("-", -1)[1]))
                .max()
                .orElse(0);
    for (String name : names(open.temporary())) {
      Path component = open.temporary().resolve(name);
      Disk.sync(component);
      Files.move(
          component,
          open.table().resolve(name.replaceFirst("-\\d+-", "-" + generation + "-")),
          StandardCopyOption.ATOMIC_MOVE);
    }
    Disk.sync(open.table());
    Disk.sync(output);
    Disk.deleteTree(output.resolve(TEMPORARY));
  }

  /// Lists a directory, with the last component at the end.
  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(path -> path.getFileName().toString())
          .sorted(Comparator.comparing(name -> name.endsWith(LAST_COMPONENT)))
          .toList();
    }
  }

  @Override
  public boolean isFull() {
    return bytes >= FILE_BYTES;
  }

  @Override
  public void flush() throws IOException {
    endFile();
    bytes = 0;
  }

  @Override
  public void close() {
    writer.close();
  }
}
