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
  const checkedLines = await readFirstRecords(file, Math.min(checkedRecordsMax, counts.records))
  const locate = (index: number) => `in line ${checkedLines[index]?.line}`
  const checkedRecords = checkedLines.map(it => it.record)
  const writeCheckSummary = summarizeWarnings(await check.findWarnings(checkedRecords, { locate }))
  // An export may have envelopes, which say how its records were encoded. Encoding is then offered even if the check has no
  // warning, as for an empty target topic.
  const offersEnvelopes = request.encode !== true && checkedLines.some(it => it.record.envelopes !== undefined)
  const shownLines = checkedLines.slice(0, rowsShown)
  await decoding.prepare(shownLines.map(it => toBytes(it.record)))
  // The file's findings are its warnings, and what was decided about how to read it.
  const { warnings: fileWarnings, ...decisions } = file.findings()
  const offsetOrderWarning = file.offsetOrder?.warning
  const hint = problem?.failure.hint === undefined ? '' : ` ${problem.failure.hint}`
  return {
    path,
    sizeBytes: file.file.sizeBytes,
    reading: file.reading,
    names: file.names,
    unclear: file.unclear(),
    ...(offersEnvelopes && { encodeAs: 'in the exported topic' }),
    ...writeCheckSummary,
    warnings: [
      ...writeCheckSummary.warnings,
      ...(offsetOrderWarning === undefined ? [] : [`${offsetOrderWarning}. To keep the original order, export as Raw.`]),
      ...warnOfNulls(counts, await isCompacted(client, request.topic, signal)),
      ...(request.keepTimestamp ? warnOfTimes(shownLines) : []),
      ...fileWarnings,
    ],
    ...decisions,
    problem: problem === null ? null : `${problem.message}.${hint}`,
    rows: toPreviewRows(shownLines, request, decoding),
    counts,
  }
}

async function readFirstRecords(file: RecordFile, count: number): Promise<ReadRecord[]> {
  const records: ReadRecord[] = []
  if (count === 0) return records
  for await (const readRecord of file.records()) {
    records.push(readRecord)
    if (records.length === count) break
  }
  return records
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
  const nullValuesText = describeCount(nullValues, 'value is null', 'values are null')
  const nullKeysText = describeCount(nullKeys, 'record has no key', 'records have no key')
  const warnings: string[] = []
  if (nullValues > 0 && isCompactedTopic === true)
    warnings.push(`${nullValuesText}. This topic is compacted, so a null value deletes its key.`)
  else if (nullValues > 0 && (isCompactedTopic === undefined || nullValues === records))
    warnings.push(`${nullValuesText}. In a compacted topic, a null value deletes its key.`)
  if (nullKeys > 0 && isCompactedTopic === true)
    warnings.push(`${nullKeysText}. A compacted topic rejects such records, so the import would stop there.`)
  return warnings
}

function warnOfTimes(shownLines: readonly ReadRecord[]): string[] {
  for (const { line, record } of shownLines) {
    const likelyTime = record.timestampMs === undefined ? undefined : detectOddTime(record.timestampMs)?.likely
    if (likelyTime !== undefined)
      return [
        `The time in line ${line} seems to be in ${likelyTime.unit}, but is imported as ${record.timestampMs} milliseconds.`,
      ]
  }
  return []
}

function toPreviewRows(
  shownLines: readonly ReadRecord[],
  { keepPartition, keepTimestamp }: PreviewJob['request'],
  decoding: Decoding,
): ImportRow[] {
  return shownLines.map(({ line, record: { partition, timestampMs, key, value, headers } }) => {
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
