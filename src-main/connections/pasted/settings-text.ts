import { parseJavaProperties } from '../../contract/java-properties.ts'
import { extractJavaOptions } from './java-options.ts'
import { settingsInProgram } from './program-text.ts'
import type { Setting, SettingsText } from './connection-draft.ts'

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
/** A section header of an ini file. */
const section = /^[ \t]*\[[^\]\n=]*\][ \t]*$/gm
const comment = /^\s*(?:[#!].*|\/\/.*)?$/

/** Detects the format of the text and reads the settings. Reads no files and runs nothing. */
export async function readSettingsText(pasted: string): Promise<SettingsText> {
  const text = pasted
    .replace(/^\uFEFF/, '')
    .replace(/\r\n?/g, '\n')
    .replace(/[\u00A0\u2007\u202F]/g, ' ')
    .replace(fence, '')
  const java = extractJavaOptions(text)
  if (java.settings.length === 0) return await readOneFormat(text)
  const read = await readOneFormat(java.rest)
  const { form, settings } = read
  return { ...read, form: settings.length === 0 ? 'JAAS settings' : form, settings: [...java.settings, ...settings] }
}

async function readOneFormat(text: string): Promise<SettingsText> {
  const lines = text.split('\n').filter(line => !comment.test(line))
  const eventHubs = /^\s*["']?(Endpoint=sb:\/\/([^/;\s]+)\/?;[^\s"']+)["']?\s*$/i.exec(text)
  if (eventHubs !== null) return { form: 'an Azure Event Hubs connection string', settings: settingsOfEventHubs(eventHubs) }
  const addresses = addressesIn(text)
  if (addresses !== undefined) return { form: 'a list of addresses', settings: [{ name: 'bootstrap.servers', value: addresses }] }
  const calls = settingsInCalls(text)
  if (calls.length > 0) return { form: 'settings in a Java program', settings: calls }
  const table = settingsInSql(text)
  if (table.length > 0) return { form: 'options of a table in Flink SQL', settings: table }
  if (isProgram(text)) return { form: 'settings in a program or JSON', settings: await withNested(settingsInProgram(text)) }
  if (isCommand(lines)) return { form: 'command-line options', settings: settingsInCommand(text) }
  if (lines.length > 0 && isEnvironment(text)) return { form: 'environment variables', settings: settingsInEnvironment(text) }
  const yaml = isYaml(lines) ? await settingsInYaml(text) : undefined
  if (yaml !== undefined) return { form: 'YAML', settings: await withNested(yaml) }
  const isQuoted = hasQuotedValues(lines)
  const settings = sectionsOf(text).flatMap(part => settingsInProperties(part, isQuoted))
  const problem = isYaml(lines) ? await findYamlError(text) : undefined
  return { form: isQuoted ? 'settings with values in quotation marks' : 'a Java properties file', settings, problem }
}

/** Only for nested keys, because flat `key: value` lines are valid properties. The parser's message may quote a secret. */
async function findYamlError(text: string): Promise<string | undefined> {
  if (!/^[\w.-]+:[ \t]*\n[ \t]+(?:- )?[\w.-]+:/m.test(text)) return undefined
  const { parseAllDocuments } = await import('yaml')
  const [error] = parseAllDocuments(text, { uniqueKeys: false }).flatMap(({ errors }) => errors)
  const line = error?.linePos?.[0].line
  return line === undefined ? undefined : `Line ${line} is not valid YAML. Check its quotes, and indent it with spaces.`
}

/** Separates the sections of an ini file, and the documents of a properties file of Spring. */
const sectionsOf = (text: string): string[] => text.split(/^(?=[ \t]*\[[^\]\n=]*\][ \t]*$|[#!]---[ \t]*$)/m)

/** A line that ends with a backslash stays with the next one. */
const linesOf = (text: string): string[] => text.split(/(?<!\\)\n/)

function settingsInProperties(text: string, isQuoted: boolean): Setting[] {
  let paragraph = {}
  const settings = linesOf(text.replace(section, '')).flatMap(line => {
    const quoted = isQuoted ? quotedSetting(line) : undefined
    const found = quoted === undefined ? [...parseJavaProperties(line)] : [quoted]
    if (found.length === 0) paragraph = {}
    return found.map(([name, value]) => ({ name, value, paragraph }))
  })
  const title = /^[ \t]*\[([^\]\n=]*)\]/.exec(text)?.[1]?.trim() ?? ''
  return inSection(settings, title)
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

/** How much of a line is needed to recognize its format. */
const lineCharactersMax = 1_000

const opensBracket = (line: string): boolean =>
  !/^[#!]/.test(line) &&
  (/^[{(]$/.test(line) ||
    /[=:(,] ?(?:new [\w.]+ ?\(? ?|&?[\w.]+)?[{(]$/.test(line) ||
    /^(?:(?:const|let|var) )?\w+(?:, ?\w+)* ?:?= ?(?:new )?&?[\w.]*[({] ?[\w'"{]/.test(line) ||
    /^(?:new )?[A-Za-z_][\w.]* ?[({] ?(?:$|["'{]|\w+ ?=)/.test(line))

/** Finds calls such as `properties.put("name", "value")`, where the name may also be a constant of Kafka. */
function settingsInCalls(text: string): Setting[] {
  const call =
    /(\w*)\.(?:put|setProperty|set)\(\s*(?:"([^"]+)"|[\w.]*?\.?([A-Z][A-Z0-9_]+))\s*,\s*(?:"((?:[^"\\]|\\.)*)"|([^;\n]{0,500}?))\s*\)\s*;?/g
  return [...text.matchAll(call)].map(([, section = '', name, constant = '', value, expression = '']) => {
    const found =
      name ??
      constant
        .replace(/_CONFIG$/, '')
        .toLowerCase()
        .replaceAll('_', '.')
    return value === undefined
      ? { name: found, value: expression, isExpression: true, section }
      : { name: found, value: value.replace(/\\(.)/g, (_all, sign: string) => (sign === 'n' ? '\n' : sign)), section }
  })
}

/** Finds `'name' = 'value'` after `WITH (`. Each statement is a section, because tables may be in different clusters. */
function settingsInSql(text: string): Setting[] {
  const statements = text
    .replace(/^[ \t]*--.*$/gm, '')
    .split(/\bWITH\s*\((?=\s*(?:'|\/\*))/i)
    .slice(1)
  return statements.flatMap((statement, index) =>
    [...statement.matchAll(/'([\w.-]{1,200})'\s*=\s*'((?:[^']|'')*)'/g)].map(([, name = '', value = '']) => ({
      name,
      value: value.replaceAll("''", "'").replaceAll('\\"', '"'),
      section: `table ${index + 1}`,
    })),
  )
}

const isCommand = (lines: readonly string[]): boolean =>
  lines.some(line =>
    /(?:^|\s|\()(?:-X\s*['"]?[\w.]+=|-b\s*\S+|--(?:bootstrap-servers?|brokers|broker-list|command-config)[ =]|--[\w-]+\.[\w.-]+=)/.test(
      line,
    ),
  ) && !/^\s*[\w.]+\s*[=:]/.test(lines[0] ?? '')

const variable =
  /^[ \t]*(?:export[ \t]+|set[ \t]+|-e[ \t]+|\$env:)?["']?([A-Z][A-Z0-9_]*)[ \t]*=[ \t]*(?:"((?:[^"\\]|\\[\s\S])*)"|'([^']*)'|([^\n]*?))["']?[ \t]*;?(?:[ \t]+#[^\n]*)?(?:\n|$)/gm

/** True if the text consists only of variables and comments. */
const isEnvironment = (text: string): boolean =>
  text
    .replace(variable, '\n')
    .split('\n')
    .every(line => comment.test(line))

function settingsInEnvironment(text: string): Setting[] {
  let paragraph = {}
  let end = 0
  return [...text.matchAll(variable)].map(({ 0: whole, 1: name = '', 2: double, 3: single, 4: plain = '', index }) => {
    if (index > end) paragraph = {}
    end = index + whole.length
    const unescaped = double?.replace(/\\([\s\S])/g, (_all, sign: string) => ({ n: '\n', t: '\t' })[sign] ?? sign)
    return { name, value: unescaped ?? single ?? plain, paragraph }
  })
}

/** True if there are `key: value` lines or a `---` marker, and no line that only a properties file can have. */
const isYaml = (lines: readonly string[]): boolean =>
  !lines.some(line => /^[\w.-]+\s*=|^\S.*\\$/.test(line)) &&
  lines.some(line => /^\s*(?:-\s+)?["']?[\w./-]+["']?:(?:\s|$)/.test(line) || line.trim() === '---')

/** Kubernetes manifests may contain whole files, and secrets have all values in base64. */
async function withNested(settings: readonly Setting[]): Promise<readonly Setting[]> {
  const isSecret = settings.some(({ name, value }) => name === 'kind' && value === 'Secret')
  const each = settings.map(async setting => {
    const { name, value } = setting
    const isData = isSecret && name.startsWith('data.')
    const text = isData ? Buffer.from(value, 'base64').toString('utf8') : value
    const isFile = /\.(properties|ya?ml|json|env|conf|cfg|ini)$/.test(name) && text.includes('\n')
    return isFile
      ? (await readSettingsText(text)).settings
      : [{ ...setting, name: isData ? name.slice('data.'.length) : name, value: text }]
  })
  return (await Promise.all(each)).flat()
}

const piece = /\$?'((?:[^'\\]|\\[\s\S])*)'|"((?:[^"\\]|\\[\s\S])*)"|\\([\s\S])|([^\s'"\\]+)/y

/** Splits a command line into words. Supports the usual shell syntax: quotes, escapes and continued lines. */
function wordsOf(text: string): string[] {
  const words: string[] = []
  let word: string | undefined
  let at = 0
  while (at < text.length) {
    piece.lastIndex = at
    const found = piece.exec(text)
    if (found === null) {
      // A space, or a quote that is never closed.
      if (word !== undefined) words.push(word)
      word = undefined
      at++
      continue
    }
    const [, single, double, escaped, plain] = found
    const part = single ?? double?.replace(/\\(["\\$`])/g, '$1') ?? (escaped === '\n' ? '' : escaped) ?? plain ?? ''
    if (!(escaped === '\n' && word === undefined)) word = (word ?? '') + part
    at = piece.lastIndex
  }
  if (word !== undefined) words.push(word)
  return words
}

/** Options of Kafka's tools, kcat and rpk that define how to connect to a cluster. */
const options: Readonly<Record<string, string>> = {
  '-b': 'bootstrap.servers',
  '--bootstrap-server': 'bootstrap.servers',
  '--bootstrap-servers': 'bootstrap.servers',
  '--broker-list': 'bootstrap.servers',
  '--brokers': 'bootstrap.servers',
  '-F': 'command-config',
  '--command-config': 'command-config',
  '--producer.config': 'command-config',
  '--consumer.config': 'command-config',
}
const propertyOptions = ['-X', '--producer-property', '--consumer-property', '--command-property']

/** Each line is a separate command, unless the previous line ends with a backslash. */
function settingsInCommand(text: string): Setting[] {
  const commands = text.split(/(?<!\\)\n(?=[ \t]*[$>]?[ \t]*\w)/).map(settingsInLine)
  const several = commands.filter(settings => settings.some(({ name }) => name === 'bootstrap.servers')).length > 1
  return commands.flatMap((settings, index) =>
    several ? settings.map(setting => ({ ...setting, section: `command ${index + 1}` })) : settings,
  )
}

function settingsInLine(text: string): Setting[] {
  const words = wordsOf(text)
  const settings: Setting[] = []
  const takeProperty = (property: string): void => {
    const at = property.indexOf('=')
    if (at > 0) settings.push({ name: property.slice(0, at), value: property.slice(at + 1) })
  }
  for (let at = 0; at < words.length; at++) {
    const word = words[at] as string
    const [option = '', inline] = /^(--[\w.-]+)=([\s\S]*)$/.exec(word)?.slice(1) ?? [word]
    const name = options[option]
    if (propertyOptions.includes(option)) takeProperty(inline ?? words[++at] ?? '')
    else if (name !== undefined) settings.push({ name, value: inline ?? words[++at] ?? '' })
    // Spring Boot takes any property as an option.
    else if (inline !== undefined && option.includes('.')) settings.push({ name: option.slice(2), value: inline })
    else if (/^-X[\w.]+=/.test(word)) takeProperty(word.slice(2))
    else if (/^-b\S+:\d+/.test(word)) settings.push({ name: 'bootstrap.servers', value: word.slice(2) })
  }
  return settings
}

const settingsMax = 10_000

/** Returns all values with their full names. Undefined if the text is not YAML or is only a plain string. */
async function settingsInYaml(text: string): Promise<readonly Setting[] | undefined> {
  const { parseAllDocuments } = await import('yaml')
  const settings: Setting[] = []
  const add = (name: string, value: unknown): void => {
    if (settings.length >= settingsMax || value === null || value === undefined) return
    if (Array.isArray(value) && value.every(it => typeof it !== 'object')) addList(name, value.map(String))
    // `tls: {}` enables TLS.
    else if (typeof value === 'object' && Object.keys(value).length === 0) settings.push({ name, value: 'true' })
    else if (typeof value === 'object')
      for (const [key, inner] of Object.entries(value)) add(name === '' ? key : `${name}.${key}`, inner)
    else settings.push({ name, value: String(value) })
  }
  /** Containers define environment variables as a list of `NAME=value`. */
  const addList = (name: string, values: readonly string[]): void => {
    const pairs = values.map(value => /^([A-Z][A-Z0-9_]*)=([\s\S]*)$/.exec(value))
    if (pairs.every(pair => pair !== null)) for (const pair of pairs) add(pair[1] ?? '', pair[2])
    else add(name, values.join(','))
  }
  try {
    for (const document of parseAllDocuments(text, { uniqueKeys: false, prettyErrors: false })) {
      const content: unknown =
        'errors' in document && document.errors.length === 0 ? document.toJS({ maxAliasCount: 100 }) : undefined
      if (typeof content !== 'object' || content === null) return undefined
      const before = settings.splice(0)
      add('', content)
      settings.unshift(...before, ...inSection(settings.splice(0), ''))
    }
  } catch {
    return undefined
  }
  return settings.length === 0 ? undefined : settings
}

/** Section titles that group the settings of one cluster by subject, as opposed to naming a cluster. */
const subjectTitle =
  /^(?:default|common|global|general|main|kafka|clients?|consumer|producer|admin|streams?|security|sasl|ssl|tls|auth(?:entication)?|credentials?|schema[ ._-]?registry|registry)?$/i

/** Tags settings with their section or Spring profile, unless the title only names a subject such as "security". */
function inSection(settings: readonly Setting[], title: string): Setting[] {
  const profile = settings.find(({ name }) => /^spring\.(?:config\.activate\.on-profile|profiles)$/.test(name))?.value
  const name = profile ?? title
  return subjectTitle.test(name) ? [...settings] : settings.map(setting => ({ ...setting, section: `[${name}]` }))
}
