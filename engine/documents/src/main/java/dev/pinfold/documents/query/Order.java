package dev.pinfold.documents.query;

/// The order of a query's rows, defined by the bytes of their sort positions. Positions are
/// comparable across shards, so rows in the same order can be merged.
///
/// @param mode by document key, by a sort, or by the entries of an index
/// @param index the id of the index, or 0
/// @param down whether the order is descending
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
