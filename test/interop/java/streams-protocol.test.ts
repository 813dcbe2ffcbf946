import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { DescribedStreamsGroup } from '../../../broker-core/client/admin/streams-group.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { withoutTraces } from '../kafka-commands/comparable.ts'
import { startKafkaTools } from '../../helpers/clients/kafka-tools.ts'
import { runCli } from '../../helpers/app/run-cli.ts'
import { compileJava } from '../../helpers/clients/kafka-jars.mjs'

const properties = {
  'offsets.topic.num.partitions': '1',
  'group.streams.min.heartbeat.interval.ms': '500',
  'group.streams.heartbeat.interval.ms': '500',
  'group.streams.num.standby.replicas': '1',
}
const pollOptions = { timeout: 200_000, interval: 500 }

it('STR-04, STR-07, STR-11: two instances of a Kafka Streams application share their tasks in a streams group', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-streams-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const cluster = await startCluster({ brokers: 1, properties })
  onTestFinished(() => cluster.close())
  const bootstrap = `127.0.0.1:${cluster.broker(1)?.port}`
  const toWords = (line: string) => line.replace(' ', ` --bootstrap-server ${bootstrap} `).split(' ')
  const run = async (line: string, input?: string) => (await runCli(toWords(line), input)).stdout
  const program = compileJava(join(import.meta.dirname, 'streams-groups', 'CountValues.java'), 'CountValues')
  onTestFinished(program.remove)
  const start = (name: string) => {
    const instance = program.start(bootstrap, 'count', 'words', join(folder, name))
    onTestFinished(async () => void (await instance.end()))
    return instance
  }
  async function describeTasks(): Promise<string> {
    const { groupState, members = [] } = JSON.parse(
      (await run('streams-groups --describe --group count --json')) || '{}',
    ) as Partial<DescribedStreamsGroup>
    const counts = members.map(({ assignment }) =>
      [assignment.activeTasks, assignment.standbyTasks].map(tasks => tasks.flatMap(ids => ids.partitions).length).join('+'),
    )
    return [groupState, ...counts].join(' ')
  }
  const countCaughtUp = async () =>
    (await run('streams-groups --describe --group count --verbose')).match(/ (\d+) +\S+ +\1 +0$/gm)?.length

  await run('topics --create --topic words --partitions 2')
  await run(
    'console-producer --topic words --reader-property parse.key=true',
    Array.from({ length: 20 }, (_, at) => `key ${at}\tword ${at % 7}\n`).join(''),
  )
  const first = start('first')
  await expect.poll(countCaughtUp, pollOptions).toBe(4)
  start('second')
  await expect.poll(describeTasks, pollOptions).toBe('Stable 2+1 2+1')
  await first.end()
  await expect.poll(describeTasks, pollOptions).toBe('Stable 4+0')

  const tools = startKafkaTools()
  onTestFinished(() => tools.close())
  const line = 'streams-groups --describe --group count --topology'
  const topology = await run(line)
  expect(topology).toContain('(stores: [counts])')
  expect(topology).toBe(withoutTraces(await tools.run(toWords(line), '')).stdout)
  expect(cluster.complaints).toEqual([])
})
