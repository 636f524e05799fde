openapi: 3.1.0
info:
  title: Pinfold
  version: 0.1.0
  summary: Owners, peers and pins of a Pinfold server
  description: |
    Pinfold's own API. It does what the APIs of IPFS Cluster and of the Pinning Service have no
    words for: owners and their tokens, the agents of IPFS peers, pins in bulk and under conditions,
    import and export of whole pinsets, and what changes.

    **JSON.** Bodies are UTF-8. An object that is sent must not have members of other names than
    those given here, nor one name twice; a member that is `null` counts as left out. Heartbeats,
    acknowledgements and imports are the exceptions: there, members of other names are let be.
    Parameters of other names than those given here are refused, too.

    **NDJSON.** A media type of `application/x-ndjson` stands for one JSON object a line. Such
    answers are sent while they are made. The trailer `X-Stream-Error` is empty if all went well;
    if it says something, the answer is not whole. Where a body is answered line by line, read
    while you send: otherwise both sides may end up waiting for each other.

    **Errors** are problem details (RFC 9457) with a stable `code` and, in `details`, what the
    sentence is about: the parameter or place, what was found, and what is allowed. `500` hides
    what happened; its `request_id` is in the server's log. Besides what is listed with an
    operation, any may answer `400` for a request that is not as described, `401` without
    credentials, `403` to a token that has too small a `right`, `413` for a body that is too long,
    and `503` when it is asked too much.

    **Times** are in the form of RFC 3339, UTC. **CIDs** are read in any base and given in canonical
    text: base58 for version 0, base32 for version 1. Durations are numbers with units, such as
    `90s`, `15m` or `72h`.
servers:
  - url: /
security:
  - token: []
tags:
  - name: health
    description: For those who watch the server; without credentials.
  - name: owners
    description: Who has pins, and what they may use.
  - name: peers
    description: IPFS peers, and what their agents say and ask.
  - name: pins
    description: Pins, the requests on them, and what became of them.
  - name: pinset
    description: The pinset as a whole.
  - name: jobs
    description: Changes of many pins that the server makes by itself.
  - name: cluster
  - name: shards
    description: The nodes and shards of documents.
  - name: move
    description: All pins move to another store, while they are used.
  - name: checkpoints
    description: Moments of the database that can be opened and restored, where it lies on ZFS.
  - name: feeds
    description: Pins that are carried to other systems.
  - name: backup
    description: The continuous backup of the embedded store, and what follows a restore.
paths:
  /:
    get:
      operationId: greeting
      tags: [health]
      summary: What this address is, for people
      security: []
      responses:
        "200":
          description: The console for browsers, and plain text for others.
          content:
            text/html:
              schema: {type: string}
            text/plain:
              schema: {type: string}
  /health/live:
    get:
      operationId: live
      tags: [health]
      summary: Whether the server answers at all
      security: []
      responses:
        "200":
          description: It does.
          content:
            application/json:
              schema:
                type: object
                required: [status]
                properties:
                  status: {const: live}
  /health/ready:
    get:
      operationId: ready
      tags: [health]
      summary: Whether the server can do its work
      security: []
      responses:
        "200":
          description: It can.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Readiness"
        "503":
          description: It cannot, for the reasons given.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Readiness"
  /metrics:
    get:
      operationId: metrics
      tags: [health]
      summary: Figures for Prometheus
      security: []
      responses:
        "200":
          description: The figures, in the text form that the Accept header prefers.
          content:
            text/plain:
              schema: {type: string}
            application/openmetrics-text:
              schema: {type: string}
  /openapi.yaml:
    get:
      operationId: openApi
      tags: [health]
      summary: This description
      security: []
      responses:
        "200":
          description: The description.
          content:
            application/yaml:
              schema: {type: string}
  /v1/owners:
    get:
      operationId: listOwners
      tags: [owners]
      summary: Owners by name
      parameters:
        - name: counts
          in: query
          description: Adds `requests` to each, as a single owner has them.
          schema: {type: boolean, default: false}
        - name: after
          in: query
          description: The name to go on behind.
          schema: {type: string}
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: Some owners.
          content:
            application/json:
              schema:
                type: object
                required: [owners, next]
                properties:
                  owners:
                    type: array
                    items:
                      $ref: "#/components/schemas/Owner"
                  next:
                    type: [string, "null"]
                    description: What to send as `after` for the next page; null if there is none.
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: createOwner
      tags: [owners]
      summary: Make an owner
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              additionalProperties: false
              properties:
                name:
                  $ref: "#/components/schemas/OwnerName"
                pins_max:
                  $ref: "#/components/schemas/PinsMax"
                requests_per_second:
                  $ref: "#/components/schemas/RequestsPerSecond"
      responses:
        "201":
          description: The owner, with its place in the header Location.
          headers:
            Location:
              description: The path of the owner.
              schema: {type: string}
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OwnerWithCounts"
        "409":
          description: There is one of that name (`owner_exists`).
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}:
    parameters:
      - $ref: "#/components/parameters/name"
    get:
      operationId: getOwner
      tags: [owners]
      summary: An owner, with exact counts of its requests
      responses:
        "200":
          description: The owner.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OwnerWithCounts"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: changeOwner
      tags: [owners]
      summary: Change what an owner may do
      description: What the body does not name stays as it is.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                pins_max:
                  $ref: "#/components/schemas/PinsMax"
                requests_per_second:
                  $ref: "#/components/schemas/RequestsPerSecond"
                suspended:
                  type: boolean
                  description: Whether the owner may only read.
      responses:
        "200":
          description: The owner as it is now.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OwnerWithCounts"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeOwner
      tags: [owners]
      summary: Remove an owner
      description: |
        From this answer on its tokens hold no more, and it changes nothing. Its pins are removed after
        the answer, in steps that go on after a restart; `GET` tells how far that is, and 404 at the
        end. Others keep the pins that they have, too. For an owner who is being removed already,
        this says how from now on.
      parameters:
        - name: with-pins
          in: query
          description: Whether to remove its pins, too. Without it, an owner who has some is refused.
          schema: {type: boolean, default: false}
      responses:
        "202":
          $ref: "#/components/responses/Leaving"
        "409":
          $ref: "#/components/responses/CannotLeave"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/hand-over:
    parameters:
      - $ref: "#/components/parameters/name"
    post:
      operationId: handOver
      tags: [owners]
      summary: Give all pins of an owner to another, and remove it
      description: |
        As the removal, but that its requests become the other's: with new ids, and otherwise as they
        are. Where the other one has a request on a CID, it has two then.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              additionalProperties: false
              properties:
                to:
                  $ref: "#/components/schemas/OwnerName"
      responses:
        "202":
          $ref: "#/components/responses/Leaving"
        "409":
          $ref: "#/components/responses/CannotLeave"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/tokens:
    parameters:
      - $ref: "#/components/parameters/name"
    get:
      operationId: listTokens
      tags: [owners]
      summary: The tokens of an owner, without what they are
      responses:
        "200":
          description: The tokens.
          content:
            application/json:
              schema:
                type: object
                required: [tokens]
                properties:
                  tokens:
                    type: array
                    items:
                      $ref: "#/components/schemas/Token"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: issueToken
      tags: [owners]
      summary: Make a token
      description: The answer is the only place that shows the token; what is kept is its hash.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                label:
                  type: string
                  maxLength: 255
                  description: What the token is for.
                right:
                  enum: [read, pin]
                  default: pin
                  description: What the owner may do with it; `pin` includes `read`.
                expires_at:
                  type: string
                  format: date-time
                  description: When it ends; never if neither this nor `expires_in` is given.
                expires_in:
                  type: string
                  description: How long it holds, a second or more.
                  examples: [720h]
      responses:
        "201":
          $ref: "#/components/responses/NewToken"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tokens:
    get:
      operationId: listServerTokens
      tags: [owners]
      summary: List the tokens of this API
      description: Without what they are, and without that of `admin.token-file`.
      responses:
        "200":
          description: The tokens.
          content:
            application/json:
              schema:
                type: object
                required: [tokens]
                properties:
                  tokens:
                    type: array
                    items:
                      $ref: "#/components/schemas/ServerToken"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: issueServerToken
      tags: [owners]
      summary: Make a token of this API
      description: |
        Events name who used it by its label. The token of `admin.token-file` has all rights; without
        that file, this API asks nobody for a token.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [label, right]
              additionalProperties: false
              properties:
                label:
                  type: string
                  pattern: "^[A-Za-z0-9._@-]{1,64}$"
                  description: Who or what uses it.
                right:
                  enum: [read, pin, administer]
                  description: |
                    `read` is for looking, `pin` for changing pins, and `administer` for owners, tokens and the
                    server. Each includes those before it. An agent needs `pin`.
                expires_at:
                  type: string
                  format: date-time
                  description: When it ends; never if neither this nor `expires_in` is given.
                expires_in:
                  type: string
                  description: How long it holds, a second or more.
                  examples: [720h]
      responses:
        "201":
          $ref: "#/components/responses/NewServerToken"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tokens/{id}:
    delete:
      operationId: revokeToken
      tags: [owners]
      summary: Take a token back
      parameters:
        - name: id
          in: path
          required: true
          description: The id of the token, or the first six digits of it or more.
          schema: {type: string, pattern: "^[0-9a-f]{6,64}$"}
      responses:
        "204":
          description: It holds no more.
        "409":
          description: Several tokens begin like that (`token_ambiguous`).
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{owner}/pins/{cid}:
    parameters:
      - $ref: "#/components/parameters/owner"
      - $ref: "#/components/parameters/cid"
    get:
      operationId: getOwnedPin
      tags: [pins]
      summary: What an owner wants of a CID
      responses:
        "200":
          $ref: "#/components/responses/Request"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putOwnedPin
      tags: [pins]
      summary: Want a CID, or want it differently
      description: |
        An owner has one such request on a CID, as through the API of IPFS Cluster; this makes it,
        or replaces all that it says. The answer comes when that is durable.
      parameters:
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/idempotencyKey"
      requestBody:
        description: Nothing, or an empty object, for all defaults.
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Wish"
      responses:
        "200":
          $ref: "#/components/responses/Request"
        "409":
          $ref: "#/components/responses/Conflict"
        "412":
          $ref: "#/components/responses/VersionConflict"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: deleteOwnedPin
      tags: [pins]
      summary: Want a CID no more
      description: |
        Takes back what `PUT` made. Peers let the content go when nobody wants it any more. The
        answer is the request as it was last.
      parameters:
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/idempotencyKey"
      responses:
        "200":
          $ref: "#/components/responses/Request"
        "409":
          $ref: "#/components/responses/Conflict"
        "412":
          $ref: "#/components/responses/VersionConflict"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{owner}/bulk/pin:
    parameters:
      - $ref: "#/components/parameters/owner"
    post:
      operationId: bulkPin
      tags: [pins]
      summary: Want many CIDs
      description: |
        A line for each, like the body of `PUT /v1/owners/{owner}/pins/{cid}` with the CID in
        `cid`, up to 128 KiB; an answer for each, in order. A line that is refused leaves the others
        alone. Lines that arrive together are stored together, up to 256.
      parameters:
        - $ref: "#/components/parameters/lineKey"
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              allOf:
                - $ref: "#/components/schemas/CidLine"
                - $ref: "#/components/schemas/Wish"
                - type: object
                  properties:
                    keyed:
                      type: boolean
                      default: true
                      description: With false it is one more request, as of the Pinning Service API.
      responses:
        "200":
          $ref: "#/components/responses/BulkAnswers"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{owner}/bulk/unpin:
    parameters:
      - $ref: "#/components/parameters/owner"
    post:
      operationId: bulkUnpin
      tags: [pins]
      summary: Want many CIDs no more
      parameters:
        - $ref: "#/components/parameters/lineKey"
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              $ref: "#/components/schemas/CidLine"
      responses:
        "200":
          $ref: "#/components/responses/BulkAnswers"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{owner}/bulk/status:
    parameters:
      - $ref: "#/components/parameters/owner"
    post:
      operationId: bulkStatus
      tags: [pins]
      summary: How it stands with many CIDs
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              $ref: "#/components/schemas/CidLine"
      responses:
        "200":
          description: A line for each line, in order.
          content:
            application/x-ndjson:
              schema:
                type: object
                required: [line]
                properties:
                  line:
                    $ref: "#/components/schemas/LineNumber"
                  cid:
                    $ref: "#/components/schemas/Cid"
                  status:
                    enum: [queued, pinning, pinned, failed, not_pinned]
                    description: "`not_pinned` if the owner does not want it."
                  size_bytes:
                    $ref: "#/components/schemas/SizeBytes"
                  id:
                    type: [string, "null"]
                    description: The request that `bulk/pin` made; null if there are others only.
                  placements:
                    type: object
                    description: By peer.
                    additionalProperties:
                      $ref: "#/components/schemas/PlacementStatus"
                  error:
                    $ref: "#/components/schemas/LineError"
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers:
    get:
      operationId: listPeers
      tags: [peers]
      summary: All peers
      parameters:
        - name: after
          in: query
          description: The id to go on behind.
          schema: {type: string}
        - name: limit
          in: query
          description: How many; by default all.
          schema: {type: integer, minimum: 1, maximum: 10000}
      responses:
        "200":
          description: The peers, by id.
          content:
            application/json:
              schema:
                type: object
                required: [peers]
                properties:
                  next:
                    type: string
                    description: What to send as `after`, if there are more.
                  peers:
                    type: array
                    items:
                      $ref: "#/components/schemas/Peer"
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}:
    parameters:
      - $ref: "#/components/parameters/peer"
    get:
      operationId: getPeer
      tags: [peers]
      summary: A peer
      responses:
        "200":
          description: The peer.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Peer"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: heartbeat
      tags: [peers]
      summary: An agent tells that its peer lives
      description: |
        The first heartbeat makes the peer known. With another session than before, all that the
        agent was handed and did not end becomes due again. After a peer was removed, its session
        gets 409 `peer_removed`; another one makes it a peer again.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Heartbeat"
      responses:
        "200":
          description: It is noted.
          content:
            application/json:
              schema:
                type: object
                required: [interval_ms]
                properties:
                  interval_ms:
                    type: integer
                    description: When to tell again.
                  restore:
                    type: string
                    description: The id of the store's last restore, if there was one.
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removePeer
      tags: [peers]
      summary: Remove a peer for good
      description: |
        Others take what it had, as far as the replication wants it; that goes on after the answer.
        Stop its agent first: with its next heartbeat, the peer would be there again.
      responses:
        "204":
          description: It is removed.
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/work:
    parameters:
      - $ref: "#/components/parameters/peer"
    get:
      operationId: work
      tags: [peers]
      summary: What a peer is to do, the most urgent first
      description: |
        What is handed out is leased: it is not handed out again until the lease ends, which
        acknowledgements prolong.
      parameters:
        - name: max
          in: query
          schema: {type: integer, minimum: 1, maximum: 1000, default: 64}
        - name: wait_ms
          in: query
          description: How long to wait if there is nothing.
          schema: {type: integer, minimum: 0, maximum: 60000, default: 0}
      responses:
        "200":
          description: A line for each item; none if there is nothing to do.
          content:
            application/x-ndjson:
              schema:
                $ref: "#/components/schemas/WorkItem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/acks:
    parameters:
      - $ref: "#/components/parameters/peer"
    post:
      operationId: acknowledge
      tags: [peers]
      summary: What became of the work of a peer
      description: |
        Up to 1,000 lines. If a line cannot be read, nothing of the request is done, and the number
        of the line is in the error.
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              type: object
              required: [cid, epoch, state]
              properties:
                cid:
                  $ref: "#/components/schemas/Cid"
                epoch:
                  $ref: "#/components/schemas/Epoch"
                state:
                  enum: [pinning, pinned, failed, unpinning, unpinned]
                error:
                  type: [string, "null"]
                  description: Why it failed.
                size_bytes:
                  type: [integer, "null"]
                  description: The size of what was pinned.
      responses:
        "200":
          description: A line for each line, in order.
          content:
            application/x-ndjson:
              schema:
                type: object
                required: [cid, result]
                properties:
                  cid:
                    $ref: "#/components/schemas/Cid"
                  result:
                    enum: [accepted, stale]
                    description: "`stale` if the assignment has been replaced: it changed nothing."
                  now:
                    enum: [none, pin, unpin]
                    description: With `stale`, what is wanted now.
                  mode:
                    enum: [recursive, direct]
                    description: With `pin`.
                  epoch:
                    $ref: "#/components/schemas/Epoch"
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/placements:
    parameters:
      - $ref: "#/components/parameters/peer"
    get:
      operationId: placements
      tags: [peers]
      summary: What a peer should hold or let go
      description: |
        A page may have fewer lines than asked for, or none, and still not be the last. What is
        `pinned` is found by reading all pins; a list without that status costs what it returns.
      parameters:
        - name: status
          in: query
          description: Only placements with one of these; separated by commas.
          style: form
          explode: false
          schema:
            type: array
            items:
              enum: [queued, pinning, pinned, failed, unpin_queued, unpinning]
        - name: max
          in: query
          schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}
        - name: after
          in: query
          description: The token that the page before ended with.
          schema: {type: string}
      responses:
        "200":
          description: A line for each placement, and one with the token of the next page.
          content:
            application/x-ndjson:
              schema:
                oneOf:
                  - type: object
                    required: [cid, status]
                    properties:
                      cid:
                        $ref: "#/components/schemas/Cid"
                      status:
                        enum: [queued, pinning, pinned, failed, unpin_queued, unpinning]
                      mode:
                        enum: [direct]
                        description: How it is wanted; missing for `recursive`.
                  - type: object
                    required: [next]
                    properties:
                      next:
                        type: [string, "null"]
                        description: Null on the last page.
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/drift:
    parameters:
      - $ref: "#/components/parameters/peer"
    post:
      operationId: drift
      tags: [peers]
      summary: What a peer was found to hold, or not to hold
      description: Up to 1,000 lines, as for acknowledgements.
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              type: object
              required: [cid, held]
              properties:
                cid:
                  $ref: "#/components/schemas/Cid"
                held:
                  type: boolean
      responses:
        "200":
          description: A line for each line, in order.
          content:
            application/x-ndjson:
              schema:
                type: object
                required: [cid, result]
                properties:
                  cid:
                    $ref: "#/components/schemas/Cid"
                  result:
                    enum: [queued, settled, ignored]
                    description: |
                      `queued` if there is work to make it agree, `settled` if it agrees now,
                      `ignored` if the pin is none of the server's.
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins:
    get:
      operationId: listPins
      tags: [pins]
      summary: The requests of an owner, the newest first
      description: All conditions hold at once. A page costs what it returns, whatever there is.
      parameters:
        - name: errors
          in: query
          description: Adds the `error` of a peer that has failed to requests that are not pinned.
          schema: {type: boolean, default: false}
        - $ref: "#/components/parameters/filterOwner"
        - $ref: "#/components/parameters/filterStatus"
        - $ref: "#/components/parameters/filterCid"
        - $ref: "#/components/parameters/filterName"
        - $ref: "#/components/parameters/filterMatch"
        - $ref: "#/components/parameters/filterAfter"
        - $ref: "#/components/parameters/filterBefore"
        - $ref: "#/components/parameters/filterMeta"
        - $ref: "#/components/parameters/filterMetaKey"
        - $ref: "#/components/parameters/filterTag"
        - $ref: "#/components/parameters/filterPriority"
        - $ref: "#/components/parameters/limit"
        - name: cursor
          in: query
          description: The `next` of the page before.
          schema: {type: string}
      responses:
        "200":
          description: Some requests.
          content:
            application/json:
              schema:
                type: object
                required: [pins, next]
                properties:
                  pins:
                    type: array
                    items:
                      $ref: "#/components/schemas/Request"
                  next:
                    type: [string, "null"]
                    description: What to send as `cursor` for the next page; null if there is none.
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins/count:
    get:
      operationId: countPins
      tags: [pins]
      summary: How many requests of an owner there are
      description: |
        By owner and status, counts are kept and cost nothing. With other conditions the server
        counts, up to 100,000.
      parameters:
        - $ref: "#/components/parameters/filterOwner"
        - $ref: "#/components/parameters/filterStatus"
        - $ref: "#/components/parameters/filterCid"
        - $ref: "#/components/parameters/filterName"
        - $ref: "#/components/parameters/filterMatch"
        - $ref: "#/components/parameters/filterAfter"
        - $ref: "#/components/parameters/filterBefore"
        - $ref: "#/components/parameters/filterMeta"
        - $ref: "#/components/parameters/filterMetaKey"
        - $ref: "#/components/parameters/filterTag"
        - $ref: "#/components/parameters/filterPriority"
      responses:
        "200":
          description: The count.
          content:
            application/json:
              schema:
                type: object
                required: [count, exact]
                properties:
                  count: {type: integer}
                  exact:
                    type: boolean
                    description: False if there are more than were counted.
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins/{cid}:
    parameters:
      - $ref: "#/components/parameters/cid"
    get:
      operationId: getPin
      tags: [pins]
      summary: A pin, with the requests on it and where it is
      responses:
        "200":
          description: The pin.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Pin"
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins/{cid}/events:
    parameters:
      - $ref: "#/components/parameters/cid"
    get:
      operationId: pinEvents
      tags: [pins]
      summary: What happened to a CID, the newest first
      description: Kept for a while after the pin has gone. Imports leave none here, but in `/v1/events`.
      parameters:
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The events; none if nothing is known of the CID.
          content:
            application/json:
              schema:
                type: object
                required: [events]
                properties:
                  events:
                    type: array
                    items:
                      $ref: "#/components/schemas/Event"
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins/{cid}/recover:
    parameters:
      - $ref: "#/components/parameters/cid"
    post:
      operationId: recoverPin
      tags: [pins]
      summary: Try again at once what has failed
      parameters:
        - name: peer
          in: query
          description: Where; everywhere if it is not given.
          schema:
            $ref: "#/components/schemas/PeerId"
      responses:
        "200":
          description: The pin as it is now.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Pin"
        default:
          $ref: "#/components/responses/Problem"
  /v1/events:
    get:
      operationId: events
      tags: [pinset]
      summary: Who changed what, the newest first
      description: |
        Changes of owners, quotas, tokens, settings, peers, checkpoints and the store, and imports;
        kept for `admin.events-kept`, up to 100,000. What happened to one pin is in its own events.
      parameters:
        - name: after
          in: query
          description: Later than this.
          schema: {type: string, format: date-time}
        - name: before
          in: query
          description: Earlier than this.
          schema: {type: string, format: date-time}
        - name: caller
          in: query
          description: Who asked for it.
          schema: {type: string}
        - name: kind
          in: query
          description: Any of these.
          style: form
          explode: false
          schema:
            type: array
            items:
              $ref: "#/components/schemas/ChangeKind"
        - name: owner
          in: query
          description: Whose things were changed.
          schema: {type: string}
        - $ref: "#/components/parameters/limit"
        - name: cursor
          in: query
          description: The `next` of the page before.
          schema: {type: string}
      responses:
        "200":
          description: Some events.
          content:
            application/json:
              schema:
                type: object
                required: [events, next]
                properties:
                  events:
                    type: array
                    items:
                      type: object
                      required: [at, kind, caller, request_id, owner, details]
                      properties:
                        at: {type: string, format: date-time}
                        kind:
                          $ref: "#/components/schemas/ChangeKind"
                        caller:
                          type: string
                          description: The name of a token or user; `configuration` for settings.
                        request_id:
                          type: string
                          description: Names the request, as in its answer and in the log; or `start`.
                        owner:
                          type: [string, "null"]
                          description: Whose things were changed; null if nobody's.
                        details: {type: string}
                  next:
                    type: [string, "null"]
                    description: What to send as `cursor` for the next page; null if there is none.
        default:
          $ref: "#/components/responses/Problem"
  /v1/import:
    post:
      operationId: importPins
      tags: [pinset]
      summary: Take lists of pins
      description: |
        The body is what `ipfs-cluster-service state export` writes, of any version, or what
        `GET /v1/export` gives: JSON documents one behind the other or in an array, each up to
        1 MiB, in one line or several. A request of the owner on the same CID is replaced; of
        several lines of one CID, the last counts. Times and peers are those of the export.

        Lists that know less of a pin are taken, too: what `ipfs-cluster-ctl pin ls`, `ipfs pin ls`
        and `ipfs pin remote ls` print, as text or JSON; answers of pinning services; CIDs, one per
        line; tables with a column of CIDs, separated by commas, semicolons, tabs or `|`. But for
        the first of them, they leave a request alone that the owner has on the CID, and a new one
        has the server's own factors. Blocks below a pinned one are no pins, and left out.

        The text is in UTF-8 or UTF-16, and may be packed with gzip or zip.

        A document with `before` and `after` is a change of a pin elsewhere. It is made only if the
        owner's request is as `before` says.

        The answer comes while the body is sent. `lines` in it says that everything up to that
        line is durable, or was told as refused: an import that broke off goes on with that number
        as `skip`. The last line has `done`; it is false if the import could not go on, with
        the reason. Two imports can run at a time.
      parameters:
        - name: owner
          in: query
          description: Whose the pins become; if it is not given, the server's own choice.
          schema:
            $ref: "#/components/schemas/OwnerName"
        - name: replication-min
          in: query
          description: In the stead of what the lines say; 0 for what they say.
          schema: {type: integer, minimum: -1, maximum: 10000, default: 0}
        - name: replication-max
          in: query
          description: In the stead of what the lines say; 0 for what they say.
          schema: {type: integer, minimum: -1, maximum: 10000, default: 0}
        - name: allocations
          in: query
          description: The peers of all pins, in the stead of what the lines say.
          style: form
          explode: false
          schema:
            type: array
            maxItems: 1000
            items:
              $ref: "#/components/schemas/PeerId"
        - name: skip
          in: query
          description: How many lines to leave out.
          schema: {type: integer, minimum: 0, default: 0}
        - name: name-from
          in: query
          description: |
            The column of a table that has the names: its heading, or its number from 1. Without it,
            the one that is called name, file name, title, label or key.
          schema: {type: string, maxLength: 4096}
        - name: summary
          in: query
          description: Answers when the whole body is read, with 100 refusals at most and the last line.
          schema: {type: boolean, default: false}
        - name: dry-run
          in: query
          description: Tells what would be imported, and changes nothing.
          schema: {type: boolean, default: false}
        - name: Content-Encoding
          in: header
          schema: {enum: [identity, gzip]}
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              oneOf:
                - $ref: "#/components/schemas/ClusterPin"
                - $ref: "#/components/schemas/ClusterPinChange"
          text/plain:
            schema: {type: string}
          text/csv:
            schema: {type: string}
      responses:
        "200":
          description: How far it is, what was refused, and how it ended.
          content:
            application/x-ndjson:
              schema:
                $ref: "#/components/schemas/ImportLine"
        default:
          $ref: "#/components/responses/Problem"
  /v1/state:
    get:
      operationId: exportState
      tags: [pinset]
      summary: Everything that is kept
      description: |-
        Pins with their placements, requests and events, operations, owners, hashes of tokens, peers, and who changed
        what, for `pinfold restore`. The server goes on meanwhile: each pin is as it was at one moment, and what was
        acknowledged before the call is there.
      responses:
        "200":
          description: |-
            JSON lines. The last one has the member `end`; without it, and with a trailer `X-Stream-Error` that is not
            empty, the state is not whole.
          content:
            application/x-ndjson:
              schema: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/export:
    get:
      operationId: exportPins
      tags: [pinset]
      summary: The pinset as IPFS Cluster exports it
      description: |
        All pins of one moment that somebody wants, in no order that means anything. The server goes
        on meanwhile. Four exports can run at a time.
      responses:
        "200":
          description: A line for each pin.
          headers:
            X-Pin-Count:
              description: |
                How many pins there were when the export began, those included that nobody wants any
                more and that have no line.
              schema: {type: integer}
          content:
            application/x-ndjson:
              schema:
                $ref: "#/components/schemas/ClusterPin"
        default:
          $ref: "#/components/responses/Problem"
  /v1/changes:
    get:
      operationId: changes
      tags: [pinset]
      summary: Which pins have changed
      description: |
        In order and without gaps. A number can have several lines, as what is stored together has
        one number.
      parameters:
        - name: after
          in: query
          description: The number to go on behind; 0 for the first that is kept.
          schema: {type: integer, minimum: 0, default: 0}
        - name: max
          in: query
          description: How many numbers to look at.
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
        - name: wait_ms
          in: query
          description: How long to wait if nothing has changed.
          schema: {type: integer, minimum: 0, maximum: 60000, default: 0}
      responses:
        "200":
          description: A line for each change, and one with the number to go on behind.
          content:
            application/x-ndjson:
              schema:
                oneOf:
                  - type: object
                    required: [number, at, cid, removed]
                    properties:
                      number: {type: integer}
                      at: {type: string, format: date-time}
                      cid:
                        $ref: "#/components/schemas/Cid"
                      removed:
                        type: boolean
                        description: Whether the pin is no more.
                  - type: object
                    required: [last]
                    properties:
                      last: {type: integer}
        "410":
          description: Changes behind that number are not kept any more (`changes_gone`).
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/statistics:
    get:
      operationId: statistics
      tags: [pinset]
      summary: How much there is
      description: All figures are exact, and kept.
      parameters:
        - name: owner
          in: query
          description: Whose requests to count, too.
          schema:
            $ref: "#/components/schemas/OwnerName"
      responses:
        "200":
          description: The figures.
          content:
            application/json:
              schema:
                type: object
                required: [pins, placements, last_change]
                properties:
                  pins: {type: integer}
                  owner: {type: string}
                  requests:
                    $ref: "#/components/schemas/RequestCounts"
                  placements:
                    $ref: "#/components/schemas/PlacementCounts"
                  last_change:
                    type: integer
                    description: The number of the last change.
        default:
          $ref: "#/components/responses/Problem"
  /v1/checkpoints:
    get:
      operationId: listCheckpoints
      tags: [checkpoints]
      summary: The checkpoints of the server's database, in the order in which they were made
      responses:
        "200":
          description: The checkpoints.
          content:
            application/json:
              schema:
                type: object
                required: [checkpoints]
                properties:
                  checkpoints:
                    type: array
                    items:
                      $ref: "#/components/schemas/Checkpoint"
        "404":
          $ref: "#/components/responses/NoVolume"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: makeCheckpoint
      tags: [checkpoints]
      summary: Make a checkpoint now
      description: |
        Everything that was answered before this call is in it. Writes wait for some ten milliseconds.
        Where it fails, such as on a full pool (`zfs_pool_full`), there is none, and the server goes on.
      responses:
        "201":
          description: It is made.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Checkpoint"
        "404":
          $ref: "#/components/responses/NoVolume"
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup:
    get:
      operationId: backupStatus
      tags: [backup]
      summary: How the backup is, and whether the store was restored
      responses:
        "200":
          description: Without `backup` if the server makes none, without `restored` if the store never was.
          content:
            application/json:
              schema:
                type: object
                properties:
                  backup:
                    type: object
                    required: [to, encrypted, commit, lag_ms, verifications, alerts]
                    properties:
                      to: {type: string}
                      encrypted: {type: boolean}
                      commit: {type: integer, description: The last one that is archived.}
                      lag_ms: {type: integer, description: For how long the archive may have lacked a change.}
                      base: {type: string, format: date-time}
                      verifications: {type: integer, description: How many have ended since the start.}
                      verified:
                        type: object
                        description: The last verification that passed.
                        properties:
                          at: {type: string, format: date-time}
                          commit: {type: integer}
                          documents: {type: integer}
                      alerts:
                        type: object
                        additionalProperties: {type: string}
                  restored:
                    type: object
                    required: [moment, unpins_held, unpins_waiting]
                    properties:
                      moment: {type: string, format: date-time}
                      unpins_held: {type: boolean}
                      unpins_waiting: {type: integer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup/verify:
    post:
      operationId: verifyBackup
      tags: [backup]
      summary: Restore the backup for a trial, check it, and compare it with the database
      description: |
        It has ended when `verifications` of the status has reached the number in the answer, and
        has failed if there is an alert `verification` then.
      responses:
        "202":
          description: It begins as soon as it can.
          content:
            application/json:
              schema:
                type: object
                required: [verification]
                properties:
                  verification: {type: integer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup/release-unpins:
    post:
      operationId: releaseUnpins
      tags: [backup]
      summary: Let peers unpin again after a restore
      responses:
        "200":
          description: They do.
          content:
            application/json:
              schema:
                type: object
                required: [were_held, unpins_waiting]
                properties:
                  were_held: {type: boolean}
                  unpins_waiting: {type: integer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster:
    get:
      operationId: clusterStatus
      tags: [cluster]
      summary: How the members of a replicated store are
      description: |
        As the member that is asked sees them, also without a leader. `not_replicated` on other stores.
      responses:
        "200":
          $ref: "#/components/responses/Cluster"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/members/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    put:
      operationId: addMember
      tags: [cluster]
      summary: Let a member join
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [address]
              properties:
                address: {type: string, description: "HOST:PORT, at which the others reach it."}
      responses:
        "200":
          $ref: "#/components/responses/Cluster"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeMember
      tags: [cluster]
      summary: Remove a member, unless the rest would have no majority
      responses:
        "200":
          $ref: "#/components/responses/Cluster"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/transfer:
    post:
      operationId: transferLead
      tags: [cluster]
      summary: Let another member lead
      parameters:
        - {name: to, in: query, required: true, schema: {type: string}}
      responses:
        "200":
          $ref: "#/components/responses/Cluster"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/compare:
    post:
      operationId: compareMembers
      tags: [cluster]
      summary: Begin a comparison of the members' databases
      responses:
        "200":
          $ref: "#/components/responses/Cluster"
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards:
    get:
      operationId: listShards
      tags: [shards]
      summary: The nodes, and a page of the shards
      parameters:
        - {name: from, in: query, description: The least id of a shard., schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 0, maximum: 10000, default: 100}}
      responses:
        "200":
          $ref: "#/components/responses/Shards"
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/plan:
    get:
      operationId: planShards
      tags: [shards]
      summary: What would be moved, split and merged now
      responses:
        "200":
          $ref: "#/components/responses/ShardPlan"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: applyShardPlan
      tags: [shards]
      summary: Begin that
      responses:
        "200":
          $ref: "#/components/responses/ShardPlan"
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/{shard}/split:
    post:
      operationId: splitShard
      tags: [shards]
      summary: Begin to split a shard
      parameters:
        - {name: shard, in: path, required: true, schema: {type: integer}}
        - {name: tier, in: query, description: Of the new shard., schema: {enum: [hot, warm, cold]}}
      responses:
        "200":
          $ref: "#/components/responses/ShardPlan"
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/nodes/{name}/drain:
    put:
      operationId: drainNode
      tags: [shards]
      summary: Move all copies away from a node
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          $ref: "#/components/responses/Shards"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: keepNode
      tags: [shards]
      summary: Let a node have copies again
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          $ref: "#/components/responses/Shards"
        default:
          $ref: "#/components/responses/Problem"
  /v1/move:
    get:
      operationId: moveStatus
      tags: [move]
      summary: How the move goes, or has gone
      responses:
        "200":
          $ref: "#/components/responses/Move"
        "404":
          $ref: "#/components/responses/NoMove"
    post:
      operationId: beginMove
      tags: [move]
      summary: Begin to move all pins to another store
      description: |
        Everything goes on while pins are copied, brought up to date and compared. Nothing is
        switched before it is asked for. The server's configuration must say how the other store is
        reached.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [to]
              properties:
                to: {enum: [embedded, cql], description: The store to move to.}
                rate:
                  type: integer
                  minimum: 0
                  maximum: 1000000000
                  default: 0
                  description: How many pins a second to copy or compare; 0 for as many as can be.
                dry_run:
                  type: boolean
                  default: false
                  description: Open the other store and look whether it can be; move nothing.
      responses:
        "200":
          description: It can be (`dry_run`).
          content:
            application/json:
              schema:
                type: object
                required: [from, to, pins, possible]
                properties:
                  from: {type: string}
                  to: {type: string}
                  pins: {type: integer, description: How many pins there are to move.}
                  possible: {const: true}
        "201":
          $ref: "#/components/responses/Move"
        "409":
          description: |
            The pins are there already, are being moved, or the other store has pins of its own
            (`already_there`, `move_under_way`, `target_not_empty`).
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    patch:
      operationId: limitMove
      tags: [move]
      summary: Change how fast pins are copied and compared
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rate]
              properties:
                rate: {type: integer, minimum: 0, maximum: 1000000000}
      responses:
        "200":
          $ref: "#/components/responses/Move"
        "404":
          $ref: "#/components/responses/NoMove"
  /v1/move/pause:
    post:
      operationId: pauseMove
      tags: [move]
      summary: Stop copying and comparing
      description: What changes is brought over all the same, so that a long pause loses nothing.
      responses:
        "200":
          $ref: "#/components/responses/Move"
        "404":
          $ref: "#/components/responses/NoMove"
        "409":
          $ref: "#/components/responses/MoveNotReady"
  /v1/move/resume:
    post:
      operationId: resumeMove
      tags: [move]
      summary: Go on after a pause
      description: Where it was.
      responses:
        "200":
          $ref: "#/components/responses/Move"
        "404":
          $ref: "#/components/responses/NoMove"
        "409":
          $ref: "#/components/responses/MoveNotReady"
  /v1/move/switch:
    post:
      operationId: switchMove
      tags: [move]
      summary: Let the other store serve
      description: Requests that write wait for a moment. The first store is kept equal, for the way back.
      responses:
        "200":
          $ref: "#/components/responses/Move"
        "404":
          $ref: "#/components/responses/NoMove"
        "409":
          $ref: "#/components/responses/MoveNotReady"
  /v1/move/back:
    post:
      operationId: moveBack
      tags: [move]
      summary: Let the first store serve again
      description: With all that was done since the switch.
      responses:
        "200":
          $ref: "#/components/responses/Move"
        "404":
          $ref: "#/components/responses/NoMove"
        "409":
          $ref: "#/components/responses/MoveNotReady"
  /v1/move/finalise:
    post:
      operationId: finaliseMove
      tags: [move]
      summary: End the move
      description: From then on the first store is not kept equal; there is no way back but another move.
      responses:
        "200":
          $ref: "#/components/responses/Move"
        "404":
          $ref: "#/components/responses/NoMove"
        "409":
          $ref: "#/components/responses/MoveNotReady"
  /v1/move/abort:
    post:
      operationId: abortMove
      tags: [move]
      summary: Give the move up, before the switch
      description: What was copied stays in the other store.
      responses:
        "200":
          $ref: "#/components/responses/Move"
        "404":
          $ref: "#/components/responses/NoMove"
        "409":
          $ref: "#/components/responses/MoveNotReady"
  /console/{file}:
    parameters:
      - name: file
        in: path
        required: true
        description: Its path.
        schema: {type: string}
    get:
      operationId: consoleFile
      tags: [health]
      summary: A file of the console
      security: []
      responses:
        "200":
          description: A script, a style sheet or a picture.
        default:
          $ref: "#/components/responses/Problem"
  /v1/session:
    get:
      operationId: getSession
      tags: [owners]
      summary: Who asks
      responses:
        "200":
          description: The caller.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Session"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: beginSession
      tags: [owners]
      summary: Exchange a bearer token for a session of a browser
      description: |
        Requests with both the cookie and the header `Session-Key` count as made with the token,
        while that holds, for 12 hours. A token has up to 50 sessions; one more ends the oldest.
      responses:
        "200":
          description: The caller with a `key`; a cookie is set.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Session"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: endSession
      tags: [owners]
      summary: End the session of this request
      responses:
        "204":
          description: It has ended.
        default:
          $ref: "#/components/responses/Problem"
  /v1/requests:
    post:
      operationId: addRequest
      tags: [pins]
      summary: Make an owner's keyed request, unless there is one
      description: |
        If there is one, the answer is `409`, `pinned_already`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              required: [owner, cid]
              type: object
              properties:
                owner:
                  $ref: "#/components/schemas/OwnerName"
                cid:
                  $ref: "#/components/schemas/Cid"
                change:
                  $ref: "#/components/schemas/Edit"
      responses:
        "200":
          description: The request.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Request"
        default:
          $ref: "#/components/responses/Problem"
  /v1/requests/{id}:
    parameters:
      - name: id
        in: path
        required: true
        description: Of the request, through whichever API it came.
        schema: {type: string}
    patch:
      operationId: changeRequest
      tags: [pins]
      summary: Change parts of a request, which keeps its id and time
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Edit"
      responses:
        "200":
          description: The request.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Request"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeRequest
      tags: [pins]
      summary: Take a request back
      responses:
        "200":
          description: The request.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Request"
        default:
          $ref: "#/components/responses/Problem"
  /v1/placements:
    get:
      operationId: listUnsettled
      tags: [pins]
      summary: Pins at which peers have work left
      parameters:
        - name: status
          in: query
          description: Statuses of placements but `pinned`, with commas between; by default all of those.
          schema: {type: string}
        - name: peer
          in: query
          description: Only on this one.
          schema: {type: string}
        - $ref: "#/components/parameters/limit"
        - name: cursor
          in: query
          description: The `next` of the page before.
          schema: {type: string}
      responses:
        "200":
          description: Some pins, each with one placement that matches.
          content:
            application/json:
              schema:
                type: object
                properties:
                  pins:
                    type: array
                    items:
                      type: object
                      properties:
                        cid:
                          $ref: "#/components/schemas/Cid"
                        name: {type: string}
                        matching: {type: integer}
                        peer:
                          $ref: "#/components/schemas/PeerId"
                        placement:
                          $ref: "#/components/schemas/Placement"
                  next: {type: [string, "null"]}
        default:
          $ref: "#/components/responses/Problem"
  /v1/jobs:
    get:
      operationId: listJobs
      tags: [jobs]
      summary: Running jobs and the last 200 that have ended, the newest first
      parameters:
        - name: limit
          in: query
          description: How many.
          schema: {type: integer, minimum: 1, maximum: 100, default: 100}
        - name: cursor
          in: query
          description: The `next` of the page before.
          schema: {type: string}
      responses:
        "200":
          description: Some jobs.
          content:
            application/json:
              schema:
                type: object
                properties:
                  jobs:
                    type: array
                    items:
                      $ref: "#/components/schemas/Job"
                  next: {type: [string, "null"]}
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: beginJob
      tags: [jobs]
      summary: Add, change, retry or remove many pins
      description: |
        The pins are those of `filter`, or of `requests`; for `retry` also `failing`; for `add`,
        `pins` with `owner`. Lists have up to 10,000 elements, the body 2 MiB. Each owner, and all
        operators together, can have four jobs running.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              required: [action]
              type: object
              properties:
                action: {enum: [add, change, retry, remove]}
                dry_run:
                  type: boolean
                  description: Only count.
                filter:
                  type: string
                  description: A query of `/v1/pins/count`, such as `owner=*&status=failed`.
                as_of:
                  type: string
                  description: From a dry run with this filter; newer requests are left alone.
                requests:
                  type: array
                  items:
                    $ref: "#/components/schemas/RequestId"
                failing:
                  type: boolean
                  description: All pins whose last attempt on a peer, or on `peer`, has failed.
                peer:
                  $ref: "#/components/schemas/PeerId"
                owner:
                  $ref: "#/components/schemas/OwnerName"
                pins:
                  type: array
                  items:
                    type: object
                    properties:
                      cid:
                        $ref: "#/components/schemas/Cid"
                      name: {type: string}
                change:
                  $ref: "#/components/schemas/Edit"
      responses:
        "200":
          description: What a dry run has counted; with `failing`, placements.
          content:
            application/json:
              schema:
                type: object
                properties:
                  total: {type: integer}
                  exact: {type: boolean}
                  as_of: {type: string, format: date-time}
        "202":
          description: The job is on record.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Job"
        default:
          $ref: "#/components/responses/Problem"
  /v1/jobs/{id}:
    parameters:
      - name: id
        in: path
        required: true
        description: Of the job.
        schema: {type: string}
    get:
      operationId: getJob
      tags: [jobs]
      summary: A job
      responses:
        "200":
          description: The job.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Job"
        default:
          $ref: "#/components/responses/Problem"
  /v1/jobs/{id}/stop:
    parameters:
      - name: id
        in: path
        required: true
        description: Of the job.
        schema: {type: string}
    post:
      operationId: stopJob
      tags: [jobs]
      summary: Stop a job behind the 200 pins that it is at
      responses:
        "200":
          description: The job.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Job"
        default:
          $ref: "#/components/responses/Problem"
  /v1/overview:
    get:
      operationId: overview
      tags: [pinset]
      summary: Counts of the whole
      responses:
        "200":
          description: With more than 1,000 owners, `requests` is left out.
          content:
            application/json:
              schema:
                type: object
                properties:
                  pins: {type: integer}
                  requests:
                    $ref: "#/components/schemas/RequestCounts"
                  placements:
                    $ref: "#/components/schemas/PlacementCounts"
                  pinned_per_second: {type: number}
                  peers: {type: integer}
                  peers_alive: {type: integer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/history:
    get:
      operationId: history
      tags: [pinset]
      summary: Figures of the last hour or day, since this server started
      description: |
        `waiting` and `failed` count placements; `pinned` is the sum of those that were acknowledged
        to this server.
      parameters:
        - name: span
          in: query
          required: true
          description: An hour has a sample each 30 seconds, a day each 10 minutes.
          schema: {enum: [hour, day]}
      responses:
        "200":
          description: Columns of equal length, the oldest first.
          content:
            application/json:
              schema:
                type: object
                properties:
                  at_ms: {type: array, items: {type: integer}}
                  pins: {type: array, items: {type: integer}}
                  waiting: {type: array, items: {type: integer}}
                  failed: {type: array, items: {type: integer}}
                  pinned: {type: array, items: {type: integer}}
        default:
          $ref: "#/components/responses/Problem"
  /v1/alerts:
    get:
      operationId: alerts
      tags: [pinset]
      summary: What needs somebody
      responses:
        "200":
          description: The first 50 of `count`.
          content:
            application/json:
              schema:
                type: object
                properties:
                  count: {type: integer}
                  alerts:
                    type: array
                    items:
                      type: object
                      properties:
                        source: {enum: [server, members, shards, backup, volumes, move, feeds, peers]}
                        name: {type: string}
                        subject: {type: string}
                        message: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/volumes:
    get:
      operationId: volumes
      tags: [checkpoints]
      summary: Pools, datasets and replicas, as they were last measured
      responses:
        "200":
          description: Only `replicas` while this server has measured nothing.
          content:
            application/json:
              schema:
                type: object
                properties:
                  measured: {type: string, format: date-time}
                  pools:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        health: {type: string}
                        used_bytes: {type: integer}
                        free_bytes: {type: integer}
                  datasets:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        used_bytes: {type: integer}
                        free_bytes: {type: integer}
                  replicas:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        as_of: {type: [string, "null"]}
                        failure: {type: [string, "null"]}
        default:
          $ref: "#/components/responses/Problem"
  /v1/search:
    get:
      operationId: search
      tags: [pins]
      summary: Requests by words of their names, the newest first
      description: With `search.feed` it lacks the changes of the last seconds, and a page may be short without being the last.
      parameters:
        - name: q
          in: query
          description: Up to 32 words that are all parts of the name, in any case; or a CID.
          schema: {type: string, maxLength: 1024}
        - name: owner
          in: query
          description: Only this owner's; else those of all whom the caller may see.
          schema: {type: string}
        - $ref: "#/components/parameters/filterStatus"
        - $ref: "#/components/parameters/filterAfter"
        - $ref: "#/components/parameters/filterBefore"
        - $ref: "#/components/parameters/filterMeta"
        - $ref: "#/components/parameters/filterMetaKey"
        - $ref: "#/components/parameters/filterTag"
        - $ref: "#/components/parameters/filterPriority"
        - name: limit
          in: query
          schema: {type: integer, minimum: 1, maximum: 1000, default: 20}
        - name: cursor
          in: query
          description: The `next` of the page before.
          schema: {type: string}
      responses:
        "200":
          description: Some requests.
          content:
            application/json:
              schema:
                type: object
                required: [pins, next]
                properties:
                  pins:
                    type: array
                    items:
                      $ref: "#/components/schemas/Request"
                  next:
                    type: [string, "null"]
                    description: What to send as `cursor` for the next page; null if there is none.
        default:
          $ref: "#/components/responses/Problem"
  /v1/feeds:
    get:
      operationId: listFeeds
      tags: [feeds]
      summary: All feeds
      responses:
        "200":
          description: The feeds.
          content:
            application/json:
              schema:
                type: object
                required: [feeds]
                properties:
                  feeds:
                    type: array
                    items:
                      $ref: "#/components/schemas/Feed"
        default:
          $ref: "#/components/responses/Problem"
  /v1/feeds/{name}:
    get:
      operationId: getFeed
      tags: [feeds]
      summary: How a feed is
      parameters:
        - $ref: "#/components/parameters/feed"
      responses:
        "200":
          description: The feed.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Feed"
        default:
          $ref: "#/components/responses/Problem"
  /v1/feeds/{name}/refused:
    get:
      operationId: listRefused
      tags: [feeds]
      summary: The rows that its sink refuses for good
      parameters:
        - $ref: "#/components/parameters/feed"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [refused]
                properties:
                  refused:
                    type: array
                    items:
                      type: object
                      required: [key, reason]
                      properties:
                        key: {type: string}
                        reason: {type: string}
                        row: {type: string, contentMediaType: application/json}
        default:
          $ref: "#/components/responses/Problem"
  /v1/feeds/{name}/pause:
    post:
      operationId: pauseFeed
      tags: [feeds]
      summary: Leave its sink alone
      parameters:
        - $ref: "#/components/parameters/feed"
      responses:
        "202":
          description: The order is stored; `state` tells when it is fulfilled.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Feed"
        default:
          $ref: "#/components/responses/Problem"
  /v1/feeds/{name}/resume:
    post:
      operationId: resumeFeed
      tags: [feeds]
      summary: Go on
      parameters:
        - $ref: "#/components/parameters/feed"
        - name: "yes"
          in: query
          description: Lets a feed that is held remove all that its sink has.
          schema: {type: boolean, default: false}
      responses:
        "202":
          description: The order is stored; `state` tells when it is fulfilled.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Feed"
        default:
          $ref: "#/components/responses/Problem"
  /v1/feeds/{name}/check:
    post:
      operationId: checkFeed
      tags: [feeds]
      summary: Compare all rows, and mend those that differ
      parameters:
        - $ref: "#/components/parameters/feed"
      responses:
        "202":
          description: The order is stored; `state` tells when it is fulfilled.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Feed"
        default:
          $ref: "#/components/responses/Problem"
  /v1/feeds/{name}/rebuild:
    post:
      operationId: rebuildFeed
      tags: [feeds]
      summary: Make a new copy beside the old one, and switch to it
      parameters:
        - $ref: "#/components/parameters/feed"
      responses:
        "202":
          description: The order is stored; `state` tells when it is fulfilled.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Feed"
        default:
          $ref: "#/components/responses/Problem"
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: |
        The token that the server's configuration names for this API, if it names one, or one of
        `/v1/tokens`. An owner's token is good for her own things at `/v1/session`, `/v1/pins`,
        `/v1/requests`, `/v1/jobs` and `GET /v1/owners/{name}`.
  parameters:
    feed:
      name: name
      in: path
      required: true
      schema: {type: string}
    name:
      name: name
      in: path
      required: true
      description: The name of the owner.
      schema:
        $ref: "#/components/schemas/OwnerName"
    owner:
      name: owner
      in: path
      required: true
      description: The name of the owner.
      schema:
        $ref: "#/components/schemas/OwnerName"
    peer:
      name: peer
      in: path
      required: true
      description: The id of the peer.
      schema:
        $ref: "#/components/schemas/PeerId"
    cid:
      name: cid
      in: path
      required: true
      schema:
        $ref: "#/components/schemas/Cid"
    limit:
      name: limit
      in: query
      description: How many to return.
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
    ifMatch:
      name: If-Match
      in: header
      description: |
        The version that the request must have, as its ETag says; 0 if there must be none. With any
        other version, nothing happens and the answer is 412.
      schema: {type: string, pattern: '^"?[0-9]{1,18}"?$'}
    idempotencyKey:
      name: Idempotency-Key
      in: header
      description: |
        Names what is asked, so that it is done once: the same key again, with the same method, path
        and body, has the first answer. Keys are an owner's own, and are kept for some days.
      schema: {type: string, minLength: 1, maxLength: 235, pattern: "^[!-~]+$"}
    lineKey:
      name: Idempotency-Key
      in: header
      description: As for one pin; line `n` has the key with `/n` behind it.
      schema: {type: string, minLength: 1, maxLength: 235, pattern: "^[!-~]+$"}
    filterOwner:
      name: owner
      in: query
      required: true
      description: Whose requests; `*` for those of all, of up to 1,000 owners.
      schema: {type: string}
    filterStatus:
      name: status
      in: query
      description: Any of these.
      style: form
      explode: false
      schema:
        type: array
        items:
          $ref: "#/components/schemas/PinStatus"
    filterCid:
      name: cid
      in: query
      description: Any of these.
      style: form
      explode: false
      schema:
        type: array
        maxItems: 100
        items:
          $ref: "#/components/schemas/Cid"
    filterName:
      name: name
      in: query
      description: The name, or as much of it as `match` says.
      schema: {type: string, maxLength: 4096}
    filterMatch:
      name: match
      in: query
      description: How `name` is compared; with a leading i, letters of both cases are the same.
      schema: {enum: [exact, iexact, prefix, iprefix, partial, ipartial], default: exact}
    filterAfter:
      name: after
      in: query
      description: Made later than this.
      schema: {type: string, format: date-time}
    filterBefore:
      name: before
      in: query
      description: Made earlier than this.
      schema: {type: string, format: date-time}
    filterMeta:
      name: meta
      in: query
      description: |
        Metadata that it must have, as a JSON object of strings. Together with `meta.KEY`, up to 16
        keys.
      schema: {type: string}
    filterMetaKey:
      name: meta.KEY
      in: query
      description: |
        Stands for any parameter whose name begins with `meta.`: the metadata must have this value
        under the key that follows.
      schema: {type: string}
    filterTag:
      name: tag
      in: query
      description: A tag that it must have; of several, each.
      style: form
      explode: true
      schema:
        type: array
        maxItems: 16
        items: {type: string}
    filterPriority:
      name: priority
      in: query
      description: Any of these.
      style: form
      explode: false
      schema:
        type: array
        items: {enum: [critical, high, normal, low]}
  responses:
    Shards:
      description: The nodes and shards. Shard 0 is the directory.
      content:
        application/json:
          schema:
            type: object
            required: [epoch, balances, count, under_way, nodes, shards, alerts]
            properties:
              epoch: {type: integer}
              balances: {type: boolean, description: Whether plans are carried out by themselves.}
              count: {type: integer, description: Of all shards of documents.}
              under_way: {type: integer, description: "Shards that come, go or move."}
              nodes:
                type: array
                items:
                  type: object
                  properties:
                    name: {type: string}
                    address: {type: string}
                    region: {type: string}
                    zone: {type: string}
                    state: {enum: [up, silent, lost, draining, drained]}
                    copies: {type: integer}
                    bytes: {type: integer}
                    capacity: {type: integer}
              shards:
                type: array
                items:
                  type: object
                  properties:
                    id: {type: integer}
                    slots: {type: string}
                    state: {type: string}
                    region: {type: string}
                    tier: {type: string}
                    leader: {type: string}
                    copies: {type: object, description: By node., additionalProperties: {enum: [joining, voting, leaving]}}
                    documents: {type: integer}
                    bytes: {type: integer}
                    requests_per_second: {type: integer}
                    bytes_per_day: {type: integer}
              next: {type: integer, description: The from of the next page.}
              alerts: {type: object, additionalProperties: {type: string}}
    ShardPlan:
      description: Steps that can be taken at once, and what cannot be done.
      content:
        application/json:
          schema:
            type: object
            required: [steps, stuck]
            properties:
              steps:
                type: array
                items:
                  type: object
                  properties:
                    shard: {type: integer}
                    reason: {enum: [repair, drain, spread, size, heat, balance, merge, order]}
                    text: {type: string}
                    bytes: {type: integer}
              stuck: {type: array, items: {type: string}}
    Cluster:
      description: The members.
      content:
        application/json:
          schema:
            type: object
            required: [member, state, members, alerts]
            properties:
              member: {type: string, description: The one that answers.}
              state: {type: string}
              id: {type: string, description: Of the cluster.}
              format: {type: integer, description: That the cluster writes.}
              comparison: {type: string, format: date-time, description: When the last one began.}
              leader: {type: string}
              term: {type: integer}
              members:
                type: array
                items:
                  type: object
                  required: [name, address, state]
                  properties:
                    name: {type: string}
                    address: {type: string}
                    state:
                      type: string
                      enum: [leader, follower, joining, copying, out, removed, unreachable]
                    reason: {type: string}
                    format: {type: integer, description: The latest that it knows.}
                    term: {type: integer}
                    commit: {type: integer}
                    lag: {type: integer, description: In commits.}
                    log_bytes: {type: integer}
                    compared: {type: string, format: date-time}
                    fingerprint: {type: string}
              alerts: {type: object, additionalProperties: {type: string}}
    NewToken:
      description: The token.
      content:
        application/json:
          schema:
            allOf:
              - $ref: "#/components/schemas/Token"
              - type: object
                required: [token]
                properties:
                  token:
                    type: string
                    description: What to send as `Authorization` of type Bearer.
                    pattern: ^pf_
    NewServerToken:
      description: The token.
      content:
        application/json:
          schema:
            allOf:
              - $ref: "#/components/schemas/ServerToken"
              - type: object
                required: [token]
                properties:
                  token:
                    type: string
                    description: What to send as `Authorization` of type Bearer.
                    pattern: ^pf_
    Leaving:
      description: It has begun.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/OwnerWithCounts"
    CannotLeave:
      description: |
        It has pins (`owner_has_pins`), is being given those of another (`owner_receives`), or the
        other one is being removed itself (`owner_leaving`).
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Move:
      description: How the move goes.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Move"
    NoVolume:
      description: The database lies in a plain directory, which has no checkpoints (`no_volume`).
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    NoMove:
      description: No pins have been moved (`no_move`).
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    MoveNotReady:
      description: The move has not come to where this can be done (`move_not_ready`).
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Problem:
      description: It could not be done.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Conflict:
      description: |
        The state does not allow it: the owner may only read (`owner_suspended`), the key was used
        for something else (`operation_reused`), or a pin that is recursive would become direct
        (`pinned_recursively`).
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    VersionConflict:
      description: |
        The version is another one (`version_conflict`); `details` has `expected` and `found`, which
        is 0 if there is no request.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Request:
      description: The request.
      headers:
        ETag:
          description: Its version, in quotes.
          schema: {type: string}
        Idempotency-Replayed:
          description: True if the answer is that of an earlier request with the same key.
          schema: {const: "true"}
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Request"
    BulkAnswers:
      description: A line for each line, in order.
      content:
        application/x-ndjson:
          schema:
            type: object
            required: [line]
            properties:
              line:
                $ref: "#/components/schemas/LineNumber"
              cid:
                $ref: "#/components/schemas/Cid"
              id:
                $ref: "#/components/schemas/RequestId"
              status:
                $ref: "#/components/schemas/PinStatus"
              version: {type: integer}
              repeated:
                type: boolean
                description: Whether it was done before, by a line with the same key.
              error:
                $ref: "#/components/schemas/LineError"
  schemas:
    Feed:
      type: object
      required: [name, to, state, position, lag_ms, rows, walked, carried, refused, differences, alerts]
      properties:
        name: {type: string}
        to: {type: string}
        state: {enum: [starting, copying, following, checking, rebuilding, paused, held]}
        position: {type: integer, description: The last change that was carried.}
        lag_ms: {type: integer, description: For how long the sink may have lacked a change.}
        rows: {type: integer, description: Pins in the store.}
        walked: {type: integer, description: Rows that the copy or check under way has passed.}
        carried: {type: integer, description: Rows written or removed since the server began.}
        refused: {type: integer}
        differences: {type: integer, description: Rows that the last check has mended.}
        checked: {type: string, format: date-time}
        failure: {type: string, description: Why the last step failed.}
        alerts:
          type: object
          additionalProperties: {type: string}
    Session:
      type: object
      properties:
        caller: {type: string}
        owner:
          type: [string, "null"]
          description: Null for an operator.
        right: {enum: [read, pin, administer]}
        key: {type: string}
    Edit:
      description: What is left out stays as it is. Factors are for operators only.
      type: object
      properties:
        name: {type: string}
        expire_at: {type: string, format: date-time}
        expire_in: {type: string}
        never_expire: {type: boolean}
        replication_min: {type: integer}
        replication_max: {type: integer}
        priority: {enum: [critical, high, normal, low]}
        origins: {type: array, items: {type: string}}
        add_tags: {type: array, items: {type: string}}
        remove_tags: {type: array, items: {type: string}}
        metadata: {type: object, additionalProperties: {type: string}}
        remove_metadata: {type: array, items: {type: string}}
    Job:
      type: object
      properties:
        id: {type: string}
        action: {enum: [add, change, retry, remove]}
        caller: {type: string}
        filter: {type: string}
        state: {enum: [running, done, stopped, failed]}
        reason: {type: [string, "null"]}
        begun: {type: string, format: date-time}
        updated: {type: string, format: date-time}
        total: {type: integer}
        exact:
          type: boolean
          description: False if there were more than were counted.
        done: {type: integer}
        skipped:
          type: integer
          description: Pins that were gone, there already, or newer than the count.
        refused: {type: integer}
        refusals:
          description: The first ten.
          type: array
          items:
            type: object
            properties:
              cid:
                $ref: "#/components/schemas/Cid"
              code: {type: string}
              message: {type: string}
    Checkpoint:
      type: object
      required: [name, time, sequence, state, used_bytes, holds]
      properties:
        name: {type: string, description: By which it is opened and restored.}
        time: {type: string, format: date-time, description: When it was made.}
        sequence: {type: integer, description: The number of the last change in it.}
        state:
          enum: [made, unfinished, unmarked]
          description: Only one that is `made` holds exactly the changes up to its sequence.
        used_bytes: {type: integer, description: Bytes that only it holds.}
        holds: {type: integer, description: How many hold it.}
    Move:
      type: object
      required:
        [from, to, phase, serving, paused, rate, started, pins, copied, compared, differing,
         per_second, current, failure]
      properties:
        from: {type: string, description: The store that served when it began.}
        to: {type: string}
        phase:
          enum: [copying, catching_up, verifying, ready, soaking, finalised, aborted]
        serving: {type: string, description: The store that serves.}
        paused: {type: boolean}
        rate: {type: integer, description: How many pins a second at most; 0 for no limit.}
        started: {type: string, format: date-time}
        pins: {type: integer, description: How many pins the serving store has.}
        copied: {type: integer}
        compared: {type: integer, description: How many were compared in this pass.}
        differing: {type: integer, description: How many of them differed at rest.}
        per_second: {type: integer, description: "How many were copied or compared a second, lately."}
        current: {type: boolean, description: Whether all that has changed was brought over.}
        failure:
          type: [string, "null"]
          description: Why the last step failed. It is tried again.
    Problem:
      type: object
      required: [type, title, status, code, request_id]
      properties:
        type:
          type: string
          format: uri
          description: "`urn:pinfold:problem:` and the code."
        title:
          type: string
          description: A sentence, the same for each occurrence.
        status: {type: integer}
        code:
          type: string
          description: For programs; stable.
        request_id:
          type: string
          description: Names this request in the server's log.
        details:
          type: object
          description: What the sentence is about, such as the parameter, and what is allowed.
    Readiness:
      type: object
      required: [status, reasons]
      properties:
        status: {enum: [ready, not_ready]}
        reasons:
          type: array
          items: {type: string}
    OwnerName:
      type: string
      pattern: "^[A-Za-z0-9._@-]{1,64}$"
    PinsMax:
      type: integer
      minimum: 0
      maximum: 1000000000000
      default: 0
      description: How many requests the owner may have; 0 for any number.
    RequestsPerSecond:
      type: integer
      minimum: 0
      maximum: 1000000
      default: 0
      description: How many calls of the APIs a second in the long run; 0 for any number.
    Owner:
      type: object
      required: [name, pins_max, requests_per_second, suspended, created]
      properties:
        name:
          $ref: "#/components/schemas/OwnerName"
        pins_max:
          $ref: "#/components/schemas/PinsMax"
        requests_per_second:
          $ref: "#/components/schemas/RequestsPerSecond"
        suspended:
          type: boolean
          description: Whether the owner may only read.
        leaving:
          type: boolean
          description: Whether the owner is being removed.
        created: {type: string, format: date-time}
    OwnerWithCounts:
      allOf:
        - $ref: "#/components/schemas/Owner"
        - type: object
          required: [requests]
          properties:
            requests:
              $ref: "#/components/schemas/RequestCounts"
            departure:
              type: object
              description: How the owner is being removed, if it is. What is left are its `requests`.
              required: [to, begun, requests]
              properties:
                to:
                  type: [string, "null"]
                  description: Who gets the requests; null if they are removed.
                begun: {type: string, format: date-time}
                requests: {type: integer, description: How many there were at the beginning.}
    RequestCounts:
      type: object
      description: How many requests there are, by status. Exact.
      required: [queued, pinning, pinned, failed, total]
      properties:
        queued: {type: integer}
        pinning: {type: integer}
        pinned: {type: integer}
        failed: {type: integer}
        total: {type: integer}
    PlacementCounts:
      type: object
      description: How many placements there are, by status. Exact.
      required: [pin_queued, pinning, pinned, pin_error, unpin_queued, unpinning, unpin_error]
      properties:
        pin_queued: {type: integer}
        pinning: {type: integer}
        pinned: {type: integer}
        pin_error: {type: integer}
        unpin_queued: {type: integer}
        unpinning: {type: integer}
        unpin_error: {type: integer}
    Token:
      type: object
      required: [id, owner, label, right, created, expires_at]
      properties:
        id:
          type: string
          description: Enough of the token's hash to tell it from others.
        owner:
          $ref: "#/components/schemas/OwnerName"
        label: {type: string}
        right:
          enum: [read, pin, administer]
        created: {type: string, format: date-time}
        expires_at:
          type: [string, "null"]
          format: date-time
          description: Null for never.
    ServerToken:
      type: object
      required: [id, owner, label, right, created, expires_at]
      properties:
        id:
          type: string
          description: Enough of the token's hash to tell it from others.
        owner:
          type: "null"
          description: It is no owner's.
        label: {type: string}
        right:
          enum: [read, pin, administer]
        created: {type: string, format: date-time}
        expires_at:
          type: [string, "null"]
          format: date-time
          description: Null for never.
    PeerId:
      type: string
      pattern: "^[A-Za-z0-9._:-]{1,128}$"
    Peer:
      type: object
      required: [id, name, alive, seen, joined, agent_version, tags, ipfs, placements, queue]
      properties:
        id:
          $ref: "#/components/schemas/PeerId"
        name: {type: string}
        alive:
          type: boolean
          description: Whether its agent has told of it lately.
        seen: {type: string, format: date-time}
        joined: {type: string, format: date-time}
        agent_version: {type: string}
        tags:
          type: object
          additionalProperties: {type: string}
        ipfs:
          type: object
          description: The IPFS daemon, as the agent last told.
          required: [up, error, peer_id, addresses, free_bytes, repo_bytes]
          properties:
            up: {type: boolean}
            error: {type: string}
            down_since:
              type: [string, "null"]
              format: date-time
              description: When the daemon's outage began. Null while the daemon is up.
            peer_id: {type: string}
            addresses:
              type: array
              items: {type: string}
            free_bytes:
              type: integer
              description: -1 if it is not known.
            repo_bytes:
              type: integer
              description: -1 if it is not known.
        placements:
          $ref: "#/components/schemas/PlacementCounts"
        queue:
          type: integer
          description: How many of its placements are not settled.
    Heartbeat:
      type: object
      required: [session, ipfs]
      properties:
        name: {type: string, maxLength: 255}
        session:
          type: string
          maxLength: 255
          description: Another one after each start of the agent.
        agent_version: {type: string, maxLength: 128}
        tags:
          type: object
          maxProperties: 64
          description: What allocations can be balanced over; names and values up to 255 characters.
          additionalProperties: {type: string, maxLength: 255}
        ipfs:
          type: object
          required: [up]
          properties:
            up: {type: boolean}
            error: {type: [string, "null"]}
            peer_id: {type: string, maxLength: 128}
            addresses:
              type: array
              description: Multiaddresses; the first 100 are kept.
              items: {type: string, maxLength: 1024}
            version: {type: string}
            free_bytes: {type: integer, minimum: -1}
            repo_bytes: {type: integer, minimum: -1}
        in_flight:
          type: object
          description: What the agent has at hand. The server does not keep it.
    WorkItem:
      type: object
      required: [cid, action, epoch, attempts]
      properties:
        cid:
          $ref: "#/components/schemas/Cid"
        action: {enum: [pin, unpin]}
        mode: {enum: [recursive, direct]}
        epoch:
          $ref: "#/components/schemas/Epoch"
        attempts:
          type: integer
          description: How often it has failed.
        origins:
          type: array
          maxItems: 16
          description: Who has the content.
          items: {type: string}
        update_from:
          type: string
          description: The CID whose blocks this one shares.
    Epoch:
      type: integer
      description: The number of the assignment; of two, the greater one counts. 0 for none.
    Cid:
      type: string
      examples: [bafkreie5qrjvaw64n4tjm6hbnm7fnqvcssfed4whsjqxzslbd3jwhsk3mm]
    CidLine:
      type: object
      required: [cid]
      properties:
        cid:
          $ref: "#/components/schemas/Cid"
    RequestId:
      type: string
      format: uuid
    LineNumber:
      type: integer
      description: The line that is answered, counted from 1, empty lines included.
    LineError:
      type: object
      description: Why the line was refused. It changed nothing, unless the code says otherwise.
      required: [code, message]
      properties:
        code: {type: string}
        message: {type: string}
        details: {type: object}
    SizeBytes:
      type: integer
      description: The size of the content; 0 while no peer has told it.
    PinStatus:
      enum: [queued, pinning, pinned, failed]
    PlacementStatus:
      enum: [pin_queued, pinning, pinned, pin_error, unpin_queued, unpinning, unpin_error]
    Wish:
      type: object
      properties:
        name:
          type: string
          description: Up to 1,024 bytes.
        mode: {enum: [recursive, direct], default: recursive}
        replication_min:
          type: integer
          minimum: -1
          maximum: 10000
          description: |
            How many peers must hold it: -1 for all, 0 for the server's default. If only one of the
            two is given, the other is the same.
        replication_max:
          type: integer
          minimum: -1
          maximum: 10000
          description: How many peers should hold it.
        expire_at:
          type: string
          format: date-time
          description: When it ends by itself; never if neither this nor `expire_in` is given.
        expire_in:
          type: string
          description: How long it is until then, a second or more.
        metadata:
          type: object
          description: Up to 1,000 entries and 64 KiB; keys of 1 to 255 bytes.
          additionalProperties: {type: string}
        pin_update:
          type: string
          description: |
            A CID that the owner wants, whose blocks this one shares: this one is wanted as that one
            is, but for its name and end.
        origins:
          type: array
          maxItems: 100
          description: Multiaddresses of those who have the content, each with a peer id.
          items: {type: string}
        user_allocations:
          type: array
          maxItems: 1000
          description: Peers to prefer.
          items:
            $ref: "#/components/schemas/PeerId"
        tags:
          type: array
          maxItems: 100
          description: Words to group pins by, up to 255 bytes each.
          items: {type: string}
        priority: {enum: [critical, high, normal, low], default: normal}
    Request:
      type: object
      description: What an owner wants of a CID.
      required: [id, owner, cid, status, created, version, keyed, name, type, mode]
      properties:
        id:
          $ref: "#/components/schemas/RequestId"
        owner:
          $ref: "#/components/schemas/OwnerName"
        cid:
          $ref: "#/components/schemas/Cid"
        status:
          $ref: "#/components/schemas/PinStatus"
        created: {type: string, format: date-time}
        version:
          type: integer
          description: Grows with every change, also across removal and return.
        keyed:
          type: boolean
          description: Whether it is the owner's one request on the CID that `PUT` changes.
        name: {type: string}
        type: {enum: [pin, meta-pin, clusterdag-pin, shard-pin]}
        mode: {enum: [recursive, direct]}
        max_depth: {type: integer}
        replication_min: {type: integer}
        replication_max: {type: integer}
        expire_at:
          type: [string, "null"]
          format: date-time
        metadata:
          type: object
          additionalProperties: {type: string}
        origins:
          type: array
          items: {type: string}
        user_allocations:
          type: array
          items: {type: string}
        pin_update: {type: [string, "null"]}
        reference: {type: [string, "null"]}
        shard_size: {type: integer}
        tags:
          type: array
          items: {type: string}
        priority: {enum: [critical, high, normal, low]}
    Pin:
      type: object
      description: A CID that somebody wants, or that peers have yet to let go.
      required: [cid, status, version, released, placements, request_count, requests]
      properties:
        cid:
          $ref: "#/components/schemas/Cid"
        status:
          $ref: "#/components/schemas/PinStatus"
        version: {type: integer}
        created: {type: string, format: date-time}
        updated: {type: string, format: date-time}
        size_bytes:
          $ref: "#/components/schemas/SizeBytes"
        mode: {enum: [recursive, direct]}
        released:
          type: boolean
          description: Whether nobody wants it any more.
        replication_min: {type: integer}
        replication_max: {type: integer}
        allocations:
          type: array
          description: The peers that should hold it; empty if all should.
          items: {type: string}
        placements:
          type: object
          description: By peer.
          additionalProperties:
            $ref: "#/components/schemas/Placement"
        request_count:
          type: integer
          description: How many requests there are on it, of all owners.
        requests:
          type: array
          description: The first 100 of them.
          items:
            $ref: "#/components/schemas/Request"
    Placement:
      type: object
      required: [status, epoch, attempts, error, assigned, observed, due]
      properties:
        status:
          $ref: "#/components/schemas/PlacementStatus"
        epoch:
          $ref: "#/components/schemas/Epoch"
        attempts: {type: integer}
        error: {type: string}
        assigned: {type: string, format: date-time}
        observed: {type: string, format: date-time}
        due:
          type: [string, "null"]
          format: date-time
          description: Not before this is the peer to begin; null if nothing is to be done.
    Event:
      type: object
      required: [at, kind, owner, peer, details]
      properties:
        at: {type: string, format: date-time}
        kind:
          enum:
            - requested
            - changed
            - released
            - expired
            - assigned
            - pinned
            - failed
            - unassigned
            - unpinned
            - recovered
            - drifted
        owner:
          type: [string, "null"]
          description: Who caused it.
        peer:
          type: [string, "null"]
          description: Where it happened.
        details: {type: string}
    ChangeKind:
      enum:
        - owner_created
        - owner_changed
        - owner_removed
        - owner_handed_over
        - token_created
        - token_revoked
        - import_begun
        - import_ended
        - settings_changed
        - peer_removed
        - store_moved
        - checkpoint_made
        - unpins_released
        - cluster_changed
        - job_begun
        - job_stopped
        - feed_changed
    ClusterPin:
      type: object
      description: |
        A pin as IPFS Cluster has it. An export gives all members, in this order. An import needs
        the CID only; it also takes CIDs as `{"/": "..."}` and types as numbers, which is how
        versions before 1 wrote them.
      required: [cid]
      properties:
        replication_factor_min: {type: integer}
        replication_factor_max: {type: integer}
        name: {type: string}
        mode: {enum: [recursive, direct]}
        shard_size: {type: integer}
        user_allocations:
          type: [array, "null"]
          items: {type: string}
        expire_at:
          type: string
          format: date-time
          description: "0001-01-01T00:00:00Z for never."
        metadata:
          type: [object, "null"]
          additionalProperties: {type: string}
        pin_update: {type: [string, "null"]}
        origins:
          type: [array, "null"]
          items: {type: string}
        cid:
          $ref: "#/components/schemas/Cid"
        type: {enum: [pin, meta-pin, clusterdag-pin, shard-pin]}
        allocations:
          type: [array, "null"]
          items: {type: string}
        max_depth: {type: integer}
        reference: {type: [string, "null"]}
        timestamp: {type: string, format: date-time}
        tags:
          type: array
          description: Left out if there are none; unknown to IPFS Cluster, like `priority`.
          items: {type: string}
        priority:
          enum: [critical, high, normal, low]
          description: Left out if it is `normal`.
    ImportedElsewhere:
      type: object
      required: [line, cid]
      properties:
        line: {type: integer}
        cid:
          $ref: "#/components/schemas/Cid"
    ClusterPinChange:
      type: object
      description: A change of a pin elsewhere; null stands for no pin. Both are of one CID.
      properties:
        before:
          oneOf:
            - $ref: "#/components/schemas/ClusterPin"
            - type: "null"
        after:
          oneOf:
            - $ref: "#/components/schemas/ClusterPin"
            - type: "null"
    ImportLine:
      oneOf:
        - type: object
          description: How far it is.
          required: [lines, imported, refused]
          properties:
            lines: {type: integer}
            imported: {type: integer}
            refused: {type: integer}
        - type: object
          description: An entry that was not imported.
          required: [refused]
          properties:
            refused:
              type: object
              required: [line, reason, message]
              properties:
                line: {type: integer}
                cid:
                  type: string
                  description: As it stands there, if there is one.
                reason: {type: string}
                message: {type: string}
                details: {type: object}
        - type: object
          description: A change that was not made, as the request was changed here.
          required: [different]
          properties:
            different:
              $ref: "#/components/schemas/ImportedElsewhere"
        - type: object
          description: A change that was not made, as the request was removed here.
          required: [missing]
          properties:
            missing:
              $ref: "#/components/schemas/ImportedElsewhere"
        - type: object
          description: The end.
          required: [done, lines, imported, refused]
          properties:
            done: {type: boolean}
            lines: {type: integer}
            imported: {type: integer}
            refused: {type: integer}
            unchanged:
              type: integer
              description: Pins that were there already, and were left as they are.
            removed: {type: integer, description: Changes only.}
            different: {type: integer, description: Changes only.}
            missing: {type: integer, description: Changes only.}
            requests:
              type: integer
              description: Changes only. How many requests the owner has.
            forms:
              type: object
              description: How many pins came in each form, by its name.
              additionalProperties: {type: integer}
            left_out:
              type: object
              description: Entries that are no wishes, by reason.
              properties:
                indirect: {type: integer}
                unpinned: {type: integer}
            without_metadata:
              type: integer
              description: Pins whose metadata the list does not tell.
            reason: {type: string}
            message: {type: string}
            details: {type: object}
