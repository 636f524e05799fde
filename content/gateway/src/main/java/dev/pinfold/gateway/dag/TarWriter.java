package dev.pinfold.gateway.dag;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinfold.content.blocks.FileName;
import dev.pinfold.content.blocks.UnixFsNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/// Writes a UnixFS file or directory as a TAR file, whose top entry is named after its CID. The
/// same
/// CID always gives the same bytes.
public final class TarWriter {

  private static final int FILE_MODE = 0b110_100_100;
  private static final int DIRECTORY_MODE = 0b111_101_101;

  private final Blocks blocks;
  private final TarArchiveOutputStream tar;

  private TarWriter(Blocks blocks, OutputStream out) {
    this.blocks = blocks;
    // This encoding and the GNU extensions preserve the bytes of every name.
    this.tar = new TarArchiveOutputStream(out, ISO_8859_1.name());
    tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
    tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
  }

  public static void write(Blocks blocks, DagPath path, OutputStream out) throws IOException {
    TarWriter writer = new TarWriter(blocks, out);
    writer.add(path, List.of(path.cid().toString()));
    writer.tar.finish();
  }

  private void add(DagPath path, List<String> name) throws IOException {
    blocks.enter(path);
    UnixFsNode node = blocks.node(path.cid());
    tar.putArchiveEntry(header(path, node, String.join("/", name)));
    if (node.kind() == UnixFsNode.Kind.FILE) {
      new FilePart(path.cid(), node.size(), 0, node.size()).writeTo(tar, blocks, node);
    }
    tar.closeArchiveEntry();
    if (node.isDirectory()) {
      if (node.links().size() > 1) {
        blocks.expect(path.cid(), "dag-scope=all&car-dups=y");
      }
      Directories.forEach(
          blocks,
          node,
          entry -> add(path.child(entry.name(), entry.cid()), join(path, name, entry.name())));
    }
  }

  private static TarArchiveEntry header(DagPath path, UnixFsNode node, String name) {
    TarArchiveEntry entry =
        switch (node.kind()) {
          case FILE -> new TarArchiveEntry(name, TarConstants.LF_NORMAL);
          case DIRECTORY, SHARD -> new TarArchiveEntry(name + "/", TarConstants.LF_DIR);
          case SYMLINK -> new TarArchiveEntry(name, TarConstants.LF_SYMLINK);
          case OTHER -> throw DagException.unsupported(path.cid(), "a TAR file needs UnixFS");
        };
    if (entry.isSymbolicLink()) {
      entry.setLinkName(ISO_8859_1.decode(node.data().duplicate()).toString());
    }
    entry.setSize(node.kind() == UnixFsNode.Kind.FILE ? node.size() : 0);
    entry.setMode(node.mode() > 0 ? node.mode() : node.isDirectory() ? DIRECTORY_MODE : FILE_MODE);
    entry.setModTime(FileTime.from(Objects.requireNonNullElse(node.modified(), Instant.EPOCH)));
    return entry;
  }

  /// Appends an entry's name, which can contain slashes and dot segments.
  private static List<String> join(DagPath directory, List<String> parent, FileName name) {
    List<String> joined = new ArrayList<>(parent);
    for (String segment : name.octets().split("/", -1)) {
      if (segment.contains("\0") || (segment.equals("..") && joined.size() == 1)) {
        throw DagException.malformed(directory.cid(), "an entry would be outside the archive");
      }
      if (segment.equals("..")) {
        joined.removeLast();
      } else if (new FileName(segment).isSegment()) {
        joined.add(segment);
      }
    }
    return joined;
  }
}
