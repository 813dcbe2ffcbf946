import { describe, expect, it } from 'vitest'
import { computeNewOffset } from '../../../src-main/cli/kafka/groups/groups-reset.ts'
import { readResetRows, parseDurationOption, parseResetTimestamp } from '../../../src-main/cli/kafka/groups/reset-target.ts'

const range = { topic: 'orders', partition: 0, startOffset: 10, endOffset: 20 }

describe('the new offsets of a group', () => {
  it.each([
    [{ kind: 'earliest' }, 15, -1, 10],
    [{ kind: 'latest' }, 15, -1, 20],
    [{ kind: 'current' }, 15, -1, 15],
    [{ kind: 'current' }, 3, -1, 10],
    [{ kind: 'current' }, undefined, -1, 20],
    [{ kind: 'offset', offset: 5 }, undefined, -1, 10],
    [{ kind: 'offset', offset: 99 }, undefined, -1, 20],
    [{ kind: 'shift', by: -3 }, 15, -1, 12],
    [{ kind: 'shift', by: 30 }, 15, -1, 20],
    [{ kind: 'time', timestampMs: 0 }, 15, 13, 13],
    [{ kind: 'time', timestampMs: 0 }, 15, -1, 20],
  ] as const)('%j from %s', (target, current, atTime, expected) => {
    expect(computeNewOffset(target, { ...range, committed: current ?? null, atTime })).toBe(expected)
  })

  it('cannot shift an offset that was never committed', () => {
    expect(() => computeNewOffset({ kind: 'shift', by: 1 }, { ...range, committed: null, atTime: undefined })).toThrow(
      'no current committed offset',
    )
  })

  it.each([
    ['P1D', 86_400_000],
    ['PT2H30M', 9_000_000],
    ['p1dt0.5s', 86_400_500],
    ['-PT1M', -60_000],
    ['PT-5S', -5_000],
  ])('the duration %s', (text, expected) => expect(parseDurationOption(text)).toBe(expected))

  it.each(['forever', 'P', '1D', 'PT'])('rejects the duration %s', text =>
    expect(() => parseDurationOption(text)).toThrow('not a valid duration'),
  )

  it.each([
    ['2020-01-01T00:00:00.000', Date.UTC(2020, 0, 1)],
    ['2020-01-01T00:00:00.000Z', Date.UTC(2020, 0, 1)],
    ['2020-01-01T02:00:00.000+02:00', Date.UTC(2020, 0, 1)],
    ['2020-01-01T02:00:00.000+02', Date.UTC(2020, 0, 1)],
    ['2019-12-31T16:00:00.000-0800', Date.UTC(2020, 0, 1)],
    ['2024-02-29T23:00:00.000-02', Date.UTC(2024, 2, 1, 1)],
  ])('the time %s', (text, expected) => expect(parseResetTimestamp(text)).toBe(expected))

  it.each(['2026-02-29T00:00:00.000', '2026-11-31T08:00:00.000+01:00'])('rejects the impossible day in %s', text => {
    expect(() => parseResetTimestamp(text)).toThrow(`${text} is not a valid time`)
  })

  it.each([',', ';', '\t'])('reads a file with column names and the separator %j', separator => {
    const text = 'topic,partition,offset\norders,0,1\n'.replaceAll(',', separator)
    expect(readResetRows(text, 'f.csv', ['g'])).toEqual([{ group: 'g', topic: 'orders', partition: 0, offset: 1 }])
  })

  it('reads the files that --export writes, and names the line that is wrong', () => {
    expect(readResetRows('orders,0,1\r\n  \n"orders",1,0\n', 'f.csv', ['g'])).toEqual([
      { group: 'g', topic: 'orders', partition: 0, offset: 1 },
      { group: 'g', topic: 'orders', partition: 1, offset: 0 },
    ])
    expect(readResetRows('a,orders,0,1', 'f.csv', ['a', 'b'])).toEqual([{ group: 'a', topic: 'orders', partition: 0, offset: 1 }])
    expect(readResetRows('"a,b",orders,0,1', 'f.csv', ['a,b', 'c'])).toMatchObject([{ group: 'a,b' }])
    expect(() => readResetRows('orders,0,1\n"orders,1,1', 'f.csv', ['g'])).toThrow('f.csv: line 2: a quotation mark is never')
    expect(() => readResetRows('orders,0,1\norders,x,1', 'f.csv', ['g'])).toThrow(
      'f.csv:2: each line must be topic,partition,offset',
    )
  })
})
