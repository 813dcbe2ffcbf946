// Imitates Java where Kafka's own scripts depend on it: system properties, the JAAS file, and the formats of numbers and dates.
import { parseFileUrl } from '../../../broker-core/kafka/env/node/disk/file-url.ts'
import { UsageFailure } from './failure.ts'

/** The variables whose options reach Kafka's JVM. If two set the same system property, the later one wins. */
const jvmOptionVariables = [
  'JAVA_TOOL_OPTIONS',
  'KAFKA_HEAP_OPTS',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_JMX_OPTS',
  'KAFKA_OPTS',
  'EXTRA_ARGS',
]

/** A shell word, which may have spaces inside single or double quotes. */
const shellWordPattern = /(?:[^\s"']|"[^"]*"|'[^']*')+/g
const removeQuotes = (word: string): string => word.replace(/(["'])(.*?)\1/g, '$2')

/** Parses Java system properties from the `-Dname=value` options in `KAFKA_OPTS` and similar variables. */
export function systemProperties(environment: (name: string) => string | undefined): ReadonlyMap<string, string> {
  const words = jvmOptionVariables.flatMap(name => environment(name)?.match(shellWordPattern) ?? [])
  return new Map(
    words.flatMap(word => {
      const [, name, value = ''] = /^-D([^=]+)=(.*)$/.exec(removeQuotes(word)) ?? []
      return name === undefined ? [] : [[name, value] as const]
    }),
  )
}

/** Matches `file:/path` and `file:///path`. */
const absoluteFileUrlPattern = /^file:(\/\/)?\/(?!\/)/

/** The path of the JAAS file. Java also accepts a `file:` URL, and a second `=` that disables its other JAAS files. */
export function jaasFileIn(properties: ReadonlyMap<string, string>): string | undefined {
  const location = properties.get('java.security.auth.login.config')?.replace(/^=/, '') ?? ''
  if (absoluteFileUrlPattern.test(location)) return parseFileUrl(location)
  const path = location.replace(/^file:(\/\/)?/, '')
  return path === '' ? undefined : path
}

/** Formats a number like Java formats a double: always with a fraction, and with an exponent below 0.001 and from ten million on. */
export function javaDouble(value: number): string {
  const magnitude = Math.abs(value)
  if (value !== 0 && (magnitude >= 1e7 || magnitude < 1e-3)) {
    const [digits = '', exponent = ''] = value.toExponential().split('e')
    return `${digits.includes('.') ? digits : `${digits}.0`}E${Number(exponent)}`
  }
  return Number.isInteger(value) ? `${value}.0` : String(value)
}

const dateFieldsByLetter: Readonly<Record<string, (date: Date) => number>> = {
  y: date => date.getFullYear(),
  M: date => date.getMonth() + 1,
  d: date => date.getDate(),
  H: date => date.getHours(),
  h: date => date.getHours() % 12 || 12,
  m: date => date.getMinutes(),
  s: date => date.getSeconds(),
  S: date => date.getMilliseconds(),
}

/** A token of a date pattern: text in single quotes, a run of one letter such as `yyyy`, or any other character. */
const dateTokenPattern = /'(?<quotedText>(?:[^']|'')*)'|(?<letter>[A-Za-z])\k<letter>*|[^]/g

/** Returns a formatter of local times for a pattern of Java's SimpleDateFormat. Throws UsageFailure for names and zones. */
export function javaDate(pattern: string): (timeMs: number) => string {
  const tokenFormatters = [...pattern.matchAll(dateTokenPattern)].map(([token, quotedText, letter]) => {
    if (letter === undefined) return () => (quotedText === undefined ? token : unescapeQuotes(quotedText))
    const readField = dateFieldsByLetter[letter]
    const isMonthName = token.startsWith('MMM')
    if (readField === undefined || isMonthName)
      throw new UsageFailure(`${token} in the date format is not supported: use y, MM, d, H, h, m, s and S`)
    return (date: Date) => String(token === 'yy' ? readField(date) % 100 : readField(date)).padStart(token.length, '0')
  })
  return timeMs => tokenFormatters.map(format => format(new Date(timeMs))).join('')
}

/** Two single quotes stand for one, both inside quoted text and on their own, where they look like an empty quoted text. */
const unescapeQuotes = (quotedText: string): string => (quotedText === '' ? "'" : quotedText.replaceAll("''", "'"))
