package dev.pinfold.mongo;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.mongo.commands.ServerCommands;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.bson.BSONException;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBinaryReader;
import org.bson.BsonBinarySubType;
import org.bson.BsonBinaryWriter;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.codecs.BsonValueCodec;
import org.bson.codecs.DecoderContext;
import org.bson.codecs.EncoderContext;
import org.bson.io.BasicOutputBuffer;

/// A wire protocol request: OP_MSG, or the OP_QUERY that drivers use for the handshake.
///
/// @param bytes the complete message, including its header
record Message(ByteBuffer bytes) {
  static final int HEADER_BYTES = 16;

  private static final int SECTIONS_MAX = 16;
  private static final String TOO_LARGE = "the response exceeds the maximum message size";

  /// The most that a value needs for its type, array index, length and fixed-size data.
  private static final int VALUE_BYTES = 25;

  private static final int REPLY = 1;
  private static final int QUERY = 2_004;
  private static final int MSG = 2_013;
  private static final int HAS_CHECKSUM = 1;
  private static final int WANTS_NO_ANSWER = 2;
  private static final int UNKNOWN_FLAGS = 0xFFFC;
  private static final DecoderContext DECODING = DecoderContext.builder().build();
  private static final EncoderContext ENCODING = EncoderContext.builder().build();
  private static final BsonValueCodec VALUES = new BsonValueCodec();

  private boolean isQuery() {
    return bytes.getInt(12) == QUERY;
  }

  private int flags() {
    return isQuery() ? 0 : bytes.getInt(HEADER_BYTES);
  }

  /// Returns whether the opcode and flags are supported.
  boolean isKnown() {
    return isQuery() || (bytes.getInt(12) == MSG && (flags() & UNKNOWN_FLAGS) == 0);
  }

  boolean wantsAnswer() {
    return (flags() & WANTS_NO_ANSWER) == 0;
  }

  /// Decodes the command. Document sequences become array fields.
  BsonDocument command() {
    return parse(reader -> VALUES.decode(reader, DECODING).asDocument());
  }

  /// Estimates the heap that the message and its decoded command take, without decoding it.
  long heapBytes() {
    AtomicLong fields = new AtomicLong();
    BsonDocument empty = new BsonDocument();
    parse(
        reader -> {
          fields.addAndGet(count(reader));
          return empty;
        });
    return 3L * bytes.capacity() + fields.get() * MemoryBudget.FIELD_BYTES;
  }

  /// Skips the current value, and returns the number of values in it. Containers count twice.
  private static long count(BsonBinaryReader reader) {
    BsonType type = reader.getCurrentBsonType();
    switch (type) {
      case DOCUMENT -> reader.readStartDocument();
      case ARRAY -> reader.readStartArray();
      case JAVASCRIPT_WITH_SCOPE -> {
        reader.readJavaScriptWithScope();
        reader.readStartDocument();
      }
      default -> {
        reader.skipValue();
        return 1;
      }
    }
    long count = 2;
    while (reader.readBsonType() != BsonType.END_OF_DOCUMENT) {
      if (type != BsonType.ARRAY) {
        reader.skipName();
      }
      count += count(reader);
    }
    if (type == BsonType.ARRAY) {
      reader.readEndArray();
    } else {
      reader.readEndDocument();
    }
    return count;
  }

  private BsonDocument parse(Function<BsonBinaryReader, BsonDocument> decoder) {
    try {
      bytes.clear().position(HEADER_BYTES + Integer.BYTES);
      return isQuery() ? query(decoder) : sections(decoder);
    } catch (BSONException
        | BufferUnderflowException
        | IndexOutOfBoundsException
        | IllegalArgumentException e) {
      throw Code.FAILED_TO_PARSE.of("the message is malformed: " + e.getMessage());
    }
  }

  private BsonDocument query(Function<BsonBinaryReader, BsonDocument> decoder) {
    Code.NOT_IMPLEMENTED.unless(
        name().equals("admin.$cmd"),
        "OP_QUERY is supported only for the handshake: use a newer driver");
    bytes.getLong();
    BsonDocument query = document(decoder);
    return query.getDocument("$query", query).append("$db", Values.of("admin"));
  }

  private BsonDocument sections(Function<BsonBinaryReader, BsonDocument> decoder) {
    if ((flags() & HAS_CHECKSUM) != 0) {
      int end = bytes.limit() - Integer.BYTES;
      CRC32C sum = new CRC32C();
      sum.update(bytes.slice(0, end));
      Code.FAILED_TO_PARSE.unless(
          (int) sum.getValue() == bytes.getInt(end), "message checksum mismatch");
      bytes.limit(Math.max(end, bytes.position()));
    }
    BsonDocument command = new BsonDocument();
    BsonDocument sequences = new BsonDocument();
    for (int sections = 1; bytes.hasRemaining(); sections++) {
      Code.FAILED_TO_PARSE.unless(sections <= SECTIONS_MAX, "the message has too many sections");
      if (bytes.get() == 0) {
        command = document(decoder);
      } else {
        int end = bytes.position() + bytes.getInt();
        BsonArray sequence = new BsonArray();
        sequences.put(name(), sequence);
        while (bytes.position() < end) {
          sequence.add(document(decoder));
        }
      }
    }
    command.putAll(sequences);
    return command;
  }

  private String name() {
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    for (byte each = bytes.get(); each != 0; each = bytes.get()) {
      name.write(each);
    }
    return name.toString(UTF_8);
  }

  private BsonDocument document(Function<BsonBinaryReader, BsonDocument> decoder) {
    int length = bytes.getInt(bytes.position());
    try (BsonBinaryReader reader = new Bounded(bytes.slice(bytes.position(), length))) {
      bytes.position(bytes.position() + length);
      reader.readBsonType();
      return decoder.apply(reader);
    }
  }

  /// A BSON reader that validates nesting depth and lengths.
  private static final class Bounded extends BsonBinaryReader {
    private final int length;
    private int depth;

    Bounded(ByteBuffer document) {
      super(document);
      this.length = document.limit();
    }

    @Override
    public BsonType readBsonType() {
      BsonType type = super.readBsonType();
      depth += type.isContainer() || type == BsonType.JAVASCRIPT_WITH_SCOPE ? 1 : 0;
      depth -= type == BsonType.END_OF_DOCUMENT ? 1 : 0;
      Code.OVERFLOW.unless(depth <= Values.DEPTH_MAX, "a document is nested too deeply");
      return type;
    }

    @Override
    protected BsonBinary doReadBinaryData() {
      int size = doPeekBinarySize();
      Code.FAILED_TO_PARSE.unless(
          size <= length
              && (size >= Integer.BYTES
                  || doPeekBinarySubType() != BsonBinarySubType.OLD_BINARY.getValue()),
          "binary data has an invalid length");
      return super.doReadBinaryData();
    }
  }

  /// Returns an upper bound for the encoded size of a value and its array index.
  private static long encodedBytes(BsonValue value, long before) {
    long bytes = before + VALUE_BYTES;
    switch (value) {
      case BsonDocument document -> {
        for (Map.Entry<String, BsonValue> field : document.entrySet()) {
          bytes = encodedBytes(field.getValue(), bytes + utf8Bytes(field.getKey()));
        }
      }
      case BsonArray array -> {
        for (BsonValue element : array) {
          bytes = encodedBytes(element, bytes);
        }
      }
      case BsonString text -> bytes += utf8Bytes(text.getValue());
      default -> bytes += Values.length(value);
    }
    Code.B_S_O_N_OBJECT_TOO_LARGE.unless(bytes <= 3L * ServerCommands.MESSAGE_BYTES_MAX, TOO_LARGE);
    return bytes;
  }

  private static long utf8Bytes(String text) {
    long bytes = text.length();
    for (int at = 0; at < text.length(); at++) {
      bytes += text.charAt(at) < 0x80 ? 0 : text.charAt(at) < 0x800 ? 1 : 2;
    }
    return bytes;
  }

  /// Encodes the response to this message. The buffer is allocated once, and charged to the budget.
  BasicOutputBuffer answer(BsonDocument document, MemoryBudget memory) {
    long size = encodedBytes(document, 4L * HEADER_BYTES);
    // The command has run, so its response is sent even if memory is short.
    memory.resetTo(memory.held() + size);
    BasicOutputBuffer out = new BasicOutputBuffer((int) size);
    out.writeInt64(0);
    out.writeInt32(bytes.getInt(4));
    out.writeInt32(isQuery() ? REPLY : MSG);
    out.writeInt32(0);
    if (isQuery()) {
      // OP_REPLY fields: cursor id 0, starting position 0, one document.
      out.writeInt64(0);
      out.writeInt32(0);
      out.writeInt32(1);
    } else {
      out.writeByte(0);
    }
    VALUES.encode(new BsonBinaryWriter(out), document, ENCODING);
    Code.B_S_O_N_OBJECT_TOO_LARGE.unless(
        out.getSize() <= ServerCommands.MESSAGE_BYTES_MAX, TOO_LARGE);
    out.writeInt32(0, out.getSize());
    return out;
  }
}
