package dev.pinfold.documents.storage;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The active RocksDB manifest, which the file `CURRENT` names.
///
/// RocksDB treats most damage at the end of a manifest as a torn write: it discards the later edits
/// and deletes the files that they name. Pinfold therefore validates the manifest first.
///
/// @param file the manifest
/// @param content the parsed manifest
/// @param end the offset at which its last edit ends
/// @param isTorn whether a crash left a partial edit after that offset
record CurrentManifest(Path file, Manifest content, long end, boolean isTorn) {

  static final String CURRENT = "CURRENT";

  private static final String PREFIX = "MANIFEST-";
  private static final Pattern LINE = Pattern.compile(PREFIX + "\\d+\n");

  /// Files that only a database has.
  private static final Pattern OWN =
      Pattern.compile(PREFIX + "\\d+|\\d{6,}\\.sst|" + SyncMark.NAME);

  private static final Pattern LOG = Pattern.compile("\\d{6,}\\.log");
  private static final Pattern TABLE = Pattern.compile("\\d+\\.sst");

  /// Whether a directory has the files of a database, even if some are missing.
  static boolean isIn(Path directory) {
    if (Files.exists(directory.resolve(CURRENT))) {
      return true;
    }
    if (!Files.isDirectory(directory)) {
      return false;
    }
    boolean locked = Files.exists(directory.resolve(DirectoryLock.NAME));
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .anyMatch(name -> OWN.matcher(name).matches() || (locked && LOG.matcher(name).matches()));
    } catch (IOException _) {
      return false;
    }
  }

  /// Reads it.
  ///
  /// @return null if the directory has no database
  /// @throws ProblemException `storage_corrupt`
  static @Nullable CurrentManifest read(Path directory) throws IOException {
    if (!isIn(directory)) {
      return null;
    }
    Problem wrong = wrongName(directory);
    if (wrong != null) {
      throw new ProblemException(wrong);
    }
    return readFile(directory.resolve(Files.readString(directory.resolve(CURRENT)).strip()));
  }

  /// What is wrong with the file that names the manifest; null if nothing is.
  private static @Nullable Problem wrongName(Path directory) throws IOException {
    Path current = directory.resolve(CURRENT);
    if (!Files.exists(current)) {
      return corrupt(current, "is missing");
    }
    // Longer ones are damaged, and need not be read whole.
    byte[] line;
    try (var in = Files.newInputStream(current)) {
      line = in.readNBytes(PREFIX.length() + 32);
    }
    String name = new String(line, StandardCharsets.ISO_8859_1);
    if (!LINE.matcher(name).matches()) {
      return corrupt(current, "does not name a manifest");
    }
    Path file = directory.resolve(name.strip());
    return Files.exists(file) ? null : corrupt(file, "is missing, although CURRENT refers to it");
  }

  /// Names the manifest again, if that is damaged and there is only one.
  ///
  /// @return what was wrong; null if nothing was
  /// @throws ProblemException `storage_corrupt` if it is not clear which one is in force
  static @Nullable Problem nameAgain(Path directory) throws IOException {
    Problem wrong = isIn(directory) ? wrongName(directory) : null;
    if (wrong == null) {
      return null;
    }
    List<Path> manifests;
    try (Stream<Path> files = Files.list(directory)) {
      manifests = files.filter(file -> file.getFileName().toString().startsWith(PREFIX)).toList();
    }
    if (manifests.size() != 1) {
      throw new ProblemException(wrong);
    }
    Path made = directory.resolve(CURRENT + ".new");
    Files.writeString(made, manifests.getFirst().getFileName() + "\n");
    try (FileChannel channel = FileChannel.open(made, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    Files.move(made, directory.resolve(CURRENT), StandardCopyOption.ATOMIC_MOVE);
    return wrong;
  }

  private static CurrentManifest readFile(Path file) throws IOException {
    Manifest content = new Manifest();
    try (LogReader in = new LogReader(file)) {
      while (in.next()) {
        content.add(in.record(), in.length());
      }
      long end = in.end();
      if (in.isComplete()) {
        return new CurrentManifest(file, content, end, false);
      }
      long place = in.place();
      boolean torn = in.isUnwritten() || (in.isCutOff() && !in.hasFragmentBehind());
      if (in.nextReadable() || !torn) {
        throw damaged(file, "is corrupt at byte " + place);
      }
      return new CurrentManifest(file, content, end, true);
    } catch (IllegalArgumentException e) {
      throw damaged(file, "is not a valid manifest: " + e.getMessage());
    }
  }

  /// Files of tables in the directory that it does not name.
  List<Path> strangers(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(table -> TABLE.matcher(table.getFileName().toString()).matches())
          .filter(table -> !content.files().contains(LogSurvey.number(table)))
          .toList();
    }
  }

  /// The failure that a damaged file is.
  static ProblemException damaged(Path file, String how) {
    return new ProblemException(corrupt(file, how));
  }

  private static Problem corrupt(Path file, String how) {
    return Problem.of(
            Problem.Kind.CORRUPT,
            ErrorCodes.STORAGE_CORRUPT,
            "the database is damaged: its file " + file + " " + how)
        .with("file", file.toString());
  }
}
