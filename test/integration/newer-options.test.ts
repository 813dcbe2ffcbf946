import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import type { Cluster, startCluster } from '../../src-main/library/test-cluster/index.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const library = (await import(join(projectFolder, 'out', 'main', 'library.js'))) as { startCluster: typeof startCluster }

let cluster: Cluster
beforeAll(async () => {
  cluster = await library.startCluster()
})
afterAll(() => cluster?.stop())

async function run(line: string, ...more: string[]): Promise<string> {
  const { stdout, stderr } = await runCli([...line.split(' '), ...more, '--bootstrap-server', cluster.bootstrap])
  return stdout || stderr
}

async function fill(topic: string, options: string): Promise<void> {
  await run(`topics --create --topic ${topic} --partitions 1`)
  await run(`producer-perf-test --topic ${topic} --num-records 4 --throughput -1 ${options}`)
}
const read = (topic: string) =>
  run(`console-consumer --topic ${topic} --from-beginning --max-messages 4 --property print.key=true`)

it('producer-perf-test gives keys in turn or by a seed', async () => {
  await fill('turns', '--payload-monotonic --key-distribution range --record-key-range 3')
  expect(await read('turns')).toBe('0\t0\n1\t1\n2\t2\n0\t3\n')
  const runs = [7, 7, 8].map(async (seed, index) => {
    await fill(`seed-${index}`, `--record-size 5 --key-distribution random --record-key-range 1000 --random-seed ${seed}`)
    return read(`seed-${index}`)
  })
  const [first, same, other] = await Promise.all(runs)
  expect([same === first, other === first]).toEqual([true, false])
})

it('verifiable-share-consumer follows a pattern, and share-groups exports and restores the offsets', async () => {
  await fill('jobs', '--payload-monotonic')
  const reading = '--topic jobs --group-id workers --offset-reset-strategy earliest --acknowledgement-mode sync'
  await run(`verifiable-share-consumer ${reading} --max-messages 4 --ack-pattern reject,renew,accept,release`)
  const reset = 'share-groups --reset-offsets --group workers --export'
  expect(await run(`${reset} --all-topics --to-current --dry-run`)).toBe('jobs,0,3\n')
  const folder = mkdtempSync(join(tmpdir(), 'offsets-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'offsets.csv'), await run(`${reset} --topic jobs --to-offset 1 --dry-run`))
  await run(`${reset} --execute --from-file`, join(folder, 'offsets.csv'))
  expect(await run(`${reset} --topic jobs --to-current --dry-run`)).toBe('jobs,0,1\n')
})

it('e2e-latency sends headers', async () => {
  const headers = '--num-headers 2 --record-header-key-size 1 --record-header-size 3'
  await run(`e2e-latency --topic heads --num-records 1 --producer-acks 1 --record-size 1 ${headers}`)
  const printed = await run('console-consumer --topic heads --from-beginning --max-messages 1 --property print.headers=true')
  expect(printed).toBe('K:VVV,K:VVV\tA\n')
})

it.each([
  ['cluster api-versions', 'ShareFetch(78): 1 to 2'],
  ['cluster unregister-controller --id 99', 'is not currently registered'],
  ['metadata-quorum remove-controller -i 9 -d x --unregister --dry-run', 'DRY RUN of unregistering KRaft controller 9'],
  ['producer-perf-test --topic t --num-records 1 --throughput 1 --key-distribution range', '--record-key-range is required'],
  ['verifiable-share-consumer --topic t --group-id g --acknowledgement-mode sync --ack-pattern renew', 'another type'],
])('%s', async (line, text) => {
  expect(await run(line)).toContain(text)
})
