import type { ClientOptions } from '../../../broker-core/client/client-options.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { readOnlyError, type WriteGuard } from '../../../broker-core/client/write-guard.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import {
  type ClusterId,
  type ClusterPin,
  type Mismatch,
  type Mismatches,
  remotePin,
} from '../../../broker-core/kafka/wire/cluster-pin.ts'
import { closeQuietly } from '../../base/scheduling/async.ts'
import { notFound } from '../../base/failures.ts'
import { type CustomDecoder, createDecoderLookup } from '../../formats/decoders/custom/custom-decoder.ts'
import type { SchemaSources } from '../../formats/decoders/decoding.ts'
import type { LocalSchemas } from '../../formats/decoders/schemas/local-schemas.ts'
import { readSchemaFolder } from '../../formats/decoders/schemas/schema-folder.ts'
import { createDirectoryNetwork } from '../../log-files/directory-network.ts'
import { securityOptions } from '../../connections/authentication/credentials.ts'
import type { ReplicaFiles } from '../../records/messages/record-location.ts'
import { directoryReplicas, localReplicas } from '../../records/messages/replica-files.ts'
import { createTopicFormats, type TopicFormats } from '../../records/reading/topic-formats.ts'
import { glueSchemas } from '../../connections/registry/glue.ts'
import { registrySchemas } from '../../connections/registry/registry-schemas.ts'
import { tunneledNetwork } from '../../connections/tunnels/client-tunnel.ts'
import type { FromWorker, RecordSource } from './messages.ts'

export interface OpenSource {
  readonly client: KafkaClient
  /** The log files of the connection's brokers, if they are on this machine. */
  readonly files: ReplicaFiles | undefined
  readonly schemas: SchemaSources
  readonly formats: TopicFormats
}

/** This worker's clients for the connections that its calls use. */
export interface Sources {
  /** Null removes the connection. */
  set(connection: string, source: RecordSource | null): void
  /** Throws NOT_FOUND. */
  get(connection: string): RecordSource
  /** Returns the client and schemas that all short calls on a connection share. They are created on first use. */
  open(connection: string): Promise<OpenSource>
  /** Runs `work` with a dedicated client, so that a long run does not slow down other calls. */
  run<Item>(connection: string, clientId: string, work: (source: OpenSource) => AsyncIterable<Item>): AsyncGenerator<Item, void>
}

interface Opened extends Pick<OpenSource, 'client' | 'files' | 'formats'> {
  readonly edition: number
  readonly schemas: Registries
}

type GuardedSource = RecordSource & Required<Pick<ClientOptions, 'writeGuard' | 'onThrottle'>>
type SaslOptions = ReturnType<typeof securityOptions>['sasl']
type Registries = Pick<SchemaSources, 'schemas' | 'glue'>

export function openSources(decoderAt: (path: string) => CustomDecoder, send: (message: FromWorker) => void): Sources {
  const sources = new Map<string, GuardedSource>()
  const opened = new Map<string, Opened>()
  let folder: { readonly path: string; readonly edition: number; readonly schemas: Promise<LocalSchemas> } | undefined
  const localSchemas = async ({ schemaFolder: path, schemasEdition: edition }: RecordSource) => {
    if (path === null) return undefined
    if (folder?.path !== path || folder.edition !== edition) folder = { path, edition, schemas: readSchemaFolder(path) }
    return await folder.schemas
  }
  const pinOf = (connection: string, source: RecordSource) => createPin(connection, source, sources, send)
  const close = (connection: string) => {
    void closeQuietly(opened.get(connection)?.client)
    opened.delete(connection)
  }
  const get = (connection: string) => {
    const source = sources.get(connection)
    if (source === undefined) throw notFound('this connection was removed')
    return source
  }
  const withGuard = (connection: string, source: RecordSource): GuardedSource => {
    // Looked up for every write, because clients outlive the source that they were created from.
    const isReadOnly = () => sources.get(connection)?.isWritable !== true
    const writeGuard: WriteGuard = {
      isReadOnly,
      admit() {
        if (isReadOnly()) throw readOnlyError(source.name)
      },
    }
    const onThrottle = (throttleTimeMs: number) => send({ kind: 'throttled', connection, throttleTimeMs })
    return { ...source, writeGuard, onThrottle, registry: source.registry && { ...source.registry, writeGuard } }
  }
  const schemaSources = async (source: RecordSource, registries: Registries, formats: TopicFormats): Promise<SchemaSources> => ({
    ...registries,
    topicFormat: formats.get,
    local: await localSchemas(source),
    custom: createDecoderLookup(source.decoders, decoderAt),
  })
  return {
    get,
    set(connection, source) {
      const hasNewTunnel = source?.route?.relay?.path !== sources.get(connection)?.route?.relay?.path
      const pin = opened.get(connection)?.client.settings.pin
      // Passes the cluster id to a client that has not connected yet. A client that is on a different cluster is replaced.
      const hasNewPin = source?.pin.id !== undefined && pin?.learn(source.pin.id) !== source.pin.id
      if (hasNewTunnel || hasNewPin || source?.edition !== opened.get(connection)?.edition) close(connection)
      if (source === null) sources.delete(connection)
      else sources.set(connection, withGuard(connection, source))
    },
    async open(connection) {
      const source = get(connection)
      const known = opened.get(connection) ?? openShared(source, pinOf(connection, source))
      opened.set(connection, known)
      return { ...known, schemas: await schemaSources(source, known.schemas, known.formats) }
    },
    async *run(connection, clientId, work) {
      const source = get(connection)
      // The local cluster can start or stop requiring authentication during a run.
      const sasl =
        source.localData === null ? undefined : () => securityOptions((sources.get(connection) ?? source).security).sasl
      const client = clientOf(source, clientId, pinOf(connection, source), sasl)
      try {
        const formats = createTopicFormats(client)
        const schemas = await schemaSources(source, registeredSchemas(source), formats)
        yield* work({ client, schemas, formats, files: filesOf(source) })
      } finally {
        // Do not wait for the client to close.
        void closeQuietly(client)
      }
    },
  }
}

function openShared(source: GuardedSource, pin: ClusterPin): Opened {
  const client = clientOf(source, 'brokerbench', pin)
  const formats = createTopicFormats(client)
  return { edition: source.edition, client, formats, schemas: registeredSchemas(source), files: filesOf(source) }
}

/** The main process passes a mismatch on to all other clients, as part of the connection's source. */
function createPin(
  connection: string,
  { pin, edition }: RecordSource,
  sources: ReadonlyMap<string, RecordSource>,
  send: (message: FromWorker) => void,
): ClusterPin {
  const own: Mismatch[] = []
  const mismatches: Mismatches = {
    list: () => [...own, ...(sources.get(connection)?.pin.mismatches ?? [])],
    add(mismatch) {
      own.push(mismatch)
      send({ kind: 'mismatch', connection, edition, mismatch })
    },
  }
  const onLearned = (clusterId: ClusterId) => send({ kind: 'cluster-id', connection, edition, clusterId })
  return remotePin(pin, onLearned, pin.mismatches === undefined ? null : mismatches)
}

function clientOf(source: GuardedSource, clientId: string, pin: ClusterPin, sasl?: () => SaslOptions): KafkaClient {
  const { bootstrap, security, directory, writeGuard, onThrottle } = source
  const env = nodeEnv()
  const network = directory === null ? tunneledNetwork(source.route) : createDirectoryNetwork(directory, env)
  // Errors in a log directory are permanent, so there is no point in retrying.
  const options = { bootstrap, clientId, pin, writeGuard, onThrottle, retries: directory === null }
  return createClient({ ...options, ...securityOptions(security), ...(sasl && { sasl }) }, { ...env, network })
}

const registeredSchemas = ({ registry, glue }: RecordSource): Registries => ({
  schemas: registry === null ? undefined : registrySchemas(registry),
  glue: glue === null ? undefined : glueSchemas(glue),
})

/** Scans a log directory only when a file is needed, because it may have thousands of partitions. */
function filesOf({ directory, localData }: RecordSource): ReplicaFiles | undefined {
  if (directory === null) return localData === null ? undefined : localReplicas(localData)
  let files: ReplicaFiles | undefined
  return (...replica) => (files ??= directoryReplicas(directory))(...replica)
}
