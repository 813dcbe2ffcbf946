import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { formatTime, recordTime, zoneOffsetMs } from '../../../../src-renderer/widgets/display/time.ts'

describe('times in a time zone', () => {
  it('have the field order of ISO 8601', () => {
    const ms = Date.UTC(2026, 10, 20, 13, 3, 0, 12)
    expect(formatTime(ms, 'Europe/Berlin')).toBe('2026-11-20 14:03:00.012')
    expect(formatTime(ms, 'Europe/Berlin', 'time')).toBe('14:03:00.012')
    expect(formatTime(ms, 'UTC', 'minute')).toBe('13:03')
    expect(formatTime(ms, 'Asia/Kolkata', 'iso')).toBe('2026-11-20T13:03:00.012Z')
    expect(formatTime(Date.UTC(2026, 0, 1), 'UTC')).toBe('2026-01-01 00:00:00.000')
    expect(formatTime(-1, 'UTC')).toBe('—')
    expect(formatTime(Number.MAX_SAFE_INTEGER, 'UTC')).toBe('—')
  })

  it('can be converted back with the offset', () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 4_000_000_000_000 }),
        fc.constantFrom('UTC', 'Europe/Berlin', 'Asia/Kolkata', 'America/St_Johns'),
        (ms, zone) => {
          const local = formatTime(ms, zone).replace(' ', 'T')
          expect(Date.parse(`${local}Z`) - zoneOffsetMs(ms, zone)).toBe(ms)
        },
      ),
    )
  })
})

describe('timestamps of records', () => {
  const atMs = Date.UTC(2026, 10, 20, 14, 3, 0, 12)

  it('are shown as times if they are in milliseconds', () => {
    expect(recordTime(atMs, 'UTC')).toEqual({ text: '2026-11-20 14:03:00.012' })
    expect(recordTime(atMs, 'UTC', 'time')).toEqual({ text: '14:03:00.012' })
    expect(recordTime(1_000, 'UTC')).toEqual({ text: '1970-01-01 00:00:01.000' })
  })

  it.each([
    [Math.floor(atMs / 1_000), '1795183380 s?', 'seconds: 2026-11-20 14:03:00.000 UTC'],
    [atMs * 1_000, '1795183380012000 µs?', 'microseconds: 2026-11-20 14:03:00.012 UTC'],
    [atMs * 1_000_000, '1795183380012000000 ns?', 'nanoseconds: 2026-11-20 14:03:00.012 UTC'],
  ])('are shown as numbers with the likely unit if they are in another one: %i', (timestampMs, text, hint) => {
    expect(recordTime(timestampMs, 'UTC')).toEqual({ text, hint: `Producers should send milliseconds. This looks like ${hint}.` })
  })

  it('are shown as a dash if they are missing or out of range', () => {
    expect(recordTime(-1, 'UTC')).toEqual({ text: '—', hint: 'This record has no timestamp.' })
    expect(recordTime(0, 'UTC')).toEqual({ text: '1970-01-01 00:00:00.000', hint: expect.stringContaining('did not set one') })
    expect(recordTime(9e18, 'UTC').hint).toContain('not a valid date')
    expect(recordTime(-5, 'UTC').text).toBe('-5')
  })
})
