import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished } from 'vitest'
import { contract, type InputOf } from '../../src-main/contract/contract.ts'
import type { Comparison, ComparisonKind } from '../../src-main/contract/views/comparison.ts'
import { newDecoding } from '../../src-main/formats/decoders/decoding.ts'
import { compareTopics } from '../../src-main/records/compare/compare-topics.ts'
import { concludeComparison } from '../../src-main/records/compare/conclude-comparison.ts'
import { LinkHash } from '../../src-main/records/compare/link-hash.ts'
import { describeOutcome } from '../../src-main/shared/wording/comparison-text.ts'
import { scriptedCluster } from '../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../helpers/fakes/scripted-log.ts'
import { env } from '../helpers/system/loopback.ts'
import { bulk } from '../helpers/project/bulk.ts'

type Options = Partial<InputOf<'records.compare'>> & { readonly recordsMax?: number }

const partitionCount = 3
const baseMs = 1_700_000_000_000

/** Skips the pauses between the polls for the end of an open transaction. The client's timeouts are longer, and stay. */
const timers: typeof env.timers = { ...env.timers, after: (delayMs, run) => env.timers.after(delayMs <= 100 ? 0 : delayMs, run) }

async function startTopic(topic: string, ids: { clusterId?: string | null; topicId?: string } = {}) {
  const cluster = await scriptedCluster(1)
  const { clusterId = 'one', ...rest } = ids
  cluster.clusterId = clusterId
  cluster.topics.set(topic, { leaderId: 1, leaderEpoch: 1, others: [1, 1], ...rest })
  const client = cluster.client({}, { timers })
  onTestFinished(() => client.close())
  return (logs: readonly ScriptedLog[]) => {
    ScriptedLog.serveAll(
      cluster,
      Array.from({ length: partitionCount }, (_, partition) => logs[partition] ?? new ScriptedLog()),
    )
    return { client, decoding: newDecoding({ topic, key: 'auto', value: 'auto' }) }
  }
}

/** The two topics are on different clusters. */
async function startClusters() {
  const [serveFirst, serveSecond] = await Promise.all([startTopic('a'), startTopic('b')])
  return (first: readonly ScriptedLog[], second: readonly ScriptedLog[], { recordsMax = 1_000, ...options }: Options = {}) => {
    const input = { connection: 'c', topic: 'a', to: { connection: 'd', topic: 'b' }, link: 'id', listMax: 1_000, ...options }
    const request = contract['records.compare'].input.parse(input)
    const { signal } = new AbortController()
    return compareTopics({ request, first: serveFirst(first), second: serveSecond(second), signal, recordsMax })
  }
}

const listRecords = ({ records }: Comparison, wanted: ComparisonKind) =>
  records.filter(({ kind }) => kind === wanted).map(({ partition, offset, link }) => `${partition}:${offset} ${link}`)

interface Stored {
  readonly id: number
  readonly partition: number
  readonly offset: number
}

function writeTopic(records: readonly Omit<Stored, 'offset'>[]) {
  const logs = Array.from({ length: partitionCount }, () => new ScriptedLog())
  const written = records.map(({ id, partition }) => ({ id, partition, offset: logs[partition]!.append([`{"id":${id}}`])[0]! }))
  return { logs, records: written.toSorted((a, b) => a.partition - b.partition) }
}

const formatStored = ({ partition, offset, id }: Stored) => `${partition}:${offset} ${id}`

/** Compares every record with every other. */
function compareNaively(first: readonly Stored[], second: readonly Stored[]) {
  const links = new Map<number, { sources: Stored[]; targets: Stored[] }>()
  for (const { id } of first)
    links.set(id, { sources: first.filter(it => it.id === id), targets: second.filter(it => it.id === id) })
  const isInOnePartition = (records: readonly Stored[]) => new Set(records.map(it => it.partition)).size === 1
  const pairs = [...links.values()]
    .filter(({ sources, targets }) => sources.length === targets.length && [sources, targets].every(isInOnePartition))
    .flatMap(({ sources, targets }) => sources.map((source, index) => ({ source, target: targets[index]! })))
  const isBefore = (a: Stored, b: Stored) => a.partition === b.partition && a.offset < b.offset
  const late = pairs.filter(one => pairs.some(other => isBefore(one.source, other.source) && isBefore(other.target, one.target)))
  return {
    missing: [...links.values()].flatMap(({ sources, targets }) => sources.slice(targets.length)),
    duplicated: [...links.values()].reduce((sum, { sources, targets }) => sum + Math.max(0, targets.length - sources.length), 0),
    outOfOrder: late.map(({ source }) => source),
    extra: second.filter(({ id }) => !links.has(id)),
    paired: pairs.length,
  }
}

const partition = fc.nat(partitionCount - 1)

describe('a comparison', () => {
  it('finds the same planted losses, duplicates and reorderings as a naive model', async () => {
    const compare = await startClusters()
    const fate = fc.constantFrom(...Array<string>(8).fill('arrives'), 'lost', 'repeated', 'late', 'replaced')
    const entries = fc.array(fc.record({ id: fc.nat(50), from: partition, to: partition, fate }), {
      minLength: 1,
      size: 'medium',
    })
    const property = fc.asyncProperty(entries, fc.boolean(), async (planned, isKeyed) => {
      const first = writeTopic(planned.map(({ id, from }) => ({ id, partition: isKeyed ? id % 3 : from })))
      const arrivals = [
        ...planned.filter(it => it.fate !== 'lost' && it.fate !== 'late'),
        ...planned.filter(it => it.fate === 'late' || it.fate === 'repeated'),
      ]
      const second = writeTopic(
        arrivals.map(it => ({ id: it.fate === 'replaced' ? -1 : it.id, partition: isKeyed ? it.id % 2 : it.to })),
      )
      const result = await compare(first.logs, second.logs, { isSettled: true })
      const { missing, duplicated, outOfOrder, extra, paired } = compareNaively(first.records, second.records)
      for (const [kind, records] of Object.entries({ missing, outOfOrder, extra })) {
        // The records of a link in several partitions have no order, so any of them may be named as missing.
        const normalize = (texts: string[]) =>
          texts.map(it => (kind === 'missing' && !isKeyed ? it.replace(/.* /, '') : it)).sort()
        expect(normalize(listRecords(result, kind as ComparisonKind))).toEqual(normalize(records.map(formatStored)))
        expect(result.counts).toHaveProperty(kind, records.length)
      }
      const state = missing.length + duplicated + outOfOrder.length > 0 ? 'different' : 'equal'
      expect(result).toMatchObject({ state, paired, counts: { duplicated, inFlight: 0, unverified: 0 } })
    })
    await fc.assert(property, { numRuns: bulk(25, 60) })
  })

  it('finds no difference in a healthy pipeline, whatever is in flight, deleted or unselected', async () => {
    const compare = await startClusters()
    const some = (max: number) => fc.oneof(fc.constant(0), fc.nat(max))
    const perPartition = fc.array(some(6), { minLength: partitionCount, maxLength: partitionCount })
    const conditions = fc.record({ lag: perPartition, firstCut: perPartition, secondCut: perPartition, from: some(10) })
    const ids = fc.array(fc.nat(20), { size: 'medium' })
    const property = fc.asyncProperty(ids, fc.boolean(), conditions, async (keys, areUnique, given) => {
      // Each partition has begun to feed each other one: before that, nobody can know where a record will go.
      const starts = [100, 101, 102, 103, 104, 105]
      const all = [...starts, ...keys.map((key, index) => (areUnique ? 21 * (index + 10) + key : key))]
      const first = writeTopic(all.map(id => ({ id, partition: id % 3 })))
      const queues = [0, 1].map(to => all.filter(id => id % 2 === to).map(id => ({ id, partition: to })))
      const second = writeTopic(queues.flatMap((queue, to) => queue.slice(0, Math.max(3, queue.length - given.lag[to]!))))
      for (const [index, log] of first.logs.entries()) log.startOffset = Math.min(log.endOffset, given.firstCut[index]!)
      for (const [index, log] of second.logs.entries()) log.startOffset = Math.min(log.endOffset, given.secondCut[index]!)
      const start = given.from === 0 ? { kind: 'oldest' as const } : { kind: 'offset' as const, offset: given.from }
      const { state, counts } = await compare(first.logs, second.logs, { start })
      expect(counts).toMatchObject({ missing: 0, duplicated: 0, outOfOrder: 0 })
      if (
        Object.values(given)
          .flat()
          .every(number => number === 0)
      )
        expect(state).toBe('equal')
    })
    await fc.assert(property, { numRuns: bulk(40, 100) })
  })

  /** One partition. A word is an id, or else: `-` has no id, `?` is no JSON, `_` was compacted away, `!1` is aborted and `(1` open. */
  function parseLog(text: string): ScriptedLog[] {
    const log = new ScriptedLog()
    for (const word of text.split(' ').filter(Boolean)) {
      const value = word === '-' ? '{}' : word === '?' ? 'plain text' : `{"id":${word.replace(/^[!(]/, '')}}`
      if (word === '_') log.append(['{"id":0}'], { deltas: [1] })
      else log.append([value], /^[!(]/.test(word) ? { transactional: true, producerId: 7 } : {})
      if (word.startsWith('!')) log.end(7, false)
    }
    return [log]
  }
  const query = (text: string): Options => ({ filter: { kind: 'query', text } })

  it.each<[string, string, string, Options, Comparison['state'], Partial<Comparison['counts']>]>([
    ['an overtaken record', '1 2 3', '1 3', {}, 'different', { missing: 1 }],
    ['the end of a partition', '1 2 3', '1', {}, 'incomplete', { inFlight: 2 }],
    ['the end of a settled partition', '1 2 3', '1', { isSettled: true }, 'different', { missing: 2 }],
    ['the first of a repeated link', '1 2 1 3', '2 1 3', {}, 'different', { missing: 1 }],
    ['a redelivery', '1 2 3 4', '1 2 3 2 3 4', {}, 'different', { duplicated: 2 }],
    ['a number that became a string', '1 2', '"1" "2"', {}, 'equal', {}],
    ['ids beyond 2^53', '9007199254740993 2', '9007199254740992 2', {}, 'different', { missing: 1, extra: 1 }],
    ['aborted records', '1 !2 3', '1 !3 3', {}, 'equal', {}],
    ['an aborted record on request', '1 !2 3', '1 3', { isolation: 'read-uncommitted' }, 'different', { missing: 1 }],
    ['an aborted counterpart', '1 2 3', '1 !2 3', {}, 'different', { missing: 1 }],
    ['a counterpart behind an open transaction', '1 2 3', '1 3 (9 2', { isSettled: true }, 'incomplete', { unverified: 1 }],
    ['records beyond the last stable offset', '1 2', '1 2 (9 2', {}, 'equal', {}],
    ['a transaction that is being written', '1 2', '1 2 (3', {}, 'equal', {}],
    ['other records in the second topic', '1 2', '1 9 - 2', {}, 'equal', { extra: 1 }],
    ['other records in a mirror', '1 2', '1 9 2', { comparesContent: true }, 'different', { extra: 1 }],
    ['changed bytes in a mirror', '1 2 3', '1 2.0 3', { comparesContent: true }, 'different', { missing: 1, extra: 1 }],
    ['a record without the link', '1 - null 2', '1 2', {}, 'incomplete', {}],
    ['an undecodable source', '1 ? 2 3', '1 3', {}, 'different', { missing: 1, extra: null }],
    ['an undecodable counterpart', '1 2 3', '1 ? 3', {}, 'incomplete', { unverified: 1 }],
    ['a compacted second topic', '1 0 2', '_ 2', {}, 'incomplete', { unverified: 1 }],
    ['a compacted first topic', '_ 2', '0 0 2', {}, 'incomplete', { unverified: 1, extra: null }],
    ['a selected record', '1 2 3', '1 3', query('id:2'), 'different', { missing: 1, extra: null }],
    ['an unselected record', '1 2 3', '1 3 3', query('id:1'), 'equal', { extra: null }],
    ['an unselected record with the same link', '1 1 2', '1 1 2', query('offset>0'), 'equal', { extra: null }],
    ['a loss in a partly selected link', '1 1 2', '1 2', query('offset:0'), 'incomplete', { unverified: 1, extra: null }],
    ['the loss of a whole, partly selected link', '1 1 2', '2', query('offset:0'), 'different', { missing: 1, extra: null }],
    ['a later record in flight', '1 2 1', '1 2', { untilOffset: 2 }, 'equal', { extra: null }],
    ['an empty selection', '1', '1', query('id:7'), 'incomplete', { extra: null }],
  ])('judges %s', async (_, first, second, options, state, counts) => {
    const compare = await startClusters()
    const result = await compare(parseLog(first), parseLog(second), options)
    const none = { missing: 0, duplicated: 0, outOfOrder: 0, extra: 0, inFlight: 0, unverified: 0 }
    expect({ state: result.state, counts: result.counts }).toEqual({ state, counts: { ...none, ...counts } })
  })

  it.each<[string, string, string, Comparison['state']]>([
    ['the same header', 'trace', 'a', 'equal'],
    ['a renamed header', 'span', 'a', 'different'],
    ['another header value', 'trace', 'b', 'different'],
    ['a character moved from the name to the value', 'trac', 'ea', 'different'],
  ])('judges a mirror with %s', async (_, name, value, state) => {
    const writeLog = (name: string, value: string) => {
      const log = new ScriptedLog()
      const headers = [{ key: name, value: Buffer.from(value) }]
      log.append([], { records: [{ timestampMs: baseMs, key: null, value: Buffer.from('{"id":1}'), headers }] })
      return [log]
    }
    const compare = await startClusters()
    const result = await compare(writeLog('trace', 'a'), writeLog(name, value), { comparesContent: true, isSettled: true })
    expect(result.state).toBe(state)
  })

  it.each<[Options, RegExp]>([
    [{ link: 'idd' }, /^a: .*Did you mean id\?/],
    [{ to: { connection: 'd', topic: 'b', link: 'Id' } }, /^b: .*Did you mean id\?/],
    [{ link: 'key' }, /No record has the field key/],
    [{ to: { connection: 'c', topic: 'a' } }, /with itself/],
    [{ recordsMax: 2 }, /more than 2 records/],
    [{ recordsMax: 2, ...query('id>0') }, /more than 2 records/],
  ])('rejects %j', async (options, message) => {
    const compare = await startClusters()
    await expect(compare(parseLog('1 2 3'), parseLog('1 2 3'), options)).rejects.toThrow(message)
  })

  it.each<[string, Parameters<typeof startTopic>[1], RegExp]>([
    ['the same ids', {}, /with itself/],
    ['another cluster id', { clusterId: 'two' }, /^equal$/],
    ['another topic id', { topicId: 'AQAAAAAAAAAAAAAAAAAAAA' }, /^equal$/],
  ])('recognizes whether a topic at another address with %s is the same', async (_, ids, expected) => {
    const [first, second] = await Promise.all([startTopic('a'), startTopic('a', ids)])
    const input = { connection: 'c', topic: 'a', to: { connection: 'd', topic: 'a' }, link: 'id' }
    const request = contract['records.compare'].input.parse(input)
    const { signal } = new AbortController()
    const result = compareTopics({ request, first: first(parseLog('1')), second: second(parseLog('1')), signal })
    expect(await result.then(({ state }) => state, String)).toMatch(expected)
  })

  it.each<[number, number, number[], Comparison['state'], RegExp]>([
    [0, 0, [87_000], 'different', /^$/],
    [0, 4, [87_000], 'different', /second topic have been deleted.*offset 4\.$/],
    [10, 0, [40], 'different', /first topic have been deleted.*offset 10\.$/],
    [10, 0, [40, 87_000], 'incomplete', /offset 10\. The second topic has 1 record whose source/],
    [10, 0, [], 'incomplete', /1 record whose source/],
  ])('judges a surplus in a mirror if the logs start at %i and %i, with delays %j', async (from, to, delays, state, note) => {
    const compare = await startClusters()
    const figures = await compare(parseLog('1 2'), parseLog('9 1 2'), { comparesContent: true })
    const toRanges = (fromOffset: number) => [{ partition: 0, fromOffset, toOffset: 20 }]
    const ranges = { first: toRanges(from), second: toRanges(to) }
    const observations = { delays: Float64Array.from(delays), hints: [], comparesContent: true, ranges, inFlightAgeMs: -1 }
    const { first, second, counts, paired, records } = figures
    const result = concludeComparison({ first, second, counts, paired, records }, observations)
    expect([result.state, result.records.length]).toEqual([state, state === 'different' ? 1 : 0])
    expect(result.notes.join(' ')).toMatch(note)
  })

  it('says what can make every counterpart uncertain', async () => {
    const compare = await startClusters()
    const { notes } = await compare(parseLog('1 1'), parseLog('1'))
    expect(notes.join(' ')).toMatch(/no record has a certain counterpart\. .*share a link value/)
  })

  it.each<[number[], Partial<Comparison['delay']>, RegExp]>([
    [[5, 9, 7], { pairs: 3, minMs: 5, medianMs: 7, maxMs: 9 }, /^$/],
    [[0, 0, 3], null, /keep their timestamps/],
    [[-4, 2, 3], { minMs: -4 }, /clocks differ/],
  ])('reports the delays %j', async (delays, delay, note) => {
    const compare = await startClusters()
    const [first, second] = [0, 1].map(factor => {
      const log = new ScriptedLog()
      const records = delays.map((ms, index) => ({ timestampMs: baseMs + factor * ms, key: Uint8Array.of(index), value: null }))
      log.append([], { records })
      return [log]
    })
    const result = await compare(first!, second!, { link: 'key' })
    expect(result).toMatchObject({ state: 'equal', delay })
    expect(result.notes.join(' ')).toMatch(note)
  })
})

describe('the hints of a comparison', () => {
  type Entry = readonly [key: string | null, value: string | null, trace?: string]

  /** One partition. A null entry was compacted away. */
  function writeEntries(entries: readonly (Entry | null)[]): ScriptedLog[] {
    const toBytes = (text: string | null) => (text === null ? null : Buffer.from(text))
    const records = entries.flatMap((entry, offsetDelta) => {
      if (entry === null) return []
      const [key, value, trace] = entry
      const headers = trace === undefined ? [] : [{ key: 'trace', value: Buffer.from(trace) }]
      return [{ timestampMs: baseMs, key: toBytes(key), value: toBytes(value), headers, offsetDelta }]
    })
    const log = new ScriptedLog()
    log.append([], { records })
    return [log]
  }
  const writeMany = (toEntry: (id: number) => Entry, count = 6) =>
    writeEntries(Array.from({ length: count }, (_, id) => toEntry(id)))
  const toOrder = (id: number): Entry => [`K-${id}`, `{"status":"paid","order":{"id":"A-${id}"}}`]

  it.each<[string, (id: number) => Entry, Options, object]>([
    ['the value', id => [`other-${id}`, toOrder(id)[1]], {}, { link: 'value', toLink: 'value' }],
    ['a header', id => ['x', '{}', `A-${id}`], {}, { link: 'order.id', toLink: 'header.trace' }],
    ['a field that holds the key', id => ['x', `{"of":"K-${id}"}`], {}, { link: 'key', toLink: 'of' }],
    ['the key instead of the content', id => [`K-${id}`, '{}'], { comparesContent: true }, { link: 'key', toLink: 'key' }],
    ['no field that all records share', id => [`other-${id}`, '{"status":"paid"}'], {}, { kind: 'note' }],
  ])('suggest %s', async (_, toEntry, options, hint) => {
    const compare = await startClusters()
    const result = await compare(writeMany(toOrder), writeMany(toEntry), { link: 'key', isSettled: true, ...options })
    expect(result).toMatchObject({ state: 'different', counts: { missing: 6, extra: 6 }, hints: [hint] })
  })

  it('suggest no link that matches less than half of the sample', async () => {
    const compare = await startClusters()
    const second = writeMany(id => [`other-${id}`, id < 4 ? toOrder(id)[1] : '{}'], 10)
    expect(await compare(writeMany(toOrder, 10), second, { link: 'key' })).toMatchObject({ hints: [{ kind: 'note' }] })
  })

  it('come from a bounded sample', async () => {
    const compare = await startClusters()
    const second = writeMany(id => ['x', toOrder(id)[1]], 2_100)
    const { hints } = await compare(writeMany(toOrder, 2_100), second, { link: 'key', recordsMax: 3_000, listMax: 0 })
    expect(hints?.[0]?.message).toBe(
      'No records are linked. In a sample of 2,000 and 2,000 records, linking by value matches 2,000 of them.',
    )
  })

  it('extend the error about a topic without keys', async () => {
    const compare = await startClusters()
    const second = writeMany(id => [null, toOrder(id)[1]])
    await expect(compare(writeMany(toOrder), second, { link: 'key' })).rejects.toThrow(/field key.*linking by value matches 6/)
  })

  it('are absent if a record links', async () => {
    const compare = await startClusters()
    expect(await compare(writeMany(toOrder), writeMany(toOrder, 1), { link: 'key' })).not.toHaveProperty('hints')
  })

  const parseEntries = (text: string) =>
    writeEntries(text.split(' ').map(word => (word === '_' ? null : [word[0]!, word.slice(1) || null])))

  it.each<[string, string, Options, Comparison['state'], string[]]>([
    ['a1 a2 a3', 'a1 a1 a3', {}, 'different', ['missing 1', 'duplicated 2']],
    ['a1 a2 a3', 'a1 a1 a2', {}, 'different', ['duplicated 2', 'inFlight 2']],
    ['a1 a2 a3', 'a2 a3', {}, 'different', ['missing 0']],
    ['a1 a2 a3', 'a1 a3', { untilOffset: 2 }, 'different', ['missing 1']],
    ['a1 a2 a3 a4', 'a1 a1 a3', { untilOffset: 3 }, 'different', ['missing 1', 'duplicated 2']],
    ['a1 a2', 'a2 a1', {}, 'different', ['outOfOrder 0']],
    ['a1 b1 a1 a2', 'a1 b1 a1 a2', {}, 'equal', []],
    ['a1 b1 a2', 'ax bx ay', {}, 'incomplete', ['unverified 0']],
    ['a1 b1 a2', 'ax bx ay', { acceptsCounts: true }, 'equal', []],
    ['a1 b1', 'ax bx', {}, 'equal', []],
  ])('pair the repeated keys of %s and %s with %j by content', async (first, second, options, state, records) => {
    const compare = await startClusters()
    const result = await compare(parseEntries(first), parseEntries(second), { link: 'key', ...options })
    expect(result.state).toBe(state)
    expect(describeOutcome(result).includes('has every selected record')).toBe(state === 'equal' && !options.acceptsCounts)
    expect(result.records.map(it => `${it.kind} ${it.offset}`).sort()).toEqual(records.toSorted())
  })

  it.each<[string, (id: number) => Entry, (id: number) => Entry, Comparison['state']]>([
    ['adds a header', id => ['k', `${id % 2}`], id => ['k', `${id % 2}`, 'added'], 'equal'],
    ['changes schema ids', id => ['k', `\0\0\0\0\x01${id}`], id => ['k', `\0\0\0\0\x02${id}`], 'equal'],
    ['repeats one of equal values', id => ['k', 'v', `${id}`], id => ['k', 'v', `${id || 1}`], 'different'],
    ['replaces what tells equal values apart', id => ['k', 'v', `${id}`], () => ['k', 'v', 'other'], 'incomplete'],
  ])('judge repeated keys in a mirror that %s', async (_, toSource, toTarget, state) => {
    const compare = await startClusters()
    expect((await compare(writeMany(toSource), writeMany(toTarget), { link: 'key' })).state).toBe(state)
  })

  it('suggest a unique link for a pipeline with repeated keys', async () => {
    const compare = await startClusters()
    const topics = [writeMany(id => ['k', `{"id":${id}}`]), writeMany(id => ['k', `{"order":${id}}`])] as const
    expect(await compare(...topics, { link: 'key' })).toMatchObject({
      hints: [{ kind: 'repeated' }, { kind: 'link', link: 'id', toLink: 'order' }],
    })
  })

  it.each<[Options, string, object]>([
    [{}, '_ a2 c1 d9', { current: 2, absent: 1, stale: 1, different: 1 }],
    [{ comparesContent: true }, '_ a2 c1 d9', { current: 2, absent: 1, stale: 1, different: 1 }],
    [{}, '_ a2 b1 c2 d1', { current: 5, absent: 0, stale: 0, different: 0 }],
    [{}, '_ a2 b1 c2 d1 e1', { current: 4, absent: 0, stale: 1, different: 0 }],
    [{ untilOffset: 3 }, '_ a2 c1', { current: 1, absent: 1, stale: 0, different: 0 }],
  ])('tell absent keys from stale values with %j in the compacted mirror %s', async (options, mirror, keys) => {
    const compare = await startClusters()
    const result = await compare(parseEntries('a1 a2 b1 c1 c2 d1 e1 e'), parseEntries(mirror), { link: 'key', ...options })
    expect(result).toMatchObject({ counts: { missing: 0 }, hints: [{ kind: 'compaction', keys }] })
  })
})

it('gives similar links different hashes, with halves that collide no more often than by chance', () => {
  const hash = new LinkHash()
  const count = bulk(20_000, 200_000)
  const hashes = Array.from({ length: count }, (_, index) => {
    const { low, high } = index % 2 === 0 ? hash.reset().addText(`A-${index}`) : hash.reset().addBytes(Buffer.from(`A-${index}`))
    return [low, high]
  })
  expect(new Set(hashes.map(String)).size).toBe(count)
  // In 32 bits, about 5 collisions are expected among 200,000 hashes.
  for (const half of [0, 1]) expect(new Set(hashes.map(it => it[half])).size).toBeGreaterThan(count - bulk(6, 40))
})
