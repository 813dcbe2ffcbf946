// Checks for new releases of the desktop app, and downloads and installs them.
import { isNewer } from '../base/process/installation.ts'
import type { Notices } from '../base/notices.ts'
import { messageOf } from '../base/process/process-end.ts'
import type { DesktopStateStore } from './desktop-state.ts'

const checkIntervalMs = 24 * 60 * 60 * 1_000

export const isCheckDue = (checkedAtMs: number, nowMs: number): boolean =>
  // If the clock was set back, check again instead of waiting for years.
  nowMs - checkedAtMs >= checkIntervalMs || checkedAtMs > nowMs

/** Reads the version from a release address: `…/releases/latest` redirects to `…/releases/tag/v1.2.3`. */
export const parseReleaseVersion = (address: string): string | undefined => /\/v?(\d{1,6}\.\d{1,6}\.\d{1,6})$/.exec(address)?.[1]

/** A newer version and the state of its installation. `manual` means that the app cannot install it. */
export interface Update {
  readonly version: string
  readonly step: 'manual' | 'available' | 'downloading' | 'downloaded' | 'installing'
}

/** Runs after the brokers have stopped, just before the app exits. */
export type ExitStep = () => unknown

export interface Installer {
  /** Resolves with the version that it downloaded and verified. */
  download(): Promise<string>
  /** Performs every step that can fail while the app is still running. The returned step starts the new version. */
  install(version: string): Promise<ExitStep>
}

export interface UpdateParts {
  readonly version: string
  /** Persists whether to check for updates, and when that was last done. */
  readonly stateStore: DesktopStateStore
  readonly notices: Pick<Notices, 'add'>
  readonly nowMs: () => number
  readonly newestVersion: () => Promise<string>
  readonly installer: Installer | undefined
  /** Asks the user whether to install the downloaded version now. */
  readonly wantsRestart: (version: string) => Promise<boolean>
  readonly quit: (lastStep: ExitStep) => void
  readonly onChange: () => void
}

/** None of these methods rejects. A failure becomes a notice, and the step can be retried. */
export interface Updates {
  readonly update: Update | undefined
  /** Checks at most once a day, unless the user has disabled that. Stays silent unless there is a new version. */
  checkIfDue(): Promise<void>
  check(): Promise<void>
  download(): Promise<void>
  install(): Promise<void>
}

/** Nothing is downloaded or installed until the user asks for it. */
export function newUpdates(parts: UpdateParts): Updates {
  const { stateStore, notices, nowMs, installer } = parts
  let update: Update | undefined
  const setUpdate = (version: string, step: Update['step']) => {
    update = { version, step }
    parts.onChange()
  }
  const checkNow = async () => {
    const newest = await parts.newestVersion()
    stateStore.change({ lookedForVersionAtMs: nowMs() })
    if (update !== undefined || !isNewer(newest, parts.version)) return
    setUpdate(newest, installer === undefined ? 'manual' : 'available')
    notices.add('info', `Brokerbench ${newest} is available`, 'Get it from the Help menu.')
  }
  const install = async () => {
    if (update?.step !== 'downloaded' || installer === undefined) return
    const { version } = update
    setUpdate(version, 'installing')
    await installer.install(version).then(parts.quit, (error: unknown) => {
      setUpdate(version, 'available')
      notices.add('error', `Could not install version ${version}`, summarizeError(error))
    })
  }
  return {
    get update() {
      return update
    },
    async checkIfDue() {
      const { looksForVersions: checksForUpdates, lookedForVersionAtMs } = stateStore.value
      if (checksForUpdates && isCheckDue(lookedForVersionAtMs, nowMs())) await checkNow().catch(() => undefined)
    },
    check: () =>
      checkNow().then(
        () => {
          if (update === undefined) notices.add('info', 'Brokerbench is up to date', `You have version ${parts.version}.`)
        },
        (error: unknown) => notices.add('error', 'Could not check for updates', summarizeError(error)),
      ),
    async download() {
      if (update?.step !== 'available' || installer === undefined) return
      const { version } = update
      setUpdate(version, 'downloading')
      try {
        setUpdate(await installer.download(), 'downloaded')
      } catch (error) {
        setUpdate(version, 'available')
        return notices.add('error', `Could not download version ${version}`, summarizeError(error))
      }
      if (await parts.wantsRestart(update.version)) await install()
    },
    install,
  }
}

const reasonsByPattern: readonly (readonly [RegExp, string])[] = [
  [/ERR_CERT_DATE_INVALID/, 'The certificate of the release page has expired, or the clock of this computer is wrong'],
  [/ERR_CERT_/, 'This computer does not trust the certificate of the release page'],
  [/net::ERR_/, 'The release page cannot be reached'],
  [/checksum mismatch/, 'The download is damaged: its checksum does not match the release'],
  [/not signed by|code signature/i, 'Its signature is invalid, or belongs to another application'],
  [/Cannot find channel|status 404/, 'The release has no update for this system'],
  [/EACCES|EROFS|EPERM/, 'The installation folder is not writable'],
  [/^Command \w+ exited/, 'The package could not be installed; see Help › Show Logs'],
]

/** Summarizes an error, because the updater's messages contain stack traces and whole responses. The log has the full text. */
function summarizeError(error: unknown): string {
  const message = messageOf(error)
  const reason = reasonsByPattern.find(([pattern]) => pattern.test(message))?.[1] ?? message.split('\n')[0]?.slice(0, 200)
  return `${reason}. Help › Releases has the installers.`
}
