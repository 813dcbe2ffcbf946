import { expect, type Page } from '@playwright/test'
import type { Consumer } from 'kafkajs'
import { startProxiedBroker, type ProxiedBroker } from '../../helpers/clusters/proxied-broker.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { createTopics, createTestKafka, quickConsumer } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { slowFilter } from '../slow-filter.ts'
import {
  brokerRows,
  inspector,
  messagesTable,
  openWorkbench,
  recordRows,
  searchProgress,
  workbench,
  showStorage,
} from '../../helpers/app/browser-workbench.ts'

test.describe.configure({ mode: 'serial' })

const topic = 'parcels-abroad'
const group = 'shippers-abroad'
const isWorkbench = (clientId: string) => clientId.startsWith('brokerbench')
let broker: ProxiedBroker
let member: Consumer
let page: Page
let connection: string
const problems: string[] = []

test.beforeAll(async ({ browser, serve }) => {
  broker = await startProxiedBroker({ requiresPassword: isWorkbench })
  await fill()
  connection = await connect(serve.workbench)
  page = await (await browser.newContext()).newPage()
  page.on('pageerror', error => problems.push(error.message))
  await openWorkbench(page, serve.workbench)
})
test.afterAll(async () => {
  await page.close()
  await member.disconnect()
  await broker.close()
  expect(problems).toEqual([])
})

const others = () => createTestKafka(broker.bootstrap, { clientId: 'others' })

async function fill(): Promise<void> {
  const [admin, producer] = [others().admin(), others().producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, numPartitions: 2, replicationFactor: 1 }])
  const messages = Array.from({ length: 40 }, (_, index) => ({
    key: `K-${index}`,
    value: `{"id":${index}}`,
    partition: index % 2,
  }))
  await producer.send({ topic, messages })
  await Promise.all([admin.disconnect(), producer.disconnect()])
  member = quickConsumer(others(), group)
  await member.connect()
  await member.subscribe({ topic, fromBeginning: true })
  const joined = new Promise(resolve => member.on(member.events.GROUP_JOIN, resolve))
  await member.run({ autoCommitThreshold: 1, eachMessage: () => Promise.resolve() })
  await joined
}

async function connect(address: string): Promise<string> {
  const workbench = await connectWorkbench(address)
  const security = { protocol: 'sasl-plaintext', mechanism: 'PLAIN', username: 'anna' }
  const input = { name: 'abroad', bootstrap: [broker.bootstrap], security, secrets: { password: 'right' } }
  const { id } = (await workbench.call('connections.add', input)) as { id: string }
  workbench.close()
  return id
}

const open = (path: string) => page.evaluate(hash => (location.hash = hash), `#/${connection}/${path}`)
const panel = () => page.getByRole('tabpanel').filter({ visible: true })

/** Requests that only read. Check any other request of a screen before adding it here. */
const reading = [
  'ApiVersions',
  'SaslHandshake',
  'SaslAuthenticate',
  'Metadata',
  'Fetch',
  'ListOffsets',
  'OffsetForLeaderEpoch',
  'FindCoordinator',
  'OffsetFetch',
  'ListGroups',
  'DescribeGroups',
  'ConsumerGroupDescribe',
  'DescribeCluster',
  'DescribeConfigs',
  'DescribeLogDirs',
  'DescribeQuorum',
  'DescribeProducers',
  'ListPartitionReassignments',
  'DescribeTopicPartitions',
  'DescribeTransactions',
  'ListTransactions',
]

test('sends only read requests while the user views every screen', async () => {
  await open('overview')
  await expect(brokerRows(page)).toHaveCount(1)
  await open('topics')
  await expect(panel().getByRole('grid', { name: 'Topics' }).getByText(topic)).toBeVisible()
  await lookAtMessages()
  for (const [view, shown] of [
    ['partitions', panel().getByRole('table', { name: 'Partitions' })],
    ['consumers', panel().getByText(group)],
    ['config', panel().getByText('retention.ms', { exact: true })],
  ] as const) {
    await open(`topic/${topic}/${view}`)
    await expect(shown.first()).toBeVisible()
  }
  await lookAtGroups()
  await open(`produce/${topic}`)
  await expect(panel()).toBeVisible()
  // Asking for a topic that does not exist, as an old link would, must not create it.
  await open('topic/not-there/messages')
  await expect(
    panel()
      .getByText(/not-there/)
      .first(),
  ).toBeVisible()
  await expect(panel().getByRole('alert').first()).toBeVisible()

  const asked = new Set(broker.proxy.seen.filter(it => isWorkbench(it.clientId)).map(it => it.api))
  expect(asked).toContain('Fetch')
  expect(asked).toContain('OffsetFetch')
  expect([...asked].filter(api => !reading.includes(api))).toEqual([])
  await expectUntouched()
})

async function lookAtMessages(): Promise<void> {
  await open(`topic/${topic}/messages`)
  for (const start of ['Oldest', 'Last hour', 'Newest'] as const) {
    await workbench(page).startAt(start)
    await expect(recordRows(page).filter({ hasText: 'K-3' }).first()).toBeVisible()
  }
  await recordRows(page).nth(3).click()
  await showStorage(page, 'Batch')
  for (const part of ['Key', /^Headers/, 'Value']) await inspector(page).getByRole('tab', { name: part }).click()
  await workbench(page).search('"id":7')
  await expect(searchProgress(page)).toContainText('Done')
  await panel().getByRole('button', { name: 'Clear the search' }).click()
  await workbench(page).startAt('Live')
  await expect(panel().getByRole('group', { name: 'Live tail' }).getByText('live', { exact: true })).toBeVisible()
  await workbench(page).startAt('Newest')
}

async function lookAtGroups(): Promise<void> {
  await open('groups')
  await expect(panel().getByRole('grid', { name: 'Groups' }).getByText(group)).toBeVisible()
  await open(`group/${group}`)
  await expect(panel().getByRole('region', { name: 'Lag' })).toBeVisible()
  for (const view of ['Members', 'Rebalances']) await panel().getByRole('tab', { name: view }).click()
}

async function expectUntouched(): Promise<void> {
  const admin = others().admin()
  await admin.connect()
  const { groups } = await admin.describeGroups([group])
  expect(groups[0]?.members.map(it => it.clientId)).toEqual(['others'])
  expect((await admin.listTopics()).filter(name => !name.startsWith('__'))).toEqual([topic])
  expect((await admin.listGroups()).groups.map(it => it.groupId)).toEqual([group])
  await admin.disconnect()
}

test('reports a failed authentication, keeps the last data, and recovers when the password is valid again', async () => {
  await open(`topic/${topic}/messages`)
  await expect(recordRows(page).nth(3)).toBeVisible()
  broker.proxy.setAdmits(false)
  await expect(page.getByRole('contentinfo')).toContainText(/authentication/i)
  await workbench(page).startAt('Refresh')
  await expect(panel().getByRole('alert').first()).toContainText(/SASL_AUTHENTICATION_FAILED/)
  await open('topics')
  await expect(panel().getByText(/As of .* ago/)).toBeVisible()
  await expect(panel().getByRole('grid', { name: 'Topics' }).getByText(topic)).toBeVisible()
  await expectLocalClusterUnaffected()
  broker.proxy.setAdmits(true)
  await open('topics')
  await expect(panel().getByText(/As of .* ago/)).toBeHidden()
})

/** The local cluster in the same window is not affected. */
async function expectLocalClusterUnaffected(): Promise<void> {
  await page.evaluate(() => (location.hash = '#/local/overview'))
  await expect(brokerRows(page).filter({ hasText: 'running' })).toHaveCount(1)
  await expect(panel().getByText(/As of .* ago/)).toHaveCount(0)
}

test('keeps the last data of an unreachable cluster with its age, and recovers when the cluster is back', async () => {
  await open(`topic/${topic}/messages`)
  await workbench(page).startAt('Oldest')
  await expect(recordRows(page).filter({ hasText: 'K-0' })).toBeVisible()
  await broker.kill()
  await expect(page.getByRole('contentinfo')).toContainText(/last seen .* ago/)
  await expect(recordRows(page).filter({ hasText: 'K-0' })).toBeVisible()
  await open('topics')
  await expect(panel().getByText(/As of .* ago/)).toBeVisible()
  await expect(panel().getByRole('grid', { name: 'Topics' }).getByText(topic)).toBeVisible()
  await expectLocalClusterUnaffected()
  await broker.start()
  await open('topics')
  await expect(panel().getByText(/As of .* ago/)).toBeHidden()
  await open(`topic/${topic}/messages`)
  await workbench(page).startAt('Refresh')
  await expect(recordRows(page).filter({ hasText: 'K-0' })).toBeVisible()
})

test('runs separate scans in two windows, and closing one does not stop the other', async ({ serve }) => {
  const second = await page.context().newPage()
  await openWorkbench(second, serve.workbench)
  await second.evaluate(hash => (location.hash = hash), `#/${connection}/topic/${topic}/messages`)
  const slow = slowFilter('offset >= 0', { every: 1 })
  for (const window of [page, second]) {
    const bar = window.getByRole('search', { name: 'Search this topic' }).filter({ visible: true })
    await bar.getByRole('combobox').fill(`js: ${slow}`)
  }
  for (const window of [second, page]) {
    await window.getByRole('button', { name: 'Search', exact: true }).filter({ visible: true }).click()
    await expect(window.getByRole('contentinfo')).toContainText(`searching ${topic}`)
  }
  await second.close()
  await expect(searchProgress(page)).toContainText('Done')
  await expect(page.getByRole('status').filter({ hasText: /^40 found$/ })).toBeVisible()
  await expect(messagesTable(page)).toBeVisible()
})

test('downloads a topic once while its query is refined, and again after the user has left the page', async () => {
  const refined = 'refined-abroad'
  const [admin, producer] = [others().admin(), others().producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic: refined, numPartitions: 1, replicationFactor: 1 }])
  for (let from = 0; from < 4_000; from += 20) {
    const values = Array.from({ length: 20 }, (_, index) => JSON.stringify({ n: from + index, pad: 'x'.repeat(1_000) }))
    await producer.send({ topic: refined, messages: values.map(value => ({ value })) })
  }
  await Promise.all([admin.disconnect(), producer.disconnect()])
  const countDownload = async (query: string, found: number) => {
    const before = broker.proxy.responseBytes()
    await workbench(page).search(query)
    await expect(page.getByRole('status').filter({ hasText: new RegExp(`^${found} found$`), visible: true })).toBeVisible()
    await expect(searchProgress(page)).toContainText('Done')
    return broker.proxy.responseBytes() - before
  }
  await open(`topic/${refined}/messages`)
  await expect(recordRows(page).nth(3)).toBeVisible()
  expect(await countDownload('n<50', 50)).toBeGreaterThan(3_500_000)
  const refinements = { 'n<40': 40, 'js: value.n < 30': 30, 'n<20': 20, 'n<10': 10 }
  for (const [query, found] of Object.entries(refinements)) expect(await countDownload(query, found)).toBeLessThan(1_500_000)
  await open(`topic/${refined}/config`)
  await expect(panel().getByText('retention.ms', { exact: true }).first()).toBeVisible()
  await open(`topic/${refined}/messages`)
  expect(await countDownload('n<5', 5)).toBeGreaterThan(3_500_000)
})
