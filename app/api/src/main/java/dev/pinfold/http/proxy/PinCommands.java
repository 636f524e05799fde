package dev.pinfold.http.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.ItemSink;
import dev.pinfold.http.Query;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.cluster.VisiblePins;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.fields.ExtensionFilter;
import dev.pinfold.http.idempotency.IdempotencyKey;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles `ipfs pin add`, `rm`, `update` and `ls` on the cluster's pins.
final class PinCommands {

  private static final String JSON = "application/json";
  private static final byte[] KEYS = "{\"Keys\":{\n".getBytes(UTF_8);

  /// The maximum number of concurrent full listings.
  private static final int STREAMS_MAX = 16;

  private final PinService service;
  private final PinStore store;
  private final PinStreams streams;
  private final Function<Exchange, Owner> owners;
  private final Function<Exchange, VisiblePins> visible;
  private final BiFunction<Exchange, String, Cid> resolver;

  /// @param owners returns the owner of a request's pins
  /// @param resolver resolves a path to a CID
  PinCommands(
      PinService service,
      PinStore store,
      Function<Exchange, Owner> owners,
      Function<Exchange, VisiblePins> visible,
      BiFunction<Exchange, String, Cid> resolver) {
    this.service = service;
    this.store = store;
    this.streams = new PinStreams(store, STREAMS_MAX);
    this.owners = owners;
    this.visible = visible;
    this.resolver = resolver;
  }

  // ---- changes

  void add(Exchange exchange, List<String> paths) {
    Query query = exchange.query();
    boolean direct =
        query.first("type", "").equals("direct") || !Arguments.flag(query, true, "recursive", "r");
    PinSpec spec =
        new PinSpec.Builder()
            .name(Arguments.text(query, "", "name", "n"))
            .mode(direct ? PinMode.DIRECT : PinMode.RECURSIVE)
            .build();
    Owner owner = owners.apply(exchange);
    paths.forEach(service::checkPath);
    List<Cid> cids = cids(exchange, paths);
    Supplier<@Nullable Operation> operations = operations(exchange, owner);
    for (List<Cid> some : batches(cids)) {
      service
          .want(
              owner,
              some.stream()
                  .map(cid -> Wish.of(cid, withLabels(exchange, spec), true).as(operations.get()))
                  .toList())
          .forEach(Outcome::orThrow);
    }
    answer(exchange, cids);
  }

  private static PinSpec withLabels(Exchange exchange, PinSpec spec) {
    return PlacementNotes.naming(
        PlacementNotes.namingTier(spec, ExtensionFields.tier(exchange.query())),
        exchange.query().first("class"));
  }

  /// Supplies the idempotent operation for each CID of a request, in order.
  private static Supplier<@Nullable Operation> operations(Exchange exchange, Owner owner) {
    AtomicInteger part = new AtomicInteger();
    return () -> IdempotencyKey.relayed(exchange, owner.number(), part.getAndIncrement());
  }

  void remove(Exchange exchange, List<String> paths) {
    Owner owner = owners.apply(exchange);
    List<Cid> cids = cids(exchange, paths);
    Supplier<@Nullable Operation> operations = operations(exchange, owner);
    for (List<Cid> some : batches(cids)) {
      List<Withdrawal> withdrawals =
          some.stream().map(cid -> Withdrawal.of(cid).as(operations.get())).toList();
      for (Outcome outcome : service.release(owner, withdrawals)) {
        translated(outcome, "not pinned or pinned indirectly");
      }
    }
    answer(exchange, cids);
  }

  /// Pins the second path with the options of the first. With `unpin`, it replaces the first.
  void update(Exchange exchange, List<String> paths) {
    if (paths.size() < 2) {
      String missing = paths.isEmpty() ? "from-path" : "to-path";
      throw Arguments.invalid("argument \"" + missing + "\" is required");
    }
    Owner owner = owners.apply(exchange);
    service.checkPath(paths.get(1));
    Cid from = cid(exchange, paths.get(0));
    Cid to = cid(exchange, paths.get(1));
    if (!from.equals(to)) {
      PinSpec spec = new PinSpec.Builder().pinUpdate(from).build();
      translated(
          service.want(owner, List.of(Wish.of(to, withLabels(exchange, spec), true))).getFirst(),
          "'from' cid was not recursively pinned already");
      if (Arguments.flag(exchange.query(), true, "unpin")) {
        service.release(owner, from);
      }
    }
    answer(exchange, List.of(from, to));
  }

  private static void translated(Outcome outcome, String notPinned) {
    if (outcome instanceof Outcome.Refused(Problem problem)
        && problem.code().equals(ErrorCodes.NOT_PINNED)) {
      throw Failure.of(500, problem.code(), notPinned).raise();
    }
    outcome.orThrow();
  }

  private static void answer(Exchange exchange, List<Cid> pins) {
    exchange.json(
        Json.document(
            json ->
                json.beginObject()
                    .texts("Pins", pins.stream().map(Cid::toString).toList())
                    .endObject()));
  }

  // ---- arguments

  private List<Cid> cids(Exchange exchange, List<String> paths) {
    if (paths.isEmpty()) {
      throw Arguments.invalid("argument \"ipfs-path\" is required");
    }
    return paths.stream().map(path -> cid(exchange, path)).toList();
  }

  /// A bare CID needs no daemon.
  private Cid cid(Exchange exchange, String path) {
    String bare = path.startsWith("/ipfs/") ? path.substring("/ipfs/".length()) : path;
    String root = bare.endsWith("/") ? bare.substring(0, bare.length() - 1) : bare;
    if (!root.contains("/")) {
      try {
        return Cid.parse(root);
      } catch (ProblemException e) {
        throw Failure.of(
                500,
                ErrorCodes.INVALID_PATH,
                "invalid path \"" + path + "\": " + e.problem().message())
            .raise();
      }
    }
    return resolver.apply(exchange, path.startsWith("/") ? path : "/ipfs/" + path);
  }

  /// Removes duplicates, and splits the CIDs into batches that the store accepts.
  private static List<List<Cid>> batches(List<Cid> cids) {
    List<Cid> all = List.copyOf(new LinkedHashSet<>(cids));
    List<List<Cid>> batches = new ArrayList<>();
    for (int i = 0; i < all.size(); i += PinStore.BATCH_MAX) {
      batches.add(all.subList(i, Math.min(all.size(), i + PinStore.BATCH_MAX)));
    }
    return batches;
  }

  // ---- the list

  /// The filter of a listing.
  ///
  /// @param mode the mode to list; null for both
  /// @param none whether the result is empty, because the cluster does not track indirect pins
  /// @param part a substring that names must contain
  private record Listed(@Nullable PinMode mode, boolean none, boolean named, String part) {

    static Listed of(Query query) {
      String type = Arguments.text(query, "all", "type", "t");
      String part = Arguments.text(query, "", "name", "n");
      boolean named = Arguments.flag(query, false, "names") || !part.isEmpty();
      return switch (type) {
        case "", "all" -> new Listed(null, false, named, part);
        case "recursive" -> new Listed(PinMode.RECURSIVE, false, named, part);
        case "direct" -> new Listed(PinMode.DIRECT, false, named, part);
        case "indirect" -> new Listed(null, true, named, part);
        default ->
            throw Failure.of(
                    500,
                    ErrorCodes.INVALID_TYPE,
                    "invalid type '"
                        + type
                        + "', must be one of {direct, indirect, recursive, all}")
                .raise();
      };
    }

    boolean has(@Nullable Pin pin) {
      return pin != null
          && !none
          && !pin.isReleased()
          && (mode == null || pin.mode() == mode)
          && pin.spec().name().contains(part);
    }

    void line(Pin pin, JsonWriter json) {
      json.beginObject().text("Cid", pin.cid().toString());
      if (named && !pin.spec().name().isEmpty()) {
        json.text("Name", pin.spec().name());
      }
      json.text("Type", pin.mode().word()).endObject();
    }

    void member(Pin pin, JsonWriter json) {
      json.beginObject(pin.cid().toString())
          .text("Type", pin.mode().word())
          .text("Name", named ? pin.spec().name() : "")
          .endObject();
    }
  }

  void list(Exchange exchange, List<String> paths) {
    Query query = exchange.query();
    Listed listed = Listed.of(query);
    boolean streamed = Arguments.flag(query, false, "stream", "s");
    exchange.hold(PinStreams.HELD_BYTES);
    if (!paths.isEmpty()) {
      some(exchange, listed, streamed, pinned(exchange, paths, listed));
    } else if (streamed) {
      exchange.stream(
          JSON,
          WhenEmpty.EMPTY_BODY,
          sink ->
              write(
                  exchange,
                  (pin, json) -> {
                    if (listed.has(pin)) {
                      listed.line(pin, json);
                    }
                  },
                  sink));
    } else {
      all(exchange, listed);
    }
  }

  private void write(Exchange exchange, PinStreams.Line line, ItemSink sink) {
    VisiblePins pins = visible.apply(exchange);
    if (pins.isTenant()) {
      pins.write(ExtensionFilter.ANY, line, sink);
    } else {
      streams.write(exchange.principal().owner(), line, sink);
    }
  }

  /// Returns whether a path is a root that the caller can see, or leads down from one.
  boolean isInVisiblePin(Exchange exchange, String path) {
    List<String> segments = List.of(path.replaceFirst("^/ip(fs|ld)/", "").split("/", -1));
    if (segments.getFirst().isEmpty() || segments.contains("..")) {
      return false;
    }
    VisiblePins pins = visible.apply(exchange);
    return cid(exchange, segments.getFirst()).versions().stream()
        .map(cid -> pins.view(store.pin(cid)))
        .anyMatch(pin -> pin != null && !pin.isReleased());
  }

  private List<Pin> pinned(Exchange exchange, List<String> paths, Listed listed) {
    List<Pin> pins = new ArrayList<>();
    for (String path : paths) {
      Pin pin = visible.apply(exchange).view(store.pin(cid(exchange, path)));
      if (pin == null || !listed.has(pin)) {
        throw Failure.of(500, ErrorCodes.NOT_PINNED, "path '" + path + "' is not pinned").raise();
      }
      pins.add(pin);
    }
    return pins;
  }

  private static void some(Exchange exchange, Listed listed, boolean streamed, List<Pin> pins) {
    if (streamed) {
      exchange.stream(
          JSON,
          WhenEmpty.EMPTY_BODY,
          sink -> pins.forEach(pin -> sink.item(Json.document(json -> listed.line(pin, json)))));
      return;
    }
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginObject("Keys");
              pins.forEach(pin -> listed.member(pin, json));
              json.endObject().endObject();
            }));
  }

  /// Streams all pins as one JSON object. Each pin is first written as its own object, whose braces
  /// are then replaced with field separators.
  private void all(Exchange exchange, Listed listed) {
    exchange.stream(
        JSON,
        WhenEmpty.EMPTY_BODY,
        sink -> {
          boolean[] begun = {false};
          write(
              exchange,
              (pin, json) -> {
                if (listed.has(pin)) {
                  json.beginObject();
                  listed.member(pin, json);
                  json.endObject();
                }
              },
              lines -> {
                if (!begun[0]) {
                  sink.item(KEYS);
                }
                join(lines, !begun[0]);
                begun[0] = true;
                sink.item(lines);
              });
          if (!begun[0]) {
            sink.item(KEYS);
          }
          sink.item("}}\n".getBytes(UTF_8));
        });
  }

  /// Turns lines of single-field objects into fields of one object, in place.
  private static void join(byte[] lines, boolean first) {
    int start = 0;
    for (int i = 0; i < lines.length; i++) {
      if (lines[i] == '\n') {
        lines[start] = (byte) (first && start == 0 ? ' ' : ',');
        lines[i - 1] = ' ';
        start = i + 1;
      }
    }
  }
}
