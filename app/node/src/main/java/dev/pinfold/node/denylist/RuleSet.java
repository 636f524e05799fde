package dev.pinfold.node.denylist;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Multihash;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rules of one denylist file. The last rule that matches a path decides.
///
/// One thread adds the rules. Reads are thread-safe after that.
final class RuleSet {

  private static final int REASON_CHARS_MAX = 200;

  /// Rules after this many changes of the reason get the reason of the list.
  private static final int REASON_CHANGES_MAX = 100_000;

  /// Each variant costs one hash in every check.
  private static final int DOUBLE_HASHES_MAX = 16;

  private static final Pattern LEGACY_HASH = Pattern.compile("[0-9a-fA-F]{64}");

  /// Empty content, by multihash. Unrelated DAGs contain it, so rules for it are ignored.
  static final Map<String, ContentPath> EMPTY =
      Stream.of(
              "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku", // raw block
              "bafkqaaa", // inline raw block
              "QmbFMke1KXqnYyBBWxB74N4c5SBnJMVAiMNRcGu6x1AwQH", // UnixFS file
              "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn", // UnixFS directory
              "bafyaabakaieac", // inline UnixFS directory
              "bafyreigbtj4x7ip5legnfznufuopl4sg4knzc2cof6duas4b3q2fy6swua", // DAG-CBOR map
              "baguqeeraiqjw7i2vwntyuekgvulpp2det2kpwt6cd7tx5ayqybqpmhfk76fa") // DAG-JSON map
          .map(ContentPath::parse)
          .collect(Collectors.toUnmodifiableMap(ContentPath::name, path -> path));

  /// The rule that decides about a path.
  ///
  /// @param denies false for a negated rule
  record Match(boolean denies, int line, String reason) {}

  private final String name;
  private final String listReason;

  /// Maps a rule's key to twice its line number, plus 1 if it denies.
  private final RuleTable table = new RuleTable();

  private final Set<DoubleHash> doubleHashes = new HashSet<>();
  private final SortedSet<Integer> prefixLengths = new TreeSet<>();

  /// The reasons, by the line from which each applies.
  private final TreeMap<Integer, String> reasons = new TreeMap<>();

  private int size;

  /// @param reason applies to the rules that have none; may be empty
  RuleSet(String name, String reason) {
    this.name = shorten(name);
    this.listReason = shorten(reason);
    reasons.put(0, listReason);
  }

  private static String shorten(String text) {
    return text.codePoints()
        .limit(REASON_CHARS_MAX)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  String name() {
    return name;
  }

  int size() {
    return size;
  }

  /// Returns the memory of the table, which is all but a bounded part of the total.
  long bytes() {
    return table.bytes();
  }

  /// Adds a block item. Lines must be added in ascending order.
  ///
  /// @throws IllegalArgumentException if the item is invalid
  void add(String item, int line, @Nullable String reason) {
    // The specification negates with "!". Kubo also accepts "+" and "-".
    boolean denies = "!+-".indexOf(item.charAt(0)) < 0;
    String rule = denies ? item : item.substring(1);
    int value = 2 * line + (denies ? 1 : 0);
    if (rule.startsWith("//")) {
      addDoubleHash(rule.substring(2), value);
    } else {
      addPath(rule, value);
    }
    size++;
    String own =
        reason == null || reasons.size() > REASON_CHANGES_MAX ? listReason : shorten(reason);
    if (!own.equals(reasons.lastEntry().getValue())) {
      reasons.put(line, own);
    }
  }

  /// A hash that is valid in both forms counts as both.
  private void addDoubleHash(String text, int value) {
    boolean legacy = text.length() == 64 && LEGACY_HASH.matcher(text).matches();
    if (legacy) {
      put(DoubleHash.LEGACY, HexFormat.of().parseHex(text), value);
    }
    // Base 58 has no zero, which spares most legacy hashes the attempt.
    Multihash hash = text.indexOf('0') < 0 ? ContentPath.multihash(text) : null;
    DoubleHash form = hash == null ? null : new DoubleHash(false, hash.code(), hash.digestLength());
    if (hash != null && form != null && form.isSupported()) {
      put(form, hash.digest(), value);
    } else if (!legacy) {
      throw new IllegalArgumentException(
          hash == null
              ? "a double hash must be a base58 multihash or 64 hexadecimal digits"
              : "unsupported hash function " + hash.name());
    }
  }

  private void put(DoubleHash form, byte[] digest, int value) {
    if (!doubleHashes.contains(form) && doubleHashes.size() == DOUBLE_HASHES_MAX) {
      throw new IllegalArgumentException(
          "the list uses more than " + DOUBLE_HASHES_MAX + " kinds of double hash");
    }
    doubleHashes.add(form);
    table.put(form.key(digest), value);
  }

  private void addPath(String rule, int value) {
    if (!rule.startsWith("/")) {
      throw new IllegalArgumentException("a rule must start with /ipfs/, /ipns/ or //");
    }
    boolean prefix = rule.endsWith("*");
    String encoded = prefix ? rule.substring(0, rule.length() - 1) : rule;
    ContentPath path;
    try {
      path =
          ContentPath.parse(URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8));
    } catch (ProblemException e) {
      throw new IllegalArgumentException("invalid path: " + e.problem().message(), e);
    }
    int length = path.subpath().length();
    if (prefix) {
      prefixLengths.add(length);
    }
    table.put((prefix ? "*" : "") + path.key(length), value);
  }

  /// Releases spare memory after the last rule.
  void compact() {
    table.compact();
  }

  /// Returns the last rule that matches a path, or null.
  @Nullable Match match(ContentPath path) {
    int length = path.subpath().length();
    int last = table.get(path.key(length));
    for (int prefix : prefixLengths.headSet(length + 1)) {
      last = Math.max(last, table.get("*" + path.key(prefix)));
    }
    for (DoubleHash form : doubleHashes) {
      last = Math.max(last, table.get(form.key(path)));
    }
    int line = last / 2;
    return last == 0
        ? null
        : new Match(
            last % 2 == 1, line, Objects.requireNonNull(reasons.floorEntry(line)).getValue());
  }
}
