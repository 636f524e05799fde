package dev.pinfold.acceptance.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.codec.binary.Base32;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.codec.digest.MurmurHash3;
import org.jspecify.annotations.Nullable;

/// A UnixFS block and the blocks below it, encoded from the specifications without Kubo or the
/// product.
final class Dag {
  private static final int RAW = 0x55;
  private static final int DAG_PB = 0x70;
  private static final String BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";

  /// The form of a CID.
  enum Form {
    V0,
    V1,
    SHA_512,
    IDENTITY
  }

  final byte[] block;
  final byte[] multihash;

  /// The multihash in base 32, which identifies the block in a repository.
  final String key;

  /// The links, in the block's order.
  final List<Dag> children;

  /// The number of file bytes in and below this block.
  final long size;

  /// The entries of a directory, or of one of its shards. Null for a file.
  final @Nullable Map<String, Dag> entries;

  private final Form form;
  private final int codec;
  private final int shardBits;
  private final List<String> linkNames;

  /// @param links names and targets; the names of a file's links are ignored
  private Dag(
      Form form,
      int codec,
      byte[] data,
      List<Map.Entry<String, Dag>> links,
      long size,
      @Nullable Map<String, Dag> entries,
      int shardBits) {
    ByteArrayOutputStream node = new ByteArrayOutputStream();
    for (Map.Entry<String, Dag> link : links) {
      Dag target = link.getValue();
      byte[] name = link.getKey().getBytes(UTF_8);
      node.writeBytes(
          field(2, join(field(1, target.binaryCid()), field(2, name), field(3, target.size))));
    }
    this.block = codec == RAW ? data : join(node.toByteArray(), field(1, data));
    this.multihash =
        switch (form) {
          case V0, V1 -> join(varint(0x12), sized(DigestUtils.sha256(block)));
          case SHA_512 -> join(varint(0x13), sized(DigestUtils.sha512(block)));
          case IDENTITY -> join(varint(0), sized(block));
        };
    this.key = base32(multihash);
    this.form = form;
    this.codec = codec;
    this.children = links.stream().map(Map.Entry::getValue).toList();
    this.linkNames = links.stream().map(Map.Entry::getKey).toList();
    this.size = size;
    this.entries = entries;
    this.shardBits = shardBits;
  }

  /// Returns a chunk of a file. Version 0 has no raw blocks, so it wraps the bytes.
  static Dag leaf(Form form, byte[] bytes) {
    byte[] wrapped =
        join(field(1, 2), bytes.length == 0 ? bytes : field(2, bytes), field(3, bytes.length));
    return form == Form.V0
        ? new Dag(form, DAG_PB, wrapped, List.of(), bytes.length, null, 0)
        : new Dag(form, RAW, bytes, List.of(), bytes.length, null, 0);
  }

  /// Returns the file that consists of some parts.
  static Dag file(Form form, List<Dag> parts) {
    long size = parts.stream().mapToLong(part -> part.size).sum();
    byte[] sizes = join(parts.stream().map(part -> field(4, part.size)).toArray(byte[][]::new));
    List<Map.Entry<String, Dag>> links = parts.stream().map(part -> Map.entry("", part)).toList();
    return new Dag(form, DAG_PB, join(field(1, 2), field(3, size), sizes), links, size, null, 0);
  }

  /// @param shardBits the logarithm of the HAMT's fanout, or 0 for a plain directory
  static Dag directory(Form form, Map<String, Dag> entries, int shardBits) {
    if (shardBits > 0 && !entries.isEmpty()) {
      return shard(form, entries, shardBits, 0);
    }
    List<Map.Entry<String, Dag>> links = new ArrayList<>(entries.entrySet());
    links.sort(
        Comparator.comparing(link -> link.getKey().getBytes(UTF_8), Arrays::compareUnsigned));
    return new Dag(form, DAG_PB, field(1, 1), links, 0, entries, 0);
  }

  private static Dag shard(Form form, Map<String, Dag> entries, int bits, int depth) {
    Map<String, Map<String, Dag>> slots = new TreeMap<>();
    entries.forEach(
        (name, entry) ->
            slots.computeIfAbsent(slot(name, bits, depth), _ -> new TreeMap<>()).put(name, entry));
    BigInteger used = BigInteger.ZERO;
    List<Map.Entry<String, Dag>> links = new ArrayList<>();
    for (Map.Entry<String, Map<String, Dag>> slot : slots.entrySet()) {
      used = used.setBit(Integer.parseInt(slot.getKey(), 16));
      Map.Entry<String, Dag> first = slot.getValue().entrySet().iterator().next();
      links.add(
          slot.getValue().size() == 1
              ? Map.entry(slot.getKey() + first.getKey(), first.getValue())
              : Map.entry(slot.getKey(), shard(form, slot.getValue(), bits, depth + 1)));
    }
    byte[] signed = used.toByteArray();
    byte[] bitmap = Arrays.copyOfRange(signed, signed[0] == 0 ? 1 : 0, signed.length);
    byte[] data = join(field(1, 5), field(2, bitmap), field(5, 0x22), field(6, 1L << bits));
    return new Dag(form, DAG_PB, data, links, 0, entries, bits);
  }

  private static String slot(String name, int bits, int depth) {
    long hash = MurmurHash3.hash128x64(name.getBytes(UTF_8))[0];
    String digits = "000" + Long.toHexString((hash << (bits * depth)) >>> (64 - bits));
    return digits.substring(digits.length() - (bits + 3) / 4).toUpperCase(Locale.ROOT);
  }

  boolean isDirectory() {
    return entries != null;
  }

  boolean isInline() {
    return form == Form.IDENTITY;
  }

  Map<String, Dag> entries() {
    return entries == null ? Map.of() : entries;
  }

  /// Returns the blocks that a lookup of a name reads: this one, and the shards towards the name.
  List<Dag> lookup(String name) {
    List<Dag> read = new ArrayList<>(List.of(this));
    while (shardBits > 0) {
      int link = read.getLast().linkNames.indexOf(slot(name, shardBits, read.size() - 1));
      if (link < 0) {
        break;
      }
      read.add(read.getLast().children.get(link));
    }
    return read;
  }

  /// Returns all blocks in depth-first order, with repetitions.
  Stream<Dag> all() {
    return Stream.concat(Stream.of(this), children.stream().flatMap(Dag::all));
  }

  /// Returns the blocks of a file, or those that enumerate a directory.
  Stream<Dag> entity() {
    return isDirectory()
        ? Stream.concat(
            Stream.of(this),
            children.stream().filter(child -> !entries().containsValue(child)).flatMap(Dag::entity))
        : all();
  }

  /// Returns the blocks of a file that prove the bytes `from` to `to`, inclusive.
  List<Dag> covering(long from, long to) {
    List<Dag> blocks = new ArrayList<>(List.of(this));
    long start = 0;
    for (Dag child : children) {
      if (start <= to && start + child.size > from) {
        blocks.addAll(child.covering(from - start, to - start));
      }
      start += child.size;
    }
    return blocks;
  }

  /// Returns the bytes of a file.
  byte[] content() {
    if (!children.isEmpty()) {
      return join(children.stream().map(Dag::content).toArray(byte[][]::new));
    }
    int end = block.length - (codec == RAW ? 0 : field(3, size).length);
    return Arrays.copyOfRange(block, end - (int) size, end);
  }

  String cid() {
    return form == Form.V0 ? base58(multihash) : cidV1();
  }

  String cidV1() {
    return "b" + base32(binaryCidV1()).toLowerCase(Locale.ROOT);
  }

  private byte[] binaryCid() {
    return form == Form.V0 ? multihash : binaryCidV1();
  }

  private byte[] binaryCidV1() {
    return join(varint(1), varint(codec), multihash);
  }

  /// Returns this block's section of a CAR file, optionally with its CID converted to version 1.
  byte[] section(boolean v1) {
    return sized(join(v1 ? binaryCidV1() : binaryCid(), block));
  }

  /// Returns a CAR file with all blocks.
  byte[] car() {
    byte[] root = join(new byte[1], binaryCid());
    byte[] header =
        join(
            new byte[] {(byte) 0xA2, 0x65},
            "roots".getBytes(UTF_8),
            new byte[] {(byte) 0x81, (byte) 0xD8, 42, 0x58, (byte) root.length},
            root,
            "gversion\1".getBytes(UTF_8));
    Stream<byte[]> sections =
        all().distinct().filter(dag -> !dag.isInline()).map(dag -> dag.section(false));
    return join(sized(header), join(sections.toArray(byte[][]::new)));
  }

  /// Encodes bytes that do not start with zero.
  static String base58(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    BigInteger base = BigInteger.valueOf(58);
    for (BigInteger rest = new BigInteger(1, bytes); rest.signum() > 0; rest = rest.divide(base)) {
      text.append(BASE58.charAt(rest.mod(base).intValue()));
    }
    return text.reverse().toString();
  }

  private static String base32(byte[] bytes) {
    return new Base32().encodeToString(bytes).replace("=", "");
  }

  static byte[] join(byte[]... parts) {
    ByteArrayOutputStream joined =
        new ByteArrayOutputStream(Stream.of(parts).mapToInt(part -> part.length).sum());
    Stream.of(parts).forEach(joined::writeBytes);
    return joined.toByteArray();
  }

  private static byte[] field(int number, long value) {
    return join(varint(number * 8L), varint(value));
  }

  private static byte[] field(int number, byte[] value) {
    return join(varint(number * 8L + 2), sized(value));
  }

  private static byte[] sized(byte[] value) {
    return join(varint(value.length), value);
  }

  private static byte[] varint(long value) {
    return value < 128
        ? new byte[] {(byte) value}
        : join(new byte[] {(byte) (value | 128)}, varint(value >>> 7));
  }
}
