import { describe, expect, it } from 'vitest'
import { groupMetadataRecord } from '../../../../broker-core/kafka/protocol/persisted/group/classic-group.ts'
import * as consumer from '../../../../broker-core/kafka/protocol/persisted/group/consumer-group.ts'
import * as streams from '../../../../broker-core/kafka/protocol/persisted/group/streams-group.ts'
import { findCommitted, type GroupPast } from '../../../../src-main/sampling/past-lag/commits/group-past.ts'
import { bulk } from '../../../helpers/project/bulk.ts'
import { OffsetsLog, ordersId } from './offsets-log.ts'

const listOffsetsAt = ({ partitions: [first] }: GroupPast, ...seconds: number[]) =>
  seconds.map(second => first && findCommitted(first, second * 1_000))
const listReasons = (past: GroupPast) => past.omissions.map(omission => omission.reason)
const listEvents = (past: GroupPast) => past.events.map(event => `${event.atMs / 1_000}: ${event.summary}`)

it('agrees with a naive coordinator, and lacks only what compaction has removed', async () => {
  let state = 1
  const pick = (count: number) => (state = (state * 48_271) % 2_147_483_647) % count
  for (let run = 0; run < bulk(6, 200); run++) {
    const log = new OffsetsLog()
    log.batchesPerFetch = 1 + pick(8)
    let isCompacted = false
    for (let step = 4; step < 80; step++) {
      const action = pick(20)
      const producerId = run % 3 === 0 ? -1 : pick(3) - 1
      log.at(step / 2)
      if (action < 12) log.commit({ [pick(3)]: step, [pick(3)]: step }, { group: action < 9 ? 'g' : 'gg', producerId })
      else if (action < 18) log.end(pick(2), action < 16 ? 'commit' : 'abort')
      else if (action === 18 && run % 2 === 1) {
        log.compact()
        isCompacted = true
      }
      if (step % 26 !== 0) continue
      const from = 1 + pick(log.second)
      const to = from + pick(log.second - from + 1)
      const past = await log.read(from, to)
      for (const partition of past.partitions)
        for (let second = from; second <= to; second++) {
          const isOmitted = past.omissions.some(gap => gap.fromMs <= second * 1_000 && second * 1_000 <= gap.toMs)
          const found = findCommitted(partition, second * 1_000)
          if (found === 'unknown' && isCompacted && isOmitted) continue
          expect(found, `run ${run}, step ${step}, second ${second}`).toBe(log.findTruth(partition.partition, second))
        }
    }
  }
})

it('leaves a gap for compacted commits, also after it has cached the earlier ones', async () => {
  const log = new OffsetsLog().commit({ 0: 1 }).at(2).commit({ 0: 1 }, { group: 'gg' })
  await log.read(1, 2)
  log.at(5).commit({ 0: 5 }).at(6).commit({ 1: 1 }, { group: 'gg' }).at(9).commit({ 0: 9 }).compact()
  const past = await log.read(1, 20)
  expect(listOffsetsAt(past, 1, 5, 8, 9, 20)).toEqual([1, 'unknown', 'unknown', 9, 9])
  expect(past.omissions).toMatchObject([{ reason: 'compacted', fromMs: 2_000, toMs: 8_999 }])
})

it('keeps the newest commit across holes, and the one that was valid at their end', async () => {
  const log = new OffsetsLog().commit({ 0: 7 })
  for (const second of [2, 3, 4]) log.at(second).commit({ 0: second }, { group: 'gg' })
  expect(listOffsetsAt(await log.compact().read(1, 9), 1, 3, 9)).toEqual([7, 7, 7])
  expect(listOffsetsAt(await log.at(10).commit({ 0: 50 }).read(1, 10), 3, 5, 10)).toEqual(['unknown', 7, 50])
})

it('takes a stuck group’s offset from OffsetFetch, and asks before searching for that of a recovered one', async () => {
  const log = new OffsetsLog().commit({ 0: 7 }).at(12).addNoise()
  log.budgetFetches = 2
  expect(await log.read(10, 20)).toMatchObject({ omissions: [], partitions: [{ steps: [{ offset: 7 }] }] })
  const limited = await log.at(30).commit({ 0: 90 }).read(10, 40)
  expect(listOffsetsAt(limited, 10, 30)).toEqual(['unknown', 90])
  expect(limited.omissions).toMatchObject([{ reason: 'budget', fromMs: 10_000, toMs: 29_999 }])
  const complete = await log.read(10, 40, limited.remainingBytes)
  expect(listOffsetsAt(complete, 10, 30)).toEqual([7, 90])
  expect(complete.downloadedBytes).toBeGreaterThan(0)
  expect(listOffsetsAt(await log.read(15, 15), 15)).toEqual([7])
  expect(log.fetchCount).toBe(3)
})

it('keeps one commit per second, shares downloads, and notices that the log has been replaced', async () => {
  const log = new OffsetsLog()
  for (let count = 11; count <= 30; count++) log.at(count / 10).commit({ 0: count })
  const [past] = await Promise.all([log.read(1, 9), log.read(1, 9)])
  expect(past.partitions[0]?.steps.map(step => step.offset)).toEqual(['none', 11, 20, 30])
  expect(log.fetchCount).toBe(1)
  expect(listOffsetsAt(await log.clear().at(5).commit({ 0: 2 }).read(1, 9), 3, 5)).toEqual(['none', 2])
})

it.each([
  ['the same topic id', { topicId: ordersId }, 7, []],
  ['another topic id', { topicId: 'AAAAAAAAAAAAAAAAAAAAAw' }, 'unknown', ['recreated']],
  ['no topic id', {}, 'unknown', ['recreated']],
])('judges a deleted offset with %s', async (_, options, offset, reasons) => {
  const past = await new OffsetsLog().commit({ 0: 7 }, options).at(3).commit({ 0: null }).at(5).commit({ 0: 2 }).read(1, 9)
  expect([listOffsetsAt(past, 2, 4, 6), listReasons(past), past.events]).toEqual([
    [offset, 'none', 2],
    reasons,
    [{ atMs: 3_000, kind: 'reset', summary: 'Offsets were deleted or expired in 1 partition' }],
  ])
})

it.each<[string, (log: OffsetsLog) => unknown, number]>([
  ['denied', log => (log.fetchError = 'TOPIC_AUTHORIZATION_FAILED'), 1],
  ['hidden', log => log.missingTopics.add('__consumer_offsets'), 0],
  ['deleted', log => log.missingTopics.add('orders'), 1],
  ['share-group', log => (log.isShareGroup = true), 0],
])('reports %s without fetching again', async (reason, arrange, fetchCount) => {
  const log = new OffsetsLog().commit({ 0: 7 })
  arrange(log)
  expect([listReasons(await log.read(1, 9)), listReasons(await log.read(1, 9))]).toEqual([[reason], [reason]])
  expect(log.fetchCount).toBe(fetchCount)
})

it('invents no stall if the cluster hashes groups differently', async () => {
  const log = new OffsetsLog().commit({ 0: 1 }, { group: 'gg' }).at(5).commit({ 0: 2 }, { group: 'gg' })
  log.truth.push({ second: 5, partition: 0, offset: 7, at: 0 })
  log.partitionCount = 16
  const past = await log.read(3, 9)
  expect([listOffsetsAt(past, 4), listReasons(past)]).toEqual([['unknown'], ['hidden']])
})

it('lists the members and resets of a classic group', async () => {
  const log = new OffsetsLog()
  const bytes = new Uint8Array(0)
  const member = {
    clientId: 'app',
    clientHost: '',
    rebalanceTimeout: 1,
    sessionTimeout: 1,
    subscription: bytes,
    assignment: bytes,
  }
  const rebalance = (second: number, ...ids: string[]) =>
    log
      .at(second)
      .write(
        groupMetadataRecord,
        { group: 'g' },
        { members: ids.map(id => ({ ...member, memberId: `${id}-1`, groupInstanceId: id })) },
      )
  rebalance(1, 'a')
  rebalance(2, 'a', 'b').compact().commit({ 0: 10 }).at(3).commit({ 0: 4 })
  rebalance(4, 'b').at(5).commit({ 0: 20 })
  rebalance(6).at(7).commit({ 0: 50 })
  rebalance(8, 'c')
  rebalance(9)
  // A consumer that assigns its own partitions.
  for (const second of [10, 11, 12, 13]) log.at(second).commit({ 0: 50 + second })
  expect(listEvents(await log.read(1, 20))).toEqual([
    '2: Rebalanced to 2 members',
    '3: Offsets moved back by 6 records in 1 partition',
    '4: a left (2 → 1 member)',
    '6: b left (1 → 0 members)',
    '7: Offsets moved forward by 30 records in 1 partition',
    '8: c joined (0 → 1 member)',
    '9: c left (1 → 0 members)',
  ])
})

it.each([
  [consumer.consumerGroupMemberMetadataRecord, consumer.consumerGroupCurrentMemberAssignmentRecord],
  [streams.streamsGroupMemberMetadataRecord, streams.streamsGroupCurrentMemberAssignmentRecord],
])('counts members back from the present with $type', async (metadata, assignment) => {
  const log = new OffsetsLog().commit({ 0: 1 })
  const write = (second: number, definition: unknown, memberId: string, value: object | null) =>
    log.at(second).write(definition as typeof consumer.consumerGroupMemberMetadataRecord, { groupId: 'g', memberId }, value)
  write(3, metadata, 'old', { instanceId: 'a', clientId: 'app' })
  write(3, assignment, 'old', { previousMemberEpoch: 4, memberEpoch: 5 })
  write(4, metadata, 'new', { instanceId: null, clientId: 'b' })
  write(4, assignment, 'new', { previousMemberEpoch: 0, memberEpoch: 6 })
  write(5, metadata, 'old', null)
  write(6, metadata, 'new', null)
  expect(listEvents(await log.read(2, 9))).toEqual([
    '4: b joined (1 → 2 members)',
    '5: a left (2 → 1 member)',
    '6: b left (1 → 0 members)',
  ])
})

describe.each([
  [consumer.consumerGroupMemberMetadataRecord, consumer.consumerGroupCurrentMemberAssignmentRecord],
  [streams.streamsGroupMemberMetadataRecord, streams.streamsGroupCurrentMemberAssignmentRecord],
])('a static member with $type', (metadata, assignment) => {
  function createLog() {
    const log = new OffsetsLog().commit({ 0: 1 })
    const write = (second: number, definition: unknown, memberId: string, value: object | null) =>
      log.at(second).write(definition as typeof consumer.consumerGroupMemberMetadataRecord, { groupId: 'g', memberId }, value)
    return {
      join(second: number, id: string) {
        write(second, metadata, id, { instanceId: 'a', clientId: 'app' })
        write(second, assignment, id, { previousMemberEpoch: 0, memberEpoch: 5 })
      },
      leave: (second: number, id: string) => write(second, assignment, id, { previousMemberEpoch: 5, memberEpoch: -2 }),
      remove: (second: number, id: string) => write(second, metadata, id, null),
      readEvents: async () => listEvents(await log.read(2, 20)),
    }
  }

  it.each(['new', 'old'])('leaves with epoch -2, not when it returns with the %s id or its session expires', async nextId => {
    const { join, leave, remove, readEvents } = createLog()
    join(3, 'old')
    leave(4, 'old')
    remove(7, 'old')
    join(7, nextId)
    leave(9, nextId)
    remove(15, nextId)
    expect(await readEvents()).toEqual([
      '3: a joined (0 → 1 member)',
      '4: a left (1 → 0 members)',
      '7: a joined (0 → 1 member)',
      '9: a left (1 → 0 members)',
    ])
  })

  it('only joins if its departure is not in the log', async () => {
    const { join, remove, readEvents } = createLog()
    remove(7, 'old')
    join(7, 'new')
    remove(9, 'new')
    expect(await readEvents()).toEqual(['7: a joined (0 → 1 member)', '9: a left (1 → 0 members)'])
  })
})

it('does not carry an offset across a hole if compaction has left several commits', async () => {
  const log = new OffsetsLog().commit({ 0: 7 }).at(2).commit({ 0: 8 }).at(3).commit({ 0: 9 })
  log.at(4).commit({ 0: 1 }, { group: 'gg' }).at(10).commit({ 0: 50 })
  expect(listOffsetsAt(await log.compact(2).read(1, 10), 1, 5, 10)).toEqual([7, 'unknown', 50])
})

it.each([
  ['the consumed records are older than a tombstone', null, [0, 0, 4], 2, 'unknown'],
  ['some of them are newer', null, [0, 4, 4], 'unknown', 'unknown'],
  ['-1 is committed', -1, [], 2, 2],
])('judges an earlier offset if %s', async (_, removal, orderSeconds, shown, forReset) => {
  const log = Object.assign(new OffsetsLog(), { orderSeconds }).commit({ 0: 2 }).at(3).commit({ 0: removal })
  expect(listOffsetsAt(await log.read(1, 9), 2, 4)).toEqual([shown, 'none'])
  expect((await log.readForReset(2)).offsets).toMatchObject([{ offset: forReset }])
})

it('tells commits that arrive out of order from a reset', async () => {
  const log = new OffsetsLog()
  for (const [index, offset] of [10, 20, 19, 18, 30].entries()) log.at(1 + index).commit({ 0: offset })
  expect(listEvents(await log.at(20).commit({ 0: 29 }).read(1, 30))).toEqual([
    '20: Offsets moved back by 1 record in 1 partition',
  ])
})

it('keeps slow requests off the sampler’s connection', async () => {
  const log = new OffsetsLog().commit({ 0: 1 })
  await log.read(1, 9)
  expect(['ListOffsets', 'Fetch'].filter(it => log.sharedApis.has(it))).toEqual([])
})

const listActivity = (past: GroupPast) =>
  past.activity.map(it => `${it.kind} ${Math.round(it.fromMs / 1_000)}-${Math.round(it.toMs / 1_000)}`)

it('tells advancing from committing in place and from silence, until compaction removes the evidence', async () => {
  const log = new OffsetsLog()
  for (let second = 5; second <= 200; second += 5) {
    const isSilent = second > 100 && second < 150
    const offset = second > 40 && second < 150 ? 40 : second
    // Another member commits its idle partition in between.
    if (!isSilent)
      log
        .at(second)
        .commit({ 0: offset })
        .at(second + 2)
        .commit({ 1: 1 })
  }
  expect(listActivity(await log.at(205).read(1, 205))).toEqual([
    'advanced 5-40',
    'in-place 40-102',
    'silent 102-150',
    'advanced 150-205',
  ])
  expect(listActivity(await log.compact().at(400).read(301, 400))).toEqual(['silent 301-400'])

  const compacted = new OffsetsLog().commit({ 0: 1 }, { group: 'gg' })
  for (let second = 5; second <= 100; second += 5) compacted.at(second).commit({ 0: 7 })
  expect(listActivity(await compacted.compact().read(1, 90))).toEqual([])
})

it('does not count a rewind as advancing', async () => {
  const log = new OffsetsLog()
  for (let second = 5; second <= 100; second += 5) log.at(second).commit({ 0: second < 70 ? Math.min(second, 40) : 0 })
  expect(listActivity(await log.at(100).read(1, 100))).toEqual(['advanced 5-40', 'in-place 40-100'])
})

it('sees no silence between the commits of a job that commits every two minutes', async () => {
  const log = new OffsetsLog()
  for (let second = 10; second < 700; second += 120) log.at(second).commit({ 0: second })
  expect(listActivity(await log.at(700).read(1, 700))).toEqual(['advanced 10-700'])
})
