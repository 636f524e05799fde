package dev.pinfold.feeds.webhooks;

import dev.pinfold.feeds.RowJson;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The registry records of one kind, as objects.
record Records<T>(Registry registry, RecordKind kind, Class<T> type, T absent) {

  T get(String id) {
    return decode(kind.get(registry, id));
  }

  /// Changes a record atomically. A result that equals `absent` removes the record.
  ///
  /// @param change may run more than once
  T update(String id, UnaryOperator<T> change) {
    return decode(
        kind.update(
            registry,
            id,
            json -> {
              T changed = change.apply(decode(json));
              return changed.equals(absent) ? null : RowJson.write(changed);
            }));
  }

  void remove(String id) {
    kind.remove(registry, id);
  }

  T decode(byte @Nullable [] json) {
    return json == null ? absent : RowJson.read(json, type);
  }
}
