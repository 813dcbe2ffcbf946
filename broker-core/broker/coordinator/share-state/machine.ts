import { type ShareStateRecord, decodeShareRecord } from '../../../kafka/protocol/persisted/share/share-record.ts'
import {
  type Decision,
  type Machine,
  nothing,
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

/** INT-03. The facts of the share coordinator are Kafka's records as they are. */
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

type Start = Pick<StoredShareState, 'stateEpoch' | 'startOffset'>

export type ShareStateRequest =
  | { readonly kind: 'read'; readonly id: SharePartitionId; readonly leaderEpoch: number }
  | { readonly kind: 'write'; readonly id: SharePartitionId; readonly change: ShareStateChange }
  | { readonly kind: 'initialize'; readonly id: SharePartitionId; readonly start: Start }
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

/** SH-05 */
export function shareStateMachine(updatesPerSnapshot: number): Machine<ShareStates, ShareStateCommand, ShareStateRecord, never> {
  return {
    initial: () => new Map(),
    decide(states, { request, ticket }, nowMs): Decision<ShareStateCommand, ShareStateRecord> {
      const { answer, facts = [] } = outcomeOf(states, request, { nowMs, updatesPerSnapshot })
      return { ...nothing, facts, replies: [replyTo(ticket as number, answer)] }
    },
    evolve: evolveShareStates,
    encode: encodeShareFact,
    decode: decodeShareFact,
    loaded: () => nothing,
  }
}

const done = { error: 'NONE' } as const

function outcomeOf(states: ShareStates, request: ShareStateRequest, context: Context): Outcome {
  if (request.kind === 'snapshot-all') return { answer: done, facts: [...states.values()].map(one => snapshot(one, context)) }
  if (request.kind === 'forget-topics')
    return { answer: done, facts: [...states.values()].filter(({ id }) => request.isGone(id.topicId)).map(tombstone) }
  if (Math.min(...epochsOf(request)) < 0) return { answer: { error: 'INVALID_REQUEST', message: 'An epoch is negative.' } }
  const state = states.get(shareKey(request.id))
  if (request.kind === 'initialize') return initialize(request.id, state, request.start, context)
  if (request.kind === 'delete') return { answer: done, facts: state === undefined ? [] : [tombstone(state)] }
  if (state === undefined) return { answer: { error: 'INVALID_REQUEST', message: notInitialized } }
  return request.kind === 'read' ? read(state, request.leaderEpoch, context) : write(state, request.change, context)
}

const notInitialized = 'The share partition has not been initialized.'

function epochsOf(request: ShareStateRequest): readonly number[] {
  if (request.kind === 'write') return [request.change.leaderEpoch, request.change.stateEpoch]
  if (request.kind === 'initialize') return [request.start.stateEpoch]
  return request.kind === 'read' ? [request.leaderEpoch] : []
}

function initialize(id: SharePartitionId, before: SharePartitionState | undefined, start: Start, context: Context): Outcome {
  if (before !== undefined && start.stateEpoch < before.stateEpoch) return { answer: { error: 'FENCED_STATE_EPOCH' } }
  const state: SharePartitionState = {
    id,
    snapshotEpoch: before?.snapshotEpoch ?? -1,
    createTimestamp: context.nowMs,
    updateCount: 0,
    stateEpoch: start.stateEpoch,
    // Kafka writes 0 here, which would let a former leader pass the epoch check at the next coordinator.
    leaderEpoch: before?.leaderEpoch ?? 0,
    startOffset: start.startOffset,
    deliveryCompleteCount: start.startOffset === notGiven ? -1 : 0,
    stateBatches: noBatches,
  }
  return { answer: done, facts: [snapshot(state, context)] }
}

function read(state: SharePartitionState, leaderEpoch: number, context: Context): Outcome {
  if (leaderEpoch < state.leaderEpoch) return { answer: { error: 'FENCED_LEADER_EPOCH' } }
  const { startOffset, stateBatches, stateEpoch } = state
  const facts =
    leaderEpoch > state.leaderEpoch ? [changed(state, { ...state, leaderEpoch, stateBatches: noBatches }, context)] : []
  return { answer: { error: 'NONE', stateEpoch, startOffset, stateBatches }, facts }
}

function write(state: SharePartitionState, change: ShareStateChange, context: Context): Outcome {
  if (change.leaderEpoch < state.leaderEpoch) return { answer: { error: 'FENCED_LEADER_EPOCH' } }
  if (change.stateEpoch < state.stateEpoch) return { answer: { error: 'FENCED_STATE_EPOCH' } }
  if (!change.stateBatches.every(isRange)) return { answer: { error: 'INVALID_REQUEST', message: noRange } }
  return { answer: done, facts: [changed(state, { ...change, leaderEpoch: state.leaderEpoch }, context)] }
}

const isRange = ({ firstOffset, lastOffset }: StateBatch): boolean => firstOffset >= 0 && firstOffset <= lastOffset
const noRange = 'A state batch begins before offset 0, or ends before it begins.'

/** Only `read` raises the leader epoch, and only `initialize` the state epoch. */
function changed(state: SharePartitionState, change: ShareStateChange, context: Context): ShareStateRecord {
  const startOffset = Math.max(change.startOffset, state.startOffset)
  const moved = { leaderEpoch: change.leaderEpoch, startOffset, deliveryCompleteCount: completeCountOf(state, change) }
  if (state.updateCount < context.updatesPerSnapshot) {
    const stateBatches = combinedBatches(noBatches, change.stateBatches, startOffset)
    return { type: 'ShareUpdate', key: state.id, value: { snapshotEpoch: state.snapshotEpoch, ...moved, stateBatches } }
  }
  return snapshot(
    { ...state, ...moved, stateBatches: combinedBatches(state.stateBatches, change.stateBatches, startOffset) },
    context,
  )
}

/** A write that was sent again may arrive after a later one. A count belongs to its start offset, and only grows while that stays. */
function completeCountOf(state: SharePartitionState, change: ShareStateChange): number {
  if (change.startOffset === state.startOffset) return Math.max(change.deliveryCompleteCount, state.deliveryCompleteCount)
  return (change.startOffset > state.startOffset ? change : state).deliveryCompleteCount
}

function snapshot({ id, updateCount: _updateCount, ...state }: SharePartitionState, { nowMs }: Context): ShareStateRecord {
  return { type: 'ShareSnapshot', key: id, value: { ...state, snapshotEpoch: state.snapshotEpoch + 1, writeTimestamp: nowMs } }
}

const tombstone = ({ id }: SharePartitionState): ShareStateRecord => ({ type: 'ShareSnapshot', key: id, value: null })
