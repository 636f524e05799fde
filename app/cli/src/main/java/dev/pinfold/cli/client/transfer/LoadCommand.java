package dev.pinfold.cli.client.transfer;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Input;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.OutputFile;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.cli.command.StageProgress;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.cli.server.ShareOption;
import dev.pinfold.cql.pins.load.LoadOptions;
import dev.pinfold.http.admin.transfer.LocalImport;
import dev.pinfold.http.exchange.ClusterLine;
import dev.pinfold.node.Load;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.service.Owner;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold load`.
@Command(
    name = "load",
    description =
        "Bulk-loads pins into a new embedded store or an empty CQL keyspace, offline. This is"
            + " faster than an import, but no server may be running on the store.",
    footer = {
      "",
      "Examples:",
      "  pinfold load state.json --config pinfold-server/pinfold.yaml",
      "  pinfold load --pinned state.json.gz --data /srv/pinfold",
      "  pinfold load --store cql --cql-hosts db1 state.json",
      "  pinfold load --store cql --share 2/8 state.json",
      "  pinfold load --store cql --sstables out --cassandra /opt/cassandra state.json",
      "Accepts the same files as \"pinfold import\". No server starts on the store until the load"
          + " has finished. Run the same command again to resume an interrupted load, unless it"
          + " was still reading from a pipe. The load temporarily needs about twice the size of"
          + " the uncompressed export in the data directory."
    })
public final class LoadCommand implements Callable<Integer> {

  private static final long MARK_EVERY_NANOS = Duration.ofSeconds(30).toNanos();
  private static final String AGAIN = "the load is unfinished: run the command again";

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();
  @Mixin ImportOptions lines = new ImportOptions();
  @Mixin ShareOption shares = new ShareOption();

  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description = "The files to load, or - for standard input.")
  List<String> files = List.of();

  @Option(
      names = "--pinned",
      description =
          "Assume that the allocated peers already have each pin. Agents then report only"
              + " missing pins instead of confirming every pin.")
  boolean pinned;

  @Option(
      names = "--sstables",
      paramLabel = "DIR",
      description =
          "For Cassandra: write SSTables to this directory instead of sending rows. Import them,"
              + " then run the same command again to finish the load.")
  @Nullable Path sstables;

  @Option(
      names = "--cassandra",
      paramLabel = "DIR",
      defaultValue = "${env:CASSANDRA_HOME:-/usr/share/cassandra}",
      description =
          "The Cassandra installation that writes the SSTables (default: CASSANDRA_HOME, or"
              + " /usr/share/cassandra).")
  Path cassandra = Path.of("");

  @Option(
      names = "--cassandra-java",
      paramLabel = "COMMAND",
      defaultValue = "java",
      description = "The Java 11 or 17 that runs that installation (default: java).")
  String cassandraJava = "";

  private boolean isWhole = true;

  /// The position reached in the input files.
  ///
  /// @param file the zero-based index of the file
  /// @param refused the number of entries rejected so far
  private record Place(int file, long line, long refused) {

    static Place parse(@Nullable String text) {
      if (text == null) {
        return new Place(0, 0, 0);
      }
      String[] words = text.split(" ", -1);
      return new Place(
          Integer.parseInt(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]));
    }

    String text() {
      return file + " " + line + " " + refused;
    }

    Place behind(ImportResponse answer) {
      return new Place(file, answer.lines(), refused + answer.count("refused"));
    }
  }

  @Override
  public Integer call() throws IOException {
    files.forEach(Input::requireFile);
    NodeConfig config = node.read();
    ClusterLine.Overrides overrides = lines.overrides();
    Share share = shares.share(config.store() == StoreKind.CQL);
    common.interruption().watch();
    try (OutputFile written = lines.openRefused()) {
      ImportReport report = new ImportReport(common.output(), written);
      Load.run(
          config,
          source(share),
          pinned,
          sstables(config),
          share,
          (services, load) -> {
            String name = Objects.requireNonNullElse(lines.owner, config.cluster().owner());
            Owner owner = services.owners().ensure(name);
            LocalImport into = new LocalImport(services, owner, overrides, lines.nameFrom);
            if (readAll(into, load, report)) {
              finish(load, config, share);
            } else {
              isWhole = false;
              note("no_pins", "the input contains no pins, so no store was created");
            }
          });
      if (written != null) {
        written.commit();
      }
    } catch (ProblemException e) {
      throw switch (e.problem().code()) {
        case ErrorCodes.TARGET_NOT_EMPTY ->
            withNext(e, "use pinfold import to add pins to an existing store");
        case ErrorCodes.INTERRUPTED, ErrorCodes.DISK_FULL -> withNext(e, AGAIN);
        default -> e;
      };
    }
    return (isWhole ? ExitCode.DONE : ExitCode.INVALID).number();
  }

  private LoadOptions.@Nullable SsTables sstables(NodeConfig config) {
    Path directory = sstables;
    if (directory != null && config.store() != StoreKind.CQL) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.USAGE, "--sstables requires --store cql"));
    }
    return directory == null ? null : new LoadOptions.SsTables(directory, cassandra, cassandraJava);
  }

  private static ProblemException withNext(ProblemException e, String next) {
    return new ProblemException(e.problem().with(NextStep.DETAIL, next), e);
  }

  /// Whether a second attempt would read the same input.
  private boolean isRepeatable() {
    return files.stream()
        .allMatch(file -> !file.equals(Input.STANDARD) && Files.isRegularFile(Path.of(file)));
  }

  /// Identifies the input and options. A resumed load must match this string, and so must all
  /// shares, which may have their own copies of the files.
  private String source(Share share) throws IOException {
    StringJoiner source = new StringJoiner(", ");
    if (isRepeatable()) {
      for (String name : files) {
        Path file = Path.of(name).toRealPath();
        source.add(
            share.isWhole()
                ? file + " of " + Files.size(file) + " bytes and " + Files.getLastModifiedTime(file)
                : Files.size(file) + " bytes with the checksum " + checksum(file));
      }
    }
    return source + " with " + PinPaths.query(lines.parameters()) + (pinned ? " pinned" : "");
  }

  /// @return whether there are any pins
  private boolean readAll(LocalImport into, Load.Target load, ImportReport report)
      throws IOException {
    Place place = Place.parse(load.position());
    boolean any = load.position() != null || !load.isReading();
    if (any) {
      isWhole = place.refused() == 0;
      note(
          "going_on",
          "resuming an interrupted load"
              + (isWhole
                  ? ""
                  : String.format(
                      "; the %,d entries rejected earlier are not listed again", place.refused())));
    }
    if (!load.isReading()) {
      return true;
    }
    while (place.file() < files.size()) {
      ImportResponse answer = read(into, load, report, place);
      report.end();
      isWhole &= answer.print(common.output(), false);
      common.output().flush();
      any |= answer.count("imported") > 0;
      place = new Place(place.file() + 1, 0, place.behind(answer).refused());
    }
    if (any) {
      mark(load, place);
    }
    return any;
  }

  private ImportResponse read(LocalImport into, Load.Target load, ImportReport report, Place from)
      throws IOException {
    String file = files.get(from.file());
    ImportResponse answer = new ImportResponse(file, from.line(), report, _ -> {});
    long[] marked = {System.nanoTime()};
    try (Input in = common.open(file);
        Progress progress = common.output().progress("pins", 0)) {
      into.run(
          in,
          from.line(),
          common.interruption()::check,
          line -> {
            take(line, answer);
            progress.at(answer.count("imported"), in.consumed(), in.size());
            if (System.nanoTime() - marked[0] > MARK_EVERY_NANOS) {
              mark(load, from.behind(answer));
              marked[0] = System.nanoTime();
            }
          });
    }
    if (common.interruption().isRequested() && (from.file() > 0 || answer.lines() > 0)) {
      mark(load, from.behind(answer));
    }
    common.interruption().check();
    answer.requireDone(AGAIN);
    return answer;
  }

  private static void take(byte[] line, ImportResponse answer) {
    try {
      answer.take(Objects.requireNonNull(Json.read(new String(line, StandardCharsets.UTF_8))));
    } catch (IOException e) {
      throw new UncheckedIOException("The import produced invalid JSON", e);
    }
  }

  private void mark(Load.Target load, Place place) {
    if (isRepeatable()) {
      load.mark(place.text());
    }
  }

  private static long checksum(Path file) throws IOException {
    try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
      in.transferTo(OutputStream.nullOutputStream());
      return in.getChecksum().getValue();
    }
  }

  private void finish(Load.Target load, NodeConfig config, Share share) {
    BulkLoad.Status status;
    try (StageProgress progress = new StageProgress(common)) {
      status = load.finish(now -> progress.at(now.unit(), now.done(), now.total()));
    }
    Output output = common.output();
    long pins = status.pins();
    if (config.store() != StoreKind.CQL) {
      if (output.isJson()) {
        output.json(Json.object("pins", pins, "data", config.data().toString()));
      } else {
        output.line(
            String.format(
                "the store in %s has %,d pins and is ready to serve", config.data(), pins));
      }
      return;
    }
    String keyspace = config.cql().session().keyspace();
    if (output.isJson()) {
      output.json(Json.object("pins", pins, "keyspace", keyspace, "finished", status.finished()));
    } else if (status.ready() && !share.isWhole()) {
      output.line("all shares are loaded; the keyspace " + keyspace + " is ready to serve");
    } else if (status.finished() && !share.isWhole()) {
      output.line(
          String.format(
              "the share %s is loaded; the keyspace %s is ready to serve when all shares are",
              share, keyspace));
    } else if (status.finished()) {
      output.line(
          String.format("the keyspace %s has %,d pins and is ready to serve", keyspace, pins));
    } else {
      Path tables = Objects.requireNonNull(sstables).resolve(keyspace);
      output.line(String.format("wrote the SSTables of %,d pins; import them:", pins));
      output.line("  for table in " + tables + "/*; do sstableloader -d HOST \"$table\"; done");
      output.line("then run this command again to open the keyspace to servers");
    }
  }

  private void note(String reason, String message) {
    common.output().note(Json.object("reason", reason, "message", message), message);
  }
}
