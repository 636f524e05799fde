package dev.pinfold.cql.scylla;

import com.datastax.oss.protocol.internal.Frame;
import com.datastax.oss.protocol.internal.Message;
import com.datastax.oss.protocol.internal.ProtocolConstants;
import com.datastax.oss.protocol.internal.request.Batch;
import com.datastax.oss.protocol.internal.request.Execute;
import com.datastax.oss.protocol.internal.request.Prepare;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.request.query.QueryOptions;
import com.datastax.oss.protocol.internal.response.error.Unprepared;
import com.datastax.oss.protocol.internal.response.result.Prepared;
import com.datastax.oss.protocol.internal.response.result.Rows;
import com.datastax.oss.protocol.internal.response.result.SetKeyspace;
import dev.pinfold.cql.scylla.ConditionalResults.Bound;
import dev.pinfold.cql.session.Contact;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Listens on the loopback interface and forwards the native protocol to one Cassandra node. It
/// applies [Restrictions], [Pages] and [ConditionalResults], and reports itself as ScyllaDB. The
/// driver and all of Pinfold therefore run unchanged.
///
/// It does not imitate shards, tablets or ScyllaDB's protocol extensions.
public final class ScyllaProxy implements Closeable {

  private static final String VERSION = "2026.1.4";

  private static final long SEED = 1;

  /// `db/virtual_tables.cc`: the queries of tables that only ScyllaDB has, with equivalents that
  /// return its answers. Settings are JSON.
  private static final Map<String, String> SYSTEM_QUERIES =
      Map.of(
          "SELECT version FROM system.versions WHERE key = 'local'",
          "SELECT (text) '" + VERSION + "' AS version FROM system.local",
          "SELECT value FROM system.config WHERE name = ?",
          "SELECT toJson(value) AS value FROM system_views.settings WHERE name = ?");

  /// `tombstone_gc_extension.hh`: a table option that Cassandra does not have.
  private static final String TOMBSTONE_GC = " AND tombstone_gc = {'mode': 'timeout'}";

  private final InetSocketAddress node;
  private final ServerSocket listener;
  private final Catalog catalog;
  private final Random random = new Random(SEED);
  private final Map<ByteBuffer, Restrictions> prepared = new ConcurrentHashMap<>();
  private final LongAdder emptyPages = new LongAdder();

  public ScyllaProxy(InetSocketAddress node) throws IOException {
    this.node = node;
    this.catalog = new Catalog(node);
    this.listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    Thread.ofPlatform().daemon().name("scylla-proxy").start(this::accept);
  }

  public Contact contact() {
    return new Contact(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
  }

  /// Returns the number of empty pages that it has inserted.
  public long emptyPages() {
    return emptyPages.sum();
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = listener.accept();
        Connection connection = new Connection(Wire.toClient(socket), Wire.toNode(node));
        Thread.ofPlatform().daemon().start(() -> connection.repeat(connection::forwardRequest));
        Thread.ofPlatform().daemon().start(() -> connection.repeat(connection::forwardResponse));
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    catalog.close();
  }

  /// What becomes of a request.
  ///
  /// @param request the message for the node, or a response that replaces the node's
  /// @param response transforms the node's response
  private record Plan(Message request, UnaryOperator<Message> response) {

    static Plan of(Message message) {
      return new Plan(message, UnaryOperator.identity());
    }

    static Plan refused(String why) {
      return of(
          new com.datastax.oss.protocol.internal.response.Error(
              ProtocolConstants.ErrorCode.INVALID, why));
    }

    /// Makes the driver prepare a statement through the proxy.
    static Plan unprepared(byte[] id) {
      return of(new Unprepared("the statement is not prepared", id));
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private final class Connection {
    private final Wire client;
    private final Wire server;
    private final Map<Integer, UnaryOperator<Message>> pending = new ConcurrentHashMap<>();
    private volatile String keyspace = "";

    Connection(Wire client, Wire server) {
      this.client = client;
      this.server = server;
    }

    void repeat(Step step) {
      try (client;
          server) {
        while (true) {
          step.run();
        }
      } catch (IOException _) {
        // One side has closed the connection, and now the other is closed too.
      }
    }

    void forwardRequest() throws IOException {
      Frame frame = client.receive();
      Plan plan = plan(frame.message);
      if (plan.request().isResponse) {
        respond(frame, plan.request());
      } else {
        pending.put(frame.streamId, plan.response());
        server.send(
            Frame.forRequest(
                Wire.VERSION, frame.streamId, false, Frame.NO_PAYLOAD, plan.request()));
      }
    }

    void forwardResponse() throws IOException {
      Frame frame = server.receive();
      if (frame.message instanceof SetKeyspace use) {
        keyspace = use.keyspace;
      }
      // Events have no request.
      UnaryOperator<Message> response = pending.remove(frame.streamId);
      respond(frame, response == null ? frame.message : response.apply(frame.message));
    }

    private void respond(Frame to, Message message) throws IOException {
      client.send(
          Frame.forResponse(Wire.VERSION, to.streamId, null, Frame.NO_PAYLOAD, List.of(), message));
    }

    private Plan plan(Message request) {
      return switch (request) {
        case Prepare prepare -> prepare(prepare);
        case Batch batch -> batch(batch);
        case Query query -> {
          String text =
              SYSTEM_QUERIES.getOrDefault(query.query, query.query.replace(TOMBSTONE_GC, ""));
          yield single(parse(query.query), query.options, options -> new Query(text, options));
        }
        case Execute execute -> {
          Restrictions statement = prepared.get(ByteBuffer.wrap(execute.queryId));
          yield statement == null
              ? Plan.unprepared(execute.queryId)
              : single(
                  statement, execute.options, options -> new Execute(execute.queryId, options));
        }
        default -> Plan.of(request);
      };
    }

    private Restrictions parse(String text) {
      return Restrictions.of(text, table -> catalog.keys(Catalog.qualified(keyspace, table)));
    }

    private Plan prepare(Prepare request) {
      Restrictions statement = parse(request.cqlQuery);
      String refusal = statement.refusal();
      if (refusal != null) {
        return Plan.refused(refusal);
      }
      return new Plan(
          request,
          response -> {
            if (response instanceof Prepared result) {
              prepared.put(ByteBuffer.wrap(result.preparedQueryId), statement);
            }
            return response;
          });
    }

    private Plan single(
        Restrictions statement, QueryOptions options, Function<QueryOptions, Message> request) {
      if (!statement.isSelect()) {
        return write(
            request.apply(options), List.of(new Bound(statement, options.positionalValues)));
      }
      String refusal = refusal(new Bound(statement, options.positionalValues));
      if (refusal != null) {
        return Plan.refused(refusal);
      }
      Pages page = Pages.cut(options, random);
      emptyPages.add(page.empty() ? 1 : 0);
      return new Plan(request.apply(page.options()), page::answer);
    }

    private Plan batch(Batch batch) {
      List<Bound> writes = new ArrayList<>();
      for (int i = 0; i < batch.values.size(); i++) {
        Object child = batch.queriesOrIds.get(i);
        Restrictions statement =
            child instanceof byte[] id ? prepared.get(ByteBuffer.wrap(id)) : parse((String) child);
        if (statement == null) {
          return Plan.unprepared((byte[]) child);
        }
        writes.add(new Bound(statement, batch.values.get(i)));
      }
      return write(batch, writes);
    }

    private Plan write(Message request, List<Bound> writes) {
      for (Bound write : writes) {
        String refusal = refusal(write);
        if (refusal != null) {
          return Plan.refused(refusal);
        }
      }
      if (writes.stream().noneMatch(write -> write.statement().isConditional())) {
        return Plan.of(request);
      }
      String table = Catalog.qualified(keyspace, writes.getFirst().statement().table());
      return new Plan(
          request,
          response ->
              response instanceof Rows rows
                  ? ConditionalResults.reshape(
                      rows, writes, catalog.columns(table), request instanceof Batch)
                  : response);
    }

    private static @Nullable String refusal(Bound bound) {
      String refusal = bound.statement().refusal();
      return refusal == null ? bound.statement().refusal(bound.values()) : refusal;
    }
  }
}
