import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startCluster, type InProcessCluster } from '../helpers/clusters/in-process-cluster.ts'
import { brokerProperties, play } from '../helpers/checks/share-scenarios/play.ts'
import { readScenarios, rowOf } from '../helpers/checks/share-scenarios/table.ts'

// The table holds SH-02, SH-03, SH-04, SH-06, SH-10, SH-11, SH-12, SH-14, SH-15, SH-16, SH-17, SH-18 and SH-19.
const scenarios = readScenarios()

describe('members of share groups get the same responses as from Apache Kafka', () => {
  let cluster: InProcessCluster
  beforeAll(async () => {
    cluster = await startCluster({ brokers: 1, properties: brokerProperties })
  })
  afterAll(() => cluster.close())

  it.concurrent.for(scenarios.map(one => [one.title, one] as const))('%s', async ([, scenario], test) => {
    const port = cluster.bootstrap[0]?.port ?? 0
    const answers = [...(await play(scenario, { port, idleMs: 20, expected: step => step.ofOurs }))]
    test
      .expect(answers.map(([step, answer]) => rowOf(step, answer)))
      .toEqual(scenario.steps.map(step => rowOf(step, step.ofOurs)))
  })
})

it('the rules have the reason for each difference, and for no other', () => {
  const page = readFileSync(join(import.meta.dirname, '../../docs/rules/share-groups.md'), 'utf8')
  const reasons = [...page.matchAll(/^\| \*\*(.+?)\*\*/gm)].map(([, words]) => words)
  const differing = readScenarios().filter(({ steps }) => steps.some(step => step.ofOurs !== step.ofKafka))
  expect(new Set(differing.map(({ title }) => /\[(.+)\]$/.exec(title)?.[1] ?? title))).toEqual(new Set(reasons))
})
