import { describe, expect, it } from 'vitest'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression as compression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { readBatchHeader } from '../../../broker-core/kafka/records/batch-header.ts'
import { OutputBuffer } from '../../../src-main/cli/shell/output-buffer.ts'
import { recordFormatOf } from '../../../src-main/cli/kafka/records/record-formats.ts'
import { walkRecords } from '../../../src-main/cli/kafka/records/consume-records.ts'

type Written = readonly [key: string | null, value: string | null]

const bytesOf = (text: string | null) => (text === null ? null : Buffer.from(text))

function batchAt(baseOffset: number, records: readonly Written[], codec: 'none' | 'gzip' = 'none') {
  const written = records.map(([key, value]) => ({ timestampMs: 5, key: bytesOf(key), value: bytesOf(value) }))
  const bytes = encodeBatch({ records: written, baseOffset, compression: codec }, { crc32c, compression })
  return { bytes, header: readBatchHeader(bytes), lastOffset: baseOffset + records.length - 1, outcome: 'none' as const }
}

/** What is printed for these batches when each is read and flushed by itself. */
async function printed(batches: readonly ReturnType<typeof batchAt>[], properties: Record<string, string>, fromOffset = 0) {
  const pieces: string[] = []
  const output = new OutputBuffer({ write: async data => void pieces.push(Buffer.from(data).toString()) })
  const print = recordFormatOf(undefined, new Map(Object.entries(properties)))
  for (const batch of batches) {
    const answer = { topic: 't', partition: 0, batches: [batch, batch], fromOffset, highWatermark: 100 }
    walkRecords(answer, { compression, isolation: 'read_uncommitted' }, record => {
      print(record, output)
      return true
    })
    await output.flush()
  }
  return pieces
}

describe('keys and values as plain text', () => {
  const records: readonly Written[] = [
    ['k', 'first'],
    [null, null],
    ['', ''],
    ['key', 'x'.repeat(300)],
  ]
  const all = {
    'print.key': 'true',
    'key.separator': ' => ',
    'line.separator': ' <end of the record>\n',
    'null.literal': 'nothing at all',
  }

  it.each([
    ['values', {}, ['first', 'null', '', 'x'.repeat(300)].map(it => `${it}\n`)],
    ['keys', { 'print.key': 'true', 'print.value': 'false' }, ['k\n', 'null\n', '\n', 'key\n']],
    ['neither', { 'print.value': 'false' }, []],
    [
      'both, with more between them than a record has',
      all,
      ['k => first', 'nothing at all => nothing at all', ' => ', `key => ${'x'.repeat(300)}`].map(
        it => `${it} <end of the record>\n`,
      ),
    ],
  ])('prints %s', async (_, properties, lines) => {
    const twice = [...lines, ...lines].join('')
    const batches = [batchAt(0, records), batchAt(4, records, 'gzip'), batchAt(8, records)]
    expect(await printed(batches, properties)).toEqual(lines.length === 0 ? [] : [twice, twice, twice])
  })

  it('begins inside a batch', async () => {
    expect(await printed([batchAt(0, records.slice(0, 2))], {}, 1)).toEqual(['null\nnull\n'])
  })

  it('prints batches that are larger than its buffer', async () => {
    const many = Array.from({ length: 3000 }, (_, index): Written => [null, `${index}`.padStart(100, '.')])
    const lines = many.map(([, value]) => `${value}\n`).join('')
    expect(await printed([batchAt(0, many), batchAt(0, many)], {})).toEqual([lines + lines, lines + lines])
  })

  it('uses the general path where more than keys and values is printed', async () => {
    expect(await printed([batchAt(3, [['k', 'v']])], { 'print.offset': 'true' })).toEqual(['Offset:3\tv\nOffset:3\tv\n'])
  })
})
