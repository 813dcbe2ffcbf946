import { it, onTestFinished } from 'vitest'
import { startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { expectCompleteReadsUnderQuota, shortQuotaWindow } from '../../helpers/checks/reading-under-quota.ts'

it('misses no record while Apache Kafka throttles a search, a page and a bundle', async () => {
  const kafka = await startApacheKafka(1, { overrides: Object.entries(shortQuotaWindow).map(entry => entry.join('=')) })
  onTestFinished(() => kafka.close())
  await expectCompleteReadsUnderQuota(kafka.bootstrap)
})
