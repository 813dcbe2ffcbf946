// What the container image runs if BROKERBENCH_API_TOKEN is set. Instead of a plain broker, it starts a test cluster, which tests can
// control over an HTTP API. The container's Kafka properties still configure the broker.
import { networkInterfaces } from 'node:os'
import type { BrokerConfig } from '../../../broker-core/broker/config/broker-config.ts'
import { protocolOf } from '../../../broker-core/broker/config/security-protocol.ts'
import { endpointText } from '../../../broker-core/kafka/env/address-mapping.ts'
import type { HttpApiOptions } from '../../api/control/http-api.ts'
import { printError } from '../../base/process/process-end.ts'
import type { TestClusterOptions } from '../../library/test-cluster/test-cluster.ts'
import { ownProperties } from '../../local-cluster/cluster-shape.ts'
import { UsageFailure } from '../shell/failure.ts'
import { kafkaStartLines, nodeReadyLine, readBrokerConfig } from './broker-process.ts'
import type { BrokerOptions } from './program-options.ts'
import { runTestCluster } from './serve-test-cluster.ts'

const defaultApiPort = '9090'
/** These properties are ignored, because a test cluster sets up its own inter-broker and controller listeners, and its own directory. */
const ignoredPropertyPattern =
  /^(listener\.|(security\.)?inter\.broker\.(listener|protocol$)|metadata\.log\.dir$|early\.start\.listeners$)/

/** Runs a test cluster of one broker with the container's properties and client listeners, and the HTTP API on all addresses. */
export function serveImageCluster(mainFolder: string, options: BrokerOptions): Promise<void> {
  // Health checks for apache/kafka look for a process with the name of Kafka's main class.
  process.title = 'brokerbench kafka.Kafka'
  return runTestCluster(mainFolder, () => {
    const config = readBrokerConfig(options, printError)
    const httpApi = parseApiOptions(process.env)
    // The only node has the id 1. A broker's ready line does not show the controller's port.
    const readyLine = nodeReadyLine({ ...config, nodeId: 1 }, { port: config.listener.port, controllerPort: 0 })
    return {
      options: toClusterOptions(config, httpApi),
      // Only the API's port is printed, so that the token stays out of the container's log.
      formatReady: () => `${readyLine} api.port=${httpApi.port}\n${kafkaStartLines(1)}`,
    }
  })
}

function parseApiOptions({ BROKERBENCH_API_TOKEN: token = '', BROKERBENCH_API_PORT }: NodeJS.ProcessEnv): HttpApiOptions {
  if (!/^[\w.~+=-]{16,}$/.test(token))
    throw new UsageFailure('BROKERBENCH_API_TOKEN must have at least 16 characters, and only letters, digits and ._~+=-')
  const port = BROKERBENCH_API_PORT || defaultApiPort
  if (!/^[1-9]\d*$/.test(port) || Number(port) > 65_535)
    throw new UsageFailure(`BROKERBENCH_API_PORT must be a whole number from 1 to 65535, not ${JSON.stringify(port)}`)
  return { host: findWildcardAddress(), port: Number(port), token }
}

/** `::` includes IPv4, but not every container has IPv6. */
const findWildcardAddress = (): string =>
  Object.values(networkInterfaces()).some(addresses => addresses?.some(it => it.family === 'IPv6')) ? '::' : '0.0.0.0'

function toClusterOptions(config: BrokerConfig, httpApi: HttpApiOptions): TestClusterOptions {
  const { given: properties, isBroker, controllerListener, voters, bootstrapServers } = config
  if (!isBroker || controllerListener === undefined || voters.length > 1 || bootstrapServers.length > 1)
    throw new UsageFailure('BROKERBENCH_API_TOKEN needs a cluster of one node, with process.roles=broker,controller')
  const extraListeners = [config, ...config.otherListeners].map(({ listener, advertised = listener }) => {
    const protocol = protocolOf(properties, listener.name)
    if (protocol !== 'PLAINTEXT')
      throw new UsageFailure(`BROKERBENCH_API_TOKEN needs PLAINTEXT listeners, but ${listener.name} uses ${protocol}`)
    return {
      bound: endpointText({ ...listener, host: listener.host || findWildcardAddress() }),
      advertised: endpointText(advertised),
    }
  })
  const isOverridable = (name: string) => !ownProperties.includes(name) && !ignoredPropertyPattern.test(name)
  return {
    brokers: 1,
    overrides: Object.fromEntries([...properties].filter(([name]) => isOverridable(name))),
    topics: [],
    ui: false,
    extraListeners,
    httpApi,
  }
}
