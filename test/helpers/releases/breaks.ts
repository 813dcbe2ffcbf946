// Finds what a change breaks of the latest release's documented names, and checks that the changelog announces it.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectFolder } from '../project/source-files.ts'

export interface Break {
  /** The name, after those that lead to it: `['browse', '--from']`. */
  readonly path: readonly string[]
  /** Such as `is gone`. */
  readonly change: string
}

/** A path, and optionally what holds for it: `browse --from: takes a value`. It implies that each name in the path exists. */
export type Fact = string

export const readPath = (fact: Fact): string[] => (fact.split(': ', 1)[0] ?? '').split(' ')

/** A name that is gone is reported once, without the names inside it. */
export function findLostFacts(before: readonly Fact[], now: readonly Fact[]): Break[] {
  const listPrefixes = (fact: Fact) => readPath(fact).map((_, index, path) => path.slice(0, index + 1).join(' '))
  const kept = new Set([...now, ...now.flatMap(listPrefixes)])
  const lost = before.filter(fact => !kept.has(fact)).map(fact => listPrefixes(fact).find(it => !kept.has(it)) ?? fact)
  return [...new Set(lost)].map(fact => ({
    path: readPath(fact),
    change: fact.includes(': ') ? `no longer ${fact.slice(fact.indexOf(': ') + 2)}` : 'is gone',
  }))
}

/** `cluster.reset()` mentions `reset`, but `--from-beginning` does not mention `--from`. */
export const mentions = (text: string, name: string): boolean =>
  new RegExp(`(?<![\\w-])${name.replaceAll(/[^\w-]/g, '\\$&')}(?![\\w-])`).test(text)

/** Returns the fenced blocks and code spans of a Markdown text. */
export const extractCode = (markdown: string): string => (markdown.match(/^```[^]*?^```$|`[^`\n]+`/gm) ?? []).join('\n')

/** Returns the list items under "Upgrade steps" in the newest section. */
export function parseUpgradeSteps(changelog: string): string[] {
  const [, newest = ''] = changelog.split(/^## /m)
  const steps = newest.split(/^### /m).find(part => part.startsWith('Upgrade steps\n')) ?? ''
  return steps.split(/^- /m).slice(1)
}

export const readUpgradeSteps = (): string[] => parseUpgradeSteps(readFileSync(join(projectFolder, 'CHANGELOG.md'), 'utf8'))

/**
 * Describes each break that no step announces. A name that is still among `currentNames`, such as a flag that other commands have, is
 * ambiguous, so its step must also mention a name that leads to it.
 */
export function listUnannounced(breaks: readonly Break[], currentNames: string, steps: readonly string[]): string[] {
  const codes = steps.map(extractCode)
  const descriptions = breaks.flatMap(({ path, change }) => {
    const name = path.at(-1) ?? ''
    const owners = mentions(currentNames, name) ? path.slice(0, -1) : []
    const announces = (code: string) => mentions(code, name) && (owners.length === 0 || owners.some(it => mentions(code, it)))
    if (codes.some(announces)) return []
    const andOwner = owners.length === 0 ? '' : ` and ${owners.map(it => `\`${it}\``).join(' or ')}`
    return [`${path.join(' ')} ${change}: one step must mention \`${name}\`${andOwner}`]
  })
  return [...new Set(descriptions)]
}

const stepAdvice = 'tell users what to do in a step under "### Upgrade steps" in the newest section of CHANGELOG.md'

/** Throws unless the changelog announces every break. */
export function requireUpgradeSteps(breaks: readonly Break[], currentNames: string): void {
  const unannounced = listUnannounced(breaks, currentNames, readUpgradeSteps())
  if (unannounced.length === 0) return
  const advice = `Users of the latest release rely on these names. Restore them, or ${stepAdvice}, with the names in backticks:`
  throw new Error([advice, ...unannounced].join('\n  '))
}

const formatMarker = (example: string): string => `<!-- example ${example} -->`

/** An example has no name that users know, so its step has a marker that they don't see. */
export const isRetired = (example: string, steps: readonly string[] = readUpgradeSteps()): boolean =>
  steps.some(step => step.includes(formatMarker(example)))

/** Returns the error for a run of the latest release's examples that has failed. */
export function createExampleError(examples: readonly string[], cause: unknown): Error {
  const markers = examples.map(formatMarker).join(' or ')
  const advice = `An example from the latest release's manual fails. Keep it working, or ${stepAdvice}, and end that step with ${markers}`
  return new Error(`${advice}\n${cause instanceof Error ? cause.message : String(cause)}`, { cause })
}
