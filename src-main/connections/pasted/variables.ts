// Resolves references to variables in pasted settings, and detects values that are still placeholders. Only the pasted text is
// consulted, never the environment of this process, because the settings belong to another application.
// Examples: `${KAFKA_USER}` becomes `alice` if the text also has `KAFKA_USER=alice`. `${PORT:9092}` becomes `9092` if the text
// does not define PORT. `${vault:kafka/password}` stays as it is, and is reported.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { isInProfile, type Setting } from './connection-draft.ts'
import { isPlaceholder } from './security/sasl-settings.ts'
import { lookUpSetting, splitName } from './setting-names.ts'

/** Any text that may contain pairs of braces, but no nested ones, such as `localhost:${PORT}`. */
const textWithBraces = String.raw`(?:[^{}]|\{[^{}]*\})*`
/** A default as in Spring (`:text`) or a shell (`:-text`, `:=text`), or a shell's error message (`:?text`). */
const fallbackSuffix = `:(?<operator>[-=?]?)(?<fallback>${textWithBraces})`
/** `${name}`, or with a suffix, `${name:text}` */
const bracedReference = new RegExp(String.raw`\$\{(?<braced>[\w.-]+)(?:${fallbackSuffix})?\}`)
/** `$(NAME)` */
const kubernetesReference = /\$\((?<parenthesized>\w+)\)/
/** `$NAME` */
const bareReference = /\$(?<bare>[A-Z_][A-Z0-9_]*)\b/
const anyReference = new RegExp([bracedReference, kubernetesReference, bareReference].map(it => it.source).join('|'), 'g')

// These limit the work for references that are circular, or that expand exponentially.
const substitutionsMax = 50
const definitionsMax = 50
const valueCharactersMax = 200_000

/** Spring's relaxed binding matches a name in any spelling: `KAFKA_USER` and `kafkaUser` both result in `kafka.user`. */
const toRelaxedName = (name: string): string => splitName(name).join('.')

/**
 * Replaces references to other settings, and variables that have a default. Others are left for `findUnresolved` to report.
 * `followsJavaRules` selects the settings in which `$` is an ordinary character, as it is for Kafka's tools.
 */
export function resolveVariables(
  settings: readonly Setting[],
  followsJavaRules: (setting: Setting) => boolean,
): readonly Setting[] {
  const definitions = groupedBy(settings, it => toRelaxedName(it.name))
  return settings.map(setting => {
    // Source code (`isExpression`) is not expanded, and neither is a setting that the app does not know.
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

  /**
   * Replaces the references in `text`. `chain` lists the settings that are being expanded, to detect cycles. With `a=${b}` and `b=${c}`,
   * the text `${c}` has the chain `[a, b]`.
   */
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
    // In Java properties or between single quotes, `$NAME` without braces is plain text.
    const containingSetting = chain.at(-1)
    if (bare !== undefined && containingSetting?.isVerbatim === true) return undefined
    // `${a:b}` may be a variable with a default, or a provider of secrets with a path. The shell's `:-`, `:=` and `:?` are unambiguous.
    const hasPlainColon = operator === ''
    if (hasPlainColon && isSecretProvider(name, fallback ?? '', this.#setting)) return undefined
    // In `${NAME:?text}`, the text is an error message.
    const defaultValue = operator === '?' ? undefined : fallback
    return this.#lookUp(name, defaultValue, chain)
  }

  /** Returns the expanded value of a variable, or else its default. Returns undefined if the text does not determine the value. */
  #lookUp(name: string, defaultValue: string | undefined, chain: readonly Setting[]): string | undefined {
    const candidates = this.#definitions.get(toRelaxedName(name)) ?? []
    if (candidates.length > definitionsMax) return undefined
    const nonCircular = candidates.filter(it => !chain.includes(it))
    // Spring matches a dotted name in any spelling, but the name of an environment variable must match exactly.
    const matchingSettings = name.includes('.') ? nonCircular : nonCircular.filter(it => it.name === name)
    const [definition, ...otherDefinitions] = selectVisible(matchingSettings, this.#setting)
    if (definition === undefined)
      return defaultValue === undefined ? undefined : this.expand(removeBackticks(defaultValue), chain)

    const isAmbiguous = otherDefinitions.some(it => it.value !== definition.value)
    if (isAmbiguous || definition.isExpression) return undefined
    return this.expand(definition.value, [...chain, definition])
  }
}

/** Micronaut quotes defaults with backticks. */
const removeBackticks = (text: string): string => text.replace(/^`(?<content>.*)`$/, '$<content>')

const commonProvider = /^(?:file|dir|directory|env|vault|sm|secrets?)$/

/**
 * Distinguishes a provider of secrets, as in `${vault:path}`, from a variable with a default, as in `${brokers:a:9092}`. A provider can
 * have any name. So a plain word, unlike `KAFKA_USER` or `kafka.user`, counts as a provider unless something suggests a default.
 */
function isSecretProvider(name: string, afterColon: string, setting: Setting): boolean {
  if (commonProvider.test(name)) return true
  const isSpringSetting = /^spring[._]/i.test(setting.name)
  const isFollowedByHostAndPort = /^[\w.-]+:\d+(?:,|$)/.test(afterColon)
  const looksLikeDefault = isSpringSetting || isFollowedByHostAndPort
  const isPlainWord = /[a-z]/.test(name) && !/[._]/.test(name)
  return isPlainWord && !looksLikeDefault
}

/**
 * Returns the definitions that a setting can see. A section is a part of the text, such as a Spring profile or a container's environment.
 * A definition in the same section hides the others. Those of other profiles and containers are never visible.
 */
function selectVisible(definitions: readonly Setting[], { section }: Setting): readonly Setting[] {
  const inSameSection = definitions.filter(it => it.section === section)
  return inSameSection.length > 0 ? inSameSection : definitions.filter(it => !it.isContainer && !isInProfile(it))
}

/** The start of the text, or the `=` and the opening quote of a JAAS option. */
const valueStart = String.raw`(?:^\s*|=\s*["']?)`
/** The end of the text, a closing quote, a semicolon, or the next JAAS option. */
const valueEnd = String.raw`(?:\s*$|["';]|\s+\w+=)`

/** Creates a pattern that must match a whole value, or the whole value of a JAAS option, such as `$PASS` in `password="$PASS";`. */
const matchWholeValue = (pattern: string): RegExp => new RegExp(`${valueStart}(?:${pattern})${valueEnd}`)

/** `${a}`, `$(a)`, `{{a}}`, `{% a %}`, `#{a}` and `<% a %>`, from shells, Spring, Kubernetes, Helm, Jinja and Ruby. */
const templateAnywhere = /\$\{.*\}|\$\(.+\)|\{\{.*\}\}|\{%.*%\}|#\{.+\}|<%.*%>/

/** These could also be part of a real password, so they count only as the whole value. */
const wholeValueTemplates = [
  // Variables: `$A`, `$env:A` and `%A%`.
  String.raw`\$[A-Z_][A-Z0-9_]*|\$env:\w+|%\w+%`,
  // Tokens of build tools: `@a@` and `__A__`.
  String.raw`@[\w.-]+@|__\w+__`,
  // Format strings: `%s`, `%(a)s` and `%env(A)%`.
  String.raw`%s|%\(\w+\)s|%env\(.*\)%`,
  // Encrypted values: `ENC(…)`, `ENC[…]` and `{cipher}…`.
  String.raw`ENC[([].*[)\]]|\{cipher\}.*`,
]
const templatePatterns = [templateAnywhere, matchWholeValue(wholeValueTemplates.join('|'))]
/** `$name` as a whole value, and `$SOME_NAME` anywhere. `$ConnectionString` is excluded: it is Event Hubs' literal user name. */
const shellVariablePatterns = [matchWholeValue(String.raw`\$(?!ConnectionString\b)[A-Za-z_]\w*`), /\$[A-Z][A-Z0-9]*_[A-Z0-9_]+/]

/** A call or an index with a string, as in `getenv("A")` and `config['a']`, or the word `env`, as in `process.env.A`. */
const runtimeLookup = /[([]\s*['"]|\benv\b/

/** Returns a message if the value is code, a placeholder or a reference. It never quotes the value, which may be a real password. */
export function findUnresolved(setting: Setting, followsJavaRules: boolean): string | undefined {
  const { name, value, isExpression } = setting
  // A constant such as `SecurityProtocol.SaslSsl` is usable, because its name is its value. `getenv("PROTOCOL")` is not.
  const isConstant = /protocol|mechanism/i.test(name) && !runtimeLookup.test(value)
  if (isExpression && !isConstant) return `${name} is computed by the program (line ${setting.line ?? 1}): enter its value.`
  const isUnresolved = isPlaceholder(value) || (!followsJavaRules && hasReference(setting))
  return isUnresolved ? `${name} is a placeholder or variable (line ${setting.line ?? 1}): enter the actual value.` : undefined
}

function hasReference({ value, isVerbatim }: Setting): boolean {
  const patterns = isVerbatim ? templatePatterns : [...templatePatterns, ...shellVariablePatterns]
  // Long lines are tested in pieces, which bounds the backtracking of the patterns.
  const pieces = value.match(/.{1,2000}/g) ?? []
  return pieces.some(piece => patterns.some(pattern => pattern.test(piece)))
}
