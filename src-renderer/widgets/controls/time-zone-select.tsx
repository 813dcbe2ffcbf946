import type { SearchOption } from './search-options.ts'
import { SearchSelect } from './search-select.tsx'
import { texts } from '../texts.ts'
import { timeFields, zoneOffsetMs } from '../display/time.ts'

interface ZoneRow {
  readonly zone: string
  /** The current time there, such as `14:03`. */
  readonly clock: string
  /** The current offset from UTC. */
  readonly offsetMinutes: number
}

/** All time zones that this system knows. UTC comes first, because some systems leave it out. */
export const allZones = (): readonly string[] => ['UTC', ...Intl.supportedValuesOf('timeZone').filter(zone => zone !== 'UTC')]

export const zoneRows = (zones: readonly string[], nowMs: number): ZoneRow[] =>
  zones.map(zone => {
    const { hour, minute } = timeFields(nowMs, zone)
    return { zone, clock: `${hour}:${minute}`, offsetMinutes: Math.round(zoneOffsetMs(nowMs, zone) / 60_000) }
  })

/** Current names of cities that some systems still list under an older one. */
const newNames: Readonly<Record<string, string>> = {
  'Asia/Calcutta': 'Kolkata',
  'Asia/Katmandu': 'Kathmandu',
  'Asia/Rangoon': 'Yangon',
  'Asia/Saigon': 'Ho Chi Minh',
  'America/Godthab': 'Nuuk',
  'Europe/Kiev': 'Kyiv',
}

/** For example `Asia/Calcutta (Kolkata)`. */
export function zoneText(zone: string): string {
  const text = zone.replaceAll('_', ' ')
  const newName = newNames[zone]
  return newName === undefined ? text : `${text} (${newName})`
}

/** For example `UTC+05:30`. */
export function utcOffsetText(minutes: number): string {
  const absoluteMinutes = Math.abs(minutes)
  const toTwoDigits = (number: number) => String(number).padStart(2, '0')
  return `UTC${minutes < 0 ? '−' : '+'}${toTwoDigits(Math.floor(absoluteMinutes / 60))}:${toTwoDigits(absoluteMinutes % 60)}`
}

const zoneTexts = texts.timeZone

export interface TimeZoneSelectProps {
  /** An IANA name, or `system`. */
  readonly value: string
  readonly onChange: (value: string) => void
  readonly className?: string | undefined
  /** Shows just the zone's IANA name, without a border, for use in toolbars. */
  readonly isPlain?: boolean
}

/** A time zone picker, searchable by city or offset. Each option shows its local time. */
export function TimeZoneSelect({ value, onChange, className, isPlain = false }: TimeZoneSelectProps) {
  const system = systemZone()
  const zone = value === 'system' ? system : value
  const fullLabel = value === 'system' ? zoneTexts.system(zoneText(system)) : zoneText(value)
  const shown = isPlain ? zone : fullLabel
  return (
    <SearchSelect
      label={zoneTexts.named(shown)}
      value={value}
      shown={shown}
      options={zoneOptions}
      onChange={onChange}
      placeholder={zoneTexts.search}
      nothing={zoneTexts.nothing}
      className={className}
      isPlain={isPlain}
    />
  )
}

const systemZone = (): string => Intl.DateTimeFormat().resolvedOptions().timeZone

const zoneOptions = (): readonly SearchOption[] => [
  { value: 'system', label: zoneTexts.system(zoneText(systemZone())) },
  ...zoneRows(allZones(), Date.now()).map(row => ({
    value: row.zone,
    label: zoneText(row.zone),
    hint: `${row.clock} · ${utcOffsetText(row.offsetMinutes)}`,
  })),
]
