import { type ClipboardEvent, useState } from 'react'
import type { Suggestions } from '../../../common/query-box/use-suggestions.ts'
import { describeSeekProblems, type SeekAction, useSeekActions } from '../../../common/seek/use-seek-actions.ts'
import type { ListSource } from '../reading/read-context.ts'
import { texts } from './texts.ts'

interface SearchBox {
  readonly search: () => void
  readonly clear: () => void
}

interface PasteOffers {
  readonly onPaste: (event: ClipboardEvent<HTMLTextAreaElement>) => void
  /** Call this for every edit, including the one that a paste causes. */
  readonly onEdit: () => void
  readonly offers: Suggestions | undefined
}

interface Paste {
  /** With its line breaks, and longer than the box allows. */
  readonly text: string
  readonly nowMs: number
  readonly isInserted: boolean
  readonly activeIndex: number
}

/** Offers the records or the time that a pasted text names. Typed text is always a query, such as `partition:3 offset:412`. */
export function usePasteOffers(source: ListSource, box: SearchBox): PasteOffers {
  const [paste, setPaste] = useState<Paste | null>(null)
  const { text = '', nowMs = 0, activeIndex = 0 } = paste ?? {}
  const defaultTopic = 'topic' in source ? source.topic : undefined
  const { records, alternatives, time, problems } = useSeekActions(paste && source.connection, { text, defaultTopic, nowMs })
  const close = () => setPaste(null)
  const toOption = (label: string, example: string | undefined, run: () => void) => ({
    label,
    example,
    text,
    caret: 0,
    run() {
      close()
      run()
    },
  })
  const toSeekOption = ({ label, hint, run }: SeekAction) =>
    toOption(label, hint, () => {
      // Back must not return to a list that the text has filtered.
      box.clear()
      run()
    })
  // Records can contain a time, so the search comes before it.
  const options = [
    ...records.map(toSeekOption),
    toOption(texts.scan.searchForText, problems.length > 0 ? describeSeekProblems(problems) : undefined, box.search),
    ...[...alternatives, ...(time === undefined ? [] : [time])].map(toSeekOption),
  ]
  const move = (step: number) =>
    setPaste(paste && { ...paste, activeIndex: Math.max(0, Math.min(options.length - 1, activeIndex + step)) })
  return {
    onPaste({ currentTarget: input, clipboardData }) {
      const replacesAll = input.selectionEnd - input.selectionStart === input.value.length
      setPaste(replacesAll ? { text: clipboardData.getData('text'), nowMs: Date.now(), isInserted: false, activeIndex: 0 } : null)
    },
    onEdit: () => setPaste(before => (before?.isInserted === false ? { ...before, isInserted: true } : null)),
    offers: options.length > 1 || problems.length > 0 ? { options, activeIndex, move, close, open: close } : undefined,
  }
}
