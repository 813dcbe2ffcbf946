// Adds the retired schema ids to the `_schemas` topic of an export. Kafka has no ledger of ids, so its registry would otherwise give them
// to other schemas, although records still use them.
import { randomBytes } from 'node:crypto'
import { appendFileSync, copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { directoryFor } from '../../../broker-core/broker/controller/decisions/create-topics.ts'
import { evolveImage } from '../../../broker-core/broker/controller/image-draft.ts'
import type { MetadataImage } from '../../../broker-core/broker/controller/image.ts'
import { decodeEpochs, encodeEpochs } from '../../../broker-core/broker/storage/directory/checkpoints.ts'
import { formatPartitionMetadata, partitionMetadataName } from '../../../broker-core/broker/storage/directory/meta-properties.ts'
import { uuidFromRandom } from '../../../broker-core/kafka/base/bytes/uuid.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { resourceTypes } from '../../../broker-core/kafka/model/config-values.ts'
import { partitionDirectoryName, segmentFileName } from '../../../broker-core/kafka/model/file-names.ts'
import { batchLastOffset } from '../../../broker-core/kafka/records/batch-header.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { removePath } from '../../base/files/file-operations.ts'
import { schemasTopic } from '../../base/internal-topics.ts'
import { partitionFiles } from '../../log-files/partition-files.ts'
import { nodeFiles, nodeName } from './kafka-nodes.ts'
import { needsStartError } from './source-cluster.ts'

export interface RetiredSchemas {
  /** In the format of `_schemas`. */
  readonly records: readonly { readonly key: string; readonly value: string | null }[]
  readonly notes: readonly string[]
}

/** The registry creates its topic with the first schema, so a cluster that was reset may not have it. */
export function withSchemasTopic(image: MetadataImage, brokerIds: readonly number[]): MetadataImage {
  if (image.topicsByName.has(schemasTopic)) return image
  const topicId = uuidFromRandom(randomBytes(16))
  const replicas = brokerIds.filter(id => image.brokers.has(id)).slice(0, 3)
  const partition = {
    partitionId: 0,
    topicId,
    replicas,
    isr: replicas,
    removingReplicas: [],
    addingReplicas: [],
    // A fenced broker cannot lead. The controller elects a leader as soon as one is unfenced.
    leader: replicas.find(id => image.brokers.get(id)?.fenced === false) ?? -1,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: replicas.map(id => directoryFor(image.brokers.get(id))),
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  }
  const policy = { resourceType: resourceTypes.topic, resourceName: schemasTopic, name: 'cleanup.policy', value: 'compact' }
  const records = [
    { type: 'TopicRecord', name: schemasTopic, topicId },
    { type: 'ConfigRecord', ...policy },
    { type: 'PartitionRecord', ...partition },
  ] as const
  return evolveImage(image, records, { offset: image.offset, epoch: image.epoch })
}

/** Appends to the longest replica in the export's folder, and copies it over the others, so that any of them can become the leader. */
export async function appendSchemas(to: string, image: MetadataImage, { records }: RetiredSchemas, env: Env): Promise<void> {
  const { topicId = '', partitions: [partition] = [] } = image.topicsByName.get(schemasTopic) ?? {}
  const replicas = (partition?.replicas ?? []).map(nodeId => {
    const folder = join(to, nodeName(nodeId), nodeFiles.data, partitionDirectoryName(schemasTopic, 0))
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    const files = partitionFiles(folder, () => undefined)
    return { folder, files, endOffset: files.endOffset() }
  })
  const [longest, ...others] = replicas.toSorted((a, b) => b.endOffset - a.endOffset)
  if (partition === undefined || longest === undefined) throw needsStartError(`${schemasTopic} has no replicas`)
  const { folder, files, endOffset: baseOffset } = longest
  // Kafka would truncate the log at a torn batch, and drop everything after it.
  let validEndOffset = files.startOffset()
  for (const batch of files.batches(validEndOffset)) validEndOffset = batchLastOffset(batch, 0) + 1
  if (validEndOffset !== baseOffset) throw needsStartError(`${schemasTopic} ends in an incomplete record`)

  const { leaderEpoch } = partition
  const mode = 0o600
  writeFileSync(join(folder, partitionMetadataName), formatPartitionMetadata(topicId), { mode })
  for (const [index, { key, value }] of records.entries()) {
    const record = { timestampMs: env.clock.nowMs(), key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }
    const batch = encodeBatch({ records: [record], baseOffset: baseOffset + index, leaderEpoch }, env)
    appendFileSync(join(folder, segmentFileName(baseOffset, '.log')), batch, { mode })
  }
  // Indexes are sparse, so empty ones are valid. Kafka would log an error for missing ones.
  for (const kind of ['.index', '.timeindex'] as const)
    writeFileSync(join(folder, segmentFileName(baseOffset, kind)), '', { mode })
  const epochsPath = join(folder, 'leader-epoch-checkpoint')
  const epochsText = existsSync(epochsPath) ? readFileSync(epochsPath, 'utf8') : ''
  const epochs = (epochsText === '' ? [] : decodeEpochs(epochsText)).filter(it => it.startOffset < baseOffset)
  if (epochs.at(-1)?.epoch !== leaderEpoch) epochs.push({ epoch: leaderEpoch, startOffset: baseOffset })
  writeFileSync(epochsPath, encodeEpochs(epochs), { mode })
  for (const other of others) {
    for (const name of readdirSync(other.folder)) await removePath(join(other.folder, name))
    for (const name of readdirSync(folder)) copyFileSync(join(folder, name), join(other.folder, name))
  }
}
