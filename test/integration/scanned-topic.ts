// A topic with everything that could make the result of a scan depend on its workers, and the scans that can be split.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import avro from 'avsc'
import * as fc from 'fast-check'
import { onTestFinished } from 'vitest'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { browseRecords } from '../../src-main/records/browse/browse-records.ts'
import { BrowsePrinter } from '../../src-main/transfer/browse/browse-printer.ts'
import { contract } from '../../src-main/contract/contract.ts'
import { compareTopicNames } from '../../src-main/contract/topic-set.ts'
import type { ScanItem } from '../../src-main/contract/views/search.ts'
import type { ExportProgress } from '../../src-main/contract/views/transfer.ts'
import { newDecoding } from '../../src-main/formats/decoders/decoding.ts'
import { idIn, isLatestKey } from '../../src-main/formats/decoders/schemas/schema-keys.ts'
import type { Schemas } from '../../src-main/formats/decoders/schemas/schemas.ts'
import { createTopicFormat } from '../../src-main/formats/decoders/topic-format/topic-format.ts'
import { scan, scanTopicSet } from '../../src-main/records/search/scan-loop.ts'
import { computeStats } from '../../src-main/records/stats/compute-stats.ts'
import type { PassContext } from '../../src-main/records/topic-set/topic-pass.ts'
import { exportRecords } from '../../src-main/transfer/export/export.ts'
import { scriptedCluster } from '../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../helpers/fakes/scripted-log.ts'
import { env } from '../helpers/system/loopback.ts'

const orderType = avro.Type.forSchema({
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'city', type: 'string' },
    { name: 'total', type: 'double' },
  ],
})
const registerVersion = (version: number, ...addedFields: object[]) => {
  const schema = orderType.schema() as { readonly fields: object[] }
  const text = JSON.stringify({ ...schema, fields: [...schema.fields, ...addedFields] })
  return { type: 'AVRO', schema: text, references: [], registeredAs: { subject: 't-value', version } } as const
}
const registered = registerVersion(1)
const newest = registerVersion(2, { name: 'currency', type: 'string', default: 'EUR' })

/** Has the schema 1 and a newer version, but only once they have been loaded. */
function createRegistry(): Schemas {
  const loaded = new Set<string>()
  const find = (key: string) => (isLatestKey(key) ? newest : idIn(key) === 1 ? registered : 'missing')
  return {
    get: key => (loaded.has(key) ? find(key) : undefined),
    async load(keys) {
      for (const key of keys) loaded.add(key)
    },
  }
}

const record = fc.record({
  city: fc.constantFrom('Lyon', 'Oslo', 'Lagos'),
  cents: fc.nat(9_999),
  format: fc.constantFrom('json', 'json', 'json', 'avro', 'avro', 'unknown schema', 'broken', 'tombstone'),
  timeMs: fc.nat(1_000),
  /** The offsets that compaction has removed before it. */
  removed: fc.nat(2),
})

const batch = fc.record({
  records: fc.array(record, { minLength: 1, maxLength: 4 }),
  fate: fc.constantFrom('plain', 'plain', 'plain', 'committed', 'aborted', 'damaged'),
  compression: fc.constantFrom('none', 'lz4', 'gzip'),
})

export const partitionContents = fc.array(fc.array(batch, { minLength: 6, maxLength: 16 }), { minLength: 1, maxLength: 3 })
type Batch = typeof batch extends fc.Arbitrary<infer Value> ? Value : never

export const createPlainBatches = (count: number): Batch[] =>
  Array.from({ length: count }, (_, index) => ({
    records: [{ city: index % 2 === 0 ? 'Lyon' : 'Oslo', cents: index, format: 'avro', timeMs: index, removed: 0 }],
    fate: 'plain',
    compression: 'none',
  }))

function encodeValue({ city, cents, format }: Batch['records'][number]): Uint8Array | null {
  const order = { city, total: cents / 100 }
  if (format === 'tombstone') return null
  if (format === 'json' || format === 'broken') return Buffer.from(JSON.stringify(order).slice(0, format === 'json' ? 99 : 9))
  return Buffer.concat([Buffer.of(0, 0, 0, 0, format === 'avro' ? 1 : 2), orderType.toBuffer(order)])
}

/** Serves the topics `t` and `u`, which have the same content. Returns the intact records, as the model. */
export async function serveTopic(
  partitions: readonly (readonly Batch[])[],
  createKey: (offset: number) => Uint8Array = offset => Buffer.from(`order-${offset % 7}-eu`),
) {
  const cluster = await scriptedCluster(1)
  for (const topic of ['t', 'u'])
    cluster.topics.set(topic, { leaderId: 1, leaderEpoch: 1, others: partitions.slice(1).map(() => 1) })
  const model: (Batch['records'][number] & { partition: number; offset: number; isAborted: boolean })[] = []
  const logs = partitions.map((batches, partition) => {
    const log = new ScriptedLog()
    for (const { records: contents, fate, compression } of batches) {
      let offsetDelta = -1
      const records = contents.map(content => {
        offsetDelta += 1 + content.removed
        const offset = log.endOffset + offsetDelta
        if (fate !== 'damaged') model.push({ ...content, partition, offset, isAborted: fate === 'aborted' })
        return {
          timestampMs: 1_700_000_000_000 + content.timeMs,
          key: createKey(offset),
          value: encodeValue(content),
          headers: [{ key: 'source', value: Buffer.from(`shop ${offset}`) }],
          offsetDelta,
        }
      })
      const isTransactional = fate === 'committed' || fate === 'aborted'
      log.append([], { records, compression, ...(isTransactional && { transactional: true, producerId: 5, producerEpoch: 0 }) })
      const bytes = log.batches.at(-1) as Uint8Array
      if (fate === 'damaged') bytes[bytes.length - 1] = (bytes.at(-1) as number) ^ 1
      if (isTransactional) log.end(5, fate === 'committed')
    }
    return log
  })
  ScriptedLog.serveAll(cluster, logs)
  // The rounds of a search follow its pace. A clock that stands still keeps them equal.
  const client = cluster.client({}, { clock: { ...env.clock, nowMs: () => Date.now(), monotonicMs: () => 0 } })
  onTestFinished(() => client.close())
  await client.refresh(['t', 'u'])
  return { client, model }
}

export interface ScanSource extends PassContext {
  readonly client: KafkaClient
}

/** Most values of the topic are JSON, which `is:poison` needs to know. */
const usualRecords = Array.from({ length: 40 }, (_, index) => ({ key: null, value: Buffer.from(`{"n":${index}}`), headers: [] }))
const sampleSource = { read: async () => ({ windows: [usualRecords], isProvisional: false }), nowMs: () => 0 }

const createDecoding = (topic: string, schemas = createRegistry()) =>
  newDecoding({ topic, key: 'auto', value: 'auto', schemas, topicFormat: () => createTopicFormat(undefined, sampleSource) })
/** The coordinator searches the first 500 records itself. This makes them five. */
const fewSamples = { sampleShare: 0.01 }
const common = { connection: 'any', topic: 't' }

export async function search(source: ScanSource, input: object) {
  const items: ScanItem[] = []
  const request = contract['records.scan'].input.parse({ ...common, ...input })
  await scan({ ...source, ...fewSamples, request, decoding: createDecoding('t'), emit: item => items.push(item) })
  return summarizeItems(items)
}

export async function searchSet(source: ScanSource, input: object) {
  const items: ScanItem[] = []
  const request = contract['topicSet.scan'].input.parse({ ...common, topics: { kind: 'names', names: ['t', 'u'] }, ...input })
  const schemas = createRegistry()
  await scanTopicSet({ ...source, request, createDecoding: topic => createDecoding(topic, schemas), emit: it => items.push(it) })
  return summarizeItems(items)
}

function summarizeItems(items: readonly ScanItem[]) {
  const done = items.find(it => it.kind === 'done')
  const rows = items.flatMap(it => (it.kind === 'hits' ? it.rows : []))
  // Damaged batches are reported as they are met, and the topics of a set are read at the same time.
  const damagedRows = rows.filter(it => it.damage !== undefined).sort(compareTopicNames)
  return { rows: rows.filter(it => it.damage === undefined), damagedRows, ...done }
}

export async function summarize(source: ScanSource, input: object) {
  const request = contract['records.stats'].input.parse({ ...common, field: 'value.total', by: 'value.city', ...input })
  return { ...(await computeStats({ ...source, ...fewSamples, request, decoding: createDecoding('t') })), tookMs: 0 }
}

export async function exportToText(source: ScanSource, input: object) {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'export')
  const request = contract['transfer.export'].input.parse({ ...common, path, format: 'jsonl', ...input })
  let result: ExportProgress | undefined
  await exportRecords({
    ...source,
    ...fewSamples,
    request,
    path,
    decoding: createDecoding('t'),
    emit: progress => (result = progress),
  })
  return { ...result, path: '', tookMs: 0, text: readFileSync(path, 'utf8') }
}

export async function print(source: ScanSource, input: object) {
  const selection = contract['records.stats'].input.parse({ ...common, field: 'key', ...input })
  let text = ''
  const write = async (bytes: string | Uint8Array) => void (text += Buffer.from(bytes).toString())
  const settings = { style: 'json', order: undefined, hasFilter: selection.filter !== null, hintedFields: undefined } as const
  const printer = new BrowsePrinter({ write, signal: source.signal }, settings)
  const outcome = await browseRecords({ ...source, ...fewSamples, selection, decoding: createDecoding('t') }, () => true, {
    task: printer.task,
    onOutput: (...step) => printer.addLines(...step),
  })
  return { ...outcome, text, printerNotes: [...printer.decodeFailures.notes(), ...printer.uncommitted.notes()] }
}
