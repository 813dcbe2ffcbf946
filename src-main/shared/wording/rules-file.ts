import type { Masking } from '../../contract/masking.ts'

/** The oldest version of the file that can hold these options. Version 1 has no `version`, and each release rejects newer ones. */
export function findRulesVersion({ anonymize, proposed, keep, keepSafe, rules, names }: Masking): number {
  if ((names ?? keepSafe) !== undefined) return 3
  return (anonymize ?? proposed ?? keep) !== undefined || rules.some(it => it.domain !== undefined) ? 2 : 1
}

/** Uses the oldest version possible, so that earlier releases can read the file. */
export function formatRulesFile(options: Masking): string {
  const { version: _version, unmaskable: _unmaskable, times: _times, ...content } = options
  const format = (value: unknown) =>
    Array.isArray(value) && value.length > 0
      ? `[\n${value.map(it => `    ${JSON.stringify(it)}`).join(',\n')}\n  ]`
      : JSON.stringify(value)
  const version = findRulesVersion(content)
  const members = Object.entries({ ...(version > 1 && { version }), ...content })
  return `{\n${members.map(([name, value]) => `  "${name}": ${format(value)}`).join(',\n')}\n}\n`
}
