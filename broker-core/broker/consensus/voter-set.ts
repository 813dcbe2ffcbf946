import type { Endpoint } from '../../kafka/env/network.ts'

/**
 * Identifies a replica of the metadata log by its node id and the id of the log's directory (KIP-853). A node that lost its disk
 * and comes back empty is another replica, and does not count for what the first one promised.
 */
export interface ReplicaKey {
  readonly id: number
  /** Undefined when unknown: static voters (kraft.version 0), requests of older versions. */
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
  /** The controller listeners; one of them has the same name as those of the other voters. */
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

/** Returns undefined when the id is taken, even by another directory: that one must be removed first. */
export const withVoter = (voters: VoterSet, voter: Voter): VoterSet | undefined =>
  voters.has(voter.id) ? undefined : voterSet([...voters.values(), voter])

/** Returns undefined when it is not a voter, or the last one. */
export function withoutVoter(voters: VoterSet, key: ReplicaKey): VoterSet | undefined {
  const voter = voters.get(key.id)
  if (voter === undefined || !isSameReplica(voter, key) || voters.size === 1) return undefined
  return voterSet([...voters.values()].filter(each => each.id !== key.id))
}

/** Changes the listeners and versions of a voter. Returns undefined when it is not a voter. */
export const withUpdatedVoter = (voters: VoterSet, voter: Voter): VoterSet | undefined =>
  isVoterOf(voters, voter) ? voterSet([...voters.values()].map(each => (each.id === voter.id ? voter : each))) : undefined

/**
 * Whether every majority of one set shares a node with every majority of the other. They may differ by one replica; a replaced
 * directory counts as two. This makes single changes safe without a joint configuration.
 */
export function majoritiesMeet(one: VoterSet, other: VoterSet): boolean {
  const lacks = (from: VoterSet, to: VoterSet) => [...from.values()].filter(voter => !isVoterOf(to, voter)).length
  return lacks(one, other) + lacks(other, one) <= 1
}

export const supportsKRaftVersion = (voter: Pick<Voter, 'kraftVersions'>, level: number): boolean =>
  level >= voter.kraftVersions.min && level <= voter.kraftVersions.max

export const voterKeys = (voters: VoterSet): ReplicaKey[] =>
  [...voters.values()].map(({ id, directoryId }) => ({ id, directoryId }))

/** The address of a voter: of its listener with the same name as ours, otherwise of its first one. */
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

/** For messages: `(id: 1, directoryId: …)`. */
export const keyText = (key: ReplicaKey): string =>
  key.directoryId === undefined ? `node ${key.id}` : `node ${key.id} (directory ${key.directoryId})`
