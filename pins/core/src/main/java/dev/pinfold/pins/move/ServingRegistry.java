package dev.pinfold.pins.move;

import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Delegates to the registry of the active store.
final class ServingRegistry implements Registry {

  private final Serving serving;

  ServingRegistry(Serving serving) {
    this.serving = serving;
  }

  private Registry now() {
    return serving.now().registry();
  }

  @Override
  public byte @Nullable [] get(String kind, String id) {
    return now().get(kind, id);
  }

  @Override
  public void put(String kind, String id, byte[] json) {
    write(
        kind,
        id,
        () -> {
          now().put(kind, id, json);
          return json;
        });
  }

  @Override
  public byte @Nullable [] update(String kind, String id, UnaryOperator<byte @Nullable []> change) {
    return this.<byte @Nullable []>write(kind, id, () -> now().update(kind, id, change));
  }

  @Override
  public boolean remove(String kind, String id) {
    return write(kind, id, () -> now().remove(kind, id));
  }

  private <T extends @Nullable Object> T write(String kind, String id, Supplier<T> write) {
    try {
      return serving.gate().<T>pass(write);
    } finally {
      Serving.WriteListener listener = serving.writes();
      if (listener != null) {
        listener.written(kind, id);
      }
    }
  }

  @Override
  public SortedMap<String, byte[]> list(String kind, String prefix, String after, int max) {
    return now().list(kind, prefix, after, max);
  }

  @Override
  public Page scan(String kind, KeyRange range, @Nullable String token, int max) {
    return now().scan(kind, range, token, max);
  }

  @Override
  public void forEach(String kind, BiConsumer<String, byte[]> each) {
    now().forEach(kind, each);
  }
}
