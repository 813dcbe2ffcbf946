import { expect, it } from 'vitest'
import { describeSteps, listDoubts, type ScenarioClusterState } from '../../../../src-main/chaos/scenarios/describe-plan.ts'
import {
  createShopScenario,
  findShopNameClash,
  findShopObstacle,
  type Shop,
} from '../../../../src-main/chaos/scenarios/shop-scenario.ts'
import { readScenario } from '../../../../src-main/chaos/scenarios/read-scenario.ts'
import { type Scenario, describeExpectation } from '../../../../src-main/chaos/scenarios/scenario.ts'
import { shippedScenarios } from '../../../../src-main/chaos/scenarios/shipped.ts'

const shipped = (name: string) => readScenario(shippedScenarios.get(name) ?? '').scenario as Scenario
const shop: Shop = { state: 'running', isReading: true, ordersPerSecond: 20, topics: ['orders'], groups: ['billing'] }
const beside: Shop = { ...shop, topics: ['shop-orders', 'shop-payments'], groups: ['shop-billing'] }
const empty: ScenarioClusterState = { properties: new Map(), topics: new Map() }

function withPayments(replicas: readonly number[], inSync: string): ScenarioClusterState {
  const payments = { replicas: [replicas], configs: new Map([['min.insync.replicas', inSync]]) }
  return { properties: new Map(Object.entries(shipped('slow-follower').properties)), topics: new Map([['payments', payments]]) }
}

it.each([...shippedScenarios.keys()])('%s keeps away from the topics of the shop', name => {
  expect(findShopNameClash(shipped(name), shop)).toContain('the sample shop has orders')
  expect(findShopNameClash(shipped(name), beside)).toBeUndefined()
})

it.each([
  [empty, [expect.stringContaining('replica.lag.time.max.ms=2000')]],
  [withPayments([1, 2], '2'), []],
  [withPayments([1, 2, 3], '2'), [expect.stringContaining('the replicas [1, 2]')]],
  [withPayments([1, 2], '1'), [expect.stringContaining('min.insync.replicas=2')]],
])('a slow follower is doubted where acks=all may not fail, case %#', (present, doubts) => {
  expect(listDoubts(shipped('slow-follower'), present)).toEqual(doubts)
})

it('a topic config is not doubted because the broker has normalized it', () => {
  const scenario = shipped('poison-record')
  const topics = [{ ...scenario.topics[0]!, name: 'orders', replicas: 1, configs: { 'min.cleanable.dirty.ratio': '0.0001' } }]
  const orders = { replicas: [[1]], configs: new Map([['min.cleanable.dirty.ratio', '1.0E-4']]) }
  expect(listDoubts({ ...scenario, properties: {}, topics }, { ...empty, topics: new Map([['orders', orders]]) })).toEqual([])
})

it('the plan tells what is created and written', () => {
  const topics = new Map([['orders', { replicas: [[1]], configs: new Map() }]])
  expect(describeSteps(shipped('poison-record'), { ...empty, topics }).join(' ')).toContain(
    'It creates payments. It produces at least 161 records, with poison, to orders, which already exists',
  )
})

it('the scenario of the shop has its names, writes nothing, and needs its traffic', () => {
  const scenario = readScenario(createShopScenario(beside)).scenario as Scenario
  expect(scenario.feeds).toEqual([])
  expect(scenario.expectations.map(describeExpectation).slice(0, 3)).toEqual([
    'Nothing acknowledged is lost in shop-orders, shop-payments and shipments',
    'shop-orders, shop-payments and shipments accept records again within 20 s',
    'The lag of shop-billing is below 200 within 20 s',
  ])
  const changes = [{}, { state: 'absent' }, { isReading: false }, { ordersPerSecond: 1 }] as const
  expect(changes.map(change => findShopObstacle({ ...shop, ...change }) === undefined)).toEqual([true, false, false, false])
})
