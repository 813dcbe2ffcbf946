import { describe, expect, it } from 'vitest'
import type { GroupPartition } from '../../../../src-main/contract/views/groups.ts'
import type { ResetRow } from '../../../../src-main/contract/views/resets.ts'
import { formatOffsetsAsCsv, parseOffsetsCsv } from '../../../../src-renderer/features/groups/reset/offsets-csv.ts'
import {
  initialResetForm,
  applyDefaultScope,
  buildPlanInput,
  countMovedRecords,
  buildScope,
} from '../../../../src-renderer/features/groups/reset/reset-form.ts'
import { parseDurationMs } from '../../../../src-main/shared/text/amounts.ts'
import { parseTarget } from '../../../../src-renderer/features/groups/reset/reset-target.ts'

const about = { group: 'g', timeZone: 'Europe/Berlin', nowMs: Date.parse('2026-11-20T14:00:00Z') }
const targetOf = (...[kind, text]: [Parameters<typeof parseTarget>[0], string]) => {
  const parsed = parseTarget(kind, text, about)
  return parsed.kind === 'target' ? parsed.target : parsed.kind
}

describe('parseTarget', () => {
  it('accepts offsets and shifts with signs and separators', () => {
    expect(targetOf('offset', '1,204,118')).toEqual({ kind: 'offset', offset: 1_204_118 })
    expect(targetOf('shift', '−100')).toEqual({ kind: 'shift', by: -100 })
    expect(targetOf('shift', '+5')).toEqual({ kind: 'shift', by: 5 })
    expect(['-1', '1.5', 'x', '99999999999999999999'].map(text => targetOf('offset', text))).toEqual(Array(4).fill('error'))
  })

  it('reports no error for empty input', () => {
    expect(targetOf('offset', ' ')).toBe('nothing')
    expect(targetOf('earliest', '')).toEqual({ kind: 'earliest' })
  })

  it('reports how it interpreted a time in the time zone', () => {
    expect(parseTarget('time', '2026-11-20 14:03', about)).toEqual({
      kind: 'target',
      target: { kind: 'time', timestampMs: Date.parse('2026-11-20T13:03:00Z') },
      words: '2026-11-20 14:03:00.000 Europe/Berlin, 2026-11-20T13:03:00.000Z',
    })
    expect(parseTarget('duration', '1h 30m', about)).toMatchObject({
      target: { beforeMs: 5_400_000 },
      words: '1 h 30 min before now, currently 2026-11-20 13:30:00',
    })
  })
})

it('parses short durations and ISO 8601', () => {
  expect(['15m', '2 d', '1h30m', '250ms', 'PT15M', 'P1DT2H', '1.5h'].map(text => parseDurationMs(text).value)).toEqual([
    900_000, 172_800_000, 5_400_000, 250, 900_000, 93_600_000, 5_400_000,
  ])
  expect(['', '15', 'm', '15 x', 'P', '1h foo'].map(text => parseDurationMs(text).value)).toEqual(Array(6).fill(undefined))
})

describe('offsets as CSV', () => {
  it('can be imported after an export', () => {
    const csv = formatOffsetsAsCsv([
      { topic: 'a.b', partition: 0, committed: 5 },
      { topic: 'a.b', partition: 1, committed: null },
    ])
    expect(csv).toBe('topic,partition,offset\na.b,0,5\n')
    expect(parseOffsetsCsv(csv, 'g')).toMatchObject({ kind: 'offsets', offsets: [{ topic: 'a.b', partition: 0, offset: 5 }] })
  })

  it('can have other separators, quotes, no header, a byte order mark and empty lines', () => {
    const expected = { kind: 'offsets', offsets: [{ topic: 't', partition: 0, offset: 1_207 }], totalLine: null }
    for (const text of [
      't;0;1207',
      '"t"\t"0"\t"1207"',
      '\uFEFFTopic,Partition,Offset\r\n\r\nt,0,1207,more\r\n',
      '# note\nt,0,1207',
      'sep=;\rOffset;Topic;Partition\r1207,0;t;0\r;;\r',
      'Offsets of November,,\ntopic,partition,offset\nt,0,"1,207"\n',
      'GROUP,TOPIC,PARTITION,CURRENT-OFFSET,LAG\ng,t,0,1207,5\n',
    ])
      expect(parseOffsetsCsv(text, 'g'), text).toEqual(expected)
  })

  it("can contain several groups, as Kafka exports them, of which only this group's rows count", () => {
    const exported = 'nightly,purged,0,1000\nboth,everywhere,0,0\nboth,only-two,0,7\n'
    const offsets = [
      { topic: 'everywhere', partition: 0, offset: 0 },
      { topic: 'only-two', partition: 0, offset: 7 },
    ]
    expect(parseOffsetsCsv(exported, 'both')).toEqual({ kind: 'offsets', offsets, totalLine: null })
    expect(parseOffsetsCsv(`group,topic,partition,offset\n${exported}`, 'both')).toMatchObject({ offsets })
    const message = 'The file has no offsets of other, only of nightly, both'
    expect(parseOffsetsCsv(exported, 'other')).toEqual({ kind: 'error', message })
  })

  it('can end with a total row', () => {
    const table = (total: string) => `topic,partition,offset\norders,0,1200\norders,1,1300\n${total}\n`
    expect(parseOffsetsCsv(table('Total,1,2500'), 'g')).toMatchObject({
      offsets: [{ offset: 1_200 }, { offset: 1_300 }],
      totalLine: 4,
    })
    // Here, the last row is a topic that happens to have that name.
    expect(parseOffsetsCsv(table('total,1,7'), 'g')).toMatchObject({ offsets: { length: 3 }, totalLine: null })
  })

  it('are rejected with the number of the invalid line', () => {
    const message = (text: string) => {
      const parsed = parseOffsetsCsv(text, 'g')
      return parsed.kind === 'error' ? parsed.message : 'none'
    }
    expect(message('t,0,7\nt,0')).toBe('Line 2: expected topic,partition,offset')
    expect(message('t,0,7\nt,0,8')).toBe('Line 2: t, partition 0 is already on line 1')
    expect(message('<b>,0,7')).toBe('Line 1: “<b>” is not a topic name')
    expect(message('t,0,-7')).toBe('Line 1: “-7” is not an offset')
    expect(message('')).toBe('No line has a topic, a partition and an offset')
  })
})

describe('the scope of a reset', () => {
  const known = [
    ['a', 0],
    ['a', 1],
    ['b', 0],
  ].map(([topic, partition]) => ({ topic, partition })) as unknown as readonly GroupPartition[]

  it('is everything, whole topics, or single partitions', () => {
    expect(buildScope(initialResetForm, known)).toBeNull()
    expect(buildScope({ ...initialResetForm, scope: 'topics', topics: new Set(['a']) }, known)).toEqual([
      { topic: 'a', partitions: null },
    ])
    expect(buildScope({ ...initialResetForm, scope: 'partitions', partitions: new Set(['a/1', 'b/0']) }, known)).toEqual([
      { topic: 'a', partitions: [1] },
      { topic: 'b', partitions: [0] },
    ])
  })

  it('is undefined while nothing is selected', () => {
    const at = { connection: 'local', group: 'g' }
    const target = parseTarget('earliest', '', about)
    expect(buildPlanInput(at, { ...initialResetForm, scope: 'topics' }, known, target)).toBeUndefined()
    expect(buildPlanInput(at, initialResetForm, known, parseTarget(initialResetForm.target, '', about))).toBeUndefined()
    expect(buildPlanInput(at, initialResetForm, known, target)).toEqual({ ...at, scope: null, target: { kind: 'earliest' } })
  })
})

describe('a group without committed offsets', () => {
  const assigned = { topic: 't', partition: 0, committed: null } as GroupPartition

  it('is reset by topic unless the user selects another scope', () => {
    expect(applyDefaultScope(initialResetForm, undefined).scope).toBe('all')
    expect(applyDefaultScope(initialResetForm, []).scope).toBe('topics')
    expect(applyDefaultScope(initialResetForm, [assigned]).scope).toBe('topics')
    expect(applyDefaultScope(initialResetForm, [{ ...assigned, committed: 3 }]).scope).toBe('all')
    expect(applyDefaultScope({ ...initialResetForm, target: 'latest' }, []).scope).toBe('all')
    const form = { ...initialResetForm, scope: 'topics', topics: new Set(['other']) } as const
    expect(buildScope(form, [])).toEqual([{ topic: 'other', partitions: null }])
  })
})

it('does not count records past the end', () => {
  const row = (from: number | null, to: number) => ({ from, to, startOffset: 0, endOffset: 10 }) as ResetRow
  expect(countMovedRecords([row(90, 0), row(90, 10), row(4, 2), row(3, 8), row(null, 5)])).toEqual({ back: 12, ahead: 5 })
})

it('does not count records that retention removed as skipped', () => {
  const row = { from: 100, to: 990, startOffset: 990, endOffset: 1_000 } as ResetRow
  expect(countMovedRecords([row])).toEqual({ back: 0, ahead: 0 })
})
