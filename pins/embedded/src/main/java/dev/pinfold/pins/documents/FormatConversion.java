package dev.pinfold.pins.documents;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PlacementStatus;
import java.lang.System.Logger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;

/// Converts the counters and queue entries of format 4 in the background, while commands run.
///
/// Each transaction leaves the result of every read unchanged, and the remaining work is whatever
/// is still in format 4. The conversion therefore resumes after a crash, a failover or a restore
/// without a saved position. Settled pins and their events are converted by their next change.
final class FormatConversion implements AutoCloseable {
  private static final Logger LOG = System.getLogger(FormatConversion.class.getName());
  private static final Duration RETRY = Duration.ofSeconds(10);
  private static final int COUNTERS_PER_COMMIT = 1_000;
  private static final int PINS_PER_COMMIT = 128;

  private final Database database;
  private final PeerAliases aliases;
  private final PinRecords records;
  private final PeriodicTask task;
  private boolean started;

  FormatConversion(Database database, PeerAliases aliases, PinRecords records) {
    this.records = records;
    this.database = database;
    this.aliases = aliases;
    this.task = new PeriodicTask("format-conversion", this::convert, RETRY);
  }

  /// Switches the store to format 5 if necessary. It must be called before the first command.
  ///
  /// @param isNew whether the store is empty
  void switchFormat(boolean isNew) {
    advance(isNew ? FormatStage.CONVERTED : FormatStage.CONVERTING);
  }

  /// Starts the remaining work.
  synchronized void start() {
    if (!started && isUnfinished()) {
      started = true;
      task.start();
    }
  }

  boolean isUnfinished() {
    return database.counter(FormatStage.COUNTER) == FormatStage.CONVERTING.ordinal();
  }

  private void advance(FormatStage target) {
    changeCounters((view, transaction) -> {
      FormatStage stage = FormatStage.of(view);
      if (stage == FormatStage.OLD) {
        DocumentUsage.switchFormat(view, transaction);
        for (PlacementStatus status : PlacementStatus.values()) {
          String total = CounterSet.PLACEMENTS.oldName("", status.number());
          transaction.add(total, -view.counter(total));
        }
      }
      transaction.add(FormatStage.COUNTER, Math.max(0, target.ordinal() - stage.ordinal()));
    });
  }

  /// Counters have no locks, so the lock on an unused id excludes other stores on this database.
  private void changeCounters(BiConsumer<ReadView, DatabaseTransaction> change) {
    database.transact(
        database.access().writes(DocumentPinStore.PINS, FormatStage.COUNTER),
        transaction -> {
          try (ReadView view = database.readView()) {
            change.accept(view, transaction);
          }
          return true;
        });
  }

  private Duration convert() {
    LOG.log(Logger.Level.INFO, "converting the pin store to format 5");
    for (CounterSet set : CounterSet.values()) {
      convertCounters(set);
    }
    convertQueues();
    advance(FormatStage.CONVERTED);
    LOG.log(Logger.Level.INFO, "the conversion of the pin store to format 5 is complete");
    task.stop();
    return Duration.ZERO;
  }

  private void convertCounters(CounterSet set) {
    List<CounterSet.OldCounter> batch = new ArrayList<>();
    try (ReadView view = database.readView()) {
      set.forEachOld(
          view,
          counter -> {
            verifyRunning();
            batch.add(counter);
            if (batch.size() == COUNTERS_PER_COMMIT) {
              move(set, batch);
              batch.clear();
            }
          });
    }
    move(set, batch);
  }

  private void move(CounterSet set, List<CounterSet.OldCounter> counters) {
    changeCounters((view, transaction) -> {
      for (CounterSet.OldCounter counter : counters) {
        String name = set.oldName(counter.subject(), counter.index());
        long value = view.counter(name);
        transaction.add(name, -value);
        set.add(transaction, aliases, counter.subject(), set.only(counter.index(), value));
      }
    });
  }

  private void convertQueues() {
    Set<String> batch = new HashSet<>();
    long bytes = 0;
    try (ReadView view = database.readView();
        IndexCursor cursor = view.entries(DocumentPinStore.PINS, PinIndexes.BY_PENDING).open()) {
      while (cursor.next()) {
        verifyRunning();
        ValueReader pin =
            cursor.value(0) instanceof String entry && PeerAliases.isAlias(entry)
                ? null
                : database.collection(DocumentPinStore.PINS).read(cursor.id());
        // A pin has an entry per peer, but is rewritten only once.
        if (pin != null && PinDocument.hasPeerNames(pin) && batch.add(cursor.id())) {
          bytes += pin.size();
        }
        if (batch.size() == PINS_PER_COMMIT || bytes >= MemoryPool.batchBytes()) {
          rewrite(batch);
          batch.clear();
          bytes = 0;
        }
      }
    }
    rewrite(batch);
  }

  private void rewrite(Set<String> ids) {
    Access access = database.access();
    ids.forEach(id -> access.writes(DocumentPinStore.PINS, id));
    database.transact(
        access,
        transaction -> {
          for (String id : ids) {
            ValueReader document = transaction.read(DocumentPinStore.PINS, id);
            if (document != null) {
              Pin pin = records.decode(Cid.parse(id), document, transaction::read);
              transaction.put(
                  DocumentPinStore.PINS,
                  id,
                  out -> PinDocument.write(pin, EventLog.in(document), aliases, out));
            }
          }
          return true;
        });
  }

  private void verifyRunning() {
    if (task.isStopped()) {
      throw new CancellationException();
    }
  }

  /// Stops the conversion, which resumes after a restart.
  @Override
  public synchronized void close() {
    task.stop();
    task.join();
  }
}
