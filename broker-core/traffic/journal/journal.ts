import { crc32, murmur2 } from '../../kafka/base/bytes/hashes.ts'
import type { RecordCursor } from '../../kafka/records/record-reader.ts'
import { holdBytes } from './request-hold.ts'

export const entryKinds = { produce: 0, fetch: 1, commit: 2, commitTransaction: 3, abortTransaction: 4, assignment: 5 } as const

/** One thing that a client did during a scenario. A record that is resent gets one entry per attempt. */
export interface JournalEntry {
  readonly kind: number
  /** 1 unless the request came from the scenario's feed or another client of Brokerbench itself. */
  readonly isApplication: number
  readonly broker: number
  /** Topics, groups and members are stored as their `nameHash`, or 0. */
  readonly topic: number
  readonly group: number
  readonly member: number
  readonly partition: number
  /** The acknowledged offset (or -1), the first fetched offset, or the committed offset. */
  readonly offset: number
  /** The number of fetched offsets. */
  readonly count: number
  readonly checksum: number
  /** The checksum of a produced record's key, or -1. */
  readonly key: number
  readonly timestamp: number
  readonly acks: number
  /** The producer id and epoch within a transaction, or -1. */
  readonly producer: number
  /** The error code of the response, or `unanswered`. */
  readonly code: number
  readonly answeredMs: number
  /** When the request arrived. Fetches and assignments are recorded with their response. */
  readonly atMs: number
}

export const unanswered = -1_000

export const emptyEntry: JournalEntry = {
  kind: entryKinds.produce,
  isApplication: 1,
  broker: 0,
  topic: 0,
  group: 0,
  member: 0,
  partition: -1,
  offset: -1,
  count: 0,
  checksum: 0,
  key: -1,
  timestamp: 0,
  acks: -1,
  producer: -1,
  code: unanswered,
  answeredMs: 0,
  // Written last, so that a reader can tell a complete entry by its time.
  atMs: 0,
}

const fields = Object.keys(emptyEntry) as (keyof JournalEntry)[]
const offsetAt = fields.indexOf('offset')
const codeAt = fields.indexOf('code')
const answeredAt = fields.indexOf('answeredMs')

const cells = { entries: 0, namesEnd: 1, produced: 2, consumed: 3 }
const cellsBytes = 16
const namesBytes = 262_144
const entriesAt = holdBytes + cellsBytes + namesBytes

export const journalBytes = (entriesMax: number): number => entriesAt + entriesMax * fields.length * 8
export const nameHash = (name: string): number => murmur2(new TextEncoder().encode(name))

export const producerOf = (id: number, epoch: number): number => id * 2 ** 16 + epoch
export const producerIdOf = (producer: number): number => Math.floor(producer / 2 ** 16)

/** A 53-bit hash. */
export const checksumOf = (bytes: Uint8Array): number => (crc32(bytes) >>> 0) * 2 ** 21 + (murmur2(bytes) >>> 11)

/** Covers key and value only. Clients change the other fields when they resend a record, and brokers may recompress a batch. */
export const recordChecksum = ({ bytes, keyAt, valueAt, valueLength }: RecordCursor): number =>
  checksumOf(bytes.subarray(keyAt, valueAt + Math.max(0, valueLength)))

/**
 * Stores entries in memory shared by all brokers and their host, so that they survive a broker and have one order across the cluster.
 * On overflow, further entries are dropped.
 */
export class Journal {
  readonly #cells: Int32Array
  readonly #names: Uint8Array
  readonly #rows: Float64Array
  readonly #capacity: number
  readonly #hashes = new Map<string, number>()
  readonly #settled: JournalEntry[] = []

  constructor(memory: ArrayBufferLike) {
    this.#cells = new Int32Array(memory, holdBytes, cellsBytes / 4)
    this.#names = new Uint8Array(memory, holdBytes + cellsBytes, namesBytes)
    this.#rows = new Float64Array(memory, entriesAt)
    this.#capacity = this.#rows.length / fields.length
  }

  get hasOverflowed(): boolean {
    return Atomics.load(this.#cells, cells.entries) > this.#capacity
  }

  /** How many records were acknowledged to any producer. */
  get produced(): number {
    return Atomics.load(this.#cells, cells.produced)
  }

  /** How many records applications have fetched. */
  get consumed(): number {
    return Atomics.load(this.#cells, cells.consumed)
  }

  /** In order of arrival. Skips entries that a broker is still writing. */
  entries(): JournalEntry[] {
    const length = Math.min(Atomics.load(this.#cells, cells.entries), this.#capacity)
    const all = Array.from({ length }, (_, row) => this.#settled[row] ?? this.#read(row))
    return all.filter(({ atMs }) => atMs !== 0)
  }

  /** Returns the row of the entry, or -1 if the memory is full. */
  add(entry: JournalEntry): number {
    const row = Atomics.add(this.#cells, cells.entries, 1)
    if (row >= this.#capacity) return -1
    for (const [index, field] of fields.entries()) this.#rows[row * fields.length + index] = entry[field]
    if (entry.kind === entryKinds.fetch) Atomics.add(this.#cells, cells.consumed, entry.count)
    return row
  }

  /** `offset` is given only for a produced record that was acknowledged. */
  answer(row: number, code: number, atMs: number, offset?: number): void {
    if (row < 0) return
    if (offset !== undefined) {
      this.#rows[row * fields.length + offsetAt] = offset
      Atomics.add(this.#cells, cells.produced, 1)
    }
    this.#rows[row * fields.length + answeredAt] = atMs
    this.#rows[row * fields.length + codeAt] = code
  }

  /** Returns the hash of a name, and stores the name for `names` while there is room. */
  intern(name: string): number {
    const known = this.#hashes.get(name)
    if (known !== undefined) return known
    const bytes = new TextEncoder().encode(`${name}\0`)
    const at =
      Atomics.load(this.#cells, cells.namesEnd) < namesBytes ? Atomics.add(this.#cells, cells.namesEnd, bytes.length) : -1
    if (at >= 0 && at + bytes.length <= namesBytes) {
      this.#names.set(bytes, at)
      this.#hashes.set(name, nameHash(name))
    }
    return nameHash(name)
  }

  names(): ReadonlyMap<number, string> {
    const text = new TextDecoder().decode(this.#names.slice(0, Atomics.load(this.#cells, cells.namesEnd)))
    return new Map(text.split('\0').map(name => [nameHash(name), name]))
  }

  #read(row: number): JournalEntry {
    const entry = { ...emptyEntry }
    // The reverse of the order of writing.
    for (let index = fields.length - 1; index >= 0; index -= 1)
      entry[fields[index] as keyof JournalEntry] = this.#rows[row * fields.length + index] ?? 0
    if (entry.atMs !== 0 && entry.answeredMs !== 0 && entry.code !== unanswered && (entry.code !== 0 || entry.offset >= 0))
      this.#settled[row] = entry
    return entry
  }
}
