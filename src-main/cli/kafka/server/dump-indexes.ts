import { closeSync, existsSync, openSync, readSync } from 'node:fs'
import { basename } from 'node:path'
import { getInt16, getInt32, getInt64 } from '../../../../broker-core/kafka/base/bytes/big-endian.ts'
import { crc32c } from '../../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { batchHeaderBytes, batchLastOffset } from '../../../../broker-core/kafka/records/batch-header.ts'
import { decodeProducerSnapshot } from '../../../../broker-core/broker/storage/producers/producer-snapshot.ts'
import { CommandFailure } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import type { OutputBuffer } from '../../shell/output-buffer.ts'

interface IndexContext {
  readonly given: Readonly<Record<'index-sanity-check' | 'verify-index-only', boolean>>
  readonly io: CommandIo
}

type Dump = (bytes: Uint8Array, path: string, context: IndexContext, output: OutputBuffer) => void

const dumps: Readonly<Record<string, Dump>> = { index: offsetIndex, timeindex: timeIndex, txnindex: transactionIndex, snapshot }

const suffixOf = (path: string): string => basename(path).split('.').at(-1) ?? ''

export const isIndex = (path: string): boolean => Object.hasOwn(dumps, suffixOf(path))

export async function dumpIndex(path: string, context: IndexContext, output: OutputBuffer): Promise<void> {
  dumps[suffixOf(path)]?.(context.io.readFile(path), path, context, output)
}

const baseOffsetOf = (path: string): number => Number(/^\d+/.exec(basename(path))?.[0] ?? 0)

/** Returns true if only the size was to be checked. */
function isChecked(bytes: Uint8Array, entryBytes: number, path: string, { given }: IndexContext, output: OutputBuffer): boolean {
  if (!given['index-sanity-check']) return false
  if (bytes.length % entryBytes !== 0)
    throw new CommandFailure(`${path} is damaged: ${bytes.length} bytes are not a whole number of entries`)
  output.addText(`${path} passed sanity check.\n`)
  return true
}

const offsetEntryBytes = 8

function offsetIndex(bytes: Uint8Array, path: string, context: IndexContext, output: OutputBuffer): void {
  if (isChecked(bytes, offsetEntryBytes, path, context, output)) return
  const baseOffset = baseOffsetOf(path)
  const segment = path.replace(/\.index$/, '.log')
  const wrong: string[] = []
  for (let at = 0; at + offsetEntryBytes <= bytes.length; at += offsetEntryBytes) {
    const offset = baseOffset + getInt32(bytes, at)
    const position = getInt32(bytes, at + 4)
    // A file that is still being written ends with zeros.
    if (at > 0 && offset === baseOffset) break
    const found = lastOffsetAt(segment, position)
    if (found !== undefined && found !== offset) wrong.push(`  Index offset: ${offset}, log offset: ${found}`)
    if (!context.given['verify-index-only']) output.addText(`offset: ${offset} position: ${position}\n`)
  }
  if (wrong.length > 0) context.io.printError([`Mismatches in :${path}`, ...wrong].join('\n'))
}

/** The last offset of the batch at this position; undefined if the segment is missing. */
function lastOffsetAt(segment: string, position: number): number | undefined {
  if (!existsSync(segment)) return undefined
  const file = openSync(segment, 'r')
  try {
    const header = new Uint8Array(batchHeaderBytes)
    return readSync(file, header, 0, header.length, position) === header.length ? batchLastOffset(header, 0) : -1
  } finally {
    closeSync(file)
  }
}

const timeEntryBytes = 12

function timeIndex(bytes: Uint8Array, path: string, context: IndexContext, output: OutputBuffer): void {
  if (isChecked(bytes, timeEntryBytes, path, context, output)) return
  for (let at = 0; at + timeEntryBytes <= bytes.length; at += timeEntryBytes) {
    const timestampMs = getInt64(bytes, at)
    const offset = baseOffsetOf(path) + getInt32(bytes, at + 8)
    if (at > 0 && timestampMs === 0) break
    if (!context.given['verify-index-only']) output.addText(`timestamp: ${timestampMs} offset: ${offset}\n`)
  }
}

const transactionEntryBytes = 34

function transactionIndex(bytes: Uint8Array, path: string, context: IndexContext, output: OutputBuffer): void {
  if (isChecked(bytes, transactionEntryBytes, path, context, output)) return
  const names = ['producerId', 'firstOffset', 'lastOffset', 'lastStableOffset']
  for (let at = 0; at + transactionEntryBytes <= bytes.length; at += transactionEntryBytes) {
    const values = names.map((name, index) => `${name}: ${getInt64(bytes, at + 2 + index * 8)}`)
    output.addText(`version: ${getInt16(bytes, at)} ${values.join(' ')}\n`)
  }
}

function snapshot(bytes: Uint8Array, path: string, _context: IndexContext, output: OutputBuffer): void {
  const entries = decodeProducerSnapshot(bytes, crc32c)
  if (entries === undefined) throw new CommandFailure(`${path} is damaged: its checksum or length is wrong`)
  for (const {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    lastTimestampMs,
    currentTransactionFirstOffset,
    batches,
  } of entries) {
    const first = currentTransactionFirstOffset < 0 ? 'OptionalLong.empty' : `OptionalLong[${currentTransactionFirstOffset}]`
    const who = `producerId: ${producerId} producerEpoch: ${producerEpoch} coordinatorEpoch: ${coordinatorEpoch}`
    output.addText(`${who} currentTxnFirstOffset: ${first} lastTimestamp: ${lastTimestampMs} `)
    const last = batches.at(-1)
    if (last !== undefined) {
      const sequences = `firstSequence: ${last.lastSequence - last.offsetDelta} lastSequence: ${last.lastSequence}`
      output.addText(
        `${sequences} lastOffset: ${last.lastOffset} offsetDelta: ${last.offsetDelta} timestamp: ${last.timestampMs}`,
      )
    }
    output.addText('\n')
  }
}
