import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { evolveImage } from '../../../../broker-core/broker/controller/image-draft.ts'
import { emptyImage } from '../../../../broker-core/broker/controller/image.ts'
import { partitionChange } from '../../../../broker-core/broker/controller/metadata-records.ts'
import type { MetadataRecord, PartitionChangeRecord } from '../../../../broker-core/broker/controller/metadata-records.ts'
import { openMetadataHistory } from '../../../../src-main/log-files/metadata/metadata-history.ts'
import { MetadataReader } from '../../../../src-main/monitoring/timeline/from-metadata.ts'
import { tailMetadataLog } from '../../../../src-main/monitoring/timeline/metadata-tail.ts'
import { unpackRecording } from '../../../helpers/data/recorded-directories.ts'
import { noon } from './some-events.ts'

const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ'

const broker = (brokerId: number): MetadataRecord => ({
  type: 'RegisterBrokerRecord',
  brokerId,
  isMigratingZkBroker: false,
  incarnationId: topicId,
  brokerEpoch: 0,
  endPoints: [],
  features: [],
  rack: null,
  fenced: false,
  inControlledShutdown: false,
  logDirs: [],
  cordonedLogDirs: null,
})

const partition = (partitionId: number, replicas: readonly number[], isr = replicas): MetadataRecord => ({
  type: 'PartitionRecord',
  partitionId,
  topicId,
  replicas,
  isr,
  removingReplicas: [],
  addingReplicas: [],
  leader: isr[0] ?? -1,
  leaderRecoveryState: 0,
  leaderEpoch: 0,
  partitionEpoch: 0,
  directories: [],
  eligibleLeaderReplicas: null,
  lastKnownElr: null,
})

const change = (part: Partial<PartitionChangeRecord>): MetadataRecord => ({ ...partitionChange(topicId, 0), ...part })
const config = (name: string, value: string | null, resourceType = 2, resourceName = 'orders'): MetadataRecord => ({
  type: 'ConfigRecord',
  resourceType,
  resourceName,
  name,
  value,
})
const registration = (
  brokerId: number,
  part: { readonly fenced?: number; readonly inControlledShutdown?: number },
): MetadataRecord => ({
  type: 'BrokerRegistrationChangeRecord',
  brokerId,
  brokerEpoch: 0,
  fenced: 0,
  inControlledShutdown: 0,
  logDirs: [],
  cordonedLogDirs: null,
  ...part,
})

const logged = (records: readonly MetadataRecord[]) => records.map((record, offset) => ({ record, offset, epoch: 1, atMs: noon }))

const before: readonly MetadataRecord[] = [
  ...[1, 2, 3, 4].map(broker),
  { type: 'TopicRecord', name: 'orders', topicId },
  partition(0, [1, 2, 3]),
  config('retention.ms', '3600000'),
]

/** The text and reason of the events for these records, after replaying `before`. */
function reported(...records: readonly MetadataRecord[]): string[] {
  const reader = new MetadataReader(evolveImage(emptyImage(''), before, { offset: before.length, epoch: 1 }))
  return reader
    .read(logged(records))
    .map(it =>
      'event' in it ? `${it.event.text}${it.event.reason === null ? '' : ` | ${it.event.reason}`}` : `end of ${it.endedSpan}`,
    )
}

const cases: readonly (readonly [name: string, records: readonly MetadataRecord[], right: readonly string[]])[] = [
  [
    'a broker that shuts down',
    [registration(1, { inControlledShutdown: 1 }), change({ leader: 2, isr: [2, 3] })],
    [
      'orders-0: leader 1 → 2 | broker 1 was shutting down',
      'orders-0: broker 1 fell out of sync (2 of 3 in sync) | it was shutting down',
    ],
  ],
  [
    'a broker that sends no heartbeats, and comes back',
    [registration(2, { fenced: 1 }), change({ isr: [1, 3] }), registration(2, { fenced: -1 }), change({ isr: [1, 3, 2] })],
    [
      'Broker 2 was fenced | it sent no heartbeats',
      'orders-0: broker 2 fell out of sync (2 of 3 in sync) | it was down',
      'end of fenced 2',
      'orders-0: broker 2 is in sync again (3 of 3 in sync) | it caught up with the leader',
    ],
  ],
  [
    'a slow replica',
    [change({ isr: [1, 2] })],
    ['orders-0: broker 3 fell out of sync (2 of 3 in sync) | it fell behind the leader'],
  ],
  [
    'a return to the preferred leader',
    [change({ leader: 2 }), change({ leader: 1 })],
    ['orders-0: leader 1 → 2', 'orders-0: leader 2 → 1 | broker 1 is the preferred leader'],
  ],
  [
    'the loss of the last replica, and an unclean election',
    [
      change({ isr: [1] }),
      registration(1, { fenced: 1 }),
      change({ leader: -1 }),
      change({ leader: 2, isr: [2], leaderRecoveryState: 1 }),
    ],
    [
      'orders-0: broker 2 fell out of sync (1 of 3 in sync) | it fell behind the leader',
      'orders-0: broker 3 fell out of sync (1 of 3 in sync) | it fell behind the leader',
      'Broker 1 was fenced | it sent no heartbeats',
      'orders-0: no leader | broker 1 was down, and no other replica is in sync',
      'orders-0: leader none → 2, which was not in sync: records may be lost | no in-sync replica was running',
    ],
  ],
  [
    'a move to another broker',
    [
      change({ replicas: [4, 2, 3, 1], addingReplicas: [4], removingReplicas: [1] }),
      change({ replicas: [4, 2, 3], isr: [2, 3, 4], leader: 4, addingReplicas: [], removingReplicas: [] }),
    ],
    [
      'orders-0: copying to broker 4 | a reassignment started',
      'orders-0: leader 1 → 4 | the partition moved away from broker 1',
      'orders-0: replicas 2, 3, 1 → 4, 2, 3 | a reassignment ended',
    ],
  ],
  [
    'a cancelled move',
    [
      change({ replicas: [1, 2, 3, 4], addingReplicas: [4], removingReplicas: [3] }),
      change({ replicas: [1, 2, 3], addingReplicas: [], removingReplicas: [] }),
    ],
    [
      'orders-0: copying to broker 4 | a reassignment started',
      'orders-0: replicas stay on broker 1, 2, 3 | the reassignment was cancelled',
    ],
  ],
  [
    'settings, with their old value, and without secrets',
    [
      config('retention.ms', '7200000'),
      config('retention.ms', '7200000'),
      config('retention.ms', null),
      config('ssl.key.password', 'geheim', 4, '1'),
      config('consumer.session.timeout.ms', '500', 32, 'billing'),
    ],
    [
      'Topic orders: retention.ms changed from 3600000 (1 h) to 7200000 (2 h)',
      'Topic orders: retention.ms reset to its default (was 7200000 (2 h))',
      'Broker 1: ssl.key.password changed',
      'Group billing: consumer.session.timeout.ms set to 500',
    ],
  ],
  [
    'the return of the last leader after all replicas were killed',
    [registration(1, { fenced: 1 }), change({ leader: -1 }), change({ leader: 1, isr: [1], leaderRecoveryState: 1 })],
    [
      'Broker 1 was fenced | it sent no heartbeats',
      'orders-0: no leader | broker 1 was down, and no other replica is in sync',
      'orders-0: its last leader 1 leads again, and may lack records that were not on its disk yet | no in-sync replica was running',
    ],
  ],
  ['more partitions', [partition(1, [2]), partition(2, [3])], ['Topic orders grew from 1 to 3 partitions']],
  ['a deleted topic', [{ type: 'RemoveTopicRecord', topicId }], ['Topic orders was deleted']],
  ['a new broker', [broker(5), broker(5)], ['Broker 5 joined the cluster']],
]

describe('events from the metadata log', () => {
  it.each(cases)('%s', (_name, records, right) => {
    expect(reported(...records)).toEqual(right)
  })

  it('a new topic is one event, with its settings', () => {
    const reader = new MetadataReader(emptyImage(''))
    const records = [config('min.insync.replicas', '1', 4, ''), ...before, partition(1, [1]), config('cleanup.policy', 'compact')]
    const later = { offset: 9, epoch: 1, atMs: noon + 1, record: config('retention.ms', '-1') }
    expect(reader.read([...logged(records), later]).slice(4)).toMatchObject([
      {
        event: {
          text: 'Topic orders was created with 2 partitions (retention.ms=3600000 (1 h), cleanup.policy=compact)',
          topic: 'orders',
        },
      },
      { event: { text: 'Topic orders: retention.ms changed from 3600000 (1 h) to -1' } },
    ])
  })

  it('lists partitions that currently lack a leader or in-sync replicas', () => {
    const reader = new MetadataReader(evolveImage(emptyImage(''), before, { offset: before.length, epoch: 1 }))
    expect(reader.unhealthyPartitions(noon)).toEqual([])
    reader.read(logged([registration(1, { fenced: 1 }), change({ leader: -1, isr: [1] })]))
    expect(reader.unhealthyPartitions(noon).map(it => it.event.text)).toEqual([
      'orders-0: no leader',
      'orders-0: broker 2 fell out of sync (1 of 3 in sync)',
      'orders-0: broker 3 fell out of sync (1 of 3 in sync)',
    ])
  })
})

describe('tailing a metadata log', () => {
  const recording = unpackRecording('kafka')
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
  afterAll(() => {
    recording.remove()
    rmSync(folder, { recursive: true, force: true })
  })
  const source = join(recording.clean, '__cluster_metadata-0')
  const name = `${'0'.repeat(20)}.log`
  const whole = readFileSync(join(source, name))
  const textsOf = (read: ReturnType<ReturnType<typeof tailMetadataLog>['read']>) =>
    read?.reports.flatMap(it => ('event' in it ? it.event.text : [])) ?? []

  it('reports only what a majority has, each record once, also after a restart', () => {
    const copies = ['1', '2', '3'].map(id => join(folder, id))
    for (const copy of copies) mkdirSync(copy)
    const [first, second, third] = copies.map(copy => join(copy, name)) as [string, string, string]
    const half = Math.floor(whole.length / 2)
    const tail = tailMetadataLog(copies, 0)
    expect(tail.read()).toBeUndefined()
    appendFileSync(first, whole)
    expect(tail.read()).toBeUndefined()
    appendFileSync(second, whole.subarray(0, half))
    const early = tail.read()
    appendFileSync(third, whole)
    const others = [tail.read(), tail.read(), tail.read(), tail.read(), tail.read()].flatMap(textsOf)
    const all = textsOf(tailMetadataLog([source], 0).read())
    expect(all).toContainEqual(expect.stringMatching(/^Topic orders was created/))
    expect([...textsOf(early), ...others]).toEqual(all)
    expect(textsOf(tailMetadataLog(copies, early?.offset ?? 0).read())).toEqual(others)
    expect(tailMetadataLog(copies, openMetadataHistory(source).read().endOffset).read()).toBeUndefined()
  })

  it('starts over when the log belongs to a new cluster', () => {
    const copy = join(folder, 'other')
    cpSync(source, copy, { recursive: true })
    expect(textsOf(tailMetadataLog([copy], 1_000_000).read())).not.toEqual([])
  })
})
