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
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/// Exposes pin requests as the collection `pinfold.pins`. Filters on `_id`, `cid` and `owner` are
/// pushed down to the store. Other queries scan all pins.
record PinsCollection(PinReader pins) implements VirtualCollection {
  static final Namespace NAME = new Namespace("pinfold", "pins");

  private static final int PAGE = 200;

  @Override
  public Stream<BsonDocument> find(Account account, BsonDocument filter) {
    pins.catchUp();
    Optional<String> name = Optional.ofNullable(account.owner()).or(() -> wanted(filter, "owner"));
    Owner owner = pins.read(services -> name.map(services.owners()::find)).orElse(null);
    if (name.isPresent() && owner == null) {
      return Stream.empty();
    }
    return requests(filter, owner)
        .filter(request -> owner == null || request.owner() == owner.number())
        .map(this::document);
  }

  private <T> T read(Function<PinStore, T> lookup) {
    return pins.read(services -> lookup.apply(services.store()));
  }

  private static Optional<String> wanted(BsonDocument filter, String member) {
    return Filters.conjuncts(filter)
        .filter(condition -> condition.getKey().equals(member) && condition.getValue().isString())
        .map(condition -> Values.text(condition.getValue()))
        .findFirst();
  }

  private Stream<PinRequest> requests(BsonDocument filter, @Nullable Owner owner) {
    Optional<String> id = wanted(filter, "_id");
    Optional<String> cid = wanted(filter, "cid");
    if (id.isPresent()) {
      return read(store -> id.flatMap(RequestId::parse).map(store::request)).stream();
    }
    if (cid.isPresent()) {
      return requests(read(store -> cid.flatMap(PinsCollection::cid).map(store::pin)).stream());
    }
    if (owner == null) {
      return requests(
          Stream.iterate(
                  read(store -> PinBatches.page(store, null, PAGE)),
                  page -> !page.isEmpty(),
                  page -> read(store -> PinBatches.page(store, page.getLast().cid(), PAGE)))
              .flatMap(List::stream));
    }
    RequestQuery query = RequestQuery.of(owner.number());
    PinStore.RequestPage none = new PinStore.RequestPage(List.of(), null);
    return Stream.iterate(
            read(store -> store.requests(query, PAGE, null)),
            page -> !page.equals(none),
            page ->
                page.next() == null
                    ? none
                    : read(store -> store.requests(query, PAGE, page.next())))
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

  private Stream<PinRequest> requests(Stream<Pin> found) {
    return found
        .flatMap(pin -> pin.requests().stream())
        .filter(ref -> !ref.id().isRetention())
        .flatMap(ref -> read(store -> Optional.ofNullable(store.request(ref.id()))).stream());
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
        "owner", pins.read(services -> services.owners().nameOf(request.owner())),
        "name", spec.name(),
        "status", request.status().word(),
        "priority", spec.priority().word(),
        "created", request.created(),
        "expires", spec.expireAt(),
        "tags", spec.tags(),
        "metadata", metadata);
  }
}
