import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { errorName } from '../../broker-core/kafka/model/kafka-errors.ts'
import { createTopics } from '../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { alterReplicaLogDirs } from '../../broker-core/kafka/protocol/messages/34-alter-replica-log-dirs.ts'
import { describeLogDirs } from '../../broker-core/kafka/protocol/messages/35-describe-log-dirs.ts'
import { incrementalAlterConfigs } from '../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { createBrokerRequester, type BrokerRequester } from '../helpers/clients/broker-requests.ts'
import { eventually } from '../helpers/waiting/eventually.ts'
import { startCluster, type InProcessCluster } from '../helpers/clusters/in-process-cluster.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'

let cluster: InProcessCluster
let talk: BrokerRequester
let root: string
const path = (name: string) => join(root, name)
const port = () => cluster.bootstrap[0]?.port ?? 0

beforeEach(async () => {
  root = newDataFolder()
  cluster = await startCluster({ brokers: 1, properties: { 'log.dirs': `${path('a')},${path('b')}` } })
  talk = createBrokerRequester()
})
afterEach(async () => {
  talk.close()
  await cluster.close()
  removeDataFolder(root)
})

/** `undefined` restores the default. */
async function cordon(value: string | undefined, resourceName = '1'): Promise<string> {
  const change = { name: 'cordoned.log.dirs', configOperation: value === undefined ? 1 : 0, value: value ?? null }
  const resources = [{ resourceType: 4, resourceName, configs: [change] }]
  const { responses } = await talk.call(port(), incrementalAlterConfigs, { resources, validateOnly: false })
  return responses[0]?.errorMessage ?? errorName(responses[0]?.errorCode ?? -1)
}
async function create(name: string, numPartitions: number, brokerIds?: readonly number[]): Promise<string> {
  const assignments = brokerIds === undefined ? [] : [{ partitionIndex: 0, brokerIds }]
  const topic = { name, numPartitions, replicationFactor: brokerIds === undefined ? 1 : -1, assignments, configs: [] }
  const request = { topics: [topic], timeoutMs: 10_000, validateOnly: false }
  return (await talk.call(port(), createTopics, request)).topics[0]?.errorMessage ?? 'NONE'
}
const directories = async () => (await talk.call(port(), describeLogDirs, { topics: null })).results
const partitionsIn = async (topic: string) =>
  Object.fromEntries(
    (await directories()).map(({ logDir, topics }) => [
      logDir,
      topics.find(found => found.name === topic)?.partitions.length ?? 0,
    ]),
  )
const cordonedPaths = async () => (await directories()).filter(each => each.isCordoned).map(each => each.logDir)
async function move(topic: string, to: string): Promise<string> {
  const dirs = [{ path: to, topics: [{ name: topic, partitions: [0] }] }]
  return errorName((await talk.call(port(), alterReplicaLogDirs, { dirs })).results[0]?.partitions[0]?.errorCode ?? -1)
}
const nobody = 'All brokers are currently fenced, or have all their log directories cordoned.'

it('META-10, KIP-1066: cordoned directories get no new replicas; a broker with only such directories gets none even if an assignment names it', async () => {
  expect(await cordon(path('x'))).toBe(
    `All entries in cordoned.log.dirs must be present in log.dirs or log.dir. Missing entries : ${path('x')}`,
  )
  expect(await cordon('*', '')).toBe(
    'Cannot update these configs at default cluster level, broker id must be specified: [cordoned.log.dirs]',
  )
  expect(await cordonedPaths()).toEqual([])

  expect(await cordon(path('a'))).toBe('NONE')
  expect(await cordonedPaths()).toEqual([path('a')])
  expect(await create('t1', 4)).toBe('NONE')
  await eventually(async () => ((await partitionsIn('t1'))[path('b')] === 4 ? true : undefined), 'all partitions of t1 are in b')
  expect(await move('t1', path('a'))).toBe('INVALID_REPLICA_ASSIGNMENT')

  expect(await cordon('*')).toBe('NONE')
  // A try that comes too early creates its topic.
  let tries = 0
  await eventually(async () => {
    const answer = await create(`t2-${tries++}`, 1)
    return answer === `Unable to replicate the partition 1 time(s): ${nobody}` ? true : undefined
  }, 'the controller knows that every directory is cordoned')
  expect(await create('t3', -1, [1])).toContain('includes broker 1, but all its log directories are cordoned')
  talk.close()
  await cluster.stop(1)
  await cluster.start(1)
  talk = createBrokerRequester()
  expect(await cordonedPaths()).toEqual([path('a'), path('b')])

  expect(await cordon(undefined)).toBe('NONE')
  await eventually(async () => ((await create('t4', 1)) === 'NONE' ? true : undefined), 'a directory is available again')
  expect(await move('t1', path('a'))).toBe('NONE')
})
