package dev.pinfold.replication;

import dev.pinfold.documents.Database;
import dev.pinfold.replication.log.Group;
import dev.pinfold.replication.log.JournalMachine;
import dev.pinfold.replication.log.Position;
import java.io.IOException;
import java.util.Objects;

/// Saves the applied log position and truncates the Raft log. It truncates by size and also by age,
/// because an idle log never reaches the size limit.
///
/// Not thread-safe.
final class Retention {

  private final MemberDirectory home;
  private final Database database;
  private final JournalMachine machine;
  private final MemberOptions.Tuning tuning;

  // The applied index, bytes and time at which the newer half of the log began.
  private long index;
  private long bytes;
  private long time = System.nanoTime();

  /// Whether the last truncation was skipped for the receiver of a checkpoint.
  private boolean deferred;

  Retention(
      MemberDirectory home,
      Database database,
      JournalMachine machine,
      MemberOptions.Tuning tuning) {
    this.home = home;
    this.database = database;
    this.machine = machine;
    this.tuning = tuning;
    this.index = machine.position().index();
    this.bytes = -home.log().bytes() / 2;
  }

  /// Saves the position and truncates the log if either is due.
  ///
  /// @param needed whether a checkpoint is being sent, whose receiver will need the log after it
  void step(Group group, boolean needed) throws IOException {
    Position now = machine.position();
    Position saved = Objects.requireNonNull(home.membership()).position();
    boolean due =
        machine.bytes() - bytes > tuning.logBytes() / 2
            || System.nanoTime() - time > tuning.logAge().toNanos() / 2;
    if (due || !now.voters().equals(saved.voters()) || !now.charter().equals(saved.charter())) {
      save();
    }
    if (due) {
      if (!needed) {
        // A burst between two steps can make the newer half larger than the whole limit. It is kept
        // only for the receiver of a checkpoint, which has yet to read it.
        long newest = deferred ? index : home.log().startOfNewest(tuning.logBytes() / 2);
        group.purgeBefore(Math.clamp(newest, index, now.index()));
        index = now.index();
      }
      deferred = needed;
      // A follower has no archiver that enforces the limit of the journal.
      database.trimJournal();
      bytes = machine.bytes();
      time = System.nanoTime();
    }
  }

  /// Takes a Raft snapshot: syncs the database and saves the position.
  void save() throws IOException {
    Position now = machine.position();
    MemberDirectory.Membership before = Objects.requireNonNull(home.membership());
    if (now.index() > before.position().index()) {
      database.sync();
      home.save(before.at(now, false));
      machine.saved(now);
    }
  }
}
