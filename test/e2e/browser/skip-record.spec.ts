import { expect, type Locator } from '@playwright/test'
import type { Consumer, Kafka } from 'kafkajs'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { createTestKafka, createTopics, quickConsumer } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { goTo, inspector, openWorkbench, recordRows } from '../../helpers/app/browser-workbench.ts'
import { applyChange } from '../../helpers/app/apply-change.ts'

const topic = 'invoices'
const poison = '<html>502 Bad Gateway</html>'
const values = [
  ['a0', 'a1'],
  ['b0', 'b1', poison, 'b3'],
]

const clients: Pick<Consumer, 'disconnect'>[] = []

test.afterAll(() => Promise.all(clients.map(it => it.disconnect())))

/** Starts a consumer that fails on the poison record, and so retries it. */
async function startInvoicer(kafka: Kafka, processed: string[]): Promise<Consumer> {
  const consumer = quickConsumer(kafka, 'invoicer')
  clients.push(consumer)
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({
    autoCommitThreshold: 1,
    eachMessage: async ({ message }) => {
      if (String(message.value) === poison) throw new Error('not JSON')
      processed.push(String(message.value))
    },
  })
  return consumer
}

test('skips a poison record in at most four clicks, and replays from a record, in one partition of one group', async ({
  page,
  serve,
}) => {
  const kafka = createTestKafka(serve.bootstrap, { clientId: 'invoicer' })
  const admin = kafka.admin()
  const producer = kafka.producer()
  const app = await connectWorkbench(serve.workbench)
  clients.push(admin, producer, { disconnect: async () => app.close() })
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, numPartitions: 2, replicationFactor: 1 }])
  const messages = values.flatMap((list, partition) => list.map(value => ({ partition, value })))
  await producer.send({ topic, messages: messages.filter(it => it.partition === 0) })
  const move = (group: string, from: number | null, to: number, partition = 1) =>
    applyChange(app, { kind: 'groups.applyReset', group, moves: [{ topic, partition, from, to }] })
  const expectCommitted = async (groupId: string, expected: number[]) => {
    const [found] = await admin.fetchOffsets({ groupId, topics: [topic] })
    expect(found?.partitions.toSorted((a, b) => a.partition - b.partition).map(it => Number(it.offset))).toEqual(expected)
  }
  const processed: string[] = []
  const stuck = await startInvoicer(kafka, processed)
  await expect.poll(() => processed).toContain('a1')
  await producer.send({ topic, messages: messages.filter(it => it.partition === 1) })
  await move('auditor', null, 2, 0)
  await move('auditor', null, 4)
  const dialog = page.getByRole('dialog')
  const button = (name: string) => dialog.getByRole('button', { name, exact: true })

  await test.step('from the finding, once the group has stopped, with undo', async () => {
    await openWorkbench(page, serve.workbench)
    const skip = page.getByRole('button', { name: 'Skip for this group…' })
    await page.getByRole('treeitem', { name: /^invoicer/ }).click()
    await expect(page.getByRole('group', { name: 'Records that the group is stuck on' }).filter({ has: skip })).toBeVisible()
    await goTo(page, 'Clients', 'Findings')
    await expect(page.getByRole('article').filter({ has: skip })).toContainText(
      /keeps retrying.*brokerbench consumer-groups -b /s,
    )
    await goTo(page, 'Overview')
    await expect(page.getByRole('heading', { name: `invoicer keeps retrying ${topic}-1 @ 2.` })).toBeVisible()
    await skip.click()
    await expect(dialog).toContainText(poison)
    await expect(dialog).toContainText('Only this record will be skipped.')
    await expect(dialog).toContainText('Stop 1 member: invoicer')
    await expect(button('Skip')).toBeDisabled()
    await stuck.disconnect()
    await button('Skip').click()
    await expect(dialog).toBeHidden()
    await expectCommitted('invoicer', [2, 3])
    await page.getByRole('button', { name: 'Undo', exact: true }).click()
    await button('Undo').click()
    await expect(dialog).toBeHidden()
    await expectCommitted('invoicer', [2, 2])
  })

  await test.step('from the sidebar, after looking at the record', async () => {
    const clicks: Locator[] = [
      page.getByRole('treeitem', { name: /^invoicer/ }),
      page.getByRole('button', { name: new RegExp(`^Open (next record|${topic}-1 @ 2)`) }),
      inspector(page).getByRole('button', { name: 'Skip for this group…' }),
      button('Skip'),
    ]
    for (const target of clicks) await target.click()
    await expect(dialog).toBeHidden()
    await expectCommitted('invoicer', [2, 3])
    const restarted = await startInvoicer(kafka, processed)
    await expect.poll(() => processed).toEqual(['a0', 'a1', 'b0', 'b1', 'b3'])
    await restarted.disconnect()
    await expectCommitted('auditor', [2, 4])
  })

  await test.step('from the menu, for a chosen group whose offset changes after the preview', async () => {
    await recordRows(page).filter({ hasText: 'b1' }).click({ button: 'right' })
    await page.getByRole('menuitem', { name: 'Groups' }).click()
    await page.getByRole('menuitem', { name: 'Replay from here…' }).click()
    await expect(dialog).toContainText('Choose a group')
    await dialog.getByRole('combobox', { name: 'Group' }).click()
    await page.getByRole('option', { name: /^auditor/ }).click()
    await expect(dialog).toContainText('This record and up to 2 later records will be consumed again.')
    await expect(button('Replay')).toBeEnabled()
    await move('auditor', 4, 0)
    await button('Replay').click()
    await expect(dialog).toContainText('Nothing was applied.')
    await expect(dialog).toContainText('Nothing to replay')
    await expect(button('Replay')).toBeDisabled()
    await expectCommitted('auditor', [2, 0])
    await move('auditor', 0, 3)
    await button('Refresh the plan').click()
    await button('Replay').click()
    await expect(dialog).toBeHidden()
    await expectCommitted('auditor', [2, 1])
    await expectCommitted('invoicer', [2, 4])
    await page.getByRole('treeitem', { name: /^auditor/ }).click()
    await expect(page.getByText(`The oldest waiting record is ${topic}-1 @ 1.`)).toBeVisible()
  })
})
