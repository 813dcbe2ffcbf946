import { expect, it, onTestFinished } from 'vitest'
import { runCli } from '../helpers/app/run-cli.ts'
import { createTopicClient } from '../helpers/clients/topic-client.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { mockRegistry } from '../helpers/fakes/mock-registry.ts'

const schemas = [
  ['AVRO', '{"type":"record","name":"Card","fields":[{"name":"pin","type":"string"}]}'],
  ['PROTOBUF', 'syntax = "proto3"; message Card { string kind = 1; string pin = 2; }'],
  ['JSON', '{"type":"object"}'],
] as const

/** The third has its fields in reverse order, and the last has spaces, so their text does not give their bytes. */
const listValues = (pin: string) =>
  [`\x01\x08${pin}`, `\x02\0\x12\x04${pin}`, `\x02\0\x12\x04${pin}\n\x01a`, `\x03{"pin": "${pin}"}`].map(it =>
    Buffer.from(`\0\0\0\0${it}`),
  )

function deletePin(name: string, value: unknown): unknown {
  if (['pin', 'offset', 'time', 'timestamp', 'timestampMs'].includes(name)) return undefined
  return typeof value === 'string' && value.startsWith('{') ? JSON.parse(value, deletePin) : value
}

it('prints nothing outside a field that depends on its value, not even a checksum', async () => {
  const cluster = await startCluster({ brokers: 1 })
  onTestFinished(() => cluster.close())
  const { url } = await mockRegistry(
    schemas.map(([schemaType, schema], index) => ({ id: index + 1, subject: schemaType, version: 1, schemaType, schema })),
  )
  const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
  const topics = createTopicClient(bootstrap)
  await topics.create('cards', 1)
  const values = [...listValues('4711'), ...listValues('0815')]
  await topics.write(
    'cards',
    values.map(value => ({ partition: 0, key: null, value, headers: [] })),
  )
  for (const style of ['--json', '--editable']) {
    const { stdout } = await runCli(['browse', 'cards', '--from', 'earliest', style, '-b', bootstrap, '--registry', url])
    const lines = stdout
      .trimEnd()
      .split('\n')
      .map((line): unknown => JSON.parse(line, deletePin))
    expect(lines).toHaveLength(values.length)
    expect(lines.slice(0, 4)).toEqual(lines.slice(4))
  }
})
