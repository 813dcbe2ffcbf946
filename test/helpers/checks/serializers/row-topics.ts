// A cluster with a topic for each row of the table, and a workbench on it.
import { onTestFinished, vi } from 'vitest'
import { createTopics } from '../../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../../broker-core/client/connect-cluster.ts'
import { KafkaProducer } from '../../../../broker-core/client/producer/producer.ts'
import { startCluster } from '../../clusters/in-process-cluster.ts'
import { readAllRecords } from '../../clients/read-records.ts'
import { steadyEnv } from '../../waiting/steady-env.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../../app/workbench-in-process.ts'
import { startFakeRegistry } from './fake-registries.ts'
import { readRecording, type Recording, type Row, type SerializedRecord } from './table.ts'

/** A topic whose first record is the row's recorded one. */
export interface RowTopic {
  readonly bench: WorkbenchInProcess
  /** For calls. The connection has the row's registry. */
  readonly on: { readonly connection: string; readonly topic: string }
  readonly registryUrl: string
  readonly recording: Recording
  /** The records after the recorded one. */
  readAdded(): Promise<(SerializedRecord & { readonly key: string })[]>
}

export interface RowTopics {
  readonly bootstrap: string
  /** The row's registry runs until the test ends. */
  open(row: Row): Promise<RowTopic>
  close(): Promise<void>
}

/** Not an account's: the fake accepts any signature. */
export const dummyAwsKeys = { AWS_ACCESS_KEY_ID: 'AKIDMADEUP', AWS_SECRET_ACCESS_KEY: 'made-up-secret' }

function createRegistrySettings({ library }: Row, url: string) {
  if (library !== 'glue') return { registry: { url } }
  for (const [name, value] of Object.entries({ ...dummyAwsKeys, AWS_SESSION_TOKEN: undefined })) vi.stubEnv(name, value)
  onTestFinished(() => void vi.unstubAllEnvs())
  return { glue: { region: 'eu-west-1', credentials: 'environment', endpoint: url } } as const
}

const toHex = (bytes: Uint8Array | null): string => Buffer.from(bytes ?? []).toString('hex')

export async function startRowTopics(rows: readonly Row[]): Promise<RowTopics> {
  const cluster = await startCluster({ brokers: 1 })
  const bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`)
  const client = createClient({ bootstrap: bootstrap.join(), clientId: 'serializers' }, steadyEnv())
  await createTopics(
    client,
    rows.map(({ topic }) => ({ name: topic, partitions: 1 })),
  )
  const producer = new KafkaProducer({}, client)
  await Promise.all(rows.map(row => produceRecording(producer, readRecording(row))))
  await producer.close()
  const bench = openWorkbenchOn()
  const readAdded = async (topic: string) =>
    (await readAllRecords(client, { topic, partition: 0, offset: 1 })).map(({ key, value, headers }) => ({
      key: Buffer.from(key ?? []).toString(),
      value: toHex(value),
      headers: headers.map(header => [header.key, toHex(header.value)] as const),
    }))
  return {
    bootstrap: bootstrap.join(),
    async open(row) {
      const { topic } = row
      const recording = readRecording(row)
      const { url } = await startFakeRegistry(row, recording.registered)
      const settings = { name: topic, bootstrap, readOnly: false, isKept: false, ...createRegistrySettings(row, url) }
      const { id } = await bench.call('connections.add', settings)
      onTestFinished(async () => void (await bench.call('connections.remove', { connection: id })))
      return { bench, on: { connection: id, topic }, registryUrl: url, recording, readAdded: () => readAdded(topic) }
    },
    async close() {
      await bench.close()
      await client.close()
      await cluster.close()
    },
  }
}

const produceRecording = (producer: KafkaProducer, { topic, key, value, headers }: Recording) =>
  producer.send({
    topic,
    key: Buffer.from(key),
    value: Buffer.from(value, 'hex'),
    headers: headers.map(([name, hex]) => ({ key: name, value: Buffer.from(hex, 'hex') })),
  })
