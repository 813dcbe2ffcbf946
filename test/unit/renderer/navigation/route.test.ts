import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { routeFromHash, routeId, routeToHash } from '../../../../src-renderer/navigation/route.ts'
import type { Moment } from '../../../../src-main/contract/views/keys.ts'
import type { Route } from '../../../../src-renderer/navigation/pages.ts'

const name = fc.string({ minLength: 1, maxLength: 30 })
const offset = fc.nat()
const moment: fc.Arbitrary<Moment> = fc.oneof(
  fc.record({ kind: fc.constant('time' as const), timestampMs: offset }),
  fc.record({ kind: fc.constant('offset' as const), offset }),
  fc.record({
    kind: fc.constant('offsets' as const),
    offsets: fc.array(fc.record({ partition: fc.nat({ max: 999_999 }), offset }), { minLength: 1, maxLength: 5 }),
  }),
)
const kind = fc.constantFrom('broker' as const, 'election' as const, 'in-sync' as const)
const filter = fc
  .record(
    {
      kinds: fc.uniqueArray(kind, { minLength: 1 }).map(kinds => kinds.toSorted()),
      topic: name,
      partition: offset,
      group: fc.string(),
      brokerId: offset,
      transactionalId: name,
      onlyProblems: fc.constant(true as const),
      text: name,
    },
    { requiredKeys: [] },
  )
  .filter(one => Object.keys(one).length > 0)
const route: fc.Arbitrary<Route> = fc.oneof(
  fc.record({
    kind: fc.constantFrom('topics' as const, 'groups' as const, 'schemas' as const, 'metadata' as const),
    connection: name,
  }),
  fc.record({ kind: fc.constantFrom('log-directories' as const, 'applications' as const), connection: name }),
  fc.record(
    { kind: fc.constant('overview' as const), connection: name, broker: fc.nat() },
    { requiredKeys: ['kind', 'connection'] },
  ),
  fc.record(
    { kind: fc.constant('timeline' as const), connection: name, filter, atMs: offset },
    { requiredKeys: ['kind', 'connection'] },
  ),
  fc.record(
    { kind: fc.constant('group' as const), connection: name, group: fc.string(), rebalanceMs: offset },
    { requiredKeys: ['kind', 'connection', 'group'] },
  ),
  fc.record(
    {
      kind: fc.constant('transactions' as const),
      connection: name,
      chosen: fc.record({ transactionalId: fc.string(), atMs: offset }),
    },
    { requiredKeys: ['kind', 'connection'] },
  ),
  fc.record({
    kind: fc.constant('topic' as const),
    connection: name,
    topic: name,
    view: fc.constant('partitions' as const),
    part: fc.record({ partition: offset }),
  }),
  fc.record(
    {
      kind: fc.constant('subject' as const),
      connection: name,
      subject: name,
      version: fc.integer({ min: 1, max: 2_147_483_647 }),
    },
    { requiredKeys: ['kind', 'connection', 'subject'] },
  ),
  fc.record(
    { kind: fc.constant('wire' as const), connection: name, clients: fc.array(name, { minLength: 1 }) },
    { requiredKeys: ['kind', 'connection'] },
  ),
  fc.record({ kind: fc.constant('produce' as const), connection: name, topic: name }),
  fc.record({ kind: fc.constantFrom('connections' as const, 'settings' as const) }),
  fc.record({ kind: fc.constant('labs' as const), lab: name }, { requiredKeys: ['kind'] }),
  fc.record(
    {
      kind: fc.constant('topic' as const),
      connection: name,
      topic: name,
      view: fc.constant('storage' as const),
      seek: fc.record({ partition: offset, offset }),
    },
    { requiredKeys: ['kind', 'connection', 'topic', 'view'] },
  ),
  fc.record({
    kind: fc.constant('topic' as const),
    connection: name,
    topic: name,
    view: fc.constant('storage' as const),
    part: fc.oneof(
      fc.record({ partition: offset, broker: offset }, { requiredKeys: ['partition'] }),
      fc.record({ partition: offset, segment: offset, batch: offset, record: offset }),
    ),
  }),
  fc.record(
    {
      kind: fc.constant('topic' as const),
      connection: name,
      topic: name,
      view: fc.constant('keys' as const),
      moments: fc.oneof(fc.record({ at: moment, since: moment }), fc.record({ at: moment }), fc.record({ since: moment })),
    },
    { requiredKeys: ['kind', 'connection', 'topic', 'view'] },
  ),
  fc.record(
    {
      kind: fc.constant('topic' as const),
      connection: name,
      topic: name,
      view: fc.constantFrom('messages' as const, 'partitions' as const, 'consumers' as const, 'config' as const),
      at: fc.oneof(
        fc.record({ kind: fc.constant('time' as const), timestampMs: offset }),
        fc.record({ kind: fc.constant('record' as const), partition: offset, offset }),
      ),
    },
    { requiredKeys: ['kind', 'connection', 'topic', 'view'] },
  ),
)

describe('routes', () => {
  it('survive a round trip through their URL, with any characters in their names', () => {
    fc.assert(
      fc.property(
        route.filter(one => !('connection' in one) || !['connections', 'settings', 'labs'].includes(one.connection)),
        one => {
          expect(routeFromHash(routeToHash(one))).toEqual(one)
        },
      ),
    )
  })

  it('are undefined for other URLs, without throwing', () => {
    fc.assert(fc.property(fc.string(), text => void routeFromHash(`#/${text}`)))
    for (const hash of [
      '',
      '#',
      '#/',
      '#/local',
      '#/local/topic/orders',
      '#/local/topic/orders/nonsense',
      '#/%E0%A4%A',
      '#/settings/x',
    ])
      expect(routeFromHash(hash), hash).toBeUndefined()
  })

  it('include the state of the Messages view, in any order and ignoring unknown segments', () => {
    const messages = { kind: 'topic', connection: 'local', topic: 'orders', view: 'messages' } as const
    const shown = { start: 'between', timestampMs: 5, untilMs: 9, partitions: [0, 3], draft: 'a/b é' }
    expect(routeFromHash(routeToHash({ ...messages, shown }))).toEqual({ ...messages, shown })
    const at = { kind: 'record', partition: 1, offset: 2 } as const
    expect(routeFromHash(routeToHash({ ...messages, at, shown }))).toEqual({ ...messages, at, shown })
    expect(routeFromHash('#/local/topic/orders/messages/partitions/x/colour/red/draft/a')).toEqual({
      ...messages,
      shown: { draft: 'a' },
    })
  })

  it('open the storage view as deep as the URL can be parsed', () => {
    const topic = { kind: 'topic', connection: 'local', topic: 'orders', view: 'storage' }
    const storage = '#/local/topic/orders/storage'
    expect(routeFromHash(`${storage}/partition/3/segment/88/batch/x`)).toEqual({ ...topic, part: { partition: 3, segment: 88 } })
    expect(routeFromHash(`${storage}/partition/3/record/1`)).toEqual({ ...topic, part: { partition: 3 } })
    expect(routeFromHash(`${storage}/segment/88`)).toEqual(topic)
  })

  it('ignore unknown timeline filters', () => {
    expect(routeFromHash('#/local/timeline/colour/red/topic/orders/kinds/broker,nonsense/at/soon')).toEqual({
      kind: 'timeline',
      connection: 'local',
      filter: { topic: 'orders', kinds: ['broker'] },
    })
    expect(routeFromHash('#/local/timeline/topic')).toEqual({ kind: 'timeline', connection: 'local' })
  })

  it('have the same id for all views of a topic, but not for topics of two connections', () => {
    const topic = { kind: 'topic', connection: 'local', topic: 'orders' } as const
    expect(routeId({ ...topic, view: 'config' })).toBe(routeId({ ...topic, view: 'messages' }))
    expect(routeId({ ...topic, view: 'config' })).not.toBe(routeId({ ...topic, connection: 'other', view: 'config' }))
  })
})
