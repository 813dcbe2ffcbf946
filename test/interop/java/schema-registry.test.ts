import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { openSchemaRegistry } from '../../../src-main/schema-registry/schema-registry.ts'
import { startCanaryCluster } from '../../helpers/clusters/canary-cluster.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { fetchJars, hasProgram } from '../../helpers/clients/kafka-jars.mjs'
import { fetchSpringJars, installPythonClient } from './schema-registry/libraries.ts'

const run = promisify(execFile)
const folder = fileURLToPath(new URL('schema-registry', import.meta.url))

const missing = ['java', 'mvn'].find(program => !hasProgram(program))
if (missing !== undefined)
  process.stdout.write(`schema-registry: there is no ${missing} here; no Java client asks the registry\n`)

async function registryUrl(): Promise<string> {
  const cluster = await startCluster({ brokers: 1 })
  onTestFinished(() => cluster.close())
  const registry = await openSchemaRegistry(0)
  onTestFinished(() => registry.close())
  await registry.connect(cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join())
  return registry.url
}

it.skipIf(missing !== undefined)('serves Spring’s client: records of two versions are written and read', async () => {
  const jars = await fetchSpringJars()
  const { stdout } = await run('java', ['-cp', jars, join(folder, 'SpringRoundTrip.java'), await registryUrl()])
  expect(stdout.split('\n').filter(line => !/ (DEBUG|INFO) /.test(line))).toEqual([
    'application/vnd.order.v1+avro {"id": "A-1"}',
    'application/vnd.order.v2+avro {"id": "A-2", "total": 12.5}',
    'same id true',
    'same schema true',
    'version 9 not found',
    '',
  ])
})

it('serves every serializer of confluent-kafka for Python, with ids in front of values and GUIDs in headers', async () => {
  const { stdout } = await run(await installPythonClient(), [join(folder, 'round_trip.py'), await registryUrl()])
  const kinds = ['avro', 'json', 'protobuf']
  const lines = ['prefix', 'header'].flatMap(place => kinds.map(kind => `${kind} ${place} True`))
  expect(stdout.trim().split('\n')).toEqual(lines)
})

const anonymizedRecords = 300

/** Copies each topic to `TOPIC-masked`. */
async function anonymize(topics: readonly string[]) {
  const cluster = await startCanaryCluster(anonymizedRecords)
  onTestFinished(() => cluster.close())
  for (const topic of topics)
    expect(await cluster.command(['copy', topic, '--to-topic', `${topic}-masked`, '--create', '--anonymize'])).toMatchObject({
      status: 0,
    })
  return cluster
}

it('anonymizes records so that the deserializers of confluent-kafka read all of them', async () => {
  const topics = ['avro-unions', 'protobuf', 'json-schema']
  const cluster = await anonymize(topics)
  const words = [join(folder, 'read_masked.py'), cluster.bootstrap, cluster.registryUrl, String(anonymizedRecords)]
  const { stdout } = await run(await installPythonClient(), words)
  expect(stdout.trim().split('\n')).toEqual(topics.map(topic => `${topic} ${anonymizedRecords}`))
})

it.skipIf(missing !== undefined)('anonymizes envelopes so that JsonConverter reads all of them, within their types', async () => {
  const cluster = await anonymize(['connect-envelope'])
  const jars = await fetchJars(join(folder, '..', 'connect', 'pom.xml'), 'kafka-connect')
  const { stdout } = await run('java', [
    '-cp',
    jars,
    join(folder, 'ReadEnvelopes.java'),
    cluster.bootstrap,
    String(anonymizedRecords),
  ])
  expect(stdout).toContain(`read ${anonymizedRecords}, overflowed 0`)
})
