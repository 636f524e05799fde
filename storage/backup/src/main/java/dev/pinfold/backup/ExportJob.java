package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One server's share in writing an [Export] in parts. Each part has its own lease, and a finished
/// part survives its server. The parts are read at different times, so the export ends with the
/// archived changes of that whole period, which makes it the exact state at [Export#ended].
///
/// Not thread-safe.
public final class ExportJob {
  private static final String PLAN = "about/export-plan";
  private static final String PARTS = "export-parts";
  private static final String FILE = "part";

  /// A part can contain a change from a server whose clock is this far ahead.
  private static final Duration SKEW = Duration.ofSeconds(2);

  /// An unfinished export.
  ///
  /// @param change a number up to which all changes were archived before any part was read
  public record Plan(Instant began, long change, long pins, int parts) {
    private String name(int part) {
      return Names.of(PARTS, began.toEpochMilli(), change, part);
    }
  }

  /// The lines of an export.
  public interface Content {
    byte[] header(Plan plan, Instant ended);

    /// Writes a part, and returns a change number that the export has to reach to be exact.
    long part(Plan plan, int part, Consumer<byte[]> sink);

    /// Returns the last line, which follows the given number of lines.
    byte[] trailer(long lines);
  }

  private record Finished(Instant ended, long lines, List<Chunk> chunks) {
    static @Nullable Finished read(Archive archive, String name) {
      byte[] content = archive.intact(name);
      if (content == null) {
        return null;
      }
      List<String> text = new String(content, UTF_8).lines().toList();
      return new Finished(
          Instant.parse(text.get(0)),
          Long.parseLong(text.get(1)),
          text.stream().skip(2).map(Chunk::parse).toList());
    }

    byte[] bytes() {
      return chunks.stream()
          .map(Chunk::line)
          .collect(Collectors.joining("", ended + "\n" + lines + "\n", ""))
          .getBytes(UTF_8);
    }
  }

  private final Archive archive;
  private final String holder;
  private final Duration lease;
  private final InstantSource clock;
  private final Content content;

  /// They are kept because a lease also expires by being observed without a renewal.
  private final Map<Integer, ExportWriter> leases = new HashMap<>();

  /// Creates the job of the server named `holder`, a name that no other running server has.
  public ExportJob(
      Archive archive, String holder, Duration lease, InstantSource clock, Content content) {
    this.archive = archive;
    this.holder = holder;
    this.lease = lease;
    this.clock = clock;
    this.content = content;
  }

  /// Returns the unfinished export, or null.
  public static @Nullable Plan plan(Archive archive) {
    long[] n = Names.read(archive, PLAN, 4);
    return n == null ? null : new Plan(Instant.ofEpochMilli(n[0]), n[1], n[2], (int) n[3]);
  }

  /// Returns the chunks that pruning must keep for the unfinished export.
  static List<Chunk> unfinishedChunks(Archive archive) {
    List<Chunk> chunks = new ArrayList<>();
    for (String name : archive.list(PARTS).keySet()) {
      Finished part = Finished.read(archive, name);
      if (part != null) {
        chunks.addAll(part.chunks());
      }
    }
    return chunks;
  }

  /// Returns whether an export was written in parts. Only such an export has an exact end.
  static boolean hasWritten(Archive archive, Export export) {
    return export.chunks(archive).getFirst().file().equals(FILE);
  }

  /// Starts an export, and discards an unfinished one. The caller holds the archive's lease.
  public void begin(ChangeArchive.Head head, long pins, int parts) {
    discard();
    Names.write(archive, PLAN, clock.millis(), head.covered(), pins, parts);
  }

  private void discard() {
    archive.delete(List.of(PLAN));
    archive.delete(List.copyOf(archive.list(PARTS).keySet()));
  }

  /// Writes the parts that are neither finished nor leased by another server.
  ///
  /// @return whether all parts are finished
  public boolean work(Plan plan) {
    Set<String> listed = archive.list(PARTS).keySet();
    boolean complete = true;
    for (int part = 0; part < plan.parts(); part++) {
      if (!listed.contains(plan.name(part)) && archive.intact(plan.name(part)) == null) {
        if (!plan.equals(plan(archive))) {
          return false;
        }
        complete &= tryPart(plan, part);
      }
    }
    return complete;
  }

  private boolean tryPart(Plan plan, int part) {
    ExportWriter writer =
        leases.computeIfAbsent(
            part,
            _ -> new ExportWriter(archive.within("export-leases/" + part), holder, lease, clock));
    try (ExportWriter.Turn turn = writer.takeTurn();
        Hold _ = new Hold(archive, clock)) {
      if (archive.intact(plan.name(part)) == null) {
        ChunkWriter upload = new ChunkWriter(archive, FILE);
        AtomicLong lines = new AtomicLong();
        long seen =
            content.part(
                plan,
                part,
                piece -> {
                  turn.requireHeld();
                  lines.addAndGet(add(upload, piece));
                });
        upload.flush();
        long ended = Math.max(clock.millis(), ChangeArchive.timeOf(seen).toEpochMilli());
        archive.put(
            plan.name(part),
            new Finished(Instant.ofEpochMilli(ended), lines.get(), upload.chunks()).bytes());
      }
      return true;
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.BACKUP_IN_USE)) {
        throw e;
      }
      return false;
    }
  }

  /// Uploads bytes, and returns the number of lines that end in them.
  private static int add(ChunkWriter upload, byte[] piece) {
    upload.add(piece);
    int lines = 0;
    for (byte b : piece) {
      lines += b == '\n' ? 1 : 0;
    }
    return lines;
  }

  /// Joins the finished parts. The caller holds the archive's lease.
  ///
  /// @return null if the changes up to the end of the last part are not archived yet
  /// @throws ProblemException `backup_damaged`, after which the export has to begin again
  public @Nullable Export finish(Plan plan, ChangeArchive.Head head) throws IOException {
    try {
      List<Finished> parts = new ArrayList<>();
      for (int i = 0; i < plan.parts(); i++) {
        Finished part = Finished.read(archive, plan.name(i));
        if (part == null) {
          throw Archive.damaged(plan.name(i) + " is unreadable");
        }
        parts.add(part);
      }
      Instant ended =
          parts.stream()
              .map(Finished::ended)
              .max(Comparator.naturalOrder())
              .orElseThrow()
              .plus(SKEW);
      if (head.covered() < ChangeArchive.numberOf(ended)) {
        return null;
      }
      Export export = join(plan, parts, ended);
      discard();
      return export;
    } catch (ProblemException e) {
      if (e.problem().kind() == Problem.Kind.CORRUPT) {
        discard();
      }
      throw e;
    }
  }

  private Export join(Plan plan, List<Finished> parts, Instant ended) throws IOException {
    try (Hold _ = new Hold(archive, clock);
        InputStream changes =
            new ChangeArchive(archive).open(plan.change(), ChangeArchive.numberOf(ended))) {
      ChunkWriter upload = new ChunkWriter(archive, FILE);
      long lines =
          add(upload, content.header(plan, ended))
              + parts.stream().mapToLong(Finished::lines).sum();
      upload.flush();
      byte[] piece;
      do {
        piece = changes.readNBytes(Chunk.BYTES / 8);
        lines += add(upload, piece);
      } while (piece.length > 0);
      upload.add(content.trailer(lines));
      upload.flush();
      List<Chunk> chunks = new ArrayList<>(upload.chunks());
      chunks.addAll(1, parts.stream().flatMap(part -> part.chunks().stream()).toList());
      byte[] list = ChunkWriter.list(archive, chunks);
      if (list.length > Target.BYTES_MAX - Seal.OVERHEAD_MAX) {
        throw new IOException(
            "the backup has too many chunks to be restored; back up this keyspace with snapshots");
      }
      Export export =
          new Export(
              Export.nextNumber(archive),
              plan.began(),
              ended,
              plan.change(),
              plan.pins(),
              chunks.stream().mapToLong(Chunk::length).sum());
      archive.put(export.name(), list);
      return export;
    }
  }
}
