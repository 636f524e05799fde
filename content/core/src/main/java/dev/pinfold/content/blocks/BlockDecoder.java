package dev.pinfold.content.blocks;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Verifies blocks and extracts their links without a daemon.
public final class BlockDecoder {

  private static final long DAG_JSON = 0x0129;

  /// The codecs without links, including plain CBOR and JSON.
  private static final Set<Long> LEAVES = Set.of(Cid.RAW, Cid.LIBP2P_KEY, 0x51L, 0x200L);

  private static final int ESCAPE_BYTES_MAX = 6;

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

  /// A link is an object whose only field has the name `/` and a string value. The scan keeps no
  /// state per level, so it has no limit on nesting, or on the length of names and numbers.
  private static List<Cid> ofDagJson(byte[] block) throws IOException {
    List<Cid> links = new ArrayList<>();
    int depth = 0;
    // The start of the innermost object while it contains only strings, and their number.
    int flatObject = -1;
    int strings = 0;
    for (int at = 0; at < block.length && depth >= 0; at++) {
      switch (block[at]) {
        case '"' -> {
          at = endOfString(block, at);
          strings++;
        }
        case '{', '[' -> {
          depth++;
          flatObject = block[at] == '{' ? at : -1;
          strings = 0;
        }
        case '}', ']' -> {
          depth--;
          if (flatObject >= 0 && strings == 2) {
            addLink(links, block, flatObject, at + 1);
          }
          flatObject = -1;
        }
        case ':', ' ', '\t', '\r', '\n' -> {}
        default -> flatObject = -1;
      }
    }
    if (depth != 0) {
      throw new IOException("the block has unbalanced brackets");
    }
    return links;
  }

  private static int endOfString(byte[] block, int start) throws IOException {
    for (int at = start + 1; at < block.length; at += block[at] == '\\' ? 2 : 1) {
      if (block[at] == '"') {
        return at;
      }
    }
    throw new IOException("the block ends in a string");
  }

  /// Parses an object with one string field, unless its name is too long to be an escaped `/`.
  private static void addLink(List<Cid> links, byte[] block, int from, int to) throws IOException {
    int name = from;
    while (block[name] != '"') {
      name++;
    }
    if (endOfString(block, name) - name - 1 <= ESCAPE_BYTES_MAX) {
      try (JsonParser json = JSON.createParser(block, from, to - from)) {
        json.nextToken();
        if ("/".equals(json.nextFieldName())) {
          links.add(Cid.parse(Objects.requireNonNullElse(json.nextTextValue(), "")));
        }
      }
    }
  }
}
