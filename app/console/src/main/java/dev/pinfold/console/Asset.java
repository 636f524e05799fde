package dev.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Properties;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// A static file of the console, loaded from this package's resources or, for names under
/// `lit-html/`, from that library's WebJar.
///
/// @param packed the gzip-compressed content
/// @param tag the `ETag`, which is weak because both encodings share it
record Asset(String type, byte[] bytes, byte[] packed, String tag) {

  private static final String LIBRARY = "lit-html/";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

  /// Loads the named file, or returns null if it does not exist.
  static @Nullable Asset read(String name) {
    try (InputStream in = Asset.class.getResourceAsStream(resource(name))) {
      return in == null
          ? null
          : of(
              TYPES.get(name.substring(name.indexOf('.') + 1)) + "; charset=utf-8",
              in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns a copy in which a string is replaced.
  Asset replace(String target, String replacement) {
    return of(type, new String(bytes, UTF_8).replace(target, replacement).getBytes(UTF_8));
  }

  private static Asset of(String type, byte[] bytes) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    CRC32C sum = new CRC32C();
    sum.update(bytes);
    return new Asset(
        type, bytes, packed.toByteArray(), "W/\"%x-%x\"".formatted(bytes.length, sum.getValue()));
  }

  private static String resource(String name) throws IOException {
    if (!name.startsWith(LIBRARY)) {
      return name;
    }
    Properties library = new Properties();
    try (InputStream in =
        Asset.class.getResourceAsStream(
            "/META-INF/maven/org.webjars.npm/lit-html/pom.properties")) {
      library.load(in);
    }
    return "/META-INF/resources/webjars/"
        + LIBRARY
        + library.getProperty("version")
        + "/"
        + name.substring(LIBRARY.length());
  }
}
