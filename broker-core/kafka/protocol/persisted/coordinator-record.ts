import { Reader } from '../../base/bytes/reader.ts'
import { WireFormatError } from '../../base/bytes/wire-format-error.ts'
import { Writer } from '../../base/bytes/writer.ts'
import type { StructCodec } from '../schema/struct.ts'

/**
 * The definition of one type of record in a coordinator's topic, such as OffsetCommit in `__consumer_offsets`. A record's key is an
 * int16 type number followed by `keyBody`, always in version 0. Its value is an int16 version followed by `valueBody`. A record without
 * a value is a tombstone.
 */
export interface CoordinatorRecord<K, V, N extends string = string> {
  /** The name of the type, such as `OffsetCommit`. */
  readonly type: N
  /** The type number, with which every key of this type begins. */
  readonly key: number
  readonly keyBody: StructCodec<K>
  /** Versions of the value; both limits are inclusive. */
  readonly versions: readonly [min: number, max: number]
  readonly flexibleSince: number
  readonly valueBody: StructCodec<V>
}

export type RecordValueOf<R> = R extends CoordinatorRecord<infer _K, infer V> ? V : never

/** Returns the definition unchanged. It exists so that the compiler infers the types of the key and the value. */
export function coordinatorRecord<K, V, N extends string>(definition: CoordinatorRecord<K, V, N>): CoordinatorRecord<K, V, N> {
  return definition
}

export function encodeRecordKey<K>(definition: CoordinatorRecord<K, unknown>, key: K): Uint8Array {
  const to = new Writer()
  to.int16(definition.key)
  definition.keyBody.layout({ version: 0, flexible: false }).write(to, key)
  return to.finishBytes()
}

/** Pass the newest `version` that all readers of the topic support. The default is the newest one that is defined. */
export function encodeRecordValue<V>(
  definition: CoordinatorRecord<unknown, V>,
  value: V,
  version = definition.versions[1],
): Uint8Array {
  const to = new Writer()
  to.int16(version)
  findValueLayout(definition, version).write(to, value)
  return to.finishBytes()
}

function findValueLayout<V>(definition: CoordinatorRecord<unknown, V>, version: number) {
  const [min, max] = definition.versions
  if (version < min || version > max) throw new WireFormatError(`${definition.type} has no version ${version}`)
  return definition.valueBody.layout({ version, flexible: version >= definition.flexibleSince })
}

/** The type number in the key. Throws WireFormatError when the key is too short. */
export function recordTypeOf(key: Uint8Array): number {
  return new Reader(key).int16()
}

/** Reads a key of the record's type. Throws WireFormatError. */
export function decodeRecordKey<K>(definition: CoordinatorRecord<K, unknown>, key: Uint8Array): K {
  const from = new Reader(key)
  const type = from.int16()
  if (type !== definition.key) from.fail(`type ${type} is not ${definition.type}`)
  return definition.keyBody.layout({ version: 0, flexible: false }).read(from)
}

/** Reads a value; throws WireFormatError, also for versions newer than the schema. */
export function decodeRecordValue<V>(definition: CoordinatorRecord<unknown, V>, value: Uint8Array): V {
  const from = new Reader(value)
  return findValueLayout(definition, from.int16()).read(from)
}

/** A decoded record of one of the definitions in `R`, which `type` tells apart. `value` is null for a tombstone. */
export type DecodedRecord<R> =
  R extends CoordinatorRecord<infer K, infer V, infer N> ? { readonly type: N; readonly key: K; readonly value: V | null } : never

/** `definitions` is keyed by type number. Returns undefined for another type, as a newer coordinator may write. Throws WireFormatError. */
// oxlint-disable-next-line typescript/no-explicit-any -- keys and values of all the records of a topic, told apart by `type`
export function decodeCoordinatorRecord<R extends CoordinatorRecord<any, any>>(
  definitions: ReadonlyMap<number, R>,
  key: Uint8Array,
  value: Uint8Array | null,
): DecodedRecord<R> | undefined {
  const definition = definitions.get(recordTypeOf(key))
  if (definition === undefined) return undefined
  const decoded = {
    type: definition.type,
    key: decodeRecordKey(definition, key),
    value: value === null ? null : decodeRecordValue(definition, value),
  }
  // The compiler cannot follow the union of the records' types through the table.
  return decoded as unknown as DecodedRecord<R>
}
