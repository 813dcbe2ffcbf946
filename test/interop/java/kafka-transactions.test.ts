import { it, onTestFinished } from 'vitest'
import { apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { compareTransactions } from '../../helpers/checks/compare-transactions.ts'
import { openWorkbenchOn } from '../../helpers/app/workbench-in-process.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) console.log(`kafka-transactions: not run, ${missing}`)

it.runIf(missing === undefined)(
  "on Apache Kafka, shows the numbers that Kafka's own tool prints about transactions, and aborts those that are open or hang",
  async () => {
    const kafka = await startApacheKafka(1)
    const workbench = openWorkbenchOn(kafka.bootstrap)
    onTestFinished(async () => {
      await workbench.close()
      kafka.close()
    })
    const { call, connection } = workbench
    await call('connections.update', { connection, readOnly: false })
    await compareTransactions(workbench, kafka.bootstrap)
  },
)
