package dev.pinfold.node.documents;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.commands.VirtualCollection;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.values.Values;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/// Exposes pin requests as the collection `pinfold.pins`. Filters on `_id`, `cid` and `owner` are
/// pushed down to the store. Other queries scan all pins.
record PinsCollection(Services services) implements VirtualCollection {
  static final Namespace NAME = new Namespace("pinfold", "pins");

  private static final int PAGE = 200;

  @Override
  public Stream<BsonDocument> find(Account account, BsonDocument filter) {
    Optional<String> name = Optional.ofNullable(account.owner()).or(() -> wanted(filter, "owner"));
    Owner owner = name.map(services.owners()::find).orElse(null);
    if (name.isPresent() && owner == null) {
      return Stream.empty();
    }
    return requests(filter, owner)
        .filter(request -> owner == null || request.owner() == owner.number())
        .map(this::document);
  }

  private static Optional<String> wanted(BsonDocument filter, String member) {
    return Filters.conjuncts(filter)
        .filter(condition -> condition.getKey().equals(member) && condition.getValue().isString())
        .map(condition -> Values.text(condition.getValue()))
        .findFirst();
  }

  private Stream<PinRequest> requests(BsonDocument filter, @Nullable Owner owner) {
    PinStore store = services.store();
    Optional<String> id = wanted(filter, "_id");
    Optional<String> cid = wanted(filter, "cid");
    if (id.isPresent()) {
      return id.flatMap(RequestId::parse).map(store::request).stream();
    }
    if (cid.isPresent()) {
      return requests(cid.flatMap(PinsCollection::cid).map(store::pin).stream());
    }
    if (owner == null) {
      return requests(
          Stream.iterate(
                  PinBatches.page(store, null, PAGE),
                  page -> !page.isEmpty(),
                  page -> PinBatches.page(store, page.getLast().cid(), PAGE))
              .flatMap(List::stream));
    }
    RequestQuery hers = RequestQuery.of(owner.number());
    PinStore.RequestPage none = new PinStore.RequestPage(List.of(), null);
    return Stream.iterate(
            store.requests(hers, PAGE, null),
            page -> !page.equals(none),
            page -> page.next() == null ? none : store.requests(hers, PAGE, page.next()))
        .flatMap(page -> page.requests().stream());
  }

  /// A string that is not a CID equals the CID of no pin.
  private static Optional<Cid> cid(String text) {
    try {
      return Optional.of(Cid.parse(text));
    } catch (ProblemException _) {
      return Optional.empty();
    }
  }

  private Stream<PinRequest> requests(Stream<Pin> pins) {
    return pins.flatMap(pin -> pin.requests().stream())
        .filter(ref -> !ref.id().isRetention())
        .flatMap(ref -> Stream.ofNullable(services.store().request(ref.id())));
  }

  private BsonDocument document(PinRequest request) {
    PinSpec spec = request.spec();
    BsonDocument metadata = new BsonDocument();
    // A BSON field name cannot contain U+0000.
    spec.metadata()
        .forEach((key, value) -> metadata.put(key.replace('\0', '\uFFFD'), Values.of(value)));
    return Values.document(
        "_id", request.id().toString(),
        "cid", request.cid().toString(),
        "owner", services.owners().nameOf(request.owner()),
        "name", spec.name(),
        "status", request.status().word(),
        "priority", spec.priority().word(),
        "created", request.created(),
        "expires", spec.expireAt(),
        "tags", spec.tags(),
        "metadata", metadata);
  }
}
