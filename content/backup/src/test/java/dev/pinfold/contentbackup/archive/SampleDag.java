package dev.pinfold.contentbackup.archive;

import dev.pinfold.base.Sha256;
import dev.pinfold.content.car.CarFormat;
import dev.pinfold.content.car.CarReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PinMode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// A DAG-CBOR list of random raw blocks, or any other blocks in the order of an export.
record SampleDag(Cid root, Map<Cid, byte[]> blocks) {

  static SampleDag of(int seed, int leaves, int leafBytes) {
    SplittableRandom random = new SplittableRandom(seed);
    Map<Cid, byte[]> children = new LinkedHashMap<>();
    // Kubo 0.42 and later reject a length that is not in its shortest form.
    byte[] head =
        leaves < 24 ? new byte[] {(byte) (0x80 | leaves)} : new byte[] {(byte) 0x98, (byte) leaves};
    ByteBuffer list = ByteBuffer.allocate(head.length + 41 * leaves).put(head);
    for (int i = 0; i < leaves; i++) {
      byte[] data = new byte[leafBytes];
      random.nextBytes(data);
      children.put(cid(Cid.RAW, data), data);
      list.put(HexFormat.of().parseHex("d82a582500")).put(cid(Cid.RAW, data).bytes());
    }
    return of(Cid.DAG_CBOR, list.array(), children);
  }

  static SampleDag of(long codec, byte[] root, Map<Cid, byte[]> children) {
    Map<Cid, byte[]> blocks = new LinkedHashMap<>(Map.of(cid(codec, root), root));
    blocks.putAll(children);
    return new SampleDag(cid(codec, root), blocks);
  }

  static SampleDag small(int seed) {
    return of(seed, 2, 50);
  }

  /// Returns a DAG that needs three segments of a [Site].
  static SampleDag large(int seed) {
    return of(seed, 6, 1_500);
  }

  static Cid cid(long codec, byte[] data) {
    return Cid.v1(codec, Multihash.of(Multihash.SHA2_256, Sha256.of(data)));
  }

  Cid last() {
    return List.copyOf(blocks.keySet()).getLast();
  }

  SampleDag with(Consumer<Map<Cid, byte[]>> change) {
    Map<Cid, byte[]> changed = new LinkedHashMap<>(blocks);
    change.accept(changed);
    return new SampleDag(root, changed);
  }

  byte[] car() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(CarFormat.header(List.of(root)));
    blocks.forEach(
        (cid, data) -> {
          out.writeBytes(CarFormat.sectionStart(cid, data.length));
          out.writeBytes(data);
        });
    return out.toByteArray();
  }

  PackWriter.Result addTo(PackWriter writer) {
    return writer.add(root, PinMode.RECURSIVE, ContentOwners.NONE, new ByteArrayInputStream(car()));
  }

  /// Returns the blocks of a CAR file that match their SHA-256 hashes.
  static Set<Cid> intactBlocks(byte[] file) throws IOException {
    Set<Cid> found = new HashSet<>();
    CarReader car = CarReader.open(new ByteArrayInputStream(file));
    for (CarReader.Section section = car.next(); section != null; section = car.next()) {
      if (Arrays.equals(
          section.cid().multihash().digest(), Sha256.of(car.data((int) section.bytes())))) {
        found.add(section.cid());
      }
    }
    return found;
  }
}
