package dev.pinfold.http.uploads;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Query;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.cluster.UploadHandler.Root;
import dev.pinfold.http.cluster.UploadSource;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.error.Failures;
import dev.pinfold.http.form.Arrival;
import dev.pinfold.http.form.FormConverter;
import dev.pinfold.http.limit.RequestPermit;
import dev.pinfold.http.limit.RequestsInFlight;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.quotas.Reservations;
import dev.pinfold.pins.service.Services;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One attempt to store and pin a resumable upload. It pins only after all bytes have arrived.
///
/// The roots are recorded before their pins are requested. An attempt that finds this record does
/// not know whether the requests were committed, and decides from the pins and their history.
final class UploadCompletion implements UploadSource {

  private static final int EVENTS_MAX = 1_000;

  /// The characters of a stored root without its name.
  private static final int ROOT_CHARS = 100;

  private final Services services;
  private final UploadRecord record;
  private final UploadSettings settings;
  private final UploadMetadata metadata;
  private final Reservations.Hold reservation;
  private final Path file;
  private final @Nullable Arrival arrival;
  private final BooleanSupplier wanted;
  private final RequestPermit memory;
  private boolean requested;

  UploadCompletion(
      Services services,
      UploadRecord record,
      Reservations.Hold reservation,
      Path file,
      @Nullable Arrival arrival,
      BooleanSupplier wanted,
      MemoryPool pool) {
    this.reservation = reservation;
    this.services = services;
    this.record = record;
    this.settings = record.grant().settings();
    this.metadata = UploadMetadata.parse(record.metadata());
    this.file = file;
    this.arrival = arrival;
    this.wanted = wanted;
    this.memory =
        new RequestPermit("owner " + record.grant().caller(), new RequestsInFlight(1), pool);
  }

  /// Returns the final state of the upload.
  ///
  /// @throws RuntimeException if a later attempt may succeed
  UploadRecord.State run(UploadHandler handler) {
    return record.grant().principal().actor().call(() -> complete(handler));
  }

  private UploadRecord.State complete(UploadHandler handler) {
    try {
      if (record.state() instanceof UploadRecord.Pinning earlier) {
        if (firstUnrequested(services, record, earlier.roots()) == null) {
          return new UploadRecord.Complete(earlier.roots());
        }
        checkNotRemoved(earlier);
      }
      return new UploadRecord.Complete(
          handler.upload(
              this,
              () -> record.grant().requireOwner(services.owners()),
              settings.content(),
              settings.name()));
    } catch (ProblemException | FailureException e) {
      Failure failure = Failures.of(e, ErrorShape.problemDetails());
      if (!isWanted() || failure.code().equals(ErrorCodes.UPLOAD_INCOMPLETE)) {
        // An interrupted read of the file says nothing about its content.
        throw UploadErrors.pending("storing the content was interrupted");
      }
      if (failure.status() == 400 || failure.code().equals(ErrorCodes.UPLOAD_UNPINNED)) {
        return new UploadRecord.Failed(failure);
      }
      if (requested
          && e instanceof ProblemException cause
          && Uploads.isRejection(cause.problem())) {
        change(record.state());
      }
      throw e;
    } finally {
      memory.end();
    }
  }

  /// Returns the first root for which the upload's owner has no request, or null.
  static @Nullable Cid firstUnrequested(Services services, UploadRecord record, List<Root> roots) {
    List<Cid> cids = roots.stream().map(Root::cid).toList();
    List<@Nullable Pin> pins = PinBatches.abridged(services.store(), cids);
    for (int i = 0; i < cids.size(); i++) {
      Pin pin = pins.get(i);
      if (pin == null
          || pin.requests().ofOwner(record.grant().owner()).stream()
              .noneMatch(ref -> ref.keyed() && ref.isActive())) {
        return cids.get(i);
      }
    }
    return null;
  }

  private void checkNotRemoved(UploadRecord.Pinning earlier) {
    for (Root root : earlier.roots()) {
      if (services.store().events(root.cid(), EVENTS_MAX).stream()
          .anyMatch(event ->
              (event.kind() == PinEvent.Kind.RELEASED || event.kind() == PinEvent.Kind.EXPIRED)
                  && event.owner() == record.grant().owner()
                  && !event.at().isBefore(earlier.since()))) {
        throw UploadErrors.unpinned(root.cid());
      }
    }
  }

  @Override
  public void beforePinning(List<Root> roots) {
    if (roots.stream().mapToLong(root -> ROOT_CHARS + root.file().length()).sum()
        > UploadRecord.ROOTS_CHARS_MAX) {
      throw Failure.of(
              400,
              ErrorCodes.TOO_MANY_ROOTS,
              "A resumable upload can have about 1,000 roots. Split it, or wrap the files in a"
                  + " directory (wrap=true).")
          .raise();
    }
    Instant since = services.clock().instant();
    if (record.state() instanceof UploadRecord.Pinning earlier) {
      checkNotRemoved(earlier);
      since = earlier.since();
    }
    if (!change(new UploadRecord.Pinning(since, roots))) {
      throw UploadErrors.pending("the upload has just ended or moved to another server");
    }
    requested = true;
  }

  /// Stores a state, and returns false if the upload has ended or has another file by now.
  private boolean change(UploadRecord.State state) {
    UploadRecord changed =
        UploadRecord.update(
            services.registry(), record.id(), old -> isCurrent(old) ? old.with(state) : old);
    return changed != null && isCurrent(changed);
  }

  private boolean isCurrent(UploadRecord stored) {
    return stored.isOpen() && stored.part().equals(record.part());
  }

  @Override
  public Query query() {
    return settings.query();
  }

  @Override
  public long length() {
    return record.length();
  }

  @Override
  public Reservations.Hold reservation() {
    return reservation;
  }

  @Override
  public @Nullable Arrival arrival() {
    return arrival;
  }

  @Override
  public long filesMax() {
    return metadata.formType() == null ? 1 : UploadSource.super.filesMax();
  }

  @Override
  public void convert(FormConverter converter, FormConverter.Copier copier, OutputStream out)
      throws IOException {
    String formType = metadata.formType();
    try (InputStream bytes = PartFile.read(file, record.length())) {
      InputStream in =
          new BufferedInputStream(
              arrival == null ? bytes : arrival.follow(bytes), PartFile.BUFFER_BYTES);
      if (formType == null) {
        converter.wrap(metadata.fileName(), in, copier, out);
      } else {
        converter.convert(in, formType, copier, out);
      }
    }
  }

  @Override
  public void hold(long bytes) {
    memory.hold(bytes);
  }

  @Override
  public boolean isWanted() {
    return wanted.getAsBoolean();
  }
}
