package dev.pinfold.pins;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestRef;
import java.time.Instant;
import java.util.List;

/// A [PinsetEntry] backed by a fully decoded pin.
record WholePin(Pin pin) implements PinsetEntry {

  @Override
  public boolean isReleased() {
    return pin.isReleased();
  }

  @Override
  public String cid() {
    return pin.cid().toString();
  }

  @Override
  public PinSpec options() {
    return pin.spec();
  }

  @Override
  public List<RequestRef> shared() {
    return pin.requests().size() > 1 ? pin.requests().kinds() : List.of();
  }

  @Override
  public int replicationMin() {
    return pin.isReleased() ? pin.spec().replicationMin() : pin.replicationMin();
  }

  @Override
  public int replicationMax() {
    return pin.isReleased() ? pin.spec().replicationMax() : pin.replicationMax();
  }

  @Override
  public Instant created() {
    return pin.created();
  }

  @Override
  public boolean hasMetadata() {
    return !pin.spec().metadata().isEmpty();
  }

  @Override
  public void metadata(Texts to) {
    to.entries(pin.spec().metadata());
  }

  @Override
  public void allocations(Texts to) {
    pin.allocations().forEach(to::text);
  }
}
