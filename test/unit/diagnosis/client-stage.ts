import { describe, expect, it } from 'vitest'
import { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { FakeConsumer } from '../../helpers/fakes/fake-consumer.ts'
import { type FakeConnection, type FakeTraffic, createFakeTraffic } from '../../helpers/fakes/fake-traffic.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'

export interface Stage extends FakeTraffic {
  /** The client id `kafkajs` reports no library name. */
  start(clientId?: string, software?: string, groupId?: string): FakeConsumer
  /** Repeats an action, and lets time pass after each repetition. */
  repeat(times: number, pauseMs: number, act: (turn: number) => unknown): void
}

/** What happens, and the id of its finding with a part of its texts; neither if all is well. */
type Situation = readonly [name: string, play: (stage: Stage) => unknown, id?: string, says?: string]

export const topics = new Map(['orders', 'refunds'].map(name => [name, { partitions: 1, replicas: 1 }]))

export function staged(): Stage {
  const played = createFakeTraffic()
  return {
    ...played,
    start: (clientId = 'app', software = 'librdkafka', groupId = 'billing') =>
      new FakeConsumer(played, clientId, clientId === 'kafkajs' ? undefined : software, groupId),
    repeat(times, pauseMs, act) {
      for (let turn = 0; turn < times; turn++) {
        act(turn)
        played.pass(pauseMs)
      }
    },
  }
}

/** Produces one record without idempotence. */
export function produceTo(connection: FakeConnection, name: string, acks = -1): void {
  const chunk = encodeBatch({ records: [{ timestampMs: -1, key: null, value: null }] }, steadyEnv())
  const partitionData = [{ index: 0, records: { chunks: [chunk], sizeBytes: chunk.length } }]
  connection.ask(produce, 9, { acks, topicData: [{ name, topicId: '', partitionData }] })()
}

export const listFindings = ({ traffic }: FakeTraffic, scope: 'all' | 'recent') =>
  doctorFindings(traffic.activity('all'), topics, { recentActivity: traffic.activity('recent'), scope })

export function table(title: string, situations: readonly Situation[]): void {
  describe(title, () => {
    it.each(situations.map(([name, play, id, says]) => ({ name, play, id, says })))('$name', ({ id, play, says = '' }) => {
      const stage = staged()
      play(stage)
      const found = (scope: 'all' | 'recent') => listFindings(stage, scope)
      const texts = found('all').map(it => [it.id, [it.sentence, it.evidence, it.cure, JSON.stringify(it.cost)].join(' ')])
      expect(texts).toEqual(id === undefined ? [] : [[id, expect.stringContaining(says)]])
      expect(found('recent').map(it => it.id)).toEqual(id === undefined ? [] : [id])
    })
  })
}

export const levelsOf = (s: Stage) => doctorFindings(s.traffic.activity('all'), topics).map(it => `${it.level} ${it.id}`)
