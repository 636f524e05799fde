package dev.pinfold.feeds.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.ChangeReader;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.feeds.DocumentRow;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The documents of a collection in a sharded database as a source. Shards share no commit numbers,
/// so the token of a position locates it, and its number only counts the commits that were read.
public final class ShardedRows implements Source {
  private static final System.Logger LOG = System.getLogger(ShardedRows.class.getName());

  /// The limits for the documents in one request. The number doubles while they are small.
  private static final int READ_MIN = 4;
  private static final int READ_MAX = 128;

  private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(2);

  private final Database database;
  private final String collection;
  private final CollectionRows rows;
  private @Nullable Thread counter;
  private volatile long count;

  public ShardedRows(Database database, String collection) {
    this.database = database;
    this.collection = collection;
    this.rows = new CollectionRows(database, collection);
  }

  @Override
  public String history() {
    return rows.history();
  }

  /// @throws ProblemException `not_on_shards`; use [#end]
  @Override
  public long last() {
    return rows.last();
  }

  /// @throws ProblemException `not_on_shards`; use [#unchanged]
  @Override
  public long settled() {
    return rows.settled();
  }

  /// @throws ProblemException `not_on_shards`; use [#since]
  @Override
  public Changes changes(long after, int max) {
    return rows.changes(after, max);
  }

  @Override
  public Position end() {
    return new Position(0, database.changeReader().position());
  }

  @Override
  public Delta since(Position after, int max) {
    ChangeReader reader = database.changeReader(Objects.requireNonNull(after.token()));
    Map<String, Instant> keys = new LinkedHashMap<>();
    long commits = 0;
    boolean more = true;
    while (more && keys.size() < max) {
      CommittedChanges commit = reader.peek();
      if (commit != null) {
        for (Change change : commit.changes()) {
          if (change.collection().equals(collection)) {
            keys.put(change.id(), commit.time());
          }
        }
        commits += commit.changes().isEmpty() ? 0 : 1;
        reader.advance();
      }
      more = commit != null && !reader.isCaughtUp();
    }
    return new Delta(keys, new Position(after.number() + commits, reader.position()), more);
  }

  @Override
  public Set<String> unchanged(List<String> keys, Position after) {
    Set<String> left = new HashSet<>(keys);
    ChangeReader reader = database.changeReader(Objects.requireNonNull(after.token()));
    while (!left.isEmpty() && !reader.isCaughtUp()) {
      CommittedChanges commit = reader.peek();
      if (commit == null) {
        break;
      }
      commit.changes().stream()
          .filter(change -> change.collection().equals(collection))
          .forEach(change -> left.remove(change.id()));
      reader.advance();
    }
    return left;
  }

  @Override
  public List<@Nullable Row> read(List<String> keys) {
    List<@Nullable Row> found = new ArrayList<>();
    long limit = Source.batchBytes();
    try (ReadView view = database.queryView()) {
      long bytes = 0;
      for (int size = READ_MIN; found.size() < keys.size() && bytes < limit; ) {
        List<String> some = keys.subList(found.size(), Math.min(keys.size(), found.size() + size));
        Iterator<byte @Nullable []> documents =
            view.get(collection, some.stream().filter(ShardedRows::isId).toList()).iterator();
        long before = bytes;
        for (String key : some) {
          byte[] json = isId(key) ? documents.next() : null;
          found.add(json == null ? null : new DocumentRow(key, new String(json, UTF_8)));
          bytes += json == null ? 0 : json.length;
        }
        size = bytes - before < limit / 8 ? Math.min(READ_MAX, 2 * size) : READ_MIN;
      }
    }
    return found;
  }

  /// A sink may have keys that are not valid ids.
  private static boolean isId(String key) {
    try {
      Engine.idBytes(key, EngineOptions.DEFAULT);
      return true;
    } catch (ProblemException _) {
      return false;
    }
  }

  @Override
  public Page<Row> page(@Nullable String after, int max) {
    return rows.page(after, max);
  }

  /// Returns the last known count if a shard is unavailable, because the feed's status shows it.
  @Override
  public long count() {
    try {
      boolean _ = counter().join(COUNT_TIMEOUT);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return count;
  }

  private synchronized Thread counter() {
    if (counter == null || !counter.isAlive()) {
      counter = Thread.startVirtualThread(this::recount);
    }
    return counter;
  }

  private void recount() {
    try {
      count = rows.count();
    } catch (ProblemException e) { // The feed fails for the same reason, and reports it.
      LOG.log(
          System.Logger.Level.DEBUG, () -> "cannot count " + collection + ": " + e.getMessage());
    }
  }
}
