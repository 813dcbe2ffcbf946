// Prepares the target of a copy between topics, after the copy has passed its check: it registers the schemas, creates the topic if
// necessary, and opens the writer. A *position* is the checkpoint from which an interrupted copy resumes. Such a position is only valid
// while the clusters, the target topic and their logs are still those of the earlier run, so a resumed copy verifies that first.
import { offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import { isOtherTopic } from '../../../broker-core/client/reading/read-partition.ts'
import { zeroUuid } from '../../../broker-core/kafka/base/bytes/uuid.ts'
import { refused } from '../../base/failures.ts'
import type { CopyPosition } from '../../contract/views/copy.ts'
import { countOffsets } from '../../records/search/record-selection.ts'
import { assertSameCluster } from '../arrived-records.ts'
import { readBatchLimit } from '../../records/produce/write-check/target-limits.ts'
import { keepTransferredRecords, previewKeeping } from '../keep-transferred.ts'
import { assertNotRolledBack, listWrittenMarks } from '../log-marks.ts'
import { type PartitionerRules, rulesOfTopic } from '../partitioner.ts'
import { openWriter, type RecordWriter } from '../record-writer.ts'
import type { CopyCheck } from './check-copy.ts'
import type { CopyContext, CopyRanges } from './copy-context.ts'
import { resolveInFlight } from './copy-position.ts'
import { type CopyTarget, createTarget } from './copy-target.ts'

/** What a copy needs to write its records. */
export interface CopyWriteState {
  readonly check: CopyCheck
  readonly writer: RecordWriter
  /** For each target partition, the offset after the last record that is known to be written. */
  readonly targetEnds: number[]
  readonly retentionNote: string | undefined
}

/** Returns the position at which writing starts. `interruptedPosition` is undefined for a new copy. Throws if the check found a problem. */
export async function startCopyWriting(
  context: CopyContext,
  check: CopyCheck,
  interruptedPosition: CopyPosition | undefined,
): Promise<{ readonly writeState: CopyWriteState; readonly position: CopyPosition }> {
  const { request, signal } = context
  if (interruptedPosition !== undefined) assertSameTarget(interruptedPosition, check.target, request.to.topic)
  if (check.problem !== undefined) throw check.problem
  if (interruptedPosition !== undefined) await assertSameLogs(context, interruptedPosition)
  // `resolveInFlight` looks in the target for the records that were in flight when the earlier run ended.
  const resumedPosition = interruptedPosition && (await resolveInFlight(context, interruptedPosition))

  await check.gate.schemas.register()
  const target = check.target.exists ? check.target : await createTarget(context, check.target)
  // Before the first record, whose timestamp may already be older than the retention.
  const retentionNote = await keepTransferredRecords(context.target.client, request.to.topic, 'copied')
  const isStillExpiring = async () =>
    (await previewKeeping(context.target.client, 'copied', [request.to.topic])).topics.length > 0
  if (retentionNote !== undefined && (await isStillExpiring())) await check.gate.applyRetention()
  const { placement } = check.gate.writeGate
  const partitionerRules = await rulesOfTopic(context.target.client, request.to.topic, placement, signal)
  const targetEnds = await readTargetEnds(context, partitionerRules.partitionCount)
  const writer = await createWriter(context, { ...check, target, rules: partitionerRules }, resumedPosition)

  const position: CopyPosition = {
    ...(resumedPosition ?? createInitialPosition(check.sourceRanges)),
    sourceClusterId: context.source.client.cluster().clusterId,
    // A broker that has no topic ids reports the zero UUID.
    targetId: target.id === zeroUuid ? null : target.id,
    // No records are in flight yet.
    sending: [],
    written: writer.position(),
    targetEnds,
    checksFormat: check.gate.checksFormatOnResume({ hasRecords: targetEnds.some(offset => offset > 0) }),
    // A copy that masks private data must choose the same pseudonyms when it resumes.
    ...(context.masker && { masking: context.masker.state() }),
  }
  return { position, writeState: { check, writer, targetEnds, retentionNote } }
}

/** Rejects resuming if the source or the target is no longer the cluster that the earlier run used. */
export async function assertSameClusters({ source, target, signal }: CopyContext, position: CopyPosition): Promise<void> {
  await assertSameCluster(source.client, { role: 'source', clusterId: position.sourceClusterId }, signal)
  await assertSameCluster(target.client, { role: 'target', clusterId: position.written.clusterId }, signal)
}

/** Rejects resuming if the target or the source has lost records that the earlier run had written or read. */
async function assertSameLogs({ source, target, request, signal }: CopyContext, position: CopyPosition): Promise<void> {
  const lastWritten = listWrittenMarks(position.written)
  await assertNotRolledBack({ client: target.client, topic: request.to.topic, role: 'target', signal }, lastWritten)
  await assertNotRolledBack({ client: source.client, topic: request.topic, role: 'source', signal }, position.lastRead ?? [])
}

function assertSameTarget({ targetId }: CopyPosition, { id }: CopyTarget, topic: string): void {
  const isDeleted = id === null
  if (isDeleted || isOtherTopic({ id: targetId ?? undefined }, id))
    throw refused(
      `cannot resume: the target topic ${topic} was deleted or recreated`,
      'Start again from the beginning.',
      'OUTDATED_CHECKPOINT',
    )
}

async function readTargetEnds({ target, request, signal }: CopyContext, partitionCount: number): Promise<number[]> {
  const partitions = Array.from({ length: partitionCount }, (_, partition) => ({ topic: request.to.topic, partition }))
  return (await offsetRanges(target.client, partitions, { signal })).map(it => it.endOffset)
}

function createWriter(
  { target: { client }, request, signal }: CopyContext,
  { target, rules, gate }: Pick<CopyCheck, 'target' | 'gate'> & { readonly rules: PartitionerRules },
  resumedPosition: CopyPosition | undefined,
): Promise<RecordWriter> {
  return openWriter({
    client,
    topic: request.to.topic,
    rules,
    ratePerSecond: request.ratePerSecond,
    bytesPerSecond: request.bytesPerSecond ?? null,
    // The records of a round mostly come from one partition, and so go to one.
    batchBytes: 1_000_000,
    batchBytesMax: readBatchLimit(target.settings),
    compression: gate.codec,
    earlier: resumedPosition?.written.partitions ?? [],
    signal,
  })
}

const createInitialPosition = ({ sourceId, ranges }: CopyRanges) => ({
  sourceId,
  ranges: [...ranges],
  offsetsTotal: countOffsets(ranges),
  arrived: [],
  leftOut: [],
  expired: 0,
})
