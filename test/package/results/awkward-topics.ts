// Topics whose format is easy to guess wrongly. The formats of keys and values are detected separately, so each topic has one kind of
// awkward key and an unrelated kind of awkward value.
import { createHash } from 'node:crypto'

type Bytes = Buffer | string | null

interface AwkwardTopic {
  /** One record is produced for each value. */
  readonly values: readonly Bytes[]
  readonly keys: readonly Bytes[]
  readonly headers?: (index: number) => Record<string, string>
}

/** The records of a topic are one second apart. */
export const firstTimestampMs = Date.UTC(2026, 0, 1)

const encode =
  <Value>(size: number, write: (bytes: Buffer, value: Value) => unknown) =>
  (value: Value): Buffer => {
    const bytes = Buffer.alloc(size)
    write(bytes, value)
    return bytes
  }
const int16 = encode<number>(2, (bytes, value) => bytes.writeInt16BE(value))
const int32 = encode<number>(4, (bytes, value) => bytes.writeInt32BE(value))
const int64 = encode<number | bigint>(8, (bytes, value) => bytes.writeBigInt64BE(BigInt(value)))
const float32 = encode<number>(4, (bytes, value) => bytes.writeFloatBE(value))
const float64 = encode<number>(8, (bytes, value) => bytes.writeDoubleBE(value))

const repeat = <Item>(count: number, create: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, index) => create(index))
const seededBytes = (seed: string, size: number): Buffer => createHash('sha256').update(seed).digest().subarray(0, size)
const seededHex = (seed: string, size: number): string => seededBytes(seed, size).toString('hex')
const seededUuid = (seed: string): string => seededHex(seed, 16).replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-a$4-')

/** Registered in this order, so that their ids count from 1. */
export const awkwardSchemas = {
  'avro-value': {
    schema: JSON.stringify({
      type: 'record',
      name: 'Payment',
      fields: [
        { name: 'email', type: 'string' },
        { name: 'cents', type: 'long' },
      ],
    }),
  },
  'protobuf-value': {
    schemaType: 'PROTOBUF',
    schema: 'syntax = "proto3"; message Payment { string email = 1; int64 cents = 2; }',
  },
}

const createEmail = (index: number): string => `ann${index}@shop.example`

function encodeAvro(index: number): Buffer {
  const email = Buffer.from(createEmail(index))
  return Buffer.from([0, ...int32(1), 2 * email.length, ...email, 2 * (index + 20)])
}

function encodeProtobuf(index: number): Buffer {
  const email = Buffer.from(createEmail(index))
  return Buffer.from([0, ...int32(2), 0, 0x0a, email.length, ...email, 0x10, index + 20])
}

const createOrder = (index: number): string =>
  JSON.stringify({ id: 1001 + index, email: createEmail(index), total: 10.5 + index })

const createTenant = (index: number): string =>
  JSON.stringify({
    'tenant.plan': index % 2 === 0 ? 'gold' : 'free',
    'k8s.pod': `pod-${index}`,
    'Order Ref': `R-${700 + index}`,
    氏名: '山田太郎',
    Фамилия: 'Петров',
    الاسم: 'ليلى',
    owner: { 氏名: '鈴木花子', Фамилия: 'Орлова' },
    seats: { [createEmail(index)]: 1 },
  })

const createVisit = (index: number): string =>
  JSON.stringify({
    userId: seededUuid(`user ${index}`),
    path: `users/${seededUuid(`user ${index}`)}/roles`,
    status: index % 2 === 0 ? 'PAID' : 'OPEN',
    visaType: index % 2 === 0 ? 'asylum' : 'work',
    guest: { 氏名: '山田太郎', Фамилия: 'Петров' },
  })

const createFixMessage = (index: number): string => `8=FIX.4.4\x0135=D\x0149=ANNVALE\x0111=ORD${4711 + index}\x0110=092\x01`

export const awkwardTopics: Readonly<Record<string, AwkwardTopic>> = {
  // As floats, these keys are between 122 and 124.
  tenants: { keys: repeat(10, index => int32(1_123_412_186 + 7919 * index)), values: repeat(10, createTenant) },
  counters: {
    keys: [0, 1, 42, -1, -42, 255, 65_536, 2 ** 31, 1_767_225_600_000, 7].map(int64),
    values: [...[3, 0, 17, 250, -4, 9, 12].map(int64), float64(19.99), ...[5, 8].map(int64)],
  },
  floats: {
    keys: [1, 0, 42, -1, 300, 8080, 0x4142, 32_767, -32_768, 7].map(int16),
    values: [21.5, 19.25, -3.75, 0, 100.1, 0.001, 36.6, 1013.25, Number.NaN, 22].map(float32),
  },
  doubles: {
    keys: [
      ...repeat(7, index => 4_638_387_860_618_067_575n + 104_729n * BigInt(index)),
      2n ** 53n + 1n,
      2n ** 63n - 1n,
      -(2n ** 63n),
    ].map(int64),
    values: [19.99, 0.1 + 0.2, -273.15, 0, 1e21, 5e-7, 48.8566, 1234.5, Number.POSITIVE_INFINITY, 10].map(float64),
  },
  binary: {
    keys: repeat(10, index => float64(1.5 + 0.25 * index)),
    values: [8, 7, 8, 9, 4, 8, 16, 2, 8, 5].map((size, index) => seededBytes(`binary ${index}`, size)),
  },
  separators: {
    keys: [1, 0, 42, -1, 65_536, 0x41_42_43_44, 2 ** 31 - 1, -(2 ** 31), 1000, 7].map(int32),
    values: [
      'Ann Vale ordered 2 lamps',
      createFixMessage(0),
      createFixMessage(1),
      'Ann Vale\x1fLyon\x1eBo King\x1fOslo\x1e',
      '\x1b[31mERROR\x1b[0m Ann Vale',
      "UNH+1+ORDERS:D:96A:UN'NAD+BY+++Ann Vale'",
      'Ann Vale\0Lyon',
      '=1+1,"Vale, Ann"\r\nBo\tKing',
      'MSH|^~\\&|LAB\rPID|1||4711||Vale^Ann',
      'Bo King ordered 1 desk',
    ],
  },
  mixed: {
    keys: ['42', int32(42), int64(42), int16(42), float64(42), seededBytes('key', 16), '', null, '{"id":42}', 'abcd'],
    values: [
      createOrder(0),
      'plain text',
      '12345678901234567890.10',
      int64(7),
      Buffer.from('Café', 'latin1'),
      '',
      null,
      '<order><email>ann@shop.example</email></order>',
      '{"$base64":"AAAA"}',
      '{ "big": 9007199254740993, "big": 1.0 }',
    ],
  },
  windows: {
    keys: repeat(10, index => Buffer.concat([Buffer.from(`user-${index % 3}`), int64(firstTimestampMs - 60_000 * (index % 4))])),
    values: repeat(10, index => int64(index + 1)),
  },
  documents: {
    keys: repeat(7, index => seededBytes(`document ${index}`, 16)),
    values: [
      createOrder(0),
      `${createOrder(1)}\n${createOrder(2)}\n`,
      `${createOrder(3)}${createOrder(4)}`,
      `\x1e${createOrder(5)}\n\x1e${createOrder(6)}\n`,
      `[${createOrder(7)},${createOrder(8)}]`,
      JSON.stringify({ email: createEmail(9), payload: createOrder(9) }),
      createOrder(10),
    ],
  },
  truncated: {
    keys: repeat(10, index => `order-${index}`),
    values: [
      ...repeat(5, createOrder),
      createOrder(5).slice(0, 28),
      null,
      createOrder(7).slice(0, -1),
      createOrder(8),
      createOrder(9),
    ],
  },
  visits: {
    keys: repeat(10, index => seededUuid(`user ${index}`)),
    values: repeat(10, createVisit),
    headers: index => ({ traceparent: `00-${seededHex(`trace ${index}`, 16)}-${seededHex(`span ${index}`, 8)}-01` }),
  },
  avro: {
    keys: repeat(5, index => float32(0.5 + index)),
    values: [encodeAvro(0), encodeAvro(1), encodeAvro(2).subarray(0, 12), null, encodeAvro(4)],
  },
  protobuf: {
    keys: [0, 1, 65, 127, 255].map(byte => Buffer.from([byte])),
    values: [encodeProtobuf(0), encodeProtobuf(1), encodeProtobuf(2).subarray(0, 12), null, encodeProtobuf(4)],
  },
}
