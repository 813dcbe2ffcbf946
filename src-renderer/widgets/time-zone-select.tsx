import { SearchSelect } from './search-select.tsx'
import type { SearchOption } from './search-select.tsx'
import { texts } from './texts.ts'
import { allZones, utcOffsetText, zoneRows, zoneText } from './time-zones.ts'

const words = texts.timeZone

export interface TimeZoneSelectProps {
  /** An IANA name, or `system`. */
  readonly value: string
  readonly onChange: (value: string) => void
  readonly className?: string | undefined
  readonly isPlain?: boolean
}

/** Chooses a time zone by its city or offset. The options show the current time there. */
export function TimeZoneSelect({ value, onChange, className, isPlain = false }: TimeZoneSelectProps) {
  const system = systemZone()
  const zone = value === 'system' ? system : value
  const shown = isPlain ? zone : value === 'system' ? words.system(zoneText(system)) : zoneText(value)
  return (
    <SearchSelect
      label={words.named(shown)}
      value={value}
      shown={shown}
      options={zoneOptions}
      onChange={onChange}
      placeholder={words.search}
      nothing={words.nothing}
      className={className}
      isPlain={isPlain}
    />
  )
}

const systemZone = (): string => Intl.DateTimeFormat().resolvedOptions().timeZone

const zoneOptions = (): readonly SearchOption[] => [
  { value: 'system', label: words.system(zoneText(systemZone())) },
  ...zoneRows(allZones(), Date.now()).map(row => ({
    value: row.zone,
    label: zoneText(row.zone),
    hint: `${row.clock} · ${utcOffsetText(row.offsetMinutes)}`,
  })),
]
