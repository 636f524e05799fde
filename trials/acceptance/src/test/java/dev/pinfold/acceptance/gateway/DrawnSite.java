package dev.pinfold.acceptance.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.acceptance.gateway.Dag.Form;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/// A random version of a site. All versions use the same few names, so that a URL outlives them.
///
/// @param rules the lines of `_redirects` as `FROM TO [STATUS]`
/// @param paths all existing paths
record DrawnSite(Dag root, List<String> rules, List<List<String>> paths) {

  /// The start of every file that is long enough, by which a leak into an error body is detected.
  static final String MARK = "SOURCE-FILE";

  /// A file that every version has, which is too large for the gateway to send in one piece.
  static final String LARGE = "large.bin";

  static final String INVALID_RULE = "/invalid /index.html 999";

  static final List<String> DIRECTORIES = List.of("docs", "press", "docs 2", "日本");
  static final List<String> FILES =
      List.of(
          "index.html",
          "404.html",
          "style.css",
          "page.html",
          "docs.txt",
          "a b.txt",
          "100%.txt",
          "%41",
          "a%2Fb",
          "é.html",
          "e\u0301.html",
          "😀",
          "what?.txt",
          "#1",
          "a+b&c=d",
          "a;b",
          "eth:0x1",
          ":splat",
          "back\\slash",
          "<b>\"'",
          "...",
          ".hidden",
          "[x]{y}|^`",
          "0A",
          "n".repeat(120));

  private static final List<String> RULES =
      List.of(
          "/old /page.html",
          "/old/* /docs/:splat 302",
          "/old/:a/:b /:b/:a/:a 308",
          "/away/* https://example.org/to/:splat 307",
          "/away/:name /page.html?name=:name&fixed=1 303",
          "/app/* /:splat 200",
          "/app/:name /docs/:name 200",
          "/app /docs 200",
          "/press/* /index.html 200",
          "/press/:name /press/index.html 200",
          "/press/* /press/404.html 404",
          "/docs/* /docs/ 404",
          "/gone/* /page.html 410",
          "/gone /absent.html 451",
          "/old/* /../:splat 200",
          "/* /index.html 200",
          "/* /404.html 404");

  static DrawnSite draw(Random random) {
    List<String> rules = new ArrayList<>(RULES);
    Collections.shuffle(rules, random);
    rules.subList(random.nextInt(10) == 0 ? 0 : random.nextInt(5, 12), rules.size()).clear();
    if (random.nextInt(20) == 0) {
      rules.add(INVALID_RULE);
    }
    Map<String, Dag> entries = entries(random, 0);
    if (!rules.isEmpty()) {
      String text =
          "# "
              + random.nextLong()
              + "\n\n"
              + String.join(pick(random, "\n", "\r\n", " \n\t"), rules);
      entries.put(
          "_redirects", file(random, text.replace(" ", pick(random, " ", " \t ")).getBytes(UTF_8)));
    }
    int large = random.nextInt(8) == 0 ? (1 << 20) + random.nextInt(3) - 1 : 150_000;
    entries.put(LARGE, file(random, content(random, large)));
    return of(directory(random, entries), rules);
  }

  static DrawnSite of(Dag root, List<String> rules) {
    List<List<String>> paths = new ArrayList<>();
    collect(root, List.of(), paths);
    return new DrawnSite(root, rules, paths);
  }

  /// Returns a directory whose file [#LARGE] has many megabytes in few distinct blocks.
  static Dag video(Random random, int mebibytes) {
    List<Dag> distinct = new ArrayList<>();
    List<Dag> chunks = new ArrayList<>();
    for (int i = 0; i < mebibytes; i++) {
      if (i < 3) {
        distinct.add(Dag.leaf(Form.V1, content(random, 1 << 20)));
      }
      chunks.add(distinct.get(i % 3));
    }
    return Dag.directory(Form.V1, Map.of(LARGE, Dag.file(Form.V1, chunks)), 0);
  }

  private static void collect(Dag node, List<String> path, List<List<String>> paths) {
    paths.add(path);
    node.entries().forEach((name, entry) -> collect(entry, append(path, name), paths));
  }

  private static Map<String, Dag> entries(Random random, int depth) {
    Map<String, Dag> entries = new TreeMap<>();
    for (String name : FILES) {
      if (random.nextInt(FILES.indexOf(name) < 4 ? 2 : 6 + 6 * depth) == 0) {
        int size = pick(random, 0, 1, 30, 30, 500, 500, 500, 512, 1024, 4096);
        entries.put(name, file(random, content(random, size)));
      }
    }
    for (String name : DIRECTORIES) {
      if (depth < 2 && random.nextInt(depth == 0 ? 3 : 8) < 2 - depth) {
        entries.put(
            name,
            directory(random, random.nextInt(9) == 0 ? Map.of() : entries(random, depth + 1)));
      }
    }
    return entries;
  }

  private static Dag directory(Random random, Map<String, Dag> entries) {
    return Dag.directory(pick(random, Form.V0, Form.V1), entries, pick(random, 0, 0, 0, 3, 4, 8));
  }

  static byte[] content(Random random, int size) {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    if (size > 2 * MARK.length()) {
      System.arraycopy(MARK.getBytes(UTF_8), 0, bytes, 0, MARK.length());
    }
    return bytes;
  }

  /// Splits bytes into a few uneven chunks, of which one may repeat, in an unbalanced tree.
  private static Dag file(Random random, byte[] bytes) {
    Form form = pick(random, Form.V0, Form.V0, Form.V1, Form.V1, Form.SHA_512, Form.IDENTITY);
    if (bytes.length < 100 || (bytes.length < 100_000 && random.nextInt(3) > 0)) {
      return Dag.leaf(form == Form.IDENTITY && bytes.length > 64 ? Form.V1 : form, bytes);
    }
    int first = random.nextInt(bytes.length / 4, bytes.length / 2);
    int second = random.nextInt(first + 1, bytes.length - bytes.length / 4);
    List<Dag> parts = new ArrayList<>();
    parts.add(file(random, Arrays.copyOf(bytes, first)));
    parts.add(file(random, Arrays.copyOfRange(bytes, first, second)));
    // No `_redirects` file is this long.
    boolean repeats = bytes.length >= 1024 && bytes.length <= 4096 && random.nextBoolean();
    parts.add(
        repeats ? parts.getLast() : file(random, Arrays.copyOfRange(bytes, second, bytes.length)));
    return Dag.file(pick(random, Form.V0, Form.V1), parts);
  }

  @SafeVarargs
  static <T> T pick(Random random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  static <T> T pickFrom(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  static List<String> append(List<String> path, String name) {
    List<String> longer = new ArrayList<>(path);
    longer.add(name);
    return longer;
  }
}
