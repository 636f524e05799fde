package dev.pinfold.cli.client.pins;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Sha256;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.TusClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A file or a directory tree as the multipart body of an upload. Files are opened one at a time
/// while the body is read.
///
/// Not thread-safe.
final class UploadForm implements TusClient.Form {

  /// @param head the boundary and the headers of the part, and the target of a symbolic link
  /// @param file the file whose content follows, or null
  private record Part(byte[] head, @Nullable ListedFile file) {
    long length() {
      return head.length + (file == null ? 0 : file.size());
    }
  }

  /// A regular file as it was when it was listed.
  private record ListedFile(Path path, long size, FileTime modified, @Nullable Object inode) {

    ListedFile(Path path, BasicFileAttributes attributes) {
      this(path, attributes.size(), attributes.lastModifiedTime(), attributes.fileKey());
    }

    void checkUnchanged() throws IOException {
      if (!equals(new ListedFile(path, Files.readAttributes(path, BasicFileAttributes.class)))) {
        throw changed();
      }
    }

    IOException changed() {
      return new FileSystemException(path.toString(), null, "the file changed during the upload");
    }
  }

  /// @param content the target of a symbolic link, or an empty string
  private record Entry(String name, String type, String content, @Nullable ListedFile file) {}

  private final List<Entry> entries = new ArrayList<>();
  private final String resumeKey;
  private final String boundary;
  private final List<Part> parts = new ArrayList<>();
  private final List<String> skipped = new ArrayList<>();
  private final long length;
  private LongConsumer progress = _ -> {};

  /// Lists the content of `root`. Symbolic links inside a directory are uploaded as links.
  ///
  /// @param hidden whether to include entries whose names start with a dot
  /// @param credential keeps others from computing the boundary and the resume key
  UploadForm(Path root, String name, boolean hidden, String credential) throws IOException {
    add(root.toRealPath(), name, hidden);
    byte[] key = Sha256.of(credential);
    for (Entry entry : entries) {
      key = Sha256.of(HexFormat.of().formatHex(key) + entry);
    }
    this.resumeKey = HexFormat.of().formatHex(key);
    this.boundary = UUID.nameUUIDFromBytes(key).toString();
    for (Entry entry : entries) {
      parts.add(new Part(head(entry.name(), entry.type(), entry.content()), entry.file()));
    }
    parts.add(new Part(("\r\n--" + boundary + "--\r\n").getBytes(UTF_8), null));
    this.length = parts.stream().mapToLong(Part::length).sum();
  }

  private void add(Path path, String name, boolean hidden) throws IOException {
    BasicFileAttributes attributes =
        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (attributes.isSymbolicLink()) {
      String target = text(Files.readSymbolicLink(path), path);
      entries.add(new Entry(name, "application/symlink", target, null));
    } else if (attributes.isRegularFile()) {
      entries.add(
          new Entry(name, "application/octet-stream", "", new ListedFile(path, attributes)));
    } else if (attributes.isDirectory()) {
      entries.add(new Entry(name, "application/x-directory", "", null));
      List<Path> children;
      try (Stream<Path> listed = Files.list(path)) {
        children = listed.sorted().toList();
      }
      for (Path child : children) {
        Path childName = Objects.requireNonNull(child.getFileName());
        if (hidden || !childName.toString().startsWith(".")) {
          add(child, name + "/" + text(childName, child), hidden);
        } else {
          skipped.add(name + "/" + childName);
        }
      }
    } else {
      throw new FileSystemException(path.toString(), null, "not a regular file or a directory");
    }
  }

  /// Rejects a name whose bytes the conversion to text would change.
  private static String text(Path name, Path file) throws IOException {
    String text = name.toString();
    if (text.indexOf('\uFFFD') >= 0 && !name.equals(Path.of(text))) {
      throw new FileSystemException(
          file.toString(), null, "the name or link target is not UTF-8; rename the file");
    }
    return text;
  }

  /// Returns the hidden files and directories that the form omits.
  List<String> skipped() {
    return skipped;
  }

  private byte[] head(String name, String type, String content) {
    return ((parts.isEmpty() ? "--" : "\r\n--")
            + boundary
            + "\r\nContent-Disposition: form-data; name=\"file\"; filename=\""
            + ApiClient.encode(name)
            + "\"\r\nContent-Type: "
            + type
            + "\r\n\r\n"
            + content)
        .getBytes(UTF_8);
  }

  @Override
  public String contentType() {
    return "multipart/form-data; boundary=" + boundary;
  }

  @Override
  public String resumeKey() {
    return resumeKey;
  }

  /// Returns the length of the body, if no file changes.
  @Override
  public long length() {
    return length;
  }

  /// Passes the number of bytes read so far to `listener` after each read.
  void onProgress(LongConsumer listener) {
    progress = listener;
  }

  /// Reads the whole body, with the current content of each file.
  InputStream read() {
    return new Body(0, false);
  }

  /// Reads the rest of the body. If a file has changed, the stream fails before the final boundary,
  /// so the server never pins a mixture of two versions.
  @Override
  public InputStream readFrom(long offset) throws IOException {
    for (Part part : parts) {
      if (part.file() != null) {
        part.file().checkUnchanged();
      }
    }
    return new Body(offset, true);
  }

  private final class Body extends InputStream {
    private final Iterator<Part> remaining = parts.iterator();
    private final boolean exact;
    private InputStream current = InputStream.nullInputStream();
    private @Nullable Part part;
    private boolean inFile;
    private long partEnd;
    private long position;

    /// @param exact whether each file must be as it was listed
    Body(long offset, boolean exact) {
      this.position = offset;
      this.exact = exact;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int count) throws IOException {
      int read = current.read(bytes, offset, count);
      while (read < 0 && advance()) {
        read = current.read(bytes, offset, count);
      }
      if (read > 0) {
        position += read;
        if (exact && position > partEnd) {
          throw Objects.requireNonNull(Objects.requireNonNull(part).file()).changed();
        }
        progress.accept(position);
      }
      return read;
    }

    private boolean advance() throws IOException {
      current.close();
      current = InputStream.nullInputStream();
      ListedFile file = part == null ? null : part.file();
      if (file != null && !inFile) {
        inFile = true;
        current = Files.newInputStream(file.path());
        if (exact) {
          current.skipNBytes(file.size() - (partEnd - position));
        }
        return true;
      }
      if (file != null && exact) {
        file.checkUnchanged();
        if (position != partEnd) {
          throw file.changed();
        }
      }
      do {
        part = remaining.hasNext() ? remaining.next() : null;
        if (part == null) {
          return false;
        }
        partEnd += part.length();
      } while (exact && partEnd <= position);
      inFile = false;
      byte[] head = part.head();
      int sent = exact ? (int) Math.min(head.length, part.length() - (partEnd - position)) : 0;
      current = new ByteArrayInputStream(head, sent, head.length - sent);
      return true;
    }

    @Override
    public void close() throws IOException {
      current.close();
    }
  }
}
