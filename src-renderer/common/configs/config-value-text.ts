import { dayMs, hourMs, minuteMs } from '../../../src-main/shared/time/time-units.ts'
import { formatUngrouped } from '../../../src-main/shared/text/amounts.ts'
import { formatBytes, formatCount, nounAfter, plural } from '../../../src-main/shared/text/numbers.ts'
import { texts } from '../texts.ts'

const words = texts.values

const longMax = '9223372036854775807'
const intMax = '2147483647'

/** Numbers with a special meaning, by property. */
const special: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'retention.ms': { '-1': words.forever },
  'log.retention.ms': { '-1': words.forever },
  'log.retention.hours': { '-1': words.forever },
  'log.retention.minutes': { '-1': words.forever },
  'retention.bytes': { '-1': words.noLimit },
  'log.retention.bytes': { '-1': words.noLimit },
  'local.retention.ms': { '-2': words.sameAs('retention.ms'), '-1': words.forever },
  'local.retention.bytes': { '-2': words.sameAs('retention.bytes'), '-1': words.noLimit },
  'compression.gzip.level': { '-1': words.codecDefault },
}

const unitsMs = { ms: 1, seconds: 1_000, minutes: minuteMs, hours: hourMs } as const
/** Properties whose number is an identifier, not an amount. */
const identifierNames = /(^|\.)(id|port|rack)$|version/

/** A readable form such as `7 days`, `1 GiB`, `10,000`, `50%` or `no limit`. Text stays as it is. */
export function readableValue(name: string, value: string | null): string {
  if (value === null) return words.notSet
  if (value === '') return words.empty
  return readableFigure(name, value) ?? value
}

/** The value as Kafka stores it, for tooltips, copying and filtering. */
export const rawValue = (value: string | null): string => (value === null ? words.notSet : value === '' ? words.empty : value)

/** The readable form, or null if it is the same as the value. */
export const valueMeaning = (name: string, value: string | null): string | null => {
  const readable = value === null ? undefined : readableFigure(name, value.trim())
  return readable === undefined || readable === value ? null : readable
}

export const hiddenValue = words.hidden

function readableFigure(name: string, value: string): string | undefined {
  const known = special[name]?.[value]
  if (known !== undefined) return known
  if (/ratio/.test(name) && /^0?\.\d+$|^[01](\.0)?$/.test(value)) return `${formatCount(Number(value) * 100)}%`
  if (!/^-?\d+$/.test(value) || identifierNames.test(name)) return undefined
  if (value === longMax || value === intMax) return words.noLimit
  const number = Number(value)
  if (number < 0) return undefined
  const unit = /\.(ms|seconds|minutes|hours|bytes)(\.|$)/.exec(name)?.[1]
  if (unit === 'bytes') return readableBytes(number)
  return unit === undefined ? formatCount(number) : readableDuration(number * unitsMs[unit as keyof typeof unitsMs])
}

/** Sizes are usually configured as powers of two, so `1 GiB` is easier to recognise than `1.1 GB`. */
function readableBytes(bytes: number): string {
  const units = ['GiB', 'MiB', 'KiB'] as const
  const at = units.findIndex((_, index) => bytes > 0 && bytes % 1_024 ** (3 - index) === 0)
  return at === -1 ? formatBytes(bytes) : `${formatUngrouped(bytes / 1_024 ** (3 - at))} ${units[at]}`
}

const durations = [
  ['day', dayMs],
  ['hour', hourMs],
  ['minute', minuteMs],
  ['second', 1_000],
] as const

/** In the two largest units, such as `7 days` or `1 day 12 hours`. */
export function readableDuration(ms: number): string {
  if (ms < 1_000) return `${formatUngrouped(ms)} ms`
  const first = durations.findIndex(([, size]) => ms >= size)
  const [unit, size] = durations[first] ?? durations[3]
  const next = durations[first + 1]
  const rest = next === undefined ? 0 : Math.floor((ms % size) / next[1])
  const count = formatUngrouped(Math.floor(ms / size))
  const major = `${count} ${nounAfter(count, unit)}`
  return rest === 0 || next === undefined ? major : `${major} ${plural(rest, next[0])}`
}
