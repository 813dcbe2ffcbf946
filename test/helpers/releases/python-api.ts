import { join } from 'node:path'
import { type Break, type Fact, findLostFacts, readPath } from './breaks.ts'
import type { InstalledWheel } from './installed-wheel.mjs'
import { run } from './programs.ts'

export async function readPythonApi({ python, env }: InstalledWheel): Promise<Fact[]> {
  return (await run(python, ['-B', join(import.meta.dirname, 'public_api.py')], { env })).trimEnd().split(/\r?\n/)
}

/** Unlike other facts, this one breaks a program when it is added. */
export const isRequirement = (fact: Fact): boolean => fact.endsWith(': is required')

export function findPythonBreaks(before: readonly Fact[], now: readonly Fact[]): Break[] {
  const offered = before.filter(fact => !isRequirement(fact))
  const known = new Set(offered.map(fact => readPath(fact).join(' ')))
  const newlyRequired = now
    .filter(fact => isRequirement(fact) && !before.includes(fact))
    .map(readPath)
    .filter(path => known.has(path.slice(0, -1).join(' ')))
  return [...findLostFacts(offered, now), ...newlyRequired.map(path => ({ path, change: 'is required now' }))]
}
