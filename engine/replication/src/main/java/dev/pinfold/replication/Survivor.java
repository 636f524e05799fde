package dev.pinfold.replication;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.Replica;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.replication.log.JournalMachine;
import dev.pinfold.replication.log.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A member that is stopped, and is to go on without the others.
///
/// For one thread.
public final class Survivor implements AutoCloseable {

  private final Path database;
  private final DatabaseOptions options;
  private final Home home;

  /// What it has.
  ///
  /// @param name its own; empty if it has lost that
  /// @param others the members that it knew, by name
  /// @param commit its last, with all that is in its log
  /// @param time of that
  /// @param damage why its log may have had more; empty if it is whole
  public record Findings(
      String name, SortedMap<String, String> others, long commit, Instant time, String damage) {}

  /// Takes the directories of [MemberOptions].
  ///
  /// @throws ProblemException `no_member`, `directory_in_use`
  public Survivor(Path directory, Path database, DatabaseOptions options) {
    if (!Replica.isIn(database)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              "no_member",
              database + " is not the database of a member of a cluster"));
    }
    this.database = database;
    this.options = options;
    try {
      this.home = new Home(directory, database);
    } catch (IOException e) {
      throw Troubles.of(e);
    }
  }

  /// Tells what it would go on with, and changes nothing.
  public Findings examine() {
    Path trial = home.scratch().resolve("trial");
    try {
      home.clearScratch();
      try (Replica replica = new Replica(database, options, 0)) {
        replica.reader().checkpoint(trial);
      }
      Findings findings = applyLog(trial);
      home.clearScratch();
      return findings;
    } catch (IOException e) {
      throw Troubles.of(e);
    }
  }

  /// Applies all of the log: what was acknowledged need not be known here as agreed.
  private Findings applyLog(Path copy) throws IOException {
    Home.Membership self = home.membership();
    try (Replica replica = new Replica(copy, options, 0)) {
      String name = self == null ? "" : Report.nameOf(self.voter());
      SortedMap<String, String> others = new TreeMap<>();
      String damage = "its log is gone";
      if (self != null) {
        JournalMachine machine =
            new JournalMachine(
                replica, self.position(), Engine.FORMAT, new JournalMachine.Observer() {});
        damage = applyLog(machine);
        others.putAll(machine.charter().with(name, null).members());
      }
      return new Findings(
          name, others, replica.last().last(), Instant.ofEpochMilli(replica.last().time()), damage);
    }
  }

  private String applyLog(JournalMachine machine) throws IOException {
    long applied = machine.position().index();
    try {
      home.log()
          .read(
              entry -> {
                if (entry.getIndex() > applied && entry.hasStateMachineLogEntry()) {
                  machine.apply(entry);
                }
              });
      return home.differs() ? "its database differed from that of the majority" : "";
    } catch (ProblemException e) {
      if (!Set.of(LogFiles.DAMAGED, "journal_out_of_order").contains(e.problem().code())) {
        throw e;
      }
      return e.problem().message();
    }
  }

  /// Makes its database one of its own, which may found a cluster. A branch begins in it, as others
  /// may have known later commits. After a crash on the way it is done again.
  ///
  /// @param prepare changes that database before anybody can use it
  public void secede(Consumer<Database> prepare) {
    try {
      applyLog(database);
      home.forget();
      home.differs(false);
      Database.beginBranch(database);
      Replica.release(database, options, prepare);
    } catch (IOException e) {
      throw Troubles.of(e);
    }
  }

  @Override
  public void close() {
    try {
      home.close();
    } catch (IOException e) {
      throw Troubles.of(e);
    }
  }
}
