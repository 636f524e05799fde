package dev.pinfold.http.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Query;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.cluster.UploadCommand.Format;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.form.FormConverter.Dialect;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.requests.SpecRules;
import dev.pinfold.pins.service.Owner;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Translates the uploads of the cluster API, the admin API and the proxy into an [UploadRun], and
/// its result into their responses. A response starts only after the pins have been requested.
///
/// The owner is always passed as a supplier, because its quota and status can change during an
/// upload that takes hours. Thread-safe.
public final class UploadHandler {

  private static final String JSON = "application/json";

  private final @Nullable Uploads uploads;

  /// @param uploads null if no IPFS daemon is configured; all requests then fail with 501
  public UploadHandler(@Nullable Uploads uploads) {
    this.uploads = uploads;
  }

  /// Handles `POST /add` of the cluster API.
  void add(Exchange exchange, Supplier<Owner> owner, Supplier<PinSpec> pinOptions) {
    UploadSource source = source(exchange);
    AddOptions options = AddOptions.read(exchange.query());
    // Like IPFS Cluster, ignore `mode`: a direct pin would lose all blocks but the root.
    PinSpec given = pinOptions.get().toBuilder().mode(PinMode.RECURSIVE).build();
    List<String> local = options.local() ? uploads().localPeers() : List.of();
    exchange.setHeader("Cache-Control", "no-cache");
    try (UploadRun run =
        new UploadRun(uploads(), source, owner, options.command(), Dialect.ENCODED)) {
      run.run((_, existing) -> preferring(local, merged(given, existing)));
      Stream<Consumer<JsonWriter>> items =
          Stream.concat(
              run.otherItems().map(item -> writer(item, List.of())),
              run.roots().stream().map(root -> writer(root, run.allocations(root))));
      if (options.streamed()) {
        exchange.stream(
            JSON,
            WhenEmpty.NO_CONTENT,
            sink -> items.forEach(item -> sink.item(Json.document(item))));
      } else {
        exchange.json(json -> {
          json.beginArray();
          items.forEach(item -> item.accept(json));
          json.endArray();
        });
      }
    }
  }

  private static Consumer<JsonWriter> writer(Added item, List<String> allocations) {
    return json -> item.write(allocations, json);
  }

  /// Returns whether a daemon for uploads is configured.
  public boolean isEnabled() {
    return uploads != null;
  }

  /// Fails with status 501 unless a daemon for uploads is configured.
  public void checkEnabled() {
    uploads();
  }

  /// Checks that the receiving daemon may store an owner's content; see
  /// [UploadAdmission#checkClass].
  public void checkClass(Owner owner, Query query) {
    uploads().classes().check(owner, query.first("class", ""));
  }

  /// Returns whether an owner has a byte quota.
  public boolean isLimited(Owner owner) {
    return uploads().quotas().max(owner) > 0;
  }

  /// The content of an upload through the admin API.
  ///
  /// @param car whether the body contains CAR files
  /// @param wrapped whether files are wrapped in a directory
  /// @param lifetime the time after which the pins expire; null for never
  public record Content(
      boolean car, boolean wrapped, int cidVersion, Dialect dialect, @Nullable Duration lifetime) {}

  /// A pinned root, and the name of the file or directory that it came from.
  public record Root(Cid cid, String file) {}

  /// Runs an upload of the admin API, and returns its roots.
  ///
  /// @param name the name of the pins; if empty, each is named after its file
  public List<Root> upload(
      UploadSource source, Supplier<Owner> owner, Content content, String name) {
    UploadCommand command =
        AddOptions.defaults(content.car(), content.wrapped(), content.cidVersion());
    try (UploadRun run = new UploadRun(uploads(), source, owner, command, content.dialect())) {
      run.run((root, existing) ->
          merged(
              new PinSpec.Builder()
                  .name(newName(name, run, root, existing))
                  .expireAt(
                      content.lifetime() == null
                          ? null
                          : uploads().clock().instant().plus(content.lifetime()))
                  .build(),
              existing));
      return run.pinnedRoots();
    }
  }

  /// Returns the name for a root's request, or an empty string to keep the existing one.
  private static String newName(String given, UploadRun run, Cid root, PinSpec existing) {
    String file = run.fileName(root);
    // The CLI sends the file name if the user has chosen no name.
    if (!existing.name().isEmpty() && (given.isEmpty() || given.equals(file))) {
      return "";
    }
    if (!given.isEmpty()) {
      return given;
    }
    // With the site's name, a visitor's upload to a signed URL would replace the site.
    String name = SpecRules.shortenedName(file);
    return name.equals(run.site()) ? "" : name;
  }

  /// Runs an upload of the proxy, and responds with the lines that the daemon would send.
  ///
  /// @param name the name of the pins; may be empty
  /// @param silent whether the client wants no output
  public void proxied(
      Exchange exchange,
      Supplier<Owner> owner,
      UploadCommand command,
      String name,
      boolean silent) {
    try (UploadRun run = new UploadRun(uploads(), source(exchange), owner, command, Dialect.KUBO)) {
      run.run((_, existing) -> merged(new PinSpec.Builder().name(name).build(), existing));
      Stream<Added> items = silent ? Stream.empty() : proxiedItems(run, command);
      exchange.stream(
          JSON,
          WhenEmpty.EMPTY_BODY,
          sink -> items.forEach(item -> sink.item((item.line() + "\n").getBytes(UTF_8))));
    }
  }

  private static Stream<Added> proxiedItems(UploadRun run, UploadCommand command) {
    if (command.format() != Format.CARS) {
      return Stream.concat(run.otherItems(), run.roots().stream());
    }
    // `dag import` lists only pinned roots, and ends with its statistics.
    return command.pinned()
        ? Stream.concat(run.roots().stream(), run.otherItems())
        : run.otherItems();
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

  private UploadSource source(Exchange exchange) {
    checkEnabled();
    return new RequestSource(exchange, 0);
  }

  /// Fills the settings that an upload omits from the existing request. The expiry is not copied,
  /// because an upload without one must be permanent.
  private static PinSpec merged(PinSpec given, PinSpec existing) {
    if (given.pinUpdate() != null) {
      return given;
    }
    PinSpec factors = given.replicationMin() == 0 && given.replicationMax() == 0 ? existing : given;
    return given.toBuilder()
        .name((given.name().isEmpty() ? existing : given).name())
        .replication(factors.replicationMin(), factors.replicationMax())
        .userAllocations(
            PlacementNotes.preferred(PlacementNotes.preferred(given).isEmpty() ? existing : given))
        .metadata((given.metadata().isEmpty() ? existing : given).metadata())
        .origins((given.origins().isEmpty() ? existing : given).origins())
        .tags((given.tags().isEmpty() ? existing : given).tags())
        .priority((given.priority() == Priority.NORMAL ? existing : given).priority())
        .build();
  }

  /// Puts the given peers first among the preferred allocations.
  private static PinSpec preferring(List<String> peers, PinSpec spec) {
    return spec.toBuilder()
        .userAllocations(
            Stream.concat(peers.stream(), spec.userAllocations().stream()).distinct().toList())
        .build();
  }
}
