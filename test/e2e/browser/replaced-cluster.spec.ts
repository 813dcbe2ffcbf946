import { expect } from '@playwright/test'
import { startProxiedBroker } from '../../helpers/clusters/proxied-broker.ts'
import { clusterIds, replaceableCluster } from '../../helpers/clusters/replaceable-cluster.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { openWorkbench } from '../../helpers/app/browser-workbench.ts'

test('stops at a replaced cluster, and moves pages and proxy to it after one confirmation', async ({ page, serve }) => {
  const remote = await replaceableCluster(async properties => {
    const broker = await startProxiedBroker({ properties, requiresPassword: () => false })
    return { ...broker, port: broker.proxy.port }
  })
  const workbench = await connectWorkbench(serve.workbench)
  try {
    const profile = { name: 'staging', bootstrap: [remote.address], readOnly: false }
    const { id: connection } = (await workbench.call('connections.add', profile)) as { id: string }
    const proxy = (await workbench.call('proxy.start', { connection })) as { bootstrap: string }
    await openWorkbench(page, serve.workbench)
    await page.evaluate(hash => location.assign(hash), `#/${connection}/overview`)
    await expect(page.getByText('changes are allowed')).toBeVisible()

    remote.leadTo('production')
    const banner = page.getByRole('status').filter({ hasText: 'staging now points to a different cluster.' })
    await expect(banner).toContainText(`Expected ID: ${clusterIds.staging}. Found: ${clusterIds.production}.`)
    await banner.getByRole('button', { name: 'Accept new cluster…' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Accept new cluster' }).click()
    await expect(banner).toBeHidden()
    // The permission was given for the other cluster.
    await page.getByRole('button', { name: 'Allow changes…' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Allow changes to staging' }).click()
    await expect(page.getByText('changes are allowed', { exact: true })).toBeVisible()

    const admin = createTestKafka(proxy.bootstrap).admin()
    await admin.connect()
    expect((await admin.describeCluster()).clusterId).toBe(clusterIds.production)
    await createTopics(admin, [{ topic: 'after-accepting', numPartitions: 1, replicationFactor: 1 }])
    await admin.disconnect()
    await expect(page.getByRole('treeitem', { name: /after-accepting/ })).toBeVisible()

    remote.leadTo('staging')
    await expect(banner.getByRole('button', { name: 'Retry' })).toBeVisible()
    await page.evaluate(() => location.assign('#/connections'))
    await page
      .getByRole('row', { name: /staging/ })
      .getByText(remote.address)
      .click()
    await expect(page.getByRole('tabpanel').getByRole('button', { name: 'Accept new cluster…' })).toBeVisible()
  } finally {
    workbench.close()
    await remote.close()
  }
})
