import { expect, it } from 'vitest'
import type { AccessRuleView } from '../../../../src-main/contract/views/access.ts'
import {
  type MatrixCell,
  buildMatrixRow,
  listPrincipals,
  buildTopicColumns,
  indexVerdictsByUser,
} from '../../../../src-renderer/features/access/acls/access-matrix.ts'
import { evaluateAcls } from '../../../../src-main/admin/access/acl-verdicts.ts'
import { createAllowAcl } from '../../../../src-renderer/features/access/acls/acl-format.ts'

const acl = (principal: string, operation: string, resource: string, resourceType = 'TOPIC') =>
  createAllowAcl({ principal: `User:${principal}`, operation, resourceType, resource })

function verdictsOf(acls: readonly AccessRuleView[], topics: readonly string[]) {
  const question = { acls, principals: ['User:shop'], resources: topics.map(name => ({ type: 'TOPIC', name })) }
  return indexVerdictsByUser(question, evaluateAcls(question)).get('User:shop') ?? (() => undefined)
}

const textOf = ({ grants, refusals }: MatrixCell): string =>
  [
    ...grants.map(it => `${it.isDenied ? 'no ' : ''}${it.operation} ${it.resources.join('+')}${it.usedCount ? ' used' : ''}`),
    ...(refusals === 0 ? [] : [`refused ${refusals}`]),
  ].join(', ')

it('a row shows the effective permissions after prefixes, wildcards and DENY rules, with usage and denials', () => {
  const acls: AccessRuleView[] = [
    acl('shop', 'READ', 'orders'),
    acl('shop', 'WRITE', '*'),
    acl('*', 'DESCRIBE', 'payments'),
    { ...acl('shop', 'WRITE', 'pay'), pattern: 'PREFIXED', permission: 'DENY' },
    acl('shop', 'READ', 'billing', 'GROUP'),
    acl('other', 'ALL', '*'),
  ]
  const refusal = { clientId: '', host: '', count: 3, firstMs: 0, lastMs: 0, isDenied: true }
  const seen = { used: [acl('shop', 'READ', 'orders')], refused: [{ ...acl('shop', 'WRITE', 'payments'), ...refusal }] }
  const { groups, others, topics } = buildMatrixRow(
    'User:shop',
    verdictsOf(acls, ['orders', 'payments']),
    buildTopicColumns(['orders', 'payments']),
    acls,
    seen,
  )
  expect([...topics, groups, others].map(textOf)).toEqual([
    'READ orders used, WRITE orders',
    'DESCRIBE payments, no WRITE payments, refused 3',
    'READ billing',
    '',
  ])
  expect(listPrincipals(acls, ['admin'])).toEqual(['User:*', 'User:admin', 'User:other', 'User:shop'])
})

it('groups many topics by prefix and puts the rest in one column, without losing any', () => {
  const families = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']
  const names = families.flatMap((family, index) => Array.from({ length: 9 - index }, (_, at) => `${family}.${at}`))
  expect(buildTopicColumns(names).map(({ title, topics }) => `${title} ${topics.length}`)).toEqual([
    'a.* 9',
    'b.* 8',
    'c.* 7',
    'd.* 6',
    'e.* 5',
    `others ${4 + 3 + 2}`,
  ])
})

const denied = (operation: string, host = '*'): AccessRuleView => ({
  ...acl('shop', operation, 'orders'),
  permission: 'DENY',
  host,
})
const fromOffice = { ...acl('shop', 'READ', 'orders'), host: '10.0.0.1' }

it.each<[string, AccessRuleView[], string[], string[]]>([
  ['everything', [acl('*', 'ALL', '*')], ['ALL'], []],
  ['everything with an exception', [acl('shop', 'ALL', 'orders'), denied('WRITE')], ['ALL'], ['WRITE']],
  ['two denials, of which neither implies the other', [denied('READ'), denied('DESCRIBE')], [], ['READ', 'DESCRIBE']],
  ['what is allowed from one address', [fromOffice], ['READ'], []],
  ['what is denied from one address only', [acl('shop', 'READ', 'orders'), denied('ALL', '10.0.0.1')], ['READ'], []],
  ['what is denied from the only address that is allowed', [fromOffice, denied('ALL', '10.0.0.1')], [], []],
  ['an exact name with a star', [acl('shop', 'READ', 'ord*')], [], []],
  ['the ACLs of another user', [acl('other', 'ALL', '*')], [], []],
])('SEC-11, SEC-12: the verdict for %s', (_, acls, allowed, exceptions) => {
  expect(verdictsOf(acls, ['other', 'orders'])({ type: 'TOPIC', name: 'orders' })?.inShort).toEqual({
    allowed,
    denied: exceptions,
  })
})

it('rejects a request that would keep the main process busy', () => {
  const principals = Array.from({ length: 2_000 }, (_, at) => `User:${at}`)
  const resources = principals.map(name => ({ type: 'GROUP', name }))
  expect(() => evaluateAcls({ acls: [], principals, resources })).toThrow('Too many users')
})
