package dev.pinfold.content.blocks;

import dev.pinfold.model.Cid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The part of a DAG that the gateway parameters `dag-scope` and `entity-bytes` select.
public final class DagScope {

  private static final Pattern RANGE = Pattern.compile("([-+]?\\d{1,18}):(?:([-+]?\\d{1,18})|.*)");

  /// The protobuf tags of `PBNode.Data` and `PBLink.Name`, and of the fields of UnixFS.
  private static final int DATA = 1 << 3 | 2;
  private static final int NAME = 2 << 3 | 2;
  private static final int TYPE = 1 << 3;
  private static final int FILE_SIZE = 3 << 3;
  private static final int BLOCK_SIZE = 4 << 3;
  private static final int FANOUT = 6 << 3;

  /// The UnixFS types that span several blocks.
  private static final int FILE = 2;
  private static final int SHARD = 5;

  /// A selected block, and the offset of its data in the file.
  public record Link(Cid cid, long offset) {}

  private final String scope;
  private long from;
  private long to = Long.MAX_VALUE;

  /// Creates the state for one traversal from the values of the parameters.
  public DagScope(@Nullable String scope, @Nullable String entityBytes) {
    this.scope = scope == null ? "all" : scope;
    Matcher range = RANGE.matcher(entityBytes == null ? "" : entityBytes);
    if (range.matches()) {
      from = Long.parseLong(range.group(1));
      to = range.group(2) == null ? to : Long.parseLong(range.group(2));
    }
  }

  /// Returns the selected children of a block in the order of a traversal. Pass the root first.
  ///
  /// @throws IOException if the block is malformed
  public List<Link> children(Link parent, byte[] block) throws IOException {
    long codec = parent.cid().codec();
    return switch (scope) {
      case "block" -> List.of();
      case "entity" -> codec == Cid.DAG_PB ? entity(parent.offset(), block) : List.of();
      default -> all(codec, block).stream().map(cid -> new Link(cid, 0)).toList();
    };
  }

  private static List<Cid> all(long codec, byte[] block) throws IOException {
    List<Cid> links = BlockDecoder.links(codec, block);
    return links == null ? List.of() : links;
  }

  private List<Link> entity(long offset, byte[] block) throws IOException {
    List<ByteBuffer> data = BlockLinks.fields(ByteBuffer.wrap(block), DATA);
    long type = data.isEmpty() ? 0 : number(data.getFirst(), TYPE);
    if (type == FILE) {
      return chunks(offset, data.getFirst(), BlockLinks.ofDagPb(block));
    }
    return type == SHARD ? shards(block, number(data.getFirst(), FANOUT)) : List.of();
  }

  private List<Link> chunks(long offset, ByteBuffer file, List<Cid> links) throws IOException {
    // Negative bounds count from the end of the file, whose size is in the root.
    from = from < 0 ? Math.max(0, number(file, FILE_SIZE) + from) : from;
    to = to < 0 ? Math.max(0, number(file, FILE_SIZE) + to) : to;
    List<ByteBuffer> sizes = BlockLinks.fields(file, BLOCK_SIZE);
    List<Link> selected = new ArrayList<>();
    long start = offset;
    for (int i = 0; i < Math.min(links.size(), sizes.size()) && start <= to; i++) {
      long end = start + BlockLinks.varint(sizes.get(i));
      if (end > from) {
        selected.add(new Link(links.get(i), start));
      }
      start = end;
    }
    return selected;
  }

  /// The name of a link to another shard is only a bucket number.
  private static List<Link> shards(byte[] block, long fanout) throws IOException {
    List<Cid> cids = BlockLinks.ofDagPb(block);
    List<ByteBuffer> links = BlockLinks.fields(ByteBuffer.wrap(block), BlockLinks.LINK);
    int digits = Long.toHexString(fanout - 1).length();
    List<Link> selected = new ArrayList<>();
    for (int i = 0; i < Math.min(cids.size(), links.size()); i++) {
      if (BlockLinks.fields(links.get(i), NAME).stream()
          .anyMatch(name -> name.remaining() == digits)) {
        selected.add(new Link(cids.get(i), 0));
      }
    }
    return selected;
  }

  private static long number(ByteBuffer message, int tag) throws IOException {
    List<ByteBuffer> values = BlockLinks.fields(message.duplicate(), tag);
    return values.isEmpty() ? 0 : BlockLinks.varint(values.getFirst());
  }
}
