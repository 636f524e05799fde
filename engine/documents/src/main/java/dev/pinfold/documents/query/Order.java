package dev.pinfold.documents.query;

/// An order in which the rows of a query can come: that of the bytes of their places. Places mean
/// the same on all shards, so rows of one order can be merged.
///
/// @param mode by keys, by a sort, or by the entries of an index
/// @param index its id, or 0
/// @param down whether places descend
public record Order(int mode, int index, boolean down) {
  /// The order that needs no index.
  public static Order plain(Query query) {
    return new Order(
        (query.sort().isNone() ? PageToken.Mode.KEY : PageToken.Mode.SORT).code(), 0, false);
  }

  /// The page token for the rows behind a place; for all rows if that is empty.
  public String token(Query query, byte[] place) {
    return new PageToken(query.fingerprint(), PageToken.Mode.of(mode), index, place).toString();
  }
}
