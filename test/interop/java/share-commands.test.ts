import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { apacheKafkaMissing } from '../../helpers/clusters/apache-kafka.ts'
import { startCluster, type InProcessCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { type CommandLine, readCommandLines } from '../kafka-commands/command-lines.ts'
import { compared, withoutTraces } from '../kafka-commands/comparable.ts'
import { type Answer, startKafkaTools } from '../../helpers/clients/kafka-tools.ts'
import { runCli } from '../../helpers/app/run-cli.ts'
import { type SecuredKafka, startSecuredKafka } from '../kafka-commands/secured-kafka.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`share-commands: ${missing}; its share tools are not tried\n`)

const lines = readCommandLines('secured-lines.txt').filter(({ text }) => /\b(share|jobs|workers)\b/.test(text))
const properties = {
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.share.heartbeat.interval.ms': '500',
  'group.share.min.heartbeat.interval.ms': '500',
}

describe.runIf(missing === undefined)("Kafka's share tools and ours print on our brokers what Kafka's print on Kafka", () => {
  let kafka: SecuredKafka | undefined
  let tools: ReturnType<typeof startKafkaTools> | undefined
  let clusters: InProcessCluster[] = []
  beforeAll(async () => {
    kafka = await startSecuredKafka()
    clusters = [await startCluster({ brokers: 1, properties }), await startCluster({ brokers: 1, properties })]
    tools = startKafkaTools()
  })
  afterAll(async () => {
    tools?.close()
    kafka?.close()
    await Promise.all(clusters.map(cluster => cluster.close()))
  })

  it.each(lines.map(line => [line.text, line] as const))('%s', async (_, line) => {
    if (kafka === undefined || tools === undefined) throw new Error('Kafka has not started')
    const { masked } = kafka
    const [forTheirs = '', forOurs = ''] = clusters.map(({ bootstrap }) => `127.0.0.1:${bootstrap[0]?.port}`)
    const tidy = ({ status, stdout, stderr }: Answer): Answer => {
      const mask = (text: string) => masked(text.replaceAll(forTheirs, '{here}').replaceAll(forOurs, '{here}'))
      return withoutTraces({ status, stdout: mask(stdout), stderr: mask(stderr) })
    }
    const wanted = tidy(withExactStartOffset(await tools.run(kafka.argumentsOf(line.words), line.input)))
    const answers = await Promise.all([
      tools.run(wordsFor(line, forTheirs), line.input),
      runCli(wordsFor(line, forOurs), line.input),
    ])
    for (const answer of answers) {
      const [left, right] = compared(tidy(answer), wanted, line)
      expect.soft(left).toEqual(right)
    }
  })
})

/** All four records are done by then. Kafka shows the start offset from before the last acknowledgement, beside a lag of 0. */
const withExactStartOffset = (answer: Answer): Answer => ({
  ...answer,
  stdout: answer.stdout.replace(/(?<=^workers +jobs [ 0]+)[23](?= +0 *$)/m, '4'),
})

const wordsFor = (line: CommandLine, address: string): string[] =>
  line.words.flatMap(word => (word === '{server}' ? ['--bootstrap-server', address] : [word]))
