package dev.pinfold.gateway.dag;

import dev.pinfold.content.blocks.FileName;
import dev.pinfold.content.blocks.UnixFsNode;
import dev.pinfold.content.blocks.UnixFsNode.Kind;
import dev.pinfold.content.car.CarFormat;
import dev.pinfold.gateway.dag.CarSelection.Scope;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes a CAR file in depth-first order.
public final class CarWriter {

  /// Limits the memory of a large DAG. Further blocks are repeated if several links lead to them.
  private static final int REMEMBERED_MAX = 100_000;

  /// A block to visit.
  ///
  /// @param path the path of the directory entry that contains the block, or null if it has none
  /// @param part the selected range if the block is below the root of a file
  private record Visit(Cid cid, @Nullable DagPath path, @Nullable FilePart part) {

    boolean isWhole() {
      return part == null || (part.from() == 0 && part.to() == part.size());
    }
  }

  private final Blocks blocks;
  private final CarSelection selection;
  private final OutputStream out;
  private final Deque<Visit> stack = new ArrayDeque<>();

  /// The written blocks, and whether everything that is selected below each has been written too.
  private final Map<Cid, Boolean> written = new HashMap<>();

  private CarWriter(Blocks blocks, CarSelection selection, OutputStream out) {
    this.blocks = blocks;
    this.selection = selection;
    this.out = out;
  }

  /// Writes the blocks that prove a path, and the selected blocks at its end.
  public static void write(
      Blocks blocks, List<Cid> proof, DagPath path, CarSelection selection, OutputStream out)
      throws IOException {
    CarWriter writer = new CarWriter(blocks, selection, out);
    out.write(CarFormat.header(List.of(path.cid())));
    for (Cid cid : proof) {
      writer.section(cid, blocks.read(cid));
    }
    writer.push(List.of(new Visit(path.cid(), path, null)));
    while (!writer.stack.isEmpty()) {
      blocks.reserve(-Blocks.LINK_BYTES);
      writer.visit(writer.stack.pop());
    }
    blocks.reserve(-(long) Blocks.LINK_BYTES * writer.written.size());
  }

  private void push(List<Visit> visits) {
    blocks.reserve((long) Blocks.LINK_BYTES * visits.size());
    visits.reversed().forEach(stack::push);
  }

  private void visit(Visit visit) throws IOException {
    Cid cid = visit.cid();
    DagPath path = visit.path();
    if (path != null && path.cid().equals(cid)) {
      blocks.enter(path);
    } else {
      blocks.check(cid, "");
    }
    Boolean whole = written.get(cid);
    if (whole != null && (whole || cid.codec() == Cid.RAW)) {
      return;
    }
    byte[] block = blocks.read(cid);
    if (whole == null) {
      section(cid, block);
    }
    if (!selection.duplicates() && (whole != null || written.size() < REMEMBERED_MAX)) {
      blocks.reserve(whole == null ? Blocks.LINK_BYTES : 0);
      written.put(cid, visit.isWhole());
    }
    if (cid.codec() != Cid.RAW && selection.scope() != Scope.BLOCK) {
      push(selection.scope() == Scope.ALL ? all(visit, block) : entity(visit, block));
    }
  }

  private void section(Cid cid, byte[] block) throws IOException {
    if (cid.multihash().code() != Multihash.IDENTITY) {
      out.write(CarFormat.sectionStart(cid, block.length));
      out.write(block);
    }
  }

  private List<Visit> all(Visit parent, byte[] block) {
    List<Visit> children = new ArrayList<>();
    if (parent.cid().codec() == Cid.DAG_PB) {
      UnixFsNode node = blocks.decode(parent.cid(), block);
      DagPath path = parent.path();
      for (UnixFsNode.Link link : node.links()) {
        FileName name = node.isDirectory() ? node.entryName(link) : null;
        children.add(
            new Visit(link.cid(), name == null ? path : entry(path, name, link.cid()), null));
      }
    } else {
      Documents.links(parent.cid(), block).forEach(cid -> children.add(new Visit(cid, null, null)));
    }
    return expect(parent, "dag-scope=all", children);
  }

  /// A CAR file can be deeper than a path. The rest then counts as a root of its own.
  private static DagPath entry(@Nullable DagPath parent, FileName name, Cid cid) {
    return parent == null || parent.depth() == DagPath.DEPTH_MAX
        ? DagPath.of(cid)
        : parent.child(name, cid);
  }

  private List<Visit> entity(Visit parent, byte[] block) {
    UnixFsNode node = blocks.decode(parent.cid(), block);
    if (node.kind() == Kind.FILE) {
      FilePart range =
          parent.part() == null ? selection.of(parent.cid(), node.size()) : parent.part();
      return expect(
          parent,
          range.selector(),
          range.children(node).stream().map(part -> new Visit(part.cid(), null, part)).toList());
    }
    return expect(
        parent,
        "dag-scope=entity",
        node.links().stream()
            .filter(link -> node.kind() == Kind.SHARD && node.entryName(link) == null)
            .map(link -> new Visit(link.cid(), null, null))
            .toList());
  }

  private List<Visit> expect(Visit parent, String selector, List<Visit> children) {
    if (children.size() > 1) {
      blocks.expect(parent.cid(), selector + (selection.duplicates() ? "&car-dups=y" : ""));
    }
    return children;
  }
}
