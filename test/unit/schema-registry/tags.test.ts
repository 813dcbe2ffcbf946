import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { readSchema } from '../../../src-main/schema-registry/read-schema.ts'
import { findTags, withTags, fieldEntity, recordEntity } from '../../../src-main/schema-registry/tags/schema-tags.ts'
import { createInMemoryRegistry } from '../../helpers/fakes/in-memory-registry.ts'

const line = { type: 'record', name: 'Line', fields: [{ name: 'sku', type: 'string' }] }
const lines = { name: 'lines', type: ['null', { type: 'array', items: line }] }
const order = { type: 'record', name: 'Order', namespace: 'shop', fields: [lines] }
const sku = { type: 'object', properties: { sku: { type: 'string' } } }

const examples = [
  {
    type: 'AVRO',
    schema: JSON.stringify(order),
    parts: [recordEntity('shop.Order'), fieldEntity('shop.Order.lines'), recordEntity('shop.Line'), fieldEntity('shop.Line.sku')],
  },
  {
    type: 'JSON',
    schema: JSON.stringify({
      type: 'object',
      properties: { 'a.b': { type: 'array', items: sku }, gift: { oneOf: [sku, { type: 'null' }] } },
      definitions: { Line: sku },
    }),
    parts: [
      recordEntity('object'),
      ...['a.b', 'a.b.array.object.sku', 'gift.oneof.1.object.sku', 'definitions.Line.object.sku'].map(it =>
        fieldEntity(`object.${it}`),
      ),
    ],
  },
  {
    type: 'PROTOBUF',
    schema:
      'syntax = "proto3"; package shop; message Order { oneof to { string mail = 2; } Line line = 1; message Line { string sku = 1; } }',
    parts: [
      recordEntity('Order'),
      fieldEntity('Order.mail'),
      fieldEntity('Order.line'),
      recordEntity('Order.Line'),
      fieldEntity('Order.Line.sku'),
    ],
  },
] as const

describe('tags in the text of a schema', () => {
  it.each(examples)(
    '$type: are found where they were put, and leave no trace when they are removed',
    ({ type, schema, parts }) => {
      const stored = (text: string) => ({ type, schema: readSchema(type, text, [], { isNew: true }).text })
      const names = fc.uniqueArray(fc.constantFrom('PII', 'a "b"', 'ü\\'), { minLength: 1 })
      const property = fc.property(fc.subarray([...parts]), names, (some, tags) => {
        const wanted = some.map(schemaEntity => ({ schemaEntity, tags }))
        const tagged = stored(withTags(stored(schema), wanted, []))
        expect(findTags(tagged)).toEqual(wanted)
        expect(stored(withTags(tagged, [], wanted))).toEqual(stored(schema))
      })
      fc.assert(property, { seed: 7, numRuns: 30 })
    },
  )

  it('keep the other members of an option of Protobuf', () => {
    const schema = 'message A { optional string b = 1 [(confluent.field_meta).tags = "X", (confluent.field_meta).doc = "d"]; }'
    const text = withTags({ type: 'PROTOBUF', schema }, [{ schemaEntity: fieldEntity('.A.b'), tags: ['Y'] }], [])
    expect(text.replace(/\s+/g, ' ')).toContain('[(confluent.field_meta) = { tags: [ "X", "Y" ], doc: "d" }]')
  })
})

describe('requests about tags', () => {
  const personal = [{ schemaEntity: fieldEntity('Line.sku'), tags: ['PII'] }]
  const tagged = { ...line, fields: [{ name: 'sku', type: 'string', 'confluent:tags': ['PII'] }] }

  it('make new versions, also back to an earlier text', async () => {
    const { ask } = createInMemoryRegistry()
    await ask('POST /subjects/s/versions', { schema: JSON.stringify(line) })
    const second = await ask('POST /subjects/s/versions/1/tags', { tagsToAdd: personal, newVersion: 2 })
    expect(second).toMatchObject({
      id: 2,
      schema: JSON.stringify(tagged),
      metadata: { properties: { 'confluent:version': '2' } },
    })
    expect(await ask('GET /subjects/s/versions/2?findTags=*')).toMatchObject({ schemaTags: personal })
    expect(await ask('GET /schemas/ids/2?findTags=OTHER')).not.toHaveProperty('schemaTags')
    const third = await ask('POST /subjects/s/versions/latest/tags', { tagsToRemove: personal })
    expect(third).toMatchObject({ id: 3, version: 3, schema: JSON.stringify(line) })
  })

  it('come with a registration, and are propagated on request', async () => {
    const { ask } = createInMemoryRegistry()
    await ask('POST /subjects/s/versions', { schema: JSON.stringify(line), schemaTagsToAdd: personal })
    const longer = { ...line, fields: [...line.fields, { name: 'count', type: 'int', default: 1 }] }
    await ask('POST /subjects/s/versions', { schema: JSON.stringify(longer), propagateSchemaTags: true })
    expect(await ask('GET /subjects/s/versions/2?findTags=PII')).toMatchObject({ schemaTags: personal })
  })

  it('merge and remove rules', async () => {
    const { ask } = createInMemoryRegistry()
    const rules = (...names: readonly string[]) => ({ domainRules: names.map(name => ({ name, type: 'CEL' })) })
    await ask('POST /subjects/s/versions', { schema: JSON.stringify(line), ruleSet: rules('a', 'b') })
    const next = await ask('POST /subjects/s/versions/1/tags', { rulesToMerge: rules('c'), rulesToRemove: ['a'] })
    expect(next).toMatchObject({ ruleSet: rules('b', 'c') })
    expect(await ask('POST /subjects/s/versions/1/tags', { ruleSet: rules('d'), rulesToRemove: ['a'] })).toBe(42210)
  })

  it('are rejected for what does not exist', async () => {
    const { ask } = createInMemoryRegistry()
    await ask('POST /subjects/s/versions', { schema: '"string"' })
    const bodies = [{ tagsToAdd: personal }, { tagsToAdd: [{ tags: 'PII' }] }, { newVersion: 5 }]
    expect(await Promise.all(bodies.map(body => ask('POST /subjects/s/versions/1/tags', body)))).toEqual([42201, 400, 42201])
    expect([await ask('POST /subjects/s/versions/2/tags'), await ask('POST /subjects/t/versions/1/tags')]).toEqual([40402, 40401])
  })
})
