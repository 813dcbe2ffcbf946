// The equivalent of Kafka's `kafka-dump-log.sh`. `given` holds the values of the options.
import { basename } from 'node:path'
import { crc32c } from '../../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../../broker-core/kafka/env/node/codecs/compression.ts'
import {
  batchCompression,
  batchCrcIsValid,
  batchHasDeleteHorizon,
  batchIsControl,
  batchIsLogAppendTime,
  batchIsTransactional,
  batchLastOffset,
  batchLastSequence,
  readBatchHeader,
} from '../../../../broker-core/kafka/records/batch-header.ts'
import { recordsOf } from '../../../../broker-core/kafka/records/record-reader.ts'
import { defineCommand, type CommandContext } from '../../shell/command.ts'
import { chooseDumpDecoder, type DumpDecoder, formatDumpedControlRecord } from './dump-decoders.ts'
import { dumpIndex, isIndex } from './dump-indexes.ts'
import { readSegmentBatches } from './segment-batches.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { flag, optionalText, text, integer } from '../../shell/options.ts'
import { OutputBuffer } from '../../shell/output-buffer.ts'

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

export const dumpLog = defineCommand({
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

/** Prints a segment (`.log`) or a metadata snapshot (`.checkpoint`), which has the same format, batch by batch. */
async function dumpSegment(path: string, context: DumpContext, output: OutputBuffer): Promise<void> {
  const { given, io } = context
  const decode = chooseDumpDecoder(given)
  const showsEachRecord = given['print-data-log'] || given['deep-iteration'] || decode !== undefined
  const printRecords = createRecordPrinter(context, decode)
  const reportInvalidEnd = (byteCount: number) =>
    io.printError(`Found ${byteCount} invalid bytes at the end of ${basename(path)}`)
  // The name of a segment begins with its base offset.
  output.addText(`Log starting offset: ${Number(/^\d+/.exec(basename(path))?.[0] ?? 0)}\n`)
  let position = 0
  for (const batch of readSegmentBatches(path, given['max-bytes'], reportInvalidEnd)) {
    output.addText(formatBatchLine(batch, position))
    position += batch.length
    if (showsEachRecord) printRecords(batch, output)
    if (output.isFull) await output.flush()
  }
}

/** `position` is the batch's position in its file. The 0 in calls such as `batchLastOffset(batch, 0)` is its position in the buffer. */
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

/** Without a decoder, keys and values are printed as text. */
const decodeAsText: DumpDecoder = (key, value) => ({ key: key && decodeUtf8(key), value: value && decodeUtf8(value) })

/** Returns a function that prints a line for each record of a batch. */
function createRecordPrinter({ given, io }: DumpContext, chosenDecoder: DumpDecoder | undefined) {
  const hidesMetadata = given['skip-record-metadata']
  const printsData = given['print-data-log'] || chosenDecoder !== undefined
  const decode = chosenDecoder ?? decodeAsText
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
      if (isControl) parts.push(formatDumpedControlRecord(key, value))
      else if (printsData) {
        const decoded = decode(key, value, offset)
        if (decoded === undefined) io.printError(`the record at offset ${offset} is of a type that is not supported`)
        if (typeof decoded?.key === 'string') parts.push(`key: ${decoded.key}`)
        if (typeof decoded?.value === 'string') parts.push(`payload: ${decoded.value}`)
      }
      output.addText(`${parts.join(' ')}\n`)
    }
  }
}
