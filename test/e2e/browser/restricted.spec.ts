import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect } from '@playwright/test'
import { startRestrictedService } from '../../helpers/clusters/restricted-services.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { forgetSettings, test } from '../../helpers/app/shared-serve.ts'
import { openWorkbench } from '../../helpers/app/browser-workbench.ts'

/** The pages of a connection, and what each shows when it has loaded. */
const pages = {
  overview: /Disk\s*—/,
  timeline: 'This cluster is polled, so times are approximate',
  lag: 'late-readers',
  applications: 'late-readers',
  transactions: 'The cluster does not support the ListTransactions API, which was added in Kafka 3.0.',
  topics: 'does not support the DescribeLogDirs API',
  'topic/parcels/messages': 'first parcel',
  'topic/parcels/keys': '1 record read',
  'topic/parcels/partitions': '1 partition',
  'topic/parcels/consumers': /late-readers\s*Empty\s*classic/i,
  'topic/parcels/config': /cleanup\.policy.*list/s,
  'produce/parcels': 'Send record',
  groups: 'late-readers',
  'group/late-readers': 'The group has no members',
  access: 'The cluster does not support the DescribeAcls API',
}

const accessViews = {
  Users: 'DescribeUserScramCredentials API (Kafka 2.7 or later)',
  Quotas: 'DescribeClientQuotas API (Kafka 2.6 or later)',
  Tokens: 'does not support the DescribeDelegationToken API',
}

async function addConnectionWithData(address: string, bootstrap: string): Promise<string> {
  const workbench = await connectWorkbench(address)
  const settings = { name: 'managed', bootstrap: [bootstrap], security: { protocol: 'plaintext' }, readOnly: false }
  const { id: connection } = (await workbench.call('connections.add', settings)) as { id: string }
  const topic = { connection, topic: 'parcels' }
  await workbench.call('topics.create', { ...topic, partitions: 1, replicationFactor: 1 })
  const text = (content: string) => ({ encoding: 'text', text: content })
  await workbench.call('records.produce', { ...topic, key: text('a'), value: text('first parcel') })
  workbench.close()
  const reset = '--reset-offsets --group late-readers --topic parcels --to-earliest --execute'.split(' ')
  const program = join(projectFolder, 'out', 'main', 'kafka-commands.js')
  await promisify(execFile)(process.execPath, [program, 'consumer-groups', '--bootstrap-server', bootstrap, ...reset])
  return connection
}

for (const service of ['Event Hubs', 'MSK Serverless'] as const)
  test(`with the APIs of ${service}, every page works or names the API that it needs`, async ({ page, serve }) => {
    await forgetSettings(serve)
    const broker = await startRestrictedService(service)
    try {
      const connection = await addConnectionWithData(serve.workbench, broker.bootstrap)
      await openWorkbench(page, serve.workbench)
      const panel = page.getByRole('tabpanel').filter({ visible: true }).first()
      for (const [path, content] of Object.entries(pages)) {
        await page.evaluate(hash => (location.hash = hash), `#/${connection}/${path}`)
        await expect(panel, path).toContainText(content)
        await expect(panel.getByRole('alert').filter({ hasText: /\S/ }), path).toHaveCount(0)
        await expect(panel, path).not.toContainText('DescribeQuorum')
      }
      for (const [view, content] of Object.entries(accessViews)) {
        await panel.getByRole('tab', { name: view }).click()
        await expect(panel).toContainText(content)
      }
    } finally {
      await forgetSettings(serve)
      await broker.close()
    }
  })
