import { z } from 'zod'
import { savedWindowCharsMax, savedWindowsMax } from '../limits.ts'
import { call, onConnection } from './common.ts'

const openWindow = z.object({
  /** `recent` continues the closed window that was saved last. In a browser, a number that another page is using means `new`. */
  window: z.union([z.number().int().min(1).max(savedWindowsMax), z.enum(['recent', 'new'])]),
})

export type WindowChoice = z.output<typeof openWindow>['window']

export interface OpenedWindow {
  readonly window: number
  /** Null if this window has never been saved. */
  readonly text: string | null
}

export const workspaceCalls = {
  /** Makes the caller the only one that can save this window, until it disconnects or opens another. */
  'workspace.open': call<OpenedWindow>()(openWindow, { writes: false }),
  /** Replaces the caller's window, and responds when it is on disk. Null empties it. */
  'workspace.save': call<null>()(z.object({ text: z.string().max(savedWindowCharsMax).nullable() }), { writes: false }),
  /** The tabs that were left on a temporary connection to this connection's address, as the text of a window. */
  'workspace.addressTabs': call<string | null>()(onConnection, { writes: false }),
  /** Confirms that a window has saved those tabs. */
  'workspace.clearAddressTabs': call<null>()(onConnection, { writes: false }),
} as const
