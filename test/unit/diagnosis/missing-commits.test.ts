import { expect, it } from 'vitest'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { diagnoseGroup } from '../../../src-main/diagnosis/groups/diagnose-group.ts'
import { batch, type FakeConsumer } from '../../helpers/fakes/fake-consumer.ts'
import { listFindings, type Stage, staged } from './client-stage.ts'
import { reading, two } from './group-samples.ts'

const java = 'apache-kafka-java'
const records = batch(10)
const consume = (consumer: FakeConsumer, turn: number) => consumer.fetch(10 * turn, records)

function sample(stage: Stage, owners: readonly string[]) {
  const detail = reading(
    0,
    owners.map(memberId => [0, 10, memberId]),
  )
  return { ...detail, asOfMs: stage.nowMs(), partitions: detail.partitions.map(it => ({ ...it, topic: 'orders' })) }
}

it.each<[string, string, string, (consumer: FakeConsumer, turn: number, stage: Stage) => unknown]>([
  ['keeps consuming', java, 'never-commits', consume],
  ['keeps polling a quiet topic', java, 'never-commits', (it, turn) => (turn === 0 ? consume(it, 0) : it.fetch(10))],
  ['outlasts its poll interval', 'librdkafka', 'never-commits', consume],
  ['keeps committing the same offset', 'librdkafka', 'never-commits', (it, turn) => consume(it, turn).commit(0)],
  ['may only be prefetching', 'sarama', 'member-stuck', consume],
  ['has prefetched once', java, 'member-stuck', (it, turn) => turn < 2 && consume(it, turn)],
  ['keeps rewinding', java, 'member-stuck', it => it.fetch(0, records).fetch(10)],
  ['receives nothing', java, 'member-stuck', it => it.fetch(0)],
  [
    'shares its client id',
    java,
    'member-stuck',
    (it, turn, stage) => [consume(it, turn), stage.start('app', java, 'audit').resume(0)],
  ],
])('a member with an overdue commit that %s (%s) is %s', (_, software, id, act) => {
  const stage = staged()
  const consumer = stage.start('app', software, 'g').join().resume(0)
  const memberId = stage.traffic.activity('all').members[0]?.memberId ?? ''
  const earlier = sample(stage, [memberId])
  stage.repeat(32, 5_000, turn => act(consumer.beat(), turn, stage))
  const { findings } = diagnoseGroup({
    earlier,
    detail: sample(stage, [memberId]),
    clientActivity: stage.traffic.activity('recent'),
  })
  expect(findings.map(it => it.id)).toEqual([id])
})

it('does not say of a stuck member that commits in place that it makes no commits', () => {
  const stage = staged()
  const consumer = stage.start('app', 'aiokafka', 'g').join().resume(0).fetch(0, records)
  const memberId = stage.traffic.activity('all').members[0]?.memberId ?? ''
  const earlier = sample(stage, [memberId])
  stage.repeat(32, 5_000, () => consumer.beat().commit(0))
  const { verdict } = diagnoseGroup({
    earlier,
    detail: sample(stage, [memberId]),
    clientActivity: stage.traffic.activity('recent'),
  })
  expect(verdict.rest).toMatch(/^No progress from .* keeps committing the same offsets/)
})

it('is stuck if only one of two members keeps consuming', () => {
  const stage = staged()
  const consumer = stage.start('app', java, 'g').join().resume(0)
  const memberId = stage.traffic.activity('all').members[0]?.memberId ?? ''
  const earlier = sample(stage, [memberId, 'blocked'])
  stage.repeat(32, 5_000, turn => consume(consumer.beat(), turn))
  const input = { earlier, detail: sample(stage, [memberId, 'blocked']), clientActivity: stage.traffic.activity('recent') }
  expect(diagnoseGroup(input).findings.map(it => it.id)).toEqual(['member-stuck'])
})

it('does not take a commit of the starting position for proof that a member commits', () => {
  const stage = staged()
  const consumer = stage.start('app', java).join().resume(-1).commit(0)
  stage.pass(1_000)
  stage.repeat(32, 5_000, turn => consume(consumer.beat(), turn))
  expect(listFindings(stage, 'recent')).toMatchObject([{ id: 'never-commits', level: 'risk' }])
})

it('does not blame a record while no member of a share group has returned after a restart of the brokers', () => {
  const stage = staged()
  const input = two(20, [[100, 900, 'a']], undefined, { type: 'share', protocolType: 'share' })
  const listIds = (clientActivity?: ClientActivity) =>
    diagnoseGroup({ ...input, ...(clientActivity && { clientActivity }) }).findings.map(it => it.id)
  expect(listIds()).toContain('record-not-accepted')
  expect(listIds({ ...stage.traffic.activity('recent'), sinceMs: 0, resumedMs: 0 })).not.toContain('record-not-accepted')
})

it.each([
  [0, undefined],
  [50_000, true],
])('dates a stall as a bound only if it is counted from when the computer woke up (%i ms)', (resumedMs, isSinceBound) => {
  const clientActivity = { ...staged().traffic.activity('recent'), sinceMs: 0, resumedMs }
  const input = two(400, [[100, 900, 'a']])
  const wakeUpMs = resumedMs && input.detail.asOfMs - 400_000 + resumedMs
  const [finding] = diagnoseGroup({ ...input, clientActivity: { ...clientActivity, resumedMs: wakeUpMs } }).findings
  expect([finding?.id, finding?.isSinceBound]).toEqual(['member-stuck', isSinceBound])
})
