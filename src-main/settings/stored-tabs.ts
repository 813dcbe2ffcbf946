// `tabs.json` has the tabs of releases up to 0.4.0. The UI reads them for a window that has no file in the workspace yet.
import { z } from 'zod'
import { readJsonFile } from './json-file.ts'

const tabsFile = z.object({
  version: z.literal(1),
  /** One entry for each instance key. An entry maps each window's key, such as `tabs:2`, to that window's serialized tabs. */
  programs: z.record(z.string().max(5_000), z.record(z.string().max(200), z.string().max(65_536))),
})

/** `instanceKey` identifies the cluster or log directory that an instance of the app shows. */
export function readStoredTabs(path: string, instanceKey: string, onProblem: (problem: string) => void): Record<string, string> {
  return readJsonFile(path, tabsFile, { version: 1, programs: {} }, onProblem).programs[instanceKey] ?? {}
}
