// Keeps a list up to date from a stream of changes. The changed and removed rows of one poll of the cluster may arrive in several
// stream items. The list is rendered only after the poll's last item.
import { useRef, useState } from 'react'
import type { InputOf, ItemOf } from '../../../../src-main/contract/contract.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { ConsumerRow, ListChanges, TopicLag } from '../../../../src-main/contract/views/topics.ts'
import { useStream } from '../../../bridge/use-stream.ts'

interface RowsByStream {
  'topics.watchLags': TopicLag
  'topics.watchConsumers': ConsumerRow
}
type ListStream = keyof RowsByStream
type RowOf<N extends ListStream> = RowsByStream[N]

export interface WatchedList<N extends ListStream> {
  /** Unchanged rows keep their identity. */
  readonly rows: ReadonlyMap<string, RowOf<N>>
  /** The last item of the latest poll. It has the data that applies to the whole list, such as the time of the poll. */
  readonly latestPoll: ItemOf<N>
}

/** Assembles a list from a stream of changes, and renders once for each poll. The list is retained if the stream fails. */
export function useListChanges<N extends ListStream>(
  name: N,
  input: InputOf<N> | null,
  getKey: (row: RowOf<N>) => string,
): { readonly data: WatchedList<N> | undefined; readonly failure: Failure | undefined } {
  const inputKey = JSON.stringify(input)
  const rows = useRef(new Map<string, RowOf<N>>())
  const [cached, setCached] = useState<{ readonly key: string; readonly list: WatchedList<N> }>()
  const applyItem = (item: ItemOf<N>) => {
    const { changed, removed, isWhole: isLastOfPoll } = item as ListChanges<RowOf<N>>
    for (const row of changed) rows.current.set(getKey(row), row)
    for (const removedKey of removed) rows.current.delete(removedKey)
    if (isLastOfPoll) setCached({ key: inputKey, list: { rows: new Map(rows.current), latestPoll: item } })
  }
  // A reopened stream sends all rows again.
  const clearRows = () => rows.current.clear()
  const { failure } = useStream(name, input, applyItem, clearRows)
  // After the input has changed, the cached list belongs to the previous input.
  return { data: cached?.key === inputKey ? cached.list : undefined, failure }
}
