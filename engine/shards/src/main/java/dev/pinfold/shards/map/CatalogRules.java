package dev.pinfold.shards.map;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.transaction.Engine;
import java.util.List;
import java.util.stream.Stream;

/// The changes of collections and indexes.
record CatalogRules(Draft draft) {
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
              "too_many_collections",
              "there are " + COLLECTIONS_MAX + " collections, more are not allowed on shards"));
    }
    draft.listings.add(new Listing(++draft.lastListing, name, List.of()));
  }

  void drop(int number) {
    if (draft.map.listing(number) != null) {
      draft.removed.listings().add(number);
      draft.changesCatalog = true;
    }
  }

  void rename(int number, String name) {
    Engine.requireName(name);
    Listing other = draft.map.listing(name);
    if (other != null && other.number() != number) {
      throw Draft.conflict("collection_exists", "there is a collection " + name + " already");
    }
    put(new Listing(number, name, listing(number).indexes()));
  }

  void createIndex(int number, Index wanted) {
    Listing listing = listing(number);
    Index known = listing.index(wanted.name());
    if (known == null) {
      change(
          listing,
          Stream.concat(
              listing.indexes().stream(), Stream.of(wanted.with(++draft.lastListing, false))));
    } else if (!known.equals(wanted.with(known.id(), false))) {
      throw Draft.conflict(
          "index_exists",
          "collection " + listing.name() + " has an index " + wanted.name() + " already");
    }
  }

  void completeIndex(int number, int id) {
    Listing listing = listing(number);
    change(
        listing,
        listing.indexes().stream().map(index -> index.id() == id ? index.with(id, true) : index));
  }

  void dropIndex(int number, int id) {
    Listing listing = listing(number);
    change(listing, listing.indexes().stream().filter(index -> index.id() != id));
  }

  private void change(Listing listing, Stream<Index> indexes) {
    put(new Listing(listing.number(), listing.name(), indexes.toList()));
  }

  private void put(Listing listing) {
    if (!listing.equals(draft.map.listing(listing.number()))) {
      draft.listings.add(listing);
      draft.changesCatalog = true;
    }
  }

  private Listing listing(int number) {
    Listing listing = draft.map.listing(number);
    if (listing == null) {
      throw Draft.conflict("collection_dropped", "the collection was dropped meanwhile");
    }
    return listing;
  }
}
