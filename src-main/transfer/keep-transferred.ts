// Imports and copies can go to any cluster. Only a persistent cluster of ours keeps their records.
import { dirname } from 'node:path'
import { describeLogDirectories } from '../../broker-core/client/admin/log-directories.ts'
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { isReadOnlyError } from '../../broker-core/client/write-guard.ts'
import { reasonOf } from '../base/failures.ts'
import { describeKeeping, type Expiring, findExpiring, keepRecords, type KeptKind } from '../local-cluster/keep-records.ts'
import { tryReadJson } from '../settings/json-file.ts'
import { runningFile, runningFileOf } from '../settings/running-file.ts'

/** Applies `keepRecords` if the cluster is a persistent one of ours, and returns a note if that has changed anything. */
export async function keepTransferredRecords(client: KafkaClient, topic: string, kind: KeptKind): Promise<string | undefined> {
  if (!(await isPersistentLocalCluster(client))) return undefined
  try {
    return await keepRecords(client, [topic], kind)
  } catch (error) {
    if (!(error instanceof KafkaClientError) || isReadOnlyError(error)) throw error
    return `The ${kind} records or the committed offsets may expire after seven days, because their retention could not be set: ${reasonOf(error)}`
  }
}

/** Returns what `keepTransferredRecords` will change, and the notes that say so. */
export async function previewKeeping(
  client: KafkaClient,
  kind: KeptKind,
  topics: readonly string[],
  newTopics: readonly string[] = [],
): Promise<Pick<Expiring, 'topics'> & { readonly notes: readonly string[] }> {
  const nothing = { topics: [], notes: [] }
  if (!(await isPersistentLocalCluster(client))) return nothing
  try {
    const expiring = await findExpiring(client, topics, newTopics)
    const note = describeKeeping(expiring, kind, 'planned')
    return { topics: expiring.topics, notes: note === undefined ? [] : [note] }
  } catch (error) {
    // If the transfer cannot read the configs either, it says so.
    if (error instanceof KafkaClientError) return nothing
    throw error
  }
}

/** A broker's log directory leads to the `running.json` of its cluster, under whichever connection or address it is reached. */
export async function isPersistentLocalCluster(client: KafkaClient): Promise<boolean> {
  const brokers = [...client.cluster().brokers.values()].filter(({ host }) => /^(localhost|127\.0\.0\.1)$/i.test(host))
  const checks = brokers.map(async ({ nodeId, port }) => {
    const [directory] = await describeLogDirectories(client, { brokerIds: [nodeId], topics: [] })
    const running = directory && runningFile.safeParse(tryReadJson(runningFileOf(dirname(directory.path)))).data
    return running?.isPersistent === true && running.brokerPorts.includes(port)
  })
  return await Promise.any(checks).catch(() => false)
}
