package dev.pinfold.contentbackup.archive;

import dev.pinfold.base.ProblemException;
import dev.pinfold.content.car.CarFormat;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import java.time.Clock;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/// Adds packs to the archive in the order that survives a crash: objects, manifest, index.
///
/// Thread-safe.
final class PackPublisher {

  private final PackStore store;
  private final ContentIndex index;
  private final Clock clock;
  private final RandomGenerator random;

  PackPublisher(PackStore store, ContentIndex index, Clock clock, RandomGenerator random) {
    this.store = store;
    this.index = index;
    this.clock = clock;
    this.random = random;
  }

  /// Returns 128 random bits in hexadecimal.
  synchronized String newId() {
    return HexFormat.of().toHexDigits(random.nextLong())
        + HexFormat.of().toHexDigits(random.nextLong());
  }

  /// Writes a pack of one file.
  ///
  /// @param sections starts with the sections of the entries, in order
  Manifest publishShared(List<Manifest.Entry> entries, byte[] sections) {
    Manifest manifest = manifest(newId(), entries);
    store.putObject(
        manifest.pack(), 0, CarFormat.file(manifest.header(), sections, 0, (int) manifest.bytes()));
    publish(manifest);
    return manifest;
  }

  /// Writes a pack with the verified block of one direct pin.
  void publishBlock(Cid cid, byte[] data) {
    byte[] section = CarFormat.file(CarFormat.sectionStart(cid, data.length), data, 0, data.length);
    List<Integer> checksums = List.of(Manifest.checksum(section, 0, section.length));
    publishShared(
        List.of(
            new Manifest.Entry(cid, PinMode.DIRECT, section.length, checksums, ContentOwners.NONE)),
        section);
  }

  /// Completes the pack of one pin, whose files are already stored.
  void publishSplit(String pack, Manifest.Entry entry) {
    publish(manifest(pack, List.of(entry)));
  }

  private Manifest manifest(String pack, List<Manifest.Entry> entries) {
    return new Manifest(pack, Instant.ofEpochMilli(clock.millis()), entries);
  }

  private void publish(Manifest manifest) {
    try {
      store.putManifest(manifest);
      index.add(manifest);
    } catch (ProblemException e) {
      // The pack may exist, and a takedown must be able to find it.
      index.requestSync();
      throw e;
    }
  }
}
