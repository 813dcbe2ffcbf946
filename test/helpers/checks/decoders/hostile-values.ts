import { seededRandom } from '../../../../src-main/base/random.ts'
import { readers } from './readers.ts'
import type { Reader } from './readers.ts'

const ofHex = (hex: string): Uint8Array => Uint8Array.from(Buffer.from(hex, 'hex'))

/** Values in some format that claim large sizes, are deeply nested or never end. */
const hostile: readonly Uint8Array[] = [
  ofHex('dd01ffffff'.repeat(20)),
  ofHex('df01ffffff'.repeat(20)),
  ofHex('9a01ffffff'.repeat(20)),
  ofHex('bf'.repeat(300)),
  // Thirty million elements as an Avro count, and prefixes of it.
  ofHex('80cecd1c020000'),
  ofHex('000000000480cecd1c00'),
  ofHex('ff'.repeat(64)),
  ofHex('0a'.repeat(400)),
  new TextEncoder().encode('['.repeat(3_000)),
  new TextEncoder().encode(`{"a":"${'\\'.repeat(3_000)}`),
  new Uint8Array(2_000),
]
/** Lengths and counts at the limits of their types. */
const numbers = ['ffffffff', '7fffffff', '80000000', 'ffffffffffffffff', 'feffffffffffffffff01', '00', '80'].map(ofHex)

export interface HostileValue {
  readonly reader: Reader
  readonly bytes: Uint8Array
}

/** The value with this number. The same seed always gives the same value, whatever was tried before. */
export function hostileValue(seed: number, number: number): HostileValue {
  const random = seededRandom((seed * 1_000_003 + number) >>> 0)
  const below = (count: number) => Math.floor(random() * count)
  const oneOf = <T>(items: readonly T[]): T => items[below(items.length)] as T
  const reader = readers[number % readers.length] as Reader
  let bytes = Buffer.from(random() < 0.2 ? oneOf(hostile) : oneOf(random() < 0.8 ? reader.samples : oneOf(readers).samples))
  for (let change = below(6); change > 0; change -= 1) {
    const at = below(bytes.length + 1)
    const way = below(5)
    if (way === 0 && at < bytes.length) bytes[at] = below(256)
    else if (way === 1) bytes = bytes.subarray(0, at)
    else if (way === 2) bytes = Buffer.concat([bytes.subarray(0, at), oneOf(numbers), bytes.subarray(at + below(5))])
    else if (way === 3) bytes = Buffer.concat([bytes.subarray(0, at), oneOf(hostile), bytes.subarray(at)])
    else bytes = Buffer.concat(Array.from({ length: 1 + below(8) }, () => bytes))
    bytes = bytes.subarray(0, bytesMax)
  }
  return { reader, bytes: Uint8Array.from(bytes) }
}

const bytesMax = 65_536
