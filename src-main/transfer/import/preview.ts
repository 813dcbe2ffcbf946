import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { detectOddTime } from '../../shared/time/record-time.ts'
import type { ImportCounts, ImportPreview, ImportRow } from '../../contract/views/transfer.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { type ReadRecord, type RecordFile, validateRecords } from './record-file.ts'
import { openCheckedFile } from './open-record-file.ts'
import { checkedRecordsMax, summarizeWarnings, toBytes, type WriteCheck } from '../../records/produce/write-check/write-check.ts'

/** How much of a file a preview reads. The rest is checked when the import starts. */
const detectBytesMax = 33_554_432
const rowsShown = 20

export interface PreviewJob {
  readonly client: KafkaClient
  readonly request: ParsedOf<'transfer.preview'>
  readonly path: string
  readonly timeZone: string
  readonly decoding: Decoding
  readonly check: WriteCheck
  readonly signal: AbortSignal
}

/** Shows what an import would write, without writing it. Throws NOT_FOUND or BAD_INPUT for a file that cannot be read at all. */
export async function previewImport(job: PreviewJob): Promise<ImportPreview> {
  const { client, request, path, timeZone, decoding, check, signal } = job
  const file = await openCheckedFile({ ...request, path, timeZone, detectBytesMax }, check)
  const { partitions } = await client.topic(request.topic, { signal })
  const options = { keepPartition: request.keepPartition, partitionCount: partitions.length, bytesMax: detectBytesMax }
  const { counts, problem } = await validateRecords(file, options)
  // Read the first records again, because the column types are only known now.
  const checked = await readFirstRecords(file, Math.min(checkedRecordsMax, counts.records))
  const locate = (index: number) => `in line ${checked[index]?.line}`
  const checkedRecords = checked.map(it => it.record)
  const fit = summarizeWarnings(await check.findWarnings(checkedRecords, { locate }))
  // An empty target raises no warning, and so has no encoding of its own to offer.
  const offersEnvelopes = request.encode !== true && checked.some(it => it.record.envelopes !== undefined)
  const first = checked.slice(0, rowsShown)
  await decoding.prepare(first.map(it => toBytes(it.record)))
  const { warnings, ...decisions } = file.findings()
  const reordering = file.offsetOrder?.warning
  const hint = problem?.failure.hint === undefined ? '' : ` ${problem.failure.hint}`
  return {
    path,
    sizeBytes: file.file.sizeBytes,
    reading: file.reading,
    names: file.names,
    unclear: file.unclear(),
    ...(offersEnvelopes && { encodeAs: 'in the exported topic' }),
    ...fit,
    warnings: [
      ...fit.warnings,
      ...(reordering === undefined ? [] : [`${reordering}. To keep the original order, export as Raw.`]),
      ...warnOfNulls(counts, await isCompacted(client, request.topic, signal)),
      ...(request.keepTimestamp ? warnOfTimes(first) : []),
      ...warnings,
    ],
    ...decisions,
    problem: problem === null ? null : `${problem.message}.${hint}`,
    rows: toPreviewRows(first, request, decoding),
    counts,
  }
}

async function readFirstRecords(file: RecordFile, count: number): Promise<ReadRecord[]> {
  const first: ReadRecord[] = []
  if (count === 0) return first
  for await (const read of file.records()) {
    first.push(read)
    if (first.length === count) break
  }
  return first
}

/** Undefined when the cluster does not report it. */
async function isCompacted(client: KafkaClient, topic: string, signal: AbortSignal): Promise<boolean | undefined> {
  try {
    const configs = await describeTopicConfigs(client, topic, { signal })
    return configs.find(({ name }) => name === 'cleanup.policy')?.value?.includes('compact')
  } catch {
    signal.throwIfAborted()
    return undefined
  }
}

function warnOfNulls({ records, nullKeys, nullValues }: ImportCounts, isCompactedTopic: boolean | undefined): string[] {
  const describeCount = (count: number, one: string, many: string) =>
    count === 1 ? `1 ${one}` : `${count.toLocaleString('en-US')} ${many}`
  const values = describeCount(nullValues, 'value is null', 'values are null')
  const keys = describeCount(nullKeys, 'record has no key', 'records have no key')
  const warnings: string[] = []
  if (nullValues > 0 && isCompactedTopic === true)
    warnings.push(`${values}. This topic is compacted, so a null value deletes its key.`)
  else if (nullValues > 0 && (isCompactedTopic === undefined || nullValues === records))
    warnings.push(`${values}. In a compacted topic, a null value deletes its key.`)
  if (nullKeys > 0 && isCompactedTopic === true)
    warnings.push(`${keys}. A compacted topic rejects such records, so the import would stop there.`)
  return warnings
}

function warnOfTimes(first: readonly ReadRecord[]): string[] {
  for (const { line, record } of first) {
    const likely = record.timestampMs === undefined ? undefined : detectOddTime(record.timestampMs)?.likely
    if (likely !== undefined)
      return [`The time in line ${line} seems to be in ${likely.unit}, but is imported as ${record.timestampMs} milliseconds.`]
  }
  return []
}

function toPreviewRows(
  first: readonly ReadRecord[],
  { keepPartition, keepTimestamp }: PreviewJob['request'],
  decoding: Decoding,
): ImportRow[] {
  return first.map(({ line, record: { partition, timestampMs, key, value, headers } }) => {
    const context = { key, headers: headers.map(it => ({ name: it.key, value: it.value })) }
    const preview = (part: 'key' | 'value' | 'header', bytes: Uint8Array | null) =>
      bytes === null ? null : decoding.preview(part, bytes, context)
    return {
      line,
      partition: keepPartition ? (partition ?? null) : null,
      timestampMs: keepTimestamp ? (timestampMs ?? null) : null,
      key: preview('key', key),
      value: preview('value', value),
      headers: context.headers.map(({ name, value: bytes }) => ({ name, value: preview('header', bytes) })),
    }
  })
}
