import { join, isAbsolute, normalize } from 'node:path'
import { tmpdir } from 'node:os'
import { pinSnapshot } from '../../broker-core/kafka/wire/cluster-pin.ts'
import { type SchemaFolder, openSchemaFolder } from '../formats/decoders/schemas/schema-folder.ts'
import { maskingSecretFile } from '../settings/masking-secret.ts'
import type { Settings } from '../settings/settings.ts'
import type { Clusters } from '../connections/clusters.ts'
import { localConnection, openedConnection } from '../connections/connections.ts'
import type { HttpAddress } from '../connections/http/http-address.ts'
import { glueAddress } from '../connections/registry/glue.ts'
import { registryAddress } from '../connections/registry/registry-settings.ts'
import type { RecordSource } from './workers/messages.ts'
import type { Workbench } from './workbench.ts'
import { oncePer } from '../base/once.ts'
import { badInput } from '../base/failures.ts'
import type { CallContext, Handlers } from '../base/calls/handlers.ts'
import type { CallName, ParsedOf } from '../contract/contract.ts'
import { cachedRegistries } from '../connections/registry/cached-registries.ts'
import { ScanCache } from '../records/reading/scan-cache.ts'
import { crashingValues } from './workers/decode-guard.ts'
import { createDedicatedWorkers, toFilterError } from './workers/dedicated-worker.ts'
import { sharedWorker } from './workers/shared-worker.ts'
import { startNodeWorker, workerStore } from './workers/worker-process.ts'

/** The worker processes that decode records: one that all calls share, and one for each long job. */
export const getWorkerPool = oncePer((workbench: Workbench) => {
  const { mainFolder, startWorker = startNodeWorker, dataDirectory, notices, settings } = workbench
  const schemaFolder = openSchemaFolder(Date.now, (file, problem) =>
    notices.add('warning', 'Schema folder', `${file} ${problem}`.trim()),
  )
  void schemaFolder.use(settings.preferences().schemaFolder)
  const store = workerStore(join(mainFolder, 'worker.js'), startWorker, workbench.timers)
  const workerParts = {
    workers: store,
    crashing: crashingValues(tmpdir()),
    sourceOf: recordSources(workbench, schemaFolder),
    pinOf: workbench.pins.of,
    onThrottle: (connection: string, throttleTimeMs: number) => workbench.clusters.quotaWaits.add(connection, throttleTimeMs),
    untilReplaced: workbench.clusters.untilReplaced,
  }
  const worker = sharedWorker(workerParts)
  const scanCache = new ScanCache()
  workbench.clusters.onClosed(connection => scanCache.clear(connection))
  workbench.onClose(() => {
    for (const part of [worker, store, schemaFolder]) part.close()
  })
  return {
    schemaFolder,
    workerParts,
    worker,
    workers: createDedicatedWorkers(workerParts),
    scanCache,
    /** Returns the options for a worker that scans a topic for this caller. */
    scanOptions: ({ connection, topic }: ParsedOf<'records.cacheScans'>, { signal, caller }: CallContext) => ({
      signal,
      leaseCache: () => scanCache.lease({ callerId: caller.id, connection, topic }),
    }),
    /** Returns the full path of a file that the user named. Throws BAD_INPUT. */
    pathOf: (path: string) => resolveUserPath(path, join(dataDirectory, 'exports')),
    /** Returns handlers that only forward their call to the shared worker. */
    forward<Name extends CallName>(names: readonly Name[]) {
      const entries = names.map(name => [
        name,
        (input: ParsedOf<Name>, context: CallContext) => worker.call(name, input, context),
      ])
      return Object.fromEntries(entries) as Pick<Handlers, Name>
    },
  }
})

/** Runs a stream that counts against a limit of concurrent jobs, from its first item to its last. */
export async function* streamWithinLimit<Item>(
  enter: () => () => void,
  items: () => AsyncIterable<Item>,
  mapError: (error: unknown) => unknown = toFilterError,
): AsyncGenerator<Item, void> {
  const leave = enter()
  try {
    yield* items()
  } catch (error) {
    throw mapError(error)
  } finally {
    leave()
  }
}

function resolveUserPath(path: string, folder: string): string {
  if (path.includes('\0')) throw badInput('path contains an invalid character')
  if (isAbsolute(path)) return normalize(path)
  if (/[\\/]/.test(path) || path === '.' || path === '..') throw badInput('path must be an absolute path or a plain file name')
  return join(folder, path)
}

/** Describes a connection so that a worker process can read its records by itself. */
function recordSources(workbench: Workbench, folder: SchemaFolder): (connection: string) => RecordSource {
  const { clusters, connections, settings, open: opened, host: cluster } = workbench
  const editionOf = connectionEditions(clusters, cluster)
  const findGlueAddress = (connection: string) => {
    const { glue } = connections.get(connection)
    return glue ? glueAddress(glue, workbench.securityOf(connection)) : null
  }
  return connection => ({
    name: connections.get(connection).name,
    edition: editionOf(connection),
    bootstrap: connections.get(connection).bootstrap.join(','),
    pin: pinSnapshot(workbench.pins.of(connection)),
    security: workbench.securityOf(connection),
    route: workbench.tunnels.of(connection),
    directory: connection === openedConnection && opened?.kind === 'directory' ? opened.path : null,
    localData: workbench.hostOf(connection)?.shape.dataDirectory ?? null,
    isWritable: workbench.writeGuards.mayWorkersWrite(connection),
    registry: findPlainRegistryAddress(workbench, connection),
    glue: findGlueAddress(connection),
    schemaFolder: settings.preferences().schemaFolder,
    maskingSecretFile: maskingSecretFile(workbench.dataDirectory),
    schemasEdition: folder.view.value.asOfMs,
    decoders: workbench.decoders.list.value,
    sentLetters: join(workbench.dataDirectory, 'dead-letters'),
    timeZone: resolveTimeZone(settings),
  })
}

/** Returns null if the connection has no schema registry. Throws NOT_FOUND. */
export function findRegistryAddress(workbench: Workbench, id: string): HttpAddress | null {
  const address = findPlainRegistryAddress(workbench, id)
  return address && { ...address, writeGuard: workbench.writeGuards.get(id) }
}

function findPlainRegistryAddress({ connections, tunnels, host }: Workbench, id: string): HttpAddress | null {
  const { registry, security } = connections.get(id)
  const address = registryAddress(registry, security, connections.secrets(id), tunnels.of(id))
  // The local registry requires credentials while the plain listener is closed, and ignores them otherwise.
  const own = id === localConnection ? host?.shape.security?.own : undefined
  return address === null || own === undefined ? address : { ...address, username: own.name, password: own.password }
}

export const getRegistries = oncePer((workbench: Workbench) => cachedRegistries(id => findRegistryAddress(workbench, id)))

/**
 * Returns a function that gives the edition of a connection: a counter that goes up when its settings, its cluster or its credentials
 * change, so that workers replace their clients.
 */
function connectionEditions(clusters: Clusters, cluster: Workbench['host']): (connection: string) => number {
  const editions = new Map<string, number>()
  const editionOf = (connection: string) => editions.get(connection) ?? 0
  const renew = (connection: string) => void editions.set(connection, editionOf(connection) + 1)
  clusters.onClosed(renew)
  let wasPlainClosed = false
  return connection => {
    const isPlainClosed = cluster?.shape.security?.isPlainClosed === true
    if (isPlainClosed !== wasPlainClosed) renew(localConnection)
    wasPlainClosed = isPlainClosed
    return editionOf(connection)
  }
}

const resolveTimeZone = (settings: Settings): string => {
  const { timeZone } = settings.preferences()
  return timeZone === 'system' ? Intl.DateTimeFormat().resolvedOptions().timeZone : timeZone
}
