import { expect, it } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { searchCalls } from '../../../../src-main/contract/calls/search.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { ScanItem } from '../../../../src-main/contract/views/search.ts'
import { findIdenticalRecords } from '../../../../src-main/monitoring/record-history/identical-records.ts'
import { preview, row } from '../../../helpers/data/record-rows.ts'

const request = searchCalls['records.explain'].input.parse({ connection: 'local', topic: 't', record: { kind: 'key', key: 'k' } })
const complete = row(0, 5, { key: preview('k'), value: preview('paid') })
const truncated = { ...complete, value: preview('paid', { truncated: true }) }
const keyless = { ...complete, key: null }

it.each<[string, boolean, RecordRow, Partial<RecordRow>]>([
  ['the same content', true, complete, {}],
  ['another timestamp', true, complete, { timestampMs: 2_000 }],
  ['another value of the same size', false, complete, { value: preview('sent') }],
  ['another key', false, complete, { key: preview('K') }],
  ['another size', false, complete, { sizeBytes: 11 }],
  ['a truncated value and the same timestamp', true, truncated, {}],
  ['a truncated value and another timestamp', false, truncated, { timestampMs: 2_000 }],
  ['no key and the same timestamp', true, keyless, {}],
  ['no key and another timestamp', false, keyless, { timestampMs: 2_000 }],
])('counts a record with %s as a duplicate: %s', async (_, isDuplicate, original, changes) => {
  async function* scan(): AsyncIterable<ScanItem> {
    yield { kind: 'hits', rows: [{ ...original, offset: 6, ...changes }, original] }
  }
  const sources = { client: {} as KafkaClient, signal: new AbortController().signal, nowMs: () => 0, scan }
  const { records } = await findIdenticalRecords(request, sources, original)
  expect(records.map(it => it.offset)).toEqual(isDuplicate ? [6] : [])
})
