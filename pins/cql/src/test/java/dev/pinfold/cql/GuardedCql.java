package dev.pinfold.cql;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.cql.session.Cql;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A cluster that is read through a guard; what becomes of writes and decisions is up to each kind.
public abstract class GuardedCql implements Cql {

  protected final Cql cql;

  protected GuardedCql(Cql cql) {
    this.cql = cql;
  }

  /// Asked before each read.
  ///
  /// @throws dev.pinfold.base.ProblemException if nothing is sent any more
  protected abstract void pass();

  @Override
  public PreparedStatement prepare(String text) {
    return cql.prepare(text);
  }

  @Override
  public final @Nullable Row one(BoundStatement statement) {
    pass();
    return cql.one(statement);
  }

  @Override
  public Iterable<Row> rows(BoundStatement statement) {
    pass();
    return cql.rows(statement);
  }

  @Override
  public List<List<Row>> all(List<BoundStatement> statements) {
    pass();
    return cql.all(statements);
  }

  @Override
  public final @Nullable Row serial(BoundStatement statement) {
    pass();
    return cql.serial(statement);
  }

  @Override
  public final CqlSession session() {
    return cql.session();
  }
}
