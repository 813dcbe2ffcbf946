import { expect, it } from 'vitest'
import type { Finding } from '../../../../src-main/contract/views/findings.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import {
  canDelayCommits,
  checkedPartitionsMax,
  indexMatches,
  listWaitingGroups,
  selectMatchesToCheck,
} from '../../../../src-renderer/features/messages/topic-set/uncommitted-matches.ts'
import { buildFinding } from '../../../helpers/data/findings.ts'
import { row } from '../../../helpers/data/record-rows.ts'

const topic = 'payments'
const stuckAt = (partition: number, offset: number, fields: Partial<Finding> = {}): Finding =>
  buildFinding({
    id: 'member-stuck',
    level: 'risk',
    groups: ['shipping'],
    topics: [topic],
    sinceMs: 0,
    about: { kind: 'group', group: 'shipping', records: [{ topic, partition, offset }] },
    ...fields,
  })
const lagging = stuckAt(0, 0, {
  id: 'group-behind',
  sentence: 'Its lag is growing.',
  about: { kind: 'group', group: 'shipping' },
})

function describeGroups(rows: readonly RecordRow[], allFindings: readonly Finding[], waiting = ['shipping']): string[] {
  const [matches, findings] = [indexMatches(rows, topic), allFindings.filter(canDelayCommits)]
  const clients = { author: null, committedBy: [], notCommittedBy: ['shipping'], notCommittedByActive: waiting }
  const checks = selectMatchesToCheck(matches, findings).map(match => ({ match, clients, atMs: 720_000 }))
  return listWaitingGroups(matches, findings, checks).map(({ group, text }) => `${group} ${text}`)
}

it('names a group once, with its first finding', () => {
  expect(describeGroups([row(0, 5)], [stuckAt(0, 5), lagging])).toEqual([
    'shipping has not committed the record in payments yet. It has been stuck for 12 min.',
  ])
  expect(describeGroups([row(0, 5), row(1, 5)], [lagging])).toEqual([
    'shipping has not committed all matches in payments yet. Its lag is growing.',
  ])
})

it.each<[string, RecordRow, Finding[], string[]?]>([
  ['ordinary lag', row(0, 5), []],
  ['a stall in another partition', row(1, 5), [stuckAt(0, 5)]],
  ['a finding about another topic', row(0, 5, { topic: 'orders' }), [lagging]],
  ['a stall of another group', row(0, 5), [stuckAt(0, 5, { groups: ['billing'] })]],
  ['a stall elsewhere, beside another group', row(0, 5), [stuckAt(1, 5), stuckAt(0, 5, { groups: ['billing'] })]],
  ['a hint', row(0, 5), [stuckAt(0, 5, { level: 'hint' })]],
  ['a finding about a past event', row(0, 5), [stuckAt(0, 5, { id: 'position-lost' })]],
  ['an aborted record', row(0, 5, { transaction: 'aborted' }), [stuckAt(0, 5)]],
  ['a group without members', row(0, 5), [stuckAt(0, 5)], []],
])('says nothing for %s', (_name, match, findings, waiting) => {
  expect(describeGroups([match], findings, waiting)).toEqual([])
})

it('checks only the last match of a few partitions, the stalled ones first', () => {
  const rows = Array.from({ length: 1_000 }, (_, index) => row(index % 100, 999 - index))
  const selected = selectMatchesToCheck(indexMatches(rows, topic), [lagging, stuckAt(99, 3)])
  expect(selected).toHaveLength(checkedPartitionsMax)
  expect(selected[0]).toEqual({ topic, partition: 99, offset: 900 })
})

it('keeps a result when later matches arrive, but not when only earlier ones remain', () => {
  const clients = { author: null, committedBy: [], notCommittedBy: ['shipping'], notCommittedByActive: ['shipping'] }
  const checks = [{ match: { topic, partition: 0, offset: 5 }, clients, atMs: 0 }]
  const countGroups = (offset: number) => listWaitingGroups(indexMatches([row(0, offset)], topic), [lagging], checks).length
  expect([4, 5, 6].map(countGroups)).toEqual([0, 1, 1])
})
