package dev.pinfold.http.admin.owners;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PathSegment;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.IfMatch;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinSpecJson;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.TierPolicy;
import dev.pinfold.pins.classes.ClassRecords;
import dev.pinfold.pins.classes.OwnerClasses;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.ByteQuotas;
import dev.pinfold.pins.service.Departure;
import dev.pinfold.pins.service.Departures;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Quota;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Serves the routes for owners and their quotas.
public final class OwnersResource {

  public static final int NAME_CHARS_MAX = 64;
  private static final long PINS_MAX = 1_000_000_000_000L;
  private static final long BYTES_MAX = 1L << 60;
  private static final int REQUESTS_MAX = 1_000_000;
  private static final int PAGE = 100;
  private static final int PAGE_MAX = 1_000;

  private final Owners owners;
  private final Departures departures;
  private final PinStore store;
  private final ByteQuotas byteQuotas;
  private final OwnerClasses classes;
  private final Audit audit;

  public OwnersResource(
      Owners owners,
      Departures departures,
      PinStore store,
      ByteQuotas byteQuotas,
      OwnerClasses classes,
      Audit audit) {
    this.classes = classes;
    this.byteQuotas = byteQuotas;
    this.owners = owners;
    this.departures = departures;
    this.store = store;
    this.audit = audit;
  }

  public void create(Exchange exchange) {
    Members body = Members.body(exchange);
    body.only(
        "name",
        "pins_max",
        "bytes_max",
        "requests_per_second",
        "class",
        "allowed_classes",
        "tier",
        "warm_after",
        "cold_after");
    String name = body.required("name", NAME_CHARS_MAX);
    if (name.equals(".") || name.equals("..")) {
      // Checked here and not in Owners, so that a backup with such an owner can still be restored.
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_OWNER,
                  "an owner cannot be named '.' or '..', because URLs treat these names specially")
              .with("owner", name));
    }
    long bytesMax = body.number("bytes_max", 0, 0, BYTES_MAX);
    classes.check(storageClass(body), allowedClasses(body));
    TierPolicy policy = TierPolicyJson.read(body, null);
    Owner owner = owners.create(name, quota(body, Quota.UNLIMITED));
    if (bytesMax > 0) {
      byteQuotas.set(owner, bytesMax);
    }
    List<String> classChanges = setClasses(owner, body, policy);
    audit.note(
        exchange,
        AuditEvent.Kind.OWNER_CREATED,
        name,
        changes(Quota.UNLIMITED, 0, false, owner, classChanges));
    exchange.setHeader("Location", "/v1/owners/" + PathSegment.of(owner.name()));
    exchange.answer(201, "application/json", Json.document(json -> whole(owner, json)));
  }

  private static Quota quota(Members body, Quota otherwise) {
    return new Quota(
        body.number("pins_max", otherwise.pinsMax(), 0, PINS_MAX),
        (int) body.number("requests_per_second", otherwise.requestsPerSecond(), 0, REQUESTS_MAX));
  }

  public void list(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "after", "limit", "counts");
    boolean counts = parameters.flag("counts");
    String after = parameters.text("after");
    int limit = (int) parameters.number("limit", PAGE, 1, PAGE_MAX);
    List<Owner> found = owners.list(after == null ? "" : after, limit + 1);
    List<Owner> page = found.subList(0, Math.min(limit, found.size()));
    exchange.json(
        Json.document(json -> {
          json.beginObject().beginArray("owners");
          for (Owner owner : page) {
            if (counts) {
              whole(owner, json);
            } else {
              print(owner, json.beginObject()).endObject();
            }
          }
          json.endArray()
              .text("next", found.size() > limit ? page.getLast().name() : null)
              .endObject();
        }));
  }

  public void get(Exchange exchange) {
    Parameters.of(exchange);
    Owner owner = Scope.of(exchange, owners).owner(exchange.path("name"));
    exchange.json(Json.document(json -> whole(owner, json)));
  }

  public void change(Exchange exchange) {
    Members body = Members.body(exchange);
    body.only(
        "pins_max",
        "bytes_max",
        "requests_per_second",
        "suspended",
        "class",
        "allowed_classes",
        "tier",
        "warm_after",
        "cold_after");
    Owner changed = change(exchange, body);
    exchange.json(Json.document(json -> whole(changed, json)));
  }

  /// Synchronized because a change reads and keeps the values that it does not set.
  private synchronized Owner change(Exchange exchange, Members body) {
    Owner owner = owners.require(exchange.path("name"));
    long hadBytes = byteQuotas.max(owner);
    long bytesMax = body.number("bytes_max", -1, 0, BYTES_MAX);
    classes.check(storageClass(body), allowedClasses(body));
    TierPolicy policy = TierPolicyJson.read(body, classes.read(owner.number()).policy());
    List<Object> others = otherSettings(owner);
    Owner changed =
        owners.change(
            owner.name(),
            stored -> {
              IfMatch.of(exchange).require(version(stored, others));
              return stored.with(
                  quota(body, stored.quota()), body.bool("suspended", stored.suspended()));
            });
    if (bytesMax >= 0) {
      byteQuotas.set(owner, bytesMax);
    }
    List<String> classChanges = setClasses(owner, body, policy);
    audit.note(
        exchange,
        AuditEvent.Kind.OWNER_CHANGED,
        owner.name(),
        changes(owner.quota(), hadBytes, owner.suspended(), changed, classChanges));
    return changed;
  }

  private static long version(Owner owner, List<Object> otherSettings) {
    return IfMatch.versionOf(owner.number(), owner.quota(), owner.suspended(), otherSettings);
  }

  /// Returns the settings that are not stored in the owner's own record.
  private List<Object> otherSettings(Owner owner) {
    ClassRecords.Setting setting = classes.of(owner.number());
    return List.of(
        byteQuotas.max(owner),
        setting.storageClass(),
        setting.allowed(),
        String.valueOf(setting.policy()));
  }

  /// Returns null if the field is absent. A JSON null clears the class, like an empty string.
  private static @Nullable String storageClass(Members body) {
    return body.object().members().containsKey("class")
        ? body.text("class", "", NAME_CHARS_MAX)
        : null;
  }

  private static @Nullable List<String> allowedClasses(Members body) {
    return body.has("allowed_classes") ? PinSpecJson.texts(body, "allowed_classes") : null;
  }

  /// Applies the class and tier fields of a body, and describes the changes for the audit log.
  private List<String> setClasses(Owner owner, Members body, @Nullable TierPolicy policy) {
    List<String> changes = new ArrayList<>();
    if (TierPolicyJson.isPresent(body)) {
      classes.setPolicy(owner.number(), policy);
      changes.add(TierPolicyJson.describe(policy));
    }
    if (storageClass(body) != null || allowedClasses(body) != null) {
      ClassRecords.Setting before = classes.of(owner.number());
      classes.set(owner.number(), storageClass(body), allowedClasses(body));
      ClassRecords.Setting after = classes.of(owner.number());
      if (!before.storageClass().equals(after.storageClass())) {
        changes.add("class '" + before.storageClass() + "' to '" + after.storageClass() + "'");
      }
      if (!before.allowed().equals(after.allowed())) {
        changes.add("allowed_classes " + before.allowed() + " to " + after.allowed());
      }
    }
    return changes;
  }

  /// Describes what changed, such as `pins_max 0 to 100`.
  private String changes(
      Quota quota, long bytesMax, boolean suspended, Owner now, List<String> classChanges) {
    List<String> changes = new ArrayList<>();
    if (quota.pinsMax() != now.quota().pinsMax()) {
      changes.add("pins_max " + quota.pinsMax() + " to " + now.quota().pinsMax());
    }
    if (bytesMax != byteQuotas.max(now)) {
      changes.add("bytes_max " + bytesMax + " to " + byteQuotas.max(now));
    }
    if (quota.requestsPerSecond() != now.quota().requestsPerSecond()) {
      changes.add(
          "requests_per_second "
              + quota.requestsPerSecond()
              + " to "
              + now.quota().requestsPerSecond());
    }
    if (suspended != now.suspended()) {
      changes.add(now.suspended() ? "suspended" : "resumed");
    }
    changes.addAll(classChanges);
    return String.join(", ", changes);
  }

  // ---- removal

  public void remove(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "with-pins", "total");
    String name = exchange.path("name");
    long confirmed = parameters.number("total", Long.MAX_VALUE, 0, Long.MAX_VALUE);
    long found = store.count(RequestQuery.of(owners.require(name).number()), 1).count();
    if (found > confirmed) {
      throw Jobs.selectionChanged(found);
    }
    Departure begun = departures.remove(name, parameters.flag("with-pins"));
    audit.note(exchange, AuditEvent.Kind.OWNER_REMOVED, name, begun.requests() + " pins");
    leaves(exchange, name);
  }

  public void handOver(Exchange exchange) {
    Members body = Members.body(exchange).only("to");
    String name = exchange.path("name");
    Departure begun = departures.handOver(name, body.required("to", NAME_CHARS_MAX));
    audit.note(
        exchange,
        AuditEvent.Kind.OWNER_HANDED_OVER,
        name,
        begun.requests() + " pins to " + begun.to());
    leaves(exchange, name);
  }

  private void leaves(Exchange exchange, String name) {
    Owner owner = owners.require(name);
    exchange.answer(202, "application/json", Json.document(json -> whole(owner, json)));
  }

  // ---- responses

  private void whole(Owner owner, JsonWriter json) {
    print(owner, json.beginObject()).name("requests");
    counts(store, owner, json);
    json.number("bytes", store.usage().of(owner.number()).bytes());
    json.bool("class_changing", classes.isChanging(owner.number()));
    Departure departure = owner.leaving() ? departures.find(owner.name()) : null;
    if (departure != null) {
      json.beginObject("departure")
          .text("to", departure.to())
          .text("begun", Rfc3339.format(departure.begun()))
          .number("requests", departure.requests())
          .endObject();
    }
    json.endObject();
  }

  private JsonWriter print(Owner owner, JsonWriter json) {
    ClassRecords.Setting setting = classes.of(owner.number());
    json.text("name", owner.name())
        .number("id", owner.number())
        .number("version", version(owner, otherSettings(owner)))
        .number("pins_max", owner.quota().pinsMax())
        .number("bytes_max", byteQuotas.max(owner))
        .number("requests_per_second", owner.quota().requestsPerSecond())
        .text("class", setting.storageClass().isEmpty() ? null : setting.storageClass())
        .texts("allowed_classes", setting.allowed())
        .bool("suspended", owner.suspended())
        .bool("leaving", owner.leaving())
        .text("created", Rfc3339.format(owner.created()));
    TierPolicyJson.write(setting.policy(), json);
    return json;
  }

  /// Writes the number of the owner's requests, by status and in total.
  public static void counts(PinStore store, Owner owner, JsonWriter json) {
    counts(store.requestCounts(owner.number()), json);
  }

  public static void counts(Map<PinStatus, Long> counts, JsonWriter json) {
    json.beginObject();
    long total = 0;
    for (PinStatus status : PinStatus.values()) {
      long count = counts.getOrDefault(status, 0L);
      json.number(status.word(), count);
      total += count;
    }
    json.number("total", total).endObject();
  }
}
