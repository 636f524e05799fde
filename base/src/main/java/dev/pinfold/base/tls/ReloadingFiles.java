package dev.pinfold.base.tls;

import dev.pinfold.base.ProblemException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A value that is parsed from PEM files, and parsed again when their content changes. While the
/// files are unusable, the last usable value stays in use.
///
/// The files are checked on use, so there is no thread to stop. Comparing content instead of
/// attributes also detects a swap of symbolic links.
///
/// Thread-safe.
final class ReloadingFiles<T> {
  private static final System.Logger LOG = System.getLogger(ReloadingFiles.class.getName());
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Pattern BLOCK_END = Pattern.compile("-----END [^-]+-----");

  /// A certificate and its key are not replaced atomically, so a shorter failure is not reported.
  private static final Duration GRACE = Duration.ofSeconds(10);

  interface Parser<T> {
    /// Parses and validates the files.
    ///
    /// @param contents the content of each file
    /// @param current the value in use; null on the first call
    /// @throws ProblemException `unusable_tls_files`
    T parse(List<byte[]> contents, @Nullable T current);
  }

  private final List<Path> files;
  private final Parser<T> parser;

  /// False for a pipe, which can be read only once.
  private final boolean rereadable;

  private List<byte[]> contents;
  private T current;
  private T previous;
  private long checkedNanos = System.nanoTime();
  private long failedNanos;
  private boolean failing;
  private @Nullable String failure;

  /// @throws ProblemException `unusable_tls_files`
  ReloadingFiles(List<Path> files, Parser<T> parser) {
    this.files = files;
    this.parser = parser;
    this.rereadable = files.stream().allMatch(Files::isRegularFile);
    this.contents = files.stream().map(PemContext::read).toList();
    this.current = parser.parse(contents, null);
    this.previous = current;
  }

  /// Returns the value in use, after checking the files if a check is due.
  synchronized T current() {
    if (System.nanoTime() - checkedNanos >= CHECK_INTERVAL.toNanos()) {
      reload();
    }
    return current;
  }

  /// Returns the value before the last reload, for handshakes that started with it.
  synchronized T previous() {
    return previous;
  }

  /// Returns whether the content that the last check found is in use.
  synchronized boolean isUpToDate() {
    return !failing;
  }

  /// Checks the files now.
  synchronized void reload() {
    if (!rereadable) {
      return;
    }
    checkedNanos = System.nanoTime();
    try {
      List<byte[]> found = files.stream().map(PemContext::read).toList();
      if (!Arrays.deepEquals(found.toArray(), contents.toArray())) {
        for (int i = 0; i < files.size(); i++) {
          requireComplete(files.get(i), found.get(i));
        }
        T parsed = parser.parse(found, current);
        previous = current;
        current = parsed;
        contents = found;
        LOG.log(System.Logger.Level.INFO, "reloaded " + files.getFirst());
      }
      failing = false;
      failure = null;
    } catch (ProblemException e) {
      recordFailure(e);
    }
  }

  /// The JDK ignores a truncated certificate that follows a complete one.
  private static void requireComplete(Path file, byte[] pem) {
    String text = new String(pem, StandardCharsets.US_ASCII);
    int lastBlock = text.lastIndexOf("-----BEGIN");
    if (lastBlock >= 0 && !BLOCK_END.matcher(text).find(lastBlock)) {
      throw PemContext.unusable(file, "the last PEM block is truncated", null);
    }
  }

  private void recordFailure(ProblemException e) {
    if (!failing) {
      failing = true;
      failedNanos = checkedNanos;
    }
    String message = CertificateStatus.describe(e) + "; the previous version stays in use";
    if (checkedNanos - failedNanos >= GRACE.toNanos() && !message.equals(failure)) {
      failure = message;
      LOG.log(System.Logger.Level.WARNING, message);
    }
  }

  /// Returns why the files have been unusable for longer than a replacement needs, or null.
  synchronized @Nullable String failure() {
    return failure;
  }
}
