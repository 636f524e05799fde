package dev.pinfold.documents.storage;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The working directory of a bulk load. It has the target directory's name with the suffix
/// `.loading`.
///
/// ```
/// database/   the new database, moved to the target at the end
/// runs/       sorted runs of the input
/// scratch/    derived files, recreated on each attempt
/// mark        the last durable input position
/// ```
///
/// Used by one thread; other threads may read the paths and the mark.
public final class LoadDirectory implements AutoCloseable {

  private static final String MARK = "mark";
  private static final String SOURCE = "source";

  private final Path target;
  private final Path work;
  private final String source;
  private final DirectoryLock lock;
  private volatile Map<String, String> marked = Map.of();

  /// Takes the directory. What an earlier try has left counts as far as it was marked.
  ///
  /// @param source names what is loaded
  /// @throws ProblemException `target_not_empty`, `other_load`, `directory_in_use`
  public LoadDirectory(Path target, String source) {
    this.target = target.toAbsolutePath().normalize();
    this.work = of(target);
    this.source = source;
    try {
      verifyFree();
      Disk.makeDirectories(work.resolve("..").normalize());
      Disk.makeDirectory(work);
      this.lock = DirectoryLock.of(work);
    } catch (IOException e) {
      throw StorageFailure.unwritable(work, e);
    }
    boolean prepared = false;
    try {
      prepare();
      prepared = true;
    } catch (IOException e) {
      throw StorageFailure.of(e, "prepare " + work);
    } finally {
      if (!prepared) {
        close();
      }
    }
  }

  /// Where a database is made that is to be at `target`.
  public static Path of(Path target) {
    return Path.of(target.toAbsolutePath().normalize() + ".loading");
  }

  private void verifyFree() throws IOException {
    if (Files.isSymbolicLink(target) || (Files.exists(target) && !isPlainAndEmpty(target))) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.TARGET_NOT_EMPTY,
                  "cannot load into " + target + ": the directory must be absent or empty")
              .with("directory", target.toString()));
    }
  }

  /// Whether another directory can take its name.
  private static boolean isPlainAndEmpty(Path directory) throws IOException {
    if (!Files.isDirectory(directory)
        || !Files.getFileStore(directory).equals(Files.getFileStore(directory.resolve("..")))) {
      return false;
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isEmpty();
    }
  }

  private void prepare() throws IOException {
    Path mark = work.resolve(MARK);
    if (Files.exists(mark) && Files.exists(database())) {
      Properties read = new Properties();
      try (InputStream in = Files.newInputStream(mark)) {
        read.load(in);
      }
      marked =
          read.stringPropertyNames().stream()
              .collect(Collectors.toUnmodifiableMap(name -> name, read::getProperty));
      if (!source.equals(marked.get(SOURCE))) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.OTHER_LOAD,
                    "an interrupted load of different input exists; resume it, or delete " + work)
                .with("unfinished", read.getProperty(SOURCE, "")));
      }
    } else {
      Files.deleteIfExists(mark);
      Disk.deleteTree(database());
      Disk.deleteTree(runs());
    }
    Disk.deleteTree(scratch());
    Disk.makeDirectory(runs());
    Disk.makeDirectory(scratch());
  }

  /// The directory of the database, until it is whole.
  public Path database() {
    return work.resolve("database");
  }

  /// For files that a [#mark] speaks of.
  public Path runs() {
    return work.resolve("runs");
  }

  /// For files that a later try makes again.
  public Path scratch() {
    return work.resolve("scratch");
  }

  /// Returns the last mark, possibly from an earlier attempt; empty if none was set.
  public Map<String, String> marked() {
    return marked;
  }

  /// Notes durably how far the load is.
  public void mark(Map<String, String> reached) {
    Properties all = new Properties();
    all.putAll(reached);
    all.setProperty(SOURCE, source);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      all.store(bytes, null);
      Disk.sync(runs());
      Disk.replace(work.resolve(MARK), bytes.toByteArray());
      marked = Map.copyOf(reached);
    } catch (IOException e) {
      throw StorageFailure.of(e, "write to " + work);
    }
  }

  /// Puts the closed database in its place, durably, and deletes all else.
  ///
  /// @throws ProblemException `target_not_empty` if another one has come there meanwhile
  public void finish() {
    try {
      verifyFree();
      Files.move(database(), target, StandardCopyOption.ATOMIC_MOVE);
      Disk.sync(target.resolve(".."));
      Disk.deleteTree(work);
    } catch (IOException e) {
      throw StorageFailure.of(e, "move " + database() + " to " + target);
    }
  }

  /// Deletes the directory, unless a later attempt can resume from it.
  @Override
  public void close() {
    try (DirectoryLock _ = lock) {
      if (!Files.exists(work.resolve(MARK))) {
        Disk.deleteTree(work);
      }
    } catch (IOException e) {
      throw StorageFailure.of(e, "close " + work);
    }
  }
}
