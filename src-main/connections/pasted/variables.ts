// Variables are resolved from the pasted text alone. The environment of this process belongs to another application.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { isInProfile, type Setting } from './connection-draft.ts'
import { isPlaceholder } from './sasl-settings.ts'
import { lookUpSetting, splitName } from './setting-names.ts'

/** `${name}`, with a default as in Spring (`:`) or a shell (`:-`, `:=`), or with a shell's error message (`:?`). */
const bracedReference = /\$\{(?<braced>[\w.-]+)(?::(?<operator>[-=?]?)(?<fallback>(?:[^{}]|\{[^{}]*\})*))?\}/
const kubernetesReference = /\$\((?<parenthesized>\w+)\)/
const bareReference = /\$(?<bare>[A-Z_][A-Z0-9_]*)\b/
const anyReference = new RegExp([bracedReference, kubernetesReference, bareReference].map(it => it.source).join('|'), 'g')

/** Bounds the work for references that are circular or multiply. */
const substitutionsMax = 50
const valueCharactersMax = 200_000

/** Spring matches a dotted name in any spelling. */
const toRelaxedName = (name: string): string => splitName(name).join('.')

/** Replaces references to other settings, and variables that have a default. Others are left for `findUnresolved` to report. */
export function resolveVariables(
  settings: readonly Setting[],
  followsJavaRules: (setting: Setting) => boolean,
): readonly Setting[] {
  const definitions = groupedBy(settings, it => toRelaxedName(it.name))
  return settings.map(setting => {
    if (setting.isExpression || followsJavaRules(setting) || lookUpSetting(setting) === undefined) return setting
    const resolver = new ReferenceResolver(setting, definitions)
    return { ...setting, value: resolver.expand(setting.value, [setting]) }
  })
}

/** Resolves the references in the value of one setting. */
class ReferenceResolver {
  readonly #setting: Setting
  /** All settings of the text, by their relaxed name. */
  readonly #definitions: ReadonlyMap<string, readonly Setting[]>
  #substitutions = 0

  constructor(setting: Setting, definitions: ReadonlyMap<string, readonly Setting[]>) {
    this.#setting = setting
    this.#definitions = definitions
  }

  /** `chain` has the settings whose references have led to `text`, and ends with the one that contains it. */
  expand(text: string, chain: readonly Setting[]): string {
    let expanded = ''
    let offset = 0
    for (const match of text.matchAll(anyReference)) {
      const value = this.#resolve(match, chain)
      const isUsable = value !== undefined && value.length <= valueCharactersMax
      expanded += text.slice(offset, match.index) + (isUsable ? value : match[0])
      offset = match.index + match[0].length
    }
    return expanded + text.slice(offset)
  }

  /** Returns undefined if the reference has to stay as it is. */
  #resolve(reference: RegExpExecArray, chain: readonly Setting[]): string | undefined {
    const { braced, parenthesized, bare, operator, fallback } = reference.groups ?? {}
    const name = braced ?? parenthesized ?? bare ?? ''
    this.#substitutions += 1
    if (this.#substitutions > substitutionsMax) return undefined
    if (bare !== undefined && chain.at(-1)?.isVerbatim) return undefined
    if (operator === '' && isSecretProvider(name, fallback ?? '', this.#setting)) return undefined

    const candidates = this.#definitions.get(toRelaxedName(name)) ?? []
    if (candidates.length > substitutionsMax) return undefined
    // Unlike a dotted name, a variable's name must match exactly.
    const matching = candidates.filter(it => !chain.includes(it) && (name.includes('.') || it.name === name))
    const [definition, ...others] = selectVisible(matching, this.#setting)
    if (definition !== undefined) {
      const isAmbiguous = others.some(it => it.value !== definition.value)
      return definition.isExpression || isAmbiguous ? undefined : this.expand(definition.value, [...chain, definition])
    }
    if (fallback === undefined || operator === '?') return undefined
    // Micronaut quotes defaults with backticks.
    return this.expand(fallback.replace(/^`(?<content>.*)`$/, '$<content>'), chain)
  }
}

const commonProvider = /^(?:file|dir|directory|env|vault|sm|secrets?)$/

/**
 * In `${file:/path:key}` or `${vault:path}`, the first part names a provider of secrets, and the rest is not a default. A provider
 * can have any name, so only a setting of Spring or a `host:port` shows that the rest is a default.
 */
function isSecretProvider(name: string, rest: string, setting: Setting): boolean {
  if (commonProvider.test(name)) return true
  const isDefault = /^spring[._]/i.test(setting.name) || /^[\w.-]+:\d+(?:,|$)/.test(rest)
  const isPlainWord = /[a-z]/.test(name) && !/[._]/.test(name)
  return isPlainWord && !isDefault
}

/** A definition in the same section hides the others. Those of other profiles and containers are never visible. */
function selectVisible(definitions: readonly Setting[], { section }: Setting): readonly Setting[] {
  const inSameSection = definitions.filter(it => it.section === section)
  return inSameSection.length > 0 ? inSameSection : definitions.filter(it => !it.isContainer && !isInProfile(it))
}

/** Creates a pattern that must match a whole value, or the whole value of an option in JAAS. */
const asValue = (pattern: string): RegExp => new RegExp(String.raw`(?:^\s*|=\s*["']?)(?:${pattern})(?:\s*$|["';]|\s+\w+=)`)

const templates = [
  // Shells, Spring, Kubernetes, Helm, Jinja, Ruby and ERB, anywhere in the value.
  /\$\{.*\}|\$\(.+\)|\{\{.*\}\}|\{%.*%\}|#\{.+\}|<%.*%>/,
  // Variables of shells and Windows, tokens of build tools, format strings, and encrypted values.
  asValue(String.raw`\$[A-Z_][A-Z0-9_]*|\$env:\w+|%\w+%|@[\w.-]+@|__\w+__|%s|%\(\w+\)s|%env\(.*\)%|ENC[([].*[)\]]|\{cipher\}.*`),
]
const shellVariables = [asValue(String.raw`\$(?!ConnectionString\b)[A-Za-z_]\w*`), /\$[A-Z][A-Z0-9]*_[A-Z0-9_]+/]

/** Returns a problem if the value is not the real one yet. The message never quotes it: it may be a password after all. */
export function findUnresolved(setting: Setting, followsJavaRules: boolean): string | undefined {
  const { name, value, isExpression } = setting
  // A constant such as `SecurityProtocol.SaslSsl` names its value.
  const isConstant = /protocol|mechanism/i.test(name) && !/[([]\s*['"]|\benv\b/.test(value)
  if (isExpression && !isConstant) return `${name} is computed by the program (line ${setting.line ?? 1}): enter its value.`
  const isUnresolved = isPlaceholder(value) || (!followsJavaRules && hasReference(setting))
  return isUnresolved ? `${name} is a placeholder or variable (line ${setting.line ?? 1}): enter the actual value.` : undefined
}

function hasReference({ value, isVerbatim }: Setting): boolean {
  const patterns = isVerbatim ? templates : [...templates, ...shellVariables]
  // Long lines are tested in pieces, which bounds the backtracking of the patterns.
  const pieces = value.match(/.{1,2000}/g) ?? []
  return pieces.some(piece => patterns.some(pattern => pattern.test(piece)))
}
