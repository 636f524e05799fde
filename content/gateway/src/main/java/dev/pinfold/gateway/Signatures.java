package dev.pinfold.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Detects the formats that browsers display or load, with the type names that Kubo sends.
///
/// Apache Tika is unsuitable: it reports ordinary MP4 files as QuickTime and WebM as Matroska, and
/// takes five times as long as the rest of a small response.
final class Signatures {

  private record Signature(String type, Pattern start) {

    Signature(String type, String start) {
      this(type, Pattern.compile(start, Pattern.DOTALL));
    }

    @SuppressWarnings("JdkObsolete") // Only `hitEnd` shows that further bytes could match.
    boolean canStartWith(int first) {
      Matcher matcher = start.matcher(Character.toString(first));
      return matcher.lookingAt() || matcher.hitEnd();
    }
  }

  /// A byte order mark and white space.
  private static final String BLANK = "(?:\\xEF\\xBB\\xBF)?\\s*+";

  /// XML declarations, comments and document types.
  private static final String PROLOG = "(?:<\\?[^>]*+>|<!--.*?-->|<![A-Z][^>]*+>|\\s++)*+";

  private static final String HTML_TAG =
      "(?i:<(?:!doctype html|html|head|body|script|iframe|h1|div|font|table|a|style|title|b|br|p)"
          + "[\\s>])";

  /// The first match decides.
  private static final List<Signature> ALL =
      List.of(
          new Signature("image/png", "\\x89PNG\\r\\n\\x1A\\n"),
          new Signature("image/jpeg", "\\xFF\\xD8\\xFF"),
          new Signature("image/gif", "GIF8[79]a"),
          new Signature("image/webp", "RIFF....WEBP"),
          new Signature("image/avif", "....ftypavi[fs]"),
          new Signature("image/heic", "....ftyphei[cx]"),
          new Signature("image/tiff", "II\\*\\x00|MM\\x00\\*"),
          new Signature("image/bmp", "BM.{12}.\\x00{3}"),
          new Signature("image/x-icon", "\\x00\\x00\\x01\\x00[^\\x00]\\x00"),
          new Signature("audio/x-m4a", "....ftypM4A "),
          new Signature("video/quicktime", "....ftypqt  "),
          new Signature("video/mp4", "\\x00...ftyp"),
          new Signature("video/webm", "\\x1A\\x45\\xDF\\xA3.{0,64}\\x42\\x82.webm"),
          new Signature("video/x-matroska", "\\x1A\\x45\\xDF\\xA3"),
          new Signature("video/x-msvideo", "RIFF....AVI "),
          new Signature("video/mp2t", "G\\x40[\\x00\\x11].{185}G.{187}G"),
          new Signature("video/ogg", "OggS\\x00.{23}(?:\\x80theora|fishead)"),
          new Signature("audio/ogg", "OggS\\x00"),
          new Signature("audio/wav", "RIFF....WAVE"),
          new Signature("audio/flac", "fLaC\\x00"),
          new Signature("audio/mpeg", "ID3[\\x02-\\x04]|\\xFF[\\xE2\\xE3\\xF2\\xF3\\xFA\\xFB]"),
          new Signature("model/gltf-binary", "glTF[\\x01\\x02]\\x00"),
          new Signature("font/woff", "wOFF"),
          new Signature("font/woff2", "wOF2"),
          new Signature("application/wasm", "\\x00asm"),
          new Signature("application/pdf", "%PDF-"),
          new Signature("application/zip", "PK\\x03\\x04"),
          new Signature("application/gzip", "\\x1F\\x8B"),
          new Signature("image/svg+xml", BLANK + PROLOG + "<svg[\\s>]"),
          new Signature("text/html", BLANK + "(?:<!--.*?-->\\s*+)*+" + HTML_TAG),
          new Signature("text/xml", BLANK + "<\\?xml"),
          new Signature("text/plain", "[^\\x00-\\x08\\x0B\\x0E-\\x1A\\x1C-\\x1F]*+\\z"));

  /// The signatures that are possible for each first byte.
  private static final List<List<Signature>> BY_FIRST_BYTE =
      IntStream.range(0, 256)
          .mapToObj(first -> ALL.stream().filter(each -> each.canStartWith(first)).toList())
          .toList();

  private Signatures() {}

  /// Returns the media type of a file with these first bytes.
  static String typeOf(byte[] start) {
    String text = new String(start, ISO_8859_1);
    for (Signature signature : start.length == 0 ? ALL : BY_FIRST_BYTE.get(start[0] & 0xff)) {
      if (signature.start().matcher(text).lookingAt()) {
        return signature.type();
      }
    }
    return "application/octet-stream";
  }
}
