import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import { errorCode, type KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { produce } from '../../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { deleteRecords } from '../../../../broker-core/kafka/protocol/messages/21-delete-records.ts'
import { stampOffsetAndEpoch } from '../../../../broker-core/kafka/records/batch-header.ts'
import type { Finding } from '../../../../src-main/contract/views/findings.ts'
import { buildRecordHistory } from '../../../../src-main/monitoring/record-history/build-history.ts'
import type { GroupState, LogAtOffset, RecordEvidence } from '../../../../src-main/monitoring/record-history/record-evidence.ts'
import { batch, FakeConsumer } from '../../../helpers/fakes/fake-consumer.ts'
import { createFakeTraffic } from '../../../helpers/fakes/fake-traffic.ts'

export const offset = 5
const named = { name: 'orders', topicId: zeroUuid }

const usual = {
  topic: 'orders',
  source: 'requests',
  sampledSinceMs: 0,
  createdMs: 0,
  row: null,
  matches: null,
  key: null,
  newerOffset: null,
  mayHaveTransactions: false,
  lostEpochs: [],
  retention: [],
  deadLetters: [],
  identicalRecords: [],
  findings: [],
  notes: [],
} as const

export function at(baseOffset: number, count: number, leaderEpoch = 0, bytes = batch(count)): Uint8Array {
  stampOffsetAndEpoch(bytes, 0, baseOffset, leaderEpoch)
  return bytes
}

export function finding(id: string, more: Partial<Finding> = {}): Finding {
  const names = { clients: ['kafkajs'], groups: ['billing'], topics: ['orders'] }
  const texts = { sentence: `The doctor found ${id}.`, evidence: '', cure: `Fix ${id}.` }
  return {
    id,
    key: id,
    level: 'risk',
    ...names,
    ...texts,
    lines: [],
    cost: null,
    sinceMs: null,
    about: { kind: 'cluster' },
    ...more,
  }
}

export interface Given extends Partial<Omit<RecordEvidence, 'log'>> {
  readonly log?: Partial<LogAtOffset>
  readonly group?: Partial<GroupState>
}

/** Plays requests to the real trackers. `web` has produced offsets 1 to 9 of `orders-0`, and the history is that of offset 5. */
export function setUp() {
  const topic = { topicId: 'first', partitions: [{ leaderEpoch: 0 }] }
  const played = createFakeTraffic({}, name => (name === 'orders' ? topic : undefined))
  const web = played.connect('web')
  const send = (bytes: Uint8Array, baseOffset: number, error: KafkaErrorName = 'NONE', acks = -1) => {
    played.pass(1_000)
    const topicData = [{ ...named, partitionData: [{ index: 0, records: { chunks: [bytes], sizeBytes: bytes.length } }] }]
    const unused = { logAppendTimeMs: -1, logStartOffset: 0, recordErrors: [], errorMessage: null }
    const result = {
      ...unused,
      index: 0,
      errorCode: errorCode(error),
      baseOffset,
      currentLeader: { leaderId: -1, leaderEpoch: -1 },
    }
    web.ask(produce, 7, { acks, topicData })({ responses: [{ ...named, partitionResponses: [result] }] })
    played.pass(1_000)
  }
  send(at(1, 9), 1)
  const connect = (clientId = 'app', group = 'billing') => {
    played.pass(2_000)
    return new FakeConsumer(played, clientId, clientId === 'brokerbench' ? clientId : undefined, group)
  }
  const explain = ({ log, group, ...given }: Given = {}) => {
    const position = given.position === undefined ? { partition: 0, offset, leaderEpoch: null } : given.position
    const history = played.traffic.history({ topic: 'orders', topicId: topic.topicId, position })
    const ends = { startOffset: 0, lastStableOffset: 10, highWatermark: 10 }
    return buildRecordHistory({
      ...usual,
      asOfMs: played.nowMs(),
      position,
      log: { ...ends, readAtMs: played.nowMs(), leaderId: 1, content: 'record', leaderEpoch: 0, ...log },
      observed: { brokers: [{ ...history, brokerId: 1 }], sinceMs: history.sinceMs, knowsAllMembers: true },
      groups: [
        {
          group: 'billing',
          committedOffset: 10,
          hasMembers: true,
          offsetsPerSecond: null,
          stall: null,
          findings: [],
          jumps: [],
          ...group,
        },
      ],
      ...given,
    })
  }
  /** Without a result, the request is still waiting for its response. */
  const deleteUpTo = (end: number, result: KafkaErrorName | null = 'NONE') => {
    played.pass(1_000)
    const request = { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: end }] }] }
    const respond = played.connect('admin').ask(deleteRecords, 1, request)
    if (result === null) return
    const partitions = [{ partitionIndex: 0, lowWatermark: end, errorCode: errorCode(result) }]
    respond({ topics: [{ name: 'orders', partitions }] })
  }
  /** A member of `billing` whose committed offset is 1. */
  const member = (clientId?: string, group?: string) => connect(clientId, group).join().resume(1)
  return { ...played, topic, send, connect, member, explain, deleteUpTo }
}

export type Stage = ReturnType<typeof setUp>
export type Play = (stage: Stage) => unknown
