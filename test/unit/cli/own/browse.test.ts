import { setImmediate } from 'node:timers/promises'
import { expect, it, onTestFinished, vi } from 'vitest'
import { browseRecords, formatRecord, formatValue } from '../../../../src-main/records/browse/browse-records.ts'
import { parseSelection } from '../../../../src-main/cli/own/records/selection-options.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { mayHaveControls, withoutControls } from '../../../../src-main/shared/text/shell-text.ts'
import { printRecords } from '../../../../src-main/transfer/browse/print-records.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

/** Serves each list of values as a partition on a broker of its own. */
async function createRequest(partitions: readonly (readonly string[])[], choice: Parameters<typeof parseSelection>[0]) {
  const cluster = await scriptedCluster(partitions.length)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: partitions.slice(1).map((_, index) => index + 2) })
  const logs = partitions.map(values => {
    const log = new ScriptedLog()
    for (const value of values) log.append([value])
    return log
  })
  ScriptedLog.serveAll(cluster, logs)
  const client = cluster.client()
  onTestFinished(() => client.close())
  await client.refresh(['t'])
  const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
  return { client, selection: { topic: 't', ...parseSelection(choice, { onNote: () => undefined }) }, decoding }
}

const partialNote = expect.stringContaining('partial result: the search was interrupted')

it('an interrupted search returns its note only after the running delivery has finished', async () => {
  const interrupt = new AbortController()
  const request = await createRequest([['a'], ['b']], { from: 'earliest' })
  let delivered = 0
  const { notes } = await browseRecords({ ...request, signal: interrupt.signal }, async () => {
    interrupt.abort()
    await setImmediate()
    delivered += 1
    return true
  })
  expect({ delivered, notes }).toEqual({ delivered: 1, notes: [partialNote] })
})

it('an interrupted search for the newest records delivers its matches so far', async () => {
  const interrupt = new AbortController()
  const values = ['match', ...Array.from({ length: 1_000 }, () => 'other'), 'match', 'match']
  const request = await createRequest([values], { newest: 20, text: 'match' })
  const offsets: number[] = []
  const { notes } = await browseRecords(
    { ...request, signal: interrupt.signal, onProgress: () => interrupt.abort() },
    records => {
      offsets.push(...records.map(({ record }) => record.offset))
      return true
    },
  )
  expect({ offsets, notes }).toEqual({ offsets: [1_001, 1_002], notes: [partialNote] })
})

it('--values copies plain text from the batches in few writes, and decodes only the other values', async () => {
  const plain = Array.from({ length: 1_000 }, (_, id) => `{"id":${id % 2 === 0 ? id : String.raw`"Zoë\n"`}}`)
  const others = ['{\n"id": 1}', '{"id":"\u007f"}', '{"id":"é\u202e"}']
  const request = await createRequest([[...plain, ...others, '{"id":']], { from: 'earliest' })
  const compact = vi.spyOn(request.decoding, 'compact')
  const prepare = vi.spyOn(request.decoding, 'prepare')
  const writes: string[] = []
  await printRecords(
    { ...request, signal: new AbortController().signal },
    { style: 'values', order: undefined, hasFilter: false, hintedFields: undefined, printedMax: undefined },
    async data => void writes.push(Buffer.from(data).toString()),
  )
  const escaped = ['{"id": 1}', String.raw`{"id":"\u007f"}`, String.raw`{"id":"é\u202e"}`]
  expect(writes.join('').split('\n')).toEqual([...plain, ...escaped, '{"id":', ''])
  expect(compact).toHaveBeenCalledTimes(others.length)
  // Each record is a batch. Only the first ones are sampled.
  expect(prepare.mock.calls.length).toBeLessThan(600)
  expect(writes.length).toBeLessThan(600)
})

it('no character that needs an escape is copied as bytes', () => {
  const characters = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code))
  const escaped = characters.filter(it => withoutControls(it) !== it)
  expect(escaped).toContain('\u2069')
  expect(escaped.filter(it => !mayHaveControls(Buffer.from(it)))).toEqual([])
})

const binary = Buffer.alloc(21, '00ff80', 'hex')

it.each([
  ['binary data', 'auto', binary, `0x${'00ff80'.repeat(7)}`],
  ['the result of a decoder chain', 'base64>hex', Buffer.from(binary.toString('base64')), `0x${'00ff80'.repeat(7)}`],
  ['text that resembles a hex dump', 'auto', Buffer.from('00000000  ab\ncd'), '00000000  ab\\u000acd'],
] as const)('--values prints %s on one line', (_name, decoder, value, expected) => {
  const record = { key: null, value, headers: [] } as unknown as LogRecord
  const decoding = newDecoding({ topic: 't', key: 'auto', value: decoder })
  expect(formatValue({ topic: 't', partition: 0, record }, decoding, () => undefined)).toBe(expected)
})

const pdf = Buffer.concat([Buffer.from('%PDF-1.4\n'), Buffer.alloc(40_000, '00ff80', 'hex')])
const pdfSummary = '0x255044462d312e340a00ff8000ff8000… "%PDF-1.4........…" (40,009 bytes)'

it.each([
  ['a long value', 'auto', pdf, pdfSummary],
  ['a short value', 'auto', Buffer.from('A\0\xff', 'latin1'), '0x4100ff "A.."'],
  ['the result of a decoder chain', 'base64>hex', Buffer.from(pdf.toString('base64')), pdfSummary],
  ['a value that its decoder rejects', 'int64', pdf, pdfSummary],
  ['text that resembles a hex dump', 'auto', Buffer.from('00000000  ab\ncd'), '00000000  ab\\u000acd'],
] as const)('a line cuts only binary data: %s', (_name, decoder, bytes, expected) => {
  const record = { offset: 0, timestampMs: -1, transaction: null, key: bytes, value: bytes, headers: [] } as unknown as LogRecord
  const decoding = newDecoding({ topic: 't', key: decoder, value: decoder })
  expect(formatRecord({ topic: 't', partition: 0, record }, decoding, false)).toBe(`-  0:0  ${expected}  ${expected}`)
})
