package dev.pinfold.mongo.commands;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.commands.Commands.Needs;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.mongo.store.Indexes;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.View;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Commands on databases, collections and indexes.
final class CollectionCommands {
  static final String CHANGEABLE =
      "validator validationLevel validationAction changeStreamPreAndPostImages";

  private CollectionCommands() {}

  static void define(Commands commands) {
    Catalog catalog = commands.store.catalog();
    Indexes indexes = commands.store.indexes();
    commands.define(
        "create",
        Needs.WRITE,
        "capped collation idIndex viewOn pipeline " + CHANGEABLE,
        ServerCommands.doing(CollectionCommands::create));
    commands.define(
        "collMod", Needs.WRITE, "index viewOn pipeline " + CHANGEABLE, CollectionCommands::modify);
    commands.define(
        "drop",
        Needs.WRITE,
        "",
        ServerCommands.doing(request -> catalog.drop(request.namespace())));
    commands.define(
        "dropDatabase",
        Needs.WRITE,
        "",
        ServerCommands.doing(request -> catalog.dropDatabase(request.database)));
    commands.define(
        "renameCollection",
        Needs.AN_ACCOUNT,
        "to dropTarget",
        ServerCommands.doing(
            request ->
                catalog.rename(
                    writable(request, "renameCollection"),
                    writable(request, "to"),
                    request.command.flag("dropTarget"))));
    commands.define(
        "listDatabases",
        Needs.AN_ACCOUNT,
        "filter nameOnly authorizedDatabases",
        CollectionCommands::databases);
    commands.define(
        "listCollections",
        Needs.READ,
        "filter nameOnly authorizedCollections cursor",
        CollectionCommands::collections);
    commands.define(
        "listIndexes",
        Needs.READ,
        "cursor",
        request ->
            commands.cursors.open(
                request,
                Cursors.Results.of(request.namespace(), indexes.of(request.namespace()).stream())));
    commands.define(
        "createIndexes",
        Needs.WRITE,
        "indexes commitQuorum ignoreUnknownIndexOptions",
        request -> createIndexes(request, indexes));
    commands.define("dropIndexes", Needs.WRITE, "index", request -> dropIndexes(request, indexes));
    commands.define("collStats collstats", Needs.READ, "scale", CollectionCommands::statistics);
    commands.define(
        "dbStats dbstats",
        Needs.READ,
        "scale freeStorage",
        request -> statistics(request, request.database));
  }

  private static Namespace writable(Request request, String field) {
    Namespace named = Namespace.of(request.command.text(field));
    request.server.requireWritable(request.account, named.database());
    return Namespace.checked(named.database(), named.collection());
  }

  private static BsonDocument options(Request request, BsonDocument before) {
    Fields command = request.command;
    Code.NOT_IMPLEMENTED.unless(!command.flag("capped"), "capped collections are not supported");
    command.choice("validationLevel", "strict", "moderate", "off");
    command.choice("validationAction", "error", "warn");
    BsonDocument collation = Collation.ofCollection(command.document("collation"));
    Predicate<BsonDocument> _ =
        new Filters(request.context(new Fields("", Values.document("collation", collation))))
            .compile(command.document("validator"));
    BsonDocument options = Values.copy(before);
    Stream.of("validator", "validationLevel", "validationAction", "changeStreamPreAndPostImages")
        .filter(command::has)
        .forEach(name -> options.put(name, command.value(name)));
    if (command.has("collation")) {
      options.put("collation", collation);
    }
    return options;
  }

  private static void create(Request request) {
    if (ViewCommands.defines(request.command)) {
      ViewCommands.create(request);
      return;
    }
    Code.NAMESPACE_EXISTS.unless(
        request.catalog().views().get(request.namespace()) == null,
        "a view with this name already exists");
    Code.BAD_VALUE.unless(
        !request.command.has("idIndex")
            || Collation.SIMPLE.compare(
                    Values.at(request.command.value("idIndex"), List.of("key")),
                    Values.document("_id", 1))
                == 0,
        "the key of idIndex must be {_id: 1}");
    BsonDocument options = options(request, new BsonDocument());
    Catalog catalog = request.catalog();
    Code.NAMESPACE_EXISTS.unless(
        !catalog.has(request.namespace())
            || withDefaults(catalog.options(request.namespace())).equals(withDefaults(options)),
        "the collection already exists, with other options");
    Operation.withoutLimits(
        () -> {
          boolean isNew = !catalog.has(request.namespace());
          catalog.ensure(request.namespace());
          if (isNew) {
            request
                .server
                .store
                .indexes()
                .collateIds(
                    request.namespace(), options.getDocument("collation", new BsonDocument()));
          }
          if (!options.isEmpty()) {
            catalog.setOptions(request.namespace(), options);
          }
        });
  }

  private static BsonDocument withDefaults(BsonDocument options) {
    BsonDocument all = Values.document("validationLevel", "strict", "validationAction", "error");
    all.putAll(options);
    all.put("collation", Collation.ofCollection(all.getDocument("collation", new BsonDocument())));
    return all;
  }

  private static BsonDocument modify(Request request) {
    Namespace namespace = request.namespace();
    if (ViewCommands.defines(request.command) || request.catalog().views().get(namespace) != null) {
      ViewCommands.modify(request);
      return new BsonDocument();
    }
    BsonDocument options = options(request, request.catalog().options(namespace));
    BsonDocument answer = new BsonDocument();
    if (request.command.has("index")) {
      Fields index =
          Fields.of(
              "collMod.index",
              request.command.value("index"),
              "name keyPattern expireAfterSeconds");
      BsonValue seconds = index.value("expireAfterSeconds");
      BsonDocument old =
          request
              .server
              .store
              .indexes()
              .setExpiry(
                  namespace, index.value(index.has("name") ? "name" : "keyPattern"), seconds);
      answer =
          Values.document(
              "expireAfterSeconds_old",
              old.get("expireAfterSeconds"),
              "expireAfterSeconds_new",
              seconds);
    }
    request.catalog().setOptions(namespace, options);
    return answer;
  }

  private static Stream<Namespace> all(Request request) {
    return Stream.of(
            request.catalog().all(),
            request.catalog().views().all(),
            request.server.foreign.keySet())
        .flatMap(each -> each.stream());
  }

  private static Predicate<BsonDocument> filter(Request request) {
    return new Filters(request.context(request.command))
        .compile(request.command.document("filter"));
  }

  private static BsonDocument databases(Request request) {
    Map<String, Long> counts =
        all(request)
            .collect(
                Collectors.groupingBy(
                    Namespace::database,
                    LinkedHashMap::new,
                    Collectors.summingLong(request.catalog()::count)));
    double perDocument = bytesPerDocument(request, "documents");
    List<BsonDocument> databases =
        counts.keySet().stream()
            .filter(name -> request.account.may(Account.Right.READ, name))
            .map(
                name ->
                    Values.document(
                        "name",
                        name,
                        "sizeOnDisk",
                        (long) (perDocument * counts.getOrDefault(name, 0L)),
                        "empty",
                        false))
            .filter(filter(request))
            .toList();
    return Values.document(
        "databases",
        databases,
        "totalSize",
        databases.stream().mapToLong(each -> each.getInt64("sizeOnDisk").getValue()).sum());
  }

  private static BsonDocument collections(Request request) {
    Stream<BsonDocument> collections =
        all(request)
            .filter(namespace -> namespace.database().equals(request.database))
            .map(namespace -> described(request, namespace))
            .filter(filter(request));
    return request.server.cursors.open(
        request, Cursors.Results.of(request.database + ".$cmd.listCollections", collections));
  }

  private static BsonDocument described(Request request, Namespace namespace) {
    View view = request.catalog().views().get(namespace);
    return Values.document(
        "name",
        namespace.collection(),
        "type",
        view == null ? "collection" : "view",
        "options",
        view == null ? request.catalog().options(namespace) : view.options(),
        "info",
        Values.document("readOnly", view != null || request.server.foreign.containsKey(namespace)));
  }

  private static BsonDocument createIndexes(Request request, Indexes indexes) {
    request.catalog().ensure(request.namespace());
    int before = indexes.of(request.namespace()).size();
    indexes.create(
        request.namespace(),
        request.command.array("indexes"),
        request.command.flag("ignoreUnknownIndexOptions"));
    return Values.document(
        "numIndexesBefore", before, "numIndexesAfter", indexes.of(request.namespace()).size());
  }

  private static BsonDocument dropIndexes(Request request, Indexes indexes) {
    List<BsonDocument> before = indexes.of(request.namespace());
    BsonValue given = request.command.value("index");
    BsonValue which =
        given.equals(Values.of("*"))
            ? Values.of(before.stream().skip(1).map(index -> index.getString("name")).toList())
            : given;
    (which.isArray() ? which.asArray() : List.of(which))
        .forEach(index -> indexes.drop(request.namespace(), index));
    return Values.document("nIndexesWas", before.size());
  }

  /// Estimates a size. All collections share files, so each gets a share by its document count.
  private static long bytes(Request request, String table, long documents) {
    return (long) (bytesPerDocument(request, table) * documents);
  }

  private static double bytesPerDocument(Request request, String table) {
    Database database = request.server.database;
    long all = request.catalog().all().stream().mapToLong(request.catalog()::count).sum();
    long bytes =
        database.figure(table, "bytes_on_disk") + database.figure(table, "bytes_in_memory");
    return (double) bytes / Math.max(1, all) / Math.max(1, request.command.count("scale", 1));
  }

  /// Returns the statistics of the command's collection.
  static BsonDocument statistics(Request request) {
    long count = request.catalog().count(request.namespace());
    long bytes = bytes(request, "documents", count);
    return Values.document(
        "ns",
        request.namespace().toString(),
        "count",
        Numbers.narrow(count),
        "size",
        bytes,
        "storageSize",
        bytes,
        "nindexes",
        request.server.store.indexes().of(request.namespace()).size(),
        "totalIndexSize",
        bytes(request, "indexes", count),
        "capped",
        false);
  }

  private static BsonDocument statistics(Request request, String database) {
    List<Namespace> all =
        request.catalog().all().stream()
            .filter(namespace -> namespace.database().equals(database))
            .toList();
    long count = all.stream().mapToLong(request.catalog()::count).sum();
    long bytes = bytes(request, "documents", count);
    return Values.document(
        "db",
        database,
        "collections",
        all.size(),
        "views",
        (int)
            request.catalog().views().all().stream()
                .filter(each -> each.database().equals(database))
                .count(),
        "objects",
        Numbers.narrow(count),
        "dataSize",
        bytes,
        "storageSize",
        bytes,
        "indexes",
        all.stream()
            .mapToInt(namespace -> request.server.store.indexes().of(namespace).size())
            .sum(),
        "indexSize",
        bytes(request, "indexes", count));
  }
}
