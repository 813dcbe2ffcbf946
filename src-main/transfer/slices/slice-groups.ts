import { committedOffsets, type CommittedOffset } from '../../../broker-core/client/admin/group-offsets.ts'
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { readOffsetsOfGroups } from '../../../broker-core/client/admin/offsets-of-groups.ts'
import { shareOffsets } from '../../../broker-core/client/admin/share-offsets.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { notFound, reasonOf } from '../../base/failures.ts'
import type { SlicedGroup } from '../../contract/slice-contents.ts'
import { openDirectoryFiles } from '../../log-files/opened-directory.ts'
import { storedShareStarts } from '../../log-files/stored-coordinators.ts'
import type { SliceContext } from './slice-source.ts'

/** Reads the offsets that groups have committed in these topics. Null selects all groups that have any; a named group must have some. */
export async function readGroups(
  context: SliceContext,
  topics: readonly string[],
  names: readonly string[] | null,
): Promise<SlicedGroup[]> {
  const wanted = new Set(topics)
  const inTopics = (group: SlicedGroup) => ({ ...group, positions: group.positions.filter(it => wanted.has(it.topic)) })
  if (names === null) return (await readAllGroups(context)).map(inTopics).filter(it => it.positions.length > 0)
  const groups: SlicedGroup[] = []
  for (const name of new Set(names)) {
    const group = inTopics(await readNamedGroup(context, name))
    if (group.positions.length === 0)
      throw notFound(
        `${context.name} has no group ${name} with a position in ${topics.length === 1 ? topics[0] : 'these topics'}`,
      )
    groups.push(group)
  }
  return groups
}

/** Avoids ListGroups, which the user may not be authorized to call. */
async function readNamedGroup(context: SliceContext, name: string): Promise<SlicedGroup> {
  const ignoreOtherGroupType = (error: unknown) => {
    if (error instanceof KafkaClientError && ['GROUP_ID_NOT_FOUND', 'UNSUPPORTED_VERSION'].includes(error.code)) return undefined
    throw error
  }
  const consumers = await readConsumerGroup(context, name).catch(ignoreOtherGroupType)
  if (consumers !== undefined && consumers.positions.length > 0) return consumers
  return (await readShareGroup(context, name).catch(ignoreOtherGroupType)) ?? { name, kind: 'consumer', positions: [] }
}

const readConsumerGroup = async ({ client, signal }: SliceContext, name: string): Promise<SlicedGroup> =>
  toConsumerGroup(name, await committedOffsets(client, name, { signal }))

const toConsumerGroup = (name: string, offsets: readonly CommittedOffset[]): SlicedGroup => ({
  name,
  kind: 'consumer',
  positions: offsets
    .filter(it => it.offset >= 0)
    .map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata })),
})

async function readShareGroup({ client, directory, signal }: SliceContext, name: string): Promise<SlicedGroup> {
  const readStoredStarts = async (path: string) => {
    const { compression, clock } = client.env
    const starts = await storedShareStarts({ directory: openDirectoryFiles(path), compression, nowMs: () => clock.nowMs() })
    return starts.filter(it => it.groupId === name)
  }
  const starts = directory === null ? await shareOffsets(client, name, { signal }) : await readStoredStarts(directory)
  const known = starts.filter(it => it.startOffset >= 0)
  const positions = known.map(({ topic, partition, startOffset }) => ({ topic, partition, offset: startOffset, metadata: '' }))
  return { name, kind: 'share', positions }
}

async function readAllGroups(context: SliceContext): Promise<SlicedGroup[]> {
  const { client, signal, note } = context
  const noteFailure = (what: string) => (error: unknown) => {
    if (signal.aborted || !(error instanceof KafkaClientError)) throw error
    note(`${what} cannot be read: ${reasonOf(error)}.`)
    return undefined
  }
  const listed = await listGroups(client, { signal }).catch(noteFailure('The list of groups'))
  const { groups, silentBrokers } = listed ?? { groups: [], silentBrokers: [] }
  for (const { brokerId, error } of silentBrokers) noteFailure(`The groups of broker ${brokerId}`)(error)
  const named = groups.filter(it => it.groupId !== '')
  const offsets = await readOffsetsOfGroups(
    client,
    named.filter(it => it.type !== 'share'),
    { signal },
  )
  const found: SlicedGroup[] = []
  for (const { groupId } of named) {
    const result = offsets.get(groupId)
    const onFailure = noteFailure(`The positions of ${groupId}`)
    if (result instanceof KafkaClientError) onFailure(result)
    else {
      const group = result ? toConsumerGroup(groupId, result) : await readShareGroup(context, groupId).catch(onFailure)
      if (group !== undefined) found.push(group)
    }
  }
  return found
}
