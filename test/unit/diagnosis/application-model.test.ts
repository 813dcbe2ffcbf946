import { expect, it } from 'vitest'
import { type ApplicationEvidence, ApplicationModel } from '../../../src-main/diagnosis/application-model.ts'
import { hasDefaultClientId, parseStreamsClientId } from '../../../src-main/diagnosis/client-ids.ts'

it.each([
  ['shop-StreamThread-2-consumer', 2, 'consumer'],
  ['shop-StreamThread-2-restore-consumer', 2, 'restore-consumer'],
  ['shop-StateUpdater-12-restore-consumer', 12, 'restore-consumer'],
  ['shop-StreamThread-2-producer', 2, 'producer'],
  ['shop-StreamThread-2-0_11-producer', 2, 'producer'],
  ['shop-global-consumer', null, 'global-consumer'],
  ['shop-admin', null, 'admin'],
])('parses the Streams client id %s', (clientId, thread, role) => {
  expect(parseStreamsClientId(clientId)).toEqual({ instance: 'shop', thread, role })
})

it('tells default client ids from chosen ones', () => {
  const defaults = ['', 'rdkafka', 'kafka-python-3.0.1', 'kafka-python-producer-2', 'producer-1', 'consumer-null-1']
  const chosen = ['billing', 'consumer-billing-1', 'producer-billing-tx', 'shop-StreamThread-1-producer']
  expect([...defaults, ...chosen].filter(hasDefaultClientId)).toEqual(defaults)
})

const request = (client: string, groupId = 'billing') => ({ client, groupId, memberId: '' })

function buildModel(clientIds: readonly string[], evidence: Partial<ApplicationEvidence>): ApplicationModel {
  const clients = clientIds.map(key => ({ key, clientId: key }))
  return new ApplicationModel({ clients, members: [], commits: [], lookups: [], fetchers: new Set(), ...evidence })
}

it('links clients to a group by their requests, but not a tool that resets or monitors its offsets', () => {
  const model = buildModel(['member', 'relay', 'flink', 'starting', 'tool'], {
    members: [request('member'), request('member')],
    commits: [request('tool'), request('flink'), { ...request('relay'), isTransactional: true }],
    lookups: ['member', 'starting', 'tool'].map(client => request(client)),
    fetchers: new Set(['member', 'flink', 'starting']),
  })
  expect(model.listClients('billing').map(it => `${it.client} ${it.evidence}`)).toEqual([
    'member member',
    'relay transaction',
    'flink commit',
    'starting lookup',
  ])
})

it('links the clients of a Streams instance to the group of its threads', () => {
  const siblings = ['a-StreamThread-2-producer', 'a-StateUpdater-1-restore-consumer', 'a-global-consumer', 'a-admin']
  const model = buildModel(['a-StreamThread-1-consumer', ...siblings, 'b-StreamThread-1-producer', 'b-admin'], {
    members: [request('a-StreamThread-1-consumer')],
  })
  expect(model.listClients('billing').flatMap(it => (it.evidence === 'sibling' ? [it.client] : []))).toEqual(siblings)
  expect(model.findGroupOfProducer('a-StreamThread-2-producer')).toBe('billing')
})

it('attributes no producer that has a default id or several groups', () => {
  const clientIds = ['rdkafka', 'both', 'one']
  const model = buildModel(clientIds, { members: [...clientIds.map(client => request(client)), request('both', 'audit')] })
  expect(clientIds.map(client => model.findGroupOfProducer(client))).toEqual([undefined, undefined, 'billing'])
})
