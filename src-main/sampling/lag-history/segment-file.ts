/*
 * A segment file never changes. Its first frame has, for each kind of series, the position of its first series, and the position and
 * length of its index. Each series is one frame. An index is a frame with the hash of the key and the length of each series, in their order.
 */
import { type FileHandle, open } from 'node:fs/promises'
import { getInt64, getUint32 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { xxh32 } from '../../../broker-core/kafka/base/bytes/hashes.ts'
import { Reader } from '../../../broker-core/kafka/base/bytes/reader.ts'
import { discardPath, renamePath, temporaryPathFor } from '../../base/files/file-operations.ts'
import { decodeFrame, encodeFrame, frameHeaderBytes, readSeries, writeSeries } from './frames.ts'
import type { YieldPoint, LagSegment, Series } from './segment.ts'
import { type SeriesKind, seriesKinds } from './series-codec.ts'

const sectionBytes = 24
/** The int64 fields of a section in the first frame. */
const sectionField = { start: 0, indexStart: 1, indexLength: 2 } as const
const headerBytes = frameHeaderBytes + seriesKinds.length * sectionBytes
const indexEntryBytes = 8
/** Series are read and written in chunks of about this size. */
const chunkBytes = 65_536

const hashKey = (key: string): number => xxh32(Buffer.from(key))

/** Writes atomically and durably, because the files from which the segment was made are deleted next. */
export async function writeSegmentFile(path: string, segment: LagSegment, pause: YieldPoint): Promise<void> {
  const temporary = temporaryPathFor(path)
  const file = await open(temporary, 'wx', 0o600)
  try {
    try {
      await writeSections(file, segment, pause)
      await file.sync()
    } finally {
      await file.close()
    }
    await pause()
    await renamePath(temporary, path)
  } catch (error) {
    await discardPath(temporary)
    throw error
  }
}

async function writeSections(file: FileHandle, segment: LagSegment, pause: YieldPoint): Promise<void> {
  const sections: number[] = []
  const chunk: Uint8Array[] = [new Uint8Array(headerBytes)]
  let position = headerBytes
  let writtenBytes = 0
  for (const kind of seriesKinds) {
    const entries: number[] = []
    sections.push(position)
    for await (const series of segment.scan(kind)) {
      const frame = encodeFrame(writer => writeSeries(writer, series))
      entries.push(hashKey(series.key) | 0, frame.length)
      chunk.push(frame)
      position += frame.length
      if (position - writtenBytes < chunkBytes) continue
      await file.writeFile(Buffer.concat(chunk.splice(0)))
      writtenBytes = position
      await pause()
    }
    const index = encodeFrame(writer => entries.forEach(value => writer.int32(value)))
    sections.push(position, index.length)
    chunk.push(index)
    position += index.length
  }
  await file.writeFile(Buffer.concat(chunk))
  const header = encodeFrame(writer => sections.forEach(value => writer.int64(value)))
  await file.write(header, 0, headerBytes, 0)
}

interface Section {
  readonly file: FileHandle
  /** The position of the first series. */
  readonly start: number
  readonly index: Uint8Array
}

/** Reads a segment file on demand. Damaged parts are reported and skipped, and so appear as gaps. */
export function openSegmentFile(path: string, onDamage: () => void): LagSegment {
  const verify = (bytes: Uint8Array, position = 0): Uint8Array | undefined => {
    const payload = decodeFrame(bytes, position)
    if (payload === undefined) onDamage()
    return payload
  }
  async function* read(kind: SeriesKind, select: (section: Section) => AsyncIterable<Uint8Array>): AsyncGenerator<Series, void> {
    const file = await openUnlessDeleted(path)
    if (file === undefined) return
    try {
      const header = verify(await readAt(file, 0, headerBytes))
      if (header === undefined) return
      const readField = (field: number) => getInt64(header, seriesKinds.indexOf(kind) * sectionBytes + field * 8)
      const index = verify(await readAt(file, readField(sectionField.indexStart), readField(sectionField.indexLength)))
      if (index === undefined) return
      for await (const frame of select({ file, start: readField(sectionField.start), index })) {
        const payload = verify(frame)
        if (payload !== undefined) yield readSeries(new Reader(payload))
      }
    } finally {
      await file.close()
    }
  }
  return {
    async find(kind, keys) {
      const found = new Map<string, Uint8Array>()
      for await (const { key, bytes } of read(kind, section => readFramesByHash(section, new Set(keys.map(hashKey)))))
        if (keys.includes(key)) found.set(key, bytes)
      return found
    },
    scan: kind => read(kind, readAllFrames),
  }
}

async function* readFramesByHash({ file, start, index }: Section, hashes: ReadonlySet<number>): AsyncGenerator<Uint8Array, void> {
  let position = start
  for (let entry = 0; entry < index.length; entry += indexEntryBytes) {
    const length = getUint32(index, entry + 4)
    if (hashes.has(getUint32(index, entry))) yield await readAt(file, position, length)
    position += length
  }
}

async function* readAllFrames({ file, start, index }: Section): AsyncGenerator<Uint8Array, void> {
  let position = start
  let unread: Uint8Array = new Uint8Array(0)
  for (let entry = 0; entry < index.length; entry += indexEntryBytes) {
    const length = getUint32(index, entry + 4)
    if (unread.length < length) unread = await readAt(file, position, Math.max(length, chunkBytes))
    yield unread.subarray(0, length)
    unread = unread.subarray(length)
    position += length
  }
}

async function readAt(file: FileHandle, position: number, length: number): Promise<Uint8Array> {
  const { buffer, bytesRead } = await file.read(new Uint8Array(length), 0, length, position)
  return buffer.subarray(0, bytesRead)
}

/** Retention or a reset of the cluster may delete a file after it was listed. */
async function openUnlessDeleted(path: string): Promise<FileHandle | undefined> {
  try {
    return await open(path, 'r')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
