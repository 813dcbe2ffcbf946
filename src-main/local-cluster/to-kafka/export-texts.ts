// Generates the texts for exporting the local cluster to Apache Kafka: a Docker Compose file that runs Kafka on the exported log
// directories, a README, and instructions. The `ExportPlan` describes the nodes, the metadata and the security of the cluster.
import { stringify } from 'yaml'
import { schemasTopic } from '../../base/internal-topics.ts'
import type { ExportPlan } from './export-plan.ts'
import { type KafkaNode, nodeFiles, nodeName, nodePorts, publishedBootstrap, publishedHost } from './kafka-nodes.ts'

/** This version supports every feature level that our brokers do, and it is the one that the tests run. */
const kafkaImage = 'apache/kafka:4.4.0'
const registryImage = 'confluentinc/cp-schema-registry:8.3.1'
const mountPoint = '/mnt/node'

export const clientFolderName = 'clients'

const hasSchemas = ({ metadata }: ExportPlan): boolean => metadata.image.topicsByName.has(schemasTopic)
/** Confluent's registry does not authenticate its clients, so a secured cluster does not get one. */
const hasRegistry = (plan: ExportPlan): boolean => hasSchemas(plan) && plan.security === undefined

/** The bootstrap servers for other containers. `publishedBootstrap` has those for clients on the host. */
const internalBootstrap = ({ nodes }: ExportPlan, prefix = ''): string =>
  nodes.map(({ nodeId }) => `${prefix}${nodeName(nodeId)}:${nodePorts.internal}`).join()

/** `owner` is the owner of the files as `UID:GID`, or undefined on Windows. */
export function composeFile(plan: ExportPlan, owner: string | undefined): string {
  const services = Object.fromEntries(plan.nodes.map(node => [nodeName(node.nodeId), kafkaService(node, owner)]))
  const registry = hasRegistry(plan) ? registryService(plan) : undefined
  // Older versions of Compose read YAML 1.1, where 1000:50 is a number unless it has quotes.
  return stringify({ services: { ...services, 'schema-registry': registry } }, { version: '1.1' })
}

/** The image's own command is replaced. It would format the log directories, and it needs the image's user, who cannot read them. */
const kafkaService = ({ nodeId, publishedPort }: KafkaNode, owner: string | undefined) => ({
  image: kafkaImage,
  hostname: nodeName(nodeId),
  user: owner,
  working_dir: mountPoint,
  command: ['/opt/kafka/bin/kafka-server-start.sh', nodeFiles.properties],
  environment: { LOG_DIR: '/tmp/kafka-output' },
  volumes: [`./${nodeName(nodeId)}:${mountPoint}:z`],
  ports: [`${publishedHost}:${publishedPort}:${nodePorts.clients}`],
  stop_grace_period: '1m',
})

const registryService = (plan: ExportPlan) => ({
  image: registryImage,
  profiles: ['registry'],
  depends_on: plan.nodes.map(({ nodeId }) => nodeName(nodeId)),
  restart: 'on-failure',
  environment: {
    SCHEMA_REGISTRY_HOST_NAME: 'schema-registry',
    SCHEMA_REGISTRY_LISTENERS: 'http://0.0.0.0:8081',
    SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: internalBootstrap(plan, 'PLAINTEXT://'),
  },
  ports: [`${publishedHost}:8081:8081`],
})

/** Instructions for the user, shown in the command's output and in the README. */
export function exportInstructions(plan: ExportPlan): string[] {
  const secretsNote = `Passwords and keys are in ${clientFolderName}/ and in each node's ${nodeFiles.properties} and ${nodeFiles.keyStore}. Only their owner can read them.`
  const schemasNote = hasRegistry(plan)
    ? 'To serve the schemas with Confluent’s registry, which has its own licence: docker compose --profile registry up -d'
    : 'The schemas are in the topic _schemas. Point a registry at it that authenticates, and that requires its own clients to.'
  return [
    plan.security === undefined
      ? `Clients connect to ${publishedBootstrap(plan)}, and containers of this compose file to ${internalBootstrap(plan)}.`
      : `Clients authenticate at ${publishedBootstrap(plan)}, with the settings in ${clientFolderName}/.`,
    ...(plan.security === undefined ? [] : [secretsNote]),
    ...(hasSchemas(plan) ? [schemasNote] : []),
    ...plan.notes,
    `Properties from serve --override are not stored. If Kafka needs them, such as a longer retention, add them to each ${nodeFiles.properties} before it starts.`,
  ]
}

export const readme = (plan: ExportPlan): string => `# Cluster ${plan.metadata.image.clusterId} for Apache Kafka

Each folder \`kafka-N\` is one node, with its \`${nodeFiles.properties}\` and its log directory. Stop Brokerbench if it uses the same ports, then:

    docker compose up -d

${exportInstructions(plan)
  .map(sentence => `- ${sentence}\n`)
  .join('')}
The containers run as the owner of these files. If you copy them to another machine, set \`user\` in \`compose.yaml\` to their new owner.
With rootless Docker or Podman, set it to \`"0:0"\`.

Without containers, run \`kafka-server-start.sh ${nodeFiles.properties}\` in the folder of each node. Its name must resolve to the address of its
machine. Do not format the directories.
`
