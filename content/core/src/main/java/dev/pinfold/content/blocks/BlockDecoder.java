package dev.pinfold.content.blocks;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Verifies blocks and extracts their links without a daemon.
public final class BlockDecoder {

  private static final long DAG_JSON = 0x0129;

  /// The codecs without links, including plain CBOR and JSON.
  private static final Set<Long> LEAVES = Set.of(Cid.RAW, Cid.LIBP2P_KEY, 0x51L, 0x200L);

  private static final JsonFactory JSON = new JsonFactory();

  private BlockDecoder() {}

  /// Returns whether the data has the CID's hash. It never does if the hash function is unknown.
  public static boolean matches(Cid cid, byte[] data) {
    return BlockHashes.matches(cid.multihash(), data);
  }

  /// Returns whether the CID's hash function is implemented.
  public static boolean knowsHash(Cid cid) {
    return BlockHashes.digest(cid.multihash(), new byte[0]) != null;
  }

  /// Returns the links of a block, or null if its codec is unknown.
  ///
  /// @throws IOException if the block is malformed
  public static @Nullable List<Cid> links(long codec, byte[] block) throws IOException {
    try {
      if (codec == Cid.DAG_PB) {
        return BlockLinks.ofDagPb(block);
      }
      if (codec == Cid.DAG_CBOR) {
        return BlockLinks.ofDagCbor(block);
      }
      if (codec == DAG_JSON) {
        return ofDagJson(block);
      }
      return LEAVES.contains(codec) ? List.of() : null;
    } catch (ProblemException
        | BufferUnderflowException
        | IllegalArgumentException
        | ArithmeticException e) {
      throw new IOException("the block is malformed", e);
    }
  }

  /// A link is an object whose only field has the name `/` and a string value.
  private static List<Cid> ofDagJson(byte[] block) throws IOException {
    List<Cid> links = new ArrayList<>();
    try (JsonParser json = JSON.createParser(block)) {
      String link = null;
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (link != null && token == JsonToken.END_OBJECT) {
          links.add(Cid.parse(link));
        }
        boolean firstString =
            token == JsonToken.VALUE_STRING && json.getParsingContext().getCurrentIndex() == 0;
        link = firstString && "/".equals(json.currentName()) ? json.getText() : null;
      }
    }
    return links;
  }
}
