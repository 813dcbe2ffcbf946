import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseOpenTarget } from '../connections/open-target.ts'
import { findProjectFileIn } from '../settings/project/find-project.ts'

/** Returns the project's file if the target of `open` is a YAML file or a project's folder, as a path or a `file:` URL. */
export function findOpenedProject(target: string): string | undefined {
  try {
    const parsed = parseOpenTarget(target)
    if (parsed.kind !== 'directory') return undefined
    if (statSync(parsed.path, { throwIfNoEntry: false })?.isDirectory() === true) return findProjectFileIn(parsed.path)
    return /\.ya?ml$/i.test(parsed.path) ? resolve(parsed.path) : undefined
  } catch {
    // The error is reported when the target is opened as a cluster or a log directory.
    return undefined
  }
}
