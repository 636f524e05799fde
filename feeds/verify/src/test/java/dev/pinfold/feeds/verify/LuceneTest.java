package dev.pinfold.feeds.verify;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.search.lucene.LuceneSink;
import dev.pinfold.model.RequestId;
import dev.pinfold.systems.SystemProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.junit.jupiter.api.Tag;

/// Runs the contract on the built-in search index, and reads its files with Lucene.
@Tag("feeds")
final class LuceneTest extends SinkContract {
  /// The offset of the request's name in the field `value`.
  private static final int NAME_AT = 13;

  @Override
  SystemProcess start() throws IOException {
    return SystemProcess.disk(true);
  }

  @Override
  Sink sink(Row.Kind kind) {
    return new LuceneSink(system.data().resolve(name), pins.source);
  }

  private Path index() {
    return system.data().resolve(name).resolve("index");
  }

  /// Returns the CID, id and name of each request.
  @Override
  List<String> wanted() {
    return pins.lines().stream()
        .map(line -> line.split("\\|", 6))
        .filter(cells -> cells.length == 6)
        .map(cells -> String.join("|", cells[0], cells[3], cells[5]))
        .toList();
  }

  @Override
  List<String> lines() throws IOException {
    List<String> lines = new ArrayList<>();
    try (FSDirectory files = FSDirectory.open(index());
        DirectoryReader reader = DirectoryReader.open(files)) {
      for (LeafReaderContext segment : reader.leaves()) {
        addLines(segment.reader(), lines);
      }
    }
    return lines;
  }

  private static void addLines(LeafReader segment, List<String> lines) throws IOException {
    String[] cids = new String[segment.maxDoc()];
    TermsEnum keys = Terms.getTerms(segment, "key").iterator();
    while (keys.next() != null) {
      PostingsEnum documents = keys.postings(null);
      while (documents.nextDoc() != PostingsEnum.NO_MORE_DOCS) {
        cids[documents.docID()] = keys.term().utf8ToString();
      }
    }
    NumericDocValues high = DocValues.getNumeric(segment, "high");
    NumericDocValues low = DocValues.getNumeric(segment, "low");
    BinaryDocValues values = DocValues.getBinary(segment, "value");
    Bits live = segment.getLiveDocs();
    for (int at = 0; at < cids.length; at++) {
      if ((live == null || live.get(at))
          && high.advanceExact(at)
          && low.advanceExact(at)
          && values.advanceExact(at)) {
        UUID id = new UUID(high.longValue() ^ Long.MIN_VALUE, low.longValue() ^ Long.MIN_VALUE);
        BytesRef value = values.binaryValue();
        String text =
            new String(value.bytes, value.offset + NAME_AT, value.length - NAME_AT, UTF_8);
        lines.add(cids[at] + "|" + new RequestId(id) + "|" + text);
      }
    }
  }

  @Override
  void empty() throws IOException {
    Files.move(index(), system.data().resolve("away"));
  }

  @Override
  Map<String, JsonNode> documents() {
    throw new UnsupportedOperationException("the search index stores no documents");
  }
}
