package dev.pinfold.bench.served;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.Document;

/// Times MongoDB commands on `pinfold db serve` and on MongoDB, in turn, at two collection sizes.
/// Both servers run as processes and get 1 GB: Pinfold as heap, and MongoDB as cache.
record QueriesPart(Plan plan, PinSets sets, Report report) {
  private static final int BATCH = 5_000;
  private static final int ROUNDS_MIN = 3;
  private static final int ROUNDS_MAX = 1_000;

  /// The processor time of both servers after which a command has had enough rounds.
  private static final Duration ROUNDS_FOR = Duration.ofSeconds(3);

  private static final String COLLATION = "collation: {locale: 'en', strength: 2}";
  private static final String INDEXES =
      "{createIndexes: 'orders', indexes: [{key: {'items.sku': 1}, name: 'sku'}, {key: {paid: 1}, name: 'paid'}, {key: {state: 1, total: -1}, name: 'mixed'}, {key: {customer: 1}, name: 'customer'}, {key: {email: 1}, name: 'email', "
          + COLLATION
          + "}]}";

  /// A command to time.
  ///
  /// @param undo a command that runs between rounds and is not timed, or empty
  private record Work(String name, String command, String undo) {
    static Work find(String name, String options) {
      return new Work(name, "{find: 'orders', " + options + "}", "");
    }

    static Work aggregate(String name, String stages) {
      return new Work(name, "{aggregate: 'orders', cursor: {}, pipeline: [" + stages + "]}", "");
    }

    static Work index(String name, String key) {
      return new Work(
          name,
          "{createIndexes: 'orders', indexes: [{name: 'timed', key: " + key + "}]}",
          "{dropIndexes: 'orders', index: 'timed'}");
    }
  }

  private static final String COUNT = "{$group: {_id: 1, n: {$sum: 1}}}";
  private static final String FIRST = "{$match: {_id: {$lt: 100}}}, {$sort: {_id: 1}}, ";
  private static final String JOINED = ", as: 'same'}}, {$project: {n: {$size: '$same'}}}";

  private static final List<Work> WORKS =
      List.of(
          Work.find("indexed find", "filter: {customer: 77}, sort: {_id: 1}"),
          Work.aggregate("its count", "{$match: {customer: 77}}, " + COUNT),
          Work.find(
              "indexed sort with limit",
              "sort: {customer: -1}, limit: 20, projection: {_id: 0, customer: 1}"),
          Work.find("sort in two directions, with limit", "sort: {state: 1, total: -1}, limit: 20"),
          Work.find("first match, no index", "filter: {plain: 5}, limit: 1"),
          Work.find("$elemMatch", "filter: {items: {$elemMatch: {sku: 77, count: 1}}}"),
          Work.find("$all", "filter: {'items.sku': {$all: [77, -77]}}"),
          Work.find("equal to null", "filter: {paid: null}"),
          Work.find("equal by a collation", "filter: {email: 'USER77@example.org'}, " + COLLATION),
          new Work("distinct", "{distinct: 'orders', key: 'state'}", ""),
          Work.aggregate(
              "$lookup by fields",
              FIRST
                  + "{$lookup: {from: 'orders', localField: 'customer', foreignField: 'customer'"
                  + JOINED),
          Work.aggregate(
              "$lookup by let and $expr",
              FIRST
                  + "{$lookup: {from: 'orders', let: {c: '$customer'}, pipeline: [{$match: {$expr: {$eq: ['$customer', '$$c']}}}]"
                  + JOINED),
          Work.aggregate("count of a quarter, indexed", "{$match: {state: 'paid'}}, " + COUNT),
          Work.aggregate(
              "$group into 4 groups",
              "{$group: {_id: '$state', sum: {$sum: '$total'}}}, {$sort: {_id: 1}}"),
          Work.aggregate(
              "$group for each document",
              "{$group: {_id: '$email', sum: {$sum: '$total'}}}, {$group: {_id: 1, n: {$sum: '$sum'}}}"),
          Work.aggregate(
              "$facet of a count and a page",
              "{$facet: {all: [{$count: 'n'}], page: [{$sort: {total: -1}}, {$skip: 20}, {$limit: 20}]}}"),
          new Work(
              "updateMany of 2.5%",
              "{update: 'orders', updates: [{q: {state: 'new', lot: 0}, u: {$inc: {visits: 1}}, multi: true}], writeConcern: {w: 1, j: true}}",
              ""),
          Work.index("createIndex, simple", "{plain: 1}"),
          Work.index("createIndex, compound", "{lot: 1, total: 1}"));

  /// One of the two servers, with the times of the current command.
  private static final class Server {
    private final MongoDatabase database;
    private final ProcessHandle process;
    private long fastest;
    private long busy;

    Server(MongoClient client, ProcessHandle process) {
      this.database = client.getDatabase("bench");
      this.process = process;
    }

    BsonDocument run(BsonDocument command) {
      BsonDocument response = database.runCommand(command, BsonDocument.class);
      if (response.containsKey("writeErrors")) {
        throw new IllegalStateException(response.toJson());
      }
      return response;
    }

    /// Runs a command once, and returns the part of its result that both servers must agree on.
    BsonValue time(BsonDocument command) {
      long before = processorNanos();
      long start = System.nanoTime();
      BsonDocument response = run(command);
      fastest = Math.min(fastest, System.nanoTime() - start);
      busy += processorNanos() - before;
      return response.containsKey("cursor")
          ? response.getDocument("cursor").getArray("firstBatch")
          : response.get("values", response.get("nModified", new BsonArray()));
    }

    private long processorNanos() {
      return process.info().totalCpuDuration().orElseThrow().toNanos();
    }
  }

  void run() throws Exception {
    int port = ServerProcess.freePorts(1)[0];
    Process pinfold = ServerProcess.startDocuments(plan, sets.empty("queries"), port);
    try (SystemProcess mongo = Systems.mongo(false);
        MongoClient ours =
            MongoClients.create(
                "mongodb://127.0.0.1:" + port + "/?serverSelectionTimeoutMS=300000");
        MongoClient theirs = MongoClients.create(mongo.url("mongodb", "").toString())) {
      long pid =
          theirs.getDatabase("admin").runCommand(new Document("serverStatus", 1)).getLong("pid");
      List<Server> both =
          List.of(
              new Server(ours, pinfold.toHandle()),
              new Server(theirs, ProcessHandle.of(pid).orElseThrow()));
      both.forEach(server -> server.run(BsonDocument.parse(INDEXES)));
      int stored = 0;
      for (int size : List.of(plan.peerPins() / 10, plan.peerPins())) {
        for (; stored < size; stored += BATCH) {
          List<Document> batch =
              IntStream.range(stored, stored + BATCH).mapToObj(QueriesPart::order).toList();
          both.forEach(server -> server.database.getCollection("orders").insertMany(batch));
          report.progress("documents", stored, size);
        }
        for (Work work : WORKS) {
          measure(work, both, stored);
        }
      }
    } finally {
      pinfold.destroy();
      pinfold.waitFor();
    }
  }

  /// Returns an order. A customer has five orders, whatever the size of the collection.
  private static Document order(int n) {
    return new Document("_id", n)
        .append("plain", n)
        .append("customer", n / 5)
        .append("state", List.of("new", "paid", "sent", "void").get(n % 4))
        .append("lot", n / 4 % 10)
        .append("total", (int) (n * 7_919L % 1_000_003))
        .append("paid", n == 77 ? null : true)
        .append("email", "user" + n + "@example.org")
        .append(
            "items",
            List.of(
                new Document("sku", n).append("count", 1),
                new Document("sku", -n).append("count", 2)));
  }

  private void measure(Work work, List<Server> both, int size) {
    report.begin();
    BsonDocument command = BsonDocument.parse(work.command());
    for (Server server : both) {
      server.fastest = Long.MAX_VALUE;
      server.busy = 0;
    }

    int rounds = 0;
    for (;
        rounds < ROUNDS_MIN
            || (rounds < ROUNDS_MAX
                && both.getFirst().busy + both.getLast().busy < ROUNDS_FOR.toNanos());
        rounds++) {
      if (both.stream().map(server -> server.time(command)).distinct().count() > 1) {
        throw new IllegalStateException("the servers disagree on " + work.name());
      }
      if (!work.undo().isEmpty()) {
        both.forEach(server -> server.run(BsonDocument.parse(work.undo())));
      }
    }
    Server ours = both.getFirst();
    Server theirs = both.getLast();
    report.figure(
        Plan.Part.QUERIES,
        work.name() + " / MongoDB",
        size,
        (double) ours.fastest / theirs.fastest,
        "times",
        Report.Goal.atMost(3),
        "%s and %s ms, the fastest of %d; processor time %s and %s ms"
            .formatted(
                Report.print(ours.fastest / 1e6),
                Report.print(theirs.fastest / 1e6),
                rounds,
                Report.print(ours.busy / 1e6 / rounds),
                Report.print(theirs.busy / 1e6 / rounds)));
  }
}
