import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { readSchemas } from '../../../../src-main/formats/decoders/schemas/local-schemas.ts'
import { messagesAt } from '../../../../src-main/formats/decoders/protobuf/protobuf-typed.ts'
import { parseProto } from '../../../../src-main/formats/decoders/protobuf/parsing/proto-source.ts'

const fieldsOf = (text: string) =>
  parseProto(text).messages[0]?.fields.map(({ name, number, type }) => `${type} ${name} ${number}`)

describe('a .proto file', () => {
  it('may have comments everywhere, any line ends, a byte order mark, and spaces around dots', () => {
    const lines = [
      '\ufeff// "a" {',
      'syntax = /* {{{ */ "proto3"; // }',
      'package a . b;',
      'message/**/M/* ; */{ // message N {',
      'a. b .N/*x*/n/*y*/=/*z*/0x10/**/; /* "',
      '*/ string s=2;}message N{}',
    ]
    for (const end of ['\n', '\r\n', '\r']) expect(fieldsOf(lines.join(end))).toEqual(['a.b.N n 16', 'string s 2'])
  })

  it('may have any options', () => {
    const text = `syntax = "proto3"; import "buf/validate/validate.proto";
      option (a.b).c = { x: [1, 2, { y: "}" }], [d.e/f.G] { z: -inf } w < v: 'it''s' >; };
      option features.(pb.cpp).string_type = VIEW; option (level) = shop.Level.HIGH;
      extend google.protobuf.FieldOptions { Rule rule = 50000; }
      message M {
        option (rule) = { cel: { id: "a;b", expression: "this.x > 1 ? '[' : ']'" } };
        string id = 1 [(buf.validate.field).string = { min_len: 1, pattern: "^[a-z]{2,}$" }, deprecated = true, (x) = "a" "b"];
        oneof o { option (buf.validate.oneof).required = true; int32 n = 2 [(y) = { }]; }
        reserved 5 to 7, 9, 100 to max; reserved "a", 'b';
      }
      enum E { option (z) = A; A = 0 [(label) = "x;"]; B = -1; reserved 5; }
      service S { rpc Get(M) returns (stream M) { option (google.api.http) = { get: "/v1/{id}" }; } }`
    expect(fieldsOf(text)).toEqual(['string id 1', 'int32 n 2'])
    expect(parseProto(text).enums[0]?.values).toEqual([
      ['A', 0],
      ['B', -1],
    ])
  })

  it('is rejected with the line of the error', () => {
    expect(() => parseProto('syntax = "proto3";\r\nmessage M {\r\n  string = 1;\r\n}')).toThrow(
      'line 3: expected the name of a field, but found "="',
    )
    expect(() => parseProto('message M {\n  string a = b;')).toThrow('line 2: "b" is not a number')
    expect(() => parseProto('message M {')).toThrow('line 1: expected the name of a type, but found the end')
    expect(() => parseProto('hello')).toThrow('line 1: "hello" is not expected in a .proto file')
    expect(() => parseProto('message M {'.repeat(200))).toThrow('nested too deeply')
  })
})

it('any order of tokens is parsed, or rejected with the line', () => {
  const words =
    'message enum oneof option extend map group repeated reserved string a 1 = ; , . { } [ ] ( ) < > "x" // /* */ -'.split(' ')
  const property = fc.property(fc.array(fc.constantFrom(...words), { maxLength: 40 }), tokens => {
    for (const front of ['', 'message M { ', 'message M { string a = 1 [ ', 'enum E { '])
      try {
        parseProto(front + tokens.join(' '))
      } catch (error) {
        expect((error as Error).message).toMatch(/^line \d+: /)
      }
  })
  fc.assert(property, { numRuns: 3_000 })
})

it('message indexes beside a map count as in Java, or as in Google’s compilers, which add a message for it', () => {
  const file = parseProto('message A { map<string, int32> m = 1; message X {} message Y {} } message B {}')
  const at = (...path: number[]) =>
    messagesAt(file, path)
      .map(({ fullName }) => fullName)
      .join(' or ')
  expect([at(0), at(1), at(0, 0), at(0, 1), at(0, 2), at(0, 3), at(2)]).toEqual(['A', 'B', 'A.X', 'A.Y or A.X', 'A.Y', '', ''])
})

describe('names in a folder of .proto files', () => {
  const value = (files: Record<string, string>, type: string, hex: string, topic = 't') => {
    const local = readSchemas(Object.entries(files).map(([path, text]) => ({ path, text })))
    const decoding = newDecoding({ topic, key: 'auto', value: type === '' ? 'auto' : `schema:${type}`, local })
    return { text: decoding.compact('value', Uint8Array.from(Buffer.from(hex, 'hex'))), problems: local.problems }
  }

  it('are looked up from the innermost scope outwards, and in imported files first', () => {
    const files = {
      'a.proto':
        'package a.b; import "c.proto"; message M { optional T t = 1; optional b.T u = 2; message T { optional int32 inner = 1; } }',
      'c.proto': 'package a.b; message T { optional int32 same = 1; }',
      'd.proto': 'package a.b.b; message T { optional int32 other = 1; }',
    }
    expect(value(files, 'a.b.M', '0a02080112020801').text).toBe('{"t":{"inner":1},"u":{"same":1}}')
  })

  it('may be defined twice: each file uses its own', () => {
    const version = (name: string) =>
      `package shop; message Order { optional Line line = 1; } message Line { optional string ${name} = 1; }`
    const files = { 'v1/orders.proto': version('sku'), 'v2/basket.proto': version('article') }
    expect(value(files, '', '0a030a0141', 'orders').text).toBe('{"line":{"sku":"A"}}')
    expect(value(files, '', '0a030a0141', 'basket').text).toBe('{"line":{"article":"A"}}')
  })

  it('that are missing are reported, and only fields of their type remain bytes', () => {
    const files = {
      'v.proto':
        'syntax = "proto3"; import "lost/x.proto"; message V { string id = 1; lost.X x = 2; repeated lost.Kind kinds = 3; } message W { string id = 1; }',
      'other.proto': 'syntax = "proto3"; message Other { V v = 1; google.type.Date day = 2; }',
    }
    const shown = value(files, 'V', '0a0141 12020801 1805 1806'.replaceAll(' ', ''))
    expect(shown.text).toBe(
      '{"id":"A","x":{"$missing":"lost.X","value":"0x0801"},"kinds":[{"$missing":"lost.Kind","value":5},{"$missing":"lost.Kind","value":6}]}',
    )
    expect(shown.problems).toEqual([
      {
        file: 'v.proto',
        message: 'V.x is shown as bytes, because no file defines its type lost.X; missing: import "lost/x.proto"',
      },
      {
        file: 'v.proto',
        message: 'V.kinds is shown as bytes, because no file defines its type lost.Kind; missing: import "lost/x.proto"',
      },
    ])
    expect(value(files, 'W', '0a0141').text).toBe('{"id":"A"}')
    expect(value(files, 'Other', '0a030a0141120308e80f').text).toBe(
      '{"v":{"id":"A","kinds":[]},"day":{"year":2024,"month":0,"day":0}}',
    )
    const local = readSchemas(Object.entries(files).map(([path, text]) => ({ path, text })))
    expect(Buffer.from(local.encoder('V')?.(shown.text) ?? []).toString('hex')).toBe('0a01411202080118051806')
    expect(() => local.encoder('V')?.('{"x":{"a":1}}')).toThrow('field x: no file defines its type lost.X')
  })
})
