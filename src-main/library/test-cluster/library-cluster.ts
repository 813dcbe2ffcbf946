import { parentPort, workerData } from 'node:worker_threads'
import type { FaultStatus } from '../../../broker-core/traffic/faults/fault-list.ts'
import type { Fault } from '../../../broker-core/traffic/faults/fault.ts'
import { toDetailedFailure } from '../../api/control/run-operation.ts'
import { createContext } from '../../base/calls/handlers.ts'
import { serveRpc } from '../../base/process/thread-rpc.ts'
import { isHostName } from '../../local-cluster/security/host-name.ts'
import { parseListenerOptions } from '../../local-cluster/security/listener-options.ts'
import { securedListenerOf } from '../../local-cluster/security/secured-listener.ts'
import type { ClusterAddresses, ClusterThread } from './connect-thread.ts'
import type { ClusterOptions, Fault as PublishedFault, FaultStatus as PublishedStatus } from './index.ts'
import { validateFirstPort, refuseOwnProperties, withOptionNames } from './option-errors.ts'
import { startTestCluster, type TestClusterOptions, type TestRuntime } from './test-cluster.ts'
import { toTexts } from './topics.ts'

interface LibraryCluster extends Omit<ClusterThread, 'ready'> {
  readonly addresses: SameTypes<[Required<Fault>, FaultStatus], [Required<PublishedFault>, PublishedStatus], ClusterAddresses>
}

/** `Then` if the types are equal, and `never` otherwise. The published types are copies, and this keeps them from drifting. */
type SameTypes<Own, Published, Then> = [Own, Published] extends [Published, Own] ? Then : never

/** Starts the cluster of `startCluster` in this thread, and serves the calls of the program that started the thread. */
export function serveLibraryCluster(mainFolder: string): void {
  const port = parentPort
  if (port === null) throw new Error('this code runs in a worker thread of Brokerbench')
  const cluster = startLibraryCluster(workerData as ClusterOptions, { mainFolder })
  // The error is reported through `ready`.
  cluster.catch(() => undefined)
  serveRpc<ClusterThread>(port, {
    async ready() {
      try {
        return (await cluster).addresses
      } catch (error) {
        setImmediate(() => port.close())
        throw error
      }
    },
    call: async (name, input) => await (await cluster).call(name, input),
    async stop() {
      // `process.exit` ends only this thread. Otherwise, requests to brokers that were down would keep it alive until they time out.
      await (await cluster).stop().finally(() => setImmediate(() => process.exit()))
    },
  })
}

async function startLibraryCluster(options: ClusterOptions, runtime: TestRuntime): Promise<LibraryCluster> {
  const { app, host, server, stop } = await startTestCluster(parseOptions(options), runtime).catch((error: unknown) => {
    throw withOptionNames(error)
  })
  const dispatcher = app.api.dispatcher('library')
  return {
    addresses: {
      bootstrap: host.bootstrap,
      schemaRegistryUrl: app.registryUrl,
      secured: securedListenerOf(host.shape),
      workbenchUrl: server?.url ?? '',
      faultsUrl: (await app.httpApi())?.faultsUrl ?? '',
    },
    call: (name, input) =>
      dispatcher.call(name, input, createContext('library')).catch((error: unknown) => {
        const { code, message } = toDetailedFailure(error)
        throw Object.assign(new Error(message), { code })
      }),
    stop,
  }
}

function parseOptions(options: ClusterOptions): TestClusterOptions {
  const { brokers = 1, from, schemaRegistry } = options
  refuseOwnProperties(options)
  if (from !== undefined && (typeof from !== 'string' || from === ''))
    throw new Error('from must be the path of a bundle, as a string')
  return {
    brokers,
    port: validateFirstPort(options),
    topics: (options.topics ?? []).map(topic => (typeof topic === 'string' ? { name: topic } : topic)),
    overrides: toTexts(options.properties ?? {}),
    security: securityOf(options),
    from,
    hasRegistry: schemaRegistry,
    ui: true,
  }
}

function securityOf({ security = false }: ClusterOptions): TestClusterOptions['security'] {
  if (security === false) return undefined
  const { names = [], ...given } = security === true ? {} : security
  const wrong = names.find(name => !isHostName(name))
  if (wrong !== undefined) throw new Error(`security.names must be host names or addresses, not ${JSON.stringify(wrong)}`)
  const createError = (name: string, requirement: string, value: string) =>
    new Error(`security.${name} must ${requirement}, not ${JSON.stringify(value)}`)
  return { names, listener: parseListenerOptions(given, createError) }
}
