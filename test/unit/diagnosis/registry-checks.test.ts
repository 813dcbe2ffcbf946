import { expect, it } from 'vitest'
import { RegistryErrorTracker } from '../../../broker-core/traffic/registry-errors.ts'
import { checkRegistry } from '../../../src-main/diagnosis/clients/registry-checks.ts'
import { toFindings } from '../../../src-main/diagnosis/finding.ts'
import type { OddRecord } from '../../../src-main/diagnosis/records/odd-records.ts'
import { topics } from './client-stage.ts'

interface Situation {
  readonly message?: string
  readonly succeedsLater?: boolean
  readonly odd?: Pick<OddRecord, 'unknownSchema' | 'isCandidate'>
}

const register = 'POST /subjects/orders-value/versions'
const lookUp = 'GET /schemas/ids/7'

it.each<[string, string, number, Situation, RegExp]>([
  ['a conflict, although another schema succeeds', register, 409, { succeedsLater: true }, /^risk .*a default,/],
  ['an open content model', register, 409, { message: 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL' }, /additionalProperties/],
  ['a lookup that succeeds later', lookUp, 40403, { succeedsLater: true }, /^$/],
  ["a lookup of a key's subject", 'GET /subjects/orders-key/versions/latest', 40401, {}, /^hint/],
  ["a lookup of a value's subject", 'GET /subjects/orders-value/versions/latest', 40401, {}, /^risk/],
  ["a serializer's lookup of a key schema", 'POST /subjects/orders-key', 40401, {}, /^risk/],
  ['the id of a blamed record', lookUp, 40403, { odd: { unknownSchema: 'schema 7', isCandidate: false } }, /^$/],
  ['the id of a candidate', lookUp, 40403, { odd: { unknownSchema: 'schema 7', isCandidate: true } }, /^risk/],
  ['another id', lookUp, 40403, { odd: { unknownSchema: 'schema 8', isCandidate: false } }, /^risk/],
])('%s', (_, request, code, { message = 'Rejected', succeedsLater, odd }, expected) => {
  const [method = '', path = ''] = request.split(' ')
  const tracker = new RegistryErrorTracker()
  tracker.failed({ method, path }, code, message, 1_000)
  if (succeedsLater) tracker.succeeded({ method, path })
  const oddRecords = odd ? [{ offset: 0, what: '', sentence: '', fix: '', ...odd }] : []
  const findings = toFindings(checkRegistry(tracker.activity('all', 2_000), topics, oddRecords), 2_000)
  expect(findings.map(it => `${it.level} ${it.cure}`).join('\n')).toMatch(expected)
})
