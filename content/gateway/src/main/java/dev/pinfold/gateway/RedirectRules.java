package dev.pinfold.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.TextFile;
import dev.pinfold.content.blocks.FileName;
import dev.pinfold.content.blocks.UnixFsNode;
import dev.pinfold.gateway.dag.Blocks;
import dev.pinfold.gateway.dag.FilePart;
import dev.pinfold.model.Cid;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The rules in a site's `_redirects` file, which apply to paths that do not exist.
record RedirectRules(List<Rule> rules) {

  static final FileName FILE = FileName.of("_redirects");

  /// The specification's limit.
  private static final int FILE_BYTES_MAX = 64 << 10;

  private static final Set<String> STATUSES =
      Set.of("200", "301", "302", "303", "307", "308", "404", "410", "451");
  private static final Pattern TARGET = Pattern.compile("(?i)(/|(https?|ip[fn]s):).*");

  /// One line of the file.
  ///
  /// @param from the segments of its pattern
  record Rule(List<String> from, String to, int status) {}

  /// The result of a rule.
  ///
  /// @param target a percent-encoded path or URL
  record Match(String target, int status) {}

  /// Reads the file with this CID.
  ///
  /// @throws Rejection 500 if it is invalid, as the specification requires
  static RedirectRules read(Blocks blocks, Cid cid) throws IOException {
    UnixFsNode file = blocks.node(cid);
    if (file.kind() != UnixFsNode.Kind.FILE) {
      throw invalid("it is not a file");
    }
    if (file.size() > FILE_BYTES_MAX) {
      throw invalid("redirects file size cannot exceed " + FILE_BYTES_MAX + " bytes");
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    new FilePart(cid, file.size(), 0, file.size()).writeTo(bytes, blocks, file);
    try {
      return parse(
          new String(
              TextFile.asUtf8(new ByteArrayInputStream(bytes.toByteArray()), UTF_8, "the file")
                  .readAllBytes(),
              UTF_8));
    } catch (IOException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  static RedirectRules parse(String text) {
    List<Rule> rules = new ArrayList<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#")) {
        rules.add(rule(lines.get(i).split("(?U)\\s+", -1), "line " + (i + 1)));
      }
    }
    return new RedirectRules(rules);
  }

  private static Rule rule(String[] fields, String line) {
    if (fields.length < 2 || fields.length > 3) {
      throw invalid(line + " must have the form FROM TO [STATUS]");
    }
    int star = fields[0].indexOf('*');
    if (!fields[0].startsWith("/") || (star >= 0 && star < fields[0].length() - 1)) {
      throw invalid(line + " must start with a path that has an asterisk only at its end");
    }
    if (!TARGET.matcher(fields[1]).matches()) {
      throw invalid(line + " must lead to a path, or to an http, https, ipfs or ipns URL");
    }
    String status = fields.length == 2 ? "301" : fields[2];
    if (!STATUSES.contains(status)) {
      throw invalid(line + " has an unsupported redirect status");
    }
    return new Rule(
        Arrays.stream(fields[0].split("/", -1)).filter(part -> !part.isEmpty()).toList(),
        Target.percentEncode(fields[1]),
        Integer.parseInt(status));
  }

  private static Rejection invalid(String reason) {
    return new Rejection(500, "could not parse _redirects: " + reason);
  }

  /// Applies the first rule that matches a path, or returns null.
  @Nullable Match match(List<FileName> path) {
    for (Rule rule : rules) {
      Map<String, String> values = values(rule.from(), path);
      if (values != null) {
        return new Match(expand(rule.to(), values), rule.status());
      }
    }
    return null;
  }

  /// Returns the encoded values of the placeholders, longest name first, or null without a match.
  private static @Nullable Map<String, String> values(List<String> pattern, List<FileName> path) {
    boolean splat = !pattern.isEmpty() && pattern.getLast().equals("*");
    if (splat ? path.size() < pattern.size() : path.size() != pattern.size()) {
      return null;
    }
    Map<String, String> values =
        new TreeMap<>(
            Comparator.comparingInt(String::length).reversed().thenComparing(name -> name));
    for (int i = 0; i < pattern.size(); i++) {
      String part = pattern.get(i);
      if (part.equals("*")) {
        values.put(
            ":splat",
            path.stream().skip(i).map(FileName::encoded).collect(Collectors.joining("/")));
      } else if (part.startsWith(":") && part.length() > 1) {
        values.put(Target.percentEncode(part), path.get(i).encoded());
      } else if (!FileName.of(part).equals(path.get(i)) && !part.equals(path.get(i).encoded())) {
        return null;
      }
    }
    return values;
  }

  /// Replaces all placeholders in one pass, so that a value is never expanded again.
  private static String expand(String target, Map<String, String> values) {
    if (values.isEmpty()) {
      return requireShort(new StringBuilder(target)).toString();
    }
    Matcher names =
        Pattern.compile(
                values.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|")))
            .matcher(target);
    StringBuilder expanded = new StringBuilder();
    while (names.find()) {
      names.appendReplacement(expanded, "");
      requireShort(expanded.append(values.get(names.group())));
    }
    return requireShort(names.appendTail(expanded)).toString();
  }

  /// Placeholders can repeat a long path many times.
  private static StringBuilder requireShort(StringBuilder target) {
    if (target.length() > Rejection.URL_CHARS_MAX) {
      throw new Rejection(414, "a rule in _redirects leads to a URL that is too long");
    }
    return target;
  }
}
