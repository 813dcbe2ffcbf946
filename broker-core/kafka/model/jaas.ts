// Parses and writes JAAS configurations, in two forms: the value of `sasl.jaas.config`, which is one login module, and a JAAS file, which
// has named sections of login modules. This file has the grammar, and jaas-tokens.ts has the rules for words, quotes and comments.
import { JaasTokens } from './jaas-tokens.ts'

/** One entry of JAAS: `org.example.LoginModule required name="value" …;`. */
export interface LoginModule {
  readonly module: string
  readonly options: Readonly<Record<string, string>>
}

/** The login modules of each section of a JAAS file, such as `KafkaServer` and `KafkaClient`. */
export type JaasSections = ReadonlyMap<string, readonly LoginModule[]>

/** JAAS that cannot be parsed. The message has the position and what was expected. It never quotes values, which may be passwords. */
export class JaasError extends Error {
  override readonly name = 'JaasError'
}

/**
 * Parses a value of `sasl.jaas.config` as Kafka does. If that fails, it tries again with a lenient syntax, which allows unquoted numbers
 * and punctuation, and line breaks within quotes. Throws JaasError if both fail, or if there is more than one module.
 */
export function parseLoginModule(text: string): LoginModule {
  try {
    return readOnlyOneModule(new JaasTokens(text, 'property', JaasError))
  } catch (error) {
    const lenientResult = tryParse(() => readOnlyOneModule(new JaasTokens(text, 'lenient', JaasError)))
    if (lenientResult === undefined) throw error
    return lenientResult
  }
}

/** Like `parseLoginModule`, but accepts a missing final semicolon, and returns undefined instead of throwing. For client settings. */
export const parseJaas = (text: string): LoginModule | undefined =>
  tryParse(() => parseLoginModule(text)) ?? tryParse(() => parseLoginModule(`${text};`))

/**
 * Reads the file that `-Djava.security.auth.login.config` names, as Java does. `${name}` in a value stands for one of Java's system
 * properties. Throws JaasError.
 */
export function parseJaasFile(text: string, systemProperties: ReadonlyMap<string, string> = new Map()): JaasSections {
  const tokens = new JaasTokens(text, 'file', JaasError)
  const sections = new Map<string, readonly LoginModule[]>()
  while (!tokens.isAtEnd()) {
    const name = tokens.text('the name of a section, such as KafkaServer')
    if (sections.has(name)) throw tokens.error(`the section ${name} is there twice: keep one`)
    tokens.expect('{', 'an opening brace after the name of the section')
    const modules: LoginModule[] = []
    while (!tokens.skipIfNext('}')) modules.push(readModule(tokens, () => readExpandedValue(tokens, systemProperties)))
    tokens.expect(';', 'a semicolon after the closing brace')
    sections.set(name, modules)
  }
  return sections
}

/** The login modules of a broker's listener: those of `<listener in lower case>.KafkaServer`, otherwise those of `KafkaServer`. */
export function serverModules(sections: JaasSections, listener: string): readonly LoginModule[] {
  const listenerModules = sections.get(`${listener.toLowerCase()}.KafkaServer`) ?? []
  return listenerModules.length > 0 ? listenerModules : (sections.get('KafkaServer') ?? [])
}

/** Formats a login module as a value of `sasl.jaas.config`. */
export function loginModuleText({ module, options }: LoginModule): string {
  const pairs = Object.entries(options).map(([name, value]) => ` ${quoteIfNeeded(name)}=${jaasQuoted(value)}`)
  return `${quoteIfNeeded(module)} required${pairs.join('')};`
}

/** Quotes and escapes a text, so that it can be the value of an option. */
export const jaasQuoted = (text: string): string =>
  `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`

const quoteIfNeeded = (name: string): string => (/^[A-Za-z_][\w.$-]*$/.test(name) ? name : jaasQuoted(name))

function tryParse(parse: () => LoginModule): LoginModule | undefined {
  try {
    return parse()
  } catch (error) {
    if (error instanceof JaasError) return undefined
    throw error
  }
}

function readOnlyOneModule(tokens: JaasTokens): LoginModule {
  const module = readModule(tokens, () => tokens.value())
  if (!tokens.isAtEnd()) throw tokens.expected('the end, since there can be only one login module')
  return module
}

/** Reads `<class> <flag> <name>=<value> … ;`. The flag is checked, but not kept. */
function readModule(tokens: JaasTokens, readValue: () => string): LoginModule {
  const module = tokens.text('the class of a login module')
  const expectedFlag = 'required, requisite, sufficient or optional after the class'
  const flag = tokens.text(expectedFlag)
  if (!/^(required|requisite|sufficient|optional)$/i.test(flag)) throw tokens.expected(expectedFlag)
  const options = new Map<string, string>()
  while (!tokens.skipIfNext(';')) {
    const name = tokens.text('name="value", or a semicolon after the last option')
    tokens.expect('=', 'an equals sign after the name of the option')
    options.set(name, readValue())
  }
  return { module, options: Object.fromEntries(options) }
}

/** Reads the value of an option in a file, where it may refer to system properties. */
function readExpandedValue(tokens: JaasTokens, systemProperties: ReadonlyMap<string, string>): string {
  const value = expandProperties(tokens.value(), systemProperties)
  if (value === undefined) throw tokens.error('a value has ${…} with a name that is not set: give it with -Dname=value')
  return value
}

/** `${{…}}`, which runs to the end of the value if it is not closed. */
const doubleBraces = /\$\{\{[\s\S]*?(?:\}\}|$)/
const propertyReference = /\$\{(?<name>[^}]*)\}/
const doubleBracesOrReference = new RegExp(`${doubleBraces.source}|${propertyReference.source}`, 'g')

/**
 * Replaces each `${name}` with its system property. `${{…}}` stays as it is, and `${/}` is a slash. Like Java, rejects a value that names
 * an unset property or that becomes empty, by returning undefined.
 */
function expandProperties(value: string, systemProperties: ReadonlyMap<string, string>): string | undefined {
  let areAllSet = true
  const result = value.replace(doubleBracesOrReference, (match, name: string | undefined) => {
    if (name === undefined) return match
    const replacement = name === '/' ? '/' : systemProperties.get(name)
    areAllSet &&= replacement !== undefined
    return replacement ?? ''
  })
  const hasBecomeEmpty = result === '' && value !== ''
  return areAllSet && !hasBecomeEmpty ? result : undefined
}
