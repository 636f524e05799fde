package dev.pinfold.acceptance.gateway;

import static dev.pinfold.acceptance.gateway.DrawnSite.pick;
import static dev.pinfold.acceptance.gateway.DrawnSite.pickFrom;

import dev.pinfold.acceptance.gateway.DrawnRequest.Host;
import dev.pinfold.acceptance.gateway.DrawnRequest.Validator;
import dev.pinfold.acceptance.gateway.GatewayModel.Facts;
import dev.pinfold.acceptance.gateway.OracleState.Link;
import dev.pinfold.acceptance.gateway.OracleState.Owner;
import dev.pinfold.acceptance.gateway.OracleState.Takedown;
import dev.pinfold.acceptance.gateway.OracleState.Version;
import dev.pinfold.acceptance.gateway.WireClient.Pause;
import dev.pinfold.acceptance.gateway.WireClient.Protocol;
import dev.pinfold.acceptance.gateway.WireClient.Response;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/// Changes a fleet in rounds, sends drawn requests, and compares each response with [GatewayModel].
///
/// A response that fits only an earlier state counts as stale. Its request is repeated until the
/// response fits the current state, or the earlier state is too old to excuse it.
final class Oracle {
  private static final int VERSIONS_MAX = 3;
  private static final int RULES_MAX = 6;
  private static final int VALIDATORS = 500;

  /// The number of responses of each kind.
  final Map<String, Integer> counts = new TreeMap<>();

  /// The first example of each kind of fault.
  final Map<String, String> faults = new TreeMap<>();

  private final OracleFleet fleet;
  private final Random random;
  private final OracleState state = new OracleState();
  private final Set<Kubo> killed = new HashSet<>();
  private final Map<Kubo, Set<String>> damaged = new HashMap<>();

  /// The entity tags of the latest first requests, oldest first.
  private final List<Validator> validators = new ArrayList<>();

  private final List<Exchange> stale = new ArrayList<>();

  /// The places of this round's changes, which receive half of the requests.
  private final List<Place> changed = new ArrayList<>();

  private int round;

  private record Place(Owner owner, Version version, List<String> path) {}

  private record Root(Version version, boolean pinned) {}

  private record Exchange(WireClient client, DrawnRequest request) {}

  Oracle(OracleFleet fleet, long seed) {
    this.fleet = fleet;
    this.random = new Random(seed);
    fleet.daemons.forEach(daemon -> damaged.put(daemon, new HashSet<>()));
  }

  void run(int rounds, int requestsPerRound) throws Exception {
    for (String name : List.of("alice", "bob", "carol")) {
      Version first = drawVersion();
      Owner owner = new Owner(name, fleet.newOwner(name), first);
      state.owners.add(owner);
      pin(owner, first);
      fleet.awaitReplicas(first.root);
      fleet.callOwner("PATCH", name + "/gateway", Map.of("host", owner.host(), "site", "web"));
    }
    // An owner without a site, whose file is larger than the socket buffers.
    Version video = new Version(DrawnSite.of(DrawnSite.video(random, 9), List.of()));
    Owner viewer = new Owner("video", fleet.newOwner("video"), video);
    pin(viewer, video);
    fleet.awaitReplicas(video.root);
    // A short run would miss most of these combinations.
    for (WireClient client : fleet.direct) {
      for (String header : DrawnRequest.malformedHeaders(new Random(0))) {
        sendMalformed(client, "/ipfs/" + video.root.cid(), header);
      }
    }
    for (round = 0; round < rounds; round++) {
      changed.clear();
      changeSettings();
      Owner owner = state.owners.get(round % state.owners.size());
      Version version = publish(owner);
      request(requestsPerRound / 10);
      fleet.awaitReplicas(version.root);
      // The delay starts only now, because a site waits for a replica.
      owner.site().set(Objects.requireNonNull(version.previous));
      owner.site().set(version);
      damage(new Place(owner, version, List.of()));
      request(requestsPerRound * 4 / 10);
      if (round % 4 == 1) {
        killDuringDownload(viewer, video);
      }
      request(requestsPerRound / 2);
      repeatStale();
      restartKilled();
    }
  }

  private Version drawVersion() {
    while (true) {
      Version version = new Version(DrawnSite.draw(random));
      if (fleet.daemons.stream().allMatch(daemon -> isIntact(daemon, version))) {
        return version;
      }
    }
  }

  private void pin(Owner owner, Version version) throws Exception {
    version.requestId = fleet.pin(owner.token(), version.root);
    version.pinned.set(true);
    owner.versions().add(version);
    owner.site().set(version);
  }

  private Version publish(Owner owner) throws Exception {
    Version version = drawVersion();
    version.previous = owner.site().get();
    pin(owner, version);
    changed.add(new Place(owner, version, List.of()));
    if (owner.versions().size() > VERSIONS_MAX) {
      unpin(owner, owner.versions().getFirst());
    }
    return version;
  }

  private void unpin(Owner owner, Version version) throws Exception {
    fleet.unpin(owner.token(), version.requestId);
    version.pinned.set(false);
    owner.versions().remove(version);
    owner.site().set(owner.versions().getLast());
    changed.add(new Place(owner, version, List.of()));
  }

  private void changeSettings() throws Exception {
    Owner rolledBack = state.owners.get((round + 2) % state.owners.size());
    boolean wanted = random.nextInt(4) == 0 || round == 2 || isLost(rolledBack.site().get());
    if (wanted && rolledBack.versions().size() > 1) {
      unpin(rolledBack, rolledBack.versions().getLast());
    }
    Owner restricted = pickFrom(random, state.owners);
    for (Owner owner : state.owners) {
      boolean closed = owner.name().equals(restricted.name());
      if (owner.restricted().get() != closed) {
        String access = closed ? "restricted" : "public";
        fleet.callOwner("PATCH", owner.name() + "/gateway", Map.of("access", access));
        owner.restricted().set(closed);
      }
    }
    if (random.nextBoolean()) {
      fleet.callOwner("DELETE", restricted.name() + "/links", Map.of());
      restricted.linkKey().set(round + 1);
    }
    restricted.links().subList(0, Math.max(0, restricted.links().size() - 1)).clear();
    Place place = draw(restricted, random);
    for (List<String> path :
        List.of(
            List.<String>of(),
            place.path(),
            List.of("press"),
            List.of(pick(random, "docs", "app")))) {
      sign(place, path);
    }

    List<Takedown> rules = new ArrayList<>(state.denylist.get());
    for (int i = 0; i < 3; i++) {
      rules.add(drawTakedown());
    }
    rules.subList(0, Math.max(0, rules.size() - RULES_MAX)).clear();
    fleet.deny(rules.stream().map(Takedown::line).toList());
    state.denylist.set(rules);
  }

  private void sign(Place place, List<String> path) throws Exception {
    String target = place.version().root.cid() + "/" + String.join("/", path);
    String url =
        fleet
            .callOwner(
                "POST",
                place.owner().name() + "/links",
                Map.of("path", target, "expires_in", "24h"))
            .path("path")
            .asText();
    String signature = url.substring(url.indexOf("access=") + "access=".length());
    place
        .owner()
        .links()
        .add(new Link(place.version(), path, signature, place.owner().linkKey().get()));
    changed.add(new Place(place.owner(), place.version(), path));
  }

  private Takedown drawTakedown() {
    while (true) {
      Place drawn = draw(pickFrom(random, state.owners), random);
      List<String> path =
          random.nextBoolean()
              ? drawn.path()
              : List.of(
                  pick(
                      random,
                      DrawnSite.LARGE,
                      "page.html",
                      "index.html",
                      "404.html",
                      "_redirects"));
      Dag root = drawn.version().root;
      Dag node = root;
      for (String name : path) {
        node = node.entries().getOrDefault(name, node);
      }
      Dag block = pickFrom(random, node.entity().toList());
      // Denylists ignore empty content, and small blocks occur in many versions.
      if (block.block.length < 30 || block.isInline() || (block == root && random.nextInt(4) > 0)) {
        continue;
      }
      changed.add(new Place(drawn.owner(), drawn.version(), path));
      int form = random.nextInt(path.isEmpty() ? 3 : 5);
      if (form < 3) {
        byte[] hash = DigestUtils.sha256(Dag.base58(block.multihash));
        String hashed = "//" + Dag.base58(Dag.join(new byte[] {0x12, 32}, hash));
        return new Takedown(
            List.of("/ipfs/" + block.cid(), "/ipfs/" + block.cidV1(), hashed).get(form), block, "");
      }
      String suffix = form == 3 ? "" : "*";
      return new Takedown(
          "/ipfs/" + root.cidV1() + DrawnRequest.encode(path) + suffix,
          root,
          String.join("/", path) + suffix);
    }
  }

  /// Damages blocks on one holder. In every fourth round, no holder keeps the end of a large file.
  private void damage(Place place) throws IOException {
    Dag root = place.version().root;
    Kubo holder = pickFrom(random, fleet.daemons);
    List<Dag> blocks =
        root.all().filter(block -> block.block.length > 100 && !block.isInline()).toList();
    for (int i = 0; i < 8; i++) {
      damage(holder, pickFrom(random, blocks));
    }
    if (round % 4 == 2) {
      Dag end = root.entries().get(DrawnSite.LARGE).all().toList().getLast();
      for (Kubo daemon : fleet.daemons) {
        damage(daemon, end);
      }
      changed.add(new Place(place.owner(), place.version(), List.of(DrawnSite.LARGE)));
    }
  }

  private void damage(Kubo holder, Dag block) throws IOException {
    Path file = OracleFleet.blockFile(holder, block);
    int position = random.nextInt(block.block.length);
    byte[] flipped = block.block.clone();
    flipped[position] ^= (byte) (1 << random.nextInt(8));
    int form = random.nextInt(4);
    if (!damaged.get(holder).add(block.key)) {
      return;
    }
    if (form == 0) {
      Files.delete(file);
    } else {
      Files.write(
          file,
          form == 1 ? Arrays.copyOf(block.block, position) : flipped,
          StandardOpenOption.TRUNCATE_EXISTING);
    }
  }

  private boolean isIntact(Kubo holder, Version version) {
    return Collections.disjoint(version.keys, damaged.get(holder));
  }

  private void killDuringDownload(Owner owner, Version video) throws Exception {
    Kubo holder = pickFrom(random, fleet.daemons);
    List<String> path = List.of(DrawnSite.LARGE);
    DrawnRequest download =
        new DrawnRequest(
            "GET",
            Host.COMMON,
            owner,
            video,
            path,
            "/ipfs/" + video.root.cid() + DrawnRequest.encode(path),
            pick(random, Map.of(), Map.of("format", "tar")),
            Map.of("Host", DrawnRequest.COMMON_HOST),
            null,
            null);
    killed.add(holder);
    exchange(new Exchange(drawClient(random), download), holder::kill);
    count("killed during a download");
  }

  private void restartKilled() throws Exception {
    for (Kubo holder : killed) {
      holder.restart();
      fleet.awaitReady(holder);
    }
    killed.clear();
  }

  private Place draw(Owner owner, Random random) {
    Version version =
        random.nextBoolean() ? owner.site().get() : pickFrom(random, owner.versions());
    return new Place(owner, version, pickFrom(random, version.site.paths()));
  }

  private WireClient drawClient(Random random) {
    List<WireClient> clients =
        fleet.proxied.isEmpty() || random.nextInt(3) == 0 ? fleet.direct : fleet.proxied;
    // New connections are expensive.
    return random.nextInt(3) == 0
        ? pickFrom(random, clients)
        : pick(random, clients.get(1), clients.getLast());
  }

  private void request(int count) throws Exception {
    // The servers close connections that have been idle.
    for (WireClient client :
        Stream.concat(fleet.direct.stream(), fleet.proxied.stream()).toList()) {
      client.close();
    }
    for (int i = 0; i < count; i++) {
      // Responses influence which request is drawn, but not the later ones.
      Random own = new Random(random.nextLong());
      WireClient client = drawClient(own);
      Place place = draw(pickFrom(own, state.owners), own);
      int slot = own.nextInt(VALIDATORS);
      Validator validator = validators.isEmpty() ? null : validators.get(slot % validators.size());
      int choice = own.nextInt(100);
      if (choice < 2) {
        Dag root = place.version().root;
        if (own.nextInt(3) == 0) {
          sendMalformed(client, DrawnRequest.malformedTarget(own, root), "Accept: */*");
        } else {
          sendMalformed(
              client, "/ipfs/" + root.cid(), pickFrom(own, DrawnRequest.malformedHeaders(own)));
        }
      } else if (choice < 20 && validator != null && isUnambiguous(validator)) {
        exchange(new Exchange(client, DrawnRequest.revalidate(own, validator)), () -> {});
      } else if (choice < 30 && validator != null) {
        exchange(
            new Exchange(client, validators.getLast().request().withoutConditions(own)), () -> {});
      } else {
        if (own.nextBoolean()) {
          Place near = pickFrom(own, changed);
          List<String> path = near.path();
          List<String> parent = path.subList(0, Math.max(0, path.size() - 1));
          place =
              new Place(
                  near.owner(),
                  near.version(),
                  pick(own, path, path, parent, pickFrom(own, near.version().site.paths())));
        }
        DrawnRequest request =
            DrawnRequest.draw(own, state.owners, place.owner(), place.version(), place.path());
        Validator learned = exchange(new Exchange(client, request), () -> {});
        if (learned != null) {
          validators.add(learned);
          validators.subList(0, Math.max(0, validators.size() - VALIDATORS)).clear();
        }
      }
    }
  }

  /// Tiny content can recur in another version, whose entity tag may then be the same or not.
  private static boolean isUnambiguous(Validator validator) {
    return validator.request().host() != Host.SITE
        || validator.source().getFirst().all().anyMatch(block -> block.size > 1);
  }

  private void sendMalformed(WireClient client, String target, String header) throws Exception {
    List<String> headers = List.of("Host: " + DrawnRequest.COMMON_HOST, header);
    Response response = client.send("GET", target, headers, () -> {});
    client.close();
    // HTTP/2 may reject a malformed request by resetting its stream.
    if (Set.of(400, 414, 431).contains(response.status)
        || (response.status == 0 && client.protocol == Protocol.HTTP_2)) {
      count("malformed");
    } else {
      fault(
          "malformed " + response.status + " " + client.protocol,
          client,
          (target + " " + headers).replaceAll("(.{1,5})\\1{20,}+", "$1..."),
          response);
    }
  }

  private void repeatStale() throws Exception {
    while (!stale.isEmpty()) {
      Exchange next = stale.removeLast();
      int waiting = stale.size();
      exchange(next, () -> {});
      if (stale.size() > waiting) {
        Thread.sleep(200);
      }
    }
  }

  /// Sends a request and judges its response. Returns its entity tag, if the content is known.
  private @Nullable Validator exchange(Exchange exchange, Pause pause) throws Exception {
    DrawnRequest request = exchange.request();
    WireClient client = exchange.client();
    List<Facts> current = facts(request, false);
    List<Facts> recent = facts(request, true);
    Response response =
        client.send(request.method(), request.target(), request.headerLines(), pause);
    List<String> differences = new ArrayList<>();
    for (Facts facts : current) {
      Expected expected = match(exchange, facts, response, differences);
      if (expected != null) {
        passed(exchange, expected, response, intactHolders(facts.version()));
        return expected.hasContent() && identifies(exchange, facts, response)
            ? new Validator(request, response.header("ETag"), expected.source)
            : null;
      }
    }
    if (recent.stream()
        .anyMatch(facts -> match(exchange, facts, response, new ArrayList<>()) != null)) {
      count("stale");
      stale.add(exchange);
      return null;
    }
    Facts facts = current.getFirst();
    String context =
        "%s\n  rules %s\n  denied %s\n  restricted %s, intact holders %d"
            .formatted(
                request,
                facts.version().site.rules(),
                facts.denylist().stream().map(Takedown::line).toList(),
                facts.restricted(),
                intactHolders(facts.version()));
    fault(response.status + " instead of " + differences.getFirst(), client, context, response);
    return null;
  }

  /// Returns whether a response is a whole body that no other version of the site could have sent.
  private boolean identifies(Exchange exchange, Facts facts, Response response) {
    return response.status == 200
        && response.complete
        && exchange.request().method().equals("GET")
        && roots(exchange.request(), true).stream()
            .filter(root -> root.version() != facts.version())
            .map(root ->
                new Facts(root.version(), true, facts.restricted(), facts.linkKey(), List.of()))
            .allMatch(other -> match(exchange, other, response, new ArrayList<>()) == null);
  }

  /// Returns the expectation that a response meets. Otherwise it adds the differences.
  private @Nullable Expected match(
      Exchange exchange, Facts facts, Response response, List<String> differences) {
    DrawnRequest request = exchange.request();
    boolean mayFail = intactHolders(facts.version()) == 0;
    List<Expected> acceptable =
        new ArrayList<>(GatewayModel.expect(request, facts, exchange.client().scheme()).reversed());
    if (mayFail) {
      Stream.of(502, 503, 504)
          .forEach(status -> acceptable.add(new Expected("unavailable", status)));
    }
    for (Expected expected : acceptable) {
      String difference = expected.difference(response, request.method().equals("HEAD"), mayFail);
      if (difference == null) {
        return expected;
      }
      differences.add(expected + ": " + difference);
    }
    return null;
  }

  private long intactHolders(Version version) {
    return fleet.daemons.stream()
        .filter(holder -> !killed.contains(holder) && isIntact(holder, version))
        .count();
  }

  private void passed(Exchange exchange, Expected expected, Response response, long intact) {
    if (!response.complete) {
      count(expected.aborted ? "aborted by a takedown" : "aborted without an intact holder");
      return;
    }
    count(expected.kind);
    count(
        (fleet.proxied.contains(exchange.client()) ? "nginx " : "direct ")
            + exchange.client().protocol);
    if (expected.hasContent() && intact > 0 && intact < fleet.daemons.size()) {
      count("complete despite a lost holder");
    }
    if (expected.hasContent() && exchange.request().link() != null) {
      count("complete with a link");
    }
    if (response.header("X-Cache").equals("HIT")) {
      count("nginx cache hit");
    }
  }

  /// Returns the states that the gateway may have.
  ///
  /// @param earlier whether changes may still be on their way
  private List<Facts> facts(DrawnRequest request, boolean earlier) {
    List<Facts> all = new ArrayList<>();
    for (Root root : roots(request, earlier)) {
      for (boolean restricted : request.owner().restricted().visible(earlier)) {
        for (int key : request.owner().linkKey().visible(earlier)) {
          for (List<Takedown> rules : state.denylist.visible(earlier)) {
            all.add(new Facts(root.version(), root.pinned(), restricted, key, rules));
          }
        }
      }
    }
    return all;
  }

  /// A site is its newest version with a replica, and a damaged replica may no longer count.
  private List<Root> roots(DrawnRequest request, boolean earlier) {
    if (request.host() != Host.SITE) {
      Version version = request.version();
      return version.pinned.visible(earlier).stream().map(is -> new Root(version, is)).toList();
    }
    List<Root> roots = new ArrayList<>();
    for (Version newest : request.owner().site().visible(earlier)) {
      roots.add(new Root(newest, true));
      for (Version version = newest;
          version != null && (isLost(version) || !version.pinned.get());
          version = version.previous) {
        Version older = version.previous;
        if (older == null || older.pinned.visible(earlier).contains(true)) {
          roots.add(older == null ? new Root(newest, false) : new Root(older, true));
        }
      }
    }
    return List.copyOf(roots);
  }

  private boolean isLost(Version version) {
    return fleet.daemons.stream().noneMatch(holder -> isIntact(holder, version));
  }

  private void count(String kind) {
    counts.merge(kind, 1, Integer::sum);
  }

  private void fault(String kind, WireClient client, String request, Response response) {
    count("FAULT " + kind);
    String route = fleet.proxied.contains(client) ? "through nginx" : "directly";
    faults.putIfAbsent(
        kind,
        "%s\n  round %d, %s %s: %s\n  %s"
            .formatted(kind, round, client.protocol, route, request, response));
  }
}
