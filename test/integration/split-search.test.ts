import { setImmediate as nextTurn } from 'node:timers/promises'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { browseRecords } from '../../src-main/records/browse/browse-records.ts'
import { parseSelection } from '../../src-main/cli/own/records/selection-options.ts'
import { newDecoding } from '../../src-main/formats/decoders/decoding.ts'
import {
  createReplicaFactory,
  createReplicaHost,
  describeChoice,
  describeSources,
} from '../../src-main/formats/decoders/decoding-replica.ts'
import { readSchemas } from '../../src-main/formats/decoders/schemas/local-schemas.ts'
import { bulk } from '../helpers/project/bulk.ts'
import { ManualTime } from '../helpers/waiting/manual-time.ts'
import { createFakeThreads } from '../helpers/fakes/scan-threads.ts'
import {
  createPlainBatches,
  exportToText,
  partitionContents,
  print,
  type ScanSource,
  search,
  searchSet,
  serveTopic,
  summarize,
} from './scanned-topic.ts'

const { signal } = new AbortController()
const query = (text: string) => ({ kind: 'query', text })
const oldest = { start: { kind: 'oldest' } }

/** An explanation comes from samples, which each worker takes for itself. */
const withoutExplanation = (result: object) => ({ ...result, explanation: undefined, notes: undefined })

const selections = fc.record({
  filter: fc.constantFrom(null, query('city:Lyon'), query('total>30 -Oslo'), query('/L.on/'), query('is:poison')),
  isolation: fc.constantFrom('read-committed', 'read-uncommitted'),
})

const scans = fc.constantFrom<(source: ScanSource, selection: { readonly filter: object | null }) => Promise<object>>(
  (source, selection) => searchSet(source, { ...selection, ...oldest, hitsMax: 1_000 }),
  (source, selection) =>
    search(source, { ...selection, filter: selection.filter ?? query('order'), start: { kind: 'newest' }, hitsMax: 7 }),
  (source, selection) => summarize(source, selection),
  (source, selection) => exportToText(source, selection),
  (source, selection) =>
    exportToText(source, {
      ...selection,
      format: 'csv',
      columns: ['offset', 'key', 'city'],
      order: { by: 'total', descending: true },
    }),
  (source, selection) => print(source, selection),
)

it('gives the same result with one, two and five workers', { timeout: bulk(60_000, 300_000) }, async () => {
  let searchCount = 0
  for (const [contents, selection, run] of fc.sample(fc.tuple(partitionContents, selections, scans), {
    seed: 1,
    numRuns: bulk(12, 200),
  })) {
    const { client } = await serveTopic(contents)
    const expected = withoutExplanation(await run({ client, signal }, selection))
    for (const threads of [createFakeThreads(1), createFakeThreads(4)]) {
      expect(withoutExplanation(await run({ client, signal, threads }, selection))).toEqual(expected)
      expect({ running: threads.running.size, left: threads.leaveCount }).toEqual({ running: 0, left: 1 })
      searchCount += threads.searchCount
    }
  }
  expect(searchCount).toBeGreaterThan(100)
})

it('finds and sums what a naive model does', async () => {
  for (const contents of fc.sample(partitionContents, { seed: 2, numRuns: bulk(3, 30) })) {
    const { client, model } = await serveTopic(contents)
    const source = { client, signal, threads: createFakeThreads(4) }
    const selection = { filter: query('city:Lyon'), isolation: 'read-committed' }
    const matches = model.filter(it => it.city === 'Lyon' && !it.isAborted && (it.format === 'json' || it.format === 'avro'))
    const { rows } = await search(source, { ...selection, ...oldest, hitsMax: 1_000 })
    const found = rows.map(it => `${it.partition}:${it.offset}`)
    expect(found.sort()).toEqual(matches.map(it => `${it.partition}:${it.offset}`).sort())
    const { numbers } = await summarize(source, selection)
    expect(Number(numbers?.sum ?? 0)).toBe(matches.reduce((sum, it) => sum + it.cents, 0) / 100)
  }
})

it('marks the same rows of a set before and after the first unknown schema', async () => {
  const batches = createPlainBatches(40).map((batch, index) => ({
    ...batch,
    records: batch.records.map(it => ({ ...it, format: index === 20 ? ('unknown schema' as const) : ('broken' as const) })),
  }))
  const { client } = await serveTopic([batches])
  const countMarks = async (filter: object | null) => {
    const { rows } = await searchSet({ client, signal, threads: createFakeThreads(2) }, { ...oldest, filter })
    return rows.filter(it => it.value?.poison?.problem.includes('closing quote')).length
  }
  expect([await countMarks(null), await countMarks(query('is:poison'))]).toEqual([0, 78])
})

it('splits the topics of a set, and explains the query from the records of all workers', async () => {
  const { client } = await serveTopic([createPlainBatches(20), createPlainBatches(20)])
  const input = { ...oldest, filter: query('city:Lyon OR cty:Oslo') }
  const threads = createFakeThreads(2)
  const result = await searchSet({ client, signal, threads }, input)
  expect(result.rows).toHaveLength(40)
  expect(result).toEqual(await searchSet({ client, signal }, input))
  expect(threads.running.size).toBe(0)
})

it('does not report a field as missing that only a thread has seen', async () => {
  const batches = createPlainBatches(40).map((batch, index) => ({
    ...batch,
    records: batch.records.map(it => ({ ...it, format: index === 30 ? ('json' as const) : ('tombstone' as const) })),
  }))
  const { client } = await serveTopic([batches])
  const threads = createFakeThreads(16)
  const { rows, fieldHints } = await search({ client, signal, threads }, { ...oldest, filter: query('city:Lyon OR cty:Oslo') })
  expect({ matches: rows.length, missing: fieldHints?.map(it => it.field) }).toEqual({ matches: 1, missing: ['cty'] })
})

it.each([0, 30])('decodes keys with the guess of one worker, if their encoding shows at offset %d', async firstOffset => {
  // "Привет мир" in Windows-1251. A worker that has not seen it takes the later keys for Windows-1252.
  const russian = Buffer.from('cff0e8e2e5f220ece8f0', 'hex').toString('latin1')
  const { client } = await serveTopic([createPlainBatches(90)], offset => {
    const text = offset < firstOffset ? 'plain text' : offset < firstOffset + 20 ? russian : 'Grüße aus Köln'
    return Buffer.from(`${text} ${offset}`, 'latin1')
  })
  const listKeys = async (source: ScanSource) => (await print(source, {})).text.match(/(?<=,)"key":"[^"]*"/g)
  const keys = await listKeys({ client, signal })
  expect(keys?.at(-1)).toBe('"key":"GrьЯe aus Kцln 89"')
  expect(await listKeys({ client, signal, threads: createFakeThreads(4) })).toEqual(keys)
  // A piece that is searched again counts once in a hint.
  const { explanation } = await summarize(
    { client, signal, threads: createFakeThreads(4) },
    { field: 'value.currency', by: 'key' },
  )
  expect(explanation.hints.flatMap(it => it.differences ?? []).reduce((sum, it) => sum + it.records, 0)).toBe(90)
})

it('discards what a thread has decoded before the coordinator made its guess', async () => {
  // The last keys look like text, so a thread makes no guess of its own. They are numbers only after the key at offset 30.
  const { client } = await serveTopic([createPlainBatches(70)], offset => {
    const key = Buffer.from(`@@@@@@${offset}`)
    if (offset === 30) key.writeDoubleBE(30.5)
    return offset < 30 ? Buffer.from('a text key') : key
  })
  const { text } = await print({ client, signal }, {})
  expect((await print({ client, signal, threads: createFakeThreads(4) }, {})).text).toBe(text)
})

it('stops assigning pieces while its output is not being read', async () => {
  const { client } = await serveTopic([createPlainBatches(300)])
  const threads = createFakeThreads(1)
  const request = {
    client,
    signal,
    threads,
    sampleShare: 0.01,
    selection: { topic: 't', ...parseSelection({ from: 'earliest' }, { onNote: () => undefined }) },
  }
  let deliveredCount = 0
  let aheadMax = 0
  await browseRecords(request, async () => {
    deliveredCount += 1
    for (let turn = 0; turn < 20; turn += 1) await nextTurn()
    aheadMax = Math.max(aheadMax, threads.searchCount - deliveredCount)
    return true
  })
  expect(aheadMax).toBeGreaterThan(0)
  expect(aheadMax).toBeLessThanOrEqual(40)
})

it('gives a replica the registries and the schema folder of its original', async () => {
  const lookup = { problem: 'from Glue', isRegistered: false }
  const glue = { get: () => lookup, load: () => Promise.resolve() }
  const local = readSchemas([{ path: 't-value.avsc', text: '{"type":"record","name":"A","fields":[{"name":"n","type":"int"}]}' }])
  const original = newDecoding({ topic: 't', key: 'auto', value: 'auto', glue, local })
  const createReplica = createReplicaFactory(
    structuredClone(describeSources(original)),
    createReplicaHost(() => original),
  )
  const replica = createReplica(describeChoice(original))
  await replica.origin.choice.glue?.load(['key'])
  expect([replica.origin.choice.glue?.get('key'), replica.compact('value', Buffer.of(14))]).toEqual([lookup, '{"n":7}'])
})

it('keeps JavaScript, which may have state, in one worker', async () => {
  const { client } = await serveTopic([createPlainBatches(40)])
  const threads = createFakeThreads(4)
  const filter = { kind: 'javascript', expression: '(globalThis.seen = (globalThis.seen ?? 0) + 1) % 10 === 0' }
  const { rows } = await search({ client, signal, threads }, { ...oldest, filter })
  expect({ offsets: rows.map(it => it.offset), pieces: threads.searchCount }).toEqual({ offsets: [9, 19, 29, 39], pieces: 0 })
})

it.each(['crash', 'hang'] as const)('takes over the pieces of a thread after a %s', async fault => {
  const { client } = await serveTopic([createPlainBatches(60)])
  const time = new ManualTime()
  let advancing: Promise<void> | undefined
  const beforeSearch = (count: number) => {
    if (count !== 9) return undefined
    advancing = time.advance(11_000)
    return fault
  }
  const threads = createFakeThreads(2, { timers: time, beforeSearch })
  expect(await summarize({ client, signal, threads }, {})).toEqual(await summarize({ client, signal }, {}))
  await (advancing ?? expect.unreachable())
  expect(threads.running.size).toBe(0)
})

it('ends its threads when it is cancelled, also one that hangs', async () => {
  const { client } = await serveTopic([createPlainBatches(60)])
  const canceller = new AbortController()
  const beforeSearch = () => {
    setImmediate(() => canceller.abort(new Error('cancelled')))
    return 'hang' as const
  }
  const threads = createFakeThreads(2, { timers: new ManualTime(), beforeSearch })
  await expect(summarize({ client, signal: canceller.signal, threads }, {})).rejects.toThrow('cancelled')
  expect(threads.running.size).toBe(0)
})

it('gives its threads up when another scan needs the cores', async () => {
  const { client } = await serveTopic([createPlainBatches(200)])
  const threads = createFakeThreads(2, { beforeSearch: count => void (threads.allowed = count < 10 ? 2 : 0) })
  expect(await print({ client, signal, threads }, {})).toEqual(await print({ client, signal }, {}))
  expect(threads.searchCount).toBeLessThan(40)
})

it('continues a piece whose output is too large to wait as a whole', async () => {
  const { client } = await serveTopic([createPlainBatches(16).map(it => ({ ...it, compression: 'gzip' }))], offset =>
    Buffer.alloc(1_200_000, `key ${offset} `),
  )
  const threads = { ...createFakeThreads(2), pieceBytes: 10_000 }
  const { text } = await exportToText({ client, signal, threads }, {})
  expect(text.match(/(?<="offset":)\d+/g)?.map(Number)).toEqual(Array.from({ length: 16 }, (_, offset) => offset))
})
