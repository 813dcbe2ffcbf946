// The entry point of `brokerbench format`, which does what `kafka-storage format` does. It prints `formatted node.id=N cluster.id=C`
// when the directories are ready for the first start.
import { scramArgument } from '../../broker-core/broker/security/scram-argument.ts'
import { uuidFromRandom } from '../../broker-core/kafka/base/bytes/uuid.ts'
import { ConfigError, type BrokerConfig } from '../../broker-core/broker/config/broker-config.ts'
import { formatDirectories, parseInitialControllers } from '../../broker-core/broker/cluster/format-directories.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { printError, messageOf } from '../base/process/process-end.ts'
import { readBrokerConfig } from '../cli/own/broker-process.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { parseFormatOptions } from '../cli/own/program-options.ts'

try {
  const options = parseFormatOptions(process.argv.slice(2))
  const config = readBrokerConfig(options, printError)
  const env = nodeEnv()
  const clusterId = options.clusterId ?? config.clusterId
  if (clusterId === undefined)
    throw new UsageFailure('format needs a cluster id: pass --cluster-id ID, or set cluster.id in the properties')
  const listenerName = config.controllerListener?.name ?? 'CONTROLLER'
  const controllersText = options.isStandalone
    ? formatStandaloneController(config, uuidFromRandom(env.random.bytes(16)))
    : (options.initialControllers ?? '')
  formatDirectories(
    config,
    {
      clusterId,
      initialControllers: controllersText === '' ? [] : parseInitialControllers(controllersText, listenerName),
      features: options.features,
      // Each `--add-scram` argument becomes a metadata record that creates the user.
      records: options.scramUsers.map(user => scramArgument(user, env)),
    },
    env,
  )
  process.stdout.write(`formatted node.id=${config.nodeId} cluster.id=${clusterId}\n`)
} catch (error) {
  for (const line of messageOf(error).split('\n')) printError(line)
  process.exitCode = error instanceof UsageFailure ? 2 : 1
}

/** The `--initial-controllers` value for a quorum with a single voter. */
function formatStandaloneController({ controllerListener, nodeId }: BrokerConfig, directoryId: string): string {
  if (controllerListener === undefined)
    throw new ConfigError('--standalone needs a controller: process.roles must include controller')
  return `${nodeId}@${controllerListener.host}:${controllerListener.port}:${directoryId}`
}
