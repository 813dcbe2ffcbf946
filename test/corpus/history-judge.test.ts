import { describe, expect, it } from 'vitest'
import { isUnknownRare, judgeHistories, type Labels } from './history-judge.ts'
import { type Fate, findFate, type ProcessingLog } from './processing-log.ts'
import type { ProcessingStep } from './recording.ts'
import type { Checkpoint, ExplainedRecord } from './replay/checkpoint.ts'

const position = { topic: 'orders', partition: 0, offset: 0 }
const record = { group: 'billing', partition: 0, offset: 0 }

const createLog = (steps: readonly ProcessingStep['step'][], committedOffset: number): ProcessingLog => ({
  steps: steps.map(step => ({ ...record, instance: 0, step })),
  exited: [],
  commits: [{ ...record, offset: committedOffset }],
})

const logs: Readonly<Record<Fate, ProcessingLog>> = {
  processed: createLog(['started', 'finished'], 1),
  duplicated: createLog(['started', 'finished', 'started', 'finished'], 1),
  lost: createLog(['started'], 1),
  stuck: createLog(['started', 'failed'], 0),
  waiting: createLog([], 0),
}

interface Case extends Partial<Pick<Checkpoint, 'truth' | 'blamed'>>, Partial<Pick<ExplainedRecord, 'groups'>> {
  readonly labels?: Partial<Labels>
}

function score(fate: Fate, given: Partial<ExplainedRecord['headline']>, options: Case = {}) {
  const { truth = logs[fate], blamed = [], groups = [], labels } = options
  const headline = { tone: 'good', main: 'Delivered.', rest: 'billing got it.', group: 'billing', fix: null, ...given } as const
  const keyRecord = { offset: 0, fate, cause: '', explainedBy: [/Delivered/, /billing/], falseClaim: /never/ }
  return judgeHistories(
    { name: 'test', groups: ['billing'], isCorrect: true, forbiddenAdvice: /earliest/, keyRecord, ...labels },
    [{ name: 'end', truth, blamed, histories: [{ ...position, headline, groups }] }],
  )
}

const listViolations = (...args: Parameters<typeof score>) => score(...args).violations.map(it => it.rule)

describe('the judge of record histories', () => {
  it.each(['duplicated', 'lost', 'stuck', 'waiting'] as const)('rejects green for a record that is %s', fate => {
    expect(listViolations(fate, { tone: 'good' })).toEqual(['false-green'])
    expect(listViolations(fate, { tone: 'info' })).toEqual([])
  })

  it('rejects green until every group has processed and committed the record', () => {
    expect(listViolations('processed', {})).toEqual([])
    expect(listViolations('processed', {}, { truth: createLog(['started', 'finished'], 0) })).toEqual(['false-green'])
    expect(listViolations('processed', {}, { labels: { groups: ['billing', 'shipping'] } })).toEqual(['false-green'])
  })

  it('rejects a warning only if the application is correct and the record had no trouble', () => {
    expect(listViolations('processed', { tone: 'warn' })).toEqual(['accusation'])
    expect(listViolations('waiting', { tone: 'bad' })).toEqual(['accusation'])
    expect(listViolations('duplicated', { tone: 'warn' })).toEqual([])
    expect(listViolations('processed', { tone: 'warn' }, { labels: { isCorrect: false } })).toEqual([])
  })

  it('requires green only while the application is running', () => {
    expect(listViolations('processed', { tone: 'info' })).toEqual(['not-green'])
    expect(listViolations('processed', { tone: 'info' }, { truth: { ...logs.processed, exited: [0] } })).toEqual([])
  })

  it('rejects forbidden advice, also in the setting', () => {
    expect(listViolations('processed', { fix: { text: 'Set it.', setting: 'earliest' } })).toEqual(['wrong-fix'])
    expect(listViolations('processed', { fix: { text: 'Set it.', setting: null } })).toEqual([])
  })

  it('requires every part of the cause, and no false claim', () => {
    expect(listViolations('processed', { rest: '' })).toEqual(['cause-missing'])
    expect(listViolations('processed', { rest: '', fix: { text: 'Check billing.', setting: null } })).toEqual([])
    expect(listViolations('processed', { rest: 'billing never got it.' })).toEqual(['cause-missing'])
  })

  it('rejects green for a record that a problem names', () => {
    expect(listViolations('processed', {}, { blamed: [position] })).toEqual(['contradiction'])
    expect(listViolations('processed', {}, { blamed: [{ ...position, offset: 1 }] })).toEqual([])
  })

  it('counts unknown headlines, and allows a tenth', () => {
    expect(score('processed', {}).unknown).toBe(0)
    expect(score('processed', { main: 'Possibly delivered.' }).unknown).toBe(1)
    expect(score('processed', {}, { groups: [{ group: 'billing', outcome: 'committed' }] }).unknown).toBe(1)
    expect([1, 2].map(unknown => isUnknownRare([{ headlines: 10, unknown }]))).toEqual([true, false])
  })

  it('rejects a recording that has missed its situation', () => {
    expect(() => score('duplicated', {}, { truth: logs.processed })).toThrow('is processed, not duplicated')
  })

  it('counts a record as lost once a later one is started', () => {
    const steps = [{ ...record, offset: 1, instance: 0, step: 'started' } as const]
    expect(findFate({ ...logs.waiting, steps }, record)).toBe('lost')
  })
})
