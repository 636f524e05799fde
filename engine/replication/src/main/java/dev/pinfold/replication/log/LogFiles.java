package dev.pinfold.replication.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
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

/// The files of a log that Ratis does not have open.
///
/// ```
/// raft-meta                         term and vote
/// log_FIRST-LAST, log_inprogress_FIRST    "RaftLog1" (length:varint entry crc32c:4)… zeros
/// ```
///
/// Ratis takes the end that a crash leaves for damage, and a log that is gone for a new one. Here
/// they are told apart.
public final class LogFiles {

  /// The code of the problem that the log has lost what was synced.
  public static final String DAMAGED = "member_log_damaged";

  private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");
  private static final byte[] HEADER = "RaftLog1".getBytes(UTF_8);
  private static final int SECTOR = 512;

  /// @param last -1 if it is open
  private record Segment(Path file, long first, long last) {}

  private final Path directory;

  /// @param storage what Ratis is given
  public LogFiles(Path storage, String cluster) {
    this.directory = storage.resolve(cluster).resolve("current");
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

  /// What it takes on the disk. Also while it is open.
  public long bytes() {
    return segments().stream().mapToLong(segment -> segment.file().toFile().length()).sum();
  }

  /// Makes the log fit to go on from a position.
  ///
  /// @param foreign whether the position was not reached by this log, which may end before it then
  /// @throws ProblemException [#DAMAGED]
  public void prepare(Position position, boolean foreign) throws IOException {
    AtomicReference<TermIndex> last = new AtomicReference<>(TermIndex.INITIAL_VALUE);
    byte[] open = read(entry -> last.set(TermIndex.valueOf(entry)));
    List<Segment> segments = segments();
    if (!segments.isEmpty() && !Files.exists(directory.resolve("raft-meta"))) {
      throw damaged(directory, "lacks raft-meta");
    }
    if (TermIndex.valueOf(position.term(), position.index()).compareTo(last.get()) > 0) {
      if (!foreign) {
        throw damaged(directory, "ends before entry " + position.index());
      }
      for (Segment segment : segments.reversed()) {
        Files.delete(segment.file());
      }
    } else if (!segments.isEmpty() && segments.getFirst().first() > position.index() + 1) {
      throw damaged(directory, "begins behind entry " + position.index());
    } else if (open != null) {
      // Written anew: after a sync that failed, what can be read need not be on the device.
      Disk.replace(segments.getLast().file(), open);
    }
    // The voters are those of the position, and of the entries behind it.
    Files.deleteIfExists(directory.resolve("raft-meta.conf"));
  }

  /// Reads all entries, agreed or not.
  ///
  /// @return what is whole of the open segment; null if there is none
  /// @throws ProblemException [#DAMAGED], behind the entries before the damage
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
        throw damaged(segment.file(), "is not as it was written, at byte " + in.position());
      }
      open = segment.last() < 0 ? Arrays.copyOf(bytes, in.position()) : null;
    }
    return open;
  }

  /// Takes the next entry; null if none is there whole.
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

  /// Takes a length, of which three bytes are enough for any entry; 0 if there is none.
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

  /// Whether the rest is nothing, or an entry whose writing stopped at a sector, with none behind
  /// it.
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
    // A length that is damaged looks so, too.
    for (int at = in.position() + 1; at < written; at++) {
      if (next(in.duplicate().position(at)) != null) {
        return false;
      }
    }
    return !isWholeButForLength(in, written);
  }

  /// Whether the bytes up to `end` are an entry, given the length that they have.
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
        Problem.of(Problem.Kind.CORRUPT, DAMAGED, "the log in " + where + " " + how));
  }
}
