openapi: 3.1.0
info:
  title: Pinfold, as IPFS Cluster
  version: 1.1.6
  summary: The IPFS Cluster REST API, served by Pinfold
  description: |-
    This API has the paths, JSON, status codes and messages of IPFS Cluster 1.1.6, so its clients work
    unchanged. A cluster peer corresponds to a Pinfold agent, which runs next to an IPFS daemon.

    **Streams.** A streamed response has one JSON value per line. The trailer `X-Stream-Error` is empty on
    success; otherwise the response is incomplete. An empty stream returns `204`.

    **Errors** have the form `{"code": 404, "message": "..."}`, where the code is the HTTP status. In
    addition to the listed responses, any operation may return `400` for an invalid request, `401` for
    missing credentials, `413` if the body is too large, `429` or `503` under overload, and `500`.

    **Parameters.** Unknown parameters are ignored. `local=true` limits status, recovery and garbage
    collection to the local peer: the one in `ipfs.local-peer`, or else the one whose daemon is `ipfs.add-api`.

    **Authentication.** If no users are configured, send no credentials. Otherwise use basic
    authentication or a token from `POST /token`. Writes change only the calling user's requests. An
    operator (`cluster.operators`) sees the pins of all users. Any other user sees and recovers only its
    own, and gets `403` for metric values, alerts, the graph, bandwidth, garbage collection and peer changes.

    **CIDs** are accepted in any base and returned in canonical form. **Times** are RFC 3339, and
    `0001-01-01T00:00:00Z` means no time.
servers:
  - url: /
security:
  - password: []
  - token: []
tags:
  - name: pins
    description: The pinset and pin status.
  - name: peers
    description: Cluster peers, which are the agents of IPFS daemons.
  - name: health
    description: Health checks and metrics.
  - name: content
    description: Operations that are passed to an IPFS daemon.
paths:
  /allocations:
    get:
      operationId: listAllocations
      tags: [pins]
      summary: Stream the pinset
      description: Returns a consistent snapshot, in no particular order.
      parameters:
        - name: filter
          in: query
          description: |-
            Comma-separated pin types: `pin`, `meta-pin`, `clusterdag-pin`, `shard-pin` or `all`. Unknown
            values are ignored, but at least one must be valid.
          schema: {type: string, default: all}
        - name: tag
          in: query
          description: |-
            A required tag. If repeated, all tags are required. Filtering by tag, or by priorities other
            than `normal`, avoids a full scan.
          style: form
          explode: true
          schema:
            type: array
            maxItems: 16
            items: {type: string}
        - name: priority
          in: query
          description: Return only pins with one of these comma-separated priorities.
          schema: {type: string}
      responses:
        "200":
          description: One pin per line.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Pin"}
        "204": {$ref: "#/components/responses/nothing"}
        "503": {$ref: "#/components/responses/busy"}
  /allocations/{cid}:
    parameters:
      - $ref: "#/components/parameters/cid"
    get:
      operationId: getAllocation
      tags: [pins]
      summary: Get a pin
      responses:
        "200": {$ref: "#/components/responses/pin"}
        "404": {$ref: "#/components/responses/error"}
  /pins:
    get:
      operationId: listStatuses
      tags: [pins]
      summary: Stream the status of pins on each peer
      parameters:
        - name: filter
          in: query
          description: |-
            Comma-separated statuses. `error` and `queued` each select all statuses of that kind. A pin is
            returned if it has one of the statuses on any peer, and only those peers are shown. Unknown
            values are ignored, but at least one must be valid.
          schema: {type: string}
        - name: cids
          in: query
          description: |-
            Comma-separated CIDs. Their status is returned even if they are not pinned, and other filters
            are ignored.
          schema: {type: string}
        - name: tag
          in: query
          description: |-
            A required tag. If repeated, all tags are required. Filtering by tag, or by priorities other
            than `normal`, avoids a full scan.
          style: form
          explode: true
          schema:
            type: array
            maxItems: 16
            items: {type: string}
        - name: priority
          in: query
          description: Return only pins with one of these comma-separated priorities.
          schema: {type: string}
      responses:
        "200":
          description: The status of one pin per line.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PinInfo"}
        "204": {$ref: "#/components/responses/nothing"}
        "503": {$ref: "#/components/responses/busy"}
  /pins/{cid}:
    parameters:
      - $ref: "#/components/parameters/cid"
    get:
      operationId: getStatus
      tags: [pins]
      summary: Get the status of a CID on each peer, even if it is not pinned
      responses:
        "200": {$ref: "#/components/responses/pinInfo"}
    post:
      operationId: pin
      tags: [pins]
      summary: Pin a CID or change its pin options
      description: The response is sent once the pin is durable. An invalid option changes nothing.
      parameters:
        - $ref: "#/components/parameters/name"
        - $ref: "#/components/parameters/mode"
        - $ref: "#/components/parameters/replication"
        - $ref: "#/components/parameters/replicationMin"
        - $ref: "#/components/parameters/replicationMax"
        - $ref: "#/components/parameters/shardSize"
        - $ref: "#/components/parameters/userAllocations"
        - $ref: "#/components/parameters/expireAt"
        - $ref: "#/components/parameters/expireIn"
        - $ref: "#/components/parameters/pinUpdate"
        - $ref: "#/components/parameters/origins"
        - $ref: "#/components/parameters/metadata"
        - $ref: "#/components/parameters/tag"
        - $ref: "#/components/parameters/class"
        - $ref: "#/components/parameters/tier"
        - $ref: "#/components/parameters/priority"
      responses:
        "200": {$ref: "#/components/responses/pin"}
        "404": {$ref: "#/components/responses/error"}
        "500": {$ref: "#/components/responses/refused"}
    delete:
      operationId: unpin
      tags: [pins]
      summary: Remove the user's request for a CID
      description: The content is unpinned once its last request is removed.
      responses:
        "200": {$ref: "#/components/responses/pin"}
        "404": {$ref: "#/components/responses/error"}
  /pins/{keyType}/{path}:
    parameters:
      - name: keyType
        in: path
        required: true
        description: A bare CID under `ipfs` needs no IPFS daemon. Any other path does.
        schema: {enum: [ipfs, ipns, ipld]}
      - name: path
        in: path
        required: true
        description: The rest of the path, which may contain slashes.
        schema: {type: string}
    post:
      operationId: pinPath
      tags: [pins]
      summary: Resolve a path and pin the result
      parameters:
        - $ref: "#/components/parameters/name"
        - $ref: "#/components/parameters/mode"
        - $ref: "#/components/parameters/replication"
        - $ref: "#/components/parameters/replicationMin"
        - $ref: "#/components/parameters/replicationMax"
        - $ref: "#/components/parameters/shardSize"
        - $ref: "#/components/parameters/userAllocations"
        - $ref: "#/components/parameters/expireAt"
        - $ref: "#/components/parameters/expireIn"
        - $ref: "#/components/parameters/pinUpdate"
        - $ref: "#/components/parameters/origins"
        - $ref: "#/components/parameters/metadata"
        - $ref: "#/components/parameters/tag"
        - $ref: "#/components/parameters/class"
        - $ref: "#/components/parameters/tier"
        - $ref: "#/components/parameters/priority"
      responses:
        "200": {$ref: "#/components/responses/pin"}
        "404": {$ref: "#/components/responses/error"}
        "500": {$ref: "#/components/responses/refused"}
        "501": {$ref: "#/components/responses/noDaemon"}
    delete:
      operationId: unpinPath
      tags: [pins]
      summary: Resolve a path and remove the user's request for the result
      responses:
        "200": {$ref: "#/components/responses/pin"}
        "404": {$ref: "#/components/responses/error"}
        "501": {$ref: "#/components/responses/noDaemon"}
  /pins/recover:
    post:
      operationId: recoverAll
      tags: [pins]
      summary: Retry all failed pins and stream their status
      responses:
        "200":
          description: One recovered pin per line.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PinInfo"}
        "204": {$ref: "#/components/responses/nothing"}
  /pins/{cid}/recover:
    parameters:
      - $ref: "#/components/parameters/cid"
    post:
      operationId: recover
      tags: [pins]
      summary: Retry a pin on the peers where it failed
      responses:
        "200": {$ref: "#/components/responses/pinInfo"}
  /add:
    post:
      operationId: add
      tags: [content]
      summary: Add content through an IPFS daemon and pin its roots
      description: |-
        With `wrap-with-directory` the root is the wrapping directory. Otherwise each top-level file and
        directory is a root, up to 10,000. Roots are pinned with the options of `POST /pins/{cid}`. They
        stay pinned on the daemon until the allocated peers have them. `mode` is always `recursive`.

        `progress`, `nocopy`, `hidden`, `recursive`, `inline` and `inline-limit` have the daemon's meaning.
      parameters:
        - name: stream-channels
          in: query
          description: If false, returns one array at the end instead of a stream.
          schema: {type: boolean, default: true}
        - name: no-pin
          in: query
          description: If true, nothing is pinned.
          schema: {type: boolean, default: false}
        - name: local
          in: query
          description: If true, allocation prefers the daemon's own peer.
          schema: {type: boolean, default: false}
        - name: format
          in: query
          description: With `car`, the body contains CAR files, if the daemon supports them.
          schema: {enum: [unixfs, car], default: unixfs}
        - name: wrap-with-directory
          in: query
          schema: {type: boolean, default: false}
        - name: cid-version
          in: query
          description: The CID version. It defaults to 1 for hash functions other than sha2-256.
          schema: {enum: [0, 1], default: 0}
        - name: raw-leaves
          in: query
          description: Defaults to true with CID version 1.
          schema: {type: boolean}
        - name: hash
          in: query
          schema: {type: string, default: sha2-256}
        - name: chunker
          in: query
          schema: {type: string, default: size-262144}
        - name: layout
          in: query
          schema: {enum: [balanced, trickle], default: balanced}
      requestBody:
        required: true
        content:
          multipart/form-data:
            schema: {type: object}
      responses:
        "200":
          description: The added files and directories, with the roots last.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Added"}
        "501": {$ref: "#/components/responses/noDaemon"}
  /ipfs/gc:
    post:
      operationId: collectGarbage
      tags: [content]
      summary: Run garbage collection on the IPFS daemons of all peers
      description: |-
        All daemons start immediately and neither pin nor unpin until they finish. The response is extended
        as each peer finishes, which may take up to a day.
      parameters:
        - name: local
          in: query
          description: Run only on the local peer or, if there is none, on the daemon at `ipfs.add-api`.
          schema: {type: boolean}
      responses:
        "200":
          description: The results, by peer.
          content:
            application/json:
              schema:
                type: object
                required: [peer_map]
                properties:
                  waiting: {type: string, description: The reason why the storage class has too few replicas assigned. Omitted otherwise.}
                  peer_map:
                    type: object
                    additionalProperties:
                      type: object
                      properties:
                        peer: {type: string}
                        peername: {type: string}
                        keys:
                          type: array
                          description: The removed CIDs. A peer with an agent reports at most 1,000.
                          items:
                            type: object
                            properties:
                              key: {type: string}
                        removed:
                          type: integer
                          description: The number of removed blocks, if `keys` does not list them all.
                        error:
                          type: string
                          description: The reason for the failure.
        "501": {$ref: "#/components/responses/noDaemon"}
  /id:
    get:
      operationId: id
      tags: [peers]
      summary: Get the identity of the local peer, or of the server if there is none
      responses:
        "200": {$ref: "#/components/responses/peer"}
  /version:
    get:
      operationId: version
      tags: [peers]
      summary: Get the IPFS Cluster version that this API implements
      responses:
        "200":
          description: The version.
          content:
            application/json:
              schema:
                type: object
                required: [version]
                properties:
                  version: {type: string}
  /peers:
    get:
      operationId: listPeers
      tags: [peers]
      summary: Stream all peers
      description: If no peers are registered, returns the server itself.
      responses:
        "200":
          description: One peer per line.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Peer"}
    post:
      operationId: addPeer
      tags: [peers]
      summary: Return an already registered peer
      description: Peers join automatically when their agents send a heartbeat.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [peer_id]
              properties:
                peer_id: {type: string}
      responses:
        "200": {$ref: "#/components/responses/peer"}
        "500": {$ref: "#/components/responses/refused"}
  /peers/{peer}:
    delete:
      operationId: removePeer
      tags: [peers]
      summary: Remove a peer permanently
      description: Its pins are reallocated to other peers. Its agent joins again only after a restart.
      parameters:
        - name: peer
          in: path
          required: true
          schema: {type: string}
      responses:
        "204":
          description: The peer was removed.
        "404": {$ref: "#/components/responses/error"}
  /:
    get:
      operationId: greeting
      tags: [health]
      summary: Show a short introduction to this API
      description: This path is a Pinfold extension.
      security: []
      responses:
        "200":
          description: An HTML page for browsers, and plain text for other clients.
          content:
            text/html:
              schema: {type: string}
            text/plain:
              schema: {type: string}
  /health:
    get:
      operationId: health
      tags: [health]
      summary: Check liveness
      security: []
      responses:
        "204":
          description: The server is running.
  /health/live:
    get:
      operationId: live
      tags: [health]
      summary: Check that the server is a running Pinfold
      description: This path is a Pinfold extension.
      security: []
      responses:
        "204":
          description: The server is running.
  /health/graph:
    get:
      operationId: graph
      tags: [health]
      summary: Get the connection graph
      responses:
        "200":
          description: The connections between peers.
          content:
            application/json:
              schema:
                type: object
                properties:
                  cluster_id: {type: string}
                  id_to_peername:
                    type: object
                    additionalProperties: {type: string}
                  ipfs_links: {$ref: "#/components/schemas/Links"}
                  cluster_links: {$ref: "#/components/schemas/Links"}
                  cluster_trust_links:
                    type: object
                    additionalProperties: {type: boolean}
                  cluster_to_ipfs:
                    type: object
                    additionalProperties: {type: string}
  /health/alerts:
    get:
      operationId: alerts
      tags: [health]
      summary: List unresponsive peers
      responses:
        "200":
          description: The last metric of each unresponsive peer.
          content:
            application/json:
              schema:
                type: array
                items: {$ref: "#/components/schemas/Metric"}
  /health/bandwidth:
    get:
      operationId: bandwidth
      tags: [health]
      summary: Get bandwidth statistics (always empty)
      responses:
        "200":
          description: An empty object.
          content:
            application/json:
              schema: {type: object, maxProperties: 0}
  /monitor/metrics:
    get:
      operationId: metricNames
      tags: [health]
      summary: List metric names
      responses:
        "200":
          description: The names.
          content:
            application/json:
              schema:
                type: array
                items: {type: string}
  /monitor/metrics/{name}:
    get:
      operationId: metrics
      tags: [health]
      summary: Get a metric for each peer
      parameters:
        - name: name
          in: path
          required: true
          description: The metric name, such as `ping`, `freespace` or `tag:region`.
          schema: {type: string}
      responses:
        "200":
          description: The latest value of each peer, or null if the metric is unknown.
          content:
            application/json:
              schema:
                type: [array, "null"]
                items: {$ref: "#/components/schemas/Metric"}
  /token:
    post:
      operationId: token
      tags: [health]
      summary: Exchange basic authentication credentials for a token
      responses:
        "200":
          description: A bearer token for the `Authorization` header.
          content:
            application/json:
              schema:
                type: object
                required: [token]
                properties:
                  token: {type: string}
  /openapi.yaml:
    get:
      operationId: openApi
      tags: [health]
      summary: Get this OpenAPI document
      security: []
      responses:
        "200":
          description: The OpenAPI document.
          content:
            application/yaml:
              schema: {type: string}
components:
  securitySchemes:
    password:
      type: http
      scheme: basic
    token:
      type: http
      scheme: bearer
  parameters:
    cid:
      name: cid
      in: path
      required: true
      schema: {type: string}
    name:
      name: name
      in: query
      schema: {type: string}
    mode:
      name: mode
      in: query
      schema: {enum: [recursive, direct], default: recursive}
    replication:
      name: replication
      in: query
      description: Sets both replication factors.
      schema: {type: integer}
    replicationMin:
      name: replication-min
      in: query
      description: |-
        The minimum number of peers that must store the content. 0 means the server's default, and -1 all
        peers.
      schema: {type: integer, default: 0}
    replicationMax:
      name: replication-max
      in: query
      description: |-
        The number of peers that should store the content. 0 means the server's default, and -1 all peers.
      schema: {type: integer, default: 0}
    shardSize:
      name: shard-size
      in: query
      description: Stored for compatibility. Content is never sharded.
      schema: {type: integer, minimum: 0}
    userAllocations:
      name: user-allocations
      in: query
      description: Comma-separated IDs of preferred peers.
      schema: {type: string}
    expireAt:
      name: expire-at
      in: query
      schema: {type: string, format: date-time}
    expireIn:
      name: expire-in
      in: query
      description: |-
        The time until expiry (TTL), such as `72h`, at least one second. Ignored if `expire-at` is given.
      schema: {type: string}
    pinUpdate:
      name: pin-update
      in: query
      description: A CID that the user has pinned and that shares blocks with this one.
      schema: {type: string}
    origins:
      name: origins
      in: query
      description: Comma-separated multiaddresses of providers of the content, each with a peer ID.
      schema: {type: string}
    metadata:
      name: meta-{name}
      in: query
      description: Metadata, with one parameter per entry, such as `meta-kind=block`.
      schema: {type: string}
    tag:
      name: tag
      in: query
      description: A label for grouping pins. Repeat the parameter to set several.
      style: form
      explode: true
      schema:
        type: array
        maxItems: 100
        items: {type: string, maxLength: 255}
    tier:
      name: tier
      in: query
      description: A fixed tier. The default is to follow the owner's tier and periods.
      schema: {type: string, enum: [hot, warm, cold]}
    class:
      name: class
      in: query
      description: A storage class that the owner is allowed. The default is the owner's class.
      schema: {type: string}
    priority:
      name: priority
      in: query
      description: |-
        Peers process higher priorities first. With `pin-update`, `normal` keeps the priority of the source
        pin.
      schema: {enum: [critical, high, normal, low], default: normal}
  responses:
    pin:
      description: The pin.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Pin"}
    pinInfo:
      description: The status of the pin on each peer.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/PinInfo"}
    peer:
      description: The peer.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Peer"}
    nothing:
      description: The stream is empty.
    error:
      description: Not found.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    busy:
      description: Too many full listings of the pinset are running. Retry when one has finished.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    refused:
      description: The request was rejected for the given reason. IPFS Cluster also uses status 500 here.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    noDaemon:
      description: The operation needs an IPFS daemon, but `ipfs.add-api` is not set.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
  schemas:
    Error:
      type: object
      required: [code, message]
      properties:
        code: {type: integer}
        message: {type: string}
    Pin:
      type: object
      properties:
        replication_factor_min: {type: integer}
        replication_factor_max: {type: integer}
        name: {type: string}
        mode: {enum: [recursive, direct]}
        shard_size: {type: integer}
        user_allocations:
          type: [array, "null"]
          items: {type: string}
        expire_at: {type: string, format: date-time}
        metadata:
          type: [object, "null"]
          additionalProperties: {type: string}
        pin_update: {type: [string, "null"]}
        origins:
          type: [array, "null"]
          items: {type: string}
        cid: {type: string}
        type: {type: string}
        allocations:
          type: array
          items: {type: string}
        max_depth: {type: integer}
        reference: {type: [string, "null"]}
        timestamp: {type: string, format: date-time}
        tags:
          type: array
          description: Omitted if empty. Like `priority`, this is a Pinfold extension.
          items: {type: string}
        class: {type: string, description: The storage class that the request names. Omitted otherwise.}
        tier: {type: string, enum: [hot, warm, cold], description: The tier that the request names. Omitted otherwise.}
        priority:
          enum: [critical, high, normal, low]
          description: Omitted if `normal`.
    PinInfo:
      type: object
      properties:
        cid: {type: string}
        name: {type: string}
        allocations:
          type: array
          items: {type: string}
        origins:
          type: array
          items: {type: string}
        created: {type: string, format: date-time}
        metadata:
          type: [object, "null"]
          additionalProperties: {type: string}
        tags:
          type: array
          description: Omitted if empty. Like `priority`, this is a Pinfold extension.
          items: {type: string}
        class: {type: string, description: The storage class that the request names. Omitted otherwise.}
        tier: {type: string, enum: [hot, warm, cold], description: The tier that the request names. Omitted otherwise.}
        priority:
          enum: [critical, high, normal, low]
          description: Omitted if `normal`.
        waiting: {type: string, description: The reason why the storage class has too few replicas assigned. Omitted otherwise.}
        peer_map:
          type: object
          additionalProperties:
            type: object
            properties:
              peername: {type: string}
              ipfs_peer_id: {type: string}
              ipfs_peer_addresses:
                type: array
                items: {type: string}
              status: {type: string}
              timestamp: {type: string, format: date-time}
              error:
                type: string
                description: The last error, or with status `pinning` the progress of the attempt.
              attempt_count: {type: integer}
              next_retry:
                type: string
                format: date-time
                description: With status `pin_error`, the time of the next attempt, if one is planned.
              priority_pin: {type: boolean}
    Peer:
      type: object
      properties:
        id: {type: string}
        addresses:
          type: array
          items: {type: string}
        cluster_peers:
          type: array
          items: {type: string}
        cluster_peers_addresses:
          type: array
          items: {type: string}
        version: {type: string}
        commit: {type: string}
        rpc_protocol_version: {type: string}
        error: {type: string}
        ipfs:
          type: object
          properties:
            id: {type: string}
            addresses:
              type: array
              items: {type: string}
            error: {type: string}
        peername: {type: string}
    Metric:
      type: object
      properties:
        name: {type: string}
        peer: {type: string}
        value: {type: string}
        expire: {type: integer, description: Nanoseconds since the Unix epoch.}
        valid: {type: boolean}
        weight: {type: integer}
        partitionable: {type: boolean}
        received_at: {type: integer, description: Nanoseconds since the Unix epoch.}
        triggered_at: {type: string, format: date-time}
    Links:
      type: object
      additionalProperties:
        type: array
        items: {type: string}
    Added:
      type: object
      properties:
        name: {type: string}
        cid:
          type: [string, "null"]
          description: Null while the file is still being added.
        bytes: {type: integer}
        size: {type: integer}
        allocations:
          description: The peers allocated to a root.
          type: array
          items: {type: string}
