import { expect, type ExpectStatic, type TestContext, vi } from 'vitest'
import { alterConfigs } from '../../../../broker-core/client/admin/configs.ts'
import { standardAuthorizer } from '../../../../broker-core/kafka/model/broker-configs/restricted.ts'
import { addAcls } from '../../../../broker-core/client/admin/acls.ts'
import { deleteRecordsBefore } from '../../../../broker-core/client/admin/delete-records.ts'
import { alterGroupOffsets } from '../../../../broker-core/client/admin/group-offsets.ts'
import { createTopics, deleteTopics, type TopicToCreate } from '../../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { aclOperation, aclPattern, aclPermission, aclResource } from '../../../../broker-core/kafka/model/acls.ts'
import type { GroupOutcome, HistoryBasis } from '../../../../src-main/contract/views/record-history.ts'
import { until } from '../../clients/json-process.ts'
import type { WorkbenchInProcess } from '../../app/workbench-in-process.ts'
import { listFalseStatements } from './check-history.ts'
import { createClientLog, type HistorySample, rollBack } from './client-log.ts'
import { KafkajsClients } from './kafkajs-clients.ts'

/** A running cluster, and the workbenches that explain its records. */
export interface HistoryCluster {
  /** The address for the applications, which may be that of a proxy. */
  readonly bootstrap: string
  /** Its client id is `operator`. */
  readonly admin: KafkaClient
  readonly workbenches: ReadonlyMap<HistoryBasis['source'], WorkbenchInProcess>
  /** Resolves when every broker knows of all changes. */
  readonly caughtUp: () => Promise<void>
  /** Collects every history of every case. */
  readonly samples: HistorySample[]
}

/** Segments expire and are compacted within a second or two. */
export const historyProperties = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'log.initial.task.delay.ms': '500',
  'log.retention.check.interval.ms': '500',
  'log.cleaner.backoff.ms': '500',
  'log.cleaner.min.cleanable.ratio': '0.01',
  'authorizer.class.name': standardAuthorizer,
  'allow.everyone.if.no.acl.found': 'true',
}

/** Parts of a history: `all` applies to every source of evidence. */
type Expected = Partial<Record<HistoryBasis['source'] | 'all', object>>

/** Each workbench runs only a few searches at once. */
const queues = new WeakMap<WorkbenchInProcess, Promise<unknown>>()

/** One topic with its applications. */
export class HistoryCase extends KafkajsClients {
  readonly cluster: HistoryCluster
  /** The group of the case, which has the name of its topic. */
  readonly group: string
  readonly #expect: ExpectStatic

  constructor(cluster: HistoryCluster, context: TestContext, topic: string, configs: Readonly<Record<string, string>> = {}) {
    super(cluster.bootstrap, createClientLog(topic, 0, configs))
    this.cluster = cluster
    this.group = topic
    this.#expect = context.expect
    context.onTestFinished(() => this.close())
  }

  async createTopic(layout: Partial<TopicToCreate> = { partitions: 1 }): Promise<void> {
    const topic = { name: this.log.topic, configs: this.log.configs, ...layout }
    const create = async () => (await createTopics(this.cluster.admin, [topic]))[0]?.error
    await this.#expect.poll(create, { interval: 200 }).toBe('NONE')
    await this.cluster.caughtUp()
  }

  /** Waits until every workbench reports the expected history. No history on the way may contain a false statement. */
  async expectHistory(record: number | HistorySample['request'], expected: Expected): Promise<void> {
    const request = typeof record === 'number' ? ({ kind: 'offset', partition: 0, offset: record } as const) : record
    const samples: HistorySample[] = []
    const expectOn = async (source: HistoryBasis['source'], workbench: WorkbenchInProcess) => {
      const sample = await this.#explain(workbench, request)
      samples.push(sample)
      this.#expect(sample.history).toMatchObject({ basis: { source }, ...expected.all })
      this.#expect(sample.history).toMatchObject(expected[source] ?? {})
    }
    try {
      for (const [source, workbench] of this.cluster.workbenches)
        await vi.waitFor(() => expectOn(source, workbench), { interval: 1_000, timeout: 60_000 })
    } finally {
      this.cluster.samples.push(...samples)
      this.#expect(
        samples.flatMap(sample => listFalseStatements(this.log, sample).map(it => `${sample.history.basis.source}: ${it}`)),
      ).toEqual([])
    }
  }

  #explain(workbench: WorkbenchInProcess, request: HistorySample['request']): Promise<HistorySample> {
    const explain = async () => {
      const fromMs = Date.now()
      const { connection } = workbench
      const history = await workbench.call('records.explain', { connection, topic: this.log.topic, record: request })
      return { fromMs, toMs: Date.now(), request, history }
    }
    const sample = (queues.get(workbench) ?? Promise.resolve()).then(explain, explain)
    queues.set(workbench, sample)
    return sample
  }
}

export const ofGroup = (outcome: GroupOutcome, atLeast?: number, atMost?: number | null) => ({
  groups: [{ outcome, ...(atLeast !== undefined && { deliveries: { atLeast, atMost } }) }],
})

/** Only the local brokers can rule out further deliveries, and samples show none at all. */
export const deliveredOnce: Expected = {
  requests: ofGroup('delivered', 1, 1),
  proxy: ofGroup('delivered', 1, null),
  samples: ofGroup('committed', 0, null),
}

const withEvent = (event: object) => ({ events: expect.arrayContaining([expect.objectContaining(event)]) })

interface CaseDefinition {
  readonly name: string
  readonly configs?: Readonly<Record<string, string>>
  play(test: HistoryCase): Promise<void>
}

/** The outcomes of the record itself. A loss needs several brokers, and so is not in this table. */
const recordCases: readonly CaseDefinition[] = [
  {
    name: 'is in an open transaction or behind one, and then aborted',
    async play(test) {
      const end = await test.beginTransaction('a')
      await test.send(['b'])
      await test.expectHistory(0, { all: { outcome: 'open-transaction' } })
      await test.expectHistory(1, { all: { outcome: 'behind-transaction' } })
      await end('abort')
      await test.consume(test.group, 2)
      await test.expectHistory(0, {
        all: { outcome: 'aborted' },
        requests: ofGroup('filtered', 0, 0),
        proxy: ofGroup('filtered'),
      })
      await test.expectHistory(1, { ...deliveredOnce, all: { outcome: 'visible' } })
      await test.expectHistory(2, { all: { outcome: 'marker' } })
    },
  },
  {
    name: 'was rejected',
    configs: { 'max.message.bytes': '1000' },
    async play(test) {
      await test.send(['a'], { bytes: 2_000 })
      const rejected = { outcome: 'rejected', events: [{ error: 'MESSAGE_TOO_LARGE', clientId: 'web' }] }
      await test.expectHistory(
        { kind: 'key', key: 'a' },
        { requests: rejected, proxy: rejected, samples: { outcome: 'not-found' } },
      )
      await test.send(['a'])
      await test.expectHistory({ kind: 'key', key: 'a' }, { all: { outcome: 'visible' } })
    },
  },
  {
    name: 'was compacted away',
    configs: { 'cleanup.policy': 'compact', 'segment.ms': '1' },
    async play(test) {
      await test.send(['a', 'b', 'a'])
      // Only a record with a later timestamp rolls the segment.
      await until('the clock advances', () => Date.now() > (test.log.sends.at(-1)?.toMs ?? 0) + 1)
      await test.send(['c'])
      const compacted = withEvent({ kind: 'compacted', link: expect.objectContaining({ offset: 2 }) })
      await test.expectHistory(
        { kind: 'offset', partition: 0, offset: 0, key: 'a' },
        { all: { outcome: 'compacted', ...compacted } },
      )
      await test.consume(test.group, 4)
      await test.expectHistory(0, { all: { groups: [{ deliveries: { atLeast: 0 } }] } })
    },
  },
  {
    name: 'was deleted by DeleteRecords',
    async play(test) {
      await test.send(['a', 'b'])
      await test.consume(test.group, 2)
      const deletion = { fromMs: Date.now(), toMs: Infinity, beforeOffset: 1 }
      test.log.deletions.push(deletion)
      await deleteRecordsBefore(test.cluster.admin, [{ topic: test.log.topic, partition: 0, beforeOffset: 1 }])
      deletion.toMs = Date.now()
      await test.expectHistory(0, { ...deliveredOnce, all: { outcome: 'deleted' } })
      await test.expectHistory(0, { requests: withEvent({ cause: 'delete-records', clientId: 'operator' }) })
    },
  },
  {
    name: 'was deleted by retention before the group came back',
    configs: { 'retention.ms': '1000' },
    async play(test) {
      await resetOffset(test, 0)
      await test.send(['a'])
      await test.expectHistory(0, {
        all: { outcome: 'deleted', ...ofGroup('deleted-unread') },
        requests: withEvent({ cause: 'retention' }),
      })
      await alterConfigs(test.cluster.admin, { type: 'topic', name: test.log.topic }, [
        { name: 'retention.ms', operation: 'set', value: '-1' },
      ])
      await test.cluster.caughtUp()
      await test.send(['b'])
      await test.consume(test.group, 2)
      await test.expectHistory(0, { requests: ofGroup('deleted-unread', 0, 0) })
    },
  },
]

async function resetOffset(test: HistoryCase, offset: number): Promise<void> {
  const offsets = [{ topic: test.log.topic, partition: 0, offset }]
  await test.logReset(test.group, 'operator', offset, () => alterGroupOffsets(test.cluster.admin, test.group, offsets))
}

const groupCases: readonly CaseDefinition[] = [
  {
    name: 'blocks a group, which is stuck before the next one',
    async play(test) {
      await test.send(['a'])
      await (await test.startConsumer(test.group, { poisonOffset: 1 })).reach(1)
      await test.send(['poison', 'c'])
      // Without observed requests, a group whose commit interval is unknown counts as stuck only after minutes.
      await test.expectHistory(1, { requests: ofGroup('stuck-on'), proxy: ofGroup('stuck-on'), samples: ofGroup('pending') })
      await test.expectHistory(2, { requests: ofGroup('stuck-before') })
    },
  },
  {
    name: 'was delivered, and the next one has not been reached yet',
    async play(test) {
      await test.send(['a'])
      await test.consume(test.group, 1)
      await test.send(['b'])
      await test.expectHistory({ kind: 'key', key: 'a' }, { ...deliveredOnce, all: { outcome: 'visible' } })
      await test.expectHistory(1, { all: ofGroup('pending'), requests: ofGroup('pending', 0, 0) })
    },
  },
  {
    name: 'is older than the start of a group',
    async play(test) {
      await test.send(['a'])
      const consumer = await test.startConsumer(test.group, { fromLatest: true })
      await consumer.reach(0)
      await test.send(['b'])
      await consumer.reach(2)
      const expected = {
        requests: ofGroup('started-after', 0, 0),
        proxy: ofGroup('started-after'),
        samples: ofGroup('committed'),
      }
      await test.expectHistory(0, expected)
    },
  },
  {
    name: 'was skipped by an offset reset',
    async play(test) {
      await test.send(['a'])
      await test.consume(test.group, 1)
      await test.send(['b', 'c'])
      await resetOffset(test, 2)
      await test.consume(test.group, 3)
      await test.expectHistory(1, { requests: ofGroup('reset-past', 0, 0), samples: ofGroup('committed') })
    },
  },
  {
    name: 'was received twice',
    async play(test) {
      await test.send(['a'])
      await test.consume(test.group, 1, { skipsCommits: true })
      await test.consume(test.group, 1)
      const expected = { requests: ofGroup('redelivered', 2, 2), proxy: ofGroup('redelivered'), samples: ofGroup('committed') }
      await test.expectHistory(0, expected)
    },
  },
  {
    name: 'was dead-lettered',
    async play(test) {
      const name = `${test.log.topic}-dlt`
      await test.createTopic({ name, partitions: 1 })
      await test.send(['a', 'b'])
      await test.consume(test.group, 2)
      await test.deadLetter(test.group, 1, name)
      await test.expectHistory(1, { all: ofGroup('dead-lettered') })
      await test.expectHistory(0, deliveredOnce)
    },
  },
]

const badConditions: readonly CaseDefinition[] = [
  {
    name: 'went to one of two groups with equal client ids',
    async play(test) {
      await test.send(['a'])
      const consumers = await Promise.all(
        ['one', 'two'].map(name => test.startConsumer(`${test.group}-${name}`, { clientId: 'app' })),
      )
      await Promise.all(consumers.map(it => it.reach(1)))
      await consumers[1]?.stop()
      await test.send(['b'])
      await consumers[0]?.reach(2)
      await test.expectHistory(0, { all: { groups: { length: 2 } } })
      await test.expectHistory(1, { all: { groups: [{ group: `${test.group}-two`, outcome: 'pending' }, {}] } })
    },
  },
  {
    name: 'is in a recreated topic',
    async play(test) {
      await test.send(['a', 'b'])
      await test.consume(test.group, 2)
      await test.expectHistory(0, deliveredOnce)
      await deleteTopics(test.cluster.admin, [test.log.topic])
      await test.createTopic()
      rollBack(test.log, 0)
      await test.send(['c'])
      await test.expectHistory(0, { all: { row: { key: { text: 'c' } } } })
      await test.expectHistory(1, { all: { outcome: 'not-found' } })
      await test.consume(test.group, 1)
      await test.expectHistory(0, { ...deliveredOnce, proxy: {} })
    },
  },
  {
    name: 'went to a group that the user may not describe',
    async play(test) {
      await test.send(['a'])
      await test.consume(test.group, 1)
      const resource = { type: aclResource.group, name: test.group, pattern: aclPattern.literal }
      const denial = { resource, principal: 'User:*', host: '*', operation: aclOperation.all, permission: aclPermission.deny }
      await addAcls(test.cluster.admin, [denial])
      // The group itself is listed only if a sample has described it before the denial.
      const notes = expect.arrayContaining([expect.stringContaining('could not be read')])
      await test.expectHistory(0, { all: { outcome: 'visible' }, samples: { basis: { notes } } })
    },
  },
]

/** The slowest case comes first, because only a few run at once. */
export const historyCases: readonly CaseDefinition[] = [...groupCases, ...recordCases, ...badConditions]

const findTopic = (definition: CaseDefinition): string => `case-${historyCases.indexOf(definition)}`

/** Call this before `startProxy`. Its workbench distrusts all requests from before the sample in which it sees a topic appear. */
export async function createCaseTopics(admin: KafkaClient): Promise<void> {
  const results = await createTopics(
    admin,
    historyCases.map(it => ({ name: findTopic(it), partitions: 1, configs: it.configs ?? {} })),
  )
  expect(results.filter(it => it.error !== 'NONE')).toEqual([])
}

export async function playCase(cluster: HistoryCluster, context: TestContext, definition: CaseDefinition): Promise<void> {
  await definition.play(new HistoryCase(cluster, context, findTopic(definition), definition.configs))
}

/** Returns the proxy's address. The proxy of a read-only connection would reject every write. */
export async function startProxy({ call, connection }: WorkbenchInProcess): Promise<string> {
  await call('connections.update', { connection, readOnly: false })
  return (await call('proxy.start', { connection })).bootstrap
}
