import { isDeepStrictEqual } from 'node:util'
import { expect, onTestFinished, vi } from 'vitest'
import { deleteRecordsBefore } from '../../../../broker-core/client/admin/delete-records.ts'
import { offsetRanges } from '../../../../broker-core/client/admin/offsets.ts'
import { createTopics } from '../../../../broker-core/client/admin/topics.ts'
import { connectCluster } from '../../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../../broker-core/client/producer/producer.ts'
import type { RequestOf, ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import type { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import type { listOffsets } from '../../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import type { Gap } from '../../../../src-main/contract/coverage.ts'
import { text } from '../../clients/broker-requests.ts'
import { mockRegistry } from '../../fakes/mock-registry.ts'
import { steadyEnv } from '../../waiting/steady-env.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../../app/workbench-in-process.ts'
import { needle, type View, type ViewResult, views } from './views.ts'

/** A cluster with the brokers 1 to 3. Partition 1 of each topic is on broker 3, and is the one that the conditions affect. */
export interface TableCluster {
  readonly bootstrap: string
  readonly killBroker3: () => unknown
}

interface ModelRecord {
  readonly partition: number
  readonly key: string
  readonly transaction?: 'aborted' | 'open'
}

export interface Condition {
  /** What happens to a transaction with two records in the middle of partition 1. */
  readonly transaction?: 'commit' | 'abort' | 'leave open'
  readonly registry?: 'down' | 'rate-limited'
  readonly killsBroker?: boolean
  /** Runs in place of each request about the topic. `count` is the number of earlier ones of that API. */
  readonly intercept?: (request: InterceptedRequest) => Promise<unknown>
  /** The records of partition 1 that a view may miss, by their index, and how it must say so. */
  readonly misses?: { readonly isMissed: (index: number, view: View) => boolean; readonly gap: Partial<Gap> }
}

interface InterceptedRequest {
  readonly api: string
  readonly topic: string
  readonly count: number
  readonly body: unknown
  readonly admin: KafkaClient
  readonly send: () => Promise<unknown>
}

const perPartition = 10
const unreachable = { isMissed: () => true, gap: { reason: 'unreachable', partitions: [1] } } as const
const kafkaStorageError = 56

/**
 * The format sample, whose fetches are smaller than those of any view, may be read before a view has looked up its offsets. Records that
 * are deleted that early are missed by nobody.
 */
const isFormatSample = ({ topics }: RequestOf<typeof fetch>): boolean =>
  topics.every(({ partitions }) => partitions.every(it => it.partitionMaxBytes <= 16_384))

export const conditions = {
  healthy: { transaction: 'commit' },
  'an aborted transaction': { transaction: 'abort' },
  'an open transaction': {
    transaction: 'leave open',
    misses: {
      isMissed: (index, view) => index >= perPartition / 2 && view.isUncommitted !== true,
      gap: { reason: 'open-transaction', partitions: [1], isRoutine: true },
    },
  },
  'ListOffsets failing': {
    async intercept({ api, send }) {
      if (api !== 'ListOffsets') return await send()
      const response = (await send()) as ResponseOf<typeof listOffsets>
      const topics = response.topics.map(topic => ({
        ...topic,
        partitions: topic.partitions.map(it =>
          it.partitionIndex === 1 ? { ...it, errorCode: kafkaStorageError, offset: -1 } : it,
        ),
      }))
      return { ...response, topics }
    },
    misses: unreachable,
  },
  // `reading-under-quota.test.ts` has a real quota, which these few records would never reach.
  'a quota': {
    async intercept({ api, count, send }) {
      const response = (await send()) as ResponseOf<typeof fetch>
      return api === 'Fetch' && count < 4 ? { ...response, throttleTimeMs: 20, responses: [] } : response
    },
  },
  'retention during the scan': {
    async intercept({ api, topic, body, admin, send }) {
      if (api === 'Fetch' && !isFormatSample(body as RequestOf<typeof fetch>))
        await deleteRecordsBefore(admin, [{ topic, partition: 1, beforeOffset: 4 }])
      return await send()
    },
    misses: { isMissed: index => index < 4, gap: { reason: 'deleted', partitions: [1], records: 4, isRoutine: true } },
  },
  'a rate-limited registry': { registry: 'rate-limited' },
  'a registry that is down': {
    registry: 'down',
    misses: { isMissed: (_, view) => view.isUnfiltered !== true, gap: { reason: 'schema', records: perPartition } },
  },
  // It stays down, so this comes last.
  'a broker down': { killsBroker: true, misses: unreachable },
} as const satisfies Record<string, Condition>

export const schema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'n', type: 'int' }] })
/** The magic byte, the schema id, and the needle as a zigzag varint. */
const avroValue = Uint8Array.of(0, 0, 0, 0, 1, 0xe4, 0xe4, 0x33)

/** Creates a topic, and returns what it contains. */
export async function fillTopic(
  client: KafkaClient,
  topic: string,
  { transaction }: Condition,
  replicas = [1, 3, 2],
): Promise<ModelRecord[]> {
  await createTopics(client, [{ name: topic, assignments: replicas.map(broker => [broker]) }])
  // Brokers learn of a new topic one by one. It is known everywhere once all its leaders respond.
  const partitions = replicas.map((_, partition) => ({ topic, partition }))
  await expect.poll(() => offsetRanges(client, partitions), { timeout: 30_000 }).toHaveLength(partitions.length)
  const model: ModelRecord[] = []
  const produce = async (producer: KafkaProducer, records: readonly ModelRecord[]) => {
    const valueOf = (partition: number) => (partition === 1 ? avroValue : text(`{"n":${needle}}`))
    await Promise.all(
      records.map(({ partition, key }) => producer.send({ topic, partition, key: text(key), value: valueOf(partition) })),
    )
    model.push(...records)
  }
  const half = (from: number) =>
    [0, 1, 2].flatMap(partition =>
      Array.from({ length: perPartition / 2 }, (_, at) => ({ partition, key: `k${partition}-${from + at}` })),
    )
  const plain = new KafkaProducer({}, client)
  await produce(plain, half(0))
  if (transaction !== undefined) {
    const producer = new KafkaProducer({ 'transactional.id': topic, 'transaction.timeout.ms': 600_000 }, client)
    onTestFinished(() => producer.close().catch(() => undefined))
    const mark =
      transaction === 'commit' ? {} : { transaction: transaction === 'abort' ? ('aborted' as const) : ('open' as const) }
    producer.beginTransaction()
    await produce(
      producer,
      ['t1', 't2'].map(key => ({ partition: 1, key, ...mark })),
    )
    if (transaction === 'commit') await producer.commitTransaction()
    if (transaction === 'abort') await producer.abortTransaction()
    // The marker is written after the call has returned.
    if (transaction !== 'leave open') await waitForMarker(client, topic)
  }
  await produce(plain, half(perPartition / 2))
  await plain.close()
  return model
}

async function waitForMarker(client: KafkaClient, topic: string): Promise<void> {
  const stableOffset = async () =>
    (await offsetRanges(client, [{ topic, partition: 1 }], { isolation: 'read_committed' }))[0]?.endOffset
  await expect.poll(stableOffset, { timeout: 30_000 }).toBe(perPartition / 2 + 3)
}

/** The results that a view may have: the complete one without any gap, or else the partial one with exactly its gap. */
function listRightResults(model: readonly ModelRecord[], view: View, { misses }: Condition) {
  const visible = model.filter(({ transaction }) => transaction === undefined || view.isUncommitted === true)
  const format = (records: readonly ModelRecord[]) =>
    records.map(({ key, transaction }) => [key, transaction].filter(Boolean).join(' ')).sort()
  const complete = { records: format(visible), gaps: [] }
  if (misses === undefined) return [complete]
  const isMissed = ({ partition, key }: ModelRecord) => partition === 1 && misses.isMissed(Number(key.split('-')[1]), view)
  const partial = { records: format(visible.filter(it => !isMissed(it))), gaps: [misses.gap] }
  // A record that is shown without its schema is not the right answer.
  return misses.gap.reason === 'schema' ? [partial] : [complete, partial]
}

/** Reduces a result to what the model predicts. */
function summarize({ records, coverage }: ViewResult, { misses }: Condition) {
  const fields = Object.keys(misses?.gap ?? { message: '' }) as (keyof Gap)[]
  return {
    records: records.toSorted(),
    gaps: coverage.gaps.map(gap => Object.fromEntries(fields.map(field => [field, gap[field]]))),
  }
}

export interface Row {
  readonly condition: Condition
  readonly client: KafkaClient
  readonly bootstrap: string
  readonly topicOf: (view: string) => string
  readonly model: readonly ModelRecord[]
  /** Default: each view has its own. */
  readonly workbench?: WorkbenchInProcess
}

/** A copy stops before it writes anything if it foresees one of these gaps. */
const foreseenByCopy: Readonly<Record<string, RegExp | undefined>> = {
  schema: /^the schema of \d+ records could not be fetched/,
}

/** Runs every view, and returns those whose result is wrong. */
export async function findWrongViews({ condition, client, bootstrap, topicOf, model, workbench: shared }: Row) {
  const check = async (name: string, view: View) => {
    const registryUrl = await startRegistry(condition)
    const workbench = shared ?? openWorkbenchOn(bootstrap)
    if (shared === undefined) {
      onTestFinished(() => workbench.close())
      await workbench.call('connections.update', {
        connection: workbench.connection,
        readOnly: false,
        registry: { url: registryUrl },
      })
    }
    const right = listRightResults(model, view, condition)
    const isFinal = (result: ViewResult) => right.some(it => isDeepStrictEqual(it, summarize(result, condition)))
    try {
      const result = await view.read({ workbench, client, bootstrap, registryUrl, topic: topicOf(name), isFinal })
      return isFinal(result) ? [] : [{ name, records: result.records.toSorted().join(), gaps: result.coverage.gaps }]
    } catch (error) {
      const { message } = error as Error
      if (name === 'copy' && foreseenByCopy[condition.misses?.gap.reason ?? '']?.test(message) === true) return []
      const mayReject = view.isAllOrNothing === true && condition.misses === unreachable
      return mayReject && /cannot be read at the moment: partition 1 \(/.test(message) ? [] : [{ name, message }]
    }
  }
  if (shared === undefined) return (await Promise.all(Object.entries(views).map(([name, view]) => check(name, view)))).flat()
  const wrong = []
  for (const [name, view] of Object.entries(views)) wrong.push(...(await check(name, view)))
  return wrong
}

async function startRegistry({ registry }: Condition): Promise<string> {
  let requests = 0
  const { url } = await mockRegistry([{ id: 1, schema, subject: 'orders-value' }], ({ method }, response) => {
    requests += 1
    if (registry === 'down') response.writeHead(503).end()
    else if (registry === 'rate-limited' && requests === 1) response.writeHead(429, { 'retry-after': '0' }).end()
    else if (method === 'POST')
      response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ id: 1, version: 1, schema }))
    return response.headersSent
  })
  return url
}

export async function connect(bootstrap: string): Promise<KafkaClient> {
  const client = await connectCluster({ bootstrap, clientId: 'read-table' }, steadyEnv())
  onTestFinished(() => client.close())
  return client
}

/** Expects every view to equal the model, or to name exactly what it misses. Each view has a topic of its own. */
export async function expectRightViews({ bootstrap, killBroker3 }: TableCluster, name: keyof typeof conditions): Promise<void> {
  const condition: Condition = conditions[name]
  const client = await connect(bootstrap)
  const topicOf = (view: string) => `${name.replaceAll(' ', '-')}.${view}`
  const topics = Object.keys(views).map(topicOf)
  const [model = []] = await Promise.all(topics.map(topic => fillTopic(client, topic, condition)))
  if (condition.intercept !== undefined) interceptRequests(client, topics, condition.intercept)
  if (condition.killsBroker === true) await killBroker3()
  expect(await findWrongViews({ condition, client, bootstrap, topicOf, model })).toEqual([])
}

/** All clients run in this process, so this works for any cluster, without a proxy in front of each broker. */
function interceptRequests(admin: KafkaClient, topics: readonly string[], intercept: NonNullable<Condition['intercept']>): void {
  const prototype = Object.getPrototypeOf(admin) as KafkaClient
  // oxlint-disable-next-line typescript/unbound-method -- called with the intercepted client below
  const { send } = prototype
  const counts = new Map<string, number>()
  const spy = vi.spyOn(prototype, 'send').mockImplementation(function (this: KafkaClient, ...request) {
    const [{ name: api }, body] = request
    const [first] = (body as Partial<RequestOf<typeof fetch> | RequestOf<typeof listOffsets>>).topics ?? []
    const topic = first === undefined ? '' : 'topic' in first ? first.topic : first.name
    const forward = () => send.apply(this, request)
    if (this === admin || !['Fetch', 'ListOffsets'].includes(api) || !topics.includes(topic)) return forward()
    const count = counts.get(`${api} ${topic}`) ?? 0
    counts.set(`${api} ${topic}`, count + 1)
    return intercept({ api, topic, count, body, admin, send: forward })
  })
  onTestFinished(() => spy.mockRestore())
}
