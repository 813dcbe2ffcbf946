import { expect, it } from 'vitest'
import { orderSchema, prepareProject } from '../helpers/app/project-contents.ts'

const withSchema = ['topics: [a]', 'schemas: [{subject: a-value, file: order.avsc}]']
const seed = (fields: string) => `seeds: [{topic: a, ${fields}}]`
const files = {
  'next.avsc': orderSchema({ name: 'total', type: 'int' }),
  'broken.avsc': '{"type":"nothing"}',
  'a.jsonl': '{"id":"1"}\n{"name":"2"}\n',
  'null.jsonl': '{"id":null}',
  'nested.jsonl': '{"customer":{"id":1}}',
  'a.csv': 'id,total\n1,2\n1,2,3\n',
  'titled.csv': 'Stock\nid,total\n1,2\n',
}

it.for<[RegExp, string[]]>([
  [/:2: .*has 1 broker/, ['topics: [{name: a, replicationFactor: 2}]']],
  [/:2: a: Invalid schema/, ['schemas: [{subject: a, file: broken.avsc}]']],
  [/:4: .*incompatible.*NONE/, ['schemas:', '- {subject: a, file: order.avsc}', '- {subject: a, file: next.avsc}']],
  [/:5: value/, [...withSchema, seed('records: [{value: {id: x}},\n  {value: {name: x}}]')]],
  [/:4: a.jsonl: line 2: value/, [...withSchema, seed('file: a.jsonl')]],
  [/:3: a.jsonl: line 2: .*no field “id”/, ['topics: [a]', seed('file: a.jsonl, keyField: id')]],
  [/null.jsonl.*no field “id”/, ['topics: [a]', seed('file: null.jsonl, keyField: id')]],
  [/nested.jsonl.*no field “id”/, ['topics: [a]', seed('file: nested.jsonl, keyField: id')]],
  [/a.csv: line 1: the key separator/, ['topics: [a]', seed('file: a.csv, keySeparator: ":"')]],
  [/must not be empty/, ['topics: [a]', seed('file: a.csv, keySeparator: ""')]],
  [/without "keyField"/, ['topics: [a]', seed('file: a.csv, keySeparator: ":", keyField: id')]],
  [/:3: a.csv: line 3: it has 3 cells/, ['topics: [a]', seed('file: a.csv')]],
  [/:3: titled.csv: line 2 has more cells/, ['topics: [a]', seed('file: titled.csv')]],
  [/:4: .*no field “sku”/, [...withSchema, seed('generate: 1, keyField: sku')]],
  [
    /:3: .* to a: the topic is compacted/,
    ['topics: [{name: a, configs: {cleanup.policy: compact}}]', seed('records: [{value: x}]')],
  ],
  [
    /:4: .* to a: the topic is compacted/,
    ['cluster: {properties: {log.cleanup.policy: compact}}', 'topics: [a]', seed('records: [{value: x}]')],
  ],
  [/:3: .*has only 1 partition/, ['topics: [a]', seed('records: [{value: x, partition: 1}]')]],
  [/:3: .*max.message.bytes/, ['topics: [{name: a, configs: {max.message.bytes: 50}}]', seed('records: [{value: x}]')]],
])('rejects contents without a cluster: %s', async ([message, lines]) => {
  await expect(prepareProject(lines, files)).rejects.toThrow(message)
})

const createRecordType = (name: string, ...fields: string[]) => ({
  type: 'record',
  name,
  fields: fields.map(field => ({ name: field, type: 'int' })),
})

it.for<[string, object]>([
  ['file: series.jsonl', createRecordType('Reading', 'timestamp', 'value')],
  ['file: pairs.jsonl, keyField: key', createRecordType('Pair', 'key', 'value')],
  ['generate: 5, keyField: id', [createRecordType('shop.Placed', 'id'), createRecordType('shop.Paid', 'id')]],
])('accepts seeds that fit their schema: %s', async ([fields, schema]) => {
  const project = {
    'order.avsc': JSON.stringify(schema),
    'series.jsonl': '{"timestamp":5,"value":3}',
    'pairs.jsonl': '{"key":1,"value":3}',
  }
  await expect(prepareProject([...withSchema, seed(fields)], project)).resolves.toBeDefined()
})

it.for([':', '|', '\t', ' → '])('splits the lines of a seed file at the first %j', async separator => {
  const lines = [
    'topics: [{name: a, configs: {cleanup.policy: compact}}]',
    'schemas: [{subject: a-value, file: order.avsc}, {subject: a-key, file: key.avsc}]',
    seed(`file: keyed.json, keySeparator: ${JSON.stringify(separator)}`),
  ]
  const project = { 'key.avsc': '"int"', 'keyed.json': `1${separator}{"id":"a|b"}\r\n2${separator}{"id":"c"}\n` }
  await expect(prepareProject(lines, project)).resolves.toBeDefined()
})
