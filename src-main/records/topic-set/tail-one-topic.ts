import type { ParsedOf } from '../../contract/contract.ts'
import type { SetTailItem, TailItem } from '../../contract/views/search.ts'

const partitionsMax = 500_000

type SetRequest = ParsedOf<'topicSet.tail'>

/** Serves `records.tail` with the tail of a set. Its `from` and `next` have one offset for each followed partition, in ascending order. */
export async function* tailOneTopic(
  { topic, keyDecoder, valueDecoder, from, ...request }: ParsedOf<'records.tail'>,
  tailSet: (request: SetRequest) => AsyncIterable<SetTailItem>,
): AsyncGenerator<TailItem, void> {
  const selected = request.partitions && [...new Set(request.partitions)].sort((a, b) => a - b)
  const items = tailSet({
    ...request,
    topics: { kind: 'names', names: [topic] },
    decoders: [{ topic, keyDecoder, valueDecoder }],
    isInSet: false,
    muted: [],
    from: from && [{ topic, topicId: null, offsets: selected === null ? from : indexByPartition(from, selected) }],
  })
  let partitions: readonly number[] = []
  let offsets: readonly (number | null)[] = []
  let lastNotices = ''
  const listOffsets = () => partitions.map(partition => offsets[partition] ?? 0)
  for await (const item of items) {
    if (item.kind === 'failure') {
      yield item
      continue
    }
    const latestOffsets = (item.kind === 'ready' ? item.from : item.next)[0]?.offsets ?? offsets
    if (item.kind === 'ready') offsets = latestOffsets
    const latestPartitions = selected ?? [...latestOffsets.keys()]
    // `ready` comes first, and again before the rows of new partitions, but not after a worker's crash.
    if (latestPartitions.length > partitions.length) {
      partitions = latestPartitions
      yield { kind: 'ready', partitions, from: listOffsets() }
    }
    offsets = latestOffsets
    if (item.kind !== 'rows') continue
    // Unlike a set's tail, this one sends no item just because its positions have moved.
    const notices = JSON.stringify([item.coverage, item.explanation])
    if (item.seen > 0 || item.settled.length > 0 || notices !== lastNotices) yield { ...item, next: listOffsets() }
    lastNotices = notices
  }
}

function indexByPartition(from: readonly number[], partitions: readonly number[]): (number | null)[] {
  const offsets = new Map(partitions.map((partition, index) => [partition, from[index] ?? 0]))
  // The tail rejects a partition that doesn't exist, but only after this list has been allocated.
  const length = Math.min((partitions.at(-1) ?? 0) + 1, partitionsMax)
  return Array.from({ length }, (_, partition) => offsets.get(partition) ?? null)
}
