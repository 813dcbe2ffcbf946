import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { apacheKafkaMissing } from '../../helpers/clusters/apache-kafka.ts'
import { type CommandLine, readCommandLines, unescaped } from '../kafka-commands/command-lines.ts'
import { compared, withoutTraces } from '../kafka-commands/comparable.ts'
import { type Answer, startKafkaTools } from '../../helpers/clients/kafka-tools.ts'
import { runCli } from '../../helpers/app/run-cli.ts'
import { type SecuredKafka, startSecuredKafka } from '../kafka-commands/secured-kafka.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`secured-commands: ${missing}; commands are compared on open clusters only\n`)

/** Two clusters of the same kind: Kafka's tools change one, and ours the other. */
describe.runIf(missing === undefined)("prints the same as Kafka's own tool on a secured cluster", () => {
  let theirs: SecuredKafka
  let ours: SecuredKafka
  let tools: ReturnType<typeof startKafkaTools>
  /** Also closed if the second one does not start. */
  const opened: SecuredKafka[] = []
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-secured-'))
  beforeAll(async () => {
    opened.push((theirs = await startSecuredKafka()))
    opened.push((ours = await startSecuredKafka()))
    tools = startKafkaTools()
  })
  afterAll(() => {
    // It may be missing if a cluster did not start.
    ;(tools as typeof tools | undefined)?.close()
    for (const cluster of opened) cluster.close()
    rmSync(folder, { recursive: true, force: true })
  })

  const wordsFor = (line: CommandLine, cluster: SecuredKafka): readonly string[] =>
    cluster.argumentsOf(line.words.map(word => word.replace('{dir}', folder)))
  const masked = (answer: Answer, cluster: SecuredKafka): Answer => ({
    status: answer.status,
    stdout: cluster.masked(answer.stdout),
    stderr: cluster.masked(answer.stderr),
  })

  it.each(readCommandLines('secured-lines.txt').map(line => [line.text, line] as const))('%s', async (_, line) => {
    const [action, name = '', content = ''] = line.words
    if (action === '@file') return writeFileSync(join(folder, name), unescaped(content))
    const wanted = withoutTraces(masked(await tools.run(wordsFor(line, theirs), line.input), theirs))
    // Tools that are named by their class run here as `run-class`.
    const program = line.words[0]?.includes('.') === true ? ['run-class'] : []
    const own = masked(await runCli([...program, ...wordsFor(line, ours)], line.input), ours)
    const [left, right] = compared(own, wanted, line)
    expect(left).toEqual(right)
  })
})
