import { type DataRule, type RuleSet, rulePhases } from './metadata.ts'
import { registryCodes, RegistryRefusal } from './refusal.ts'

const nameCharactersMax = 256
const kinds = ['TRANSFORM', 'CONDITION']
const migrating = ['UPGRADE', 'DOWNGRADE', 'UPDOWN']
const exchanging = ['WRITE', 'READ', 'WRITEREAD']

/** Refuses rules that clients could not apply. */
export function checkRules(rules: RuleSet | undefined): void {
  const names = new Set<string | undefined>()
  for (const phase of rulePhases)
    for (const rule of rules?.[phase] ?? []) {
      const allowed = phase === 'migrationRules' ? migrating : exchanging
      const problem = names.has(rule.name) ? 'has the name of another rule' : problemOf(rule, allowed)
      if (problem !== undefined)
        throw new RegistryRefusal(
          registryCodes.invalidRules,
          `Invalid rule set: the rule ${JSON.stringify(rule.name ?? '')} ${problem}`,
        )
      names.add(rule.name)
    }
}

function problemOf(
  { name = '', kind, mode, type, onSuccess = '', onFailure = '' }: DataRule,
  allowed: readonly string[],
): string | undefined {
  if (name === '') return 'has no name'
  if (name.length > nameCharactersMax) return `has a name with more than ${nameCharactersMax} characters`
  if (!/^[\p{L}_][\p{L}\p{Nd}_-]*$/u.test(name)) return 'has a name with other characters than letters, digits, _ and -'
  if (!kinds.includes(kind)) return `has the unknown kind ${kind}`
  if (!allowed.includes(mode)) return `has the mode ${mode}, but can only have ${allowed.join(', ')}`
  if (type === undefined) return 'has no type'
  const isDouble = mode === 'WRITEREAD' || mode === 'UPDOWN'
  return !isDouble && `${onSuccess}${onFailure}`.includes(',') ? `can have only one action in the mode ${mode}` : undefined
}
