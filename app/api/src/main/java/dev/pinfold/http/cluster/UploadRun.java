package dev.pinfold.http.cluster;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.car.CarReader;
import dev.pinfold.http.cluster.UploadCommand.Format;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.form.Arrival;
import dev.pinfold.http.form.CountingStream;
import dev.pinfold.http.form.FormConverter;
import dev.pinfold.http.form.FormConverter.Dialect;
import dev.pinfold.http.form.FormPipe;
import dev.pinfold.http.form.FormTree;
import dev.pinfold.http.form.SpoolFile;
import dev.pinfold.http.form.UploadLimit;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.service.Owner;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One upload, from its source to the pin requests.
///
/// The form and the daemon's response are both spooled, so the daemon never waits for the client
/// while it holds its pin lock. A source that is already on disk is not copied again. An `add`
/// without a pin takes no lock, so it can follow the spool while the bytes arrive.
///
/// Content is stored unpinned, because a pin by `add` would replace a manual pin of the same CID.
/// If a garbage collection removes it before it is pinned, it is stored again. Its roots are known
/// by then, so `add` can pin them, which excludes further collections. Not thread-safe.
final class UploadRun implements AutoCloseable {

  private static final int ATTEMPTS = 3;

  private static final int ROOT_NAME_CHARS_MAX = 1 << 20;

  // The memory for the buffers of an upload, and for a root without its name.
  private static final int BUFFER_BYTES = 384 << 10;
  private static final int ROOT_BYTES = 1 << 10;

  private final Uploads uploads;
  private final UploadSource source;
  private final Supplier<Owner> owner;
  private final int ownerNumber;
  private final UploadCommand command;
  private final Dialect dialect;
  private final FormConverter converter;
  private final SpoolFile form;
  private final UploadTransfer transfer;
  private final Arrival formArrival = new Arrival();

  /// The [keys][#key] of the blocks that the upload is known to contain.
  private final SpoolFile blocks;

  private final List<Added> roots = new ArrayList<>();
  private final Map<Cid, String> rootNames = new LinkedHashMap<>();
  private final Set<Cid> rootCids = rootNames.keySet();
  private Map<Cid, List<String>> allocations = Map.of();

  /// The names in the latest conversion of the form; null unless it contains files.
  private @Nullable FormTree tree;

  private @Nullable String site;

  private long contentBytes;
  private long rootNameChars;

  UploadRun(
      Uploads uploads,
      UploadSource source,
      Supplier<Owner> owner,
      UploadCommand command,
      Dialect dialect) {
    source.hold(
        BUFFER_BYTES
            + (source.isStored() ? FormPipe.MEMORY_BYTES : 0)
            + (command.format() == Format.CARS ? CarReader.HEADER_BYTES_MAX : 0L));
    this.uploads = uploads;
    this.source = source;
    this.owner = owner;
    this.ownerNumber = owner.get().number();
    this.command = command;
    this.dialect = dialect;
    this.converter = newConverter();
    this.form = uploads.spool().newFile(ownerNumber);
    this.blocks = uploads.spool().newFile(ownerNumber);
    this.transfer =
        new UploadTransfer(
            uploads, source, command, ownerNumber, form, converter, this::newConverter);
  }

  private FormConverter newConverter() {
    tree = command.format() == Format.FILES ? new FormTree(command.wrapped(), source::hold) : null;
    return new FormConverter(dialect, tree);
  }

  /// Receives, stores and pins the content. On every route, the parameter `class` names its class.
  ///
  /// @param settings see [UploadAdmission#request]
  void run(BiFunction<Cid, PinSpec, PinSpec> settings) {
    String storageClass = source.query().first("class", "");
    Tier tier = ExtensionFields.tier(source.query());
    uploads.service().checkClass(owner.get(), storageClass);
    try (form;
        blocks;
        UploadAdmission admission =
            new UploadAdmission(uploads, owner, source::isWanted, source.reservation())) {
      admission.checkClass(storageClass);
      boolean early = command.format() == Format.FILES && !dependsOnRoots(storageClass);
      boolean stored =
          source.isStored()
              ? awaitFile(admission, early, storageClass)
              : receiveForm(admission, early, storageClass);
      transfer.endArrival();
      owner.get().checkMayWrite();
      // The owner's class and the daemon's tags can change while the bytes arrive.
      admission.checkClass(storageClass);
      if (dependsOnRoots(storageClass)) {
        admission.checkKeptClasses(predictRoots());
        transfer.storeUnpinned();
      } else if (!stored) {
        transfer.storeUnpinned();
      }
      readResponse(admission);
      if (command.pinned()) {
        protect(admission);
        source.beforePinning(pinnedRoots());
        allocations =
            admission.request(
                List.copyOf(rootCids),
                (root, existing) ->
                    PlacementNotes.naming(
                        PlacementNotes.namingTier(
                            settings.apply(root, existing),
                            tier == null ? PlacementNotes.namedTier(existing) : tier),
                        storageClass.isEmpty()
                            ? PlacementNotes.namedClass(existing)
                            : storageClass));
      } else {
        uploads.daemon().sync();
      }
    }
  }

  /// Returns whether the roots decide if the daemon may store the content.
  private boolean dependsOnRoots(String storageClass) {
    return storageClass.isEmpty() && command.pinned() && uploads.classes().mayReject(owner.get());
  }

  List<Added> roots() {
    return roots;
  }

  List<UploadHandler.Root> pinnedRoots() {
    return roots.stream()
        .map(root -> new UploadHandler.Root(Objects.requireNonNull(root.cid()), root.name()))
        .toList();
  }

  /// Returns the items of the daemon's response that are not roots.
  Stream<Added> otherItems() {
    return transfer.items().filter(item -> !command.isRoot(item));
  }

  /// Returns the allocated peers of a root.
  List<String> allocations(Added root) {
    return allocations.getOrDefault(root.cid(), List.of());
  }

  /// Returns the name of the file or directory that a root came from. A wrapping directory has that
  /// of its only entry, or else an empty one.
  String fileName(Cid root) {
    return command.wrapped() && tree != null ? tree.onlyEntry() : rootNames.getOrDefault(root, "");
  }

  /// Returns the pin name of the owner's site, which is read once for all roots.
  String site() {
    if (site == null) {
      site = uploads.siteOf(owner.get());
    }
    return site;
  }

  // ---- from the client to the spool

  /// Waits for the file of a resumable upload, and returns whether the daemon has stored it.
  private boolean awaitFile(UploadAdmission admission, boolean early, String storageClass) {
    if (command.format() == Format.CARS) {
      convert(admission, OutputStream.nullOutputStream());
    } else {
      admission.receive(source.length());
    }
    Arrival arrival = source.arrival();
    if (arrival == null) {
      return false;
    }
    boolean stored = early && transfer.storeEarly(arrival, admission, storageClass);
    try {
      arrival.awaitEnd();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return stored;
  }

  /// Spools a form, and returns whether the daemon has stored it. A form that may exceed a limit is
  /// not stored early, so that its rejection leaves no blocks.
  private boolean receiveForm(UploadAdmission admission, boolean early, String storageClass) {
    if (command.format() != Format.CARS) {
      admission.reserve(source.length() - FormConverter.OVERHEAD_BYTES_MAX);
    }
    uploads.spool().check(ownerNumber, source.length());
    if (!early || source.length() < Arrival.BYTES_MIN || !admission.fits(source.length())) {
      convert(admission, form);
      return false;
    }
    CompletableFuture<Boolean> stored =
        CompletableFuture.supplyAsync(
            () -> transfer.storeEarly(formArrival, admission, storageClass),
            Thread.ofPlatform().name("upload-store").daemon()::start);
    try {
      convert(admission, form);
      formArrival.complete();
    } finally {
      formArrival.abandon();
      // The call uses the spool files, which are closed after a failure.
      stored.join();
    }
    return stored.join();
  }

  private void convert(UploadAdmission admission, OutputStream spool) {
    try {
      source.convert(converter, (name, content, out) -> copy(admission, name, content, out), spool);
    } catch (IOException e) {
      throw Disk.failure(e, "access the upload spool");
    }
    if (command.format() == Format.CARS && command.pinned() && roots.isEmpty()) {
      throw Failure.of(
              400, ErrorCodes.NO_ROOTS, "the CAR file has no root, so there is nothing to pin")
          .raise();
    }
  }

  private void copy(UploadAdmission admission, String name, InputStream content, OutputStream out)
      throws IOException {
    LongConsumer count =
        bytes -> {
          contentBytes += bytes;
          admission.receive(contentBytes);
          formArrival.advance(form.size());
        };
    if (command.format() != Format.CARS) {
      new CountingStream(content, count).transferTo(out);
      return;
    }
    CarReader.copy(
        content,
        out,
        new CarReader.Listener() {
          @Override
          public void root(Cid cid) {
            if (!rootCids.contains(cid)) {
              addRoot(Added.ofCarRoot(name, cid));
            }
          }

          @Override
          public void block(Cid cid, long bytes) {
            admission.checkAllowed(cid.toString());
            count.accept(bytes);
            blocks.writeLine(key(cid));
          }
        });
  }

  private void addRoot(Added root) {
    UploadTransfer.checkRootCount(roots.size() + 1);
    rootNameChars += root.name().length();
    if (rootNameChars > ROOT_NAME_CHARS_MAX) {
      throw UploadLimit.exceeded("characters in the names of all roots", ROOT_NAME_CHARS_MAX);
    }
    source.hold(ROOT_BYTES + 4L * (root.name().length() + root.line().length()));
    roots.add(root);
    rootNames.putIfAbsent(Objects.requireNonNull(root.cid()), root.name());
  }

  /// Identifies a block by its multihash, as the daemon does.
  private static String key(Cid cid) {
    return Cid.v1(Cid.RAW, cid.multihash()).toString();
  }

  // ---- from the daemon to the pins

  /// Returns the roots without storing a block. A repeated upload keeps the class of its existing
  /// request, so the roots decide whether the daemon may store it.
  private List<Cid> predictRoots() {
    if (command.format() == Format.CARS) {
      return List.copyOf(rootCids);
    }
    if (command.format() != Format.FILES) {
      throw Failure.of(
              400,
              ErrorCodes.UPLOAD_OUTSIDE_CLASS,
              "The owner has a storage class that excludes this IPFS daemon, and the class of single"
                  + " blocks is unknown until they are stored. Name a class, or use dag import.")
          .raise();
    }

    return transfer.computeRoots();
  }

  private void readResponse(UploadAdmission admission) {
    transfer
        .items()
        .forEach(item -> {
          Cid cid = item.cid();
          if (cid != null) {
            admission.checkAllowed(cid.toString());
            if (command.isRoot(item)) {
              addRoot(item);
              blocks.writeLine(key(cid));
            }
          }
        });
  }

  private void protect(UploadAdmission admission) {
    for (int attempt = 1; ; attempt++) {
      try {
        // The response of `add` has already listed every file and directory.
        admission.protect(List.copyOf(rootCids), command.format() != Format.FILES);
        return;
      } catch (ProblemException e) {
        if (!wasCollected(e.problem())) {
          throw e;
        }
        if (attempt == ATTEMPTS) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.UNAVAILABLE,
                  ErrorCodes.UPLOAD_COLLECTED,
                  "Garbage collection removed the upload before it was pinned. Retry later."),
              e);
        }
      }
      uploads.daemon().content(source::isWanted).awaitCollection();
      transfer.storeAgain(
          command.canPinItsRoots() && admission.claim(List.copyOf(rootCids))
              ? TemporaryPin.ADD_OPTIONS
              : transfer.unpinned());
    }
  }

  /// Returns whether the daemon lacks a block that the client has sent.
  private boolean wasCollected(Problem problem) {
    return problem.details().get("missing_block") instanceof String missing
        && (command.format() == Format.FILES
            || blocks.lines().anyMatch(key(Cid.parse(missing))::equals));
  }

  @Override
  public void close() {
    transfer.close();
  }
}
