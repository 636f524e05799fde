package dev.pinfold.content.kubo;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpStatus;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The Kubo commands that a server needs for uploads and for path resolution. Thread-safe; an
/// interrupt cancels a call.
///
/// Failures are `ProblemException`s with a code of [DaemonProblem]. The kind is `INVALID` if the
/// daemon rejected the client's input.
public final class KuboContent {

  private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(5);

  /// The number of unchanged progress reports, at two a second, after which a pin has stalled.
  private static final int STALL_REPORTS = 2;

  /// A CID whose digest is all zeros, so that no block has it.
  private static final String ABSENT_CID = "bafkrei" + "a".repeat(52);

  /// Kubo reports bad input and its own failures alike, with status 500. Bad input has countless
  /// messages. Its own failures come from the disk, the datastore, the network or a shutdown.
  private static final Pattern DAEMON_FAULT =
      Pattern.compile(
          "no space left|disk quota|input/output error|too many open files|permission denied"
              + "|read-only file system|cannot allocate memory|no such file or directory"
              + "|\\b(open|read|write|sync|close|rename|mkdir|remove|stat) /"
              + "|datastore|blockstore|flatfs|leveldb|pebble|badger"
              + "|context canceled|shutting down|closed|internal error|panic"
              + "|i/o timeout|connection re(fused|set)|unreachable|server misbehaving",
          Pattern.CASE_INSENSITIVE);

  private final KuboRpc rpc;
  private final KuboTimeouts timeouts;
  private final BooleanSupplier wanted;

  KuboContent(KuboRpc rpc, KuboTimeouts timeouts, BooleanSupplier wanted) {
    this.rpc = rpc;
    this.timeouts = timeouts;
    this.wanted = wanted;
  }

  private Deadline deadline() {
    return Deadline.in(timeouts.call(), wanted);
  }

  /// Stores the files of a multipart body. The call can still fail after it has delivered lines.
  ///
  /// @param command `add`, `dag/import`, `dag/put` or `block/put`
  /// @param query the encoded options
  /// @param contentType the body's content type, including the boundary
  /// @param lines receives each JSON object of the response as it arrives
  public void store(
      String command, String query, String contentType, InputStream body, Consumer<byte[]> lines) {
    RpcCall call = RpcCall.once(command).query(query);
    Deadline deadline = deadline();
    UploadBody upload = new UploadBody(body, deadline);
    try (upload) {
      rpc.lines(
          call,
          new KuboRpc.Upload(contentType, upload),
          deadline,
          line -> {
            deadline.extend();
            lines.accept(line.toString().getBytes(StandardCharsets.UTF_8));
          });
    } catch (ProblemException e) {
      upload.throwIfFailed();
      byte[] head = upload.head();
      if (head != null && DaemonProblem.is(e, ErrorCodes.DAEMON_UNREACHABLE)) {
        throw classified(rejectionOf(call, contentType, head, e));
      }
      throw classified(e);
    }
  }

  /// Finds out whether a failed connection was a rejection. When Kubo rejects a large upload, it
  /// resets the connection, which can discard its response. This repeats the call with only the
  /// head of the body, which pins nothing, and whose response is not lost.
  ///
  /// @return the daemon's rejection, or `failure` if it objects only to the missing rest
  private ProblemException rejectionOf(
      RpcCall call, String contentType, byte[] head, ProblemException failure) {
    boolean stores = call.command().equals("add") && !call.query().contains("only-hash=");
    try {
      rpc.lines(
          stores ? call.with("only-hash", "true") : call,
          new KuboRpc.Upload(contentType, new ByteArrayInputStream(head)),
          Deadline.in(timeouts.quick(), wanted),
          _ -> {});
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED) && !DaemonProblem.text(e).contains("EOF")) {
        return e;
      }
      failure.addSuppressed(e);
    }
    return failure;
  }

  /// Resolves a path such as `/ipns/example.org/docs` to a CID. A path that ends inside a DAG node
  /// resolves to that node.
  public String resolve(String path) {
    JsonNode response;
    try {
      response = rpc.object(RpcCall.of("resolve").arg(path).with("recursive", "true"), deadline());
    } catch (ProblemException e) {
      throw classified(e);
    }
    String resolved = response.path("Path").asText();
    // The segments are "", the namespace, and the CID.
    String[] segments = resolved.split("/", -1);
    if (segments.length < 3) {
      throw new ProblemException(
          Problem.of(Kind.INVALID, ErrorCodes.DAEMON_FAILED, "The path does not resolve to a CID.")
              .with("command", "resolve")
              .with("said", resolved));
    }
    return segments[2];
  }

  /// Marks an error message of the daemon as the client's mistake, unless it names a daemon fault.
  private static ProblemException classified(ProblemException failure) {
    Problem problem = failure.problem();
    if (!DaemonProblem.is(failure, ErrorCodes.DAEMON_FAILED)
        || !Integer.valueOf(HttpStatus.SERVER_ERROR).equals(problem.details().get("status"))) {
      return failure;
    }
    String said = String.valueOf(problem.details().get("said"));
    if (isDaemonFault(said)) {
      return failure;
    }
    return new ProblemException(
        Problem.of(Kind.INVALID, ErrorCodes.DAEMON_FAILED, "The IPFS daemon rejected the request.")
            .with("command", String.valueOf(problem.details().get("command")))
            .with("said", said),
        failure);
  }

  /// Returns whether an error message of Kubo describes a fault of the daemon or its host, as
  /// opposed to bad input.
  private static boolean isDaemonFault(String message) {
    // Kubo echoes an unknown chunker without quoting it.
    return !message.startsWith("unrecognized ")
        && DAEMON_FAULT.matcher(KuboRpc.withoutQuotations(message)).find();
  }

  /// Returns the total size of the distinct blocks of a local DAG. Fails at once if a block is
  /// missing; see [DaemonProblem#missingBlock].
  ///
  /// @param progress receives the size so far, and may throw to cancel the call
  public long measure(String cid, LongConsumer progress) {
    long[] size = {0};
    try {
      // Without progress reports, Kubo would continue after the call is cancelled.
      offline(
          RpcCall.of("dag/stat").with("progress", "true").arg(cid),
          line -> {
            size[0] = line.path("DagStats").path(0).path("Size").asLong();
            progress.accept(size[0]);
          });
    } catch (ProblemException e) {
      if (!DaemonProblem.measuredZeroBytes(e)) {
        throw classified(e);
      }
    }
    return size[0];
  }

  /// Streams the CIDs of all blocks below a local root. Fails like [#measure] if one is missing.
  public void descendants(String cid, Consumer<String> blocks) {
    RpcCall call = RpcCall.of("refs").with("recursive", "true").with("unique", "true").arg(cid);
    offline(
        call,
        line -> {
          String error = line.path("Err").asText();
          if (!error.isEmpty()) {
            // The error of `refs` does not name the block.
            measure(cid, _ -> {});
            throw KuboClient.failure(call, "The IPFS daemon cannot read all blocks.", error);
          }
          blocks.accept(line.path("Ref").asText());
        });
  }

  private void offline(RpcCall call, Consumer<JsonNode> lines) {
    Deadline deadline = deadline();
    rpc.lines(
        call.with("offline", "true"),
        deadline,
        line -> {
          lines.accept(line);
          deadline.extend();
        });
  }

  /// Pins a DAG that was [measured][#measure]. Fails like that method if a block has disappeared.
  ///
  /// Kubo applies `offline` only to the root, and holds its pin lock while it searches the network
  /// for other blocks. A stalled pin therefore checks the DAG. One check is enough, because the
  /// lock excludes garbage collection.
  public void pinLocal(String cid, String name) {
    RpcCall call =
        RpcCall.once("pin/add")
            .arg(cid)
            .with("name", name)
            .with("offline", "true")
            .with("progress", "true")
            .with("timeout", timeouts.pin().toSeconds() + "s");
    Deadline deadline = deadline();
    var state =
        new Object() {
          long nodes;
          int unchanged;
          boolean pinned;
        };
    rpc.lines(
        call,
        deadline,
        line -> {
          long nodes = line.path("Progress").asLong();
          if (line.has("Pins")) {
            state.pinned = true;
          } else if (nodes > state.nodes) {
            state.nodes = nodes;
            deadline.extend();
          } else if (nodes > 0 && ++state.unchanged == STALL_REPORTS) {
            measure(cid, _ -> {});
            deadline.extend();
          }
        });
    if (!state.pinned) {
      throw KuboClient.failure(
          call, "The IPFS daemon did not confirm the pin.", "the response ended without a pin");
    }
  }

  /// Waits for the end of a running garbage collection, with an unpin that needs the pin lock and
  /// changes nothing.
  public void awaitCollection() {
    try {
      rpc.object(RpcCall.of("pin/rm").with("offline", "true").arg(ABSENT_CID), deadline());
    } catch (ProblemException e) {
      if (!DaemonProblem.is(e, ErrorCodes.NOT_PINNED)) {
        throw e;
      }
    }
  }

  /// Returns the name of a recursive pin, which may be empty, or null if there is no such pin.
  public @Nullable String pinName(String cid) {
    RpcCall call = RpcCall.of("pin/ls").arg(cid).with("type", "recursive").with("names", "true");
    try {
      JsonNode pins = rpc.object(call, deadline()).path("Keys");
      return pins.valueStream().map(pin -> pin.path("Name").asText()).findAny().orElse("");
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.NOT_PINNED)) {
        return null;
      }
      throw e;
    }
  }

  /// Connects the daemon to another one. Returns at once if they are already connected.
  ///
  /// @param addresses the other daemon's multiaddresses, each with its peer ID
  public void connect(List<String> addresses) {
    RpcCall call = RpcCall.of("swarm/connect");
    for (String address : addresses) {
      call = call.arg(address);
    }
    rpc.object(call, Deadline.in(DIAL_TIMEOUT));
  }
}
