package dev.pinfold.contentbackup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.car.CarFormat;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Describes a pack, which is either one CAR file with the blocks of several pins in sequence, or
/// several CAR files of one pin. The text format is in `docs/reference/storage-formats.md`.
record Manifest(String pack, Instant created, List<Entry> entries) {

  private static final String FORMAT = "pinfold-content 1";
  private static final String CHECKSUM = "checksum ";
  private static final String OWNERS = "owners=";

  /// The root of a file that has only direct pins: the empty inline block.
  private static final Cid NO_ROOT = Cid.parse("bafkqaaa");

  /// One pin of a pack.
  ///
  /// @param bytes the size of the pin's sections in all files
  /// @param checksums the CRC-32C of the pin's sections in each file
  /// @param owners null in a manifest of release 1.0.0
  record Entry(
      Cid cid, PinMode mode, long bytes, List<Integer> checksums, @Nullable ContentOwners owners) {}

  int objects() {
    return entries.getFirst().checksums().size();
  }

  long bytes() {
    return entries.stream().mapToLong(Entry::bytes).sum();
  }

  List<Cid> cids() {
    return entries.stream().map(Entry::cid).toList();
  }

  /// Returns the header of each CAR file. It omits direct pins, because Kubo pins roots
  /// recursively.
  byte[] header() {
    List<Cid> roots =
        entries.stream()
            .filter(entry -> entry.mode() == PinMode.RECURSIVE)
            .map(Entry::cid)
            .toList();
    return CarFormat.header(roots.isEmpty() ? List.of(NO_ROOT) : roots);
  }

  String text() {
    StringBuilder text =
        new StringBuilder(FORMAT + "\npack " + pack + "\ncreated " + created + "\n");
    for (Entry entry : entries) {
      String checksums =
          entry.checksums().stream().map(Manifest::hex).collect(Collectors.joining(","));
      String owners = entry.owners() == null ? "" : " " + OWNERS + entry.owners().text();
      text.append(
          "pin %s %s %s %s%s\n"
              .formatted(entry.cid(), entry.mode().word(), entry.bytes(), checksums, owners));
    }
    return withChecksum(text.toString());
  }

  /// Returns null if the text is damaged or describes another pack.
  ///
  /// @throws ProblemException `backup_newer`
  static @Nullable Manifest parse(String pack, String text) {
    int end = text.lastIndexOf(CHECKSUM);
    if (end <= 0 || !text.equals(withChecksum(text.substring(0, end)))) {
      return null;
    }
    List<String> lines = text.substring(0, end).lines().toList();
    if (!lines.getFirst().equals(FORMAT)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.BACKUP_NEWER,
                  "a newer version of Pinfold wrote this backup: upgrade Pinfold to read it")
              .with("format", lines.getFirst()));
    }
    if (lines.size() < 4 || !lines.get(1).equals("pack " + pack)) {
      return null;
    }
    return new Manifest(
        pack,
        Instant.parse(lines.get(2).substring("created ".length())),
        lines.stream().skip(3).map(Manifest::entry).toList());
  }

  private static Entry entry(String line) {
    String[] words = line.split(" ", -1);
    return new Entry(
        Cid.parse(words[1]),
        PinMode.of(words[2]),
        Long.parseLong(words[3]),
        Arrays.stream(words[4].split(",", -1)).map(HexFormat::fromHexDigits).toList(),
        words.length > 5 ? ContentOwners.parse(words[5].substring(OWNERS.length())) : null);
  }

  private static String withChecksum(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return text + CHECKSUM + hex(checksum(bytes, 0, bytes.length)) + "\n";
  }

  private static String hex(int checksum) {
    return HexFormat.of().toHexDigits(checksum);
  }

  static int checksum(byte[] bytes, int from, int to) {
    CRC32C sum = new CRC32C();
    sum.update(bytes, from, to - from);
    return (int) sum.getValue();
  }

  /// Returns the pins that are damaged in one of the pack's files. A damaged header affects all of
  /// them, and appended bytes affect the last one.
  List<Entry> damagedIn(int object, byte[] file) {
    byte[] header = header();
    if (!Arrays.equals(header, 0, header.length, file, 0, Math.min(header.length, file.length))) {
      return entries;
    }
    List<Entry> damaged = new ArrayList<>();
    int from = header.length;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      int to =
          i == entries.size() - 1 ? file.length : (int) Math.min(file.length, from + entry.bytes());
      if (checksum(file, from, to) != entry.checksums().get(object)) {
        damaged.add(entry);
      }
      from = to;
    }
    return damaged;
  }
}
