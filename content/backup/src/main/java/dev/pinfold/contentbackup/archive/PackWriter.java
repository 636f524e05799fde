package dev.pinfold.contentbackup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.car.CarFormat;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Verifies exports and writes them to the archive. Small pins share a pack, and a pin that exceeds
/// one segment gets its own.
///
/// Not thread-safe. After an exception, only [#close] may be called.
public final class PackWriter implements AutoCloseable {

  private static final String CLIENT = "content backup";
  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);
  private static final int PINS_MAX = 1_000;

  /// Limits a manifest to about 1 MiB, and a pin to 1 TiB at the default segment size.
  private static final int SEGMENTS_MAX = 1 << 17;

  /// The outcome of an export.
  public enum Verdict {
    /// The DAG is complete, and is durable after [PackWriter#commit].
    STORED,
    /// The export is corrupt or incomplete. Another one may succeed.
    INVALID,
    /// The content has an unsupported hash function, codec or size. No export can succeed.
    UNVERIFIABLE
  }

  /// The verdict on one export, with its details.
  ///
  /// @param reason empty for a stored pin
  /// @param bytes the stored size, or 0
  public record Result(Verdict verdict, String reason, long bytes) {}

  private final PackStore store;
  private final PackPublisher publisher;
  private final ArchiveOptions options;
  private long reserved;

  /// The complete pins whose sections are in the buffer before `start`, by CID of version 1.
  private final Map<Cid, Manifest.Entry> packed = new LinkedHashMap<>();

  private byte[] buffer = new byte[0];

  /// The range of the current pin in the buffer.
  private int start;
  private int end;

  /// The id of the current pin's own pack, and the checksums of the segments written to it.
  private String ownPack = "";
  private final List<Integer> segments = new ArrayList<>();

  /// The upload of the previous segment, which overlaps the reading of the next one.
  private CompletableFuture<?> upload = CompletableFuture.allOf();

  PackWriter(PackStore store, PackPublisher publisher, ArchiveOptions options) {
    this.store = store;
    this.publisher = publisher;
    this.options = options;
    // The buffer, the file in flight, its encrypted form, and one block with its links.
    this.reserved = Math.min(4L * options.segmentBytes(), options.memory().capacity() / 2);
    if (!options.memory().tryReserve(CLIENT, reserved, MEMORY_TIMEOUT)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.BUSY,
              ErrorCodes.BACKUP_NOT_READY,
              "the server has no memory for another export: retry later"));
    }
  }

  /// Reads the CAR file of one pin, until its DAG is complete or is rejected. The rest of the
  /// stream stays unread. A rejection does not affect other pins.
  ///
  /// @throws ProblemException `backup_unreachable`
  public Result add(Cid cid, PinMode mode, ContentOwners owners, InputStream car) {
    if (packed.size() == PINS_MAX || packed.containsKey(CidVersions.v1(cid))) {
      commit();
    }
    ownPack = publisher.newId();
    long bytes = 0;
    try (BlockTable table = new BlockTable(options.scratch(), ownPack.getBytes(UTF_8))) {
      DagVerifier dag = new DagVerifier(cid, mode, car, table);
      for (DagVerifier.Block block = dag.next(); block != null; block = dag.next()) {
        bytes += append(cid, block);
      }
      finish(cid, mode, owners.listed(), bytes);
      return new Result(Verdict.STORED, "", bytes);
    } catch (RejectedExport e) {
      discard();
      return e.result();
    }
  }

  private int append(Cid root, DagVerifier.Block block) throws RejectedExport {
    byte[] head = CarFormat.sectionStart(block.cid(), block.data().length);
    int length = head.length + block.data().length;
    if (end + length > options.segmentBytes()) {
      commit();
    }
    if (end + length > options.segmentBytes() && end > 0) {
      writeSegment(root);
    }
    if (end + length > buffer.length) {
      buffer =
          Arrays.copyOf(
              buffer, Math.max(end + length, Math.min(4 * buffer.length, options.segmentBytes())));
    }
    ByteBuffer.wrap(buffer, end, length).put(head).put(block.data());
    end += length;
    return length;
  }

  private void writeSegment(Cid root) throws RejectedExport {
    int number = segments.size();
    if (number == SEGMENTS_MAX) {
      throw RejectedExport.unverifiable("the DAG needs more than " + SEGMENTS_MAX + " objects");
    }
    Tasks.await(upload);
    String pack = ownPack;
    byte[] file = CarFormat.file(CarFormat.header(List.of(root)), buffer, 0, end);
    segments.add(Manifest.checksum(buffer, 0, end));
    end = 0;
    upload =
        CompletableFuture.runAsync(() -> store.putObject(pack, number, file), options.executor());
  }

  private void finish(Cid cid, PinMode mode, ContentOwners owners, long bytes)
      throws RejectedExport {
    if (segments.isEmpty()) {
      packed.put(
          CidVersions.v1(cid),
          new Manifest.Entry(
              cid, mode, bytes, List.of(Manifest.checksum(buffer, start, end)), owners));
      start = end;
      return;
    }
    writeSegment(cid);
    Tasks.await(upload);
    Manifest.Entry entry = new Manifest.Entry(cid, mode, bytes, List.copyOf(segments), owners);
    // A failed write of the manifest may still take effect, so the objects must stay from now on.
    segments.clear();
    publisher.publishSplit(ownPack, entry);
  }

  /// Makes all stored pins durable, and visible to [ContentArchive#lookup].
  ///
  /// @throws ProblemException `backup_unreachable`
  public void commit() {
    if (!packed.isEmpty()) {
      publisher.publishShared(List.copyOf(packed.values()), buffer);
      packed.clear();
      System.arraycopy(buffer, start, buffer, 0, end - start);
      end -= start;
      start = 0;
    }
  }

  private void discard() {
    end = start;
    int written = segments.size();
    segments.clear();
    if (written > 0) {
      // The upload must end before its object is deleted, but its outcome no longer matters.
      Tasks.await(upload.handle((_, _) -> true));
      upload = CompletableFuture.allOf();
      store.delete(ownPack, written);
    }
  }

  /// Discards uncommitted pins, and releases the memory.
  @Override
  public void close() {
    try {
      discard();
    } finally {
      options.memory().release(CLIENT, reserved);
      reserved = 0;
    }
  }
}
