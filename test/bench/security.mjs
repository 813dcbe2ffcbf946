// `npm run bench:security [-- --vs-kafka] [-- --records N]`: the figures of a secured cluster of three brokers, in less than four
// minutes. Only one cluster runs at a time.
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { connect, createSecureContext } from 'node:tls'
import { pathToFileURL } from 'node:url'
import kafkajs from 'kafkajs'
import { ensureBuild, ensureDependencies, projectFolder } from '../../src-main/setup/steps.mjs'
import { kafkaToolsMissing } from '../interop/java/kafka-jars.mjs'
import { buildTool } from './build-tool.mjs'
import { cpuSeconds, findLoad, startOurs } from './cluster.mjs'
import { createTopic, measureConsume, measureProduce } from './measure.mjs'
import { failed, report } from './report.mjs'
import { startSecuredKafka } from './secured-kafka.mjs'

const say = text => process.stdout.write(`${text}\n`)
const asked = process.argv.indexOf('--records')
const records = asked < 0 ? 300_000 : Number(process.argv[asked + 1])
const median = values => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]
const kafkaAt = (bootstrap, more) =>
  new kafkajs.Kafka({ brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.ERROR, ...more })

ensureDependencies(say)
ensureBuild(say)
const load = findLoad()
const folder = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
const tools = mkdtempSync(join(projectFolder, 'node_modules', '.brokerbench-bench-'))
const helper = async name =>
  await import(pathToFileURL(await buildTool(`test/helpers/${name}.ts`, join(tools, name), 'tool.mjs')).href)
const { connectWorkbench } = await helper('workbench-call')
const { freePortRun } = await helper('free-ports')
try {
  const clicks = []
  for (let run = 0; run < 2; run += 1) clicks.push(await withOurs(cluster => click(cluster).then(({ ms }) => ms)))
  const mine = await withOurs(cluster => measureOurs(cluster, clicks))
  const theirs = process.argv.includes('--vs-kafka') ? await measureKafka().catch(failed('apache-kafka')) : undefined
  report('three brokers, 1 KiB, acks=all, RF 3', mine, theirs)
  say(`load average ${loadavg()[0].toFixed(1)}`)
} finally {
  for (const path of [folder, tools]) rmSync(path, { recursive: true, force: true })
}

async function withOurs(use) {
  const cluster = await startOurs(undefined, ['--port', '0', '--ui-port', '0'], { hasWorkbench: true })
  try {
    await createTopic(cluster, 'bench')
    return await use(cluster)
  } finally {
    await cluster.stop()
  }
}

/** From the call behind the button until a client that has signed in gets its first record acknowledged. */
async function click(cluster) {
  const calls = await connectWorkbench(cluster.workbench)
  await calls.call('access.read', { connection: 'local' })
  const startedAt = performance.now()
  const { bootstrap, clientFolder } = await calls.call('local.secure', {})
  const login = loginIn(clientFolder)
  const producer = kafkaAt(bootstrap, { ssl: { ca: login.ca }, sasl: { mechanism: 'scram-sha-512', ...login } }).producer({
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
  })
  await producer.connect()
  await producer.send({ topic: 'bench', messages: [{ value: 'first' }] })
  const ms = performance.now() - startedAt
  await producer.disconnect()
  calls.close()
  return { ms, secure: bootstrap, clientFolder }
}

function loginIn(clientFolder) {
  const settings = readFileSync(join(clientFolder, 'librdkafka.properties'), 'utf8')
  const [username, password] = ['username', 'password'].map(name => new RegExp(`^sasl.${name}=(.*)$`, 'm').exec(settings)[1])
  return { username, password, ca: readFileSync(join(clientFolder, 'ca.pem'), 'utf8') }
}

/** The cluster as a librdkafka client sees it that signs in. */
function signedIn(cluster, secure, mechanism = 'SCRAM-SHA-512') {
  const { username, password } = loginIn(join(folder, 'clients'))
  const sasl = [`sasl.mechanisms=${mechanism}`, `sasl.username=${username}`, `sasl.password=${password}`]
  return {
    ...cluster,
    bootstrap: secure,
    settings: ['security.protocol=SASL_SSL', ...sasl, `ssl.ca.location=${join(folder, 'clients', 'ca.pem')}`],
  }
}

async function measureOurs(cluster, clicks) {
  say('measuring brokerbench …')
  const plain = load ? warmProduce(cluster, 1) : undefined
  const { clientFolder, ms, secure } = await click(cluster)
  // Kafka gets the same certificate and user.
  cpSync(join(clientFolder, '..'), folder, { recursive: true })
  return new Map([
    ['click to first record, median of 3, ms', median([...clicks, ms])],
    ['click to first record, slowest, ms', Math.max(...clicks, ms)],
    ...(plain ? rowsOf('PLAINTEXT, no authorizer', plain) : []),
    ...(await measureSecured(signedIn(cluster, secure), 1)),
    ...(load ? await measureRules(cluster, signedIn(cluster, secure)) : []),
  ])
}

async function measureKafka() {
  const missing = kafkaToolsMissing()
  if (missing !== undefined) return void say(`Apache Kafka is not measured: ${missing}. Our side alone.`)
  say('measuring apache-kafka …')
  const login = loginIn(join(folder, 'clients'))
  const cluster = await startSecuredKafka({ port: await freePortRun(9), keyStore: join(folder, 'brokers.pem'), ...login })
  try {
    await createTopic(cluster, 'bench')
    await withAdmin(cluster, admin => admin.createAcls({ acl: [ruleOf(login.username, '*')] }))
    // Its JVMs compile for the first minute.
    return new Map(await measureSecured(signedIn(cluster, cluster.secure, 'PLAIN'), 6))
  } finally {
    await cluster.stop()
  }
}

function rowsOf(what, { recordsPerSecond, cpuSecondsPerMillion }) {
  return [
    [`${what}, records/s`, recordsPerSecond],
    [`${what}, CPU s per million`, cpuSecondsPerMillion],
  ]
}

/** The median of three runs, after `warmUps` others. */
function warm(warmUps, measure) {
  const runs = Array.from({ length: warmUps + 3 }, measure).slice(warmUps)
  return runs.toSorted((a, b) => a.recordsPerSecond - b.recordsPerSecond)[1]
}

function warmProduce(cluster, warmUps) {
  return warm(warmUps, () => measureProduce(load, cluster, 'bench', records))
}

async function measureSecured(cluster, warmUps) {
  const produced = load ? rowsOf('SASL_SSL produce', warmProduce(cluster, warmUps)) : []
  const consumed = load
    ? rowsOf(
        'SASL_SSL consume',
        warm(1, () => measureConsume(load, cluster, 'bench', records * 2)),
      )
    : []
  await measureHandshakes(cluster)
  return [...produced, ...consumed, ...(await measureHandshakes(cluster))]
}

/** Full handshakes without resumed sessions, twelve at a time. */
async function measureHandshakes({ bootstrap, processIds }) {
  const [lanes, each] = [12, Math.ceil(records / 3_000)]
  const ports = bootstrap.split(',').map(address => Number(address.split(':')[1]))
  const secureContext = createSecureContext({ ca: loginIn(join(folder, 'clients')).ca })
  const once = port =>
    new Promise((resolve, reject) => {
      const socket = connect({ host: '127.0.0.1', port, secureContext }, () => socket.off('error', reject).end())
      // What Kafka sends while it closes may not be readable, and does not matter.
      socket
        .on('close', resolve)
        .on('error', reject)
        .on('error', () => {})
        .resume()
    })
  const lane = async (_, index) => {
    for (let done = 0; done < each; done += 1) await once(ports[index % ports.length])
  }
  const [startedAt, before] = [performance.now(), cpuSeconds(processIds)]
  await Promise.all(Array.from({ length: lanes }, lane))
  return [
    ['TLS connections/s', (lanes * each * 1_000) / (performance.now() - startedAt)],
    ['TLS connection, CPU ms', ((cpuSeconds(processIds) - before) * 1_000) / (lanes * each)],
  ]
}

function ruleOf(user, resourceName, resourcePatternType = kafkajs.ResourcePatternTypes.LITERAL) {
  const { AclOperationTypes, AclPermissionTypes, AclResourceTypes } = kafkajs
  const allowed = { operation: AclOperationTypes.ALL, permissionType: AclPermissionTypes.ALLOW }
  return {
    resourceType: AclResourceTypes.TOPIC,
    resourceName,
    resourcePatternType,
    principal: `User:${user}`,
    host: '*',
    ...allowed,
  }
}

async function withAdmin({ bootstrap }, use) {
  const admin = kafkaAt(bootstrap).admin()
  await admin.connect()
  await use(admin).finally(() => admin.disconnect())
}

/**
 * Whole produce requests of one record each, where a permission weighs most. Rounds with 3 and with 10,000 ACLs take turns, and the
 * fastest of each counts, because noise only ever adds.
 */
async function measureRules(cluster, secured) {
  const { LITERAL, PREFIXED, ANY } = kafkajs.ResourcePatternTypes
  const acl = Array.from({ length: 10_000 }, (_, at) => ruleOf('many', `bench-${at}`, at % 2 === 0 ? LITERAL : PREFIXED))
  const single = { ...secured, settings: [...secured.settings, 'linger.ms=0', 'batch.num.messages=1'] }
  const cost = () => {
    // Applying the ACLs is not a part of a produce.
    measureProduce(load, single, 'bench', records / 100)
    return measureProduce(load, single, 'bench', records / 10).cpuSecondsPerMillion
  }
  const [few, many] = [[cost()], []]
  for (let round = 0; round < 4; round += 1) {
    await withAdmin(cluster, admin => admin.createAcls({ acl }))
    await wait(500)
    many.push(cost())
    await withAdmin(cluster, admin => admin.deleteAcls({ filters: [ruleOf('many', undefined, ANY)] }))
    await wait(500)
    few.push(cost())
  }
  return [
    ['produce request with 3 ACLs, CPU µs', Math.min(...few)],
    ['produce request with 10,000 ACLs, CPU µs', Math.min(...many)],
    ['10,000 ACLs against 3, %', (100 * Math.min(...many)) / Math.min(...few)],
  ]
}
