import { type ReactNode, useState } from 'react'
import type { SavedFileState, SavedView } from '../../../../src-main/contract/calls/saved.ts'
import { searchToView } from '../../../../src-main/shared/fields/saved-view.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { decoderTitle } from '../../../common/decoders/decoder-choice.ts'
import { NameDialog } from '../../../common/name-dialog.tsx'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Checkbox } from '../../../widgets/controls/fields.tsx'
import { Facts } from '../../../widgets/layout/layout.tsx'
import { useNow } from '../../../widgets/display/states.tsx'
import { toast } from '../../../widgets/dialogs/toasts.ts'
import { filterText } from '../scan/filter-draft.ts'
import { readReleasedLink } from '../scan/released-drafts.ts'
import { shortenLabel } from '../scan/search-history.ts'
import { texts as pageTexts } from '../texts.ts'
import { partitionsText } from '../toolbar/partition-list.ts'
import { positionText, type StartChoice } from '../toolbar/start-choice.ts'
import type { ColumnsInView } from '../toolbar/view-menu.tsx'
import type { Messages } from '../use-messages.ts'
import { useOpenView } from './open-view.tsx'
import { texts } from './texts.ts'
import { summarizeView } from './view-route.ts'
import { pageToView } from './view-state.ts'

const words = texts.save

interface SaveViewDialogProps {
  readonly file: SavedFileState
  readonly messages: Messages
  readonly columns: ColumnsInView | null
  readonly onClose: () => void
}

export function SaveViewDialog({ file, messages, columns, onClose }: SaveViewDialogProps) {
  const [openView, setOpenView] = useOpenView()
  const [isOnlyQuery, setOnlyQuery] = useState(false)
  const fullView = describePage(messages, columns)
  const view = isOnlyQuery ? searchToView(fullView) : fullView
  const find = (name: string) => file.views.find(saved => saved.name === name)
  const save = async (name: string) => {
    await bridge.call('saved.changeView', { before: find(name) ?? null, after: { ...view, name } })
    if (openView !== undefined && !isOnlyQuery) setOpenView({ ...openView, name })
    toast({ level: 'info', title: words.saved(name), detail: file.path })
  }
  const describeReplacement = (name: string) => {
    const replaced = find(name)
    return replaced && { action: words.replace, hint: words.replaces(shortenLabel(summarizeView(replaced))) }
  }
  const { fieldFilters, search } = messages.searching
  const linkedFilter = readReleasedLink(search.linked)
  const unsavedFilters = linkedFilter === null ? fieldFilters : [linkedFilter, ...fieldFilters]
  const leftOut = unsavedFilters.map(filterText)
  // Release 0.3.0 can read a shared file only while all of its views are plain searches.
  const needsNewFormat = file.isChosen && !isOnlyQuery && file.views.length === file.searches.length
  return (
    <NameDialog
      title={words.title}
      initial={openView?.name ?? ''}
      describeReplacement={describeReplacement}
      run={save}
      onClose={onClose}
    >
      <Summary view={view} choice={messages.reading.choice} />
      {fullView.query !== '' && <Checkbox label={words.onlyQuery} checked={isOnlyQuery} onChange={setOnlyQuery} />}
      {leftOut.length > 0 && <p className="warn">{words.leftOut(leftOut.join(', '))}</p>}
      {needsNewFormat && <p className="muted">{words.newFormat}</p>}
    </NameDialog>
  )
}

function describePage({ context, reading, searching, loaded, fields }: Messages, columns: ColumnsInView | null) {
  // Without rows, the automatic columns are not known.
  const hasColumns = columns !== null && (loaded.length > 0 || fields.length > 0 || columns.choice.layout.isComplete === true)
  return pageToView({
    ...reading,
    topic: context.topic,
    search: searching.search,
    decoders: { key: context.keyDecoder, value: context.valueDecoder },
    columnIds: hasColumns ? columns.choice.shown.map(({ id }) => id) : null,
  })
}

/** Lists what will be saved. */
function Summary({ view, choice }: { readonly view: SavedView; readonly choice: StartChoice }) {
  const { topic, partitions, isolation, query, caseSensitive, columns, order, keyDecoder, valueDecoder } = view
  const range = useRangeText(view, choice)
  const join = (...parts: readonly (string | false)[]) => parts.filter(Boolean).join(', ')
  const records = join(
    partitions !== null && partitionsText(partitions),
    isolation !== 'read-committed' && pageTexts.view.uncommitted,
  )
  const decoders = join(
    valueDecoder !== 'auto' && decoderTitle(valueDecoder),
    keyDecoder !== 'auto' && pageTexts.view.keyAs(decoderTitle(keyDecoder)),
  )
  const facts: (readonly [string, ReactNode])[] = [
    [words.topic, topic ?? texts.menu.anyTopic],
    [words.range, topic !== null && range],
    [words.records, records],
    [words.query, query !== '' && caseSensitive ? words.matchingCase(query) : query],
    [words.columns, columns?.join(', ')],
    [words.order, order && words.orderBy(order.by, order.descending)],
    [words.decoders, decoders],
  ]
  return <Facts facts={facts.filter(([, value]) => Boolean(value))} />
}

/** A time that is saved as typed is also shown as typed, so that the user sees whether it is relative. */
function useRangeText({ from, until }: SavedView, choice: StartChoice): string {
  const position = positionText(choice.kind === 'live' ? { ...choice, kind: 'newest' } : choice, useTimeZone(), useNow(60_000))
  const isTyped = Object.values(choice.typedTimes ?? {}).some(text => text === from || text === until)
  if (!isTyped) return position
  if (from === null) return words.until(until ?? '')
  return until === null ? words.from(from) : pageTexts.toolbar.range(from, until)
}
