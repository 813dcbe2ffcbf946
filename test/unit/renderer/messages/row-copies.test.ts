import { describe, expect, it } from 'vitest'
import type { RecordWithBytes } from '../../../../src-renderer/common/records/record-envelope.ts'
import {
  clientCode,
  clientLanguages,
  copiedText,
  kcatLine,
} from '../../../../src-renderer/features/messages/row-menu/row-copies.ts'
import { recordEnvelope } from '../../../../src-renderer/common/records/record-envelope.ts'
import { runShell } from '../../../helpers/system/platform.ts'

const bytes = (text: string) => new TextEncoder().encode(text)
const record: RecordWithBytes = {
  topic: 'orders',
  partition: 3,
  offset: 88_412,
  timestampMs: 1_763_643_780_012,
  key: bytes("A-1009's"),
  value: bytes('{"id":"A","ledger":9007199254740993}'),
  headers: [{ name: 'trace', value: bytes('a b') }],
}

/** The bytes that a shell would pass to kcat. */
const printedBy = (line: string) => new Uint8Array(runShell(line.slice(0, line.indexOf(' | kcat'))))

describe('copies of a record', () => {
  it('contain JSON with every digit', () => {
    expect(recordEnvelope(record)).toContain('"value": {"id":"A","ledger":9007199254740993}')
    const parsed = JSON.parse(recordEnvelope(record)) as Record<string, unknown>
    expect(parsed).toMatchObject({ topic: 'orders', partition: 3, offset: 88_412, key: "A-1009's", headers: [['trace', 'a b']] })
  })

  it('contain binary data and nulls', () => {
    const odd = { ...record, key: null, value: Uint8Array.of(0xff, 0x00), headers: [{ name: 'n', value: null }] }
    expect(JSON.parse(recordEnvelope(odd))).toMatchObject({ key: null, value: { $base64: '/wA=' }, headers: [['n', null]] })
    expect([copiedText(odd.value), copiedText(null)]).toEqual(['ff00', ''])
  })

  it('send the record again byte for byte in a shell', () => {
    const line = kcatLine(record, '127.0.0.1:9092')
    expect(line).toContain("-t orders -p 3 -D $'\\x02' -K $'\\x01' -H 'trace=a b'")
    expect(printedBy(line)).toEqual(Uint8Array.from([...bytes("A-1009's"), 1, ...(record.value ?? [])]))
    const binary = { ...record, key: Uint8Array.of(1, 2, 0xfe), value: Uint8Array.of(3, 10, 0xff) }
    expect(kcatLine(binary, 'b')).toContain("-D $'\\x05' -K $'\\x04'")
    expect(printedBy(kcatLine(binary, 'b'))).toEqual(Uint8Array.of(1, 2, 0xfe, 4, 3, 10, 0xff))
    expect(kcatLine({ ...record, value: null }, 'b')).toContain(' -Z')
  })

  it('read exactly this record in each language', () => {
    for (const language of clientLanguages) {
      const code = clientCode(record, '127.0.0.1:9092,127.0.0.1:9093', language)
      expect(code).toContain('88412')
      expect(code).toContain('"orders"')
    }
  })
})
