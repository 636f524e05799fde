package dev.pinfold.gateway.dag;

import dev.pinfold.content.blocks.FileName;
import dev.pinfold.content.blocks.UnixFsNode;
import dev.pinfold.content.blocks.UnixFsNode.Kind;
import dev.pinfold.content.blocks.UnixFsNode.Link;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.apache.commons.codec.digest.MurmurHash3;
import org.jspecify.annotations.Nullable;

/// Reads the entries of plain and sharded UnixFS directories.
public final class Directories {

  /// Receives the entries of a directory.
  public interface Visitor {
    void visit(Link entry) throws IOException;
  }

  private Directories() {}

  /// Returns the CID of an entry, or null if it is absent.
  ///
  /// @param shards receives the further blocks that the lookup reads
  public static @Nullable Cid find(
      Blocks blocks, UnixFsNode directory, FileName name, Consumer<Cid> shards) {
    UnixFsNode node = directory;
    long hash = node.kind() == Kind.SHARD ? MurmurHash3.hash128x64(name.bytes())[0] : 0;
    for (int level = 0; level < Long.SIZE; level++) {
      int bits = Integer.numberOfTrailingZeros(node.fanout());
      String bucket =
          HexFormat.of().withUpperCase().toHexDigits(hash >>> -bits, node.bucketDigits());
      Cid next = null;
      for (Link link : node.links()) {
        if (name.equals(node.entryName(link))) {
          return link.cid();
        }
        if (node.kind() == Kind.SHARD && link.name().octets().equals(bucket)) {
          next = link.cid();
        }
      }
      if (next == null) {
        return null;
      }
      shards.accept(next);
      node = shard(blocks, next);
      hash <<= bits;
    }
    return null;
  }

  /// Visits all entries in the order of a depth-first traversal.
  public static void forEach(Blocks blocks, UnixFsNode directory, Visitor visitor)
      throws IOException {
    forEach(blocks, directory, visitor, 0);
  }

  private static void forEach(Blocks blocks, UnixFsNode node, Visitor visitor, int level)
      throws IOException {
    long heapBytes = Blocks.heapBytes(node);
    blocks.reserve(heapBytes);
    for (Link link : node.links()) {
      FileName name = node.entryName(link);
      if (name != null) {
        visitor.visit(new Link(link.cid(), name, link.bytes()));
      } else {
        UnixFsNode shard = shard(blocks, link.cid());
        // Shared empty shards would allow a traversal of exponential length without any output.
        if (level == Long.SIZE || shard.links().isEmpty()) {
          throw DagException.malformed(link.cid(), "the shard is empty or nested too deeply");
        }
        forEach(blocks, shard, visitor, level + 1);
      }
    }
    blocks.reserve(-heapBytes);
  }

  private static UnixFsNode shard(Blocks blocks, Cid cid) {
    blocks.check(cid, "");
    UnixFsNode node = blocks.node(cid);
    if (node.kind() != Kind.SHARD) {
      throw DagException.malformed(cid, "a sharded directory links to it, but it is not a shard");
    }
    return node;
  }
}
