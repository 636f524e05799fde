package dev.pinfold.fleet.kubo;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Sha256;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// A block with its real encoding and CID, so that the agent and a real daemon can decode it.
///
/// @param direct whether it stands for the target of a direct pin, whose links are not followed
public record Block(String name, Cid cid, byte[] data, List<Block> links, boolean direct) {
  static Block raw(String name) {
    byte[] data = payload(name);
    return new Block(name, Cid.v1(Cid.RAW, hash(data, 32)), data, List.of(), false);
  }

  /// Encodes a DAG-PB node. It ends with its payload, so a flipped last bit leaves the links
  /// intact.
  static Block node(String name, Block... links) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Block link : links) {
      out.writeBytes(field(2, link.encodeLink()));
    }
    out.writeBytes(field(1, payload(name)));
    byte[] data = out.toByteArray();
    return new Block(name, Cid.v1(Cid.DAG_PB, hash(data, 32)), data, List.of(links), false);
  }

  /// Encodes the CID and the true cumulative size, which has at most 14 bits.
  private byte[] encodeLink() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(field(1, cid.bytes()));
    out.write(3 << 3);
    int size = (int) dagBytes();
    if (size > 0x7f) {
      out.write(size | 0x80);
      size >>= 7;
    }
    out.write(size);
    return out.toByteArray();
  }

  private static byte[] payload(String name) {
    return "%-100s".formatted(name).getBytes(UTF_8);
  }

  private static byte[] field(int number, byte[] value) {
    return ByteBuffer.allocate(2 + value.length)
        .put((byte) (number << 3 | 2))
        .put((byte) value.length)
        .put(value)
        .array();
  }

  public static Multihash hash(byte[] data, int length) {
    return Multihash.of(Multihash.SHA2_256, Arrays.copyOf(Sha256.of(data), length));
  }

  /// Returns the target of a direct pin on this block.
  public Block alone() {
    return direct ? this : new Block(name + ".root", cid, data, List.of(), true);
  }

  /// Returns the target of a recursive pin on this block.
  public Block whole() {
    return direct ? Contents.of(cid) : this;
  }

  /// Returns this block and its descendants.
  public List<Block> dag() {
    Set<Block> all = new LinkedHashSet<>(List.of(whole()));
    links.forEach(link -> all.addAll(link.dag()));
    return List.copyOf(all);
  }

  public long dagBytes() {
    return dag().stream().mapToLong(block -> block.data.length).sum();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Block block && direct == block.direct && cid.equals(block.cid);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }
}
