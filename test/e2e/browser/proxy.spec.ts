import { once } from 'node:events'
import { connect } from 'node:net'
import { expect } from '@playwright/test'
import { connectWorkbench } from '../../helpers/workbench-call.ts'
import { createTopics, patientKafka } from '../kafka-client.ts'
import { forgetSettings, test } from '../shared-serve.ts'
import { openWorkbench } from '../workbench.ts'

test('starts the proxy of a connection, shows its client, follows read-only, and ends with it', async ({ page, serve }) => {
  await forgetSettings(serve)
  const workbench = await connectWorkbench(serve.workbench)
  const profile = {
    name: 'staging',
    bootstrap: serve.bootstrap.split(','),
    readOnly: false,
    colour: null,
    security: null,
    registry: null,
  }
  const { id: connection } = (await workbench.call('connections.add', profile)) as { id: string }
  await openWorkbench(page, serve.workbench)
  await page.evaluate(() => location.assign('#/connections'))
  await page
    .getByRole('row', { name: /staging/ })
    .getByText(serve.bootstrap.slice(0, 15))
    .click()
  const card = page.getByRole('region', { name: 'Proxy of staging' })
  await card.getByRole('button', { name: 'Start proxy' }).click()
  const bootstrap = (await card.locator('code').innerText()).replace('bootstrap.servers=', '')

  const [topic, kafka] = ['proxied-parcels', patientKafka(bootstrap, { clientId: 'scanner' })]
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, numPartitions: 1, replicationFactor: 3 }])
  const send = () => producer.send({ topic, messages: [{ value: 'one' }] }).then(() => 'written', String)
  expect(await send()).toBe('written')
  await expect(card).toContainText(/Used by .*scanner/)
  await card.getByRole('button', { name: 'Open Wire' }).click()
  await expect(page.getByText('sees only the clients of the proxy')).toBeVisible()

  await workbench.call('faults.add', { connection, fault: { api: 'Produce', error: 'TOPIC_AUTHORIZATION_FAILED' } })
  expect(await send()).toMatch(/authoriz/i)
  await workbench.call('faults.clear', { connection })
  await workbench.call('connections.update', { connection, readOnly: true })
  await expect.poll(send).toMatch(/authoriz/i)
  await Promise.all([admin.disconnect(), producer.disconnect()])

  await workbench.call('proxy.stop', { connection })
  await page.getByRole('button', { name: 'Start proxy' }).click()
  await expect(page.getByRole('region', { name: 'Wire' }).getByText(`bootstrap.servers=${bootstrap}`)).toBeVisible()

  await workbench.call('connections.remove', { connection })
  await expect.poll(() => knock(bootstrap)).toMatch(/ECONNREFUSED/)
  workbench.close()
})

async function knock(address: string): Promise<string> {
  const socket = connect(Number(address.split(':')[1]), '127.0.0.1')
  return await once(socket, 'connect')
    .then(() => 'open', String)
    .finally(() => socket.destroy())
}
