package dev.pinfold.bench;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompressionType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// The bare RocksDB baseline, which stores each document as one JSON value. It uses the engine's
/// RocksDB options where they affect the result.
final class RawStore implements AutoCloseable {

  private static final JsonFactory FACTORY = new JsonFactory();
  static final ObjectMapper MAPPER = new ObjectMapper(FACTORY);

  /// As long as the change record of a small commit, with the envelope of the journal.
  private static final byte[] CHANGE = new byte[100];

  private final RocksDB db;
  private final ColumnFamilyHandle changes;
  private long commits;
  private final WriteOptions buffered = new WriteOptions();

  RawStore(Path directory) throws Exception {
    Options options =
        new Options()
            .setCreateIfMissing(true)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setLevelCompactionDynamicLevelBytes(true)
            .setWriteBufferSize(64 << 20)
            .setMaxWriteBufferNumber(4)
            .setMaxBackgroundJobs(2)
            .setTableFormatConfig(
                new BlockBasedTableConfig()
                    .setBlockCache(new LRUCache(256 << 20))
                    .setBlockSize(8 << 10)
                    .setFilterPolicy(new BloomFilter(10)));
    this.db = RocksDB.open(options, directory.toString());
    this.changes = db.createColumnFamily(new ColumnFamilyDescriptor(key("changes")));
  }

  private static byte[] key(String id) {
    return id.getBytes(StandardCharsets.UTF_8);
  }

  /// Visits every token, as a store that refuses bad JSON must.
  void parseAndPut(String id, byte[] json) throws Exception {
    try (JsonParser parser = FACTORY.createParser(json)) {
      JsonToken token;
      while ((token = parser.nextToken()) != null) {
        if (token == JsonToken.VALUE_STRING) {
          parser.getTextLength();
        }
      }
    }
    db.put(buffered, key(id), json);
  }

  void treeAndPut(String id, byte[] json) throws Exception {
    MAPPER.readTree(json);
    db.put(buffered, key(id), json);
  }

  void put(String id, byte[] json) throws Exception {
    db.put(buffered, key(id), json);
  }

  /// Makes the calls of a commit, and does nothing else: one look-up, and one batch with a record
  /// and a change.
  void commit(String id, byte[] record) throws Exception {
    db.get(key(id));
    try (WriteBatch batch = new WriteBatch()) {
      batch.put(key(id), record);
      batch.put(changes, ByteBuffer.allocate(Long.BYTES).putLong(++commits).array(), CHANGE);
      db.write(buffered, batch);
    }
  }

  void lookUp(String id) throws Exception {
    db.get(key(id));
  }

  byte[] getStreamed(String id) throws Exception {
    byte[] json = db.get(key(id));
    ByteArrayOutputStream out = new ByteArrayOutputStream(json.length);
    try (JsonParser parser = FACTORY.createParser(json);
        JsonGenerator generator = FACTORY.createGenerator(out)) {
      while (parser.nextToken() != null) {
        generator.copyCurrentEvent(parser);
      }
    }
    return out.toByteArray();
  }

  byte[] getTree(String id) throws Exception {
    return MAPPER.writeValueAsBytes(MAPPER.readTree(db.get(key(id))));
  }

  /// Reads one field, parsing no further than it.
  String fieldStreamed(String id, String field) throws Exception {
    try (JsonParser parser = FACTORY.createParser(db.get(key(id)))) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        boolean found = parser.currentName().equals(field);
        parser.nextToken();
        if (found) {
          return parser.getText();
        }
        parser.skipChildren();
      }
    }
    throw new IllegalArgumentException("no field " + field);
  }

  String fieldTree(String id, String field) throws Exception {
    return MAPPER.readTree(db.get(key(id))).get(field).asText();
  }

  void setField(String id, String field, String value) throws Exception {
    ObjectNode document = (ObjectNode) MAPPER.readTree(db.get(key(id)));
    document.put(field, value);
    db.put(buffered, key(id), MAPPER.writeValueAsBytes(document));
  }

  void compact() throws Exception {
    db.compactRange();
  }

  @Override
  public void close() {
    changes.close();
    db.close();
  }
}
