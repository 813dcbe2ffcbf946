// `brokerbench broker`: runs one broker as a process. Prints `ready node.id=N bootstrap=HOST:P` when it accepts requests. A
// member of a quorum only gets that far when a majority is running.
import { startBroker, type RunningBroker } from '../../broker-core/broker/cluster/broker.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { sharedTimers } from '../../broker-core/kafka/env/node/shared-timers.ts'
import { isInImage } from '../cli/kafka/in-image.ts'
import { trackRecovery } from '../local-cluster/brokers/recovery-progress.ts'
import { printError, endWith, messageOf } from '../base/process/process-end.ts'
import { kafkaStartLines, nodeReadyLine, readBrokerConfig } from '../cli/own/broker-process.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { parseBrokerOptions } from '../cli/own/program-options.ts'

let broker: RunningBroker | undefined
// In our container image, the broker behaves as in the image apache/kafka, so that it can replace that one.
const isInContainer = isInImage(name => process.env[name])
// Health checks for apache/kafka look for a process with the name of Kafka's main class.
if (isInContainer) process.title = 'brokerbench kafka.Kafka'
// A stop signal, or `shutdown.end(status)`, stops the broker and then exits the process.
const shutdown = endWith(async () => await broker?.stop())

try {
  const givenConfig = readBrokerConfig(parseBrokerOptions(process.argv.slice(2)), printError)
  // Many compose files set KAFKA_CLUSTER_ID, which Kafka ignores: the directories are formatted with CLUSTER_ID.
  const config = isInContainer ? { ...givenConfig, clusterId: undefined } : givenConfig
  const recovery = trackRecovery(performance.now.bind(performance), line => printError(`broker ${config.nodeId}: ${line}`))
  broker = await startBroker(config, nodeEnv({ timers: sharedTimers }), { onRecovery: recovery.update })
  void broker.failed.then(error => {
    printError(`broker ${config.nodeId} failed: ${error.message}`)
    shutdown.end(1)
  })
  await broker.ready
  process.stdout.write(`${nodeReadyLine(config, broker)}\n`)
  if (isInContainer) process.stdout.write(kafkaStartLines(config.nodeId))
} catch (error) {
  if (!shutdown.isEnding) for (const line of messageOf(error).split('\n')) printError(line)
  shutdown.end(error instanceof UsageFailure ? 2 : 1)
}
