import { expect, it } from 'vitest'
import type { SchemaType } from '../../../../src-main/contract/views/registry.ts'
import { schemaFields } from '../../../../src-main/formats/outline/schema-fields.ts'
import { summarizeChanges, diffFields } from '../../../../src-renderer/features/schemas/field-changes.ts'

const changesOf = (type: SchemaType, before: string, after: string) =>
  diffFields(schemaFields(type, before), schemaFields(type, after))
const lines = (...given: Parameters<typeof changesOf>) => changesOf(...given).map(it => `${it.field.path}: ${it.difference}`)
const record = (name: string, ...fields: readonly object[]) => ({ type: 'record', name, fields })
const avro = (...fields: readonly object[]) => JSON.stringify(record('A', ...fields))
const method = (...symbols: readonly string[]) => ({ name: 'method', type: { type: 'enum', name: 'Method', symbols } })
const id = { name: 'id', type: 'string' }

it('describes how each field differs, but not the children of a new field', () => {
  const before = avro(id, { name: 'note', type: 'string' }, method('CARD', 'CASH'), { name: 'sum', type: 'int' })
  const after = avro(id, method('CARD', 'COIN'), { name: 'sum', type: 'long', default: 0 }, { name: 'to', type: record('B', id) })
  expect(lines('AVRO', before, after)).toEqual([
    'id: ',
    'method: CASH is removed, COIN is new',
    'sum: type changed, default added',
    'to: new',
    'to.id: ',
    'note: removed',
  ])
  expect(summarizeChanges(changesOf('AVRO', before, after))).toBe('4 fields changed')
  expect(summarizeChanges(changesOf('AVRO', avro(id), avro(id, method('CARD'))))).toBe('method added')
})

it('identifies a Protobuf field by its number, and shows a renamed record', () => {
  expect(lines('PROTOBUF', 'message A { int32 a = 1; }', 'message A { int32 b = 1; }')).toEqual(['A: ', 'A.b: was a'])
  expect(lines('AVRO', avro(id), JSON.stringify(record('B', id)))).toEqual([': was A', 'id: '])
})
