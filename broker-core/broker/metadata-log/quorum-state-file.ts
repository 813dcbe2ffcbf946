import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { ElectionState, QuorumStateStore } from '../consensus/ports.ts'
import type { Disk } from '../../kafka/env/disk.ts'
import { readWhole, replaceWhole } from '../../kafka/env/whole-file.ts'

const fileName = 'quorum-state'

/**
 * Stores a node's election state (its epoch, leader and vote) in the file `quorum-state` in `__cluster_metadata-0`. The content is
 * Kafka's QuorumStateData as JSON. Its `data_version` is 0 with kraft.version 0, and otherwise 1.
 *
 * The file is replaced atomically, so a crash leaves either the old or the new state. An unreadable file is an error, because a node
 * that has forgotten its vote could vote twice in one epoch.
 */
export function quorumStateFile(options: {
  readonly directory: string
  readonly disk: Disk
  readonly clusterId: string
  readonly staticVoterIds: readonly number[]
}): QuorumStateStore {
  const { directory, disk } = options
  const path = `${directory}/${fileName}`
  let lastSavedText: string | undefined
  return {
    load() {
      if (!disk.exists(path)) return undefined
      return parseState(new TextDecoder().decode(readWhole(path, disk)), path)
    },
    save(state, kraftVersion) {
      const text = JSON.stringify(kraftVersion > 0 ? toDataVersion1(state) : toDataVersion0(state, options))
      if (text === lastSavedText) return
      replaceWhole(directory, fileName, [new TextEncoder().encode(text)], disk)
      lastSavedText = text
    },
  }
}

const toDataVersion0 = (
  state: ElectionState,
  { clusterId, staticVoterIds }: { readonly clusterId: string; readonly staticVoterIds: readonly number[] },
) => ({
  clusterId,
  leaderId: state.leaderId,
  leaderEpoch: state.epoch,
  votedId: state.voted?.id ?? -1,
  appliedOffset: 0,
  currentVoters: staticVoterIds.map(voterId => ({ voterId })),
  data_version: 0,
})

const toDataVersion1 = (state: ElectionState) => ({
  leaderId: state.leaderId,
  leaderEpoch: state.epoch,
  votedId: state.voted?.id ?? -1,
  votedDirectoryId: state.voted?.directoryId ?? zeroUuid,
  data_version: 1,
})

function parseState(text: string, path: string): ElectionState {
  let data: Record<string, unknown>
  try {
    data = JSON.parse(text) as Record<string, unknown>
  } catch (error) {
    throw new Error(`${path} is damaged: ${String(error)}`, { cause: error })
  }
  const { leaderEpoch, leaderId, votedId, votedDirectoryId } = data
  if (![leaderEpoch, leaderId, votedId].every(Number.isSafeInteger)) throw new Error(`${path} is damaged: ${text.slice(0, 200)}`)
  const directoryId = typeof votedDirectoryId === 'string' && votedDirectoryId !== zeroUuid ? votedDirectoryId : undefined
  const voted = Number(votedId) < 0 ? undefined : { id: Number(votedId), directoryId }
  return { epoch: Number(leaderEpoch), leaderId: Number(leaderId), voted }
}
