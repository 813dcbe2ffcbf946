/** A replica that a consumer in a rack may prefer (KIP-392). */
export interface ReadableReplica {
  readonly brokerId: number
  readonly rack: string | null
  readonly isInSync: boolean
  readonly logStartOffset: number
  readonly logEndOffset: number
}

/**
 * Returns the broker id of the follower that a consumer should fetch from (FF-02). Of the in-sync followers in the consumer's rack that
 * contain the fetch offset, that is the one with the highest log end offset. Returns undefined if the consumer should stay with the
 * leader: it has no rack, the leader is in its rack, or no follower qualifies.
 */
export function preferredReplica(
  client: { readonly rack: string; readonly fetchOffset: number },
  leader: { readonly rack: string | null },
  followers: Iterable<ReadableReplica>,
): number | undefined {
  if (client.rack === '' || leader.rack === client.rack) return undefined
  let best: ReadableReplica | undefined
  for (const follower of followers) {
    const holdsOffset = follower.logStartOffset <= client.fetchOffset && client.fetchOffset <= follower.logEndOffset
    if (follower.rack !== client.rack || !follower.isInSync || !holdsOffset) continue
    if (best === undefined || follower.logEndOffset > best.logEndOffset) best = follower
  }
  return best?.brokerId
}
