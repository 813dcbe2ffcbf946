// Implements `ssl.principal.mapping.rules`, which maps the subject of a client's certificate to a user name. The rules use Java's regular
// expressions, which are translated to JavaScript's. Example: `RULE:^CN=(.*?),.*$/$1/L` maps `CN=Ada,O=Shop` to `ada`.
import { ConfigError } from '../config/config-error.ts'
import { translateJavaPattern, translateJavaReplacement } from './java-regex.ts'

/** Returns the user name for a subject, or undefined if the rule does not match. */
type Rule = (subject: string) => string | undefined

const property = 'ssl.principal.mapping.rules'
/** Any text up to the first slash that is not escaped with a backslash. */
const textBeforeSlash = String.raw`(?:\\.|[^\\/])*`
/** `RULE:pattern/replacement/`, with an optional L or U for lower or upper case. */
const mappingRule = `RULE:(?<pattern>${textBeforeSlash})/(?<replacement>${textBeforeSlash})/(?<caseFlag>[LU]?)`
/** Matches one item of the comma-separated list, at `lastIndex`. An item is `DEFAULT`, a mapping rule, or empty. */
const ruleSyntax = new RegExp(String.raw`\s*(?:(?<defaultKeyword>DEFAULT)|${mappingRule})?\s*(?:,|$)`, 'y')

/**
 * Parses the rules, and returns a function that applies the first matching one (SEC-08 in docs/rules). That function returns undefined
 * if no rule matches, and the client must then be rejected. Throws ConfigError for invalid rules.
 */
export function principalMapping(text: string): (subject: string) => string | undefined {
  const rules = parseRules(text)
  return subject => {
    for (const rule of rules) {
      const name = rule(subject)
      if (name !== undefined) return name
    }
    return undefined
  }
}

function parseRules(text: string): readonly Rule[] {
  const rules: Rule[] = []
  for (let at = 0; at < text.length; at = ruleSyntax.lastIndex) {
    ruleSyntax.lastIndex = at
    const match = ruleSyntax.exec(text)
    if (match === null)
      throw new ConfigError(`${property} has no valid rule at character ${at + 1}: use DEFAULT or RULE:pattern/replacement/[LU]`)
    const { defaultKeyword, pattern, replacement = '', caseFlag = '' } = match.groups ?? {}
    if (defaultKeyword !== undefined) rules.push(subject => subject)
    if (pattern !== undefined) rules.push(createRule(pattern, replacement, caseFlag))
  }
  return rules
}

/** As in Kafka, the pattern must match the whole subject. Then every occurrence of it is replaced, as in Java's `replaceAll`. */
function createRule(pattern: string, replacement: string, caseFlag: string): Rule {
  const searchPattern = compilePattern(pattern)
  const wholePattern = new RegExp(`^(?:${searchPattern.source})$`, searchPattern.flags.replace('g', ''))
  const template = translateJavaReplacement(replacement)
  return subject => {
    if (!wholePattern.test(subject)) return undefined
    const name = subject.replace(searchPattern, template)
    if (caseFlag === 'L') return name.toLowerCase()
    return caseFlag === 'U' ? name.toUpperCase() : name
  }
}

function compilePattern(pattern: string): RegExp {
  try {
    return translateJavaPattern(pattern)
  } catch (error) {
    // V8's message is "Invalid regular expression: /…/: Reason". It quotes the translated pattern, so only the reason is kept.
    const reason = (error as Error).message.replace(/^.*: /, '').toLowerCase()
    throw new ConfigError(`${property}: the pattern ${pattern} is wrong or not supported (${reason}): write it in a simpler way`)
  }
}
