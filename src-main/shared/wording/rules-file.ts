// Formats masking options as a rules file: a JSON file that says which fields of records are replaced with pseudonyms. The format has
// versions, and a release of the app rejects a file whose version is newer than the ones it knows.
import type { Masking } from '../../contract/masking.ts'
import { generalizeMapPaths } from '../map-paths.ts'

export const newestRulesVersion = 4

/** Returns the oldest version of the file format that supports all of these options. */
export function findRulesVersion({ anonymize, proposed, keep, keepSafe, rules, names }: Masking): number {
  const usesVersion3Options = (names ?? keepSafe) !== undefined
  if (usesVersion3Options) return 3
  const usesVersion2Options = (anonymize ?? proposed ?? keep) !== undefined || rules.some(it => it.domain !== undefined)
  return usesVersion2Options ? 2 : 1
}

/** A rules file has no answers. Their kept names join its `names`, and each map becomes a rule for its entries. */
export function foldAnswers({ answers = [], ...masking }: Masking): Masking {
  if (answers.length === 0) return masking
  const { names = [], rules } = masking
  const answeredNames = answers.map(({ topic, keep, replace }) => {
    const kept = new Set([...names.flatMap(it => (it.topic === topic ? it.keep : [])), ...keep])
    for (const name of replace) kept.delete(name)
    return { topic, keep: [...kept] }
  })
  const mapRules = answers
    .flatMap(answer =>
      generalizeMapPaths(answer).map(path => ({ topic: answer.topic, field: `${path}.*`, as: null, isOptional: true })),
    )
    .filter(({ topic, field }) => !rules.some(it => it.topic === topic && it.field === field))
  // A list for all topics would go on keeping a name that an answer replaces.
  const replacedNames = new Set(answers.flatMap(it => it.replace))
  const otherNames = names
    .filter(({ topic }) => !answers.some(it => it.topic === topic))
    .map(it => (it.topic === null ? { ...it, keep: it.keep.filter(name => !replacedNames.has(name)) } : it))
  return { ...masking, names: [...otherNames, ...answeredNames], rules: [...rules, ...mapRules] }
}

/** Rules from an older file keep their version, because their pseudonyms depend on it. */
export function formatRulesFile(options: Masking): string {
  // `unmaskable` and `times` are options of a single run, so they are not saved.
  const { version = newestRulesVersion, unmaskable: _unmaskable, times: _times, ...content } = foldAnswers(options)
  // Each element of a list gets its own line.
  const formatValue = (value: unknown) =>
    Array.isArray(value) && value.length > 0
      ? `[\n${value.map(it => `    ${JSON.stringify(it)}`).join(',\n')}\n  ]`
      : JSON.stringify(value)
  const properties = Object.entries({ version, ...content })
  return `{\n${properties.map(([name, value]) => `  "${name}": ${formatValue(value)}`).join(',\n')}\n}\n`
}
