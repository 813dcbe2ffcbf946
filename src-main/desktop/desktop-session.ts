// What the desktop app restores at its next launch, besides the tabs.
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { messageOf } from '../base/process/process-end.ts'
import { savedWindowsMax } from '../contract/limits.ts'
import { tryReadJson, writeJsonFile } from '../settings/json-file.ts'
import { isNewerWorkspaceFile, type WorkspaceLocation } from '../settings/workspace-files.ts'
import { isObject } from '../shared/json/is-object.ts'

const sessionFile = z.object({
  /** The numbers of the open windows. */
  windows: z.array(z.number().int().min(1).max(savedWindowsMax)).min(1).catch([1]),
  isClusterStopped: z.boolean().catch(false),
})

export interface DesktopSession {
  readonly value: z.output<typeof sessionFile>
  change(patch: Partial<DesktopSession['value']>): void
}

/** Opening writes nothing, because the data directory has not been checked or locked yet. */
export function openDesktopSession(
  { folder, instance }: WorkspaceLocation,
  onProblem: (problem: string) => void,
): DesktopSession {
  const path = join(folder, `${instance}-desktop.json`)
  const stored = tryReadJson(path)
  const isNewer = isNewerWorkspaceFile(stored)
  let value = sessionFile.parse(isObject(stored) && !isNewer ? stored : {})
  return {
    get value() {
      return value
    },
    change(patch) {
      const before = value
      value = { ...value, ...patch }
      if (isNewer || isDeepStrictEqual(value, before)) return
      try {
        writeJsonFile(path, { version: 1, ...value })
      } catch (error) {
        onProblem(`the open windows and the cluster’s state could not be saved: ${messageOf(error)}`)
      }
    },
  }
}
