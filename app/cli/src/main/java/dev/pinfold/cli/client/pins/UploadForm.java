package dev.pinfold.cli.client.pins;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.cli.client.ApiClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A file or a directory tree as the multipart body of an upload. Files are opened one at a time
/// while the body is read.
///
/// Not thread-safe.
final class UploadForm extends InputStream {

  /// @param head the boundary and the headers of the part, and the target of a symbolic link
  /// @param file the file whose content follows, or null
  private record Part(byte[] head, @Nullable Path file, long length) {}

  private final String boundary = UUID.randomUUID().toString();
  private final Deque<Part> parts = new ArrayDeque<>();
  private final long length;
  private InputStream current = InputStream.nullInputStream();
  private @Nullable Path nextFile;
  private LongConsumer progress = _ -> {};
  private long sent;

  /// Lists the content of `root`. Symbolic links inside a directory are uploaded as links.
  ///
  /// @param hidden whether to include entries whose names start with a dot
  UploadForm(Path root, String name, boolean hidden) throws IOException {
    add(root.toRealPath(), name, hidden);
    parts.add(new Part(("\r\n--" + boundary + "--\r\n").getBytes(UTF_8), null, 0));
    this.length = parts.stream().mapToLong(part -> part.head().length + part.length()).sum();
  }

  private void add(Path path, String name, boolean hidden) throws IOException {
    BasicFileAttributes attributes =
        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (attributes.isSymbolicLink()) {
      String target = Files.readSymbolicLink(path).toString();
      parts.add(new Part(head(name, "application/symlink", target), null, 0));
    } else if (attributes.isRegularFile()) {
      parts.add(new Part(head(name, "application/octet-stream", ""), path, attributes.size()));
    } else if (attributes.isDirectory()) {
      parts.add(new Part(head(name, "application/x-directory", ""), null, 0));
      List<Path> children;
      try (Stream<Path> listed = Files.list(path)) {
        children = listed.sorted().toList();
      }
      for (Path child : children) {
        String childName = String.valueOf(child.getFileName());
        if (hidden || !childName.startsWith(".")) {
          add(child, name + "/" + childName, hidden);
        }
      }
    } else {
      throw new FileSystemException(path.toString(), null, "not a regular file or a directory");
    }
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

  String contentType() {
    return "multipart/form-data; boundary=" + boundary;
  }

  /// Returns the length of the body, if no file changes.
  long length() {
    return length;
  }

  /// Passes the number of bytes read so far to `listener` after each read.
  void onProgress(LongConsumer listener) {
    progress = listener;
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
      sent += read;
      progress.accept(sent);
    }
    return read;
  }

  private boolean advance() throws IOException {
    current.close();
    current = InputStream.nullInputStream();
    Path file = nextFile;
    if (file != null) {
      nextFile = null;
      current = Files.newInputStream(file);
      return true;
    }
    Part part = parts.poll();
    if (part == null) {
      return false;
    }
    current = new ByteArrayInputStream(part.head());
    nextFile = part.file();
    return true;
  }

  @Override
  public void close() throws IOException {
    current.close();
  }
}
