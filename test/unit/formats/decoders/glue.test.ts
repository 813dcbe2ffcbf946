import { describe, expect, it } from 'vitest'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { readSchemas } from '../../../../src-main/formats/decoders/schemas/local-schemas.ts'
import { glueFramed as framed, glueVersionId as version } from '../../../helpers/fakes/fake-glue.ts'

const decoding = newDecoding({ topic: 'orders', key: 'auto', value: 'auto' })
const json = new TextEncoder().encode('{"id":"A-1"}')

describe('AWS Glue', () => {
  it.each([0, 5] as const)('is shown with its schema version, and with the JSON inside (compression %i)', packing => {
    const value = framed(packing, json)
    expect(decoding.preview('value', value)).toMatchObject({
      decoder: 'json',
      text: '{"id":"A-1"}',
      reason: expect.stringContaining(`AWS Glue, schema version ${version} (to fetch it, name the region of Glue); content: `),
    })
    expect(decoding.whole('value', value)).toMatchObject({ text: '{\n  "id": "A-1"\n}', language: 'json' })
    expect(decoding.compact('value', value)).toBe('{"id":"A-1"}')
  })

  it('shows a Protobuf message after its message index', () => {
    // Field 1 is "Oslo", field 2 is 7.
    const value = framed(5, Uint8Array.from([0, 0x0a, 4, 0x4f, 0x73, 0x6c, 0x6f, 0x10, 7]))
    expect(decoding.preview('value', value)).toMatchObject({ decoder: 'protobuf', text: expect.stringContaining('Oslo') })
  })

  it("is decoded with the topic's schema in the schema folder", () => {
    const text = '{"type":"record","name":"Order","fields":[{"name":"id","type":"string"},{"name":"cents","type":"long"}]}'
    const local = readSchemas([{ path: 'orders.avsc', text }])
    const known = newDecoding({ topic: 'orders', key: 'auto', value: 'auto', local })
    const value = framed(5, Uint8Array.from([4, 0x41, 0x42, 14]))
    expect(known.preview('value', value)).toMatchObject({ decoder: 'avro', text: '{"id":"AB","cents":7}' })
    expect(decoding.preview('value', value)).toMatchObject({
      decoder: 'hex',
      text: '04 41 42 0e',
      reason: `AWS Glue, schema version ${version} (to fetch it, name the region of Glue); content: binary data that needs its schema`,
    })
  })

  it('is shown as bytes with the reason if the compressed value is damaged', () => {
    const damaged = framed(5, json).map((byte, at) => (at > 20 ? 0xff : byte))
    expect(decoding.preview('value', damaged).decoder).toBe('hex')
    expect(decoding.whole('value', damaged).failure).toContain('inflate')
  })
})
