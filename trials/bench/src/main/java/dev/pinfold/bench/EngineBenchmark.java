package dev.pinfold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.value.Path;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// Compares the document engine with bare RocksDB and PostgreSQL, each pair in the same run.
///
/// `EngineBenchmark [--quick] [--json] PART…`, where a part is `put`, `get`, `fields` or `writers`.
public final class EngineBenchmark {

  private static final int CACHED = 5_000;
  private static final String CALLS = "upper bound: RocksDB calls only";

  private final java.nio.file.Path directory;
  private final Report report;
  private final double seconds;
  private final int rounds;

  private EngineBenchmark(boolean quick, Report report) throws IOException {
    this.report = report;
    this.directory = Files.createTempDirectory("pinfold-bench");
    this.seconds = quick ? 0.7 : 3;
    this.rounds = quick ? 3 : 7;
  }

  /// Runs with the arguments that the class comment describes.
  public static void main(String[] arguments) throws Exception {
    List<String> parts = new ArrayList<>(Arrays.asList(arguments));
    boolean quick = parts.remove("--quick");
    EngineBenchmark benchmark = new EngineBenchmark(quick, new Report(parts.remove("--json")));
    for (String part : parts) {
      switch (part) {
        case "put" -> benchmark.put();
        case "get" -> benchmark.get();
        case "fields" -> {
          benchmark.fields(20, Documents.twentyFields(1), 1.2, 1.6);
          benchmark.fields(1000, Documents.thousandFields(1), 20, 40);
        }
        case "writers" -> benchmark.writers();
        default -> throw new IllegalArgumentException("unknown part: " + part);
      }
    }
    System.exit(0);
  }

  private Database open(String name, Durability durability) {
    return Database.open(directory.resolve(name), DatabaseOptions.DEFAULT.with(durability));
  }

  private RawStore raw(String name) throws Exception {
    return new RawStore(directory.resolve(name));
  }

  /// Ids are spread like content ids, in the engine and in its peers alike.
  private static String id(int i) {
    return "document-" + Integer.toHexString(i * 0x9E3779B1);
  }

  private Measured measured(String part, String work) {
    return new Measured(report, part, work, seconds, rounds);
  }

  /// Repeats one operation for a while.
  interface Once {
    void run(int i) throws Exception;
  }

  private static Measured.Way repeat(Once once) {
    AtomicInteger next = new AtomicInteger();
    return nanos -> {
      long end = System.nanoTime() + nanos;
      long done = 0;
      int i = next.get();
      while (System.nanoTime() < end) {
        for (int k = 0; k < 16; k++) {
          once.run(i++);
        }
        done += 16;
      }
      next.set(i);
      return done;
    };
  }

  private void put() throws Exception {
    byte[][] json = new byte[256][];
    for (int i = 0; i < json.length; i++) {
      json[i] = Documents.twentyFields(i);
    }
    try (Database database = open("put", Durability.BUFFERED);
        RawStore raw = raw("put-raw")) {
      Collection documents = database.collection("docs");
      documents.put("sample", json[0]);
      byte[] packed =
          Arrays.copyOf(json[0], Objects.requireNonNull(documents.read("sample")).size());
      measured("put", "put a document of " + json[0].length + " bytes, 20 fields, WAL on, no sync")
          .way("pinfold put", repeat(i -> documents.put(id(i), json[i & 255])))
          .way("parse (all tokens) + raw put", repeat(i -> raw.parseAndPut(id(i), json[i & 255])))
          .way(
              "parse (tree) + raw put", repeat(i -> raw.treeAndPut(id(i) + "-tree", json[i & 255])))
          .way(CALLS, repeat(i -> raw.commit(id(i) + "-calls", packed)))
          .run(0.85);
    }
  }

  private void get() throws Exception {
    try (Database database = open("get", Durability.BUFFERED);
        RawStore raw = raw("get-raw")) {
      Collection documents = database.collection("docs");
      for (int i = 0; i < CACHED; i++) {
        documents.put(id(i), Documents.twentyFields(i));
        raw.put(id(i), Documents.twentyFields(i));
      }
      database.compact();
      raw.compact();
      measured("get", "get the whole document as JSON, cached")
          .way("pinfold get", repeat(i -> documents.get(id(i % CACHED))))
          .way(
              "raw get + parse + serialise (streamed)",
              repeat(i -> raw.getStreamed(id(i % CACHED))))
          .way("raw get + parse + serialise (tree)", repeat(i -> raw.getTree(id(i % CACHED))))
          .run(0.9);
    }
  }

  private void fields(int count, byte[] json, double readGoal, double setGoal) throws Exception {
    int documents = count > 100 ? 1_000 : CACHED;
    try (Database database = open("fields" + count, Durability.BUFFERED);
        RawStore raw = raw("fields-raw" + count)) {
      Collection collection = database.collection("docs");
      for (int i = 0; i < documents; i++) {
        collection.put(id(i), json);
        raw.put(id(i), json);
      }
      database.compact();
      raw.compact();
      Path[] paths = new Path[count];
      for (int i = 0; i < count; i++) {
        paths[i] = Path.of("field_" + i);
      }
      measured("fields", "read one field of " + count)
          .way(
              "pinfold get path",
              repeat(i -> collection.get(id(i % documents), paths[i * 7 % count])))
          .way(
              "raw get + parse up to the field",
              repeat(i -> raw.fieldStreamed(id(i % documents), "field_" + i * 7 % count)))
          .way(
              "raw get + parse (tree)",
              repeat(i -> raw.fieldTree(id(i % documents), "field_" + i * 7 % count)))
          .run(readGoal);
      byte[] value = "\"a new value of 24 chars!\"".getBytes(UTF_8);
      // Of a large document a set reads the first record, and reads and writes one run of 32
      // members.
      int runs = Math.ceilDiv(count, 32);
      int size = Objects.requireNonNull(collection.read(id(0))).size();
      byte[] record = Arrays.copyOf(json, size * Math.min(count, 32) / count);
      for (int i = 0; i < documents; i++) {
        raw.commit(id(i) + "-calls", new byte[4]);
        for (int run = 0; run < runs; run++) {
          raw.commit(id(i) + "-calls" + run, record);
        }
      }
      raw.compact();
      measured("fields", "set one field of " + count + ", WAL on, no sync")
          .way(
              "pinfold set path",
              repeat(i -> collection.set(id(i % documents), paths[i * 7 % count], value)))
          .way(
              "raw get + parse + set + serialise + put",
              repeat(
                  i ->
                      raw.setField(
                          id(i % documents), "field_" + i * 7 % count, "a new value of 24 chars!")))
          .way(
              CALLS,
              repeat(
                  i -> {
                    if (runs > 1) {
                      raw.lookUp(id(i % documents) + "-calls");
                    }
                    raw.commit(id(i % documents) + "-calls" + i * 7 % count / 32, record);
                  }))
          .run(setGoal);
    }
  }

  /// Clients that each write a field of their own; the fields are of one document, or each of its
  /// own.
  private Measured.Way clients(int clients, Client client) {
    return nanos -> {
      AtomicLong done = new AtomicLong();
      CyclicBarrier start = new CyclicBarrier(clients);
      List<Thread> threads = new ArrayList<>();
      for (int c = 0; c < clients; c++) {
        int number = c;
        threads.add(
            Thread.ofPlatform()
                .start(
                    () -> {
                      try {
                        start.await();
                        long end = System.nanoTime() + nanos;
                        long own = 0;
                        while (System.nanoTime() < end) {
                          client.write(number, ThreadLocalRandom.current().nextInt(1_000_000));
                          own++;
                        }
                        done.addAndGet(own);
                      } catch (Exception e) {
                        throw new IllegalStateException(e);
                      }
                    }));
      }
      for (Thread thread : threads) {
        thread.join();
      }
      return done.get();
    };
  }

  private interface Client {
    void write(int client, int value) throws Exception;
  }

  private void writers() throws Exception {
    StringBuilder json = new StringBuilder("{");
    for (int i = 0; i < 64; i++) {
      json.append(i == 0 ? "" : ",").append("\"f").append(i).append("\":\"0123456789abcdefghij\"");
    }
    byte[] document = json.append('}').toString().getBytes(UTF_8);
    try (Database database = open("writers", Durability.SYNCED);
        PostgresPeer postgres = new PostgresPeer(document, 64)) {
      Collection documents = database.collection("docs");
      documents.put("hot", document);
      for (int i = 0; i < 64; i++) {
        documents.put("own" + i, document);
      }
      Path[] paths = new Path[64];
      for (int i = 0; i < 64; i++) {
        paths[i] = Path.of("f" + i);
      }
      Map<String, ReentrantLock> documentLocks = new ConcurrentHashMap<>();
      Client hot = (c, v) -> set(database, "hot", paths[c], v);
      Client own = (c, v) -> set(database, "own" + c, paths[c], v);
      Client locked =
          (c, v) -> {
            ReentrantLock lock = documentLocks.computeIfAbsent("hot", _ -> new ReentrantLock());
            lock.lock();
            try {
              set(database, "hot", paths[c], v);
            } finally {
              lock.unlock();
            }
          };
      for (int clients : new int[] {16, 64}) {
        measured(
                "writers",
                clients + " writers, each to its own field of the SAME document, durable")
            .way("pinfold, path locks", clients(clients, hot))
            .way("PostgreSQL jsonb_set", clients(clients, postgres::setHot))
            .way("pinfold, different documents", clients(clients, own))
            .way("pinfold, document locks (unfair)", clients(clients, locked))
            .run(clients == 16 ? 15 : 30, 0.8, 0);
      }
    }
  }

  private static void set(Database database, String id, Path path, int value) {
    byte[] json = ("\"" + value + "-0123456789\"").getBytes(UTF_8);
    database.collection("docs").set(id, path, json);
  }
}
