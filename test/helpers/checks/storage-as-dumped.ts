import type {
  BatchDetail,
  BatchView,
  RecordBytes,
  SegmentStorage,
  StoredRecord,
} from '../../../src-main/contract/views/storage.ts'
import type { DirectoryCalls } from '../app/directory-calls.ts'

/** Names one segment of an opened directory, as the calls want it. */
interface SegmentOrder {
  readonly connection: string
  readonly topic: string
  readonly partition: number
  readonly broker: number
  readonly segment: number
}

const fileName = (offset: number, kind: string): string => `${String(offset).padStart(20, '0')}${kind}`

/**
 * Asks every `storage` call about a partition, down to each record, and writes the answers in the words of Kafka's dump tool, by
 * file name.
 */
export async function storageAsDumped(
  directory: DirectoryCalls,
  topic: string,
  partition: number,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const files = new Map<string, readonly string[]>()
  const { connection } = directory
  const { segments, brokerId } = await directory.call('storage.partition', { connection, topic, partition })
  for (const { baseOffset, sizeBytes } of segments) {
    const order = { connection, topic, partition, broker: brokerId ?? -1, segment: baseOffset }
    const segment = await directory.call('storage.segment', order)
    if (segment.sizeBytes !== sizeBytes) throw new Error(`segment ${baseOffset} has two sizes`)
    files.set(fileName(baseOffset, '.log'), await batchLines(directory, order))
    for (const [kind, lines] of Object.entries(linesBesideLog(segment)))
      if (segment.files.some(({ name }) => name.endsWith(kind))) files.set(fileName(baseOffset, kind), lines)
  }
  return files
}

const linesBesideLog = (segment: SegmentStorage): Readonly<Record<string, readonly string[]>> => ({
  '.index': segment.offsetIndex.entries.map(it => `offset: ${it.offset} position: ${it.position}`),
  '.timeindex': segment.timeIndex.entries.map(it => `timestamp: ${it.timestampMs} offset: ${it.offset}`),
  '.txnindex': segment.aborted.map(
    it =>
      `version: 0 producerId: ${it.producerId} firstOffset: ${it.firstOffset} lastOffset: ${it.lastOffset} lastStableOffset: ${it.lastStableOffset}`,
  ),
  '.snapshot': (segment.producers ?? []).map(it => {
    const first = it.transactionFirstOffset === null ? 'OptionalLong.empty' : `OptionalLong[${it.transactionFirstOffset}]`
    const last = it.lastSequence === null ? '' : `lastSequence: ${it.lastSequence} lastOffset: ${it.lastOffset}`
    return `producerId: ${it.producerId} producerEpoch: ${it.producerEpoch} coordinatorEpoch: ${it.coordinatorEpoch} currentTxnFirstOffset: ${first} lastTimestamp: ${it.lastTimestampMs} ${last}`
  }),
})

async function batchLines(directory: DirectoryCalls, order: SegmentOrder): Promise<string[]> {
  const lines: string[] = []
  for (let at = 0; ; ) {
    const { batches, segmentBytes } = await directory.call('storage.batches', { ...order, at, count: 50 })
    for (const batch of batches) {
      const { position } = batch
      const detail = await directory.call('storage.batch', { ...order, position })
      lines.push(batchLine(batch, detail))
      for (const record of detail.records) {
        const bytes = await directory.call('storage.record', { ...order, position, record: record.index })
        lines.push(recordLine(order.topic, detail, record, bytes))
      }
      at = position + batch.sizeBytes
    }
    if (batches.length === 0 || at >= segmentBytes) return lines
  }
}

/** The list of batches and the detail of one batch have some values in common, and both must be right. */
function batchLine(batch: BatchView, detail: BatchDetail): string {
  const field = (name: string) => detail.fields.find(it => it.name === name)?.value ?? Number.NaN
  const is = (flag: BatchDetail['flags'][number]) => detail.flags.includes(flag)
  const shared = (inDetail: unknown, inList: unknown) => (inDetail === inList ? inDetail : `${inDetail} or ${inList}`)
  const { header } = batch
  const values = {
    baseOffset: shared(field('baseOffset'), batch.baseOffset),
    lastOffset: shared(field('baseOffset') + field('lastOffsetDelta'), batch.lastOffset),
    count: shared(shared(field('recordsCount'), detail.recordCount), header?.recordCount),
    baseSequence: field('baseSequence'),
    lastSequence: detail.lastSequence,
    producerId: shared(field('producerId'), header?.producerId),
    producerEpoch: field('producerEpoch'),
    partitionLeaderEpoch: field('partitionLeaderEpoch'),
    isTransactional: shared(is('transactional'), header?.isTransactional),
    isControl: shared(is('control'), header?.isControl),
    deleteHorizonMs: is('delete-horizon') ? `OptionalLong[${field('baseTimestamp')}]` : 'OptionalLong.empty',
    position: shared(detail.position, batch.position),
    [timeName(detail)]: shared(field('maxTimestamp'), header?.maxTimestampMs),
    size: shared(shared(detail.sizeBytes, batch.sizeBytes), field('batchLength') + 12),
    magic: field('magic'),
    compresscodec: shared(detail.codec, header?.codec),
    crc: shared(detail.crc.stored, field('crc')),
    isvalid: detail.crc.stored === detail.crc.computed,
  }
  return Object.entries(values)
    .map(([name, value]) => `${name}: ${value}`)
    .join(' ')
}

const timeName = ({ flags }: BatchDetail): string => (flags.includes('log-append-time') ? 'LogAppendTime' : 'CreateTime')

function recordLine(topic: string, batch: BatchDetail, record: StoredRecord, { bytes, fields, ...shown }: RecordBytes): string {
  if (shown.offset !== record.offset || shown.sizeBytes !== record.sizeBytes || bytes.length !== 2 * record.sizeBytes)
    throw new Error(`record ${record.offset} is another one in its details`)
  const part = (name: string): Buffer | undefined => {
    const field = fields.find(it => it.name === name)
    return field === undefined ? undefined : Buffer.from(bytes, 'hex').subarray(field.at, field.at + field.length)
  }
  const sizes = `keySize: ${record.keyBytes ?? -1} valueSize: ${record.valueBytes ?? -1} headers: ${record.headerCount}`
  const line = `| offset: ${record.offset} ${timeName(batch)}: ${record.timestampMs} ${sizes}`
  if (topic.startsWith('__')) return line
  if (!batch.flags.includes('control')) {
    const texts = [record.keyBytes === null ? '' : ` key: ${part('key') ?? ''}`]
    return `${line}${texts.join('')}${record.valueBytes === null ? '' : ` payload: ${part('value') ?? ''}`}`
  }
  const marker = part('key')?.readInt16BE(2) === 1 ? 'COMMIT' : 'ABORT'
  return `${line} endTxnMarker: ${marker} coordinatorEpoch: ${part('value')?.readInt32BE(2)}`
}

/** The part of such a line that the API returns: records have no sequence, header names or fields of Kafka's internal topics. */
export function comparableLine(topic: string, line: string): string {
  if (line.startsWith('producerId: ')) return line.replace(/firstSequence: \S+ /, '').replace(/ offsetDelta: .*$/, '')
  if (!line.startsWith('| ')) return line
  const counted = line.replace(/ sequence: \S+ headerKeys: \[(.*?)\]/, (_, names: string) => {
    return ` headers: ${names === '' ? 0 : names.split(',').length}`
  })
  return topic.startsWith('__') ? counted.replace(/( headers: \d+).*$/, '$1') : counted
}
