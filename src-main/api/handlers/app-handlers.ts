import { X509Certificate } from 'node:crypto'
import { join, isAbsolute, normalize } from 'node:path'
import { homedir } from 'node:os'
import { practiceConnectionPrefix } from '../../contract/limits.ts'
import type { AppInfo } from '../../contract/views/app.ts'
import type { Settings } from '../../settings/settings.ts'
import { clientSecurity, mergeSecrets, noSecrets, withDecryptedKey } from '../../connections/connection-secrets.ts'
import { localConnection, openedConnection, type Connections } from '../../connections/connections.ts'
import { badInput, refused } from '../../base/failures.ts'
import type { Handlers, HandlersOf } from '../../base/calls/handlers.ts'
import { glueAddress, testGlue } from '../../connections/registry/glue.ts'
import { registryAddress, testRegistry } from '../../connections/registry/registry-settings.ts'
import { connectAddress, testConnect } from '../../connections/kafka-connect/connect-client.ts'
import { testConnection } from '../../connections/test-connection.ts'
import { openTunnel } from '../../connections/tunnels/open-tunnel.ts'
import type { KeyStoreContents } from '../../contract/views/pasted.ts'
import { readKeyStore, type StoreContents } from '../../connections/key-store.ts'
import { readLocalFile } from '../../connections/pasted/local-file.ts'
import { type Workbench, historyName } from '../workbench.ts'
import { getWorkerPool } from '../worker-pool.ts'
import { openTopicMarks, type TopicMarkStore } from '../../settings/topic-marks.ts'
import { openProduceDrafts, type ProduceDrafts } from '../../settings/produce-drafts.ts'
import type { DecoderFiles } from '../../settings/decoder-files.ts'
import type { SharedWorker } from '../workers/shared-worker.ts'
import { oncePer } from '../../base/once.ts'
import { watched } from '../../base/scheduling/watch.ts'

/**
 * Handlers for the UI's calls about the app itself: settings, connections, custom decoders, and the user's notes on topics.
 * A `watch` call returns a stream: `read(signal)` yields the current value, and then each change until the signal aborts.
 */
export function appHandlers(
  workbench: Workbench,
): HandlersOf<'app' | 'settings' | 'schemas' | 'connections' | 'decoders' | 'marks' | 'drafts'> {
  // `connections` stores the settings of each connection, and `clusters` holds the Kafka client for each.
  const { notices, settings, connections, clusters } = workbench
  const { schemaFolder, sharedWorker } = getWorkerPool(workbench)
  const info = describeApp(workbench)
  const favouritesAndNotes = openTopicMarks(join(workbench.dataDirectory, 'topic-notes.json'), settings, workbench.reportProblem)
  // Opened on demand, so that an unreadable file affects only the drafts.
  const getDrafts = oncePer(({ dataDirectory, reportProblem }: Workbench) =>
    openProduceDrafts(join(dataDirectory, 'drafts.json'), reportProblem),
  )
  // Notes and drafts are stored under this name, which stays the same across restarts. For a saved connection, it is the id.
  const getClusterName = (id: string) => historyName(connections.get(id))
  return {
    ...decoderHandlers(workbench.decoders, sharedWorker),
    ...favouriteAndNoteHandlers(favouritesAndNotes, getClusterName),
    ...draftHandlers(() => getDrafts(workbench), getClusterName),
    'app.info': () => Promise.resolve(info),
    'app.prepareWorker'() {
      sharedWorker.prepare()
      return Promise.resolve(null)
    },
    'app.notices': (_input, { signal }) => notices.read(signal),
    'app.chooseFolder': () =>
      workbench.chooseFolder?.() ??
      Promise.reject(refused('a browser cannot choose a folder on this computer', 'Type its path.')),
    'settings.read': () => Promise.resolve(settings.preferences()),
    async 'settings.write'(patch) {
      const next = changeSettings(settings, patch)
      if (patch.schemaFolder !== undefined) await schemaFolder.use(next.schemaFolder)
      return next
    },
    'schemas.watch': (_input, { signal }) => schemaFolder.view.read(signal),
    // The practice cluster is a temporary second cluster that the app runs for learning. It is listed only on request.
    'connections.watch': (input, { signal }) =>
      input?.includesPractice === true ? connections.list.read(signal) : watchWithoutPractice(connections, signal),
    'connections.add': async ({ secrets, isKept: outlastsRestart, ...profile }) =>
      connections.add(profile, (await withDecryptedKey(secrets)) ?? null, outlastsRestart),
    async 'connections.update'({ connection, secrets, ...patch }) {
      const view = connections.update(connection, omitUndefined(patch), await withDecryptedKey(secrets))
      const clientSettings = [patch.bootstrap, patch.route, patch.security, patch.registry, patch.glue]
      const needsNewClient = changesClientSecrets(secrets) || clientSettings.some(it => it !== undefined)
      // Closes the connection's client. The next call creates one with the new settings.
      if (needsNewClient) await clusters.forget(connection)
      return view
    },
    async 'connections.remove'({ connection }) {
      connections.remove(connection)
      await clusters.remove(connection)
      getDrafts(workbench).forget(connection)
      return null
    },
    // A connection is blocked if its address leads to another cluster id than before. With this call, the user accepts the new cluster.
    'connections.acceptCluster': ({ connection, clusterId }) => clusters.accept(connection, clusterId).then(() => null),
    ...connectionImportHandlers,
    async *'connections.audit'({ connection }, { signal }) {
      yield* (await workbench.auditLog()).read(connection, signal)
    },
    async 'connections.test'(input, { signal }) {
      // Testing a saved connection also lets it log in again if it was blocked. `connection` is null if it has not been saved yet.
      if (input.connection !== null) await clusters.retry(input.connection)
      return await testAllServices(input, connections, signal)
    },
  }
}

/**
 * Whether the patch changes a secret of the Kafka client, which then has to be replaced. Kafka Connect's secrets don't count: the
 * client doesn't use them, and replacing it would interrupt the charts and the sample applications.
 */
function changesClientSecrets(secretsPatch: object | null | undefined): boolean {
  const removesAllSecrets = secretsPatch === null
  return removesAllSecrets || Object.keys(secretsPatch ?? {}).some(name => !name.startsWith('connect'))
}

async function* watchWithoutPractice({ list }: Connections, signal: AbortSignal) {
  for await (const all of list.read(signal)) yield all.filter(it => it.kind !== 'practice')
}

/** Tests the brokers, the registries and Kafka Connect. The test opens its own tunnel, because its settings may not be saved yet. */
async function testAllServices(
  input: Parameters<Handlers['connections.test']>[0],
  connections: Connections,
  signal: AbortSignal,
) {
  const { bootstrap, security, secrets, connection, registry, connect, glue } = input
  const savedSecrets = connection === null ? noSecrets : connections.secrets(connection)
  const allSecrets = mergeSecrets(savedSecrets, (await withDecryptedKey(secrets)) ?? undefined)
  // `route` has the tunnel's settings. If the caller omits them, the saved ones apply, so that a saved password is never sent directly.
  const savedTunnelSettings = connections.list.value.find(it => it.id === connection)?.route
  const tunnelSettings = input.route === undefined ? savedTunnelSettings : input.route
  const tunnel = tunnelSettings ? openTunnel(tunnelSettings, allSecrets, { bootstrap }) : undefined
  try {
    const registryEndpoint = registryAddress(registry ?? null, security, allSecrets, tunnel?.forClients)
    const connectEndpoint = connectAddress(connect ?? null, security, allSecrets, tunnel?.forClients)
    const stepsByService = await Promise.all([
      testConnection(bootstrap, signal, clientSecurity(security, allSecrets), tunnel),
      ...(registryEndpoint === null ? [] : [testRegistry(registryEndpoint, signal)]),
      ...(glue ? [testGlue(glueAddress(glue, clientSecurity(security, allSecrets)), signal)] : []),
      ...(connectEndpoint === null ? [] : [testConnect(connectEndpoint, signal)]),
    ])
    return stepsByService.flat()
  } finally {
    tunnel?.close()
  }
}

function describeApp({
  host: localCluster,
  dataDirectory,
  version,
  door: desktopOrBrowser,
  runtime,
  startedAtMs,
  connections,
}: Workbench): AppInfo {
  const allConnections = connections.list.value
  // The app was started either with its local cluster, or with a cluster or log directory that the command line names.
  const startupConnection = allConnections.find(it => it.id === localConnection || it.id === openedConnection)
  const firstConnection = startupConnection ?? allConnections.find(it => it.kind !== 'practice')
  return {
    name: 'Brokerbench',
    version,
    door: desktopOrBrowser,
    runtime,
    startedAtMs,
    platform: process.platform,
    dataDirectory: localCluster === undefined ? null : dataDirectory,
    hasLocalCluster: localCluster !== undefined,
    firstConnection: firstConnection?.id ?? null,
  }
}

function changeSettings(settings: Settings, patch: Parameters<Settings['change']>[0]) {
  try {
    return settings.change(patch)
  } catch (error) {
    if (error instanceof RangeError) throw badInput(error.message)
    throw error
  }
}

type Defined<T> = { [K in keyof T]?: Exclude<T[K], undefined> }

const omitUndefined = <T extends object>(patch: T): Defined<T> =>
  Object.fromEntries(Object.entries(patch).filter(([, value]) => value !== undefined)) as Defined<T>

/** Handlers that fill in the connection form from a pasted client configuration or a key store. Nothing is saved. */
const connectionImportHandlers: Pick<Handlers, 'connections.readSettings' | 'connections.readKeyStore'> = {
  async 'connections.readSettings'({ text, cluster }) {
    const { readConnection } = await import('../../connections/pasted/read-connection.ts')
    return await readConnection(text, readLocalFile, cluster)
  },
  async 'connections.readKeyStore'({ content, passwords }) {
    const bytes = Buffer.from(content, 'base64')
    return toKeyStoreView(await openWithAnyPassword(bytes, passwords))
  },
}

/** Tries each password. If none works, throws the error of the first one, which is the one that the user typed. */
async function openWithAnyPassword(bytes: Buffer, passwords: readonly string[]): Promise<StoreContents> {
  let failure: unknown
  // Without any password, try once with none (null).
  for (const password of passwords.length === 0 ? [null] : passwords) {
    try {
      return await readKeyStore(bytes, password)
    } catch (error) {
      failure ??= error
    }
  }
  throw failure ?? badInput('the file contains no certificate and no key')
}

function toKeyStoreView({ trusted, chain, keyPem }: StoreContents): KeyStoreContents {
  const subject = chain[0] === undefined ? '' : ` of ${readCommonName(chain[0])}`
  const parts = [
    ...(keyPem === null ? [] : [`the private key${subject}`]),
    ...(trusted.length === 0 ? [] : [`${trusted.length} ${trusted.length === 1 ? 'certificate' : 'certificates'} to trust`]),
  ]
  return {
    trustedPem: trusted.length === 0 ? null : trusted.join(''),
    certificatePem: chain.length === 0 ? null : chain.join(''),
    keyPem,
    summary: parts.join(', '),
  }
}

const readCommonName = (pem: string): string =>
  /^CN=(.+)$/m.exec(new X509Certificate(pem).subject)?.[1] ?? 'a certificate without a name'

const isPractice = (connection: string): boolean => connection.startsWith(practiceConnectionPrefix)

/**
 * The user's favourite topics and notes on topics, together called marks. They are stored locally, so they also work on read-only
 * connections. Both handlers throw NOT_FOUND for an unknown connection.
 */
function favouriteAndNoteHandlers(
  store: TopicMarkStore,
  getClusterName: (connection: string) => string,
): Pick<Handlers, 'marks.watch' | 'marks.set'> {
  // A counter that wakes the watchers after each change.
  const changes = watched(0)
  const toStoreKey = (connection: string) => ({ connection, cluster: getClusterName(connection) })
  return {
    async *'marks.watch'({ connection }, { signal }) {
      const key = toStoreKey(connection)
      for await (const _change of changes.read(signal)) yield store.read(key)
    },
    'marks.set'({ connection, topic, isFavourite, note }) {
      if (isPractice(connection)) throw refused('the practice cluster is temporary, so it has no favourites or notes')
      const key = toStoreKey(connection)
      if (isFavourite !== undefined) store.setFavourite(key, topic, isFavourite)
      if (note !== undefined) store.setNote(key, topic, note.trim())
      changes.set(changes.value + 1)
      return Promise.resolve(null)
    },
  }
}

/** The unsent content of each topic's produce form. */
function draftHandlers(getDrafts: () => ProduceDrafts, getClusterName: (connection: string) => string): HandlersOf<'drafts'> {
  return {
    'drafts.read': ({ connection, topic }) => Promise.resolve(getDrafts().read(getClusterName(connection), topic)),
    'drafts.write'({ connection, topic, draft }) {
      if (!isPractice(connection)) getDrafts().write(getClusterName(connection), topic, draft)
      return Promise.resolve(null)
    },
  }
}

/** Handlers for the user's custom decoder files. Only a worker ever loads their code, because this process also runs the brokers. */
function decoderHandlers(files: DecoderFiles, worker: SharedWorker): HandlersOf<'decoders'> {
  return {
    'decoders.watch': (_input, { signal }) => files.list.read(signal),
    async 'decoders.add'(request, context) {
      const path = parseTypedPath(request.path, 'JavaScript')
      // Load the file in the worker first, so that it is only added to the list if that succeeds.
      await worker.call('decoders.add', { path }, context)
      return files.add(path).name
    },
    async 'decoders.remove'({ name }) {
      files.remove(name)
      return await Promise.resolve(null)
    },
  }
}

/** Expands `~`, and removes the quotes that Windows puts around a copied path. Throws BAD_INPUT unless the path is absolute. */
export function parseTypedPath(text: string, fileType: string): string {
  const path = text
    .trim()
    .replace(/^(["'])(.*)\1$/, '$2')
    .replace(/^~(?=[\\/])/, () => homedir())
  if (!isAbsolute(path)) throw badInput(`${path} is not an absolute path`, `Enter the full path of the ${fileType} file.`)
  return normalize(path)
}
