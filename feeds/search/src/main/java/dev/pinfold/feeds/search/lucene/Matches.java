package dev.pinfold.feeds.search.lucene;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.feeds.search.IdRange;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.RequestQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.ConjunctionUtils;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.DocIdSetBuilder;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/// Iterates over the documents of one segment that match a query, newest first. Used by one thread.
final class Matches {
  /// The rarest trigrams choose the candidates; the name itself decides.
  private static final int GRAMS_MAX = 6;

  /// If more than one in this many documents contains a short substring, reading names is faster.
  private static final int COMMON = 32;

  private final LeafReader segment;
  private final @Nullable Bits live;
  private final BinaryDocValues values;
  private final List<Predicate<BytesRef>> residual;
  private final DocIdSetIterator candidates;
  private final int first;
  private final int end;

  Matches(LeafReader segment, RequestQuery query, IdRange range, List<Predicate<BytesRef>> residual)
      throws IOException {
    this.segment = segment;
    this.live = segment.getLiveDocs();
    this.values = DocValues.getBinary(segment, Entry.VALUE);
    this.residual = residual;
    this.candidates = candidates(query);
    this.first = firstBelow(range.to());
    this.end = firstBelow(range.from());
  }

  /// Moves to the next match; not to be called again when there was none.
  boolean next() throws IOException {
    for (int document = candidates.docID() < 0 ? candidates.advance(first) : candidates.nextDoc();
        document < end;
        document = candidates.nextDoc()) {
      if ((live == null || live.get(document)) && (residual.isEmpty() || passes(document))) {
        return true;
      }
    }
    return false;
  }

  private boolean passes(int document) throws IOException {
    values.advance(document);
    BytesRef value = values.binaryValue();
    for (Predicate<BytesRef> test : residual) {
      if (!test.test(value)) {
        return false;
      }
    }
    return true;
  }

  RequestId id() throws IOException {
    return id(candidates.docID());
  }

  private RequestId id(int document) throws IOException {
    return Entry.id(number(Entry.HIGH, document), number(Entry.LOW, document));
  }

  private long number(String field, int document) throws IOException {
    NumericDocValues numbers = DocValues.getNumeric(segment, field);
    numbers.advance(document);
    return numbers.longValue();
  }

  private int firstBelow(RequestId bound) throws IOException {
    int low = 0;
    int high = segment.maxDoc();
    if (id(0).compareTo(bound) < 0) {
      return 0;
    }
    if (id(high - 1).compareTo(bound) >= 0) {
      return high;
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (id(middle).compareTo(bound) < 0) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private DocIdSetIterator candidates(RequestQuery query) throws IOException {
    TermsEnum terms = Terms.getTerms(segment, Entry.TERM).iterator();
    List<DocIdSetIterator> lists = new ArrayList<>();
    for (String part : query.name() == null ? List.<String>of() : query.name().parts()) {
      byte[] bytes = part.getBytes(UTF_8);
      if (bytes.length < Entry.GRAM) {
        addBeginning(terms, new BytesRef(bytes), lists);
      } else if (!add(terms, Entry.grams(bytes), segment.maxDoc() / 2 + 1, lists)) {
        return DocIdSetIterator.empty();
      }
    }
    lists.sort(Comparator.comparingLong(DocIdSetIterator::cost));
    lists.subList(Math.min(GRAMS_MAX, lists.size()), lists.size()).clear();
    if (!add(
        terms,
        Entry.terms(
            query.owner(), query.statuses(), query.priorities(), query.tags(), query.metadata()),
        segment.maxDoc(),
        lists)) {
      return DocIdSetIterator.empty();
    }
    return switch (lists.size()) {
      case 0 -> DocIdSetIterator.all(segment.maxDoc());
      case 1 -> lists.getFirst();
      default -> ConjunctionUtils.intersectIterators(lists);
    };
  }

  /// Adds the documents of each term that has fewer than `below`; false if one has none.
  private static boolean add(
      TermsEnum terms, List<BytesRef> wanted, int below, List<DocIdSetIterator> lists)
      throws IOException {
    for (BytesRef term : wanted) {
      if (!terms.seekExact(term)) {
        return false;
      }
      if (terms.docFreq() < below) {
        lists.add(terms.postings(null, PostingsEnum.NONE));
      }
    }
    return true;
  }

  /// Adds the documents with a trigram that begins so, unless they are common.
  private void addBeginning(TermsEnum terms, BytesRef prefix, List<DocIdSetIterator> lists)
      throws IOException {
    long count = 0;
    for (boolean at = seek(terms, prefix); at; at = begins(terms.next(), prefix)) {
      count += terms.docFreq();
    }
    if (count <= segment.maxDoc() / COMMON) {
      DocIdSetBuilder union = new DocIdSetBuilder(segment.maxDoc());
      for (boolean at = seek(terms, prefix); at; at = begins(terms.next(), prefix)) {
        union.add(terms.postings(null, PostingsEnum.NONE));
      }
      lists.add(union.build().iterator());
    }
  }

  private static boolean seek(TermsEnum terms, BytesRef prefix) throws IOException {
    return terms.seekCeil(prefix) != TermsEnum.SeekStatus.END && begins(terms.term(), prefix);
  }

  private static boolean begins(@Nullable BytesRef term, BytesRef prefix) {
    return term != null && StringHelper.startsWith(term, prefix);
  }
}
