package dev.pinfold.contentbackup.archive;

import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.BlockDecoder;
import dev.pinfold.content.car.CarFormat;
import dev.pinfold.content.car.CarReader;
import dev.pinfold.model.Cid;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads pins from their packs, and records the damage that it finds.
///
/// Thread-safe.
final class PackReader {

  private final PackStore store;
  private final ContentIndex index;

  /// The last shared file that was decrypted, by pack id. Encryption rules out range requests.
  private volatile SoftReference<Map<String, byte[]>> decrypted = new SoftReference<>(Map.of());

  /// @param car a CAR file with one pin's part of an object
  @SuppressWarnings(
      "ArrayRecordComponent") // Segments are passed on without a copy, and never compared.
  private record Segment(byte[] car, boolean intact) {}

  PackReader(PackStore store, ContentIndex index) {
    this.store = store;
    this.index = index;
  }

  /// See [ContentArchive#read].
  byte @Nullable [] read(Cid cid, int number) {
    Set<String> tried = new HashSet<>();
    ArchivedPin copy = index.get(cid).best();
    while (copy != null && number >= 0 && number < copy.segments()) {
      Segment segment = segment(cid, copy, number);
      if (segment.intact()) {
        return segment.car();
      }
      // The pack may have been rewritten meanwhile, or the pin may have a second copy.
      tried.add(copy.pack());
      ArchivedPin other = index.get(cid).best();
      if (other != null && (tried.contains(other.pack()) || !other.covers(copy.mode()))) {
        return salvage(cid, segment.car());
      }
      copy = other;
    }
    return null;
  }

  /// Reads copies completely from the target, and returns whether all are intact.
  boolean verify(Map<Cid, ArchivedPin> copies) {
    decrypted.clear();
    return copies.entrySet().stream()
        .allMatch(
            each ->
                IntStream.range(0, each.getValue().segments())
                    .allMatch(number -> segment(each.getKey(), each.getValue(), number).intact()));
  }

  private Segment segment(Cid cid, ArchivedPin copy, int number) {
    byte[] header = CarFormat.header(List.of(cid));
    Manifest manifest = index.cachedManifest(copy.pack());
    if (manifest == null) {
      index.change(cid, record -> record.without(copy.pack()));
      index.requestExports(List.of(cid));
      return new Segment(header, false);
    }
    List<Cid> versions = cid.versions();
    int offset = manifest.header().length;
    for (Manifest.Entry entry : manifest.entries()) {
      if (versions.contains(entry.cid())) {
        byte[] car = download(manifest, number, offset, entry.bytes(), header);
        boolean intact =
            Manifest.checksum(car, header.length, car.length) == entry.checksums().get(number);
        if (!intact) {
          decrypted.clear();
          report(copy, entry);
        }
        return new Segment(car, intact);
      }
      offset += (int) entry.bytes();
    }
    throw new IllegalStateException("the index lists " + cid + " in the wrong pack " + copy.pack());
  }

  private void report(ArchivedPin copy, Manifest.Entry entry) {
    if (!copy.damaged()) {
      index.markDamaged(copy.pack(), List.of(entry));
      // If another store owns the archive, it may have moved the pin to a new pack.
      index.requestSync();
    }
  }

  private byte[] download(Manifest manifest, int number, int offset, long bytes, byte[] header) {
    boolean shared = manifest.entries().size() > 1;
    if (shared && !store.isEncrypted()) {
      byte[] range = store.range(manifest.pack(), offset, (int) bytes);
      return CarFormat.file(header, range, 0, range.length);
    }
    byte[] file = shared ? decrypt(manifest.pack()) : store.object(manifest.pack(), number);
    if (!shared
        && file.length >= offset
        && Arrays.equals(header, 0, header.length, file, 0, offset)) {
      return file;
    }
    return CarFormat.file(
        header, file, Math.min(offset, file.length), (int) Math.min(offset + bytes, file.length));
  }

  private byte[] decrypt(String pack) {
    Map<String, byte[]> last = decrypted.get();
    byte[] file = last == null ? null : last.get(pack);
    if (file == null) {
      file = store.object(pack, 0);
      decrypted = new SoftReference<>(Map.of(pack, file));
    }
    return file;
  }

  /// Returns a file with those blocks of a damaged file that still match their hashes.
  private static byte[] salvage(Cid root, byte[] damaged) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(damaged.length);
    out.writeBytes(CarFormat.header(List.of(root)));
    try {
      CarReader car = CarReader.open(new ByteArrayInputStream(damaged));
      for (CarReader.Section section = car.next();
          section != null && section.bytes() < damaged.length;
          section = car.next()) {
        byte[] data = car.data((int) section.bytes());
        if (BlockDecoder.matches(section.cid(), data)) {
          out.writeBytes(CarFormat.sectionStart(section.cid(), data.length));
          out.writeBytes(data);
        }
      }
    } catch (IOException | ProblemException _) {
      // The damage is already recorded. No block can be located after a corrupt length or CID.
    }
    return out.toByteArray();
  }
}
