import { hostname } from 'node:os'
import { coordinatorSettings } from '../../../../broker-core/broker/cluster/coordinator-settings.ts'
import {
  brokerConfig,
  type BrokerConfig,
  ConfigError,
  type ConfigProblem,
} from '../../../../broker-core/broker/config/broker-config.ts'
import { parsePropertyLines } from '../../../shared/text/java-properties.ts'
import { decodeText } from '../../../shared/text/decode-text.ts'
import type { CommandIo } from '../../shell/io.ts'
import { loginsOfJaasFile } from './jaas-file.ts'

export interface ServerProperties {
  /** The name of the file, for error messages. */
  readonly file: string
  readonly content: Uint8Array
  /** Values that replace those of the file. */
  readonly overrides: Readonly<Record<string, string>>
  /** Used to read the JAAS file in `KAFKA_OPTS`, and to detect the container image. */
  readonly io: Pick<CommandIo, 'environment' | 'readFile'>
}

/** Whether this process runs in Brokerbench's container image, where a broker behaves as in the apache/kafka image. */
export const isInImage = (environment: CommandIo['environment']): boolean => environment('BROKERBENCH_IMAGE') === '1'

/**
 * Like apache/kafka, the image turns `KAFKA_*` environment variables into properties. These, such as `ssl.keystore.filename` and
 * `jmx.port`, are meant for the start scripts of apache/kafka and not for the broker, so they are dropped.
 */
const imageScriptProperty =
  /^(ssl\.(keystore|truststore|key)\.(filename|credentials)$|(jmx|log4j|tools\.log4j)\.|initial\.controllers$)/

/** Kafka does not start without these, although our own clusters have defaults for most of them. */
const requiredProperties = ['process.roles', 'node.id', 'controller.listener.names'] as const

/** Returns the problems for which Kafka would reject the file, in Kafka's wording, even though our broker could start. */
function findKafkaProblems(values: ReadonlyMap<string, string>): ConfigProblem[] {
  const problems: ConfigProblem[] = requiredProperties
    .filter(name => !values.has(name) && !(name === 'node.id' && values.has('broker.id')))
    .map(name => ({ name, message: `Missing required configuration "${name}" which has no default value` }))
  const readList = (name: string) => (values.get(name) ?? '').split(',').map(it => it.trim())
  const isGiven = (name: string) => (values.get(name) ?? '').trim() !== ''
  if (values.has('controller.listener.names') && !isGiven('controller.listener.names'))
    problems.push({ name: 'controller.listener.names', message: 'controller.listener.names must not be empty' })
  if (!isGiven('controller.quorum.voters') && !isGiven('controller.quorum.bootstrap.servers')) {
    const message =
      'either controller.quorum.bootstrap.servers must contain the set of bootstrap controllers or controller.quorum.voters must contain a parseable set of controllers'
    problems.push({ name: 'controller.quorum.bootstrap.servers', message })
  }
  if (isGiven('inter.broker.listener.name') && isGiven('security.inter.broker.protocol')) {
    const message = 'Only one of inter.broker.listener.name and security.inter.broker.protocol should be set'
    problems.push({ name: 'security.inter.broker.protocol', message })
  }
  const listenerNames = readList('listeners').map(it => it.replace(/:.*/, '').toUpperCase())
  const hasControllerListener = readList('controller.listener.names').some(name => listenerNames.includes(name.toUpperCase()))
  if (isGiven('controller.listener.names') && readList('process.roles').includes('controller') && !hasControllerListener) {
    const message = `controller.listener.names must contain at least one value appearing in the 'listeners' configuration when running the KRaft controller role`
    problems.push({ name: 'controller.listener.names', message })
  }
  return problems
}

/**
 * Builds a broker's configuration from a `server.properties` file and the command line, rejecting whatever Kafka rejects. Throws
 * ConfigError with one line per problem, each starting with the location of the setting.
 */
export function serverConfig(properties: ServerProperties, warn: (message: string) => void): BrokerConfig {
  const { text } = decodeText(properties.content)
  return isInImage(properties.io.environment)
    ? buildImageConfig(text, properties, warn)
    : buildCheckedConfig(text, properties, warn)
}

/**
 * Docker Compose gives a variable an empty value when `${NAME}` is not set. So if an empty value is rejected in the image, this removes
 * its line and tries again. Security settings are never removed.
 */
function buildImageConfig(text: string, properties: ServerProperties, warn: (message: string) => void): BrokerConfig {
  const warnings: string[] = []
  try {
    return buildCheckedConfig(text, properties, message => warnings.push(message), hostname())
  } catch (error) {
    const rejectedNames = error instanceof ConfigError ? error.problems.map(({ name }) => name) : []
    const lines = text.split('\n')
    const emptyName = rejectedNames.find(name => lines.includes(`${name}=`) && !/ssl\.|sasl\.|security\./.test(name))
    if (emptyName === undefined) throw error
    // Discard the warnings of this attempt, because the next attempt repeats them.
    warnings.length = 0
    warn(`${emptyName} is empty and ignored`)
    return buildImageConfig(lines.map(line => (line === `${emptyName}=` ? '' : line)).join('\n'), properties, warn)
  } finally {
    for (const message of warnings) warn(message)
  }
}

/** Builds the configuration, or throws all its problems in one ConfigError. `containerName` is the host name, if running in the image. */
function buildCheckedConfig(
  text: string,
  { file, overrides, io }: ServerProperties,
  warn: (message: string) => void,
  containerName?: string,
): BrokerConfig {
  const lines = parsePropertyLines(text)
  if (containerName !== undefined) for (const name of lines.keys()) if (imageScriptProperty.test(name)) lines.delete(name)
  const fileEntries = [...lines].map(([name, { value }]) => [name, value] as const)
  const values = new Map([...fileEntries, ...Object.entries(overrides)])
  const locateSetting = (name: string): string => {
    if (Object.hasOwn(overrides, name)) return `--override ${name}`
    const line = lines.get(name)?.line
    return line === undefined ? file : `${file}:${line}`
  }
  const kafkaProblems = findKafkaProblems(values)
  try {
    const valuesWithLogins = new Map([...values, ...loginsOfJaasFile(values, io, warn)])
    // The callback receives further values that our broker would accept but Kafka rejects.
    const config = brokerConfig(valuesWithLogins, warn, problem => kafkaProblems.push(problem), containerName)
    // This call only validates the coordinators' settings: it throws ConfigError for an unknown assignor, for example.
    if (config.isBroker) coordinatorSettings(config)
    // The message is empty because the `catch` block writes it.
    if (kafkaProblems.length > 0) throw new ConfigError('', kafkaProblems)
    return config
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    const isNew = ({ name }: ConfigProblem) => !kafkaProblems.some(other => other.name === name)
    const problems = [...kafkaProblems, ...error.problems.filter(isNew)]
    const messages = problems.map(({ name, message }) => `${locateSetting(name)}: ${message}`)
    throw new ConfigError(messages.length === 0 ? `${file}: ${error.message}` : messages.join('\n'), problems)
  }
}
