import { gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { HttpError } from '../../../../src-main/connections/http/http-error.ts'
import { schemaStore } from '../../../../src-main/connections/registry/schema-store.ts'
import type { CustomDecoder } from '../../../../src-main/formats/decoders/custom/custom-decoder.ts'
import { type ChosenDecoder, newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { RegistryHints } from '../../../../src-main/formats/decoders/registry-hints.ts'
import type { LogHeader } from '../../../../src-main/formats/log-record.ts'

const schemaWith = (...fields: readonly (readonly [string, string])[]) =>
  JSON.stringify({ type: 'record', name: 'Order', fields: fields.map(([name, type]) => ({ name, type })) })
const first = schemaWith(['id', 'string'])
const second = schemaWith(['id', 'string'], ['units', 'int'])
const ofFirst = Buffer.from('\x08o-12')
const ofSecond = Buffer.from('\x0co-1234\x0e')

/** A registry in which `orders-value` has these versions, each with its number as its id. */
function setUp(versions: string[], value: ChosenDecoder, custom?: CustomDecoder) {
  const clock = { nowMs: 0 }
  const requests: string[] = []
  const schemas = schemaStore(
    key => {
      requests.push(key)
      const named = /(?:orders-value\/versions|ids)\/(\w+)/.exec(key)?.[1]
      const version = named === 'latest' ? versions.length : Number(named)
      const schema = versions[version - 1]
      if (schema === undefined) return Promise.reject(new HttpError('missing', 'not found'))
      return Promise.resolve({ type: 'AVRO', schema, references: [], registeredAs: { subject: 'orders-value', version } })
    },
    () => clock.nowMs,
  )
  const decoding = newDecoding({ topic: 'orders', key: 'auto', value, schemas, custom: custom && (() => custom) })
  const prepare = (values: readonly Uint8Array[], headers: readonly LogHeader[] = []) =>
    decoding.prepare(values.map(bytes => ({ key: null, value: bytes, headers })))
  return { decoding, prepare, requests, clock, schemas }
}

describe('bare Avro', () => {
  it.each([[[]], [[{ name: 'content-type', value: Buffer.from('avro/binary+1f') }]]])(
    'is offered its subject (%#)',
    async headers => {
      const { decoding, prepare } = setUp([first, second], 'auto')
      await prepare([ofFirst, ofSecond], headers)
      expect(decoding.hints()).toMatchObject([{ text: expect.stringContaining('orders-value'), choices: ['subject'] }])
      expect(decoding.preview('value', ofSecond).hint).toEqual(decoding.hints()[0])
    },
  )

  it('is not assumed for other bytes, and JSON causes no request', async () => {
    const { decoding, prepare, requests } = setUp([second], 'auto')
    await prepare([Buffer.from('{"id":1}')])
    expect(requests).toEqual([])
    await prepare([Buffer.from('0102030405', 'hex')])
    expect(decoding.hints()).toEqual([])
  })

  it('is ruled out for a value with a schema before its format is detected', async () => {
    const hints = new RegistryHints(setUp([second], 'auto').schemas, 'orders', 'value')
    const readProperties = new Set<string | symbol>()
    const value = new Proxy(ofSecond, {
      get(target, name) {
        readProperties.add(name)
        return Reflect.get(target, name) as unknown
      },
    })
    await hints.learn([{ key: null, value, headers: [] }], () => true)
    expect([...readProperties]).toEqual(['length'])
  })

  it('is read with the newest version that fits, also one that is registered later', async () => {
    const versions = [first]
    const { decoding, prepare, clock } = setUp(versions, 'gunzip>subject')
    const values = [gzipSync(ofFirst), gzipSync(ofSecond)]
    await prepare(values)
    expect(values.map(bytes => decoding.whole('value', bytes).failure)).toEqual([null, expect.stringContaining('left over')])
    versions.push(second)
    clock.nowMs += 60_000
    await prepare(values)
    expect(values.map(bytes => decoding.compact('value', bytes))).toEqual(['{"id":"o-12"}', '{"id":"o-1234","units":7}'])
    expect(values.map(bytes => decoding.whole('value', bytes).schema?.version)).toEqual([1, 2])
  })

  it('is resent without a schema id', async () => {
    const { decoding, prepare } = setUp([first, second], 'subject')
    await prepare([ofFirst])
    expect(decoding.whole('value', ofFirst).envelope).toMatchObject({ framing: 'bare', subject: 'orders-value', version: 1 })
  })

  it('names a subject that is missing', async () => {
    const { decoding, prepare } = setUp([], 'subject')
    await prepare([ofFirst])
    expect(decoding.whole('value', ofFirst).failure).toBe('the registry has no subject orders-value')
  })
})

it('reads the bytes of a custom decoder with the registry, and runs it once for each value', async () => {
  let calls = 0
  const custom: CustomDecoder = {
    fileName: 'strip.mjs',
    load: () => ({ canEncode: false }),
    decode(bytes) {
      calls += 1
      return { kind: 'bytes', bytes: bytes.subarray(2) }
    },
    encode: () => new Uint8Array(),
    close: () => undefined,
  }
  const { decoding, prepare } = setUp([first, second], 'custom:strip', custom)
  const values = [ofFirst, ofSecond].map((avro, index) => Buffer.concat([Buffer.of(9, 9, 0, 0, 0, 0, index + 1), avro]))
  await prepare(values)
  expect(values.map(bytes => decoding.compact('value', bytes))).toEqual(['{"id":"o-12"}', '{"id":"o-1234","units":7}'])
  expect(calls).toBe(2)
  expect(decoding.whole('value', values[0]!).envelope).toBeUndefined()
})

it('suggests Protobuf for messages that have text only in nested messages', async () => {
  // OTLP: resource_spans { resource { attributes { key: "service.name" value { string_value: "shop" } } } }
  const trace = Buffer.from('\n\x1a\n\x18\n\x16\n\x0cservice.name\x12\x06\n\x04shop')
  const { decoding, prepare } = setUp([], 'auto')
  await prepare([trace])
  expect(decoding.hints()).toMatchObject([{ current: 'hex', choices: ['protobuf'] }])
})
