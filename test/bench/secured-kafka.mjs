// Three nodes of Apache Kafka with the listeners, the certificate, the user and the authorizer of one of our secured clusters.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import kafkajs from 'kafkajs'
import { runTool, startKafkaNode } from '../interop/java/kafka-jars.mjs'

const ids = [1, 2, 3]
const startTimeoutMs = 180_000

/** `port` is the first of nine free ones. Users sign in with PLAIN, because Kafka 4 refuses the SCRAM of librdkafka before 2.6.1. */
export async function startSecuredKafka({ port, ...secrets }) {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-kafka-'))
  const address = (id, listener) => `127.0.0.1:${port + listener * ids.length + id - 1}`
  const nodes = []
  const stop = async () => {
    await Promise.all(nodes.map(node => node.end('SIGKILL')))
    rmSync(folder, { recursive: true, force: true })
  }
  try {
    const files = await Promise.all(ids.map(id => format(join(folder, `${id}`), propertiesOf(id, address, secrets))))
    nodes.push(...files.map(startKafkaNode))
    const [plain, secure] = [0, 1].map(listener => ids.map(id => address(id, listener)).join())
    await untilComplete(plain, nodes)
    return { name: 'apache-kafka', bootstrap: plain, secure, processIds: nodes.map(node => node.process.pid), stop }
  } catch (error) {
    await stop()
    throw error
  }
}

const propertiesOf = (id, address, { keyStore, username, password }) => `
process.roles=broker,controller
node.id=${id}
controller.quorum.voters=${ids.map(voter => `${voter}@${address(voter, 2)}`).join()}
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://${address(id, 0)},SASL_SSL://${address(id, 1)},CONTROLLER://${address(id, 2)}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
sasl.enabled.mechanisms=PLAIN
listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_${username}="${password}";
ssl.keystore.type=PEM
ssl.keystore.location=${keyStore}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
`

async function format(path, properties) {
  const file = `${path}.properties`
  writeFileSync(file, `${properties}log.dirs=${path}\n`)
  const { status, text } = await runTool('storage', 'format', '--cluster-id', 'YnJva2VyYmVuY2gtdGVzdA', '--config', file)
  if (status !== 0) throw new Error(`Apache Kafka could not be formatted: ${text}`)
  return file
}

async function untilComplete(bootstrap, nodes) {
  const admin = new kafkajs.Kafka({
    brokers: bootstrap.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
    retry: { retries: 0 },
  }).admin()
  const count = () =>
    admin
      .connect()
      .then(() => admin.describeCluster())
      .then(
        ({ brokers }) => brokers.length,
        () => 0,
      )
  for (const deadlineMs = Date.now() + startTimeoutMs; (await count()) < ids.length; await wait(500)) {
    const ended = nodes.find(node => node.process.exitCode !== null)
    if (ended !== undefined || Date.now() > deadlineMs)
      throw new Error(`Apache Kafka did not start: ${ended?.lines.slice(-5).join('\n') ?? ''}${ended?.stderr ?? ''}`)
  }
  await admin.disconnect()
}
