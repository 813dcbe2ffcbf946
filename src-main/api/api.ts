// The entry point of the app's API, which the UI, the CLI, MCP and HTTP all call. Its operations have names such as `topics.list`, and are
// declared in `contract/`. To keep the start fast, the handlers for a prefix such as `topics` are imported on their first call, and so
// are the services that they share (the "workbench"). Every operation that writes passes through `guardWrite`.
import {
  type Dispatcher,
  type Handlers,
  type HandlersOf,
  lazyDispatcher,
  type AnyHandler,
  type WriteOperation,
} from '../base/calls/handlers.ts'
import type { ClusterReplaced } from '../base/cluster-replaced.ts'
import { refused } from '../base/failures.ts'
import { once, oncePer } from '../base/once.ts'
import type { Transport } from '../contract/calls/common.ts'
import type { ApiContext, ApiOptions, Workbench } from './workbench.ts'
import type { CallName } from '../contract/contract.ts'
import { removeLocalHistory } from '../local-cluster/local-history.ts'
import { PollingLeases } from '../sampling/polling/polling-leases.ts'
import { nodeClock } from '../../broker-core/kafka/env/node/clock.ts'
import { nodeTimers } from '../../broker-core/kafka/env/node/timers.ts'

/** The implementation of the contract, shared by all transports. Nothing is loaded before the first operation that needs it. */
export interface ControlApi {
  dispatcher(transport: Transport): Dispatcher
  /** Starts sampling metrics now, so that charts begin with the cluster and not with the first window. */
  startMonitoring(): Promise<void>
  /**
   * Clears the findings about clients after a test cluster was reset. `emptiedGroups` are the groups that kept running while the reset
   * deleted their records, so they must not be blamed for its effects.
   */
  resetFindings(emptiedGroups: readonly string[]): Promise<void>
  attachTestCluster(testCluster: TestClusterHooks): void
  /** Undefined if no operation has needed the workbench yet. It may still be loading. */
  readonly workbench: Promise<Workbench> | undefined
}

/** What a cluster of the test library adds to the API. */
interface TestClusterHooks {
  readonly handlers: HandlersOf<'testCluster'>
  /** Hooks by call name. A hook runs after that call has written successfully, before the caller gets the response. */
  readonly after: { readonly [Name in CallName]?: Hook }
}

type Hook = () => void | Promise<void>

export function openApi(options: ApiOptions): ControlApi {
  const context = createApiContext(options)
  let testCluster: TestClusterHooks | undefined
  /** Unlike `context.workbench()`, this never opens the workbench. */
  const getWorkbenchIfOpened = () => context.workbench.started
  // The host runs the local cluster. It is undefined if the app was started without one.
  options.host?.onReplaced(event => discardReplacedCluster(context, event))
  return {
    dispatcher: transport =>
      lazyDispatcher(transport, {
        loadHandlers(name) {
          context.state.hasUi ||= transport === 'ui'
          const prefix = name.slice(0, name.indexOf('.')) as Prefix
          return prefix === 'testCluster' ? (testCluster?.handlers ?? {}) : loaders[prefix](context)
        },
        // A lease marks the connection as in use, so that its cluster keeps being polled during the call and for a while afterwards.
        holdConnection: connection => context.leases.hold(connection, transport),
        guardWrite: write => guardWrite(context, write, testCluster?.after[write.name as CallName]),
      }),
    async startMonitoring() {
      context.state.hasUi = true
      await context.workbench()
    },
    async resetFindings(emptiedGroups) {
      context.state.emptiedGroups = new Set(emptiedGroups)
      // `clusters.forget` discards the connection's findings, but also its charts, so it is skipped once a UI has been opened.
      const workbenchToClear = context.state.hasUi ? undefined : await getWorkbenchIfOpened()
      await Promise.all([workbenchToClear?.clusters.forget('local'), options.host?.traffic.forget()])
    },
    attachTestCluster(hooks) {
      testCluster = hooks
    },
    get workbench() {
      return getWorkbenchIfOpened()
    },
  }
}

/**
 * Discards what is known about the local cluster after its data was replaced, for example by a reset. This is synchronous, because a window
 * may start monitoring the new cluster at any moment.
 */
function discardReplacedCluster(context: ApiContext, event: ClusterReplaced): void {
  context.state.emptiedGroups = new Set()
  // This stops the old cluster's monitor. It must come first, because a monitor writes its history when it stops.
  context.state.onReplaced?.(event)
  // The history is removed even without a workbench, because the files may be from an earlier run with a UI.
  removeLocalHistory(context.dataDirectory, context.reportProblem)
}

/**
 * Rejects a write if its connection is read-only. Otherwise, returns a wrapper for its handler, which adds one entry to the audit log
 * for the whole operation and then runs `afterWrite`.
 */
async function guardWrite(context: ApiContext, write: WriteOperation, afterWrite: Hook | undefined) {
  const { auditHandler, isAudited } = await import('./audit-handler.ts')
  const auditLog = isAudited(write) ? await context.auditLog() : undefined
  // The local cluster is always writable, so the workbench need not be opened for it.
  const workbench = write.connection === 'local' ? undefined : await context.workbench()
  // `writable` throws for a read-only connection.
  const connectionName = workbench?.connections.writable(write.connection).name ?? 'Local'
  // Worker processes may write to a remote cluster only during an audited operation. This marks its start, and returns a function that
  // marks its end. For the local cluster, there is nothing to mark.
  const beginOperation = () => workbench?.writeGuards.beginOperation(write.connection) ?? (() => undefined)
  const nowMs = () => context.clock.nowMs()
  const withAudit = (handler: AnyHandler) =>
    auditLog === undefined ? handler : auditHandler(handler, write, { log: auditLog, connectionName, nowMs, beginOperation })
  return (handler: AnyHandler) => withHook(withAudit(handler), afterWrite)
}

function withHook(handler: AnyHandler, hook: Hook | undefined): AnyHandler {
  if (hook === undefined) return handler
  return async (input, callContext) => {
    const result = await handler(input, callContext)
    await hook()
    return result
  }
}

function createApiContext(options: ApiOptions): ApiContext {
  /** The description of the change to the local cluster that is in progress. */
  let runningChange: string | undefined
  const { clock, timers } = options.env ?? { clock: nodeClock, timers: nodeTimers }
  const context: ApiContext = {
    ...options,
    clock,
    timers,
    leases: new PollingLeases(() => clock.monotonicMs()),
    state: { hasUi: false, emptiedGroups: new Set() },
    reportProblem: problem => options.notices.add('warning', 'Settings', problem),
    workbench: once(async () => (await import('./workbench.ts')).openWorkbench(context)),
    auditLog: once(async () => {
      const { openAuditLog } = await import('../connections/audit-log.ts')
      return openAuditLog(options.dataDirectory, context.reportProblem)
    }),
    requireHost() {
      if (options.host !== undefined) return options.host
      throw refused('Brokerbench was started without a local cluster', 'Use “brokerbench serve” or “npm start” to get one.')
    },
    async runExclusively(description, change) {
      if (runningChange !== undefined) throw refused(`${runningChange}: wait until this has finished`)
      runningChange = description
      try {
        return await change()
      } finally {
        runningChange = undefined
      }
    },
  }
  return context
}

/** The part of an operation's name before the dot. */
type Prefix<Name = keyof Handlers> = Name extends `${infer First}.${string}` ? First : never
type Loader<HandlerGroup> = (context: ApiContext) => Promise<HandlerGroup>

/** Returns a loader that imports a handler factory, opens the workbench and creates the handlers, all only once. */
function withWorkbench<HandlerGroup>(
  importFactory: () => Promise<(workbench: Workbench) => HandlerGroup | Promise<HandlerGroup>>,
): Loader<HandlerGroup> {
  return oncePer(async (context: ApiContext) => {
    const createHandlers = await importFactory()
    return await createHandlers(await context.workbench())
  })
}

/** Like `withWorkbench`, for handlers that also run in a test cluster or in `serve --no-ui` without opening the workbench. */
function withContext<HandlerGroup>(importFactory: () => Promise<(context: ApiContext) => HandlerGroup>): Loader<HandlerGroup> {
  return oncePer(async (context: ApiContext) => {
    const createHandlers = await importFactory()
    return createHandlers(context)
  })
}

async function loadFaultHandlers(context: ApiContext) {
  const { faultHandlers } = await import('./handlers/fault-handlers.ts')
  // `getProxies` takes a workbench like a handler factory, so it is loaded in the same way.
  const loadProxies = withWorkbench(async () => (await import('./handlers/proxy-handlers.ts')).getProxies)
  return faultHandlers(async connection => {
    // Faults are injected by the local cluster, or by the proxy in front of another cluster.
    const faultTarget = connection === 'local' ? context.host : (await loadProxies(context)).of(connection)
    return faultTarget?.faults
  })
}

const loadAppHandlers = withWorkbench(async () => (await import('./handlers/app-handlers.ts')).appHandlers)
const loadClusterHandlers = withWorkbench(async () => (await import('./handlers/cluster-handlers.ts')).clusterHandlers)
const loadFileHandlers = withWorkbench(async () => (await import('./handlers/file-handlers.ts')).fileHandlers)
const loadMonitoringHandlers = withWorkbench(async () => (await import('./handlers/monitoring-handlers.ts')).monitoringHandlers)
const loadRecordHandlers = withWorkbench(async () => (await import('./handlers/record-handlers.ts')).recordHandlers)

/** Loads the handlers for each prefix of the contract. This does not compile if an operation has no handler. */
const loaders: { readonly [P in Exclude<Prefix, 'testCluster'>]: Loader<HandlersOf<P>> } = {
  access: withWorkbench(async () => (await import('./handlers/access-handlers.ts')).accessHandlers),
  app: loadAppHandlers,
  applications: loadMonitoringHandlers,
  cluster: loadClusterHandlers,
  connect: withWorkbench(async () => (await import('./handlers/connect-handlers.ts')).connectHandlers),
  connections: loadAppHandlers,
  deadLetters: withWorkbench(async () => (await import('./handlers/dead-letter-handlers.ts')).deadLetterHandlers),
  decoders: loadAppHandlers,
  directories: loadFileHandlers,
  drafts: loadAppHandlers,
  faults: oncePer(loadFaultHandlers),
  findings: withWorkbench(async () => (await import('./handlers/finding-handlers.ts')).findingHandlers),
  groups: withWorkbench(async () => (await import('./handlers/group-handlers.ts')).groupHandlers),
  health: loadMonitoringHandlers,
  keys: withWorkbench(async () => (await import('./handlers/key-handlers.ts')).keyHandlers),
  labs: withWorkbench(async () => (await import('./handlers/learning-handlers.ts')).loadLabHandlers),
  local: withContext(async () => (await import('./handlers/local-handlers.ts')).localHandlers),
  marks: loadAppHandlers,
  masking: loadRecordHandlers,
  metadata: loadFileHandlers,
  proxy: withWorkbench(async () => (await import('./handlers/proxy-handlers.ts')).proxyHandlers),
  records: loadRecordHandlers,
  registry: withWorkbench(async () => (await import('./handlers/registry-handlers.ts')).registryHandlers),
  sampleShop: withWorkbench(async () => (await import('./handlers/learning-handlers.ts')).shopHandlers),
  saved: withWorkbench(async () => (await import('./handlers/saved-handlers.ts')).savedHandlers),
  scenarios: withWorkbench(async () => (await import('./handlers/learning-handlers.ts')).scenarioHandlers),
  schemas: loadAppHandlers,
  settings: loadAppHandlers,
  slices: withWorkbench(async () => (await import('./handlers/slice-handlers.ts')).sliceHandlers),
  snapshots: withContext(async () => (await import('./handlers/snapshot-handlers.ts')).snapshotHandlers),
  storage: loadFileHandlers,
  timeline: loadMonitoringHandlers,
  topics: loadClusterHandlers,
  trace: loadRecordHandlers,
  transactions: withWorkbench(async () => (await import('./handlers/transaction-handlers.ts')).transactionHandlers),
  transfer: loadRecordHandlers,
  wire: loadMonitoringHandlers,
}
