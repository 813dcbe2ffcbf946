import { expect, it } from 'vitest'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { sampleCases } from '../helpers/project/bulk.ts'
import type { Fault } from './faults.ts'
import { createHistory } from '../helpers/simulation/history.ts'
import { loseFiles } from './lost-files.ts'
import { runScenario, withLostFiles } from './scenario.ts'
import { simClient } from '../helpers/simulation/sim-clients.ts'
import { createSimCluster } from '../helpers/simulation/sim-cluster.ts'
import { createSimWorld } from '../helpers/simulation/sim-env.ts'

// `npm run sim -- --lose-files` searches with random damage.

const losses = [
  [1, 'broker', 'stop'],
  [2, 'newest-segment', 'crash'],
  [3, 'partition', 'stop'],
  [1, 'zeroed-page', 'crash'],
] as const

it.each(sampleCases(losses, 1))(
  'LEAD-07: nothing is lost if broker %i is damaged (%s) after a %s of all brokers',
  async (broker, damage, how) => {
    const plan: Fault[] = [{ kind: 'lose-files', atMs: 1_500, forMs: 200, broker, damage, how, scope: 'cluster', choice: broker }]
    const { violations, lossCount, acknowledged } = await runScenario(1, withLostFiles(1, { plan }))
    expect({ violations, lossCount }).toEqual({ violations: [], lossCount: 1 })
    expect(acknowledged).toBeGreaterThan(0)
  },
)

/** Brokers with static voters and a topic. */
async function startWithTopic(brokers: number) {
  const world = createSimWorld(1)
  const cluster = createSimCluster(world, { brokers })
  const { env } = world.start({ name: 'clients', disk: noDisk })
  const context = { env, history: createHistory(world.time), topic: '', random: world.random, isOver: () => false }
  const untilReady = (...ids: number[]) => world.time.run(10_000, () => ids.every(id => cluster.running(id)?.isReady === true))
  async function createTopic(name: string, replicationFactor: number): Promise<void> {
    const created = simClient(cluster.bootstrap, name, context).then(client =>
      createTopics(client, [{ name, partitions: 1, replicationFactor }]),
    )
    await world.time.run(15_000, () => cluster.ids.some(id => cluster.diskOf(id).exists(`/broker-${id}/${name}-0`)))
    await world.time.run(1_000)
    await created
  }
  for (const id of cluster.ids) cluster.start(id)
  await untilReady(...cluster.ids)
  await createTopic('first', brokers)
  return { world, cluster, untilReady, createTopic }
}

it('a voter that has lost its metadata log does not help an outdated voter to win', async () => {
  const { cluster, untilReady, createTopic } = await startWithTopic(3)
  cluster.crash(1, 'everything')
  await createTopic('second', 2)
  for (const id of [2, 3]) cluster.crash(id, 'everything')
  loseFiles(cluster.diskOf(2), '/broker-2', 'metadata-log', 0)
  for (const id of [1, 2]) cluster.start(id)
  expect(await untilReady(1)).toBe(false)
  cluster.start(3)
  expect(await untilReady(1, 2, 3)).toBe(true)
  expect([cluster.diskOf(2).exists('/broker-2/second-0'), cluster.failures]).toEqual([true, []])
  // It votes again, or the quorum would end with broker 3.
  cluster.crash(3, 'everything')
  await createTopic('third', 2)
  expect([1, 2].some(id => cluster.diskOf(id).exists(`/broker-${id}/third-0`))).toBe(true)
})

it('the only voter does not start without its metadata log, and keeps its partitions', async () => {
  const { cluster, untilReady } = await startWithTopic(1)
  cluster.crash(1, 'everything')
  loseFiles(cluster.diskOf(1), '/broker-1', 'metadata-log', 0)
  cluster.start(1)
  await untilReady(1)
  expect(cluster.failures).toEqual([expect.stringMatching(/metadata log .* is missing.* Restore the log directory/)])
  expect(cluster.diskOf(1).exists('/broker-1/first-0')).toBe(true)
})
