// Gives `doctor` and MCP the contract's operations on the command's cluster. The running app serves them if it can, because it has the
// cluster's history and the keychain. Otherwise the command's own process does.
import type { ControlRequest } from '../../api/control/control-protocol.ts'
import { bridgeTo } from '../../base/calls/handlers.ts'
import { openedConnection } from '../../connections/connections.ts'
import { type CallName, contract, type InputOf, type ItemOf, type OutputOf, type StreamName } from '../../contract/contract.ts'
import { decodeIfEncoded } from '../../contract/encoded-json.ts'
import type { ClusterLink } from '../../shared/cluster-link.ts'
import { type ClusterContext, CommandCluster } from './command-cluster.ts'
import type { OwnWorkbench } from './own-workbench.ts'
import type { AppConnection, ResolvedCluster } from './resolve-cluster.ts'
import { connectToApp } from './running-cluster.ts'

type Input<Name extends CallName | StreamName> = Omit<InputOf<Name>, 'connection'>

interface StreamOptions<Item> {
  readonly onItem?: (item: Item) => void
  /** Ends the stream at the first item for which this is true. */
  readonly until?: (item: Item) => boolean
}

/** The operations on one cluster. They add its `connection` to their input. */
export interface ClusterApi {
  /** For an input that names a second connection. */
  readonly connection: string
  /** False if the command's own process runs the operations. It has none of the app's files, such as the journal of replays. */
  readonly isServedByApp: boolean
  call<Name extends CallName>(name: Name, input: Input<Name>): Promise<OutputOf<Name>>
  /** Returns the last item of a stream. */
  run<Name extends StreamName>(name: Name, input: Input<Name>, options?: StreamOptions<ItemOf<Name>>): Promise<ItemOf<Name>>
  /** False if the cluster's history begins with this command. */
  readonly isSampledByApp: boolean
  /** What a link to this cluster needs. */
  readonly address: Pick<ClusterLink, 'bootstrap' | 'clusterId'>
}

export interface CommandWorkbench {
  /** Looks for the app each time, because it may start or stop while an MCP server is running. */
  open(signal: AbortSignal): Promise<ClusterApi>
  close(): Promise<void>
}

/** `reads` is the transport of the operations that only read, and `writes` that of all others. */
interface Transports {
  readonly reads: ControlRequest['transport']
  readonly writes: ControlRequest['transport']
}

/** A process that runs operations. */
interface Server {
  readonly connection: string
  send(request: ControlRequest, signal: AbortSignal, onItem: (item: never) => void): Promise<unknown>
}

const groupOperations = new Set(['findings.group', 'findings.waiting', 'groups.account'])
const recordHistoryOperations = new Set(['records.explain', 'trace.downstream'])

/** Returns the app that runs an operation best. The command's own process runs it if there is none. */
function chooseApp(
  name: string,
  { host, server, observer, explainer }: ResolvedCluster,
  version: string,
): AppConnection | undefined {
  // A proxy, or an app of another version, may lack these calls.
  const ifSameVersion = (choice: AppConnection | undefined) => (choice?.app.version === version ? choice : server)
  if (groupOperations.has(name)) return ifSameVersion(observer)
  if (recordHistoryOperations.has(name)) return ifSameVersion(explainer)
  return name.startsWith('findings.') && host !== undefined ? observer : server
}

export function createCommandWorkbench(context: ClusterContext, transports: Transports): CommandWorkbench {
  const { version } = context.io
  // A connection may be saved only after an MCP server has started.
  const findCluster = retryOnFailure(() => CommandCluster.find(context))
  const connect = retryOnFailure(async () => await (await findCluster()).connect({ followsAccepted: true }))
  const openOwn = retryOnFailure(async () => {
    const client = await connect()
    return await (await import('./own-workbench.ts')).openOwnWorkbench(await findCluster(), client)
  })

  async function open(signal: AbortSignal): Promise<ClusterApi> {
    const isFirstRequest = findCluster.started() === undefined
    const cluster = await findCluster()
    if (!isFirstRequest) await cluster.findApps()
    const resolved = await cluster.resolveRunning()
    const { host, server } = resolved
    const send = async (name: CallName | StreamName, input: object, until: AbortSignal, onItem: (item: never) => void) => {
      const app = chooseApp(name, resolved, version)
      const { connection, send: sendRequest } = app === undefined ? toServer(await openOwn()) : toAppServer(app)
      const transport = contract[name].writes === false ? transports.reads : transports.writes
      return await sendRequest({ name, input: { ...input, connection }, transport }, until, onItem)
    }
    if (server === undefined && host === undefined) await connect()
    const hostBootstrap = host?.brokerPorts.map(port => `127.0.0.1:${port}`)
    const bootstrap = cluster.saved?.bootstrap ?? hostBootstrap ?? cluster.addresses.map(it => `${it.host}:${it.port}`)
    return {
      connection: server?.connection ?? cluster.saved?.id ?? openedConnection,
      isSampledByApp: chooseApp('groups.account', resolved, version) !== undefined,
      isServedByApp: server !== undefined,
      address: { bootstrap, clusterId: host?.clusterId ?? cluster.clusterId ?? null },
      call: async (name, input) => (await send(name, input, signal, () => undefined)) as never,
      run: (name, input, options = {}) => runStream(signal, options, (until, onItem) => send(name, input, until, onItem)),
    }
  }

  return { open, close: async () => await (await openOwn.started()?.catch(() => undefined))?.close() }
}

const toAppServer = (app: AppConnection): Server => ({
  connection: app.connection,
  send: ({ name, input, transport }, signal, onItem) =>
    connectToApp(app, transport).run(name as StreamName, input as never, { signal, onItem: item => onItem(item as never) }),
})

const toServer = (own: OwnWorkbench): Server => ({
  connection: own.connection,
  async send({ name, input, transport }, signal, onItem) {
    const bridge = bridgeTo(await own.getDispatcher(transport), 'command')
    if (contract[name as CallName].kind === 'call') return await bridge.call(name as CallName, input as never, signal)
    let last: unknown
    for await (const item of bridge.stream(name as StreamName, input as never, signal)) {
      last = decodeIfEncoded(item)
      onItem(last as never)
    }
    signal.throwIfAborted()
    return last
  },
})

async function runStream<Item>(
  signal: AbortSignal,
  { onItem, until }: StreamOptions<Item>,
  send: (signal: AbortSignal, onItem: (item: Item) => void) => Promise<unknown>,
): Promise<Item> {
  const ending = new AbortController()
  let final: { readonly item: Item } | undefined
  const receive = (item: Item) => {
    if (final !== undefined) return
    onItem?.(item)
    if (until?.(item) !== true) return
    final = { item }
    ending.abort()
  }
  const last = await send(AbortSignal.any([signal, ending.signal]), receive).catch((error: unknown) => {
    if (final === undefined) throw error
  })
  return final === undefined ? (last as Item) : final.item
}

/** Keeps the result of the first attempt that succeeds. */
function retryOnFailure<T>(create: () => Promise<T>) {
  let attempt: Promise<T> | undefined
  const get = () => {
    attempt ??= create()
    attempt.catch(() => (attempt = undefined))
    return attempt
  }
  return Object.assign(get, { started: () => attempt })
}
