package dev.pinfold.http.admin.parts;

import static dev.pinfold.http.Access.OWNER_READ;
import static dev.pinfold.http.ForwardingPolicy.RETRY;

import dev.pinfold.content.blocks.UnixFsNode.Kind;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.RequestFilter;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.service.Services;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Serves whether pins are files or directories.
///
/// @param reader returns the kind of a DAG-PB root, or null if it cannot be read now
public record RootKindsResource(Function<Pin, @Nullable Kind> reader, Services services) {

  public static final Routes<RootKindsResource> ROUTES =
      new Routes<RootKindsResource>().add("GET /v1/root-kinds", OWNER_READ, RETRY, api -> api::get);

  private static final int CONCURRENCY = 4;

  void get(Exchange exchange) {
    List<Cid> cids = RequestFilter.cids(Parameters.of(exchange, "cid"));
    Scope scope = Scope.of(exchange, services.owners());
    Map<String, String> kinds =
        PinBatches.abridged(services.store(), cids.stream().distinct().toList()).stream()
            .filter(Objects::nonNull)
            .filter(pin -> !scope.requests(pin).isEmpty())
            .gather(
                Gatherers.mapConcurrent(
                    CONCURRENCY, pin -> Map.entry(pin.cid().toString(), word(pin))))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    exchange.json(Json.document(json -> json.beginObject().texts("kinds", kinds).endObject()));
  }

  private String word(Pin pin) {
    if (pin.cid().codec() != Cid.DAG_PB) {
      return pin.cid().codec() == Cid.RAW ? "file" : "other";
    }
    return switch (reader.apply(pin)) {
      case null -> "unknown";
      case FILE -> "file";
      case DIRECTORY, SHARD -> "directory";
      case SYMLINK, OTHER -> "other";
    };
  }
}
