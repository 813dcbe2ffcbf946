import { afterEach, beforeEach, expect, it } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { offsetFetch } from '../../../../broker-core/kafka/protocol/messages/09-offset-fetch.ts'
import { listGroups } from '../../../../broker-core/kafka/protocol/messages/16-list-groups.ts'
import { deleteTopics } from '../../../../broker-core/kafka/protocol/messages/20-delete-topics.ts'
import { deleteGroups } from '../../../../broker-core/kafka/protocol/messages/42-delete-groups.ts'
import { isForeign, createSampleShop, type ShopSources } from '../../../../src-main/learning/sample-shop/sample-shop.ts'
import { isShopGroup, shopNames } from '../../../../src-main/learning/sample-shop/shop-topics.ts'
import { scriptedCluster, type ScriptedCluster, zeroTopicId } from '../../../helpers/fakes/scripted-cluster.ts'
import { openShopStore } from '../../../../src-main/learning/sample-shop/shop-store.ts'
import { env } from '../../../helpers/system/loopback.ts'

const ordersId = 'AAAAAAAAAAAAAAAAAAAAAg'

/** Skips the pauses between attempts to delete a group. No timeout of the client may have the same length. */
const timers: typeof env.timers = { ...env.timers, after: (ms, run) => env.timers.after(ms === 500 ? 0 : ms, run) }

let cluster: ScriptedCluster
let client: KafkaClient
const shopOf = (topics: Readonly<Record<string, string>>, other: Partial<ShopSources> = {}) => {
  const memory = openShopStore(undefined, () => undefined, 0)
  memory.addTopics(Object.entries(topics).map(([name, topicId]) => ({ name, topicId })))
  const usual = { client: () => client, reader: () => client, serviceClient: () => client }
  return createSampleShop({ ...usual, memory, nowMs: () => 0, ...other })
}

/** Creates groups that each have committed offsets for one topic. */
function haveGroups(groups: Readonly<Record<string, string>>): void {
  cluster.answer(listGroups, () => ({
    ...listGroups.response.zero,
    groups: Object.keys(groups).map(groupId => ({
      groupId,
      protocolType: 'consumer',
      groupState: 'Empty',
      groupType: 'classic',
    })),
  }))
  const partition = { partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: -1, metadata: '', errorCode: 0 }
  cluster.answer(offsetFetch, body => ({
    ...offsetFetch.response.zero,
    groups: body.groups.map(({ groupId }) => ({
      groupId,
      errorCode: 0,
      topics: groupId in groups ? [{ name: groups[groupId] ?? '', topicId: zeroTopicId, partitions: [partition] }] : [],
    })),
  }))
}

beforeEach(async () => {
  cluster = await scriptedCluster(1)
  client = cluster.client({ connectTimeoutMs: 5_000 }, { timers })
})
afterEach(() => client.close())

it('the sample shop uses other names if its own are already in use', () => {
  const names = shopNames({ topic: name => ['orders', 'shop-orders'].includes(name), group: name => name === 'billing' })
  expect(names.topics).toEqual(['shop-shop-orders', 'payments', 'shipments', 'profiles', 'page-views', 'shop-log', 'shop-emails'])
  expect(names.groups).toEqual(['shop-billing', 'fulfilment', 'dashboards', 'shipping-mail'])
  expect([names.topic('orders'), names.group('billing')]).toEqual(['shop-shop-orders', 'shop-billing'])
  expect(['billing', 'shop-billing', 'invoices'].map(isShopGroup)).toEqual([true, true, false])
})

it('removing the shop does not delete such a group', async () => {
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 0, topicId: ordersId })
  haveGroups({ billing: 'invoices', fulfilment: 'orders' })
  const deleted: string[] = []
  cluster.answer(deleteGroups, body => {
    deleted.push(...body.groupsNames)
    const results = body.groupsNames.map(groupId => ({ groupId, errorCode: 0, errorMessage: null }))
    return { ...deleteGroups.response.zero, results }
  })
  cluster.answer(deleteTopics, body => ({
    ...deleteTopics.response.zero,
    responses: body.topics.map(({ name }) => ({ name, topicId: ordersId, errorCode: 0, errorMessage: null })),
  }))
  await shopOf({ orders: ordersId }).stop()
  expect(deleted).toEqual(['fulfilment'])
})

it.each([
  [5, null],
  [Infinity, { message: expect.stringContaining('were not deleted: fulfilment') }],
])('removing the shop retries a group that is not empty, and names it if it remains: %d rejections', async (count, failure) => {
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 0, topicId: ordersId })
  haveGroups({ fulfilment: 'orders' })
  const nonEmptyGroup = 68
  let attempts = 0
  cluster.answer(deleteGroups, body => {
    const errorCode = ++attempts <= count ? nonEmptyGroup : 0
    return {
      ...deleteGroups.response.zero,
      results: body.groupsNames.map(groupId => ({ groupId, errorCode, errorMessage: null })),
    }
  })
  cluster.answer(deleteTopics, body => ({
    ...deleteTopics.response.zero,
    responses: body.topics.map(({ name }) => ({ name, topicId: ordersId, errorCode: 0, errorMessage: null })),
  }))
  const shop = shopOf({ orders: ordersId })
  await shop.stop()
  expect(attempts).toBe(failure === null ? count + 1 : 25)
  expect(shop.view.value).toMatchObject({ state: 'absent', topics: [], failure })
})

it('finds the leftovers of an earlier run on a read-only cluster, and none on an unreachable one', async () => {
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 0, topicId: ordersId })
  haveGroups({ fulfilment: 'orders' })
  const refuse = () => {
    throw new Error('not this one')
  }
  const locked = shopOf({ orders: ordersId }, { client: refuse })
  await locked.findLeftovers()
  expect(locked.view.value).toMatchObject({ state: 'absent', topics: ['orders'], groups: ['fulfilment'] })
  const gone = shopOf({ orders: ordersId }, { client: refuse, reader: refuse })
  await gone.findLeftovers()
  expect(gone.view.value).toMatchObject({ state: 'absent', topics: [], groups: [] })
})

it('finds its groups while their coordinators move, when no broker lists them', async () => {
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 0, topicId: ordersId })
  haveGroups({ billing: 'orders' })
  cluster.answer(listGroups, () => listGroups.response.zero)
  const shop = shopOf({ orders: ordersId })
  await shop.findLeftovers()
  expect(shop.view.value.groups).toEqual(['billing'])
})

it('an empty group without offsets can be used, one with members or other topics cannot', () => {
  const own = new Set(['orders'])
  expect(isForeign('Empty', [], own)).toBe(false)
  expect(isForeign('Stable', [], own)).toBe(true)
  expect(isForeign('Stable', ['orders'], own)).toBe(false)
  expect(isForeign('Empty', ['orders', 'invoices'], own)).toBe(true)
})
