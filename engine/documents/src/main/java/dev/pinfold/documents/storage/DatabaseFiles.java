package dev.pinfold.documents.storage;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TemporaryFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DbPath;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileReader;

/// Verifies that a database's files contain everything that was synced. RocksDB mistakes some
/// damage for a torn write and opens without the data that follows it.
final class DatabaseFiles {

  private final Path directory;

  DatabaseFiles(Path directory) {
    this.directory = directory;
  }

  /// Makes a closed database ready for RocksDB: refuses what is damaged, and cuts off what a crash
  /// left unfinished. The [DirectoryLock] is held.
  ///
  /// @throws ProblemException `storage_corrupt`, `log_damaged`
  void prepare() throws IOException {
    CurrentManifest manifest = CurrentManifest.read(directory);
    if (manifest == null) {
      return;
    }
    LogSurvey log = survey(manifest);
    Problem damage = problem(manifest, log);
    if (damage != null) {
      throw new ProblemException(damage);
    }
    if (manifest.isTorn()) {
      cut(manifest.file(), manifest.end());
    }
    for (LogSurvey.Part part : log.parts()) {
      cut(part.log(), part.end());
    }
  }

  private LogSurvey survey(CurrentManifest manifest) throws IOException {
    LogSurvey log = new LogSurvey(directory, manifest.content());
    // RocksDB would recreate the missing column families and skip their writes in the log.
    if (manifest.content().families() < Table.values().length && log.hasWrites()) {
      throw CurrentManifest.damaged(manifest.file(), "does not list all tables");
    }
    return log;
  }

  private @Nullable Problem problem(CurrentManifest manifest, LogSurvey log) throws IOException {
    LogDamage damage = log.damage();
    return damage == null ? null : damage.problem(directory, commitInTables(manifest));
  }

  private static void cut(Path file, long end) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(end);
      channel.force(true);
    }
  }

  /// Returns the last commit in the table files, or 0 if they are empty or damaged. RocksDB is
  /// given no log and only the intact part of the manifest, because some damage makes it hang.
  private long commitInTables(CurrentManifest manifest) throws IOException {
    Path noLog = TemporaryFiles.createDirectory("no-log");
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (RocksOptions options = new RocksOptions(StoreOptions.DEFAULT)) {
      Files.copy(
          directory.resolve(CurrentManifest.CURRENT), noLog.resolve(CurrentManifest.CURRENT));
      cut(
          Files.copy(manifest.file(), noLog.resolve(manifest.file().getFileName())),
          manifest.end());
      options.database().setDbPaths(List.of(new DbPath(directory, Long.MAX_VALUE)));
      try (RocksDB tables =
              RocksDB.openReadOnly(
                  options.database(), noLog.toString(), options.families(), handles);
          RocksIterator changes = tables.newIterator(handles.get(Table.CHANGES.ordinal()))) {
        changes.seekToLast();
        return changes.isValid() ? new Bytes(changes.key(), Long.BYTES).bigEndian(Long.BYTES) : 0;
      } finally {
        handles.forEach(ColumnFamilyHandle::close);
      }
    } catch (RocksDBException _) {
      return 0;
    } finally {
      Disk.deleteTree(noLog);
    }
  }

  /// Discards the log after the point of damage, so that the database opens with all earlier
  /// commits. Damaged files are renamed and kept. The caller must hold the [DirectoryLock].
  ///
  /// @throws ProblemException `storage_corrupt` if other files are damaged; nothing is changed then
  Recovery recover() throws IOException {
    Problem name = CurrentManifest.nameAgain(directory);
    CurrentManifest manifest = CurrentManifest.read(directory);
    if (manifest == null) {
      return new Recovery(null, List.of());
    }
    LogSurvey log = survey(manifest);
    Problem damage = problem(manifest, log);
    if (damage == null) {
      return new Recovery(name, List.of());
    }
    List<Path> kept = new ArrayList<>();
    // RocksDB deletes tables that the manifest does not name. If it was the manifest that was cut,
    // they are what is left of the lost commits.
    for (Path table : manifest.strangers(directory)) {
      kept.add(Files.move(table, free(table)));
    }
    for (LogSurvey.Part part : log.parts()) {
      Path copy = Files.copy(part.log(), free(part.log()));
      cut(copy, Files.size(copy));
      kept.add(copy);
      cut(part.log(), part.end());
    }
    // Delete this last. While it exists the damage is reported again, so an interrupted recovery is
    // repeated.
    Files.deleteIfExists(directory.resolve(SyncMark.NAME));
    return new Recovery(damage, kept);
  }

  private static Path free(Path file) {
    String name = file.getFileName() + ".damaged";
    Path free = file.resolveSibling(name);
    for (int i = 2; Files.exists(free); i++) {
      free = file.resolveSibling(name + "-" + i);
    }
    return free;
  }

  /// Reads all files of an open database from the disk, while others write.
  ///
  /// @param found receives what is damaged
  /// @param afterTable runs after each table file
  void check(RocksDB db, Consumer<String> found, Runnable afterTable)
      throws IOException, RocksDBException {
    db.disableFileDeletions();
    try (Options options = new Options()) {
      for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
        try (SstFileReader reader = new SstFileReader(options)) {
          reader.open(table.path() + table.fileName());
          reader.verifyChecksum();
        } catch (RocksDBException e) {
          found.accept(
              "the table file " + table.fileName().substring(1) + " is damaged: " + e.getMessage());
        }
        afterTable.run();
      }
      CurrentManifest manifest = CurrentManifest.read(directory);
      LogDamage damage = manifest == null ? null : lasting(manifest);
      if (damage != null) {
        found.accept(damage.problem(directory, 0).message());
      }
    } catch (ProblemException e) {
      found.accept(e.problem().message());
    } finally {
      db.enableFileDeletions();
    }
  }

  /// Damage of the log while others write. A record that is being written looks like damage, too,
  /// but not twice.
  private @Nullable LogDamage lasting(CurrentManifest manifest) throws IOException {
    LogDamage first = survey(manifest).damage();
    if (first == null) {
      return null;
    }
    LogDamage second = survey(manifest).damage();
    return second != null && first.isAt(second) ? second : null;
  }
}
