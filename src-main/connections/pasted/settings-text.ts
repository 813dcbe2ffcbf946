import { parseJavaProperties } from '../../shared/text/java-properties.ts'
import { extractJavaOptions } from './java-options.ts'
import { settingsInProgram } from './program-text.ts'
import { isCommand, readCommands } from './command-text.ts'
import { blankOut, createLineFinder, type Setting, type SettingsText } from './connection-draft.ts'
import { readManifest } from './deployment-text.ts'
import { isJavaProperty } from './setting-names.ts'
import { readYamlDocuments } from './yaml-text.ts'

// Lines such as `name = "value" # comment`, as in TOML and many ini files.

const quoted = String.raw`"(?:[^"\\]|\\.)*"|'[^']*'`
const list = String.raw`\[\s*(?:(?:${quoted})\s*(?:,\s*)?)+\]`
const setting = new RegExp(String.raw`^\s*["']?([\w.-]+)["']?\s*=\s*(${quoted}|${list}|true|false|\d+)(?:\s*[#;].*|\s*)$`)

/**
 * In a Java properties file, quotes are part of the value, and a password may contain them. So they count as syntax only if another
 * setting is quoted too, or if the name is not a dotted Java property name.
 */
const hasQuotedValues = (lines: readonly string[]): boolean =>
  lines.some(line => {
    const [, name = '', value = ''] = setting.exec(line) ?? []
    return /^["'[]./.test(value) && value.length > 2 && !(name.includes('.') && /password|secret/i.test(name))
  })

/** Returns the name and the value without quotes or comment. List items are joined by commas. Undefined for other lines. */
function quotedSetting(line: string): readonly [string, string] | undefined {
  const [, name, value] = setting.exec(line) ?? []
  if (name === undefined || value === undefined) return undefined
  return [name, value.match(new RegExp(quoted, 'g'))?.map(unquoted).join(',') ?? value]
}

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' }

/** Single quotation marks have no escapes. */
function unquoted(text: string): string {
  const inside = text.slice(1, -1)
  if (text.startsWith("'")) return inside
  return inside.replace(/\\(?:u([\da-fA-F]{4})|(["\\nrt]))/g, (_all, code: string | undefined, sign: string) =>
    code === undefined ? (escapes[sign] ?? sign) : String.fromCharCode(Number.parseInt(code, 16)),
  )
}

const address = /^(?:[A-Za-z][\w+-]*:\/\/)?(?:\[[0-9A-Fa-f:.]+\]|[^\s:,/='"[\]{}()]+)(?::\d{1,5})?\/?$/
/** A Markdown fence, which may surround text copied from a page or a chat. */
const fence = /^[ \t]*```[\w-]*[ \t]*$/gm
/** A section header of an ini or TOML file. */
const section = /^[ \t]*\[\[?[^[\]\n=,]*\]\]?[ \t]*(?:#.*)?$/gm
const comment = /^\s*(?:[#!].*|\/\/.*)?$/

/** Detects the format of the text and reads the settings. Reads no files and runs nothing. */
export async function readSettingsText(pasted: string): Promise<SettingsText> {
  const text = pasted
    .replace(/^\uFEFF/, '')
    .replace(/\r\n?/g, '\n')
    .replace(/[\u00A0\u2007\u202F]/g, ' ')
    .replace(fence, '')
  const java = extractJavaOptions(text)
  const read = await readOneFormat(java.rest)
  if (java.settings.length === 0) return read
  const { form, settings } = read
  return { ...read, form: settings.length === 0 ? 'JAAS settings' : form, settings: [...java.settings, ...settings] }
}

async function readOneFormat(text: string): Promise<SettingsText> {
  const lines = text.split('\n').filter(line => !comment.test(line))
  const eventHubs = /^\s*["']?(Endpoint=sb:\/\/([^/;\s]+)\/?;[^\s"']+)["']?\s*$/i.exec(text)
  if (eventHubs !== null) return { form: 'an Azure Event Hubs connection string', settings: settingsOfEventHubs(eventHubs) }
  const addresses = addressesIn(text)
  if (addresses !== undefined) return { form: 'a list of addresses', settings: [{ name: 'bootstrap.servers', value: addresses }] }
  // The values of nested YAML may contain commands, brackets and source code.
  const nested = nestedKeys.test(text) && isYaml(lines) ? await settingsInYaml(text) : undefined
  if (nested !== undefined) return { form: 'YAML', settings: nested }
  const calls = settingsInCalls(text)
  if (calls.length > 0) return { form: 'settings in a Java program', settings: calls }
  const table = settingsInSql(text)
  if (table.length > 0) return { form: 'options of a table in Flink SQL', settings: table }
  if (isProgram(text) && !isToml(lines))
    return { form: 'settings in a program or JSON', settings: await readManifest(settingsInProgram(text), 1, readSettingsText) }
  if (isCommand(lines)) return readCommands(text)
  if (lines.length > 0 && isEnvironment(text)) return { form: 'environment variables', settings: settingsInEnvironment(text) }
  const yaml = isYaml(lines) && !isJavaWithColons(lines) ? await settingsInYaml(text) : undefined
  if (yaml !== undefined) return { form: 'YAML', settings: yaml }
  const isQuoted = hasQuotedValues(joinLists(text).split('\n'))
  const settings = settingsInProperties(joinLists(text), isQuoted)
  const problem = isYaml(lines) ? await findYamlError(text) : undefined
  return { form: isQuoted ? 'settings with values in quotation marks' : 'a Java properties file', settings, problem }
}

const nestedKeys = /^[\w.-]+:[ \t]*\n(?:[ \t]*(?:#.*)?\n)*(?:[ \t]+|[ \t]*- )[\w.-]+:/m

/** A value that only makes sense in YAML: quoted, a block, a list of addresses, an unescaped Windows path, or one with a comment. */
const yamlValue = /^[^:]*:\s+(?:(["']).*\1\s*$|[|>][+-]?\s*$|\[.*:\d|[A-Za-z]:\\[^\\]|\S.*\s#\s)/

/** Java also accepts `name: value`, and there a password may start with `*`, `&`, `!` or `#`, which YAML would interpret. */
function isJavaWithColons(lines: readonly string[]): boolean {
  const names = lines.map(line => /^\s*([a-z][\w.-]*)\s*:/i.exec(line)?.[1])
  const isFlat = !names.includes(undefined) && !nestedKeys.test(lines.join('\n'))
  const hasAliasWithoutAnchor = lines.some(line => line.includes(': *')) && !lines.some(line => line.includes(': &'))
  const isYamlOnly = !hasAliasWithoutAnchor && lines.some(line => yamlValue.test(line))
  return isFlat && !isYamlOnly && names.some((name = '') => isJavaProperty({ name, value: '' }))
}

/** Only for nested keys, because flat `key: value` lines are valid properties. The parser's message may quote a secret. */
async function findYamlError(text: string): Promise<string | undefined> {
  if (!nestedKeys.test(text)) return undefined
  const { parseAllDocuments } = await import('yaml')
  const [error] = parseAllDocuments(text, { uniqueKeys: false }).flatMap(({ errors }) => errors)
  const line = error?.linePos?.[0].line
  return line === undefined ? undefined : `Line ${line} is not valid YAML. Check its quotes, and indent it with spaces.`
}

/** Separates the sections of an ini file, and the documents of a properties file of Spring. */
const sectionsOf = (text: string): string[] => text.split(new RegExp(String.raw`^(?=${section.source}|[#!]---[ \t]*$)`, 'm'))

/** A line that ends with a backslash stays with the next one. */
const linesOf = (text: string): string[] => text.split(/(?<!\\)\n/)

/** An element of XML that has attributes or text is not a block. */
const blockTag = /^\s*<(?<slash>\/?)(?<tag>\w+)\b[^<=]*$/

function settingsInProperties(text: string, isQuoted: boolean): Setting[] {
  let nextLine = 1
  const occurrences = new Map<string, number>()
  let table = ''
  // Each of Fluentd's blocks, such as `<match>`, is a section.
  const hasBlocks = /^[ \t]*<\/\w+>/m.test(text)
  const blocks: { readonly section: string }[] = []
  return sectionsOf(text).flatMap((part, index) => {
    let paragraph = {}
    // Each section begins on the empty line at which the previous one ends.
    if (index > 0) nextLine--
    const settings = linesOf(part.replace(section, '')).flatMap(content => {
      const line = nextLine
      nextLine += content.split('\n').length
      const { slash, tag } = (hasBlocks ? blockTag.exec(content)?.groups : undefined) ?? {}
      if (slash === '/') blocks.pop()
      else if (tag !== undefined) blocks.push({ section: `[${tag} ${line}]` })
      if (tag !== undefined) return []
      const quoted = isQuoted ? quotedSetting(content) : undefined
      const found = quoted === undefined ? [...parseJavaProperties(content)] : [quoted]
      if (found.length === 0) paragraph = {}
      const details = { line, paragraph, isVerbatim: quoted === undefined, isBare: !/^\s*[^\s=:]+\s*=/.test(content) }
      return found.map(([name, value]) => ({ name, value, ...details, ...blocks.at(-1) }))
    })
    const title = /^[ \t]*\[+([^\]\n=]*)\]/.exec(part)?.[1]?.trim() ?? ''
    // A repeated title starts a separate section, to which its sub-tables belong.
    if (!title.startsWith(`${table}.`)) {
      table = title
      occurrences.set(table, (occurrences.get(table) ?? 0) + 1)
    }
    return inSection(settings, title, occurrences.get(table))
  })
}

/** Shared access policies of Event Hubs work as users. */
const settingsOfEventHubs = ([, whole = '', host = '']: RegExpExecArray): Setting[] => [
  { name: 'bootstrap.servers', value: host.includes(':') ? host : `${host}:9093` },
  { name: 'security.protocol', value: 'SASL_SSL' },
  { name: 'sasl.mechanism', value: 'PLAIN' },
  { name: 'sasl.username', value: '$ConnectionString' },
  { name: 'sasl.password', value: whole },
]

/** A single word is a host name. Of several words, each must have a port or protocol, because they may be prose. */
function addressesIn(text: string): string | undefined {
  const words = text.replace(/["'[\]]/g, (sign, at: number) =>
    /\[[0-9A-Fa-f:.]+\]/.test(text.slice(at, at + 42)) || sign === ']' ? sign : ' ',
  )
  const parts = words
    .split(/[\s,;]+/)
    .map(part => (part.startsWith('[') || part.includes('://[') ? part : part.replace(/\]$/, '')))
    .filter(part => part !== '')
  const isEach = parts.every(part => address.test(part) && (parts.length === 1 || /:\d+\/?$|:\/\//.test(part)))
  return parts.length > 0 && isEach ? parts.join(',') : undefined
}

/** True if the text starts like JSON, or if a line opens a bracket that later lines close. */
const isProgram = (text: string): boolean =>
  /^\s*[{[]/.test(text.replace(section, '')) ||
  text.split('\n').some(line => opensBracket(line.trim().slice(0, lineCharactersMax)))

/** TOML has brackets too, but its section headers say whose settings follow. */
const isToml = (lines: readonly string[]): boolean =>
  lines.some((line, at) => /^\s*\[\[?[a-z][\w.-]*\]/.test(line) && /^\s*[\w.-]+\s*=/.test(lines[at + 1] ?? ''))

/** Puts each list of TOML on its first line. The lines below keep their numbers. */
const joinLists = (text: string): string =>
  text.replace(/=[ \t]*\[[ \t]*\n[^[\]=]*\]/g, found => found.replace(/[ \t]#.*|\n/g, '') + blankOut(found))

/** How much of a line is needed to recognize its format. */
const lineCharactersMax = 1_000

const opensBracket = (line: string): boolean =>
  // A comment, or a password in a properties file, may end with a bracket too.
  !/^[#!]|^(?:sasl|ssl)\.[\w.]*(?:password|secret)\b/.test(line) &&
  (/^[{(]$|^return \[$|^[a-z][\w.-]* \{$/.test(line) ||
    /[=:(,] ?(?:new [\w.]+ ?\(? ?|&?[\w.]+)?[{(]$/.test(line) ||
    /^(?:(?:const|let|var) )?\w+(?:, ?\w+)* ?:?= ?(?:new )?&?[\w.]*[({] ?[\w'"{]/.test(line) ||
    /^(?:new )?[A-Za-z_][\w.]* ?[({] ?(?:$|["'{]|\w+ ?=)/.test(line))

/** Finds calls such as `properties.put("name", "value")`, where the name may also be a constant of Kafka. */
function settingsInCalls(text: string): Setting[] {
  const call =
    /(?<section>\w*)\.(?:put|setProperty|set)\(\s*(?:"(?<name>[^"]+)"|[\w.]*?\.?(?<constant>[A-Z][A-Z0-9_]+))\s*,\s*(?:"(?<value>(?:[^"\\]|\\.)*)"|(?<expression>[^;\n]{0,500}?))\s*\)\s*;?/g
  const findLine = createLineFinder(text)
  const code = text.replace(/^[ \t]*\/\/.*$/gm, line => ' '.repeat(line.length))
  return [...code.matchAll(call)].map(match => {
    const { section = '', name, constant = '', value, expression = '' } = match.groups ?? {}
    const line = findLine(match.index)
    const found =
      name ??
      constant
        .replace(/_CONFIG$/, '')
        .toLowerCase()
        .replaceAll('_', '.')
    return value === undefined
      ? { name: found, value: expression, isExpression: true, section, line }
      : { name: found, value: value.replace(/\\(.)/g, (_all, sign: string) => (sign === 'n' ? '\n' : sign)), section, line }
  })
}

/** Finds `'name' = 'value'` after `WITH (`. Each statement is a section, because tables may be in different clusters. */
function settingsInSql(text: string): Setting[] {
  const code = text.replace(/^[ \t]*--.*$/gm, '')
  const findLine = createLineFinder(code)
  let table = 0
  return [...code.matchAll(/\bWITH\s*\((?=\s*(?:'|\/\*))|'([\w.-]{1,200})'\s*=\s*'((?:[^']|'')*)'/gi)].flatMap(match => {
    const [, name, quotedValue = ''] = match
    if (name === undefined) table++
    const value = quotedValue.replaceAll("''", "'").replaceAll('\\"', '"')
    return name === undefined || table === 0 ? [] : [{ name, value, section: `table ${table}`, line: findLine(match.index) }]
  })
}

const variable =
  /^[ \t]*(?:export[ \t]+|set[ \t]+|\$env:)?["']?(?<name>[A-Za-z_]\w*)[ \t]*=[ \t]*(?:"(?<double>(?:[^"\\]|\\[\s\S])*)"|'(?<single>[^']*)'|(?<plain>[^\n]*?))["']?[ \t]*;?(?:[ \t]+#[^\n]*)?(?:\n|$)/gm

/** True if the text consists only of variables and comments. A few names may be in lower case. */
const isEnvironment = (text: string): boolean =>
  [...text.matchAll(variable)].reduce((votes, [, name = '']) => votes + (/[a-z]/.test(name) ? -1 : 1), 0) > 0 &&
  text
    .replace(variable, '\n')
    .split('\n')
    .every(line => comment.test(line))

function settingsInEnvironment(text: string): Setting[] {
  let paragraph = {}
  let end = 0
  const findLine = createLineFinder(text)
  return [...text.matchAll(variable)].map(({ 0: whole, groups, index }) => {
    const { name = '', double, single, plain = '' } = groups ?? {}
    if (index > end) paragraph = {}
    end = index + whole.length
    const unescaped = double?.replace(/\\([\s\S])/g, (_all, sign: string) => ({ n: '\n', t: '\t' })[sign] ?? sign)
    return { name, value: unescaped ?? single ?? plain, paragraph, line: findLine(index), isVerbatim: single !== undefined }
  })
}

/** True if there are `key: value` lines or a `---` marker, and no line that only a properties file can have. */
const isYaml = (lines: readonly string[]): boolean =>
  !lines.some(line => /^[\w.-]+\s*=|^\S.*\\$/.test(line)) &&
  lines.some(line => /^\s*(?:-\s+)?["']?[\w./-]+["']?:(?:\s|$)/.test(line) || line.trim() === '---')

/** Undefined if the text is not YAML or is only a plain string. */
async function settingsInYaml(text: string): Promise<readonly Setting[] | undefined> {
  const documents = (await readYamlDocuments(text)) ?? []
  const read = documents.map(async (settings, index) => inSection(await readManifest(settings, index + 1, readSettingsText), ''))
  const settings = (await Promise.all(read)).flat()
  return settings.length === 0 ? undefined : settings
}

/** Section titles that group the settings of one cluster by subject, as opposed to naming a cluster. */
const subjectTitle =
  /^(?:default|common|global|general|main|kafka|clients?|consumer|producer|admin|streams?|security|sasl|ssl|tls|auth(?:entication)?|credentials?|schema[ ._-]?registry|registry)?$/i

/** Tags settings with their section or Spring profile, unless the title only names a subject such as "security". */
function inSection(settings: readonly Setting[], title: string, occurrence = 1): Setting[] {
  const profile = settings.find(({ name }) => /^spring\.(?:config\.activate\.on-profile|profiles)$/.test(name))?.value
  // In `[prod.sasl]`, only the first part may name a cluster.
  const [first = '', ...rest] = profile === undefined ? title.split('.') : [profile]
  const isSubject = subjectTitle.test(first) || subjectTitle.test(title)
  const subject = isSubject ? (profile ?? title) : rest.join('.')
  return settings.map(setting => ({
    ...setting,
    ...(isSubject ? {} : { section: occurrence > 1 && profile === undefined ? `[${first} ${occurrence}]` : `[${first}]` }),
    ...(subject === '' ? {} : { subject }),
  }))
}
