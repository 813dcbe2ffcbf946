import { dirname } from 'node:path'
import { describeLogDirectories } from '../../../broker-core/client/admin/log-directories.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isReadOnlyError } from '../../../broker-core/client/write-guard.ts'
import { reasonOf } from '../../base/failures.ts'
import { keepRecords, listExpiringByDefault } from '../../local-cluster/keep-records.ts'
import { tryReadJson } from '../../settings/json-file.ts'
import { runningFile, runningFileOf } from '../../settings/running-file.ts'

/** Protects the topic from the default retention if it is on a persistent cluster of ours, and returns a note if that has changed it. */
export async function keepImportedRecords(client: KafkaClient, topic: string): Promise<string | undefined> {
  if (!(await isPersistentLocalCluster(client))) return undefined
  try {
    return await keepRecords(client, [topic], 'imported')
  } catch (error) {
    if (!(error instanceof KafkaClientError) || isReadOnlyError(error)) throw error
    return `The imported records may expire after seven days, because retention.ms=-1 could not be set: ${reasonOf(error)}`
  }
}

/** Says beforehand what `keepImportedRecords` will change. */
export async function announceRetentionChange(client: KafkaClient, topic: string): Promise<string[]> {
  if (!(await isPersistentLocalCluster(client))) return []
  try {
    const expiring = await listExpiringByDefault(client, [topic])
    return expiring.map(
      name => `The import will set retention.ms=-1 on ${name}, so that its records do not expire after seven days.`,
    )
  } catch (error) {
    // If the import cannot read the configs either, it says so.
    if (error instanceof KafkaClientError) return []
    throw error
  }
}

/** A broker's log directory leads to the `running.json` of its cluster, under whichever connection or address it is reached. */
async function isPersistentLocalCluster(client: KafkaClient): Promise<boolean> {
  const brokers = [...client.cluster().brokers.values()].filter(({ host }) => /^(localhost|127\.0\.0\.1)$/i.test(host))
  const checks = brokers.map(async ({ nodeId, port }) => {
    const [directory] = await describeLogDirectories(client, { brokerIds: [nodeId], topics: [] })
    const running = directory && runningFile.safeParse(tryReadJson(runningFileOf(dirname(directory.path)))).data
    return running?.isPersistent === true && running.brokerPorts.includes(port)
  })
  return await Promise.any(checks).catch(() => false)
}
