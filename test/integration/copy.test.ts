import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { formatCount } from '../../src-main/shared/text/numbers.ts'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { describeTopicConfigs } from '../../broker-core/client/admin/configs.ts'
import { partitionOfKey } from '../../broker-core/client/producer/partitioners.ts'
import { createPartitions } from '../../broker-core/client/admin/topics.ts'
import { describeProducers } from '../../broker-core/client/admin/transactions.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import type { ProducerRecord } from '../../broker-core/client/producer/producer-types.ts'
import type { InputOf } from '../../src-main/contract/contract.ts'
import type { CopyProgress } from '../../src-main/contract/views/copy.ts'
import { mockRegistry } from '../helpers/fakes/mock-registry.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { applyChange } from '../helpers/app/apply-change.ts'
import { byKey, contentOf, create, hex, openSide, type Side } from './copy-sides.ts'

const folder = mkdtempSync(join(tmpdir(), 'brokerbench-copy-test-'))
let source: Side
let target: Side
/** The source's connection to the target. */
let other = ''

async function connectTarget(hasRegistry: boolean): Promise<string> {
  const registry = hasRegistry ? { url: target.bench.registryUrl ?? '' } : null
  return (await source.bench.call('connections.add', { name: 'other', bootstrap: [target.bootstrap], readOnly: false, registry }))
    .id
}

beforeAll(async () => {
  ;[source, target] = await Promise.all([openSide(join(folder, 'source')), openSide(join(folder, 'target'))])
  other = await connectTarget(true)
})

afterAll(async () => {
  for (const { bench, client } of [source, target]) await client.close().then(() => bench.close())
  rmSync(folder, { recursive: true, force: true })
})

type Sent = Omit<ProducerRecord<Uint8Array | string, Uint8Array | string>, 'topic'>

async function fill(topic: string, partitions: number, records: readonly Sent[]): Promise<void> {
  await create(source, topic, partitions)
  const producer = new KafkaProducer({}, source.client)
  await Promise.all(records.map(record => producer.send({ topic, ...record })))
  await producer.close()
}

const numbered = (count: number, more: Partial<Sent> = {}): Sent[] =>
  Array.from({ length: count }, (_, index) => ({ key: `k${index % 50}`, value: `${index}`, ...more }))

type Choices = Partial<InputOf<'transfer.copy'>>
const requestOf = (topic: string, more: Choices = {}) => ({
  connection: 'local',
  topic,
  to: { connection: other, topic },
  createsTopic: true,
  ...more,
})
const preview = (topic: string, more?: Choices) => source.bench.call('transfer.previewCopy', requestOf(topic, more))

/** `meanwhile` runs once, when some records have been copied. */
async function copy(topic: string, more: Choices = {}, meanwhile?: () => Promise<unknown>) {
  let last: CopyProgress | undefined
  let waiting = meanwhile
  try {
    for await (last of source.bench.stream(
      'transfer.copy',
      requestOf(topic, { run: topic, ...more }),
      new AbortController().signal,
    )) {
      if (last.phase !== 'writing' || last.bytes === 0) continue
      await waiting?.()
      waiting = undefined
    }
    return { ...last, failure: undefined }
  } catch (error) {
    return { ...last, failure: (error as Error).message }
  }
}

const retentionOf = async (topic: string) =>
  (await describeTopicConfigs(target.client, topic)).find(it => it.name === 'retention.ms')?.value

const stop = (run: string) => () => source.bench.call('transfer.stopCopy', { run })

describe('a copy', () => {
  it('keeps bytes, headers, times and partitions, and is in the audit list of its target', async () => {
    const headers = [
      { key: 'a', value: '2' },
      { key: 'none', value: null },
      { key: 'a', value: '1' },
      { key: '', value: '' },
    ]
    await fill('exact', 3, [
      { partition: 2, key: Uint8Array.of(255, 0), value: null, headers, timestamp: Date.now() - 5_000 },
      { partition: 2, key: null, value: '', timestamp: 0 },
      ...numbered(12_000),
    ])
    expect(await preview('exact')).toMatchObject({ records: 12_002, isWhole: true, problem: null, target: { exists: false } })
    expect((await copy('exact', { createsTopic: false })).failure).toBe('the target has no topic exact')
    expect(await copy('exact')).toMatchObject({ done: true, records: 12_002, expired: 0 })
    expect(await contentOf(target, 'exact')).toEqual(await contentOf(source, 'exact'))
    const audit = readFileSync(join(folder, 'source', 'audit.jsonl'), 'utf8')
    expect(audit).toMatch(/"connectionName":"other".*records of topic exact to new topic exact/)
  })

  it('takes exactly the records of its preview, and only into the topic of its preview', async () => {
    await fill('reviewed', 1, numbered(3))
    const { extent: reviewed } = await preview('reviewed')
    await source.bench.call('records.produce', {
      connection: 'local',
      topic: 'reviewed',
      value: { encoding: 'text', text: 'late' },
    })
    expect(await copy('reviewed', { reviewed })).toMatchObject({ done: true, records: 3 })
    expect((await copy('reviewed', { reviewed })).failure).toContain('the target reviewed has been created since the preview')
    expect((await copy('reviewed', { reviewed: { ...reviewed, sourceId: 'earlier' } })).failure).toContain('has been recreated')
  })

  it('takes chosen offsets once, leaves out aborted records, and ends on its own topic', async () => {
    await fill('self', 1, numbered(4))
    const producer = new KafkaProducer({ 'transactional.id': 'self' }, source.client)
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.send({ topic: 'self', value: 'aborted' })
    await producer.abortTransaction()
    await producer.close()
    const to = { connection: 'local', topic: 'self' }
    await vi.waitFor(async () => expect((await preview('self', { to })).offsetsTotal).toBe(6), 30_000)
    const ranges = [3, 0, 3].map(offset => ({ partition: 0, fromOffset: offset, toOffset: offset + 2 }))
    await copy('self', { to, ranges })
    await copy('self', { to, filter: { kind: 'text', text: '3', in: 'value' } })
    expect((await contentOf(source, 'self')).map(it => Buffer.from(it.value ?? '', 'hex').toString()).join(' ')).toBe(
      '0 1 2 3 0 1 3 3 3',
    )
  })

  it.each([
    ['keyless', { 'cleanup.policy': 'compact' }, { key: null }, 'rejects records without a key'],
    ['large', { 'max.message.bytes': '1000' }, { value: 'x'.repeat(1_000) }, '(max.message.bytes)'],
    ['expired', { 'retention.ms': '3600000' }, { timestamp: 5 }, 'retention'],
    ['early', { 'message.timestamp.before.max.ms': '3600000' }, { timestamp: 5 }, '(message.timestamp.before.max.ms)'],
  ])('writes nothing if the target would refuse a record, or leaves that out: %s', async (topic, configs, odd, reason) => {
    await fill(topic, 1, [...numbered(3), ...numbered(1, odd)])
    await create(target, topic, 1, configs)
    expect((await preview(topic)).problem).toContain(reason)
    expect((await copy(topic)).failure).toContain('the record at offset 3 of partition 0 cannot be written')
    expect(await contentOf(target, topic)).toEqual([])
    expect(await copy(topic, { skipsRefused: true })).toMatchObject({ done: true, records: 3, leftOut: [{ records: 1 }] })
  })

  it('finds a rejected or expired record beyond its sample before it writes', async () => {
    await fill('late', 1, [...numbered(55_000), ...numbered(1, { timestamp: 5 })])
    await create(target, 'late', 1, { 'retention.ms': '3600000' })
    expect(await copy('late')).toMatchObject({ records: 0, failure: expect.stringContaining('offset 55000') })
    expect(await contentOf(target, 'late')).toEqual([])
    const { notes } = await copy('late', { to: { connection: other, topic: 'late-new' } })
    const retentionMs = Number(await retentionOf('late-new'))
    expect(retentionMs).toBeGreaterThan(Date.now())
    expect(notes).toEqual([expect.stringContaining(`retention.ms=${retentionMs}`)])
  })

  it('gives a new topic the source’s retention if that keeps the records', async () => {
    await fill('recent', 1, numbered(3))
    await copy('recent')
    expect(await retentionOf('recent')).toBe('604800000')
  })

  it('warns of LogAppendTime', async () => {
    await fill('stamped', 1, numbered(5, { timestamp: 5 }))
    await create(target, 'stamped', 1, { 'message.timestamp.type': 'LogAppendTime' })
    expect(await preview('stamped')).toMatchObject({ problem: null, warnings: [expect.stringContaining('LogAppendTime')] })
  })

  it('partitions by key if the target has more partitions, unless it is told to keep them', async () => {
    await fill('grown', 3, numbered(50))
    await Promise.all(['grown', 'mirror'].map(topic => create(target, topic, 6)))
    await copy('grown')
    const records = await contentOf(target, 'grown')
    expect(records).toHaveLength(50)
    expect(records.filter(it => it.partition !== partitionOfKey(Buffer.from(it.key ?? '', 'hex'), 6))).toEqual([])
    const words = ['copy', 'grown', '-b', source.bootstrap, '--to-bootstrap-server', target.bootstrap, '--to-topic', 'mirror']
    expect((await runCli([...words, '--keep-partitions'])).status).toBe(0)
    expect(await contentOf(target, 'mirror')).toEqual(await contentOf(source, 'grown'))
  })

  it.each([
    ['TOPIC_AUTHORIZATION_FAILED', 'No records were copied.'],
    ['UNKNOWN_SERVER_ERROR', '3 records were not acknowledged, and may have been written.'],
  ])('says what is known after %s', async (error, summary) => {
    await fill(error, 1, numbered(3))
    const fault = { client: 'brokerbench*', api: 'Produce', topic: error, error, count: 1 }
    await target.bench.call('faults.add', { connection: 'local', fault })
    expect(await copy(error)).toMatchObject({ records: 0, failure: expect.stringContaining(summary) })
  })
})

describe('an interrupted copy', () => {
  it('continues exactly after a stop, a lost acknowledgement and a target that became read-only', async () => {
    await fill('resumed', 4, numbered(12_000))
    await create(target, 'resumed', 3)
    const slow = { ratePerSecond: 500 }
    const stopped = await copy('resumed', slow, stop('resumed'))
    expect(stopped).toMatchObject({ done: false, failure: undefined })
    const fault = {
      client: 'brokerbench*',
      api: 'Produce',
      topic: 'resumed',
      error: 'UNKNOWN_SERVER_ERROR',
      applied: true,
      count: 1,
    }
    const failed = await copy('resumed', { ...slow, continueFrom: stopped.rest }, () =>
      target.bench.call('faults.add', { connection: 'local', fault }),
    )
    expect(failed.failure).toMatch(/^cannot write to the target: .* records were copied\. Another .* may have been written\.$/)
    expect((await contentOf(target, 'resumed')).length).toBeGreaterThan(failed.records ?? 0)
    const setReadOnly = (readOnly: boolean) => source.bench.call('connections.update', { connection: other, readOnly })
    onTestFinished(async () => void (await setReadOnly(false)))
    const locked = await copy('resumed', { ...slow, continueFrom: failed.rest }, () => setReadOnly(true))
    const lockedCount = (await contentOf(target, 'resumed')).length
    expect([locked.failure, (await copy('resumed')).failure]).toEqual([
      expect.stringMatching(`stopped.*read-only.* ${formatCount(lockedCount)} records were written`),
      expect.stringContaining('read-only'),
    ])
    await setReadOnly(false)
    expect(await copy('resumed', { continueFrom: locked.rest })).toMatchObject({ done: true, records: 12_000 })
    expect(await byKey(target, 'resumed')).toEqual(await byKey(source, 'resumed'))
  })

  it('continues exactly after its target went away, and after its source failed and restarted', async () => {
    // More than is fetched ahead.
    await fill(
      'away',
      1,
      numbered(12_000).map(it => ({ ...it, value: String(it.value).padEnd(1_000) })),
    )
    const slow = { ratePerSecond: 2_500 }
    const stopped = await copy('away', slow, () => target.bench.host.stop().then(stop('away')))
    await target.bench.start()
    // This error ends the reading at once. A source that is down does so after 30 s, which simulated/client-failures.test.ts shows.
    const fault = { client: 'brokerbench*', api: 'Fetch', topic: 'away', error: 'TOPIC_AUTHORIZATION_FAILED' }
    const failed = await copy('away', { ...slow, continueFrom: stopped.rest }, () =>
      source.bench.call('faults.add', { connection: 'local', fault }),
    )
    await source.bench.host.faults.clear()
    await source.bench.host.stop()
    expect(failed.failure).toMatch(/^cannot read the source: .* records were copied\.$/)
    await source.bench.start()
    expect(await copy('away', { continueFrom: failed.rest })).toMatchObject({ done: true, records: 12_000 })
    expect(await byKey(target, 'away')).toEqual(await byKey(source, 'away'))
  })

  it('keeps its placement, although the target has got more partitions', async () => {
    await fill('placed', 2, numbered(3_000))
    const { rest } = await copy('placed', { ratePerSecond: 100 }, stop('placed'))
    await createPartitions(target.client, 'placed', 4)
    await target.bench.caughtUp()
    expect(await copy('placed', { continueFrom: rest })).toMatchObject({ done: true, records: 3_000 })
    expect(await contentOf(target, 'placed')).toEqual(await contentOf(source, 'placed'))
  })

  it('counts what the source has deleted meanwhile', async () => {
    await fill('expiring', 1, numbered(3_000))
    const { rest } = await copy('expiring', { ratePerSecond: 100 }, stop('expiring'))
    await applyChange(source.bench, { kind: 'topics.empty', topics: ['expiring'] })
    const { done, records = 0, expired, coverage } = await copy('expiring', { continueFrom: rest })
    expect({ done, expired }).toEqual({ done: true, expired: 3_000 - records })
    expect(coverage?.gaps.map(gap => [gap.reason, gap.isRoutine])).toEqual([['deleted', undefined]])
  })

  it('warns before its end if release 6bd4add3 masked its first part', async () => {
    await fill('older', 1, numbered(3_000))
    const masking = { anonymize: true, rules: [] }
    const { rest, notes } = await copy('older', { masking, ratePerSecond: 100 }, stop('older'))
    const continueFrom = rest && { ...rest, masking: { joins: [], maps: [] } }
    const resumed = await copy('older', { masking, continueFrom, ratePerSecond: 100 }, stop('older'))
    expect(notes?.join()).not.toContain('An earlier release')
    expect(resumed).toMatchObject({ done: false, notes: expect.arrayContaining([expect.stringContaining('An earlier release')]) })
  })

  it('ends with the shifted times with which 0.3.0 began it, also after another interruption', async () => {
    await fill('shifted', 1, numbered(3_000))
    const masking = { anonymize: true, rules: [] }
    const { rest } = await copy('shifted', { masking: { ...masking, times: 'shift' }, ratePerSecond: 100 }, stop('shifted'))
    const continueFrom = rest && { ...rest, masking: { joins: [], maps: [], fields: [] } }
    const resumed = await copy('shifted', { masking, continueFrom, ratePerSecond: 100 }, stop('shifted'))
    const ended = await copy('shifted', { masking, continueFrom: resumed.rest })
    expect(ended.masking).toMatchObject({ times: 'shift', unmaskable: 'placeholder' })
  })

  it('is rejected if the target was recreated', async () => {
    await fill('anew', 1, numbered(3_000))
    const { rest } = await copy('anew', { ratePerSecond: 100 }, stop('anew'))
    await applyChange(target.bench, { kind: 'topics.delete', topics: ['anew'] })
    await create(target, 'anew', 1)
    expect((await copy('anew', { continueFrom: rest })).failure).toContain('was deleted or recreated')
  })

  it('continues from the file that a killed command leaves, although the target has forgotten its producer', async () => {
    await fill('killed', 1, numbered(3_000, { timestamp: 5 }))
    const [file, left] = [join(folder, 'killed.json'), join(folder, 'left.json')]
    const words = ['copy', 'killed', '-b', source.bootstrap, '--to-bootstrap-server', target.bootstrap, '--create']
    const ctrlC = new AbortController()
    onTestFinished(() => ctrlC.abort())
    const first = runCli([...words, '--rate', '100', '--resume', file], '', { signal: ctrlC.signal })
    await vi.waitFor(
      async () => expect(existsSync(file) && (await contentOf(target, 'killed')).length).toBeGreaterThan(0),
      30_000,
    )
    copyFileSync(file, left)
    ctrlC.abort()
    expect((await first).stderr).toContain('To copy the rest, run the same command again')
    await vi.waitFor(
      async () => expect(await describeProducers(target.client, { topic: 'killed', partition: 0 })).toEqual([]),
      30_000,
    )
    expect((await runCli([...words, '--resume', left, '--by-key'])).stderr).toContain('belongs to another copy')
    expect((await runCli([...words, '--resume', left])).stdout).toContain('Copied 3,000 records')
    expect((await runCli([...words, '--resume', left])).stderr).toContain('Nothing to do')
    expect(await contentOf(target, 'killed')).toEqual(await contentOf(source, 'killed'))
  })
})

describe('the schemas of a copy', () => {
  const ask = async ({ bench }: Side, path: string, body?: object) => {
    const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    return (await (await fetch(`${bench.registryUrl}${path}`, body && post)).json()) as {
      id: number
      guid: string
      references: unknown
    }
  }
  const register = async (side: Side, subject: string, schema: unknown, references: object[] = []) =>
    (await ask(side, `/subjects/${subject}/versions`, { schema: JSON.stringify(schema), references })).id
  const newest = (side: Side, subject: string) => ask(side, `/subjects/${subject}/versions/latest`)
  const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields })
  const framed = (id: number, ...rest: number[]) => Uint8Array.of(0, 0, 0, 0, id, ...rest)
  const withGuid = ({ guid }: { guid: string }) => Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex')

  it('come along with their references, in all framings, and other bytes stay', async () => {
    const cents = { name: 'cents', type: 'int' }
    await register(target, 'money', record('Money', cents, { name: 'unit', type: 'string', default: '' }))
    for (const type of ['int', 'long', 'float']) await register(target, `${type}-value`, type)
    const text = await register(source, 'names-key', 'string')
    await register(source, 'money', record('Money', cents))
    const money = { name: 'Money', subject: 'money', version: 1 }
    const id = await register(source, 'framed-value', record('Order', { name: 'total', type: 'Money' }), [money])
    const named = (value: Uint8Array) => ({ value: Uint8Array.of(4), headers: [{ key: '__value_schema_id', value }] })
    // The first number is also a text of the schema `text`.
    const numbers = [framed(text, 4, 65, 65), framed(text, 5, 0, 0)].map(key => ({ key, value: framed(id, 2, 2, 2, 2) }))
    await fill('framed', 1, [
      { value: framed(id, 2) },
      named(framed(id)),
      named(withGuid(await newest(source, 'framed-value'))),
      ...numbers,
    ])
    const { notes } = await copy('framed', { to: { connection: other, topic: 'renamed' } })
    const placed = await newest(target, 'renamed-value')
    expect(placed.references).toEqual([{ ...money, version: 2 }])
    expect(placed.id).not.toBe(id)
    const [inValue, inHeader, byGuid, ...others] = await contentOf(target, 'renamed')
    expect(inValue?.value).toBe(hex(framed(placed.id, 2)))
    expect([inHeader?.headers[0]?.[1], byGuid?.headers[0]?.[1]]).toEqual([hex(framed(placed.id)), hex(withGuid(placed))])
    expect(others).toEqual((await contentOf(source, 'framed')).slice(3))
    expect(notes?.join()).toContain('no schema of the source fits them')
  })

  it('keep a copy from writing anything if the target has no registry, or a subject that does not take them', async () => {
    await register(source, 'size', record('Size', { name: 'cm', type: 'int' }))
    const references = [{ name: 'Size', subject: 'size', version: 1 }]
    const id = await register(source, 'clash-value', record('Box', { name: 'size', type: 'Size' }), references)
    await register(target, 'clash-value', record('Box', { name: 'size', type: 'int' }))
    await fill('clash', 1, [{ value: 'plain' }, { value: framed(id, 2) }])
    const to = { connection: await connectTarget(false), topic: 'clash' }
    expect((await copy('clash', { to })).failure).toBe(`the records use schema ${id}, but the target has no schema registry`)
    expect((await copy('clash')).failure).toContain('is not compatible with clash-value of the target (BACKWARD)')
    expect(await ask(target, '/subjects')).not.toContain('size')
    expect((await preview('clash')).target.exists).toBe(false)
    await copy('clash', { to, withSchemas: false })
    expect(await contentOf(target, 'clash')).toEqual(await contentOf(source, 'clash'))
  })

  it('are not registered if a record is rejected, or the topic cannot be created', async () => {
    const id = await register(source, 'unborn-value', record('Unborn', { name: 'n', type: 'int' }))
    await fill('unborn', 1, [{ value: framed(id, 2) }])
    await create(target, 'unborn', 1, { 'cleanup.policy': 'compact' })
    expect((await copy('unborn')).failure).toContain('cannot be written')
    await create(target, 'un.born', 1)
    expect((await copy('unborn', { to: { connection: other, topic: 'un_born' } })).failure).toContain('collides')
    expect(JSON.stringify(await ask(target, '/subjects'))).not.toContain('born')
  })

  it('are not registered if the target would accept only the first of them', async () => {
    const headers = { 'content-type': 'application/json' }
    await fetch(`${source.bench.registryUrl}/config/reborn-value`, { method: 'PUT', headers, body: '{"compatibility":"NONE"}' })
    const first = await register(source, 'reborn-value', record('Reborn', { name: 'a', type: 'int' }))
    const second = await register(source, 'reborn-value', record('Reborn', { name: 'b', type: 'int' }))
    await fill('reborn', 1, [{ value: framed(first, 2) }, { value: framed(second, 2) }])
    expect((await copy('reborn')).failure).toContain('is not compatible with reborn-value')
    expect(await ask(target, '/subjects')).not.toContain('reborn-value')
  })

  it('let poison into a new topic, but into one with a schema only on purpose', async () => {
    const id = await register(source, 'poisoned-value', record('Poisoned', { name: 'n', type: 'int' }))
    await fill('poisoned', 1, [...numbered(20, { value: framed(id, 2) }), { value: 'poison' }])
    expect(await copy('poisoned', { audience: 'user' })).toMatchObject({ done: true, records: 21 })
    expect(await preview('poisoned')).toMatchObject({ refused: 1, rejection: { code: 'poison', canConfirm: true } })
    expect((await copy('poisoned')).failure).toContain('offset 20')
    for (const choice of [{ encode: false }, { isConfirmed: true }])
      expect(await copy('poisoned', choice)).toMatchObject({ done: true, records: 21 })
  })

  describe('if the source’s registry is not known', () => {
    let connection = ''
    let personId = 0
    /** A string and an int, such as an invoice's number and amount. */
    const payload = [10, ...Buffer.from('INV-1'), 2]
    const inHeader = (id: Uint8Array, value: Uint8Array) => ({ value, headers: [{ key: '__value_schema_id', value: id }] })

    beforeAll(async () => {
      const settings = { name: 'foreign', bootstrap: [source.bootstrap], readOnly: true, registry: null }
      connection = (await source.bench.call('connections.add', settings)).id
      const person = record('Person', { name: 'name', type: 'string' }, { name: 'age', type: 'int' })
      personId = await register(target, 'people-value', person)
    })

    it.each([
      ['prefix', () => ({ value: framed(personId, ...payload) })],
      ['header', () => inHeader(framed(personId), Uint8Array.from(payload))],
    ])('reject a copy whose id in a %s belongs to another topic of the target', async (name, createRecord) => {
      const topic = `invoices-${name}`
      await fill(topic, 1, [createRecord()])
      const message = `the value has schema ID ${personId}, which belongs to people-value in the target’s registry`
      expect((await copy(topic, { connection })).failure).toContain(message)
      expect(await preview(topic, { connection })).toMatchObject({
        problem: expect.stringMatching(`${message}.*unless the records come from.*copy without schemas`),
        rejection: { code: 'foreign-schema-id' },
        target: { exists: false },
      })
      await copy(topic, { connection, withSchemas: false })
      expect(await contentOf(target, topic)).toEqual(await contentOf(source, topic))
    })

    it.each([
      ['lacks', () => framed(250, ...payload)],
      ['has for a schema that does not fit', () => framed(personId, 99)],
    ])('reject a copy whose values have an id that the target’s registry %s', async (name, createValue) => {
      const topic = `undecodable-${name.length}`
      await fill(topic, 1, [{ value: createValue() }])
      expect(await preview(topic, { connection })).toMatchObject({ rejection: { code: 'foreign-schema-id' } })
    })

    it('reject a copy whose id belongs to a related topic, until the shared registry is named', async () => {
      await fill('prod.people', 1, [{ value: framed(personId, ...payload) }])
      expect((await copy('prod.people', { connection })).failure).toContain('but may mean another schema in the source’s')
      const registry = { url: target.bench.registryUrl ?? '' }
      const settings = { name: 'sharing', bootstrap: [source.bootstrap], readOnly: true, registry }
      await copy('prod.people', { connection: (await source.bench.call('connections.add', settings)).id })
      expect(await contentOf(target, 'prod.people')).toEqual(await contentOf(source, 'prod.people'))
    })

    it('are still skipped after a copy has resumed', async () => {
      await fill('skipping', 1, [...numbered(3_000), { value: framed(personId, ...payload) }])
      const choices = { connection, skipsRefused: true }
      const { rest } = await copy('skipping', { ...choices, ratePerSecond: 100 }, stop('skipping'))
      expect(await copy('skipping', { ...choices, continueFrom: rest })).toMatchObject({ done: true, records: 3_000 })
    })

    it('keep their meaning within one cluster, whatever their subject', async () => {
      const id = await register(source, 'customers-value', record('Customer', { name: 'age', type: 'int' }))
      await fill('billing', 1, [{ value: framed(id, 2) }])
      const to = { connection: 'local', topic: 'billing-2' }
      expect(await copy('billing', { connection, to })).toMatchObject({ failure: undefined, records: 1 })
    })

    it('let numbers and GUIDs through', async () => {
      const textId = await register(target, 'cities-key', 'string')
      const guid = withGuid(await newest(target, 'people-value'))
      await fill('harmless', 1, [
        // This 64-bit key is also valid for its schema.
        { key: framed(textId, 4, 65, 65), value: framed(personId, 5, 0, 0) },
        inHeader(guid, Uint8Array.from(payload)),
      ])
      expect(await copy('harmless', { connection })).toMatchObject({ failure: undefined, records: 2 })
    })

    it('reject a copy while the target’s registry is down, unless its records have none', async () => {
      const registry = await mockRegistry([], (_request, response) => Boolean(response.writeHead(503).end()))
      const settings = { name: 'down', bootstrap: [target.bootstrap], readOnly: false, registry: { url: registry.url } }
      const to = { connection: (await source.bench.call('connections.add', settings)).id, topic: 'unchecked' }
      await fill('unchecked', 1, [{ value: framed(personId, ...payload) }])
      expect((await copy('unchecked', { connection, to })).failure).toContain('the target’s is unavailable')
      await fill('unframed', 1, numbered(1))
      expect(await copy('unframed', { connection, to })).toMatchObject({ failure: undefined, records: 1 })
    })
  })
})
