package dev.pinfold.shards.leader;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.shards.wire.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Copies from a real database, whose change feed is much shorter than the copy. The test writes
/// while each page is read, so the result does not depend on timing.
class SlotCopierTest implements SlotCopier.Source, SlotCopier.Target {

  private static final String DOCS = "docs";
  private static final int IDS = 2_000;
  private static final int PAGE = 100;
  private static final int RETAINED = 10_000;
  private static final int WRITES_PER_PAGE = 1_500;

  private final Random random = new Random(1);
  private final Map<String, String> written = new HashMap<>();
  private final Map<String, String> copied = new HashMap<>();
  private Database source;
  private SlotCopier.Progress progress;

  @Test
  void finishesAlthoughTheFeedNoLongerHasTheStartOfTheCopy(@TempDir Path directory) {
    EngineOptions usual = EngineOptions.DEFAULT;
    EngineOptions shortFeed =
        new EngineOptions(
            usual.values(),
            usual.idBytesMax(),
            usual.schemaNodesMax(),
            RETAINED,
            usual.lockTimeout(),
            usual.triesMax(),
            usual.store());
    try (Database database = Database.open(directory, DatabaseOptions.DEFAULT.with(shortFeed))) {
      source = database;
      change(2 * IDS);
      long start = source.sequence();
      SlotCopier copier = new SlotCopier(1, this, this);
      SlotCopier.Outcome outcome;
      do {
        outcome = copier.step(progress);
      } while (outcome == SlotCopier.Outcome.COPYING);

      assertEquals(SlotCopier.Outcome.CAUGHT_UP, outcome);
      assertEquals(written, copied);
      assertEquals(
          "changes_gone",
          assertThrows(ProblemException.class, () -> source.changes(start, 1)).problem().code());
    }
  }

  private void change(int times) {
    Collection docs = source.collection(DOCS).with(Durability.BUFFERED);
    for (int i = 0; i < times; i++) {
      String id = "d" + random.nextInt(IDS);
      if (random.nextInt(5) == 0 && written.remove(id) != null) {
        docs.delete(id);
      } else {
        written.put(id, Integer.toString(random.nextInt()));
        docs.put(id, written.get(id).getBytes(UTF_8));
      }
    }
    source.sync();
  }

  @Override
  public Reply.Delivery pull(int collection, String after) {
    long commit = source.sequence();
    List<Reply.Moved> page = new ArrayList<>();
    try (ReadView view = source.readView();
        DocumentCursor all = view.scan(DOCS, after)) {
      while (page.size() < PAGE && all.next()) {
        page.add(new Reply.Moved(1, all.id(), all.read().json()));
      }
    }
    change(WRITES_PER_PAGE);
    return new Reply.Delivery(page, commit, !page.isEmpty(), null);
  }

  @Override
  public Reply.Delivery follow(long commit) {
    List<CommittedChanges> commits = source.changes(commit, PAGE);
    return new Reply.Delivery(
        commits.stream()
            .flatMap(each -> each.changes().stream())
            .map(each -> new Reply.Moved(1, each.id(), source.collection(DOCS).get(each.id())))
            .toList(),
        commits.isEmpty() ? commit : commits.getLast().sequence(),
        commits.size() == PAGE,
        null);
  }

  @Override
  public boolean write(Reply.Delivery delivery, SlotCopier.Progress reached) {
    for (Reply.Moved each : delivery.documents()) {
      copied.compute(
          each.id(), (_, _) -> each.document() == null ? null : new String(each.document(), UTF_8));
    }
    progress = reached;
    return true;
  }
}
