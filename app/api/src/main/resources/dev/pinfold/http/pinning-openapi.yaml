openapi: 3.0.3

info:
  title: Pinfold, Pinning Service API
  version: 1.0.0
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0.txt
  description: |-
    Request that content be pinned on IPFS peers, and query the status of those requests.

    This is the IPFS Pinning Service API, version 1.0.0. Extensions are marked with `x-pinfold-addition:
    true` and are optional for clients.

    **Pins and requests.** Each POST creates a pin request with its own ID. An owner may have several
    requests for one CID. The content stays pinned while any request for it exists.

    **Durability.** A change acknowledged with 202 is on disk and visible to all later requests.

    **Statuses.** A request is `queued` until a peer starts, `pinning` while too few peers have the content,
    and `pinned` once enough peers have it. It is `failed` when too few peers are still trying. A failed
    request may still become `pinned`, because peers retry for a while.

    **Pagination.** Results are sorted by `created`, newest first, and `created` never changes. As
    specified, get the next page by setting `before` to the `created` of the last result. More pages exist
    while `count` exceeds the number of results. Requests created in the same millisecond are not split
    across pages unless they alone exceed the page size. The `X-Next-Cursor` header and the `cursor`
    parameter paginate without that exception.

    **Errors.** Every error is a `Failure`. Programs should check `reason`. The human-readable `details`
    names the invalid input, the value found and the allowed values.

tags:
  - name: pins
    description: Pin requests, as defined by the specification.
  - name: bulk
    description: Bulk operations on pin requests.
  - name: service
    description: Health checks and documentation.

security:
  - accessToken: []

paths:
  /pins:
    get:
      tags:
        - pins
      operationId: listPins
      summary: List pin requests
      description: |-
        Returns the requests that match all filters, newest first. By default only pinned requests are
        returned. Unknown parameters are ignored.
      parameters:
        - $ref: '#/components/parameters/cid'
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/match'
        - $ref: '#/components/parameters/status'
        - $ref: '#/components/parameters/before'
        - $ref: '#/components/parameters/after'
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/meta'
        - $ref: '#/components/parameters/tag'
        - $ref: '#/components/parameters/priority'
        - $ref: '#/components/parameters/cursor'
      responses:
        '200':
          description: A page of requests.
          headers:
            X-Next-Cursor:
              x-pinfold-addition: true
              description: The `cursor` for the next page. Absent on the last page.
              schema:
                type: string
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/PinResults'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthorized'
        4XX:
          $ref: '#/components/responses/Refused'
        5XX:
          $ref: '#/components/responses/ServerError'

    post:
      tags:
        - pins
      operationId: addPin
      summary: Create a pin request
      description: |-
        Always creates a new request, even if others exist for the CID, unless `Idempotency-Key` identifies
        a retry.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        description: The pin to create, up to 1 MiB.
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Pin'
      responses:
        '202':
          $ref: '#/components/responses/Accepted'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLong'
        4XX:
          $ref: '#/components/responses/Refused'
        5XX:
          $ref: '#/components/responses/ServerError'

  /pins/{requestid}:
    parameters:
      - $ref: '#/components/parameters/requestid'

    get:
      tags:
        - pins
      operationId: getPin
      summary: Get a pin request
      responses:
        '200':
          description: The current state of the request.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/PinStatus'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '404':
          $ref: '#/components/responses/NotFound'
        4XX:
          $ref: '#/components/responses/Refused'
        5XX:
          $ref: '#/components/responses/ServerError'

    post:
      tags:
        - pins
      operationId: replacePin
      summary: Replace a pin request
      description: |-
        Creates a request with a new ID and then removes the old one, so shared content stays pinned
        throughout. No options are inherited from the old request.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        description: The replacement pin, up to 1 MiB.
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Pin'
      responses:
        '202':
          $ref: '#/components/responses/Accepted'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLong'
        4XX:
          $ref: '#/components/responses/Refused'
        5XX:
          $ref: '#/components/responses/ServerError'

    delete:
      tags:
        - pins
      operationId: deletePin
      summary: Remove a pin request
      description: |-
        The request is removed before the response is sent. Peers unpin the content afterwards if no other
        request for it remains.
      responses:
        '202':
          description: The request was removed. The response has no body.
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        4XX:
          $ref: '#/components/responses/Refused'
        5XX:
          $ref: '#/components/responses/ServerError'

  /bulk/pins:
    post:
      x-pinfold-addition: true
      tags:
        - bulk
      operationId: addPins
      summary: Create many pin requests
      description: |-
        Send any number of lines, each a `Pin` of up to 64 KiB. The response has one line per input line, in
        order, and is streamed while you send, so you must read at the same time. An invalid or overlong
        line does not affect the others. A line is durable once its response is sent. If the request is
        interrupted, all complete lines that arrived are applied, even those without a response.

        With `Idempotency-Key`, each line is a separate operation identified by the key, `/` and the line
        number. You can resend the same lines after a broken connection, and each is applied only once.

        An error that ends the whole response is reported in the trailer `X-Stream-Error`.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              $ref: '#/components/schemas/Pin'
      responses:
        '200':
          description: One line per input line.
          headers:
            Trailer:
              $ref: '#/components/headers/Trailer'
          content:
            application/x-ndjson:
              schema:
                $ref: '#/components/schemas/BulkStatus'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '413':
          $ref: '#/components/responses/TooLong'
        4XX:
          $ref: '#/components/responses/Refused'
        5XX:
          $ref: '#/components/responses/ServerError'

  /bulk/unpins:
    post:
      x-pinfold-addition: true
      tags:
        - bulk
      operationId: deletePins
      summary: Remove many pin requests
      description: |-
        Send one request ID per line. Streaming works as for `/bulk/pins`. A request that was already
        removed yields the error `NOT_FOUND`.
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              $ref: '#/components/schemas/BulkUnpin'
      responses:
        '200':
          description: One line per input line.
          headers:
            Trailer:
              $ref: '#/components/headers/Trailer'
          content:
            application/x-ndjson:
              schema:
                $ref: '#/components/schemas/BulkUnpinned'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '413':
          $ref: '#/components/responses/TooLong'
        4XX:
          $ref: '#/components/responses/Refused'
        5XX:
          $ref: '#/components/responses/ServerError'

  /bulk/statuses:
    post:
      x-pinfold-addition: true
      tags:
        - bulk
      operationId: getStatuses
      summary: Get many pin requests
      description: |-
        Send one request ID or CID per line. A CID selects its newest request. Streaming works as for
        `/bulk/pins`.
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              $ref: '#/components/schemas/BulkQuestion'
      responses:
        '200':
          description: One line per input line.
          headers:
            Trailer:
              $ref: '#/components/headers/Trailer'
          content:
            application/x-ndjson:
              schema:
                $ref: '#/components/schemas/BulkStatus'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '413':
          $ref: '#/components/responses/TooLong'
        4XX:
          $ref: '#/components/responses/Refused'
        5XX:
          $ref: '#/components/responses/ServerError'

  /:
    get:
      x-pinfold-addition: true
      tags:
        - service
      operationId: getGreeting
      summary: Show a short introduction to this API
      security: []
      responses:
        '200':
          description: An HTML page for browsers, and plain text for other clients.
          content:
            text/html:
              schema:
                type: string
            text/plain:
              schema:
                type: string

  /pinsets/{name}:
    get:
      x-pinfold-addition: true
      tags:
        - service
      operationId: getPinsetIndex
      summary: Get the index of a published pinset
      description: Send the `ETag` of the previous response in `If-None-Match`.
      security: []
      parameters:
        - name: name
          in: path
          required: true
          description: The name of the published pinset.
          schema:
            type: string
      responses:
        '200':
          description: The index.
          content:
            application/json:
              schema:
                type: object
                required: [format, pins, size_bytes, pages]
                properties:
                  format:
                    type: integer
                    description: The format of the listing, 1.
                  pins:
                    type: integer
                  size_bytes:
                    type: integer
                    description: The sum of the known sizes.
                  pages:
                    type: array
                    description: The first 16 bytes of each page's SHA-256, in hexadecimal.
                    items:
                      type: string
        '304':
          description: The listing has not changed.
        '404':
          description: No pinset is published under this name.
        '503':
          description: The first listing is being prepared. Retry after `Retry-After` seconds.

  /pinsets/{name}/{page}:
    get:
      x-pinfold-addition: true
      tags:
        - service
      operationId: getPinsetPage
      summary: Get a page of a published pinset
      security: []
      parameters:
        - name: name
          in: path
          required: true
          description: The name of the published pinset.
          schema:
            type: string
        - name: page
          in: path
          required: true
          description: A digest from the index.
          schema:
            type: string
      responses:
        '200':
          description: One line per CID. A page never changes.
          content:
            application/x-ndjson:
              schema:
                type: object
                required: [cid]
                properties:
                  cid:
                    type: string
                  mode:
                    type: string
                    description: '`direct`, or omitted for a recursive pin.'
                  size_bytes:
                    type: integer
                    description: Omitted until a peer has measured the content.
                  tags:
                    type: array
                    items:
                      type: string
        '404':
          description: The listing has been replaced. Read the index again.

  /token:
    post:
      x-pinfold-addition: true
      tags:
        - service
      operationId: createToken
      summary: Exchange a user's password for a token
      description: As in IPFS Cluster. Only for the users in `pinning.credentials-file`.
      responses:
        '200':
          description: A bearer token that is valid until the password changes.
          content:
            application/json:
              schema:
                type: object
                required: [token]
                properties:
                  token:
                    type: string

  /health:
    get:
      x-pinfold-addition: true
      tags:
        - service
      operationId: getHealth
      summary: Check liveness
      security: []
      responses:
        '204':
          description: The service is running.

  /health/live:
    get:
      x-pinfold-addition: true
      tags:
        - service
      operationId: getHealthLive
      summary: Check liveness
      security: []
      responses:
        '204':
          description: The service is running.

  /openapi.yaml:
    get:
      x-pinfold-addition: true
      tags:
        - service
      operationId: getDescription
      summary: Get this OpenAPI document
      security: []
      responses:
        '200':
          description: The OpenAPI document.
          content:
            application/yaml:
              schema:
                type: string

components:
  securitySchemes:
    accessToken:
      type: http
      scheme: bearer
      description: An owner's token, sent as a bearer token in the `Authorization` header.

  parameters:
    requestid:
      name: requestid
      in: path
      required: true
      description: |-
        The ID of a pin request, as returned when it was created. As in IPFS Cluster, a CID identifies a request
        that was imported or created through the IPFS Cluster API.
      schema:
        type: string
    cid:
      name: cid
      in: query
      description: Match requests for any of these comma-separated CIDs, in any base.
      style: form
      explode: false
      schema:
        type: array
        minItems: 1
        maxItems: 10
        items:
          type: string
      example: QmdfTbBqBPQ7VNxZEYEj14VmRuZBkqFbiwReogJgS1zR1n
    name:
      name: name
      in: query
      description: Match requests by name, or by part of the name, depending on `match`.
      schema:
        type: string
        maxLength: 255
    match:
      name: match
      in: query
      description: |-
        How `name` is compared. `exact` matches the whole name and `partial` any substring. `prefix`, a
        Pinfold extension, matches the beginning. A leading `i` makes the comparison case-insensitive.
      schema:
        type: string
        default: exact
        enum:
          - exact
          - iexact
          - partial
          - ipartial
          - prefix
          - iprefix
    status:
      name: status
      in: query
      description: Match requests with any of these comma-separated statuses.
      style: form
      explode: false
      schema:
        type: array
        minItems: 1
        items:
          $ref: '#/components/schemas/Status'
        default:
          - pinned
      example: queued,pinning,failed
    before:
      name: before
      in: query
      description: Match requests created before this time.
      schema:
        type: string
        format: date-time
      example: '2026-01-31T09:30:00.123Z'
    after:
      name: after
      in: query
      description: Match requests created after this time.
      schema:
        type: string
        format: date-time
      example: '2026-01-31T09:30:00.123Z'
    limit:
      name: limit
      in: query
      description: The maximum number of results.
      schema:
        type: integer
        format: int32
        minimum: 1
        maximum: 1000
        default: 10
    meta:
      name: meta
      in: query
      description: |-
        Match requests whose metadata contains all entries of this JSON object of strings. `meta[KEY]=VALUE`
        specifies a single entry. Any other parameter that starts with `meta` is rejected.
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/StringMap'
    tag:
      x-pinfold-addition: true
      name: tag
      in: query
      description: A required tag. If repeated, all tags are required.
      style: form
      explode: true
      schema:
        type: array
        maxItems: 16
        items:
          type: string
    priority:
      x-pinfold-addition: true
      name: priority
      in: query
      description: Match requests with any of these comma-separated priorities.
      style: form
      explode: false
      schema:
        type: array
        items:
          $ref: '#/components/schemas/Priority'
    cursor:
      x-pinfold-addition: true
      name: cursor
      in: query
      description: |-
        The `X-Next-Cursor` value of the previous page. It is opaque and stays valid when requests are added
        or removed. Keep the other parameters the same as for that page.
      schema:
        type: string
    IdempotencyKey:
      x-pinfold-addition: true
      name: Idempotency-Key
      in: header
      description: |-
        Makes the request idempotent. The key has 1 to 235 visible ASCII characters. A retry with the same
        key is applied only once and gets an equivalent response. Reusing a key with another path or body
        fails with 409, `OPERATION_REUSED`. Keys are scoped to the owner and retained for several days.
      schema:
        type: string
        minLength: 1
        maxLength: 235

  headers:
    Trailer:
      description: |-
        Announces the trailer `X-Stream-Error`, which is empty if the response is complete and otherwise has
        the error.
      schema:
        type: string

  responses:
    Accepted:
      description: The request was created.
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/PinStatus'
    BadRequest:
      description: |-
        `BAD_REQUEST`: a parameter, a header or the body is invalid. The details name it, with its path if
        it is in the body.
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Failure'
    Unauthorized:
      description: '`UNAUTHORIZED`: the token is missing or unknown.'
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Failure'
    Forbidden:
      description: |-
        `OWNER_SUSPENDED`: the owner may only read. `OWNER_UNKNOWN`: the token is valid, but its owner does
        not exist. `TOO_MANY_REQUESTS_ON_CID`: the CID has reached its limit of requests.
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Failure'
    NotFound:
      description: '`NOT_FOUND`: the owner has no such request.'
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Failure'
    Conflict:
      description: |-
        `INSUFFICIENT_FUNDS`: the owner has reached its quota, and the details give the count and the limit.
        `OPERATION_REUSED`: the `Idempotency-Key` was used for a different request.
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Failure'
    TooLong:
      description: '`BODY_TOO_LONG`, or `LINE_TOO_LONG` for a bulk request.'
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Failure'
    Refused:
      description: Any other rejected request, such as 429 `TOO_MANY_REQUESTS` with `Retry-After`.
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Failure'
    ServerError:
      description: |-
        `INTERNAL_SERVER_ERROR`, whose details have the request ID for the server log. Or 503 with
        `Retry-After`, such as `NOT_ENOUGH_PEERS`, in which case a retry may succeed.
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Failure'

  schemas:
    Pin:
      type: object
      description: The content to pin. Unknown fields are ignored.
      required:
        - cid
      properties:
        cid:
          type: string
          description: A CID in any base. Responses use base58 for version 0 and base32 for version 1.
        name:
          type: string
          maxLength: 255
          description: A human-readable name, which need not be unique. Omitted from responses if empty.
        origins:
          $ref: '#/components/schemas/Origins'
        meta:
          $ref: '#/components/schemas/Meta'
        tags:
          $ref: '#/components/schemas/Tags'
        tier:
          x-pinfold-addition: true
          type: string
          enum: [hot, warm, cold]
          description: A fixed tier. The default is to follow the owner's tier and periods.
        class:
          x-pinfold-addition: true
          type: string
          description: A storage class that the owner is allowed. The default is the owner's class.
        priority:
          $ref: '#/components/schemas/Priority'

    Tags:
      x-pinfold-addition: true
      type: array
      description: Labels for grouping requests, up to 255 bytes each. Omitted from responses if empty.
      maxItems: 100
      items:
        type: string

    Priority:
      x-pinfold-addition: true
      type: string
      description: |-
        Peers process higher priorities first. The default is `normal`, which is omitted from responses. The
        operator sets the highest priority that owners may request.
      enum:
        - critical
        - high
        - normal
        - low

    Origins:
      type: array
      description: |-
        The multiaddresses of providers of the content. They are hints: invalid ones are dropped, and at
        most 20 are kept, public ones first.
      uniqueItems: true
      minItems: 0
      maxItems: 20
      items:
        type: string

    Meta:
      type: object
      description: Client-defined string metadata, up to 64 KiB in total. Keys have 1 to 255 bytes.
      minProperties: 0
      maxProperties: 1000
      additionalProperties:
        type: string

    StringMap:
      type: object
      additionalProperties:
        type: string

    Status:
      type: string
      enum:
        - queued
        - pinning
        - pinned
        - failed

    Delegates:
      type: array
      description: |-
        Multiaddresses to connect to so that the content is found sooner. They belong to the allocated
        peers, public ones first, unless the operator has configured others.
      uniqueItems: true
      minItems: 1
      maxItems: 20
      items:
        type: string

    PinStatus:
      type: object
      description: A pin request and its status.
      required:
        - requestid
        - status
        - created
        - pin
        - delegates
      properties:
        requestid:
          type: string
          format: uuid
        status:
          $ref: '#/components/schemas/Status'
        created:
          type: string
          format: date-time
          description: The creation time in UTC, with milliseconds.
        pin:
          $ref: '#/components/schemas/Pin'
        delegates:
          $ref: '#/components/schemas/Delegates'
        info:
          $ref: '#/components/schemas/Info'

    Info:
      type: object
      description: Additional information. Omitted if empty.
      properties:
        dag_size:
          type: string
          description: The size of the content in bytes, as a decimal number. Omitted until a peer has measured it.
        status_details:
          type: string
          description: |-
            Why the request is waiting or has failed: the progress or error that each peer reported, and
            the time of its next retry.
      additionalProperties:
        type: string

    PinResults:
      type: object
      required:
        - count
        - results
      properties:
        count:
          type: integer
          format: int32
          minimum: 0
          description: |-
            The total number of matching requests across all pages. With filters other than status, a count
            above 10,000 may be a lower bound, but it still exceeds 10,000.
        results:
          type: array
          minItems: 0
          maxItems: 1000
          uniqueItems: true
          items:
            $ref: '#/components/schemas/PinStatus'

    Error:
      type: object
      required:
        - reason
      properties:
        reason:
          type: string
          description: A stable, upper-case error code.
        details:
          type: string
          description: A human-readable message.

    Failure:
      type: object
      required:
        - error
      properties:
        error:
          $ref: '#/components/schemas/Error'

    BulkUnpin:
      type: object
      required:
        - requestid
      properties:
        requestid:
          type: string

    BulkQuestion:
      type: object
      description: Exactly one of these fields.
      minProperties: 1
      properties:
        requestid:
          type: string
        cid:
          type: string

    BulkStatus:
      type: object
      description: The response to one line, with either `pin` or `error`.
      required:
        - line
      properties:
        line:
          $ref: '#/components/schemas/Line'
        pin:
          $ref: '#/components/schemas/PinStatus'
        error:
          $ref: '#/components/schemas/Error'
        ignored:
          $ref: '#/components/schemas/Ignored'

    BulkUnpinned:
      type: object
      description: The response to one line, with either `requestid` or `error`.
      required:
        - line
      properties:
        line:
          $ref: '#/components/schemas/Line'
        requestid:
          type: string
        error:
          $ref: '#/components/schemas/Error'
        ignored:
          $ref: '#/components/schemas/Ignored'

    Ignored:
      type: array
      description: Describes up to 50 unknown fields of the input line. Absent if there are none.
      items:
        type: string

    Line:
      type: integer
      format: int64
      minimum: 1
      description: The 1-based number of the input line, counting empty lines.
