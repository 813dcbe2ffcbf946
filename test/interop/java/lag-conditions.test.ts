import { it, onTestFinished } from 'vitest'
import { startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import {
  checkManyGroupsAndBrokerDown,
  lagClusterProperties,
  LagTable,
  ordinaryConditions,
} from '../../helpers/checks/lag-conditions.ts'
import { createTopicClient } from '../../helpers/clients/topic-client.ts'
import { openWorkbenchOn } from '../../helpers/app/workbench-in-process.ts'

it('every view has the right lag on Apache Kafka, or names what is missing', async () => {
  const kafka = await startApacheKafka(3, { overrides: Object.entries(lagClusterProperties).map(entry => entry.join('=')) })
  onTestFinished(() => kafka.close())
  const workbench = openWorkbenchOn(kafka.bootstrap)
  onTestFinished(() => workbench.close())
  const table = new LagTable(workbench, createTopicClient(kafka.bootstrap).client, kafka.bootstrap)
  for (const condition of Object.values(ordinaryConditions)) await condition(table)
  await checkManyGroupsAndBrokerDown(table, async () => kafka.kill(3))
})
