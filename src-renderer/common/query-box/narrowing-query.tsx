import { useRef, useState } from 'react'
import { CornerDownLeft } from 'lucide-react'
import type { QueryDraft } from '../../../src-main/shared/query/query-text.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { useScreenKeys } from '../../widgets/input/keys.ts'
import { useDebounced, useLast } from '../../widgets/use-debounced.ts'
import { QueryBox, type QueryBoxProps } from './query-box.tsx'
import { draftToFilter, emptyDraft, type ScanFilter } from './query-draft.ts'
import { texts } from './texts.ts'
import styles from './narrowing-query.module.css'

/** The query of a list that is expensive to load. Typing narrows what is loaded, and Enter loads the list again with the query. */
export interface NarrowingQuery {
  readonly draft: QueryDraft
  /** The query that the list was loaded with. */
  readonly submitted: QueryDraft
  readonly filter: ScanFilter | null
  /** What was typed after the submitted query. It is plain text, so that `user:42` finds such a key. */
  readonly narrowing: QueryDraft
  readonly edit: (draft: QueryDraft) => void
  readonly submit: (draft: QueryDraft) => void
}

const debounceMs = 150
const nothingSubmitted: Pick<NarrowingQuery, 'submitted' | 'filter'> = { submitted: emptyDraft, filter: null }

export function useNarrowingQuery(): NarrowingQuery {
  const timeZone = useTimeZone()
  const [draft, setDraft] = useState(emptyDraft)
  const [{ submitted, filter }, setSubmitted] = useState(nothingSubmitted)
  const submit = (next: QueryDraft) => {
    const compiled = draftToFilter(next, { timeZone, nowMs: Date.now() })
    setDraft(next)
    setSubmitted(compiled === null ? nothingSubmitted : { submitted: { ...next, text: next.text.trim() }, filter: compiled })
  }
  const edit = (next: QueryDraft) => {
    if (filter !== null && next.caseSensitive !== submitted.caseSensitive) return submit(next)
    setDraft(next)
    // A query that is no longer in the box must not keep hiding rows.
    const startsWithSubmitted = `${next.text.trim()} `.startsWith(`${submitted.text} `)
    if (!startsWithSubmitted) setSubmitted(nothingSubmitted)
  }
  const typed = draft.text.trim().slice(submitted.text.length).trim()
  const debounced = useDebounced(typed, debounceMs)
  const settled = useLast(debounced ?? undefined) ?? ''
  const narrowing = { text: typed === '' ? '' : settled, caseSensitive: draft.caseSensitive }
  return { draft, submitted, filter, narrowing, edit, submit }
}

interface NarrowingQueryBoxProps extends Pick<QueryBoxProps, 'label' | 'placeholder' | 'rows' | 'source'> {
  readonly query: NarrowingQuery
}

export function NarrowingQueryBox({ query: { draft, narrowing, edit, submit }, ...box }: NarrowingQueryBoxProps) {
  const input = useRef<HTMLTextAreaElement>(null)
  useScreenKeys([{ key: '/', label: box.label, run: () => input.current?.select() }])
  return (
    <QueryBox
      {...box}
      value={draft}
      onChange={edit}
      onSubmit={() => submit(draft)}
      onClear={() => submit({ ...draft, text: '' })}
      inputRef={input}
    >
      {narrowing.text !== '' && draftToFilter(draft) !== null && (
        <Button className={styles.search} onMouseDown={event => event.preventDefault()} onClick={() => submit(draft)}>
          {texts.search} <CornerDownLeft aria-hidden />
        </Button>
      )}
    </QueryBox>
  )
}
