package dev.pinfold.fleet.kubo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.content.car.CarBlocks;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.runtime.WaitQueue;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Serves one RPC call on a [Daemon], and writes the HTTP response.
public final class RpcHandler {
  /// Observes the effects of a call just before they happen.
  public interface Listener {
    default void unpinning(Block root) {}

    default void unguarding(Block block) {}

    default void removing(Block block) {}

    /// Returns the observer of the blocks that a starting garbage collection removes.
    default Consumer<Block> collecting() {
      return _ -> {};
    }

    /// A pin call is about to fetch what the daemon lacks of a DAG.
    default void pinning(Block root) {}

    /// The client is about to read a corrupt block for the first time.
    default void detecting() {}
  }

  private final Daemon daemon;
  private final Listener listener;
  private final Consumer<byte[]> out;
  private final List<String> arguments = new ArrayList<>();
  private final Map<String, String> options = new HashMap<>();
  private boolean begun;
  private int blocksFetched;
  private long bytesFetched;

  public RpcHandler(Daemon daemon, Listener listener, Consumer<byte[]> out) {
    this.daemon = daemon;
    this.listener = listener;
    this.out = out;
  }

  /// Runs a call such as `pin/rm?arg=CID`. An interrupt cancels it.
  public void handle(String call, byte[] body) {
    String[] parts = call.replace('?', '&').split("&", -1);
    for (int i = 1; i < parts.length; i++) {
      String[] pair = parts[i].split("=", 2);
      if (pair[0].equals("arg")) {
        arguments.add(pair[1]);
      } else {
        options.put(pair[0], pair[1]);
      }
    }
    try {
      run(parts[0], body);
      chunk(new byte[0]);
      write("0\r\n\r\n");
    } catch (KuboError e) {
      write(
          begun
              ? "0\r\nX-Stream-Error: " + e.getMessage() + "\r\n\r\n"
              : "HTTP/1.1 500 Error\r\n\r\n{\"Message\":\""
                  + e.getMessage()
                  + "\",\"Type\":\"error\"}");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void requireAllowed(String argument) {
    if (daemon.blocked.stream().map(Cid::toString).anyMatch(argument::equals)) {
      throw new KuboError("the path is blocked and cannot be provided");
    }
  }

  private void run(String command, byte[] body) throws InterruptedException {
    // A batch of unpins takes effect up to its first blocked CID.
    (command.equals("pin/rm") ? arguments.subList(0, 1) : arguments).forEach(this::requireAllowed);
    if (isOnGuard(command, arguments.isEmpty() ? "" : arguments.getFirst())) {
      runOnGuard(command);
      return;
    }
    switch (command) {
      case "id" ->
          json(
              "{'ID':'"
                  + daemon.id()
                  + "','Addresses':['/ip4/192.0.2.1/tcp/4001'],'AgentVersion':'kubo/0.40.1'}");

      case "repo/stat" ->
          json(
              "{'RepoSize':"
                  + daemon.disk.usedBytes()
                  + ",'StorageMax':"
                  + daemon.disk.storageMax
                  + "}");
      case "config" -> json("{'Value':null}");
      case "diag/sys" -> json("{'environment':{'IPFS_PATH':'/simulated'}}");
      case "repo/gc" -> collect();
      case "repo/verify" -> dropBadBlocks();
      case "swarm/peers" ->
          array(
              "Peers",
              daemon.swarm.neighbors(daemon).map(other -> "{'Peer':'" + other.id() + "'}"));
      case "swarm/connect" -> connect();
      case "swarm/disconnect" -> json("{'Strings':[]}");
      case "pin/add" -> pin();
      case "pin/rm" -> {
        if (cid().multihash().code() == Multihash.IDENTITY) {
          daemon.awaitCollection();
          throw new KuboError("not pinned or pinned indirectly");
        }
        for (Block root : roots()) {
          requireAllowed(root.cid().toString());
          daemon.unpin(root, () -> listener.unpinning(root));
        }
        array("Pins", arguments.stream().map(cid -> "'" + cid + "'"));
      }
      case "pin/ls" -> listPins();
      case "pin/verify" ->
          daemon.brokenPins().forEach(root -> json("{'Cid':'" + root.cid() + "'}"));
      case "refs" -> roots().forEach(this::refs);
      case "refs/local" ->
          List.copyOf(daemon.disk.files.keySet())
              .forEach(hash -> json("{'Ref':'" + Cid.v1(Cid.RAW, hash) + "','Err':''}"));
      case "dag/stat" -> measure();
      case "dag/export" -> export();
      case "dag/import" -> importCar(body);
      case "block/stat" -> json("{'Size':" + block().length + "}");
      case "block/get" -> {
        detect(cid().multihash());
        chunk(block());
        daemon.inspections.merge(cid().multihash(), 1, Integer::sum);
      }
      case "block/put" -> put(body);
      case "cat" -> cat();
      default ->
          throw new UnsupportedOperationException("the model of Kubo has no command " + command);
    }
  }

  /// Returns whether a call names an inline node that is to be pinned, and not read as a file.
  public static boolean isOnGuard(String command, String arguments) {
    return arguments.contains("bafya") && !command.equals("cat");
  }

  private void runOnGuard(String command) throws InterruptedException {
    if (Stream.of("gc", "purge", "upload", "probe").anyMatch(this::hasLabel)) {
      runOnCollectionGuard(command);
      return;
    }
    Block block = Contents.of(inlineLink()).alone();
    switch (command) {
      case "refs" -> daemon.read(block.cid());
      case "pin/add" -> {
        daemon.pinGuard(cid(), block);
        json("{'Pins':['" + cid() + "']}");
      }
      case "pin/ls", "pin/rm" -> {
        if (!daemon.disk.guards.containsKey(cid())) {
          throw new KuboError("path '" + cid() + "' is not pinned");
        }
        if (command.equals("pin/rm")) {
          listener.unguarding(block);
          daemon.disk.guards.remove(cid());
        }
        json("{}");
      }
      default ->
          throw new UnsupportedOperationException("the model of Kubo has no inline " + command);
    }
  }

  private void runOnCollectionGuard(String command) throws InterruptedException {
    if (command.equals("pin/add") && cid().multihash().digest()[0] != 0x12) {
      daemon.awaitCollection();
      daemon.disk.collectionGuards.put(cid(), List.of());
    } else if (command.equals("pin/add") && hasLabel("upload")) {
      daemon.pinUploadGuard(cid(), Contents.of(inlineLink()));
    } else if (command.equals("pin/add")) {
      daemon.pinCollectionGuard(cid(), inlineLink());
    } else if (command.equals("pin/rm")) {
      daemon.awaitCollection();
    }
    if (!daemon.disk.collectionGuards.containsKey(cid())) {
      throw new KuboError("path '" + cid() + "' is not pinned");
    }
    if (command.equals("pin/rm")) {
      daemon.disk.collectionGuards.remove(cid());
    }
    json("{'Pins':['" + cid() + "']}");
  }

  private boolean hasLabel(String label) {
    return new String(cid().multihash().digest(), ISO_8859_1).contains("pinfold " + label);
  }

  private Cid inlineLink() {
    byte[] encoded = cid().multihash().digest();
    return Cid.of(Arrays.copyOfRange(encoded, 4, 4 + encoded[3]));
  }

  private Cid cid() {
    return Cid.parse(arguments.getFirst());
  }

  private List<Block> roots() {
    return arguments.stream().map(Cid::parse).map(Contents::of).toList();
  }

  private boolean isSet(String option) {
    return "true".equals(options.get(option));
  }

  private byte[] block() throws InterruptedException {
    return isSet("offline") ? daemon.read(cid()) : daemon.get(cid());
  }

  private void detect(Multihash hash) {
    Repository.BlockFile file = daemon.disk.files.get(hash);
    if (file != null && file.undetected() && file.readable()) {
      listener.detecting();
      daemon.disk.markDetected(hash);
    }
  }

  private void collect() throws InterruptedException {
    Consumer<Block> observer = listener.collecting();
    daemon.collect(
        hash -> {
          Cid cid = Cid.v1(Cid.RAW, hash);
          if (Contents.of(cid) != null) {
            observer.accept(Contents.of(cid));
          }
          json("{'Key':{'/':'" + cid + "'}}");
        });
  }

  private void measure() {
    if (roots().stream().mapToLong(daemon::measure).sum() == 0) {
      throw new KuboError("cannot measure DAGs without bytes");
    }
    roots().stream()
        .flatMap(root -> root.dag().stream())
        .forEach(block -> daemon.inspections.merge(block.cid().multihash(), 1, Integer::sum));
    array(
        "DagStats",
        roots().stream()
            .map(root -> "{'Cid':'" + root.cid() + "','Size':" + daemon.measure(root) + "}"));
  }

  private void connect() {
    if (daemon
        .swarm
        .neighbors(daemon)
        .noneMatch(other -> arguments.getFirst().endsWith(other.id()))) {
      throw new KuboError("failed to dial");
    }
    json("{'Strings':[]}");
  }

  private void pin() throws InterruptedException {
    boolean direct = "false".equals(options.get("recursive"));
    Thread ticker = isSet("progress") ? daemon.process().start(this::reportProgress) : null;
    try {
      for (Block root : roots()) {
        if (!isSet("offline") || daemon.disk.file(root) != null) {
          listener.pinning(direct ? root.alone() : root);
        }
        daemon.pin(
            direct ? root.alone() : root,
            isSet("offline"),
            bytes -> {
              blocksFetched++;
              bytesFetched += bytes;
            });
        daemon.disk.pinNames.put(root.cid(), options.getOrDefault("name", ""));
      }
    } finally {
      if (ticker != null) {
        ticker.interrupt();
      }
    }
    array("Pins", arguments.stream().map(cid -> "'" + cid + "'"));
  }

  /// Kubo reports twice a second. The model slows down, to save processor time.
  private void reportProgress() {
    try {
      for (long pause = Scheduler.SECOND / 2;
          ;
          pause = Math.min(2 * pause, 15 * Scheduler.SECOND)) {
        new WaitQueue().await(pause);
        json(
            blocksFetched == 0
                ? "{}"
                : "{'Progress':" + blocksFetched + ",'Bytes':" + bytesFetched + "}");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void listPins() throws InterruptedException {
    String type = options.get("type");
    List<Block> pins =
        daemon.disk.pins.stream()
            .filter(root -> root.direct() == type.equals("direct"))
            .map(Block::whole)
            .toList();
    if (arguments.isEmpty()) {
      daemon.pause();
      if (type.equals("recursive")) {
        Stream.concat(
                daemon.disk.guards.keySet().stream(),
                daemon.disk.collectionGuards.keySet().stream())
            .forEach(guard -> json("{'Cid':'" + guard + "','Type':'recursive'}"));
      }
      pins.forEach(root -> json("{'Cid':'" + root.cid() + "','Type':'" + type + "'}"));
    } else if (pins.containsAll(roots())) {
      String name = isSet("names") ? daemon.disk.pinNames.getOrDefault(cid(), "") : "";
      json("{'Keys':{'%s':{'Type':'%s','Name':'%s'}}}".formatted(cid(), type, name));
    } else {
      throw new KuboError("path '" + arguments.getFirst() + "' is not pinned");
    }
  }

  private void refs(Block root) {
    boolean rootRead = false;
    try {
      daemon.read(root.cid());
      rootRead = true;
      daemon.measure(root);
      root.dag().stream().skip(1).forEach(block -> json("{'Ref':'" + block.cid() + "','Err':''}"));
    } catch (KuboError e) {
      json("{'Ref':'','Err':'" + (rootRead ? "failed to fetch all nodes" : e.getMessage()) + "'}");
    }
  }

  /// Sends the blocks in depth-first order. A block that is missing or corrupt ends the file.
  private void export() {
    Block root = Contents.of(cid());
    for (Block block : root.dag()) {
      if (!Arrays.equals(daemon.read(block.cid()), block.data())) {
        throw new KuboError("hash mismatch");
      }
      byte[] car = CarBlocks.single(block.cid(), block.data());
      chunk(Arrays.copyOfRange(car, block.equals(root) ? 0 : 1 + car[0], car.length));
    }
  }

  /// Skips the blocks that have a file, as Kubo does if their keys are cached.
  private void importCar(byte[] multipart) throws InterruptedException {
    for (Map.Entry<Cid, byte[]> block : CarBlocks.select(part(multipart), _ -> true).entrySet()) {
      Multihash hash = block.getKey().multihash();
      if (!hash.equals(Block.hash(block.getValue(), 32))) {
        throw new KuboError("mismatch in content integrity");
      }
      if (!daemon.disk.files.containsKey(hash)) {
        daemon.pause();
        daemon.store(block.getKey(), block.getValue());
      }
    }
  }

  /// Returns the content of the only part of a multipart body.
  public static byte[] part(byte[] multipart) {
    String text = new String(multipart, ISO_8859_1);
    return Arrays.copyOfRange(multipart, text.indexOf("\r\n\r\n") + 4, text.lastIndexOf("\r\n--"));
  }

  private void put(byte[] multipart) {
    byte[] data = part(multipart);
    daemon.put(Block.hash(data, Integer.parseInt(options.getOrDefault("mhlen", "32"))), data);
    json("{'Size':" + data.length + "}");
  }

  /// Reads an inline file with one raw leaf. Kubo fetches a leaf whose local read fails for any
  /// reason.
  private void cat() throws InterruptedException {
    Cid leaf = inlineLink();
    try {
      chunk(daemon.get(leaf));
    } catch (KuboError _) {
      daemon.put(leaf.multihash(), daemon.download(leaf.multihash()));
      chunk(daemon.read(leaf));
    }
  }

  /// `repo verify --drop` also removes intact blocks that it cannot read.
  private void dropBadBlocks() {
    for (Block block : Contents.BLOCKS) {
      Repository.BlockFile file = daemon.disk.file(block);
      if (isSet("drop") && file != null && !(file.intact() && file.readable())) {
        listener.removing(block);
        daemon.disk.files.remove(block.cid().multihash());
      }
    }
  }

  private void array(String field, Stream<String> items) {
    json(items.collect(Collectors.joining(",", "{'" + field + "':[", "]}")));
  }

  private void json(String singleQuoted) {
    chunk((singleQuoted.replace('\'', '"') + "\n").getBytes(UTF_8));
  }

  private void chunk(byte[] data) {
    if (!begun) {
      begun = true;
      write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
    }
    if (data.length > 0) {
      write(Integer.toHexString(data.length) + "\r\n" + new String(data, ISO_8859_1) + "\r\n");
    }
  }

  private void write(String text) {
    out.accept(text.getBytes(ISO_8859_1));
  }
}
