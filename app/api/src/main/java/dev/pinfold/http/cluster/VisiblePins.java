package dev.pinfold.http.cluster;

import dev.pinfold.http.ItemSink;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.fields.ExtensionFilter;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The pinset that one caller of the IPFS Cluster API or the IPFS proxy can see. An operator sees
/// all pins. A tenant sees each of its pins as if no other owner had requested the CID.
public final class VisiblePins {

  private static final int PAGE = 500;

  /// The owner number of an operator.
  private static final int ALL = -1;

  /// The owner number of a tenant that has never pinned. No request has it.
  private static final int NONE = 0;

  private final PinStore store;
  private final Owners owners;
  private final Peers peers;
  private final int owner;

  private VisiblePins(PinStore store, Owners owners, Peers peers, int owner) {
    this.store = store;
    this.owners = owners;
    this.peers = peers;
    this.owner = owner;
  }

  /// Returns the view of a caller. It creates no owner, so followers can call it.
  public static VisiblePins of(Principal caller, PinStore store, Owners owners, Peers peers) {
    if (!caller.confined()) {
      return new VisiblePins(store, owners, peers, ALL);
    }
    Owner tenant = owners.find(caller.owner());
    return new VisiblePins(store, owners, peers, tenant == null ? NONE : tenant.number());
  }

  public boolean isTenant() {
    return owner != ALL;
  }

  /// Returns whether the caller can see the requests of the owner with this number.
  boolean includes(int number) {
    return owner == ALL || owner == number;
  }

  /// Returns the caller's view of a pin, or null if a tenant has no request on it.
  public @Nullable Pin view(@Nullable Pin pin) {
    if (pin == null || isFullyVisible(pin)) {
      return pin;
    }
    RequestId lead = lead(pin);
    PinRequest request = lead == null ? null : store.request(lead);
    return request == null ? null : view(pin, request);
  }

  /// Returns the caller's view of a pin without reading the store.
  ///
  /// @param request the request whose options a tenant sees if it shares the pin
  Pin view(Pin pin, PinRequest request) {
    if (isFullyVisible(pin)) {
      return pin;
    }
    List<RequestRef> own = requests(pin);
    return peers.topology().view(pin, own).restrictedTo(own, request.spec(), request.created());
  }

  /// A pin without requests keeps the options of its last one, which any owner may have made.
  private boolean isFullyVisible(Pin pin) {
    return owner == ALL
        || (!pin.requests().isEmpty()
            && requests(pin).size() == pin.requests().size()
            && pin.statusOf(pin.requests().getFirst()) == pin.status());
  }

  private List<RequestRef> requests(Pin pin) {
    return owner == ALL ? pin.requests() : pin.requests().ofOwner(owner);
  }

  private @Nullable RequestId lead(Pin pin) {
    return owner == ALL ? pin.lead() : RequestRef.leading(requests(pin));
  }

  /// Writes one line for each visible pin that matches a filter. It reads the owners' request
  /// lists, so it costs one lookup per owner plus the matches. The result is not a snapshot.
  public void write(ExtensionFilter filter, PinStreams.Line line, ItemSink sink) {
    JsonWriter json = new JsonWriter();
    Consumer<Pin> writer =
        pin -> {
          line.write(pin, json);
          if (json.size() > 0) {
            json.endDocument();
            sink.item(json.take());
          }
        };
    IntStream numbers = owner == ALL ? owners.numbers() : IntStream.of(owner);
    for (int number : numbers.filter(each -> each != NONE).toArray()) {
      forEach(filter.addTo(RequestQuery.of(number)), filter, writer);
    }
  }

  private void forEach(RequestQuery query, ExtensionFilter filter, Consumer<Pin> each) {
    String token = null;
    do {
      PinStore.RequestPage page = store.requests(query, PAGE, token);
      List<PinRequest> found = page.requests();
      for (int from = 0; from < found.size(); from += PinStreams.PINS) {
        forEach(found.subList(from, Math.min(found.size(), from + PinStreams.PINS)), filter, each);
      }
      token = page.next();
    } while (token != null);
  }

  private void forEach(List<PinRequest> requests, ExtensionFilter filter, Consumer<Pin> each) {
    List<@Nullable Pin> pins = store.pins(requests.stream().map(PinRequest::cid).toList());
    for (int i = 0; i < requests.size(); i++) {
      Pin pin = pins.get(i);
      // List each pin once, for its leading request.
      if (pin != null && requests.get(i).id().equals(lead(pin))) {
        Pin visible = view(pin, requests.get(i));
        if (filter.matches(visible.spec())) {
          each.accept(visible);
        }
      }
    }
  }
}
