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
  /** The part that completed the last round. */
  readonly last: ItemOf<N>
}

/** Assembles a list from a stream of changes, and renders once for each round. The list is retained if the stream fails. */
export function useListChanges<N extends ListStream>(
  name: N,
  input: InputOf<N> | null,
  getKey: (row: RowOf<N>) => string,
): { readonly data: WatchedList<N> | undefined; readonly failure: Failure | undefined } {
  const key = JSON.stringify(input)
  const rows = useRef(new Map<string, RowOf<N>>())
  const [cached, setCached] = useState<{ readonly key: string; readonly list: WatchedList<N> }>()
  const add = (last: ItemOf<N>) => {
    const { changed, removed, isWhole } = last as ListChanges<RowOf<N>>
    for (const row of changed) rows.current.set(getKey(row), row)
    for (const gone of removed) rows.current.delete(gone)
    if (isWhole) setCached({ key, list: { rows: new Map(rows.current), last } })
  }
  const { failure } = useStream(name, input, add, () => rows.current.clear())
  return { data: cached?.key === key ? cached.list : undefined, failure }
}
