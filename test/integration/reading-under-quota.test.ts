import { it, onTestFinished } from 'vitest'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { expectCompleteReadsUnderQuota, shortQuotaWindow } from '../helpers/checks/reading-under-quota.ts'

it('QUO-04: a search, a page and a bundle miss no record while the broker throttles them', async () => {
  const cluster = await startCluster({ brokers: 1, properties: shortQuotaWindow })
  onTestFinished(() => cluster.close())
  await expectCompleteReadsUnderQuota(`127.0.0.1:${cluster.bootstrap[0]?.port}`)
})
