package dev.pinfold.backup;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The content of an [Export] that an [ExportJob] has written. Each part has a list, and its own
/// folder of chunks, so no object or listing grows with the whole export. The parts were read at
/// different times, and need the archived [#changes] of that period to be exact.
///
/// @param end the number after which nothing changed until the export ended
public record ExportParts(Archive archive, ExportJob.Plan plan, long end) {
  static final String LISTS = "export-parts";

  private static final Pattern CONTENT = Pattern.compile("parts (\\d{1,9}) (\\d{1,18})");

  /// The streams of a part, in the order in which a restore needs them.
  public enum Section {
    PINS,
    RECORDS,
    USAGE
  }

  /// The list of a finished part. The file of a chunk is its section.
  ///
  /// @param lines by section
  record Finished(Instant ended, List<Long> lines, List<Chunk> chunks) {
    static Finished parse(byte[] content) {
      List<String> text = new String(content, StandardCharsets.UTF_8).lines().toList();
      return new Finished(
          Instant.parse(text.get(0)),
          Stream.of(text.get(1).split(" ", -1)).map(Long::valueOf).toList(),
          text.stream().skip(2).map(Chunk::parse).toList());
    }

    byte[] bytes() {
      String counts = lines.stream().map(String::valueOf).collect(Collectors.joining(" "));
      return chunks.stream()
          .map(Chunk::line)
          .collect(Collectors.joining("", ended + "\n" + counts + "\n", ""))
          .getBytes(StandardCharsets.UTF_8);
    }
  }

  /// Returns the parts of an export, or null if it is one stream, as up to release 1.0.0.
  public static @Nullable ExportParts of(Archive archive, Export export) {
    Matcher content =
        CONTENT.matcher(new String(archive.require(export.name()), StandardCharsets.UTF_8));
    return content.matches()
        ? new ExportParts(
            archive,
            new ExportJob.Plan(
                export.began(), export.change(), export.pins(), Integer.parseInt(content.group(1))),
            Long.parseLong(content.group(2)))
        : null;
  }

  byte[] bytes() {
    return ("parts " + plan.parts() + " " + end).getBytes(StandardCharsets.UTF_8);
  }

  static String listName(Instant began, long change, int part) {
    return Names.of(LISTS, began.toEpochMilli(), change, part);
  }

  /// Returns the archive with the chunks of a part. All exports share it.
  static Archive folder(Archive archive, int part) {
    return archive.within("export-chunks/" + part);
  }

  private Finished list(int part) {
    return Finished.parse(archive.require(plan.name(part)));
  }

  /// Returns the number of lines in a section of some parts.
  public long lines(Section section, IntPredicate parts) {
    return IntStream.range(0, plan.parts())
        .filter(parts)
        .mapToLong(part -> list(part).lines().get(section.ordinal()))
        .sum();
  }

  /// Opens a section of some parts. An open stream of [#changes] protects it from pruning.
  public InputStream open(Section section, IntPredicate parts) {
    return new ChunkStream(
        IntStream.range(0, plan.parts())
            .filter(parts)
            .boxed()
            .flatMap(part ->
                ChunkStream.readers(
                    folder(archive, part),
                    list(part).chunks().stream()
                        .filter(chunk -> chunk.file().equals(section.name())))));
  }

  /// Opens the changes from the start to the end of the export.
  public InputStream changes() {
    return new ChangeArchive(archive).open(plan.change(), end);
  }
}
