import { KafkaClientError } from './client-error.ts'

/** Converts a key or value to bytes. Not called for null, which stays null. */
export type Serializer<T> = (value: T, topic: string) => Uint8Array | null
/** Converts bytes to a key or value. Null stays null. */
export type Deserializer<T> = (bytes: Uint8Array, topic: string) => T

const encoder = new TextEncoder()
const decoder = new TextDecoder()

const createTypeError = (value: unknown, expected: string): KafkaClientError =>
  new KafkaClientError('INVALID_RECORD', {}, `The serializer takes ${expected}, and was given a value of type ${typeof value}.`)

/** Encodes texts as UTF-8 and leaves bytes unchanged. */
export const defaultSerializer: Serializer<unknown> = value => {
  if (typeof value === 'string') return encoder.encode(value)
  if (value instanceof Uint8Array) return value
  throw createTypeError(value, 'texts and bytes; choose another one for other values, such as serializers.json')
}

function createNumberSerializer(length: number, write: (view: DataView, value: number) => void): Serializer<number> {
  return value => {
    if (typeof value !== 'number') throw createTypeError(value, 'numbers')
    const bytes = new Uint8Array(length)
    write(new DataView(bytes.buffer), value)
    return bytes
  }
}

function createNumberDeserializer(length: number, read: (view: DataView) => number): Deserializer<number> {
  return bytes => {
    if (bytes.length === length) return read(new DataView(bytes.buffer, bytes.byteOffset, length))
    throw new KafkaClientError('INVALID_RECORD', {}, `A number of ${length} bytes was expected, and there are ${bytes.length}.`)
  }
}

/** The formats of Java's serializers, and JSON. `long` is exact up to 2^53. */
export const serializers: {
  readonly string: Serializer<string>
  readonly bytes: Serializer<Uint8Array>
  readonly json: Serializer<unknown>
  readonly integer: Serializer<number>
  readonly long: Serializer<number>
  readonly double: Serializer<number>
} = {
  string: defaultSerializer,
  bytes: defaultSerializer,
  json: value => encoder.encode(JSON.stringify(value)),
  integer: createNumberSerializer(4, (view, value) => view.setInt32(0, value)),
  long: createNumberSerializer(8, (view, value) => view.setBigInt64(0, BigInt(value))),
  double: createNumberSerializer(8, (view, value) => view.setFloat64(0, value)),
}

export const deserializers: {
  readonly string: Deserializer<string>
  readonly bytes: Deserializer<Uint8Array>
  /** `T` is inferred from the consumer's declared type. The parsed JSON is not validated against it. */
  readonly json: <T = unknown>(bytes: Uint8Array, topic: string) => T
  readonly integer: Deserializer<number>
  readonly long: Deserializer<number>
  readonly double: Deserializer<number>
} = {
  string: bytes => decoder.decode(bytes),
  bytes: bytes => bytes,
  json: <T>(bytes: Uint8Array) => JSON.parse(decoder.decode(bytes)) as T,
  integer: createNumberDeserializer(4, view => view.getInt32(0)),
  long: createNumberDeserializer(8, view => Number(view.getBigInt64(0))),
  double: createNumberDeserializer(8, view => view.getFloat64(0)),
}
