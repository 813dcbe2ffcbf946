import { resolve, join } from 'node:path'
import { app } from 'electron'
import { createHash } from 'node:crypto'
import { mkdirSync, statSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { ownProgram } from '../base/process/installation.ts'
import { isClusterLink, type WindowRequest } from './launch-request.ts'

/** What a launch of the app, or a link on macOS, asks the app to show. A second instance sends it to the running one. */
export interface ShowRequest {
  /** A link, the bootstrap servers (`HOST:PORT,…`) of a cluster, or a log directory. */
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
function acquireInstanceLock(resource: string, requestForOther: ShowRequest): boolean {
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

const toShowRequest = ({ open, connection, args }: WindowRequest): ShowRequest => ({
  open: open ?? null,
  connection: connection ?? null,
  options: args,
})

/**
 * Returns whether this launch becomes an instance of the app. Otherwise its request has been handed to the running one.
 * There is one instance per data directory, and one per log directory, because that is read without a cluster.
 */
export function claimInstance(dataDirectory: string, logDirectory: string | undefined, launch: WindowRequest): boolean {
  const resource = logDirectory === undefined ? `cluster ${dataDirectory}` : `folder ${resolve(logDirectory)}`
  return acquireInstanceLock(resource, toShowRequest(launch))
}

/** The requests of this launch, of further launches, and of links on macOS. */
export interface ShowRequests {
  /** The last link that macOS has passed so far. */
  readonly lastLink: string | undefined
  /** Calls the listener immediately for this launch, and then for the requests that have already arrived. */
  onRequest(launch: WindowRequest, listener: (request: ShowRequest) => void): void
}

/** Call this before Electron is ready, or the link that has started the app on macOS may be missed. */
export function collectShowRequests(isEnding: () => boolean): ShowRequests {
  let listener: ((request: ShowRequest) => void) | undefined
  let lastLink: string | undefined
  const waiting: ShowRequest[] = []
  const deliver = (request: ShowRequest) => (listener === undefined ? void waiting.push(request) : listener(request))
  // macOS passes links as events instead of arguments.
  app.on('open-url', (event, link) => {
    event.preventDefault()
    if (!isClusterLink(link) || isEnding()) return
    lastLink = link
    deliver({ open: link, connection: null, options: [] })
  })
  app.on('second-instance', (_event, argv, _folder, request) => {
    // If the app is shutting down, relaunch it afterwards, so that the user need not wait for the brokers to stop.
    if (isEnding()) app.relaunch({ args: argv.slice(1), execPath: ownProgram() })
    else deliver(request as ShowRequest)
  })
  return {
    get lastLink() {
      return lastLink
    },
    onRequest(launch, next) {
      listener = next
      // A plain launch already has its window, which must not take the focus a second time.
      if (launch.open !== undefined || launch.connection !== undefined) next(toShowRequest(launch))
      for (const request of waiting.splice(0)) next(request)
    },
  }
}
