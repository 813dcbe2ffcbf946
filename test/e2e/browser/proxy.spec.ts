import { once } from 'node:events'
import { connect } from 'node:net'
import { expect } from '@playwright/test'
import { removeDataFolder, type ServeProcess, startServe } from '../../helpers/app/serve-process.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { goTo, openWorkbench } from '../../helpers/app/browser-workbench.ts'

test.use({ brokers: 3 })

const profileOf = ({ bootstrap }: ServeProcess) => ({
  name: 'staging',
  bootstrap: bootstrap.split(','),
  readOnly: false,
  colour: null,
  security: null,
  registry: null,
})

test('starts the proxy of a connection, shows its client, follows read-only, and ends with it', async ({ page, serve }) => {
  const workbench = await connectWorkbench(serve.workbench)
  const profile = profileOf(serve)
  const { id: connection } = (await workbench.call('connections.add', profile)) as { id: string }
  await openWorkbench(page, serve.workbench)
  await page.evaluate(hash => location.assign(hash), `#/${connection}/lag`)
  await expect(page.getByText('changes are allowed')).toBeVisible()
  await goTo(page, 'Clients', 'Proxy')
  const card = page.getByRole('region', { name: 'Proxy for staging' })
  await card.getByRole('button', { name: 'Start proxy' }).click()
  const bootstrap = (await card.locator('code').innerText()).replace('bootstrap.servers=', '')

  const [topic, kafka] = ['proxied-parcels', createTestKafka(bootstrap, { clientId: 'scanner' })]
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, numPartitions: 1, replicationFactor: 3 }])
  const send = () => producer.send({ topic, messages: [{ value: 'one' }] }).then(() => 'written', String)
  expect(await send()).toBe('written')
  await expect(card).toContainText(/Used by .*scanner/)
  await card.getByRole('button', { name: 'Show requests' }).click()
  await expect(page.getByText('Only clients of the proxy are shown')).toBeVisible()

  await goTo(page, 'Faults')
  await expect(page.getByText(`Faults affect only the clients of the proxy at ${bootstrap}`)).toBeVisible()
  await workbench.call('faults.add', { connection, fault: { api: 'Produce', error: 'TOPIC_AUTHORIZATION_FAILED' } })
  // The diagnosis replaces this sentence once a request has failed.
  await expect(page.getByText('The cluster itself is not affected.')).toBeVisible()
  expect(await send()).toMatch(/authoriz/i)
  await expect(page.getByRole('list', { name: 'Faults over time' })).toContainText('TOPIC_AUTHORIZATION_FAILED')
  await expect(page.getByText('An injected fault is failing Produce requests of scanner.')).toBeVisible()
  await expect(page.getByText(/left · \d+ hit/)).toBeVisible()
  await page.getByRole('button', { name: 'End all faults' }).first().click()
  await expect.poll(send).toBe('written')
  await workbench.call('connections.update', { connection, readOnly: true })
  await expect.poll(send).toMatch(/authoriz/i)
  await Promise.all([admin.disconnect(), producer.disconnect()])

  await workbench.call('proxy.stop', { connection })
  await page.getByRole('button', { name: 'Start proxy' }).click()
  await goTo(page, 'Clients', 'Findings')
  await expect(page.getByRole('region', { name: 'Client findings' }).getByText(`bootstrap.servers=${bootstrap}`)).toBeVisible()

  await expect(page.getByText('No application has connected to the proxy yet.')).toBeVisible()

  await workbench.call('connections.update', { connection, bootstrap: profile.bootstrap.slice(0, 1) })
  await expect.poll(() => knock(bootstrap)).toMatch(/ECONNREFUSED/)
  await page.getByRole('button', { name: 'Start proxy' }).click()
  await expect.poll(() => knock(bootstrap)).toBe('open')

  await workbench.call('connections.remove', { connection })
  await expect.poll(() => knock(bootstrap)).toMatch(/ECONNREFUSED/)
  workbench.close()
})

test('quits while a client is connected to a proxy, and closes its port', async ({ serve }) => {
  const app = await startServe({ args: ['--brokers', '1'] })
  try {
    const workbench = await connectWorkbench(app.workbench)
    const { id: connection } = (await workbench.call('connections.add', profileOf(serve))) as { id: string }
    const { bootstrap } = (await workbench.call('proxy.start', { connection })) as { bootstrap: string }
    workbench.close()
    const admin = createTestKafka(bootstrap).admin()
    await admin.connect()
    expect(await app.stop()).toBe(0)
    expect(await knock(bootstrap)).toMatch(/ECONNREFUSED/)
    await admin.disconnect()
  } finally {
    app.process.kill('SIGKILL')
    removeDataFolder(app.dataFolder)
  }
})

async function knock(address: string): Promise<string> {
  const socket = connect(Number(address.split(':')[1]), '127.0.0.1')
  return await once(socket, 'connect')
    .then(() => 'open', String)
    .finally(() => socket.destroy())
}
