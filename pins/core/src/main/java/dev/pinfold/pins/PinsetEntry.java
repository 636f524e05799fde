package dev.pinfold.pins;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestRef;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// The pinset's view of a [Pin], without requests and placements. A store may pass strings as
/// stored UTF-8 bytes, which makes exports faster.
///
/// [#metadata] and [#allocations] may each be called once. Not thread-safe.
public interface PinsetEntry {

  /// Takes texts.
  interface Texts {

    /// The key of the text that follows.
    void key(String key);

    void text(String text);

    /// A text in well-formed UTF-8.
    void text(byte[] utf8, int start, int length);

    default void entries(Map<String, String> entries) {
      entries.forEach((key, value) -> {
        key(key);
        text(value);
      });
    }
  }

  static PinsetEntry of(Pin pin) {
    return new WholePin(pin);
  }

  boolean isReleased();

  /// The CID in its canonical form.
  String cid();

  /// The spec of the leading request. Its metadata may be left out.
  PinSpec options();

  /// Returns the [kinds][dev.pinfold.model.Requests#kinds] of the requests if there are several, or
  /// an empty list.
  List<RequestRef> shared();

  /// How many peers must hold it; of a released pin, had to.
  int replicationMin();

  int replicationMax();

  Instant created();

  boolean hasMetadata();

  /// Gives keys and values, in the order of the keys.
  void metadata(Texts to);

  void allocations(Texts to);
}
