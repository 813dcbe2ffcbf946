/*
 * Writes and reads the file of a segment: an hour or a day of the lag history. The file never changes. It consists of frames, which are
 * blocks with a length and a checksum. After the header, it has one section for each kind of series, such as 'group' or 'stalls':
 *
 *   header    one frame, with three int64 for each section: the position of its first series, and the position and length of its index
 *   section   one frame for each series, such as the samples of the group "billing", followed by the section's index
 *   index     one frame, with two int32 for each series, in their order: the hash of its key and the length of its frame
 */
import { type FileHandle, open } from 'node:fs/promises'
import { getInt64, getUint32 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { xxh32 } from '../../../broker-core/kafka/base/bytes/hashes.ts'
import { Reader } from '../../../broker-core/kafka/base/bytes/reader.ts'
import { discardPath, renamePath, temporaryPathFor } from '../../base/files/file-operations.ts'
import { decodeFrame, encodeFrame, frameHeaderBytes, readSeries, writeSeries } from './frames.ts'
import type { YieldPoint, LagSegment, Series } from './segment.ts'
import { type SeriesKind, seriesKinds } from './series-codec.ts'

/** The order of a section's fields in the header. */
const sectionField = { start: 0, indexStart: 1, indexLength: 2 } as const
const sectionFieldBytes = 8
const sectionBytes = Object.keys(sectionField).length * sectionFieldBytes
const headerBytes = frameHeaderBytes + seriesKinds.length * sectionBytes
const indexEntryBytes = 8
/** Series are read and written in chunks of about this size. */
const chunkBytes = 65_536

const hashKey = (key: string): number => xxh32(Buffer.from(key))
const toSignedInt32 = (value: number): number => value | 0
const readKeyHash = (index: Uint8Array, entryStart: number): number => getUint32(index, entryStart)
const readFrameLength = (index: Uint8Array, entryStart: number): number => getUint32(index, entryStart + 4)

/**
 * Writes atomically and durably, because the files from which the segment was made are deleted next. `pause` is awaited between steps,
 * so that other work can run.
 */
export async function writeSegmentFile(path: string, segment: LagSegment, pause: YieldPoint): Promise<void> {
  const temporaryPath = temporaryPathFor(path)
  const file = await open(temporaryPath, 'wx', 0o600)
  try {
    try {
      await writeSections(file, segment, pause)
      await file.sync()
    } finally {
      await file.close()
    }
    await pause()
    await renamePath(temporaryPath, path)
  } catch (error) {
    await discardPath(temporaryPath)
    throw error
  }
}

/** A section's entry in the header. */
type SectionLocation = Readonly<Record<keyof typeof sectionField, number>>

interface IndexEntry {
  readonly keyHash: number
  readonly frameLength: number
}

async function writeSections(file: FileHandle, segment: LagSegment, pause: YieldPoint): Promise<void> {
  const sections: SectionLocation[] = []
  // The header is only known at the end, so a placeholder reserves its space.
  const unwrittenFrames: Uint8Array[] = [new Uint8Array(headerBytes)]
  let position = headerBytes
  let writtenBytes = 0
  const addFrame = (frame: Uint8Array) => {
    unwrittenFrames.push(frame)
    position += frame.length
  }
  for (const kind of seriesKinds) {
    const start = position
    const indexEntries: IndexEntry[] = []
    for await (const series of segment.scan(kind)) {
      const frame = encodeFrame(writer => writeSeries(writer, series))
      indexEntries.push({ keyHash: hashKey(series.key), frameLength: frame.length })
      addFrame(frame)
      const isChunkFull = position - writtenBytes >= chunkBytes
      if (isChunkFull) {
        await file.writeFile(Buffer.concat(unwrittenFrames.splice(0)))
        writtenBytes = position
        await pause()
      }
    }
    const index = encodeIndex(indexEntries)
    sections.push({ start, indexStart: position, indexLength: index.length })
    addFrame(index)
  }
  await file.writeFile(Buffer.concat(unwrittenFrames))
  await file.write(encodeHeader(sections), /* offset */ 0, headerBytes, /* position */ 0)
}

function encodeIndex(entries: readonly IndexEntry[]): Uint8Array {
  return encodeFrame(writer => {
    for (const { keyHash, frameLength } of entries) {
      writer.int32(toSignedInt32(keyHash))
      writer.int32(frameLength)
    }
  })
}

function encodeHeader(sections: readonly SectionLocation[]): Uint8Array {
  return encodeFrame(writer => {
    for (const { start, indexStart, indexLength } of sections) {
      writer.int64(start)
      writer.int64(indexStart)
      writer.int64(indexLength)
    }
  })
}

function findSection(header: Uint8Array, kind: SeriesKind): SectionLocation {
  const entryStart = seriesKinds.indexOf(kind) * sectionBytes
  const readField = (field: number) => getInt64(header, entryStart + field * sectionFieldBytes)
  return {
    start: readField(sectionField.start),
    indexStart: readField(sectionField.indexStart),
    indexLength: readField(sectionField.indexLength),
  }
}

interface Section {
  readonly file: FileHandle
  /** The position of the first series. */
  readonly start: number
  readonly index: Uint8Array
}

/** Reads a segment file on demand. Damaged parts are reported and skipped, and so appear as gaps. */
export function openSegmentFile(path: string, onDamage: () => void): LagSegment {
  const decodeOrReport = (bytes: Uint8Array, position = 0): Uint8Array | undefined => {
    const payload = decodeFrame(bytes, position)
    if (payload === undefined) onDamage()
    return payload
  }
  async function* readSection(
    kind: SeriesKind,
    selectFrames: (section: Section) => AsyncIterable<Uint8Array>,
  ): AsyncGenerator<Series, void> {
    const file = await openUnlessDeleted(path)
    if (file === undefined) return
    try {
      const header = decodeOrReport(await readAt(file, 0, headerBytes))
      if (header === undefined) return
      const { start, indexStart, indexLength } = findSection(header, kind)
      const index = decodeOrReport(await readAt(file, indexStart, indexLength))
      if (index === undefined) return
      for await (const frame of selectFrames({ file, start, index })) {
        const payload = decodeOrReport(frame)
        if (payload !== undefined) yield readSeries(new Reader(payload))
      }
    } finally {
      await file.close()
    }
  }
  return {
    async find(kind, keys) {
      const seriesByKey = new Map<string, Uint8Array>()
      const hashes = new Set(keys.map(hashKey))
      // The keys are compared too, because another key may have the same hash.
      for await (const { key, bytes } of readSection(kind, section => readFramesByHash(section, hashes)))
        if (keys.includes(key)) seriesByKey.set(key, bytes)
      return seriesByKey
    },
    scan: kind => readSection(kind, readAllFrames),
  }
}

async function* readFramesByHash({ file, start, index }: Section, hashes: ReadonlySet<number>): AsyncGenerator<Uint8Array, void> {
  let position = start
  for (let entryStart = 0; entryStart < index.length; entryStart += indexEntryBytes) {
    const length = readFrameLength(index, entryStart)
    if (hashes.has(readKeyHash(index, entryStart))) yield await readAt(file, position, length)
    position += length
  }
}

async function* readAllFrames({ file, start, index }: Section): AsyncGenerator<Uint8Array, void> {
  let position = start
  let bufferedBytes: Uint8Array = new Uint8Array(0)
  for (let entryStart = 0; entryStart < index.length; entryStart += indexEntryBytes) {
    const length = readFrameLength(index, entryStart)
    // One read usually covers many frames. The next read starts at the first frame that the buffer does not hold completely.
    if (bufferedBytes.length < length) bufferedBytes = await readAt(file, position, Math.max(length, chunkBytes))
    yield bufferedBytes.subarray(0, length)
    bufferedBytes = bufferedBytes.subarray(length)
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
