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
import dev.pinfold.pins.Share;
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
  /// @param replaced a [replaceable][LoadMark#isReplaceable] mark, or null
  /// @return null if the keyspace has pins, or if another machine has marked it first
  /// @throws ProblemException `keyspace_in_use`
  @Nullable LoadMark claim(@Nullable LoadMark replaced, LoadOptions options) {
    LoadMark mark = LoadMark.start(numbers.moment(), options);
    if (!isEmpty() || !mark.replace(cql, replaced)) {
      return null;
    }
    boolean whole = options.share().isWhole();
    List<String> others =
        writers.others().stream()
            .filter(name -> whole || !name.endsWith(LoadOptions.LOADER))
            .toList();
    // Other shares may be writing already.
    if (others.isEmpty() && (isEmpty() || !mark.equals(LoadMark.read(cql)))) {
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

  /// Records the end of a share. The last one opens the keyspace to servers. Idempotent.
  ///
  /// @return whether all shares have ended
  boolean release(long number, Share share) {
    LoadMark mark = LoadMark.update(cql, number, old -> old.withDone(share));
    if (mark != null && mark.done().bitCount() < mark.shares()) {
      return false;
    }
    if (mark != null) {
      coverages.forEach(Coverage::complete);
      feed.loaded(number);
      mark.remove(cql);
    }
    return true;
  }
}
