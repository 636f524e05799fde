package dev.pinfold.node.member;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.node.config.value.Secret;
import dev.pinfold.node.config.value.SecretFile;
import dev.pinfold.volumes.keys.KeyBytes;
import dev.pinfold.volumes.keys.KeyReader;
import dev.pinfold.volumes.spec.KeySource;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Computes and compares digests of [SharedSettings]. A file counts by its content.
///
/// The digest of a weak password can be guessed, so digests must reach only other members, and
/// never an API or a log. Members of different versions compare them, so the encoding must not
/// change.
///
/// Not thread-safe.
final class SettingDigests {
  /// A digest that is not compared, such as that of an unreadable backup key, which the alert
  /// `degraded` reports.
  static final String UNKNOWN = "";

  private static final String DEFAULT = "default";
  private static final String UNREADABLE = "unreadable";
  private static final Duration KEY_COMMAND_INTERVAL = Duration.ofMinutes(1);

  /// @param version changes when the digest must be computed again
  private record Cached(Object version, String digest) {}

  private final Map<String, Object> settings;
  private final Map<Object, Cached> cache = new HashMap<>();

  SettingDigests(Map<String, Object> settings) {
    this.settings = settings;
  }

  /// Returns the digests by key, after reading the files that have changed.
  Map<String, String> compute() {
    Map<String, String> digests = new TreeMap<>();
    settings.forEach((key, value) -> digests.put(key, digest(value)));
    return digests;
  }

  private String digest(Object value) {
    return switch (value) {
      case Secret secret -> digest(secret.text());
      case SecretFile secret -> digest(secret.text());
      case Path file -> ofFile(file);
      case KeySource.InFile key -> ofKey(key);
      case KeySource.OfCommand key ->
          cached(key, System.nanoTime() / KEY_COMMAND_INTERVAL.toNanos(), () -> ofKey(key));
      case List<?> list -> digest(list.stream().map(this::digest).collect(Collectors.joining(",")));
      case Map<?, ?> map ->
          digest(
              map.entrySet().stream()
                  .map(entry -> digest(entry.getKey()) + digest(entry.getValue()))
                  .sorted()
                  .collect(Collectors.joining(",")));
      default -> HexFormat.of().formatHex(Sha256.of(value.toString()));
    };
  }

  private String cached(Object source, Object version, Supplier<String> digest) {
    Cached known = cache.get(source);
    if (known == null || !known.version().equals(version)) {
      known = new Cached(version, digest.get());
      cache.put(source, known);
    }
    return known.digest();
  }

  private String ofFile(Path file) {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      return UNREADABLE;
    }
    try {
      return cached(
          file, Files.readAttributes(file, "fileKey,lastModifiedTime,size"), () -> ofContent(file));
    } catch (IOException | UncheckedIOException _) {
      // The comparison reports the file as different from a readable one.
      return UNREADABLE;
    }
  }

  private static String ofContent(Path file) {
    MessageDigest digest = Sha256.newDigest();
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  private static String ofKey(KeySource source) {
    try (KeyBytes key = KeyReader.read(source)) {
      // The prefix separates this digest from any key that is derived from the backup key.
      MessageDigest digest = Sha256.newDigest();
      digest.update("pinfold settings".getBytes(StandardCharsets.US_ASCII));
      byte[] bytes = key.copy();
      digest.update(bytes);
      Arrays.fill(bytes, (byte) 0);
      return HexFormat.of().formatHex(digest.digest());
    } catch (ProblemException _) {
      return UNKNOWN;
    }
  }

  /// Describes each key on which members differ from the largest group with an equal value.
  ///
  /// @param members the result of [#compute] by member name
  static List<String> differences(SortedMap<String, Map<String, String>> members) {
    Set<String> keys = new TreeSet<>();
    members.values().forEach(digests -> keys.addAll(digests.keySet()));
    List<String> differences = new ArrayList<>();
    for (String key : keys) {
      Map<String, List<String>> groups = new LinkedHashMap<>();
      members.forEach(
          (name, digests) ->
              groups
                  .computeIfAbsent(digests.getOrDefault(key, DEFAULT), _ -> new ArrayList<>())
                  .add(name));
      groups.remove(UNKNOWN);
      if (groups.size() > 1) {
        List<String> largest =
            Collections.max(groups.values(), Comparator.comparingInt(List::size));
        groups.values().remove(largest);
        String others =
            groups.values().stream()
                .flatMap(List::stream)
                .sorted()
                .collect(Collectors.joining(", "));
        differences.add(key + " on " + others + " differs from " + String.join(", ", largest));
      }
    }
    return differences;
  }
}
