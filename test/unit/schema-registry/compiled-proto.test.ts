import { expect, it } from 'vitest'
import { createInMemoryRegistry } from '../../helpers/fakes/in-memory-registry.ts'
import { compileProto } from '../../../src-main/formats/compatibility/protobuf/compiled-proto.ts'
import { decompileProto } from '../../../src-main/formats/decoders/protobuf/proto-descriptor.ts'
import { readProtobuf, parseRegisteredMessages } from '../../../src-main/formats/decoders/protobuf/protobuf-typed.ts'

/** Written by Google's Python library. Its compiler makes the same descriptor from the text below. */
const compiled = [
  'Cgd4LnByb3RvEgRzaG9wGh9nb29nbGUvcHJvdG9idWYvdGltZXN0YW1wLnByb3RvIroBCgVPcmRlchIaCgdsaW5lX25vGAEgASgFOgE3UgZsaW',
  '5lTm8SGAoEbm90ZRgCIAIoCUICGAFSBnJlbWFyaxIRCgR0ZXh0GAMgASgJOgNhImISEAoEbnVtcxgEIAMoBUICEAESIgoGcmVzdWx0GAUgAygK',
  'MhIuc2hvcC5PcmRlci5SZXN1bHQaEwoGUmVzdWx0EgkKAWEYASABKAgqCAhkEICAgIACOgIYAUoECAoQC0oECAwQFVIDb2xkKi8KAVMSBQoBQR',
  'AAEgkKAUIQABoCCAESDgoBQxD///////////8BGgIQASIECAUQBjIpCgRTaG9wEiEKA0J1eRILLnNob3AuT3JkZXIaCy5zaG9wLk9yZGVyMAE6',
  'FgoBeBILLnNob3AuT3JkZXIYZCABKAlCDgoIY29tLnNob3BIAlABUABiBnByb3RvMg==',
].join('')

const source = `syntax = "proto2";
package shop;
import public "google/protobuf/timestamp.proto";
option java_package = "com.shop";
option optimize_for = CODE_SIZE;
option java_multiple_files = true;

message Order {
  option deprecated = true;
  reserved 10, 12 to 20;
  reserved "old";
  extensions 100 to max;
  repeated group Result = 5 {
    optional bool a = 1;
  }
  optional int32 line_no = 1 [default = 7];
  required string note = 2 [json_name = "remark", deprecated = true];
  optional string text = 3 [default = "a\\"b"];
  repeated int32 nums = 4 [packed = true];
}

enum S {
  option allow_alias = true;
  reserved 5 to 6;
  A = 0;
  B = 0 [deprecated = true];
  C = -1;
}
extend .shop.Order {
  optional string x = 100;
}

service Shop {
  rpc Buy (.shop.Order) returns (stream .shop.Order);
}
`

it('writes a compiled file as its source, with everything that code generators need', () => {
  expect(decompileProto(compiled)).toBe(source)
})

it('reads values with groups by their compiled schema', () => {
  const messages = parseRegisteredMessages(decompileProto(compiled), [])
  expect(messages.findByIndexes([0, 0]).fullName).toBe('shop.Order.Result')
  const value = Buffer.from('12016e 2b08012c 2b08002c'.replaceAll(' ', ''), 'hex')
  expect(JSON.parse(readProtobuf(messages.findByIndexes([0]), value))).toEqual({
    nums: [],
    note: 'n',
    result: [{ a: true }, { a: false }],
  })
})

it('leaves sources as they are', () => {
  expect(decompileProto(source)).toBe(source)
  expect(decompileProto('messages')).toBe('messages')
})

/**
 * Maps and optional fields of proto3 have generated parts that no source contains. Google's libraries refuse a file without them.
 */
it('compiles a source for clients that cannot read sources', () => {
  const text = `syntax = "proto3";
package shop;

message Order {
  map<string, int32> tags = 2;
  optional string note = 1;
  repeated .shop.Item items = 3;
}

message Item {
  oneof key {
    string sku = 1;
    int64 number = 2;
  }
}
`
  const compiledText = compileProto(text, [])
  expect(decompileProto(compiledText)).toBe(text)
  expect(Buffer.from(compiledText, 'base64').toString('latin1')).toMatch(/TagsEntry[^]*_note/)
})

it('responds to a client that sends a compiled schema in that form, and stores the text', async () => {
  const { ask } = createInMemoryRegistry()
  const text = 'syntax = "proto3";\nmessage Order { string id = 1; }'
  const compiled = { schemaType: 'PROTOBUF', schema: compileProto(text, []) }
  const asText = { schema: expect.stringContaining('message Order') }
  expect(await ask('POST /subjects/orders/versions', compiled)).toMatchObject({ id: 1, schema: compiled.schema })
  expect(await ask('POST /subjects/orders', compiled)).toMatchObject({ id: 1, schema: compiled.schema })
  expect(await ask('GET /schemas/ids/1')).toMatchObject(asText)
  expect(await ask('POST /subjects/other/versions', { ...compiled, schema: text })).toMatchObject(asText)
})

const withMap = 'syntax = "proto3"; message Order { map<string, int32> tags = 1; message Line { string sku = 1; } }'

it('keeps the entry of a map beside nested messages, and still finds the source of a descriptor', async () => {
  const { ask } = createInMemoryRegistry()
  const descriptor = { schemaType: 'PROTOBUF', schema: compileProto(withMap, []) }
  await ask('POST /subjects/orders/versions', { ...descriptor, schema: withMap })
  expect(await ask('POST /subjects/orders', descriptor)).toMatchObject({ id: 1 })
  expect(await ask('POST /subjects/orders/versions', descriptor)).toMatchObject({ id: 2 })
  expect(await ask('POST /subjects/orders', descriptor)).toMatchObject({ id: 2 })
  expect(await ask('GET /schemas/ids/2')).toMatchObject({ schema: expect.stringMatching(/map_entry[^]*message Line/) })
  expect(await ask('GET /schemas/ids/2?format=serialized')).toMatchObject({ schema: descriptor.schema })
})

it('normalizes entry messages in a text to maps, because Java’s indexes then skip them', async () => {
  const { ask } = createInMemoryRegistry()
  const text = { schemaType: 'PROTOBUF', schema: decompileProto(compileProto(withMap, [])) }
  const stored = { id: 1, schema: expect.stringContaining('map<string, int32> tags') }
  expect(await ask('POST /subjects/orders/versions?normalize=true', text)).toMatchObject(stored)
  expect(await ask('POST /subjects/orders?normalize=true', text)).toMatchObject(stored)
})

it.each(['', '?normalize=true'])('keeps the keywords of edition 2024 %s', async query => {
  // Compiled by protoc.
  const schema = 'CgdlLnByb3RvEgFhIhwKAU0aBQoBTlgCIg4KAUUSBwoDRV9BEAAwAlgBYghlZGl0aW9uc3DpB3oHby5wcm90bw=='
  const { ask } = createInMemoryRegistry()
  await ask(`POST /subjects/e/versions${query}`, { schemaType: 'PROTOBUF', schema })
  const stored = ((await ask('GET /schemas/ids/1')) as { schema: string }).schema
  expect(stored).toContain('import option "o.proto";')
  for (const text of [stored, decompileProto(compileProto(stored, []))])
    expect(text).toMatch(/local message M {\s+export message N {\s*}\s+export enum E {/)
})

it.each(['export', 'local'])('reads a field whose type is in the package %s', name => {
  const text = `edition = "2023"; package ${name}; message Job {} message Batch { ${name}.Job job = 1; }`
  expect(decompileProto(compileProto(text, []))).toContain(`.${name}.Job job = 1;`)
})
