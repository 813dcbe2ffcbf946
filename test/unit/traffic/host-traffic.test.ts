import { expect, it } from 'vitest'
import { metadata } from '../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { initProducerId } from '../../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { runTrafficQuery } from '../../../broker-core/traffic/traffic.ts'
import type { BrokerHandle, RunBroker } from '../../../src-main/local-cluster/brokers/broker-runner.ts'
import { createHostTraffic } from '../../../src-main/local-cluster/host-traffic.ts'
import { createFakeTraffic } from '../../helpers/fakes/fake-traffic.ts'

/** Fake brokers that only track traffic. Each has seen one request from each of its clients. */
function fakeHost() {
  const clock = createFakeTraffic()
  let next = createFakeTraffic()
  let queryCount = 0
  const run: RunBroker = () => {
    const { traffic } = next
    const handle: Partial<BrokerHandle> = {
      ended: new Promise(() => undefined),
      kill: () => Promise.resolve(),
      queryTraffic: query => {
        queryCount += 1
        return Promise.resolve(runTrafficQuery(traffic, query))
      },
    }
    return handle as BrokerHandle
  }
  const host = createHostTraffic(run, clock.nowMs)
  function start(brokerId: number, clients: number) {
    const played = (next = createFakeTraffic())
    const request = (clientId: string) => played.connect(clientId).ask(metadata, 9, {})()
    for (let index = 0; index < clients; index += 1) request(`${brokerId}-${index}`)
    const ignore = () => undefined
    return { request, played, kill: host.run(new Map([['node.id', String(brokerId)]]), ignore, ignore).kill }
  }
  const requestsOf = async (clientId: string) =>
    (await host.traffic.activity('all')).clients.find(it => it.clientId === clientId)?.counts.requests.total
  return { start, requestsOf, traffic: host.traffic, pass: clock.pass, countQueries: () => queryCount }
}

it('counts a request once, whether its broker is killed just before or just after the query', async () => {
  const { start, requestsOf } = fakeHost()
  const [one, other] = [start(1, 1), start(2, 1)]
  const [, afterKill] = await Promise.all([one.kill(), requestsOf('1-0')])
  const [beforeKill] = await Promise.all([requestsOf('2-0'), other.kill()])
  expect([afterKill, beforeKill]).toEqual([1, 1])
})

it('caches large results, until the cache is expired', async () => {
  const { start, requestsOf, traffic, pass } = fakeHost()
  const { request } = start(1, 1)
  const afterRequest = () => (request('1-0'), requestsOf('1-0'))
  expect([await afterRequest(), await afterRequest()]).toEqual([2, 3])
  for (const brokerId of [2, 3]) start(brokerId, 900)
  expect([await afterRequest(), await afterRequest()]).toEqual([4, 4])
  traffic.expire()
  expect([await afterRequest(), await afterRequest()]).toEqual([6, 6])
  pass(10_000)
  expect(await afterRequest()).toBe(8)
})

it('drops the activity of the oldest stopped brokers', async () => {
  const { start, requestsOf } = fakeHost()
  for (let brokerId = 1; brokerId <= 31; brokerId += 1) await start(brokerId, 1).kill()
  expect([await requestsOf('1-0'), await requestsOf('2-0')]).toEqual([undefined, 1])
})

it('fetches small tables with one query for each broker', async () => {
  const { start, requestsOf, countQueries } = fakeHost()
  for (const brokerId of [1, 2, 3]) start(brokerId, 5)
  expect([await requestsOf('2-4'), countQueries()]).toEqual([1, 3])
})

it('fetches large tables in pages, with each row exactly once', async () => {
  const { start, traffic } = fakeHost()
  const { played } = start(1, 0)
  for (let index = 0; index < 2_500; index += 1)
    played.connect(`client-${index}`).ask(initProducerId, 2, { transactionalId: `id-${index}` })()
  const [whole, paged] = [played.traffic.activity('all'), await traffic.activity('all')]

  expect(played.traffic.firstActivityPage('all').activity.transactionalIds.length).toBeLessThan(1_000)
  expect(paged.transactionalIds.map(it => it.counts.inits.total)).toEqual(whole.transactionalIds.map(() => 1))
  expect([paged.clients.length, paged.forgotten]).toEqual([whole.clients.length, whole.forgotten])
})

it('leaves out the share partitions of a broker that fails, and those of a leader that was replaced', async () => {
  const led = (partition: number, startOffset: number) => ({ groupId: 'g', topic: 't', partition, startOffset })
  const answers = [[led(0, 9)], [led(0, 5), led(1, 7)], undefined]
  const run: RunBroker = properties => {
    const answer = answers[Number(properties.get('node.id'))]
    const recordsInFlight = () => (answer === undefined ? Promise.reject(new Error('it has ended')) : Promise.resolve(answer))
    return { ended: new Promise(() => undefined), recordsInFlight } as unknown as BrokerHandle
  }
  const host = createHostTraffic(run, () => 0)
  const ignore = () => undefined
  for (const id of ['0', '1', '2']) host.run(new Map([['node.id', id]]), ignore, ignore)
  expect(await host.traffic.inFlight({})).toEqual([led(0, 9), led(1, 7)])
})
