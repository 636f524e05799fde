package dev.pinfold.documents.query;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Cost-based query planner.
///
/// Estimates come from index dives: up to [#DIVE_MAX] entries of the ranges are read, which costs a
/// seek for each range and is exact for small ones. Larger ranges are estimated by their share of
/// the index's size. A document fetched through an index costs as much as [#LOOK_UP_COST] documents
/// of a scan.
///
/// Equality and range conditions are pushed down into index ranges. The whole filter remains as
/// residual filter.
final class Planner {

  private static final int DIVE_MAX = 200;
  private static final int LOOK_UP_COST = 4;
  private static final int RANGES_MAX = 200;

  /// Maximum number of ranges sampled for their size.
  private static final int SIZED_MAX = 16;

  /// Assumed share of ranges of unknown size.
  private static final double UNKNOWN_SHARE = 1.0 / 3;

  private final DocumentSource source;
  private final Query query;
  private final List<String> rejected = new ArrayList<>();

  Planner(DocumentSource source, Query query) {
    this.source = source;
    this.query = query;
  }

  /// The rejected plans and their estimates, for display.
  List<String> rejected() {
    return rejected;
  }

  Plan plan() {
    Plan narrowed = narrow(query.filter());
    Plan best = new Plan.Scan(source.count());
    long bestCost = cost(best);
    if (narrowed != null) {
      long cost = cost(narrowed);
      if (cost < bestCost || sorts(narrowed)) {
        rejected.add("scan of " + source.count() + " documents");
        return narrowed;
      }
      rejected.add(text(narrowed));
    }
    return best;
  }

  /// The plan with a given index, whatever it costs, or null if the index cannot be used.
  Plan.@Nullable IndexRanges by(IndexDefinition index) {
    return ranges(index, conjuncts(query.filter()));
  }

  private static boolean sorts(Plan plan) {
    return plan instanceof Plan.IndexRanges ranges && ranges.sorted();
  }

  private long cost(Plan plan) {
    return switch (plan) {
      case Plan.Scan scan -> scan.estimate() + 1;
      case Plan.Ids ids -> ids.estimate();
      case Plan.IndexRanges ranges ->
          ranges.eachSorted() && query.limit() > 0
              ? Math.min(ranges.estimate(), 4L * query.limit() * ranges.ranges().size())
                  * LOOK_UP_COST
              : ranges.estimate() * LOOK_UP_COST;
      case Plan.Union union -> union.parts().stream().mapToLong(this::cost).sum();
    };
  }

  private static String text(Plan plan) {
    return switch (plan) {
      case Plan.Scan scan -> "scan of " + scan.estimate() + " documents";
      case Plan.Ids ids -> ids.ids().size() + " ids";
      case Plan.IndexRanges ranges ->
          "index " + ranges.index().name() + ", about " + ranges.estimate() + " documents";
      case Plan.Union union -> "union of " + union.parts().size() + " plans";
    };
  }

  /// The cheapest plan that is not a full scan, or null.
  private @Nullable Plan narrow(Filter filter) {
    List<Filter> conjuncts = conjuncts(filter);
    for (Filter conjunct : conjuncts) {
      Path path = reached(conjunct);
      if (path != null && !source.mayHave(path)) {
        return new Plan.Ids(List.of());
      }
    }
    for (Filter conjunct : conjuncts) {
      List<String> ids = ids(conjunct);
      if (ids != null) {
        return new Plan.Ids(ids);
      }
    }
    Plan best = null;
    for (IndexDefinition index : source.indexes()) {
      Plan.IndexRanges candidate = ranges(index, conjuncts);
      if (candidate != null) {
        if (best == null || cost(candidate) < cost(best)) {
          if (best != null) {
            rejected.add(text(best));
          }
          best = candidate;
        } else {
          rejected.add(text(candidate));
        }
      }
    }
    for (Filter conjunct : conjuncts) {
      if (conjunct instanceof Filter.Or(List<Filter> parts)) {
        Plan union = union(parts);
        if (union != null && (best == null || cost(union) < cost(best))) {
          best = union;
        }
      }
    }
    return best;
  }

  private @Nullable Plan union(List<Filter> parts) {
    List<Plan> plans = new ArrayList<>();
    for (Filter part : parts) {
      Plan plan = new Planner(source, new Query(part, Sort.NONE, 0, null)).narrow(part);
      if (plan == null) {
        return null;
      }
      plans.add(plan);
    }
    return new Plan.Union(plans);
  }

  private static List<Filter> conjuncts(Filter filter) {
    List<Filter> all = new ArrayList<>();
    if (filter instanceof Filter.And(List<Filter> parts)) {
      for (Filter part : parts) {
        all.addAll(conjuncts(part));
      }
    } else {
      all.add(filter);
    }
    return all;
  }

  /// The only ids that a condition holds for; null if it names none.
  static @Nullable List<String> ids(Filter filter) {
    if (filter instanceof Filter.Compare compare
        && compare.path().equals(Matcher.ID)
        && compare.comparison() == Filter.Comparison.EQ) {
      return id(List.of(compare.literal()));
    }
    return filter instanceof Filter.In in && in.path().equals(Matcher.ID)
        ? id(in.literals())
        : null;
  }

  private static List<String> id(List<Literal> literals) {
    List<String> ids = new ArrayList<>();
    for (Literal literal : literals) {
      if (literal.type() == ValueType.STRING) {
        ids.add(literal.string());
      } else if (OrderedKey.isNumber(literal.key())
          && OrderedKey.value(literal.key(), 0) instanceof Long number) {
        ids.add(number.toString());
      }
    }
    return ids;
  }

  // ---- ranges of an index

  /// A prefix of entries, fixed by equality conditions.
  ///
  /// @param text for display
  private record Head(byte[] bytes, String text) {}

  /// Returns whether every document that satisfies the filter has entries. A sparse index has none
  /// for documents that lack one of its paths, an index over members none for documents without
  /// members.
  private boolean isCovered(IndexDefinition index, List<Filter> conjuncts) {
    Set<Path> reached = new HashSet<>();
    for (Filter conjunct : conjuncts) {
      Path path = reached(conjunct);
      if (path != null && !isPositional(path)) {
        reached.add(path);
      }
    }
    for (Path path : index.paths()) {
      boolean has =
          IndexDefinition.isWildcard(path)
              ? reached.stream().anyMatch(member -> Plan.isMemberOf(member, path))
              : !index.sparse() || reached.contains(path);
      if (!has) {
        return false;
      }
    }
    return true;
  }

  private boolean isPositional(Path path) {
    return Reach.isPositional(path, source::mayHaveArrays);
  }

  /// The path that exists in every document that satisfies a condition, or null.
  private static @Nullable Path reached(Filter condition) {
    Path path =
        switch (condition) {
          case Filter.Compare compare -> acceptsMissing(compare) ? null : compare.path();
          case Filter.In in -> acceptsMissing(in) ? null : in.path();
          case Filter.Exists exists -> exists.path();
          case Filter.Prefix prefix -> prefix.path();
          case Filter.Contains contains -> contains.path();
          case Filter.Regex regex -> regex.path();
          case Filter.Remainder remainder -> remainder.path();
          case Filter.TypeIs type -> type.path();
          case Filter.Size size -> size.path();
          case Filter.ElementMatch match -> match.path();
          case Filter.And _, Filter.Or _, Filter.Not _, Filter.Expression _ -> null;
        };
    // The id is not stored in the document.
    return path == null || path.equals(Matcher.ID) ? null : path;
  }

  private Plan.@Nullable IndexRanges ranges(IndexDefinition index, List<Filter> conjuncts) {
    if (ComputedIndex.of(index) != null || !isCovered(index, conjuncts)) {
      return null;
    }
    List<Head> heads = List.of(new Head(new byte[0], ""));
    List<Plan.Range> ranges = null;
    int fixed = 0;
    for (Path path : index.paths()) {
      boolean wildcard = IndexDefinition.isWildcard(path);
      Path wanted = wildcard ? memberOf(path, conjuncts) : path;
      if (wanted == null || wanted.equals(Matcher.ID) || isPositional(wanted)) {
        // Conditions on the id do not narrow the entries: the id is not stored in the document.
        break;
      }
      List<Head> longer = wildcard ? memberHeads(wanted, heads) : heads;
      List<Head> equal = equalHeads(wanted, longer, conjuncts);
      if (equal != null && equal.size() <= RANGES_MAX) {
        heads = equal;
        fixed++;
        continue;
      }
      ranges = orderedRanges(wanted, longer, conjuncts, source.mayHaveArrays(path));
      if (wildcard && ranges == null) {
        ranges = whole(longer);
      }
      break;
    }
    boolean[] down = new boolean[1];
    boolean sorted = ordersBy(index, fixed, down);
    if (ranges == null) {
      if (fixed == 0 && !sorted) {
        return null;
      }
      ranges = whole(heads);
    }
    long estimate = dive(index, ranges);
    return new Plan.IndexRanges(
        index, ranges, sorted && down[0], sorted, mayRepeat(index) || ranges.size() > 1, estimate);
  }

  /// Returns whether a document may have several entries with one prefix. Any path of the index can
  /// cause that, also one that the filter does not mention.
  private boolean mayRepeat(IndexDefinition index) {
    for (Path path : index.paths()) {
      if (IndexDefinition.isWildcard(path) || source.mayHaveArrays(path)) {
        return true;
      }
    }
    return false;
  }

  private static List<Plan.Range> whole(List<Head> heads) {
    List<Plan.Range> ranges = new ArrayList<>();
    for (Head head : heads) {
      ranges.add(
          new Plan.Range(
              head.bytes(), Plan.end(head.bytes()), head.text().isEmpty() ? "all" : head.text()));
    }
    ranges.sort((a, b) -> Arrays.compareUnsigned(a.from(), b.from()));
    return ranges;
  }

  /// Returns a map field that every matching document has, preferring one with an equality
  /// condition over one with any other condition. Returns null if there is no such field.
  private static @Nullable Path memberOf(Path wildcard, List<Filter> conjuncts) {
    Path member = null;
    for (Filter conjunct : conjuncts) {
      Path path = reached(conjunct);
      if (path != null && Plan.isMemberOf(path, wildcard)) {
        if (isEquality(conjunct)) {
          return path;
        }
        member = member == null ? path : member;
      }
    }
    return member;
  }

  private static boolean isEquality(Filter filter) {
    return filter instanceof Filter.In
        || (filter instanceof Filter.Compare compare
            && compare.comparison() == Filter.Comparison.EQ);
  }

  private static List<Head> memberHeads(Path member, List<Head> heads) {
    if (!(member.segments().getLast() instanceof Path.Name(String name))) {
      throw new IllegalStateException("expected a field name: " + member);
    }
    List<Head> longer = new ArrayList<>();
    for (Head head : heads) {
      longer.add(new Head(join(head.bytes(), OrderedKey.ofString(name)), join(head.text(), name)));
    }
    return longer;
  }

  private static boolean acceptsMissing(Filter filter) {
    return switch (filter) {
      case Filter.Compare compare ->
          compare.comparison() == Filter.Comparison.EQ && compare.literal().isNull();
      case Filter.In in -> in.literals().stream().anyMatch(Literal::isNull);
      default -> false;
    };
  }

  private static byte[] join(byte[] a, byte[] b) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(a.length + b.length);
    out.writeBytes(a);
    out.writeBytes(b);
    return out.toByteArray();
  }

  private static String join(String a, String b) {
    return a.isEmpty() ? b : a + ", " + b;
  }

  private @Nullable List<Head> equalHeads(Path path, List<Head> heads, List<Filter> conjuncts) {
    for (Filter conjunct : conjuncts) {
      if (acceptsMissing(conjunct) && source.mayHaveArrays(path.parent())) {
        // An element that lacks the path has no entry beside those that have it.
        continue;
      }
      List<Literal> literals =
          switch (conjunct) {
            case Filter.Compare(Path p, Filter.Comparison c, Literal literal)
                when p.equals(path) && c == Filter.Comparison.EQ ->
                List.of(literal);
            case Filter.In(Path p, List<Literal> in) when p.equals(path) -> in;
            default -> null;
          };
      if (literals == null || literals.stream().anyMatch(l -> l.type() == ValueType.ARRAY)) {
        continue;
      }
      // Duplicates are removed: ranges must not overlap.
      TreeMap<byte[], Head> longer = new TreeMap<>(Arrays::compareUnsigned);
      for (Head head : heads) {
        for (Literal literal : literals) {
          byte[] value = join(head.bytes(), literal.key());
          longer.put(value, new Head(value, join(head.text(), path + " = " + literal)));
          if (literal.isNull()) {
            byte[] missing = join(head.bytes(), OrderedKey.missing());
            longer.put(missing, new Head(missing, join(head.text(), path + " missing")));
          }
        }
      }
      return List.copyOf(longer.values());
    }
    return null;
  }

  private @Nullable List<Plan.Range> orderedRanges(
      Path path, List<Head> heads, List<Filter> conjuncts, boolean arrays) {
    byte[] from = null;
    byte[] to = null;
    List<String> text = new ArrayList<>();
    for (Filter conjunct : conjuncts) {
      if (arrays && !text.isEmpty()) {
        // Different elements of an array may satisfy the two bounds.
        break;
      }
      byte[] low = null;
      byte[] high = null;
      switch (conjunct) {
        case Filter.Compare compare
            when compare.path().equals(path)
                && compare.comparison() != Filter.Comparison.EQ
                && Plan.isExact(compare.literal())
                && compare.literal().type() != ValueType.ARRAY -> {
          Literal literal = compare.literal();
          int type = OrderedKey.typeOf(literal.key());
          low = new byte[] {(byte) type};
          high = new byte[] {(byte) OrderedKey.typeEnd(type)};
          // An index orders objects by the names of their members.
          if (literal.type() != ValueType.OBJECT || literal.isWrappedIn(source.wrapper(path))) {
            switch (compare.comparison()) {
              case EQ -> throw new IllegalStateException("equality is not a range condition");
              case LT -> high = literal.key();
              case LTE -> high = Plan.end(literal.key());
              case GT -> low = Plan.end(literal.key());
              case GTE -> low = literal.key();
            }
          }
          text.add(path + " " + compare.comparison().operator() + " " + literal);
        }
        case Filter.Prefix(Path p, String prefix) when p.equals(path) -> {
          low = OrderedKey.stringPrefix(prefix);
          high = Keys.after(low);
          text.add(path + " begins with \"" + prefix + "\"");
        }
        case Filter.Exists(Path p) when p.equals(path) -> {
          low = Plan.end(OrderedKey.missing());
          high = new byte[] {(byte) 0xFF};
          text.add(path + " exists");
        }
        default -> {
          continue;
        }
      }
      from = from == null || Arrays.compareUnsigned(low, from) > 0 ? low : from;
      to = to == null || Arrays.compareUnsigned(high, to) < 0 ? high : to;
    }
    if (from == null || to == null) {
      return null;
    }
    List<Plan.Range> ranges = new ArrayList<>();
    for (Head head : heads) {
      ranges.add(
          new Plan.Range(
              join(head.bytes(), from),
              join(head.bytes(), to),
              join(head.text(), String.join(" and ", text))));
    }
    ranges.sort((a, b) -> Arrays.compareUnsigned(a.from(), b.from()));
    return ranges;
  }

  /// Returns whether an index range with a fixed prefix is already in sort order. Arrays are
  /// allowed in the prefix, not in the sorted part.
  private boolean ordersBy(IndexDefinition index, int fixed, boolean[] down) {
    List<Sort.Field> fields = query.sort().fields();
    if (fields.isEmpty() || index.paths().size() - fixed < fields.size()) {
      return false;
    }
    down[0] = fields.getFirst().descending();
    for (int i = 0; i < fields.size(); i++) {
      Path path = fields.get(i).path();
      if (!path.equals(index.paths().get(fixed + i))
          || fields.get(i).descending() != down[0]
          || path.equals(Matcher.ID)
          || IndexDefinition.isWildcard(path)
          || source.mayHaveArrays(path)
          || (source.mayHave(path, ValueType.OBJECT) && source.wrapper(path) == null)
          // An index has null behind what is missing, a sort has them together.
          || (i < fields.size() - 1 && source.mayHave(path, ValueType.NULL))) {
        return false;
      }
    }
    return true;
  }

  private long dive(IndexDefinition index, List<Plan.Range> ranges) {
    long seen = 0;
    for (int i = 0; i < ranges.size(); i++) {
      Plan.Range range = ranges.get(i);
      if (isEmpty(range)) {
        continue;
      }
      Operation.check();
      try (RecordCursor entries = source.entries(index, range.from(), range.to(), false)) {
        while (entries.next()) {
          if (++seen > DIVE_MAX) {
            // For many small ranges sizes say little: assume that the rest is like the ranges read.
            long alike = seen * ranges.size() / (i + 1);
            return Math.max(alike, (long) (share(index, ranges) * entries(index)));
          }
        }
      }
    }
    return seen;
  }

  private static boolean isEmpty(Plan.Range range) {
    return Arrays.compareUnsigned(range.from(), range.to()) >= 0;
  }

  /// The estimated share of the index's entries within some ranges, by size.
  private double share(IndexDefinition index, List<Plan.Range> ranges) {
    long whole = source.size(index, new byte[0], Plan.end(new byte[0]));
    if (whole <= 0) {
      return UNKNOWN_SHARE;
    }
    int step = (ranges.size() + SIZED_MAX - 1) / SIZED_MAX;
    long size = 0;
    int sized = 0;
    for (int i = 0; i < ranges.size(); i += step) {
      Plan.Range range = ranges.get(i);
      if (!isEmpty(range)) {
        size += source.size(index, range.from(), range.to());
      }
      sized++;
    }
    return Math.min(1, (double) size / whole * ranges.size() / sized);
  }

  /// Estimated number of entries of an index, from the number of values at each path. Assumes that
  /// the paths are independent.
  private double entries(IndexDefinition index) {
    double documents = Math.max(1, source.count());
    double least = 1;
    double product = 1;
    for (Path path : index.paths()) {
      boolean wildcard = IndexDefinition.isWildcard(path);
      double each = source.values(path) / documents;
      if (index.sparse() || wildcard) {
        least = Math.min(least, each);
      }
      if (wildcard || source.mayHaveArrays(path)) {
        product *= Math.max(1, each);
      }
    }
    return documents * least * product;
  }
}
