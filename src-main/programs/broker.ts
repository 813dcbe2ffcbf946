import { startBroker, type RunningBroker } from '../../broker-core/broker/cluster/broker.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { sharedTimers } from '../../broker-core/kafka/env/node/shared-timers.ts'
import { isInImage } from '../cli/kafka/server/server-properties.ts'
import { trackRecovery } from '../local-cluster/brokers/recovery-progress.ts'
import { printError, endWith, messageOf } from '../base/process/process-end.ts'
import { kafkaStartLines, nodeReadyLine, readBrokerConfig } from '../cli/own/broker-process.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { parseBrokerOptions } from '../cli/own/program-options.ts'

/**
 * `brokerbench broker`: runs one broker as a process. Prints `ready node.id=N bootstrap=HOST:P` when it accepts requests. A
 * member of a quorum only gets that far when a majority is running.
 */
let broker: RunningBroker | undefined
const isImage = isInImage(name => process.env[name])
// Health checks for apache/kafka look for a process with the name of Kafka's main class.
if (isImage) process.title = 'brokerbench kafka.Kafka'
const ending = endWith(async () => await broker?.stop())

try {
  const given = readBrokerConfig(parseBrokerOptions(process.argv.slice(2)), printError)
  // Many compose files set KAFKA_CLUSTER_ID, which Kafka ignores: the directories are formatted with CLUSTER_ID.
  const config = isImage ? { ...given, clusterId: undefined } : given
  const recovery = trackRecovery(performance.now.bind(performance), line => printError(`broker ${config.nodeId}: ${line}`))
  broker = await startBroker(config, nodeEnv({ timers: sharedTimers }), { onRecovery: recovery.update })
  void broker.failed.then(error => {
    printError(`broker ${config.nodeId} failed: ${error.message}`)
    ending.end(1)
  })
  await broker.ready
  process.stdout.write(`${nodeReadyLine(config, broker)}\n`)
  if (isImage) process.stdout.write(kafkaStartLines(config.nodeId))
} catch (error) {
  if (!ending.isEnding) for (const line of messageOf(error).split('\n')) printError(line)
  ending.end(error instanceof UsageFailure ? 2 : 1)
}
