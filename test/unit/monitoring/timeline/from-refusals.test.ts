import { expect, it } from 'vitest'
import { toFaultEvent } from '../../../../src-main/chaos/faults/cluster-faults.ts'
import { formatEventLine, parseEventLine } from '../../../../src-main/monitoring/timeline/event-lines.ts'
import { createEventPredicate } from '../../../../src-main/monitoring/timeline/events-in-window.ts'
import { createBrokerEventReader, fromRefusal } from '../../../../src-main/monitoring/timeline/from-broker-events.ts'
import { anyEvent } from './some-events.ts'

const client = { client: '127.0.0.1', clientId: 'report-1' }

it.each([
  [
    'access.refused',
    { ...client, user: 'app', operation: 'Read', resourceType: 'Topic', resource: 'payments' },
    {
      text: 'app was denied Read on the topic payments',
      reason: 'the ACLs do not allow it (client report-1 at 127.0.0.1)',
      topic: 'payments',
    },
  ],
  [
    'sign-in.refused',
    { ...client, listener: 'SECURE', reason: 'the password is wrong' },
    {
      text: 'Client report-1 failed to authenticate',
      reason: 'the password is wrong (at 127.0.0.1, on listener SECURE)',
      topic: null,
    },
  ],
])('reports %s as a broker event with the access flag, and its cause as the reason', (event, fields, expected) => {
  const reported = createBrokerEventReader()({ event, level: 'warn', brokerId: 1, atMs: 5, fields })
  expect(reported).toMatchObject([{ event: { kind: 'broker', isAccess: true, level: 'warning', ...expected } }])
})

it('treats attempts of one client from different ports as similar', () => {
  const [first, second] = ['127.0.0.1:5001', '127.0.0.1:5002'].map(address => {
    const fields = { client: address, user: 'app', listener: 'SECURE', reason: 'wrong password' }
    return fromRefusal({ event: 'sign-in.refused', level: 'warn', brokerId: 1, atMs: 5, fields }).similar.key
  })
  expect(first).toBe(second)
})

it('matches a denial with both the broker and the access filter, also after it was stored', () => {
  const { event } = fromRefusal({ event: 'sign-in.refused', level: 'warn', brokerId: 1, atMs: 5, fields: client })
  const refusal = { id: 1, ...event }
  expect(parseEventLine(formatEventLine({ event: refusal }))).toEqual({ event: refusal })
  const filters = [{ kinds: ['broker'] }, { kinds: ['access'] }, { kinds: ['broker'], withoutAccess: true }] as const
  expect(filters.map(it => createEventPredicate({ ...anyEvent, ...it, kinds: [...it.kinds] })(refusal))).toEqual([
    true,
    true,
    false,
  ])
})

it('classifies a security fault as an access event', () => {
  const status = { id: 3, sentence: 'It has expired.', startedAtMs: 5, hits: null, leftMs: 1, ended: null }
  const event = toFaultEvent({ ...status, fault: { certificate: 'expired' } })
  expect(createBrokerEventReader()({ ...event, brokerId: -1, atMs: 5 })).toMatchObject([
    { event: { text: 'Fault: It has expired', isOpen: true, isAccess: true, brokerId: null } },
  ])
})
