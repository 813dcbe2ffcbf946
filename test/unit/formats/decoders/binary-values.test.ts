import { describe, expect, it } from 'vitest'
import { decodeCompact } from '../../../../src-main/formats/decoders/decode.ts'

const shown = (format: 'msgpack' | 'cbor', hex: string) =>
  decodeCompact(Uint8Array.from(Buffer.from(hex.replaceAll(' ', ''), 'hex')), format)

describe('MessagePack as written by Python’s msgpack', () => {
  it.each([
    ['a 32-bit float', 'ca 419feb85', '19.99'],
    ['keys that are no text', '84 01 02 fb 03 c40201ff 04 c0 00', '{"1":2,"-5":3,"0x01ff":4,"null":0}'],
    ['bytes', 'c402 00ff', '"0x00ff"'],
    ['a time in 32 bits', 'd6ff 00000000', '"1970-01-01T00:00:00.000Z"'],
    ['a time in 64 bits', 'd7ff 1d6f34546553f100', '"2023-11-14T22:13:20.123456789Z"'],
    ['a time beyond 32 bits', 'c70cff 00000001 0000000400000000', '"2514-05-30T01:53:04.000000001Z"'],
    ['a time before 1970', 'c70cff 1dcd6500 ffffffffffffffff', '"1969-12-31T23:59:59.500Z"'],
    ['a time that there is not', 'd7ff ffffffffffffffff', '{"$extension":-1,"data":"0xffffffffffffffff"}'],
    ['whole numbers', '94 cf0000000343595212 d1ff00 cd0100 d0ff', '[14014829074,-256,256,-1]'],
  ])('%s', (_, hex, text) => expect(shown('msgpack', hex)).toBe(text))
})

describe('CBOR as written by Python’s cbor2, and the examples of its specification', () => {
  it.each([
    ['floats of 16, 32 and 64 bits', '85 f92e66 f97bff fa419feb85 fa47c35000 fb3fb999999999999a', '[0.1,65504,19.99,100000,0.1]'],
    ['what is not a number', '84 f97e00 f97c00 f9fc00 f98000', '["NaN","Infinity","-Infinity",-0.0]'],
    ['a text in pieces', '7f 657374726561 646d696e67 ff', '"streaming"'],
    ['bytes in pieces', '5f 420102 43030405 ff', '"0x0102030405"'],
    ['a map and lists without a length', 'bf 6346756e 9f 01 9f02ff ff ff', '{"Fun":[1,[2]]}'],
    ['keys that are no text', 'a5 01 02 24 03 4201ff 04 f6 00 8101 05', '{"1":2,"-5":3,"0x01ff":4,"null":0,"[1]":5}'],
    ['a time as text', 'c0 74323031332d30332d32315432303a30343a30305a', '"2013-03-21T20:04:00Z"'],
    ['a time in seconds', 'c1 1a514b67b0', '"2013-03-21T20:04:00.000Z"'],
    ['a time with a fraction', 'c1 fb41d9aeca9a07e6b4', '"2024-08-13T09:42:00.123456Z"'],
    ['a time before 1970', 'c1 fbbfe0000000000000', '"1969-12-31T23:59:59.500Z"'],
    ['a decimal fraction', '83 c48221196ab3 c4822220 c482211912c0', '[273.15,-0.001,48.00]'],
    ['a bigfloat', 'c5 822003', '1.5'],
    [
      'integers of any size',
      '83 c249400000000000000000 c3493fffffffffffffffff 3bffffffffffffffff',
      '[1180591620717411303424,-1180591620717411303424,-18446744073709551616]',
    ],
    ['simple values', '86 f4 f5 f6 f7 e5 f863', '[false,true,null,null,{"$simple":5},{"$simple":99}]'],
    ['other tags', 'd820 6161', '{"$tag":32,"value":"a"}'],
    ['its own tag', 'd9d9f7 a10102', '{"1":2}'],
  ])('%s', (_, hex, text) => expect(shown('cbor', hex)).toBe(text))

  it.each([
    ['ff', 'an unexpected break byte'],
    ['bf01ff', 'an unexpected break byte'],
    ['1c', 'no value can begin with the byte 1c'],
    ['df00', 'no value can begin with the byte df'],
    ['7f01ff', 'part of a string has the wrong type'],
    ['5f6161ff', 'part of a string has the wrong type'],
    ['7f7f6161ffff', 'part of a string has the wrong type'],
    ['0102', 'follow the value'],
    ['a1', 'claims 2 elements'],
  ])('rejects %s', (hex, message) => {
    expect(() => shown('cbor', hex)).toThrow(message)
  })
})
