package dev.pinfold.gateway.dag;

import dev.pinfold.content.blocks.UnixFsNode;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.util.List;

/// The source of blocks for one traversal. Every method may throw an unchecked exception to end it.
public interface Blocks {

  /// The estimated memory of a decoded link.
  int LINK_BYTES = 256;

  /// Returns a block that has the CID's hash. The caller must not change it.
  byte[] read(Cid cid);

  /// Announces that the next reads follow the depth-first order of the blocks below a CID.
  ///
  /// @param selector the query parameters of the trustless gateway that select those blocks
  void expect(Cid cid, String selector);

  /// Announces that the next reads are consecutive children of a file's node. Returns false if the
  /// caller should use [#expect] instead. The next read may overwrite a child that has no links.
  ///
  /// @param offset the position of the first child in the node's content
  boolean expectParts(Cid node, long offset, List<FilePart> parts);

  /// Rejects a path below a CID if it must not be served.
  ///
  /// @param subpath empty for the block itself
  void check(Cid cid, String subpath);

  /// Rejects a path if it must not be served below any of its CIDs. It remains subject to that
  /// check until the next call.
  void enter(DagPath path);

  /// Accounts for memory that the traversal keeps, or releases it if the number is negative.
  void reserve(long bytes);

  /// Reads and decodes a block.
  default UnixFsNode node(Cid cid) {
    return decode(cid, read(cid));
  }

  /// Decodes a block, if the memory for that is available.
  default UnixFsNode decode(Cid cid, byte[] block) {
    // A link takes about six times as much memory as its encoding. Only leaves start with data.
    long bytes =
        cid.codec() == Cid.DAG_PB && block.length > 0 && block[0] != 0x0a ? 6L * block.length : 0;
    reserve(bytes);
    try {
      return UnixFsNode.of(cid, block);
    } catch (IOException e) {
      throw DagException.malformed(cid, e);
    } finally {
      reserve(-bytes);
    }
  }

  /// Returns the estimated memory of a decoded node that has children.
  static long heapBytes(UnixFsNode node) {
    return node.links().isEmpty()
        ? 0
        : node.data().remaining() + (long) LINK_BYTES * node.links().size();
  }
}
