// The preview of an import. It validates the start of the file, checks the first records against the target topic, and returns them as
// rows, together with warnings about what the user may not expect.
import { basename } from 'node:path'
import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { refused } from '../../base/failures.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import { detectOddTime } from '../../shared/time/record-time.ts'
import type { ImportCounts, ImportPreview, ImportRow, SourceTopicChoice } from '../../contract/views/transfer.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { type ReadRecord, type RecordFile, validateRecords } from './record-file.ts'
import type { KeyVerdict } from '../../records/produce/write-check/topic-keys.ts'
import { UnchangedIdCheck } from '../copy/unchanged-id-check.ts'
import { warnOfFilePartitioning } from './file-partitioning.ts'
import { previewKeeping } from '../keep-transferred.ts'
import { isBase64Name } from './known-fields.ts'
import { openCheckedFile, openRecordFile } from './open-record-file.ts'
import { checkedRecordsMax, summarizeWarnings, toBytes, type WriteCheck } from '../../records/produce/write-check/write-check.ts'

/** How much of a file a preview reads. The rest is checked when the import starts. */
const detectBytesMax = 33_554_432
const rowsShown = 20

export interface PreviewJob {
  readonly client: KafkaClient
  readonly request: ParsedOf<'transfer.preview'>
  readonly path: string
  readonly timeZone: string
  /** Turns keys, values and headers into text for display. */
  readonly decoding: Decoding
  /** Checks whether records fit the format that the target topic already uses. */
  readonly check: WriteCheck
  readonly registry: HttpAddress | null
  readonly signal: AbortSignal
}

/** Shows what an import would write, without writing it. Throws NOT_FOUND or BAD_INPUT for a file that cannot be read at all. */
export async function previewImport(job: PreviewJob): Promise<ImportPreview> {
  const { client, request, signal } = job
  if (request.isInteractive !== true) return await previewRecords(job)
  const topics = await findSourceTopics(job)
  const preview = await previewRecords({ ...job, request: { ...request, sourceTopic: topics?.selected } })
  signal.throwIfAborted()
  const notes = [...(preview.notes ?? []), ...(await previewKeeping(client, 'imported', [request.topic])).notes]
  return { ...preview, notes, ...(topics && { topics }) }
}

const chooseBytesMax = ({ readsAll }: PreviewJob['request']): number =>
  readsAll === true ? Number.POSITIVE_INFINITY : detectBytesMax

/**
 * Returns undefined if the file names no topics, or certainly only one. This is a pass of its own, because the checks against the target
 * would stop at the first record that only fits another topic.
 */
async function findSourceTopics({ request, path, timeZone, signal }: PreviewJob): Promise<SourceTopicChoice | undefined> {
  const bytesMax = chooseBytesMax(request)
  const unchecked = { keepPartition: false, keepTimestamp: false, sourceTopic: null }
  const file = await openRecordFile({ ...request, ...unchecked, path, timeZone, detectBytesMax: bytesMax })
  if (file.sourceTopics === undefined) return undefined
  const onProgress = () => signal.throwIfAborted()
  const validation = await validateRecords(file, { keepPartition: false, partitionCount: 0, bytesMax, onProgress })
  const counts = file.sourceTopics.list()
  const isWhole = validation.counts.isWhole && validation.problem === null && !file.sourceTopics.hasUnlisted
  if (counts.length === 0 || (isWhole && counts.length === 1)) return undefined
  if (request.sourceTopic !== undefined) return { counts, isWhole, selected: request.sourceTopic }
  return { counts, isWhole, ...(counts.some(it => it.topic === request.topic) && { selected: request.topic }) }
}

async function previewRecords(job: PreviewJob): Promise<ImportPreview> {
  const { client, request, path, timeZone, decoding, check, signal } = job
  const bytesMax = chooseBytesMax(request)
  const file = await openCheckedFile({ ...request, path, timeZone, signal, detectBytesMax: bytesMax }, check)
  const { partitions } = await client.topic(request.topic, { signal })
  const options = { keepPartition: request.keepPartition, partitionCount: partitions.length, bytesMax }
  // `problem` is the error of the first line that cannot be imported, if there is one.
  const { counts, problem } = await validateRecords(file, { ...options, onProgress: () => signal.throwIfAborted() })

  // The validation has learned the types of a CSV file's columns, so the first records are read again with those types.
  const firstRecords = await readFirstRecords(file, Math.min(checkedRecordsMax, counts.records))
  const formatCheck = await checkFormat(check, firstRecords)
  const { warnings: keyWarnings, partitioning } = await checkImportedKeys(check, file, firstRecords, { ...request, ...options })
  const shownRecords = firstRecords.slice(0, rowsShown)
  // Fetches the schemas that are needed to show these records.
  await decoding.prepare(shownRecords.map(it => toBytes(it.record)))

  const { warnings: fileWarnings, totalRowLine, apostropheLine } = file.findings()
  const caveats = file.caveats()
  const { file: textFile, reading: parseOptions, names: fieldNames } = file
  // Completes the offer "Encode as …". The target topic's format is preferred to the one that the records had before their export.
  const encodeAs = formatCheck.encodeAs ?? (canRestoreEncoding(request, firstRecords) ? 'in the exported topic' : undefined)
  return {
    path,
    sizeBytes: textFile.sizeBytes,
    reading: parseOptions,
    names: fieldNames,
    // Says why the file can be parsed in more than one way, if it can. The user has to resolve that before importing.
    unclear: file.unclear(),
    ...(encodeAs !== undefined && { encodeAs }),
    ...(request.requiresFormat === true && (await lacksFormat(check)) && { lacksFormat: true }),
    ...(partitioning && { partitioning }),
    warnings: [
      ...(file.sourceTopics?.warnOfMixing(request.topic) ?? []),
      ...formatCheck.warnings,
      ...(await warnOfForeignIds(job, firstRecords)),
      ...keyWarnings.map(it => it.text),
      ...caveats.warnings,
      ...warnOfOrder(file),
      ...warnOfNulls(counts, await isCompacted(client, request.topic, signal)),
      ...(request.keepTimestamp ? warnOfTimes(shownRecords) : []),
      ...fileWarnings,
    ],
    notes: caveats.notes,
    // Two line numbers in a CSV file from a spreadsheet: of a last row with totals, and of the first cell such as `'=1+1`.
    totalRowLine,
    apostropheLine,
    problem: problem === null ? null : describeProblem(problem),
    rows: toPreviewRows(shownRecords, request, decoding),
    counts,
  }
}

/** Warns if the records don't fit the format of the topic, and names an encoding that would fix that. */
async function checkFormat(check: WriteCheck, firstRecords: readonly ReadRecord[]) {
  const records = firstRecords.map(it => it.record)
  const locate = (index: number) => `in line ${firstRecords[index]?.line}`
  return summarizeWarnings(await check.findWarnings(records, { locate }))
}

/** Throws REFUSED if that is not known, because the registry cannot be read. */
async function lacksFormat(check: WriteCheck): Promise<boolean> {
  if (await check.canEncode()) return false
  const { name, problem } = await check.findSubject('value')
  if (problem !== undefined) throw refused(`cannot read the subject ${name} from the schema registry: ${problem}`)
  return true
}

/** Warns if the schema ids in the file belong to unrelated topics. Importing exact bytes is legitimate, so this is no error. */
async function warnOfForeignIds({ registry, request, path, signal }: PreviewJob, firstRecords: readonly ReadRecord[]) {
  if (registry === null) return []
  // For an export of one topic, only the file's name says which topic its records come from, as in `orders-2026-11-20-1403.raw.jsonl`.
  const check = new UnchangedIdCheck({ registry, topic: request.sourceTopic ?? basename(path), signal }, request.topic)
  const problem = await check.describeMisreading(firstRecords.map(it => toBytes(it.record)))
  return problem === undefined
    ? check.notes()
    : [`The ${problem} if they were exported from a cluster with another registry. In that case, copy the topic instead.`]
}

/**
 * In an exported file, a record's `envelopes` name the schemas with which it was encoded. The user can then have it encoded in the same
 * way. This is offered even if the format check has no warning, for example because the target topic is empty.
 */
const canRestoreEncoding = (request: PreviewJob['request'], firstRecords: readonly ReadRecord[]): boolean =>
  request.encode !== true && firstRecords.some(it => it.record.envelopes !== undefined)

const describeProblem = ({ message, failure: { hint } }: FailureError): string =>
  hint === undefined ? `${message}.` : `${message}. ${hint}`

/** Warns if the records in the file are not in the order of their original offsets. */
function warnOfOrder({ offsetOrder, reading: { fields } }: RecordFile): string[] {
  const warning = offsetOrder?.warning
  if (warning === undefined) return []
  const isRawExport = typeof fields?.value === 'object' && isBase64Name(fields.value.field)
  return [isRawExport ? `${warning}.` : `${warning}. To keep the original order, export “For importing”.`]
}

export async function checkImportedKeys(
  check: WriteCheck,
  file: RecordFile,
  firstRecords: readonly ReadRecord[],
  request: PreviewJob['request'] & { readonly partitionCount: number },
): Promise<KeyVerdict> {
  const { keepPartition, partitioner, partitionCount } = request
  const records = firstRecords.map(({ record }) => (keepPartition ? record : { ...record, partition: null }))
  const locate = (index: number) => `in line ${firstRecords[index]?.line}`
  const verdict = await check.checkKeys(records, { partitioner, locate })
  if (verdict.warnings.length > 0 || records.every(it => it.key === null)) return verdict
  // The topic's own producers matter more than those of the file.
  if ((await check.describeKeys()).hasProvenPartitioner) return verdict
  const originals = keepPartition ? firstRecords : await readWithPartitions(file, request, records.length)
  const text = warnOfFilePartitioning(
    records.map((record, index) => ({ ...record, partition: originals[index]?.record.partition })),
    partitionCount,
    keepPartition ? undefined : await check.choosePartitioner(partitioner),
  )
  return text === undefined ? verdict : { ...verdict, warnings: [{ part: 'key', text, missesKey: true }] }
}

/** Partitions that are not kept are not parsed, and need not be valid. */
async function readWithPartitions(
  { file: { path }, reading }: RecordFile,
  request: PreviewJob['request'],
  count: number,
): Promise<ReadRecord[]> {
  try {
    const file = await openRecordFile({ ...request, path, reading, timeZone: 'UTC', keepPartition: true, detectBytesMax })
    return await readFirstRecords(file, count)
  } catch (error) {
    if (error instanceof FailureError) return []
    throw error
  }
}

export async function readFirstRecords(file: RecordFile, count: number): Promise<ReadRecord[]> {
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

function warnOfNulls(counts: ImportCounts, isCompactedTopic: boolean | undefined): string[] {
  return [...warnOfNullValues(counts, isCompactedTopic), ...warnOfNullKeys(counts, isCompactedTopic)]
}

function warnOfNullValues({ records, nullValues }: ImportCounts, isCompactedTopic: boolean | undefined): string[] {
  if (nullValues === 0) return []
  const countText = describeCount(nullValues, 'value is null', 'values are null')
  if (isCompactedTopic === true) return [`${countText}. This topic is compacted, so a null value deletes its key.`]
  // In a topic that is known not to be compacted, null values are only suspicious if all values are null.
  const isWorthMentioning = isCompactedTopic === undefined || nullValues === records
  return isWorthMentioning ? [`${countText}. In a compacted topic, a null value deletes its key.`] : []
}

function warnOfNullKeys({ nullKeys }: ImportCounts, isCompactedTopic: boolean | undefined): string[] {
  const wouldBeRejected = nullKeys > 0 && isCompactedTopic === true
  if (!wouldBeRejected) return []
  const countText = describeCount(nullKeys, 'record has no key', 'records have no key')
  return [`${countText}. A compacted topic rejects such records, so the import would stop there.`]
}

const describeCount = (count: number, one: string, many: string): string =>
  count === 1 ? `1 ${one}` : `${count.toLocaleString('en-US')} ${many}`

/** Warns about the first timestamp that seems to be in another unit than milliseconds. */
function warnOfTimes(shownRecords: readonly ReadRecord[]): string[] {
  for (const { line, record } of shownRecords) {
    const likelyTime = record.timestampMs === undefined ? undefined : detectOddTime(record.timestampMs)?.likely
    if (likelyTime !== undefined)
      return [
        `The time in line ${line} seems to be in ${likelyTime.unit}, but is imported as ${record.timestampMs} milliseconds.`,
      ]
  }
  return []
}

function toPreviewRows(
  shownRecords: readonly ReadRecord[],
  { keepPartition, keepTimestamp }: PreviewJob['request'],
  decoding: Decoding,
): ImportRow[] {
  return shownRecords.map(({ line, record: { partition, timestampMs, key, value, headers } }) => {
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
