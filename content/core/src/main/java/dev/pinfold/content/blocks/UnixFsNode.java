package dev.pinfold.content.blocks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinfold.model.Cid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A decoded block of a UnixFS file or directory.
///
/// @param data the part of the block that is file content or a symbolic link's target
/// @param size the length of a file, including its children
/// @param fanout the number of buckets in a shard
/// @param mode the permission bits, or 0 if absent
public record UnixFsNode(
    Kind kind,
    ByteBuffer data,
    List<Link> links,
    long size,
    int fanout,
    int mode,
    @Nullable Instant modified) {

  public enum Kind {
    FILE,
    DIRECTORY,
    /// A node of a directory that is stored as a hash array mapped trie.
    SHARD,
    SYMLINK,
    /// A block that is not valid UnixFS. If it is DAG-PB, it still has named links.
    OTHER
  }

  /// A link to a child.
  ///
  /// @param bytes in a file, the child's length; otherwise the declared size of its DAG
  public record Link(Cid cid, FileName name, long bytes) {}

  /// The protobuf tags of `PBNode.Data` and `PBLink.Name`, and of the fields of UnixFS.
  private static final int DATA = 1 << 3 | 2;

  private static final int NAME = 2 << 3 | 2;
  private static final int TYPE = 1 << 3;
  private static final int CONTENT = 2 << 3 | 2;
  private static final int BLOCK_SIZE = 4 << 3;
  private static final int PACKED_BLOCK_SIZES = 4 << 3 | 2;
  private static final int FANOUT = 6 << 3;
  private static final int MODE = 7 << 3;
  private static final int MODIFIED = 8 << 3 | 2;
  private static final int SECONDS = 1 << 3;

  private static final int FANOUT_MAX = 1_024;
  private static final long SECONDS_MAX = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  /// Decodes a block without copying its data.
  ///
  /// @throws IOException if a DAG-PB block is malformed
  public static UnixFsNode of(Cid cid, byte[] block) throws IOException {
    if (cid.codec() == Cid.RAW) {
      return new UnixFsNode(Kind.FILE, ByteBuffer.wrap(block), List.of(), block.length, 0, 0, null);
    }
    if (cid.codec() != Cid.DAG_PB) {
      return other(List.of());
    }
    List<Link> links = links(block);
    List<ByteBuffer> data = BlockLinks.fields(ByteBuffer.wrap(block), DATA);
    try {
      return data.isEmpty() ? other(links) : decode(data.getFirst(), links);
    } catch (IOException | ArithmeticException _) {
      // DAG-PB allows any data.
      return other(links);
    }
  }

  private static UnixFsNode other(List<Link> links) {
    return new UnixFsNode(Kind.OTHER, EMPTY, links, 0, 0, 0, null);
  }

  private static List<Link> links(byte[] block) throws IOException {
    List<BlockLinks.Sized> targets = BlockLinks.sizedOfDagPb(block);
    List<ByteBuffer> messages = BlockLinks.fields(ByteBuffer.wrap(block), BlockLinks.LINK);
    if (targets.size() != messages.size()) {
      throw new IOException("a link must have one CID");
    }
    List<Link> links = new ArrayList<>(targets.size());
    for (int i = 0; i < targets.size(); i++) {
      FileName name = new FileName(ISO_8859_1.decode(field(messages.get(i), NAME)).toString());
      links.add(new Link(targets.get(i).cid(), name, targets.get(i).bytes()));
    }
    return links;
  }

  private static UnixFsNode decode(ByteBuffer message, List<Link> links) throws IOException {
    Kind kind =
        switch (Math.toIntExact(number(message, TYPE))) {
          case 0, 2 -> Kind.FILE;
          case 1 -> Kind.DIRECTORY;
          case 4 -> Kind.SYMLINK;
          case 5 -> Kind.SHARD;
          default -> Kind.OTHER;
        };
    int fanout = Math.toIntExact(number(message, FANOUT));
    if (kind == Kind.SHARD && (fanout < 2 || fanout > FANOUT_MAX || Integer.bitCount(fanout) > 1)) {
      throw new IOException("the shard has an invalid fanout");
    }
    ByteBuffer content = field(message, CONTENT);
    List<Link> children = kind == Kind.FILE ? withLengths(links, message) : links;
    long size = content.remaining();
    for (Link child : kind == Kind.FILE ? children : List.<Link>of()) {
      size = Math.addExact(size, child.bytes());
    }
    long seconds = number(field(message, MODIFIED), SECONDS);
    Instant modified =
        seconds > 0 && seconds <= SECONDS_MAX ? Instant.ofEpochSecond(seconds) : null;
    int mode = (int) number(message, MODE) & 0b111_111_111;
    return new UnixFsNode(kind, content, children, size, fanout, mode, modified);
  }

  private static List<Link> withLengths(List<Link> links, ByteBuffer file) throws IOException {
    List<ByteBuffer> lengths = BlockLinks.fields(file.duplicate(), BLOCK_SIZE);
    lengths.addAll(BlockLinks.fields(file.duplicate(), PACKED_BLOCK_SIZES));
    List<Link> children = new ArrayList<>(links.size());
    for (ByteBuffer values : lengths) {
      while (values.hasRemaining()) {
        long length = BlockLinks.varint(values);
        if (length < 0 || children.size() == links.size()) {
          throw new IOException("the file has an invalid block size");
        }
        Link link = links.get(children.size());
        children.add(new Link(link.cid(), link.name(), length));
      }
    }
    if (children.size() < links.size()) {
      throw new IOException("the file lacks a block size");
    }
    return children;
  }

  private static ByteBuffer field(ByteBuffer message, int tag) throws IOException {
    List<ByteBuffer> values = BlockLinks.fields(message.duplicate(), tag);
    return values.isEmpty() ? EMPTY.duplicate() : values.getFirst();
  }

  private static long number(ByteBuffer message, int tag) throws IOException {
    ByteBuffer value = field(message, tag);
    return value.hasRemaining() ? BlockLinks.varint(value) : 0;
  }

  public boolean isDirectory() {
    return kind == Kind.DIRECTORY || kind == Kind.SHARD;
  }

  /// Returns the name of the directory entry that a link represents, or null if it represents none.
  /// In a shard, a link's name starts with its bucket, and a link to another shard has no more.
  public @Nullable FileName entryName(Link link) {
    if (kind != Kind.SHARD) {
      return kind == Kind.DIRECTORY || kind == Kind.OTHER ? link.name() : null;
    }
    String octets = link.name().octets();
    return octets.length() > bucketDigits() ? new FileName(octets.substring(bucketDigits())) : null;
  }

  /// Returns the number of hexadecimal digits in the names of a shard's buckets.
  public int bucketDigits() {
    return Integer.toHexString(fanout - 1).length();
  }
}
