// A pin remembers the cluster id that a connection found first, so that its clients notice when an address later leads to another
// cluster. Each such finding is recorded as a mismatch.
/** Null for a cluster that reports no id. */
export type ClusterId = string | null

/** An address at which another cluster has answered. */
export interface Mismatch {
  readonly address: string
  readonly expectedId: ClusterId
  readonly foundId: ClusterId
  /** Set if the cluster was replaced as a whole, so that none of its addresses can be trusted. */
  readonly isReplacement: boolean
}

/**
 * The mismatches that the clients of a pin have found. A cluster reveals its id only after authentication, so they share this list to
 * avoid sending their credentials to the wrong cluster again.
 */
export interface Mismatches {
  list(): readonly Mismatch[]
  add(mismatch: Mismatch): void
}

/** At this limit, the oldest mismatch is dropped. */
const mismatchesMax = 1_000

export function createMismatches(initial: readonly Mismatch[] = [], onAdded?: (mismatch: Mismatch) => void): Mismatches {
  let all = initial
  return {
    list: () => all,
    add(mismatch) {
      const isSuperseded = (it: Mismatch) => it.address === mismatch.address && it.expectedId === mismatch.expectedId
      all = [...all.filter(it => !isSuperseded(it)), mismatch].slice(-mismatchesMax)
      onAdded?.(mismatch)
    },
  }
}

/** Returns the reason why a client that expects this cluster must not log in at an address, if there is one. */
export function findMismatch(
  { mismatches }: ClusterPin,
  address: string,
  expectedId: ClusterId | undefined,
): Mismatch | undefined {
  const known = mismatches?.list().filter(it => it.expectedId === expectedId) ?? []
  return known.find(it => it.isReplacement) ?? known.find(it => it.address === address)
}

/** The cluster that several clients have to stay on, such as all clients of a saved connection. */
export interface ClusterPin {
  /** Undefined before the first contact. */
  expectedId(): ClusterId | undefined
  /** Pins the id of the first contact, unless another client was faster. Returns the id that is pinned now. */
  learn(id: ClusterId): ClusterId
  /**
   * Null if mismatches are not remembered. That is so for the local cluster: its id differs for a moment during a reset, and its
   * generated passwords need no protection.
   */
  readonly mismatches: Mismatches | null
  /** Whether a running client switches to the new cluster when `expectedId` changes. By default, it stays on its first one. */
  readonly movesClients?: boolean
  /** A sentence that tells the user how to accept a different cluster. */
  readonly advice: string
}

/** Creates a pin that is kept only in memory. */
export function createInMemoryClusterPin(advice: string, initialId?: ClusterId): ClusterPin {
  let pinnedId = initialId
  return {
    advice,
    mismatches: createMismatches(),
    expectedId: () => pinnedId,
    learn(id) {
      if (pinnedId === undefined) pinnedId = id
      return pinnedId
    },
  }
}

/** A pin as plain data, for another process or thread. */
export interface PinSnapshot {
  readonly id?: ClusterId | undefined
  readonly mismatches?: readonly Mismatch[] | undefined
  readonly advice: string
}

export const pinSnapshot = (pin: ClusterPin): PinSnapshot => ({
  id: pin.expectedId(),
  mismatches: pin.mismatches?.list(),
  advice: pin.advice,
})

/**
 * Recreates a pin in another process or thread. The caller keeps the original pin up to date: `onLearned` has to forward the first
 * cluster id to it, and `mismatches` each new mismatch.
 */
export function remotePin(
  { id, advice }: PinSnapshot,
  onLearned: (id: ClusterId) => void,
  mismatches: Mismatches | null,
): ClusterPin {
  const pin = createInMemoryClusterPin(advice, id)
  return {
    ...pin,
    mismatches,
    learn(foundId) {
      if (pin.expectedId() === undefined) onLearned(foundId)
      return pin.learn(foundId)
    },
  }
}

export const describeClusterId = (id: ClusterId): string => (id === null ? 'a cluster without an id' : `cluster ${id}`)

/** A bootstrap address leads to a different cluster than the pinned one. */
export class ClusterReplacedError extends Error {
  override readonly name = 'ClusterReplaced'
  readonly expectedId: ClusterId
  readonly foundId: ClusterId

  constructor(address: string, expectedId: ClusterId, foundId: ClusterId, advice: string) {
    super(
      `${address} now leads to ${describeClusterId(foundId)} instead of ${describeClusterId(expectedId)}. ` +
        `The cluster was probably recreated, or the address or its tunnel now points somewhere else. ${advice}`,
    )
    this.expectedId = expectedId
    this.foundId = foundId
  }
}
