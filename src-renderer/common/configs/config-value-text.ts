import { dayMs, hourMs, minuteMs } from '../../../src-main/shared/time/time-units.ts'
import { formatUngrouped } from '../../../src-main/shared/text/amounts.ts'
import { formatBytes, formatCount, nounAfter, plural } from '../../../src-main/shared/text/numbers.ts'
import { texts } from '../texts.ts'

const words = texts.values

const longMax = '9223372036854775807'
const intMax = '2147483647'

/** Numbers with a special meaning, by property. */
const specialValues: Readonly<Record<string, Readonly<Record<string, string>>>> = {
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
/** Captures the unit in a name such as `retention.ms`. */
const unitInName = /\.(ms|seconds|minutes|hours|bytes)(\.|$)/
const zeroToOnePattern = /^0?\.\d+$|^[01](\.0)?$/
const integerPattern = /^-?\d+$/

/** A readable form such as `7 days`, `1 GiB`, `10,000`, `50%` or `no limit`. Text stays as it is. */
export function readableValue(name: string, value: string | null): string {
  if (value === null) return words.notSet
  if (value === '') return words.empty
  return formatNumber(name, value) ?? value
}

/** The value as Kafka stores it, for tooltips, copying and filtering. */
export const rawValue = (value: string | null): string => (value === null ? words.notSet : value === '' ? words.empty : value)

/** The readable form, or null if it is the same as the value. */
export const valueMeaning = (name: string, value: string | null): string | null => {
  const readable = value === null ? undefined : formatNumber(name, value.trim())
  return readable === undefined || readable === value ? null : readable
}

export const hiddenValue = words.hidden

/** Returns undefined if the value is not an amount, and should be shown as it is. */
function formatNumber(name: string, value: string): string | undefined {
  const specialMeaning = specialValues[name]?.[value]
  if (specialMeaning !== undefined) return specialMeaning
  if (/ratio/.test(name) && zeroToOnePattern.test(value)) return `${formatCount(Number(value) * 100)}%`
  if (!integerPattern.test(value) || identifierNames.test(name)) return undefined
  if (value === longMax || value === intMax) return words.noLimit
  const number = Number(value)
  if (number < 0) return undefined
  const unit = unitInName.exec(name)?.[1]
  if (unit === 'bytes') return formatSize(number)
  return unit === undefined ? formatCount(number) : readableDuration(number * unitsMs[unit as keyof typeof unitsMs])
}

const binaryUnits = [
  { name: 'GiB', bytes: 1_024 ** 3 },
  { name: 'MiB', bytes: 1_024 ** 2 },
  { name: 'KiB', bytes: 1_024 },
] as const

/** Sizes are usually configured as powers of two, so `1 GiB` is easier to recognise than `1.1 GB`. */
function formatSize(bytes: number): string {
  const exactUnit = binaryUnits.find(unit => bytes > 0 && bytes % unit.bytes === 0)
  return exactUnit === undefined ? formatBytes(bytes) : `${formatUngrouped(bytes / exactUnit.bytes)} ${exactUnit.name}`
}

const durations = [
  ['day', dayMs],
  ['hour', hourMs],
  ['minute', minuteMs],
  ['second', 1_000],
] as const

/** Formats a duration in its two largest units, such as `7 days` or `1 day 12 hours`. */
export function readableDuration(ms: number): string {
  if (ms < 1_000) return `${formatUngrouped(ms)} ms`
  const majorIndex = durations.findIndex(([, unitMs]) => ms >= unitMs)
  const [majorUnit, majorUnitMs] = durations[majorIndex] ?? durations[3]
  const majorCount = formatUngrouped(Math.floor(ms / majorUnitMs))
  const majorText = `${majorCount} ${nounAfter(majorCount, majorUnit)}`
  const nextSmaller = durations[majorIndex + 1]
  if (nextSmaller === undefined) return majorText
  const [minorUnit, minorUnitMs] = nextSmaller
  const minorCount = Math.floor((ms % majorUnitMs) / minorUnitMs)
  return minorCount === 0 ? majorText : `${majorText} ${plural(minorCount, minorUnit)}`
}
