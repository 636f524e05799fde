package dev.pinfold.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.Replica;
import dev.pinfold.replication.link.Wire;
import dev.pinfold.replication.log.Charter;
import dev.pinfold.replication.log.LogFiles;
import dev.pinfold.replication.log.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The directory with a member's files other than its database. Only one process can use it at a
/// time.
///
/// ```
/// membership   JSON, followed by its CRC-32C in eight hexadecimal digits
/// raft/        the Raft log
/// incoming/    a checkpoint that is being received
/// scratch/     temporary files, deleted at startup
/// differs      marks a database that differs from the majority's
/// set-aside/   the last database that was replaced for that reason
/// fenced       why the member must not serve; see [SplitBrainGuard]
/// recovering   a [Recovery] in progress, as JSON
/// recovered    the same file, once the recovery has finished
/// ```
final class MemberDirectory implements AutoCloseable {

  private static final int VERSION = 1;
  private static final String MEMBERSHIP = "membership";
  private static final String RECOVERING = "recovering";
  private static final String RECOVERED = "recovered";
  private static final int SUM_DIGITS = 8;

  /// A member's cluster, its voter id, and the position from which it applies the log.
  ///
  /// @param foreign whether the position came from a checkpoint rather than from the member's own
  ///     log
  record Membership(int version, String cluster, String voter, Position position, boolean foreign) {

    /// Returns the membership of a voter that has never voted, even if earlier members had its
    /// name.
    static Membership fresh(String cluster, String voter, Position position) {
      return new Membership(VERSION, cluster, voter, position, true);
    }

    Membership at(Position other, boolean isForeign) {
      return new Membership(VERSION, cluster, voter, other, isForeign);
    }
  }

  /// What a quorum-loss recovery found before it deleted the membership and the log.
  record Recovery(String name, SortedMap<String, String> others, String damage) {}

  private final Path directory;
  private final Path database;
  private final FileChannel lock;
  private final Set<String> formerMembers;
  private volatile @Nullable Membership membership;
  private @Nullable Recovery recovery;

  /// @throws ProblemException `directory_in_use`, `format_newer`
  MemberDirectory(Path directory, Path database) throws IOException {
    this.directory = directory;
    this.database = database;
    Path parent = Objects.requireNonNull(directory.toAbsolutePath().getParent());
    Files.createDirectories(Objects.requireNonNullElse(parent.getParent(), parent));
    Disk.makeDirectory(parent);
    Disk.makeDirectory(directory);
    lock =
        FileChannel.open(
            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (!Disk.tryLock(lock)) {
        throw ReplicationErrors.conflict(
            ErrorCodes.DIRECTORY_IN_USE,
            "another member is running in " + directory + ": stop it first");
      }
      membership = read();
      recovery = readRecovery(RECOVERING);
      if (recovery != null && holds() != Report.Holds.REPLICA) {
        endRecovery();
      }
      Recovery last = readRecovery(RECOVERED);
      formerMembers = last == null ? Set.of() : Set.copyOf(last.others().values());
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private @Nullable Membership read() throws IOException {
    Path file = directory.resolve(MEMBERSHIP);
    if (!Files.exists(file)) {
      return null;
    }
    byte[] content = Files.readAllBytes(file);
    byte[] json = Arrays.copyOf(content, Math.max(0, content.length - SUM_DIGITS));
    if (!Arrays.equals(content, sealed(json))) {
      System.getLogger(MemberDirectory.class.getName())
          .log(
              System.Logger.Level.ERROR, file + " is damaged: this member must rejoin the cluster");
      return null;
    }
    Membership found = Wire.decode(json, Membership.class);
    if (found.version() > VERSION) {
      throw ReplicationErrors.conflict(
          ErrorCodes.FORMAT_NEWER,
          file
              + " has format "
              + found.version()
              + ", which this version cannot read: upgrade Pinfold");
    }
    return found;
  }

  private @Nullable Recovery readRecovery(String name) throws IOException {
    Path file = directory.resolve(name);
    return Files.exists(file) ? Wire.decode(Files.readAllBytes(file), Recovery.class) : null;
  }

  /// Returns the recovery that has begun but not finished, or null.
  @Nullable Recovery recovery() {
    return recovery;
  }

  void beginRecovery(Recovery begun) throws IOException {
    Disk.replace(directory.resolve(RECOVERING), Wire.encode(begun));
    recovery = begun;
  }

  void endRecovery() throws IOException {
    Files.move(
        directory.resolve(RECOVERING),
        directory.resolve(RECOVERED),
        StandardCopyOption.ATOMIC_MOVE);
    Disk.sync(directory);
    recovery = null;
  }

  /// Returns the addresses of the other members before the last recovery.
  Set<String> formerMembers() {
    return formerMembers;
  }

  Path fenceFile() {
    return directory.resolve("fenced");
  }

  /// Returns why the member is fenced, or null if it is not.
  @Nullable String fence() throws IOException {
    return Files.exists(fenceFile()) ? Files.readString(fenceFile()) : null;
  }

  void fence(String reason) throws IOException {
    Disk.replace(fenceFile(), reason.getBytes(UTF_8));
  }

  private static byte[] sealed(byte[] json) {
    CRC32C sum = new CRC32C();
    sum.update(json);
    return ByteBuffer.allocate(json.length + SUM_DIGITS)
        .put(json)
        .put(HexFormat.of().toHexDigits((int) sum.getValue()).getBytes(UTF_8))
        .array();
  }

  /// Generates a new voter id for a member name.
  static String voterFor(String name) {
    return name + "." + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
  }

  @Nullable Membership membership() {
    return membership;
  }

  /// Returns the cluster id, or an empty string if the member has no cluster.
  String cluster() {
    Membership now = membership;
    return now == null ? "" : now.cluster();
  }

  void save(Membership next) throws IOException {
    Disk.replace(directory.resolve(MEMBERSHIP), sealed(Wire.encode(next)));
    membership = next;
  }

  /// Bootstraps a cluster in which this member is initially the only voter.
  ///
  /// @param entry the database's last journal entry, which must already be synced
  void found(String name, SortedMap<String, String> members, long entry, int format)
      throws IOException {
    forget();
    String voter = voterFor(name);
    Position first =
        new Position(
            0,
            -1,
            entry,
            new TreeMap<>(Map.of(voter, Objects.requireNonNull(members.get(name)))),
            new Charter(members, format, System.currentTimeMillis()));
    save(Membership.fresh(UUID.randomUUID().toString(), voter, first));
  }

  /// Deletes the member's voter id, Raft log and fence.
  void forget() throws IOException {
    Files.deleteIfExists(directory.resolve(MEMBERSHIP));
    Files.deleteIfExists(fenceFile());
    Disk.sync(directory);
    membership = null;
    Disk.deleteTree(raft());
  }

  Report.Holds holds() {
    if (!Database.isIn(database)) {
      return Report.Holds.NOTHING;
    }
    return Replica.isIn(database) ? Report.Holds.REPLICA : Report.Holds.DATABASE;
  }

  /// Replaces the database with the received checkpoint. A crash in between leaves no database.
  void takeIncoming() throws IOException {
    if (Files.exists(database)) {
      Path old = differs() ? directory.resolve("set-aside") : scratch().resolve("replaced");
      Disk.deleteTree(old);
      Files.move(database, old, StandardCopyOption.ATOMIC_MOVE);
    }
    Files.move(incoming(), database, StandardCopyOption.ATOMIC_MOVE);
    Disk.sync(database.resolve(".."));
    differs(false);
    clearScratch();
  }

  boolean differs() {
    return Files.exists(directory.resolve("differs"));
  }

  void differs(boolean differs) throws IOException {
    if (differs) {
      Disk.replace(directory.resolve("differs"), new byte[0]);
    } else {
      Files.deleteIfExists(directory.resolve("differs"));
    }
  }

  void clearScratch() throws IOException {
    Disk.deleteTree(scratch());
    Files.createDirectory(scratch());
  }

  LogFiles log() {
    return new LogFiles(raft(), cluster());
  }

  Path raft() {
    return directory.resolve("raft");
  }

  Path incoming() {
    return directory.resolve("incoming");
  }

  Path scratch() {
    return directory.resolve("scratch");
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
