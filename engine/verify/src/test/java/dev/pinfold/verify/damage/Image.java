package dev.pinfold.verify.damage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.value.Path;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The files of a database at a moment, and what it answered then.
///
/// A process that is killed leaves its files as they are, so files that are copied while nobody
/// writes are those of a killed process.
record Image(String name, Map<String, byte[]> files, List<String> answers) {

  private static final String[] WORDS = {"alpha", "beta", "gamma", "delta", "epsilon"};

  /// Makes databases in all states that their files can be in.
  static List<Image> all(java.nio.file.Path directory) throws IOException {
    List<Image> images = new ArrayList<>();
    Random random = new Random(7);
    List<String> answers;
    try (Database database = Database.open(directory)) {
      database.collection("docs").createIndex("n", Path.of("n"));
      write(database, random, 120);
      Image log = of("all in the log", directory, database);
      images.add(log);
      images.add(log.withSplitLog());
      database.compact();
      images.add(of("all in tables", directory, database));
      write(database, random, 60);
      images.add(of("tables and a log", directory, database));
      database.pause(_ -> 0);
      write(database, random, 60);
      database.pause(_ -> 0);
      write(database, random, 30);
      images.add(of("several tables and a log", directory, database));
      answers = Answers.of(database);
      java.nio.file.Path checkpoint = directory.resolveSibling("checkpoint");
      database.checkpoint(checkpoint);
      images.add(new Image("checkpoint", read(checkpoint), answers));
    }
    images.add(new Image("closed", read(directory), answers));
    return images;
  }

  private static void write(Database database, Random random, int commits) {
    Collection docs = database.collection("docs");
    for (int i = 0; i < commits; i++) {
      int n = random.nextInt(200);
      String word = WORDS[random.nextInt(WORDS.length)];
      switch (random.nextInt(10)) {
        case 0 -> docs.delete("d" + n);
        case 1 ->
            docs.put("large" + n % 3, json("[" + ("\"" + word + n + "\",").repeat(3000) + "1]"));
        case 2 ->
            database.transact(
                transaction -> {
                  transaction.put("other", word, json("{\"" + word + "\":{\"n\":" + n + "}}"));
                  transaction.put("docs", "d" + n, json("{\"n\":" + n + "}"));
                  transaction.add(word, n);
                  return null;
                });
        default ->
            docs.put(
                "d" + n, json("{\"n\":" + n + ",\"w\":\"" + (word + " ").repeat(n % 50) + "\"}"));
      }
    }
  }

  private static byte[] json(String text) {
    return text.getBytes(UTF_8);
  }

  /// Takes the files of an open database, while nobody writes.
  static Image of(String name, java.nio.file.Path directory, Database database) throws IOException {
    return new Image(name, read(directory), Answers.of(database));
  }

  private static Map<String, byte[]> read(java.nio.file.Path directory) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    try (Stream<java.nio.file.Path> all = Files.list(directory)) {
      for (java.nio.file.Path file : all.toList()) {
        // Trash goes at any moment.
        if (!file.toString().endsWith(".trash")) {
          files.put(file.getFileName().toString(), Files.readAllBytes(file));
        }
      }
    }
    return files;
  }

  /// The name of its only log.
  String log() {
    return files.keySet().stream().filter(file -> file.endsWith(".log")).findFirst().orElseThrow();
  }

  /// The log in three files, as while tables are being written.
  private Image withSplitLog() {
    Map<String, byte[]> split = new TreeMap<>(files);
    String log = log();
    List<byte[]> records = LogRecords.read(split.get(log));
    int first = Integer.parseInt(log.replace(".log", ""));
    int third = records.size() / 3;
    for (int i = 0; i < 3; i++) {
      split.put(
          String.format("%06d.log", first + i * 20),
          LogRecords.write(records.subList(i * third, i < 2 ? (i + 1) * third : records.size())));
    }
    return new Image("several logs", split, answers);
  }

  /// Writes the files into a new directory.
  void write(java.nio.file.Path directory) throws IOException {
    Files.createDirectories(directory);
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Files.write(directory.resolve(file.getKey()), file.getValue());
    }
  }

  Image with(Map<String, byte[]> others) {
    return new Image(name, others, answers);
  }
}
