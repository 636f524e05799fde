package dev.pinfold.feeds.webhooks;

import dev.pinfold.feeds.RowJson;
import dev.pinfold.pins.Registry;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The registry records of one kind, as objects.
record Records<T>(Registry registry, String kind, Class<T> type, T absent) {

  T get(String id) {
    return decode(registry.get(kind, id));
  }

  /// Changes a record atomically. A result that equals `absent` removes the record.
  ///
  /// @param change may run more than once
  T update(String id, UnaryOperator<T> change) {
    return decode(
        registry.update(
            kind,
            id,
            json -> {
              T changed = change.apply(decode(json));
              return changed.equals(absent) ? null : RowJson.write(changed);
            }));
  }

  void remove(String id) {
    registry.remove(kind, id);
  }

  T decode(byte @Nullable [] json) {
    return json == null ? absent : RowJson.read(json, type);
  }
}
