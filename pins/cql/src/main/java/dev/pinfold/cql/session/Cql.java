package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Executes statements with the consistency, deadlines and retries of their kind.
///
/// All failures are `ProblemException`s: `store_unavailable` if too few replicas answer,
/// `store_timeout`, `store_overloaded`.
///
/// ScyllaDB ends a page after 1 MiB or 10,000 tombstones, so any page can be short or empty. No
/// method exposes pages: each follows them to the end of the result.
///
/// Safe for use by many threads.
public interface Cql extends AutoCloseable {

  /// The page size that disables paging. Different pages are read at different times, so only an
  /// unpaged read returns a consistent view of a partition. Its result must be bounded.
  int UNPAGED = 0;

  /// Prepares a statement; cached by its text. Unqualified table names refer to the store's
  /// keyspace.
  PreparedStatement prepare(String cql);

  /// The first row, or null. Quorum of the local data centre.
  @Nullable Row one(BoundStatement statement);

  /// All rows; pages are fetched during the iteration. Quorum of the local data centre.
  Iterable<Row> rows(BoundStatement statement);

  /// Executes many reads with a bounded concurrency, and returns all rows of each in their order.
  /// The results are kept in memory, so each statement must have a bounded one.
  List<List<Row>> all(List<BoundStatement> statements);

  /// The first row, or null, after settling all conditional statements in progress in the
  /// partition.
  @Nullable Row serial(BoundStatement statement);

  /// Executes plain writes; all are durable on return. They must be idempotent: with a timestamp of
  /// their own, or with a single writer. Retried while time remains; after a failure some may be
  /// durable.
  void write(List<? extends Statement<?>> statements);

  /// Executes plain writes like [#write], except that a crash of the database can lose them until
  /// this server publishes its next horizon.
  default void writeDeferred(List<? extends Statement<?>> statements) {
    write(statements);
  }

  /// Executes a conditional statement or batch. Never retried once it may have been received. A
  /// time-out of the statement applies if it is shorter than the default.
  Decision decide(Statement<?> statement);

  /// Executes a conditional statement or batch, without waiting for the answer.
  CompletionStage<Decision> decideAsync(Statement<?> statement);

  /// The session of the driver, for metadata and token ranges.
  CqlSession session();

  @Override
  void close();
}
