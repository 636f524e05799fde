package dev.pinfold.fleet.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.agent.Agent;
import dev.pinfold.agent.protocol.HttpCoordinator;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.RpcHandler;
import dev.pinfold.fleet.runtime.Pipe;
import dev.pinfold.fleet.runtime.SimulatedProcess;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One run of the real agent, and its connections to the server and the daemon.
final class AgentProcess extends SimulatedProcess implements AgentIo.Caller {
  private static final JsonMapper JSON = new JsonMapper();
  private static final URI SERVER = URI.create("http://server.invalid");
  private static final Pattern BACKUP_READ = Pattern.compile("/backup/(\\w+)");
  private static final Duration PROBE = Duration.ofSeconds(6);
  private static final Duration VERIFY = Duration.ofMinutes(5);

  final Host host;
  final Map<Block, Safety.Handout> unpins = new HashMap<>();
  final Map<Block, Safety.Handout> narrowings = new HashMap<>();

  /// The replicas that this run has reported as pinned, and whose sizes it has yet to report.
  final Set<Block> unmeasured = new HashSet<>();

  private final World world;
  private final Agent agent;
  private final int serverChoice;
  private final RpcHandler.Listener listener;

  /// Whether the server rejected the last heartbeat until the agent restarts.
  boolean removed;

  /// When the agent first received the ID of its latest garbage collection.
  long collectionOrdered;

  private String collection = "";

  AgentProcess(World world, Host host, String peer) {
    super(world.scheduler, peer);
    this.world = world;
    this.host = host;
    this.serverChoice = world.scheduler.random().nextInt(world.settings.servers());
    this.listener = world.safety.listener(this);
    this.agent = call(this::boot);
  }

  private Agent boot() {
    AgentOptions.Times usual = AgentOptions.Times.DEFAULT;
    AgentOptions.Times times =
        new AgentOptions.Times(
            usual.workWait(),
            usual.gather(),
            usual.repeat(),
            PROBE,
            VERIFY,
            usual.close(),
            usual.pauseMin(),
            usual.pauseMax());
    // No socket is opened. The address only tells the agent whether its daemon is local.
    URI daemon =
        URI.create(host.kind == Host.Kind.REMOTE ? "http://kubo.invalid" : "http://127.0.0.1");
    Agent started =
        new Agent(
            new AgentOptions(
                name(),
                name(),
                "pinfold",
                host.location.tags(),
                AgentOptions.Limits.DEFAULT,
                times,
                true,
                AgentOptions.Scrub.DEFAULT,
                new AgentOptions.Disk(
                    null,
                    AgentOptions.Disk.DEFAULT.reservePercent(),
                    host.pool.exists() ? "tank" : null)),
            new KuboClient(daemon, KuboTimeouts.DEFAULT),
            new HttpCoordinator(SERVER, null, Duration.ofSeconds(30)),
            world.scheduler.clock(),
            world.scheduler.random());
    started.start();
    return started;
  }

  void shutDown() {
    resume();
    call(() -> {
      agent.close();
      return true;
    });
  }

  @Override
  public void syncDisk() {
    world.scheduler.delay();
    host.daemon.disk.sync();
  }

  @Override
  public void send(URI base, Request request, Pipe pipe) throws IOException {
    if (base.equals(SERVER)) {
      sendToServer(request, pipe);
    } else {
      world.sendToDaemon(host.daemon, request, listener, pipe);
    }
  }

  private void sendToServer(Request request, Pipe pipe) throws IOException {
    if (host.partitioned) {
      return;
    }
    if (serverChoice >= world.servers.running.size()) {
      throw new ConnectException("Connection refused");
    }

    Servers.Server server = world.servers.running.get(serverChoice);
    String target = request.target();
    if (target.contains("/exports/") || target.contains("/backup/")) {
      transferContent(server, request, pipe);
      return;
    }
    String body = outgoing(target, new String(request.content(), UTF_8));
    pipe.serve(
        server.process(),
        () -> {
          if (request.method().equals("GET")) {
            pipe.cancelOnDisconnect();
          }
          MemoryTransport response = server.handle(request, body.getBytes(UTF_8));
          String answer = response.body();
          world.scheduler.trace(() ->
              String.join(
                  " ",
                  name(),
                  request.method(),
                  target,
                  body,
                  "-> " + response.status(),
                  target.endsWith("/digests") ? "" : answer));
          if (!host.partitioned && !host.dropsResponses) {
            observe(target, response.status(), answer);
            world.scheduler.delay();
            pipe.write(("HTTP/1.1 " + response.status() + " \r\n\r\n" + answer).getBytes(UTF_8));
          }
        });
  }

  private void transferContent(Servers.Server server, Request request, Pipe pipe)
      throws IOException {
    byte[] body =
        request.stream() == null
            ? request.content()
            : world.contentBackups.outgoing(host, request.stream().readAllBytes());
    pipe.serve(
        server.process(),
        () -> {
          Matcher read = BACKUP_READ.matcher(request.target());
          MemoryTransport response =
              read.find()
                  ? world.contentBackups.strangers.read(
                      Cid.parse(read.group(1)),
                      server.services(),
                      () -> server.handle(request, body))
                  : server.handle(request, body);
          world.scheduler.markActive();
          world.scheduler.trace(() -> name() + " " + request.target() + " -> " + response.status());
          if (!host.partitioned && !host.dropsResponses) {
            StringBuilder head = new StringBuilder("HTTP/1.1 " + response.status() + " \r\n");
            response.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
            world.scheduler.delay();
            pipe.write((head + "\r\n").getBytes(UTF_8));
            pipe.write(response.bytes());
          }
        });
  }

  private String outgoing(String target, String body) {
    if (target.endsWith("/acks")) {
      body.lines().map(AgentProcess::parse).forEach(this::observeReport);
      String sent = world.lies.distort(host, body);
      sent.lines()
          .map(AgentProcess::parse)
          .filter(report -> report.path("state").asText().equals("pinned"))
          .forEach(report ->
              world.contentBackups.strangers.reportedPinned(
                  Cid.parse(report.path("cid").asText())));
      return sent;
    }
    if (!target.endsWith("/" + name())) {
      return body;
    }
    ObjectNode heartbeat = parse(body);
    if (heartbeat.at("/ipfs/up").asBoolean()) {
      host.space.report(name(), heartbeat.at("/ipfs/free_bytes").asLong());
    }
    return body;
  }

  private void checkDurable(Block root) {
    Pin pin = world.servers.store.pin(root.cid());
    if (host.kind != Host.Kind.REMOTE && pin != null) {
      world.safety.checkDurable(host.daemon, pin.mode() == PinMode.DIRECT ? root.alone() : root);
    }
  }

  private void observeReport(JsonNode report) {
    Block root = Contents.of(Cid.parse(report.path("cid").asText()));
    if (report.has("size_bytes")) {
      world.quotaStops.sizeReported(name(), root, report.path("epoch").asLong());
    }
    if (report.path("state").asText().equals("pinned")) {
      checkDurable(root);
    }
    if (report.path("state").asText().equals("pinned") && !report.has("size_bytes")) {
      unmeasured.add(root);
    } else {
      unmeasured.remove(root);
    }
  }

  private void observe(String target, int status, String answer) {
    if (target.endsWith("/" + name())) {
      removed = status == 409;
      world.operator.heartbeatAnswered(answer);
      String ordered = status == 200 ? parse(answer).path("gc").asText(collection) : collection;
      if (!ordered.equals(collection)) {
        collection = ordered;
        collectionOrdered = world.scheduler.now();
      }
    } else if (status == 200 && target.endsWith("/drift")) {
      // An adopted replica is also pinned before its size is reported.
      answer
          .lines()
          .map(AgentProcess::parse)
          .filter(item -> item.has("measure"))
          .forEach(item -> unmeasured.add(Contents.of(Cid.parse(item.path("cid").asText()))));
    } else if (status == 200 && (target.contains("/work?") || target.endsWith("/acks"))) {
      for (JsonNode item : answer.lines().map(AgentProcess::parse).toList()) {
        Block root = Contents.of(Cid.parse(item.path("cid").asText()));
        switch (item.path(item.has("now") ? "now" : "action").asText()) {
          case "unpin" -> {
            world.clones.unpinHandedOut(host, root);
            world.safety.unpinHandedOut(this, unpins, root, item.path("epoch").asLong());
          }
          case "pin" -> {
            world.clones.workHandedOut(host);
            world.convergence.pinHandedOut(name(), root);
            world.classes.pinHandedOut(host, root);
            if (item.path("narrow").asBoolean()) {
              world.safety.unpinHandedOut(this, narrowings, root, item.path("epoch").asLong());
            }
          }
          default -> {}
        }
      }
    }
  }

  static ObjectNode parse(String json) {
    try {
      return (ObjectNode) JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
