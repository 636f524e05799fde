package dev.pinfold.http.cluster;

import dev.pinfold.http.Query;
import dev.pinfold.http.form.Arrival;
import dev.pinfold.http.form.FormConverter;
import dev.pinfold.pins.quotas.Reservations;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Supplies the bytes of an [UploadRun]: a request body, or the file of a resumable upload.
public interface UploadSource {

  /// Returns the parameters of the upload.
  Query query();

  /// Returns the length of the bytes, or 0 if it is unknown.
  long length();

  /// Returns the reservation of a resumable upload, or null for a request body.
  default Reservations.@Nullable Hold reservation() {
    return null;
  }

  /// Returns whether the bytes are on disk. They can then be converted more than once, on any
  /// thread.
  default boolean isStored() {
    return reservation() != null;
  }

  /// Returns the progress of a resumable upload whose bytes are still arriving, or null.
  default @Nullable Arrival arrival() {
    return null;
  }

  /// Returns an upper bound for the number of files, without reading them.
  default long filesMax() {
    return Math.min(length(), FormConverter.OVERHEAD_BYTES_MAX) / FormConverter.PART_BYTES_MIN;
  }

  /// Passes the bytes through the converter.
  void convert(FormConverter converter, FormConverter.Copier copier, OutputStream out)
      throws IOException;

  /// Reserves memory until the upload ends.
  void hold(long bytes);

  /// Returns false to cancel the calls to the daemon.
  boolean isWanted();

  /// Runs after all checks, immediately before the pins are requested. An exception rejects the
  /// upload.
  default void beforePinning(List<UploadHandler.Root> roots) {}
}
