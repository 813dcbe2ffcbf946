import { afterAll, beforeAll, expect, it } from 'vitest'
import { bulk } from '../helpers/project/bulk.ts'
import { type RowTopics, startRowTopics } from '../helpers/checks/serializers/row-topics.ts'
import { order, rows, type SerializedRecord } from '../helpers/checks/serializers/table.ts'
import { exportAndImport, produceNew, resend } from '../helpers/checks/serializers/writes.ts'

/** One for each library, which together have every format, and ids in both the payload and the headers. */
const quickTopics = [
  'confluent-default-avro',
  'apicurio-2-default-protobuf',
  'apicurio-3-default-json',
  'glue-default-avro',
  'spring-default-avro',
]
const testedRows = rows.filter(row => bulk(quickTopics.includes(row.topic), true))

let topics: RowTopics

beforeAll(async () => {
  topics = await startRowTopics(testedRows)
})
afterAll(() => topics.close())

/** No deserializer depends on the order of headers. */
const normalize = ({ key, value, headers }: SerializedRecord & { readonly key: string }) => ({
  key,
  value,
  headers: headers.map(([name, hex]) => `${name}=${hex}`).toSorted(),
})

const cases = testedRows.map(row => [row.topic, row] as const)

it.each(cases)('shows the record of %s, and writes the same bytes', async (_name, row) => {
  const topic = await topics.open(row)
  const request = { ...topic.on, partition: 0, offset: 0, fields: ['[schema.type]', '[schema.version]', '[key.schema.id]'] }
  const { value, fields } = await topic.bench.call('records.detail', request)
  expect(fields).toEqual([row.format === 'JSON' ? 'Order' : 'shop.Order', '1', null])
  expect(value).toMatchObject({ failure: null, language: 'json' })
  expect([value?.misfit, value?.schemaGuess]).toEqual([undefined, undefined])
  expect(JSON.parse(value?.text ?? '')).toEqual(order)

  const warnings = { imported: await exportAndImport(topic), resent: await resend(topic), produced: await produceNew(topic) }
  expect(warnings).toEqual({ imported: [], resent: [], produced: [] })

  const original = normalize(topic.recording)
  expect((await topic.readAdded()).map(normalize)).toEqual([original, original, original])
})
