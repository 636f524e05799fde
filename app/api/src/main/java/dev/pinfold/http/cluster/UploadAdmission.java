package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboContent;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.quotas.Reservations;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Wish;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides whether content on the receiving daemon becomes an owner's pins. The uploads of all
/// routes pass through this class. Not thread-safe.
public final class UploadAdmission implements AutoCloseable {

  /// A long upload reads its owner's usage again after this many bytes.
  private static final long REFRESH_BYTES = 16 << 20;

  private final Uploads uploads;
  private final Supplier<Owner> owner;
  private final BooleanSupplier wanted;
  private final Owner admitted;
  private final Reservations.Hold reservation;
  private final boolean ownsReservation;
  private final Uploads.Upload upload;
  private final UploadSpace space;
  private final Map<Cid, Long> sizes = new HashMap<>();
  private long balance;
  private long refreshAt;

  /// Admits an upload. The caller must close the result.
  ///
  /// @param owner a supplier, because the owner's quota and status can change during the upload
  /// @param wanted false cancels the calls to the daemon
  /// @throws ProblemException `quota_exceeded`, or another reason why the owner may not pin
  public UploadAdmission(Uploads uploads, Supplier<Owner> owner, BooleanSupplier wanted) {
    this(uploads, owner, wanted, null);
  }

  /// @param reserved the reservation of a resumable upload, which stays open; null for a form
  UploadAdmission(
      Uploads uploads,
      Supplier<Owner> owner,
      BooleanSupplier wanted,
      Reservations.@Nullable Hold reserved) {
    this.admitted = owner.get();
    admitted.checkMayWrite();
    this.uploads = uploads;
    this.owner = owner;
    this.wanted = wanted;
    this.reservation = reserved == null ? uploads.service().reserveForm(admitted) : reserved;
    this.ownsReservation = reserved == null;
    this.upload = uploads.begin();
    this.space = upload.space();
  }

  /// Checks that the receiving daemon is in the class that the upload names, or else in its owner's
  /// class. This must precede the first block that is sent to the daemon.
  ///
  /// @throws ProblemException `upload_outside_class`
  public void checkClass(String named) {
    uploads.classes().check(owner.get(), named);
  }

  /// Checks the classes that the owner's existing requests for these roots have named.
  void checkKeptClasses(List<Cid> roots) {
    Owner current = owner.get();
    for (Pin pin : PinBatches.abridged(uploads.store(), roots)) {
      uploads.classes().check(current, PlacementNotes.namedClass(existing(current, pin)));
    }
  }

  /// Reserves quota for the content that is known so far.
  void reserve(long totalBytes) {
    checkNotCancelled();
    if (totalBytes <= reservation.bytes()) {
      return;
    }
    if (totalBytes >= refreshAt) {
      balance = uploads.quotas().balance(admitted);
      refreshAt = totalBytes + REFRESH_BYTES;
    }
    uploads.quotas().grow(admitted, reservation, totalBytes, balance);
  }

  private void checkNotCancelled() {
    if (reservation.isCancelled()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.UPLOAD_NOT_FOUND,
              "The upload was cancelled. Start a new upload."));
    }
  }

  /// Returns whether a whole upload now fits the quota and the daemon's free disk space.
  boolean fits(long bytes) {
    return space.fits(bytes) && bytes - reservation.bytes() <= uploads.quotas().remaining(admitted);
  }

  /// Reserves quota and disk space for the content that has arrived so far.
  void receive(long totalBytes) {
    reserve(totalBytes);
    space.growTo(totalBytes);
  }

  /// Rejects a file or block that is on the denylist.
  void checkAllowed(String cid) {
    uploads.service().checkPath("/ipfs/" + cid);
  }

  /// Checks offline that the roots are complete, allowed and within the quota. Then pins them on
  /// the daemon, and syncs its disk.
  ///
  /// @param everyBlock whether to check all blocks against the denylist, and not only the roots
  /// @throws ProblemException `dag_incomplete`, `cid_denied`, `quota_exceeded`
  public void protect(List<Cid> roots, boolean everyBlock) {
    KuboContent daemon = uploads.daemon().content(wanted);
    try {
      long total = 0;
      for (Cid root : roots) {
        checkAllowed(root.toString());
        long before = total;
        long size = daemon.measure(root.toString(), bytes -> reserve(before + bytes));
        sizes.put(root, size);
        total += size;
        if (everyBlock && root.codec() != Cid.RAW) {
          daemon.descendants(root.toString(), this::checkAllowed);
        }
      }
      upload.pin(roots, wanted);
      uploads.daemon().sync();
    } catch (ProblemException e) {
      Cid missing = DaemonProblem.missingBlock(e);
      if (missing == null) {
        throw e;
      }
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.DAG_INCOMPLETE,
                  "The upload lacks a block. Upload all blocks of each root in one request.")
              .with("missing_block", missing.toString()),
          e);
    }
  }

  /// Records roots that the daemon is about to store. Returns whether it may pin them as it does.
  boolean claim(List<Cid> roots) {
    return upload.claim(roots);
  }

  /// Requests pins for all [protected][#protect] roots, or for none.
  ///
  /// @param settings maps a root and the settings of the owner's existing request, or the defaults,
  ///   to the new settings
  /// @return the allocated peers of each root
  public Map<Cid, List<String>> request(
      List<Cid> roots, BiFunction<Cid, PinSpec, PinSpec> settings) {
    Owner current = owner.get();
    List<@Nullable Pin> pins = PinBatches.abridged(uploads.store(), roots);
    List<PinService.Measured> measured = new ArrayList<>();
    for (int i = 0; i < roots.size(); i++) {
      Cid root = roots.get(i);
      Wish wish = PinOptions.wish(root, settings.apply(root, existing(current, pins.get(i))));
      measured.add(new PinService.Measured(wish, Objects.requireNonNull(sizes.get(wish.cid()))));
    }
    Map<Cid, List<String>> allocations = new HashMap<>();
    checkNotCancelled();
    for (Outcome.Done done : reservation.spend(() -> upload.want(current, measured))) {
      Pin pin = Objects.requireNonNull(done.pin(), "pin");
      allocations.put(
          pin.cid(),
          pin.placements().entrySet().stream()
              .filter(placement -> placement.getValue().status().intent() == PinIntent.HELD)
              .map(Map.Entry::getKey)
              .toList());
    }
    return allocations;
  }

  private PinSpec existing(Owner current, @Nullable Pin pin) {
    RequestRef ref = pin == null ? null : pin.requests().keyed(current.number());
    PinRequest request = ref == null ? null : uploads.store().request(ref.id());
    return request == null ? PinSpec.DEFAULT : request.spec();
  }

  @Override
  public void close() {
    if (ownsReservation) {
      reservation.close();
    }
    space.close();
    upload.close();
  }
}
