import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type ApacheKafka, apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { unsupportedStepsByRelease, runCommandTour, runMcpTour, withProxy } from '../../helpers/app/command-tour.ts'
import { freePortRun, freePorts } from '../../helpers/system/free-ports.ts'
import { newDataFolder, projectFolder, removeDataFolder, startServe } from '../../helpers/app/serve-process.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { runCli } from '../../helpers/app/run-cli.ts'
import { jarFolder } from '../../helpers/clients/kafka-jars.mjs'

const unavailable = apacheKafkaMissing()
if (unavailable !== undefined) process.stdout.write(`old-releases: ${unavailable}; no old release of Kafka is tested\n`)

const missingIn2 = {
  ...unsupportedStepsByRelease['3.9'],
  ...unsupportedStepsByRelease['4.1'],
  'newest timestamp': 'ListOffsets 7, 3.0',
}
const missing = {
  '1.1.1': {
    ...missingIn2,
    ...unsupportedStepsByRelease['2.8'],
    zstd: 'Produce 7, 2.1',
    'alter configs': 'IncrementalAlterConfigs, 2.3',
    'prefixed ACL': 'DescribeAcls 1, 2.0',
    'list reassignments': 'ListPartitionReassignments, 2.4',
    reassign: 'ListPartitionReassignments, 2.4',
    'static member': 'JoinGroup 5, 2.3',
  },
  '2.8.2': missingIn2,
  '3.9.1': unsupportedStepsByRelease['4.1'],
}
type Release = keyof typeof missing

/** The start script puts ZooKeeper on a port that is higher by this number. */
const zooKeeperOffset = 100
const loginModules = {
  PLAIN: 'org.apache.kafka.common.security.plain.PlainLoginModule',
  'SCRAM-SHA-512': 'org.apache.kafka.common.security.scram.ScramLoginModule',
}

const overridesFor = (release: Release, port: number, saslPort: number) => [
  `listeners=PLAINTEXT://127.0.0.1:${port},SASL_PLAINTEXT://127.0.0.1:${saslPort}`,
  'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512',
  `listener.name.sasl_plaintext.plain.sasl.jaas.config=${loginModules.PLAIN} required user_carl="secret";`,
  `listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config=${loginModules['SCRAM-SHA-512']} required;`,
  `authorizer.class.name=kafka.security.${release === '1.1.1' ? 'auth.SimpleAclAuthorizer' : 'authorizer.AclAuthorizer'}`,
  'super.users=User:ANONYMOUS;User:carl',
  'delegation.token.master.key=only-for-this-test',
  'offsets.topic.num.partitions=1',
  'transaction.state.log.num.partitions=1',
  'group.initial.rebalance.delay.ms=0',
  'log.cleaner.dedupe.buffer.size=4000000',
]

let kafka: ApacheKafka
let release: Release
let folder: string
let zooKeeper: string
let saslAddress: string

/** Runs one of the release's own tools, and returns its standard output. */
async function theirs(line: string, input = ''): Promise<string> {
  const env = { ...process.env, KAFKA_VERSION: release, KAFKA_JVM_OPTS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' }
  const running = promisify(execFile)(join(projectFolder, 'test', 'peers', 'kafka', 'tool'), line.split(' '), { env })
  running.child.stdin?.end(input)
  return (await running).stdout
}

async function ours(line: string, input = '', address = kafka.bootstrap): Promise<string> {
  const [command = '', ...words] = line.split(' ')
  const { status, stdout, stderr } = await runCli([command, '--bootstrap-server', address, ...words], input)
  if (status !== 0) throw new Error(stderr)
  return stdout
}

const linesOf = (text: string) => text.trim().split('\n').toSorted()
const numbers = Array.from({ length: 20 }, (_, index) => `record-${index}\n`).join('')

describe.runIf(unavailable === undefined).each(Object.keys(missing) as Release[])('Apache Kafka %s with ZooKeeper', name => {
  beforeAll(async () => {
    release = name
    folder = newDataFolder()
    jarFolder(release)
    const port = await freePortRun(1)
    const [saslPort = 0] = await freePorts(1)
    zooKeeper = `127.0.0.1:${port + zooKeeperOffset}`
    saslAddress = `127.0.0.1:${saslPort}`
    kafka = await startApacheKafka(1, { folder, port, release, overrides: overridesFor(release, port, saslPort) })
  }, 600_000)
  afterAll(() => {
    kafka.close()
    removeDataFolder(folder)
  })

  it('runs every command, or names the API that it lacks', async () => {
    expect(await runCommandTour(kafka.bootstrap, folder)).toEqual(missing[name])
  })

  it('serves every MCP tool', async () => {
    const results = await runMcpTour(kafka.bootstrap)
    expect(Object.entries(results).filter(([, result]) => 'failure' in (result as object))).toEqual([])
  })

  it('shows the same records, offsets, lag and sizes as its own tools, which also work through the proxy', compareWithTools)
  it('shows the ACLs that its tool has added, and adds some that its tool shows', compareAcls)
  it('accepts PLAIN and SCRAM, rejects a wrong password, and issues delegation tokens', authenticate)
  // Kafka 3 ignores message.format.version.
  if (name !== '3.9.1') it('has topics in the message formats v0 and v1 that can be read and produced to', useOldFormats)
})

async function compareWithTools(): Promise<void> {
  const server = `--bootstrap-server ${kafka.bootstrap}`
  await ours('topics --create --topic orders --partitions 2')
  await ours('console-producer --topic orders --compression-codec lz4', numbers)
  const consumed = await withProxy(kafka.bootstrap, async address => {
    await theirs(`console-producer --broker-list ${address} --topic orders`, 'from-java\n')
    return await theirs(
      `console-consumer --bootstrap-server ${address} --topic orders --group billing --from-beginning --max-messages 21`,
    )
  })
  expect(linesOf(consumed)).toEqual(linesOf(`${numbers}from-java`))
  expect(linesOf(await ours('console-consumer --topic orders --from-beginning --max-messages 21'))).toEqual(linesOf(consumed))

  const time = Date.now()
  await ours('console-producer --topic orders', 'late\n')
  const offsetsAt = async (at: number) =>
    linesOf(await theirs(`get-offsets --broker-list ${kafka.bootstrap} --topic orders --time ${at}`))
  expect(linesOf(await ours('get-offsets --topic orders'))).toEqual(await offsetsAt(-1))
  // The tool of Kafka 1.1 searches by the times of segments, and that of 2.8 prints partitions without a match.
  if (release !== '1.1.1')
    expect(linesOf(await ours(`get-offsets --topic orders --time ${time}`))).toEqual(
      (await offsetsAt(time)).filter(it => /\d$/.test(it)),
    )

  const lagRows = (text: string) =>
    [...text.matchAll(/orders\s+(\d+)\s+(\d+)\s+(\d+)\s+(\d+)/g)].map(it => it.slice(1).join()).sort()
  const lag = lagRows(await theirs(`consumer-groups ${server} --describe --group billing`))
  expect(lag).toHaveLength(2)
  expect(lagRows(await ours('consumer-groups --describe --group billing'))).toEqual(lag)

  const sizesIn = (text: string) => text.match(/"partition":"orders-\d","size":\d+/g)?.sort()
  const sizes = sizesIn(await theirs(`log-dirs ${server} --describe --topic-list orders`))
  expect(sizes).toHaveLength(2)
  expect(sizesIn(await ours('log-dirs --describe --topic-list orders'))).toEqual(sizes)
}

async function compareAcls(): Promise<void> {
  const server =
    release === '1.1.1' ? `--authorizer-properties zookeeper.connect=${zooKeeper}` : `--bootstrap-server ${kafka.bootstrap}`
  await ours('acls --add --allow-principal User:ours --operation Write --topic audited')
  await theirs(`acls ${server} --add --deny-principal User:theirs --operation Read --topic audited`)
  await expect
    .poll(() => ours('acls --list --topic audited'))
    .toContain('principal=User:theirs, host=*, operation=READ, permissionType=DENY')
  await ours('acls --remove --force --deny-principal User:theirs --operation Read --topic audited')
  const listed = await theirs(`acls ${server} --list --topic audited`)
  expect(listed).toMatch(/User:ours.*write/i)
  expect(listed).not.toContain('User:theirs')
}

async function authenticate(): Promise<void> {
  const credentials = 'SCRAM-SHA-512=[password=secret]'
  await theirs(`configs --zookeeper ${zooKeeper} --alter --entity-type users --entity-name carl --add-config ${credentials}`)
  const runAs = (mechanism: keyof typeof loginModules, password: string, line: string) => {
    const file = join(folder, 'client.properties')
    const jaas = `${loginModules[mechanism]} required username="carl" password="${password}";`
    writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=${mechanism}\nsasl.jaas.config=${jaas}\n`)
    return ours(`${line} --command-config ${file}`, '', saslAddress)
  }
  for (const mechanism of ['PLAIN', 'SCRAM-SHA-512'] as const) {
    await expect.poll(() => runAs(mechanism, 'secret', 'topics --list')).toContain('tour')
    await expect(runAs(mechanism, 'wrong', 'topics --list')).rejects.toThrow(/authentication failed/i)
  }
  await runAs('PLAIN', 'secret', 'delegation-tokens --create --max-life-time-period -1')
  await expect.poll(() => runAs('PLAIN', 'secret', 'delegation-tokens --describe')).toContain('User:carl')
}

async function useOldFormats(): Promise<void> {
  const serve = await startServe({ args: ['--open', kafka.bootstrap] })
  const workbench = await connectWorkbench(serve.workbench)
  try {
    const settings = { name: 'old', bootstrap: [kafka.bootstrap], security: { protocol: 'plaintext' }, readOnly: false }
    const { id: connection } = (await workbench.call('connections.add', settings)) as { id: string }
    for (const format of ['0.9.0', '0.10.2']) {
      const topic = `format-${format}`
      await ours(`topics --create --topic ${topic} --config message.format.version=${format}`)
      await expect(ours(`console-producer --topic ${topic}`, 'idempotent\n')).rejects.toThrow('message.format.version')
      await theirs(`console-producer --broker-list ${kafka.bootstrap} --topic ${topic} --compression-codec gzip`, numbers)
      await workbench.call('records.produce', { connection, topic, value: { encoding: 'text', text: 'last' } })
      expect(await ours(`console-consumer --topic ${topic} --from-beginning --max-messages 21`)).toBe(`${numbers}last\n`)
    }
    await expect(ours('browse format-0.9.0 --from -1h')).rejects.toThrow('needs message.format.version 0.10')
    expect(await ours('browse format-0.10.2 --from -1h')).toContain('record-19')
  } finally {
    workbench.close()
    await serve.stop()
    removeDataFolder(serve.dataFolder)
  }
}
