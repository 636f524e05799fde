package dev.pinfold.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.transaction.IdMember;
import dev.pinfold.documents.transaction.UniqueValues;
import dev.pinfold.documents.value.Edit;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.Step;
import dev.pinfold.documents.value.TypeCounts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Imports JSON documents in bulk. Documents are encoded in parallel and written in input order,
/// several hundred per transaction. If an id occurs more than once, the last document wins. All
/// documents are durable when the import returns.
///
/// A document's id comes from its `_id` field, which is then removed, or from a given path, or is
/// generated. Generated ids increase over time.
///
/// Read-ahead is limited in bytes, so large documents can be imported with a small heap.
public final class Importer {

  /// The detail of a problem that holds the line where its document begins, if that is another one.
  public static final String DOCUMENT_LINE = "document_line";

  private static final int BATCH_DOCUMENTS = 1_000;
  private static final int BATCH_BYTES = 4 << 20;
  private static final int AHEAD = 8;

  /// The share of the heap that texts read ahead may take; encoding takes several times as much.
  private static final int HEAP_SHARE = 32;

  /// A document that is to be imported.
  public interface Text {

    /// The line on which it begins, counted from 1.
    long line();

    /// Its text as it came, for reports.
    byte[] bytes();

    /// The document as JSON. Called by another thread than the one that reads.
    ///
    /// @throws ProblemException if it cannot become a document
    byte[] json();
  }

  /// The documents of an import in their order. Used by one thread.
  public interface Source {

    /// The next document, or null at the end.
    @Nullable Text next() throws IOException;
  }

  /// Decides about an invalid document.
  public interface Refusal {
    /// Returns true to skip it, false to end the import with its problem.
    boolean goOn(long line, byte[] text, ProblemException problem);
  }

  /// Receives the progress. Returning false ends the import after the lines written so far.
  public interface Progress {
    boolean written(long lines, long documents, long bytes);
  }

  /// The result of an import.
  ///
  /// @param ended whether it reached the end of the stream
  public record Result(long lines, long documents, long refused, long bytes, boolean ended) {}

  /// A document that is encoded for a [Destination].
  public record Ready(String id, byte[] packed, TypeCounts values) {}

  /// The collection that takes the documents. Safe for use by many threads.
  public interface Destination {
    int documentBytesMax();

    /// Those that [#encode] uses.
    NodeNames names();

    /// Packs a document.
    ///
    /// @param values receives the counts of its values
    byte[] encode(byte[] json, TypeCounts values);

    /// Refuses what cannot be an id.
    void verifyId(String id);

    /// Puts documents in their order. After a failure it is given them again.
    void write(List<Ready> documents);

    /// Makes durable what was written.
    void sync();
  }

  private final Destination destination;
  private final @Nullable Path idPath;
  private final RandomGenerator random;

  Importer(Destination destination, @Nullable Path idPath, RandomGenerator random) {
    this.destination = destination;
    this.idPath = idPath;
    this.random = random;
  }

  /// An encoded document, or its problem.
  private record Encoded(
      Text text, String id, byte[] packed, TypeCounts values, @Nullable ProblemException problem) {}

  /// Some documents.
  ///
  /// @param lines up to which all documents are in this batch or an earlier one
  private record Batch(List<Text> texts, long lines, long bytes) {}

  /// Imports a stream of JSON lines to its end, one document each.
  ///
  /// @param skipLines number of lines to skip, to resume an import
  /// @throws ProblemException the problem of an invalid line, with its number
  public Result run(InputStream in, long skipLines, Refusal refusal, Progress progress)
      throws IOException {
    Lines lines = new Lines(in, destination.documentBytesMax());
    lines.skip(skipLines);
    return run(lines, refusal, progress);
  }

  /// Imports documents to the last.
  ///
  /// @throws ProblemException the problem of an invalid document, with its line
  public Result run(Source source, Refusal refusal, Progress progress) throws IOException {
    Running running = new Running(new Batches(source), refusal, progress);
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
    try (ExecutorService encoders = Executors.newFixedThreadPool(threads)) {
      try {
        running.run(encoders);
      } finally {
        encoders.shutdownNow();
        destination.sync();
      }
    }
    return running.result();
  }

  /// One import.
  private final class Running {
    private final Batches batches;
    private final Refusal refusal;
    private final Progress progress;
    private long lines;
    private long documents;
    private long refused;
    private long bytes;
    private boolean goOn = true;

    Running(Batches batches, Refusal refusal, Progress progress) {
      this.batches = batches;
      this.refusal = refusal;
      this.progress = progress;
    }

    Result result() {
      return new Result(lines, documents, refused, bytes, goOn);
    }

    void run(ExecutorService encoders) throws IOException {
      long aheadMax = Math.max(1, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
      ArrayDeque<Future<List<Encoded>>> encoding = new ArrayDeque<>();
      ArrayDeque<Batch> begun = new ArrayDeque<>();
      long ahead = 0;
      Batch next = batches.next(aheadMax);
      while (goOn && (next != null || !encoding.isEmpty())) {
        while (next != null
            && encoding.size() < AHEAD
            && (encoding.isEmpty() || ahead + next.bytes() <= aheadMax)) {
          Batch batch = next;
          begun.add(batch);
          ahead += batch.bytes();
          encoding.add(encoders.submit(() -> encode(batch)));
          next = batches.next(aheadMax);
        }
        List<Encoded> ready = await(encoding.remove());
        Batch batch = begun.remove();
        put(ready);
        ahead -= batch.bytes();
        lines = batch.lines();
        bytes += batch.bytes();
        goOn = progress.written(lines, documents, bytes);
      }
    }

    private void put(List<Encoded> ready) {
      List<Encoded> good = new ArrayList<>(ready.size());
      for (Encoded document : ready) {
        ProblemException problem = document.problem();
        if (problem == null) {
          good.add(document);
        } else if (!refuse(document, problem)) {
          putAll(good);
          throw problem;
        }
      }
      putAll(good);
    }

    private boolean refuse(Encoded document, ProblemException problem) {
      boolean skipped = refusal.goOn(document.text().line(), document.text().bytes(), problem);
      refused += skipped ? 1 : 0;
      return skipped;
    }

    private void putAll(List<Encoded> good) {
      try {
        write(good);
        documents += good.size();
      } catch (ProblemException e) {
        if (!isOfDocument(e)) {
          throw e;
        }
        // One of them cannot be put, as an index refuses it: the others can.
        for (Encoded document : good) {
          putAlone(document);
        }
      }
    }

    private void putAlone(Encoded document) {
      try {
        write(List.of(document));
        documents++;
      } catch (ProblemException e) {
        ProblemException problem = isOfDocument(e) ? atLine(document.text(), e) : e;
        if (!isOfDocument(e) || !refuse(document, problem)) {
          throw problem;
        }
      }
    }
  }

  private static boolean isOfDocument(ProblemException e) {
    return e.problem().kind() == Problem.Kind.INVALID
        || e.problem().kind() == Problem.Kind.LIMIT
        || UniqueValues.isDuplicate(e);
  }

  private static List<Encoded> await(Future<List<Encoded>> encoding) {
    try {
      return encoding.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, ErrorCodes.CANCELLED, "the import was interrupted"),
          e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private List<Encoded> encode(Batch batch) {
    return batch.texts().stream().map(this::encode).toList();
  }

  private Encoded encode(Text text) {
    try {
      TypeCounts values = new TypeCounts();
      byte[] packed = destination.encode(text.json(), values);
      String named = idPath == null ? IdMember.read(packed, destination.names()) : null;
      String id = idPath != null ? textAt(packed, idPath) : named != null ? named : madeUp();
      byte[] stored = IdMember.without(packed, destination.names());
      if (stored.length != packed.length) {
        values = new TypeCounts();
        values.addAll(stored, 0, NodeNames.ROOT, destination.names());
      }
      destination.verifyId(id);
      return new Encoded(text, id, stored, values, null);
    } catch (ProblemException e) {
      return new Encoded(text, "", NOTHING, new TypeCounts(), atLine(text, e));
    }
  }

  private static final byte[] NOTHING = {};

  /// A problem with the line where it is: that of its document, and further ones inside of it.
  private static ProblemException atLine(Text text, ProblemException e) {
    Problem problem = e.problem();
    long inside = problem.details().get("line") instanceof Number line ? line.longValue() - 1 : 0;
    long line = text.line() + (inside > 0 ? Math.min(inside, breaks(text.bytes())) : 0);
    Problem located =
        Problem.of(problem.kind(), problem.code(), "line " + line + ": " + problem.message())
            .with("line", line)
            .with("column", problem.details().getOrDefault("column", 1));
    return new ProblemException(
        line == text.line() ? located : located.with(DOCUMENT_LINE, text.line()), e);
  }

  private static long breaks(byte[] text) {
    long breaks = 0;
    for (byte c : text) {
      breaks += c == '\n' ? 1 : 0;
    }
    return breaks;
  }

  private String textAt(byte[] packed, Path path) {
    List<Step> steps = new ArrayList<>();
    int node = NodeNames.ROOT;
    for (Path.Segment segment : path.segments()) {
      if (!(segment instanceof Path.Name(String name))) {
        throw noId("invalid id path " + path + ": only field names are allowed");
      }
      int child = destination.names().findField(node, name);
      int entry = destination.names().findEntry(node);
      if (child == NodeNames.NONE && entry == NodeNames.NONE) {
        throw noId("field \"" + path + "\" is missing");
      }
      Step step = child != NodeNames.NONE ? new Step.Field(child) : new Step.Entry(entry, name);
      steps.add(step);
      node = step.node();
    }
    int at = Edit.find(packed, 0, NodeNames.ROOT, steps);
    if (at < 0) {
      throw noId("field \"" + path + "\" is missing");
    }
    return IdMember.text(packed, at, path.toString());
  }

  private static ProblemException noId(String what) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.INVALID,
            ErrorCodes.INVALID_ID,
            what + "; every line must have an id field"));
  }

  /// Generates an id that grows with time (UUID version 7, RFC 9562).
  private String madeUp() {
    long now = System.currentTimeMillis();
    long high = (now << 16) | 0x7000 | random.nextInt(0x1000);
    long low = (random.nextLong() & 0x3FFF_FFFF_FFFF_FFFFL) | 0x8000_0000_0000_0000L;
    return new UUID(high, low).toString();
  }

  private void write(List<Encoded> documents) {
    if (!documents.isEmpty()) {
      destination.write(
          documents.stream()
              .map(each -> new Ready(each.id(), each.packed(), each.values()))
              .toList());
    }
  }

  /// Gathers the documents of a source in batches.
  private static final class Batches {
    private final Source source;
    private @Nullable Text ahead;
    private boolean begun;

    Batches(Source source) {
      this.source = source;
    }

    /// @param bytesMax unless one document alone has more
    @Nullable Batch next(long bytesMax) throws IOException {
      if (!begun) {
        begun = true;
        ahead = source.next();
      }
      List<Text> texts = new ArrayList<>();
      long bytes = 0;
      long last = 0;
      Text next = ahead;
      while (next != null
          && (texts.isEmpty()
              || (texts.size() < BATCH_DOCUMENTS
                  && bytes + next.bytes().length <= Math.min(BATCH_BYTES, bytesMax)))) {
        texts.add(next);
        bytes += next.bytes().length + 1;
        last = next.line();
        next = source.next();
      }
      ahead = next;
      // The next document may begin on the line of the last one.
      return texts.isEmpty()
          ? null
          : new Batch(texts, next == null ? last : Math.min(last, next.line() - 1), bytes);
    }
  }

  /// A line.
  private record Line(long line, byte[] bytes) implements Text {
    @Override
    public byte[] json() {
      return bytes;
    }
  }

  /// Splits a stream into lines and skips blank ones. An overlong line is truncated to one byte
  /// more than the limit, so that it is rejected as too large.
  private static final class Lines implements Source {
    private final InputStream in;
    private final int lineMax;
    private final byte[] buffer = new byte[1 << 16];
    private int at;
    private int end;
    private long number;

    Lines(InputStream in, int lineMax) {
      this.in = in;
      this.lineMax = lineMax;
    }

    void skip(long lines) throws IOException {
      while (number < lines && line() != null) {
        number++;
      }
    }

    @Override
    public @Nullable Text next() throws IOException {
      while (true) {
        byte[] line = line();
        if (line == null) {
          return null;
        }
        number++;
        if (!isBlank(line)) {
          return new Line(number, line);
        }
      }
    }

    private static boolean isBlank(byte[] text) {
      for (byte c : text) {
        if (c != ' ' && c != '\t' && c != '\r') {
          return false;
        }
      }
      return true;
    }

    private byte @Nullable [] line() throws IOException {
      ByteArrayOutputStream begun = new ByteArrayOutputStream(0);
      boolean any = false;
      while (true) {
        if (at == end) {
          end = in.read(buffer);
          at = 0;
          if (end < 0) {
            end = 0;
            return any ? begun.toByteArray() : null;
          }
        }
        any = true;
        int stop = at;
        while (stop < end && buffer[stop] != '\n') {
          stop++;
        }
        int from = at;
        int take = Math.min(stop - from, lineMax + 1 - begun.size());
        boolean complete = stop < end;
        at = complete ? stop + 1 : stop;
        if (complete && begun.size() == 0) {
          return Arrays.copyOfRange(buffer, from, from + take);
        }
        begun.write(buffer, from, take);
        if (complete) {
          return begun.toByteArray();
        }
      }
    }
  }
}
