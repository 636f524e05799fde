package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.car.CarScanner;
import dev.pinfold.content.kubo.KuboContent;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.cluster.Uploads.Upload;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.Owner;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Handles `POST /add` and the proxy's uploads. It streams the content to the IPFS daemon, and
/// requests a pin for each root after the daemon has received everything.
///
/// The owner is always passed as a supplier, because its quota and status can change during an
/// upload that takes hours. Thread-safe.
public final class UploadHandler {

  private static final String JSON = "application/json";

  /// The limit for commands that pin each block or node separately.
  private static final int STORED_ROOTS_MAX = 100_000;

  private final @Nullable Uploads uploads;
  private final Clock clock;

  /// @param uploads null if no IPFS daemon is configured; all requests then fail with 501
  public UploadHandler(@Nullable Uploads uploads, Clock clock) {
    this.uploads = uploads;
    this.clock = clock;
  }

  /// Handles `POST /add` of the cluster API.
  void add(Exchange exchange, Supplier<Owner> owner) {
    checkRequest(exchange);
    AddOptions options = AddOptions.read(exchange.query());
    // Like IPFS Cluster, ignore `mode`: a direct pin would lose all blocks but the root.
    PinSpec spec =
        PinOptions.read(exchange.query(), clock).toBuilder().mode(PinMode.RECURSIVE).build();
    owner.get().checkMayWrite();
    exchange.setHeader("Cache-Control", "no-cache");
    if (options.streamed()) {
      exchange.stream(
          JSON,
          WhenEmpty.NO_CONTENT,
          sink ->
              run(
                  exchange,
                  options,
                  owner,
                  spec,
                  0,
                  (added, peers) -> sink.item(Json.document(json -> added.write(peers, json)))));
      return;
    }
    List<Consumer<JsonWriter>> items = new ArrayList<>();
    run(exchange, options, owner, spec, 0, (added, peers) -> items.add(j -> added.write(peers, j)));
    exchange.json(
        Json.document(
            json -> {
              json.beginArray();
              items.forEach(item -> item.accept(json));
              json.endArray();
            }));
  }

  /// Returns whether a daemon for uploads is configured.
  public boolean isEnabled() {
    return uploads != null;
  }

  /// The content of an upload through the admin API.
  ///
  /// @param car whether the body contains CAR files
  /// @param wrapped whether files are wrapped in a directory
  /// @param length the length that the client announced for a chunked body; 0 if unknown
  public record Content(boolean car, boolean wrapped, int cidVersion, long length) {}

  /// A pinned root, and the name of the file or directory that it came from.
  public record Root(Cid cid, String file) {}

  /// Runs an upload of the admin API, and returns its roots.
  public List<Root> upload(
      Exchange exchange, Supplier<Owner> owner, Content content, PinSpec spec) {
    checkRequest(exchange);
    AddOptions options = AddOptions.of(content.car(), content.wrapped(), content.cidVersion());
    return run(exchange, options, owner, spec, content.length(), (_, _) -> {}).stream()
        .map(root -> new Root(Objects.requireNonNull(root.cid()), root.name()))
        .toList();
  }

  /// The options of an `ipfs add` that arrives through the proxy.
  ///
  /// @param query the encoded options for the daemon, without `pin` and `pin-name`
  /// @param wrapped whether the files are wrapped in a directory
  /// @param silent whether the client wants no output
  /// @param reencoded whether the daemon may print a version 0 CID as version 1
  public record ProxiedAdd(String query, boolean wrapped, boolean silent, boolean reencoded) {}

  /// Handles `ipfs add` through the proxy. The daemon's response lines are forwarded unchanged.
  public void addProxied(Exchange exchange, Supplier<Owner> owner, ProxiedAdd add, PinSpec spec) {
    checkRequest(exchange);
    owner.get().checkMayWrite();
    exchange.stream(
        JSON,
        WhenEmpty.EMPTY_BODY,
        sink ->
            run(
                exchange,
                new AddOptions(
                    false, add.wrapped(), true, false, true, add.reencoded(), add.query()),
                owner,
                spec,
                0,
                (added, _) -> {
                  if (!add.silent()) {
                    sink.item((added.line() + "\n").getBytes(StandardCharsets.UTF_8));
                  }
                }));
  }

  /// Runs a command that stores and pins content on the daemon, such as `dag put --pin`, and then
  /// requests a pin for each root. If the command fails, its pins on the daemon are removed.
  ///
  /// @param command reports each root to the consumer that it is given
  public void pinStored(Supplier<Owner> owner, Consumer<Consumer<Cid>> command) {
    try (Upload upload = uploads().begin()) {
      Set<Cid> roots = new LinkedHashSet<>();
      command.accept(
          root -> {
            upload.received(root);
            roots.add(root);
            checkRootCount(roots.size(), STORED_ROOTS_MAX);
          });
      List<Cid> all = List.copyOf(roots);
      for (int i = 0; i < all.size(); i += PinStore.BATCH_MAX) {
        List<Cid> batch = all.subList(i, Math.min(all.size(), i + PinStore.BATCH_MAX));
        pin(upload, owner.get(), PinSpec.DEFAULT, batch);
      }
    }
  }

  private Uploads uploads() {
    if (uploads == null) {
      throw Failure.of(
              501,
              ErrorCodes.NO_IPFS_DAEMON,
              "cannot add content because no IPFS daemon is configured: set ipfs.add-api, or add"
                  + " the content to a daemon yourself and pin its CID")
          .raise();
    }
    return uploads;
  }

  private void checkRequest(Exchange exchange) {
    uploads();
    if (!contentType(exchange).startsWith("multipart/")) {
      throw Failure.of(
              400,
              ErrorCodes.NOT_MULTIPART,
              "error creating multipart reader: request Content-Type isn't multipart/form-data")
          .raise();
    }
  }

  private static String contentType(Exchange exchange) {
    return Objects.requireNonNullElse(exchange.header("Content-Type"), "");
  }

  /// Runs an upload. Roots are reported last, after their pins have been requested.
  ///
  /// @param output receives each item, with its allocations if it is a pinned root
  /// @param announced the length of a body without `Content-Length`; 0 if unknown
  /// @return the roots
  private List<Added> run(
      Exchange exchange,
      AddOptions options,
      Supplier<Owner> owner,
      PinSpec spec,
      long announced,
      BiConsumer<Added, List<String>> output) {
    String header = Objects.requireNonNullElse(exchange.header("Content-Length"), "");
    long length = header.matches("\\d{1,18}") ? Long.parseLong(header) : announced;
    List<Added> roots;
    Map<Cid, List<String>> allocations = Map.of();
    try (UploadQuotas.Body body = uploads().quotas().admit(owner.get(), length, exchange.body());
        Upload upload = uploads().begin()) {
      roots =
          options.car()
              ? importCars(exchange, body, options, upload)
              : addFiles(exchange, body, options, upload, added -> output.accept(added, List.of()));
      if (options.pinned()) {
        allocations =
            pin(
                upload,
                owner.get(),
                options.local() ? preferring(upload.localPeers(), spec) : spec,
                roots.stream().map(root -> Objects.requireNonNull(root.cid())).distinct().toList());
      }
    }
    for (Added root : roots) {
      output.accept(root, allocations.getOrDefault(root.cid(), List.of()));
    }
    return roots;
  }

  /// Sends the files to the daemon and returns the roots: the wrapping directory, or else each
  /// top-level file and directory.
  ///
  /// @param others receives all other items as they arrive
  private List<Added> addFiles(
      Exchange exchange,
      InputStream body,
      AddOptions options,
      Upload upload,
      Consumer<Added> others) {
    String pin = options.pinned() ? "pin=true&pin-name=" + upload.newPinName() : "pin=false";
    List<Added> roots = new ArrayList<>();
    try {
      content()
          .add(
              options.daemon().isEmpty() ? pin : options.daemon() + "&" + pin,
              contentType(exchange),
              body,
              line -> {
                Added added = Added.read(line);
                Cid cid = added.cid();
                String name = added.name();
                if (cid == null || (options.wrapped() ? !name.isEmpty() : name.contains("/"))) {
                  others.accept(added);
                  return;
                }
                if (options.pinned()) {
                  upload.received(cid);
                }
                roots.add(added);
                checkRootCount(roots.size(), PinStore.BATCH_MAX);
              });
    } catch (ProblemException e) {
      // The daemon sends its error message after all other lines.
      if (e.problem().code().equals(ErrorCodes.DAEMON_FAILED) && !options.reencoded()) {
        upload.allRootsKnown();
      }
      throw e;
    }
    if (!options.reencoded()) {
      upload.allRootsKnown();
    }
    return roots;
  }

  /// Sends CAR files to the daemon and returns their roots.
  private List<Added> importCars(
      Exchange exchange, InputStream body, AddOptions options, Upload upload) {
    CarScanner cars = new CarScanner(body, contentType(exchange), PinStore.BATCH_MAX);
    List<String> errors = new ArrayList<>();
    Set<Cid> pinned = new LinkedHashSet<>();
    try {
      content()
          .dagImport(
              "stats=false&pin-roots=" + options.pinned(),
              contentType(exchange),
              cars,
              line -> {
                // Read on after an error: the daemon still pins the other roots.
                ImportedRoot root = ImportedRoot.read(line);
                if (root != null && root.error().isEmpty()) {
                  upload.received(root.cid());
                  pinned.add(root.cid());
                } else if (root != null) {
                  errors.add(root.error());
                }
              });
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.DAEMON_LACKS_COMMAND)) {
        throw e;
      }
      throw Failure.of(
              501,
              ErrorCodes.CAR_NOT_SUPPORTED,
              "the IPFS daemon does not support CAR files: import them on another daemon with"
                  + " \"ipfs dag import\", and pin their roots")
          .raise();
    }
    if (!errors.isEmpty()) {
      throw Failure.of(
              KuboContent.isDaemonFault(errors.getFirst()) ? 503 : 400,
              ErrorCodes.DAEMON_FAILED,
              "cannot pin a root of the CAR file: " + errors.getFirst())
          .raise();
    }
    // The daemon lists the roots only when it pins them, and never says which file they are from.
    Map<Cid, String> fileNames = cars.roots();
    List<Cid> roots =
        Stream.concat(fileNames.keySet().stream(), pinned.stream()).distinct().toList();
    if (roots.isEmpty()) {
      throw Failure.of(
              400, ErrorCodes.NO_ROOTS, "the CAR file has no root, so there is nothing to pin")
          .raise();
    }
    checkRootCount(roots.size(), PinStore.BATCH_MAX);
    return roots.stream()
        .map(root -> new Added(fileNames.getOrDefault(root, ""), root, null, null, ""))
        .toList();
  }

  private KuboContent content() {
    return uploads().daemon().content();
  }

  private static void checkRootCount(int count, int max) {
    if (count > max) {
      throw Failure.of(
              400,
              ErrorCodes.TOO_MANY_ROOTS,
              "an upload can have at most "
                  + max
                  + " roots: split it, or put the files into a directory (wrap-with-directory)")
          .raise();
    }
  }

  /// Puts the given peers first among the preferred allocations.
  private static PinSpec preferring(List<String> peers, PinSpec spec) {
    return spec.toBuilder()
        .userAllocations(
            Stream.concat(peers.stream(), spec.userAllocations().stream()).distinct().toList())
        .build();
  }

  /// Requests the pins, and returns the peers allocated to each root.
  private static Map<Cid, List<String>> pin(
      Upload upload, Owner owner, PinSpec spec, List<Cid> roots) {
    Map<Cid, List<String>> allocations = new HashMap<>();
    for (Outcome outcome :
        upload.want(owner, roots.stream().map(root -> PinOptions.wish(root, spec)).toList())) {
      Pin pin = Objects.requireNonNull(outcome.orThrow().pin(), "pin");
      allocations.put(
          pin.cid(),
          pin.placements().entrySet().stream()
              .filter(placement -> placement.getValue().status().intent() == PinIntent.HELD)
              .map(Map.Entry::getKey)
              .toList());
    }
    return allocations;
  }
}
