// The journal records what clients do during a failure scenario (produce, fetch, commit and so on), so that the scenario can be judged.
// It lives in shared memory, which has four sections: bytes reserved for request-hold.ts, four counters, the names of topics, groups and
// members, and the entries. Each entry is a row of 64-bit floats, which is why all of its fields are numbers.
import { crc32, murmur2 } from '../../kafka/base/bytes/hashes.ts'
import type { RecordCursor } from '../../kafka/records/record-reader.ts'
import { holdBytes } from './request-hold.ts'

export const entryKinds = { produce: 0, fetch: 1, commit: 2, commitTransaction: 3, abortTransaction: 4, assignment: 5 } as const

/** One thing that a client did during a scenario. A record that is resent gets one entry per attempt. */
export interface JournalEntry {
  /** One of `entryKinds`. */
  readonly kind: number
  /** 1 for the application under test. 0 for Brokerbench's own clients, such as the one that produces the scenario's input. */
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
  /** The `recordChecksum` of a produced record. */
  readonly checksum: number
  /** The checksum of a produced record's key, or -1. */
  readonly key: number
  readonly timestamp: number
  readonly acks: number
  /** The producer id and epoch, packed by `producerOf`. -1 outside of a transaction. */
  readonly producer: number
  /** The error code of the response, or `unanswered`. */
  readonly code: number
  /** When the response was sent; 0 until then. */
  readonly answeredMs: number
  /** When the request arrived. Fetches and assignments are recorded with their response. */
  readonly atMs: number
}

export const unanswered = -1_000

/** The default values. The order of these fields is also the order of the columns in a row. */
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
const offsetColumn = fields.indexOf('offset')
const codeColumn = fields.indexOf('code')
const answeredMsColumn = fields.indexOf('answeredMs')

/** The index of each 32-bit counter. `namesEnd` is the number of bytes used by names. */
const counterIndex = { entries: 0, namesEnd: 1, produced: 2, consumed: 3 }
const countersBytes = 16
const namesBytes = 262_144
const entriesStart = holdBytes + countersBytes + namesBytes

export const journalBytes = (entriesMax: number): number => entriesStart + entriesMax * fields.length * 8
export const nameHash = (name: string): number => murmur2(new TextEncoder().encode(name))

/** Packs a producer id and its epoch into one number. */
export const producerOf = (id: number, epoch: number): number => id * 2 ** 16 + epoch
export const producerIdOf = (producer: number): number => Math.floor(producer / 2 ** 16)

/** A 53-bit hash. */
export const checksumOf = (bytes: Uint8Array): number => (crc32(bytes) >>> 0) * 2 ** 21 + (murmur2(bytes) >>> 11)

/** Hashes only the key and the value. Clients change the other fields when they resend a record, and brokers may recompress a batch. */
export const recordChecksum = ({ bytes, keyAt, valueAt, valueLength }: RecordCursor): number =>
  checksumOf(bytes.subarray(keyAt, valueAt + Math.max(0, valueLength)))

/**
 * Stores entries in memory shared by all brokers and the thread that runs them, so that they survive a broker and have one order
 * across the cluster. On overflow, further entries are dropped.
 */
export class Journal {
  readonly #counters: Int32Array
  readonly #names: Uint8Array
  readonly #rows: Float64Array
  readonly #capacity: number
  /** The names that this instance has already stored. */
  readonly #hashesByName = new Map<string, number>()
  /** A cache of the entries that can no longer change, by row. */
  readonly #finalEntries: JournalEntry[] = []

  constructor(memory: ArrayBufferLike) {
    this.#counters = new Int32Array(memory, holdBytes, countersBytes / 4)
    this.#names = new Uint8Array(memory, holdBytes + countersBytes, namesBytes)
    this.#rows = new Float64Array(memory, entriesStart)
    this.#capacity = this.#rows.length / fields.length
  }

  get hasOverflowed(): boolean {
    return Atomics.load(this.#counters, counterIndex.entries) > this.#capacity
  }

  /** How many records were acknowledged to any producer. */
  get produced(): number {
    return Atomics.load(this.#counters, counterIndex.produced)
  }

  /** How many records applications have fetched. */
  get consumed(): number {
    return Atomics.load(this.#counters, counterIndex.consumed)
  }

  /** In order of arrival. Skips entries that a broker is still writing. */
  entries(): JournalEntry[] {
    const length = Math.min(Atomics.load(this.#counters, counterIndex.entries), this.#capacity)
    const all = Array.from({ length }, (_, row) => this.#finalEntries[row] ?? this.#read(row))
    return all.filter(({ atMs }) => atMs !== 0)
  }

  /** Returns the row of the entry, or -1 if the memory is full. */
  add(entry: JournalEntry): number {
    const row = Atomics.add(this.#counters, counterIndex.entries, 1)
    if (row >= this.#capacity) return -1
    for (const [index, field] of fields.entries()) this.#rows[row * fields.length + index] = entry[field]
    if (entry.kind === entryKinds.fetch) Atomics.add(this.#counters, counterIndex.consumed, entry.count)
    return row
  }

  /** Adds the response to the entry in `row`, unless `add` has dropped it. `offset` is given only for an acknowledged record. */
  answer(row: number, code: number, atMs: number, offset?: number): void {
    if (row < 0) return
    if (offset !== undefined) {
      this.#rows[row * fields.length + offsetColumn] = offset
      Atomics.add(this.#counters, counterIndex.produced, 1)
    }
    this.#rows[row * fields.length + answeredMsColumn] = atMs
    this.#rows[row * fields.length + codeColumn] = code
  }

  /** Returns the hash of a name, and stores the name for `names` while there is room. */
  intern(name: string): number {
    const knownHash = this.#hashesByName.get(name)
    if (knownHash !== undefined) return knownHash
    const bytes = new TextEncoder().encode(`${name}\0`)
    const isFull = Atomics.load(this.#counters, counterIndex.namesEnd) >= namesBytes
    if (isFull) return nameHash(name)
    const start = Atomics.add(this.#counters, counterIndex.namesEnd, bytes.length)
    if (start + bytes.length <= namesBytes) {
      this.#names.set(bytes, start)
      this.#hashesByName.set(name, nameHash(name))
    }
    return nameHash(name)
  }

  /** Returns the stored names by their hash. */
  names(): ReadonlyMap<number, string> {
    const text = new TextDecoder().decode(this.#names.slice(0, Atomics.load(this.#counters, counterIndex.namesEnd)))
    return new Map(text.split('\0').map(name => [nameHash(name), name]))
  }

  #read(row: number): JournalEntry {
    const entry = { ...emptyEntry }
    // A broker may be writing this row. Reading backwards gets `atMs` first: if that is set, all other fields have been written.
    for (let index = fields.length - 1; index >= 0; index -= 1)
      entry[fields[index] as keyof JournalEntry] = this.#rows[row * fields.length + index] ?? 0
    if (isFinal(entry)) this.#finalEntries[row] = entry
    return entry
  }
}

/** Whether the entry has been written completely, including all fields of its response. */
function isFinal({ atMs, answeredMs, code, offset }: JournalEntry): boolean {
  const hasResponse = answeredMs !== 0 && code !== unanswered
  const hasErrorOrOffset = code !== 0 || offset >= 0
  return atMs !== 0 && hasResponse && hasErrorOrOffset
}
