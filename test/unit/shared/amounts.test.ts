import { describe, expect, it } from 'vitest'
import {
  bytesText,
  durationText,
  parseIsoDurationMs,
  parseDurationMs,
  parseSizeBytes,
} from '../../../src-main/shared/text/amounts.ts'

describe('amounts', () => {
  it.each([
    [0, '0 B'],
    [999, '999 B'],
    [1_500, '1.5 kB'],
    [12_400_000, '12.4 MB'],
    [640_000_000, '640 MB'],
    [2e15, '2 PB'],
  ])('formats %i bytes as %s', (bytes, text) => expect(bytesText(bytes)).toBe(text))

  it.each([
    [300, '300 ms'],
    [1_500, '1.5 s'],
    [252_000, '4 min 12 s'],
    [604_800_000, '7 d'],
    [-5_400_000, '−1 h 30 min'],
  ])('formats %i ms as %s', (ms, text) => expect(durationText(ms)).toBe(text))

  it.each([
    ['15m', 900_000],
    ['1 day 12 hours', 129_600_000],
    ['1,5 h', 5_400_000],
    ['1 h, 30 min', 5_400_000],
    ['PT15M', 900_000],
    ['15', undefined],
    ['15 parsecs', undefined],
    ['m 15', undefined],
  ])('parses %s as %s ms', (text, ms) => expect(parseDurationMs(text).value).toBe(ms))

  it.each([
    ['1.5 GiB', 1_610_612_736],
    ['512 kB', 512_000],
    ['1M', 1_048_576],
    ['1 h', undefined],
  ])('parses %s as %s bytes', (text, bytes) => expect(parseSizeBytes(text).value).toBe(bytes))

  it('Java durations may be negative, as a whole or in parts', () => {
    expect([
      parseIsoDurationMs('-P1DT2H'),
      parseIsoDurationMs('PT-1.5S'),
      parseIsoDurationMs('P'),
      parseIsoDurationMs('P1H'),
    ]).toEqual([-93_600_000, -1_500, undefined, undefined])
  })
})
