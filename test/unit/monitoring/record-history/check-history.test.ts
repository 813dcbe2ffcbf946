import { expect, it } from 'vitest'
import type { GroupHistory, HistoryEvent, RecordHistory } from '../../../../src-main/contract/views/record-history.ts'
import { listFalseStatements } from '../../../helpers/checks/record-history/check-history.ts'
import { createClientLog } from '../../../helpers/checks/record-history/client-log.ts'

/** `web` produces offsets 0 and 1, and a member of `billing` receives and commits both. */
const log = createClientLog('orders')
const consumer = { group: 'billing', clientId: 'app', memberIds: new Set(['app-1']), isReadCommitted: true }
for (const offset of [0, 1]) {
  const record = { offset, value: `record-${offset}` }
  const sent = { fromMs: 10, toMs: 20, timestampMs: 10, clientId: 'web', key: `key-${offset}` }
  log.sends.push({ ...record, ...sent, waitsForReplicas: true, transaction: null, error: null })
  log.receipts.push({ ...record, fromMs: 30, toMs: 40, consumer, isFiltered: false })
}
log.commits.push({ fromMs: 50, toMs: 60, group: 'billing', clientId: 'app', offset: 2, consumer })

function createEvent(kind: HistoryEvent['kind'], atMs: number, fields: Partial<HistoryEvent> = {}): HistoryEvent {
  return { kind, time: { fromMs: atMs, toMs: atMs }, text: '', clientId: null, memberId: null, link: null, ...fields }
}

const member = { clientId: 'app', memberId: 'app-1' }
const billing: GroupHistory = {
  group: 'billing',
  outcome: 'delivered',
  tone: 'good',
  summary: 'billing received it once.',
  deliveries: { atLeast: 1, atMost: 1 },
  committedOffset: 2,
  etaMs: null,
  events: [createEvent('delivered', 35, member), createEvent('committed', 55, member)],
}

function check(record: Partial<RecordHistory>, group: Partial<GroupHistory>): string[] {
  const history = {
    position: { partition: 0, offset: 1, leaderEpoch: 0 },
    row: null,
    outcome: 'visible',
    events: [createEvent('produced', 15, { clientId: 'web' }), createEvent('visible', 15)],
    groups: [{ ...billing, ...group }],
    ...record,
  } as RecordHistory
  return listFalseStatements(log, { fromMs: 100, toMs: 110, request: { kind: 'offset', partition: 0, offset: 1 }, history })
}

it('accepts a true history, and one that knows nothing', () => {
  expect(check({}, {})).toEqual([])
  const unknown = { outcome: 'unknown', events: [] } as const
  expect(check(unknown, { ...unknown, committedOffset: null, deliveries: { atLeast: 0, atMost: null } })).toEqual([])
})

const recordOutcomes = [
  'open-transaction',
  'behind-transaction',
  'aborted',
  'marker',
  'rejected',
  'lost',
  'compacted',
  'deleted',
  'not-found',
] as const
const groupOutcomes = [
  'redelivered',
  'dead-lettered',
  'pending',
  'stuck-on',
  'stuck-before',
  'started-after',
  'reset-past',
  'deleted-unread',
  'skipped',
  'filtered',
] as const

it.each(recordOutcomes)('objects to the outcome %s of the record', outcome => {
  expect(check({ outcome, groups: [] }, {})).toEqual([expect.stringContaining(`outcome ${outcome}, but`)])
})

it.each(groupOutcomes)('objects to the outcome %s of the group', outcome => {
  expect(check({}, { outcome })).toEqual([expect.stringContaining(`billing: outcome ${outcome}, but`)])
})

it.each([
  ['another producer', createEvent('produced', 15, { clientId: 'shop' })],
  ['a wrong time of production', createEvent('produced', 25)],
  ['visibility before it was produced', createEvent('visible', 5)],
  ['visibility after it was received', createEvent('visible', 45)],
  ['a cause of deletion', createEvent('deleted', 70, { cause: 'retention' })],
  ['an error', createEvent('rejected', 15, { error: 'MESSAGE_TOO_LARGE' })],
])('objects to %s', (_, event) => {
  expect(check({ events: [event] }, {})).toEqual([expect.stringContaining(`event ${event.kind}, but`)])
})

it.each<[string, Partial<GroupHistory>]>([
  ['deliveries 2 to 2', { outcome: 'redelivered', deliveries: { atLeast: 2, atMost: 2 } }],
  ['deliveries 0 to 0', { outcome: 'committed', deliveries: { atLeast: 0, atMost: 0 } }],
  ['deliveries 1 to 1', { summary: 'billing never received it.' }],
  ['committed offset 1', { committedOffset: 1 }],
  ['event delivered', { events: [createEvent('delivered', 35, { ...member, memberId: 'app-2' })] }],
  ['event delivered', { events: [createEvent('delivered', 45, member)] }],
  ['event committed', { events: [createEvent('committed', 55, { clientId: 'operator' })] }],
  ['event committed', { events: [createEvent('committed', 65, member)] }],
  ['event offset-reset', { events: [createEvent('offset-reset', 55)] }],
  ['event stuck', { events: [createEvent('stuck', 0, { time: { fromMs: 45, toMs: 100 } })] }],
])('objects to a false claim about a group: %s', (claim, group) => {
  expect(check({}, group)).toEqual([expect.stringContaining(`billing: ${claim}, but`)])
})
