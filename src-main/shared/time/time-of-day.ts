// Parses the time of day and the optional time zone at the end of a typed time, such as `11:42 PM CEST` in `8/13/2024 11:42 PM CEST`.
import { hourMs, minuteMs } from './time-units.ts'
import { isTimeZone } from '../../contract/time-zones.ts'
import { resolveLocalTime } from './time-zone.ts'

/** `9:05`, `14:03:07` or `14:03:07.250`. */
const clockDigits = /(?<hour>\d{1,2}):(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,:](?<fraction>\d{1,9}))?)?/
const amOrPm = /(?<meridiem>am\b|pm\b|a\.m\.|p\.m\.)/
/** `CEST`, `+02:00` or `Europe/Berlin`. */
const zoneName = /(?<zone>[A-Za-z+\-−][\w+\-−:/]*)/
/** Matches a time of day at the end of a text. The match includes the separator before it, so its `index` is where the date ends. */
export const trailingTimeOfDay = new RegExp(`(?:^|[T ,:]+)${clockDigits.source} ?${amOrPm.source}? ?${zoneName.source}?$`, 'i')

/** Converts a match of `trailingTimeOfDay` to the milliseconds since midnight. Returns undefined for an invalid time such as 25:00. */
export function parseClockMs(timeOfDay: RegExpExecArray): number | undefined {
  const { hour: hourText, minute, second = '0', fraction = '', meridiem } = timeOfDay.groups ?? {}
  const isTwelveHourClock = meridiem !== undefined
  const typedHour = Number(hourText)
  const isHourValid = isTwelveHourClock ? typedHour >= 1 && typedHour <= 12 : typedHour <= 23
  if (!isHourValid || Number(minute) > 59 || Number(second) > 59) return undefined
  const afternoonHours = isTwelveHourClock && /^p/i.test(meridiem) ? 12 : 0
  const hour = isTwelveHourClock ? (typedHour % 12) + afternoonHours : typedHour
  const milliseconds = Number(fraction.slice(0, 3).padEnd(3, '0'))
  return hour * hourMs + Number(minute) * minuteMs + Number(second) * 1_000 + milliseconds
}

/** The offsets of time zone abbreviations in hours, as in e-mail and JavaScript. They may be in lower case. */
const zoneHours: Readonly<Record<string, number>> = {
  Z: 0,
  UTC: 0,
  GMT: 0,
  EST: -5,
  EDT: -4,
  CST: -6,
  CDT: -5,
  MST: -7,
  MDT: -6,
  PST: -8,
  PDT: -7,
  CET: 1,
  CEST: 2,
  EET: 2,
  EEST: 3,
}

/** Further abbreviations with one meaning. They must be in capitals, because `msk` or `hkt` after a time is usually a host name. */
const capitalZoneHours: Readonly<Record<string, number>> = {
  HST: -10,
  AKST: -9,
  AKDT: -8,
  BRT: -3,
  NDT: -2.5,
  MEZ: 1,
  MESZ: 2,
  SAST: 2,
  MSK: 3,
  IDT: 3,
  PKT: 5,
  NPT: 5.75,
  ICT: 7,
  WIB: 7,
  AWST: 8,
  HKT: 8,
  PHT: 8,
  SGT: 8,
  WITA: 8,
  JST: 9,
  KST: 9,
  ACST: 9.5,
  AEST: 10,
  ACDT: 10.5,
  AEDT: 11,
  NZST: 12,
  NZDT: 13,
}

/** Abbreviations that several zones share, or that leave open whether it is summer. `CST` is in the US, China and Cuba. */
const ambiguousZones = new Set('ADT AMT AST BST CST CT ECT ET GST IST MT NST PT SST'.split(' '))

/** The other abbreviations in use, some of which are also words. Georgia's `GET` is left out, because it is far more often HTTP's. */
const unsupportedZones = new Set(
  `ACT AET AFT ALMT AMST ANAT AQTT ART AZOST AZOT AZST AZT BDT BNT BOT BRST BTT CAT CCT CEDT CHADT CHAST CHOT CHST CHUT CKT CLST CLT COT
  CVT CXT EASST EAST EAT EEDT EGST EGT FET FJST FJT FKST FKT FNT GALT GAMT GFT GILT GYT HADT HAST HDT HOVT IOT IRDT IRKT IRST KGT KOST KRAT
  LHDT LHST LINT MAGT MART MEST MET MHT MMT MSD MUT MVT MYT NCT NFT NOVT NRT NUT NZT OESZ OEZ OMST ORAT PET PETT PGT PHOT PHST PMDT PMST PONT
  PWT PYST PYT QYZT RET SAKT SAMT SBT SCT SLST SRET SRT TAHT TFT TJT TKT TLT TMT TOT TRT TVT ULAT UT UYST UYT UZT VET VLAT VOLT VUT WAKT WAST
  WAT WEST WESZ WET WEZ WFT WGST WGT WIT WST YAKT YEKT`.split(/\s+/),
)

export const findZoneAmbiguity = (zone: string): { readonly problem: string } | undefined =>
  ambiguousZones.has(zone.toUpperCase())
    ? { problem: `“${zone}” could mean several time zones: use +01:00 or Europe/Berlin, for example` }
    : undefined

/** `+02:00`, `-0500` or `GMT+2`. The sign may also be a typographic minus. */
const zoneOffsetPattern = /^(?:UTC|GMT)?(?<sign>[+\-−])(?<hours>0?\d|1[0-8]):?(?<minutes>[0-5]\d)?$/i

/**
 * Converts a date and time in the typed zone to a timestamp. `asUtc` is the timestamp that they would have in UTC. For example, 11:42 UTC
 * with the zone `CEST` gives 09:42 UTC.
 */
export function applyTypedZone(asUtc: number, zone: string): ReturnType<typeof resolveLocalTime> | { readonly problem: string } {
  const offset = zoneOffsetPattern.exec(zone)?.groups
  if (offset !== undefined) {
    const minutes = Number(offset.hours) * 60 + Number(offset.minutes ?? 0)
    return { timestampMs: asUtc - (offset.sign === '+' ? minutes : -minutes) * minuteMs, note: null }
  }
  const hours = zoneHours[zone.toUpperCase()] ?? (zone === zone.toUpperCase() ? capitalZoneHours[zone] : undefined)
  if (hours !== undefined) return { timestampMs: asUtc - hours * hourMs, note: null }
  if (zone.includes('/') && isTimeZone(zone)) return resolveLocalTime(asUtc, zone)
  return findZoneAmbiguity(zone) ?? { problem: `unknown time zone “${zone}”: use +01:00 or Europe/Berlin, for example` }
}

export const isKnownZone = (word: string): boolean => !('problem' in applyTypedZone(0, word))

/** Includes unknown zones such as `IST`, which must be rejected instead of being taken for a host name. */
export const isZoneLike = (word: string): boolean =>
  ambiguousZones.has(word) ||
  unsupportedZones.has(word) ||
  /^(?:[A-Z]\w+\/[A-Z][\w/-]+|(?:UTC|GMT)[+\-−].*|[+\-−]\d\d?:?\d\d)$/.test(word) ||
  isKnownZone(word)

/** The offsets west of UTC that some time zone has. */
const westernOffset = /^(?:(?:0\d|1[0-2]):00|0[239]:30)$/

/**
 * Tells how to read `10:15-10:30`, which has the same form as a time with a UTC offset. Returns undefined if the text can't be a range.
 * `timeOfDay` is a match of `trailingTimeOfDay`.
 */
export function classifyHyphen(timeOfDay: RegExpExecArray): 'range' | 'offset' | 'ambiguous' | undefined {
  const { hour = '', minute = '', second, zone = '' } = timeOfDay.groups ?? {}
  const end = /^[-−](\d\d?:\d\d)$/.exec(zone)?.[1]?.padStart(5, '0')
  if (end === undefined || /^T/i.test(timeOfDay[0])) return undefined
  const hasDate = timeOfDay.index > 0
  if (!westernOffset.test(end)) return 'range'
  if (second !== undefined) return undefined
  const isAscending = end > `${hour.padStart(2, '0')}:${minute}`
  // `23:00-01:00` is far more likely a night than a time in the mid-Atlantic.
  if (!isAscending) return !hasDate && end > '00:00' && end <= '02:00' ? 'range' : 'offset'
  return hasDate ? 'ambiguous' : 'range'
}
