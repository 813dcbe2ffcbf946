import { describe, expect, it } from 'vitest'
import type { ConfigEntryView, PartitionView } from '../../../../src-main/contract/views/topics.ts'
import type { ChangeLine } from '../../../../src-renderer/features/topics/config/config-changes.ts'
import {
  describeAgeEffect,
  findDeletionChange,
  describeDeletionEffect,
  estimateEffect,
  findRetentionChange,
} from '../../../../src-renderer/features/topics/config/config-effects.ts'

const entries = (values: Readonly<Record<string, string>>): ConfigEntryView[] =>
  Object.entries(values).map(([name, value]) => ({
    name,
    value,
    inherited: null,
    source: 'default',
    type: 'string',
    readOnly: false,
    sensitive: false,
    documentation: null,
  }))
const change = (name: string, before: string, after: string): ChangeLine => ({ name, before, after, isReset: false })
const day = 86_400_000
const week = entries({ 'cleanup.policy': 'delete', 'retention.ms': String(7 * day) })

describe('records lost by a configuration change', () => {
  it('are possible with a shorter retention, and with a policy that starts to delete', () => {
    expect(findRetentionChange([change('retention.ms', String(7 * day), String(day))], week)).toEqual({
      name: 'retention.ms',
      retentionMs: day,
    })
    const compacted = entries({ 'cleanup.policy': 'compact', 'retention.ms': String(day) })
    expect(findRetentionChange([change('cleanup.policy', 'compact', 'compact,delete')], compacted)).toEqual({
      name: 'cleanup.policy',
      retentionMs: day,
    })
  })

  it.each([
    ['a longer retention', week, change('retention.ms', String(7 * day), String(8 * day))],
    ['an endless one', week, change('retention.ms', String(7 * day), '-1')],
    ['another property', week, change('segment.bytes', '1', '2')],
    [
      'a retention that a compacted topic does not go by',
      entries({ 'cleanup.policy': 'compact', 'retention.ms': '9' }),
      change('retention.ms', '9', '1'),
    ],
  ])('are impossible with %s', (_what, now, line) => {
    expect(findRetentionChange([line], now)).toBeUndefined()
  })

  it('are described with their number and age', () => {
    const shorter = { name: 'retention.ms', retentionMs: 3_600_000 }
    expect(describeAgeEffect(shorter, 1_234_567)).toEqual({
      text: '1.2 M records older than 1 hour would be deleted.',
      isLoss: true,
    })
    expect(describeAgeEffect(shorter, 1).text).toBe('1 record older than 1 hour would be deleted.')
    expect(describeAgeEffect(shorter, 0).isLoss).toBe(false)
    expect([undefined, null].map(count => describeAgeEffect(shorter, count).isLoss)).toEqual([false, true])
  })

  it('come from the forecast of the log files, with the groups that have not consumed them', () => {
    const none = { partitions: 0, bytes: 0, records: 0, laterRecords: 0, groups: [] }
    const some = { ...none, partitions: 1, bytes: 2_100_000, records: 7_679 }
    const most = {
      ...none,
      partitions: 1,
      bytes: 5_200_000,
      records: 19_097,
      groups: [{ group: 'billing', unreadRecords: 16_097 }],
    }
    expect(describeDeletionEffect({ now: none, tried: some })).toEqual({
      text: 'The next check would delete 7,679 records (2.1 MB).',
      isLoss: true,
    })
    expect(describeDeletionEffect({ now: some, tried: most }).text).toBe(
      'The next check would delete 19,097 records (5.2 MB), 11,418 more than with the current settings. ' +
        'Not all of them have been consumed: billing would lose 16,097 records.',
    )
    expect(describeDeletionEffect({ now: none, tried: { ...none, laterRecords: 12 } })).toEqual({
      text: '12 records would follow later, once their whole segments have expired.',
      isLoss: true,
    })
    expect(describeDeletionEffect({ now: most, tried: some }).isLoss).toBe(false)
    expect(describeDeletionEffect({ now: most, tried: none }).text).toBe('No records would be deleted now.')
  })

  it('are shown once, next to the change that matters most', () => {
    const lines = ['cleanup.policy', 'retention.bytes', 'segment.bytes'].map(name => change(name, '1', '2'))
    expect(findDeletionChange(lines)).toBe('retention.bytes')
    expect(findDeletionChange(lines.slice(2))).toBeUndefined()
  })

  const partition = (facts: Partial<PartitionView>) => ({
    inSync: [1, 2],
    startOffset: 0,
    endOffset: 100,
    sizeBytes: 1_000,
    ...facts,
  })
  const partitions = [partition({}), partition({ sizeBytes: 100, inSync: [1] })] as readonly PartitionView[]

  it('are estimated from the size of each partition', () => {
    expect(estimateEffect(change('retention.bytes', '-1', '250'), week, partitions)?.text).toMatch(/^About 75 records/)
    expect(estimateEffect(change('retention.bytes', '-1', '5000'), week, partitions)?.isLoss).toBe(false)
    expect(estimateEffect(change('retention.bytes', '250', '-1'), week, partitions)).toBeUndefined()
  })

  it('are replaced by a warning if producers will be blocked', () => {
    expect(estimateEffect(change('min.insync.replicas', '1', '2'), week, partitions)?.text).toContain('only 1 replica in sync')
    expect(estimateEffect(change('min.insync.replicas', '2', '1'), week, partitions)).toBeUndefined()
  })
})
