package dev.pinfold.contentbackup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.content.car.CarBlocks;
import dev.pinfold.contentbackup.archive.ArchiveOptions;
import dev.pinfold.contentbackup.archive.ArchivedPin;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.work.BackupTransfers.Segment;
import dev.pinfold.pins.work.BackupTransfers.Source;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Offers the archive to agents as a source of the pins that are assigned to them. Thread-safe.
final class RestoreSource {
  private static final Logger LOG = System.getLogger(RestoreSource.class.getName());

  /// A segment is in memory as it is stored, decrypted, and filtered.
  private static final int COPIES = 3;

  final LongAdder sentBytes = new LongAdder();

  private final Services services;
  private final ContentArchive archive;
  private final String operator;
  private final Seldom throttle = new Seldom();

  RestoreSource(Services services, ContentArchive archive, String operator) {
    this.operator = operator;
    this.services = services;
    this.archive = archive;
  }

  /// Returns the archive's copy of a pin if it may be restored, and otherwise null.
  @Nullable ArchivedPin copyOf(Pin pin) {
    ArchivedPin copy = archive.lookup(pin.cid());
    return copy != null
            && copy.covers(pin.mode())
            && !services.pins().isDenied(pin.cid())
            && (isOperators(pin) || archive.belongsToOwners(pin))
        ? copy
        : null;
  }

  private boolean isOperators(Pin pin) {
    return pin.requests().stream()
        .anyMatch(
            request ->
                request.isActive()
                    && request.mode() == pin.mode()
                    && services.owners().nameOf(request.id().payer()).equals(operator));
  }

  boolean hasLiveHolder(Pin pin) {
    Confirmations peers = services.peers().confirmations();
    return pin.placements().entrySet().stream()
        .anyMatch(
            each ->
                each.getValue().status() == PlacementStatus.PINNED && peers.isLive(each.getKey()));
  }

  /// Other daemons come first, because reading the target may cost money.
  Source role(String peer, Pin pin) {
    if (copyOf(pin) == null) {
      // The index of a restored store may still lack the pin.
      return !archive.isReady() && pin.size() > 0 && !hasLiveHolder(pin)
          ? Source.FALLBACK
          : Source.NONE;
    }
    boolean retry = Objects.requireNonNull(pin.placements().get(peer)).attempts() > 0;
    boolean newWithOrigins = pin.size() == 0 && !pin.spec().origins().isEmpty();
    return !retry && (newWithOrigins || hasLiveHolder(pin)) ? Source.FALLBACK : Source.FIRST;
  }

  /// See [dev.pinfold.pins.work.BackupTransfers#read].
  Segment read(String peer, Cid cid, int number, LongConsumer reserve) {
    Pin pin = services.store().pin(cid);
    Placement placement = pin == null ? null : pin.placements().get(peer);
    // Only a placement with pending work has a due time.
    boolean fetching =
        placement != null
            && placement.status().intent() == PinIntent.HELD
            && placement.due() != null;
    if (pin == null || !(fetching || services.work().estimates().isAsked(peer, cid))) {
      throw absent();
    }
    ArchivedPin copy = copyOf(pin);
    if (copy == null) {
      throw absent();
    }
    reserve.accept(COPIES * Math.min(copy.bytes(), ArchiveOptions.defaultSegmentBytes()));
    byte[] car = load(cid, number);
    // The size in the archive includes the CIDs of the blocks.
    long bytes = pin.size() == 0 ? copy.bytes() : Math.min(pin.size(), copy.bytes());
    Segment segment =
        pin.mode() == copy.mode() ? new Segment(car, copy.segments(), bytes) : root(cid, car);
    sentBytes.add(segment.car().length);
    return segment;
  }

  private byte[] load(Cid cid, int number) {
    byte[] car;
    try {
      car = archive.read(cid, number);
    } catch (ProblemException e) {
      String line = "cannot read the content backup: cid=" + cid + ": " + e.getMessage();
      throttle.say(e.problem().code(), more -> LOG.log(Level.WARNING, line + more));
      throw withoutDetails(e);
    }
    if (car == null) {
      throw absent();
    }
    return car;
  }

  /// A direct pin gets only the root of an archived DAG, which is in the first segment.
  private static Segment root(Cid cid, byte[] car) {
    return CarBlocks.select(car, block -> block.multihash().equals(cid.multihash()))
        .values()
        .stream()
        .map(data -> new Segment(CarBlocks.single(cid, data), 1, data.length))
        .findFirst()
        .orElseThrow(RestoreSource::absent);
  }

  private static ProblemException absent() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.NOT_FOUND,
            ErrorCodes.NOT_IN_BACKUP,
            "The content backup has no such segment of a pin that this peer has to fetch."));
  }

  /// Converts a failure of the archive for a storage host, which must not learn about the target.
  static ProblemException withoutDetails(ProblemException failure) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.BACKUP_UNREACHABLE,
            "The content backup is unavailable; the server's log has the reason."),
        failure);
  }
}
