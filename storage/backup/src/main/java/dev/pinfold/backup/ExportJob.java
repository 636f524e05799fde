package dev.pinfold.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One server's share in writing an [Export] as [ExportParts]. Each part has its own lease, and a
/// finished part survives its server.
///
/// Not thread-safe.
public final class ExportJob {
  private static final String PLAN = "about/export-plan";
  private static final int FORMAT = 2;

  /// A part can contain a change from a server whose clock is this far ahead.
  private static final Duration SKEW = Duration.ofSeconds(2);

  /// An unfinished export.
  ///
  /// @param change a number up to which all changes were archived before any part was read
  public record Plan(Instant began, long change, long pins, int parts) {
    String name(int part) {
      return ExportParts.listName(began, change, part);
    }
  }

  /// The lines of an export.
  public interface Content {
    /// Writes a section of a part, and returns a change number that the export has to reach to be
    /// exact.
    long write(Plan plan, int part, ExportParts.Section section, Consumer<byte[]> sink);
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
    long[] n = Names.read(archive, PLAN, 5);
    return n == null ? null : new Plan(Instant.ofEpochMilli(n[0]), n[1], n[2], (int) n[3]);
  }

  /// Starts an export, and discards an unfinished one. The caller holds the archive's lease.
  public void begin(ChangeArchive.Head head, long pins, int parts) {
    Names.write(archive, PLAN, clock.millis(), head.covered(), pins, parts, FORMAT);
  }

  private void discard() {
    archive.delete(List.of(PLAN));
  }

  /// Writes the parts that are neither finished nor leased by another server.
  ///
  /// @return whether all parts are finished
  public boolean work(Plan plan) {
    Set<String> listed = archive.list(ExportParts.LISTS).keySet();
    boolean complete = true;
    // Servers start at different parts, so that they seldom compete for a lease.
    int first = Math.floorMod(holder.hashCode(), plan.parts());
    for (int i = 0; i < plan.parts(); i++) {
      int part = (first + i) % plan.parts();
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
        archive.put(plan.name(part), write(plan, part, turn).bytes());
      }

      return true;
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.BACKUP_IN_USE)) {
        throw e;
      }
      return false;
    }
  }

  private ExportParts.Finished write(Plan plan, int part, ExportWriter.Turn turn) {
    Archive folder = ExportParts.folder(archive, part);
    List<Chunk> chunks = new ArrayList<>();
    List<Long> counts = new ArrayList<>();
    long seen = 0;
    for (ExportParts.Section section : ExportParts.Section.values()) {
      ChunkWriter upload = new ChunkWriter(folder, section.name());
      AtomicLong lines = new AtomicLong();
      Consumer<byte[]> sink =
          piece -> {
            turn.requireHeld();
            lines.addAndGet(add(upload, piece));
          };
      seen = Math.max(seen, content.write(plan, part, section, sink));
      if (lines.get() > 0) {
        upload.flush();
      }
      chunks.addAll(upload.chunks());
      counts.add(lines.get());
    }
    long ended = Math.max(clock.millis(), ChangeArchive.timeOf(seen).toEpochMilli());
    return new ExportParts.Finished(Instant.ofEpochMilli(ended), counts, chunks);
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
  public @Nullable Export finish(Plan plan, ChangeArchive.Head head) {
    try {
      Instant ended = Instant.MIN;
      long bytes = 0;
      for (int i = 0; i < plan.parts(); i++) {
        ExportParts.Finished part = ExportParts.Finished.parse(archive.require(plan.name(i)));
        ended = Collections.max(List.of(ended, part.ended().plus(SKEW)));
        if (head.covered() < ChangeArchive.numberOf(ended)) {
          return null;
        }
        ChunkWriter.requireStored(ExportParts.folder(archive, i), part.chunks());
        bytes += part.chunks().stream().mapToLong(Chunk::length).sum();
      }
      long end = new ChangeArchive(archive).end(plan.change(), ChangeArchive.numberOf(ended));
      Export export =
          new Export(
              Export.nextNumber(archive), plan.began(), ended, plan.change(), plan.pins(), bytes);
      archive.put(export.name(), new ExportParts(archive, plan, end).bytes());
      discard();
      return export;
    } catch (ProblemException e) {
      if (e.problem().kind() == Problem.Kind.CORRUPT) {
        discard();
      }
      throw e;
    }
  }
}
