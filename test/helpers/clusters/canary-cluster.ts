import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allowWrites } from '../../../broker-core/client/write-guard.ts'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { openRecords } from '../../../broker-core/kafka/records/record-reader.ts'
import { defaultFolder } from '../../../src-main/cli/connection/default-folder.ts'
import { registryClient } from '../../../src-main/connections/registry/client.ts'
import { rememberNames } from '../../../src-main/settings/name-answers.ts'
import { openBundle } from '../../../src-main/transfer/slices/bundle/open-bundle.ts'
import { runCli } from '../app/run-cli.ts'
import { Canaries, canarySchemas, canaryShapes, createCanaryRecords } from '../data/canary-records.ts'
import { newDataFolder, removeDataFolder } from '../app/serve-process.ts'
import { steadyEnv } from '../waiting/steady-env.ts'
import { openLocalWorkbench } from '../app/workbench-in-process.ts'

type Bytes = Buffer | string | null
interface TestRecord {
  readonly key?: Bytes
  readonly value?: Bytes
  readonly headers?: Readonly<Record<string, Buffer | string>>
}

export type CanaryCluster = Awaited<ReturnType<typeof startCanaryCluster>>

/** Starts a broker and a registry, with one topic of canaries for each shape. Their names have been reviewed. */
export async function startCanaryCluster(recordsPerTopic: number, shapeNames: readonly string[] = Object.keys(canaryShapes)) {
  const folder = newDataFolder()
  const bench = await openLocalWorkbench(join(folder, 'data'), { brokers: 1, port: 0, hasRegistry: true })
  await bench.start()
  const { bootstrap } = bench.host
  const registryUrl = bench.registryUrl ?? ''
  const client = createClient({ bootstrap, clientId: 'test' }, steadyEnv())
  const produce = async (topic: string, records: readonly TestRecord[]) => {
    const producer = new KafkaProducer({ 'compression.type': 'lz4' }, client)
    const bytes = (it: Bytes = null) => (it === null ? null : Buffer.from(it))
    const send = ({ key, value, headers = {} }: TestRecord) =>
      producer.send({
        topic,
        key: bytes(key),
        value: bytes(value),
        headers: Object.entries(headers).map(([name, it]) => ({ key: name, value: bytes(it) })),
      })
    await Promise.all(records.map(send))
    await producer.close()
  }
  const registry = registryClient({ url: registryUrl, username: null, password: null, writeGuard: allowWrites })
  for (const { topic, type: schemaType, schema } of canarySchemas)
    await registry.request(`/subjects/${topic}-value/versions`, { method: 'POST', body: { schemaType, schema } })
  const canaries = new Canaries(46)
  await createTopics(
    client,
    shapeNames.map(name => ({ name, partitions: 3 })),
  )
  for (const [topic, shape] of Object.entries(canaryShapes))
    if (shapeNames.includes(topic)) await produce(topic, createCanaryRecords(canaries, shape, recordsPerTopic))
  const homeVariables: Record<string, string> = { XDG_DATA_HOME: folder, LOCALAPPDATA: folder, HOME: folder }
  /** Records a review for the CLI, which keeps every name without a canary. */
  const reviewNames = async (topics: readonly string[]) => {
    for (const topic of topics) {
      const { names: groups } = await bench.call('masking.propose', { connection: bench.connection, topic })
      const names = groups.flatMap(group => group.names.map(it => it.name))
      const keep = names.filter(name => canaries.findIn(name).length === 0)
      rememberNames(defaultFolder({ environment: name => homeVariables[name] }), [
        { topic, keep, replace: names.filter(name => !keep.includes(name)), maps: [] },
      ])
    }
  }
  await reviewNames(shapeNames)
  return {
    folder,
    bootstrap,
    registryUrl,
    client,
    canaries,
    produce,
    reviewNames,
    /** Runs a command of the CLI on this cluster. */
    command: (words: readonly string[], environment: Readonly<Record<string, string>> = {}) =>
      runCli([...words, '-b', bootstrap, ...(words.includes('--registry') ? [] : ['--registry', registryUrl])], '', {
        environment: name => ({ ...homeVariables, ...environment })[name],
      }),
    async close() {
      await client.close()
      await bench.close()
      removeDataFolder(folder)
    },
  }
}

const decompress = (cluster: CanaryCluster, piece: Uint8Array): string[] =>
  Array.from(batchesIn(piece), batch =>
    Buffer.from(openRecords(batch, 0, cluster.client.env.compression).bytes).toString('latin1'),
  )

/** Takes a slice into an empty folder. `text` has the unpacked bundle, every other file in the folder, and all output. */
export async function takeSlice(
  cluster: CanaryCluster,
  words: readonly string[],
  environment: Readonly<Record<string, string>> = {},
) {
  const folder = mkdtempSync(join(cluster.folder, 'out-'))
  const path = join(folder, 'slice.bundle')
  const result = await cluster.command(['slice', '--out', path, ...words], environment)
  const files = readdirSync(folder)
  const parts = [result.stdout, result.stderr, ...files.map(name => readFileSync(join(folder, name), 'latin1'))]
  const bundle = existsSync(path) ? await openBundle(path) : undefined
  for (const { name, partitions } of bundle?.contents.topics ?? [])
    for (const partition of partitions.keys())
      for await (const piece of bundle?.batchesOf(name, partition) ?? []) parts.push(...decompress(cluster, piece))
  await bundle?.close()
  return { ...result, files, contents: bundle?.contents, text: [...parts, JSON.stringify(bundle?.contents)].join('\n') }
}
