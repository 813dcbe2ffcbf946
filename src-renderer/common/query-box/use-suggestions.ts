// The autocomplete list of the query box. It suggests fields and values from the loaded records, and from the topic's schemas.
import { useMemo, useState } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { useCall } from '../../bridge/use-call.ts'
import { completeQuery, type Suggestion } from './complete-query.ts'
import { collectFields, type KnownFields, type SchemaExamples } from './known-fields.ts'

/** The topic whose schemas are used for suggestions. */
export interface SchemaSource {
  readonly connection: string
  readonly topic: string
}

export interface Suggestions {
  /** Empty while the list is closed. */
  readonly options: readonly Suggestion[]
  /** -1 until the user moves into the list. */
  readonly activeIndex: number
  /**
   * Opens the list with the completions at the caret. Between two terms, there are none unless `listsAll` is set, which lists all fields.
   */
  readonly open: (text: string, caret: number, listsAll?: boolean) => void
  readonly close: () => void
  readonly move: (step: 1 | -1) => void
}

const closedList = { options: [], activeIndex: -1 }

export function useSuggestions(rows: readonly RecordRow[], source: SchemaSource | undefined): Suggestions {
  const [list, setList] = useState<Pick<Suggestions, 'options' | 'activeIndex'>>(closedList)
  const getFields = useKnownFields(rows, useSchemaExamples(source))
  const { options, activeIndex } = list
  return {
    options,
    activeIndex,
    open: (text, caret, listsAll) => setList({ ...closedList, options: completeQuery(text, caret, getFields(), listsAll) }),
    close: () => setList(closedList),
    move: step => setList({ options, activeIndex: Math.max(-1, Math.min(options.length - 1, activeIndex + step)) }),
  }
}

/** Collects the fields when they are first needed, and not during a render, because Live changes the rows on every frame. */
function useKnownFields(rows: readonly RecordRow[], { key, value }: SchemaExamples): () => KnownFields {
  return useMemo(() => collectOnce(rows, { key, value }), [rows, key, value])
}

function collectOnce(rows: readonly RecordRow[], examples: SchemaExamples): () => KnownFields {
  let fields: KnownFields | undefined
  return () => (fields ??= collectFields(rows, examples))
}

/** Returns an example key and value, generated from the topic's schemas in the registry. */
function useSchemaExamples(source: SchemaSource | undefined): SchemaExamples {
  // `useCall` makes no call while its input is null.
  const topic = source === undefined ? null : { connection: source.connection, topic: source.topic }
  const { data: schemas } = useCall('records.topicSchemas', topic)
  const toRequest = (subject: string | undefined) =>
    topic === null || subject === undefined ? null : { connection: topic.connection, subject }
  const key = useCall('records.sample', toRequest(schemas?.key?.subject))
  const value = useCall('records.sample', toRequest(schemas?.value?.subject))
  return { key: key.data, value: value.data }
}
