package dev.pinfold.http.form;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Rejects the names of a form that Kubo would skip, alter or reject without naming them. All names
/// have one character per byte. One object checks one form.
public final class FormTree {

  /// Beyond this memory, a conflict between parts that are not adjacent is left to the daemon.
  private static final int REMEMBERED_BYTES_MAX = 8 << 20;

  private static final int ENTRY_BYTES = 96;

  private final boolean wrapped;
  private final LongConsumer memory;

  /// Maps each path to whether it is a directory.
  private final Map<String, Boolean> entries = new HashMap<>();

  private long rememberedBytes;
  private String lastFile = "";
  private String lastTop = "";

  /// Another thread reads it after the conversion. It is null before the first part.
  private volatile @Nullable String onlyTop;

  /// @param wrapped whether the top-level entries share a directory; otherwise each is a root
  /// @param memory reserves bytes until the upload ends
  public FormTree(boolean wrapped, LongConsumer memory) {
    this.wrapped = wrapped;
    this.memory = memory;
  }

  /// Adds the next part.
  ///
  /// @throws ProblemException `invalid_file_name`
  void add(String name, boolean directory) {
    String path = normalized(name);
    String top = path.split("/", 2)[0];
    onlyTop = onlyTop == null || top.equals(onlyTop) ? top : "";
    if (path.isEmpty()) {
      // Kubo names such a file after its CID.
      return;
    }
    if (path.startsWith(lastFile + "/")) {
      throw invalid(lastFile, "it is both a file and a directory");
    }
    lastFile = directory ? "" : path;
    boolean newRoot = !wrapped && !top.equals(lastTop);
    lastTop = top;
    if (!wrapped && !directory && top.equals(path)) {
      // Each such file becomes a root of its own, so several can have one name.
      lastTop = "";
      return;
    }
    if (newRoot && entries.containsKey(top)) {
      throw invalid(name, "the files of a top-level directory must follow one another");
    }
    for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
      remember(path.substring(0, slash), true);
    }
    remember(path, directory);
  }

  /// Returns the name of the only top-level entry as text, or an empty string if there are several.
  public String onlyEntry() {
    return text(Objects.requireNonNullElse(onlyTop, ""));
  }

  private static String text(String name) {
    return new String(name.getBytes(ISO_8859_1), UTF_8);
  }

  private static String normalized(String name) {
    StringJoiner path = new StringJoiner("/");
    for (String segment : name.split("/", -1)) {
      if (segment.equals("..")) {
        throw invalid(name, "it contains \"..\"");
      }
      if (!segment.isEmpty() && !segment.equals(".")) {
        path.add(segment);
      }
    }
    return path.toString();
  }

  private void remember(String path, boolean directory) {
    Boolean earlier = entries.get(path);
    if (earlier == null && rememberedBytes < REMEMBERED_BYTES_MAX) {
      memory.accept(ENTRY_BYTES + path.length());
      rememberedBytes += ENTRY_BYTES + path.length();
      entries.put(path, directory);
    } else if (earlier != null && earlier != directory) {
      throw invalid(path, "it is both a file and a directory");
    } else if (earlier != null && !directory) {
      throw invalid(path, "the form has two files with this name");
    }
  }

  static ProblemException invalid(String name, String reason) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_FILE_NAME,
                "The upload has a file name that cannot be stored as it was sent.")
            .with("file", text(name))
            .with("reason", reason));
  }
}
