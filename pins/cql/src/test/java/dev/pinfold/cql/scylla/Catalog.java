package dev.pinfold.cql.scylla;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.datastax.oss.protocol.internal.Frame;
import com.datastax.oss.protocol.internal.Message;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.request.Startup;
import com.datastax.oss.protocol.internal.response.result.ColumnSpec;
import com.datastax.oss.protocol.internal.response.result.Rows;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Reads table definitions from the node, over a connection of its own.
///
/// Safe for use by many threads.
final class Catalog implements Closeable {

  private final Wire node;
  private final Map<String, List<ColumnSpec>> columns = new ConcurrentHashMap<>();

  Catalog(InetSocketAddress address) throws IOException {
    node = Wire.toNode(address);
    ask(new Startup());
  }

  private synchronized Message ask(Message request) {
    try {
      node.send(Frame.forRequest(Wire.VERSION, 0, false, Frame.NO_PAYLOAD, request));
      return node.receive().message;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Qualifies a table name with the connection's keyspace, unless it has one.
  static String qualified(String keyspace, String table) {
    return table.contains(".") ? table : keyspace + "." + table;
  }

  /// Returns the primary key of a table; it is empty if the table does not exist.
  Restrictions.Keys keys(String qualified) {
    if (qualified.startsWith("system")) {
      return Restrictions.Keys.NONE;
    }
    Query query =
        new Query(
            "SELECT kind, position, column_name FROM system_schema.columns WHERE keyspace_name = '"
                + qualified.replace(".", "' AND table_name = '")
                + "'");
    List<List<ByteBuffer>> rows = List.copyOf(((Rows) ask(query)).getData());
    return new Restrictions.Keys(names(rows, "partition_key"), names(rows, "clustering"));
  }

  private static List<String> names(List<List<ByteBuffer>> rows, String kind) {
    return rows.stream()
        .filter(row -> text(row.get(0)).equals(kind))
        .sorted(Comparator.comparingInt(row -> row.get(1).duplicate().getInt()))
        .map(row -> text(row.get(2)))
        .toList();
  }

  static String text(ByteBuffer bytes) {
    return UTF_8.decode(bytes.duplicate()).toString();
  }

  /// Returns all columns of a table: the primary key, and then the others by name.
  List<ColumnSpec> columns(String qualified) {
    return columns.computeIfAbsent(
        qualified,
        _ ->
            ((Rows) ask(new Query("SELECT * FROM " + qualified + " LIMIT 1")))
                .getMetadata()
                .columnSpecs);
  }

  @Override
  public void close() throws IOException {
    node.close();
  }
}
