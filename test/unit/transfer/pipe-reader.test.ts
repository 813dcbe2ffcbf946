import { expect, it } from 'vitest'
import { flattenBatches } from '../../../src-main/base/batches.ts'
import { InputPipe } from '../../../src-main/transfer/import/input-pipe.ts'
import { emptyParseOptions } from '../../../src-main/transfer/import/open-record-file.ts'
import { readPipedRecords } from '../../../src-main/transfer/import/pipe-reader.ts'

/** Feeds the text byte by byte, and returns `key=value` for each record, followed by the error if there is one. */
async function read(text: string | Buffer, isFile = false, encode = true): Promise<string[]> {
  const input = new InputPipe()
  const feed = async () => {
    for (const byte of Buffer.from(text)) await input.write(Buffer.of(byte))
    await input.end()
  }
  feed().catch(() => undefined)
  const results: string[] = []
  try {
    for await (const { record } of flattenBatches(readPipedRecords(input, { reading: emptyParseOptions, isFile, encode })))
      results.push([record.key, record.value].map(it => it && Buffer.from(it).toString()).join('='))
  } catch (error) {
    results.push((error as Error).message)
  }
  return results
}

const error = (text: string): unknown => expect.stringContaining(text)

it.each([
  ['text', '\nŁódź\r\n\n{"value":1}\n', ['=Łódź', '={"value":1}']],
  ['one value without a line end', 'a', ['=a']],
  ['text that is cut off', 'a\nb', ['=a', error('line 2 has no line end')]],
  ['values', '{"id":12345678901234567890}\n{"b":1}', ['={"id":12345678901234567890}', '={"b":1}']],
  ['indented records', '{\n "key": "a",\n "value": {\n  "b": 1\n }\n}\n{\n "value": null\n}\n', ['a={"b":1}', '=']],
  ['records with different fields', '{"value":"a"}\n{"keyBase64":"aw==","value":"b"}\n', ['=a', 'k=b']],
  ['an array', '[\n{"a":1},\n{"a":2}\n]\n', ['={"a":1}', '={"a":2}']],
  ['JSON that is cut off', '{\n"a":1}\n{\n"a"', ['={"a":1}', error('line 3: the JSON that begins here is incomplete')]],
  ['a record among values', '{"a":1}\n{"value":2}\n', ['={"a":1}', error('line 2 looks like a whole record')]],
  ['a value among records', '{"value":2}\n{"a":1}\n', ['=2', error('line 2 has no “value”')]],
  ['a record with an unknown field', '{"value":2,"hedaers":{}}\n', [error('“hedaers”')]],
  ['a record that has lost its value', '{"partition":0,"offset":1,"key":"a"}\n', [error('but no “value”')]],
  ['a printed record with an exact id', '{"partition":0,"offset":1,"value":[1234567890123456789]}\n', ['=[1234567890123456789]']],
  [
    'a printed record with a rounded id',
    '{"partition":0,"offset":1,"value":{"id":1234567890123456800}}\n',
    [error('.value.id is 1234567890123456800')],
  ],
  ['a rounded id in a value', '{"id":9007199254740992}\n', [error('.id is 9007199254740992')]],
  ['a rounded id in a record', '{"value":{"id":9007199254740992}}\n', [error('.value.id is 9007199254740992')]],
  ['a rounded key', '{"key":9007199254740992,"value":1}\n', [error('.key is')]],
  ['round numbers', '[1767225600123000000,6.022e23,1e+17]\n', ['=[1767225600123000000,6.022e23,1e+17]']],
  ['a time in nanoseconds', '{"ns":1767225600123000000}\n', ['={"ns":1767225600123000000}']],
  ['a rounded header', '{"value":1,"headers":{"id":9007199254740992}}\n', [error('.headers.id is')]],
  ['a rounded payload', '{"key":"a","payload":[9007199254740992]}\n', [error('.payload[] is')]],
  ['a rounded number on its own', '1\n9007199254740992\n', ['=1', error('line 2: the value is')]],
  ['a round id before an exact one', '{"a":1e+17,"b":9007199254740993}\n', ['={"a":1e+17,"b":9007199254740993}']],
  ['a round id after an exact line', '9007199254740993\n9007199254740992\n', ['=9007199254740993', '=9007199254740992']],
  ['a rounded id beside an exact string', '{"a":"9007199254740993","b":9007199254740992}\n', [error('.b is')]],
  ['invalid bytes', Buffer.from('a\n\xff\n', 'latin1'), ['=a', error('line 2 is not valid UTF-8')]],
])('reads %s', async (_name, text, expected) => {
  expect(await read(text)).toEqual(expected)
})

it('accepts a number that looks rounded if nothing is to be encoded', async () => {
  expect(await read('{"id":9007199254740992}\n', false, false)).toEqual(['={"id":9007199254740992}'])
})

it('accepts a last line without a line end from a file', async () => {
  expect(await read('a\nb', true)).toEqual(['=a', '=b'])
})

it('does not keep an endless start in memory', async () => {
  const input = new InputPipe(80)
  const chunk = Buffer.alloc(10, ' ')
  const feed = async () => {
    for (let count = 0; count < 9; count += 1) await input.write(chunk)
    await input.end()
  }
  feed().catch(() => undefined)
  const readAll = async () => {
    for await (const piece of input.pieces()) expect(piece.bytes).toBeGreaterThan(0)
  }
  await expect(readAll()).rejects.toThrow('no complete record')
})
