import { it, onTestFinished } from 'vitest'
import { startApacheKafka } from '../../helpers/apache-kafka.ts'
import { checkManyGroupsAndBrokerDown, lagClusterProperties, LagTable, ordinaryConditions } from '../../helpers/lag-conditions.ts'
import { topicsOn } from '../../helpers/topics-on.ts'
import { openWorkbenchOn } from '../../helpers/workbench-in-process.ts'

it('every view has the right lag on Apache Kafka, or names what is missing', async () => {
  const kafka = await startApacheKafka(3, { overrides: Object.entries(lagClusterProperties).map(entry => entry.join('=')) })
  onTestFinished(() => kafka.close())
  const workbench = openWorkbenchOn(kafka.bootstrap)
  onTestFinished(() => workbench.close())
  const table = new LagTable(workbench, topicsOn(kafka.bootstrap).client, kafka.bootstrap)
  for (const condition of Object.values(ordinaryConditions)) await condition(table)
  await checkManyGroupsAndBrokerDown(table, async () => kafka.kill(3))
})
