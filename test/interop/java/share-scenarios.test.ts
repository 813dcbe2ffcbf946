import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, it } from 'vitest'
import { apacheKafkaMissing, startApacheKafka, type ApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { brokerProperties, play } from '../../helpers/checks/share-scenarios/play.ts'
import { readScenarios, rowOf, tableFile, tableWith, type Step } from '../../helpers/checks/share-scenarios/table.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`share-scenarios: ${missing}; the recorded answers are not checked\n`)

/** RECORD_SHARE=1 writes the answers into the table. */
const isRecording = process.env['RECORD_SHARE'] !== undefined

describe.runIf(missing === undefined)('Apache Kafka gives the recorded responses to members of share groups', () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-share-'))
  const recorded = new Map<Step, string>()
  let kafka: ApacheKafka | undefined
  let port: number
  beforeAll(async () => {
    port = await freePortRun(101)
    const overrides = Object.entries(brokerProperties).map(setting => setting.join('='))
    kafka = await startApacheKafka(1, { folder, port, overrides })
  })
  afterAll(() => {
    kafka?.close()
    rmSync(folder, { recursive: true, force: true })
    if (isRecording) writeFileSync(tableFile, tableWith(recorded))
  })

  it.concurrent.for(readScenarios().map(one => [one.title, one] as const))('%s', async ([, scenario], { expect }) => {
    const answers = [...(await play(scenario, { port, idleMs: 700, expected: step => step.ofKafka }))]
    for (const [step, answer] of answers) recorded.set(step, answer)
    expect(answers.map(([step, answer]) => rowOf(step, answer))).toEqual(scenario.steps.map(step => rowOf(step, step.ofKafka)))
  })
})
