package dev.pinfold.http.admin.parts;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.PEER_PIN;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;
import static dev.pinfold.http.limit.BodyLimit.kib;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.ItemSink;
import dev.pinfold.http.Routes;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Ndjson;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.cluster.Collecting;
import dev.pinfold.http.cluster.ServerIdentity;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.http.exchange.IpfsLink;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.service.Outages;
import dev.pinfold.pins.service.Services;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves the denylist routes. Removal has two stateless steps: a dry run lists the denied pins
/// page by page, and a second request removes exactly the CIDs that the operator confirms. The dry
/// run lists a removed pin until all its peers have unpinned it.
///
/// @param uploads null if the server has no daemon for uploads
/// @param onRemoval runs after a request has removed pins
public record DenylistResource(
    Denylist denylist,
    Services services,
    @Nullable Uploads uploads,
    Audit audit,
    Runnable onRemoval) {

  public static final Routes<DenylistResource> ROUTES =
      new Routes<DenylistResource>()
          .add("GET /v1/denylist", READ, RETRY, api -> api::status)
          .add("GET /v1/denylist/check", READ, RETRY, api -> api::check)
          .add("GET /v1/denylist/matches", READ, RETRY, api -> api::matches)
          .add("POST /v1/denylist/removals", ADMINISTER, ONCE, kib(128), api -> api::remove)
          .add("POST /v1/denylist/collections", ADMINISTER, ONCE, NONE, api -> api::collect)
          .add("POST /v1/peers/{peer}/denied", PEER_PIN, RETRY, kib(1_100), api -> api::denied);

  public static final String PIN_REMOVED = "denied_pin_removed";

  /// The name under which the daemon that receives uploads is listed among the peers.
  private static final String UPLOAD_DAEMON = "ipfs.add-api";

  private static final int PAGE = 500;
  private static final int SCANNED_MAX = 20_000;
  private static final int MATCHES_MAX = 1_000;
  private static final int REMOVALS_MAX = 100;
  private static final int CHECKED_MAX = 1_000;
  private static final int OWNERS_SHOWN = 100;

  void status(Exchange exchange) {
    Parameters.of(exchange);
    List<Denylist.FileStatus> files = denylist.files();
    exchange.json(
        Json.document(json -> {
          json.beginObject()
              .number("rules", files.stream().mapToLong(Denylist.FileStatus::rules).sum())
              .number("rejected", denylist.rejected())
              .beginArray("files");
          for (Denylist.FileStatus file : files) {
            json.beginObject()
                .text("path", file.path())
                .text("name", file.name())
                .number("rules", file.rules())
                .text("loaded", file.loaded() == null ? null : Rfc3339.format(file.loaded()))
                .text("error", file.error())
                .endObject();
          }
          json.endArray().endObject();
        }));
  }

  void check(Exchange exchange) {
    Denylist.Denial denial =
        denylist.find(IpfsLink.plain(Parameters.of(exchange, "path").required("path")));
    exchange.json(
        Json.document(json -> {
          json.beginObject().bool("denied", denial != null);
          if (denial != null) {
            print(denial, json);
          }
          json.endObject();
        }));
  }

  private static JsonWriter print(Denylist.Denial denial, JsonWriter json) {
    return json.text("list", denial.list())
        .number("line", denial.line())
        .text("reason", denial.reason());
  }

  /// Scans pins, because a double hash does not reveal its CID.
  void matches(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "after", "cid");
    String after = parameters.text("after");
    String cid = parameters.text("cid");
    Cid from = after == null ? null : Cid.parse(after);
    exchange.json(
        Json.document(json -> {
          if (cid == null) {
            scan(from, json);
          } else {
            lookUp(Cid.parse(cid), json);
          }
        }));
  }

  private void lookUp(Cid cid, JsonWriter json) {
    boolean uploaded = !temporaryPins(cid::equals).isEmpty();
    Pin pin = services.store().pin(cid);
    json.beginObject().beginArray("matches");
    if (pin != null || uploaded) {
      printIfDenied(pin == null ? unrequested(cid) : pin, uploaded, json);
    }
    json.endArray().number("scanned", pin == null ? 0 : 1).text("next", null).endObject();
  }

  private Set<Cid> temporaryPins(Predicate<Cid> selected) {
    return uploads == null ? Set.of() : uploads.temporaryPins(selected, MATCHES_MAX);
  }

  private static Pin unrequested(Cid cid) {
    return Pin.bare(cid, PinSpec.DEFAULT, Instant.EPOCH);
  }

  private void scan(@Nullable Cid after, JsonWriter json) {
    json.beginObject().beginArray("matches");
    Set<Cid> uploaded = temporaryPins(cid -> denylist.find(cid) != null);
    int scanned = 0;
    int matches = 0;
    Cid last = after;
    do {
      List<Pin> page = PinBatches.page(services.store(), last, PAGE);
      for (Pin pin : page) {
        matches += printIfDenied(pin, uploaded.contains(pin.cid()), json) ? 1 : 0;
      }
      scanned += page.size();
      last = page.isEmpty() ? null : page.getLast().cid();
    } while (last != null && scanned < SCANNED_MAX && matches < MATCHES_MAX);
    if (last == null) {
      uploaded.stream()
          .filter(cid -> services.store().pin(cid) == null)
          .forEach(cid -> printIfDenied(unrequested(cid), true, json));
    }
    json.endArray()
        .number("scanned", scanned)
        .text("next", last == null ? null : last.toString())
        .endObject();
  }

  /// @param uploaded whether the CID also has an upload's temporary pin
  private boolean printIfDenied(Pin pin, boolean uploaded, JsonWriter json) {
    Denylist.Denial denial = denylist.find(pin.cid());
    if (denial == null) {
      return false;
    }
    print(denial, json.beginObject().text("cid", pin.cid().toString()))
        .number("requests", requests(pin).count())
        .texts("owners", owners(pin))
        .beginArray("peers");
    Outages outages = services.peers().outages();
    pin.placements()
        .forEach((peer, placement) ->
            json.beginObject()
                .text("peer", peer)
                .text("status", placement.status().word())
                .text("error", obstacle(peer, placement, outages))
                .endObject());
    if (uploaded) {
      json.beginObject()
          .text("peer", UPLOAD_DAEMON)
          .text("status", PlacementStatus.PINNED.word())
          .text("error", null)
          .endObject();
    }
    json.endArray().endObject();
    return true;
  }

  /// Returns the reason why a peer does not complete its unpin, or null.
  private @Nullable String obstacle(String peer, Placement placement, Outages outages) {
    if (placement.status().intent() == PinIntent.HELD) {
      return null;
    }
    if (placement.status() == PlacementStatus.UNPIN_FAILED) {
      return placement.error();
    }
    if (services.work().restoreMark().holdsUnpins()) {
      return "unpins are suspended after a restore";
    }
    return outages.reason(peer) == null ? null : "the peer is unavailable";
  }

  private static Stream<RequestId> requests(Pin pin) {
    return pin.requests().stream().map(RequestRef::id).filter(id -> !id.isMarker());
  }

  private List<String> owners(Pin pin) {
    return requests(pin)
        .map(RequestId::payer)
        .distinct()
        .limit(OWNERS_SHOWN)
        .map(services.owners()::nameOf)
        .sorted()
        .toList();
  }

  void remove(Exchange exchange) {
    List<String> texts = Members.body(exchange).only("cids").object().required("cids").asTexts();
    if (texts.size() > REMOVALS_MAX) {
      throw Members.invalid("$.cids", texts.size() + " CIDs", "up to " + REMOVALS_MAX);
    }
    List<String> skipped = new ArrayList<>();
    List<Integer> removed = new ArrayList<>();
    for (Cid cid : texts.stream().map(Cid::parse).distinct().toList()) {
      Denylist.Denial denial = denylist.find(cid);
      Pin pin = denial == null ? null : services.store().pin(cid);
      if (denial == null || pin == null || pin.requests().isEmpty()) {
        skipped.add(cid.toString());
      } else {
        removed.add(remove(exchange, pin, denial));
      }
      if (pin != null) {
        retryUnpins(pin);
      }
    }
    if (!removed.isEmpty()) {
      onRemoval.run();
    }
    exchange.json(
        Json.document(json ->
            json.beginObject()
                .number("pins", removed.size())
                .number("requests", removed.stream().mapToLong(Integer::longValue).sum())
                .texts("skipped", skipped)
                .endObject()));
  }

  /// Checks a daemon's blocks, or its pins that have no placement, for its agent.
  void denied(Exchange exchange) {
    Members body = Members.body(exchange);
    List<String> cids = body.object().required("cids").asTexts();
    if (cids.size() > CHECKED_MAX) {
      throw Members.invalid("$.cids", cids.size() + " CIDs", "up to " + CHECKED_MAX);
    }
    Predicate<Cid> denied = body.bool("blocks", false) ? denylist::deniesBlock : this::isLeftover;
    List<String> found = cids.stream().filter(cid -> isValidAnd(denied, cid)).toList();
    exchange.json(Json.document(json -> json.beginObject().texts("denied", found).endObject()));
  }

  /// A daemon can have CIDs that Pinfold rejects, and that no rule can name.
  private static boolean isValidAnd(Predicate<Cid> condition, String text) {
    Cid cid;
    try {
      cid = Cid.parse(text);
    } catch (ProblemException _) {
      return false;
    }
    return condition.test(cid);
  }

  /// Returns whether a pin of a daemon is denied and can be removed. A requested pin waits for the
  /// operator's purge, and a restored store may lack the request.
  private boolean isLeftover(Cid cid) {
    if (denylist.find(cid) == null || services.work().restoreMark().holdsUnpins()) {
      return false;
    }
    Pin pin = services.store().pin(cid);
    return pin == null || pin.requests().isEmpty();
  }

  /// Deletes the denied blocks of all daemons, and streams one result per daemon.
  void collect(Exchange exchange) {
    Parameters.of(exchange);
    if (services.work().restoreMark().holdsUnpins()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.GC_REFUSED,
              "denied blocks cannot be deleted while unpins are suspended after a restore"));
    }
    Collecting collecting =
        new Collecting(
            services,
            new ServerIdentity(UPLOAD_DAEMON, UPLOAD_DAEMON, List.of()),
            uploads == null ? null : uploads.daemon());
    exchange.waits();
    exchange.stream(
        Ndjson.CONTENT_TYPE,
        WhenEmpty.EMPTY_BODY,
        sink -> {
          if (!denylist.files().isEmpty()) {
            collecting.purge(this::isLeftover, denylist::deniesBlock, new Results(this, sink));
          }
        });
  }

  private record Results(DenylistResource api, ItemSink sink) implements Collecting.Listener {
    @Override
    public void ended(Collecting.Freed freed) {
      String error = freed.outcome().error();
      sink.item(
          Json.document(json -> {
            json.beginObject()
                .text("peer", freed.peer())
                .number("removed", freed.outcome().removed())
                .text("error", error.isEmpty() ? null : error)
                .beginArray("containing");
            new TreeMap<>(freed.outcome().containing())
                .forEach((cid, block) -> api.printContaining(cid, block, json));
            json.endArray().endObject();
          }));
    }

    @Override
    public void waiting() {
      sink.item(new byte[] {'\n'});
    }
  }

  /// Agents supply both CIDs, so they may be invalid.
  private void printContaining(String cid, String block, JsonWriter json) {
    if (isValidAnd(_ -> true, cid) && isValidAnd(denylist::deniesBlock, block)) {
      Pin pin = services.store().pin(Cid.parse(cid));
      json.beginObject()
          .text("cid", cid)
          .text("block", block)
          .texts("owners", pin == null ? List.of() : owners(pin))
          .endObject();
    }
  }

  private void retryUnpins(Pin pin) {
    if (pin.placements().values().stream()
        .anyMatch(placement -> placement.status() == PlacementStatus.UNPIN_FAILED)) {
      applied(services.pins().recover(List.of(pin.cid()), null));
    }
  }

  /// Writes the audit event first, so that no removal is unrecorded. Returns the number of removed
  /// requests.
  private int remove(Exchange exchange, Pin pin, Denylist.Denial denial) {
    List<String> owners = owners(pin);
    audit.note(
        exchange,
        PIN_REMOVED,
        owners.size() == 1 ? owners.getFirst() : null,
        "%s; list %s, line %s%s; requests: %s; owners: %s"
            .formatted(
                pin.cid(),
                denial.list(),
                denial.line(),
                denial.reason().isEmpty() ? "" : ", reason " + denial.reason(),
                requests(pin).count(),
                String.join(", ", owners)));
    return applied(services.pins().evict(pin));
  }

  /// Counts the applied commands, and throws any failure except that of an absent pin or request.
  private static int applied(List<Outcome> outcomes) {
    int applied = 0;
    for (Outcome outcome : outcomes) {
      if (!(outcome instanceof Outcome.Refused(Problem problem))
          || !problem.code().equals(ErrorCodes.NOT_PINNED)) {
        outcome.orThrow();
        applied++;
      }
    }
    return applied;
  }
}
