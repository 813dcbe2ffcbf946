// Connects the built-in schema registry to the cluster in whose `_schemas` topic it stores its data. Normally the topic is opened, and
// created if necessary, right away. A lazy registry waits until the first write, and until then responds as if it had no schemas.
import { schemasTopic } from '../base/internal-topics.ts'
import { type RegistryService, createService } from './http/registry-routes.ts'
import { RegistryError } from './registry-error.ts'
import type { RegistryOptions, SchemaRegistry } from './schema-registry.ts'
import { RegistryState } from './storage/registry-state.ts'
import { restoreContents } from './storage/restore-contents.ts'
import { type RegistryClientProperties, SchemaLog } from './storage/schema-log.ts'
import { SchemaWriter } from './storage/schema-writer.ts'
import { Admin, type KafkaClientError } from '../../broker-core/client/node/index.ts'
import { networkProperty } from '../../broker-core/client/node/network-property.ts'

/** A registry that reads and writes its topic. */
interface OpenRegistry {
  /** The HTTP routes, which work on the topic's contents. */
  readonly serving: RegistryService
  readonly writer: Pick<SchemaWriter, 'write'>
}

interface EmptyOptions {
  readonly clusterId: string
  /** Called for every request, because another registry may create the topic at any time. */
  readonly hasTopic: () => Promise<boolean>
  /** Creates the topic if it is missing. */
  readonly open: () => Promise<OpenRegistry>
}

/** Serves a cluster that has no schemas yet. Nothing is created on it until the first write. */
export function createEmptyService({ clusterId, hasTopic, open }: EmptyOptions): RegistryService {
  // There is no topic to catch up with yet, so a read simply runs.
  const log = { upToDate: async <T>(read: () => T): Promise<Awaited<T>> => await read() }
  const writer: Pick<SchemaWriter, 'write'> = { write: async decide => await (await open()).writer.write(decide) }
  const empty = createService({ state: new RegistryState(), log, writer }, clusterId)
  return {
    log,
    router: {
      find(method, pathname) {
        const emptyRoute = empty.router.find(method, pathname)
        return {
          ...emptyRoute,
          async handler(request) {
            // Once the topic exists, the request goes to the registry that has read it.
            if (!(await hasTopic())) return await emptyRoute.handler(request)
            const service = (await open()).serving
            return await service.log.upToDate(() => service.router.find(method, pathname).handler(request))
          },
        }
      },
    },
  }
}

const retryBackoffMs = 1_000

/** Connects the registry to a cluster. `serve` receives the routes to use from now on, or undefined while there is no connection. */
export function createRegistryConnection(
  { isLazy = false, signIn, network }: RegistryOptions,
  serve: (service: RegistryService | undefined) => void,
): Pick<SchemaRegistry, 'connect' | 'disconnect' | 'checkpoint'> {
  /** The registry that has opened the topic, if any. */
  let opened: { readonly state: RegistryState; readonly writer: SchemaWriter; close(): Promise<unknown> } | undefined
  /** Only for a lazy registry: checks whether the topic exists. */
  let lazyAdmin: Admin | undefined
  /** The properties of the latest `connect` call. After each await, a call compares them with its own to see if it was superseded. */
  let currentProperties: RegistryClientProperties | undefined
  const disconnect = async () => {
    const toClose = [opened, lazyAdmin]
    opened = undefined
    lazyAdmin = undefined
    currentProperties = undefined
    serve(undefined)
    await Promise.all(toClose.map(it => it?.close()))
  }
  const connect = async (bootstrap: string): Promise<void> => {
    const closing = disconnect()
    const properties = {
      ...signIn?.(),
      'bootstrap.servers': bootstrap,
      'client.id': 'schema-registry',
      [networkProperty]: network,
    }
    currentProperties = properties
    await closing
    // The cluster may have been stopped or changed in the meantime.
    if (currentProperties !== properties) return
    lazyAdmin = isLazy ? new Admin(properties) : undefined
    const lazy = lazyAdmin && (await createLazyRegistry(lazyAdmin, () => open(properties)))
    if (currentProperties !== properties) return
    if (lazy?.isEmpty === true) serve(lazy.serving)
    else await open(properties)
  }
  const open = async (properties: RegistryClientProperties): Promise<OpenRegistry> => {
    // Close what a failed attempt may have left open.
    await opened?.close()
    if (currentProperties !== properties) throw new RegistryError(503, 'The schema registry connects to its cluster again.')
    const state = new RegistryState()
    const log = new SchemaLog(properties, state, () => {
      // The topic was deleted and perhaps recreated, so the schemas in memory are outdated.
      if (opened === thisRegistry) void reconnect(properties['bootstrap.servers'])
    })
    const writer = new SchemaWriter(properties, state, log)
    const thisRegistry = { state, writer, close: () => Promise.all([writer.close(), log.close()]) }
    opened = thisRegistry
    const clusterId = await log.open()
    // Run an empty write now, because the first transaction creates an internal topic, which can take longer than an HTTP client waits.
    // A failure is ignored, since reading works without that topic.
    await writer.write(() => ({ changes: [], result: undefined })).catch(() => undefined)
    const service = createService({ state, log, writer }, clusterId)
    if (opened === thisRegistry) serve(service)
    return { serving: service, writer }
  }
  const reconnect = async (bootstrap: string): Promise<void> => {
    try {
      await connect(bootstrap)
    } catch {
      await new Promise(resolve => setTimeout(resolve, retryBackoffMs))
      if (opened !== undefined) await reconnect(bootstrap)
    }
  }
  return { connect, disconnect, checkpoint: async () => createCheckpoint(() => opened) }
}

/**
 * Saves the registry's contents, and returns a function that restores them. The registry may reconnect in between, so its state and
 * writer are looked up each time.
 */
function createCheckpoint(find: () => { readonly state: RegistryState; readonly writer: SchemaWriter } | undefined) {
  const requireOpen = () => {
    const opened = find()
    if (opened === undefined) throw new RegistryError(503, 'The schema registry is not connected to its cluster.')
    return opened
  }
  const saved = requireOpen().state.contents()
  return async () => {
    const { state, writer } = requireOpen()
    await writer.write(() => ({ changes: restoreContents(state.contents(), saved), result: undefined }))
  }
}

interface LazyRegistry {
  /** False if the cluster already has schemas. */
  readonly isEmpty: boolean
  /** Opens the registry when it is needed. */
  readonly serving: RegistryService
}

/** Leaves the cluster untouched until the first write. */
async function createLazyRegistry(admin: Admin, open: () => Promise<OpenRegistry>): Promise<LazyRegistry> {
  let opening: Promise<OpenRegistry> | undefined
  const openOnce = () => {
    opening ??= open().catch((error: unknown) => {
      // The next request tries again.
      opening = undefined
      throw error
    })
    return opening
  }
  const hasTopic = () => admin.describeTopics([schemasTopic]).then(() => true, toFalseIfMissing)
  const { clusterId } = await admin.describeCluster()
  return { isEmpty: !(await hasTopic()), serving: createEmptyService({ clusterId: clusterId ?? '', hasTopic, open: openOnce }) }
}

/** Returns false if the error means that the topic does not exist, and rethrows any other. */
function toFalseIfMissing(error: unknown): boolean {
  if ((error as KafkaClientError).code === 'UNKNOWN_TOPIC_OR_PARTITION') return false
  throw error
}
