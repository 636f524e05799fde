package dev.pinfold.pins.documents;

import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestPage;
import dev.pinfold.model.Requests;
import dev.pinfold.pins.RequestPageCache;
import java.util.Base64;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Reads a [PinDocument] together with its [pages of requests][RequestPage], and writes those
/// pages. Each is a document `{bytes: "<base 64>"}` in the collection `request-pages`, with the id
/// `<cid>/<name>`. Thread-safe.
final class PinRecords {

  static final String PAGES = "request-pages";

  private final PeerAliases aliases;
  private final RequestPageCache cache = new RequestPageCache();

  PinRecords(PeerAliases aliases) {
    this.aliases = aliases;
  }

  /// Decodes a pin.
  ///
  /// @param source reads a document by collection and id, from the same state as `document`
  Pin decode(
      Cid cid, ValueReader document, BiFunction<String, String, @Nullable ValueReader> source) {
    return PinDocument.decode(
        cid,
        document,
        aliases,
        name -> cache.get(cid, name, () -> bytes(source.apply(PAGES, cid + "/" + name))));
  }

  private static byte @Nullable [] bytes(@Nullable ValueReader page) {
    ValueReader field = page == null ? null : page.children();
    return field != null && field.next() ? Base64.getDecoder().decode(field.string()) : null;
  }

  /// Writes the new pages of a pin, and deletes those that it no longer has. The caller has locked
  /// the pin, so these unplanned locks are free.
  void writePages(
      DatabaseTransaction transaction, String cid, @Nullable Pin before, @Nullable Pin after) {
    Requests old = before == null ? Requests.NONE : before.requests();
    Requests next = after == null ? Requests.NONE : after.requests();
    for (RequestPage page : old.pagesNotIn(next)) {
      transaction.delete(PAGES, cid + "/" + page.name());
    }
    for (RequestPage page : next.pagesNotIn(old)) {
      String bytes = Base64.getEncoder().encodeToString(page.bytes());
      transaction.put(
          PAGES,
          cid + "/" + page.name(),
          out -> out.beginObject().name("bytes").string(bytes).end());
      cache.add(page);
    }
  }
}
