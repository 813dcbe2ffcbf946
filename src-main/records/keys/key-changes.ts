// Tracks how the keys of a topic have changed between two points in time: added, changed, removed or still the same.
// A key is identified by its id in the `KeyTable`. Values are not stored, but only compared by their hashes.
import type { KeyState } from '../../contract/views/keys.ts'
import { hashBytes } from './hash-bytes.ts'
import type { KeyTable } from './key-table.ts'

const noOffset = -1

/** The state of each key of a table at an earlier point in time. Needs 17 more bytes per key. */
export class KeyChanges {
  /** The offset of each key's newest record at the earlier point in time, or `noOffset` if it had no record yet. */
  readonly offsets: Float64Array
  readonly #wasDeleted: Uint8Array
  readonly #valueHashesBefore: Int32Array
  readonly #valueHashes: Int32Array
  readonly #hashSeed: number

  constructor(keysMax: number, hashSeed: number) {
    this.offsets = new Float64Array(keysMax).fill(noOffset)
    this.#wasDeleted = new Uint8Array(keysMax)
    this.#valueHashesBefore = new Int32Array(keysMax)
    this.#valueHashes = new Int32Array(keysMax)
    this.#hashSeed = hashSeed
  }

  /**
   * Tracks the newest record of a key. `isBefore` is true for a record up to the earlier point in time. `bytes`, `at` and `length` locate
   * its value, and `length` is -1 for a tombstone.
   */
  note(id: number, offset: number, isBefore: boolean, bytes: Uint8Array, at: number, length: number): void {
    const isTombstone = length < 0
    const valueHash = isTombstone ? 0 : hashBytes(bytes, at, at + length, this.#hashSeed ^ length)
    this.#valueHashes[id] = valueHash
    if (!isBefore) return
    this.#valueHashesBefore[id] = valueHash
    this.offsets[id] = offset
    this.#wasDeleted[id] = isTombstone ? 1 : 0
  }

  /**
   * A key whose newest record is a tombstone is `removed` if it had a value at the earlier point in time, and otherwise `deleted`.
   * A key that has the same value as then is `present`, even if it has been rewritten.
   */
  getState(id: number, isDeleted: boolean): KeyState {
    const hadValue = this.offsets[id] !== noOffset && this.#wasDeleted[id] === 0
    if (isDeleted) return hadValue ? 'removed' : 'deleted'
    if (!hadValue) return 'added'
    return this.#valueHashes[id] === this.#valueHashesBefore[id] ? 'present' : 'changed'
  }
}

/** Returns the state of a key. Without an earlier point in time to compare with, it is either present or deleted. */
export function getKeyState(table: KeyTable, changes: KeyChanges | undefined, id: number): KeyState {
  const isDeleted = table.isDeleted[id] === 1
  if (changes !== undefined) return changes.getState(id, isDeleted)
  return isDeleted ? 'deleted' : 'present'
}
