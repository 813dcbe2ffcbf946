import { messageOf } from '../base/process/process-end.ts'
import type { RunningApp } from '../startup/running-app.ts'
import type { KnownConnections } from './known-connections.ts'
import type { MainWindow } from './main-window.ts'
import type { ShowRequest } from './single-instance.ts'
import { parseOpenTarget } from '../connections/open-target.ts'
import { toLinkHash } from '../shared/cluster-link.ts'
import { connectionHash, pageOfTarget } from './shown-connection.ts'

export interface ShowContext {
  readonly running: RunningApp
  readonly window: MainWindow
  readonly connections: KnownConnections
  /** The options that this instance was started with. */
  readonly args: readonly string[]
}

/** Brings the window to the front and shows what was requested, whether the request has started the app or reached it later. */
export async function handleShowRequest({ open, connection, options }: ShowRequest, context: ShowContext): Promise<void> {
  const { running, window, connections, args } = context
  // `window.show` takes the URL hash of the page to open.
  window.show(connection === null || open !== null ? undefined : connectionHash(connection))
  const hasOtherOptions = open === null && options.length > 0 && options.join(' ') !== args.join(' ')
  if (hasOtherOptions)
    running.notices.add(
      'info',
      'Brokerbench is already running',
      `${options.join(' ')} takes effect at the next start. Quit Brokerbench first.`,
    )
  if (open === null) return
  try {
    const target = parseOpenTarget(open)
    if (target.kind === 'link') window.show(toLinkHash(target.text))
    else window.show(connectionHash(await connections.idOf(open), pageOfTarget(target)))
  } catch (error) {
    running.notices.add('error', `Could not open ${open}`, messageOf(error))
  }
}
