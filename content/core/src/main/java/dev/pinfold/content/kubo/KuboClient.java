package dev.pinfold.content.kubo;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.Response;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A client for the RPC API of Kubo and compatible IPFS daemons. Thread-safe; an interrupt cancels
/// a call.
///
/// All methods throw a `ProblemException` with a code from [DaemonProblem]. Returned CIDs are in
/// canonical form, regardless of how the daemon prints them.
public final class KuboClient implements AutoCloseable {

  private static final BigInteger LONG_MAX = BigInteger.valueOf(Long.MAX_VALUE);
  private static final Duration LOCAL_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration LOCAL_TIMEOUT_PER_CID = Duration.ofMillis(30);
  private static final int SWARM_BYTES_MAX = 16 << 20;

  /// The daemon's identity.
  ///
  /// @param agentVersion for example `kubo/0.43.1`
  public record Id(String peerId, List<String> addresses, String agentVersion) {}

  /// The current and maximum size of the repository.
  public record RepoStat(long repoBytes, long storageBytesMax) {}

  /// How a CID is pinned.
  public enum PinKind {
    /// Pinned together with all linked blocks.
    RECURSIVE,
    /// Pinned without its links.
    DIRECT,
    /// Reachable from another CID's recursive pin.
    INDIRECT
  }

  /// A pin in the daemon's pin set.
  public record HeldPin(String cid, PinKind kind) {}

  private final KuboRpc rpc;
  private final KuboTimeouts timeouts;
  private final KuboBlocks blocks;

  /// @param api for example `http://127.0.0.1:5001`, or `/unix/run/ipfs.sock` for a Unix socket
  public KuboClient(URI api, KuboTimeouts timeouts) {
    this(api, null, timeouts);
  }

  /// @param authorization the `Authorization` header, if the daemon requires one; see [ApiSecret]
  public KuboClient(URI api, @Nullable String authorization, KuboTimeouts timeouts) {
    this.rpc = new KuboRpc(api, authorization, timeouts);
    this.timeouts = timeouts;
    this.blocks = new KuboBlocks(rpc, timeouts);
  }

  URI api() {
    return rpc.api();
  }

  /// Returns whether the daemon runs on this host, as far as its address shows.
  public boolean isLocal() {
    return rpc.isLocal();
  }

  /// Returns the daemon's identity. This is also the cheapest health check.
  public Id id() {
    JsonNode answer = rpc.object(RpcCall.of("id"), Deadline.in(timeouts.quick()));
    List<String> addresses = new ArrayList<>();
    answer.path("Addresses").forEach(address -> addresses.add(address.asText()));
    return new Id(
        answer.path("ID").asText(), List.copyOf(addresses), answer.path("AgentVersion").asText());
  }

  /// The HTTP status of a [#probe], and the daemon's time if it reported one.
  public record Probe(int status, @Nullable Instant date) {}

  /// Calls `id` without interpreting the response, to diagnose the address and the credentials.
  public Probe probe(Duration timeout) throws IOException {
    try (Response response = rpc.response(RpcCall.of("id"), Deadline.in(timeout))) {
      return new Probe(response.status(), response.date());
    }
  }

  /// Returns the size of the repository.
  public RepoStat repoStat() {
    JsonNode answer = call(RpcCall.of("repo/stat").with("size-only", "true"));
    return new RepoStat(number(answer.path("RepoSize")), number(answer.path("StorageMax")));
  }

  /// Returns the daemon's `IPFS_PATH`, or an empty string if it is not set. `repo/stat` also has
  /// the path, but only after it has listed every block.
  public String ipfsPath() {
    return rpc.object(RpcCall.of("diag/sys"), Deadline.in(timeouts.quick()))
        .path("environment")
        .path("IPFS_PATH")
        .asText();
  }

  /// Pins a CID and fetches its missing blocks. Fails with `daemon_timeout` if there is no progress
  /// for [KuboTimeouts#pinStall()].
  ///
  /// If the CID is already pinned, Kubo removes the pin, traverses the whole DAG and pins it again.
  /// Call [#holds(String, boolean)] first to avoid that.
  ///
  /// @param progress receives the number of DAG nodes fetched, each time it increases
  public void pinAdd(String cid, boolean recursive, Consumer<Long> progress) {
    pinAdd(RpcCall.once("pin/add"), cid, recursive, progress);
  }

  /// @param command `pin/add` with any further options
  void pinAdd(RpcCall command, String cid, boolean recursive, Consumer<Long> progress) {
    pinAdd(command, cid, recursive, progress, _ -> {}, () -> {});
  }

  /// Pins a CID and reports its progress.
  ///
  /// @param fetched receives the bytes fetched so far, if the daemon reports them; it may throw to
  ///     cancel the pin
  /// @param blocked runs repeatedly while the pin waits for a garbage collection, which is not a
  /// stall
  public void pinAdd(
      RpcCall command,
      String cid,
      boolean recursive,
      Consumer<Long> progress,
      LongConsumer fetched,
      Runnable blocked) {
    RpcCall call =
        command
            .arg(cid)
            .with("recursive", String.valueOf(recursive))
            .with("progress", "true")
            .with("timeout", seconds(timeouts.pin()));
    Deadline deadline = Deadline.in(timeouts.pinStall());
    long[] nodes = {0};
    boolean[] pinned = {false};
    rpc.lines(
        call,
        deadline,
        line -> {
          pinned[0] |= line.has("Pins");
          if (!pinned[0]) {
            fetched.accept(number(line.path("Bytes")));
          }
          long now = number(line.path("Progress"));
          // Kubo repeats the same count while the transfer is stalled.
          if (now > nodes[0]) {
            nodes[0] = now;
            deadline.extend();
            progress.accept(now);
          } else if (nodes[0] == 0 && !pinned[0] && blocks().has(cid)) {
            // A local root is counted as soon as the call has the daemon's pin lock.
            deadline.extend();
            blocked.run();
          }
        });
    if (!pinned[0]) {
      throw failure(
          call, "The IPFS daemon did not confirm the pin.", "the response ended without a pin");
    }
  }

  /// Pins a CID without traversing the blocks that it shares with an existing pin, which is kept.
  /// Falls back to [#pinAdd(String, boolean, Consumer)] if the daemon lacks `pin/update`.
  public void pinUpdate(String from, String to) {
    RpcCall call = RpcCall.once("pin/update").arg(from).arg(to).with("unpin", "false");
    try {
      rpc.object(call, Deadline.in(timeouts.pinStall()));
    } catch (ProblemException e) {
      if (!DaemonProblem.is(e, ErrorCodes.DAEMON_LACKS_COMMAND)) {
        throw e;
      }
      pinAdd(to, true, _ -> {});
    }
  }

  /// Removes a pin, recursive or direct; returns false if there was none.
  public boolean pinRm(String cid) {
    return pinRm(List.of(cid));
  }

  /// Removes pins in order. Stops and returns false at the first CID that is not pinned.
  public boolean pinRm(List<String> cids) {
    try {
      rpc.object(
          RpcCall.of("pin/rm").args(cids).with("recursive", "true"), Deadline.in(timeouts.unpin()));
      return true;
    } catch (ProblemException e) {
      if (notPinned(e)) {
        return false;
      }
      throw e;
    }
  }

  /// Waits until a running garbage collection has ended. An unpin waits for it, so this removes an
  /// inline CID that nobody has pinned.
  public void awaitCollection() {
    byte[] nonce = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
    pinRm(Cid.v1(Cid.RAW, Multihash.of(Multihash.IDENTITY, nonce)).toString());
  }

  /// Streams all pins of a kind in constant memory. The list is unordered and is not a snapshot.
  /// Fails with `daemon_failed` if the daemon aborts the list.
  public void pinLs(PinKind kind, Consumer<HeldPin> consumer) {
    RpcCall call = RpcCall.of("pin/ls").with("stream", "true").with("type", word(kind));
    Deadline deadline = Deadline.in(timeouts.call());
    rpc.lines(
        call,
        deadline,
        line -> {
          consumer.accept(new HeldPin(canonical(line.path("Cid").asText()), kind));
          deadline.extend();
        });
  }

  /// Returns how a CID is pinned, or empty if it is not pinned.
  public Optional<PinKind> pinLs(String cid) {
    JsonNode keys;
    try {
      keys = call(RpcCall.of("pin/ls").arg(cid)).path("Keys");
    } catch (ProblemException e) {
      if (notPinned(e)) {
        return Optional.empty();
      }
      throw e;
    }
    for (JsonNode key : keys) {
      String type = key.path("Type").asText();
      // Kubo appends the parent pin: "indirect through Qm...".
      PinKind kind =
          type.startsWith("indirect")
              ? PinKind.INDIRECT
              : type.equals("direct") ? PinKind.DIRECT : PinKind.RECURSIVE;
      return Optional.of(kind);
    }
    return Optional.empty();
  }

  /// Returns whether a CID has a pin of the given kind. Unlike [#pinLs(String)], this never
  /// traverses the content of other pins.
  ///
  /// @param kind recursive or direct
  public boolean holds(String cid, PinKind kind) {
    try {
      call(RpcCall.of("pin/ls").arg(cid).with("type", word(kind)));
      return true;
    } catch (ProblemException e) {
      if (notPinned(e)) {
        return false;
      }
      throw e;
    }
  }

  /// Returns whether a CID is pinned as requested. A recursive pin also satisfies a direct one.
  public boolean holds(String cid, boolean recursive) {
    return holds(cid, PinKind.RECURSIVE) || (!recursive && holds(cid, PinKind.DIRECT));
  }

  /// Like [#holds(String, boolean)], but returns false for a CID that the daemon's own denylist
  /// blocks.
  public boolean provides(String cid, boolean recursive) {
    try {
      return holds(cid, recursive);
    } catch (ProblemException e) {
      if (DaemonProblem.isBlocked(e)) {
        return false;
      }
      throw e;
    }
  }

  private static String word(PinKind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  /// Tries to connect to an IPFS peer; returns false if that failed.
  ///
  /// @param multiaddrs addresses of one peer, such as `/ip4/192.0.2.7/tcp/4001/p2p/12D3KooW…`
  public boolean swarmConnect(List<String> multiaddrs) {
    RpcCall call =
        RpcCall.of("swarm/connect").args(multiaddrs).with("timeout", seconds(timeouts.quick()));
    try {
      rpc.object(call, Deadline.in(timeouts.quick()));
      return true;
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)
          || DaemonProblem.is(e, ErrorCodes.DAEMON_TIMEOUT)) {
        return false;
      }
      throw e;
    }
  }

  /// Returns the commands for uploads and paths. They share this client's connections.
  public KuboContent content() {
    return content(() -> true);
  }

  /// Returns the commands for uploads and paths, whose calls are cancelled once `wanted` is false.
  public KuboContent content(BooleanSupplier wanted) {
    return new KuboContent(rpc, timeouts, wanted);
  }

  /// Returns the commands that resolve IPNS and DNSLink names.
  public KuboNames names() {
    return new KuboNames(rpc);
  }

  /// Returns the commands for the pins with one name. They share this client's connections.
  public NamedPins named(String name) {
    return new NamedPins(this, rpc, name);
  }

  /// Removes all unpinned blocks and streams their CIDs. If some blocks cannot be removed, the call
  /// removes the rest and then fails.
  public void repoGc(Consumer<String> removed) {
    // A repeated call could reach a restarted daemon, whose pins nobody has checked.
    RpcCall call = RpcCall.once("repo/gc").with("stream-errors", "true");
    List<String> errors = new ArrayList<>(1);
    try {
      rpc.lines(
          call,
          Deadline.in(timeouts.collect()),
          line -> {
            String error = line.path("Error").asText();
            if (error.isEmpty()) {
              removed.accept(canonical(line.path("Key").path("/").asText()));
            } else if (errors.isEmpty()) {
              errors.add(error);
            }
          });
    } catch (ProblemException e) {
      // After the individual errors, Kubo sends a summary error that adds no information.
      if (errors.isEmpty() || !DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)) {
        throw e;
      }
    }
    if (!errors.isEmpty()) {
      throw failure(call, "The IPFS daemon did not remove all blocks.", errors.getFirst());
    }
  }

  /// Returns the recursive pins whose links the daemon cannot follow. Each prevents [#repoGc].
  public Set<String> brokenPins() {
    Set<String> broken = new LinkedHashSet<>();
    rpc.lines(
        RpcCall.once("pin/verify").with("quiet", "true"),
        Deadline.in(timeouts.collect()),
        line -> {
          if (!line.path("Cid").asText().isEmpty()) {
            broken.add(canonical(line.path("Cid").asText()));
          }
        });
    return broken;
  }

  /// Returns for each DAG the total size of its distinct blocks, which must all be local.
  ///
  /// A call for several DAGs has a short timeout, so that a large one cannot delay the others.
  public List<Long> dagSizes(List<String> cids) {
    return dagSizes(cids, cids.size() == 1 ? timeouts.pin() : timeouts.quick());
  }

  /// Like [#dagSizes(List)], but fails with `daemon_timeout` after little more than a second.
  public List<Long> smallDagSizes(List<String> cids) {
    return dagSizes(cids, LOCAL_TIMEOUT.plus(LOCAL_TIMEOUT_PER_CID.multipliedBy(cids.size())));
  }

  private List<Long> dagSizes(List<String> cids, Duration timeout) {
    RpcCall call = RpcCall.of("dag/stat").with("offline", "true").with("progress", "false");
    Deadline deadline = Deadline.in(timeout);
    JsonNode answer;
    try {
      answer = rpc.object(call.args(cids), deadline);
    } catch (ProblemException e) {
      if (DaemonProblem.measuredZeroBytes(e)) {
        return Collections.nCopies(cids.size(), 0L);
      }
      throw e;
    }
    // Kubo before 0.21 measures one DAG, and returns its statistics at the top level.
    List<JsonNode> stats =
        answer.has("DagStats") ? answer.path("DagStats").valueStream().toList() : List.of(answer);
    if (stats.size() != cids.size()) {
      throw failure(call, "The IPFS daemon did not measure every DAG.", "results are missing");
    }
    return stats.stream().map(one -> number(one.path("Size"))).toList();
  }

  /// Returns the size of a local pin: its whole DAG if it is recursive, and otherwise its root
  /// block.
  public long pinSize(String cid, boolean recursive) {
    return recursive
        ? dagSizes(List.of(cid)).getFirst()
        : number(call(RpcCall.of("block/stat").with("offline", "true").arg(cid)).path("Size"));
  }

  /// Returns the commands for single blocks. They share this client's connections.
  public KuboBlocks blocks() {
    return blocks;
  }

  /// Fetches one block. Fails with `daemon_timeout` after [KuboTimeouts#pinStall()].
  public void fetchBlock(String cid) {
    rpc.object(RpcCall.of("block/stat").arg(cid), Deadline.in(timeouts.pinStall()));
  }

  /// Pins CIDs in order without fetching anything, and fails if a block is missing. Fails with
  /// `daemon_timeout` after little more than a second. Like [#pinAdd], it replaces existing pins.
  ///
  /// @param grace additional time for writing the pins, once all blocks are known to be local
  public void pinLocal(List<String> cids, boolean recursive, Duration grace) {
    RpcCall call =
        RpcCall.once("pin/add")
            .with("offline", "true")
            .with("recursive", String.valueOf(recursive))
            .args(cids);
    Duration timeout = LOCAL_TIMEOUT.plus(LOCAL_TIMEOUT_PER_CID.multipliedBy(cids.size()));
    if (recursive) {
      requireDescendants(cids, Deadline.in(timeout));
    }
    if (rpc.object(call, Deadline.in(timeout.plus(grace))).path("Pins").size() != cids.size()) {
      throw failure(call, "The IPFS daemon did not confirm the pin.", "pins are missing");
    }
  }

  /// Fails unless all linked blocks are local, because `pin/add` applies `offline` only to the
  /// root. Unlike `dag/stat`, `refs` streams its output, and so ends when the call is cancelled.
  private void requireDescendants(List<String> cids, Deadline deadline) {
    List<String> parents = cids.stream().filter(cid -> Cid.parse(cid).codec() != Cid.RAW).toList();
    if (parents.isEmpty()) {
      return;
    }
    RpcCall call =
        RpcCall.of("refs")
            .with("offline", "true")
            .with("recursive", "true")
            .with("unique", "true")
            .args(parents);
    rpc.lines(call, deadline, line -> ref(call, line));
  }

  /// Returns the CID in a line of `refs` or `refs/local`, or throws the line's error.
  static String ref(RpcCall call, JsonNode line) {
    String error = line.path("Err").asText();
    if (!error.isEmpty()) {
      throw failure(call, "The IPFS daemon cannot read all blocks.", error);
    }
    return line.path("Ref").asText();
  }

  /// Closes all connections to an IPFS peer.
  public void swarmDisconnect(String id) {
    rpc.object(
        RpcCall.of("swarm/disconnect").args(List.of("/p2p/" + id)), Deadline.in(timeouts.quick()));
  }

  /// Returns the ids of the IPFS peers that the daemon is connected to.
  public Set<String> swarmPeers() {
    return swarmConnections().stream().map(Connection::id).collect(Collectors.toSet());
  }

  /// A connection to an IPFS peer at a multiaddress.
  record Connection(String id, String address) {}

  List<Connection> swarmConnections() {
    JsonNode answer =
        rpc.object(RpcCall.of("swarm/peers"), Deadline.in(timeouts.quick()), SWARM_BYTES_MAX);
    return answer
        .path("Peers")
        .valueStream()
        .map(peer -> new Connection(peer.path("Peer").asText(), peer.path("Addr").asText()))
        .toList();
  }

  public KuboTimeouts timeouts() {
    return timeouts;
  }

  static ProblemException failure(RpcCall call, String message, String said) {
    return new ProblemException(
        Problem.of(Kind.UNAVAILABLE, ErrorCodes.DAEMON_FAILED, message)
            .with("command", call.command())
            .with("said", said));
  }

  private JsonNode call(RpcCall call) {
    return rpc.object(call, Deadline.in(timeouts.call()));
  }

  private static boolean notPinned(ProblemException failure) {
    return DaemonProblem.is(failure, ErrorCodes.NOT_PINNED);
  }

  /// Parses a number or a numeric string. Values too large for a long become [Long#MAX_VALUE].
  private static long number(JsonNode node) {
    if (node.isIntegralNumber()) {
      return node.bigIntegerValue().min(LONG_MAX).longValue();
    }
    String text = node.asText();
    boolean digits = !text.isEmpty() && text.chars().allMatch(Character::isDigit);
    return digits ? new BigInteger(text).min(LONG_MAX).longValue() : 0;
  }

  /// Kubo prints CIDs in canonical form, but js-ipfs prints base58 with a multibase prefix.
  static String canonical(String cid) {
    if (!cid.startsWith("z")) {
      return cid;
    }
    try {
      return cid.startsWith("zQm") ? cid.substring(1) : Cid.parse(cid).toString();
    } catch (ProblemException _) {
      // An unparsable CID matches no placement, whichever form it has.
      return cid;
    }
  }

  private static String seconds(Duration duration) {
    return Math.max(1, duration.toSeconds()) + "s";
  }

  /// Returns a reader of the daemon's configuration.
  public KuboSettings settings() {
    return new KuboSettings(rpc, timeouts.quick());
  }

  @Override
  public void close() {
    rpc.close();
  }
}
