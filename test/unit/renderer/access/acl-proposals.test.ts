import { expect, it } from 'vitest'
import type { AccessRuleView } from '../../../../src-main/contract/views/access.ts'
import type { RefusalView } from '../../../../src-main/contract/views/local-cluster.ts'
import { createAllowAcl } from '../../../../src-renderer/features/access/acls/acl-format.ts'
import { findCompanion, proposeAcls, listOpenDenials } from '../../../../src-renderer/features/access/acls/acl-proposals.ts'

function refusal(written: string, firstMs = 0): RefusalView {
  const [operation = '', resourceType = '', resource = '', clientId = 'shop'] = written.split(' ')
  const when = { count: 1, firstMs, lastMs: firstMs }
  return { ...when, principal: 'User:app', host: '127.0.0.1', isDenied: false, operation, resourceType, resource, clientId }
}

const written = (acls: readonly AccessRuleView[]): string => acls.map(it => `${it.operation} ${it.resource}`).join(', ')

function offered(refused: readonly string[], allowed: readonly string[]): Record<string, string> {
  const acls = allowed.map(it => createAllowAcl(refusal(it)))
  const all = listOpenDenials(refused.map(refusal), acls)
  const offers = all.slice(0, 1).flatMap(first => proposeAcls(first, all, findCompanion(first, all, acls)))
  return Object.fromEntries(offers.map(offer => [offer.kind, written(offer.acls)]))
}

const others = { write: 'WRITE orders', exact: 'DESCRIBE orders' }

it.each<[string[], string[], Record<string, string>]>([
  [['DESCRIBE TOPIC orders'], [], { ...others, read: 'READ orders, READ *' }],
  [['DESCRIBE TOPIC orders'], ['ALL GROUP billing'], { ...others, read: 'READ orders' }],
  [['DESCRIBE GROUP billing', 'DESCRIBE TOPIC orders'], [], { ...others, read: 'READ orders, READ billing' }],
  [['DESCRIBE GROUP billing another', 'READ TOPIC orders'], [], { read: 'READ orders' }],
  [['DESCRIBE GROUP billing'], [], { read: 'READ billing, READ *', exact: 'DESCRIBE billing' }],
  [['READ GROUP billing'], ['READ TOPIC orders'], { read: 'READ billing' }],
  [['DESCRIBE TRANSACTIONAL_ID pay', 'WRITE TOPIC orders'], [], { write: 'WRITE orders, WRITE pay' }],
  [['DESCRIBE TRANSACTIONAL_ID pay'], [], { write: 'WRITE pay', exact: 'DESCRIBE pay' }],
  [['DELETE TOPIC orders'], [], { exact: 'DELETE orders' }],
  [['IDEMPOTENT_WRITE CLUSTER kafka-cluster'], ['WRITE TOPIC orders'], {}],
])('proposes sufficient ACLs after the denials %j, given the ACLs %j', (refused, allowed, offers) => {
  expect(offered(refused, allowed)).toEqual(offers)
})

it('skips the group if the user has cleared its name', () => {
  const one = refusal('DESCRIBE TOPIC orders')
  expect(written(proposeAcls(one, [one], { resourceType: 'GROUP', resource: '' })[0]?.acls ?? [])).toBe('READ orders')
})
