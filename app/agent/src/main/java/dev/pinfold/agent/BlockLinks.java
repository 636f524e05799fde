package dev.pinfold.agent;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Extracts the links of a block. Kubo's `refs` cannot be used for that, because it fails as a
/// whole if a linked block is missing.
final class BlockLinks {

  private static final JsonFactory JSON = new JsonFactory();

  /// The protobuf tags of `PBNode.Links` and `PBLink.Hash`.
  private static final int LINK = 2 << 3 | 2;

  private static final int HASH = 1 << 3 | 2;

  private BlockLinks() {}

  /// Returns the links of a DAG-PB block.
  static List<String> ofDagPb(byte[] block) throws IOException {
    List<String> links = new ArrayList<>();
    for (ByteBuffer link : fields(ByteBuffer.wrap(block), LINK)) {
      for (ByteBuffer hash : fields(link, HASH)) {
        byte[] cid = new byte[hash.remaining()];
        hash.get(cid);
        try {
          links.add(Cid.of(cid).toString());
        } catch (ProblemException e) {
          throw new IOException("a link is not a CID", e);
        }
      }
    }
    return links;
  }

  /// Returns the values of the fields with a tag. DAG-PB has only integers and byte strings.
  private static List<ByteBuffer> fields(ByteBuffer message, int wanted) throws IOException {
    List<ByteBuffer> found = new ArrayList<>();
    while (message.hasRemaining()) {
      long tag = varint(message);
      long value = varint(message);
      if ((tag & 7) == 2 && value >= 0 && value <= message.remaining()) {
        if (tag == wanted) {
          found.add(message.slice(message.position(), (int) value));
        }
        message.position(message.position() + (int) value);
      } else if ((tag & 7) != 0) {
        throw new IOException("the block is not valid DAG-PB");
      }
    }
    return found;
  }

  private static long varint(ByteBuffer message) throws IOException {
    long value = 0;
    for (int shift = 0; shift < 64 && message.hasRemaining(); shift += 7) {
      byte next = message.get();
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IOException("the block is not valid DAG-PB");
  }

  /// Returns the links of a DAG-JSON document, which are objects of the form `{"/":"CID"}`.
  static List<String> ofDagJson(byte[] document) throws IOException {
    List<String> links = new ArrayList<>();
    try (JsonParser parser = JSON.createParser(document)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.VALUE_STRING
            && "/".equals(parser.currentName())
            && parser.getParsingContext().getEntryCount() == 1) {
          String text = parser.getText();
          if (parser.nextToken() == JsonToken.END_OBJECT && isCid(text)) {
            links.add(text);
          }
        }
      }
    }
    return links;
  }

  private static boolean isCid(String text) {
    try {
      Cid _ = Cid.parse(text);
      return true;
    } catch (ProblemException _) {
      return false;
    }
  }
}
