package dev.pinfold.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.value.Setting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whatever form a key is written in, it is obeyed as in the plain nested form, or refused.
///
/// Configurations are drawn at random, the same in each run.
class ConfigFormsTest {

  private static final int CONFIGURATIONS = 200;

  /// Keys that guard something, or have a form of their own, with values as JSON.
  private static final Map<String, List<String>> VALUES = new LinkedHashMap<>();

  static {
    VALUES.put(
        "cluster.credentials", List.of("{\"alice\": \"secret\", \"b.o.b\": \"007\"}", "null"));
    VALUES.put("cluster.listen", List.of("\"127.0.0.1:21000\"", "\"0.0.0.0:21000\""));
    VALUES.put("cluster.enabled", List.of("true", "false"));
    VALUES.put("cluster.cors-origins", List.of("[\"https://a.example\", \"https://b.example\"]"));
    VALUES.put("cluster.tls.certificate-file", List.of("FILE"));
    VALUES.put("cluster.tls.key-file", List.of("FILE"));
    VALUES.put("pinning.listen", List.of("\"127.0.0.1:21001\"", "\"127.0.0.1:21000\""));
    VALUES.put("admin.listen", List.of("\"[::1]:21002\"", "\"[::]:21002\""));
    VALUES.put("admin.token-file", List.of("FILE"));
    VALUES.put("admin.plaintext", List.of("true", "false"));
    VALUES.put("open-to-network", List.of("true", "false"));
    VALUES.put("replication.min", List.of("2"));
    VALUES.put("replication.max", List.of("3", "1"));
    VALUES.put("cql.tls.enabled", List.of("true"));
    VALUES.put("cql.retry.attempts", List.of("7"));
    VALUES.put("data", List.of("\"/srv/köln\""));
  }

  @TempDir Path directory;
  private Path file;
  private Path token;

  @BeforeEach
  void makeToken() throws IOException {
    file = directory.resolve("pinfold.yaml");
    token = Files.writeString(directory.resolve("token"), "a-token");
  }

  private Map<String, String> draw(Random random) {
    Map<String, String> keys = new LinkedHashMap<>();
    VALUES.forEach(
        (path, values) -> {
          if (random.nextInt(3) > 0) {
            String value = values.get(random.nextInt(values.size()));
            keys.put(path, value.equals("FILE") ? '"' + token.toString() + '"' : value);
          }
        });
    return keys;
  }

  @Test
  @DisplayName("dots, nesting, JSON, quotes, encodings and layers change nothing")
  void formsAreEqual() throws IOException {
    for (int seed = 0; seed < CONFIGURATIONS; seed++) {
      Random random = new Random(seed);
      Map<String, String> keys = draw(random);
      Tree nested = new Tree();
      keys.forEach((path, value) -> nested.put(List.of(path.split("\\.")), value));
      Object expected = read(nested.json().getBytes(StandardCharsets.UTF_8), Map.of(), Map.of());

      Tree mixed = new Tree();
      Map<String, String> environment = new HashMap<>();
      Map<String, String> overrides = new HashMap<>();
      keys.forEach(
          (path, value) -> {
            switch (random.nextInt(10)) {
              case 0 -> environment.put(Setting.variable(path), unquoted(value));
              case 1 -> overrides.put(path, unquoted(value));
              default -> mixed.put(cut(path, random), value);
            }
          });
      String text = random.nextInt(3) == 0 ? mixed.json() : mixed.block("", random);
      assertEquals(
          expected,
          read(encode(text, random), environment, overrides),
          () -> text + environment + overrides);
    }
  }

  @Test
  @DisplayName("a key that misses its form is refused, and named")
  void slipsAreRefused() throws IOException {
    for (int seed = 0; seed < CONFIGURATIONS; seed++) {
      Random random = new Random(seed);
      Map<String, String> keys = draw(random);
      List<String> paths = new ArrayList<>(VALUES.keySet());
      String path = paths.get(random.nextInt(paths.size()));
      String value = keys.getOrDefault(path, "null");
      keys.remove(path);
      Tree tree = new Tree();
      keys.forEach((other, its) -> tree.put(cut(other, random), its));
      List<String> slips =
          List.of(path.toUpperCase(Locale.ROOT), path.replaceAll("[.-]", "_") + "_", path + ".a");
      int kind = random.nextInt(slips.size() + 1);
      String expected;
      if (kind < slips.size()) {
        tree.put(List.of(slips.get(kind)), value);
        expected = slips.get(kind) + ": unknown key";
      } else {
        tree.put(List.of(path), value);
        boolean grouped = path.contains(".");
        if (grouped) {
          tree.put(List.of(path.split("\\.", 2)), value);
        } else {
          tree.twice = path;
        }
        expected = grouped ? path + ": duplicate key" : "duplicate key \"" + path + '"';
      }
      String text = tree.block("", random);
      Object result = read(encode(text, random), Map.of(), Map.of());
      assertTrue(
          result instanceof List<?> && result.toString().contains(expected),
          () -> expected + " is not refused in\n" + text + result);
    }
  }

  /// The values of a configuration, but for the files that they stood in.
  private static Map<String, Object> values(NodeConfig config) {
    Map<String, Object> values = new HashMap<>();
    for (RecordComponent component : NodeConfig.class.getRecordComponents()) {
      try {
        values.put(component.getName(), component.getAccessor().invoke(config));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(e.getMessage(), e);
      }
    }
    assertNotNull(values.remove("privateFiles"));
    return values;
  }

  /// The configuration, or its mistakes without their places.
  private Object read(byte[] text, Map<String, String> environment, Map<String, String> overrides)
      throws IOException {
    Files.write(file, text);
    try {
      return values(NodeConfig.read(file, environment, overrides));
    } catch (ProblemException e) {
      assertEquals("invalid_configuration", e.problem().code(), e.problem()::toString);
      return NodeConfig.mistakes(e.problem()).stream()
          .map(mistake -> mistake.path() + ": " + mistake.wrong())
          .toList();
    }
  }

  /// A path, cut at some of its dots.
  private static List<String> cut(String path, Random random) {
    List<String> parts = new ArrayList<>();
    for (String name : path.split("\\.", -1)) {
      if (parts.isEmpty() || random.nextBoolean()) {
        parts.add(name);
      } else {
        parts.add(parts.removeLast() + "." + name);
      }
    }
    return parts;
  }

  private static String unquoted(String json) {
    return json.startsWith("\"") ? json.substring(1, json.length() - 1) : json;
  }

  private static byte[] encode(String text, Random random) {
    List<Charset> encodings =
        List.of(
            StandardCharsets.UTF_8,
            StandardCharsets.UTF_16LE,
            StandardCharsets.UTF_16BE,
            StandardCharsets.UTF_32LE,
            StandardCharsets.UTF_32BE);
    Charset encoding = encodings.get(random.nextInt(encodings.size()));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    if (random.nextBoolean() || !encoding.equals(StandardCharsets.UTF_8)) {
      bytes.writeBytes("\uFEFF".getBytes(encoding));
    }
    bytes.writeBytes(text.getBytes(encoding));
    return bytes.toByteArray();
  }

  /// Keys and groups as they stand in a file.
  private static final class Tree {
    final Map<String, Object> members = new LinkedHashMap<>();
    String twice = "";

    void put(List<String> path, String value) {
      if (path.size() == 1) {
        members.put(path.getFirst(), value);
      } else {
        Tree group = (Tree) members.computeIfAbsent(path.getFirst(), _ -> new Tree());
        group.put(path.subList(1, path.size()), value);
      }
    }

    String json() {
      List<String> lines = new ArrayList<>();
      members.forEach(
          (name, value) ->
              lines.add(
                  "\t\"" + name + "\": " + (value instanceof Tree tree ? tree.json() : value)));
      return "{\n" + String.join(",\n", lines) + "\n}";
    }

    String block(String indent, Random random) {
      StringBuilder text = new StringBuilder();
      members.forEach(
          (name, value) -> {
            String quote = List.of("", "'", "\"").get(random.nextInt(3));
            text.append(indent).append(quote).append(name).append(quote).append(':');
            text.append(
                value instanceof Tree tree
                    ? "\n" + tree.block(indent + "  ", random)
                    : " " + value + "\n");
          });
      if (!twice.isEmpty()) {
        text.append(twice).append(": x\n");
      }
      return text.toString();
    }
  }
}
