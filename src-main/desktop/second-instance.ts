import { messageOf } from '../base/process/process-end.ts'
import type { RunningApp } from '../app/running-app.ts'
import type { KnownConnections } from './known-connections.ts'
import type { MainWindow } from './main-window.ts'
import type { SecondInstanceRequest } from './single-instance.ts'
import { parseOpenTarget } from '../connections/open-target.ts'
import { connectionHash, pageOfTarget } from './shown-connection.ts'

export interface SecondInstanceContext {
  readonly running: RunningApp
  readonly window: MainWindow
  readonly connections: KnownConnections
  /** The options that this instance was started with. */
  readonly args: readonly string[]
}

/** Brings the window to the front and shows what the second instance requested. */
export async function handleSecondInstance(
  { open, connection, options }: SecondInstanceRequest,
  context: SecondInstanceContext,
): Promise<void> {
  const { running, window, connections, args } = context
  window.show(connection === null ? undefined : connectionHash(connection))
  if (open === null && options.length > 0 && options.join(' ') !== args.join(' '))
    running.notices.add(
      'info',
      'Brokerbench is already running',
      `${options.join(' ')} takes effect at the next start. Quit Brokerbench first.`,
    )
  if (open === null) return
  try {
    window.show(connectionHash(await connections.idOf(open), pageOfTarget(parseOpenTarget(open))))
  } catch (error) {
    running.notices.add('error', `Could not open ${open}`, messageOf(error))
  }
}
