package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Iterates over all pages of a result. It prefetches the next page, which has its own deadline and
/// retries.
final class PagedRows implements Iterator<Row> {

  private final Function<Statement<?>, CompletableFuture<AsyncResultSet>> read;
  private final Statement<?> statement;
  private @Nullable CompletableFuture<AsyncResultSet> coming;
  private Iterator<Row> page;

  PagedRows(
      Function<Statement<?>, CompletableFuture<AsyncResultSet>> read, Statement<?> statement) {
    this.read = read;
    this.statement = statement;
    this.page = turn(read.apply(statement));
  }

  private Iterator<Row> turn(CompletableFuture<AsyncResultSet> next) {
    AsyncResultSet answer = Waiting.on(next);
    Statement<?> following = after(answer, statement);
    coming = following == null ? null : read.apply(following);
    return answer.currentPage().iterator();
  }

  /// Returns the statement that reads the next page, or null if `page` is the last.
  static @Nullable Statement<?> after(AsyncResultSet page, Statement<?> statement) {
    ByteBuffer state = page.hasMorePages() ? page.getExecutionInfo().getPagingState() : null;
    return state == null ? null : statement.setPagingState(state);
  }

  @Override
  public boolean hasNext() {
    // An empty page need not be the last.
    while (!page.hasNext() && coming != null) {
      page = turn(coming);
    }
    return page.hasNext();
  }

  @Override
  public Row next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return page.next();
  }
}
