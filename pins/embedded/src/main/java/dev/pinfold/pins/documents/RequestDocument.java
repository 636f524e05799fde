package dev.pinfold.pins.documents;

import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.documents.value.ValueWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.RequestQuery.NameMatch;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Encodes a request as a document in the collection `requests`, with a [RequestKey] as its id:
///
/// ```
/// cid, owner, created (from the id), status, version, keyed (omitted if false)
/// search                          the name in lower case; omitted if the name is empty
/// name                            omitted if it equals search
/// type, mode, min, max, meta, expires ...    see SpecFields
/// at, atNanos                     the creation time; at is omitted if it equals the id's timestamp
/// ```
final class RequestDocument {

  private RequestDocument() {}

  static void write(PinRequest request, ValueWriter out) {
    out.beginObject();
    out.name("cid").string(request.cid().toString());
    out.name("owner").integer(request.owner());
    out.name("created").integer(request.id().millis());
    out.name("status").integer(request.status().number());
    out.name("version").integer(request.version());
    if (request.keyed()) {
      out.name("keyed").bool(true);
    }
    String name = request.spec().name();
    if (!name.isEmpty()) {
      String search = NameMatch.lowerCase(name);
      out.name("search").string(search);
      if (!search.equals(name)) {
        out.name("name").string(name);
      }
    }
    SpecFields.write(request.spec(), out);
    if (request.created().toEpochMilli() == request.id().millis()) {
      SpecFields.writeNanos("at", request.created(), out);
    } else {
      SpecFields.writeTime("at", request.created(), out);
    }
    out.end();
  }

  static PinRequest decode(RequestId id, ValueReader document) {
    SpecFields.Reader spec = new SpecFields.Reader();
    @Nullable Cid cid = null;
    @Nullable String name = null;
    String search = "";
    boolean keyed = false;
    PinStatus status = PinStatus.QUEUED;
    long version = 0;
    for (ValueReader member = document.children(); member.next(); ) {
      switch (member.name()) {
        case "cid" -> cid = Cid.parse(member.string());
        case "search" -> search = member.string();
        case "name" -> name = member.string();
        case "keyed" -> keyed = member.bool();
        case "status" -> status = PinStatus.of((int) member.integer());
        case "version" -> version = member.integer();
        default -> spec.read(member);
      }
    }
    return new PinRequest(
        id,
        Objects.requireNonNull(cid),
        keyed,
        spec.spec(name == null ? search : name),
        spec.made(id.millis()),
        status,
        version);
  }
}
