// The equivalent of Kafka's `kafka-dump-log.sh`. `given` holds the values of the options.
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { basename } from 'node:path'
import { crc32c } from '../../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../../broker-core/kafka/env/node/codecs/compression.ts'
import { decodeGroupRecord } from '../../../../broker-core/kafka/protocol/persisted/group/group-record.ts'
import { decodeVersionedRecord } from '../../../../broker-core/kafka/protocol/persisted/metadata/metadata-record.ts'
import { decodeControlValue } from '../../../../broker-core/kafka/protocol/persisted/raft/control-values.ts'
import { leaderChange } from '../../../../broker-core/kafka/protocol/persisted/raft/leader-change.ts'
import {
  snapshotFooterRecord,
  snapshotHeaderRecord,
} from '../../../../broker-core/kafka/protocol/persisted/raft/snapshot-ends.ts'
import { kraftVersionRecord, votersRecord } from '../../../../broker-core/kafka/protocol/persisted/raft/voters.ts'
import { decodeShareRecord } from '../../../../broker-core/kafka/protocol/persisted/share/share-record.ts'
import { decodeTransactionRecord } from '../../../../broker-core/kafka/protocol/persisted/transaction/transaction-record.ts'
import {
  batchCompression,
  batchCrcIsValid,
  batchHasDeleteHorizon,
  batchHeaderBytes,
  batchIsControl,
  batchIsLogAppendTime,
  batchIsTransactional,
  batchLastOffset,
  batchLastSequence,
  batchSizeBytes,
  readBatchHeader,
} from '../../../../broker-core/kafka/records/batch-header.ts'
import { controlTypeOf, controlTypes, coordinatorEpochOf } from '../../../../broker-core/kafka/records/control-records.ts'
import { recordsOf } from '../../../../broker-core/kafka/records/record-reader.ts'
import { command, type CommandContext } from '../../shell/command.ts'
import { dumpIndex, isIndex } from './dump-indexes.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, optionalText, text, integer } from '../../shell/options.ts'
import { OutputBuffer } from '../../shell/output-buffer.ts'
import { recordJson } from '../records/record-json.ts'
import { remoteLogMetadataText } from './remote-log-metadata.ts'

const options = {
  files: text('FILE,…', 'segments (.log), indexes (.index, .timeindex, .txnindex) and snapshots of a broker'),
  'print-data-log': flag('print keys and values'),
  'deep-iteration': flag('print each record, not only its batch'),
  'skip-record-metadata': flag('print only the keys and values of records'),
  'offsets-decoder': flag('decode the records of __consumer_offsets'),
  'transaction-log-decoder': flag('decode the records of __transaction_state'),
  'cluster-metadata-decoder': flag('decode the records of __cluster_metadata'),
  'share-group-state-decoder': flag('decode the records of __share_group_state'),
  'remote-log-metadata-decoder': flag('decode the records of __remote_log_metadata'),
  'index-sanity-check': flag('only check the size of an index'),
  'verify-index-only': flag('only compare an index with its segment, without printing it'),
  'max-bytes': integer('BYTES', 'stop after this many bytes of a segment'),
  'max-message-size': integer('BYTES', 'accepted for compatibility, and ignored'),
  'key-decoder-class': optionalText('CLASS', 'only the default, text'),
  'value-decoder-class': optionalText('CLASS', 'only the default, text'),
}

type DumpContext = CommandContext<typeof options>

export const dumpLog = command({
  summary: "Prints the files of a broker's log directory, without changing them or contacting a broker.",
  options,
  isLocal: true,
  examples: ['--files /var/lib/kafka/orders-0/00000000000000000000.log --print-data-log'],
  async run(context) {
    const { given, io } = context
    if (given.files === undefined) throw new UsageFailure('Missing required argument "[files]"')
    for (const part of ['key', 'value'] as const) {
      const decoder = given[`${part}-decoder-class`] ?? ''
      if (decoder !== '' && !/(^|\.)(String|Default)Decoder$/.test(decoder))
        throw new UsageFailure(`the decoder ${decoder} is a Java class: only text is supported`)
    }
    const output = new OutputBuffer(io)
    for (const path of given.files.split(',').map(it => it.trim())) {
      output.addText(`Dumping ${path}\n`)
      if (/\.(log|checkpoint)$/.test(basename(path))) await dumpSegment(path, context, output)
      else if (isIndex(path)) await dumpIndex(path, context, output)
      else io.printError(`Ignoring unknown file ${path}`)
      await output.flush()
    }
  },
})

/** Prints a `.log` file batch by batch, so that its size does not matter. */
async function dumpSegment(path: string, context: DumpContext, output: OutputBuffer): Promise<void> {
  const { given, io } = context
  const decode = chooseDecoder(given)
  const showsEachRecord = given['print-data-log'] || given['deep-iteration'] || decode !== undefined
  const printRecords = createRecordPrinter(context, decode)
  const bytesMax = given['max-bytes'] ?? Number.POSITIVE_INFINITY
  output.addText(`Log starting offset: ${Number(/^\d+/.exec(basename(path))?.[0] ?? 0)}\n`)
  let position = 0
  for (const batch of readBatches(path, bytesMax)) {
    if (typeof batch === 'number') {
      const invalidBytes = batch
      if (invalidBytes > 0) io.printError(`Found ${invalidBytes} invalid bytes at the end of ${basename(path)}`)
      break
    }
    output.addText(formatBatchLine(batch, position))
    position += batch.length
    if (showsEachRecord) printRecords(batch, output)
    if (output.isFull) await output.flush()
  }
}

const chunkBytes = 8 * 1024 * 1024
/** A batch starts with its base offset and its length, which are enough to know its size. */
const prefixBytes = 12

/** Yields the complete batches in order. The last item is a number: the count of invalid bytes after them. */
function* readBatches(path: string, bytesMax: number): Generator<Uint8Array | number> {
  const file = openFile(path)
  try {
    const end = Math.min(fstatSync(file).size, bytesMax)
    let chunk = Buffer.alloc(0)
    let chunkPosition = 0
    // Returns bytes from the current chunk, after reading a new chunk if they are not all in it.
    const readRange = (from: number, length: number): Uint8Array => {
      if (from < chunkPosition || from + length > chunkPosition + chunk.length) {
        chunk = Buffer.allocUnsafe(Math.min(Math.max(length, chunkBytes), end - from))
        chunkPosition = from
        chunk = chunk.subarray(0, readSync(file, chunk, 0, chunk.length, from))
      }
      return chunk.subarray(from - chunkPosition, from - chunkPosition + length)
    }
    let position = 0
    while (position + batchHeaderBytes <= end) {
      const size = batchSizeBytes(readRange(position, prefixBytes), 0)
      if (size < batchHeaderBytes || position + size > end) break
      yield readRange(position, size)
      position += size
    }
    // `--max-bytes` may end in the middle of a valid batch, so the remainder does not count as invalid then.
    yield bytesMax === Number.POSITIVE_INFINITY ? end - position : 0
  } finally {
    closeSync(file)
  }
}

function openFile(path: string): number {
  try {
    return openSync(path, 'r')
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    throw new CommandFailure(`cannot read ${path}: ${code === 'ENOENT' ? 'there is no such file' : message}`)
  }
}

/** The functions that read a header field take the position of the batch in its buffer, which is always 0 in this file. */
function formatBatchLine(batch: Uint8Array, position: number): string {
  const header = readBatchHeader(batch)
  const deleteHorizon = batchHasDeleteHorizon(batch, 0) ? `OptionalLong[${header.baseTimestampMs}]` : 'OptionalLong.empty'
  const values: (readonly [string, string | number | boolean])[] = [
    ['baseOffset', header.baseOffset],
    ['lastOffset', batchLastOffset(batch, 0)],
    ['count', header.recordCount],
    ['baseSequence', header.baseSequence],
    ['lastSequence', batchLastSequence(batch, 0)],
    ['producerId', header.producerId],
    ['producerEpoch', header.producerEpoch],
    ['partitionLeaderEpoch', header.leaderEpoch],
    ['isTransactional', batchIsTransactional(batch, 0)],
    ['isControl', batchIsControl(batch, 0)],
    ['deleteHorizonMs', deleteHorizon],
    ['position', position],
    [nameTimestampType(batch), header.maxTimestampMs],
    ['size', batch.length],
    ['magic', header.magic],
    ['compresscodec', batchCompression(batch, 0) ?? 'unknown'],
    ['crc', header.crc],
    ['isvalid', batchCrcIsValid(batch, 0, crc32c)],
  ]
  return `${values.map(([name, value]) => `${name}: ${value}`).join(' ')}\n`
}

const nameTimestampType = (batch: Uint8Array): string => (batchIsLogAppendTime(batch, 0) ? 'LogAppendTime' : 'CreateTime')

const decodeUtf8 = (bytes: Uint8Array): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8')

function createRecordPrinter({ given, io }: DumpContext, decode: ReturnType<typeof chooseDecoder>) {
  const hidesMetadata = given['skip-record-metadata']
  const printsData = given['print-data-log'] || decode !== undefined
  return (batch: Uint8Array, output: OutputBuffer): void => {
    const isControl = batchIsControl(batch, 0)
    if (isControl && hidesMetadata) return
    const timestampType = nameTimestampType(batch)
    for (const record of recordsOf(batch, nodeCompression)) {
      const { key, value, offset, timestampMs, sequence, headers } = record
      const sizes = `keySize: ${key?.length ?? -1} valueSize: ${value?.length ?? -1} sequence: ${sequence}`
      const headerKeys = headers.map(it => it.key).join(',')
      const parts = hidesMetadata
        ? ['|']
        : [`| offset: ${offset} ${timestampType}: ${timestampMs} ${sizes} headerKeys: [${headerKeys}]`]
      if (isControl) parts.push(formatControlRecord(key, value))
      else if (printsData) {
        const decoded =
          decode === undefined ? { key: key && decodeUtf8(key), value: value && decodeUtf8(value) } : decode(key, value, offset)
        if (decoded === undefined) io.printError(`the record at offset ${offset} is of a type that is not supported`)
        if (typeof decoded?.key === 'string') parts.push(`key: ${decoded.key}`)
        if (typeof decoded?.value === 'string') parts.push(`payload: ${decoded.value}`)
      }
      output.addText(`${parts.join(' ')}\n`)
    }
  }
}

interface DecodedTexts {
  readonly key: string | null
  readonly value: string | null
}
/** Returns undefined for a record of an unknown type. */
type DecodeRecord = (key: Uint8Array | null, value: Uint8Array | null, offset: number) => DecodedTexts | undefined

type ReadRecord = (key: Uint8Array, value: Uint8Array | null) => { readonly key: unknown; readonly value: unknown } | undefined

const readLeadingInt16 = (bytes: Uint8Array): number => Buffer.from(bytes).readInt16BE(0)

/** In the records of coordinators, a key starts with its type, and a value with its version. */
const createCoordinatorDecoder =
  (read: ReadRecord): DecodeRecord =>
  (key, value) => {
    const record = key === null || key.length < 2 ? undefined : read(key, value)
    if (record === undefined || key === null) return undefined
    return {
      key: `{"type":"${readLeadingInt16(key)}","data":${recordJson(record.key)}}`,
      value: value === null ? '<DELETE>' : `{"version":"${readLeadingInt16(value)}","data":${recordJson(record.value)}}`,
    }
  }

/** Kafka prints `PartitionChangeRecord` as PARTITION_CHANGE_RECORD. */
const metadataDecoder: DecodeRecord = (_, value) => {
  if (value === null) return undefined
  const { type, version, data } = decodeVersionedRecord(value)
  const name = type.replace(/(?<!^)([A-Z])/g, '_$1').toUpperCase()
  return { key: null, value: `{"type":"${name}","version":${version},"data":${recordJson(data)}}` }
}

const remoteLogDecoder: DecodeRecord = (_, value, offset) => {
  try {
    return { key: null, value: remoteLogMetadataText(value ?? new Uint8Array(0)) }
  } catch (error) {
    return { key: null, value: `Error at offset ${offset}, skipping. ${(error as Error).message}` }
  }
}

const decoders = {
  'remote-log-metadata-decoder': remoteLogDecoder,
  'offsets-decoder': createCoordinatorDecoder(decodeGroupRecord),
  'transaction-log-decoder': createCoordinatorDecoder(decodeTransactionRecord),
  'share-group-state-decoder': createCoordinatorDecoder(decodeShareRecord),
  'cluster-metadata-decoder': metadataDecoder,
}

function chooseDecoder(given: Readonly<Record<keyof typeof decoders, boolean>>): DecodeRecord | undefined {
  const names = (Object.keys(decoders) as (keyof typeof decoders)[]).filter(name => given[name])
  if (names.length > 1) throw new UsageFailure(`Only one of these may be used: ${names.map(name => `--${name}`).join(', ')}`)
  return names[0] === undefined ? undefined : decoders[names[0]]
}

/** Control records of the metadata quorum, by type. */
const quorumRecordFormatters = {
  2: (value: Uint8Array) => `LeaderChange: ${recordJson(decodeControlValue(leaderChange, value))}`,
  3: (value: Uint8Array) => `SnapshotHeader ${recordJson(decodeControlValue(snapshotHeaderRecord, value))}`,
  4: (value: Uint8Array) => `SnapshotFooter ${recordJson(decodeControlValue(snapshotFooterRecord, value))}`,
  5: (value: Uint8Array) => `KRaftVersion ${recordJson(decodeControlValue(kraftVersionRecord, value))}`,
  6: (value: Uint8Array) => `KRaftVoters ${recordJson(decodeControlValue(votersRecord, value))}`,
} as const

/** Formats a transaction marker, or a control record of the metadata quorum. */
function formatControlRecord(key: Uint8Array | null, value: Uint8Array | null): string {
  const type = controlTypeOf(key)
  if (type === controlTypes.abort || type === controlTypes.commit)
    return `endTxnMarker: ${type === controlTypes.commit ? 'COMMIT' : 'ABORT'} coordinatorEpoch: ${coordinatorEpochOf(value)}`
  const format =
    type !== undefined && type in quorumRecordFormatters
      ? quorumRecordFormatters[type as keyof typeof quorumRecordFormatters]
      : undefined
  return format === undefined || value === null ? `controlType: UNKNOWN(${type})` : format(value)
}
