// The journal protects the current hour of the lag history against a crash. Queries read that hour (a segment) from memory.
// After each poll, whatever was added to it is appended to the journal file as one frame, a block with a length and a checksum.
import { closeSync, constants, mkdirSync, openSync, writeSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { Reader } from '../../../broker-core/kafka/base/bytes/reader.ts'
import { decodeFrame, encodeFrame, frameHeaderBytes, readSeries, writeSeries } from './frames.ts'
import { MemorySegment, type YieldPoint, type Series } from './segment.ts'
import { type SeriesKind, seriesKinds } from './series-codec.ts'

/** The segment that is being written. Its file is only read at the next start of the app. */
export interface LagJournal {
  readonly segment: MemorySegment
  /** Writes what was added to the segment, and returns false if there was nothing. If it throws, the next poll's call catches up. */
  flush(): boolean
}

export function createJournal(path: string): LagJournal {
  const newEntries: [SeriesKind, Series][] = []
  const unwrittenFrames: Uint8Array[] = []
  let writtenBytes = 0
  return {
    segment: new MemorySegment((kind, records) => newEntries.push([kind, records])),
    flush() {
      if (newEntries.length === 0) return false
      unwrittenFrames.push(encodeEntries(newEntries.splice(0)))
      mkdirSync(dirname(path), { recursive: true })
      const file = openSync(path, constants.O_WRONLY | constants.O_CREAT, 0o600)
      try {
        for (const frame of unwrittenFrames.slice()) {
          // Writing at an explicit position overwrites a partial frame, which a full disk may have left.
          writeFully(file, frame, writtenBytes)
          writtenBytes += frame.length
          unwrittenFrames.shift()
        }
      } finally {
        closeSync(file)
      }
      return true
    },
  }
}

function writeFully(file: number, bytes: Uint8Array, position: number): void {
  let done = 0
  while (done < bytes.length) done += writeSync(file, bytes, done, bytes.length - done, position + done)
}

function encodeEntries(entries: readonly (readonly [SeriesKind, Series])[]): Uint8Array {
  return encodeFrame(writer => {
    for (const [kind, records] of entries) {
      writer.int8(seriesKinds.indexOf(kind))
      writeSeries(writer, records)
    }
  })
}

/** Reads the journal of an earlier run, up to the first torn or damaged frame: later records may depend on that one. */
export async function replayJournal(path: string, pause: YieldPoint): Promise<MemorySegment> {
  const bytes = await readFile(path)
  const segment = new MemorySegment()
  let position = 0
  for (let payload = decodeFrame(bytes); payload !== undefined; payload = decodeFrame(bytes, position)) {
    const reader = new Reader(payload)
    while (reader.remaining() > 0) segment.append(seriesKinds[reader.uint8()] as SeriesKind, readSeries(reader))
    position += frameHeaderBytes + payload.length
    await pause()
  }
  return segment
}
