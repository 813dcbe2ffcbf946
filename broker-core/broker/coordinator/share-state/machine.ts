// The share coordinator's state machine, which stores the state of share partitions in `__share_group_state` (KIP-932). For each request,
// `decide` returns an answer and facts, without changing the state. The facts are the records to append, which `evolve` then applies:
// a ShareSnapshot replaces a share partition's state, and a ShareUpdate amends it. The ticket ties an answer to its waiting request.
import { type ShareStateRecord, decodeShareRecord } from '../../../kafka/protocol/persisted/share/share-record.ts'
import {
  type Decision,
  type Machine,
  noChange,
  replyTo,
  type Ticket,
  type PersistedFact,
  type PersistedRecord,
} from '../runtime/machine.ts'
import { shareKey } from './share-key.ts'
import { combinedBatches, noBatches } from './state-batches.ts'
import { evolveShareStates, notGiven, type SharePartitionState, type ShareStates } from './state.ts'
import type { SharePartitionId, ShareStateChange, StateBatch, StoreAnswer, StoredShareState } from './store.ts'
import { WireFormatError } from '../../../kafka/base/bytes/wire-format-error.ts'
import { encodeRecordKey, encodeRecordValue } from '../../../kafka/protocol/persisted/coordinator-record.ts'
import { shareSnapshotRecord, shareUpdateRecord } from '../../../kafka/protocol/persisted/share/share-state.ts'

/** Encodes a fact in Kafka's record format (INT-03). A null value is a tombstone. */
function encodeShareFact(fact: ShareStateRecord): PersistedRecord {
  if (fact.type === 'ShareUpdate') {
    const value = fact.value && encodeRecordValue(shareUpdateRecord, fact.value)
    return { kind: 'record', key: encodeRecordKey(shareUpdateRecord, fact.key), value }
  }
  const value = fact.value && encodeRecordValue(shareSnapshotRecord, fact.value)
  return { kind: 'record', key: encodeRecordKey(shareSnapshotRecord, fact.key), value }
}

/** Undefined for a record that is unknown or unreadable; loading skips it. */
function decodeShareFact(persisted: PersistedFact): ShareStateRecord | undefined {
  try {
    return persisted.kind === 'record' ? decodeShareRecord(persisted.key, persisted.value) : undefined
  } catch (error) {
    if (error instanceof WireFormatError) return undefined
    throw error
  }
}

type InitialState = Pick<StoredShareState, 'stateEpoch' | 'startOffset'>

export type ShareStateRequest =
  | { readonly kind: 'read'; readonly id: SharePartitionId; readonly leaderEpoch: number }
  | { readonly kind: 'write'; readonly id: SharePartitionId; readonly change: ShareStateChange }
  | { readonly kind: 'initialize'; readonly id: SharePartitionId; readonly start: InitialState }
  | { readonly kind: 'delete'; readonly id: SharePartitionId }
  | { readonly kind: 'forget-topics'; readonly isGone: (topicId: string) => boolean }
  | { readonly kind: 'snapshot-all' }

export interface ShareStateCommand {
  readonly ticket: Ticket<never>
  readonly request: ShareStateRequest
}

interface Outcome {
  readonly facts?: readonly ShareStateRecord[]
  readonly answer: StoreAnswer | StoreAnswer<StoredShareState>
}

interface Context {
  readonly nowMs: number
  readonly updatesPerSnapshot: number
}

/** After `updatesPerSnapshot` updates of a share partition, its next change is written as a snapshot (SH-05). */
export function shareStateMachine(updatesPerSnapshot: number): Machine<ShareStates, ShareStateCommand, ShareStateRecord, never> {
  return {
    initial: () => new Map(),
    decide(states, { request, ticket }, nowMs): Decision<ShareStateCommand, ShareStateRecord> {
      const { answer, facts = [] } = handleRequest(states, request, { nowMs, updatesPerSnapshot })
      return { ...noChange, facts, replies: [replyTo(ticket as number, answer)] }
    },
    evolve: evolveShareStates,
    encode: encodeShareFact,
    decode: decodeShareFact,
    loaded: () => noChange,
  }
}

const success = { error: 'NONE' } as const

function handleRequest(states: ShareStates, request: ShareStateRequest, context: Context): Outcome {
  if (request.kind === 'snapshot-all')
    return { answer: success, facts: [...states.values()].map(state => createSnapshot(state, context)) }
  if (request.kind === 'forget-topics')
    return { answer: success, facts: [...states.values()].filter(({ id }) => request.isGone(id.topicId)).map(createTombstone) }
  if (listEpochs(request).some(epoch => epoch < 0))
    return { answer: { error: 'INVALID_REQUEST', message: 'An epoch is negative.' } }
  const state = states.get(shareKey(request.id))
  if (request.kind === 'initialize') return initialize(request.id, state, request.start, context)
  if (request.kind === 'delete') return { answer: success, facts: state === undefined ? [] : [createTombstone(state)] }
  if (state === undefined) return { answer: { error: 'INVALID_REQUEST', message: notInitializedMessage } }
  return request.kind === 'read' ? read(state, request.leaderEpoch, context) : write(state, request.change, context)
}

const notInitializedMessage = 'The share partition has not been initialized.'

function listEpochs(request: ShareStateRequest): readonly number[] {
  if (request.kind === 'write') return [request.change.leaderEpoch, request.change.stateEpoch]
  if (request.kind === 'initialize') return [request.start.stateEpoch]
  return request.kind === 'read' ? [request.leaderEpoch] : []
}

function initialize(
  id: SharePartitionId,
  previous: SharePartitionState | undefined,
  start: InitialState,
  context: Context,
): Outcome {
  if (previous !== undefined && start.stateEpoch < previous.stateEpoch) return { answer: { error: 'FENCED_STATE_EPOCH' } }
  const state: SharePartitionState = {
    id,
    snapshotEpoch: previous?.snapshotEpoch ?? -1,
    createTimestamp: context.nowMs,
    updateCount: 0,
    stateEpoch: start.stateEpoch,
    // Unlike Kafka, keep the leader epoch. Resetting it to 0 would let a former leader pass the epoch check at the next coordinator.
    leaderEpoch: previous?.leaderEpoch ?? 0,
    startOffset: start.startOffset,
    // The count is unknown (-1) until a start offset has been chosen.
    deliveryCompleteCount: start.startOffset === notGiven ? -1 : 0,
    stateBatches: noBatches,
  }
  return { answer: success, facts: [createSnapshot(state, context)] }
}

function read(state: SharePartitionState, leaderEpoch: number, context: Context): Outcome {
  if (leaderEpoch < state.leaderEpoch) return { answer: { error: 'FENCED_LEADER_EPOCH' } }
  const { startOffset, stateBatches, stateEpoch } = state
  // A new leader's first read stores its epoch, which fences the earlier leaders.
  const facts =
    leaderEpoch > state.leaderEpoch
      ? [createChangeRecord(state, { ...state, leaderEpoch, stateBatches: noBatches }, context)]
      : []
  return { answer: { error: 'NONE', stateEpoch, startOffset, stateBatches }, facts }
}

function write(state: SharePartitionState, change: ShareStateChange, context: Context): Outcome {
  if (change.leaderEpoch < state.leaderEpoch) return { answer: { error: 'FENCED_LEADER_EPOCH' } }
  if (change.stateEpoch < state.stateEpoch) return { answer: { error: 'FENCED_STATE_EPOCH' } }
  if (!change.stateBatches.every(isValidRange)) return { answer: { error: 'INVALID_REQUEST', message: invalidRangeMessage } }
  // A write never changes an epoch. Only `read` raises the leader epoch, and only `initialize` the state epoch.
  return { answer: success, facts: [createChangeRecord(state, { ...change, leaderEpoch: state.leaderEpoch }, context)] }
}

const isValidRange = ({ firstOffset, lastOffset }: StateBatch): boolean => firstOffset >= 0 && firstOffset <= lastOffset
const invalidRangeMessage = 'A state batch begins before offset 0, or ends before it begins.'

/** Returns the record that stores a change: usually an update, but a full snapshot once enough updates have accumulated. */
function createChangeRecord(state: SharePartitionState, change: ShareStateChange, context: Context): ShareStateRecord {
  const startOffset = Math.max(change.startOffset, state.startOffset)
  const updatedFields = {
    leaderEpoch: change.leaderEpoch,
    startOffset,
    deliveryCompleteCount: mergeDeliveryCompleteCount(state, change),
  }
  if (state.updateCount < context.updatesPerSnapshot) {
    // An update has only the changed batches. Combining them with none sorts them, and drops what lies before the start offset.
    const stateBatches = combinedBatches(noBatches, change.stateBatches, startOffset)
    return { type: 'ShareUpdate', key: state.id, value: { snapshotEpoch: state.snapshotEpoch, ...updatedFields, stateBatches } }
  }
  return createSnapshot(
    { ...state, ...updatedFields, stateBatches: combinedBatches(state.stateBatches, change.stateBatches, startOffset) },
    context,
  )
}

/**
 * The delivery-complete count is the number of finished records from the start offset on. A retried write may arrive after a later one, so
 * the count with the higher start offset wins. For the same start offset, the higher count wins.
 */
function mergeDeliveryCompleteCount(state: SharePartitionState, change: ShareStateChange): number {
  if (change.startOffset === state.startOffset) return Math.max(change.deliveryCompleteCount, state.deliveryCompleteCount)
  return (change.startOffset > state.startOffset ? change : state).deliveryCompleteCount
}

function createSnapshot({ id, updateCount: _updateCount, ...state }: SharePartitionState, { nowMs }: Context): ShareStateRecord {
  return { type: 'ShareSnapshot', key: id, value: { ...state, snapshotEpoch: state.snapshotEpoch + 1, writeTimestamp: nowMs } }
}

const createTombstone = ({ id }: SharePartitionState): ShareStateRecord => ({ type: 'ShareSnapshot', key: id, value: null })
