package dev.pinfold.gateway;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.async.ByteArrayFeeder;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.eclipse.jetty.http.MimeTypes;

/// Chooses the media type of a file from its extension, or else from its first bytes.
///
/// Thread-safe.
final class ContentTypes {

  static final int SNIFFED_BYTES = 1_024;

  private static final int CACHED_MAX = 10_000;
  private static final JsonFactory JSON = new JsonFactory();

  private static final String OFFICE = "application/vnd.openxmlformats-officedocument.";

  /// The extensions that Jetty lacks and whose files have no signature of their own.
  private static final Map<String, String> EXTENSIONS =
      Map.ofEntries(
          Map.entry("md", "text/markdown"),
          Map.entry("vtt", "text/vtt"),
          Map.entry("ics", "text/calendar"),
          Map.entry("webmanifest", "application/manifest+json"),
          Map.entry("gltf", "model/gltf+json"),
          Map.entry("m3u8", "application/vnd.apple.mpegurl"),
          Map.entry("mpd", "application/dash+xml"),
          Map.entry("rss", "application/rss+xml"),
          Map.entry("atom", "application/atom+xml"),
          Map.entry("epub", "application/epub+zip"),
          Map.entry("docx", OFFICE + "wordprocessingml.document"),
          Map.entry("xlsx", OFFICE + "spreadsheetml.sheet"),
          Map.entry("pptx", OFFICE + "presentationml.presentation"));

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
    if (type == null && name.contains(".")) {
      type = EXTENSIONS.get(name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT));
    }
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
    String type = Signatures.typeOf(start);
    return type.equals("text/plain") && startsAsJson(start) ? "application/json" : type;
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
