import { dirname } from 'node:path'
import { z } from 'zod'
import { readJsonFile, writeJsonFile } from '../settings/json-file.ts'
import { sharedValue } from '../settings/shared-value.ts'

const recentMax = 10

const positionSchema = z.object({
  x: z.number().int(),
  y: z.number().int(),
  width: z.number().int().min(1),
  height: z.number().int().min(1),
  isMaximized: z.boolean(),
  isFullScreen: z.boolean(),
})
export type WindowPosition = z.output<typeof positionSchema>

const fileSchema = z.object({
  version: z.literal(1),
  /** The position of the first window. */
  window: positionSchema.nullable(),
  /** The positions of all windows except the first. */
  places: z.record(z.string().max(100), positionSchema).default({}),
  /** What happens to a running cluster when the window closes. */
  onClose: z.enum(['ask', 'stop', 'keep']),
  /** Ids of saved connections, the most recent first. */
  recent: z.array(z.string().max(64)).max(recentMax),
  /** The folder in which each kind of file dialog was last used. */
  dialogFolders: z.record(z.string().max(100), z.string()).default({}),
  /** Whether to check for updates automatically, and when that was last done. */
  looksForVersions: z.boolean(),
  lookedForVersionAtMs: z.number(),
})

/** The state that the desktop app persists in addition to the settings in the data directory. */
export type DesktopState = Omit<z.output<typeof fileSchema>, 'version'>

const initialState: z.output<typeof fileSchema> = {
  version: 1,
  window: null,
  places: {},
  onClose: 'ask',
  recent: [],
  dialogFolders: {},
  looksForVersions: true,
  lookedForVersionAtMs: 0,
}

export interface DesktopStateStore {
  readonly value: DesktopState
  change(patch: Partial<DesktopState>): void
  /** Reloads what other instances have saved. */
  refresh?(): void
}

/** `onProblem` is called once if the file cannot be written. The app then continues without saving. */
export function openDesktopState(path: string, onProblem: (problem: string) => void): DesktopStateStore {
  let isWritable = true
  // Several instances of the app may share the file, so it is read again before every write.
  const shared = sharedValue({
    folder: dirname(path),
    read: () => readJsonFile(path, fileSchema, initialState, onProblem),
    write: value => writeJsonFile(path, value),
    onUnsaved(error) {
      if (isWritable) onProblem(`window and recent connections cannot be remembered: ${error.message}`)
      isWritable = false
    },
  })
  return {
    get value() {
      return shared.value
    },
    refresh: shared.refresh,
    change: patch => shared.change(before => ({ ...before, ...patch })),
  }
}

export const withRecentConnection = (recent: readonly string[], connection: string): string[] =>
  [connection, ...recent.filter(id => id !== connection)].slice(0, recentMax)
