package dev.pinfold.http.uploads;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.form.Arrival;
import dev.pinfold.http.form.Spool;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.quotas.Reservations;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages resumable uploads from their creation to their removal.
///
/// An upload has a reservation and a record in the store, and a file on one server. The reservation
/// is written first and removed last, so [#sweep] finds every unfinished upload through it.
///
/// Thread-safe.
public final class ResumableUploads implements AutoCloseable {

  static final int PER_OWNER_MAX = 100;

  /// How long a server waits for the one that has the file, before the upload starts again.
  static final Duration TAKEOVER_DELAY = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(ResumableUploads.class);
  private static final long LENGTH_MAX = 16L << 40;

  /// Activity extends the stored expiry at most this often.
  private static final Duration REFRESH = Duration.ofMinutes(10);

  /// The events that are counted for metrics.
  public enum Event {
    CREATED,
    COMPLETED,
    FAILED,
    TERMINATED,
    EXPIRED,
    TRANSFERRED,
    RESTARTED
  }

  private final Services services;
  private final Registry registry;
  private final UploadHandler handler;
  private final Spool spool;
  private final PartDirectory parts;
  private final @Nullable RemoteParts members;
  private final MemoryPool memory;
  private final Map<String, LocalUpload> local = new ConcurrentHashMap<>();

  /// Ended uploads whose background tasks may still use the store.
  private final Set<LocalUpload> ending = ConcurrentHashMap.newKeySet();

  private final AtomicLongArray events = new AtomicLongArray(Event.values().length);

  private volatile boolean closed;

  /// @param members null unless this server is the leader of a replicated cluster
  public ResumableUploads(
      Services services,
      UploadHandler handler,
      Spool spool,
      PartDirectory parts,
      @Nullable RemoteParts members,
      MemoryPool memory) {
    this.services = services;
    this.registry = services.registry();
    this.handler = handler;
    this.spool = spool;
    this.parts = parts;
    this.members = members;
    this.memory = memory;
  }

  long lengthMax() {
    return Math.min(LENGTH_MAX, spool.uploadBytesMax());
  }

  /// Returns how often an event has occurred on this server.
  public long count(Event event) {
    return events.get(event.ordinal());
  }

  /// Returns the number of unfinished uploads for which this server has reserved spool space.
  public int openCount() {
    return local.size();
  }

  private void note(Event event) {
    events.incrementAndGet(event.ordinal());
  }

  private Instant now() {
    return services.clock().instant();
  }

  // ---- creation

  /// Reserves quota and spool space, and stores a new upload.
  ///
  /// @param secret the hash of the secret in its URL
  /// @throws FailureException 410 if the ID is that of a signed URL that has been used
  UploadRecord create(String id, UploadGrant grant, String secret, long length, String metadata) {
    if (length > lengthMax()) {
      throw UploadErrors.tooLarge("bytes in an upload (Tus-Max-Size)", lengthMax());
    }
    if (UploadRecord.find(registry, id) != null) {
      throw UploadErrors.used();
    }
    Owner owner = grant.requireOwner(services.owners());
    grant.settings().check(services.pins(), handler, owner);
    UploadRecord record =
        new UploadRecord(
            id,
            grant,
            secret,
            length,
            metadata,
            PartDirectory.newName(id),
            now().plus(UploadRecord.LIFETIME),
            null,
            new UploadRecord.Receiving());
    if (!services.pins().reserveUpload(owner, id, length, PER_OWNER_MAX)) {
      throw UploadErrors.tooMany("unfinished uploads", PER_OWNER_MAX);
    }
    Spool.Claim claim = null;
    try {
      claim = spool.claim(owner.number(), length);
      parts.create(record.part());
      if (!record.insert(registry)) {
        throw UploadErrors.used();
      }
    } catch (RuntimeException e) {
      if (claim != null) {
        claim.close();
      }
      releaseUnlessOpen(id);
      throw e;
    }
    if (local.putIfAbsent(id, new LocalUpload(parts, record.part(), claim)) != null) {
      claim.close();
    }
    note(Event.CREATED);
    return record;
  }

  /// Returns the unfinished upload that an equal creation has started, or null.
  ///
  /// @param secret maps the ID of an upload to the hash of the secret that the caller would have
  @Nullable UploadRecord findResumable(
      UploadGrant grant, long length, String metadata, UnaryOperator<String> secret) {
    services.reservations().refresh(grant.owner());
    return services.reservations().of(grant.owner()).stream()
        .flatMap(entry -> Stream.ofNullable(UploadRecord.find(registry, entry.id())))
        .filter(record ->
            record.isOpen()
                && record.secret().equals(secret.apply(record.id()))
                && record.grant().equals(grant)
                && record.length() == length
                && record.metadata().equals(metadata)
                && record.expires().isAfter(now()))
        .findFirst()
        .orElse(null);
  }

  // ---- requests

  /// Returns an upload that has not ended.
  ///
  /// @throws FailureException 404 or 410
  UploadRecord require(String id, String secret) {
    UploadRecord record = UploadRecord.find(registry, id);
    if (record == null
        || !record.secret().equals(secret)
        || record.state() instanceof UploadRecord.Ended) {
      throw UploadErrors.notFound();
    }
    if (!record.expires().isAfter(now())) {
      throw UploadErrors.expired();
    }
    record.grant().requireOwner(services.owners());
    return record;
  }

  /// Returns whether this server has the file of an unfinished upload.
  boolean isHere(UploadRecord record) {
    return parts.has(record.part());
  }

  /// Returns this server's state of an unfinished upload.
  LocalUpload localState(UploadRecord record) {
    LocalUpload upload = local.computeIfAbsent(record.id(), _ -> inherit(record));
    if (closed) {
      upload.close();
    } else if (isHere(record)) {
      upload.switchTo(record.part());
    }
    return upload;
  }

  /// Notes activity on an upload whose file is here, and returns its record.
  UploadRecord touch(UploadRecord record) {
    Instant now = now();
    if (record.missingSince() == null
        && record.expires().isAfter(now.plus(UploadRecord.LIFETIME).minus(REFRESH))) {
      return record;
    }
    UploadRecord changed =
        UploadRecord.update(
            registry,
            record.id(),
            old -> old.part().equals(record.part()) ? old.activeAt(now, old.part()) : old);
    if (changed == null) {
      throw UploadErrors.notFound();
    }
    return changed;
  }

  /// Starts to bring the file of an upload to this server.
  Future<?> takeOver(UploadRecord record) {
    LocalUpload upload = localState(record);
    return upload.inBackground(() -> {
      UploadRecord current = UploadRecord.find(registry, record.id());
      if (current != null && current.isOpen() && !isHere(current)) {
        replaceFile(current, upload);
      }
    });
  }

  private void replaceFile(UploadRecord record, LocalUpload upload) {
    String name = PartDirectory.newName(record.id());
    parts.create(name);
    RemoteParts.Result result;
    try {
      result = copy(record.part(), name, upload);
      if (result == RemoteParts.Result.UNREACHABLE) {
        checkTakeoverIsDue(record);
      }
    } catch (RuntimeException e) {
      parts.delete(name);
      throw e;
    }
    // If the outcome of this write is unknown, the sweep decides whether the file stays.
    UploadRecord changed =
        UploadRecord.update(
            registry,
            record.id(),
            old ->
                old.isOpen() && old.part().equals(record.part()) ? old.activeAt(now(), name) : old);
    if (changed == null || !changed.part().equals(name)) {
      parts.delete(name);
    } else if (result == RemoteParts.Result.COPIED) {
      note(Event.TRANSFERRED);
    } else {
      note(Event.RESTARTED);
      LOG.atWarn()
          .addKeyValue("upload", record.id())
          .log("the received bytes of an upload are unavailable; its client must send them again");
    }
  }

  private RemoteParts.Result copy(String from, String to, LocalUpload upload) {
    if (members == null) {
      return RemoteParts.Result.UNREACHABLE;
    }
    upload.switchTo(to);
    Object writer = upload.acquire(0);
    try {
      return members.fetch(from, (bytes, count) -> upload.append(writer, bytes, count));
    } finally {
      upload.release(writer);
    }
  }

  private void checkTakeoverIsDue(UploadRecord record) {
    Instant since = record.missingSince();
    if (since == null) {
      UploadRecord.update(
          registry, record.id(), old -> old.equals(record) ? old.missingAt(now()) : old);
    }
    if (since == null || now().isBefore(since.plus(TAKEOVER_DELAY))) {
      throw UploadErrors.pending("the server that has the received bytes cannot be reached");
    }
  }

  /// Lets the daemon store a large upload while its bytes arrive. A failure before the last byte
  /// has no effect, because [#complete] then starts again.
  void storeEarly(UploadRecord record, long offset) {
    if (record.length() - offset < Arrival.BYTES_MIN || record.grant().settings().content().car()) {
      return;
    }
    LocalUpload upload = localState(record);
    upload.startEarly(arrival -> {
      try {
        pin(record, upload, arrival);
      } catch (RuntimeException e) {
        if (!arrival.abandon()) {
          throw e;
        }
        LOG.debug("an upload could not be stored while it arrived", e);
      }
    });
  }

  /// Starts to pin an upload whose bytes are all here.
  Future<?> complete(UploadRecord record) {
    LocalUpload upload = localState(record);
    return upload.complete(() -> pin(record, upload, null));
  }

  private void pin(UploadRecord record, LocalUpload upload, @Nullable Arrival arrival) {
    // The hold outlasts the stored reservation, which would otherwise count beside the pins.
    try (Reservations.Hold hold =
        services.reservations().open(record.grant().owner(), record.id(), record.length())) {
      UploadRecord current = UploadRecord.find(registry, record.id());
      if (current != null && current.isOpen() && current.part().equals(record.part())) {
        UploadRecord.State state =
            new UploadCompletion(
                    services,
                    current,
                    hold,
                    parts.path(current.part()),
                    arrival,
                    () -> !upload.isClosed(),
                    memory)
                .run(handler);
        if (arrival == null || !arrival.abandon()) {
          finish(current, state);
        }
      }
      releaseUnlessOpen(record.id());
    }
  }

  private void finish(UploadRecord record, UploadRecord.State state) {
    UploadRecord.update(
        registry,
        record.id(),
        old -> old.isOpen() ? old.activeAt(now(), old.part()).with(state) : old);
    note(state instanceof UploadRecord.Complete ? Event.COMPLETED : Event.FAILED);
  }

  /// Ends an owner's form or resumable upload, and returns false if it is not unfinished.
  boolean cancel(int owner, String id) {
    UploadRecord record = UploadRecord.find(registry, id);
    boolean running = services.reservations().cancel(owner, id);
    if (record == null || !record.isOpen() || record.grant().owner() != owner) {
      return running;
    }
    terminate(record);
    return true;
  }

  /// Ends an upload. The pins of a complete upload stay.
  void terminate(UploadRecord record) {
    UploadRecord.update(registry, record.id(), old -> old.with(new UploadRecord.Ended()));
    if (record.isOpen()) {
      note(Event.TERMINATED);
    }
    releaseUnlessOpen(record.id());
  }

  // ---- cleanup

  private void releaseUnlessOpen(String id) {
    UploadRecord record = UploadRecord.find(registry, id);
    if (record == null || !record.isOpen()) {
      services.reservations().remove(UploadSecrets.owner(id), id);
      forget(id);
      if (record != null) {
        parts.delete(record.part());
      }
    }
  }

  private void forget(String id) {
    LocalUpload upload = local.remove(id);
    if (upload != null) {
      ending.add(upload);
      upload.close();
    }
  }

  /// Frees the quota, the spool space and the files of uploads that have ended, and reserves spool
  /// space for those that this server has inherited.
  public void sweep() {
    Set<String> stale = new HashSet<>(local.keySet());
    long settled = now().minus(PartDirectory.ORPHAN_AGE).toEpochMilli();
    services
        .reservations()
        .forEachStored(reservation -> {
          String id = reservation.id();
          UploadRecord record = UploadRecord.find(registry, id);
          if (record == null) {
            // A recent reservation may belong to a creation in progress.
            if (reservation.createdMillis() < settled) {
              releaseUnlessOpen(id);
            }
          } else if (!record.isOpen()) {
            releaseUnlessOpen(id);
          } else if (record.state() instanceof UploadRecord.Pinning pinning
              && wasPinnedBefore(record, pinning, settled)) {
            finish(record, new UploadRecord.Complete(pinning.roots()));
            releaseUnlessOpen(id);
          } else if (!removeIfEnded(record) && (members != null || isHere(record))) {
            local.computeIfAbsent(id, _ -> inherit(record));
            stale.remove(id);
          }
        });
    for (String id : stale) {
      LocalUpload upload = local.get(id);
      if (upload != null && !upload.isBusy()) {
        forget(id);
      }
    }
    ending.removeIf(upload -> !upload.isBusy());
    parts.deleteOrphans(parts.idleFiles(now()), registry);
  }

  /// Returns whether a server has stopped between an upload's requests and its result. The
  /// reservation then counts beside the pins.
  private boolean wasPinnedBefore(UploadRecord record, UploadRecord.Pinning pinning, long millis) {
    LocalUpload upload = local.get(record.id());
    return pinning.since().toEpochMilli() < millis
        && (upload == null || !upload.isBusy())
        && UploadCompletion.firstUnrequested(services, record, pinning.roots()) == null;
  }

  private LocalUpload inherit(UploadRecord record) {
    return new LocalUpload(
        parts, record.part(), spool.reclaim(record.grant().owner(), record.length()));
  }

  private boolean removeIfEnded(UploadRecord record) {
    if (!services.confirmedClock().hasPassed(record.expires())
        && record.grant().findOwner(services.owners()) != null) {
      return false;
    }
    if (UploadRecord.update(
            registry, record.id(), old -> old.expires().equals(record.expires()) ? null : old)
        != null) {
      return false;
    }
    if (record.isOpen()) {
      note(Event.EXPIRED);
      releaseUnlessOpen(record.id());
      parts.delete(record.part());
    }
    return true;
  }

  /// Deletes the results of uploads and the signed URLs that have expired.
  public void sweepRecords() {
    new UploadUrls(services).sweep();
    UploadRecord.forEach(registry, this::removeIfEnded);
  }

  /// Stops all work on uploads. Their files and records stay for the next start.
  @Override
  public void close() {
    closed = true;
    List.copyOf(local.keySet()).forEach(this::forget);
    ending.forEach(LocalUpload::stopTask);
  }
}
