import { array, assert, asyncProperty, constantFrom, integer, record, uniqueArray } from 'fast-check'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { type IsolationLevel, listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { readPartition } from '../../../broker-core/client/reading/read-partition.ts'
import { tailPartitions } from '../../../broker-core/client/reading/topic-tail.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { readAllRecords, readRecords } from '../../helpers/clients/read-records.ts'
import { scriptedCluster, type ScriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../helpers/fakes/scripted-log.ts'
import { soon } from './soon.ts'

const at = { topic: 't', partition: 0 }
const textOf = (bytes: Uint8Array | null): string => new TextDecoder().decode(bytes ?? new Uint8Array(0))

/** The content of a log: batches with gaps, from two producers, in transactions that commit, abort or never end. */
const step = record({
  kind: constantFrom('plain', 'transactional', 'commit', 'abort'),
  producerId: integer({ min: 1, max: 2 }),
  deltas: uniqueArray(integer({ min: 0, max: 6 }), { minLength: 1, maxLength: 3 }),
  compression: constantFrom('none', 'gzip', 'zstd'),
})
// Long enough for several transactions of one producer, aborted and committed.
const steps = array(step, { minLength: 8, maxLength: 40, size: 'max' })

interface Model {
  readonly log: ScriptedLog
  readonly all: readonly { readonly offset: number; readonly value: string; readonly producerId: number }[]
}

function logOf(made: Parameters<Parameters<typeof steps.map>[0]>[0]): Model {
  const log = new ScriptedLog()
  const all: { offset: number; value: string; producerId: number }[] = []
  for (const { kind, producerId, deltas, compression } of made) {
    const sorted = [...deltas].sort((a, b) => a - b)
    if (kind === 'commit' || kind === 'abort') log.end(producerId, kind === 'commit')
    else {
      const transactional = kind === 'transactional'
      const values = sorted.map(delta => `${log.endOffset + delta}`)
      const producer = transactional ? { transactional, producerId, producerEpoch: 0, baseSequence: 0 } : {}
      const offsets = log.append(values, { deltas: sorted, compression, ...producer })
      offsets.forEach((offset, index) =>
        all.push({ offset, value: values[index] as string, producerId: transactional ? producerId : -1 }),
      )
    }
  }
  return { log, all }
}

/** The values that a reader must see, according to the definition of aborted and stable records. */
function visible({ log, all }: Model, isolation: IsolationLevel): readonly string[] {
  if (isolation === 'read_uncommitted') return all.map(it => it.value)
  const isAborted = (it: Model['all'][number]): boolean => {
    const of = log.aborted.filter(one => one.producerId === it.producerId && one.firstOffset <= it.offset)
    return of.some(one => it.offset < log.endOfAborted(one))
  }
  return all.filter(it => it.offset < log.lastStableOffset() && !isAborted(it)).map(it => it.value)
}

/** How the transaction of a record ended, according to the later markers. */
function outcomeIn({ log, all }: Model, offset: number): string {
  const producerId = all.find(it => it.offset === offset)?.producerId ?? -1
  if (producerId < 0) return 'none'
  const ending = log.endings.find(it => it.producerId === producerId && it.offset > offset)
  return ending === undefined ? 'open' : ending.committed ? 'committed' : 'aborted'
}

let cluster: ScriptedCluster
let client: KafkaClient
beforeEach(async () => {
  cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  client = cluster.client()
  await client.refresh(['t'])
})
afterEach(() => client.close())

const isolations = constantFrom<IsolationLevel[]>('read_uncommitted', 'read_committed')

describe('reading a partition', () => {
  it.each([[[]], [['new']]])(
    'starts at the start of the log if a broker accepts an earlier offset, with %j after it',
    async values => {
      const log = new ScriptedLog()
      log.append(['old', 'old'])
      log.startOffset = 2
      if (values.length > 0) log.append(values)
      log.serve(cluster)
      const respond = log.fetchAnswer()
      cluster.answer(fetch, body => {
        const topics = body.topics.map(it => ({ ...it, partitions: it.partitions.map(one => ({ ...one, fetchOffset: 2 })) }))
        return respond({ ...body, topics })
      })
      const { batches, nextOffset } = await readPartition(client, {
        ...at,
        offset: 0,
        isolation: 'read_committed',
        bytesMax: 1_000,
      })
      expect([batches.length, nextOffset]).toEqual([values.length, log.endOffset])
    },
  )

  it('returns every visible record once and in order, with any response size and start offset', async () => {
    const sizes = constantFrom(1, 200, 100_000)
    const holds = asyncProperty(
      steps,
      isolations,
      sizes,
      integer({ min: 0, max: 60 }),
      async (made, isolation, bytesMax, from) => {
        const model = logOf(made)
        model.log.serve(cluster)
        const offset = Math.min(from, model.log.endOffset)
        const records = await readAllRecords(client, { ...at, offset, isolation, bytesMax })
        const behind = new Set(model.all.filter(it => it.offset >= offset).map(it => it.value))
        expect(records.map(it => textOf(it.value))).toEqual(visible(model, isolation).filter(value => behind.has(value)))
      },
    )
    await assert(holds, { numRuns: 20 })
  })

  it('reports the right transaction state from any start offset, also after the last stable offset', async () => {
    const holds = asyncProperty(steps, integer({ min: 0, max: 60 }), async (made, from) => {
      const model = logOf(made)
      model.log.serve(cluster)
      const offset = Math.min(from, model.log.endOffset)
      for (const it of await readAllRecords(client, { ...at, offset, bytesMax: 200 }))
        expect([it.offset, it.outcome]).toEqual([it.offset, outcomeIn(model, it.offset)])
    })
    await assert(holds, { numRuns: 20 })
  })

  it.each(['committed', 'aborted'])('reports a transaction that is %s between its two requests', async outcome => {
    const log = new ScriptedLog()
    log.append(['a'], { transactional: true, producerId: 1 })
    cluster.answer(fetch, body => {
      const response = log.fetchAnswer()(body)
      log.end(1, outcome === 'committed')
      return response
    })
    // The marker does not fit in the response.
    const { batches } = await readPartition(client, { ...at, offset: 0, isolation: 'read_uncommitted', bytesMax: 1 })
    expect(batches).toMatchObject([{ outcome }])
  })

  it('sends a second request only after the last stable offset', async () => {
    const log = new ScriptedLog()
    log.append(['a'])
    log.serve(cluster)
    const count = async (offset: number) => {
      const before = cluster.count(fetch)
      await readRecords(client, { ...at, offset })
      return cluster.count(fetch) - before
    }
    expect(await count(0)).toBe(1)
    log.append(['b'], { transactional: true, producerId: 1, producerEpoch: 0, baseSequence: 0 })
    expect([await count(0), await count(1)]).toEqual([1, 2])
  })
})

describe('a recreated topic', () => {
  const recreate = () => {
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAw' })
    const log = new ScriptedLog()
    log.append(['new 0', 'new 1', 'new 2'])
    log.serve(cluster, 'AAAAAAAAAAAAAAAAAAAAAw')
  }
  beforeEach(async () => {
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 4, topicId: 'AAAAAAAAAAAAAAAAAAAAAg' })
    const log = new ScriptedLog()
    log.append(['old 0', 'old 1'])
    log.serve(cluster)
    await client.refresh(['t'])
  })

  it('is not read by a reader of the old topic, whose offsets are meaningless', async () => {
    const order = { ...at, offset: 0, isolation: 'read_committed', bytesMax: 100_000, known: { id: undefined } } as const
    expect(await readPartition(client, order)).toMatchObject({ nextOffset: 2 })
    recreate()
    await client.refresh(['t'])
    await expect(readPartition(client, order)).rejects.toMatchObject({ code: 'INCONSISTENT_TOPIC_ID' })
  })

  it('is followed from its start by a tail', async () => {
    const stop = new AbortController()
    const seen: unknown[] = []
    const options = { positions: [{ ...at, offset: 0 }], connectionName: 'recreate', signal: stop.signal, waitMs: 10 }
    const tail = tailPartitions(client, options, ({ fromOffset, skippedFrom, batches }) => {
      seen.push([fromOffset, skippedFrom, batches.at(-1)?.lastOffset])
    })
    await soon(() => seen).toEqual([[0, undefined, 1]])
    recreate()
    await client.refresh(['t'])
    await soon(() => seen).toEqual([
      [0, undefined, 1],
      [0, 2, 2],
    ])
    stop.abort()
    await tail
  })
})

describe('offsets', () => {
  it('several queries for one partition do not affect each other', async () => {
    const log = new ScriptedLog()
    log.append(['0', '1', '2'])
    log.startOffset = 1
    log.serve(cluster)
    const questions = (['earliest', 'latest', 'earliest'] as const).map(spec => ({ ...at, at: spec }))
    expect((await listOffsets(client, questions)).map(it => it.offset)).toEqual([1, 3, 1])
    const asked = cluster.heard.filter(it => it.api === 'ListOffsets')
    for (const { body } of asked) expect((body as { topics: { partitions: unknown[] }[] }).topics[0]?.partitions).toHaveLength(1)
  })
})

describe('following', () => {
  /** Reports an unknown topic at once, because the first backoff would exceed the retry limit for that error. */
  function createFailFastClient(): KafkaClient {
    const created = cluster.client({ backoff: { firstMs: 2_000, maxMs: 2_000 } })
    onTestFinished(() => created.close())
    return created
  }

  it('reports records that were deleted, waits for a slow receiver, and ends with the signal', async () => {
    const log = new ScriptedLog()
    log.append(['0', '1', '2'])
    log.append(['3', '4'])
    log.startOffset = 3
    log.serve(cluster)
    const stop = new AbortController()
    const seen: unknown[] = []
    let isBusy = false
    const tail = tailPartitions(
      client,
      { positions: [{ ...at, offset: 1 }], connectionName: 'slow tail', signal: stop.signal, waitMs: 10 },
      async ({ fromOffset, skippedFrom, batches }) => {
        expect(isBusy).toBe(false)
        isBusy = true
        await new Promise(resolve => setTimeout(resolve, 5))
        isBusy = false
        seen.push([fromOffset, skippedFrom, batches.at(-1)?.lastOffset])
      },
    )
    await soon(() => seen).toEqual([[3, 1, 4]])
    log.append(['5'])
    await soon(() => seen.length).toBe(2)
    expect(seen[1]).toEqual([5, undefined, 5])
    stop.abort()
    await tail
  })

  it('continues with the other topics after one is deleted, and reports it', async () => {
    const log = new ScriptedLog()
    log.append(['0'])
    log.serve(cluster)
    const stop = new AbortController()
    const seen: number[] = []
    const troubles: string[] = []
    const positions = [
      { ...at, offset: 0 },
      { topic: 'gone', partition: 0, offset: 0 },
    ]
    const options = { positions, connectionName: 'two topics', signal: stop.signal, waitMs: 10 }
    const tail = tailPartitions(
      createFailFastClient(),
      options,
      ({ fromOffset }) => void seen.push(fromOffset),
      error => troubles.push(error.code),
    )
    await soon(() => seen).toEqual([0])
    log.append(['1'])
    await soon(() => seen).toEqual([0, 1])
    expect(troubles).toContain('UNKNOWN_TOPIC_OR_PARTITION')
    stop.abort()
    await tail
  })

  it('reads every partition, however full the others are: one that returned records comes last in the next request', async () => {
    cluster.topics.set('full', { leaderId: 1, leaderEpoch: 1 })
    await client.refresh(['t', 'full'])
    const log = new ScriptedLog()
    for (let index = 0; index < 20; index += 1) log.append([`${index}`])
    log.serve(cluster)
    // A response has space for one batch, of the first requested topic.
    const whole = log.fetchAnswer()
    cluster.answer(fetch, body => {
      const [first, ...rest] = body.topics
      const one = {
        ...body,
        topics:
          first === undefined ? [] : [{ ...first, partitions: first.partitions.map(it => ({ ...it, partitionMaxBytes: 1 })) }],
      }
      const empty = rest.flatMap(
        topic =>
          whole({ ...body, topics: [{ ...topic, partitions: topic.partitions.map(it => ({ ...it, fetchOffset: 20 })) }] })
            .responses,
      )
      return { ...whole(one), responses: [...whole(one).responses, ...empty] }
    })
    const stop = new AbortController()
    const seen: string[] = []
    const positions = [
      { topic: 'full', partition: 0, offset: 0 },
      { ...at, offset: 0 },
    ]
    const tail = tailPartitions(
      client,
      { positions, connectionName: 'fair', signal: stop.signal, waitMs: 10 },
      ({ topic }) => void seen.push(topic),
    )
    await soon(() => seen.length >= 6).toBe(true)
    stop.abort()
    await tail
    expect(seen.slice(0, 6)).toEqual(['full', 't', 'full', 't', 'full', 't'])
  })

  it('ends with an error of the receiver, and when its topic was deleted', async () => {
    const log = new ScriptedLog()
    log.append(['0'])
    log.serve(cluster)
    const options = {
      positions: [{ ...at, offset: 0 }],
      connectionName: 'ending',
      signal: new AbortController().signal,
      waitMs: 10,
    }
    const broken = tailPartitions(client, options, () => {
      throw new TypeError('the receiver broke')
    })
    await expect(broken).rejects.toThrow('the receiver broke')
    const gone = tailPartitions(
      createFailFastClient(),
      { ...options, positions: [{ topic: 'absent', partition: 0, offset: 0 }] },
      () => {},
    )
    await expect(gone).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION' })
  })
})
