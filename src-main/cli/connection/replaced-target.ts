// A restore and a test cluster's reset keep the cluster id, so a Kafka client cannot tell them from a restart. The app therefore publishes
// each replacement in its `running.json`, before the brokers admit clients again.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { CommandIo } from '../shell/io.ts'
import { readRunningFile, undefinedOnError } from './control-client.ts'
import { findAppsInUsualFolders, findAppsOfBrokers } from './find-running-apps.ts'
import { isOnThisComputer } from './resolve-cluster.ts'

/**
 * Returns a function that says how the client's cluster has been replaced since `sinceMs`, if it has. Undefined unless this user is running
 * that cluster with Brokerbench on this computer.
 */
export async function openReplacementCheck(
  client: KafkaClient,
  sinceMs: number,
  io: CommandIo,
): Promise<(() => string | undefined) | undefined> {
  const addresses = client.settings.bootstrap
  if (!isOnThisComputer({ addresses, saved: undefined })) return undefined
  const [usualApp] = await findAppsInUsualFolders(addresses, io)
  const folder = (usualApp ?? (await findAppsOfBrokers(client))[0])?.folder
  if (folder === undefined) return undefined
  return () => {
    const replaced = undefinedOnError(() => readRunningFile(folder).replaced)
    return replaced !== undefined && replaced.atMs > sinceMs ? replaced.summary : undefined
  }
}
