// A secured cluster of three brokers, with records of 1 KiB over SASL_SSL.
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { connect, createSecureContext } from 'node:tls'
import kafkajs from 'kafkajs'
import {
  connectProducer,
  createKafkajs,
  createTopics,
  measureConsume,
  measureProduce,
  onePerRequest,
  withAdmin,
} from './load.mjs'
import { median, repeat, timeMs } from './measure.mjs'
import { importModule } from './runner.mjs'
import { startSecuredKafka } from './secured-kafka.mjs'

const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } = kafkajs
const topic = 'bench'

export const parts = { throughput, handshakes, acls, securing }

/** Returns the cluster with its plain listener, and as an authenticated librdkafka client sees it. */
export async function prepare(run) {
  const secrets = join(run.scratch, 'secrets')
  const cluster = run.isKafka ? await startKafka(run, secrets) : await secureNewCluster(run)
  // Kafka gets the same certificate and user.
  if (!run.isKafka) cpSync(join(cluster.clientFolder, '..'), secrets, { recursive: true })
  const { username, password, ca } = readLogin(join(secrets, 'clients'))
  const settings = [
    'security.protocol=SASL_SSL',
    `sasl.mechanisms=${run.isKafka ? 'PLAIN' : 'SCRAM-SHA-512'}`,
    `sasl.username=${username}`,
    `sasl.password=${password}`,
    `ssl.ca.location=${join(secrets, 'clients', 'ca.pem')}`,
  ]
  return { plain: cluster, secured: { ...cluster, bootstrap: cluster.secure, settings }, ca }
}

/** `securingMs` lasts from the call behind the button until an authenticated client's first record is acknowledged. */
async function secureNewCluster(run) {
  const { connectWorkbench } = await importModule(join(run.checkout, 'test', 'helpers', 'workbench-call.ts'), run.scratch)
  const cluster = await run.startCluster({ args: ['--ui-port', '0'] })
  await createTopics(cluster, [topic])
  const calls = await connectWorkbench(cluster.workbench)
  run.defer(calls.close)
  await calls.call('access.read', { connection: 'local' })
  const startMs = performance.now()
  const { bootstrap, clientFolder } = await calls.call('local.secure', {})
  const { ca, ...login } = readLogin(clientFolder)
  const producer = await connectProducer(
    createKafkajs({ bootstrap }, { ssl: { ca }, sasl: { mechanism: 'scram-sha-512', ...login } }),
  )
  await producer.send({ topic, messages: [{ value: 'first' }] })
  const securingMs = performance.now() - startMs
  await producer.disconnect()
  return { ...cluster, secure: bootstrap, clientFolder, securingMs }
}

async function startKafka(run, secrets) {
  const login = readLogin(join(secrets, 'clients'))
  const cluster = await startSecuredKafka(run, { keyStore: join(secrets, 'brokers.pem'), ...login })
  await createTopics(cluster, [topic])
  await withAdmin(cluster, admin => admin.createAcls({ acl: [allowAll(login.username, '*', ResourcePatternTypes.LITERAL)] }))
  return cluster
}

function readLogin(clientFolder) {
  const settings = readFileSync(join(clientFolder, 'librdkafka.properties'), 'utf8')
  const [username, password] = ['username', 'password'].map(name => new RegExp(`^sasl.${name}=(.*)$`, 'm').exec(settings)[1])
  return { username, password, ca: readFileSync(join(clientFolder, 'ca.pem'), 'utf8') }
}

const allowAll = (user, resourceName, resourcePatternType) => ({
  resourceType: AclResourceTypes.TOPIC,
  resourceName,
  resourcePatternType,
  principal: `User:${user}`,
  host: '*',
  operation: AclOperationTypes.ALL,
  permissionType: AclPermissionTypes.ALLOW,
})

async function throughput(run, { secured }) {
  const count = run.scale(300_000)
  const measureWarm = async (warmUps, measure) =>
    median((await repeat(warmUps + 3, measure)).slice(warmUps).map(round => round.perSecond))
  return {
    // Kafka's JVMs compile during their first minute.
    'produce, records/s': await measureWarm(run.isKafka ? 6 : 1, () => measureProduce(secured, topic, count)),
    'consume, records/s': await measureWarm(1, () => measureConsume(secured, topic, 2 * count)),
  }
}

/** Full handshakes without resumed sessions, twelve at a time. The first round warms up. */
async function handshakes(run, { secured, ca }) {
  const count = run.scale(1_200)
  const ports = secured.bootstrap.split(',').map(address => Number(address.split(':')[1]))
  const secureContext = createSecureContext({ ca })
  const connectOnce = index =>
    new Promise((resolve, reject) => {
      const socket = connect({ host: '127.0.0.1', port: ports[index % ports.length], secureContext })
      // What Kafka sends while it closes may not be readable, and does not matter.
      socket.once('secureConnect', () => socket.off('error', reject).on('error', resolve).end())
      socket.on('close', resolve).on('error', reject).resume()
    })
  const [, elapsedMs] = await repeat(2, () => timeMs(() => repeat(count, connectOnce, 12)))
  return { 'new TLS connections/s': (count * 1000) / elapsedMs }
}

/** Requests of one record each, where authorization weighs most. The fastest round counts, because noise only ever adds. */
async function acls(run, { plain, secured }) {
  if (run.isKafka) return {}
  const { LITERAL, PREFIXED, ANY } = ResourcePatternTypes
  const acl = Array.from({ length: run.scale(10_000) }, (_, at) => allowAll('many', `bench-${at}`, at % 2 ? PREFIXED : LITERAL))
  const produce = count => measureProduce(secured, topic, run.scale(count), { settings: onePerRequest })
  const measureAfter = async change => {
    await withAdmin(plain, change)
    // Applying the ACLs is not part of a produce request.
    await wait(500)
    await produce(3_000)
    return (await produce(30_000)).cpuMicros
  }
  const rounds = await repeat(run.scale(4), async () => ({
    many: await measureAfter(admin => admin.createAcls({ acl })),
    few: await measureAfter(admin => admin.deleteAcls({ filters: [allowAll('many', undefined, ANY)] })),
  }))
  return {
    'produce request with 3 ACLs, CPU µs': Math.min(...rounds.map(round => round.few)),
    [`produce request with ${acl.length} ACLs, CPU µs`]: Math.min(...rounds.map(round => round.many)),
  }
}

async function securing(run) {
  if (run.isKafka) return {}
  const times = await repeat(run.scale(3), async () => {
    const cluster = await secureNewCluster(run)
    await cluster.stop()
    return cluster.securingMs
  })
  return { 'securing, to the first record, ms': median(times), 'securing, slowest, ms': Math.max(...times) }
}
