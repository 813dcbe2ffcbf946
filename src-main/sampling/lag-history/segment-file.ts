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

/** A section's entry in the header. */
interface SectionLocation {
  /** The position of the section's first series. */
  readonly start: number
  readonly indexStart: number
  readonly indexLength: number
}

/** A series' entry in the index. Its position is the section's `start` plus the lengths of all frames before it. */
interface IndexEntry {
  readonly keyHash: number
  readonly frameLength: number
}

/** The order of a section's fields in the header. */
const sectionField = { start: 0, indexStart: 1, indexLength: 2 } as const
const sectionFieldBytes = 8
const sectionBytes = Object.keys(sectionField).length * sectionFieldBytes
const headerBytes = frameHeaderBytes + seriesKinds.length * sectionBytes
const indexEntryBytes = 8
/** Series are read and written in chunks of about this size. */
const chunkBytes = 65_536

const hashKey = (key: string): number => xxh32(Buffer.from(key))

// Writing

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

async function writeSections(file: FileHandle, segment: LagSegment, pause: YieldPoint): Promise<void> {
  const output = new BufferedOutput(file)
  // The header is only known at the end, so a placeholder reserves its space.
  output.append(new Uint8Array(headerBytes))
  const sections: SectionLocation[] = []
  for (const kind of seriesKinds) sections.push(await writeSection(output, segment.scan(kind), pause))
  await output.flush()
  await file.write(encodeHeader(sections), /* offset */ 0, headerBytes, /* position */ 0)
}

async function writeSection(
  output: BufferedOutput,
  allSeries: AsyncIterable<Series>,
  pause: YieldPoint,
): Promise<SectionLocation> {
  const start = output.position
  const indexEntries: IndexEntry[] = []
  for await (const series of allSeries) {
    const frame = encodeFrame(writer => writeSeries(writer, series))
    indexEntries.push({ keyHash: hashKey(series.key), frameLength: frame.length })
    output.append(frame)
    if (output.isFull) {
      await output.flush()
      await pause()
    }
  }
  const indexStart = output.position
  const index = encodeIndex(indexEntries)
  output.append(index)
  return { start, indexStart, indexLength: index.length }
}

/** Collects small frames, so that they are written in chunks. */
class BufferedOutput {
  /** The position in the file at which the next frame will be. */
  position = 0
  readonly #file: FileHandle
  readonly #unwrittenFrames: Uint8Array[] = []
  #writtenBytes = 0

  constructor(file: FileHandle) {
    this.#file = file
  }

  get isFull(): boolean {
    return this.position - this.#writtenBytes >= chunkBytes
  }

  append(frame: Uint8Array): void {
    this.#unwrittenFrames.push(frame)
    this.position += frame.length
  }

  flush(): Promise<void> {
    this.#writtenBytes = this.position
    return this.#file.writeFile(Buffer.concat(this.#unwrittenFrames.splice(0)))
  }
}

const toSignedInt32 = (value: number): number => value | 0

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

// Reading

interface Section {
  readonly file: FileHandle
  /** The position of the first series. */
  readonly start: number
  readonly index: Uint8Array
}

/** Reads a segment file on demand. Damaged parts are reported and skipped, and so appear as gaps. */
export function openSegmentFile(path: string, onDamage: () => void): LagSegment {
  return {
    async find(kind, keys) {
      const seriesByKey = new Map<string, Uint8Array>()
      const hashes = new Set(keys.map(hashKey))
      const candidates = readSection(path, kind, section => readFramesByHash(section, hashes), onDamage)
      // The keys are compared too, because another key may have the same hash.
      for await (const { key, bytes } of candidates) if (keys.includes(key)) seriesByKey.set(key, bytes)
      return seriesByKey
    },
    scan: kind => readSection(path, kind, readAllFrames, onDamage),
  }
}

/** Opens the file, finds the section of one kind, and yields the series in the frames that `readFrames` picks from it. */
async function* readSection(
  path: string,
  kind: SeriesKind,
  readFrames: (section: Section) => AsyncIterable<Uint8Array>,
  onDamage: () => void,
): AsyncGenerator<Series, void> {
  const file = await openUnlessDeleted(path)
  if (file === undefined) return
  try {
    const header = decodeOrReport(await readAt(file, 0, headerBytes), onDamage)
    if (header === undefined) return
    const { start, indexStart, indexLength } = findSection(header, kind)
    const index = decodeOrReport(await readAt(file, indexStart, indexLength), onDamage)
    if (index === undefined) return
    for await (const frame of readFrames({ file, start, index })) {
      const payload = decodeOrReport(frame, onDamage)
      if (payload !== undefined) yield readSeries(new Reader(payload))
    }
  } finally {
    await file.close()
  }
}

/** Returns the content of a frame, or undefined if its length or checksum is wrong. */
function decodeOrReport(frame: Uint8Array, onDamage: () => void): Uint8Array | undefined {
  const payload = decodeFrame(frame, /* position */ 0)
  if (payload === undefined) onDamage()
  return payload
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

const readKeyHash = (index: Uint8Array, entryStart: number): number => getUint32(index, entryStart)
const readFrameLength = (index: Uint8Array, entryStart: number): number => getUint32(index, entryStart + 4)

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
