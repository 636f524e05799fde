package dev.pinfold.replication.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/// Reads and repairs the files of a Raft log while Ratis does not have them open.
///
/// ```
/// raft-meta, raft-meta.spare        term and vote; see VoteFile
/// log_FIRST-LAST, log_inprogress_FIRST    "RaftLog1" (length:varint entry crc32c:4)… zeros
/// ```
///
/// Ratis treats a torn write at the end of the log as corruption, and a missing log as a new one.
/// This class distinguishes these cases.
public final class LogFiles {

  private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");
  private static final byte[] HEADER = "RaftLog1".getBytes(UTF_8);
  private static final int SECTOR = 512;

  /// @param last the last index, or -1 for the open segment
  private record Segment(Path file, long first, long last) {}

  private final Path directory;

  /// @param storage the Ratis storage directory
  public LogFiles(Path storage, String cluster) {
    this.directory = storage.resolve(cluster).resolve("current");
  }

  VoteFile votes() {
    return new VoteFile(directory);
  }

  private List<Segment> segments() {
    List<Segment> segments = new ArrayList<>();
    for (String name : Objects.requireNonNullElse(directory.toFile().list(), new String[0])) {
      Matcher parts = SEGMENT.matcher(name);
      if (parts.matches()) {
        long last = parts.group(2) == null ? -1 : Long.parseLong(parts.group(2));
        segments.add(new Segment(directory.resolve(name), Long.parseLong(parts.group(1)), last));
      }
    }
    segments.sort(Comparator.comparingLong(Segment::first));
    return segments;
  }

  /// Returns the size of the log in bytes. May be called while the log is open.
  public long bytes() {
    return segments().stream().mapToLong(segment -> segment.file().toFile().length()).sum();
  }

  /// Returns the first index of the fewest newest segments that contain `bytes` bytes, or 0 if the
  /// log is smaller. May be called while the log is open.
  public long startOfNewest(long bytes) {
    long sum = 0;
    for (Segment segment : segments().reversed()) {
      sum += segment.file().toFile().length();
      if (sum >= bytes) {
        return segment.first();
      }
    }
    return 0;
  }

  /// Validates and repairs the log so that Ratis can resume from a position.
  ///
  /// @param foreign whether the position came from a checkpoint, in which case the log may end
  ///     before it
  /// @throws ProblemException `member_log_damaged`
  public void prepare(Position position, boolean foreign) throws IOException {
    AtomicReference<TermIndex> last = new AtomicReference<>(TermIndex.INITIAL_VALUE);
    byte[] open = read(entry -> last.set(TermIndex.valueOf(entry)));
    List<Segment> segments = segments();
    if (votes().isEmpty() || (!segments.isEmpty() && !votes().exists())) {
      throw damaged(directory, "has lost the term and vote in raft-meta");
    }
    if (TermIndex.valueOf(position.term(), position.index()).compareTo(last.get()) > 0) {
      if (!foreign) {
        throw damaged(directory, "ends before entry " + position.index());
      }
      for (Segment segment : segments.reversed()) {
        Files.delete(segment.file());
      }
    } else if (!segments.isEmpty() && segments.getFirst().first() > position.index() + 1) {
      throw damaged(directory, "starts after entry " + position.index());
    } else if (open != null) {
      // Rewrite the segment: after a failed fsync, readable data may not be on disk.
      Disk.replace(segments.getLast().file(), open);
    }
    // The voters must come from the position and from the entries after it.
    Files.deleteIfExists(directory.resolve("raft-meta.conf"));
  }

  /// Reads all entries, including uncommitted ones.
  ///
  /// @return the intact part of the open segment, or null if there is no open segment
  /// @throws ProblemException `member_log_damaged`, after delivering the entries before the damage
  public byte @Nullable [] read(Consumer<LogEntryProto> each) throws IOException {
    byte[] open = null;
    long next = -1;
    for (Segment segment : segments()) {
      if (next >= 0 && segment.first() != next) {
        throw damaged(directory, "lacks entry " + next);
      }
      next = segment.first();
      byte[] bytes = Files.readAllBytes(segment.file());
      ByteBuffer in = ByteBuffer.wrap(bytes);
      if (bytes.length >= HEADER.length
          && Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length)) {
        in.position(HEADER.length);
        for (LogEntryProto entry = next(in); entry != null; entry = next(in)) {
          each.accept(entry);
          next++;
        }
      }
      if (segment.last() < 0 ? !isTorn(in) : next != segment.last() + 1) {
        throw damaged(segment.file(), "is corrupt at byte " + in.position());
      }
      open = segment.last() < 0 ? Arrays.copyOf(bytes, in.position()) : null;
    }
    return open;
  }

  /// Reads the next entry, or returns null if no complete entry follows.
  private static @Nullable LogEntryProto next(ByteBuffer in) throws IOException {
    ByteBuffer record = in.duplicate();
    int length = length(record);
    if (length == 0 || length > record.remaining() - Integer.BYTES) {
      return null;
    }
    int end = record.position() + length;
    CRC32C sum = new CRC32C();
    sum.update(in.duplicate().limit(end));
    if ((int) sum.getValue() != in.getInt(end)) {
      return null;
    }
    in.position(end + Integer.BYTES);
    return LogEntryProto.parseFrom(record.limit(end));
  }

  /// Reads a varint length of up to three bytes, which is enough for any entry. Returns 0 if the
  /// bytes are not a valid length.
  private static int length(ByteBuffer in) {
    int length = 0;
    for (int shift = 0; shift < 21 && in.hasRemaining(); shift += 7) {
      byte digit = in.get();
      length |= (digit & 0x7F) << shift;
      if (digit >= 0) {
        return length;
      }
    }
    return 0;
  }

  /// Returns whether the rest of the segment is empty, or is one final entry whose write stopped at
  /// a sector boundary.
  private static boolean isTorn(ByteBuffer in) throws IOException {
    int written = in.limit();
    while (written > in.position() && in.get(written - 1) == 0) {
      written--;
    }
    if (written == in.position()) {
      return true;
    }
    ByteBuffer record = in.duplicate();
    int end = length(record) + record.position() + Integer.BYTES;
    if (Math.ceilDiv(written, SECTOR) * SECTOR >= end) {
      return false;
    }
    // A corrupt length looks the same, so check that no valid entry follows.
    for (int at = in.position() + 1; at < written; at++) {
      if (next(in.duplicate().position(at)) != null) {
        return false;
      }
    }
    return !isWholeButForLength(in, written);
  }

  /// Returns whether the bytes up to `end` would be a valid entry if their length field were
  /// correct.
  private static boolean isWholeButForLength(ByteBuffer in, int end) throws IOException {
    byte[] mended = new byte[end - in.position()];
    in.get(in.position(), mended);
    for (int digits = 1; digits <= 3 && digits + Integer.BYTES < mended.length; digits++) {
      CodedOutputStream.newInstance(mended)
          .writeUInt32NoTag(mended.length - digits - Integer.BYTES);
      if (next(ByteBuffer.wrap(mended)) != null) {
        return true;
      }
    }
    return false;
  }

  private static ProblemException damaged(Path where, String how) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CORRUPT,
            ErrorCodes.MEMBER_LOG_DAMAGED,
            "the Raft log in " + where + " " + how));
  }
}
