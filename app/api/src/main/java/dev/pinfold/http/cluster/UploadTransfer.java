package dev.pinfold.http.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.car.CarReader;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.http.cluster.UploadCommand.Format;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.form.Arrival;
import dev.pinfold.http.form.CountingStream;
import dev.pinfold.http.form.FormConverter;
import dev.pinfold.http.form.FormPipe;
import dev.pinfold.http.form.SpoolFile;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the content of an [UploadRun] to the daemon, as often as necessary, and spools the latest
/// response. Used by one thread at a time.
final class UploadTransfer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UploadTransfer.class);
  private static final Duration CLASS_CHECK_INTERVAL = Duration.ofSeconds(1);
  // The daemon's time limit is the sum of a constant and of allowances for bytes and files.
  private static final long TIMEOUT_SECONDS = 600;
  private static final long BYTES_PER_SECOND_MIN = 256 << 10;
  private static final long FILES_PER_SECOND_MIN = 10;

  private final Uploads uploads;
  private final UploadSource source;
  private final UploadCommand command;
  private final int ownerNumber;
  private final SpoolFile form;
  private final FormConverter converter;
  private final Supplier<FormConverter> converters;
  private SpoolFile response;

  /// Whether the whole form is in the spool.
  private boolean spooled;

  /// Creates a transfer of the form that `converter` writes. A source that is already on disk is
  /// converted for each attempt, by one of `converters`.
  UploadTransfer(
      Uploads uploads,
      UploadSource source,
      UploadCommand command,
      int ownerNumber,
      SpoolFile form,
      FormConverter converter,
      Supplier<FormConverter> converters) {
    this.uploads = uploads;
    this.source = source;
    this.command = command;
    this.ownerNumber = ownerNumber;
    this.form = form;
    this.converter = converter;
    this.converters = converters;
    this.response = uploads.spool().newFile(ownerNumber);
  }

  /// Records that all bytes have arrived.
  void endArrival() {
    spooled = !source.isStored();
  }

  /// Returns the items of the daemon's latest response.
  Stream<Added> items() {
    return response.lines().map(command::read);
  }

  /// Returns the roots of files without storing a block.
  List<Cid> computeRoots() {
    storeAgain(unpinned() + "&only-hash=true");
    List<Cid> roots = items().filter(command::isRoot).map(Added::cid).toList();
    discardResponse();
    return roots;
  }

  static void checkRootCount(int count) {
    if (count > PinStore.BATCH_MAX) {
      throw Failure.of(
              400,
              ErrorCodes.TOO_MANY_ROOTS,
              "an upload can have at most "
                  + PinStore.BATCH_MAX
                  + " roots: split it, or put the files into a directory (wrap-with-directory)")
          .raise();
    }
  }

  private void discardResponse() {
    response.close();
    response = uploads.spool().newFile(ownerNumber);
  }

  /// Stores the bytes while they arrive. Returns false after any failure, and a later call then
  /// repeats the work or reports the cause.
  boolean storeEarly(Arrival arrival, UploadAdmission admission, String storageClass) {
    StallDetector stall = new StallDetector();
    Interval classChecks = Interval.started(uploads.clock(), CLASS_CHECK_INTERVAL);
    try {
      store(
          unpinned(),
          stall,
          // A request cannot be tested for a disconnect while its body is read.
          () -> arrival.isOpen() || (!arrival.isAbandoned() && source.isWanted() && !stall.check()),
          in ->
              new CountingStream(
                  source.isStored() ? in : arrival.follow(in),
                  _ -> {
                    if (classChecks.take()) {
                      admission.checkClass(storageClass);
                    }
                  }));
      return true;
    } catch (RuntimeException e) {
      LOG.debug("an upload could not be stored while it arrived", e);
      discardResponse();
      return false;
    }
  }

  void storeUnpinned() {
    StallDetector stall = new StallDetector();
    boolean watched = command.pinned() && command.format() == Format.FILES;
    try {
      store(unpinned(), stall, () -> source.isWanted() && !(watched && stall.check()), in -> in);
    } catch (ProblemException e) {
      if (!stall.hasStalled()) {
        throw e;
      }
      // This yields the roots. Their measurement then fails, and the content is stored again.
      storeAgain(unpinned() + "&only-hash=true");
    }
  }

  String unpinned() {
    return command.format() == Format.CARS ? "pin-roots=false" : "pin=false";
  }

  void storeAgain(String options) {
    discardResponse();
    store(options, new StallDetector(), source::isWanted, in -> in);
  }

  private void store(
      String options,
      StallDetector stall,
      BooleanSupplier wanted,
      UnaryOperator<InputStream> filter) {
    long seconds =
        TIMEOUT_SECONDS
            + (spooled ? form.size() : source.length()) / BYTES_PER_SECOND_MIN
            + (spooled ? converter.files() : source.filesMax()) / FILES_PER_SECOND_MIN;
    String query =
        (command.query().isEmpty() ? "" : command.query() + "&")
            + options
            + "&timeout="
            + seconds
            + "s";
    int[] rootCount = {0};
    FormConverter sent = source.isStored() ? converters.get() : converter;
    try (FormPipe pipe =
        source.isStored() ? new FormPipe(out -> source.convert(sent, this::forward, out)) : null) {
      uploads
          .daemon()
          .content(wanted)
          .store(
              command.format().command,
              query,
              sent.contentType(),
              new CountingStream(
                  filter.apply(pipe == null ? form.read() : pipe), _ -> stall.progress()),
              line -> {
                Added item = command.read(new String(line, UTF_8));
                if (command.isRoot(item)) {
                  checkRootCount(++rootCount[0]);
                  stall.progress();
                } else if (item.cid() != null) {
                  stall.entry();
                }
                response.writeLine(item.line());
              });
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_LACKS_COMMAND) && command.format() == Format.CARS) {
        throw Failure.of(
                501,
                ErrorCodes.CAR_NOT_SUPPORTED,
                "the IPFS daemon does not support CAR files: import them on another daemon with"
                    + " \"ipfs dag import\", and pin their roots")
            .raise();
      }
      throw e;
    }
  }

  /// Copies a file of a stored source, whose size and blocks have been checked.
  private void forward(String name, InputStream content, OutputStream out) throws IOException {
    if (command.format() != Format.CARS) {
      content.transferTo(out);
      return;
    }
    CarReader.copy(
        content,
        out,
        new CarReader.Listener() {
          @Override
          public void root(Cid cid) {}

          @Override
          public void block(Cid cid, long bytes) {}
        });
  }

  @Override
  public void close() {
    response.close();
  }
}
