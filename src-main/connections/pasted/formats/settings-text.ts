// Detects the format of a pasted text, and passes the text to the reader of that format. Every reader returns flat settings with
// dotted names, and `form` names the format for the user.
// Example: `kafka:` with an indented `brokers: a:9092` below it has the form `YAML` and the setting `kafka.brokers=a:9092`.
import { isCommand, readCommands } from './command-text.ts'
import type { Setting, SettingsText } from '../connection-draft.ts'
import { readManifest } from './deployment-text.ts'
import { isCommentOrBlank, isEnvironment, readEnvironment } from './environment-text.ts'
import { extractJavaOptions } from '../java-options.ts'
import { readProgramSettings } from './program-text.ts'
import { readPropertiesText } from './properties-text.ts'
import { assignSection, sectionHeader } from './sections.ts'
import { isJavaProperty } from '../setting-names.ts'
import { readFlinkTables, readJavaCalls } from './statement-text.ts'
import { readYamlDocuments } from './yaml-text.ts'

const byteOrderMark = /^\uFEFF/
const nonBreakingSpace = /[\u00A0\u2007\u202F]/g
/** A Markdown fence, which may surround text copied from a page or a chat. */
const fence = /^[ \t]*```[\w-]*[ \t]*$/gm

/** Detects the format of the text and reads the settings. Reads no files and runs nothing. */
export async function readSettingsText(pasted: string): Promise<SettingsText> {
  const text = pasted.replace(byteOrderMark, '').replace(/\r\n?/g, '\n').replace(nonBreakingSpace, ' ').replace(fence, '')
  // JAAS sections and -D options may be mixed with any other format, so they are taken out first.
  const { settings: javaSettings, rest: remainingText } = extractJavaOptions(text)
  const result = await readOneFormat(remainingText)
  if (javaSettings.length === 0) return result
  const form = result.settings.length === 0 ? 'JAAS settings' : result.form
  return { ...result, form, settings: [...javaSettings, ...result.settings] }
}

/** Tries the formats from the most distinctive one to properties, which accept any text. */
async function readOneFormat(text: string): Promise<SettingsText> {
  const lines = text.split('\n').filter(line => !isCommentOrBlank(line))

  const eventHubs = readEventHubsString(text)
  if (eventHubs !== undefined) return { form: 'an Azure Event Hubs connection string', settings: eventHubs }

  const addresses = readAddressList(text)
  if (addresses !== undefined) return { form: 'a list of addresses', settings: [{ name: 'bootstrap.servers', value: addresses }] }

  // Nested YAML comes before code, because its values may contain commands, brackets and source code.
  const isNestedYaml = nestedKeys.test(text) && looksLikeYaml(lines)
  const nestedYaml = isNestedYaml ? await readYaml(text) : []
  if (nestedYaml.length > 0) return { form: 'YAML', settings: nestedYaml }

  const calls = readJavaCalls(text)
  if (calls.length > 0) return { form: 'settings in a Java program', settings: calls }

  const tableOptions = readFlinkTables(text)
  if (tableOptions.length > 0) return { form: 'options of a table in Flink SQL', settings: tableOptions }

  if (isProgram(text) && !isToml(lines)) return { form: 'settings in a program or JSON', settings: await readProgram(text) }
  if (isCommand(lines)) return readCommands(text)
  if (lines.length > 0 && isEnvironment(text)) return { form: 'environment variables', settings: readEnvironment(text) }

  const flatYaml = looksLikeYaml(lines) && !isJavaWithColons(lines) ? await readYaml(text) : []
  if (flatYaml.length > 0) return { form: 'YAML', settings: flatYaml }

  // Flat `key: value` lines are valid properties, so only nested keys show that the text is broken YAML.
  return { ...readPropertiesText(text), problem: isNestedYaml ? await findYamlError(text) : undefined }
}

/** `Endpoint=sb://shop.servicebus.windows.net/;SharedAccessKeyName=…`, optionally in quotes. */
const eventHubsString = /^\s*["']?(?<connectionString>Endpoint=sb:\/\/(?<host>[^/;\s]+)\/?;[^\s"']+)["']?\s*$/i

/** Event Hubs accepts the connection string of a shared access policy as a PLAIN password. */
function readEventHubsString(text: string): Setting[] | undefined {
  const { connectionString, host } = eventHubsString.exec(text)?.groups ?? {}
  if (connectionString === undefined || host === undefined) return undefined
  return [
    { name: 'bootstrap.servers', value: host.includes(':') ? host : `${host}:9093` },
    { name: 'security.protocol', value: 'SASL_SSL' },
    { name: 'sasl.mechanism', value: 'PLAIN' },
    { name: 'sasl.username', value: '$ConnectionString' },
    { name: 'sasl.password', value: connectionString },
  ]
}

const protocolPrefix = /[A-Za-z][\w+-]*:\/\//
const bracketedIpv6 = /\[[0-9A-Fa-f:.]+\]/
const bracketedIpv6CharactersMax = 42
const hostName = /[^\s:,/='"[\]{}()]+/
const portSuffix = /:\d{1,5}/
/** A host with an optional protocol, port and final slash, such as `SSL://broker:9093` or `[::1]`. */
const address = new RegExp(
  `^(?:${protocolPrefix.source})?(?:${bracketedIpv6.source}|${hostName.source})(?:${portSuffix.source})?/?$`,
)
const portOrProtocol = /:\d+\/?$|:\/\//

/** Returns the addresses, separated by commas, if the text has nothing else. */
function readAddressList(text: string): string | undefined {
  const words = splitList(text)
  if (words.length === 0 || !words.every(word => address.test(word))) return undefined
  // A single word is a host name, but several words may be prose.
  return words.length === 1 || words.every(word => portOrProtocol.test(word)) ? words.join(',') : undefined
}

/** Splits a list such as `["a:9092", "b:9092"]` into its items. An IPv6 address keeps its brackets. */
function splitList(text: string): string[] {
  const isNearIpv6 = (offset: number): boolean => bracketedIpv6.test(text.slice(offset, offset + bracketedIpv6CharactersMax))
  // Quotes and opening brackets become spaces, unless an IPv6 address such as `[::1]` starts at or shortly after them.
  const unquoted = text.replace(/["'[]/g, (character, offset: number) => (isNearIpv6(offset) ? character : ' '))
  const items = unquoted.split(/[\s,;]+/).map(removeClosingBracketOfList)
  return items.filter(item => item !== '')
}

function removeClosingBracketOfList(item: string): string {
  const isIpv6 = item.startsWith('[') || item.includes('://[')
  return isIpv6 ? item : item.replace(/\]$/, '')
}

/** A key without a value, followed by an indented key or a list item. Blank lines and comments may come between them. */
const nestedKeys = /^[\w.-]+:[ \t]*\n(?:[ \t]*(?:#.*)?\n)*(?:[ \t]+|[ \t]*- )[\w.-]+:/m
/** `name:` or `- name: value`. The name may be in quotes. */
const yamlKeyLine = /^\s*(?:-\s+)?["']?[\w./-]+["']?:(?:\s|$)/
/** `name=value`, or a line that is continued with a backslash. */
const propertiesOnlyLine = /^[\w.-]+\s*=|^\S.*\\$/

const looksLikeYaml = (lines: readonly string[]): boolean =>
  !lines.some(line => propertiesOnlyLine.test(line)) && lines.some(line => yamlKeyLine.test(line) || line.trim() === '---')

/** The values that only make sense in YAML. */
const yamlValues = [
  // In quotes
  /(?<quote>["']).*\k<quote>\s*$/,
  // The start of a block: `|` or `>-`
  /[|>][+-]?\s*$/,
  // A list of addresses: `[a:9092, b:9092]`
  /\[.*:\d/,
  // A Windows path whose backslashes are not escaped: `C:\certs`
  /[A-Za-z]:\\[^\\]/,
  // Followed by a comment: `a:9092 # local`
  /\S.*\s#\s/,
]
const lineWithYamlValue = new RegExp(`^[^:]*:\\s+(?:${yamlValues.map(it => it.source).join('|')})`)

/**
 * True for Java properties that are written with colons, such as `sasl.password: *abc`. They look like YAML, but must not be read
 * as YAML, which gives a special meaning to a value that starts with `*`, `&`, `!` or `#`.
 */
function isJavaWithColons(lines: readonly string[]): boolean {
  const names = lines.flatMap(line => /^\s*(?<name>[a-z][\w.-]*)\s*:/i.exec(line)?.groups?.['name'] ?? [])
  const isFlat = names.length === lines.length && !nestedKeys.test(lines.join('\n'))
  return isFlat && !hasYamlOnlySyntax(lines) && names.some(name => isJavaProperty({ name, value: '' }))
}

function hasYamlOnlySyntax(lines: readonly string[]): boolean {
  // In YAML, `*name` refers to an anchor `&name`. Without any anchor, the star must be part of a plain value, so this is not YAML.
  const hasAlias = lines.some(line => line.includes(': *'))
  const hasAnchor = lines.some(line => line.includes(': &'))
  if (hasAlias && !hasAnchor) return false
  return lines.some(line => lineWithYamlValue.test(line))
}

/**
 * Reads source code or JSON. JSON may be a Kubernetes manifest, so the settings pass through `readManifest`. It extracts a manifest's
 * environment variables, and calls `readSettingsText` for each embedded file.
 */
function readProgram(text: string): Promise<readonly Setting[]> {
  const documentNumber = 1
  return readManifest(readProgramSettings(text), documentNumber, readSettingsText)
}

/** Returns no settings if the text is not YAML or is only a plain string. */
async function readYaml(text: string): Promise<readonly Setting[]> {
  const documents = (await readYamlDocuments(text)) ?? []
  const settingsByDocument = await Promise.all(
    documents.map((settings, index) => readManifest(settings, index + 1, readSettingsText)),
  )
  // `assignSection` tags settings with their Spring profile, or else with the title of their ini section. YAML has no such titles.
  const noTitle = ''
  return settingsByDocument.flatMap(settings => assignSection(settings, noTitle))
}

/** Names only the line of the first error, because the parser's message may quote a secret. */
async function findYamlError(text: string): Promise<string | undefined> {
  const { parseAllDocuments } = await import('yaml')
  const [error] = parseAllDocuments(text, { uniqueKeys: false }).flatMap(({ errors }) => errors)
  const line = error?.linePos?.[0].line
  return line === undefined ? undefined : `Line ${line} is not valid YAML. Check its quotes, and indent it with spaces.`
}

/** How much of a line is needed to recognize its format. */
const lineCharactersMax = 1_000

/** True if the text starts like JSON, or if a line opens a bracket as source code does. */
function isProgram(text: string): boolean {
  const startsLikeJson = /^\s*[{[]/.test(text.replace(sectionHeader, ''))
  return startsLikeJson || text.split('\n').some(line => opensBracket(line.trim().slice(0, lineCharactersMax)))
}

const bracketOpenings = [
  // A bracket alone, `return [`, or `kafka {`
  /^[{(]$|^return \[$|^[a-z][\w.-]* \{$/,
  // `config = {` or `client = new Kafka({` at the end of the line
  /[=:(,] ?(?:new [\w.]+ ?\(? ?|&?[\w.]+)?[{(]$/,
  // `const client = new Kafka({ brokers: …`
  /^(?:(?:const|let|var) )?\w+(?:, ?\w+)* ?:?= ?(?:new )?&?[\w.]*[({] ?[\w'"{]/,
  // `KafkaConsumer(bootstrap_servers=…`
  /^(?:new )?[A-Za-z_][\w.]* ?[({] ?(?:$|["'{]|\w+ ?=)/,
]
/** A comment, or a password in a properties file, may end with a bracket too. */
const commentOrPassword = /^[#!]|^(?:sasl|ssl)\.[\w.]*(?:password|secret)\b/

const opensBracket = (line: string): boolean => !commentOrPassword.test(line) && bracketOpenings.some(it => it.test(line))

const tableHeader = /^\s*\[\[?[a-z][\w.-]*\]/
const assignment = /^\s*[\w.-]+\s*=/

/** TOML has brackets too, but must not be read as a program. That would lose table headers such as `[prod]`, which name a cluster. */
const isToml = (lines: readonly string[]): boolean =>
  lines.some((line, index) => tableHeader.test(line) && assignment.test(lines[index + 1] ?? ''))
