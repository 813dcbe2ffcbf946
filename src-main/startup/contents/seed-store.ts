// Holds the encoded seed records from the time they are prepared. Their bytes go to a temporary file, and only their ids stay in memory.
import { randomUUID } from 'node:crypto'
import { closeSync, openSync, readSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { writeFailure } from '../../base/files/file-errors.ts'
import { discardPathSync } from '../../base/files/file-operations.ts'
import { KeyTable } from '../../records/keys/key-table.ts'
import type { SerializedRecord } from '../../records/produce/encode-record.ts'
import type { SeedRecord } from '../../settings/project/cluster-description.ts'
import type { SchemaIds } from './declared-schemas.ts'

/** What the records of a file or a generator have in common. Each inline record has its own. */
export interface SeedSource {
  /** `line` is that of the record in its seed file. */
  readonly locate: (line: number) => string | undefined
  readonly partition: number | null
  /** Whether the bytes may depend on when and where they are seeded. */
  readonly hasPlaceholders: boolean
  readonly isTable?: boolean
  readonly fixedParts?: SeedRecord['fixedParts']
}

export interface EncodedSeed extends SerializedRecord {
  /** Its position among the topic's seed records. */
  readonly index: number
  readonly source: SeedSource
  readonly line: number
  /** Whether a declared schema has encoded the key or the value. */
  readonly hasDeclaredSchema: Readonly<Record<'key' | 'value', boolean>>
}

/**
 * The seed records of a topic, in the file's order.
 *
 * A record's *id* is a hash of the topic and its source text, followed by its *occurrence*, a number that tells equal records apart. It does
 * not depend on where the record is declared, or on its schema. Ids are stored, so a change to their definition would seed everything again.
 */
export interface SeedList extends Iterable<EncodedSeed> {
  readonly count: number
  read(index: number): EncodedSeed
  formatId(index: number): string
  findIndex(id: string): number | undefined
}

/** An id has only the start of the hash, in Base64. */
const seedHashBytes = 9
const hashChars = 12

/** A stored record has its source, its line and its number of headers, then its parts: key, value, and each header's name and value. */
const recordHeadBytes = 12
/** A part has its length, the index of the declared schema that has encoded it, and its bytes. */
const partHeadBytes = 8
const none = -1

export class SeedStore {
  /** Written into the records as they are read, because they are encoded before their schemas are registered. */
  schemaIds: SchemaIds = []
  /** Numbers the records. The occurrence takes the place of the partition, and `versions` counts them at the first. */
  readonly #ids: KeyTable
  /** Where each record starts in the spool, and where the last one ends. */
  readonly #positions: Float64Array
  readonly #sources: SeedSource[] = []
  readonly #spool = new Spool()

  constructor(recordsMax: number) {
    this.#ids = new KeyTable({ keysMax: recordsMax, keyBytesMax: Number.POSITIVE_INFINITY }, 0)
    this.#positions = new Float64Array(recordsMax + 1)
  }

  get count(): number {
    return this.#ids.count
  }

  /** Starts the next record, and returns its occurrence. `write` must follow. */
  addId(hash: Uint8Array): number {
    const first = this.#ids.findOrAdd(1, hash, 0, seedHashBytes)
    const occurrence = (this.#ids.versions[first]! += 1)
    if (occurrence > 1) this.#ids.findOrAdd(occurrence, hash, 0, seedHashBytes)
    return occurrence
  }

  /** `schemaIndexes` has the parts that a declared schema has encoded. */
  write(record: SerializedRecord, source: SeedSource, line: number, schemaIndexes: ReadonlyMap<Uint8Array, number>): void {
    if (this.#sources.at(-1) !== source) this.#sources.push(source)
    const parts = [record.key, record.value]
    for (const { key, value } of record.headers) parts.push(Buffer.from(key), value)
    const length = parts.reduce((sum, it) => sum + partHeadBytes + (it?.length ?? 0), recordHeadBytes)
    const bytes = this.#spool.append(length)
    bytes.writeInt32LE(this.#sources.length - 1, 0)
    bytes.writeInt32LE(line, 4)
    let at = bytes.writeInt32LE(record.headers.length, 8)
    for (const part of parts) {
      at = bytes.writeInt32LE(part?.length ?? none, at)
      at = bytes.writeInt32LE((part && schemaIndexes.get(part)) ?? none, at)
      if (part === null) continue
      bytes.set(part, at)
      at += part.length
    }
    this.#positions[this.count] = this.#positions[this.count - 1]! + length
  }

  /** Returns the records that have been added since the store had `first` records. */
  listFrom(first: number): SeedList {
    const count = this.count - first
    const read = (index: number) => this.#read(first + index, index)
    return {
      count,
      read,
      formatId: index =>
        `${Buffer.from(this.#ids.key(first + index)!).toString('base64url')}${this.#ids.partitions[first + index]}`,
      findIndex: id => {
        const index = this.#ids.find(Number(id.slice(hashChars)), Buffer.from(id.slice(0, hashChars), 'base64url')) - first
        return index >= 0 && index < count ? index : undefined
      },
      *[Symbol.iterator]() {
        for (let index = 0; index < count; index += 1) yield read(index)
      },
    }
  }

  #read(number: number, index: number): EncodedSeed {
    const bytes = this.#spool.read(this.#positions[number]!, this.#positions[number + 1]!)
    let at = recordHeadBytes
    const readPart = (): Buffer | null => {
      const length = bytes.readInt32LE(at)
      const schemaIndex = bytes.readInt32LE(at + 4)
      at += partHeadBytes
      if (length === none) return null
      const part = bytes.subarray(at, (at += length))
      if (schemaIndex !== none) part.writeInt32BE(this.schemaIds[schemaIndex] ?? 0, 1)
      return part
    }
    const isNextPartEncoded = () => bytes.readInt32LE(at + 4) !== none
    const hasKeySchema = isNextPartEncoded()
    const key = readPart()
    const hasDeclaredSchema = { key: hasKeySchema, value: isNextPartEncoded() }
    const value = readPart()
    const headers = []
    while (headers.length < bytes.readInt32LE(8)) headers.push({ key: String(readPart()), value: readPart() })
    const source = this.#sources[bytes.readInt32LE(0)]!
    return { index, source, line: bytes.readInt32LE(4), hasDeclaredSchema, key, value, headers }
  }
}

/** Smaller seeds need no file. */
const tailBytes = 4_194_304
const readAheadBytes = 16_384

/** A test cluster reads its seeds at every reset, so a spool has no last use at which its file could be closed. */
const openFiles = new FinalizationRegistry<number>(closeSync)

/** Bytes that are first appended, and then read in any order. Reads are synchronous, because a promise per record would cost more. */
class Spool {
  #file: number | undefined
  #fileBytes = 0
  /** What follows the bytes of the file. */
  #tail = Buffer.allocUnsafeSlow(tailBytes)
  #usedTailBytes = 0
  #window = { from: 0, bytes: Buffer.alloc(0) }

  /** Returns the new bytes, which must be filled before the next call. */
  append(length: number): Buffer {
    if (this.#usedTailBytes + length > this.#tail.length) this.#flush()
    if (length > this.#tail.length) this.#tail = Buffer.allocUnsafeSlow(length)
    return this.#tail.subarray(this.#usedTailBytes, (this.#usedTailBytes += length))
  }

  /** Reads what one call has appended. */
  read(from: number, to: number): Buffer {
    if (from >= this.#fileBytes) return this.#tail.subarray(from - this.#fileBytes, to - this.#fileBytes)
    if (from < this.#window.from || to > this.#window.from + this.#window.bytes.length) {
      const bytes = Buffer.allocUnsafeSlow(Math.max(to - from, readAheadBytes))
      const length = readSync(this.#file!, bytes, 0, bytes.length, from)
      if (length < to - from) throw new Error('the temporary file of the seed records is incomplete')
      this.#window = { from, bytes: bytes.subarray(0, length) }
    }
    return this.#window.bytes.subarray(from - this.#window.from, to - this.#window.from)
  }

  #flush(): void {
    try {
      this.#file ??= this.#openFile()
      writeFileSync(this.#file, this.#tail.subarray(0, this.#usedTailBytes))
    } catch (error) {
      throw writeFailure(error, `cannot save the seed records in ${tmpdir()}`)
    }
    this.#fileBytes += this.#usedTailBytes
    this.#usedTailBytes = 0
  }

  /** The file is unlinked at once, so the system frees its space even if the process is killed. */
  #openFile(): number {
    const path = join(tmpdir(), `.brokerbench-seeds-${randomUUID()}`)
    const file = openSync(path, 'wx+', 0o600)
    openFiles.register(this, file)
    discardPathSync(path)
    return file
  }
}
