package dev.pinfold.feeds.search.lucene;

import dev.pinfold.base.Disk;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.model.PinRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.ConcurrentMergeScheduler;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// An open Lucene index. The progress is stored in the Lucene commit.
final class LuceneCopy implements Copy {
  private static final int BUFFER_MIB = 32;

  /// The disk space to leave free, because the store shares the disk.
  private static final long ROOM_BYTES = 512 << 20;

  private final Path path;
  private final PinSource pins;
  private final Consumer<@Nullable IndexSnapshot> show;
  private final FSDirectory directory;
  private final IndexWriter writer;
  private final Entry.Tokens tokens = new Entry.Tokens();
  private @Nullable DirectoryReader reader;
  private boolean damaged;

  LuceneCopy(Path path, PinSource pins, Consumer<@Nullable IndexSnapshot> show) throws IOException {
    this.path = path;
    this.pins = pins;
    this.show = show;
    this.directory = FSDirectory.open(path);
    if (DirectoryReader.indexExists(directory)) {
      try (DirectoryReader stored = DirectoryReader.open(directory)) {
        if (!LuceneSink.FORMAT.equals(stored.getIndexCommit().getUserData().get("format"))) {
          throw new CorruptIndexException("unsupported index format", path.toString());
        }
      }
    }
    this.writer =
        new IndexWriter(
            directory,
            new IndexWriterConfig()
                .setIndexSort(Entry.ORDER)
                .setRAMBufferSizeMB(BUFFER_MIB)
                .setCommitOnClose(false)
                .setMergeScheduler(new Merges()));
  }

  /// Merges whose failure ends the writer, and not the process.
  private static final class Merges extends ConcurrentMergeScheduler {
    @Override
    protected void handleMergeException(Throwable failure) {
      System.getLogger(LuceneCopy.class.getName())
          .log(System.Logger.Level.WARNING, "a merge of the search index failed: " + failure);
    }
  }

  @Override
  public @Nullable String progress() throws IOException {
    return DirectoryReader.indexExists(directory)
        ? SegmentInfos.readLatestCommit(directory).getUserData().get("progress")
        : null;
  }

  @Override
  public void save(String progress, long stamp) throws IOException {
    writer.setLiveCommitData(Map.of("format", LuceneSink.FORMAT, "progress", progress).entrySet());
    writer.commit();
  }

  @Override
  public boolean buffers() {
    return true;
  }

  @Override
  public Map<String, Refusal> write(Batch batch) throws IOException {
    if (path.toFile().getUsableSpace() < ROOM_BYTES) {
      throw new IOException(
          "search indexing is suspended: less than "
              + (ROOM_BYTES >> 20)
              + " MiB are free in "
              + path
              + ", and the store needs that space");
    }
    writer.deleteDocuments(
        batch.keys().stream().map(key -> new Term(Entry.KEY, key)).toArray(Term[]::new));
    for (Row row : batch.rows()) {
      for (PinRequest request : ((PinRow) row).requests()) {
        writer.addDocument(new Entry(row.key(), pins.inFull(request)).fields(tokens));
      }
    }
    return Map.of();
  }

  /// A reader of all that was written.
  private DirectoryReader reader() throws IOException {
    DirectoryReader before = reader;
    DirectoryReader now =
        before == null ? DirectoryReader.open(writer) : DirectoryReader.openIfChanged(before);
    if (now != null) {
      reader = now;
      IOUtils.close(before);
    }
    return Objects.requireNonNull(reader);
  }

  @Override
  public void reached(String history, long position) throws IOException {
    show.accept(new IndexSnapshot(reader(), history, position));
  }

  /// The values of the documents of some keys, as far as there are any.
  private Map<String, List<BytesRef>> values(List<String> keys) throws IOException {
    Map<String, List<BytesRef>> found = new HashMap<>();
    List<BytesRef> sorted = keys.stream().map(BytesRef::new).sorted().toList();
    for (LeafReaderContext leaf : reader().leaves()) {
      TermsEnum terms = Terms.getTerms(leaf.reader(), Entry.KEY).iterator();
      for (BytesRef key : sorted) {
        if (terms.seekExact(key)) {
          values(
              leaf.reader(),
              terms.postings(null, PostingsEnum.NONE),
              value ->
                  found.computeIfAbsent(key.utf8ToString(), _ -> new ArrayList<>()).add(value));
        }
      }
    }
    return found;
  }

  private static void values(
      LeafReader segment, DocIdSetIterator documents, Consumer<BytesRef> each) throws IOException {
    BinaryDocValues values = DocValues.getBinary(segment, Entry.VALUE);
    Bits live = segment.getLiveDocs();
    while (documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
      if ((live == null || live.get(documents.docID())) && values.advanceExact(documents.docID())) {
        each.accept(BytesRef.deepCopyOf(values.binaryValue()));
      }
    }
  }

  @Override
  public List<Row> differing(List<Row> rows) throws IOException {
    Map<String, List<BytesRef>> found = values(rows.stream().map(Row::key).toList());
    return rows.stream()
        .filter(
            row ->
                !((PinRow) row)
                    .requests().stream()
                        .map(request -> new Entry(row.key(), pins.inFull(request)).value())
                        .sorted()
                        .toList()
                        .equals(
                            found.getOrDefault(row.key(), List.of()).stream().sorted().toList()))
        .toList();
  }

  @Override
  public Page<String> keys(@Nullable String after, int max) throws IOException {
    List<String> keys = new ArrayList<>();
    Terms all = MultiTerms.getTerms(reader(), Entry.KEY);
    TermsEnum terms = all == null ? TermsEnum.EMPTY : all.iterator();
    if (terms.seekCeil(new BytesRef(after == null ? "" : after + "\0"))
        != TermsEnum.SeekStatus.END) {
      for (BytesRef key = terms.term(); key != null && keys.size() < max; key = terms.next()) {
        keys.add(key.utf8ToString());
      }
    }
    // A term outlives its documents until a merge.
    return new Page<>(List.copyOf(values(keys).keySet()), Page.ofKeys(keys, max).next());
  }

  @Override
  public void distrust() throws IOException {
    try {
      for (LeafReaderContext leaf : reader().leaves()) {
        leaf.reader().checkIntegrity();
      }
    } catch (CorruptIndexException e) {
      damaged = true;
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    show.accept(null);
    IOUtils.close(reader, writer, directory);
    if (damaged || writer.getTragicException() instanceof CorruptIndexException) {
      Disk.deleteTree(path);
    }
  }
}
