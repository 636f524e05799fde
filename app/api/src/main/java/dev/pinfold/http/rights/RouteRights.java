package dev.pinfold.http.rights;

import dev.pinfold.http.auth.Right;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// The permission that each route requires. An API fails to start if one of its routes is missing
/// here.
public final class RouteRights {

  /// The IPFS Cluster API. Its users have all permissions, but a suspended user may only read.
  public static final Map<String, Right> CLUSTER =
      table(
          """
          none        GET     /
          none        GET     /health
          none        GET     /health/live
          none        GET     /openapi.yaml
          read        GET     /id
          read        GET     /version
          read        GET     /peers
          read        GET     /health/graph
          read        GET     /health/alerts
          read        GET     /health/bandwidth
          read        GET     /monitor/metrics
          read        GET     /monitor/metrics/{name}
          read        GET     /allocations
          read        GET     /allocations/{cid}
          read        GET     /pins
          read        GET     /pins/{cid}
          read        POST    /token
          pin         POST    /add
          pin         POST    /pins/{cid}
          pin         DELETE  /pins/{cid}
          pin         POST    /pins/{keyType:ipfs|ipns|ipld}/{path...}
          pin         DELETE  /pins/{keyType:ipfs|ipns|ipld}/{path...}
          pin         POST    /pins/{cid}/recover
          pin         POST    /pins/recover
          administer  POST    /peers
          administer  DELETE  /peers/{peer}
          administer  POST    /ipfs/gc
          """);

  /// The Pinning Service API.
  public static final Map<String, Right> PINNING =
      table(
          """
          none        GET     /
          none        GET     /health
          none        GET     /health/live
          none        GET     /openapi.yaml
          read        GET     /pins
          read        GET     /pins/{requestid}
          read        POST    /bulk/statuses
          pin         POST    /pins
          pin         POST    /pins/{requestid}
          pin         DELETE  /pins/{requestid}
          pin         POST    /bulk/pins
          pin         POST    /bulk/unpins
          """);

  /// The admin API. Agent routes require `pin`.
  public static final Map<String, Right> ADMIN =
      table(
          """
          none        GET     /
          none        GET     /health/live
          none        GET     /health/ready
          none        GET     /metrics
          none        GET     /console/{file...}
          none        GET     /openapi.yaml
          read        GET     /v1/owners
          read        GET     /v1/owners/{name}
          read        GET     /v1/owners/{name}/tokens
          read        GET     /v1/owners/{owner}/pins/{cid}
          read        POST    /v1/owners/{owner}/bulk/status
          read        GET     /v1/tokens
          read        GET     /v1/peers
          read        GET     /v1/peers/{peer}
          read        GET     /v1/peers/{peer}/placements
          read        GET     /v1/pins
          read        GET     /v1/pins/count
          read        GET     /v1/pins/{cid}
          read        GET     /v1/pins/{cid}/events
          read        GET     /v1/events
          read        GET     /v1/export
          read        GET     /v1/changes
          read        GET     /v1/statistics
          read        GET     /v1/move
          read        GET     /v1/checkpoints
          read        GET     /v1/backup
          read        GET     /v1/cluster
          read        GET     /v1/shards
          read        GET     /v1/shards/plan
          read        GET     /v1/volumes
          read        GET     /v1/alerts
          read        GET     /v1/overview
          read        GET     /v1/history
          read        GET     /v1/placements
          read        GET     /v1/search
          read        GET     /v1/feeds
          read        GET     /v1/feeds/{name}
          read        GET     /v1/feeds/{name}/refused
          read        GET     /v1/jobs
          read        GET     /v1/jobs/{id}
          read        GET     /v1/session
          read        POST    /v1/session
          read        DELETE  /v1/session
          pin         POST    /v1/requests
          pin         PATCH   /v1/requests/{id}
          pin         DELETE  /v1/requests/{id}
          pin         POST    /v1/jobs
          pin         POST    /v1/jobs/{id}/stop
          pin         PUT     /v1/owners/{owner}/pins/{cid}
          pin         DELETE  /v1/owners/{owner}/pins/{cid}
          pin         POST    /v1/owners/{owner}/bulk/pin
          pin         POST    /v1/owners/{owner}/bulk/unpin
          pin         POST    /v1/pins/{cid}/recover
          pin         POST    /v1/import
          pin         PUT     /v1/peers/{peer}
          pin         GET     /v1/peers/{peer}/work
          pin         POST    /v1/peers/{peer}/acks
          pin         POST    /v1/peers/{peer}/drift
          administer  POST    /v1/owners
          administer  PATCH   /v1/owners/{name}
          administer  DELETE  /v1/owners/{name}
          administer  POST    /v1/owners/{name}/hand-over
          administer  POST    /v1/owners/{name}/tokens
          administer  POST    /v1/tokens
          administer  DELETE  /v1/tokens/{id}
          administer  DELETE  /v1/peers/{peer}
          administer  GET     /v1/state
          administer  POST    /v1/checkpoints
          administer  POST    /v1/backup/verify
          administer  POST    /v1/backup/release-unpins
          administer  PUT     /v1/cluster/members/{name}
          administer  DELETE  /v1/cluster/members/{name}
          administer  POST    /v1/cluster/transfer
          administer  POST    /v1/cluster/compare
          administer  POST    /v1/shards/plan
          administer  POST    /v1/shards/{shard}/split
          administer  PUT     /v1/shards/nodes/{name}/drain
          administer  DELETE  /v1/shards/nodes/{name}/drain
          administer  POST    /v1/feeds/{name}/pause
          administer  POST    /v1/feeds/{name}/resume
          administer  POST    /v1/feeds/{name}/check
          administer  POST    /v1/feeds/{name}/rebuild
          administer  POST    /v1/move
          administer  PATCH   /v1/move
          administer  POST    /v1/move/pause
          administer  POST    /v1/move/resume
          administer  POST    /v1/move/switch
          administer  POST    /v1/move/back
          administer  POST    /v1/move/finalise
          administer  POST    /v1/move/abort
          """);

  /// The admin API routes that also accept an owner's token, scoped to that owner's data.
  public static final Set<String> OF_OWNERS =
      Set.of(
          "GET /v1/session",
          "POST /v1/session",
          "DELETE /v1/session",
          "GET /v1/owners/{name}",
          "GET /v1/search",
          "GET /v1/pins",
          "GET /v1/pins/count",
          "GET /v1/pins/{cid}",
          "GET /v1/pins/{cid}/events",
          "POST /v1/pins/{cid}/recover",
          "POST /v1/requests",
          "PATCH /v1/requests/{id}",
          "DELETE /v1/requests/{id}",
          "GET /v1/jobs",
          "POST /v1/jobs",
          "GET /v1/jobs/{id}",
          "POST /v1/jobs/{id}/stop");

  private RouteRights() {}

  private static Map<String, Right> table(String lines) {
    Map<String, Right> rights = new LinkedHashMap<>();
    for (String line : lines.lines().toList()) {
      String[] columns = line.split(" +", 3);
      rights.put(columns[1] + " " + columns[2], Right.of(columns[0]).orElseThrow());
    }
    return Map.copyOf(rights);
  }
}
