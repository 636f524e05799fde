package dev.pinfold.cql.pins.load;

import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.changes.FeedReader;
import dev.pinfold.cql.pins.lists.Coverage;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.stats.SlotStatistics;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.session.Cql;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parts of the open store that a bulk load uses.
///
/// @param coverages all kinds of secondary data, which a load writes completely
public record LoadTarget(
    Cql cql,
    Writers writers,
    Numbers numbers,
    PinRows rows,
    Events events,
    FeedReader feed,
    SlotStatistics statistics,
    List<Coverage> coverages) {

  KeyspaceMetadata keyspace() {
    return cql.session()
        .getKeyspace()
        .flatMap(cql.session().getMetadata()::getKeyspace)
        .orElseThrow();
  }

  /// Returns whether `pins` has no rows, not even of removed pins.
  boolean isEmpty() {
    return !cql.rows(cql.prepare("SELECT slot FROM pins LIMIT 1").bind()).iterator().hasNext();
  }

  /// Marks the keyspace for a new load.
  ///
  /// @param replaced the mark of a load that has written nothing, or null
  /// @return null if the keyspace has pins
  /// @throws ProblemException `keyspace_in_use`, `load_unfinished`
  @Nullable LoadMark claim(@Nullable LoadMark replaced) {
    if (!isEmpty()) {
      return null;
    }
    LoadMark mark = new LoadMark(numbers.moment(), false);
    mark.replace(cql, replaced);
    List<String> others = writers.others();
    if (others.isEmpty() && isEmpty()) {
      return mark;
    }
    mark.remove(cql);
    throw new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.KEYSPACE_IN_USE,
                "a bulk load needs the keyspace to itself; stop the servers that use it, wait 10"
                    + " seconds and try again")
            .with("servers", others));
  }

  /// Opens the keyspace to servers. Idempotent.
  void release(LoadMark mark) {
    coverages.forEach(Coverage::complete);
    feed.loaded(mark.number());
    mark.remove(cql);
  }
}
