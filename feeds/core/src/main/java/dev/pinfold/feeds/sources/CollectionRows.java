package dev.pinfold.feeds.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.feeds.DocumentRow;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The documents of a collection as a source. Dropping or renaming the collection changes its
/// history.
public record CollectionRows(Database database, String collection) implements Source {
  private static final int COMMITS = 64;

  @Override
  public String history() {
    return database.history() + "-" + database.collectionNumber(collection);
  }

  @Override
  public long last() {
    return database.sequence();
  }

  @Override
  public long settled() {
    return last();
  }

  @Override
  public Changes changes(long after, int max) {
    Map<String, Instant> keys = new LinkedHashMap<>();
    long last = after;
    for (CommittedChanges commit : database.changes(after, Math.min(COMMITS, max))) {
      commit.changes().stream()
          .filter(change -> change.collection().equals(collection))
          .forEach(change -> keys.put(change.id(), commit.time()));
      last = commit.sequence();
    }
    return new Changes(keys, last);
  }

  @Override
  public List<@Nullable Row> read(List<String> keys) {
    List<@Nullable Row> rows = new ArrayList<>();
    try (ReadView view = database.readView()) {
      for (long bytes = 0; rows.size() < keys.size() && bytes < Source.batchBytes(); ) {
        Row row = read(view, keys.get(rows.size()));
        rows.add(row);
        bytes += row == null ? 0 : row.weight();
      }
    }
    return rows;
  }

  private @Nullable Row read(ReadView view, String key) {
    try {
      byte[] json = view.get(collection, key);
      return json == null ? null : new DocumentRow(key, new String(json, UTF_8));
    } catch (ProblemException e) {
      if (e.problem().code().equals(ErrorCodes.INVALID_ID)) {
        return null;
      }
      throw e;
    }
  }

  @Override
  public Page<Row> page(@Nullable String after, int max) {
    List<Row> rows = new ArrayList<>();
    try (ReadView view = database.queryView();
        DocumentCursor cursor = view.scan(collection, after)) {
      for (long bytes = 0; cursor.next(); ) {
        Row row = new DocumentRow(cursor.id(), new String(cursor.json(), UTF_8));
        rows.add(row);
        bytes += row.weight();
        if (rows.size() == max || bytes >= Source.batchBytes()) {
          return new Page<>(rows, row.key());
        }
      }
    }
    return new Page<>(rows, null);
  }

  @Override
  public long count() {
    return database.collection(collection).count();
  }
}
