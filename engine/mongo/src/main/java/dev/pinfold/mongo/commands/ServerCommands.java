package dev.pinfold.mongo.commands;

import dev.pinfold.documents.HomeRegions;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.commands.Commands.Needs;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// The handshake commands, and the commands for users and sessions.
public final class ServerCommands {
  /// The maximum message size: one document plus its command. Drivers split batches by it.
  public static final int MESSAGE_BYTES_MAX = Values.DOCUMENT_BYTES_MAX + (1 << 20);

  /// Storing a document takes about this multiple of the heap that decoding it does.
  public static final int WRITE_AMPLIFICATION = 3;

  /// The MongoDB version that the server reports.
  private static final String VERSION = "7.0.0";

  private static final int WIRE_VERSION = 21;

  private ServerCommands() {}

  /// Wraps a command whose response has no fields other than `ok`.
  static Function<Request, BsonDocument> doing(Consumer<Request> work) {
    return request -> {
      work.accept(request);
      return new BsonDocument();
    };
  }

  private static BsonDocument homeTag(Request request) {
    if (!(request.server.database instanceof HomeRegions homes)) {
      throw Code.NOT_IMPLEMENTED.of("homeTag needs a sharded cluster");
    }
    return Values.document(
        "tag", homes.homeTag(request.command.text("homeTag"), request.command.text("home")));
  }

  static void define(Commands commands) {
    Instant started = commands.clock.instant();
    commands.define("hello isMaster ismaster", Needs.NOTHING, null, ServerCommands::hello);
    commands.define("ping", Needs.NOTHING, null, _ -> new BsonDocument());
    commands.define(
        "buildInfo buildinfo",
        Needs.NOTHING,
        null,
        _ ->
            Values.document(
                "version",
                VERSION,
                "versionArray",
                List.of(7, 0, 0, 0),
                "modules",
                List.of(),
                "maxBsonObjectSize",
                Values.DOCUMENT_BYTES_MAX,
                "product",
                "Pinfold"));
    commands.define(
        "saslStart", Needs.NOTHING, null, request -> request.login.start(request.command));
    commands.define(
        "saslContinue", Needs.NOTHING, null, request -> request.login.proceed(request.command));
    commands.define(
        "connectionStatus",
        Needs.AN_ACCOUNT,
        null,
        request ->
            Values.document(
                "authInfo",
                Values.document(
                    "authenticatedUsers",
                    commands.users.isOpen()
                        ? List.of()
                        : List.of(Values.document("user", request.account.name())))));
    commands.define(
        "getParameter",
        Needs.AN_ACCOUNT,
        "featureCompatibilityVersion",
        _ -> Values.document("featureCompatibilityVersion", Values.document("version", "7.0")));
    commands.define("serverStatus", Needs.AN_ACCOUNT, null, request -> status(request, started));
    commands.define("homeTag", Needs.AN_ACCOUNT, "home", ServerCommands::homeTag);
    // Sessions does the actual work of these commands.
    commands.define(
        "commitTransaction abortTransaction", Needs.AN_ACCOUNT, "", _ -> new BsonDocument());
    commands.define("endSessions", Needs.AN_ACCOUNT, "", doing(commands.sessions::end));
    commands.define("killSessions", Needs.AN_ACCOUNT, "", doing(commands.sessions::kill));
    commands.define("killAllSessions", Needs.ROOT, "", doing(commands.sessions::killAll));
    commands.define(
        "createUser updateUser",
        Needs.ROOT,
        "pwd roles",
        doing(
            request ->
                commands.users.put(
                    Values.text(request.subject()),
                    request.database,
                    request.command,
                    request.command.of().equals("createUser"))));
    commands.define(
        "dropUser",
        Needs.ROOT,
        "",
        doing(request -> commands.users.drop(Values.text(request.subject()))));
    commands.define(
        "usersInfo",
        Needs.ROOT,
        "",
        request -> {
          BsonValue name =
              request.subject().isString()
                  ? request.subject()
                  : Values.at(request.subject(), List.of("user"));
          return Values.document(
              "users",
              commands.users.all().stream()
                  .filter(user -> !name.isString() || name.equals(user.get("user")))
                  .toList());
        });
  }

  /// Reports the server as a mongos router. Drivers then enable transactions and change streams,
  /// and keep using the address that they were given, even through a proxy.
  private static BsonDocument hello(Request request) {
    Code.HOST_UNREACHABLE.unless(
        !request.server.isolated.getAsBoolean(),
        "this node cannot reach any other node of its cluster");
    return Values.document(
        request.command.of().equals("hello") ? "isWritablePrimary" : "ismaster",
        true,
        "helloOk",
        true,
        "msg",
        "isdbgrid",
        "maxBsonObjectSize",
        Values.DOCUMENT_BYTES_MAX,
        "maxMessageSizeBytes",
        MESSAGE_BYTES_MAX,
        "maxWriteBatchSize",
        WriteCommands.STATEMENTS_MAX,
        "localTime",
        request.server.clock.instant(),
        "logicalSessionTimeoutMinutes",
        (int) Sessions.IDLE_MAX.toMinutes(),
        "minWireVersion",
        0,
        "maxWireVersion",
        WIRE_VERSION,
        "saslSupportedMechs",
        Login.MECHANISMS);
  }

  private static BsonDocument status(Request request, Instant started) {
    request.account.require(Account.Right.READ, Account.ANY);
    Commands server = request.server;
    BsonDocument counts =
        Values.document("command", server.counts.values().stream().mapToLong(LongAdder::sum).sum());
    Map.of(
            "insert", "insert", "query", "find", "update", "update", "delete", "delete", "getmore",
            "getMore")
        .forEach(
            (name, command) ->
                counts.put(
                    name, Values.of(Objects.requireNonNull(server.counts.get(command)).sum())));
    return Values.document(
        "process",
        "pinfold",
        "pid",
        ProcessHandle.current().pid(),
        "uptimeMillis",
        Duration.between(started, server.clock.instant()).toMillis(),
        "version",
        VERSION,
        "uptime",
        Duration.between(started, server.clock.instant()).toSeconds(),
        "localTime",
        server.clock.instant(),
        "connections",
        Values.document("current", server.connections.getAsInt()),
        "opcounters",
        counts,
        "network",
        Values.document("bytesIn", server.bytesIn.sum(), "bytesOut", server.bytesOut.sum()),
        "mem",
        Values.document(
            "bits",
            Long.SIZE,
            "resident",
            Runtime.getRuntime().totalMemory() >> 20,
            "virtual",
            Runtime.getRuntime().maxMemory() >> 20,
            "supported",
            true),
        "metrics",
        Values.document(
            "cursor", Values.document("open", Values.document("total", server.cursors.count()))));
  }
}
