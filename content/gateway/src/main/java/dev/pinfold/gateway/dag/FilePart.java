package dev.pinfold.gateway.dag;

import dev.pinfold.content.blocks.UnixFsNode;
import dev.pinfold.content.blocks.UnixFsNode.Kind;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A range of a UnixFS file, or of one of its nodes.
///
/// @param size the length of the whole node
/// @param to exclusive
public record FilePart(Cid cid, long size, long from, long to) {

  /// Returns the parts of the node's children that are in this range.
  List<FilePart> children(UnixFsNode node) {
    List<FilePart> parts = new ArrayList<>();
    long start = node.data().remaining();
    for (UnixFsNode.Link link : node.links()) {
      long first = Math.max(0, from - start);
      long end = Math.min(link.bytes(), to - start);
      if (first < end) {
        parts.add(new FilePart(link.cid(), link.bytes(), first, end));
      }
      start += link.bytes();
    }
    return parts;
  }

  String selector() {
    return "dag-scope=entity&entity-bytes=" + from + ":" + (to - 1);
  }

  /// Writes the bytes of this range.
  ///
  /// @param node the decoded block of [#cid]
  public void writeTo(OutputStream out, Blocks blocks, UnixFsNode node) throws IOException {
    writeTo(out, blocks, node, 0);
  }

  private void writeTo(OutputStream out, Blocks blocks, UnixFsNode node, int depth)
      throws IOException {
    ByteBuffer data = node.data();
    if (from < data.remaining()) {
      int end = (int) Math.min(to, data.remaining());
      out.write(data.array(), data.arrayOffset() + data.position() + (int) from, end - (int) from);
    }
    if (node.links().isEmpty()) {
      return;
    }
    long heapBytes = Blocks.heapBytes(node);
    blocks.reserve(heapBytes);
    List<FilePart> children = children(node);
    if (children.size() > 1
        && !blocks.expectParts(
            cid, Math.max(from, data.remaining()) - children.getFirst().from, children)) {
      blocks.expect(cid, selector() + "&car-dups=y");
    }
    for (FilePart part : children) {
      blocks.check(part.cid, "");
      UnixFsNode child = blocks.node(part.cid);
      if (child.kind() != Kind.FILE || child.size() != part.size) {
        throw DagException.malformed(cid, "a part of the file does not have its declared size");
      }
      if (depth == DagPath.DEPTH_MAX) {
        throw DagException.unsupported(cid, "the nodes of the file are nested too deeply");
      }
      part.writeTo(out, blocks, child, depth + 1);
    }
    blocks.reserve(-heapBytes);
  }
}
