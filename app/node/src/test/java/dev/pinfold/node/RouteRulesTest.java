package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.http.Access;
import dev.pinfold.http.ForwardingPolicy;
import dev.pinfold.http.Handler;
import dev.pinfold.http.Route;
import dev.pinfold.http.Routes;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.limit.BodyLimit;
import dev.pinfold.node.role.RoleApis;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// Checks the route declarations of all APIs against the rules for permissions, bodies and
/// failover. A route that is an exception to a safe default must be listed here.
class RouteRulesTest {

  private static final List<String> APIS = List.of("admin", "cluster", "ipfs-proxy", "pinning");

  /// Returns the routes that an API declares.
  static List<Route> declared(String api) {
    return RoleApis.declared(api, Parts.ALL);
  }

  /// Returns the matching routes of all APIs, sorted, as in `admin GET /v1/pins`.
  private static List<String> routes(Predicate<Route> condition) {
    return APIS.stream()
        .flatMap(
            api -> declared(api).stream().filter(condition).map(route -> api + " " + route.name()))
        .sorted()
        .toList();
  }

  private static void assertRoutes(String expected, Predicate<Route> condition) {
    assertEquals(expected.lines().toList(), routes(condition));
  }

  private static boolean isGet(Route route) {
    return route.name().startsWith("GET ");
  }

  @Test
  void onlyGreetingsHealthChecksDescriptionsAndPublishedPinsetsNeedNoCredentials() {
    String harmless =
        "GET /(health(/live|/ready)?|openapi.yaml|console/.*|pinsets/.*)?" + "|OPTIONS /v1/uploads";
    assertRoutes("", route -> (route.access() == Access.OPEN) != route.name().matches(harmless));
    assertRoutes("admin GET /metrics", route -> route.access() == Access.LOCAL_OR_READ);
  }

  @Test
  void theseRoutesAreAuthorizedByASecretInTheirPath() {
    assertRoutes(
        """
        admin DELETE /v1/uploads/{secret}
        admin GET /v1/uploads/{secret}
        admin OPTIONS /v1/upload-urls/{secret}
        admin PATCH /v1/uploads/{secret}
        admin POST /v1/upload-urls/{secret}
        admin POST /v1/uploads/{secret}
        """,
        route -> route.access() == Access.URL_SECRET);
  }

  @Test
  void theReadPermissionChangesNoData() {
    assertRoutes(
        """
        admin DELETE /v1/session
        admin POST /v1/owners/{owner}/bulk/status
        admin POST /v1/session
        cluster POST /token
        ipfs-proxy POST /api/v0/pin/ls
        ipfs-proxy POST /api/v0/pin/ls/{arg...}
        ipfs-proxy POST /api/v0/version
        pinning POST /bulk/statuses
        pinning POST /token
        """,
        route -> !isGet(route) && route.access().needs() == Right.READ);
  }

  /// Each line gives the form, the maximum bytes and the maximum lines. Clients rely on them.
  @Test
  void theseRoutesReadABody() {
    List<String> limits = new ArrayList<>();
    for (String api : APIS) {
      for (Route route : declared(api)) {
        BodyLimit body = route.body();
        if (!body.equals(BodyLimit.NONE)) {
          limits.add(
              "%s %s %s %s %s"
                  .formatted(api, route.name(), body.form(), body.bytesMax(), body.linesMax()));
        }
      }
    }
    assertEquals(
        """
        admin DELETE /v1/owners/{owner}/pins/{cid} WHOLE 262144 0
        admin PATCH /v1/move WHOLE 4096 0
        admin PATCH /v1/owners/{name} WHOLE 16384 0
        admin PATCH /v1/owners/{name}/gateway WHOLE 16384 0
        admin PATCH /v1/owners/{name}/webhooks/{id} WHOLE 16384 0
        admin PATCH /v1/requests/{id} WHOLE 262144 0
        admin PATCH /v1/shards/homes/{name} WHOLE 16384 0
        admin PATCH /v1/tracked-names/{id} WHOLE 16384 0
        admin PATCH /v1/uploads/{secret} STREAMED 0 0
        admin POST /v1/denylist/removals WHOLE 131072 0
        admin POST /v1/import STREAMED 0 0
        admin POST /v1/jobs WHOLE 2097152 0
        admin POST /v1/move WHOLE 4096 0
        admin POST /v1/owners WHOLE 16384 0
        admin POST /v1/owners/{name}/hand-over WHOLE 16384 0
        admin POST /v1/owners/{name}/links WHOLE 16384 0
        admin POST /v1/owners/{name}/tokens WHOLE 16384 0
        admin POST /v1/owners/{name}/webhooks WHOLE 16384 0
        admin POST /v1/owners/{name}/webhooks/{id}/replay WHOLE 16384 0
        admin POST /v1/owners/{owner}/bulk/pin LINES 131072 0
        admin POST /v1/owners/{owner}/bulk/status LINES 131072 0
        admin POST /v1/owners/{owner}/bulk/unpin LINES 131072 0
        admin POST /v1/peers/{peer}/acks LINES 65536 1000
        admin POST /v1/peers/{peer}/denied WHOLE 1126400 0
        admin POST /v1/peers/{peer}/drift LINES 65536 1000
        admin POST /v1/peers/{peer}/enrollment WHOLE 4096 0
        admin POST /v1/peers/{peer}/exports/{id} STREAMED 0 0
        admin POST /v1/peers/{peer}/other-pins/remove WHOLE 131072 0
        admin POST /v1/requests WHOLE 262144 0
        admin POST /v1/shards/homes/{name}/moves WHOLE 16384 0
        admin POST /v1/tokens WHOLE 16384 0
        admin POST /v1/tracked-names WHOLE 16384 0
        admin POST /v1/upload-urls WHOLE 16384 0
        admin POST /v1/upload-urls/{secret} STREAMED 0 0
        admin POST /v1/uploads STREAMED 0 0
        admin POST /v1/uploads/{secret} STREAMED 0 0
        admin PUT /v1/clock WHOLE 4096 0
        admin PUT /v1/cluster/members/{name} WHOLE 4096 0
        admin PUT /v1/owners/{owner}/pins/{cid} WHOLE 262144 0
        admin PUT /v1/peers/{peer} WHOLE 262144 0
        admin PUT /v1/peers/{peer}/gateway WHOLE 4096 0
        admin PUT /v1/peers/{peer}/mode WHOLE 4096 0
        admin PUT /v1/peers/{peer}/other-pins WHOLE 524288 0
        admin PUT /v1/peers/{peer}/scrub WHOLE 262144 0
        admin PUT /v1/peers/{peer}/tags WHOLE 262144 0
        admin PUT /v1/publications/{name} WHOLE 4096 0
        admin PUT /v1/rebalance WHOLE 4096 0
        admin PUT /v1/shards/homes/{name} WHOLE 16384 0
        admin PUT /v1/shards/shares WHOLE 16384 0
        cluster POST /add STREAMED 0 0
        cluster POST /peers WHOLE 65536 0
        ipfs-proxy * * STREAMED 0 0
        ipfs-proxy POST /api/v0/add STREAMED 0 0
        ipfs-proxy POST /api/v0/block/put STREAMED 0 0
        ipfs-proxy POST /api/v0/dag/import STREAMED 0 0
        ipfs-proxy POST /api/v0/dag/put STREAMED 0 0
        ipfs-proxy POST /api/v0/pin/add WHOLE 0 0
        ipfs-proxy POST /api/v0/pin/add/{arg...} WHOLE 0 0
        ipfs-proxy POST /api/v0/pin/ls WHOLE 0 0
        ipfs-proxy POST /api/v0/pin/ls/{arg...} WHOLE 0 0
        ipfs-proxy POST /api/v0/pin/rm WHOLE 0 0
        ipfs-proxy POST /api/v0/pin/rm/{arg...} WHOLE 0 0
        ipfs-proxy POST /api/v0/pin/update WHOLE 0 0
        ipfs-proxy POST /api/v0/pin/update/{arg...} WHOLE 0 0
        ipfs-proxy POST /api/v0/repo/stat STREAMED 0 0
        ipfs-proxy POST /api/v0/version STREAMED 0 0
        pinning POST /bulk/pins LINES 65536 0
        pinning POST /bulk/statuses LINES 65536 0
        pinning POST /bulk/unpins LINES 65536 0
        pinning POST /pins WHOLE 1048576 0
        pinning POST /pins/{requestid} WHOLE 1048576 0
        """
            .lines()
            .toList(),
        limits.stream().sorted().toList());
  }

  @Test
  void aWriteWithoutABodyLimitCannotBeDeclared() {
    Routes<Handler> routes = new Routes<>();
    assertThrows(
        IllegalArgumentException.class,
        () -> routes.add("POST /x", Access.PIN, ForwardingPolicy.ONCE, handler -> handler));
  }

  @Test
  void followersServeOnlyReads() {
    assertRoutes("", route -> route.forwarding() == ForwardingPolicy.FOLLOWER && !isGet(route));
  }

  @Test
  void followersServeNoRouteOfAnOptionalPart() {
    List<Route> ofParts =
        Parts.ALL.stream().flatMap(part -> part.routes().declared().stream()).toList();
    assertRoutes(
        "", route -> route.forwarding() == ForwardingPolicy.FOLLOWER && ofParts.contains(route));
  }

  @Test
  void everyReadOfTheThreeApisIsRetried() {
    assertRoutes(
        "ipfs-proxy GET /health/live",
        route -> route.forwarding() == ForwardingPolicy.ONCE && isGet(route));
  }

  @Test
  void theseWritesAreIdempotent() {
    assertRoutes(
        """
        admin DELETE /v1/cluster/members/{name}
        admin DELETE /v1/feeds/{name}/rebuild
        admin DELETE /v1/session
        admin OPTIONS /v1/upload-urls/{secret}
        admin OPTIONS /v1/uploads
        admin POST /v1/cluster/compare
        admin POST /v1/cluster/transfer
        admin POST /v1/feeds/{name}/check
        admin POST /v1/feeds/{name}/pause
        admin POST /v1/feeds/{name}/rebuild
        admin POST /v1/feeds/{name}/resume
        admin POST /v1/gc/pause
        admin POST /v1/gc/resume
        admin POST /v1/jobs/{id}/stop
        admin POST /v1/owners/{owner}/bulk/status
        admin POST /v1/peers/{peer}/acks
        admin POST /v1/peers/{peer}/denied
        admin POST /v1/peers/{peer}/drift
        admin POST /v1/peers/{peer}/enrollment
        admin POST /v1/peers/{peer}/scrub
        admin POST /v1/session
        admin POST /v1/tracked-names/{id}/refresh
        admin PUT /v1/clock
        admin PUT /v1/cluster/members/{name}
        admin PUT /v1/peers/{peer}
        admin PUT /v1/peers/{peer}/gateway
        admin PUT /v1/peers/{peer}/mode
        admin PUT /v1/peers/{peer}/other-pins
        admin PUT /v1/peers/{peer}/scrub
        admin PUT /v1/peers/{peer}/tags
        admin PUT /v1/rebalance
        cluster POST /token
        ipfs-proxy POST /api/v0/pin/ls
        ipfs-proxy POST /api/v0/pin/ls/{arg...}
        pinning POST /bulk/statuses
        pinning POST /token
        """,
        route -> route.forwarding() == ForwardingPolicy.RETRY && !isGet(route));
  }

  /// `RelayedOperationsTest` checks that these apply an operation once.
  @Test
  void everyChangeOfOnePinIsRetriedAsAnOperation() {
    assertRoutes(
        """
        admin DELETE /v1/owners/{owner}/pins/{cid}
        admin DELETE /v1/requests/{id}
        admin PATCH /v1/requests/{id}
        admin POST /v1/requests
        admin PUT /v1/owners/{owner}/pins/{cid}
        cluster DELETE /pins/{cid}
        cluster DELETE /pins/{keyType:ipfs|ipns|ipld}/{path...}
        cluster POST /pins/{cid}
        cluster POST /pins/{keyType:ipfs|ipns|ipld}/{path...}
        ipfs-proxy POST /api/v0/pin/add
        ipfs-proxy POST /api/v0/pin/add/{arg...}
        ipfs-proxy POST /api/v0/pin/rm
        ipfs-proxy POST /api/v0/pin/rm/{arg...}
        pinning DELETE /pins/{requestid}
        pinning POST /pins
        pinning POST /pins/{requestid}
        """,
        route -> route.forwarding() == ForwardingPolicy.OPERATION);
  }
}
