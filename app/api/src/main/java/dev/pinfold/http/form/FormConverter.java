package dev.pinfold.http.form;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Copies the files of a client's form into a form that Kubo reads as the client intended. One
/// object converts one form.
public final class FormConverter {

  /// The limit on the bytes of a form that are not file content: headers, boundaries, text fields
  /// and the indexes of CAR files.
  public static final long OVERHEAD_BYTES_MAX = 256 << 20;

  /// A lower bound for the boundary and the headers of a part that has a file name.
  public static final int PART_BYTES_MIN = 48;

  private static final int NAME_BYTES_MAX = 8 << 10;

  /// The interpretation of a form.
  public enum Dialect {
    /// File names are literal, unless a part shows that a client of Kubo wrote the form. Text
    /// fields are ignored.
    BROWSER,
    /// File names are URL-encoded. Text fields are ignored.
    ENCODED,
    /// File names are URL-encoded, and every part is a file.
    KUBO
  }

  /// Copies the content of one file. It must close neither stream.
  public interface Copier {
    void copy(String name, InputStream content, OutputStream out) throws IOException;
  }

  private final String boundary = UUID.randomUUID().toString();
  private final Dialect dialect;
  private final @Nullable FormTree tree;
  private boolean encoded;
  private long overhead;
  private int files;

  /// @param tree null if the names of the parts have no meaning, as for CAR files
  public FormConverter(Dialect dialect, @Nullable FormTree tree) {
    this.dialect = dialect;
    this.tree = tree;
    this.encoded = dialect != Dialect.BROWSER;
  }

  /// Returns the content type of the converted form.
  public String contentType() {
    return "multipart/form-data; boundary=" + boundary;
  }

  /// Returns the number of files and directories converted so far.
  public int files() {
    return files;
  }

  /// Reads a body to its end, and writes the converted form.
  ///
  /// @throws ProblemException `malformed_body`, `invalid_file_name`, `upload_too_large`
  public void convert(InputStream body, String contentType, Copier copier, OutputStream out)
      throws IOException {
    MultipartReader reader =
        new MultipartReader(new CountingStream(body, this::addOverhead), contentType);
    for (PartHeaders part = reader.next(); part != null; part = reader.next()) {
      if (dialect == Dialect.KUBO || !part.isTextField()) {
        convertFile(part, reader, copier, out);
      }
    }
    if (files == 0) {
      throw MultipartReader.malformed("the form contains no file");
    }
    out.write(("--" + boundary + "--\r\n").getBytes(ISO_8859_1));
  }

  /// Writes a form that contains one file with a literal name.
  public void wrap(String name, InputStream content, Copier copier, OutputStream out)
      throws IOException {
    String bytes = new String(name.getBytes(UTF_8), ISO_8859_1);
    if (tree != null) {
      tree.add(bytes, false);
    }
    writeHeaders(PartHeaders.ofFile(bytes), out);
    copier.copy(name, content, out);
    out.write(("\r\n--" + boundary + "--\r\n").getBytes(ISO_8859_1));
  }

  private void writeHeaders(PartHeaders headers, OutputStream out) throws IOException {
    files++;
    StringBuilder head = new StringBuilder("--" + boundary + "\r\n");
    headers.lines().forEach(line -> head.append(line).append("\r\n"));
    out.write(head.append("\r\n").toString().getBytes(ISO_8859_1));
  }

  private void convertFile(
      PartHeaders part, MultipartReader reader, Copier copier, OutputStream out)
      throws IOException {
    encoded |= part.isFromKuboClient();
    String name = part.fileName(encoded);
    if (name.length() > NAME_BYTES_MAX) {
      throw UploadLimit.exceeded("bytes in a file name", NAME_BYTES_MAX);
    }
    if (!encoded && name.isEmpty() && !reader.hasContent()) {
      // A browser sends such a part for a file input in which nothing is selected.
      return;
    }
    PartHeaders headers = encoded ? part : PartHeaders.ofFile(name);
    if (tree != null) {
      // ZIP archives list folders like this. Kubo would store an empty file.
      if (name.endsWith("/") && dialect != Dialect.KUBO && !part.isDirectory()) {
        if (reader.hasContent()) {
          throw FormTree.invalid(name, "a name that ends with a slash must have no content");
        }
        headers = PartHeaders.ofDirectory(name);
      }
      tree.add(name, headers.isDirectory());
    }
    writeHeaders(headers, out);
    InputStream content = new CountingStream(reader, count -> overhead -= count);
    copier.copy(
        new String(name.getBytes(ISO_8859_1), UTF_8),
        part.isSymlink() ? linkTarget(content) : content,
        out);
    out.write("\r\n".getBytes(ISO_8859_1));
  }

  /// Limits the target of a symbolic link, which Kubo reads into memory.
  private static InputStream linkTarget(InputStream content) throws IOException {
    byte[] target = content.readNBytes(NAME_BYTES_MAX + 1);
    if (target.length > NAME_BYTES_MAX) {
      throw UploadLimit.exceeded("bytes in the target of a symbolic link", NAME_BYTES_MAX);
    }
    return new ByteArrayInputStream(target);
  }

  private void addOverhead(long bytes) {
    overhead += bytes;
    if (overhead > OVERHEAD_BYTES_MAX) {
      throw UploadLimit.exceeded("bytes that are not file content", OVERHEAD_BYTES_MAX);
    }
  }
}
