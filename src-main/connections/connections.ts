// Holds the app's connections to clusters. A connection is put together from three stores: its profile (name, bootstrap servers, security),
// the addresses of its services (Kafka Connect, AWS Glue) and its secrets. Its `kind` is `local` for the built-in cluster, `foreign` for
// any other cluster, `directory` for a broker's log directory, and `practice` for the cluster of a lab.
import { resolve } from 'node:path'
import { randomBytes } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { isDeepStrictEqual } from 'node:util'
import { FailureError } from '../contract/failure.ts'
import type { ConnectionView } from '../contract/views/app.ts'
import type { SecretStore } from '../settings/secret-store.ts'
import type { ServiceAddresses } from '../settings/service-addresses.ts'
import type { Settings } from '../settings/settings.ts'
import type { ConnectionProfile } from '../settings/settings-files.ts'
import { directoryEndpoint } from '../log-files/opened-directory.ts'
import type { OpenTarget } from './open-target.ts'
import { storedSecretsView, mergeSecrets, noSecrets, readSecrets, writeSecrets } from './connection-secrets.ts'
import type { ConnectionSecrets, SecretsPatch } from './connection-secrets.ts'
import { notFound, refused } from '../base/failures.ts'
import { watched, type Watched } from '../base/scheduling/watch.ts'

export const localConnection = 'local'
/** The id of the connection that the command line opened. The ids of all other temporary connections start with it. */
export const openedConnection = 'opened'
const connectionsMax = 1_000

/** A connection without `secretsKept`, which tells the UI which secrets are stored for it. */
type BaseConnection = Omit<ConnectionView, 'secretsKept'>
type ConnectionSettings = Omit<ConnectionProfile, 'id'> & Pick<ConnectionView, 'connect' | 'glue'>

/** All connections that the UI can use: the local cluster, then those from the command line, then the saved ones. */
export interface Connections {
  readonly list: Watched<readonly ConnectionView[]>
  /** Throws NOT_FOUND. */
  get(id: string): ConnectionView
  /** Like `get`, for calls that change the cluster. Also throws READ_ONLY. */
  writable(id: string): ConnectionView
  /**
   * A signal for work that keeps changing the cluster. It aborts when the connection is removed or becomes read-only. Also throws
   * READ_ONLY.
   */
  whileWritable(id: string): AbortSignal
  /** A connection with `isKept: false` is dropped when the app exits, like those from the command line. */
  add(profile: ConnectionSettings, secrets: SecretsPatch | null, isKept?: boolean): ConnectionView
  update(id: string, patch: Partial<ConnectionSettings>, secrets?: SecretsPatch | null): ConnectionView
  /** Returns the secrets of a connection. Use them only to create its client. */
  secrets(id: string): ConnectionSecrets
  remove(id: string): void
  /** Updates the address of the local cluster after a broker was added or removed. */
  localMoved(bootstrap: string): void
  /** Adds, replaces or removes the connection of the labs' practice cluster. */
  setPractice(address: Pick<ConnectionView, 'id' | 'bootstrap'> | undefined): void
  /** Reloads what another process has saved. Returns the ids of connections whose clients are out of date. */
  refresh(): readonly string[]
}

export interface ConnectionsOptions {
  readonly settings: Pick<Settings, 'profiles' | 'changeProfiles' | 'connectAddresses' | 'glueAddresses'>
  readonly store: SecretStore
  readonly localBootstrap: string | undefined
  /** The address of the local cluster's schema registry, if there is one. */
  readonly localRegistry?: string | undefined
  /** The target of `brokerbench open`, which is not saved. */
  readonly opened: OpenTarget | undefined
}

export function openConnections(options: ConnectionsOptions): Connections {
  const { store } = options
  const services = createServiceAddressStore(options.settings)
  const listSaved = () => options.settings.profiles().map(profile => ({ ...profile, kind: 'foreign' as const }))
  let unsaved = createStartupConnections(options)
  let practice: BaseConnection[] = []
  const listAll = () => [...unsaved, ...listSaved(), ...practice].map(view => withStoredSettings(view, services, store))
  const list = watched<readonly ConnectionView[]>(listAll())
  const publish = () => list.set(listAll())
  const get = (id: string) => {
    const view = list.value.find(candidate => candidate.id === id)
    if (view === undefined) throw notFound(`there is no connection ${JSON.stringify(id)}`)
    return view
  }
  const getWritable = (id: string) => requireWritable(get(id))
  const writeSignals = createWriteSignals()
  return {
    list,
    get,
    writable: getWritable,
    whileWritable: id => writeSignals.signal(getWritable(id)),
    secrets: id => (list.value.some(view => view.id === id) ? readSecrets(store, id) : noSecrets),
    add({ connect, glue, ...profile }, secrets, isKept = true) {
      if (list.value.length >= connectionsMax)
        throw refused(`there are already ${connectionsMax} connections, which is the limit`)
      const id = `${isKept ? '' : `${openedConnection}-`}${randomBytes(9).toString('base64url')}`
      const added = { ...profile, id, bootstrap: [...profile.bootstrap] }
      services.write(id, { connect, glue })
      writeSecrets(store, id, mergeSecrets(noSecrets, secrets))
      // Saved last, because other processes show the connection from then on.
      if (isKept) options.settings.changeProfiles(profiles => [...profiles.filter(other => other.id !== id), added])
      else unsaved = [...unsaved, { ...added, kind: 'foreign' }]
      publish()
      return get(id)
    },
    update(id, { connect, glue, ...patch }, secrets) {
      rejectImmutableChanges(get(id), patch)
      services.write(id, { connect, glue })
      if (secrets !== undefined) writeSecrets(store, id, mergeSecrets(readSecrets(store, id), secrets))
      const changes = Object.fromEntries(Object.entries(patch).filter(([, value]) => value !== undefined))
      unsaved = unsaved.map(candidate => (candidate.id === id ? { ...candidate, ...changes } : candidate))
      updateSavedProfile(options.settings, id, changes)
      publish()
      const next = get(id)
      if (next.readOnly) writeSignals.end(next)
      return next
    },
    remove(id) {
      const view = get(id)
      if (view.kind === 'local' || view.kind === 'practice') throw refused(`the ${view.kind} cluster cannot be removed`)
      unsaved = unsaved.filter(candidate => candidate.id !== id)
      options.settings.changeProfiles(profiles => profiles.filter(profile => profile.id !== id))
      services.write(id, { connect: null, glue: null })
      writeSecrets(store, id, noSecrets)
      publish()
      writeSignals.end(view)
    },
    refresh() {
      for (const shared of [store, options.settings.connectAddresses, options.settings.glueAddresses]) shared.refresh?.()
      return replaceList(list, listAll(), writeSignals)
    },
    setPractice(address) {
      practice = address === undefined ? [] : [{ ...practiceSettings, ...address }]
      publish()
    },
    localMoved(bootstrap) {
      unsaved = unsaved.map(it => (it.id === localConnection ? { ...it, bootstrap: bootstrap.split(',') } : it))
      publish()
    },
  }
}

function updateSavedProfile(settings: ConnectionsOptions['settings'], id: string, changes: object): void {
  if (settings.profiles().some(profile => profile.id === id))
    settings.changeProfiles(profiles => profiles.map(profile => (profile.id === id ? { ...profile, ...changes } : profile)))
}

const practiceSettings = {
  name: 'Practice cluster',
  kind: 'practice',
  readOnly: true,
  colour: null,
  security: null,
  registry: null,
} as const

type Services = Pick<ConnectionView, 'connect' | 'glue'>

/** The addresses of Kafka Connect and AWS Glue, which are stored apart from the connections. `write` skips undefined ones. */
function createServiceAddressStore(settings: ConnectionsOptions['settings']) {
  const connectAddresses = withMemoryForUnsaved(settings.connectAddresses)
  const glueAddresses = withMemoryForUnsaved(settings.glueAddresses)
  return {
    read(id: string): Services {
      const glue = glueAddresses.read(id)
      return { connect: connectAddresses.read(id), ...(glue === null ? {} : { glue }) }
    },
    write(id: string, { connect, glue }: Services): void {
      if (connect !== undefined) connectAddresses.write(id, connect)
      if (glue !== undefined) glueAddresses.write(id, glue)
    },
  }
}

const withStoredSettings = (
  view: BaseConnection,
  services: ReturnType<typeof createServiceAddressStore>,
  store: SecretStore,
): ConnectionView => ({
  ...view,
  ...services.read(view.id),
  secretsKept: storedSecretsView(store, readSecrets(store, view.id)),
})

/** Replaces the list and aborts writes that are no longer allowed. Returns the ids of connections that were removed or must reconnect. */
function replaceList(
  list: Connections['list'],
  next: readonly ConnectionView[],
  writeSignals: ReturnType<typeof createWriteSignals>,
): string[] {
  const before = list.value
  if (isDeepStrictEqual(before, next)) return []
  list.set(next)
  const nextById = new Map(next.map(view => [view.id, view]))
  for (const view of before) {
    const isStillWritable = nextById.get(view.id)?.readOnly === false
    if (!isStillWritable) writeSignals.end(view)
  }
  const pickClientSettings = (view?: ConnectionView) =>
    view && withoutNulls([view.bootstrap, view.route, view.security, view.registry, view.glue, view.secretsKept])
  return before
    .filter(view => !isDeepStrictEqual(pickClientSettings(view), pickClientSettings(nextById.get(view.id))))
    .map(view => view.id)
}

/** A field that was saved as null may be missing when it is read back. That does not count as a change. */
const withoutNulls = (value: unknown): unknown => JSON.parse(JSON.stringify(value, (_key, part: unknown) => part ?? undefined))

function rejectImmutableChanges({ kind }: ConnectionView, patch: Partial<ConnectionSettings>): void {
  if (kind === 'practice') throw refused('the connection to the practice cluster cannot be changed')
  if (kind === 'local' && patch.readOnly === true) throw refused('the local cluster cannot be made read-only')
  if (kind === 'local' && (patch.bootstrap !== undefined || patch.security !== undefined))
    throw refused('the address of the local cluster cannot be changed here')
  if (kind !== 'foreign' && patch.route) throw refused('only a connection to another cluster can have a tunnel')
  if (kind === 'directory' && patch.readOnly === false) throw refused('a log directory is always read-only')
}

/** Keeps the service addresses of temporary connections in memory only, because such an id may mean another cluster next time. */
function withMemoryForUnsaved<Address>(saved: ServiceAddresses<Address>): ServiceAddresses<Address> {
  const unsaved = new Map<string, Address | null>()
  return {
    read: id => (id.startsWith(openedConnection) ? (unsaved.get(id) ?? null) : saved.read(id)),
    write: (id, address) => (id.startsWith(openedConnection) ? void unsaved.set(id, address) : saved.write(id, address)),
  }
}

function requireWritable(view: ConnectionView): ConnectionView {
  if (!view.readOnly) return view
  throw new FailureError({
    code: 'READ_ONLY',
    message: `the connection ${view.name} is read-only`,
    hint: view.kind === 'practice' ? 'Only its lab can change it.' : 'Allow changes in its connection settings.',
  })
}

/** One abort signal per connection, for work that keeps changing its cluster. */
function createWriteSignals() {
  const controllers = new Map<string, AbortController>()
  return {
    signal({ id }: ConnectionView): AbortSignal {
      const controller = controllers.get(id) ?? new AbortController()
      // Any number of tasks may listen to the signal. Zero turns off Node's warning about too many listeners.
      setMaxListeners(0, controller.signal)
      controllers.set(id, controller)
      return controller.signal
    },
    end({ id, name }: ConnectionView): void {
      controllers.get(id)?.abort(refused(`the connection ${name} has been removed or made read-only in the meantime`))
      controllers.delete(id)
    },
  }
}

/** Returns the connections that exist from the start without being saved: the local cluster and the target of `brokerbench open`. */
function createStartupConnections(options: ConnectionsOptions): BaseConnection[] {
  const { localBootstrap, localRegistry, opened } = options
  const views: BaseConnection[] = []
  if (localBootstrap !== undefined)
    views.push({
      id: localConnection,
      name: 'Local',
      kind: 'local',
      bootstrap: localBootstrap.split(','),
      readOnly: false,
      colour: null,
      security: null,
      registry: localRegistry === undefined ? null : { url: localRegistry, username: null },
    })
  if (opened !== undefined)
    views.push({
      id: openedConnection,
      name: opened.kind === 'cluster' ? (opened.bootstrap[0] ?? '') : resolve(opened.path),
      kind: opened.kind === 'cluster' ? 'foreign' : 'directory',
      bootstrap: opened.kind === 'cluster' ? opened.bootstrap : [`${directoryEndpoint.host}:${directoryEndpoint.port}`],
      readOnly: true,
      colour: null,
      security: null,
      registry: null,
    })
  return views
}
