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
 * Returns true if no other instance of this user has claimed `what` (a data directory, or a folder that is open); this instance
 * claims it then. Otherwise `secondStart` is sent to the other instance. Electron keeps its lock in the profile folder, which all
 * instances share, so each claim gets its own folder for this one call. The folder must be on this machine: on a network drive, a
 * lock that another machine left behind would stay forever.
 */
function acquireInstanceLock(what: string, secondStart: SecondInstanceRequest): boolean {
  const profile = app.getPath('userData')
  const name = createHash('sha256').update(`${profile}\0${what}`).digest('hex').slice(0, 16)
  const folder = lockFolder(name)
  // Continue without this lock: the data directory has its own.
  if (folder === undefined) return true
  app.setPath('userData', folder)
  try {
    return app.requestSingleInstanceLock({ ...secondStart })
  } finally {
    app.setPath('userData', profile)
  }
}

/** Undefined if the folder cannot be created or belongs to another user. */
function lockFolder(name: string): string | undefined {
  const { uid } = userInfo()
  const own = process.env['XDG_RUNTIME_DIR'] ?? join(tmpdir(), `brokerbench-${uid}`)
  const folder = join(own, 'brokerbench', name)
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 })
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
 * Allows one instance per data directory. That instance also shows other clusters, so a start with `--open` gets its own instance
 * only if none is running. A log directory always gets its own instance, because it is read without a cluster.
 */
export function claimInstance(
  options: Pick<AppOptions, 'dataDirectory' | 'open'>,
  { open, connection, args }: WindowRequest,
  isEnding: () => boolean,
): Claim {
  const data = dataDirectoryOf(options)
  const secondStart = { open: open ?? null, connection: connection ?? null, options: args }
  const secondInstances = collectSecondInstanceRequests(isEnding)
  if (options.open?.kind === 'directory')
    return { isFirst: acquireInstanceLock(`folder ${resolve(options.open.path)}`, secondStart), secondInstances }
  const isFirstForCluster = acquireInstanceLock(`cluster ${data}`, secondStart)
  if (!isFirstForCluster || options.open === undefined) return { isFirst: isFirstForCluster, secondInstances }
  app.releaseSingleInstanceLock()
  return { isFirst: acquireInstanceLock(`other clusters ${data}`, secondStart), secondInstances }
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
