import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { minifyJson } from '../../../../src-main/shared/json/json-scanner.ts'
import { decodeFormatted, decodePart, decodePreview } from '../../../../src-main/formats/decoders/decode.ts'
import { detailCharsMax } from '../../../../src-main/contract/limits.ts'
import { prettyPrintJson } from '../../../../src-main/formats/decoders/json.ts'

const utf8 = (text: string) => new TextEncoder().encode(text)

describe('format detection', () => {
  it.each([
    ['{"a": 1}', 'json'],
    ['[1, 2]', 'json'],
    ['{not json}', 'text'],
    ['42', 'text'],
    ['<order id="1"/>', 'xml'],
    ['plain words', 'text'],
  ])('reads %s as %s and gives a reason', (value, decoder) => {
    const preview = decodePreview(utf8(value), 'auto')
    expect(preview.decoder).toBe(decoder)
    expect(preview.reason).not.toBe('')
  })

  it('reads 16 bytes with version and variant bits as UUID', () => {
    const bytes = Uint8Array.from([0x12, 0x3e, 0x45, 0x67, 0xe8, 0x9b, 0x42, 0xd3, 0xa4, 0x56, 0x42, 0x66, 0x14, 0x17, 0x40, 0])
    expect(decodePreview(bytes, 'auto')).toMatchObject({ decoder: 'uuid', text: '123e4567-e89b-42d3-a456-426614174000' })
  })

  it('reads eight bytes as a big-endian integer, exactly', () => {
    const bytes = Uint8Array.from([0x7f, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff])
    expect(decodePreview(bytes, 'auto')).toMatchObject({ decoder: 'int64', text: '9223372036854775807' })
  })

  it('shows other bytes in hex', () => {
    expect(decodePreview(Uint8Array.of(0, 255, 16), 'auto')).toMatchObject({ decoder: 'hex', text: '00 ff 10' })
  })

  it('recognises JSON by the start of a large value, even if it is cut within a character', () => {
    const bytes = utf8(`{"text": "${'ü'.repeat(5_000)}"}`)
    expect(decodePreview(bytes, 'auto')).toMatchObject({ decoder: 'json', truncated: true, sizeBytes: bytes.length })
    expect(decodePreview(bytes.subarray(0, 3_001), 'auto').decoder).toBe('json')
  })
})

describe('JSON', () => {
  it('keeps numbers beyond 2^53, duplicate keys and trailing zeros as written', () => {
    const text = decodeFormatted(utf8('{"n":12345678901234567890,"n":1.50,"e":1E400}'), 'auto')
    expect(text).toBe('{\n  "n": 12345678901234567890,\n  "n": 1.50,\n  "e": 1E400\n}')
  })

  it('keeps the meaning of any value when formatted, and can be made compact again', () => {
    fc.assert(
      fc.property(fc.jsonValue(), value => {
        const compact = JSON.stringify(value)
        expect(prettyPrintJson(compact)).toBe(JSON.stringify(value, null, 2))
        expect(minifyJson(prettyPrintJson(compact))).toBe(compact)
      }),
    )
  })

  it('formats deep nesting without a stack overflow', () => {
    const deep = `${'['.repeat(50_000)}1${']'.repeat(50_000)}`
    expect(prettyPrintJson(deep)).toContain('1')
  })

  it('formats strings of megabytes, with and without escapes, and keeps brackets in them', () => {
    const plain = 'y'.repeat(10_000_000)
    expect(prettyPrintJson(`{"a":"${plain}"}`)).toBe(`{\n  "a": "${plain}"\n}`)
    const escaped = '\\\\\\"{,'.repeat(1_000_000)
    expect(prettyPrintJson(`["${escaped}",1]`)).toBe(`[\n  "${escaped}",\n  1\n]`)
    expect(minifyJson(`[ "${escaped}" , 1`)).toBe(`["${escaped}",1`)
  })

  it('formats only the beginning if no more is requested', () => {
    const rows = JSON.stringify(Array.from({ length: 20_000 }, (_, id) => ({ id, name: `customer ${id}` })))
    const whole = prettyPrintJson(rows)
    const start = prettyPrintJson(rows, 1_000)
    expect(start.length).toBeGreaterThanOrEqual(1_000)
    expect(start.length).toBeLessThan(1_200)
    expect(whole.startsWith(start)).toBe(true)
    const shown = decodePart(utf8(rows), 'auto')
    expect([shown.truncated, shown.text]).toEqual([true, whole.slice(0, detailCharsMax)])
  })

  it('reports why a chosen decoder does not fit', () => {
    expect(decodePart(utf8('hello'), 'json')).toMatchObject({ text: null, decoder: 'json' })
    expect(decodePreview(utf8('hello'), 'uuid')).toMatchObject({ decoder: 'hex' })
  })
})

it('shows the first lines of long values in hex without formatting all of them', () => {
  const bytes = Uint8Array.from({ length: 200_000 }, (_, index) => 0x80 + (index % 16))
  const shown = decodePart(bytes, 'hex')
  expect([shown.truncated, shown.text]).toEqual([true, decodeFormatted(bytes, 'hex').slice(0, detailCharsMax)])
})

it('shows offsets, bytes and ASCII in hex', () => {
  expect(decodeFormatted(utf8('0123456789abcdefXYZ'), 'hex')).toBe(
    '00000000  30 31 32 33 34 35 36 37 38 39 61 62 63 64 65 66  0123456789abcdef\n' +
      '00000010  58 59 5a                                         XYZ',
  )
})

it('no decoder fails on any bytes', () => {
  const choices = ['auto', 'text', 'json', 'hex', 'uuid', 'int32', 'int64', 'float64', 'xml'] as const
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 3_000 }), fc.constantFrom(...choices), (bytes, choice) => {
      const preview = decodePreview(bytes, choice)
      expect(preview.text.length).toBeLessThanOrEqual(400)
      expect(decodePart(bytes, choice).sizeBytes).toBe(bytes.length)
    }),
  )
})

describe('text with control characters', () => {
  it.each([
    ['8=FIX.4.4\x019=65\x0135=A\x01', '8=FIX.4.4␁9=65␁35=A␁'],
    ['\x1b[1;31mERROR\x1b[0m disk full', '␛[1;31mERROR␛[0m disk full'],
    ['\x0bMSH|^~&|LAB\rPID|1\x1c\r', '␋MSH|^~&|LAB PID|1␜'],
  ])('is text, and a row shows symbols for them: %j', (text, row) => {
    expect(decodePreview(Buffer.from(text), 'auto')).toMatchObject({ decoder: 'text', text: row })
    expect(decodePart(Buffer.from(text), 'auto').text).toBe(text)
  })

  it.each([
    [`\n\x1c${'a'.repeat(28)}`, 'protobuf'],
    ['\x01\x01\x01\x01\x01abcd', 'hex'],
    ['name\x00\x01\x02 and more', 'hex'],
  ])('is not mistaken for binary data: %j', (text, decoder) => {
    expect(decodePreview(Buffer.from(text), 'auto').decoder).toBe(decoder)
  })
})
