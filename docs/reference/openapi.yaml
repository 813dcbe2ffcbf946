# Generated from src-main/contract. To update it: npx vitest run --project unit openapi --update
openapi: 3.1.0
info:
  title: Brokerbench
  version: 0.9.0
  description: Controls a Kafka cluster for tests.
servers:
  - url: http://127.0.0.1:{port}/api
    variables:
      port:
        default: "9090"
        description: From the ready line.
security:
  - token: []
paths:
  /faults.add:
    post:
      operationId: faultsAdd
      tags:
        - faults
      description: Resolves when the fault is active. The cluster or the proxy validates its fields.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                fault:
                  $ref: "#/components/schemas/Fault"
              required:
                - fault
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FaultStatus"
        default:
          $ref: "#/components/responses/Error"
  /faults.list:
    post:
      operationId: faultsList
      tags:
        - faults
      description: Active and recently ended faults, oldest first.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties: {}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: array
                items:
                  $ref: "#/components/schemas/FaultStatus"
        default:
          $ref: "#/components/responses/Error"
  /faults.watch:
    post:
      operationId: faultsWatch
      tags:
        - faults
      description: The list after each change, and twice a second while a fault is active.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties: {}
      responses:
        "200":
          description: One line for each item.
          content:
            application/x-ndjson:
              schema:
                type: object
                properties:
                  item:
                    type: array
                    items:
                      $ref: "#/components/schemas/FaultStatus"
                required:
                  - item
        default:
          $ref: "#/components/responses/Error"
  /faults.remove:
    post:
      operationId: faultsRemove
      tags:
        - faults
      description: Ends a fault. If it stopped a broker, this resolves when the broker is running again.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                id:
                  type: integer
                  format: int64
              required:
                - id
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /faults.clear:
    post:
      operationId: faultsClear
      tags:
        - faults
      description: Ends all faults.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties: {}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /local.stopBroker:
    post:
      operationId: localStopBroker
      tags:
        - local
      description: "A controlled shutdown: the broker first hands its partitions over."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                brokerId:
                  type: integer
                  minimum: 0
                  maximum: 2147483647
              required:
                - brokerId
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /local.killBroker:
    post:
      operationId: localKillBroker
      tags:
        - local
      description: Terminates the broker's thread immediately, as a crash would.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                brokerId:
                  type: integer
                  minimum: 0
                  maximum: 2147483647
              required:
                - brokerId
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /local.restartBroker:
    post:
      operationId: localRestartBroker
      tags:
        - local
      description: Starts a broker on the same port, with its data. A running broker is stopped first.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                brokerId:
                  type: integer
                  minimum: 0
                  maximum: 2147483647
              required:
                - brokerId
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /snapshots.list:
    post:
      operationId: snapshotsList
      tags:
        - snapshots
      description: Lists the snapshots, newest first; empty without a local cluster.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties: {}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  properties:
                    name:
                      type: string
                    savedAtMs:
                      type: number
                    bytes:
                      type: integer
                      format: int64
                    isAutomatic:
                      type: boolean
                    problem:
                      type:
                        - string
                        - "null"
                    since:
                      type: object
                      properties:
                        records:
                          anyOf:
                            - type: integer
                              format: int64
                            - type: "null"
                        removedRecords:
                          anyOf:
                            - type: integer
                              format: int64
                            - type: "null"
                        newTopics:
                          anyOf:
                            - type: array
                              items:
                                type: string
                            - type: "null"
                        deletedTopics:
                          anyOf:
                            - type: array
                              items:
                                type: string
                            - type: "null"
                        changedSettings:
                          anyOf:
                            - type: integer
                              format: int64
                            - type: "null"
                        newGroups:
                          anyOf:
                            - type: array
                              items:
                                type: string
                            - type: "null"
                        deletedGroups:
                          anyOf:
                            - type: array
                              items:
                                type: string
                            - type: "null"
                        movedGroups:
                          anyOf:
                            - type: array
                              items:
                                type: string
                            - type: "null"
                        schemaChanges:
                          anyOf:
                            - type: integer
                              format: int64
                            - type: "null"
                      required:
                        - records
                        - removedRecords
                        - newTopics
                        - deletedTopics
                        - changedSettings
                        - newGroups
                        - deletedGroups
                        - movedGroups
                        - schemaChanges
                  required:
                    - name
                    - savedAtMs
                    - bytes
                    - isAutomatic
                    - problem
                    - since
        default:
          $ref: "#/components/responses/Error"
  /snapshots.save:
    post:
      operationId: snapshotsSave
      tags:
        - snapshots
      description: Saves the whole cluster. Clients keep running meanwhile. Throws BAD_INPUT if the name is taken, unless `replaces` is set.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                name:
                  type: string
                  minLength: 1
                  maxLength: 100
                replaces:
                  default: false
                  type: boolean
                replace:
                  description: The same as `replaces`, under the name of the flag --replace.
                  type: boolean
              required:
                - name
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Snapshot"
        default:
          $ref: "#/components/responses/Error"
  /snapshots.restore:
    post:
      operationId: snapshotsRestore
      tags:
        - snapshots
      description: Restores a snapshot. Saves the current state first, and returns when all brokers accept requests again. It cannot be cancelled.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                name:
                  type: string
                  minLength: 1
                  maxLength: 100
              required:
                - name
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  replaced:
                    $ref: "#/components/schemas/Snapshot"
                required:
                  - replaced
        default:
          $ref: "#/components/responses/Error"
  /snapshots.remove:
    post:
      operationId: snapshotsRemove
      tags:
        - snapshots
      description: Deletes a snapshot.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                name:
                  type: string
                  minLength: 1
                  maxLength: 100
              required:
                - name
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /testCluster.reset:
    post:
      operationId: testClusterReset
      tags:
        - testCluster
      description: Removes all records, groups, faults and findings, starts stopped brokers, and returns to the baseline and the declared topics. Afterwards, it fails like `checkFaults`.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                restartOffsets:
                  default: false
                  description: Also restarts topics with running consumers at offset 0.
                  type: boolean
                schemas:
                  default: false
                  description: Also returns the schema registry to its state at the start or the last setBaseline.
                  type: boolean
                topics:
                  default: []
                  description: Created in addition to the declared topics, or in their place, until the next reset.
                  maxItems: 10000
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 249
                        pattern: ^[A-Za-z0-9._-]+$
                      partitions:
                        type: integer
                        minimum: 1
                        maximum: 1000000
                      replicationFactor:
                        type: integer
                        minimum: 1
                        maximum: 64
                      configs:
                        type: object
                        propertyNames:
                          type: string
                        additionalProperties:
                          type:
                            - string
                            - number
                            - boolean
                    required:
                      - name
                    additionalProperties: false
              additionalProperties: false
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /testCluster.checkFaults:
    post:
      operationId: testClusterCheckFaults
      tags:
        - testCluster
      description: Fails if a fault has matched no client and hit no request. Each such fault is reported once.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties: {}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /testCluster.setBaseline:
    post:
      operationId: testClusterSetBaseline
      tags:
        - testCluster
      description: Makes the current ACLs, users, quotas, schemas, and broker and group configs the baseline that a reset returns to.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                topics:
                  default: false
                  description: Declares the topics that exist now, with their partitions, replicas and configs.
                  type: boolean
              additionalProperties: false
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /testCluster.createTopics:
    post:
      operationId: testClusterCreateTopics
      tags:
        - testCluster
      description: Creates topics, which the next reset deletes. Fails if one exists.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                topics:
                  maxItems: 10000
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 249
                        pattern: ^[A-Za-z0-9._-]+$
                      partitions:
                        type: integer
                        minimum: 1
                        maximum: 1000000
                      replicationFactor:
                        type: integer
                        minimum: 1
                        maximum: 64
                      configs:
                        type: object
                        propertyNames:
                          type: string
                        additionalProperties:
                          type:
                            - string
                            - number
                            - boolean
                    required:
                      - name
                    additionalProperties: false
              required:
                - topics
              additionalProperties: false
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /testCluster.listTopics:
    post:
      operationId: testClusterListTopics
      tags:
        - testCluster
      description: Lists all but the internal topics, in the form that `createTopics` and `reset` accept.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties: {}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  topics:
                    type: array
                    items:
                      $ref: "#/components/schemas/Topic"
                required:
                  - topics
        default:
          $ref: "#/components/responses/Error"
  /testCluster.produce:
    post:
      operationId: testClusterProduce
      tags:
        - testCluster
      description: Produces records with `acks=all` and the partitioner of Kafka's Java client. Returns their positions in the same order.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                topic:
                  type: string
                  minLength: 1
                  maxLength: 249
                  pattern: ^[A-Za-z0-9._-]+$
                records:
                  maxItems: 100000
                  type: array
                  items:
                    type: object
                    properties:
                      key:
                        default: null
                        type:
                          - string
                          - "null"
                      value:
                        default: null
                        type:
                          - string
                          - "null"
                      keyEncoding:
                        description: Overrides `encoding` for this key.
                        type: string
                        enum:
                          - utf8
                          - base64
                      valueEncoding:
                        description: Overrides `encoding` for this value.
                        type: string
                        enum:
                          - utf8
                          - base64
                      headers:
                        default: []
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              type: string
                            value:
                              default: null
                              type:
                                - string
                                - "null"
                          required:
                            - key
                          additionalProperties: false
                      partition:
                        type: integer
                        minimum: 0
                        maximum: 1000000
                      timestampMs:
                        type: integer
                        minimum: 0
                        format: int64
                    additionalProperties: false
                encoding:
                  default: utf8
                  description: Applies to keys, values and header values.
                  type: string
                  enum:
                    - utf8
                    - base64
                keySchema:
                  description: Like `valueSchema`, for the keys.
                  anyOf:
                    - type: boolean
                    - type: object
                      properties:
                        subject:
                          description: "Default: `TOPIC-key` or `TOPIC-value`."
                          type: string
                          minLength: 1
                          maxLength: 1000
                        type:
                          description: The name of a Protobuf message.
                          type: string
                          minLength: 1
                          maxLength: 1000
                      additionalProperties: false
                valueSchema:
                  description: "The values are JSON, and are encoded with the latest version of a subject; `false` writes them as they are. Default: `utf8` values are encoded if the topic has a schema, and `base64` values never."
                  anyOf:
                    - type: boolean
                    - type: object
                      properties:
                        subject:
                          description: "Default: `TOPIC-key` or `TOPIC-value`."
                          type: string
                          minLength: 1
                          maxLength: 1000
                        type:
                          description: The name of a Protobuf message.
                          type: string
                          minLength: 1
                          maxLength: 1000
                      additionalProperties: false
              required:
                - topic
                - records
              additionalProperties: false
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  records:
                    type: array
                    items:
                      type: object
                      properties:
                        partition:
                          type: integer
                          format: int64
                        offset:
                          type: integer
                          format: int64
                      required:
                        - partition
                        - offset
                required:
                  - records
        default:
          $ref: "#/components/responses/Error"
  /testCluster.waitForRecords:
    post:
      operationId: testClusterWaitForRecords
      tags:
        - testCluster
      description: Waits until the topic has at least `count` records, and returns all of them, with the partitions merged by timestamp.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                topic:
                  type: string
                  minLength: 1
                  maxLength: 249
                  pattern: ^[A-Za-z0-9._-]+$
                count:
                  type: integer
                  minimum: 0
                  maximum: 100000
                isolation:
                  default: read_committed
                  type: string
                  enum:
                    - read_committed
                    - read_uncommitted
                encoding:
                  default: utf8
                  description: Applies to keys, values and header values.
                  type: string
                  enum:
                    - utf8
                    - base64
                keySchema:
                  description: Decodes each key to JSON with the schema that it names, or fails.
                  type: boolean
                valueSchema:
                  description: Decodes each value to JSON with the schema that it names, or fails.
                  type: boolean
                timeoutMs:
                  default: 30000
                  type: number
                  minimum: 0
                  maximum: 3600000
              required:
                - topic
                - count
              additionalProperties: false
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  records:
                    type: array
                    items:
                      $ref: "#/components/schemas/Record"
                required:
                  - records
        default:
          $ref: "#/components/responses/Error"
  /testCluster.waitForAssignment:
    post:
      operationId: testClusterWaitForAssignment
      tags:
        - testCluster
      description: Waits until the group is stable, every partition of its topics is assigned, and its members have started to fetch.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                group:
                  type: string
                  minLength: 1
                  maxLength: 10000
                members:
                  default: 1
                  description: The minimum number of members.
                  type: integer
                  minimum: 1
                  format: int64
                timeoutMs:
                  default: 30000
                  type: number
                  minimum: 0
                  maximum: 3600000
              required:
                - group
              additionalProperties: false
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  members:
                    type: array
                    items:
                      $ref: "#/components/schemas/Member"
                required:
                  - members
        default:
          $ref: "#/components/responses/Error"
  /testCluster.waitForConsumed:
    post:
      operationId: testClusterWaitForConsumed
      tags:
        - testCluster
      description: Waits until the group has committed every record of its topics.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                group:
                  type: string
                  minLength: 1
                  maxLength: 10000
                topics:
                  description: "Default: those that the group subscribes to or has offsets for."
                  minItems: 1
                  maxItems: 10000
                  type: array
                  items:
                    type: string
                    minLength: 1
                    maxLength: 249
                    pattern: ^[A-Za-z0-9._-]+$
                timeoutMs:
                  default: 30000
                  type: number
                  minimum: 0
                  maximum: 3600000
              required:
                - group
              additionalProperties: false
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
  /testCluster.findings:
    post:
      operationId: testClusterFindings
      tags:
        - testCluster
      description: Returns what clients have done wrong since the last reset, and what is wrong with the cluster now. The worst comes first.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                ignore:
                  default: []
                  description: Leaves out findings by id, by client id (`*` is a wildcard), or by both.
                  type: array
                  items:
                    type: object
                    properties:
                      id:
                        type: string
                      client:
                        type: string
              additionalProperties: false
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  findings:
                    type: array
                    items:
                      $ref: "#/components/schemas/Finding"
                  text:
                    type: string
                required:
                  - findings
                  - text
        default:
          $ref: "#/components/responses/Error"
  /testCluster.saveBundle:
    post:
      operationId: testClusterSaveBundle
      tags:
        - testCluster
      description: Saves all topics, schemas and committed offsets to a bundle, so that a failed test can be inspected.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                directory:
                  type: string
                  minLength: 1
                  maxLength: 4096
                  description: An absolute path. It is created if necessary.
                name:
                  type: string
                  maxLength: 10000
                  description: Any text, such as the name of the test. A safe and unused file name is derived from it.
                command:
                  default: brokerbench
                  description: How the reader of `text` starts Brokerbench.
                  type: string
                  minLength: 1
                  maxLength: 4096
              required:
                - directory
                - name
              additionalProperties: false
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  path:
                    type:
                      - string
                      - "null"
                  text:
                    type: string
                required:
                  - path
                  - text
        default:
          $ref: "#/components/responses/Error"
  /testCluster.stop:
    post:
      operationId: testClusterStop
      tags:
        - testCluster
      description: Responds like `checkFaults`, and then ends the process and deletes its files.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties: {}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: "null"
        default:
          $ref: "#/components/responses/Error"
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
  responses:
    Error:
      description: "The status of each code: BAD_INPUT 400, UNAUTHORIZED 401, READ_ONLY 403, NOT_FOUND 404, REFUSED 409, CANCELLED 409, BUG 500, BROKER 502, UNREACHABLE 502, TIMEOUT 504."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
  schemas:
    FaultStatus:
      type: object
      properties:
        id:
          type: integer
          format: int64
        fault:
          type: object
          properties:
            client:
              type: string
              description: A `client.id`. `*` is a wildcard.
            group:
              type: string
              description: Selects the requests that name this group, and the other requests of its members.
            topic:
              type: string
            api:
              type: string
              description: Kafka's name, such as `Produce`.
            broker:
              type: integer
              minimum: -2147483648
              maximum: 2147483647
            delay:
              type: string
              description: Such as `200ms`. Delays responses, or sets how slow `disk`, `follower` or `registry` is.
            error:
              type: string
              description: A Kafka error that `api` can return, such as `NOT_ENOUGH_REPLICAS`.
            applied:
              type: boolean
              description: "With `error`: applies the request anyway."
            lose:
              type: string
              enum:
                - request
                - response
              description: Closes the connection before or after the request is applied.
            silent:
              type: boolean
              description: The connection stays open, but its requests are neither applied nor answered.
            duplicate:
              type: boolean
              description: Produced records are written twice.
            disk:
              type: string
              enum:
                - slow
                - full
            cut:
              anyOf:
                - type: array
                  items:
                    type: integer
                    minimum: -2147483648
                    maximum: 2147483647
                - type: string
                  const: all
              description: The brokers that `broker` is partitioned from.
            pause:
              type: boolean
              description: Pauses `broker`.
            kill:
              type: boolean
              description: Terminates `broker`, as a crash would.
            stop:
              type: boolean
              description: A controlled shutdown of `broker`.
            follower:
              type: string
              enum:
                - slow
            coordinator:
              type: string
              description: "A group id: another broker becomes its coordinator."
            registry:
              anyOf:
                - type: integer
                  minimum: -2147483648
                  maximum: 2147483647
                - type: string
                  const: slow
              description: The schema registry responds with this HTTP status, or slowly.
            certificate:
              type: string
              enum:
                - expired
                - wrong-host
            password:
              type: string
              enum:
                - changed
              description: The password of `user` is rejected.
            deny:
              type: string
              description: An ACL operation, such as `WRITE`, that `user` is denied on `resource`.
            user:
              type: string
            resource:
              type: string
              description: Such as `TOPIC:orders` or `GROUP:*`.
            for:
              type: string
              description: Such as `5s`. The default is 5 minutes, the maximum one hour.
            count:
              type: integer
              description: Ends the fault after this many hits.
              format: int64
          additionalProperties:
            anyOf:
              - type: string
              - type: number
              - type: boolean
              - type: array
                items:
                  type: integer
                  format: int64
        sentence:
          type: string
        startedAtMs:
          type: number
        hits:
          anyOf:
            - type: integer
              format: int64
            - type: "null"
        leftMs:
          type: number
        ended:
          anyOf:
            - type: object
              properties:
                atMs:
                  type: number
                by:
                  type: string
                  enum:
                    - time
                    - count
                    - removal
              required:
                - atMs
                - by
            - type: "null"
        warning:
          type: string
      required:
        - id
        - fault
        - sentence
        - startedAtMs
        - hits
        - leftMs
        - ended
    Fault:
      type: object
      properties:
        client:
          type: string
          description: A `client.id`. `*` is a wildcard.
        group:
          type: string
          description: Selects the requests that name this group, and the other requests of its members.
        topic:
          type: string
        api:
          type: string
          description: Kafka's name, such as `Produce`.
        broker:
          type: integer
          minimum: -2147483648
          maximum: 2147483647
        delay:
          type: string
          description: Such as `200ms`. Delays responses, or sets how slow `disk`, `follower` or `registry` is.
        error:
          type: string
          description: A Kafka error that `api` can return, such as `NOT_ENOUGH_REPLICAS`.
        applied:
          type: boolean
          description: "With `error`: applies the request anyway."
        lose:
          type: string
          enum:
            - request
            - response
          description: Closes the connection before or after the request is applied.
        silent:
          type: boolean
          description: The connection stays open, but its requests are neither applied nor answered.
        duplicate:
          type: boolean
          description: Produced records are written twice.
        disk:
          type: string
          enum:
            - slow
            - full
        cut:
          anyOf:
            - type: array
              items:
                type: integer
                minimum: -2147483648
                maximum: 2147483647
            - type: string
              const: all
          description: The brokers that `broker` is partitioned from.
        pause:
          type: boolean
          description: Pauses `broker`.
        kill:
          type: boolean
          description: Terminates `broker`, as a crash would.
        stop:
          type: boolean
          description: A controlled shutdown of `broker`.
        follower:
          type: string
          enum:
            - slow
        coordinator:
          type: string
          description: "A group id: another broker becomes its coordinator."
        registry:
          anyOf:
            - type: integer
              minimum: -2147483648
              maximum: 2147483647
            - type: string
              const: slow
          description: The schema registry responds with this HTTP status, or slowly.
        certificate:
          type: string
          enum:
            - expired
            - wrong-host
        password:
          type: string
          enum:
            - changed
          description: The password of `user` is rejected.
        deny:
          type: string
          description: An ACL operation, such as `WRITE`, that `user` is denied on `resource`.
        user:
          type: string
        resource:
          type: string
          description: Such as `TOPIC:orders` or `GROUP:*`.
        for:
          type: string
          description: Such as `5s`. The default is 5 minutes, the maximum one hour.
        count:
          type: integer
          description: Ends the fault after this many hits.
          format: int64
    Snapshot:
      type: object
      properties:
        name:
          type: string
        savedAtMs:
          type: number
        bytes:
          type: integer
          format: int64
        isAutomatic:
          type: boolean
        problem:
          type:
            - string
            - "null"
      required:
        - name
        - savedAtMs
        - bytes
        - isAutomatic
        - problem
    Topic:
      type: object
      properties:
        name:
          type: string
        partitions:
          type: integer
          format: int64
        replicationFactor:
          type: integer
          format: int64
        configs:
          type: object
          propertyNames:
            type: string
          additionalProperties:
            type: string
      required:
        - name
        - partitions
        - replicationFactor
        - configs
    Record:
      type: object
      properties:
        topic:
          type: string
        partition:
          type: integer
          format: int64
        offset:
          type: integer
          format: int64
        timestampMs:
          type: integer
          format: int64
        key:
          type:
            - string
            - "null"
        value:
          type:
            - string
            - "null"
        headers:
          type: array
          items:
            type: object
            properties:
              key:
                type: string
              value:
                type:
                  - string
                  - "null"
            required:
              - key
              - value
        valueType:
          type: string
      required:
        - topic
        - partition
        - offset
        - timestampMs
        - key
        - value
        - headers
    Member:
      type: object
      properties:
        memberId:
          type: string
        clientId:
          type: string
        partitions:
          type: array
          items:
            type: object
            properties:
              topic:
                type: string
              partition:
                type: integer
                format: int64
            required:
              - topic
              - partition
      required:
        - memberId
        - clientId
        - partitions
    Finding:
      type: object
      properties:
        id:
          type: string
        level:
          type: string
          enum:
            - problem
            - risk
            - hint
        clients:
          type: array
          items:
            type: string
        groups:
          type: array
          items:
            type: string
        topics:
          type: array
          items:
            type: string
        error:
          type: object
          properties:
            api:
              type: string
            name:
              type: string
            count:
              type: integer
              format: int64
          required:
            - api
            - name
            - count
        sentence:
          type: string
        evidence:
          type: string
        cure:
          type: string
      required:
        - id
        - level
        - clients
        - groups
        - topics
        - sentence
        - evidence
        - cure
    Error:
      type: object
      properties:
        error:
          type: string
          description: The complete text to show. It may have several lines.
        failure:
          type: object
          properties:
            code:
              type: string
              enum:
                - BAD_INPUT
                - UNAUTHORIZED
                - READ_ONLY
                - NOT_FOUND
                - REFUSED
                - CANCELLED
                - BUG
                - BROKER
                - UNREACHABLE
                - TIMEOUT
            message:
              type: string
            field:
              type: string
            hint:
              type: string
            kafkaError:
              type: string
          required:
            - code
            - message
      required:
        - error
        - failure
