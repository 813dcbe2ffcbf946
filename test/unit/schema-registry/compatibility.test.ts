import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { findFirstIncompatibility } from '../../../src-main/schema-registry/compatibility-check.ts'
import { findReadProblems, readSchema } from '../../../src-main/schema-registry/read-schema.ts'
import type { CompatibilityLevel } from '../../../src-main/schema-registry/settings.ts'
import type { SchemaType } from '../../../src-main/contract/views/registry.ts'

/**
 * Schemas of one kind, each compared with each. Rows are readers, columns are writers, and 1 means that the reader can read what
 * the writer wrote.
 */
interface Family {
  readonly type: SchemaType
  readonly name: string
  readonly schemas: readonly unknown[]
  readonly readable: readonly string[]
  /** What Karapace returns where it differs, and why. */
  readonly karapace?: readonly string[]
  readonly why?: string
}

const file = join(import.meta.dirname, '..', '..', 'fixtures', 'schema-registry', 'compatibility.json')
const families = JSON.parse(readFileSync(file, 'utf8')) as readonly Family[]

describe('which schema reads what another one wrote', () => {
  it.each(families.map(family => [`${family.type}: ${family.name}`, family] as const))(
    '%s',
    (_name, { type, schemas, readable }) => {
      const read = schemas.map(schema => readSchema(type, type === 'PROTOBUF' ? String(schema) : JSON.stringify(schema), []))
      const rows = read.map(reader => read.map(writer => (findReadProblems(reader, writer).length === 0 ? '1' : '0')).join(''))
      expect(rows).toEqual(readable)
    },
  )

  it.each(['constructor', 'toString', '__proto__'])('treats a JSON property called %s like any other', inheritedName => {
    const compareAllPairs = (name: string) => {
      const schemas = [
        {},
        { additionalProperties: false },
        { properties: { [name]: { type: 'string' } } },
        { patternProperties: { [name]: { type: 'string' } }, additionalProperties: false },
        { required: [name] },
        { dependencies: { [name]: {} } },
      ].map(keywords => readSchema('JSON', JSON.stringify({ type: 'object', ...keywords }), []))
      return schemas.map(reader => schemas.map(writer => findReadProblems(reader, writer).map(({ rule }) => rule)))
    }
    expect(compareAllPairs(inheritedName)).toEqual(compareAllPairs('team'))
  })

  it.each([
    ['the same', 10, []],
    ['a narrower', 5, ['NOT_TYPE_EXTENDED', 'MAX_LENGTH_DECREASED']],
  ])('compares a JSON schema that refers to itself through `not` with %s one', (_name, maxLength, rules) => {
    const schema = (nameLength: number) => {
      const properties = { other: { not: { $ref: '#' } }, name: { type: 'string', maxLength: nameLength } }
      return readSchema('JSON', JSON.stringify({ type: 'object', properties }), [])
    }
    const problems = findReadProblems(schema(maxLength), schema(10))
    expect(problems.map(problem => problem.rule)).toEqual(rules)
  })

  it('names the broken rule and where it is broken', () => {
    const record = (...fields: object[]) => readSchema('AVRO', JSON.stringify({ type: 'record', name: 'Order', fields }), [])
    const id = { name: 'id', type: 'long' }
    const problems = findReadProblems(record(id, { name: 'total', type: 'int' }), record(id))
    expect(problems).toEqual([
      {
        rule: 'READER_FIELD_MISSING_DEFAULT_VALUE',
        path: '/fields/1',
        text: 'the data does not have the field total, which has no default',
      },
    ])
  })
})

/** long reads int, but int does not read long. */
const versions = ['long', 'int', 'long'].map((type, index) => ({
  version: index + 1,
  read: () => readSchema('AVRO', JSON.stringify(type), []),
}))

describe('which versions a new schema is compared with', () => {
  it.each<[CompatibilityLevel, string, object | undefined]>([
    ['NONE', 'string', undefined],
    ['BACKWARD', 'long', undefined],
    ['BACKWARD', 'int', { version: 3, direction: 'BACKWARD' }],
    ['FORWARD', 'int', undefined],
    ['FORWARD', 'double', { version: 3, direction: 'FORWARD' }],
    ['FORWARD_TRANSITIVE', 'long', { version: 2, direction: 'FORWARD' }],
    ['BACKWARD_TRANSITIVE', 'long', undefined],
    ['BACKWARD_TRANSITIVE', 'int', { version: 3, direction: 'BACKWARD' }],
    ['FULL', 'long', undefined],
    ['FULL', 'double', { version: 3, direction: 'FORWARD' }],
    ['FULL_TRANSITIVE', 'long', { version: 2, direction: 'FORWARD' }],
  ])('%s: %s', (level, type, expected) => {
    const found = findFirstIncompatibility(readSchema('AVRO', JSON.stringify(type), []), versions, level)
    if (expected === undefined) expect(found).toBeUndefined()
    else expect(found).toMatchObject(expected)
  })
})
