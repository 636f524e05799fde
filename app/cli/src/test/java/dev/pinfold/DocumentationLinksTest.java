package dev.pinfold;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/// Checks that references to the documentation resolve, in Markdown files and in source code.
class DocumentationLinksTest {

  private static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();
  private static final Path DOCS = ROOT.resolve("docs");

  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *``` *$");
  private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
  private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");
  private static final Pattern DOCS_PATH =
      Pattern.compile("(?<![\\w/-])docs/[\\w./-]+\\.md(?:#[\\w-]+)?");
  private static final Pattern TEST_METHOD = Pattern.compile("`(\\w+#\\w+)`");
  private static final Pattern SOURCE_FILE =
      Pattern.compile(".*\\.(java|js|ya?ml|xml|sh|cql|vcl|service)|dev|pinfold");

  @Test
  @DisplayName("relative links in Markdown files point to existing files and headings")
  void linksResolve() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages()) {
      for (String link : links(page)) {
        if (!resolves(page, link)) {
          broken.add(ROOT.relativize(page) + ": " + link);
        }
      }
    }
    assertEquals("", String.join("\n", broken));
  }

  @Test
  @DisplayName("docs paths in messages, comments and scripts point to existing pages")
  void pathsInSourcesResolve() throws IOException {
    List<String> found = new ArrayList<>();
    List<String> broken = new ArrayList<>();
    for (Path file : files()) {
      if (SOURCE_FILE.matcher(file.getFileName().toString()).matches()) {
        for (String path : matches(DOCS_PATH, 0, Files.readString(file))) {
          found.add(path);
          if (!resolves(ROOT.resolve("README.md"), path)) {
            broken.add(ROOT.relativize(file) + ": " + path);
          }
        }
      }
    }
    assertFalse(found.isEmpty(), "no docs path was found in the sources");
    assertEquals("", String.join("\n", broken));
  }

  @Test
  @DisplayName("the documentation index links to every page")
  void indexIsComplete() throws IOException {
    Path index = DOCS.resolve("README.md");
    Set<Path> listed = new HashSet<>(Set.of(index));
    for (String link : links(index)) {
      listed.add(target(index, link));
    }
    assertEquals(
        List.of(),
        pages().stream().filter(page -> page.startsWith(DOCS) && !listed.contains(page)).toList());
  }

  @Test
  void securityPage_namedTests_exist() throws IOException {
    Set<String> missing =
        new TreeSet<>(matches(TEST_METHOD, 1, Files.readString(ROOT.resolve("SECURITY.md"))));
    assertFalse(missing.isEmpty(), "the page names no test");
    for (Path file : files()) {
      String prefix = file.getFileName().toString().replace(".java", "#");
      for (String test : List.copyOf(missing)) {
        if (test.startsWith(prefix)
            && Files.readString(file).contains(" " + test.substring(prefix.length()) + "(")) {
          missing.remove(test);
        }
      }
    }
    assertEquals(Set.of(), missing);
  }

  private static boolean resolves(Path page, String link) throws IOException {
    Path target = target(page, link);
    if (!target.startsWith(ROOT) || !Files.exists(target)) {
      return false;
    }
    int hash = link.indexOf('#');
    return hash < 0 || anchors(target).contains(link.substring(hash + 1));
  }

  private static Path target(Path page, String link) {
    String file = link.split("#", 2)[0];
    return file.isEmpty() ? page : page.resolveSibling(file).normalize();
  }

  private static List<String> links(Path page) throws IOException {
    return matches(RELATIVE_LINK, 1, CODE_SPAN.matcher(prose(page)).replaceAll(""));
  }

  /// Returns the anchors that GitHub generates for a page's headings.
  private static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new HashSet<>();
    Map<String, Integer> uses = new HashMap<>();
    for (String heading : matches(HEADING, 1, prose(page))) {
      String anchor =
          heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
      int earlier = uses.merge(anchor, 1, Integer::sum) - 1;
      anchors.add(earlier == 0 ? anchor : anchor + "-" + earlier);
    }
    return anchors;
  }

  private static String prose(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }

  private static List<String> matches(Pattern pattern, int group, String text) {
    return pattern.matcher(text).results().map(match -> match.group(group)).toList();
  }

  private static List<Path> pages() throws IOException {
    List<Path> pages = files().stream().filter(file -> file.toString().endsWith(".md")).toList();
    assertFalse(pages.isEmpty(), "no Markdown file was found");
    return pages;
  }

  /// Lists the checkout's files, without build output, hidden directories and server data.
  private static List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String name = ROOT.relativize(directory).getFileName().toString();
            return name.matches("target|node_modules|\\..*|pinfold-.*")
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return files.stream().sorted().toList();
  }
}
