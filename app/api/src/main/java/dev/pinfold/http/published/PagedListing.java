package dev.pinfold.http.published;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Sha256;
import dev.pinfold.base.TemporaryFiles;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PinType;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.Services;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The immutable listing of a published pinset, kept in a temporary file.
///
/// The listing is split into pages that are named by their digests. A page ends after a CID whose
/// checksum has a certain value, so adding or removing a pin usually changes only one page, and a
/// follower downloads only that page.
///
/// Thread-safe.
final class PagedListing implements AutoCloseable {
  private static final int PINS_PER_PAGE = 256;
  private static final int PAGE_BYTES = 128 << 10;
  private static final int TAGS_MAX = 1_000;
  private static final int DIGEST_BYTES = 16;

  /// The number of pins read at a time. It is small because each pin may have a lot of metadata.
  private static final int BATCH = 100;

  private record Extent(long offset, int length) {}

  /// Not a `FileChannel`, which the interrupt of one request would close for all.
  private final RandomAccessFile file;

  private final Map<String, Extent> pages = new LinkedHashMap<>();
  private final ByteArrayOutputStream open = new ByteArrayOutputStream();
  private long pins;
  private long bytes;
  private byte[] index = new byte[0];
  private String version = "";
  private boolean closed;

  private PagedListing() throws IOException {
    Path path = TemporaryFiles.createFile("listing");
    try {
      file = new RandomAccessFile(path.toFile(), "rw");
    } finally {
      // The open file stays usable, and a crash leaves nothing behind.
      Files.delete(path);
    }
  }

  /// Scans the store.
  static PagedListing of(Publication publication, Services services)
      throws IOException, InterruptedException {
    PagedListing listing = new PagedListing();
    boolean complete = false;
    try {
      listing.fill(publication, services);
      complete = true;
      return listing;
    } finally {
      if (!complete) {
        listing.close();
      }
    }
  }

  private void fill(Publication publication, Services services)
      throws IOException, InterruptedException {
    PinStore store = services.store();
    for (List<Pin> batch = PinBatches.page(store, null, BATCH);
        !batch.isEmpty();
        batch = PinBatches.page(store, batch.getLast().cid(), BATCH)) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      // Settings are read after the pins, so a pin that was created after a restriction is omitted.
      Map<Integer, Boolean> isPublic = new HashMap<>();
      IntPredicate owners =
          owner ->
              publication.includesOwner(owner)
                  && isPublic.computeIfAbsent(owner, _ -> Publication.isPublic(owner, services));
      for (Pin pin : batch) {
        add(pin, published(pin, publication, owners, store));
      }
    }
    endPage();
    index =
        Json.document(json ->
            json.beginObject()
                .number("format", 1)
                .number("pins", pins)
                .number("size_bytes", bytes)
                .texts("pages", pages.keySet())
                .endObject());
    version = digest(index);
  }

  /// Returns the options of the published requests on a pin. Nothing else may reach the listing.
  private static List<PinSpec> published(
      Pin pin, Publication publication, IntPredicate owners, PinStore store) {

    List<PinSpec> specs = new ArrayList<>();
    for (RequestRef ref : pin.requests()) {
      // A failed request with a size was once stored, and followers may have its last replicas.
      boolean neverStored =
          pin.statusOf(ref) == PinStatus.FAILED && Charges.expected(pin, ref.mode()) == 0;
      // A retained root stays listed for as long as the peers keep it.
      if (ref.isActive() && !neverStored && owners.test(ref.id().payer())) {
        PinSpec spec = ref.id().equals(pin.lead()) ? pin.spec() : spec(store.request(ref.id()));
        // A hand-over or a replacement may have just given the request another id.
        Pin current = spec == null ? store.pin(pin.cid()) : null;
        if (current != null
            && current.version() > pin.version()
            && !current.requests().contains(ref)) {
          return published(current, publication, owners, store);
        }
        // A meta-pin stands for shards, which are listed themselves.
        if (spec != null && spec.type() != PinType.META && publication.includesTags(spec.tags())) {
          specs.add(spec);
        }
      }
    }
    return List.copyOf(specs);
  }

  private static @Nullable PinSpec spec(@Nullable PinRequest request) {
    return request == null ? null : request.spec();
  }

  private void add(Pin pin, List<PinSpec> specs) throws IOException {
    if (specs.isEmpty()) {
      return;
    }
    String cid = pin.cid().toString();
    boolean recursive = specs.stream().anyMatch(spec -> spec.mode() == PinMode.RECURSIVE);
    // The size belongs to the pin's mode, which an unpublished request may have widened.
    long size = recursive == (pin.mode() == PinMode.RECURSIVE) ? pin.size() : 0;
    open.writeBytes(line(cid, recursive, size, specs));
    pins++;
    bytes = size > Long.MAX_VALUE - bytes ? Long.MAX_VALUE : bytes + size;
    CRC32C checksum = new CRC32C();
    checksum.update(cid.getBytes(UTF_8));
    if (checksum.getValue() % PINS_PER_PAGE == 0 || open.size() >= PAGE_BYTES) {
      endPage();
    }
  }

  private static byte[] line(String cid, boolean recursive, long size, List<PinSpec> specs) {
    List<String> tags =
        specs.stream()
            .flatMap(spec -> spec.tags().stream())
            .distinct()
            .sorted()
            .limit(TAGS_MAX)
            .toList();
    return Json.document(json -> {
      json.beginObject().text("cid", cid);
      if (!recursive) {
        json.text("mode", PinMode.DIRECT.word());
      }
      if (size > 0) {
        json.number("size_bytes", size);
      }
      if (!tags.isEmpty()) {
        json.texts("tags", tags);
      }
      json.endObject();
    });
  }

  private void endPage() throws IOException {
    if (open.size() > 0) {
      byte[] page = open.toByteArray();
      pages.put(digest(page), new Extent(file.getFilePointer(), page.length));
      file.write(page);
      open.reset();
    }
  }

  private static String digest(byte[] content) {
    return HexFormat.of().formatHex(Sha256.of(content), 0, DIGEST_BYTES);
  }

  /// Returns the JSON document that lists the pages.
  byte[] index() {
    return index;
  }

  /// Returns the digest of the index.
  String version() {
    return version;
  }

  int pageCount() {
    return pages.size();
  }

  /// Returns a page, or null if this listing lacks it or is closed.
  synchronized byte @Nullable [] page(String digest) {
    Extent extent = pages.get(digest);
    if (extent == null || closed) {
      return null;
    }
    try {
      byte[] page = new byte[extent.length()];
      file.seek(extent.offset());
      file.readFully(page);
      return page;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the listing of a published pinset", e);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot close the listing of a published pinset", e);
    }
  }
}
