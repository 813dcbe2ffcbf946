import { resolve, join } from 'node:path'
import { app } from 'electron'
import { createHash } from 'node:crypto'
import { mkdirSync, statSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { dataDirectoryOf } from '../app/data-directory.ts'
import type { AppOptions } from '../app/running-app.ts'
import { ownProgram } from '../base/process/installation.ts'
import { isClusterLink, type WindowRequest } from './launch-request.ts'

/** The request that a second instance sends to the running one. */
export interface SecondInstanceRequest {
  /** Bootstrap servers (`HOST:PORT,…`) of the cluster to show. */
  readonly open: string | null
  /** The id of a saved connection to show. */
  readonly connection: string | null
  /** Options that only take effect at startup. */
  readonly options: readonly string[]
}

/**
 * Tries to lock a resource, such as a data directory, for this instance. If another instance of this user holds the lock, that instance
 * receives `requestForOther`, and the result is false.
 *
 * Electron has only one lock, in its `userData` folder. To get a lock per resource, `userData` briefly points to a folder that is named
 * after the resource. That folder must be local: on a network drive, a lock that another machine left behind would stay forever.
 */
function acquireInstanceLock(resource: string, requestForOther: SecondInstanceRequest): boolean {
  const profile = app.getPath('userData')
  const name = createHash('sha256').update(`${profile}\0${resource}`).digest('hex').slice(0, 16)
  const folder = createLockFolder(name)
  // Without a folder, continue unlocked. The data directory is still protected by a lock of its own.
  if (folder === undefined) return true
  app.setPath('userData', folder)
  try {
    return app.requestSingleInstanceLock({ ...requestForOther })
  } finally {
    app.setPath('userData', profile)
  }
}

/** Undefined if the folder cannot be created or belongs to another user. */
function createLockFolder(name: string): string | undefined {
  const { uid } = userInfo()
  const runtimeFolder = process.env['XDG_RUNTIME_DIR'] ?? join(tmpdir(), `brokerbench-${uid}`)
  const folder = join(runtimeFolder, 'brokerbench', name)
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    // Windows has no user ids, and reports -1.
    return uid === -1 || statSync(folder).uid === uid ? folder : undefined
  } catch {
    return undefined
  }
}

export interface Claim {
  /** False if another instance is already running. That instance has been told to show its window. */
  readonly isFirst: boolean
  readonly secondInstances: SecondInstanceRequests
}

/** Requests from further launches of the app, and from links on macOS, while this instance is running. */
export interface SecondInstanceRequests {
  /** Calls the listener immediately for requests that have already arrived. */
  onRequest(listener: (request: SecondInstanceRequest) => void): void
}

/**
 * Decides whether this launch becomes an instance of the app, or hands its request to a running one.
 * - There is one instance per data directory, which runs the local cluster.
 * - `--open HOST:PORT` is handed to that instance if it is running, and otherwise starts one that shows only other clusters.
 * - `--open` with a log directory gets one instance per log directory, because that is read without a cluster.
 */
export function claimInstance(
  options: Pick<AppOptions, 'dataDirectory' | 'open'>,
  { open, connection, args }: WindowRequest,
  isEnding: () => boolean,
): Claim {
  const dataDirectory = dataDirectoryOf(options)
  const requestForOther = { open: open ?? null, connection: connection ?? null, options: args }
  const secondInstances = collectSecondInstanceRequests(isEnding)
  if (options.open?.kind === 'directory')
    return { isFirst: acquireInstanceLock(`folder ${resolve(options.open.path)}`, requestForOther), secondInstances }
  const isFirstForCluster = acquireInstanceLock(`cluster ${dataDirectory}`, requestForOther)
  if (!isFirstForCluster || options.open === undefined) return { isFirst: isFirstForCluster, secondInstances }
  // This instance will not run the local cluster, so it leaves that lock to a later launch.
  app.releaseSingleInstanceLock()
  return { isFirst: acquireInstanceLock(`other clusters ${dataDirectory}`, requestForOther), secondInstances }
}

function collectSecondInstanceRequests(isEnding: () => boolean): SecondInstanceRequests {
  let listener: ((request: SecondInstanceRequest) => void) | undefined
  const waiting: SecondInstanceRequest[] = []
  const deliver = (request: SecondInstanceRequest) => (listener === undefined ? void waiting.push(request) : listener(request))
  // macOS passes links as events instead of arguments. The one that has started the app arrives before the app is ready.
  app.on('open-url', (event, link) => {
    event.preventDefault()
    if (isClusterLink(link) && !isEnding()) deliver({ open: link, connection: null, options: [] })
  })
  app.on('second-instance', (_event, argv, _folder, request) => {
    // If the app is shutting down, relaunch it afterwards, so that the user need not wait for the brokers to stop.
    if (isEnding()) app.relaunch({ args: argv.slice(1), execPath: ownProgram() })
    else deliver(request as SecondInstanceRequest)
  })
  return {
    onRequest(next) {
      listener = next
      for (const request of waiting.splice(0)) next(request)
    },
  }
}
