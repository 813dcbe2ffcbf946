import { afterAll, beforeAll, describe, it } from 'vitest'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { type ApacheKafka, apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { summarizeSamples } from '../../helpers/checks/record-history/check-history.ts'
import {
  createCaseTopics,
  type HistoryCluster,
  historyCases,
  historyProperties,
  playCase,
  startProxy,
} from '../../helpers/checks/record-history/history-cases.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'
import { openWorkbenchOn } from '../../helpers/app/workbench-in-process.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) console.log(`record-history: not run, ${missing}`)

describe.runIf(missing === undefined).concurrent('on Apache Kafka, the history agrees with kafkajs about a record that', () => {
  let kafka: ApacheKafka
  let cluster: HistoryCluster
  beforeAll(async () => {
    kafka = await startApacheKafka(1, { overrides: Object.entries(historyProperties).map(entry => entry.join('=')) })
    const admin = createClient({ bootstrap: kafka.bootstrap, clientId: 'operator' }, steadyEnv())
    await createCaseTopics(admin)
    const proxied = openWorkbenchOn(kafka.bootstrap)
    const bootstrap = await startProxy(proxied)
    const workbenches: HistoryCluster['workbenches'] = new Map([
      ['proxy', proxied],
      ['samples', openWorkbenchOn(kafka.bootstrap)],
    ])
    cluster = { bootstrap, admin, workbenches, caughtUp: async () => {}, samples: [] }
  })
  afterAll(async () => {
    console.log(summarizeSamples(cluster?.samples ?? []))
    await cluster?.admin.close()
    for (const workbench of cluster?.workbenches.values() ?? []) await workbench.close()
    kafka?.close()
  })

  for (const definition of historyCases) it(definition.name, context => playCase(cluster, context, definition))
})
