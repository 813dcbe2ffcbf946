import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { startAgent } from '../../helpers/app/mcp-agent.ts'
import { moveDataDirectory } from '../../helpers/system/platform.ts'
import { type RowTopics, startRowTopics } from '../../helpers/checks/serializers/row-topics.ts'
import { order, rows } from '../../helpers/checks/serializers/table.ts'
import { newDataFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'
import { type Serdes, startSerdes } from './schema-registry/serdes.ts'

const confluentRows = rows.filter(row => row.library === 'confluent')
const home = newDataFolder()
let serdes: Serdes
let topics: RowTopics

beforeAll(async () => {
  serdes = await startSerdes('confluent')
  topics = await startRowTopics(confluentRows)
})
afterAll(async () => {
  await serdes.close()
  await topics.close()
  removeDataFolder(home)
})

it.each(confluentRows)('Confluent’s deserializers read what an agent produces to $topic', async row => {
  const topic = await topics.open(row)
  const options = ['-b', topics.bootstrap, '--registry', topic.registryUrl, '--allow-writes']
  const agent = await startAgent(options, moveDataDirectory(home).env)
  onTestFinished(() => agent.client.close())
  const produce = (given: object) => agent.call('produce', { topic: row.topic, ...given })
  expect(await produce({ value: JSON.stringify({ ...order, cents: 'many' }) })).toHaveProperty('failure')
  expect(await produce({ value: JSON.stringify(order) })).toMatchObject({ encoding: { value: { format: row.format } } })
  expect(await produce({ generate: 5 })).toMatchObject({ produced: 5 })
  const received: unknown[] = []
  for (const record of await topic.readAdded()) received.push(await serdes.deserialize(row, topic.registryUrl, record))
  const generated = Array.from({ length: 5 }, () => expect.objectContaining({ customer: expect.any(String) }) as unknown)
  expect(received).toEqual([order, ...generated])
})
