// The voters of the KRaft quorum, as an immutable map. The functions that change it return a new one.
import type { Endpoint } from '../../kafka/env/network.ts'

/**
 * Identifies a replica of the metadata log by its node id and the id of the log's directory (KIP-853). A node that lost its disk
 * and comes back empty is a different replica, because it has lost its votes and the records that it had acknowledged.
 */
export interface ReplicaKey {
  readonly id: number
  /** Undefined if it is unknown, as for static voters (kraft.version 0) and in older request versions. */
  readonly directoryId: string | undefined
}

export interface VoterListener extends Endpoint {
  readonly name: string
}

export interface KRaftVersionRange {
  readonly min: number
  readonly max: number
}

export interface Voter extends ReplicaKey {
  /** The voter's controller listeners. All voters have one listener name in common, and use it to reach each other. */
  readonly listeners: readonly VoterListener[]
  readonly kraftVersions: KRaftVersionRange
}

/** By id, in ascending order. Two voters never share an id. */
export type VoterSet = ReadonlyMap<number, Voter>

/** Supported levels of kraft.version: 0, static voters; 1, voters that can change. */
export const supportedKRaftVersions: KRaftVersionRange = { min: 0, max: 1 }

/** Throws when an id occurs twice. */
export function voterSet(voters: Iterable<Voter>): VoterSet {
  const set = new Map<number, Voter>()
  for (const voter of [...voters].sort((a, b) => a.id - b.id)) {
    if (set.has(voter.id)) throw new Error(`voter ${voter.id} is named twice`)
    set.set(voter.id, voter)
  }
  return set
}

/** Whether `key` is a voter. If the set does not know the voter's directory, the id alone decides. */
export function isVoterOf(voters: VoterSet, key: ReplicaKey): boolean {
  const voter = voters.get(key.id)
  return voter !== undefined && (voter.directoryId === undefined || voter.directoryId === key.directoryId)
}

export const isSameReplica = (one: ReplicaKey, other: ReplicaKey): boolean =>
  one.id === other.id && one.directoryId === other.directoryId

export const majorityOf = (voters: VoterSet): number => Math.floor(voters.size / 2) + 1

/** Adds a voter. Returns undefined if its id is taken, even by a voter with another directory, which must be removed first. */
export const withVoter = (voters: VoterSet, voter: Voter): VoterSet | undefined =>
  voters.has(voter.id) ? undefined : voterSet([...voters.values(), voter])

/** Removes a voter. Returns undefined if `key` is not a voter, or is the only one. */
export function withoutVoter(voters: VoterSet, key: ReplicaKey): VoterSet | undefined {
  const voter = voters.get(key.id)
  if (voter === undefined || !isSameReplica(voter, key) || voters.size === 1) return undefined
  return voterSet([...voters.values()].filter(each => each.id !== key.id))
}

/** Changes the listeners and versions of a voter. Returns undefined when it is not a voter. */
export const withUpdatedVoter = (voters: VoterSet, voter: Voter): VoterSet | undefined =>
  isVoterOf(voters, voter) ? voterSet([...voters.values()].map(each => (each.id === voter.id ? voter : each))) : undefined

/**
 * Whether every majority of one set is sure to overlap every majority of the other, which makes a change safe without joint consensus.
 * That holds if at most one voter was added or removed. Replacing a voter's directory counts as a removal and an addition.
 */
export function doMajoritiesOverlap(one: VoterSet, other: VoterSet): boolean {
  const countOnlyInFirst = (first: VoterSet, second: VoterSet) =>
    [...first.values()].filter(voter => !isVoterOf(second, voter)).length
  return countOnlyInFirst(one, other) + countOnlyInFirst(other, one) <= 1
}

export const supportsKRaftVersion = (voter: Pick<Voter, 'kraftVersions'>, level: number): boolean =>
  level >= voter.kraftVersions.min && level <= voter.kraftVersions.max

export const voterKeys = (voters: VoterSet): ReplicaKey[] =>
  [...voters.values()].map(({ id, directoryId }) => ({ id, directoryId }))

/** Returns the address of the voter's listener with this name, or else of its first listener. */
export const endpointOfVoter = (voter: Voter | undefined, listenerName?: string): Endpoint | undefined => {
  const listener = listenerNamed(voter?.listeners ?? [], listenerName) ?? voter?.listeners[0]
  return listener === undefined ? undefined : { host: listener.host, port: listener.port }
}

export const listenerNamed = (listeners: readonly VoterListener[], name: string | undefined): VoterListener | undefined =>
  listeners.find(listener => listener.name === name)

export const isSameVoter = (one: Voter, other: Voter): boolean =>
  isSameReplica(one, other) &&
  one.kraftVersions.min === other.kraftVersions.min &&
  one.kraftVersions.max === other.kraftVersions.max &&
  one.listeners.length === other.listeners.length &&
  one.listeners.every((listener, index) => isSameListener(listener, other.listeners[index]))

const isSameListener = (one: VoterListener, other: VoterListener | undefined): boolean =>
  one.name === other?.name && one.host === other.host && one.port === other.port

/** Names a replica in log and error messages. */
export const keyText = (key: ReplicaKey): string =>
  key.directoryId === undefined ? `node ${key.id}` : `node ${key.id} (directory ${key.directoryId})`
