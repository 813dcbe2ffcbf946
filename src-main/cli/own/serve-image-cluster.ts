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
/** A test cluster has its own listeners for brokers and controllers, and its own directory. */
const replacedProperty =
  /^(listener\.|(security\.)?inter\.broker\.(listener|protocol$)|metadata\.log\.dir$|early\.start\.listeners$)/

/** Runs a test cluster of one broker with the container's properties and client listeners, and the HTTP API on all addresses. */
export function serveImageCluster(mainFolder: string, options: BrokerOptions): Promise<void> {
  // Health checks for apache/kafka look for a process with the name of Kafka's main class.
  process.title = 'brokerbench kafka.Kafka'
  return runTestCluster(mainFolder, () => {
    const config = readBrokerConfig(options, printError)
    const httpApi = parseApiOptions(process.env)
    const readyLine = nodeReadyLine({ ...config, nodeId: 1 }, { port: config.listener.port, controllerPort: 0 })
    // The token stays out of the container's log.
    return {
      options: toClusterOptions(config, httpApi),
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
  return { host: wildcardAddress(), port: Number(port), token }
}

/** `::` includes IPv4, but not every container has IPv6. */
const wildcardAddress = (): string =>
  Object.values(networkInterfaces()).some(addresses => addresses?.some(it => it.family === 'IPv6')) ? '::' : '0.0.0.0'

function toClusterOptions(config: BrokerConfig, httpApi: HttpApiOptions): TestClusterOptions {
  const { given, isBroker, controllerListener, voters, bootstrapServers } = config
  if (!isBroker || controllerListener === undefined || voters.length > 1 || bootstrapServers.length > 1)
    throw new UsageFailure('BROKERBENCH_API_TOKEN needs a cluster of one node, with process.roles=broker,controller')
  const extraListeners = [config, ...config.otherListeners].map(({ listener, advertised = listener }) => {
    const protocol = protocolOf(given, listener.name)
    if (protocol !== 'PLAINTEXT')
      throw new UsageFailure(`BROKERBENCH_API_TOKEN needs PLAINTEXT listeners, but ${listener.name} uses ${protocol}`)
    return {
      bound: endpointText({ ...listener, host: listener.host || wildcardAddress() }),
      advertised: endpointText(advertised),
    }
  })
  return {
    brokers: 1,
    overrides: Object.fromEntries([...given].filter(([name]) => !ownProperties.includes(name) && !replacedProperty.test(name))),
    topics: [],
    ui: false,
    extraListeners,
    httpApi,
  }
}
