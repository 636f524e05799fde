package dev.pinfold.gateway.dag;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.BlockDecoder;
import dev.pinfold.content.blocks.FileName;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Follows paths and links in DAG-CBOR and DAG-JSON documents.
public final class Documents {

  public static final long CBOR = 0x51;
  public static final long JSON = 0x0200;
  public static final long DAG_JSON = 0x0129;
  private static final long DAG_JOSE = 0x85;
  private static final int LINK_TAG = 42;

  private static final JsonFactory JSON_PARSERS = new JsonFactory();
  private static final CBORFactory CBOR_PARSERS = new CBORFactory();

  /// The value at which a path leaves a block or ends.
  ///
  /// @param segments the number of segments that lead to the value
  /// @param link null if the value is not a link
  record Field(int segments, @Nullable Cid link) {}

  private Documents() {}

  /// Returns whether a CID has one of the JSON and CBOR codecs.
  public static boolean isDocument(Cid cid) {
    return isJson(cid) || cid.codec() == CBOR || cid.codec() == Cid.DAG_CBOR;
  }

  public static boolean isJson(Cid cid) {
    return cid.codec() == JSON || cid.codec() == DAG_JSON;
  }

  /// Follows a path to its first link or its end. Returns null if the path does not exist.
  static @Nullable Field find(Cid cid, byte[] block, List<FileName> path) {
    try (JsonParser parser = (isJson(cid) ? JSON_PARSERS : CBOR_PARSERS).createParser(block)) {
      parser.nextToken();
      for (int used = 1; used <= path.size(); used++) {
        if (!descend(parser, path.get(used - 1).text())) {
          return null;
        }
        Cid link = link(cid, block, parser);
        if (link != null) {
          return new Field(used, link);
        }
      }
      return new Field(path.size(), null);
    } catch (IOException | ProblemException e) {
      throw DagException.malformed(cid, e);
    }
  }

  /// Moves from the start of a map or list to one of its values, and returns whether that exists.
  private static boolean descend(JsonParser parser, String key) throws IOException {
    boolean map = parser.hasToken(JsonToken.START_OBJECT);
    if (!map && !parser.hasToken(JsonToken.START_ARRAY)) {
      return false;
    }
    int index = 0;
    for (JsonToken token = parser.nextValue();
        token != null && !token.isStructEnd();
        token = parser.nextValue()) {
      if (key.equals(map ? parser.currentName() : Integer.toString(index++))) {
        return true;
      }
      parser.skipChildren();
    }
    return false;
  }

  /// Returns the current value if it is a link. Otherwise the parser can continue at that value.
  private static @Nullable Cid link(Cid cid, byte[] block, JsonParser parser) throws IOException {
    if (cid.codec() == Cid.DAG_CBOR
        && parser instanceof CBORParser cbor
        && cbor.getCurrentTag() == LINK_TAG) {
      byte[] bytes = cbor.getBinaryValue();
      return Cid.of(Arrays.copyOfRange(bytes, Math.min(1, bytes.length), bytes.length));
    }
    if (cid.codec() != DAG_JSON || !parser.hasToken(JsonToken.START_OBJECT)) {
      return null;
    }
    int start = (int) parser.currentTokenLocation().getByteOffset();
    try (JsonParser ahead = JSON_PARSERS.createParser(block, start, block.length - start)) {
      ahead.nextToken();
      String text = "/".equals(ahead.nextFieldName()) ? ahead.nextTextValue() : null;
      return text != null && ahead.nextToken() == JsonToken.END_OBJECT ? Cid.parse(text) : null;
    }
  }

  /// Returns all links of a block of any codec.
  ///
  /// @throws DagException if the codec is unknown
  public static List<Cid> links(Cid cid, byte[] block) {
    try {
      List<Cid> links =
          cid.codec() == DAG_JOSE ? payload(block) : BlockDecoder.links(cid.codec(), block);
      if (links == null) {
        throw DagException.unsupported(cid, "the links of its codec cannot be read");
      }
      return links;
    } catch (IOException | ProblemException e) {
      throw DagException.malformed(cid, e);
    }
  }

  /// The only link of DAG-JOSE is the payload of a signature.
  private static List<Cid> payload(byte[] block) throws IOException {
    try (JsonParser parser = CBOR_PARSERS.createParser(block)) {
      parser.nextToken();
      return descend(parser, "payload") ? List.of(Cid.of(parser.getBinaryValue())) : List.of();
    }
  }
}
