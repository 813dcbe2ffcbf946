import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { contract } from '../../../../src-main/contract/contract.ts'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { KeyPage, KeyRow, KeyState, KeysProgress } from '../../../../src-main/contract/views/keys.ts'
import type { TransferProgress } from '../../../../src-main/contract/views/transfer.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { openKeys } from '../../../../src-main/records/keys/read-keys.ts'
import { createKeyTables } from '../../../../src-main/records/keys/serve-keys.ts'
import { exportKeys } from '../../../../src-main/api/workers/export-keys.ts'
import { type SeededRandom, seededRandom } from '../../../helpers/simulation/sim-random.ts'
import { scriptedCluster, type ScriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'
import { bulk } from '../../../helpers/project/bulk.ts'

let cluster: ScriptedCluster
let client: KafkaClient
let logs: ScriptedLog[]
const utf8 = new TextEncoder()
const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })

beforeEach(async () => {
  cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1, 1] })
  client = cluster.client()
  logs = [new ScriptedLog(), new ScriptedLog(), new ScriptedLog()]
  ScriptedLog.serveAll(cluster, logs)
})
afterEach(() => client.close())

type ReadInput = Partial<InputOf<'keys.read'>>
type PageInput = Partial<InputOf<'keys.page'>>

/** Scans the topic as the worker does, and returns a page of its table. */
async function page(read: ReadInput = {}, asked: PageInput = {}): Promise<KeyPage & { readonly progress: KeysProgress }> {
  const { signal } = new AbortController()
  const request = contract['keys.read'].input.parse({ connection: 'c', topic: 't', ...read })
  const tables = createKeyTables({ nowMs: () => 5, busy: () => undefined })
  for await (const progress of tables.read({ client, request, decoding, signal, seed: 7 })) {
    const question = { table: progress.table, from: 0, count: 200, ...asked }
    if (progress.isDone) return { ...(await tables.page(contract['keys.page'].input.parse(question))), progress }
  }
  throw new Error('the table was closed')
}

const put = (partition: number, key: string | Uint8Array | null, value: string | null) => {
  const log = logs[partition] as ScriptedLog
  const bytes = typeof key === 'string' ? utf8.encode(key) : key
  const record = { key: bytes, value: value === null ? null : utf8.encode(value), timestampMs: log.endOffset, offsetDelta: 0 }
  log.append([], { records: [record] })
}

const brief = ({ record, versions, state }: KeyRow) =>
  `${record.key?.text ?? null}=${record.value?.text ?? null} ×${versions} ${state}`

describe('a topic as a table', () => {
  it('has each key once with its newest value; deleted keys are shown on request', async () => {
    put(0, 'a', '1')
    put(0, 'b', '1')
    put(0, 'a', '2')
    put(0, 'b', null)
    const shown = await page()
    expect(shown.rows.map(brief)).toEqual(['a=2 ×2 present'])
    expect(shown.counts).toMatchObject({ present: 1, deleted: 1 })
    const all = await page({}, { states: ['present', 'deleted'] })
    expect(all.rows.map(brief)).toEqual(['a=2 ×2 present', 'b=null ×2 deleted'])
  })

  it('narrows by part of a key, and matches case on request', async () => {
    for (const key of ['User:1', 'user:2', 'order:1']) put(0, key, 'user:')
    expect((await page({}, { find: 'user:' })).total).toBe(2)
    expect((await page({}, { find: 'user:', caseSensitive: true })).rows.map(brief)).toEqual(['user:2=user: ×1 present'])
  })

  it('stores only the matching keys for a query on keys, and still follows their newest records', async () => {
    put(0, 'a', '1')
    put(0, 'b', '1')
    put(0, 'c', 'key:*a*')
    put(0, 'c', '2')
    const { rows, progress } = await page({ filter: { kind: 'query', text: 'key:*a*' } })
    expect(rows.map(brief)).toEqual(['a=1 ×1 present'])
    expect(progress.keys).toBe(2)
  })

  it('shows the state as of an inclusive offset, shared or per partition', async () => {
    for (const value of ['1', '2', '3']) for (const partition of [0, 1]) put(partition, `k${partition}`, value)
    const values = async (at: ReadInput['at']) => (await page({ at })).rows.map(({ record }) => record.value?.text)
    expect(await values({ kind: 'offset', offset: 0 })).toEqual(['1', '1'])
    expect(await values({ kind: 'offsets', offsets: [{ partition: 1, offset: 1 }] })).toEqual(['3', '2'])
    expect(await values({ kind: 'now' })).toEqual(['3', '3'])
  })

  it('compares with an earlier point in time; a key rewritten with the same value is unchanged', async () => {
    for (const key of ['same', 'again', 'changed', 'removed', 'gone', 'back']) put(0, key, 'old')
    put(0, 'gone', null)
    put(0, 'back', null)
    const since = { kind: 'offset', offset: 7 } as const
    put(0, 'again', 'old')
    put(0, 'changed', 'new')
    put(0, 'removed', null)
    put(0, 'back', 'old')
    put(0, 'added', 'new')
    put(0, 'brief', 'new')
    put(0, 'brief', null)
    const found = await page({ since }, { states: ['present', 'deleted', 'added', 'changed', 'removed'] })
    const states = Object.fromEntries(found.rows.map(({ record, state }) => [record.key?.text, state]))
    expect(states).toEqual({
      same: 'present',
      again: 'present',
      changed: 'changed',
      removed: 'removed',
      gone: 'deleted',
      back: 'added',
      added: 'added',
      brief: 'deleted',
    })
    const before = found.rows.flatMap(row => (row.before === null ? [] : [[row.record.key?.text, row.before.value?.text]]))
    expect(before).toEqual([
      ['changed', 'old'],
      ['removed', 'old'],
    ])
  })

  it('names the fields of a JSON value that changed, with every digit', async () => {
    put(0, 'a', '{"id":12345678901234567890,"plan":"team","at":{"city":"Rome","zip":1},"tags":[1]}')
    put(0, 'a', '{"plan":"free", "id":12345678901234567891,"at":{"city":"Rome"},"tags":[1],"new one":null}')
    const { rows } = await page({ since: { kind: 'offset', offset: 0 } }, { states: ['changed'] })
    expect(rows[0]?.changes).toEqual([
      { path: 'id', before: '12345678901234567890', now: '12345678901234567891' },
      { path: 'plan', before: '"team"', now: '"free"' },
      { path: 'at.zip', before: '1', now: null },
      { path: '["new one"]', before: null, now: 'null' },
    ])
  })

  it('shows a key that is in several partitions once for each, and names the others', async () => {
    for (const partition of [0, 2]) put(partition, 'twice', String(partition))
    put(1, 'once', '1')
    const { rows } = await page()
    expect(rows.map(({ record, otherPartitions }) => [record.key?.text, record.partition, otherPartitions])).toEqual([
      ['once', 1, []],
      ['twice', 0, [2]],
      ['twice', 2, [0]],
    ])
  })

  it('distinguishes keys by their bytes: null, empty, long with a common prefix, and binary', async () => {
    const long = 'x'.repeat(5_000)
    const keys = [null, '', long, `${long}1`, `${long.slice(0, -1)}2`, Uint8Array.of(0xff), Uint8Array.of(0xfe), Uint8Array.of(0)]
    for (const [index, key] of [...keys, ...keys].entries()) put(0, key, String(index))
    const { rows } = await page({}, { sort: 'offset' })
    expect(rows.map(({ record, versions }) => [record.value?.text, versions])).toEqual(
      keys.map((_, index) => [String(index + 8), 2]),
    )
    expect(rows.filter(({ record }) => record.key === null)).toHaveLength(1)
  })

  it('sorts numbers in keys by value, and binary keys by their bytes', async () => {
    for (const key of ['order-10', 'order-9', 'order-9b', 'order', 'order-100', 'a10b2', 'a10b10']) put(0, key, '')
    const keysOf = async (more: PageInput = {}) => (await page({}, more)).rows.map(({ record }) => record.key?.text)
    const sorted = ['a10b2', 'a10b10', 'order', 'order-9', 'order-9b', 'order-10', 'order-100']
    expect(await keysOf()).toEqual(sorted)
    expect(await keysOf({ descending: true })).toEqual(sorted.toReversed())
    expect(await keysOf({ find: 'ORDER-1' })).toEqual(['order-10', 'order-100'])
  })

  it('with a filter, has the keys whose newest record matches', async () => {
    put(0, 'a', 'open')
    put(0, 'b', 'open')
    put(0, 'a', 'paid')
    const filter = { kind: 'text', text: 'open', in: 'value' } as const
    expect((await page({ filter })).rows.map(brief)).toEqual(['b=open ×1 present'])
  })

  it('once full, keeps updating the keys it has, and counts the records of the others', async () => {
    for (const key of ['a', 'b', 'c', 'a', 'c']) put(0, key, '')
    const request = contract['keys.read'].input.parse({ connection: 'c', topic: 't' })
    const keys = await openKeys({ client, request, filter: undefined, seed: 1, signal: new AbortController().signal, keysMax: 2 })
    await keys.read(() => undefined)
    expect([keys.table.count, [...keys.table.offsets], keys.counts.leftOut]).toEqual([2, [3, 1], 2])
  })
})

it('an export has the newest record of each key in the list, in the order of the topic', async () => {
  for (const value of ['1', '2']) for (const key of ['b', 'a', 'other']) put(0, key, value)
  put(0, 'a', null)
  put(0, 'b', '3')
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'keys.jsonl')
  const keys = { find: 'a', states: ['present', 'deleted'], at: { kind: 'offset', offset: 6 } } as const
  const exported = async (chosen: Partial<InputOf<'transfer.export'>['keys']>) => {
    const input = { connection: 'c', topic: 't', format: 'jsonl', path, overwrite: true, keys: { ...keys, ...chosen } } as const
    const request = contract['transfer.export'].input.parse(input)
    const progress: TransferProgress[] = []
    const emit = (next: TransferProgress) => void progress.push(next)
    const exporting = { client, request, path, decoding, signal: new AbortController().signal, emit }
    await exportKeys(exporting, request.keys as NonNullable<typeof request.keys>, 1)
    expect(progress.at(-1)).toMatchObject({ done: true, records: readFileSync(path, 'utf8').trim().split('\n').length })
    return readFileSync(path, 'utf8')
      .trim()
      .split('\n')
      .map(line => JSON.parse(line) as object)
  }
  expect(await exported({})).toMatchObject([{ offset: 6, key: 'a', value: null }])
  const all = [
    { key: 'other', value: '2' },
    { key: 'b', value: '3' },
  ]
  expect(await exported({ find: '', states: ['present'], at: { kind: 'now' } })).toMatchObject(all)
})

describe('random topics', () => {
  it.each(bulk([1], [1, 2, 3, 4]))('have the same keys as a plain map (seed %i)', async seed => {
    const random = seededRandom(seed)
    const written = writeRandomly(random)
    const ends = logs.map(log => log.endOffset)
    const at = ends.map((end, partition) => ({ partition, offset: random.integer(end) }))
    const since = at.map(({ partition, offset }) => ({ partition, offset: random.integer(offset + 1) }))
    for (const isolation of ['read-committed', 'read-uncommitted'] as const) {
      const states = ['present', 'deleted', 'added', 'changed', 'removed'] as const
      const read = { isolation, at: { kind: 'offsets', offsets: at }, since: { kind: 'offsets', offsets: since } } as const
      const found = await page(read, { states })
      const expected = at.flatMap(({ partition, offset }) =>
        expectedKeys(written, { partition, offset, since: since[partition]?.offset ?? 0, isolation }),
      )
      const shown = found.rows.map(({ record, state, versions }) => ({
        partition: record.partition,
        offset: record.offset,
        state,
        versions,
        value: record.value?.text ?? null,
      }))
      const byPosition = (a: { partition: number; offset: number }, b: typeof a) =>
        a.partition - b.partition || a.offset - b.offset
      expect(shown.toSorted(byPosition)).toEqual(expected.toSorted(byPosition))
      expect(found.progress.keys).toBe(expected.length)
    }
  })
})

interface Written {
  readonly partition: number
  readonly offset: number
  readonly key: string
  readonly value: string | null
  readonly outcome: 'committed' | 'aborted'
}

/** Batches with gaps, compression and transactions, some of them aborted. */
function writeRandomly(random: SeededRandom): Written[] {
  const written: Written[] = []
  const keys = ['', 'a', 'b', 'key-1', 'key-2', 'ключ', '\u0000', 'y'.repeat(1_024), 'y'.repeat(1_025)]
  for (let batch = 0; batch < 60; batch++) {
    const partition = random.integer(3)
    const log = logs[partition] as ScriptedLog
    let offsetDelta = -1
    const records = Array.from({ length: 1 + random.integer(4) }, () => {
      offsetDelta += 1 + random.integer(2)
      const value = random.chance(0.3) ? null : random.pick(['one', 'two', 'three'])
      return { key: random.pick(keys), value, offsetDelta }
    })
    const transactional = random.chance(0.3)
    const committed = !transactional || random.chance(0.5)
    for (const { key, value, offsetDelta: delta } of records)
      written.push({ partition, offset: log.endOffset + delta, key, value, outcome: committed ? 'committed' : 'aborted' })
    log.append([], {
      records: records.map(({ key, value, offsetDelta: delta }) => ({
        key: utf8.encode(key),
        value: value === null ? null : utf8.encode(value),
        offsetDelta: delta,
        timestampMs: delta,
      })),
      ...(transactional ? { transactional, producerId: partition + 1 } : {}),
      compression: random.pick(['none', 'gzip']),
    })
    if (transactional) log.end(partition + 1, committed)
  }
  return written
}

interface Question {
  readonly partition: number
  readonly offset: number
  readonly since: number
  readonly isolation: 'read-committed' | 'read-uncommitted'
}

/** A naive model built from plain maps. */
function expectedKeys(written: readonly Written[], { partition, offset, since, isolation }: Question) {
  const isRead = (it: Written) => it.partition === partition && (isolation === 'read-uncommitted' || it.outcome === 'committed')
  const upTo = (last: number) => written.filter(it => isRead(it) && it.offset <= last)
  const before = new Map(upTo(since).map(it => [it.key, it]))
  const now = new Map(upTo(offset).map(it => [it.key, it]))
  return [...now].map(([key, newest]) => ({
    partition,
    offset: newest.offset,
    value: newest.value,
    state: stateOf(before.get(key)?.value ?? null, newest.value),
    versions: upTo(offset).filter(it => it.key === key).length,
  }))
}

function stateOf(before: string | null, now: string | null): KeyState {
  if (now === null) return before === null ? 'deleted' : 'removed'
  if (before === null) return 'added'
  return before === now ? 'present' : 'changed'
}
