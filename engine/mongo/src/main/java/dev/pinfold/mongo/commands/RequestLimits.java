package dev.pinfold.mongo.commands;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The deadline of a command, and the memory that the engine uses for it. The limits last as long
/// as the command's cursor.
final class RequestLimits extends Operation implements AutoCloseable {
  /// The time limit for one batch of a read, unless the client sets `maxTimeMS`.
  private static final Duration READING_MAX = Duration.ofMinutes(10);

  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

  private final Commands server;
  private final MemoryBudget evaluation;
  private final MemoryBudget document;
  private final MemoryBudget buffers;
  private Exchange exchange;
  private BooleanSupplier mustFinish = () -> false;
  private boolean writes;
  private long begunNanos;
  private long allowedMillis;
  private volatile boolean cancelled;

  /// @param evaluation the budget for intermediate results
  RequestLimits(Commands server, Account account, MemoryBudget evaluation, Exchange exchange) {
    this.server = server;
    this.evaluation = evaluation;
    this.document = server.memoryBudget(account);
    this.buffers = server.memoryBudget(account);
    this.exchange = exchange;
  }

  /// Starts the time limit for the command, or for its next batch.
  ///
  /// @param maxTimeMillis the client's limit, or 0 for the default
  void start(long maxTimeMillis, boolean reads) {
    writes = !reads;
    begunNanos = System.nanoTime();
    allowedMillis = maxTimeMillis == 0 && reads ? READING_MAX.toMillis() : maxTimeMillis;
  }

  /// Continues on the connection that has sent `getMore`.
  void moveTo(Exchange next) {
    exchange = next;
  }

  /// Lets the command outlive its connection while the condition is true.
  void finishIf(BooleanSupplier condition) {
    mustFinish = condition;
  }

  /// Cancels the command. Any thread may call this.
  void cancel() {
    cancelled = true;
  }

  @Override
  public @Nullable RuntimeException cancellation() {
    if (cancelled || server.isClosed()) {
      return Code.CURSOR_NOT_FOUND.of("the cursor was closed or the server is shutting down");
    }
    if (allowedMillis != 0 && (System.nanoTime() - begunNanos) / 1_000_000 >= allowedMillis) {
      return Code.MAX_TIME_M_S_EXPIRED.of("operation exceeded time limit");
    }
    return !mustFinish.getAsBoolean() && exchange.isAbandoned().getAsBoolean()
        ? Code.CLIENT_DISCONNECT.of("the client has closed the connection")
        : null;
  }

  @Override
  public void reserveDocument(long bytes) {
    long peak = writes ? bytes * ServerCommands.WRITE_AMPLIFICATION : bytes;
    if (peak <= document.held()) {
      document.releaseTo(peak);
    } else if (!document.tryReserve(peak - document.held())) {
      // Commands that kept their reservations while they wait would wait for each other.
      document.resetTo(0);
      document.await(
          bytes,
          peak,
          evaluation.used() + buffers.used() + exchange.memory().used(),
          MEMORY_TIMEOUT);
    }
  }

  @Override
  public boolean tryReserve(long bytes) {
    return !buffers.isShort() && buffers.tryReserve(bytes);
  }

  @Override
  public void reserve(long bytes) {
    buffers.reserve(bytes);
  }

  @Override
  public void release(long bytes) {
    buffers.release(bytes);
  }

  /// Prepares for idle time between batches, in which no document is being read.
  void pause() {
    document.close();
    buffers.retain();
  }

  /// Returns the bytes that an idle cursor holds.
  long idleBytes() {
    return evaluation.used() + buffers.used();
  }

  @Override
  public void close() {
    document.close();
    buffers.close();
  }
}
