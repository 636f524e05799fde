openapi: 3.1.0
info:
  title: Pinfold
  version: 1.0.0
  summary: Manage the owners, peers and pins of a Pinfold server
  description: |-
    The admin API provides what the IPFS Cluster API and the Pinning Service API lack: owners and tokens,
    the agent protocol, bulk and conditional pin operations, import and export of whole pinsets, and change
    feeds.

    **JSON.** Bodies are UTF-8. Unknown and duplicate fields are rejected, and a `null` field counts as
    omitted. Heartbeats, acknowledgements and imports ignore unknown fields. Unknown query parameters are
    rejected.

    **Path parameters.** Send the values `.` and `..` as `~.` and `~..`. Browsers and proxies remove dot
    segments from a URL even when they are percent-encoded.

    **NDJSON.** The media type `application/x-ndjson` means one JSON object per line. Such responses are
    streamed. The trailer `X-Stream-Error` is empty on success; otherwise the response is incomplete. When
    an operation responds line by line, read the response while you send the body, or both sides may block.

    **Errors** are RFC 9457 problem details with a stable `code`. The `details` object names the parameter
    or field, the value found and the allowed values. A `500` response does not reveal its cause; search the
    server log for its `request_id`. In addition to the listed responses, any operation may return `400` for
    an invalid request, `401` for missing credentials, `403` if the token lacks the permission (`right`),
    `413` if the body is too large, and `503` if the server is overloaded.

    **Times** are RFC 3339 in UTC. **CIDs** are accepted in any base and returned in canonical form: base58
    for version 0 and base32 for version 1. **Durations** are numbers with units, such as `90s`, `15m` or
    `72h`.
servers:
  - url: /
security:
  - token: []
tags:
  - name: health
    description: Health checks and metrics.
  - name: owners
    description: Owners (tenants), their quotas and tokens.
  - name: peers
    description: IPFS peers and the agent protocol.
  - name: pins
    description: Pins, pin requests and their status.
  - name: pinset
    description: Import, export and statistics of the whole pinset.
  - name: jobs
    description: Background jobs that change many pins.
  - name: cluster
  - name: shards
    description: Nodes and shards of the document database.
  - name: move
    description: Online migration of all pins to another store.
  - name: checkpoints
    description: ZFS checkpoints of the database, which can be opened and restored.
  - name: feeds
    description: Change feeds that deliver pins to other systems.
  - name: webhooks
    description: Signed notifications of an owner's pin and quota events. An owner's token is accepted.
  - name: tracked-names
    description: Pins that track an IPNS or DNSLink name. An owner's token is accepted.
  - name: denylist
    description: Content that cannot be pinned, and the removal of its pins.
  - name: backup
    description: Continuous backup of the embedded store, and steps after a restore.
paths:
  /:
    get:
      operationId: greeting
      tags: [health]
      summary: Show the console or a short introduction
      security: []
      responses:
        "200":
          description: The console for browsers, and plain text for other clients.
          content:
            text/html:
              schema: {type: string}
            text/plain:
              schema: {type: string}
  /health/live:
    get:
      operationId: live
      tags: [health]
      summary: Check liveness
      security: []
      responses:
        "200":
          description: The server is running.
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
      summary: Check readiness
      security: []
      parameters:
        - name: shards
          in: query
          description: >-
            If present, with any value, the server's shard replicas must also have caught up once since its start.
            The leader of a replicated store is exempt. Use this to pace a rolling restart.
          schema: {type: string}
      responses:
        "200":
          description: The server is ready.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Readiness"
        "503":
          description: The server is not ready. The body lists the reasons.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Readiness"
  /metrics:
    get:
      operationId: metrics
      tags: [health]
      summary: Get Prometheus metrics
      description: A request over loopback needs no token, unless a proxy has forwarded it.
      responses:
        "200":
          description: The metrics, in the format selected by the Accept header.
          content:
            text/plain:
              schema: {type: string}
            application/openmetrics-text:
              schema: {type: string}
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
  /v1/owners:
    get:
      operationId: listOwners
      tags: [owners]
      summary: List owners by name
      parameters:
        - name: counts
          in: query
          description: Include each owner's `requests` counts.
          schema: {type: boolean, default: false}
        - name: after
          in: query
          description: Start after this name.
          schema: {type: string}
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: A page of owners.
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
                    description: The `after` value for the next page, or null on the last page.
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: createOwner
      tags: [owners]
      summary: Create an owner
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
                bytes_max:
                  $ref: "#/components/schemas/BytesMax"
                class: {type: [string, "null"], description: "The storage class of the requests that name none. Null or an empty string means no class."}
                allowed_classes: {type: array, items: {type: string}, description: The other storage classes that a request may name.}
                tier: {type: [string, "null"], description: "The tier in which requests start: hot, warm or cold. Null or an empty string means no tier and no periods."}
                warm_after: {type: [string, "null"], description: "The time without a gateway read after which content is warm, from 1m to 3650d. Null means never."}
                cold_after: {type: [string, "null"], description: "The time without a gateway read after which content is cold, from 1m to 3650d. Null means never."}
                requests_per_second:
                  $ref: "#/components/schemas/RequestsPerSecond"
      responses:
        "201":
          description: The new owner. The Location header has its path.
          headers:
            Location:
              description: The path of the owner.
              schema: {type: string}
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OwnerWithCounts"
        "409":
          description: An owner with this name already exists (`owner_exists`).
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
      summary: Get an owner with exact request counts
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
      summary: Change an owner's quotas or suspend it
      description: Omitted fields are not changed.
      parameters:
        - $ref: "#/components/parameters/ifMatch"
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
                bytes_max:
                  $ref: "#/components/schemas/BytesMax"
                class: {type: [string, "null"], description: "The storage class of the requests that name none. Null or an empty string means no class."}
                allowed_classes: {type: array, items: {type: string}, description: The other storage classes that a request may name.}
                tier: {type: [string, "null"], description: "The tier in which requests start: hot, warm or cold. Null or an empty string means no tier and no periods."}
                warm_after: {type: [string, "null"], description: "The time without a gateway read after which content is warm, from 1m to 3650d. Null means never."}
                cold_after: {type: [string, "null"], description: "The time without a gateway read after which content is cold, from 1m to 3650d. Null means never."}
                requests_per_second:
                  $ref: "#/components/schemas/RequestsPerSecond"
                suspended:
                  type: boolean
                  description: Whether the owner is suspended and may only read.
      responses:
        "200":
          description: The updated owner.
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
      description: |-
        The owner's tokens are revoked immediately and it can make no more changes. Its pins are removed in
        the background, and the removal resumes after a restart. `GET` shows the progress and returns 404
        when it is complete. Pins that other owners also request remain. If the owner is already being
        removed, this request replaces the earlier choice of what happens to its pins.
      parameters:
        - name: with-pins
          in: query
          description: Also remove the owner's pins. Without this, an owner that has pins cannot be removed.
          schema: {type: boolean, default: false}
        - name: total
          in: query
          description: The number of pins that the caller has confirmed. If the owner has more, the response is 409 with `selection_changed`.
          schema: {type: integer}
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
      summary: Transfer an owner's pins to another owner, then remove it
      description: |-
        Works like removing the owner, except that its requests are transferred. They get new IDs and are
        otherwise unchanged. If the other owner already has a request for a CID, it then has two.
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
  /v1/owners/{name}/health:
    parameters:
      - $ref: "#/components/parameters/name"
    get:
      operationId: getOwnerHealth
      tags: [owners]
      summary: Count and list an owner's pins that are unavailable or under-replicated
      description: |-
        The server examines up to 1,000 unavailable and 1,000 under-replicated pins of all owners.
      responses:
        "200":
          description: The counts, and up to 25 of the pins.
          content:
            application/json:
              schema:
                type: object
                required: [counted, exact, unavailable, under_replicated, pins]
                properties:
                  counted:
                    type: boolean
                    description: False if this server does not count pins by health. The counts are then 0.
                  exact:
                    type: boolean
                    description: False if the owner may have more such pins.
                  unavailable: {type: integer}
                  under_replicated: {type: integer}
                  pins:
                    type: array
                    items:
                      type: object
                      required: [cid, name, health]
                      properties:
                        cid: {type: string}
                        name: {type: string}
                        health: {type: string, enum: [unavailable, under_replicated]}
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/gateway:
    parameters:
      - $ref: "#/components/parameters/name"
    get:
      operationId: getOwnerGateway
      tags: [owners]
      summary: Get an owner's gateway settings and this month's egress
      responses:
        "200":
          description: The settings.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OwnerGateway"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: changeOwnerGateway
      tags: [owners]
      summary: Change an owner's gateway settings
      description: |-
        Omitted fields keep their values. The host, its aliases and the limits require an operator's token with the
        permission `administer`. Removing the host also removes the aliases and the site.
      parameters:
        - $ref: "#/components/parameters/ifMatch"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                host: {type: [string, "null"]}
                aliases: {type: [array, "null"], maxItems: 16, items: {type: string}, description: Replaces all aliases.}
                site: {type: [string, "null"]}
                access: {type: string, enum: [public, restricted]}
                egress_bytes_max: {type: integer, minimum: 0}
                egress_bytes_per_second: {type: integer, minimum: 0, description: "0, or at least 65536."}
      responses:
        "200":
          description: The settings.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OwnerGateway"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/links:
    parameters:
      - $ref: "#/components/parameters/name"
    post:
      operationId: createSignedLink
      tags: [owners]
      summary: Create an expiring signed link to an owner's content on the gateway
      description: |-
        The link works only while the token that creates it is valid, and only from that token's networks.
        `expires_at` in the response is never later than the token's expiry.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [path]
              properties:
                path: {type: string, description: "CID or CID/PATH, not percent-encoded. The link also permits everything below it."}
                expires_in: {type: string, default: 1h}
                expires_at: {type: string, format: date-time}
      responses:
        "200":
          description: The link. It is not stored.
          content:
            application/json:
              schema:
                type: object
                required: [url, path, expires_at]
                properties:
                  url: {type: [string, "null"], description: Null if the gateway's public URL is unknown.}
                  path: {type: string, description: The path and query of the link.}
                  expires_at: {type: string, format: date-time}
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: revokeSignedLinks
      tags: [owners]
      summary: Revoke all signed links of an owner
      responses:
        "204":
          description: The links are revoked.
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/tokens:
    parameters:
      - $ref: "#/components/parameters/name"
    get:
      operationId: listTokens
      tags: [owners]
      summary: List an owner's tokens (secrets are not shown)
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
      summary: Create an owner token
      description: |-
        The secret is shown only in this response. The server stores only its hash.

        An owner can create up to 100 tokens (`too_many_tokens`). By default such a token has the
        permission and the expiry of its creator, and it can exceed neither (`right_missing`,
        `token_outlasts_creator`). The same applies to its networks and storage classes.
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
                  description: The purpose of the token.
                right:
                  enum: [read, pin]
                  default: pin
                  description: The token's permission. `pin` includes `read`.
                networks:
                  $ref: "#/components/schemas/TokenNetworks"
                classes:
                  type: array
                  minItems: 1
                  maxItems: 32
                  items: {type: string}
                  description: |-
                    The only storage classes whose requests the token may create, change and remove
                    (`class_not_allowed`). By default, those of the owner's token that creates it, or all.
                expires_at:
                  type: string
                  format: date-time
                  description: |-
                    The expiry time. The token never expires if neither this nor `expires_in` is given.
                expires_in:
                  type: string
                  description: The token's lifetime, at least one second.
                  examples: [720h]
      responses:
        "201":
          $ref: "#/components/responses/NewToken"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tracked-names:
    get:
      operationId: listTrackedNames
      tags: [tracked-names]
      summary: List the tracked names that the caller may access
      parameters:
        - name: owner
          in: query
          description: Selects the names of one owner.
          schema: {type: string}
        - name: after
          in: query
          description: The `next` of the previous page.
          schema: {type: string}
        - name: max
          in: query
          description: The maximum number of names on the page.
          schema: {type: integer, minimum: 1, maximum: 100, default: 100}
      responses:
        "200":
          description: A page of names, in the order of their IDs.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TrackedNameList"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: trackName
      tags: [tracked-names]
      summary: Track an IPNS or DNSLink name
      description: |-
        The first resolution runs in the background. The server needs `ipfs.add-api`, and otherwise returns 501.
        If the owner already tracks the path, the response is 409 `name_tracked_already` with its `id`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [path]
              properties:
                path:
                  type: string
                  maxLength: 1024
                  description: "`/ipns/NAME`, `ipns://NAME` or `NAME`, optionally followed by a path. NAME is a key or a domain."
                owner:
                  type: string
                  description: The default is the owner of the token, and for an operator the owner of the cluster API.
                interval:
                  type: string
                  description: |-
                    The time between resolutions, such as `90s` or `1h`, from `tracking.interval-min` to 30 days.
                    A new name has `5m`, or the minimum if that is longer.
                keep:
                  type: integer
                  minimum: 1
                  maximum: 100
                  description: The number of complete versions to keep, including the current one. A new name has 1.
                pin:
                  $ref: "#/components/schemas/TrackedPinOptions"
      responses:
        "201":
          description: The tracked name.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TrackedName"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tracked-names/{id}:
    parameters:
      - $ref: "#/components/parameters/trackedName"
    get:
      operationId: getTrackedName
      tags: [tracked-names]
      summary: Get a tracked name
      responses:
        "200":
          description: The tracked name.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TrackedName"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: changeTrackedName
      tags: [tracked-names]
      summary: Change a tracked name
      description: |-
        Omitted fields keep their values. `pin` replaces all pin options, and applies to later versions.
        A lower `keep` unpins the oldest versions.
      parameters:
        - $ref: "#/components/parameters/ifMatch"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                interval:
                  type: string
                  description: |-
                    The time between resolutions, such as `90s` or `1h`, from `tracking.interval-min` to 30 days.
                    A new name has `5m`, or the minimum if that is longer.
                keep:
                  type: integer
                  minimum: 1
                  maximum: 100
                  description: The number of complete versions to keep, including the current one. A new name has 1.
                pin:
                  $ref: "#/components/schemas/TrackedPinOptions"
      responses:
        "200":
          description: The changed name.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TrackedName"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: untrackName
      tags: [tracked-names]
      summary: Stop tracking a name
      parameters:
        - name: unpin
          in: query
          description: Removes the requests of all versions. By default they stay as ordinary requests.
          schema: {type: boolean, default: false}
      responses:
        "204":
          description: The name is no longer tracked.
        "202":
          description: A version that is to stay cannot get a request yet. The name is `removing` until it has one.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TrackedName"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tracked-names/{id}/refresh:
    parameters:
      - $ref: "#/components/parameters/trackedName"
    post:
      operationId: refreshTrackedName
      tags: [tracked-names]
      summary: Resolve a tracked name now, and retry a failed version
      responses:
        "202":
          description: The name, with `refreshing` set until the resolution has finished.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TrackedName"
        default:
          $ref: "#/components/responses/Problem"
  /v1/webhooks:
    get:
      operationId: listAllWebhooks
      tags: [webhooks]
      summary: List the webhooks of all owners that the caller may access
      parameters:
        - name: after
          in: query
          description: The `next` of the previous page.
          schema: {type: string}
        - name: max
          in: query
          description: The maximum number of owners on the page.
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
      responses:
        "200":
          description: A page of webhooks.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WebhookList"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/webhooks:
    parameters:
      - $ref: "#/components/parameters/name"
    get:
      operationId: listWebhooks
      tags: [webhooks]
      summary: List an owner's webhooks
      responses:
        "200":
          description: The webhooks.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WebhookList"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: createWebhook
      tags: [webhooks]
      summary: Create a webhook
      description: |-
        Deliveries follow Standard Webhooks 1.0.0. An owner can have 10 webhooks. The URL must lead to a public
        address or to one in `webhooks.allowed-networks`. Without `events`, the webhook receives all types.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [url]
              properties:
                url: {type: string, format: uri, maxLength: 2048}
                events:
                  $ref: "#/components/schemas/WebhookEvents"
                description: {type: string, maxLength: 255}
      responses:
        "201":
          description: The webhook with its `secret`, which is not shown again.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Webhook"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/webhooks/{id}:
    parameters:
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/webhook"
    get:
      operationId: getWebhook
      tags: [webhooks]
      summary: Get a webhook
      responses:
        "200":
          description: The webhook.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Webhook"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: changeWebhook
      tags: [webhooks]
      summary: Change, enable or disable a webhook
      description: |-
        A disabled webhook keeps its pending messages and queues no new ones.
      parameters:
        - $ref: "#/components/parameters/ifMatch"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                url: {type: string, format: uri, maxLength: 2048}
                events:
                  $ref: "#/components/schemas/WebhookEvents"
                description: {type: string, maxLength: 255}
                enabled: {type: boolean}
      responses:
        "200":
          description: The changed webhook.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Webhook"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeWebhook
      tags: [webhooks]
      summary: Remove a webhook with its pending messages and its log
      responses:
        "204":
          description: The webhook is removed.
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/webhooks/{id}/rotate:
    parameters:
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/webhook"
    post:
      operationId: rotateWebhookSecret
      tags: [webhooks]
      summary: Replace the signing secret
      responses:
        "200":
          description: The webhook with its new `secret`. The old secret also signs for 24 hours.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Webhook"
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/webhooks/{id}/test:
    parameters:
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/webhook"
    post:
      operationId: testWebhook
      tags: [webhooks]
      summary: Queue a `webhook.test` event
      responses:
        "202":
          description: The ID of the message.
          content:
            application/json:
              schema:
                type: object
                properties:
                  id: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/webhooks/{id}/deliveries:
    parameters:
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/webhook"
    get:
      operationId: listWebhookDeliveries
      tags: [webhooks]
      summary: List deliveries, newest first
      parameters:
        - name: state
          in: query
          description: Only messages in this state.
          schema: {enum: [pending, delivered, failed, failing], description: "`failing` selects the messages whose last attempt has failed."}
        - name: max
          in: query
          description: The maximum number of messages.
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
        - name: token
          in: query
          description: The `next` of the previous page.
          schema: {type: string}
      responses:
        "200":
          description: A page, which may be short without being the last.
          content:
            application/json:
              schema:
                type: object
                properties:
                  deliveries:
                    type: array
                    items:
                      $ref: "#/components/schemas/WebhookDelivery"
                  next: {type: [string, "null"]}
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/{name}/webhooks/{id}/replay:
    parameters:
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/webhook"
    post:
      operationId: replayWebhookDeliveries
      tags: [webhooks]
      summary: Send messages from the log again
      description: |-
        Messages that match all given fields start the retry schedule again, with their original IDs. An empty
        object selects the whole log.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                id: {type: string}
                state: {enum: [pending, delivered, failed, failing]}
                since: {type: string, format: date-time}
      responses:
        "200":
          description: The number of queued messages.
          content:
            application/json:
              schema:
                type: object
                properties:
                  replayed: {type: integer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/denylist:
    get:
      operationId: getDenylist
      tags: [denylist]
      summary: Get the state of the denylist files
      responses:
        "200":
          description: The files of the server that responds.
          content:
            application/json:
              schema:
                type: object
                properties:
                  rules: {type: integer}
                  rejected: {type: integer, description: The pin requests that the server has rejected.}
                  files:
                    type: array
                    items:
                      type: object
                      properties:
                        path: {type: string}
                        name: {type: string}
                        rules: {type: integer}
                        loaded: {type: [string, "null"], format: date-time}
                        error: {type: [string, "null"], description: Why the rules in use differ from the file.}
        default:
          $ref: "#/components/responses/Problem"
  /v1/denylist/check:
    get:
      operationId: checkDenylist
      tags: [denylist]
      summary: Check whether a CID or path is denied
      parameters:
        - name: path
          in: query
          required: true
          description: A CID, or a path under `/ipfs` or `/ipns`.
          schema: {type: string}
      responses:
        "200":
          description: The result, with the deciding rule if the content is denied.
          content:
            application/json:
              schema:
                type: object
                required: [denied]
                properties:
                  denied: {type: boolean}
                  list: {type: string, description: The name of the list.}
                  line: {type: integer}
                  reason: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/denylist/matches:
    get:
      operationId: listDeniedPins
      tags: [denylist]
      summary: List denied pins (the dry run of a removal)
      description: |-
        Each request scans up to 20,000 pins. Repeat it until `next` is null. A removed pin is listed, with 0
        requests, until all its peers have unpinned it.
      parameters:
        - name: cid
          in: query
          description: Checks only this CID, without a scan.
          schema: {type: string}
        - name: after
          in: query
          description: The `next` of the previous page.
          schema: {type: string}
      responses:
        "200":
          description: The denied pins in a part of the pinset.
          content:
            application/json:
              schema:
                type: object
                properties:
                  scanned: {type: integer}
                  next: {type: [string, "null"]}
                  matches:
                    type: array
                    items:
                      type: object
                      properties:
                        cid: {type: string}
                        requests: {type: integer}
                        owners: {type: array, maxItems: 100, items: {type: string}}
                        peers:
                          type: array
                          description: The peers that may have the content pinned.
                          items:
                            type: object
                            properties:
                              peer: {type: string}
                              status: {type: string}
                              error: {type: [string, "null"], description: The reason why the peer does not complete its unpin.}
                        list: {type: string, description: The name of the list.}
                        line: {type: integer}
                        reason: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/denylist/removals:
    post:
      operationId: removeDeniedPins
      tags: [denylist]
      summary: Remove denied pins for all owners
      description: |-
        Removes all requests on the given CIDs if the denylist still denies them, and writes an audit event for
        each CID. Retries failed unpins, and does not wait for the peers. Requires the permission `administer`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [cids]
              properties:
                cids: {type: array, maxItems: 100, items: {type: string}}
      responses:
        "200":
          description: The numbers of removed pins and requests.
          content:
            application/json:
              schema:
                type: object
                properties:
                  pins: {type: integer}
                  requests: {type: integer}
                  skipped:
                    type: array
                    description: The CIDs that are not denied or have no requests.
                    items: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/denylist/collections:
    post:
      operationId: deleteDeniedBlocks
      tags: [denylist]
      summary: Delete the denied blocks of all daemons
      description: |-
        Removes the denied pins that have no request, and runs a garbage collection on each daemon that has a denied block.
        This can take hours. Empty lines keep the connection alive.
      responses:
        "200":
          description: One line per daemon.
          content:
            application/x-ndjson:
              schema:
                type: object
                properties:
                  peer: {type: string, description: "A peer's ID, or `ipfs.add-api`."}
                  removed: {type: integer, description: The number of blocks that the collection has deleted.}
                  error: {type: [string, "null"], description: Null if the daemon has no denied block.}
                  containing:
                    type: array
                    description: The daemon's pins that contain a denied block. The list ends at about 800.
                    items:
                      type: object
                      properties:
                        cid: {type: string}
                        block: {type: string, description: One of the denied blocks in the pin.}
                        owners: {type: array, items: {type: string}, description: "Up to 100 owners, or none for a manual pin."}
        default:
          $ref: "#/components/responses/Problem"
  /v1/tokens:
    get:
      operationId: listServerTokens
      tags: [owners]
      summary: List admin API tokens
      description: Secrets are not shown, and the token in `admin.token-file` is not listed.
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
      summary: Create an admin API token
      description: |-
        Audit events identify the caller by the token's label. The token in `admin.token-file` has all
        permissions. Without that file, this API requires no authentication.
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
                  description: |-
                    The person or program that uses the token, in 1 to 64 letters, digits and the
                    characters `._@-`. For the permission `peer`, the peer's ID.
                right:
                  enum: [read, pin, administer, peer, join]
                  description: |-
                    `read` allows reading, `pin` allows changing pins, and `administer` allows managing
                    owners, tokens and the server. Each includes the ones before it. `peer` allows only the
                    agent routes of one peer, and `join` allows only enrolling new peers.
                tags:
                  $ref: "#/components/schemas/PeerTags"
                  description: The tags of the peers that a join token enrolls, or the new tags of a peer token's peer.
                networks:
                  $ref: "#/components/schemas/TokenNetworks"
                expires_at:
                  type: string
                  format: date-time
                  description: |-
                    The expiry time. If neither this nor `expires_in` is given, a join token expires after 24
                    hours, and any other token never.
                expires_in:
                  type: string
                  description: The token's lifetime, at least one second.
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
      summary: Revoke a token
      description: |-
        Also revokes the tokens that an owner created with it, directly or indirectly, except the caller's own
        token and those created with that. An owner can revoke its own tokens; with a read-only token, only
        that token and those created with it.
      parameters:
        - name: id
          in: path
          required: true
          description: The token's ID, or a prefix of at least six digits.
          schema: {type: string, pattern: "^[0-9a-f]{6,64}$"}
      responses:
        "204":
          description: The token is revoked.
        "409":
          description: The prefix matches several tokens (`token_ambiguous`).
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
      summary: Get an owner's request for a CID
      responses:
        "200":
          $ref: "#/components/responses/Request"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putOwnedPin
      tags: [pins]
      summary: Create or replace an owner's request for a CID
      description: |-
        An owner has at most one keyed request per CID, the same one that the IPFS Cluster API uses. This
        operation creates it or replaces all of its options. The response is sent once the change is
        durable.
      parameters:
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/idempotencyKey"
      requestBody:
        description: Omit the body, or send an empty object, to use all defaults.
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
      summary: Remove an owner's request for a CID
      description: |-
        Removes the request that `PUT` created. Peers unpin the content once no request for it remains. The
        response has the last state of the request.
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
      summary: Pin many CIDs
      description: |-
        Send one line of up to 128 KiB per pin, with the body of `PUT /v1/owners/{owner}/pins/{cid}` and the
        CID in `cid`. The response has one line per input line, in order. A rejected line does not affect
        the others. Up to 256 lines that arrive together are stored in one commit.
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
                      description: If false, creates an additional request, as the Pinning Service API does.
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
      summary: Unpin many CIDs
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
      summary: Get the status of many CIDs
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              $ref: "#/components/schemas/CidLine"
      responses:
        "200":
          description: One line per input line, in order.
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
                    description: '`not_pinned` if the owner has no request for the CID.'
                  size_bytes:
                    $ref: "#/components/schemas/SizeBytes"
                  id:
                    type: [string, "null"]
                    description: |-
                      The ID of the keyed request that `bulk/pin` created, or null if the owner has only
                      other requests.
                  placements:
                    type: object
                    description: The placements, by peer ID.
                    additionalProperties:
                      $ref: "#/components/schemas/PlacementStatus"
                  error:
                    $ref: "#/components/schemas/LineError"
        default:
          $ref: "#/components/responses/Problem"
  /v1/publications:
    get:
      operationId: listPublications
      tags: [pins]
      summary: List the published pinsets
      responses:
        "200":
          description: The published pinsets, sorted by name.
          content:
            application/json:
              schema:
                type: object
                required: [publications]
                properties:
                  publications:
                    type: array
                    items:
                      $ref: "#/components/schemas/Publication"
        default:
          $ref: "#/components/responses/Problem"
  /v1/publications/{name}:
    parameters:
      - name: name
        in: path
        required: true
        description: The name of the published pinset.
        schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$"}
    put:
      operationId: putPublication
      tags: [pins]
      summary: Publish a pinset for followers
      description: |-
        Anyone who can reach the Pinning Service API can then list the CIDs, sizes and tags of the selected
        requests, without credentials. Replaces the publication with the same name.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                owner:
                  $ref: "#/components/schemas/OwnerName"
                tag:
                  type: string
                  description: Publish only the requests with this tag.
                all:
                  type: boolean
                  description: Must be true if neither `owner` nor `tag` is given.
      responses:
        "200":
          description: The publication.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Publication"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removePublication
      tags: [pins]
      summary: Stop publishing a pinset
      responses:
        "204":
          description: The pinset is no longer published. Followers keep their pins.
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers:
    get:
      operationId: listPeers
      tags: [peers]
      summary: List peers
      parameters:
        - name: after
          in: query
          description: Start after this peer ID.
          schema: {type: string}
        - name: limit
          in: query
          description: The maximum number of peers. By default all are returned.
          schema: {type: integer, minimum: 1, maximum: 10000}
      responses:
        "200":
          description: The peers, sorted by ID.
          content:
            application/json:
              schema:
                type: object
                required: [peers]
                properties:
                  next:
                    type: string
                    description: The `after` value for the next page, if more peers exist.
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
      summary: Get a peer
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
      summary: Send an agent's heartbeat
      description: |-
        The first heartbeat registers the peer. If the session differs from the previous one, all unfinished
        work that was leased to the agent becomes due again. After a peer is removed, its session gets 409
        `peer_removed`, and a new session registers it again. If two agents run for one peer, one of them gets
        409 `peer_duplicate`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Heartbeat"
      responses:
        "200":
          description: The heartbeat was recorded.
          content:
            application/json:
              schema:
                type: object
                required: [interval_ms]
                properties:
                  interval_ms:
                    type: integer
                    description: The time until the next heartbeat, in milliseconds.
                  restore:
                    type: string
                    description: The ID of the store's last restore, if it was ever restored.
                  gc:
                    type: string
                    description: The ID of a garbage collection that the daemon must run.
                  protocol:
                    type: integer
                    description: The agent protocol version, which is 3.
                  export:
                    type: object
                    description: Pins to send to the content backup. Sent only if the heartbeat has `export`.
                    properties:
                      id: {type: string}
                      pins:
                        type: array
                        items:
                          type: object
                          properties:
                            cid: {type: string}
                            mode: {enum: [recursive, direct]}
                  confirmation:
                    type: object
                    description: The confirmation to complete. Sent only if the heartbeat has `confirmation`.
                    properties:
                      id: {type: integer, description: Changes after each outage. It is 0 while the peer is down.}
                      time: {type: integer, description: The server's time in milliseconds.}
                  swarm:
                    type: object
                    description: The daemons to connect to. Omitted if the agent has this version of the list.
                    properties:
                      version: {type: string}
                      neighbors:
                        type: array
                        items:
                          type: object
                          properties:
                            id: {type: string}
                            addresses:
                              type: array
                              items: {type: string}
                  verify:
                    type: boolean
                    description: Whether the agent must verify all of its pins now.
                  estimate:
                    type: array
                    description: Pins that do not fit as a whole. The agent reports their absent bytes in `estimates`.
                    items:
                      type: object
                      required: [cid, size_bytes, mode, backup]
                      properties:
                        cid:
                          $ref: "#/components/schemas/Cid"
                        size_bytes: {type: integer}
                        mode: {enum: [recursive, direct]}
                        backup:
                          type: boolean
                          description: Whether to read the content backup, because no live peer has the pin.
                  check:
                    type: object
                    description: CIDs to check at the daemon now, with their pin modes.
                    additionalProperties: {enum: [recursive, direct]}
                  hashed:
                    type: array
                    description: The CIDs in `check` of which only the pin and the root block need a check.
                    items: {type: string}
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removePeer
      tags: [peers]
      summary: Remove a peer permanently
      description: |-
        The peer's pins are reallocated in the background, as far as their replication factors require. Stop
        its agent first, because a restarted agent registers the peer again.
      responses:
        "204":
          description: The peer was removed.
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/enrollment:
    parameters:
      - $ref: "#/components/parameters/peer"
    post:
      operationId: enrollPeer
      tags: [peers]
      summary: Enroll a new peer with a join token
      description: |-
        Stores a token that can do only this peer's work. The agent generates the token, so repeating the
        request is safe.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token]
              properties:
                token:
                  type: string
                  pattern: "^pf_[A-Za-z0-9_-]{43}$"
                  description: The prefix `pf_` and 32 random bytes in base64url.
                tags:
                  $ref: "#/components/schemas/PeerTags"
                  description: The tags that the agent expects. The peer gets all tags of the join token.
      responses:
        "204":
          description: The token is valid for this peer.
        "409":
          description: |-
            The peer is already registered or has another token (`peer_enrolled`), or the join token lacks one of
            the tags (`tag_not_granted`).
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/capacity:
    get:
      operationId: getCapacity
      tags: [peers]
      summary: Show the peers' disk space, its forecast and scheduled garbage collection
      responses:
        "200":
          description: The totals, and all peers.
          content:
            application/json:
              schema:
                type: object
                properties:
                  capacity_bytes: {type: integer}
                  used_bytes: {type: integer}
                  free_bytes: {type: integer}
                  allocated_bytes: {type: integer}
                  growth_bytes_per_day: {type: integer, description: Absent until there are three hourly samples.}
                  full_at: {type: [string, "null"], format: date-time}
                  gc:
                    type: object
                    properties:
                      watermark_percent: {type: integer, description: 0 if scheduled collection is off.}
                      running: {type: [string, "null"], description: The peer that is collecting.}
                      suspended: {type: [string, "null"], description: The reason why no scheduled collection starts.}
                      paused_since: {type: [string, "null"], format: date-time}
                  peers:
                    type: array
                    items:
                      type: object
                      properties:
                        id: {type: string}
                        name: {type: string}
                        space:
                          $ref: "#/components/schemas/PeerSpace"
                        garbage_bytes: {type: integer, description: An estimate.}
                        last_gc:
                          type: object
                          description: The end of the last scheduled collection.
                          properties:
                            at: {type: string, format: date-time}
                            error: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/gc:
    parameters:
      - $ref: "#/components/parameters/peer"
    post:
      operationId: collectGarbage
      tags: [peers]
      summary: Start a garbage collection on one peer
      description: Fails with `gc_refused` while collection is paused, or if the peer's agent does not check its pins first.
      responses:
        "202":
          description: The collection was requested, or was already pending.
          content:
            application/json:
              schema:
                type: object
                properties:
                  id: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/denied:
    parameters:
      - $ref: "#/components/parameters/peer"
    post:
      operationId: checkDenied
      tags: [denylist]
      summary: Check a daemon's pins or blocks against the denylist
      description: |-
        An agent removes the pins in the response. These are denied and have no request.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [cids]
              properties:
                cids: {type: array, maxItems: 1000, items: {type: string}}
                blocks: {type: boolean, description: Whether the CIDs are blocks. They are then checked with all common codecs.}
      responses:
        "200":
          description: The denied CIDs.
          content:
            application/json:
              schema:
                type: object
                properties:
                  denied: {type: array, items: {type: string}}
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/other-pins/list:
    parameters:
      - $ref: "#/components/parameters/peer"
    post:
      operationId: listOtherPins
      tags: [peers]
      summary: List the pins of a daemon that Pinfold does not manage
      description: |-
        Waits for the peer's agent. Empty lines keep the connection alive.
      responses:
        "200":
          description: One line per pin.
          content:
            application/x-ndjson:
              schema:
                type: object
                properties:
                  cid: {type: string}
                  mode: {type: string, enum: [recursive, direct]}
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/other-pins/remove:
    parameters:
      - $ref: "#/components/parameters/peer"
    post:
      operationId: removeOtherPins
      tags: [peers]
      summary: Remove pins of a daemon that Pinfold does not manage
      description: |-
        Waits for the peer's agent. Empty lines keep the connection alive.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [cids]
              properties:
                cids: {type: array, maxItems: 100, items: {type: string}}
      responses:
        "200":
          description: One line per CID.
          content:
            application/x-ndjson:
              schema:
                type: object
                properties:
                  cid: {type: string}
                  error: {type: [string, "null"], description: The reason why the pin was not removed.}
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/other-pins:
    parameters:
      - $ref: "#/components/parameters/peer"
    put:
      operationId: reportOtherPins
      tags: [peers]
      summary: Report the result of a request for a daemon's other pins
      description: |-
        An agent answers the field `other_pins` of a heartbeat response.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id]
              properties:
                id: {type: string}
                pins: {type: object, maxProperties: 5000, additionalProperties: {type: string, enum: [recursive, direct]}}
                more: {type: boolean}
                kept: {type: object, maxProperties: 100, additionalProperties: {type: string}}
                error: {type: [string, "null"]}
      responses:
        "200":
          description: The result was stored, or its request has ended.
          content:
            application/json:
              schema:
                type: object
        default:
          $ref: "#/components/responses/Problem"
  /v1/gc/pause:
    post:
      operationId: pauseGarbageCollection
      tags: [peers]
      summary: Cancel and refuse garbage collections on all peers
      responses:
        "200":
          description: The new state.
          content:
            application/json:
              schema:
                type: object
                properties:
                  paused_since: {type: [string, "null"], format: date-time}
        default:
          $ref: "#/components/responses/Problem"
  /v1/gc/resume:
    post:
      operationId: resumeGarbageCollection
      tags: [peers]
      summary: Allow garbage collections again
      responses:
        "200":
          description: The new state.
          content:
            application/json:
              schema:
                type: object
                properties:
                  paused_since: {type: [string, "null"], format: date-time}
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/protected:
    parameters:
      - $ref: "#/components/parameters/peer"
    get:
      operationId: protectedPins
      tags: [peers]
      summary: List the pins whose local blocks a garbage collection must keep
      description: These are the unavailable and unfinished pins. A page may be empty without being the last, and a pin may repeat.
      parameters:
        - name: after
          in: query
          description: The value of `next` in the previous page.
          schema: {type: string}
      responses:
        "200":
          description: A page of up to 1,000 pins.
          content:
            application/json:
              schema:
                type: object
                required: [pins, next]
                properties:
                  pins:
                    type: array
                    items:
                      type: object
                      properties:
                        cid: {type: string}
                        mode: {type: string, enum: [recursive, direct]}
                  next: {type: [string, "null"]}
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/scrub:
    parameters:
      - $ref: "#/components/parameters/peer"
    get:
      operationId: getScrub
      tags: [peers]
      summary: Show when a peer's blocks were last checked
      responses:
        "200":
          description: The state of the scrub.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Scrub"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: requestScrub
      tags: [peers]
      summary: Ask a peer to check its blocks now
      responses:
        "200":
          description: The state of the scrub.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Scrub"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: reportScrub
      tags: [peers]
      summary: Report the progress of a scrub, as the peer's agent
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Scrub"
      responses:
        "200":
          description: The state of the scrub.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Scrub"
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/work:
    parameters:
      - $ref: "#/components/parameters/peer"
    get:
      operationId: work
      tags: [peers]
      summary: Lease work for a peer, most urgent first
      description: |-
        Returned items are leased and are not returned again until the lease expires. Acknowledgements
        extend the lease.
      parameters:
        - name: max
          in: query
          schema: {type: integer, minimum: 1, maximum: 1000, default: 64}
        - name: wait_ms
          in: query
          description: How long to wait if no work is available (long polling), in milliseconds.
          schema: {type: integer, minimum: 0, maximum: 60000, default: 0}
        - name: per_group
          in: query
          description: |-
            The maximum number of unfinished items per owner and priority. An empty response may come
            early, and asks the agent for a heartbeat.
          schema: {type: integer, minimum: 1, maximum: 5000}
      responses:
        "200":
          description: One line per work item. Empty if no work is available.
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
      summary: Acknowledge a peer's work
      description: |-
        Accepts up to 1,000 lines. If any line is invalid, the whole request has no effect and the error
        gives the line number.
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
                  description: The reason for the failure.
                waiting:
                  type: [string, "null"]
                  description: With `pinning`, the progress of the attempt.
                size_bytes:
                  type: [integer, "null"]
                  description: The size of the pinned content in bytes. It may follow in a second `pinned` line.
                hashed:
                  type: boolean
                  description: Whether all blocks have just matched their hashes. With `failed`, it covers the blocks that the daemon has.
                synced:
                  type: boolean
                  description: With `pinned`, whether the replica is on disk.
      responses:
        "200":
          description: One line per input line, in order.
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
                    description: '`stale` if the assignment has been superseded and the line had no effect.'
                  now:
                    enum: [none, pin, unpin]
                    description: With `stale`, `unpin` if the peer may unpin the CID now. Only a server of 1.0.0 responds with `pin`.
                  mode:
                    enum: [recursive, direct]
                    description: The pin mode, if the desired state is `pin`.
                  epoch:
                    $ref: "#/components/schemas/Epoch"
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/last-replicas:
    parameters:
      - $ref: "#/components/parameters/peer"
    get:
      operationId: lastReplicas
      tags: [peers]
      summary: Count the pins whose last replica is on a peer
      description: Counts the pins that the peer holds and that have no replica on another live peer.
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
                    description: False if the server did not examine all pins of the peer.
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/mode:
    parameters:
      - $ref: "#/components/parameters/peer"
    get:
      operationId: getPeerMode
      tags: [peers]
      summary: Get a peer's mode and the progress of its drain
      description: Poll this route until `drain.safe_to_remove` is true.
      responses:
        "200":
          description: The current state.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PeerMode"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: setPeerMode
      tags: [peers]
      summary: Cordon, drain, maintain or activate a peer
      description: The mode `active` undoes the other three. Maintenance does not interrupt a drain.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [mode]
              additionalProperties: false
              properties:
                mode: {type: string, enum: [active, cordoned, draining, maintenance]}
                duration: {type: string, description: "Required for maintenance, from `1s` to `365d`."}
      responses:
        "200":
          description: The current state.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PeerMode"
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/tags:
    parameters:
      - $ref: "#/components/parameters/peer"
    put:
      operationId: setPeerTags
      tags: [peers]
      summary: Replace a peer's tags
      description: |-
        The tags in the peer's heartbeats are ignored from then on. Replicas that no longer match their storage
        class or tier move to other peers.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [tags]
              additionalProperties: false
              properties:
                tags:
                  $ref: "#/components/schemas/PeerTags"
      responses:
        "200":
          description: The peer's new tags.
          content:
            application/json:
              schema:
                type: object
                required: [peer, tags]
                properties:
                  peer: {type: string}
                  tags:
                    $ref: "#/components/schemas/PeerTags"
        default:
          $ref: "#/components/responses/Problem"
  /v1/peer-gateways:
    get:
      operationId: listPeerGateways
      tags: [peers]
      summary: List the gateways of the peers' daemons
      description: The states are those that the responding server has probed. In a replicated cluster, that is the leader.
      responses:
        "200":
          description: The state of each peer's gateway.
          content:
            application/json:
              schema:
                type: object
                required: [enabled, peers]
                properties:
                  enabled: {type: boolean, description: "Whether `gateway.listen` is set. Otherwise the list is empty."}
                  peers:
                    type: array
                    items:
                      type: object
                      required: [id, name, state, url, approved, no_fetch, reason]
                      properties:
                        id: {type: string}
                        name: {type: string}
                        state: {type: string, enum: [ready, probing, failing, needs_approval, no_address, disabled]}
                        url: {type: string, description: The address that is in use or awaits approval. May be empty.}
                        approved: {type: boolean, description: Whether the operator has set the address.}
                        no_fetch: {type: boolean, description: "Whether the address is in use and the agent reports `Gateway.NoFetch`."}
                        reason: {type: string, description: Why the gateway is not ready. May be empty.}
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/gateway:
    parameters:
      - $ref: "#/components/parameters/peer"
    put:
      operationId: setPeerGateway
      tags: [peers]
      summary: Approve an address for a peer's gateway, or disable it
      description: With an empty object, the servers use the address that the agent reports.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                url: {type: string, description: "An `http` or `https` URL without a path."}
                disabled: {type: boolean, description: Whether to serve no content from this peer.}
      responses:
        "204":
          description: The setting is stored.
        default:
          $ref: "#/components/responses/Problem"
  /v1/outage-impact:
    get:
      operationId: outageImpact
      tags: [peers]
      summary: List the pins that would be unavailable without some peers
      description: Each page covers up to 50,000 pins of those peers. Add up the counts of all pages.
      parameters:
        - {name: peers, in: query, required: true, description: Comma-separated peer IDs., schema: {type: string}}
        - {name: after, in: query, description: The field `next` of the previous page., schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OutageImpact"
        default:
          $ref: "#/components/responses/Problem"
  /v1/repair:
    get:
      operationId: getRepair
      tags: [peers]
      summary: Get the state of repairs
      description: On CQL, only the server that runs the reconciler counts the transfers.
      responses:
        "200":
          description: The current state.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Repair"
        default:
          $ref: "#/components/responses/Problem"
  /v1/repair/resume:
    post:
      operationId: resumeRepair
      tags: [peers]
      summary: Override the suspension of reallocation
      description: Applies to the peers that are down now, until they return.
      responses:
        "200":
          description: The current state.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Repair"
        default:
          $ref: "#/components/responses/Problem"
  /v1/rebalance:
    get:
      operationId: getRebalance
      tags: [peers]
      summary: Get the state of the last rebalance
      description: Also returns the current load of the eligible peers.
      responses:
        "200":
          description: The current state.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Rebalance"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: startRebalance
      tags: [peers]
      summary: Start a rebalance
      description: If one is running, its settings are replaced.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                bytes_per_second: {type: integer, minimum: 0, default: 0, description: The rate limit; 0 for none.}
                continuous: {type: boolean, default: false}
      responses:
        "200":
          description: The current state.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Rebalance"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: stopRebalance
      tags: [peers]
      summary: Stop the rebalance
      description: The moves in flight finish.
      responses:
        "200":
          description: The current state.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Rebalance"
        default:
          $ref: "#/components/responses/Problem"
  /v1/rebalance/plan:
    get:
      operationId: planRebalance
      tags: [peers]
      summary: Compute a rebalance without moving anything
      description: Reads at most 200,000 pins, and extrapolates beyond that.
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RebalancePlan"
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/digests:
    parameters:
      - $ref: "#/components/parameters/peer"
    get:
      operationId: digests
      tags: [peers]
      summary: Get the digests of a peer's pinned placements
      description: An agent compares them with its daemon's pins to find the buckets that may have drifted. No pin is read.
      responses:
        "200":
          description: The digests.
          content:
            application/json:
              schema:
                type: object
                required: [queued, digests]
                properties:
                  queued:
                    type: integer
                    description: The number of the peer's placements with the status `queued`.
                  digests:
                    type: array
                    description: One 64-bit sum in hexadecimal for each of the 256 buckets. Only its changes are meaningful.
                    items: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/placements:
    parameters:
      - $ref: "#/components/parameters/peer"
    get:
      operationId: placements
      tags: [peers]
      summary: List a peer's placements
      description: |-
        A page may be short or empty without being the last. The cost of listing `pinned` placements is proportional to
        the peer's own pins. Without that status, it is proportional to the result.
      parameters:
        - name: buckets
          in: query
          description: Return only placements in these comma-separated digest buckets.
          style: form
          explode: false
          schema:
            type: array
            maxItems: 256
            items: {type: integer, minimum: 0, maximum: 255}
        - name: status
          in: query
          description: Return only placements with one of these comma-separated statuses.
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
          description: The continuation token from the previous page.
          schema: {type: string}
      responses:
        "200":
          description: One line per placement, then one line with the token of the next page.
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
                        description: The desired pin mode. Omitted for `recursive`.
                      measure:
                        type: integer
                        description: Present if a pinned placement has no size. The epoch with which to report it.
                      check:
                        type: boolean
                        description: Whether to hash all blocks before the replica is confirmed or reported as held.
                      unhashed:
                        type: boolean
                        description: Whether this pinned DAG has no stored hash.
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
      summary: Report differences between a peer's pins and its placements
      description: Accepts up to 1,000 lines, with the same rules as acknowledgements.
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
                root_bytes:
                  type: integer
                  description: The size of the root block, after a requested check.
                direct:
                  type: boolean
                  description: Whether the check was that of a direct pin. The server ignores its result for a recursive pin.
                hashed:
                  type: boolean
                  description: Whether all blocks of a held replica have just matched their hashes.
                synced:
                  type: boolean
                  description: Whether a held replica is on disk.
                damaged:
                  type: boolean
                  description: Whether a replica is not held because a block is missing or corrupt.
      responses:
        "200":
          description: One line per input line, in order.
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
                    description: |-
                      `queued` if work was scheduled to correct the difference, `settled` if the peer now
                      matches, and `ignored` if the server does not manage the pin.
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/exports/{id}:
    parameters:
      - $ref: "#/components/parameters/peer"
      - name: id
        in: path
        required: true
        description: The ID of the export in a heartbeat response.
        schema: {type: string}
    post:
      operationId: sendExport
      tags: [peers]
      summary: Send the content of pins to the content backup
      requestBody:
        required: true
        description: One CAR file for each pin of the export, in the frames of the agent protocol.
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        "200":
          description: The export has ended.
          content:
            application/json:
              schema:
                type: object
                required: [rejected]
                properties:
                  rejected:
                    type: object
                    description: The reason for each CID whose content was incomplete or corrupt.
                    additionalProperties: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/peers/{peer}/backup/{cid}:
    parameters:
      - $ref: "#/components/parameters/peer"
      - $ref: "#/components/parameters/cid"
    get:
      operationId: readBackupSegment
      tags: [peers]
      summary: Read a pin that the peer has to fetch from the content backup
      parameters:
        - name: segment
          in: query
          description: The number of the segment.
          schema: {type: integer, minimum: 0, default: 0}
      responses:
        "200":
          description: One segment as a CAR file.
          headers:
            X-Pinfold-Segments:
              description: The number of segments.
              schema: {type: integer}
            X-Pinfold-Pin-Bytes:
              description: The approximate size of all segments.
              schema: {type: integer}
          content:
            application/vnd.ipld.car:
              schema: {type: string, format: binary}
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins:
    get:
      operationId: listPins
      tags: [pins]
      summary: List pin requests, newest first
      description: |-
        A request must match all filters. The cost of a page is proportional to its size, not to the total
        number of pins.
      parameters:
        - name: errors
          in: query
          description: Add a failing peer's `error` to each request that is not pinned, `retrying` where it applies, and `state`.
          schema: {type: boolean, default: false}
        - name: sizes
          in: query
          description: Add `size_bytes` to each request whose size is known.
          schema: {type: boolean, default: false}
        - name: health
          in: query
          description: |-
            List only the requests of pins with this health, grouped by CID instead of newest first. A page can be
            short or empty without being the last. Not allowed with an owner's token.
          schema: {enum: [healthy, under_replicated, misplaced, unavailable, pending]}
        - name: owner
          in: query
          description: An owner's name, or `*` for all owners that the caller may access. Required unless `health` is given.
          schema: {type: string}
        - $ref: "#/components/parameters/filterStatus"
        - $ref: "#/components/parameters/filterState"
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
          description: The `next` value of the previous page.
          schema: {type: string}
      responses:
        "200":
          description: A page of requests.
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
                    description: The `cursor` for the next page, or null on the last page.
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins/count:
    get:
      operationId: countPins
      tags: [pins]
      summary: Count pin requests
      description: |-
        Counts by owner and status come from maintained counters. With other filters, the server counts up
        to 100,000 requests.
      parameters:
        - $ref: "#/components/parameters/filterOwner"
        - $ref: "#/components/parameters/filterStatus"
        - $ref: "#/components/parameters/filterState"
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
                    description: False if more requests match than were counted.
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins/states:
    get:
      operationId: countPinStates
      tags: [pins]
      summary: Count pin requests by state
      parameters:
        - $ref: "#/components/parameters/filterOwner"
      responses:
        "200":
          description: One count per state, or none for `*` with more than 1,000 owners.
          content:
            application/json:
              schema:
                type: object
                properties:
                  states:
                    type: array
                    items:
                      type: object
                      properties:
                        state:
                          $ref: "#/components/schemas/RequestState"
                        count: {type: integer}
                        exact: {type: boolean, description: False if more requests may be in this state.}
        default:
          $ref: "#/components/responses/Problem"
  /v1/root-kinds:
    get:
      operationId: getRootKinds
      tags: [pins]
      summary: Show whether pins are files or directories
      description: The server reads the root blocks through its gateway. That counts neither as egress nor as a read.
      parameters:
        - $ref: "#/components/parameters/filterCid"
      responses:
        "200":
          description: The kind of each CID that the caller has pinned. It is `unknown` while no replica can be read.
          content:
            application/json:
              schema:
                type: object
                properties:
                  kinds: {type: object, additionalProperties: {enum: [file, directory, other, unknown]}}
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins/retrying:
    get:
      operationId: listRetryingPins
      tags: [pins]
      summary: Count and list the requests that are still queued or pinning after a failed attempt
      description: |-
        The server examines up to 1,000 pins with a failed placement, and finds about 10,000 requests at most.
      parameters:
        - $ref: "#/components/parameters/filterOwner"
        - name: limit
          in: query
          description: The page size. With 0, only the counts are returned.
          schema: {type: integer, minimum: 0, maximum: 100, default: 25}
        - name: cursor
          in: query
          description: The `next` value of the previous page.
          schema: {type: string}
      responses:
        "200":
          description: The counts by status, and a page of the requests, newest first.
          content:
            application/json:
              schema:
                type: object
                required: [queued, pinning, exact, pins, next]
                properties:
                  queued: {type: integer}
                  pinning: {type: integer}
                  exact:
                    type: boolean
                    description: False if the server stopped at one of its limits.
                  pins:
                    type: array
                    items:
                      $ref: "#/components/schemas/Request"
                  next: {type: [string, "null"]}
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins/{cid}:
    parameters:
      - $ref: "#/components/parameters/cid"
    get:
      operationId: getPin
      tags: [pins]
      summary: Get a pin with its requests and placements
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
      summary: List the events of a CID, newest first
      description: |-
        Events are retained for a while after the pin is removed. The creation of an imported request
        is listed last, with the time that it had in the imported list.
      parameters:
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The events. Empty if the CID is unknown.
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
  /v1/pins/{cid}/link:
    parameters:
      - $ref: "#/components/parameters/cid"
    get:
      operationId: getPinLink
      tags: [pins]
      summary: Get the gateway link with which the caller reads a pin
      description: |-
        An owner pays for its own link. An operator's link names the oldest owner with public access, or else the
        oldest owner. A link to public content is permanent. A link to restricted content is signed for an hour,
        and ends with the caller's token. All fields are null if the caller may not read the content, as for an
        operator's read-only token and a restricted owner.
      parameters:
        - name: path
          in: query
          description: A path below the CID.
          schema: {type: string, maxLength: 2048}
      responses:
        "200":
          description: The link. It is not stored.
          content:
            application/json:
              schema:
                type: object
                required: [url, path, expires_at]
                properties:
                  url: {type: [string, "null"], description: Null if the gateway's public URL is unknown.}
                  path: {type: [string, "null"], description: The path and query on a common host name.}
                  expires_at: {type: [string, "null"], format: date-time, description: Null if the link is not signed.}
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins/{cid}/access:
    parameters:
      - $ref: "#/components/parameters/cid"
    get:
      operationId: pinAccess
      tags: [pins]
      summary: Get the number and last time of a pin's gateway reads
      responses:
        "200":
          description: The counts of all servers, a few seconds behind. An owner gets only the reads that it has paid for.
          content:
            application/json:
              schema:
                type: object
                required: [cid, access_count, last_access]
                properties:
                  cid: {type: string}
                  access_count: {type: integer}
                  last_access: {type: [string, "null"], format: date-time}
        default:
          $ref: "#/components/responses/Problem"
  /v1/pins/{cid}/recover:
    parameters:
      - $ref: "#/components/parameters/cid"
    post:
      operationId: recoverPin
      tags: [pins]
      summary: Retry a pin's failed placements now
      parameters:
        - name: peer
          in: query
          description: Retry only on this peer. By default, retries on all peers.
          schema:
            $ref: "#/components/schemas/PeerId"
      responses:
        "200":
          description: The updated pin.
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
      summary: List audit events, newest first
      description: |-
        The audit log records imports and changes to owners, quotas, tokens, settings, peers, checkpoints
        and the store. It retains up to 100,000 events for `admin.events-kept`. Changes to a single pin are
        in that pin's events.
      parameters:
        - name: after
          in: query
          description: Return only events after this time.
          schema: {type: string, format: date-time}
        - name: before
          in: query
          description: Return only events before this time.
          schema: {type: string, format: date-time}
        - name: caller
          in: query
          description: Return only events caused by this caller.
          schema: {type: string}
        - name: kind
          in: query
          description: Match any of these values.
          style: form
          explode: false
          schema:
            type: array
            items:
              $ref: "#/components/schemas/ChangeKind"
        - name: owner
          in: query
          description: Return only events that affect this owner.
          schema: {type: string}
        - $ref: "#/components/parameters/limit"
        - name: cursor
          in: query
          description: The `next` value of the previous page.
          schema: {type: string}
      responses:
        "200":
          description: A page of events.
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
                          description: The name of a token or user, or `configuration` for changed settings.
                        request_id:
                          type: string
                          description: |-
                            The request ID from the response and the log, or `start` for events at startup.
                        owner:
                          type: [string, "null"]
                          description: The affected owner, or null.
                        details: {type: string}
                  next:
                    type: [string, "null"]
                    description: The `cursor` for the next page, or null on the last page.
        default:
          $ref: "#/components/responses/Problem"
  /v1/import:
    post:
      operationId: importPins
      tags: [pinset]
      summary: Import a list of pins
      description: |-
        The body is the output of `ipfs-cluster-service state export`, from any version, or of `GET
        /v1/export`. It consists of JSON documents in sequence or in an array. Each may span several lines
        and have up to 1 MiB. An existing request of the owner for the same CID is replaced, and if a CID
        occurs several times, the last entry wins. Timestamps and allocations are taken from the export.

        Less detailed lists are also accepted:

        - the text or JSON output of `ipfs-cluster-ctl pin ls`, `ipfs pin ls` and `ipfs pin remote ls`
        - responses of pinning services
        - CIDs, one per line
        - tables with a CID column, separated by commas, semicolons, tabs or `|`

        Except for `ipfs-cluster-ctl pin ls`, these lists leave an existing request unchanged, and new
        requests get the server's default replication factors. Indirect pins are skipped.

        The input may be UTF-8, or UTF-16 with a byte order mark, and may be compressed with gzip or zip.

        A document with `before` and `after` describes a change made in another system. It is applied only
        if the owner's request matches `before`.

        The response is streamed while the body is sent. Its `lines` field means that everything up to that
        line is durable or was reported as rejected. To resume an interrupted import, pass that number as
        `skip`. The last line has `done`, which is false, with a reason, if the import could not finish. At
        most two imports run at a time.
      parameters:
        - name: owner
          in: query
          description: The owner of the imported pins. The default is the server's `cluster.owner`.
          schema:
            $ref: "#/components/schemas/OwnerName"
        - name: replication-min
          in: query
          description: Overrides the replication factor in the input. 0 keeps the input's value.
          schema: {type: integer, minimum: -1, maximum: 10000, default: 0}
        - name: replication-max
          in: query
          description: Overrides the replication factor in the input. 0 keeps the input's value.
          schema: {type: integer, minimum: -1, maximum: 10000, default: 0}
        - name: allocations
          in: query
          description: Overrides the peers of all pins in the input.
          style: form
          explode: false
          schema:
            type: array
            maxItems: 1000
            items:
              $ref: "#/components/schemas/PeerId"
        - name: skip
          in: query
          description: The number of lines to skip.
          schema: {type: integer, minimum: 0, default: 0}
        - name: name-from
          in: query
          description: |-
            The table column with the pin names, by heading or 1-based number. By default, the column headed
            name, file name, title, label or key is used.
          schema: {type: string, maxLength: 4096}
        - name: summary
          in: query
          description: |-
            Respond only after the whole body is read, with at most 100 rejections and the final line.
          schema: {type: boolean, default: false}
        - name: dry-run
          in: query
          description: Report what would be imported without changing anything. Quotas and the denylist apply.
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
          description: Progress lines, rejected entries and the final result.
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
      summary: Export the complete state
      description: |-
        Exports pins with their placements, requests and events, as well as operations, owners, token
        hashes, peers and audit events, for `pinfold restore`. The server keeps serving. Each pin is
        consistent in itself, and everything acknowledged before the call is included.
      responses:
        "200":
          description: |-
            JSON lines. The last line has the field `end`. If it is missing and the trailer `X-Stream-Error`
            is not empty, the export is incomplete.
          content:
            application/x-ndjson:
              schema: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/export:
    get:
      operationId: exportPins
      tags: [pinset]
      summary: Export the pinset in IPFS Cluster's format
      description: |-
        Exports a consistent snapshot of all requested pins, in no particular order. The server keeps
        serving. At most four exports run at a time.
      responses:
        "200":
          description: One line per pin.
          headers:
            X-Pin-Count:
              description: |-
                The number of pins when the export started. It includes pins that are being removed, which
                are not exported.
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
      summary: Read the change feed
      description: |-
        Changes are returned in order and without gaps. Changes stored in one commit share a number.
      parameters:
        - name: after
          in: query
          description: Start after this change number. 0 starts at the oldest retained change.
          schema: {type: integer, minimum: 0, default: 0}
        - name: max
          in: query
          description: The maximum number of change numbers to read.
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
        - name: wait_ms
          in: query
          description: How long to wait if nothing has changed (long polling), in milliseconds.
          schema: {type: integer, minimum: 0, maximum: 60000, default: 0}
      responses:
        "200":
          description: One line per change, then one line with the number to pass as `after` next time.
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
                        description: Whether the pin was removed.
                  - type: object
                    required: [last]
                    properties:
                      last: {type: integer}
        "410":
          description: The changes after this number are no longer retained (`changes_gone`).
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
      summary: Get pin statistics
      description: All values are exact and come from maintained counters.
      parameters:
        - name: owner
          in: query
          description: Also count this owner's requests.
          schema:
            $ref: "#/components/schemas/OwnerName"
      responses:
        "200":
          description: The statistics.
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
                  store_format:
                    type: integer
                    description: The format of an embedded or replicated store.
                  store_converting:
                    type: boolean
                    description: Whether the conversion to that format is still running.
        default:
          $ref: "#/components/responses/Problem"
  /v1/checkpoints:
    get:
      operationId: listCheckpoints
      tags: [checkpoints]
      summary: List the database's checkpoints, oldest first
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
      summary: Create a checkpoint
      description: |-
        The checkpoint contains everything acknowledged before this call. Writes pause for a few tens of
        milliseconds. If it fails, for example on a full pool (`zfs_pool_full`), no checkpoint is created
        and the server keeps serving.
      responses:
        "201":
          description: The checkpoint was created.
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
      summary: Get the backup and restore status
      responses:
        "200":
          description: |-
            `backup` describes the backup of the pins, and `documents` that of the documents. The `alerts` and
            `verifications` of `backup` cover both. `backup` is omitted if backups are not configured, `documents` also
            if the server has no documents, and `restored` if the store was never restored.
          content:
            application/json:
              schema:
                type: object
                properties:
                  database:
                    type: string
                    description: The id of the server's database or keyspace, which its backup shares.
                  not_covered:
                    type: object
                    description: The kinds of data that the continuous backup does not contain (`pins`, `documents`, `content`), each with advice.
                    additionalProperties: {type: string}
                  backup:
                    $ref: "#/components/schemas/BackupStatus"
                  documents:
                    $ref: "#/components/schemas/BackupStatus"
                  restored:
                    type: object
                    required: [moment, unpins_held, unpins_waiting]
                    properties:
                      moment: {type: string, format: date-time}
                      role: {type: string, enum: [replacement, copy, test_copy]}
                      unpins_held: {type: boolean}
                      unpins_waiting: {type: integer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup/content:
    get:
      operationId: contentBackupStatus
      tags: [backup]
      summary: Get the status of the content backup
      description: Returns `no_backup` unless `backup.content.to` is set.
      responses:
        "200":
          description: The status.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ContentBackupStatus"
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup/content/pins/{cid}:
    parameters:
      - $ref: "#/components/parameters/cid"
    get:
      operationId: lookUpContentBackup
      tags: [backup]
      summary: Check whether the content of a CID is backed up
      description: The CID need not be pinned any more. Returns `backup_not_ready` until the server has read the manifests.
      responses:
        "200":
          description: The optional fields are omitted in the state `absent`.
          content:
            application/json:
              schema:
                type: object
                required: [cid, state]
                properties:
                  cid:
                    $ref: "#/components/schemas/Cid"
                  state: {type: string, enum: [stored, damaged, absent]}
                  mode: {type: string, enum: [recursive, direct]}
                  bytes: {type: integer}
                  pack: {type: string, description: The start of the names of the manifest and the CAR files.}
                  stored: {type: string, format: date-time}
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup/content/take-over:
    post:
      operationId: takeOverContentBackup
      tags: [backup]
      summary: Make this pin store the owner of the content backup
      description: Starts the retention period of all content that this store does not pin. A restored copy rejects this.
      responses:
        "200":
          description: The store owns the content backup.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ContentBackupStatus"
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup/content/start-new:
    post:
      operationId: startNewContentBackup
      tags: [backup]
      summary: Start a new content backup in an empty destination
      description: Gives up the missing backup, and exports all pins again. It fails unless the alert `content_missing` is firing.
      responses:
        "200":
          description: The new backup has started.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ContentBackupStatus"
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup/verify:
    post:
      operationId: verifyBackup
      tags: [backup]
      summary: Verify the backup with a test restore
      description: |-
        Restores the backup, checks it and compares it with the database. The verification has finished when
        `verifications` in the status reaches the returned number. It failed if the `verification` alert is
        then firing.
      responses:
        "202":
          description: The verification is scheduled.
          content:
            application/json:
              schema:
                type: object
                required: [verification]
                properties:
                  verification: {type: integer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup/declare-replacement:
    post:
      operationId: declareReplacement
      tags: [backup]
      summary: Resume webhooks and feeds on a restored copy
      description: A test copy rejects this with `test_copy_permanent`.
      responses:
        "200":
          description: The server replaces the original.
          content:
            application/json:
              schema:
                type: object
                required: [was_copy]
                properties:
                  was_copy: {type: boolean}
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup/release-unpins:
    post:
      operationId: releaseUnpins
      tags: [backup]
      summary: Resume unpinning after a restore
      responses:
        "200":
          description: Peers may unpin again.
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
      summary: Get the status of the cluster members
      description: |-
        Returns the view of the responding member, even without a leader. Other stores return
        `not_replicated`.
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
      summary: Add a member
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [address]
              properties:
                address: {type: string, description: The HOST:PORT at which the other members reach it.}
      responses:
        "200":
          $ref: "#/components/responses/Cluster"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeMember
      tags: [cluster]
      summary: Remove a member, unless it has shard replicas or the rest would lose quorum
      responses:
        "200":
          $ref: "#/components/responses/Cluster"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/transfer:
    post:
      operationId: transferLead
      tags: [cluster]
      summary: Transfer leadership to another member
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
      summary: Start a consistency check of the members' databases
      responses:
        "200":
          $ref: "#/components/responses/Cluster"
        default:
          $ref: "#/components/responses/Problem"
  /v1/network:
    get:
      operationId: listNetworkNodes
      tags: [cluster]
      summary: List the members or shard nodes between which the networks can be checked
      responses:
        "200":
          description: The nodes that this server knows.
          content:
            application/json:
              schema:
                type: object
                required: [nodes]
                properties:
                  nodes:
                    type: object
                    description: The addresses on the replication network, by node name.
                    additionalProperties: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/network/check:
    post:
      operationId: checkNetwork
      tags: [cluster]
      summary: Measure the networks from one node to another
      parameters:
        - {name: from, in: query, required: true, description: The node that measures and applies its expectations., schema: {type: string}}
        - {name: to, in: query, required: true, description: The name of another node., schema: {type: string}}
        - {name: bandwidth, in: query, description: Also send up to 256 MiB for two seconds to each address., schema: {type: boolean, default: false}}
      responses:
        "200":
          description: One measurement per network. If a node is unreachable, only the replication network is listed.
          content:
            application/json:
              schema:
                type: object
                required: [measurements]
                properties:
                  measurements:
                    type: array
                    items:
                      type: object
                      required: [from, to, network, address, problems]
                      properties:
                        from: {type: string}
                        to: {type: string}
                        network: {enum: [cluster, replication, management]}
                        address: {type: string}
                        latency_seconds: {type: number, description: The round-trip time. Absent if the node was not reached.}
                        bits_per_second: {type: integer, description: The throughput of one connection. Absent if it was not measured.}
                        problems: {type: array, items: {type: string}, description: Failures and unmet expectations.}
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards:
    get:
      operationId: listShards
      tags: [shards]
      summary: List the shard nodes and a page of shards
      parameters:
        - {name: from, in: query, description: Start at this shard ID., schema: {type: integer, minimum: 0}}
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
      summary: Get the rebalancing plan
      responses:
        "200":
          $ref: "#/components/responses/ShardPlan"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: applyShardPlan
      tags: [shards]
      summary: Apply the rebalancing plan
      responses:
        "200":
          $ref: "#/components/responses/ShardPlan"
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/{shard}/split:
    post:
      operationId: splitShard
      tags: [shards]
      summary: Start splitting a shard
      parameters:
        - {name: shard, in: path, required: true, schema: {type: integer}}
        - {name: tier, in: query, description: The storage tier of the new shard., schema: {enum: [hot, warm, cold]}}
      responses:
        "200":
          $ref: "#/components/responses/ShardPlan"
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/nodes/{name}/drain:
    put:
      operationId: drainNode
      tags: [shards]
      summary: Drain a node by moving all its replicas away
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
      summary: Stop draining a node
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          $ref: "#/components/responses/Shards"
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/regions:
    get:
      operationId: listRegions
      tags: [shards]
      summary: List the homes and regions
      responses:
        "200":
          $ref: "#/components/responses/Regions"
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/shares:
    put:
      operationId: setShares
      tags: [shards]
      summary: Replace the regions' shares of the shards without a home
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: The relative shares by region. An empty object removes all shares.
              additionalProperties: {type: integer, minimum: 1, maximum: 1000000}
      responses:
        "200":
          $ref: "#/components/responses/Regions"
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/location:
    get:
      operationId: locateDocument
      tags: [shards]
      summary: Get the home, shard and replicas of a document ID
      parameters:
        - {name: id, in: query, required: true, schema: {type: string}}
      responses:
        "200":
          description: The location, whether or not the document exists.
          content:
            application/json:
              schema:
                type: object
                required: [slot, shard, replicas]
                properties:
                  slot: {type: string}
                  shard: {type: integer}
                  home: {type: string}
                  named_home: {type: string, description: The home that the hash tag names. It differs from `home` if the tag was not issued.}
                  replicas: {type: object, additionalProperties: {type: string}, description: The region of each node that has a replica.}
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/homes/{name}:
    put:
      operationId: addHome
      tags: [shards]
      summary: Start creating a home
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [region]
              properties:
                region: {type: string, description: The region for its replicas.}
      responses:
        "200":
          $ref: "#/components/responses/Regions"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: moveHome
      tags: [shards]
      summary: Start moving a home to another region
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [region]
              properties:
                region: {type: string, description: The new region.}
      responses:
        "200":
          $ref: "#/components/responses/Regions"
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/homes/{name}/tag:
    get:
      operationId: getHomeTag
      tags: [shards]
      summary: Get the hash tag that keeps a key's documents in a home
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
        - {name: key, in: query, required: true, schema: {type: string}}
      responses:
        "200":
          description: The hash tag, which never changes.
          content:
            application/json:
              schema:
                type: object
                required: [tag]
                properties:
                  tag: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/shards/homes/{name}/moves:
    post:
      operationId: moveTag
      tags: [shards]
      summary: Move all documents of a hash tag to a home
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [tag]
              properties:
                tag: {type: string, description: The current hash tag with its braces.}
      responses:
        "200":
          description: The documents have new IDs.
          content:
            application/json:
              schema:
                type: object
                required: [tag, documents]
                properties:
                  tag: {type: string, description: The new hash tag.}
                  documents: {type: integer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/move:
    get:
      operationId: moveStatus
      tags: [move]
      summary: Get the status of the current or last store migration
      responses:
        "200":
          $ref: "#/components/responses/Move"
        "404":
          $ref: "#/components/responses/NoMove"
    post:
      operationId: beginMove
      tags: [move]
      summary: Start migrating all pins to another store
      description: |-
        The server keeps serving while pins are copied, synchronized and compared. It switches stores only
        on request. The target store must be configured on the server.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [to]
              properties:
                to: {enum: [embedded, cql], description: The target store.}
                rate:
                  type: integer
                  minimum: 0
                  maximum: 1000000000
                  default: 0
                  description: The maximum number of pins to copy or compare per second. 0 means unlimited.
                dry_run:
                  type: boolean
                  default: false
                  description: Only open the target store and check that the migration is possible.
      responses:
        "200":
          description: The migration is possible (`dry_run`).
          content:
            application/json:
              schema:
                type: object
                required: [from, to, pins, possible]
                properties:
                  from: {type: string}
                  to: {type: string}
                  pins: {type: integer, description: The number of pins to migrate.}
                  possible: {const: true}
        "201":
          $ref: "#/components/responses/Move"
        "409":
          description: |-
            The target is already the active store (`already_there`), a migration is in progress
            (`move_under_way`), or the target already has pins (`target_not_empty`).
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    patch:
      operationId: limitMove
      tags: [move]
      summary: Change the rate limit of the migration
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
      summary: Pause copying and comparing
      description: New changes are still synchronized, so a long pause loses nothing.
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
      summary: Resume a paused migration
      description: The migration continues from where it was paused.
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
      summary: Switch to the target store
      description: Writes pause briefly. The source store stays synchronized so that you can switch back.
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
      summary: Switch back to the source store
      description: All changes made since the switch are preserved.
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
      summary: Finalise the migration
      description: The source store is no longer synchronized. Returning to it requires a new migration.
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
      summary: Abort the migration before the switch
      description: Data that was already copied remains in the target store.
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
        description: The path of the file.
        schema: {type: string}
    get:
      operationId: consoleFile
      tags: [health]
      summary: Get a static file of the console
      security: []
      responses:
        "200":
          description: A script, style sheet or image.
        default:
          $ref: "#/components/responses/Problem"
  /v1/session:
    get:
      operationId: getSession
      tags: [owners]
      summary: Get the authenticated caller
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
      summary: Exchange a bearer token for a browser session
      description: |-
        Requests with both the cookie and the `Session-Key` header act with the token's permission. A
        session lasts 12 hours, but no longer than its token. A token has at most 50 sessions, and starting
        another ends the oldest.
      responses:
        "200":
          description: The caller and the session `key`. A cookie is also set.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Session"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: endSession
      tags: [owners]
      summary: End the current session
      responses:
        "204":
          description: The session has ended.
        default:
          $ref: "#/components/responses/Problem"
  /v1/requests:
    post:
      operationId: addRequest
      tags: [pins]
      summary: Create an owner's keyed request if it does not exist
      description: Returns `409` with `pinned_already` if the request exists.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              required: [owner, cid]
              type: object
              properties:
                class: {type: string, description: "A storage class that the owner is allowed. The default is the owner's class."}
                tier: {type: string, enum: [hot, warm, cold], description: "A fixed tier. The default is to follow the owner's tier and periods."}
                owner:
                  $ref: "#/components/schemas/OwnerName"
                cid:
                  $ref: "#/components/schemas/Cid"
                unless_pinned: {type: boolean, description: Also respond with 409 if a request of another API keeps the content for as long.}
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
        description: The ID of the request, whichever API created it.
        schema: {type: string}
    patch:
      operationId: changeRequest
      tags: [pins]
      summary: Update a request, keeping its ID and creation time
      parameters:
        - $ref: "#/components/parameters/ifMatch"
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
      summary: Remove a request
      parameters:
        - $ref: "#/components/parameters/ifMatch"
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
      summary: List pins with unfinished placements
      parameters:
        - name: status
          in: query
          description: Comma-separated placement statuses other than `pinned`. By default, all of them.
          schema: {type: string}
        - name: peer
          in: query
          description: Return only placements on this peer.
          schema: {type: string}
        - $ref: "#/components/parameters/limit"
        - name: cursor
          in: query
          description: The `next` value of the previous page.
          schema: {type: string}
      responses:
        "200":
          description: A page of pins, each with one matching placement.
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
                        status:
                          $ref: "#/components/schemas/PinStatus"
                        state:
                          $ref: "#/components/schemas/RequestState"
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
      summary: List running jobs and the last 200 finished ones, newest first
      parameters:
        - name: limit
          in: query
          description: The maximum number of jobs.
          schema: {type: integer, minimum: 1, maximum: 100, default: 100}
        - name: cursor
          in: query
          description: The `next` value of the previous page.
          schema: {type: string}
      responses:
        "200":
          description: A page of jobs.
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
      summary: Start a job that adds, changes, retries or removes many pins
      description: |-
        Select pins with `filter` or `requests`. The action `retry` also accepts `failing`, and `add` takes
        `pins` with `owner`. Lists may have up to 10,000 elements, and the body up to 2 MiB. Each owner may
        run four jobs at a time, and all operators share another four.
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
                  description: Only count the selected pins.
                filter:
                  type: string
                  description: A query string as for `/v1/pins/count`, such as `owner=*&status=failed`.
                as_of:
                  type: string
                  description: The `as_of` value of a dry run with this filter. Newer requests are skipped.
                total:
                  type: integer
                  description: |-
                    The `total` of a dry run with `filter` or `failing`. The job acts on no more pins. If more older requests
                    match the filter by now, the response is 409 with `selection_changed`.
                with_versions:
                  type: boolean
                  description: In a dry run with `filter` or `requests`, also return `versions`, unless more than 10,000 requests are selected.
                versions:
                  type: object
                  additionalProperties: {type: integer}
                  description: |-
                    The confirmed version of each request, by ID. The job skips other requests. It rejects the change or removal
                    of a request that has another version, with `version_conflict`.
                requests:
                  type: array
                  items:
                    $ref: "#/components/schemas/RequestId"
                failing:
                  type: boolean
                  description: Select all pins whose last attempt failed on any peer, or on `peer` if given.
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
          description: The count of a dry run. With `failing`, it counts placements.
          content:
            application/json:
              schema:
                type: object
                properties:
                  total: {type: integer}
                  exact: {type: boolean}
                  as_of: {type: string, format: date-time}
                  versions:
                    type: object
                    additionalProperties: {type: integer}
        "202":
          description: The job was stored and runs in the background.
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
        description: The ID of the job.
        schema: {type: string}
    get:
      operationId: getJob
      tags: [jobs]
      summary: Get a job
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
        description: The ID of the job.
        schema: {type: string}
    post:
      operationId: stopJob
      tags: [jobs]
      summary: Stop a job after its current batch of 200 pins
      responses:
        "200":
          description: The job.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Job"
        default:
          $ref: "#/components/responses/Problem"
  /v1/usage/reopen:
    post:
      operationId: reopenUsage
      tags: [owners]
      summary: Reopen the days that a wrong clock has closed
      description: Accepts the server's clock as correct, and reopens today and all later days.
      responses:
        "200":
          description: Today is open.
          content:
            application/json:
              schema:
                type: object
                required: [reopened]
                properties:
                  reopened: {type: boolean}
        default:
          $ref: "#/components/responses/Problem"
  /v1/usage:
    get:
      operationId: listUsage
      tags: [owners]
      summary: Get byte-hours and pin-hours per owner from the usage ledger
      description: |-
        Days are in UTC. Removed owners are included, and owners without usage are omitted, so a page may be
        short or empty without being the last. An owner's token sees only that owner.
      parameters:
        - name: from
          in: query
          description: The first day. The default is the first day of the month of `to`.
          schema: {type: string, format: date}
        - name: to
          in: query
          description: The last day, at most ten years after `from`. The default and the maximum is today.
          schema: {type: string, format: date}
        - name: owner
          in: query
          description: Only the current owner with this name.
          schema: {type: string}
        - name: daily
          in: query
          description: Include each owner's days with usage.
          schema: {type: boolean, default: false}
        - name: after
          in: query
          description: The `next` value of the previous page.
          schema: {type: integer, minimum: 0}
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: A page of owners, by id.
          content:
            application/json:
              schema:
                type: object
                required: [from, to, ledger_since, closed_through, complete, owners, next]
                properties:
                  from: {type: string, format: date}
                  to: {type: string, format: date}
                  ledger_since: {type: string, format: date, description: The first day of the ledger.}
                  closed_through:
                    type: [string, "null"]
                    format: date
                    description: The last day whose amounts are final, or null if no day is closed.
                  complete:
                    type: boolean
                    description: False until an upgraded store has counted its existing pins.
                  owners:
                    type: array
                    items:
                      allOf:
                        - $ref: "#/components/schemas/UsageAmounts"
                        - type: object
                          required: [owner, owner_id, removed, peak_bytes, mean_bytes, pin_days]
                          properties:
                            owner: {type: string}
                            owner_id: {type: integer}
                            removed: {type: boolean}
                            peak_bytes: {type: integer, description: The maximum of the bytes at the end of each day.}
                            mean_bytes: {type: integer, description: The mean of the bytes at the end of each day.}
                            classes:
                              type: array
                              description: The amounts per storage class, which add up to the owner's. Null stands for no class.
                              items:
                                type: object
                                properties:
                                  class: {type: [string, "null"]}
                                  pins: {type: integer}
                                  bytes: {type: integer}
                                  byte_hours: {type: integer}
                                  pin_hours: {type: number}
                            tiers:
                              type: array
                              description: The amounts per tier, which add up to the owner's. Null stands for no tier.
                              items:
                                type: object
                                properties:
                                  tier: {type: [string, "null"]}
                                  pins: {type: integer}
                                  bytes: {type: integer}
                                  byte_hours: {type: integer}
                                  pin_hours: {type: number}
                            pin_days: {type: integer, description: The sum of the pins at the end of each day.}
                            days:
                              type: array
                              items:
                                allOf:
                                  - $ref: "#/components/schemas/UsageAmounts"
                                  - type: object
                                    required: [day]
                                    properties:
                                      day: {type: string, format: date}
                  next:
                    type: [integer, "null"]
                    description: The `after` value for the next page, or null on the last page.
        default:
          $ref: "#/components/responses/Problem"
  /v1/uploads:
    get:
      operationId: describeUploads
      tags: [pins]
      summary: Get the upload settings
      responses:
        "200":
          description: The settings.
          content:
            application/json:
              schema:
                type: object
                required: [enabled, gateway_url]
                properties:
                  enabled: {type: boolean, description: Whether `ipfs.add-api` is configured.}
                  gateway_url:
                    type: [string, "null"]
                    description: The base URL for links, to which `/ipfs/CID` is appended.
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: upload
      tags: [pins]
      summary: Upload files or CAR files, and pin them
      description: |-
        An upload succeeds or fails as a whole, and its size counts for the byte quota before the response. An existing
        request keeps its settings. A CAR file that lacks a block is rejected with `dag_incomplete`. Without
        `ipfs.add-api`, the status is 501.

        With `Tus-Resumable` and `Upload-Length`, the request creates a resumable upload (tus 1.0) and reserves its quota.
      parameters:
        - name: Pinfold-Resume-Key
          in: header
          description: A secret. An equal creation with the same key returns the URL of the unfinished upload.
          schema: {type: string, minLength: 32, maxLength: 128}
        - name: owner
          in: query
          description: The owner of the pins. The default is the token's owner, or `cluster.owner` for an operator.
          schema: {type: string}
        - name: name
          in: query
          description: The name of the pins. By default, each new pin is named after its file.
          schema: {type: string}
        - name: format
          in: query
          description: With `car`, each part is a CAR file whose roots are pinned.
          schema: {enum: [unixfs, car], default: unixfs}
        - name: wrap
          in: query
          description: Wrap the files in one directory.
          schema: {type: boolean, default: false}
        - name: tier
          in: query
          description: A fixed tier. The default is to follow the owner's tier and periods.
          schema: {type: string, enum: [hot, warm, cold]}
        - name: class
          in: query
          description: A storage class that the owner is allowed. The default is the owner's class.
          schema: {type: string}
        - name: cid-version
          in: query
          description: The CID version of files.
          schema: {type: integer, minimum: 0, maximum: 1, default: 1}
        - name: expire-in
          in: query
          description: The time after which the pins expire, such as `72h`. By default, they never do.
          schema: {type: string}
        - name: file-names
          in: query
          description: With `encoded`, file names are URL-encoded, as for Kubo's `add`.
          schema: {enum: [literal, encoded], default: literal}
        - name: length
          in: query
          description: The expected length of a chunked body, so that disk space and quota can be checked in advance.
          schema: {type: integer, minimum: 0}
        - $ref: "#/components/parameters/tusResumable"
        - $ref: "#/components/parameters/uploadLength"
        - $ref: "#/components/parameters/uploadMetadata"
      requestBody:
        description: The form. A tus creation has no body.
        content:
          multipart/form-data:
            schema:
              type: object
              description: One part per file. Slashes in a file name create directories. Text fields are ignored.
      responses:
        "201":
          description: The pins of a form were requested, or a resumable upload was created. Only the former has a body.
          headers:
            Location:
              description: The URL of a resumable upload, relative to the request's URL. It needs no token.
              schema: {type: string}
          content:
            application/json:
              schema:
                type: object
                required: [roots]
                properties:
                  roots:
                    $ref: "#/components/schemas/UploadRoots"
        default:
          $ref: "#/components/responses/Problem"
    options:
      operationId: describeResumableUploads
      tags: [pins]
      summary: Get the supported tus version, extensions and size
      security: []
      responses:
        "204":
          description: The headers `Tus-Version`, `Tus-Extension` and `Tus-Max-Size`. `Pinfold-Affinity` is set if all requests of an upload must reach the same server.
        default:
          $ref: "#/components/responses/Problem"
  /v1/uploads/{secret}:
    parameters:
      - $ref: "#/components/parameters/uploadSecret"
    get:
      operationId: getResumableUpload
      tags: [pins]
      summary: Get the state of a resumable upload
      description: |-
        `HEAD` returns `Upload-Offset`, `Upload-Length`, `Upload-Metadata`, `Upload-Expires` and, once the upload is complete,
        `Pinfold-Cid` with its first root. For a failed upload, it returns the status of the failure.

        If all bytes have arrived, both methods wait for the pins to be requested. They return 503 with `upload_pending` after
        20 seconds, and also while the server with the bytes is unreachable. An unknown URL gets 404, and an expired one 404 or 410.
      security: []
      responses:
        "200":
          description: The state.
          content:
            application/json:
              schema:
                type: object
                required: [state, offset, length, expires_at]
                properties:
                  state: {enum: [receiving, complete, failed]}
                  offset: {type: integer, description: The number of bytes on disk.}
                  length: {type: integer}
                  expires_at: {type: string, format: date-time}
                  roots:
                    $ref: "#/components/schemas/UploadRoots"
                  error:
                    type: object
                    description: The `status`, `code`, `title` and `details` of a failed upload.
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: appendToResumableUpload
      tags: [pins]
      summary: Append bytes to a resumable upload
      description: |-
        The part of the body that arrives is kept. The request with the last byte returns after the pins have been requested.
        A wrong offset gets 409, a body beyond the length 413, and another content type 415.
      security: []
      parameters:
        - $ref: "#/components/parameters/tusResumable"
        - name: Upload-Offset
          in: header
          required: true
          schema: {type: integer, minimum: 0}
      requestBody:
        content:
          application/offset+octet-stream: {}
      responses:
        "204":
          description: The bytes are on disk.
          headers:
            Upload-Offset:
              schema: {type: integer}
            Pinfold-Cid:
              description: The first root, once the upload is complete.
              schema: {type: string}
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: overrideResumableUploadMethod
      tags: [pins]
      summary: Send PATCH or DELETE as POST
      security: []
      parameters:
        - name: X-HTTP-Method-Override
          in: header
          required: true
          schema: {enum: [PATCH, DELETE]}
      responses:
        "204":
          description: The response of the named method.
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: terminateResumableUpload
      tags: [pins]
      summary: Terminate a resumable upload
      description: Frees the upload's quota and disk space. The pins of a complete upload stay.
      security: []
      parameters:
        - $ref: "#/components/parameters/tusResumable"
      responses:
        "204":
          description: The upload was terminated.
        default:
          $ref: "#/components/responses/Problem"
  /v1/unfinished-uploads:
    get:
      operationId: listUnfinishedUploads
      tags: [pins]
      summary: List the uploads that reserve an owner's quota
      description: The list has the resumable uploads, and the forms that this server is receiving, the oldest first.
      parameters:
        - name: owner
          in: query
          description: The default is the token's owner, or `cluster.owner` for an operator.
          schema: {type: string}
      responses:
        "200":
          description: The uploads. Each also reserves one pin.
          content:
            application/json:
              schema:
                type: object
                required: [uploads]
                properties:
                  uploads:
                    type: array
                    items:
                      type: object
                      required: [id, name, reserved_bytes, created_at, expires_at]
                      properties:
                        id: {type: string}
                        name: {type: string, description: The name of the pins or of the only file; may be empty.}
                        reserved_bytes: {type: integer}
                        created_at: {type: string, format: date-time}
                        expires_at:
                          type: [string, "null"]
                          format: date-time
                          description: Null for a form, which ends with its connection.
        default:
          $ref: "#/components/responses/Problem"
  /v1/unfinished-uploads/{id}:
    delete:
      operationId: cancelUpload
      tags: [pins]
      summary: Cancel an unfinished upload, and free its quota
      parameters:
        - name: id
          in: path
          required: true
          schema: {type: string}
      responses:
        "204":
          description: The upload was cancelled.
        default:
          $ref: "#/components/responses/Problem"
  /v1/upload-urls:
    post:
      operationId: createUploadUrl
      tags: [pins]
      summary: Create a signed URL for one upload
      description: The URL, and an upload in progress under it, end with the caller's token.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [bytes_max]
              additionalProperties: false
              properties:
                bytes_max: {type: integer, minimum: 1, description: "The limit on the files of a form, or on `Upload-Length`."}
                expires_in: {type: string, default: 10m, description: The time in which the upload must begin. At most 24 hours.}
                expires_at: {type: string, format: date-time, description: An alternative to `expires_in`.}
                owner: {type: string, description: "The default is the token's owner, or `cluster.owner` for an operator."}
                name: {type: string}
                class: {type: string}
                tier: {enum: [hot, warm, cold]}
                format: {enum: [unixfs, car], default: unixfs}
                wrap: {type: boolean, default: false}
                cid_version: {type: integer, minimum: 0, maximum: 1, default: 1}
                file_names: {enum: [literal, encoded], default: literal}
      responses:
        "201":
          description: The URL.
          content:
            application/json:
              schema:
                type: object
                required: [url, expires_at]
                properties:
                  url: {type: string}
                  expires_at: {type: string, format: date-time}
        default:
          $ref: "#/components/responses/Problem"
  /v1/upload-urls/{secret}:
    parameters:
      - $ref: "#/components/parameters/uploadSecret"
    post:
      operationId: uploadToSignedUrl
      tags: [pins]
      summary: Upload a form to a signed URL, or create a resumable upload
      description: |-
        Pages of any origin may call this route. It accepts no query parameters. A form that fails does not use up the URL.
        An altered URL gets 404, an expired or used one 410, and too many bytes 413.
      security: []
      parameters:
        - $ref: "#/components/parameters/tusResumable"
        - $ref: "#/components/parameters/uploadLength"
        - $ref: "#/components/parameters/uploadMetadata"
      requestBody:
        description: The form. A tus creation has no body.
        content:
          multipart/form-data:
            schema:
              type: object
              description: One part per file. Slashes in a file name create directories. Text fields are ignored.
      responses:
        "201":
          description: The pins of a form were requested, or a resumable upload was created. Only the former has a body.
          headers:
            Location:
              description: The URL of a resumable upload, relative to the request's URL. It needs no token.
              schema: {type: string}
          content:
            application/json:
              schema:
                type: object
                required: [roots]
                properties:
                  roots:
                    $ref: "#/components/schemas/UploadRoots"
        default:
          $ref: "#/components/responses/Problem"
    options:
      operationId: describeSignedUrl
      tags: [pins]
      summary: Get the supported tus version, extensions and size for a signed URL
      security: []
      responses:
        "204":
          description: The headers `Tus-Version`, `Tus-Extension` and `Tus-Max-Size`.
        default:
          $ref: "#/components/responses/Problem"
  /v1/classes:
    get:
      operationId: listClasses
      tags: [owners]
      summary: List the storage classes
      responses:
        "200":
          description: The configured classes, by name.
          content:
            application/json:
              schema:
                type: object
                properties:
                  classes:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        tags: {type: object, additionalProperties: {type: string}}
                        replication_min: {type: integer}
                        replication_max: {type: integer}
                        allocate_by: {type: array, items: {type: string}}
                        peers: {type: array, items: {type: string}, description: The peers that have the tags and are not draining.}
                        eligible_peers: {type: integer, description: The number of peers that can receive replicas now.}
        default:
          $ref: "#/components/responses/Problem"
  /v1/tiers:
    get:
      operationId: listTiers
      tags: [owners]
      summary: List the tiers
      responses:
        "200":
          description: The three tiers, followed by the peers without a tier if there are any.
          content:
            application/json:
              schema:
                type: object
                properties:
                  tiers:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: [string, "null"]}
                        peers: {type: array, items: {type: string}}
                        eligible_peers: {type: integer, description: The number of peers that can receive replicas now.}
                        pinned_bytes: {type: integer, description: The size of the stored replicas.}
                        pending_bytes: {type: integer, description: The size of the queued and running fetches.}
                        free_bytes: {type: integer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/overview:
    get:
      operationId: overview
      tags: [pinset]
      summary: Get overall counts
      responses:
        "200":
          description: The counts. `requests` is omitted if more than 1,000 owners exist.
          content:
            application/json:
              schema:
                type: object
                properties:
                  pins: {type: integer}
                  bytes: {type: integer, description: The size of all requested content. Each CID counts once.}
                  requests:
                    $ref: "#/components/schemas/RequestCounts"
                  placements:
                    $ref: "#/components/schemas/PlacementCounts"
                  pinned_per_second: {type: number}
                  peers: {type: integer}
                  peers_alive: {type: integer, description: The peers whose agents send heartbeats.}
                  peers_online: {type: integer, description: Those whose daemons also respond.}
                  health:
                    type: object
                    description: The number of pins by health, unless `count-health` is off. The numbers are absent until the server has scanned the pins after its start.
                    required: [current]
                    properties:
                      current: {type: boolean, description: False while changes of pins or peers are waiting to be counted.}
                      healthy: {type: integer}
                      under_replicated: {type: integer}
                      misplaced: {type: integer}
                      unavailable: {type: integer}
                      pending: {type: integer}
                      exempt: {type: integer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/history:
    get:
      operationId: history
      tags: [pinset]
      summary: Get statistics for the last hour or day, since server startup
      description: |-
        `waiting` and `failed` count placements. `pinned` is the running total of pins acknowledged to this
        server.
      parameters:
        - name: span
          in: query
          required: true
          description: '`hour` has a sample every 30 seconds, and `day` every 10 minutes.'
          schema: {enum: [hour, day]}
      responses:
        "200":
          description: Arrays of equal length, oldest sample first.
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
  /v1/server:
    get:
      operationId: describeServer
      tags: [pinset]
      summary: Get the server's version, uptime, store type and disk use
      description: In a cluster, the leader responds.
      responses:
        "200":
          description: The description.
          content:
            application/json:
              schema:
                type: object
                required: [version, uptime_seconds, store, data_bytes, disk_bytes, disk_free_bytes, pinning_url]
                properties:
                  version:
                    type: [string, "null"]
                    description: Null if the server does not run from its jars.
                  uptime_seconds: {type: integer}
                  store: {enum: [embedded, replicated, cql]}
                  data_bytes:
                    type: integer
                    description: The total length of the files in the data directory.
                  disk_bytes:
                    type: integer
                    description: The capacity of the data directory's file system.
                  disk_free_bytes: {type: integer}
                  pinning_url:
                    type: [string, "null"]
                    description: The listen address of the Pinning Service API. Null if it is disabled or has a random port.
        default:
          $ref: "#/components/responses/Problem"
  /v1/tasks:
    get:
      operationId: listTasks
      tags: [pinset]
      summary: List the server's background tasks
      description: In a cluster, each member lists its own tasks, also without a leader. Counts begin when a task starts.
      responses:
        "200":
          description: The tasks, sorted by name. Names can change between releases.
          content:
            application/json:
              schema:
                type: object
                required: [tasks]
                properties:
                  tasks:
                    type: array
                    items:
                      type: object
                      required: [name, state, runs, items, failures, last_success, last_failure, error]
                      properties:
                        name: {type: string}
                        state:
                          enum: [idle, running, retrying, failing]
                          description: A task is `running` while more work is ready, `retrying` after a failure, and `failing` after 5 minutes of failures.
                        runs:
                          type: integer
                          description: The number of successful runs.
                        items:
                          type: integer
                          description: The number of pins, requests or changes processed, if the task counts them.
                        failures: {type: integer}
                        last_success: {type: [string, "null"], format: date-time}
                        last_failure: {type: [string, "null"], format: date-time}
                        error:
                          type: [string, "null"]
                          description: The cause of the current failures, or else of the last one.
        default:
          $ref: "#/components/responses/Problem"
  /v1/clock:
    get:
      operationId: getClock
      tags: [pinset]
      summary: Get the server's time, and whether it is confirmed
      responses:
        "200":
          description: The state of the clock.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Clock"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: confirmClock
      tags: [pinset]
      summary: Confirm the server's time, so that expiry and pruning resume
      description: Fails with `clock_differs` unless the server's clock shows the given time, to within a minute.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [time]
              additionalProperties: false
              properties:
                time: {type: string, format: date-time}
      responses:
        "200":
          description: The clock is confirmed.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Clock"
        default:
          $ref: "#/components/responses/Problem"
  /v1/alerts:
    get:
      operationId: alerts
      tags: [pinset]
      summary: List firing alerts
      responses:
        "200":
          description: The first 50 alerts. `count` is the total.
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
                        source: {enum: [server, members, shards, backup, volumes, move, feeds, peers, webhooks, denylist, gateway, network, certificates]}
                        name: {type: string}
                        subject: {type: string}
                        message: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/volumes:
    get:
      operationId: volumes
      tags: [checkpoints]
      summary: Get the last measured state of ZFS pools, datasets and replicas
      responses:
        "200":
          description: The volume status. It has only `replicas` until this server has taken a measurement.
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
      summary: Search requests by the words in their names, newest first
      description: |-
        With `search.feed`, results may lag by a few seconds, and a page may be short without being the
        last.
      parameters:
        - name: q
          in: query
          description: A CID, or up to 32 words that must all occur in the name, ignoring case.
          schema: {type: string, maxLength: 1024}
        - name: owner
          in: query
          description: |-
            Search only this owner's requests. By default, searches all owners that the caller may access.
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
          description: The `next` value of the previous page.
          schema: {type: string}
      responses:
        "200":
          description: A page of requests.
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
                    description: The `cursor` for the next page, or null on the last page.
        default:
          $ref: "#/components/responses/Problem"
  /v1/feeds:
    get:
      operationId: listFeeds
      tags: [feeds]
      summary: List feeds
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
      summary: Get the status of a feed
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
      summary: List the rows that the sink permanently rejected (dead letters)
      parameters:
        - $ref: "#/components/parameters/feed"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The rejected rows, oldest first.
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
      summary: Pause a feed
      parameters:
        - $ref: "#/components/parameters/feed"
      responses:
        "202":
          description: The command was accepted. `state` shows when it has taken effect.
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
      summary: Resume a paused or held feed
      parameters:
        - $ref: "#/components/parameters/feed"
        - name: "yes"
          in: query
          description: Allow a held feed to delete all rows in its sink.
          schema: {type: boolean, default: false}
      responses:
        "202":
          description: The command was accepted. `state` shows when it has taken effect.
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
      summary: Compare all rows with the sink and repair differences
      parameters:
        - $ref: "#/components/parameters/feed"
      responses:
        "202":
          description: The command was accepted. `state` shows when it has taken effect.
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
      summary: Rebuild the sink's data next to the old data, then switch to it
      parameters:
        - $ref: "#/components/parameters/feed"
      responses:
        "202":
          description: The command was accepted. `state` shows when it has taken effect.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Feed"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: cancelFeedRebuild
      tags: [feeds]
      summary: Cancel a running rebuild and keep the old data
      parameters:
        - $ref: "#/components/parameters/feed"
      responses:
        "202":
          description: The command was accepted. `state` shows when it has taken effect.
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
      description: |-
        The token in `admin.token-file`, if configured, or a token created at `/v1/tokens`. An owner's token
        gives access to that owner's data at `/v1/session`, `/v1/search`, `/v1/pins`, `/v1/requests`,
        `/v1/jobs` and `GET /v1/owners/{name}`.
  parameters:
    trackedName:
      name: id
      in: path
      required: true
      description: The ID of the tracked name.
      schema: {type: string}
    uploadSecret:
      name: secret
      in: path
      required: true
      description: The end of a URL that the server has returned. It authorizes the request.
      schema: {type: string}
    tusResumable:
      name: Tus-Resumable
      in: header
      description: Required in all requests of the tus protocol. Another version gets 412.
      schema: {enum: [1.0.0]}
    uploadLength:
      name: Upload-Length
      in: header
      description: The length of a resumable upload, in bytes.
      schema: {type: integer, minimum: 0}
    uploadMetadata:
      name: Upload-Metadata
      in: header
      description: |-
        Keys with Base64 values. If `filetype` is `multipart/form-data; boundary=...`, the bytes of the resumable upload are a
        form. Otherwise they are one file, which is named by `filename`.
      schema: {type: string, maxLength: 4096}
    webhook:
      name: id
      in: path
      required: true
      description: The ID of the webhook.
      schema: {type: string}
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
      description: The ID of the peer.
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
      description: The maximum number of results.
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
    filterState:
      name: state
      in: query
      description: Only requests in this state. It replaces `status`. A page can be short or empty without being the last.
      schema:
        $ref: "#/components/schemas/RequestState"
    ifMatch:
      name: If-Match
      in: header
      description: |-
        The `version` that the caller has read, or 0 if a request must not exist. With any other
        version nothing changes and the response is 412.
      schema: {type: string, pattern: '^"?[0-9]{1,18}"?$'}
    idempotencyKey:
      name: Idempotency-Key
      in: header
      description: |-
        Makes the operation idempotent. A retry with the same key, method, path and body returns the first
        response. Keys are scoped to the owner and retained for `operations-kept`.
      schema: {type: string, minLength: 1, maxLength: 235, pattern: "^[!-~]+$"}
    lineKey:
      name: Idempotency-Key
      in: header
      description: Makes each line idempotent. Line `n` uses the key followed by `/n`.
      schema: {type: string, minLength: 1, maxLength: 235, pattern: "^[!-~]+$"}
    filterOwner:
      name: owner
      in: query
      required: true
      description: The owner of the requests. `*` selects all owners, if at most 1,000 exist.
      schema: {type: string}
    filterStatus:
      name: status
      in: query
      description: Match any of these values.
      style: form
      explode: false
      schema:
        type: array
        items:
          $ref: "#/components/schemas/PinStatus"
    filterCid:
      name: cid
      in: query
      description: Match any of these values.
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
      description: The name, or part of it, depending on `match`.
      schema: {type: string, maxLength: 4096}
    filterMatch:
      name: match
      in: query
      description: How `name` is compared. A leading i makes the comparison case-insensitive.
      schema: {enum: [exact, iexact, prefix, iprefix, partial, ipartial], default: exact}
    filterAfter:
      name: after
      in: query
      description: Match requests created after this time.
      schema: {type: string, format: date-time}
    filterBefore:
      name: before
      in: query
      description: Match requests created before this time.
      schema: {type: string, format: date-time}
    filterMeta:
      name: meta
      in: query
      description: |-
        Required metadata, as a JSON object of strings. Together with `meta.KEY`, at most 16 keys are
        allowed.
      schema: {type: string}
    filterMetaKey:
      name: meta.KEY
      in: query
      description: |-
        Represents any parameter named `meta.KEY`. The request's metadata must have this value for KEY.
      schema: {type: string}
    filterTag:
      name: tag
      in: query
      description: A required tag. If repeated, all tags are required.
      style: form
      explode: true
      schema:
        type: array
        maxItems: 16
        items: {type: string}
    filterPriority:
      name: priority
      in: query
      description: Match any of these values.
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
              balances: {type: boolean, description: Whether rebalancing plans are applied automatically.}
              count: {type: integer, description: The total number of document shards.}
              under_way: {type: integer, description: 'The number of shards being created, removed or moved.'}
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
                    copies: {type: object, description: 'The role of each replica, by node.', additionalProperties: {enum: [joining, voting, leaving]}}
                    documents: {type: integer}
                    bytes: {type: integer}
                    requests_per_second: {type: integer}
                    bytes_per_day: {type: integer}
                    active_users: {type: integer, description: Estimated distinct hash tags accessed in the last day. Absent if the leader does not report it.}
              next: {type: integer, description: The `from` value for the next page.}
              alerts: {type: object, additionalProperties: {type: string}}
    Regions:
      description: The homes and regions.
      content:
        application/json:
          schema:
            type: object
            required: [homes, regions]
            properties:
              homes:
                type: array
                items:
                  type: object
                  properties:
                    name: {type: string}
                    region: {type: string}
                    state: {enum: [creating, moving, ready, unavailable]}
                    slots: {type: string}
                    shards: {type: integer}
                    documents: {type: integer}
                    bytes: {type: integer}
              regions:
                type: array
                items:
                  type: object
                  properties:
                    name: {type: string}
                    nodes: {type: integer, description: The number of usable nodes.}
                    share: {type: integer, description: The configured share. 0 means none.}
                    shards: {type: integer, description: The number of shards without a home.}
                    bytes: {type: integer, description: The size of those shards.}
    ShardPlan:
      description: The steps that can start now, and the problems that cannot be resolved.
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
      description: The cluster status.
      content:
        application/json:
          schema:
            type: object
            required: [member, state, members, alerts]
            properties:
              member: {type: string, description: The responding member.}
              state: {type: string}
              id: {type: string, description: The ID of the cluster.}
              format: {type: integer, description: The data format version that the cluster writes.}
              comparison: {type: string, format: date-time, description: The start time of the last consistency check.}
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
                    format: {type: integer, description: The latest data format version that the member supports.}
                    term: {type: integer}
                    commit: {type: integer}
                    lag: {type: integer, description: The replication lag in commits.}
                    log_bytes: {type: integer}
                    compared: {type: string, format: date-time}
                    fingerprint: {type: string}
              alerts: {type: object, additionalProperties: {type: string}}
              documents:
                type: object
                description: Present if the responding member serves documents.
                required: [shards, replicas, alerts]
                properties:
                  shards: {type: integer}
                  replicas:
                    type: object
                    description: The number of shard replicas by node, including those of the directory.
                    additionalProperties: {type: integer}
                  alerts: {type: object, additionalProperties: {type: string}}
    NewToken:
      description: The new token.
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
                    description: The secret to send as a bearer token in the `Authorization` header.
                    pattern: ^pf_
    NewServerToken:
      description: The new token.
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
                    description: The secret to send as a bearer token in the `Authorization` header.
                    pattern: ^pf_
    Leaving:
      description: The removal has started.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/OwnerWithCounts"
    CannotLeave:
      description: |-
        The owner has pins (`owner_has_pins`) or is receiving another owner's pins (`owner_receives`), or
        the receiving owner is itself being removed (`owner_leaving`) or would make restricted content
        public (`owner_restricted`).
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Move:
      description: The status of the migration.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Move"
    NoVolume:
      description: The database is not on a managed ZFS volume (`no_volume`).
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    NoMove:
      description: No store migration has been started (`no_move`).
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    MoveNotReady:
      description: The migration is not in a phase that allows this step (`move_not_ready`).
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Problem:
      description: The request failed.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Conflict:
      description: |-
        The request conflicts with the current state: the owner is suspended (`owner_suspended`), the
        idempotency key was used for a different request (`operation_reused`), or a recursive pin would
        become direct (`pinned_recursively`).
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    VersionConflict:
      description: |-
        The request has a different version (`version_conflict`). `details` has `expected` and `found`,
        which is 0 if the request does not exist.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Request:
      description: The request.
      headers:
        ETag:
          description: The version of the request, in quotes.
          schema: {type: string}
        Idempotency-Replayed:
          description: True if this is the response of an earlier request with the same key.
          schema: {const: "true"}
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Request"
    BulkAnswers:
      description: One line per input line, in order.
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
                description: Whether a line with the same key was already applied.
              error:
                $ref: "#/components/schemas/LineError"
  schemas:
    UploadRoots:
      type: array
      items:
        type: object
        required: [cid, file, url]
        properties:
          cid:
            $ref: "#/components/schemas/Cid"
          file: {type: string, description: The name of the part. Empty for a wrapping directory.}
          url:
            type: [string, "null"]
            description: |-
              A link to the content that names its owner as the payer, or null without `ipfs.gateway-url`. It can have a query.
              For a restricted owner it is signed for an hour, unless the upload came through a signed URL.
    ContentBackupStatus:
      type: object
      required: [to, encrypted, keep_seconds, ready, writable, pins, bytes, objects, damaged_packs, backlog, alerts]
      properties:
        to: {type: string}
        encrypted: {type: boolean}
        keep_seconds: {type: integer, description: The retention period of unpinned content.}
        ready: {type: boolean, description: Whether the server has read the manifests.}
        writable: {type: boolean, description: Whether the server may add content.}
        pins: {type: integer, description: The number of backed-up pins. All totals include retained content.}
        bytes: {type: integer}
        objects: {type: integer}
        damaged_packs: {type: integer}
        backlog:
          type: object
          required: [pins, bytes, age_seconds, scanning, without_exporter, unverifiable]
          properties:
            pins: {type: integer}
            bytes: {type: integer}
            age_seconds: {type: integer, description: The waiting time of the oldest pin.}
            scanning: {type: boolean, description: Whether a scan of existing pins may still add to the backlog.}
            without_exporter: {type: integer, description: The number of pins that no holder can export.}
            unverifiable: {type: integer, description: The number of pins whose blocks cannot be verified.}
            last_error: {type: [string, "null"]}
        alerts:
          type: object
          description: The messages of the firing alerts, by name.
          additionalProperties: {type: string}
    BackupStatus:
      type: object
      required: [to, encrypted, commit, lag_ms, verifications, alerts]
      properties:
        to: {type: string}
        encrypted: {type: boolean}
        commit: {type: integer, description: The last archived commit.}
        lag_ms: {type: integer, description: 'An upper bound on the age of the oldest unarchived change, in milliseconds.'}
        base: {type: string, format: date-time}
        verifications: {type: integer, description: The number of verifications finished since startup.}
        verified:
          type: object
          description: The last successful verification.
          properties:
            at: {type: string, format: date-time}
            commit: {type: integer}
            documents: {type: integer}
        alerts:
          type: object
          additionalProperties: {type: string}
    Feed:
      type: object
      required: [name, to, state, position, lag_ms, rows, walked, carried, refused, differences, alerts]
      properties:
        name: {type: string}
        to: {type: string}
        state: {enum: [starting, copying, following, checking, rebuilding, paused, held]}
        position: {type: integer, description: The number of the last delivered change.}
        lag_ms: {type: integer, description: 'An upper bound on the age of the oldest undelivered change, in milliseconds.'}
        rows: {type: integer, description: The number of pins in the store.}
        walked: {type: integer, description: The number of rows that the running copy or check has scanned.}
        carried: {type: integer, description: The number of rows written or deleted since server startup.}
        refused: {type: integer}
        differences: {type: integer, description: The number of rows that the last check repaired.}
        checked: {type: string, format: date-time}
        rebuild_cancelled: {type: boolean, description: Present if the last rebuild was cancelled.}
        failure: {type: string, description: The reason why the last step failed.}
        alerts:
          type: object
          additionalProperties: {type: string}
    Session:
      type: object
      properties:
        caller: {type: string}
        owner:
          type: [string, "null"]
          description: The calling owner, or null for an operator.
        right: {enum: [read, pin, administer]}
        suspended: {type: boolean, description: Whether the calling owner may only read.}
        classes: {type: array, items: {type: string}, description: The storage classes to which the token is limited.}
        priority_max: {enum: [critical, high, normal, low], description: The highest priority that the caller may request.}
        token_id:
          type: [string, "null"]
          description: The ID of the caller's token, or null for the configured admin token.
        pinning_url:
          type: [string, "null"]
          description: The configured public URL of the Pinning Service API, or null.
        key: {type: string}
    Edit:
      description: |-
        A partial update. Omitted fields are not changed. Only operators may set replication factors.
        A factor of -1 applies to both, and so does a single factor of a new request.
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
          description: False if more pins matched than were counted.
        done: {type: integer}
        skipped:
          type: integer
          description: |-
            The number of pins skipped because they were removed, already existed, or were newer than the
            count.
        refused: {type: integer}
        refusals:
          description: The first ten rejected pins.
          type: array
          items:
            $ref: "#/components/schemas/JobExample"
        skips:
          description: Up to ten of the skipped pins.
          type: array
          items:
            $ref: "#/components/schemas/JobExample"
    JobExample:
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
        name: {type: string, description: The name for opening or restoring the checkpoint.}
        time: {type: string, format: date-time, description: The creation time.}
        sequence: {type: integer, description: The number of the last change in the checkpoint.}
        state:
          enum: [made, unfinished, unmarked]
          description: |-
            Only a checkpoint in the state `made` contains exactly the changes up to its sequence number.
        used_bytes: {type: integer, description: The bytes used only by this checkpoint.}
        holds: {type: integer, description: The number of ZFS holds on the checkpoint.}
    Move:
      type: object
      required:
        [from, to, phase, serving, paused, rate, started, pins, copied, compared, differing,
         per_second, current, failure]
      properties:
        from: {type: string, description: The source store.}
        to: {type: string}
        phase:
          enum: [copying, catching_up, verifying, ready, soaking, finalised, aborted]
        serving: {type: string, description: The active store.}
        paused: {type: boolean}
        rate: {type: integer, description: The rate limit in pins per second. 0 means unlimited.}
        started: {type: string, format: date-time}
        pins: {type: integer, description: The number of pins in the active store.}
        copied: {type: integer}
        compared: {type: integer, description: The number of pins compared in the current pass.}
        differing: {type: integer, description: The number of compared pins that differed although they were not being changed.}
        per_second: {type: integer, description: 'The recent rate of copying or comparing, in pins per second.'}
        current: {type: boolean, description: Whether the migration has caught up with all changes.}
        failure:
          type: [string, "null"]
          description: The reason why the last step failed. The step is retried.
    Problem:
      type: object
      required: [type, title, status, code, request_id]
      properties:
        type:
          type: string
          format: uri
          description: '`urn:pinfold:problem:` followed by the code.'
        title:
          type: string
          description: A human-readable message.
        status: {type: integer}
        code:
          type: string
          description: A stable, machine-readable error code.
        request_id:
          type: string
          description: The ID of this request in the server log.
        details:
          type: object
          description: The values that the message refers to, such as the parameter and its allowed values.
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
      description: The maximum number of pin requests that the owner may have. 0 means unlimited.
    BytesMax:
      type: integer
      minimum: 0
      maximum: 1152921504606846976
      default: 0
      description: The maximum total size of the owner's distinct CIDs, in bytes. 0 means unlimited.
    UsageAmounts:
      type: object
      required: [pins, bytes, byte_hours, pin_hours]
      properties:
        pins: {type: integer, description: The number of distinct CIDs at the end of the period.}
        bytes: {type: integer, description: Their total size.}
        byte_hours: {type: integer, description: "Stored bytes integrated over time, rounded."}
        pin_hours: {type: number, description: "Distinct CIDs integrated over time, with three decimals."}
        egress_bytes: {type: integer, description: Response body bytes that the gateway sent.}
        egress_requests: {type: integer, description: Successful gateway responses.}
    OwnerGateway:
      type: object
      required: [owner, host, site, site_cid, access, egress_bytes, egress_bytes_max, egress_bytes_per_second]
      properties:
        owner: {type: string}
        host: {type: [string, "null"], description: The host name that serves only this owner's pins.}
        aliases: {type: array, items: {type: string}, description: Further host names that serve the same pins and site.}
        site: {type: [string, "null"], description: The pin name whose current version is served at the root of the host.}
        site_cid: {type: [string, "null"], description: The root that the site currently serves.}
        access: {type: string, enum: [public, restricted]}
        egress_bytes: {type: integer, description: Egress in the current UTC month.}
        version: {type: integer, description: "Identifies the current settings, for `If-Match`. It is not ordered."}
        egress_quota: {type: string, enum: [ok, warning, exceeded], description: "`warning` from 80% of the quota."}
        egress_bytes_max: {type: integer, description: The egress quota per month. 0 means unlimited.}
        egress_bytes_per_second: {type: integer, description: The rate limit on each server. 0 means unlimited.}
    RequestsPerSecond:
      type: integer
      minimum: 0
      maximum: 1000000
      default: 0
      description: The sustained rate limit in API calls per second. 0 means unlimited.
    Owner:
      type: object
      required: [name, pins_max, requests_per_second, suspended, created]
      properties:
        version: {type: integer, description: "Identifies the current settings, for `If-Match`. It is not ordered."}
        id:
          type: integer
          description: The owner's number. It is never reused, unlike the name.
        name:
          $ref: "#/components/schemas/OwnerName"
        pins_max:
          $ref: "#/components/schemas/PinsMax"
        bytes_max:
          $ref: "#/components/schemas/BytesMax"
        class: {type: [string, "null"], description: "The storage class of the requests that name none. Null or an empty string means no class."}
        allowed_classes: {type: array, items: {type: string}, description: The other storage classes that a request may name.}
        tier: {type: [string, "null"], description: "The tier in which requests start: hot, warm or cold. Null or an empty string means no tier and no periods."}
        warm_after: {type: [string, "null"], description: "The time without a gateway read after which content is warm, from 1m to 3650d. Null means never."}
        cold_after: {type: [string, "null"], description: "The time without a gateway read after which content is cold, from 1m to 3650d. Null means never."}
        class_changing: {type: boolean, description: Whether some requests may still have an earlier class or tier policy. Returned with the counts.}
        requests_per_second:
          $ref: "#/components/schemas/RequestsPerSecond"
        suspended:
          type: boolean
          description: Whether the owner is suspended and may only read.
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
            bytes:
              type: integer
              description: The total size of the distinct CIDs that the owner requests.
            departure:
              type: object
              description: |-
                Present while the owner is being removed. The owner's `requests` counts show what remains.
              required: [to, begun, requests]
              properties:
                to:
                  type: [string, "null"]
                  description: The owner that receives the requests, or null if they are removed.
                begun: {type: string, format: date-time}
                requests: {type: integer, description: The number of requests when the removal started.}
    RequestCounts:
      type: object
      description: Exact request counts by status.
      required: [queued, pinning, pinned, failed, total]
      properties:
        queued: {type: integer}
        pinning: {type: integer}
        pinned: {type: integer}
        failed: {type: integer}
        total: {type: integer}
    PlacementCounts:
      type: object
      description: Exact placement counts by status.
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
          description: An identifying prefix of the token's hash.
        owner:
          $ref: "#/components/schemas/OwnerName"
        label: {type: string}
        right:
          enum: [read, pin, administer]
        networks:
          type: array
          items: {type: string}
          description: The token's source networks. Empty if it works from any address.
        classes:
          type: array
          items: {type: string}
          description: The storage classes to which the token's changes are limited. Empty for no limit.
        created: {type: string, format: date-time}
        expires_at:
          type: [string, "null"]
          format: date-time
          description: The expiry time, or null if the token never expires.
        created_by:
          type: [string, "null"]
          description: The ID of the owner's token that created this one, or null if an operator did.
    Publication:
      type: object
      required: [name, owner, tag, path]
      properties:
        name: {type: string}
        owner:
          type: [string, "null"]
          description: The owner whose requests are published, or null for all owners.
        tag:
          type: [string, "null"]
          description: The tag that a published request must have, or null.
        active:
          type: boolean
          description: False if the listing is not served, because its owner is restricted, removed or handed over.
        path:
          type: string
          description: The path of the listing in the Pinning Service API.
    TokenNetworks:
      type: array
      minItems: 1
      maxItems: 32
      items: {type: string}
      description: |-
        The IPv4 and IPv6 addresses and CIDR ranges from which the token is accepted
        (`network_not_allowed`). A peer's token cannot have this limit.
      examples: [[192.0.2.0/24, "2001:db8::/32"]]
    ServerToken:
      type: object
      required: [id, owner, label, right, created, expires_at]
      properties:
        id:
          type: string
          description: An identifying prefix of the token's hash.
        owner:
          type: "null"
          description: Always null, because an admin API token has no owner.
        label: {type: string}
        right:
          enum: [read, pin, administer, peer, join]
        networks:
          type: array
          items: {type: string}
          description: The token's source networks. Empty if it works from any address.
        classes:
          type: array
          items: {type: string}
          description: Always empty, because only an owner's token can be limited to storage classes.
        tags:
          $ref: "#/components/schemas/PeerTags"
          description: Only for a join token. The tags of the peers that it enrolls.
        created: {type: string, format: date-time}
        expires_at:
          type: [string, "null"]
          format: date-time
          description: The expiry time, or null if the token never expires.
    PeerId:
      type: string
      pattern: "^[A-Za-z0-9._:-]{1,128}$"
    PeerTags:
      type: object
      maxProperties: 64
      additionalProperties: {type: string, maxLength: 255}
      examples: [{region: eu, rack: r1}]
    PeerMode:
      type: object
      required: [peer, mode]
      properties:
        peer: {type: string}
        mode: {type: string, enum: [active, cordoned, draining, maintenance]}
        maintenance_until: {type: string, format: date-time}
        drain:
          $ref: "#/components/schemas/Drain"
    Drain:
      type: object
      required: [state, safe_to_remove, started, replicas_total, replicas_left, obstacles]
      properties:
        state: {type: string, enum: [copying, blocked, safe]}
        safe_to_remove: {type: boolean}
        started: {type: string, format: date-time}
        replicas_total: {type: integer}
        replicas_left: {type: integer}
        obstacles:
          $ref: "#/components/schemas/Obstacles"
    Obstacles:
      type: array
      description: The pins that cannot proceed, by reason.
      items:
        type: object
        required: [reason, message, pins, example]
        properties:
          reason: {type: string, enum: [no_target, no_source, peer_down, suspended, transfer_failed, upload, slow]}
          message: {type: string}
          pins: {type: integer}
          example: {type: string, description: A CID with any details.}
          example_cid: {type: string}
    OutageImpact:
      type: object
      required: [unavailable, under_replicated, cids]
      properties:
        unavailable: {type: integer}
        under_replicated: {type: integer}
        cids: {type: array, items: {type: string}, description: The unavailable pins.}
        next: {type: string}
    Repair:
      type: object
      required: [suspended, peers_down, sweeps, transfers, transfer_bytes, obstacles, limits]
      properties:
        suspended: {type: boolean}
        peers_down: {type: array, items: {type: string}, description: The peers that cause the suspension.}
        peers_unavailable: {type: array, items: {type: string}, description: All peers whose agent or daemon is down.}
        sweeps: {type: integer}
        transfers: {type: integer}
        transfer_bytes: {type: integer}
        obstacles:
          $ref: "#/components/schemas/Obstacles"
        limits:
          type: object
          properties:
            transfers: {type: integer}
            bytes: {type: integer}
            suspend_percent: {type: integer}
    Rebalance:
      type: object
      required: [state, reason, continuous, bytes_per_second, moved_pins, moved_bytes, remaining_bytes, balanced, mean_utilization, peers]
      properties:
        state: {type: string, enum: [idle, running, paused, done, stopped]}
        reason: {type: string}
        continuous: {type: boolean}
        bytes_per_second: {type: integer}
        started: {type: string, format: date-time}
        moved_pins: {type: integer}
        moved_bytes: {type: integer}
        remaining_bytes: {type: integer, description: An estimate.}
        balanced: {type: boolean, description: Whether all eligible peers are within 10% of the mean.}
        mean_utilization: {type: number}
        peers:
          $ref: "#/components/schemas/PeerLoads"
    RebalancePlan:
      type: object
      required: [pins, bytes, exact, balanced, peers]
      properties:
        pins: {type: integer}
        bytes: {type: integer}
        exact: {type: boolean, description: False if the totals are extrapolated and the other fields show only the first moves.}
        balanced: {type: boolean, description: Whether the peers are balanced after the planned moves.}
        peers:
          $ref: "#/components/schemas/PeerLoads"
    PeerLoads:
      type: array
      items:
        type: object
        required: [id, capacity_bytes, allocated_bytes]
        properties:
          id: {type: string}
          capacity_bytes: {type: integer}
          allocated_bytes: {type: integer}
          planned_bytes: {type: integer, description: Only in a plan.}
    Peer:
      type: object
      required: [id, name, alive, seen, joined, agent_version, tags, ipfs, placements, queue]
      properties:
        id:
          $ref: "#/components/schemas/PeerId"
        name: {type: string}
        mode: {type: string, enum: [active, cordoned, draining, maintenance]}
        maintenance_until: {type: string, format: date-time}
        drain:
          $ref: "#/components/schemas/Drain"
        alive:
          type: boolean
          description: Whether the peer's agent has sent a recent heartbeat.
        confirmed:
          type: boolean
          description: |-
            Whether the peer has checked all of its replicas since its last outage or restart.
        seen: {type: string, format: date-time}
        joined: {type: string, format: date-time}
        agent_version: {type: string}
        tags:
          type: object
          additionalProperties: {type: string}
        ipfs:
          type: object
          description: The state of the IPFS daemon, as last reported by the agent.
          required: [up, error, peer_id, addresses, free_bytes, repo_bytes]
          properties:
            up: {type: boolean}
            error: {type: string}
            down_since:
              type: [string, "null"]
              format: date-time
              description: When the daemon's outage began. Null while the daemon is up.
            peer_id: {type: string}
            version:
              type: string
              description: The daemon's version, such as `kubo/0.40.1/`. Empty if unknown.
            isolated: {type: boolean, description: Whether the daemon is configured for the public IPFS network and has no peer there.}
            addresses:
              type: array
              items: {type: string}
            free_bytes:
              type: integer
              description: A size in bytes, or -1 if unknown.
            repo_bytes:
              type: integer
              description: A size in bytes, or -1 if unknown.
        placements:
          $ref: "#/components/schemas/PlacementCounts"
        queue:
          type: integer
          description: The number of the peer's unfinished placements.
        space:
          $ref: "#/components/schemas/PeerSpace"
        pool:
          $ref: "#/components/schemas/PeerPool"
    PeerPool:
      type: object
      description: The ZFS pool of an agent with `--dataset`. The numbers are those of the last successful measurement, or -1.
      required: [dataset, health]
      properties:
        dataset: {type: string, maxLength: 255}
        health: {type: string, enum: [online, degraded, faulted, unknown]}
        detail: {type: string, description: The reason why the pool is not online.}
        read_errors: {type: integer}
        write_errors: {type: integer}
        checksum_errors: {type: integer}
        data_errors: {type: integer, description: The errors that the pool could not correct.}
        used_bytes: {type: integer, description: The size of the blocks after compression.}
        available_bytes: {type: integer}
        compression_ratio: {type: number}
        fragmentation_percent: {type: integer, maximum: 100}
        scrub_age_seconds: {type: integer, description: The time since the last ZFS scrub.}
    PeerSpace:
      type: object
      description: A size that the peer does not report is -1.
      properties:
        capacity_bytes: {type: integer, description: The used plus the free space.}
        used_bytes: {type: integer}
        free_bytes: {type: integer, description: The free space outside the reserve.}
        room_bytes: {type: integer, description: The free space less the assigned bytes.}
        allocated_bytes: {type: integer, description: The known size of the stored and pending pins.}
        pending_bytes: {type: integer}
        used_percent: {type: integer, description: The higher of the shares of used bytes and inodes.}
        full: {type: boolean}
        reserve_bytes: {type: integer}
        file_system_measured: {type: boolean}
    Clock:
      type: object
      required: [time, confirmed, expected]
      properties:
        time: {type: string, format: date-time}
        confirmed:
          type: boolean
          description: While it is false, nothing expires or is pruned.
        expected:
          type: string
          format: date-time
          description: The last confirmed time, plus the running time since.
    Heartbeat:
      type: object
      required: [session, ipfs, confirmation]
      properties:
        name: {type: string, maxLength: 255}
        session:
          type: string
          maxLength: 255
          description: An ID that changes each time the agent starts.
        agent_version: {type: string, maxLength: 128}
        pins_offline:
          type: boolean
          description: Whether the agent observes the field `offline` of a work item.
        checks_deletions:
          type: boolean
          description: Whether the agent checks its daemon before it deletes blocks. Otherwise it is given no garbage collection.
        estimates:
          type: array
          description: The results of the last `estimate`. Present whenever the agent is ready for further questions.
          items:
            type: object
            required: [cid, absent_bytes]
            properties:
              cid:
                $ref: "#/components/schemas/Cid"
              absent_bytes:
                type: integer
                description: An upper bound of the bytes that the daemon lacks; -1 if the pin could not be read, or -2 if the agent first needs a garbage collection.
        clock:
          type: object
          required: [time, steady_ms]
          properties:
            time: {type: integer, minimum: 0, description: The host's time in milliseconds since 1970.}
            steady_ms: {type: integer, minimum: 0, description: The time since the agent's start or the last jump of that clock.}
        tags:
          type: object
          maxProperties: 64
          description: |-
            Tags across which allocations can be balanced. Names and values have up to 255 characters.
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
              description: The daemon's multiaddresses. Only the first 100 are stored.
              items: {type: string, maxLength: 1024}
            version: {type: string}
            free_bytes: {type: integer, minimum: -1}
            repo_bytes: {type: integer, minimum: -1}
        disk:
          type: object
          description: Sent by an agent that keeps its fetches within the free space.
          properties:
            storage_max: {type: integer, minimum: 0}
            reserve_bytes: {type: integer, minimum: 0}
            file_system: {type: boolean}
            inodes_percent: {type: integer, minimum: 0, maximum: 100}
            write_error: {type: [string, "null"], description: Why the disk rejects writes. The peer then gets no new pins.}
        pool:
          $ref: "#/components/schemas/PeerPool"
        gateway:
          type: object
          description: The settings of the daemon's gateway. Empty until the agent has read them.
          properties:
            listen: {type: array, items: {type: string}, description: "The multiaddresses in `Addresses.Gateway`."}
            no_fetch: {type: boolean}
            probe_names_peer: {type: boolean, description: Whether the daemon's probe block contains the peer's ID.}
        in_flight:
          type: object
          description: The work that the agent is processing. The server does not store it.
        export:
          type: object
          description: The agent's most recent export to the content backup. Omitted if the agent cannot export.
          properties:
            id: {type: [string, "null"]}
            error: {type: [string, "null"], description: The reason why its request failed.}
        confirmation:
          type: object
          description: The agent's progress in confirming its replicas. A heartbeat without it gets 409 and `agent_outdated`.
          properties:
            generation: {type: integer, minimum: 0, description: Increases when the agent suspects a loss.}
            id: {type: integer, minimum: 0, description: "The completed confirmation, or 0."}
            synced: {type: integer, minimum: 0, description: "The server's time before the last sync of the disk, or 0."}
        swarm:
          type: object
          required: [connected]
          properties:
            version:
              type: string
              description: The version of the neighbor list that the agent has.
            connected:
              type: array
              description: The IPFS peer IDs of the neighbors that the daemon is connected to.
              items: {type: string}
            isolated: {type: boolean, description: Whether the daemon is configured for the public IPFS network and has no peer there.}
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
          description: The number of failed attempts.
        owner:
          type: integer
          description: The number of the owner whose request has the highest priority.
        priority: {enum: [critical, high, normal, low]}
        origins:
          type: array
          description: The allowed origins of all requests, and the addresses of peers that have the content.
          items: {type: string}
        named_origins:
          type: array
          description: Origins with a host name, which the agent dials only at public addresses and in `allowed_networks`.
          items: {type: string}
        allowed_networks:
          type: array
          description: The non-public networks that `named_origins` may reach, in CIDR notation.
          items: {type: string}
        update_from:
          type: string
          description: A CID that shares blocks with this one.
        bytes_max:
          type: integer
          description: The size above which the fetch must stop. Omitted if the size is known or no owner has a byte quota.
        backup:
          enum: [first, fallback]
          description: Whether to read the content backup before the network, or only if the fetch stalls.
        offline:
          type: boolean
          description: Whether to pin only content that the daemon already has.
        narrow:
          type: boolean
          description: Whether to convert a recursive pin of the CID into a direct one.
        check:
          type: boolean
          description: Whether to hash all blocks before the pin is acknowledged.
    Epoch:
      type: integer
      description: The number of the assignment. A higher epoch supersedes a lower one. 0 means no assignment.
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
      description: The 1-based number of the input line, counting empty lines.
    LineError:
      type: object
      description: |-
        The reason why the line was rejected. The line had no effect unless the code says otherwise.
      required: [code, message]
      properties:
        code: {type: string}
        message: {type: string}
        details: {type: object}
    SizeBytes:
      type: integer
      description: The size of the content in bytes, or 0 until a peer reports it.
    RequestState:
      description: |-
        The stored status, except that a request is `retrying` if it is queued or pinning after a failed attempt,
        and `unavailable` if it is pinned but no live daemon has it. Lists and counts find up to 1,000 pins in each
        of these two states.
      enum: [queued, pinning, retrying, pinned, unavailable, failed]
    PinStatus:
      enum: [queued, pinning, pinned, failed]
    PlacementStatus:
      enum: [pin_queued, pinning, pinned, pin_error, unpin_queued, unpinning, unpin_error]
    Wish:
      type: object
      properties:
        name:
          type: string
          description: The name of the pin, up to 1,024 bytes.
        mode: {enum: [recursive, direct], default: recursive}
        replication_min:
          type: integer
          minimum: -1
          maximum: 10000
          description: |-
            The minimum number of peers that must store the content. -1 means all peers, and 0 the server's
            default. If only one factor is given, it applies to both.
        replication_max:
          type: integer
          minimum: -1
          maximum: 10000
          description: The number of peers that should store the content.
        expire_at:
          type: string
          format: date-time
          description: The expiry time. The request never expires if neither this nor `expire_in` is given.
        expire_in:
          type: string
          description: The time until expiry (TTL), at least one second.
        metadata:
          type: object
          description: Up to 1,000 entries and 64 KiB in total. Keys have 1 to 255 bytes.
          additionalProperties: {type: string}
        pin_update:
          type: string
          description: |-
            A CID that the owner has pinned and that shares blocks with this one. The new request copies its
            options, except for the name and expiry.
        origins:
          type: array
          maxItems: 100
          description: The multiaddresses of providers of the content, each with a peer ID.
          items: {type: string}
        class: {type: string, description: "A storage class that the owner is allowed. The default is the owner's class."}
        tier: {type: string, enum: [hot, warm, cold], description: "A fixed tier. The default is to follow the owner's tier and periods."}
        user_allocations:
          type: array
          maxItems: 1000
          description: Preferred peers.
          items:
            $ref: "#/components/schemas/PeerId"
        tags:
          type: array
          maxItems: 100
          description: Labels for grouping pins, up to 255 bytes each.
          items: {type: string}
        priority: {enum: [critical, high, normal, low], default: normal}
    Request:
      type: object
      description: An owner's request to pin a CID.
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
        state:
          $ref: "#/components/schemas/RequestState"
        created: {type: string, format: date-time}
        version:
          type: integer
          description: Increases with every change, even if the request is removed and created again.
        keyed:
          type: boolean
          description: Whether this is the owner's keyed request for the CID, which `PUT` changes.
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
        class: {type: string, description: The storage class. Omitted if the request has none.}
        class_inherited: {type: boolean, description: Whether the request follows its owner's class.}
        tier: {type: string, enum: [hot, warm, cold], description: The current tier. Omitted if the request has none.}
        tier_inherited: {type: boolean, description: Whether the request follows its owner's tier and periods.}
        waiting: {type: string, description: The reason why the class has too few replicas assigned. Omitted otherwise.}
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
        error:
          type: string
          description: A failing peer's error. Only in lists.
        retrying:
          const: true
          description: Present if the request is still queued or pinning after a failed attempt. Only in lists.
        size_bytes:
          $ref: "#/components/schemas/SizeBytes"
    Pin:
      type: object
      description: A CID that is requested, or that peers still have to unpin.
      required: [cid, status, version, released, placements, request_count, requests]
      properties:
        cid:
          $ref: "#/components/schemas/Cid"
        status:
          $ref: "#/components/schemas/PinStatus"
        state:
          $ref: "#/components/schemas/RequestState"
        version: {type: integer}
        created: {type: string, format: date-time}
        updated: {type: string, format: date-time}
        size_bytes:
          $ref: "#/components/schemas/SizeBytes"
        mode: {enum: [recursive, direct]}
        health: {enum: [healthy, under_replicated, misplaced, unavailable, pending, exempt]}
        released:
          type: boolean
          description: Whether all requests have been removed.
        replication_min: {type: integer}
        replication_max: {type: integer}
        allocations:
          type: array
          description: The peers that should store the content. Empty means all peers.
          items: {type: string}
        placements:
          type: object
          description: The placements, by peer ID.
          additionalProperties:
            $ref: "#/components/schemas/Placement"
        tier_replicas: {type: object, additionalProperties: {type: integer}, description: The number of pinned replicas in each tier.}
        request_count:
          type: integer
          description: The number of requests from all owners.
        requests:
          type: array
          description: The first 100 requests.
          items:
            $ref: "#/components/schemas/Request"
    Scrub:
      type: object
      required: [running, damaged_cids]
      properties:
        requested: {type: boolean, readOnly: true}
        running: {type: boolean}
        started: {type: [string, "null"], format: date-time, readOnly: true}
        cursor:
          type: [string, "null"]
          description: The last CID that the running pass has checked.
        verified:
          type: [string, "null"]
          format: date-time
          readOnly: true
          description: The start of the last complete pass.
        finished: {type: [string, "null"], format: date-time, readOnly: true}
        pins: {type: integer, description: The pins checked in all passes.}
        bytes: {type: integer, description: The bytes read in all passes.}
        repaired: {type: integer, description: The replicas repaired so far.}
        damaged: {type: integer, readOnly: true}
        corrupt_blocks:
          type: array
          description: The blocks that the daemon has and cannot return intact.
          maxItems: 100
          items: {type: string}
        wanted_blocks:
          type: array
          description: The corrupt blocks of other peers, or a sample of 200.
          readOnly: true
          items: {type: string}
        damaged_cids:
          type: array
          maxItems: 1000
          items: {type: string}
    Placement:
      type: object
      required: [status, epoch, attempts, error, assigned, observed, due]
      properties:
        status:
          $ref: "#/components/schemas/PlacementStatus"
        peer_down: {type: boolean, description: Whether the peer's agent or daemon is down.}
        epoch:
          $ref: "#/components/schemas/Epoch"
        attempts: {type: integer}
        error: {type: string}
        waiting:
          type: string
          description: Why the content is not pinned on this peer yet. Empty once it is.
        assigned: {type: string, format: date-time}
        observed: {type: string, format: date-time}
        verified:
          type: [string, "null"]
          format: date-time
          description: All blocks of this replica were found intact at or after this time.
        hashed:
          type: [string, "null"]
          format: date-time
          description: When the peer last reported that all blocks match their hashes. The scrub reports only the first hash.
        synced:
          type: [string, "null"]
          format: date-time
          description: When the peer reported that the replica is on disk. Null if its agent cannot sync the disk before a report.
        damaged:
          type: boolean
          description: Whether the peer has found a damaged block, and has not repaired the replica yet.
        due:
          type: [string, "null"]
          format: date-time
          description: The earliest time at which the peer should start, or null if no work remains.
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
          description: The owner that caused the event.
        peer:
          type: [string, "null"]
          description: The peer on which the event occurred.
        request:
          type: [string, "null"]
          description: The ID of the pin request that was created, changed or removed.
        actor:
          type: [string, "null"]
          description: |-
            The origin of the change: `token:ID`, `user:NAME`, `import:NUMBER`, `job:ID`,
            `tracked-name:ID`, `tiers`, `expiry` or `server`. Null for the events of peers, and for
            events that an earlier release recorded.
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
        - job_ended
        - feed_changed
        - webhook_created
        - webhook_changed
        - webhook_removed
        - webhook_replayed
        - tracked_name_created
        - tracked_name_changed
        - tracked_name_removed
        - denied_pin_removed
    WebhookEvents:
      type: array
      minItems: 1
      items: {enum: [pin.pinned, pin.failed, pin.expired, pin.removed, pin.unavailable, pin.available, quota.warning, quota.exceeded]}
    TrackedPinOptions:
      type: object
      description: |-
        The options of each version's request. Only an operator can change the replication factors and the preferred peers.
      additionalProperties: false
      properties:
        name: {type: string, description: "The name of the requests. If it is empty, they have the tracked path."}
        replication_min: {type: integer, minimum: -1, maximum: 10000, description: 0 selects the default.}
        replication_max: {type: integer, minimum: -1, maximum: 10000, description: 0 selects the default.}
        metadata: {type: object, additionalProperties: {type: string}}
        origins: {type: array, maxItems: 100, items: {type: string}}
        user_allocations: {type: array, items: {type: string}}
        tags: {type: array, maxItems: 100, items: {type: string}}
        priority: {enum: [critical, high, normal, low], default: normal}
        class: {type: string}
        tier: {type: string, enum: [hot, warm, cold]}
    TrackedVersion:
      type: [object, "null"]
      required: [cid, request_id, since]
      properties:
        cid:
          $ref: "#/components/schemas/Cid"
        request_id:
          type: [string, "null"]
          description: The version's request. It is null while the version is retained for the pending one.
        since: {type: string, format: date-time, description: The time at which the version was first requested.}
        status:
          $ref: "#/components/schemas/PinStatus"
    TrackedName:
      type: object
      required: [id, owner, path, status, interval, keep, pin, created, current, pending, versions, last_error]
      properties:
        version: {type: integer, description: "Identifies the current settings, for `If-Match`. It is not ordered."}
        id: {type: string}
        owner: {type: string}
        path: {type: string, description: "The path in canonical form, such as `/ipns/example.org`."}
        status:
          enum: [resolving, pinning, current, error, paused, removing]
          description: A name is `paused` while its owner is suspended, and in a restored copy.
        interval: {type: string}
        keep: {type: integer}
        pin:
          $ref: "#/components/schemas/TrackedPinOptions"
        created: {type: string, format: date-time}
        resolved_cid: {type: [string, "null"], description: The result of the last successful resolution.}
        current:
          $ref: "#/components/schemas/TrackedVersion"
          description: The newest complete version.
        pending:
          $ref: "#/components/schemas/TrackedVersion"
          description: A version that is not complete yet. Only this version has a `status`.
        versions:
          type: array
          description: The complete versions, starting with the current one.
          items:
            $ref: "#/components/schemas/TrackedVersion"
        refreshing: {type: boolean, description: Whether a requested refresh has yet to finish.}
        last_attempt: {type: [string, "null"], format: date-time}
        last_success: {type: [string, "null"], format: date-time}
        last_error:
          type: [object, "null"]
          description: The error of the last resolution, or else of the newest version. It is null once that succeeds.
          properties:
            code: {type: string}
            message: {type: string}
            at: {type: string, format: date-time}
            cid: {type: [string, "null"], description: The affected version. It is null for a failed resolution.}
    TrackedNameList:
      type: object
      properties:
        tracked_names:
          type: array
          items:
            $ref: "#/components/schemas/TrackedName"
        next: {type: [string, "null"]}
    Webhook:
      type: object
      properties:
        version: {type: integer, description: "Identifies the current settings, for `If-Match`. It is not ordered."}
        id: {type: string}
        owner: {type: string}
        url: {type: string}
        description: {type: string}
        events:
          $ref: "#/components/schemas/WebhookEvents"
        enabled: {type: boolean}
        disabled_reason: {type: [string, "null"]}
        created: {type: string, format: date-time}
        pending: {type: integer, description: The messages that wait for delivery.}
        dropped: {type: integer, description: The undelivered messages that were dropped from a full queue.}
        failing_since: {type: [string, "null"], format: date-time}
        last_error: {type: [string, "null"]}
        secret: {type: string, description: Present only after creation and rotation.}
    WebhookList:
      type: object
      properties:
        webhooks:
          type: array
          items:
            $ref: "#/components/schemas/Webhook"
        next: {type: [string, "null"]}
    WebhookDelivery:
      type: object
      properties:
        id: {type: string, description: The value of the header `webhook-id`.}
        type: {type: string}
        timestamp: {type: string, format: date-time}
        state: {enum: [pending, delivered, failed]}
        attempts: {type: integer, description: The attempts since the message was queued or replayed.}
        last_attempt: {type: [string, "null"], format: date-time}
        replays: {type: integer, description: How often the message was queued again.}
        next_attempt: {type: [string, "null"], format: date-time}
        status: {type: [integer, "null"], description: The HTTP status of the last attempt.}
        error: {type: [string, "null"]}
        body: {type: string, description: The JSON payload.}
    ClusterPin:
      type: object
      description: |-
        A pin in IPFS Cluster's format. An export has all fields, in this order. An import requires only the
        CID. It also accepts CIDs as `{"/": "..."}` and types as numbers, as versions before 1 wrote them.
      required: [cid]
      properties:
        replication_factor_min: {type: integer}
        replication_factor_max: {type: integer}
        name: {type: string}
        mode: {enum: [recursive, direct]}
        shard_size: {type: integer}
        class: {type: string, description: The storage class that the request names. Omitted otherwise.}
        tier: {type: string, enum: [hot, warm, cold], description: The tier that the request names. Omitted otherwise.}
        user_allocations:
          type: [array, "null"]
          items: {type: string}
        expire_at:
          type: string
          format: date-time
          description: The expiry time. 0001-01-01T00:00:00Z means never.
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
          description: Omitted if empty. Like `priority`, this is a Pinfold extension.
          items: {type: string}
        priority:
          enum: [critical, high, normal, low]
          description: Omitted if `normal`.
    ImportedElsewhere:
      type: object
      required: [line, cid]
      properties:
        line: {type: integer}
        cid:
          $ref: "#/components/schemas/Cid"
    ClusterPinChange:
      type: object
      description: |-
        A change made to a pin in another system. Null means that the pin does not exist. Both sides must
        have the same CID.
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
          description: A progress report.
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
                  description: The CID as written in the input, if present.
                reason: {type: string}
                message: {type: string}
                details: {type: object}
        - type: object
          description: A change that was skipped because the request was changed locally.
          required: [different]
          properties:
            different:
              $ref: "#/components/schemas/ImportedElsewhere"
        - type: object
          description: A change that was skipped because the request was removed locally.
          required: [missing]
          properties:
            missing:
              $ref: "#/components/schemas/ImportedElsewhere"
        - type: object
          description: The final result.
          required: [done, lines, imported, refused]
          properties:
            done: {type: boolean}
            lines: {type: integer}
            imported: {type: integer}
            refused: {type: integer}
            unchanged:
              type: integer
              description: The number of pins that already existed and were not changed.
            removed: {type: integer, description: Present only when the import contains changes.}
            different: {type: integer, description: Present only when the import contains changes.}
            missing: {type: integer, description: Present only when the import contains changes.}
            requests:
              type: integer
              description: The number of the owner's requests. Present only when the import contains changes.
            forms:
              type: object
              description: The number of pins per input format.
              additionalProperties: {type: integer}
            left_out:
              type: object
              description: The number of skipped entries, by reason.
              properties:
                indirect: {type: integer}
                unpinned: {type: integer}
            without_metadata:
              type: integer
              description: The number of pins whose metadata the list omits.
            ignored:
              type: array
              description: Describes up to 50 fields, columns and lines that had no effect. Absent if there are none.
              items: {type: string}
            unused_columns:
              type: array
              description: Present only for a table in which no name column was recognized. Lists the values for name-from.
              items: {type: string}
            reason: {type: string}
            message: {type: string}
            details: {type: object}
