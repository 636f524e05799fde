package dev.pinfold.shards.map;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.transaction.Engine;
import java.util.List;
import java.util.stream.Stream;

/// Applies changes of collections and indexes to the shard map.
record CatalogRules(MapUpdateBuilder draft) {
  private static final int COLLECTIONS_MAX = 10_000;

  void create(String name) {
    Engine.requireName(name);
    if (draft.map.listing(name) != null) {
      return;
    }
    if (draft.map.listings().size() >= COLLECTIONS_MAX) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.LIMIT,
              ErrorCodes.TOO_MANY_COLLECTIONS,
              "a sharded cluster can have at most " + COLLECTIONS_MAX + " collections"));
    }
    draft.listings.add(new CollectionInfo(++draft.lastListing, name, List.of()));
  }

  void drop(int number) {
    if (draft.map.listing(number) != null) {
      draft.removed.listings().add(number);
      draft.changesCatalog = true;
    }
  }

  void rename(int number, String name) {
    Engine.requireName(name);
    CollectionInfo other = draft.map.listing(name);
    if (other != null && other.number() != number) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.COLLECTION_EXISTS, "collection " + name + " already exists");
    }
    put(new CollectionInfo(number, name, listing(number).indexes()));
  }

  void createIndex(int number, Index wanted) {
    CollectionInfo listing = listing(number);
    Index known = listing.index(wanted.name());
    if (known == null) {
      change(
          listing,
          Stream.concat(
              listing.indexes().stream(), Stream.of(wanted.with(++draft.lastListing, false))));
    } else if (!known.equals(wanted.with(known.id(), false))) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.INDEX_EXISTS,
          "collection " + listing.name() + " already has an index named " + wanted.name());
    }
  }

  void completeIndex(int number, int id) {
    CollectionInfo listing = listing(number);
    change(
        listing,
        listing.indexes().stream().map(index -> index.id() == id ? index.with(id, true) : index));
  }

  void dropIndex(int number, int id) {
    CollectionInfo listing = listing(number);
    change(listing, listing.indexes().stream().filter(index -> index.id() != id));
  }

  private void change(CollectionInfo listing, Stream<Index> indexes) {
    put(new CollectionInfo(listing.number(), listing.name(), indexes.toList()));
  }

  private void put(CollectionInfo listing) {
    if (!listing.equals(draft.map.listing(listing.number()))) {
      draft.listings.add(listing);
      draft.changesCatalog = true;
    }
  }

  private CollectionInfo listing(int number) {
    CollectionInfo listing = draft.map.listing(number);
    if (listing == null) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.COLLECTION_DROPPED, "the collection was dropped concurrently");
    }
    return listing;
  }
}
