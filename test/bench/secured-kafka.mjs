// Three nodes of Apache Kafka with the listeners, the certificate, the user and the authorizer of one of our secured clusters.
// The script behind `startKafka` cannot give each node a second listener.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePortRun } from '../helpers/free-ports.mjs'
import { runTool, startKafkaNode } from '../interop/java/kafka-jars.mjs'
import { observeProcesses } from './cluster.mjs'
import { withAdmin } from './load.mjs'
import { waitUntil } from './measure.mjs'

const ids = [1, 2, 3]

/** Users authenticate with PLAIN, because Kafka 4 rejects the SCRAM of librdkafka before 2.6.1. */
export async function startSecuredKafka(run, secrets) {
  const port = await freePortRun(9)
  const address = (id, listener) => `127.0.0.1:${port + listener * ids.length + id - 1}`
  const files = await Promise.all(ids.map(id => format(join(run.scratch, `kafka-${id}`), formatProperties(id, address, secrets))))
  const nodes = files.map(startKafkaNode)
  run.defer(() => Promise.all(nodes.map(node => node.end('SIGKILL'))))
  const [bootstrap, secure] = [0, 1].map(listener => ids.map(id => address(id, listener)).join())
  const isComplete = async () => {
    const exited = nodes.find(node => node.process.exitCode !== null)
    if (exited) throw new Error(`Apache Kafka did not start: ${exited.lines.slice(-5).join('\n')}${exited.stderr}`)
    const description = await withAdmin({ bootstrap }, admin => admin.describeCluster()).catch(() => undefined)
    return description?.brokers.length === ids.length
  }
  await waitUntil('Apache Kafka has started', isComplete, 500)
  return { bootstrap, secure, ...observeProcesses(() => nodes.map(node => node.process.pid)) }
}

const formatProperties = (id, address, { keyStore, username, password }) => `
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
