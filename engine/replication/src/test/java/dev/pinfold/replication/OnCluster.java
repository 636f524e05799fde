package dev.pinfold.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// A cluster for each test, and documents for it.
abstract class OnCluster {

  @TempDir Path directory;
  TestCluster cluster;

  @BeforeEach
  void place() {
    cluster = new TestCluster(directory);
  }

  @AfterEach
  void close() throws IOException {
    cluster.close();
  }

  static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  /// A document of about so many bytes that do not compress.
  static byte[] noise(int seed, int bytes) {
    byte[] random = new byte[bytes * 3 / 4];
    new Random(seed).nextBytes(random);
    return json("{'noise':'" + Base64.getEncoder().encodeToString(random) + "'}");
  }

  /// Puts documents of 10 kB.
  void put(int from, int to) {
    IntStream.range(from, to)
        .forEach(
            i ->
                cluster.write(database -> database.collection("c").put("d" + i, noise(i, 10_000))));
  }

  void assertAllHave(int documents) {
    cluster.awaitWhole();
    cluster.assertSame();
    cluster.write(database -> assertEquals(documents, database.collection("c").count()));
  }

  static void assertRefused(String code, Executable body) {
    assertEquals(code, assertThrows(ProblemException.class, body).problem().code());
  }

  /// The largest file below a directory that has that in its name.
  static Path largest(Path directory, String part) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> file.getFileName().toString().contains(part))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow();
    }
  }

  static void flip(Path file, int at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[at] ^= 1;
    Files.write(file, bytes);
  }
}
