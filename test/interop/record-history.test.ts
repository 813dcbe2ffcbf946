import { afterAll, beforeAll, describe, it } from 'vitest'
import { electLeaders } from '../../broker-core/client/admin/reassignments.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { summarizeSamples } from '../helpers/checks/record-history/check-history.ts'
import { rollBack } from '../helpers/checks/record-history/client-log.ts'
import {
  createCaseTopics,
  HistoryCase,
  type HistoryCluster,
  historyCases,
  historyProperties,
  ofGroup,
  playCase,
  startProxy,
} from '../helpers/checks/record-history/history-cases.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { type LocalWorkbench, openLocalWorkbench, openWorkbenchOn } from '../helpers/app/workbench-in-process.ts'

const folder = newDataFolder()
let local: LocalWorkbench
let cluster: HistoryCluster

// The applications go through a proxy, so each history is requested three times: from the local cluster, from the connection
// of the proxy, and from a read-only connection that sees no requests.
beforeAll(async () => {
  const port = await freePortRun(3)
  local = await openLocalWorkbench(folder, { brokers: 3, port, overrides: historyProperties })
  await local.start()
  const address = `127.0.0.1:${port}`
  const admin = createClient({ bootstrap: address, clientId: 'operator' }, steadyEnv())
  await createCaseTopics(admin)
  await local.caughtUp()
  const proxied = openWorkbenchOn(address)
  const bootstrap = await startProxy(proxied)
  const workbenches: HistoryCluster['workbenches'] = new Map([
    ['requests', local],
    ['proxy', proxied],
    ['samples', openWorkbenchOn(address)],
  ])
  cluster = { bootstrap, admin, workbenches, caughtUp: local.caughtUp, samples: [] }
})
afterAll(async () => {
  console.log(summarizeSamples(cluster.samples))
  await cluster.admin.close()
  for (const workbench of [...cluster.workbenches.values()].reverse()) await workbench.close()
  removeDataFolder(folder)
})

describe.concurrent('the history agrees with kafkajs about a record that', () => {
  for (const definition of historyCases) it(definition.name, context => playCase(cluster, context, definition))
})

// These disturb the whole cluster, and so run one after the other.
describe('the history agrees with kafkajs about a record that', () => {
  it('was lost with its leader, and about one that was delivered before that restart', async context => {
    const test = new HistoryCase(cluster, context, 'lost')
    await test.createTopic({ assignments: [[2, 3]], configs: { 'min.insync.replicas': '1' } })
    await test.send(['kept'])
    await test.consume(test.group, 1)
    await local.call('local.stopBroker', { brokerId: 3 })
    await test.send(['lost'], { acks: 1 })
    await local.call('local.stopBroker', { brokerId: 2 })
    await local.call('local.startBroker', { brokerId: 3 })
    await electLeaders(cluster.admin, [{ topic: 'lost', partition: 0 }], { unclean: true })
    await test.expectHistory(1, { requests: { outcome: 'lost' }, samples: { outcome: 'not-found' } })
    await test.send(['successor'])
    await test.expectHistory({ kind: 'offset', partition: 0, offset: 1, leaderEpoch: 0 }, { all: { outcome: 'lost' } })
    await test.expectHistory(1, { all: { outcome: 'visible', row: { key: { text: 'successor' } } } })
    await test.expectHistory(0, { requests: ofGroup('delivered', 1, null) })
    await local.call('local.startBroker', { brokerId: 2 })
  })

  it('took the offset of another one after a restore', async context => {
    const test = new HistoryCase(cluster, context, 'restored')
    await test.createTopic()
    await test.send(['a'])
    await test.consume(test.group, 1)
    await test.send(['b'])
    await local.call('snapshots.save', { name: 'before' })
    const savedMs = Date.now()
    await test.send(['undone'])
    await test.consume(test.group, 3)
    rollBack(test.log, savedMs)
    await test.logReset(test.group, 'restore', 1, () => local.call('snapshots.restore', { name: 'before' }))
    await test.send(['c'])
    await test.expectHistory(1, { all: { groups: [{ committedOffset: 1 }] } })
    await test.expectHistory(2, { all: { row: { key: { text: 'c' } }, ...ofGroup('pending') } })
    await test.consume(test.group, 3)
    await test.expectHistory(1, {})
    await test.expectHistory(2, { requests: ofGroup('delivered', 1, 1) })
  })
})
