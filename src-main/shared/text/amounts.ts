/** Parses and formats durations and sizes, for the UI, the CLI and messages of the main process. */

import { dayMs, hourMs, minuteMs } from '../time/time-units.ts'
import { parseDecimal, type ParsedNumber, type PointRule, splitSign } from './typed-number.ts'

/** Creates the format on first use, because loading locale data would slow down the start of every cluster and command. */
function lazyFormat(options: Intl.NumberFormatOptions): (value: number) => string {
  let format: Intl.NumberFormat | undefined
  return value => {
    format ??= new Intl.NumberFormat('en-US', options)
    return format.format(value)
  }
}

export const formatWhole = lazyFormat({ maximumFractionDigits: 0 })
export const formatOneDigit = lazyFormat({ maximumFractionDigits: 1 })
/** Formats the number before a unit without thousands separators, because `1,500 kB` would be ambiguous if it were typed in again. */
export const formatUngrouped = lazyFormat({ maximumFractionDigits: 0, useGrouping: false })

const byteUnits = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'] as const

/** For example `1.5 kB`: in decimal units, with at most three digits. */
export function bytesText(bytes: number): string {
  const powerOfThousand = Math.floor(Math.log10(Math.max(1, Math.abs(bytes))) / 3)
  const unitIndex = Math.min(byteUnits.length - 1, powerOfThousand)
  const value = bytes / 1_000 ** unitIndex
  const isShownWhole = unitIndex === 0 || Math.abs(value) >= 100
  return `${isShownWhole ? formatUngrouped(value) : formatOneDigit(value)} ${byteUnits[unitIndex]}`
}

const secondUnit = { symbol: 's', ms: 1_000 }
const durationUnits = [{ symbol: 'd', ms: dayMs }, { symbol: 'h', ms: hourMs }, { symbol: 'min', ms: minuteMs }, secondUnit]

/**
 * For example `4 min 12 s`, in the two largest units. Durations under ten seconds have one decimal, and those under one second are in
 * milliseconds.
 */
export function durationText(ms: number): string {
  if (ms < 0) return `−${durationText(-ms)}`
  if (ms < 1_000) return `${formatUngrouped(ms)} ms`
  if (ms < 10_000) return `${formatOneDigit(ms / 1_000)} s`
  const roundedMs = Math.round(ms / 1_000) * 1_000
  const majorIndex = durationUnits.findIndex(unit => roundedMs >= unit.ms)
  const major = durationUnits[majorIndex] ?? secondUnit
  const majorText = `${Math.floor(roundedMs / major.ms)} ${major.symbol}`
  const minor = durationUnits[majorIndex + 1]
  if (minor === undefined) return majorText
  const minorCount = Math.floor((roundedMs % major.ms) / minor.ms)
  return minorCount === 0 ? majorText : `${majorText} ${minorCount} ${minor.symbol}`
}

/** The spellings of each unit, with its size in milliseconds or bytes. */
type Units = readonly (readonly [spellings: RegExp, size: number])[]

const durationSuffixes: Units = [
  [/^(ms|millis(econds?)?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1_000],
  [/^(m|mins?|minutes?)$/, minuteMs],
  [/^(h|hrs?|hours?)$/, hourMs],
  [/^(d|days?)$/, dayMs],
  [/^(w|weeks?)$/, 7 * dayMs],
]
/** A bare `M` or `G` is a power of two, as in Java and Kafka. */
const sizeSuffixes: Units = [
  [/^(b|bytes?)$/, 1],
  [/^(k|kb)$/, 1e3],
  [/^mb$/, 1e6],
  [/^gb$/, 1e9],
  [/^tb$/, 1e12],
  [/^pb$/, 1e15],
  [/^kib?$/, 1_024],
  [/^(m|mib?)$/, 1_024 ** 2],
  [/^(g|gib?)$/, 1_024 ** 3],
  [/^(t|tib?)$/, 1_024 ** 4],
]

/** Parses `15m`, `1h 30m`, `1 day 12 hours` or `PT15M` into milliseconds. `pointRule` says if the point in `1.500` may group digits. */
export function parseDurationMs(text: string, pointRule?: PointRule): ParsedNumber {
  const isoMs = parseIsoDurationMs(text)
  return isoMs === undefined ? sumAmounts(text, durationSuffixes, pointRule) : { value: isoMs }
}

/** Parses `512 kB` or `1.5 GiB` into bytes. */
export const parseSizeBytes = (text: string, pointRule?: PointRule): ParsedNumber => sumAmounts(text, sizeSuffixes, pointRule)

/** Matches one part of `1h 30m` or `1 day, 12 hours`, with the separator after it. */
const amountWithUnit = /(?<amountText>\d[^a-z]*)(?<unit>[a-z]+)(?: ?, | )?/gy

/** Adds up amounts with units, such as `1h 30m`. The result is empty if the text is invalid. */
function sumAmounts(text: string, units: Units, pointRule: PointRule | undefined): ParsedNumber {
  const { isNegative, unsigned } = splitSign(text.toLowerCase().replace(/\s+/g, ' '))
  const parts = [...unsigned.matchAll(amountWithUnit)]
  const isWholeTextMatched = parts.map(([part]) => part).join('') === unsigned
  if (parts.length === 0 || !isWholeTextMatched) return {}
  let total = 0
  for (const part of parts) {
    const { amountText, unit } = part.groups as Record<'amountText' | 'unit', string>
    const size = units.find(([name]) => name.test(unit))?.[1]
    if (size === undefined) return {}
    const amount = parseDecimal(amountText, pointRule)
    // An ambiguous amount has no value, but a message for the user, which is passed on.
    if (amount.value === undefined) return amount
    total += amount.value * size
  }
  const rounded = Math.round(total)
  // Subtracting from 0 avoids a negative zero.
  return Number.isSafeInteger(rounded) ? { value: isNegative ? 0 - rounded : rounded } : {}
}

const isoInteger = String.raw`[+-]?\d+`
const isoDatePart = `(?:(?<weeks>${isoInteger})W)?(?:(?<days>${isoInteger})D)?`
const isoTimePart = String.raw`(?:(?<hours>${isoInteger})H)?(?:(?<minutes>${isoInteger})M)?(?:(?<seconds>${isoInteger}(?:\.\d{0,9})?)S)?`
const isoPattern = new RegExp(`^(?<sign>[+-]?)P${isoDatePart}(?:T${isoTimePart})?$`, 'i')
const isoUnitsMs = { weeks: 7 * dayMs, days: dayMs, hours: hourMs, minutes: minuteMs, seconds: 1_000 }

/**
 * Parses an ISO 8601 duration such as `P1DT2H30M`, as used by Java and Kafka's tools. It may be negative. Returns undefined for other text.
 */
export function parseIsoDurationMs(text: string): number | undefined {
  const groups = isoPattern.exec(text.trim())?.groups ?? {}
  const givenUnits = Object.entries(isoUnitsMs).filter(([unit]) => groups[unit] !== undefined)
  if (givenUnits.length === 0) return undefined
  const total = givenUnits.reduce((sum, [unit, unitMs]) => sum + Number(groups[unit]) * unitMs, 0)
  return Math.round(groups.sign === '-' ? -total : total)
}
