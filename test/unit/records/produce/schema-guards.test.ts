// Enumerates what two registries can say about a record's schema id, and compares the write check with what consumers would experience.
import { expect, it } from 'vitest'
import { registrySchemas } from '../../../../src-main/connections/registry/registry-schemas.ts'
import { Rejection } from '../../../../src-main/records/produce/write-check/rejection.ts'
import { WriteCheck } from '../../../../src-main/records/produce/write-check/write-check.ts'
import { WriteGate } from '../../../../src-main/records/produce/write-check/write-gate.ts'
import { createMetadataClient } from '../../../helpers/app/write-check.ts'
import { mockRegistry } from '../../../helpers/fakes/mock-registry.ts'

type Part = 'key' | 'value'

const parts = ['key', 'value'] as const
const toAddress = (url: string) => ({ url, username: null, password: null })
const toSchema = (field: string, type = 'int') => ({ type: 'record', name: 'A', fields: [{ name: field, type }] })
const frame = (id: number, payload = [2]) => Uint8Array.of(0, 0, 0, 0, id, ...payload)
const toRecord = (part: Part, bytes: Uint8Array | null) => ({ key: null, value: null, headers: [], [part]: bytes })

const openCheck = (url: string, topic: string, records: readonly ReturnType<typeof toRecord>[] = []) =>
  WriteCheck.open({ client: createMetadataClient(), topic, registry: toAddress(url), readSample: async () => [records] })

async function findRejection(gate: WriteGate, record: ReturnType<typeof toRecord>) {
  const verdict = await gate.admit(record)
  return verdict instanceof Rejection ? verdict.code : undefined
}

it.each(parts)('a %s keeps its schema id only if the target’s consumers would read what the source’s do', async part => {
  const age = toSchema('age')
  const meanings = [age, toSchema('tons'), toSchema('age', 'string'), undefined]
  // With three bytes, the part has the size of a long.
  const payloads = [[2], [0x80, 0x80, 1]]
  const cases = meanings.flatMap(inTarget => [0, 2].map(indent => ({ inTarget, indent })))
  const source = await mockRegistry(
    cases.map((_, at) => ({ id: at + 1, subject: `users-${part}`, version: at + 1, schema: JSON.stringify(age) })),
  )
  const target = await mockRegistry(
    cases.flatMap(({ inTarget, indent }, at) =>
      inTarget === undefined ? [] : { id: at + 1, subject: `s${at}`, version: 1, schema: JSON.stringify(inTarget, null, indent) },
    ),
  )
  const origin = { topic: 'users', schemas: registrySchemas(toAddress(source.url)) }
  const gate = await WriteGate.open(await openCheck(target.url, 't'), { audience: 'script', origin })
  for (const [at, { inTarget }] of cases.entries())
    for (const payload of payloads) {
      const code = await findRejection(gate, toRecord(part, frame(at + 1, payload)))
      expect(code, JSON.stringify([cases[at], payload])).toBe(inTarget === age ? undefined : 'foreign-schema-id')
    }
})

it.each(parts)('no option lets a %s skip a rule of its topic', async part => {
  const encrypt = { name: 'pii', type: 'ENCRYPT' }
  const ruleLists = [[], [encrypt], [{ ...encrypt, type: 'CEL' }], [encrypt, { ...encrypt, name: 'card' }]]
  // Each list has a topic, whose subject has a schema with those rules.
  const schemas = ruleLists.map((domainRules, at) => ({
    id: at + 1,
    subject: `t${at}-${part}`,
    version: 1,
    schema: JSON.stringify(toSchema('n')),
    ruleSet: { domainRules },
  }))
  const { url } = await mockRegistry(schemas)
  const text = { bytes: Buffer.from('{"n":1}'), appliedRules: [] }
  const serialized = ruleLists.map((appliedRules, at) => ({ bytes: frame(at + 1), appliedRules }))
  for (const [at, rules] of ruleLists.entries()) {
    const withSubject = await openCheck(url, `t${at}`)
    // This topic has no subject, so any serializer may write to it. Only its records show that there are rules.
    const withRecords = await openCheck(url, 'mirror', [toRecord(part, frame(at + 1))])
    for (const options of [{}, { format: 'as-is' }, { isConfirmed: true }, { audience: 'test' }] as const)
      for (const check of [withSubject, withRecords]) {
        const gate = await WriteGate.open(check, { audience: 'script', ...options })
        for (const { bytes, appliedRules } of [text, ...serialized]) {
          const isApplied = (rule: object) => appliedRules.some(it => JSON.stringify(it) === JSON.stringify(rule))
          const skipsRule = (check === withSubject || bytes === text.bytes) && !rules.every(isApplied)
          const code = await findRejection(gate, toRecord(part, bytes))
          const description = JSON.stringify({ topic: check.usage.target.topic, rules, appliedRules, options, code })
          expect(code === 'schema-rules', description).toBe(skipsRule)
        }
        expect(await findRejection(gate, toRecord(part, null))).toBeUndefined()
      }
  }
})
