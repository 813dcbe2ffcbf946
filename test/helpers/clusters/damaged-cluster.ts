import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { batchLastOffset } from '../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import type { LostRecordsView } from '../../../src-main/contract/views/local-cluster.ts'
import {
  type BrokerRequester,
  createBrokerRequester,
  createTopic,
  fetchFrom,
  leaderPort,
  produceTo,
  servedTopic,
  type TestTopic,
  text,
} from '../clients/broker-requests.ts'
import { eventually } from '../waiting/eventually.ts'
import { newDataFolder, removeDataFolder } from '../app/serve-process.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../app/workbench-in-process.ts'

// Three brokers with two topics of three partitions: `replicated` has three replicas, and `single` one, so that each broker has one of
// its partitions. Every partition has 30 records in three segments.

export type Ending = 'stop' | 'kill'
export const partitions = [0, 1, 2]
export const allValues = Array.from({ length: 30 }, (_, offset) => `record ${offset}`)
const hourMs = 3_600_000

export interface OpenedCluster extends LocalWorkbench {
  readonly talk: BrokerRequester
  end(how: Ending): Promise<void>
}

export async function startClusterIn(folder: string, overrides: Record<string, string> = {}): Promise<OpenedCluster> {
  const cluster = await openLocalWorkbench(folder, { port: 0, overrides })
  const talk = createBrokerRequester()
  const close = async () => {
    talk.close()
    await cluster.close()
  }
  onTestFinished(close)
  await cluster.start()
  async function end(how: Ending): Promise<void> {
    if (how === 'kill') await cluster.host.kill()
    await close()
  }
  return { ...cluster, talk, end }
}

export function createFolder(copyOf?: string): string {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  if (copyOf !== undefined) cpSync(copyOf, folder, { recursive: true })
  return folder
}

export const findTopic = (cluster: OpenedCluster, name: string): Promise<TestTopic> =>
  servedTopic(cluster.talk, cluster.host.broker(1).view.port, name)

export async function createTopics({ host, talk }: OpenedCluster): Promise<void> {
  const { port } = host.broker(1).view
  const configs = { 'segment.ms': String(hourMs) }
  await createTopic(talk, port, { name: 'replicated', partitions: 3, replicationFactor: 3, configs })
  await createTopic(talk, port, { name: 'single', partitions: 3, replicationFactor: 1, configs })
}

/** Appends ten records to every partition. Their timestamps make them a segment of their own. */
export async function produceSegment(cluster: OpenedCluster, index: number): Promise<void> {
  const timestampMs = Date.now() - (10 - 2 * index) * hourMs
  const records = allValues.slice(10 * index, 10 * index + 10).map(value => ({ timestampMs, key: null, value: text(value) }))
  for (const name of ['replicated', 'single']) {
    const topic = await findTopic(cluster, name)
    for (const partition of partitions) {
      const batch = encodeBatch({ records }, { crc32c, compression: nodeCompression })
      const { error } = await produceTo(cluster.talk, leaderPort(topic, partition), topic, batch, { partition })
      expect(error).toBe('NONE')
    }
  }
}

/** The content of each file by its relative path; undefined for a directory. */
type FolderContent = ReadonlyMap<string, Buffer | undefined>

/** Filling takes a run of the cluster, so it is done once for each content and ending. */
const filledFolders = new Map<string, FolderContent>()

export async function createFilledFolder(ending: Ending, fill = fillFolder): Promise<string> {
  const key = `${fill.name} ${ending}`
  const content = filledFolders.get(key) ?? readFolder(await fill(ending))
  filledFolders.set(key, content)
  const folder = createFolder()
  for (const [path, bytes] of content) {
    if (bytes === undefined) mkdirSync(join(folder, path))
    else writeFileSync(join(folder, path), bytes)
  }
  return folder
}

function readFolder(folder: string): FolderContent {
  const read = (path: string) => (statSync(path).isDirectory() ? undefined : readFileSync(path))
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()
  return new Map(paths.map(path => [path, read(join(folder, path))]))
}

async function fillFolder(ending: Ending): Promise<string> {
  const folder = createFolder()
  const cluster = await startClusterIn(folder)
  await createTopics(cluster)
  for (const index of [0, 1, 2]) await produceSegment(cluster, index)
  await cluster.end(ending)
  return folder
}

/** Resolves when the topic has all its replicas in sync. */
export const waitUntilInSync = (cluster: OpenedCluster, name: string): Promise<TestTopic> =>
  servedTopic(cluster.talk, cluster.host.broker(1).view.port, name, topic =>
    topic.partitions.every(({ isrNodes, replicaNodes }) => isrNodes.length === replicaNodes.length),
  )

/** What a consumer gets of a partition, once its leader has committed all that it has. */
export function consumeAll(cluster: OpenedCluster, topic: TestTopic, partition: number): Promise<string[]> {
  const port = leaderPort(topic, partition)
  const leaderId = topic.partitions[partition]?.leaderId ?? -1
  const { startOffset, endOffset } = readReplica(cluster.folder, leaderId, `${topic.name}-${partition}`)
  return eventually(async () => {
    const values: string[] = []
    for (let offset = startOffset; offset < endOffset; ) {
      const response = await fetchFrom(cluster.talk, port, topic, offset, { partition })
      if (response.values.length === 0) return undefined
      values.push(...response.values)
      offset = batchLastOffset([...batchesIn(response.bytes)].at(-1) ?? response.bytes, 0) + 1
    }
    return values
  }, `all records of ${topic.name}-${partition}`)
}

export function readReplica(folder: string, brokerId: number, name: string) {
  const segments = listFiles(join(folder, `broker-${brokerId}`, name), /\.log$/)
  const bytes = Buffer.concat(segments.map(path => readFileSync(path)))
  const last = [...batchesIn(bytes)].at(-1)
  const startOffset = Number(/(\d{20})\.log$/.exec(segments[0] ?? '')?.[1] ?? 0)
  return { bytes, startOffset, endOffset: last === undefined ? startOffset : batchLastOffset(last, 0) + 1 }
}

export const listLosses = ({ host }: OpenedCluster): LostRecordsView[] =>
  host.view.value.brokers.flatMap(broker => broker.lostRecords ?? [])

const listFiles = (directory: string, pattern: RegExp): string[] =>
  readdirSync(directory)
    .filter(name => pattern.test(name))
    .sort()
    .map(name => join(directory, name))

const remove = (paths: readonly string[]): void => paths.forEach(path => rmSync(path, { recursive: true }))
const partitionsIn = (broker: string): string[] => listFiles(broker, /^(replicated|single)-\d$/)
const removeFromPartitions = (pattern: RegExp) => (broker: string) =>
  remove(partitionsIn(broker).flatMap(partition => listFiles(partition, pattern)))

interface Damage {
  apply(brokerDirectory: string): void
  /** The first offset that the broker loses of each partition; undefined if it loses none. */
  readonly firstLost?: number
}

export const damages = {
  'its directory': { apply: broker => remove([broker]), firstLost: 0 },
  'everything but the hidden files': { apply: broker => remove(listFiles(broker, /^[^.]/)), firstLost: 0 },
  'the partition directories': { apply: broker => remove(partitionsIn(broker)), firstLost: 0 },
  'the first segments': { apply: removeFromPartitions(/^0+\./), firstLost: 0 },
  'the middle segments': { apply: removeFromPartitions(/^0+10\./), firstLost: 10 },
  'the newest segments': { apply: removeFromPartitions(/^0+20\./), firstLost: 20 },
  'the last bytes of the newest segments': {
    apply(broker) {
      for (const path of partitionsIn(broker).flatMap(partition => listFiles(partition, /^0+20\.log$/)))
        truncateSync(path, statSync(path).size - 5)
    },
    firstLost: 20,
  },
  'the indexes': { apply: removeFromPartitions(/index$/) },
  'the checkpoints': {
    apply(broker) {
      remove(listFiles(broker, /-checkpoint$/))
      removeFromPartitions(/-checkpoint$/)(broker)
    },
  },
  'the metadata log': { apply: broker => remove([join(broker, '__cluster_metadata-0')]) },
  'the segments of the metadata log': { apply: broker => remove(listFiles(join(broker, '__cluster_metadata-0'), /\.log$/)) },
  'meta.properties': { apply: broker => remove([join(broker, 'meta.properties')]) },
} satisfies Record<string, Damage>

export type DamageName = keyof typeof damages
export const damageNames = Object.keys(damages) as DamageName[]

/** Resolves when the replicated topic has all its records, on every broker. */
export async function expectReplicatedToBeWhole(cluster: OpenedCluster): Promise<void> {
  const topic = await waitUntilInSync(cluster, 'replicated')
  for (const partition of partitions) {
    expect(await consumeAll(cluster, topic, partition)).toEqual(allValues)
    const readBytes = (brokerId: number) => readReplica(cluster.folder, brokerId, `replicated-${partition}`).bytes
    // A replica joins the ISR at the high watermark, which a new leader may not have advanced yet.
    await eventually(
      () => ([2, 3].every(brokerId => readBytes(brokerId).equals(readBytes(1))) ? true : undefined),
      'equal replicas',
    )
  }
}

/** The replicated topic must lose nothing, and the other one exactly what is reported. The start after that reports nothing. */
export async function checkDamage(name: DamageName, brokerId: number, ending: Ending): Promise<void> {
  const damage: Damage = damages[name]
  const folder = await createFilledFolder(ending)
  damage.apply(join(folder, `broker-${brokerId}`))

  const cluster = await startClusterIn(folder)
  await expectReplicatedToBeWhole(cluster)
  const single = await findTopic(cluster, 'single')
  const expectedLosses: unknown[] = []
  for (const partition of partitions) {
    const values = await consumeAll(cluster, single, partition)
    const firstLost = allValues.findIndex(value => !values.includes(value))
    expect(firstLost).toBe(single.partitions[partition]?.leaderId === brokerId ? (damage.firstLost ?? -1) : -1)
    const offsets = expect.stringMatching(
      new RegExp(`^(offsets ${firstLost} to \\d?9|${firstLost === 0 ? 'all offsets' : `offsets from ${firstLost} on`})$`),
    )
    if (firstLost >= 0) expectedLosses.push({ topic: 'single', partition, offsets })
  }
  expect(listLosses(cluster)).toMatchObject(expectedLosses)
  await cluster.end(ending)

  const again = await startClusterIn(folder)
  await expectReplicatedToBeWhole(again)
  await findTopic(again, 'single')
  expect(again.complaints.filter(line => /records|repaired/.test(line))).toEqual([])
}
