import { parseFileUrl } from '../../../broker-core/kafka/env/node/disk/file-url.ts'
import { UsageFailure } from './failure.ts'

/** The variables whose options reach Kafka's JVM. If two set the same system property, the later one wins. */
const variables = [
  'JAVA_TOOL_OPTIONS',
  'KAFKA_HEAP_OPTS',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_JMX_OPTS',
  'KAFKA_OPTS',
  'EXTRA_ARGS',
]

/** Parses Java system properties from the `-Dname=value` options in `KAFKA_OPTS` and similar variables. */
export function systemProperties(environment: (name: string) => string | undefined): ReadonlyMap<string, string> {
  const words = variables.flatMap(name => environment(name)?.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? [])
  return new Map(
    words.flatMap(word => {
      const [, name, value = ''] = /^-D([^=]+)=(.*)$/.exec(word.replace(/(["'])(.*?)\1/g, '$2')) ?? []
      return name === undefined ? [] : [[name, value] as const]
    }),
  )
}

/** The path of the JAAS file. Java also accepts a `file:` URL, and a second `=` that disables its other JAAS files. */
export function jaasFileIn(properties: ReadonlyMap<string, string>): string | undefined {
  const name = properties.get('java.security.auth.login.config')?.replace(/^=/, '') ?? ''
  return /^file:(\/\/)?\/(?!\/)/.test(name) ? parseFileUrl(name) : name.replace(/^file:(\/\/)?/, '') || undefined
}

/** Formats a number like Java formats a double: always with a fraction, and with an exponent from ten million on. */
export function javaDouble(value: number): string {
  const size = Math.abs(value)
  if (value !== 0 && (size >= 1e7 || size < 1e-3)) {
    const [digits = '', exponent = ''] = value.toExponential().split('e')
    return `${digits.includes('.') ? digits : `${digits}.0`}E${Number(exponent)}`
  }
  return Number.isInteger(value) ? `${value}.0` : String(value)
}

const numbers: Readonly<Record<string, (date: Date) => number>> = {
  y: date => date.getFullYear(),
  M: date => date.getMonth() + 1,
  d: date => date.getDate(),
  H: date => date.getHours(),
  h: date => date.getHours() % 12 || 12,
  m: date => date.getMinutes(),
  s: date => date.getSeconds(),
  S: date => date.getMilliseconds(),
}

/** Formats local times by a pattern of Java's SimpleDateFormat. Throws UsageFailure for letters that stand for names or zones. */
export function javaDate(pattern: string): (timeMs: number) => string {
  const parts = [...pattern.matchAll(/'((?:[^']|'')*)'|([A-Za-z])\2*|[^]/g)].map(([whole, quoted, letter]) => {
    if (letter === undefined) return () => (quoted === undefined ? whole : quoted.replaceAll("''", "'") || "'")
    const numberOf = numbers[letter]
    if (numberOf === undefined || /^MMM/.test(whole))
      throw new UsageFailure(`${whole} in the date format is not supported: use y, MM, d, H, h, m, s and S`)
    return (date: Date) => String(whole === 'yy' ? numberOf(date) % 100 : numberOf(date)).padStart(whole.length, '0')
  })
  return timeMs => parts.map(part => part(new Date(timeMs))).join('')
}
