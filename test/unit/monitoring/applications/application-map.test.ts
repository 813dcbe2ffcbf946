import { expect, it } from 'vitest'
import type { ClientActivity } from '../../../../broker-core/traffic/client-activity.ts'
import { buildApplicationMap } from '../../../../src-main/monitoring/applications/application-map.ts'
import { knownRecords, toLag } from '../../../../src-main/contract/lag.ts'

/** Ten seconds after all counts began. */
const asOfMs = 1_800_000_010_000
const count = (total: number) => ({ total, seconds: 10, firstMs: asOfMs - 10_000, lastMs: asOfMs })
const write = (client: string, topic: string, records: number) => ({
  client,
  topic,
  lastMs: 5,
  counts: { records: count(records) },
})
const read = (client: string, topic: string, offsets: number, requestedMs = asOfMs) => ({
  client,
  topic,
  positions: [{ requestedMs }],
  counts: { offsets: count(offsets) },
})
const member = (client: string, groupId: string, ...topics: string[]) => ({ client, groupId, topics, protocolType: 'consumer' })
const reading = (group: string, topic: string) => ({ group, topic, total: toLag(7), lagMs: 100, perSecond: 1 })

type Rows = Partial<Record<'produced' | 'consumed' | 'members' | 'commits', readonly { readonly client: string }[]>>

function factsOf(rows: Rows): ClientActivity {
  const keys = new Set(Object.values(rows).flatMap(table => table.map(row => row.client)))
  const clients = [...keys].map(key => ({ key, clientId: key, host: '::1', software: { name: 'brokerbench' } }))
  return {
    asOfMs,
    clients,
    produced: [],
    consumed: [],
    members: [],
    commits: [],
    offsets: [],
    ...rows,
  } as unknown as ClientActivity
}

const topics = new Set(['orders', 'invoices'])
function usesOf(recent: Rows, groupProgress: ReturnType<typeof reading>[] = [], all: Rows = recent): string[] {
  const { uses } = buildApplicationMap({ topics, groupProgress, traffic: { all: factsOf(all), recent: factsOf(recent) } })
  return uses.map(
    it =>
      `${it.application} ${it.does} ${it.topic} ${it.perSecond}/s lag ${it.total && knownRecords(it.total)} idle ${it.idleSinceMs}`,
  )
}

it('shows only groups for remote clusters', () => {
  expect(buildApplicationMap({ topics, groupProgress: [reading('billing', 'orders')], traffic: undefined })).toEqual({
    applications: [{ id: 'group billing', name: 'billing', isGroup: true, clients: [] }],
    uses: [{ application: 'group billing', does: 'reads', topic: 'orders', perSecond: 1, total: toLag(7), idleSinceMs: null }],
  })
})

it('treats the members of a share group as one application, although they have no fetch positions', () => {
  const acquired = (client: string, records: number) => ({
    ...read(client, 'orders', records),
    positions: [],
    shareGroup: 'labels',
  })
  expect(usesOf({ consumed: [acquired('l-1', 100), acquired('l-2', 50)] })).toEqual([
    'group labels reads orders 15/s lag null idle null',
  ])
})

it('treats the members of a group as one application, including what they produce', () => {
  const rows = {
    members: [member('b-1', 'billing', 'orders'), member('b-2', 'billing', 'orders')],
    consumed: [read('b-1', 'orders', 100), read('b-2', 'orders', 50)],
    produced: [write('b-1', 'invoices', 30), write('b-2', 'invoices', 10)],
  }
  expect(usesOf(rows, [reading('billing', 'orders')])).toEqual([
    'group billing writes invoices 4/s lag null idle null',
    'group billing reads orders 15/s lag 7 idle null',
  ])
})

it('shows the clients of a Streams application as one application, also after it has stopped', () => {
  const rows = {
    members: [member('p-1-StreamThread-1-consumer', 'pricing', 'orders')],
    consumed: [read('p-1-StreamThread-1-consumer', 'orders', 100), read('p-1-global-consumer', 'invoices', 20)],
    produced: [write('p-1-StreamThread-1-producer', 'invoices', 30), write('p-1-StreamThread-2-producer', 'invoices', 10)],
  }
  expect(usesOf(rows)).toEqual([
    'group pricing reads invoices 2/s lag null idle null',
    'group pricing writes invoices 4/s lag null idle null',
    'group pricing reads orders 10/s lag null idle null',
  ])
  expect(usesOf({}, [], rows)).toEqual(['group pricing writes invoices 0/s lag null idle 5'])
})

it('does not mistake a producer for a member because both have the default client id', () => {
  const rows = { members: [member('rdkafka', 'billing', 'orders')], produced: [write('rdkafka', 'invoices', 10)] }
  expect(usesOf(rows)).toEqual(['client rdkafka writes invoices 1/s lag null idle null'])
})

it('lists consumers without a group, but neither the UI nor a stopped consumer', () => {
  const consumed = [
    read('left', 'orders', 0, asOfMs - 60_000),
    read('tail', 'orders', 20),
    read('brokerbench', 'orders', 20),
    read('b-1', 'invoices', 0),
  ]
  expect(usesOf({ consumed, members: [member('b-1', 'billing', 'orders')] })).toEqual([
    'client b-1 reads invoices 0/s lag null idle null',
    'client tail reads orders 2/s lag null idle null',
  ])
})

it('takes the rates from the commits if one client consumes a topic in two groups', () => {
  const rows = { members: [member('app', 'a', 'orders'), member('app', 'b', 'orders')], consumed: [read('app', 'orders', 900)] }
  expect(usesOf(rows, [reading('a', 'orders')])).toEqual([
    'group a reads orders 1/s lag 7 idle null',
    'group b reads orders null/s lag null idle null',
  ])
})

it('keeps a stopped producer, unless its topic is gone', () => {
  const all = { produced: [write('script', 'orders', 3), write('script', 'deleted', 3)] }
  expect(usesOf({}, [], all)).toEqual(['client script writes orders 0/s lag null idle 5'])
})

it('omits the producers of an earlier topic with the same name', () => {
  const facts = factsOf({ produced: [write('script', 'orders', 3)] })
  const createdMs = new Map([['orders', 6]])
  expect(buildApplicationMap({ topics, createdMs, groupProgress: [], traffic: { all: facts, recent: facts } }).uses).toEqual([])
})
