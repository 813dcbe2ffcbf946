import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest'
import { commandLoaders, commandNames } from '../../src-main/cli/commands.ts'
import type { CommandIo } from '../../src-main/cli/shell/io.ts'
import type { AuditEntry } from '../../src-main/contract/views/app.ts'
import { tourSteps, writeTourFiles } from '../helpers/app/command-tour.ts'
import { mockRegistry } from '../helpers/fakes/mock-registry.ts'
import { type RecordedCluster, startRecordedCluster } from '../helpers/clusters/recorded-cluster.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { moveDataDirectory } from '../helpers/system/platform.ts'

const home = newDataFolder()
const { env, dataDirectory } = moveDataDirectory(home)
const settingsFile = join(dataDirectory, 'settings.json')
const auditFile = join(dataDirectory, 'audit.jsonl')
const commandsProgram = join(projectFolder, 'out', 'main', 'kafka-commands.js')
const rejection = 'prod is a read-only connection'
let cluster: RecordedCluster

beforeAll(async () => {
  cluster = await startRecordedCluster()
  mkdirSync(dataDirectory, { recursive: true })
  writeTourFiles(home, 'tour')
  writeFileSync(join(home, 'group.properties'), 'group.id=hidden\nenable.auto.commit=true\nallow.auto.create.topics=true\n')
})
beforeEach(() => {
  saveConnections(false)
  rmSync(auditFile, { force: true })
})
afterAll(async () => {
  await cluster.close()
  removeDataFolder(home)
})

/** Both connections lead to the same cluster. */
function saveConnections(isStagingReadOnly: boolean): void {
  const profile = { bootstrap: [cluster.bootstrap], colour: null, security: null }
  const profiles = [
    { ...profile, id: 'c1', name: 'prod', readOnly: true },
    { ...profile, id: 'c2', name: 'staging', readOnly: isStagingReadOnly },
  ]
  writeFileSync(settingsFile, JSON.stringify({ profiles }))
}

const readAuditLog = (): readonly AuditEntry[] =>
  (existsSync(auditFile) ? readFileSync(auditFile, 'utf8').trim().split('\n') : []).map(line => JSON.parse(line) as AuditEntry)

const toWords = (line: string) => line.split(' ').map(word => word.replaceAll('TOUR', 'tour').replace('DIR', home))

async function run(connection: string, line: string, input?: string, io: Partial<CommandIo> = {}) {
  const [command = '', ...words] = toWords(line)
  const logged = readAuditLog().length
  cluster.takeWrites()
  const result = await runCli([command, '-c', connection, ...words], input, {
    environment: name => env[name],
    mainFolder: dirname(commandsProgram),
    ...io,
  })
  const entries = readAuditLog().slice(logged)
  return { ...result, writes: cluster.takeWrites(), entries }
}

const hmac = Buffer.alloc(64).toString('base64')
const directoryId = 'AAAAAAAAAAAAAAAAAAAAAQ'
/** What the tour leaves out, because it only works on some clusters. A write may also fail: it only has to be sent. */
const furtherLines = [
  'console-consumer --topic TOUR --from-beginning --max-messages 1 --command-config DIR/group.properties',
  'console-producer --topic TOUR-missing',
  'compare TOUR TOUR-missing',
  'copy TOUR --from earliest --to-topic TOUR-other --create --dry-run',
  'import DIR/lines.txt --topic TOUR --dry-run',
  'topics --create --topic TOUR-replayed',
  'produce TOUR-replayed --value x',
  'replay TOUR',
  'replay TOUR --all --to TOUR-replayed --dry-run',
  'replay TOUR --all --to TOUR-replayed',
  'delegation-tokens --create --max-life-time-period -1',
  `delegation-tokens --renew --hmac ${hmac} --renew-time-period -1`,
  `delegation-tokens --expire --hmac ${hmac} --expiry-time-period -1`,
  'delegation-tokens --describe',
  'e2e-latency --topic TOUR --num-records 1 --producer-acks all --record-size 1',
  'client-metrics --alter --name slow --interval 60000',
  'client-metrics --delete --name slow',
  'cluster unregister --id 7',
  'features upgrade --feature share.version=1',
  `metadata-quorum remove-controller --controller-id 7 --controller-directory-id ${directoryId}`,
  'reassign-partitions --verify --reassignment-json-file DIR/reassign.json',
  'transactions forceTerminateTransaction --transactionalId TOUR',
  'share-groups --reset-offsets --group TOUR-share --topic TOUR --to-earliest --execute',
  'share-consumer-perf-test --topic TOUR --group TOUR-share --num-records 1',
  'share-groups --delete-offsets --group TOUR-share --topic TOUR',
  'verifiable-share-consumer --topic TOUR --group-id TOUR-check --offset-reset-strategy earliest --max-messages 1',
  'share-groups --delete --group TOUR-share',
  'streams-groups --delete --group TOUR',
  'streams-application-reset --application-id TOUR-app --input-topics TOUR',
  'doctor',
  'snapshots save before',
  'faults add --api Produce --error NOT_ENOUGH_REPLICAS',
]
/** These have their own tests, below and in `read-only-mcp.test.ts`, because they do not end by themselves. */
const servers = ['mcp', 'replica-verification']
/** This one writes to no broker. `schemas-command.test.ts` has its guard. */
const registryCommand = 'schemas'
const readsWithoutGroup = /^(console-consumer|consumer-perf-test) /

it('every command that writes on a writable connection is audited there, and sends no write on a read-only one', async () => {
  const steps = [...Object.values(tourSteps), ...furtherLines.map(line => [line, undefined, 'x\n'] as const)]
  const covered = new Set([...servers, registryCommand, ...steps.map(([line]) => line.split(' ')[0])])
  for (const [name, load] of Object.entries(commandLoaders))
    if (!covered.has(name)) expect((await load()).isLocal, name).toBe(true)

  for (const [line, , input] of steps) {
    const [name = ''] = line.split(' ')
    const errorStatus = (await commandLoaders[name]?.())?.errorStatus || 1
    const readOnly = await run('prod', line, input)
    rmSync(join(home, 'tour.bundle'), { force: true })
    const writable = await run('staging', line, input)
    // Only a command line that changes nothing may keep quiet about the cluster that BROKERBENCH_CONNECTION selects.
    if (writable.writes.length > 0 && commandNames.ours.includes(name)) {
      const environment = (variable: string) => (variable === 'BROKERBENCH_CONNECTION' ? 'prod' : env[variable])
      const { stderr } = await runCli(toWords(line), input, { environment, mainFolder: dirname(commandsProgram) })
      expect.soft(stderr, line).toContain(`Note: BROKERBENCH_CONNECTION selects prod (${cluster.bootstrap}).`)
      expect.soft(readOnly.stderr, line).toContain('brokerbench connections add prod --update --allow-writes')
    }
    expect.soft(writable.stderr, line).not.toContain('--help')
    expect.soft(readOnly, line).toMatchObject({ writes: [], entries: [] })
    expect.soft(writable.entries.length > 0, line).toBe(writable.writes.length > 0)
    if (writable.writes.length === 0 || readsWithoutGroup.test(line)) expect.soft(readOnly.status, line).toBe(writable.status)
    else
      expect.soft(readOnly, line).toMatchObject({ status: errorStatus, stderr: expect.stringMatching(/prod is (a )?read-only/) })
  }
})

it('the audit log names what a command changed and whether it succeeded, without values', async () => {
  const create = 'topics --create --topic audited --config retention.ms=86400000'
  const entry = { connection: 'c2', connectionName: 'staging', call: 'CreateTopics', target: 'audited, retention.ms' }
  expect((await run('staging', create)).entries).toMatchObject([{ ...entry, outcome: 'done', kafkaError: null }])
  expect((await run('staging', create)).entries).toMatchObject([
    { ...entry, outcome: 'failed', kafkaError: 'TOPIC_ALREADY_EXISTS' },
  ])
  const { entries, writes } = await run('staging', 'console-producer --topic audited --sync', 'a\nb\nc\n')
  expect(writes.filter(api => api === 'Produce')).toHaveLength(3)
  expect(entries.filter(it => it.call === 'Produce')).toMatchObject([{ target: 'audited', outcome: 'done' }])
})

it('a consumer on a read-only connection starts at the committed offset of its group, and leaves it there', async () => {
  await run('staging', 'console-producer --topic billed', 'a\nb\nc\n')
  const consume = 'console-consumer --topic billed --group billing --from-beginning --max-messages'
  expect((await run('staging', `${consume} 1`)).stdout).toBe('a\n')
  expect(await run('prod', `${consume} 2`)).toMatchObject({
    stdout: 'b\nc\n',
    stderr: expect.stringContaining('without joining'),
  })
  expect((await run('staging', `${consume} 1`)).stdout).toBe('b\n')
})

it('a running command stops writing when its connection is made read-only', async () => {
  // A rejected command relies on the exit of its process. Here it would keep reading during all later tests.
  let isFinished = false
  onTestFinished(() => void (isFinished = true))
  async function* typeLines() {
    for (let count = 0; count < 1_000_000; count += 1) {
      yield Buffer.from('x\n')
      if (isFinished) return
      if (count === 0) saveConnections(true)
    }
  }
  const { status, stderr } = await run('staging', 'console-producer --topic running --sync', '', { input: typeLines() })
  expect([status, stderr]).toEqual([1, expect.stringContaining('staging is a read-only connection')])
})

it('a share consumer exits when its connection is made read-only', async () => {
  await run('staging', 'console-producer --topic followed', 'a\n')
  const args = [commandsProgram, 'console-share-consumer', '--topic', 'followed', '-c', 'staging']
  const consumer = spawn(process.execPath, args, { env: { ...process.env, ...env }, stdio: ['ignore', 'ignore', 'pipe'] })
  onTestFinished(() => void consumer.kill('SIGKILL'))
  const [exited, errors] = [once(consumer, 'exit'), text(consumer.stderr)]
  await expect.poll(() => cluster.takeWrites()).toContain('ShareFetch')
  saveConnections(true)
  expect(await exited).toEqual([1, null])
  expect(await errors).toContain('staging is a read-only connection')
})

it('a registry that is named on the command line is as read-only as the connection', async () => {
  const schema = { id: 1, schema: '"string"', subject: 'typed-value', version: 1 }
  const [source, target] = [await mockRegistry([schema]), await mockRegistry()]
  await run('staging', 'console-producer --topic typed', '\0\0\0\0\u0001\u0002a\n')
  await run('staging', 'topics --create --topic typed-copy')
  const copy = `copy typed --from earliest --to-topic typed-copy --registry ${source.url} --to-registry ${target.url} --to-connection`
  const isRegistered = () => target.requests.some(({ method, url }) => method === 'POST' && url?.includes('/versions') === true)
  expect(await run('staging', `${copy} prod`)).toMatchObject({ writes: [], stderr: expect.stringContaining(rejection) })
  expect(isRegistered()).toBe(false)
  const { entries } = await run('prod', `${copy} staging`)
  expect(isRegistered()).toBe(true)
  expect(entries).toMatchObject([{ call: 'POST', target: '/subjects/typed-copy-value/versions', outcome: 'failed' }])
})

it('replica-verification only reads', async () => {
  await run('staging', 'console-producer --topic verified', 'a\n')
  const stop = new AbortController()
  const write: CommandIo['write'] = async line => void (String(line).includes('max lag') && stop.abort())
  const line = 'replica-verification --topics-include verified --time -2 --report-interval-ms 10 --max-wait-ms 10'
  expect(await run('prod', line, '', { signal: stop.signal, write })).toMatchObject({ status: 0, writes: [] })
})
