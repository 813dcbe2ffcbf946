// Guesses whether a pasted text is YAML, or else source code or JSON. Parsing cannot decide that, because the formats overlap: `key: value`
// is valid both in YAML and in Java properties, and brackets occur in TOML as well as in code. So these checks look for typical lines.
// `lines` are the lines of the text without comments and blank lines.
import { isJavaProperty } from '../setting-names.ts'
import { sectionHeader } from './sections.ts'

/** True for YAML with indented keys. */
export const looksLikeNestedYaml = (text: string, lines: readonly string[]): boolean =>
  nestedKeys.test(text) && hasYamlLines(lines)

/** True for YAML, even if it has only `key: value` lines, unless those are more likely Java properties. */
export const looksLikeAnyYaml = (lines: readonly string[]): boolean => hasYamlLines(lines) && !isJavaWithColons(lines)

export const looksLikeCodeOrJson = (text: string, lines: readonly string[]): boolean => hasBracketsOfCode(text) && !isToml(lines)

/** A key without a value, followed by an indented key or a list item. Blank lines and comments may come between them. */
const nestedKeys = /^[\w.-]+:[ \t]*\n(?:[ \t]*(?:#.*)?\n)*(?:[ \t]+|[ \t]*- )[\w.-]+:/m
/** `name:` or `- name: value`. The name may be in quotes. */
const yamlKeyLine = /^\s*(?:-\s+)?["']?[\w./-]+["']?:(?:\s|$)/
/** `name=value`, or a line that is continued with a backslash. */
const propertiesOnlyLine = /^[\w.-]+\s*=|^\S.*\\$/

const hasYamlLines = (lines: readonly string[]): boolean =>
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

/** How much of a line is needed to recognize its format. */
const lineCharactersMax = 1_000

/** True if the text starts like JSON, or if a line opens a bracket as source code does. */
function hasBracketsOfCode(text: string): boolean {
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
