import { expect, type Locator, type Page } from '@playwright/test'
import type { Consumer } from 'kafkajs'
import { openShareGroup } from '../../helpers/clients/share-group.ts'
import { createSpringDeadLetters, writeSamples } from '../../helpers/data/recorded-dead-letters.ts'
import type { ServeProcess } from '../../helpers/app/serve-process.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { commitOffsets, createTopics, createTestKafka, quickConsumer } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { brokerRows, inspector, openWorkbench, recordRows, typeToFind, showStorage } from '../../helpers/app/browser-workbench.ts'

test.describe.configure({ mode: 'serial' })

/** Text that would become elements, scripts, links or a different order of letters if a screen treated data as markup. */
const markup = '<img src=x onerror="window.hacked=1"><script>window.hacked=1</script><svg onload=window.hacked=1>'
const link = 'javascript:window.hacked=1'
const reordered = 'invoice\u202Efdp.exe\u2066 مرحبا 👩‍👩‍👧'
const long = 'L'.repeat(6_000)
const hostile = [markup, link, reordered, long]
const topic = `__proto__.constructor-${'t'.repeat(200)}`
const plain = 'walked-by-keys'

let server: ServeProcess
let page: Page
let member: Consumer
const dialogs: string[] = []
test.beforeAll(async ({ browser, serve }) => {
  server = serve
  await fill()
  page = await (await browser.newContext()).newPage()
  page.on('dialog', dialog => {
    dialogs.push(dialog.message())
    void dialog.dismiss()
  })
  await openWorkbench(page, serve.workbench)
  await expect(page.getByRole('tree').getByText(plain)).toBeVisible()
})
test.afterAll(async () => {
  await page.close()
  await member.disconnect()
})

async function fill(): Promise<void> {
  const kafka = createTestKafka(server.bootstrap, { clientId: markup })
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  const topics = [topic, plain, 'hostile-letters'].map(name => ({ topic: name, numPartitions: 1, replicationFactor: 1 }))
  await createTopics(admin, topics)
  const messages = hostile.map(text => ({ key: text, value: text, headers: { [text.slice(0, 300)]: text } }))
  await producer.send({
    topic,
    messages: [...messages, { key: 'json', value: JSON.stringify(Object.fromEntries(hostile.map(it => [it, it]))) }],
  })
  await producer.send({
    topic: plain,
    messages: [
      { key: 'K-1', value: '{"id":1}' },
      { key: 'K-2', value: '{"id":2}' },
    ],
  })
  // Without their last character, so that the search for a trace does not find them.
  await writeSamples(
    server.bootstrap,
    'hostile-letters',
    createSpringDeadLetters(hostile.map((cause, offset) => ({ topic, offset, cause: `a.Failure: ${cause.slice(0, -1)}` }))),
  )
  for (const groupId of [link, reordered, 'keys-only'])
    await commitOffsets(kafka, groupId, groupId === 'keys-only' ? plain : topic, [{ partition: 0, offset: '1' }])
  await Promise.all([admin.disconnect(), producer.disconnect()])
  member = quickConsumer(kafka, markup)
  await member.connect()
  await member.subscribe({ topic, fromBeginning: true })
  const joined = new Promise(resolve => member.on(member.events.GROUP_JOIN, resolve))
  await member.run({ eachMessage: () => Promise.resolve() })
  await joined
  const workbench = await connectWorkbench(server.workbench)
  await workbench.call('connections.add', { name: markup.slice(0, 90), bootstrap: ['127.0.0.1:9'] })
  workbench.close()
}

const open = (...parts: string[]) =>
  page.evaluate(hash => (location.hash = hash), `#/${parts.map(part => encodeURIComponent(part)).join('/')}`)
const panel = () => page.getByRole('tabpanel').filter({ visible: true })
const tab = (name: string | RegExp) => panel().getByRole('tab', { name }).click()

/** Expects that no markup was interpreted, no script ran, the page is the same and nothing overflows. */
async function expectNothingInterpreted(): Promise<void> {
  const found = await page.evaluate(() => {
    const made =
      'img[src="x"], svg[onload], script:not([src]), iframe, object, embed, [onerror], [onclick], a[href^="javascript:" i]'
    return {
      hacked: 'hacked' in window,
      elements: [...document.body.querySelectorAll(made)].map(element => element.outerHTML.slice(0, 100)),
      sticksOut: document.documentElement.scrollWidth > innerWidth,
    }
  })
  expect(found).toEqual({ hacked: false, elements: [], sticksOut: false })
  expect(dialogs).toEqual([])
  expect(page.context().pages()).toHaveLength(1)
  expect(new URL(page.url()).origin).toBe(new URL(server.workbench).origin)
}

test('shows hostile keys, values and headers as text, in the rows and in the inspector', async () => {
  await open('local', 'topic', topic, 'messages')
  await expect(recordRows(page).filter({ hasText: 'onerror' }).first()).toBeVisible()
  await expectNothingInterpreted()
  for (const text of ['onerror', 'javascript:', 'invoice', 'LLLL']) {
    // The names of columns and the newest record contain all of these texts.
    await recordRows(page).filter({ hasText: text }).last().click()
    await expect(inspector(page).locator('.view-lines')).toContainText(text)
    await inspector(page)
      .getByRole('tab', { name: /^Headers/ })
      .click()
    await inspector(page).getByRole('grid', { name: 'Headers' }).getByText(text).first().click()
    await inspector(page).getByRole('tab', { name: 'Key' }).click()
    await expect(inspector(page).locator('.view-lines')).toContainText(text)
    await inspector(page).getByRole('tab', { name: 'Value' }).click()
  }
  await expectNothingInterpreted()
  await showStorage(page, 'Batch')
  await expectNothingInterpreted()
  await page.keyboard.press('Escape')
})

/** The smallest window of the desktop app. */
const narrow = { width: 720, height: 700 }

/** These lists leave out their spare columns instead. */
const tablesTooWide = () =>
  panel()
    .getByRole('grid')
    .evaluateAll(grids => grids.filter(grid => grid.scrollWidth > grid.clientWidth).length)

test('shows hostile names as text on every other screen', async () => {
  await page.setViewportSize(narrow)
  const screens: readonly (readonly [string[], () => Locator])[] = [
    [['local', 'overview'], () => brokerRows(page).first()],
    [['local', 'topics'], () => panel().getByRole('grid', { name: 'Topics' }).getByText(topic)],
    [['local', 'topic', topic, 'keys'], () => panel().getByRole('grid', { name: 'Keys' }).getByText('onerror')],
    [
      ['local', 'topic', 'hostile-letters', 'dead-letters'],
      () => panel().getByRole('group', { name: 'Stack trace' }).getByText('onerror'),
    ],
    [['local', 'topic', topic, 'partitions'], () => panel().getByRole('table', { name: 'Partitions' })],
    [['local', 'topic', topic, 'consumers'], () => panel().getByText(markup).filter({ visible: true })],
    [['local', 'topic', topic, 'storage'], () => panel().getByRole('slider', { name: 'Partitions of the topic' })],
    [
      ['local', 'topic', topic, 'storage', 'partition', '0', 'segment', '0', 'batch', '0'],
      () => panel().getByRole('region', { name: 'Batch at byte 0' }),
    ],
    [
      ['local', 'topic', topic, 'storage', 'record', '0', '0'],
      () => panel().getByRole('list', { name: 'Steps' }).getByText('onerror'),
    ],
    [['local', 'log-directories'], () => panel().getByRole('table', { name: 'Topics' }).getByText(topic)],
    [['local', 'topic', topic, 'config'], () => panel().getByText('cleanup.policy', { exact: true })],
    [['local', 'schemas'], () => panel().getByText('This connection has no schema registry')],
    [['local', 'groups'], () => panel().getByRole('grid', { name: 'Groups' }).getByText(markup)],
    [['local', 'applications'], () => panel().getByRole('grid', { name: 'Producers and consumers' })],
    [['local', 'lag'], () => panel().getByRole('checkbox', { name: 'onerror' })],
    [['local', 'wire'], () => panel().getByRole('grid', { name: 'Requests' })],
    [['local', 'findings', JSON.stringify([markup, '127.0.0.1', '', ''])], () => panel().getByRole('heading', { name: markup })],
    [['local', 'timeline'], () => panel().getByRole('grid', { name: 'Events' })],
    [['local', 'timeline', 'group', markup], () => panel().getByRole('grid', { name: 'Events' }).getByText(markup)],
    [['local', 'access'], () => panel().getByText('Access control is off')],
    [['local', 'connect'], () => panel().getByText('This connection has no Kafka Connect cluster')],
    [['local', 'transactions'], () => panel().getByRole('searchbox', { name: 'Filter transactions' })],
    [['local', 'metadata'], () => panel().getByRole('slider', { name: 'Metadata log offset' })],
    [['local', 'faults'], () => panel().getByText('No active faults.')],
    [['local', 'scenarios'], () => panel().getByText(/scenario/i)],
    [['local', 'slices'], () => panel().getByRole('button', { name: 'Take a slice…' })],
    [['local', 'snapshots'], () => panel().getByText('No snapshots yet')],
    [['local', 'messages', 'all', 'query', 'onerror'], () => panel().getByRole('gridcell', { name: topic })],
    [['local', 'produce', topic], () => panel().getByRole('button', { name: 'Send record' })],
    [['connections'], () => panel().getByText(markup.slice(0, 90)).first()],
    [['settings'], () => panel().getByRole('region', { name: 'Local cluster' })],
    [['labs'], () => panel().getByRole('region', { name: 'Look inside' })],
    // An address can contain names that do not exist.
    [['local', 'topic', markup, 'messages'], () => panel().getByRole('heading', { name: markup })],
    [['local', 'group', link], () => panel().getByRole('region', { name: 'Lag' })],
    [['local', 'group', markup], () => panel().getByRole('region', { name: 'Lag' })],
  ]
  for (const [parts, shown] of screens) {
    await open(...parts)
    await expect(shown().first()).toBeVisible()
    await expectNothingInterpreted()
    if (['consumers', 'transactions'].includes(parts.at(-1) ?? '')) await expect.poll(tablesTooWide).toBe(0)
  }
  await tab('Members')
  await expect(panel().getByText(markup).first()).toBeVisible()
  await expectNothingInterpreted()
  await page.keyboard.press('Control+k')
  await typeToFind(page, 'img')
  await expect(page.getByRole('option').first()).toBeVisible()
  await expectNothingInterpreted()
  await page.keyboard.press('Escape')
  await page.setViewportSize({ width: 1_440, height: 900 })
})

test('shows hostile names as text on the page of a share group', async () => {
  await page.setViewportSize(narrow)
  await using queue = await openShareGroup(server.bootstrap, { group: `queue ${markup}`, topic })
  await queue.worker(markup).take(1)
  await open('local', 'group', `queue ${markup}`)
  await expect(panel().locator('[data-column="key"]').getByText(markup).first()).toBeVisible()
  await expectNothingInterpreted()
  await tab('Settings')
  await expect(panel().getByText('share.delivery.count.limit')).toBeVisible()
  await expectNothingInterpreted()
  await page.setViewportSize({ width: 1_440, height: 900 })
})

/** Presses Tab until the element has the focus. */
async function tabTo(target: Locator): Promise<void> {
  await expect(target).toBeVisible()
  for (let press = 0; press < 120; press += 1) {
    if (await target.evaluate(element => element === document.activeElement || element.contains(document.activeElement))) return
    await page.keyboard.press('Tab')
  }
  throw new Error(`Tab does not come to ${target.toString()}`)
}

async function goTo(name: string): Promise<void> {
  await page.keyboard.press('Control+k')
  await typeToFind(page, name)
  await expect(page.getByRole('option', { selected: true })).toContainText(name)
  await page.keyboard.press('Enter')
}

test('can be used with the keyboard only: find a topic, read a record, scan, produce', async () => {
  await goTo(plain)
  await expect(recordRows(page).filter({ hasText: 'K-2' })).toBeVisible()
  await tabTo(panel().getByRole('grid', { name: 'Messages' }))
  await page.keyboard.press('Home')
  await expect(inspector(page)).toContainText('-0 @ 1')
  await page.keyboard.press('ArrowDown')
  await expect(inspector(page)).toContainText('-0 @ 0')
  await page.keyboard.press('Escape')
  await expect(inspector(page)).toBeHidden()
  await tabTo(panel().getByRole('combobox', { name: 'Query' }))
  await page.keyboard.type('"id":2')
  await page.keyboard.press('Enter')
  await expect(panel().getByRole('group', { name: 'Search progress' })).toContainText('Done')
  await tabTo(panel().getByRole('button', { name: 'Clear the search' }))
  await page.keyboard.press('Enter')
  await tabTo(panel().getByRole('button', { name: 'Produce', exact: true }))
  await page.keyboard.press('Enter')
  await tabTo(panel().getByRole('textbox', { name: 'Value', exact: true }))
  // The editor begins with the newest record, which would end the selection if it came later.
  await expect(panel().getByRole('textbox', { name: 'Value', exact: true })).toHaveValue(/"id": ?2/)
  await page.keyboard.press('Control+a')
  await page.keyboard.type('{"id":3}')
  await tabTo(panel().getByRole('button', { name: 'Send record' }))
  await page.keyboard.press('Enter')
  await expect(panel().getByRole('list', { name: 'Sent records' })).toContainText(/offset 2/)
})

test('can be used with the keyboard only: create a topic, reset a group', async () => {
  await page.evaluate(() => (location.hash = '#/local/topics'))
  await tabTo(panel().getByRole('button', { name: 'Create topic' }).first())
  await page.keyboard.press('Enter')
  await expect(page.getByRole('textbox', { name: 'Topic name' })).toBeFocused()
  await page.keyboard.type('made-by-keys')
  await page.keyboard.press('Enter')
  await expect(page.getByRole('dialog', { name: 'Create topic' })).toBeHidden()
  await expect(panel().getByRole('grid', { name: 'Topics' }).getByText('made-by-keys')).toBeVisible()
  await goTo('keys-only')
  await tabTo(panel().getByRole('button', { name: 'Reset offsets…' }))
  await page.keyboard.press('Enter')
  const dialog = page.getByRole('dialog', { name: 'Reset offsets of keys-only' })
  await tabTo(dialog.getByRole('combobox', { name: 'Target' }))
  await page.keyboard.press('e')
  const apply = dialog.getByRole('button', { name: /^Apply to 1 partition/ })
  await expect(apply).toBeEnabled()
  await tabTo(apply)
  await page.keyboard.press('Enter')
  await expect(dialog).toBeHidden()
})

test('can be used with the keyboard only: zoom from a topic down to the bytes of a record, and back', async () => {
  await open('local', 'topic', plain, 'storage')
  await tabTo(panel().getByRole('slider', { name: 'Partitions of the topic' }))
  await page.keyboard.press('Enter')
  const path = panel().getByRole('navigation', { name: 'Position in the topic' })
  await expect(path).toContainText('Partition 0')
  await tabTo(panel().getByRole('slider', { name: 'Map of the partition' }))
  // Batches and records can be entered as soon as they are loaded.
  for (const name of ['Segment 0', 'Batch at byte 0', 'Record 1 of the batch'])
    await expect(async () => {
      if (!(await path.innerText()).includes(name)) await page.keyboard.press('Enter')
      await expect(path).toContainText(name, { timeout: 500 })
    }).toPass()
  await expect(panel().getByRole('heading', { name: 'Record 0' })).toBeVisible()
  const address = page.url()
  await page.keyboard.press('ArrowUp')
  await expect(path).not.toContainText('Record')
  await page.goBack()
  expect(page.url()).toBe(address)
  await expect(panel().getByRole('heading', { name: 'Record 0' })).toBeVisible()
  await path.getByRole('button', { name: 'All partitions' }).press('Enter')
  await expect(panel().getByRole('slider', { name: 'Map of the partition' })).toBeHidden()
})
