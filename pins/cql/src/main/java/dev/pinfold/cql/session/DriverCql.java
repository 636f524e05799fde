package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import com.datastax.oss.driver.api.core.metadata.TokenMap;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Observer.Operation;
import dev.pinfold.cql.session.Observer.Outcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Implements [Cql] with the driver.
///
/// [Call] sequences the attempts, [Breaker] and [InFlight] admit them, and [Failure] classifies
/// their errors.
public final class DriverCql implements Cql {

  private static final String APPLIED = "[applied]";

  /// Runs callers' continuations, which could block the threads of the driver.
  private static final Executor CONTINUATIONS = Thread::startVirtualThread;

  private final CqlSession session;
  private final CqlConfig config;
  private final Observer observer;
  private final SlowStatements slow;
  private final InFlight inFlight;
  private final Breaker breaker;
  private final ScheduledThreadPoolExecutor timer;
  private final Call.Ground ground;
  private final ConcurrentHashMap<String, CompletableFuture<PreparedStatement>> prepared =
      new ConcurrentHashMap<>();

  DriverCql(CqlSession session, CqlConfig config, Observer observer) {
    this.session = session;
    this.config = config;
    this.observer = observer;
    this.slow = new SlowStatements(config.slowness());
    this.inFlight = new InFlight(config.load().inFlight(), config.load().waiting());
    this.breaker = new Breaker(config.breaking(), System::nanoTime);
    this.timer =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("cql-timer").factory());
    timer.setRemoveOnCancelPolicy(true);
    this.ground =
        new Call.Ground(
            config.patience(),
            inFlight,
            breaker,
            timer,
            // Per thread: many threads ask.
            () -> ThreadLocalRandom.current().nextLong());
  }

  // ---- statements

  @Override
  public PreparedStatement prepare(String cql) {
    CompletableFuture<PreparedStatement> mine = new CompletableFuture<>();
    CompletableFuture<PreparedStatement> first = prepared.putIfAbsent(cql, mine);
    if (first != null) {
      return get(first);
    }
    long start = System.nanoTime();
    CompletableFuture<?> _ =
        // Started inside the chain, so that any failure also reaches the other waiters.
        CompletableFuture.completedFuture(cql)
            .thenCompose(text -> Call.start(ground, true, _ -> session.prepareAsync(text)))
            .thenApply(end -> prepared(end, System.nanoTime() - start))
            .whenComplete((answer, error) -> {
              if (error == null) {
                mine.complete(answer);
              } else {
                prepared.remove(cql, mine);
                mine.completeExceptionally(Waiting.cause(error));
              }
            });
    return get(mine);
  }

  private PreparedStatement prepared(Call.End<PreparedStatement> end, long nanos) {
    PreparedStatement answer = end.answer();
    Failure failure = end.failure();
    observer.ended(
        Operation.PREPARE,
        answer == null ? "" : Tables.of(answer),
        failure == null ? Outcome.DONE : failure.outcome(),
        nanos,
        end.retries(),
        0);
    return Call.answer(end);
  }

  @Override
  public @Nullable Row one(BoundStatement statement) {
    return first(Operation.READ, DriverOptions.READ, statement);
  }

  @Override
  public @Nullable Row serial(BoundStatement statement) {
    return first(Operation.SERIAL_READ, DriverOptions.SERIAL, statement);
  }

  private @Nullable Row first(Operation operation, String profile, Statement<?> statement) {
    for (Statement<?> next = statement; next != null; ) {
      AsyncResultSet page = get(read(operation, profile, next));
      if (page.remaining() > 0) {
        return page.one();
      }
      next = PagedRows.after(page, statement);
    }
    return null;
  }

  @Override
  public Iterable<Row> rows(BoundStatement statement) {
    return () -> new PagedRows(this::page, statement);
  }

  @Override
  public List<List<Row>> all(List<BoundStatement> statements) {
    List<List<Row>> answers = new ArrayList<>(statements.size());
    statements.forEach(_ -> answers.add(new ArrayList<>()));
    FanOut.run(
        config.load().fanOut(),
        true,
        statements,
        (index, statement) -> collect(statement, answers.get(index)));
    return Collections.unmodifiableList(answers);
  }

  /// Adds the rows of all pages to a list, which the caller may read once the future is complete.
  private CompletableFuture<?> collect(Statement<?> statement, List<Row> rows) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    collect(statement, rows, done);
    return done;
  }

  private void collect(
      Statement<?> statement, List<Row> rows, CompletableFuture<@Nullable Void> done) {
    CompletableFuture<?> _ =
        page(statement)
            .thenAccept(page -> {
              page.currentPage().forEach(rows::add);
              Statement<?> next = PagedRows.after(page, statement);
              if (next == null) {
                done.complete(null);
              } else {
                collect(next, rows, done);
              }
            })
            .exceptionally(error -> {
              done.completeExceptionally(error);
              return null;
            });
  }

  private CompletableFuture<AsyncResultSet> page(Statement<?> statement) {
    return read(Operation.READ, DriverOptions.READ, statement);
  }

  private CompletableFuture<AsyncResultSet> read(
      Operation operation, String profile, Statement<?> statement) {
    // The driver takes the page size of an unpaged statement from the profile, which has none.
    Statement<?> sized =
        statement.getPageSize() < UNPAGED
            ? statement.setPageSize(config.load().pageSize())
            : statement;
    return execute(operation, profile, sized, true).thenApply(Call::answer);
  }

  @Override
  public void write(List<? extends Statement<?>> statements) {
    FanOut.run(
        config.load().fanOut(),
        false,
        statements,
        (_, statement) ->
            execute(Operation.WRITE, DriverOptions.WRITE, statement, true).thenApply(Call::answer));
  }

  @Override
  public Decision decide(Statement<?> statement) {
    return get(decision(statement));
  }

  @Override
  public CompletionStage<Decision> decideAsync(Statement<?> statement) {
    return outside(decision(statement));
  }

  private CompletableFuture<Decision> decision(Statement<?> statement) {
    return execute(Operation.DECIDE, DriverOptions.DECIDE, statement, false)
        .thenApply(end -> {
          Failure failure = end.failure();
          if (failure == null) {
            return decided(Objects.requireNonNull(end.answer()));
          }
          if (failure.unsent()) {
            throw new ProblemException(failure.problem());
          }
          return new Decision.Unknown(failure.problem());
        });
  }

  private static Decision decided(AsyncResultSet answer) {
    Row found = null;
    for (Row row : answer.currentPage()) {
      if (row.getBoolean(APPLIED)) {
        return new Decision.Applied();
      }
      if (found == null || (!tells(found) && tells(row))) {
        found = row;
      }
    }
    return new Decision.Refused(found);
  }

  /// Returns whether a row has more than column names: ScyllaDB answers a batch with a row for each
  /// statement.
  private static boolean tells(Row row) {
    for (int i = 0; i < row.size(); i++) {
      if (!row.isNull(i)
          && !row.getColumnDefinitions().get(i).getName().asInternal().equals(APPLIED)) {
        return true;
      }
    }
    return false;
  }

  private CompletableFuture<Call.End<AsyncResultSet>> execute(
      Operation operation, String profile, Statement<?> statement, boolean repeatable) {
    long start = System.nanoTime();
    Statement<?> prepared = withToken(statement).setExecutionProfileName(profile);
    boolean traced = slow.traces();
    Statement<?> sent = traced ? prepared.setTracing(true) : prepared;
    return Call.<AsyncResultSet>start(
            ground,
            repeatable,
            allowed -> session.executeAsync(sent.setTimeout(shorter(sent, allowed))))
        .whenComplete((end, _) -> {
          long nanos = System.nanoTime() - start;
          AsyncResultSet answer = end.answer();
          Failure failure = end.failure();
          observer.ended(
              operation,
              Tables.of(statement),
              outcome(operation, answer, failure),
              nanos,
              end.retries(),
              answer == null ? 0 : answer.getExecutionInfo().getSpeculativeExecutionCount());
          slow.ended(operation, statement, answer, failure, nanos, end.retries());
          if (answer != null) {
            slow.warned(statement, answer);
          }
        });
  }

  /// Without an explicit token, the driver sends a statement on a tablet to any node.
  private Statement<?> withToken(Statement<?> statement) {
    ByteBuffer key = statement.getRoutingKey();
    TokenMap tokens = session.getMetadata().getTokenMap().orElse(null);
    return key == null || tokens == null
        ? statement
        : statement.setRoutingToken(tokens.newToken(key));
  }

  private static Duration shorter(Statement<?> statement, Duration allowed) {
    Duration own = statement.getTimeout();
    return own != null && own.compareTo(allowed) < 0 ? own : allowed;
  }

  private static Outcome outcome(
      Operation operation, @Nullable AsyncResultSet answer, @Nullable Failure failure) {
    if (failure != null) {
      return operation == Operation.DECIDE && !failure.unsent()
          ? Outcome.UNKNOWN
          : failure.outcome();
    }
    return operation == Operation.DECIDE && answer != null && !answer.wasApplied()
        ? Outcome.REFUSED
        : Outcome.DONE;
  }

  /// Waits for a future completed by this class.
  static <T> T get(CompletableFuture<T> future) {
    return Waiting.on(future);
  }

  /// Moves callers' continuations to their own threads.
  private static <T> CompletionStage<T> outside(CompletableFuture<T> future) {
    CompletableFuture<T> outside = new CompletableFuture<>();
    CompletableFuture<T> _ =
        future.whenCompleteAsync(
            (answer, error) -> {
              if (error == null) {
                outside.complete(answer);
              } else {
                outside.completeExceptionally(Waiting.cause(error));
              }
            },
            CONTINUATIONS);
    return outside.minimalCompletionStage();
  }

  // ---- the session

  @Override
  public CqlSession session() {
    return session;
  }

  /// The configuration of the session.
  public CqlConfig config() {
    return config;
  }

  /// The current state of the session.
  public Health health() {
    return new Health(
        session.getMetadata().getNodes().values().stream().map(DriverCql::health).toList(),
        inFlight.taken(),
        inFlight.waiting(),
        prepared.size(),
        breaker.isOpen(),
        breaker.openings());
  }

  private static Health.NodeHealth health(Node node) {
    return new Health.NodeHealth(
        address(node),
        Objects.requireNonNullElse(node.getDatacenter(), ""),
        node.getDistance() == NodeDistance.LOCAL,
        node.getState() == NodeState.UP,
        node.getOpenConnections());
  }

  /// The address of a node, for people.
  public static String address(Node node) {
    return node.getBroadcastRpcAddress()
        .map(address -> address.getAddress().getHostAddress() + ":" + address.getPort())
        .orElseGet(() -> node.getEndPoint().toString());
  }

  /// Fails all statements in flight.
  @Override
  public void close() {
    timer.shutdown();
    session.close();
  }
}
