package dev.pinfold.gateway;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.async.ByteArrayFeeder;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.model.Cid;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import org.apache.tika.metadata.Metadata;
import org.eclipse.jetty.http.MimeTypes;

/// Chooses the media type of a file from its extension, or else from its first bytes.
///
/// Thread-safe.
final class ContentTypes {

  static final int SNIFFED_BYTES = 1_024;

  private static final int CACHED_MAX = 10_000;
  private static final JsonFactory JSON = new JsonFactory();

  private final Cache<Cid, String> sniffed;

  ContentTypes(boolean cached) {
    this.sniffed =
        Caffeine.newBuilder().maximumSize(cached ? CACHED_MAX : 0).executor(Runnable::run).build();
  }

  /// Returns the value of `Content-Type`.
  ///
  /// @param start returns the first [#SNIFFED_BYTES] of the file
  String of(String name, Cid file, Supplier<byte[]> start) {
    String type = MimeTypes.DEFAULTS.getMimeByExtension(name);
    if (type == null) {
      type = sniffed.getIfPresent(file);
    }
    if (type == null) {
      type = sniff(start.get());
      sniffed.put(file, type);
    }
    // An HTML page declares its own encoding.
    return type.startsWith("text/") && !type.equals("text/html") ? type + "; charset=utf-8" : type;
  }

  private static String sniff(byte[] start) {
    try {
      String type =
          org.apache.tika.mime.MimeTypes.getDefaultMimeTypes()
              .detect(new ByteArrayInputStream(start), new Metadata())
              .getBaseType()
              .toString();
      return type.startsWith("text/") && startsAsJson(start) ? "application/json" : type;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// JSON has no signature, and the metadata of tokens is usually pinned without a name.
  private static boolean startsAsJson(byte[] start) {
    try (JsonParser parser = JSON.createNonBlockingByteArrayParser()) {
      ((ByteArrayFeeder) parser.getNonBlockingInputFeeder()).feedInput(start, 0, start.length);
      boolean structured = parser.nextToken().isStructStart();
      while (structured && parser.nextToken() != JsonToken.NOT_AVAILABLE) {
        // Parsing validates the syntax.
      }
      return structured;
    } catch (IOException _) {
      // The text is not JSON.
      return false;
    }
  }
}
