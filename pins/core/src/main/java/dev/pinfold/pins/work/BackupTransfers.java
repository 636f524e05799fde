package dev.pinfold.pins.work;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import java.io.InputStream;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The operations of the content backup that serve agents. `app/agent/PROTOCOL.md` specifies them.
/// Implementations are thread-safe.
public interface BackupTransfers {
  /// An agent's most recent export.
  ///
  /// @param id empty before its first export
  /// @param error the reason why the request failed, or an empty string
  record Report(String id, String error) {}

  /// Pins that one peer is to send in one request, in this order.
  record Export(String id, Map<Cid, PinMode> pins) {}

  /// The role of the backup in a fetch.
  enum Source {
    NONE,
    /// The agent uses the backup if the fetch stalls.
    FALLBACK,
    FIRST
  }

  /// A part of a pin's content as a CAR file.
  ///
  /// @param segments the number of parts
  /// @param pinBytes the approximate size of all parts
  @SuppressWarnings("ArrayRecordComponent") // A copy would double the memory.
  record Segment(byte[] car, int segments, long pinBytes) {}

  /// Records a heartbeat, and returns the export that the agent should start, or null.
  ///
  /// @param report null if the agent cannot export
  @Nullable Export heartbeat(String peer, @Nullable Report report);

  /// Verifies and stores the body of an export. Returns the reason for each rejected pin.
  ///
  /// @throws dev.pinfold.base.ProblemException `not_found` if the peer has no such export
  Map<Cid, String> receive(String peer, String id, InputStream body);

  /// Returns how a peer should use the backup to fetch a pin. It does not contact the target.
  Source source(String peer, Pin pin);

  /// Reads a segment of a pin that is assigned to a peer.
  ///
  /// @param reserve reserves memory until the response is sent
  /// @throws dev.pinfold.base.ProblemException `not_in_backup`, or a failure of the target
  Segment read(String peer, Cid cid, int number, LongConsumer reserve);
}
