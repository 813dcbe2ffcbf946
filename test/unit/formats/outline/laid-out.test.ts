import { expect, it } from 'vitest'
import { laidOut } from '../../../../src-main/formats/outline/laid-out.ts'

it('puts each field on a line, and leaves numbers as they are written', () => {
  const schema = '{"type":"record","name":"A","fields":[{"name":"id","type":"long","default":1.0},{"name":"b","type":"string"}]}'
  expect(laidOut(schema)).toBe(`{
  "type": "record",
  "name": "A",
  "fields": [
    { "name": "id", "type": "long", "default": 1.0 },
    { "name": "b", "type": "string" }
  ]
}`)
})

it('breaks what does not fit on a line, and says the same', () => {
  const doc = 'x'.repeat(90)
  const schema = JSON.stringify({ type: 'enum', name: 'E', doc, symbols: ['A', 'B'], empty: {}, none: [] })
  const text = laidOut(schema)
  expect(text.split('\n')).toHaveLength(8)
  expect(JSON.stringify(JSON.parse(text))).toBe(schema)
})

it('keeps a short schema on its line, and a text that is not JSON as it is', () => {
  expect(laidOut('"string"')).toBe('"string"')
  expect(laidOut('["null",{"type":"long"}]')).toBe('["null", { "type": "long" }]')
  expect(laidOut('{"a": }')).toBe('{"a": }')
})
