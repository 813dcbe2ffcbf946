// Lets a CLI command call the app or `brokerbench serve` while it is running in another process. That process writes `running.json` into
// its data directory, with the port of its *control socket*, a `token` that authenticates requests, and a `proof` that authenticates
// responses. For example, `-b localhost:9092` is resolved to the directory whose `running.json` lists the broker port 9092.
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { describeLogDirectories } from '../../../broker-core/client/admin/log-directories.ts'
import { parseBootstrap } from '../../../broker-core/client/client-options.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { lockFile } from '../../../broker-core/kafka/env/node/disk/disk-lock.ts'
import { readDirectoryIdentity } from '../../api/control/directory-identity.ts'
import { loopback } from '../../base/process/listen-on-loopback.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { temporaryClusterPrefix } from '../../settings/directories.ts'
import { type RunningFile, runningFile, runningFileOf } from '../../settings/running-file.ts'
import type { CommandContext } from '../shell/command.ts'
import { CommandFailure, UsageFailure } from '../shell/failure.ts'
import type { CommandIo } from '../shell/io.ts'
import type { Options } from '../shell/options.ts'
import { hasAddress } from './default-cluster.ts'
import { defaultFolder } from './default-folder.ts'
import type { CallName, InputOf, ItemOf, OutputOf, StreamName } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import {
  type ControlRequest,
  type ControlResponse,
  directoryCheckVersion,
  fromLegacyAnswer,
  toLegacyQuestion,
} from '../../api/control/control-protocol.ts'

/** Runs operations of the contract in another process, through its control socket. */
export interface RunningCluster {
  /** Rejects with the operation's FailureError, or with a CommandFailure if the process does not respond. */
  call<Name extends CallName>(name: Name, input: InputOf<Name>, options?: RequestOptions): Promise<OutputOf<Name>>
  /** Runs a stream to its end, and returns its last item. */
  run<Name extends StreamName>(name: Name, input: InputOf<Name>, options: RequestOptions<ItemOf<Name>>): Promise<ItemOf<Name>>
  /** The URL of the HTTP API for faults. It is read from `running.json`, so it does not prove that the cluster is still running. */
  readonly faultsUrl: string
}

interface RequestOptions<Item = never> {
  /** Cancels the operation. With a signal, there is no timeout. */
  readonly signal?: AbortSignal
  readonly timeoutMs?: number
  readonly onItem?: (item: Item) => void
}

interface LookupOptions {
  /** Used instead of a new client. */
  readonly client?: KafkaClient
  /** What the command needs the cluster for, which error messages mention. Default: findings. */
  readonly purpose?: Purpose
  /** Tells the server who is calling: the CLI, which is the default, or the MCP server. */
  readonly transport?: ControlRequest['transport']
}

/**
 * Parts of two error messages. For a cluster on another machine: "<possible> only where the cluster runs". For one that Brokerbench did
 * not start: "… is not a cluster that you started …, so <impossible>".
 */
const purposeTexts = {
  findings: { possible: 'findings can be read', impossible: 'its clients cannot be seen' },
  faults: { possible: 'faults can be added', impossible: 'it cannot have faults' },
  snapshots: { possible: 'snapshots can be used', impossible: 'it cannot have snapshots' },
} as const

type Purpose = keyof typeof purposeTexts

type Context = Pick<CommandContext<Options>, 'given' | 'io' | 'connect'>

/**
 * Finds the cluster that the command's options name, or else the one in the default data directory. Rejects with a CommandFailure unless
 * the cluster belongs to this user and is running on this computer.
 */
export async function runningCluster(context: Context, options: LookupOptions = {}): Promise<RunningCluster> {
  const { given, io } = context
  const namesLocalConnection = given.connection === 'local' && given['bootstrap-server'] === undefined
  const usesDefaultFolder = !hasAddress(given) || namesLocalConnection
  const folder = usesDefaultFolder ? resolve(defaultFolder(io)) : await findFolderByAddress(context, options)
  return clusterRunningIn(folder, usualAdvice, options.transport)
}

/** Rejects unless the app is running with a cluster. After it has stopped, another program may be listening on its ports. */
export async function requireLocalCluster(io: CommandIo): Promise<Pick<RunningFile, 'registryUrl'>> {
  const folder = resolve(defaultFolder(io))
  const file = readRunningFile(folder)
  if (file.brokerPorts.length === 0) throw notRunning(folder)
  await ping(folder, file)
  return file
}

/** Connects to the cluster with this data directory. `advice` is added to the error if none is running there. */
export function clusterRunningIn(folder: string, advice: string, transport: ControlRequest['transport'] = 'cli'): RunningCluster {
  const file = readRunningFile(folder, advice)
  const endpoint = { folder, file, advice }
  // This implements both `call` and `run`. The result is cast to `never`, so that it fits the result type of any operation.
  async function run(name: string, input: unknown, options: RequestOptions = {}): Promise<never> {
    const request = { name, input, transport }
    if (file.protocolVersion !== undefined) return (await send(endpoint, { request }, options)) as never
    // A server without a protocol version speaks version 1, which takes a `question` instead of a `request`.
    const question = toLegacyQuestion(request)
    if (question === undefined)
      throw new CommandFailure(`the cluster in ${folder} is running an older version of Brokerbench: restart it`)
    return fromLegacyAnswer(request, await send(endpoint, { question }, options)) as never
  }
  return { call: run, run, faultsUrl: file.faultsUrl ?? '' }
}

const usualAdvice = 'start it, or name another one with --bootstrap-server or --data'

const notRunning = (folder: string, advice = usualAdvice): CommandFailure =>
  new CommandFailure(`no cluster is running in ${folder}: ${advice}`)

function readRunningFile(folder: string, advice?: string): RunningFile {
  try {
    return runningFile.parse(JSON.parse(readFileSync(runningFileOf(folder), 'utf8')))
  } catch (error) {
    const isDenied = ['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')
    if (!isDenied) throw notRunning(folder, advice)
    throw new CommandFailure(`the cluster in ${folder} belongs to another user, and only its owner may use it without an address`)
  }
}

/**
 * Finds the data directory of the cluster at the command's address. Tries the default and temporary directories first, which needs neither
 * credentials nor a running broker. If none of them has the address's port, asks a broker for its log directory.
 */
async function findFolderByAddress({ given, io, connect: newClient }: Context, options: LookupOptions): Promise<string> {
  const { purpose = 'findings' } = options
  let { client } = options
  const getClient = async () => {
    client ??= await newClient()
    return client
  }
  const bootstrapText = given['bootstrap-server']
  const addresses = bootstrapText === undefined ? (await getClient()).settings.bootstrap : parseAddresses(bootstrapText)
  const addressList = addresses.map(({ host, port }) => `${host}:${port}`).join(',')
  const isOnThisComputer = addresses.every(({ host }) => /^(localhost|127\.0\.0\.1|::1)$/i.test(host))
  if (!isOnThisComputer) throw remoteClusterFailure(addressList, purpose)
  const hasPort = (folder: string) => {
    const brokerPorts = undefinedOnError(() => readRunningFile(folder).brokerPorts) ?? []
    return addresses.some(({ port }) => brokerPorts.includes(port))
  }
  for (const folder of listUsualFolders(io).filter(hasPort)) if (await isResponding(folder)) return folder
  const brokerFolder = await fetchBrokerFolder(await getClient())
  if (brokerFolder !== undefined && hasPort(brokerFolder)) return brokerFolder
  throw unknownClusterFailure(addressList, purpose)
}

const remoteClusterFailure = (addressList: string, purpose: Purpose): CommandFailure =>
  new CommandFailure(
    `${purposeTexts[purpose].possible} only where the cluster runs: write localhost there, in place of ${addressList}`,
  )

function unknownClusterFailure(addressList: string, purpose: Purpose): CommandFailure {
  const proxyAdvice = purpose === 'snapshots' ? '' : '; if not, put brokerbench proxy in front of it'
  return new CommandFailure(
    `${addressList} is not a cluster that you started with the app, brokerbench serve or startCluster, so ${purposeTexts[purpose].impossible}. If it is, name its directory with --data${proxyAdvice}`,
  )
}

function parseAddresses(bootstrapText: string) {
  try {
    return parseBootstrap(bootstrapText)
  } catch (error) {
    throw new UsageFailure(`--bootstrap-server: ${messageOf(error)}`)
  }
}

/** Any user can create a temporary directory that claims a port, so only this user's directories count. */
function listUsualFolders(io: CommandIo): string[] {
  const temporaryClusterNames =
    undefinedOnError(() => readdirSync(tmpdir()))?.filter(name => name.startsWith(temporaryClusterPrefix)) ?? []
  const isOwnedByUser = (folder: string) =>
    process.getuid === undefined || undefinedOnError(() => statSync(folder).uid) === process.getuid()
  return [defaultFolder(io), ...temporaryClusterNames.map(name => join(tmpdir(), name)).filter(isOwnedByUser)]
}

/** Asks the bootstrap brokers for their log directory, and returns its parent, which is the cluster's data directory. */
async function fetchBrokerFolder(client: KafkaClient): Promise<string | undefined> {
  const ports = client.settings.bootstrap.map(it => it.port)
  const bootstrapBrokers = [...client.cluster().brokers.values()].filter(it => ports.includes(it.port))
  // With an empty list of topics, a response has only the directories, without their partitions.
  const responses = bootstrapBrokers.map(({ nodeId }) => describeLogDirectories(client, { brokerIds: [nodeId], topics: [] }))
  const [firstLogDirectory] = await Promise.any(responses).catch(() => [])
  return firstLogDirectory && dirname(firstLogDirectory.path)
}

/** A `running.json` does not prove that its cluster is running: a killed one leaves the file behind, and another may have its ports. */
async function isResponding(folder: string): Promise<boolean> {
  try {
    return (await ping(folder, readRunningFile(folder))) === true
  } catch {
    return false
  }
}

/** Resolves with true if the server responds. Every protocol version understands this message. */
const ping = (folder: string, file: RunningFile): Promise<unknown> =>
  send({ folder, file, advice: usualAdvice }, { question: { name: 'ping' } })

interface Endpoint {
  readonly folder: string
  readonly file: RunningFile
  readonly advice: string
}

/** Sends one line of JSON, passes the items of a stream to `onItem`, and returns the final result. */
async function send({ folder, file, advice }: Endpoint, message: object, options: RequestOptions = {}): Promise<unknown> {
  const { timeoutMs = 30_000, signal = AbortSignal.timeout(timeoutMs), onItem } = options
  // The server compares this with its own data directory, and rejects requests that come from a copy of that directory.
  const directoryIdentity = readDirectoryIdentity(folder)
  if (directoryIdentity === undefined || isCopiedDirectory(folder, file)) throw notRunning(folder, advice)
  const socket = connect({ host: loopback, port: file.port, signal })
  socket.write(`${JSON.stringify({ token: file.token, directory: directoryIdentity, ...message })}\n`)
  for await (const line of readLines(socket)) {
    const response = undefinedOnError(() => JSON.parse(line) as ControlResponse | null)
    // Without the proof, some other program is listening on this port.
    if (response?.proof !== file.proof) break
    // The server runs in another directory, from which this `running.json` was copied.
    if (response.servedDirectory !== undefined)
      throw notRunning(`${folder} (its running.json is from the one in ${response.servedDirectory})`, advice)
    if (response.error !== undefined) throw new FailureError(response.failure ?? { code: 'REFUSED', message: response.error })
    if (!('item' in response)) return response.answer
    onItem?.(response.item as never)
  }
  // No result has arrived.
  const wasCancelled = options.signal?.aborted === true
  if (wasCancelled) throw new CommandFailure('stopped: the cluster is undoing the unfinished work')
  const hasTimedOut = signal.aborted
  if (hasTimedOut) throw new CommandFailure(`the cluster in ${folder} did not respond within ${timeoutMs / 1_000} s`)
  throw notRunning(folder, advice)
}

/**
 * A copy of a data directory has the `running.json` of the original, so its commands would reach the original's server. Newer servers
 * detect that themselves, so this returns false for them. With an older server, it tries to lock the directory. A running server holds the
 * lock of its own directory, so if locking succeeds, this must be a copy.
 */
function isCopiedDirectory(folder: string, { protocolVersion = 1 }: RunningFile): boolean {
  if (protocolVersion >= directoryCheckVersion) return false
  const lock = undefinedOnError(() => lockFile(join(folder, '.lock')))
  lock?.release()
  return lock !== undefined
}

/** Ends without an error if the connection fails. */
async function* readLines(socket: Socket): AsyncGenerator<string, void> {
  let partialLine = ''
  try {
    for await (const chunk of socket.setEncoding('utf8')) {
      const lines = `${partialLine}${chunk as string}`.split('\n')
      partialLine = lines.pop() ?? ''
      yield* lines
    }
    yield partialLine
  } catch {
    // The caller reports that no response has arrived.
  }
}

function undefinedOnError<T>(action: () => T): T | undefined {
  try {
    return action()
  } catch {
    return undefined
  }
}
