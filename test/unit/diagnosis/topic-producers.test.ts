import { expect, it } from 'vitest'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { listObservedProducers } from '../../../src-main/diagnosis/inputs/topic-producers.ts'
import type { Silence } from '../../../src-main/diagnosis/inputs/topic-silences.ts'

const silence = { topic: 'payments', sinceMs: 600_000 } as Silence

it.each([
  ['a member that produced until the silence', 'enricher', 'payments', 599_000, ['enrichers']],
  ['a member that produces to another topic', 'enricher', 'audit', 599_000, []],
  ['a member that had stopped producing long before', 'enricher', 'payments', 300_000, []],
  ['a default client id, which other applications may share', 'rdkafka', 'payments', 599_000, []],
])('judges the link of %s', (_name, clientId, topic, lastMs, expected) => {
  const activity = {
    clients: [{ key: 'client', clientId }],
    members: [{ client: 'client', groupId: 'enrichers', topics: ['orders'] }],
    produced: [{ client: 'client', topic, lastMs }],
    commits: [],
    offsets: [],
    consumed: [],
  } as unknown as ClientActivity
  expect(listObservedProducers(activity, silence)).toEqual(expected)
})
