import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type ApacheKafka, apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { eventually } from '../../helpers/waiting/eventually.ts'
import { readCommandLines, unescaped } from '../kafka-commands/command-lines.ts'
import { compared, withoutTraces } from '../kafka-commands/comparable.ts'
import { type Answer, startKafkaTools } from '../../helpers/clients/kafka-tools.ts'
import { runCli } from '../../helpers/app/run-cli.ts'
import { compileJava } from '../../helpers/clients/kafka-jars.mjs'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`streams-groups: ${missing}; no streams group is changed\n`)

const groups = { theirs: 'count-a', ours: 'count-b', third: 'count-c' }

describe.runIf(missing === undefined)("changes a streams group as Kafka's own tool does", () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-streams-'))
  const cleanUps: (() => unknown)[] = [() => rmSync(folder, { recursive: true, force: true })]
  let kafka: ApacheKafka
  let tools: ReturnType<typeof startKafkaTools>
  let stop: () => Promise<unknown>
  const wordsFor = (words: readonly string[], group = groups.ours) =>
    words.flatMap(word =>
      word === '{server}' ? ['--bootstrap-server', kafka.bootstrap] : word.replace('{dir}', folder).replace('{group}', group),
    )
  const ours = (line: string, input?: string) => runCli(wordsFor(line.replace(' ', ' {server} ').split(' ')), input)
  const printed = async (line: string) => (await ours(line)).stdout
  const masked = (answer: Answer): Answer => JSON.parse(JSON.stringify(answer).replaceAll(/count-[ab]/g, 'count-x')) as Answer

  beforeAll(async () => {
    kafka = await startApacheKafka(1)
    cleanUps.push(() => kafka.close())
    tools = startKafkaTools()
    const program = compileJava(join(import.meta.dirname, 'streams-groups', 'CountValues.java'), 'CountValues')
    for (const topic of ['words', 'other']) await ours(`topics --create --topic ${topic} --partitions 2`)
    const records = Array.from({ length: 20 }, (_, at) => `key ${at}\tword ${at % 7}\n`).join('')
    await ours('console-producer --topic words --reader-property parse.key=true', records)
    const running = Object.values(groups).map(group => program.start(kafka.bootstrap, group, 'words', folder))
    stop = () => Promise.all(running.map(it => it.end()))
    cleanUps.push(() => tools.close(), program.remove, stop)
    const caughtUp = async (group: string) =>
      (await printed(`streams-groups --describe --group ${group} --verbose`)).match(/ (\d+) +\S+ +\1 +0$/gm)?.length
    for (const group of Object.values(groups))
      await eventually(async () => (await caughtUp(group)) === 4 || undefined, `${group} has read everything`, 200_000)
  })
  afterAll(async () => {
    for (const cleanUp of cleanUps.toReversed()) await cleanUp()
  })

  it.each(readCommandLines('streams-lines.txt').map(line => [line.text, line] as const))('%s', async (_, line) => {
    const [action, name = '', content = ''] = line.words
    if (action === '@file') return writeFileSync(join(folder, name), unescaped(content))
    if (action === '@stop') {
      await stop()
      return expect.poll(() => printed('streams-groups --list --state').then(text => text.match(/Empty/g)?.length)).toBe(3)
    }
    const wanted = withoutTraces(masked(await tools.run(wordsFor(line.words, groups.theirs), '')))
    const [left, right] = compared(masked(await runCli(wordsFor(line.words))), wanted, line)
    // Scripts count on the columns that we have released, so ours lacks the one that Kafka 4.4 has put between them.
    expect(left).toEqual({ ...right, text: right.text?.replace(/ASSIGNOR {8}|sticky {10}/g, '') })
  })

  it('deletes the internal topics of a group, and never a topic of the user', async () => {
    const reset = `streams-groups --reset-offsets --group ${groups.third} --all-input-topics --to-earliest --execute`
    expect(await ours(`${reset} --delete-internal-topic other`)).toMatchObject({
      status: 1,
      stdout: '',
      stderr: expect.stringContaining('other is not an internal topic'),
    })
    expect(await printed(`streams-groups --delete --group ${groups.third} --delete-all-internal-topics`)).toBe(
      "Deletion of requested streams groups ('count-c') was successful.\nDeletion of associated internal topics of the streams groups ('count-c') was successful.\n",
    )
    await expect.poll(() => printed('topics --list --topic count-c.*|other|words').then(text => text.trim())).toBe('other\nwords')
  })
})
