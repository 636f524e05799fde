package dev.pinfold.http.cluster;

import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.fields.ExtensionFilter;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.Owners;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds pins by tags and priority through the owners' request lists. The cost is one lookup per
/// owner plus the matches. The result is not a snapshot: each pin is current when it is read.
record LabelledPins(PinStore store, Owners owners) {

  private static final int PAGE = 500;

  void forEach(ExtensionFilter filter, Consumer<Pin> each) {
    for (int owner : owners.numbers().toArray()) {
      forEach(filter.addTo(RequestQuery.of(owner)), filter, each);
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
      if (pin != null && requests.get(i).id().equals(pin.lead()) && filter.matches(pin.spec())) {
        each.accept(pin);
      }
    }
  }
}
