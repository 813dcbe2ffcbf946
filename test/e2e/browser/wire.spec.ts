// Covers: src-renderer/features/requests/
import { readFileSync } from 'node:fs'
import { expect } from '@playwright/test'
import { createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { goTo, openWorkbench } from '../../helpers/app/browser-workbench.ts'

test.use({ brokers: 3 })

const topic = 'wired'
const clientId = '<b>careless</b>'

test('shows the findings and requests of a client, opens one, and saves them', async ({ page, serve }) => {
  const kafka = createTestKafka(serve.bootstrap, { clientId })
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, numPartitions: 1, replicationFactor: 3 }])
  const send = (...values: string[]) => producer.send({ topic, acks: 1, messages: values.map(value => ({ value })) })
  await openWorkbench(page, serve.workbench)
  await goTo(page, 'Clients', 'Findings')
  await send('before requests are recorded')
  const wire = page.getByRole('tabpanel')
  await expect(wire.getByRole('article', { name: `${clientId} uses acks=1` })).toContainText('acks: -1')
  await wire.getByRole('button', { name: 'Client: All applications' }).click()
  await page.getByRole('option', { name: clientId }).click()
  await page.getByRole('tab', { name: 'Requests' }).click()
  await expect(page).toHaveURL(/wire\/.*careless/)
  await expect(wire.getByText('No requests yet')).toBeVisible()

  await send('a', 'b')
  await expect(send('x'.repeat(2_000_000))).rejects.toThrow('larger than the max message size')
  await expect(wire.getByRole('row', { name: 'MESSAGE_TOO_LARGE' })).toBeVisible()
  await wire.getByRole('gridcell', { name: '2 records to wired-0' }).click()
  await expect(wire.getByRole('table', { name: 'Request' }).getByRole('row', { name: 'acks 1 00 01' })).toBeVisible()
  await send('a', 'b', 'c')
  await wire.getByRole('button', { name: /Show \d+ newer/ }).click()
  await expect(wire.getByRole('gridcell', { name: '3 records to wired-0' })).toBeVisible()

  await wire.getByRole('searchbox', { name: 'Filter requests' }).fill('produce records')
  const saving = page.waitForEvent('download')
  await wire.getByRole('button', { name: 'Save as JSON lines' }).click()
  const lines = readFileSync(await (await saving).path(), 'utf8')
    .trim()
    .split('\n')
  expect(lines.map(line => JSON.parse(line) as unknown)).toMatchObject([
    { clientId, about: '2 records to wired-0', response: { end: null } },
    { about: '3 records to wired-0' },
  ])
  await Promise.all([admin.disconnect(), producer.disconnect()])
})
