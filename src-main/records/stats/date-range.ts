import { isPlausibleTime } from '../../shared/time/record-time.ts'
import type { DateStats, NumberStats } from '../../contract/views/stats.ts'
import { detach } from './value-counts.ts'

const isoTime = /^"(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?) ?(Z|[+-]\d\d(?::?\d\d)?)?(?:\[[\w/+-]+\])?)?"$/
const hyphen = 0x2d

/** The earliest and the latest of the strings that are dates in ISO 8601. Those without a time zone are compared as UTC. */
export class DateRange {
  #count = 0
  #earliest = ''
  #earliestMs = Number.POSITIVE_INFINITY
  #latest = ''
  #latestMs = Number.NEGATIVE_INFINITY

  /** Takes the JSON text of a string. */
  add(json: string): void {
    const match = json.charCodeAt(5) === hyphen ? isoTime.exec(json) : null
    if (match === null) return
    const [, date, time = '00:00', zone = 'Z'] = match
    const timeMs = Date.parse(`${date}T${time}${zone.length === 3 ? `${zone}:00` : zone}`)
    if (Number.isNaN(timeMs)) return
    this.#count += 1
    // Within a millisecond, the further digits decide.
    if (timeMs < this.#earliestMs || (timeMs === this.#earliestMs && json < this.#earliest)) {
      this.#earliestMs = timeMs
      this.#earliest = detach(json) as string
    }
    if (timeMs > this.#latestMs || (timeMs === this.#latestMs && json > this.#latest)) {
      this.#latestMs = timeMs
      this.#latest = detach(json) as string
    }
  }

  /** Without such strings, `numbers` give a range if they all look like milliseconds since 1970. */
  summarize(numbers: NumberStats | null): { readonly dates?: DateStats } {
    if (this.#count > 0)
      return { dates: { count: this.#count, earliest: this.#earliest.slice(1, -1), latest: this.#latest.slice(1, -1) } }
    if (numbers === null || !isPlausibleTime(Number(numbers.min)) || !isPlausibleTime(Number(numbers.max))) return {}
    const toIso = (timeMs: string) => new Date(Number(timeMs)).toISOString()
    return { dates: { count: numbers.count, earliest: toIso(numbers.min), latest: toIso(numbers.max), areNumbers: true } }
  }
}
