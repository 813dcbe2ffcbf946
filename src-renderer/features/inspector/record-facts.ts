// Builds the rows of names and values (`Fact`) with which the inspector describes a record, its batch and its clients.
import type { BatchMetadata, DecodedPart, RecordDetail } from '../../../src-main/contract/views/records.ts'
import { detectOddTime, isPlausibleTime } from '../../../src-main/shared/time/record-time.ts'
import { crcText } from '../../common/records/bytes-text.ts'
import type { RecordReset, RecordResetKind } from '../../common/records/record-reset.tsx'
import { formatBytes, formatCount, formatDuration, unknownText } from '../../../src-main/shared/text/numbers.ts'
import { formatTime, recordTime } from '../../widgets/display/time.ts'
import type { Route } from '../../navigation/pages.ts'
import { texts } from './texts.ts'
import type { RecordClients } from '../../../src-main/contract/views/applications.ts'
import { applicationName } from '../../common/monitoring/applications.ts'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'

const words = texts.facts

type Tone = 'good' | 'warn' | 'bad' | 'muted' | undefined
export interface Fact {
  readonly name: string
  readonly value: string
  readonly tone?: Tone
  readonly hint?: string
  /** Cuts the start of a value that does not fit in the summary. */
  readonly isOneLine?: boolean
  /** The page that the value links to. */
  readonly route?: Route | undefined
  /** Offers, next to the value, to reset a group's offset so that it replays or skips this record. */
  readonly reset?: RecordReset
}

/** The summary that is always visible. It omits normal values; the Batch tab shows everything. */
export function recordFacts(detail: RecordDetail, timeZone: string, connection: string, nowMs: number): Fact[] {
  const { batch } = detail
  const position = formatSeekPosition(detail)
  const size = [formatBytes(measureRecord(detail)), ...(batch.compression === 'none' ? [] : [compressionText(batch)])]
  return [
    { name: words.record, value: position, hint: position, isOneLine: true },
    timestampFact(words.written, detail.timestampMs, timeZone),
    ...likelyTimeFacts(detail.timestampMs, timeZone),
    ...listAgeFacts(detail.timestampMs, nowMs),
    { name: words.size, value: size.join(', '), hint: words.sizeHint },
    ...schemaFacts(words.keySchema, detail.key, connection),
    ...schemaFacts(words.valueSchema, detail.value, connection),
    ...transactionFacts(detail),
    ...(batch.crcValid ? [] : [{ name: words.crc, value: words.crcWrong, tone: 'bad' } as const]),
  ]
}

function schemaFacts(name: string, part: DecodedPart | null, connection: string): Fact[] {
  const schema = part?.schema
  if (schema === undefined) return []
  return [{ name, value: words.schema(schema.subject, schema.version), route: { kind: 'subject', connection, ...schema } }]
}

const noTimestamp = -1

function timestampFact(name: string, timestampMs: number, timeZone: string): Fact {
  // There is a `hint` only if the timestamp is missing, 0 or implausible.
  const { text, hint } = recordTime(timestampMs, timeZone)
  return hint === undefined
    ? { name, value: text, hint: words.sinceEpoch(timestampMs) }
    : { name, value: text, hint, tone: timestampMs === noTimestamp ? 'muted' : 'warn' }
}

/** For a timestamp that is probably not in milliseconds, shows the time in the likely unit. */
function likelyTimeFacts(timestampMs: number, timeZone: string): Fact[] {
  const likely = detectOddTime(timestampMs)?.likely
  return likely === undefined
    ? []
    : [{ name: words.likely(likely.unit), value: formatTime(likely.atMs, timeZone), tone: 'muted' }]
}

/** `nowMs` advances once per second, and the producer's clock may differ a little. */
const justNowMs = 2_000

/** A missing or implausible timestamp says nothing about a record's age. */
function listAgeFacts(timestampMs: number, nowMs: number): Fact[] {
  if (!isPlausibleTime(timestampMs)) return []
  const name = 'Age'
  const distanceMs = Math.abs(nowMs - timestampMs)
  if (distanceMs < justNowMs) return [{ name, value: 'just now' }]
  const duration = formatDuration(distanceMs - (distanceMs % 1_000))
  if (timestampMs < nowMs) return [{ name, value: duration }]
  return [{ name, value: `${duration} in the future`, tone: 'warn', hint: 'The timestamp is ahead of this computer’s clock.' }]
}

/** All fields of the batch. */
export function batchFactList({ batch, timestampType }: RecordDetail, timeZone: string): Fact[] {
  return [
    { name: words.baseOffset, value: formatCount(batch.baseOffset) },
    { name: words.lastOffset, value: formatCount(batch.lastOffset) },
    { name: words.records, value: formatCount(batch.recordCount) },
    { name: words.sizeOnDisk, value: sizeText(batch.sizeBytes) },
    { name: words.uncompressed, value: batch.uncompressedBytes === null ? unknownText : formatBytes(batch.uncompressedBytes) },
    { name: words.compression, value: compressionText(batch) },
    { name: words.magic, value: String(batch.magic) },
    {
      name: words.crc32c,
      value: `${crcText(batch.crc)} ${batch.crcValid ? words.crcOk : words.crcWrong}`,
      tone: batch.crcValid ? 'good' : 'bad',
    },
    { name: words.leaderEpoch, value: batch.leaderEpoch < 0 ? unknownText : formatCount(batch.leaderEpoch) },
    { name: words.producerId, value: batch.producerId < 0 ? words.none : String(batch.producerId) },
    { name: words.producerEpoch, value: batch.producerId < 0 ? words.none : String(batch.producerEpoch) },
    { name: words.firstSequence, value: batch.baseSequence < 0 ? words.none : formatCount(batch.baseSequence) },
    { name: words.recordSequence, value: batch.sequence < 0 ? words.none : formatCount(batch.sequence) },
    { name: words.transactional, value: batch.isTransactional ? words.yes : words.no },
    { name: words.control, value: batch.isControl ? words.yes : words.no },
    { name: words.timestampType, value: words.timestampTypes[timestampType] },
    timestampFact(words.firstTimestamp, batch.firstTimestampMs, timeZone),
    timestampFact(words.latestTimestamp, batch.maxTimestampMs, timeZone),
  ]
}

/** For example `1.2 kB (1,204 B)`. */
const sizeText = (bytes: number): string =>
  bytes < 1_000 ? formatBytes(bytes) : `${formatBytes(bytes)} (${formatCount(bytes)} B)`

/** For example `lz4 3.1×`, which is the uncompressed size divided by the compressed size. */
export function compressionText({ compression, uncompressedBytes, sizeBytes }: BatchMetadata): string {
  if (compression === 'none' || uncompressedBytes === null || sizeBytes === 0) return compression
  return `${compression} ${(uncompressedBytes / sizeBytes).toFixed(1)}×`
}

/** Shows the state of the record's transaction, if any. `control` is set if the record is itself a control record, such as a marker. */
function transactionFacts({ transaction, control, batch }: RecordDetail): Fact[] {
  const name = words.transaction
  if (control !== null) return [{ name, value: words.marker(control), tone: 'muted' }]
  if (transaction === 'aborted') return [{ name, value: words.aborted, tone: 'bad' }]
  if (transaction === 'open') return [{ name, value: words.open, tone: 'warn' }]
  return batch.isTransactional ? [{ name, value: words.committed, tone: 'good' }] : []
}

function measureRecord({ key, value, headers }: RecordDetail): number {
  const size = (part: DecodedPart | null) => part?.sizeBytes ?? 0
  const headerBytes = headers.reduce((sum, header) => sum + new TextEncoder().encode(header.name).length + size(header.value), 0)
  return size(key) + size(value) + headerBytes
}

const listedGroupsMax = 3

/** Lists the record's producer and which groups have committed past it, omitting what is unknown. */
export function clientFacts(
  clients: RecordClients,
  { batch, control, topic, partition, offset }: Pick<RecordDetail, 'batch' | 'control' | 'topic' | 'partition' | 'offset'>,
  connection: string,
): Fact[] {
  if (control !== null) return []
  // `incomplete` is a sentence that says why the lists of groups may be incomplete.
  const { author: producer, committedBy, notCommittedBy, incomplete } = clients
  const groupsFact = (name: string, hint: string, groups: readonly string[], kind: RecordResetKind): Fact[] => {
    const [group] = groups
    if (group === undefined) return []
    const listedNames = groups.slice(0, listedGroupsMax).map(it => applicationName({ name: it }))
    const route = groups.length === 1 ? ({ kind: 'group', connection, group } as const) : undefined
    const reset = { kind, connection, topic, partition, offset, group: route?.group }
    return [{ name, hint, value: texts.parties.groups(listedNames, groups.length - listedNames.length), route, reset }]
  }
  const producerFact = ({ name, client }: NonNullable<typeof producer>): Fact => ({
    name: texts.parties.by,
    // The producer sent one record per offset: compaction removes records from a batch but keeps its offset range.
    value: texts.parties.author(name, batch.lastOffset - batch.baseOffset + 1),
    // Links to the Requests page, filtered by this client.
    route: { kind: 'wire', connection, clients: [client] },
  })
  return [
    ...(producer === null ? [] : [producerFact(producer)]),
    ...groupsFact(texts.parties.committedBy, texts.parties.committedHint, committedBy, 'replay'),
    ...groupsFact(texts.parties.notCommittedBy, texts.parties.notCommittedHint, notCommittedBy, 'skip'),
    ...(incomplete === undefined ? [] : [{ name: texts.parties.incomplete, value: incomplete, tone: 'muted' as const }]),
  ]
}
