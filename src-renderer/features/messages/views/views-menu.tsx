import { useState } from 'react'
import { Bookmark } from 'lucide-react'
import type { AnySavedView } from '../../../../src-main/contract/calls/saved.ts'
import { useLatest } from '../../../bridge/use-stream.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { Button, IconButton } from '../../../widgets/controls/button.tsx'
import { Menu, type MenuEntry } from '../../../widgets/controls/menu.tsx'
import { isPinnedTo, shortenLabel, toTopicKey, useSearchHistory } from '../scan/search-history.ts'
import { canSearch } from '../scan/search.ts'
import type { ColumnsInView } from '../toolbar/view-menu.tsx'
import type { Messages } from '../use-messages.ts'
import { ManageDialog } from './manage-dialog.tsx'
import { useOpenView } from './open-view.tsx'
import { SaveViewDialog } from './save-dialog.tsx'
import { texts } from './texts.ts'
import { type OpenTopic, summarizeView, toViewRoute, isForAnyTopic, opensOnPage } from './view-route.ts'
import styles from './views.module.css'
import { listAllViews } from '../../../../src-main/shared/fields/saved-view.ts'
import { toListName } from '../reading/read-context.ts'

const words = texts.menu

interface ViewsMenuProps {
  readonly page: OpenTopic
  /** The state of the topic's message list, such as its search and its sorting. */
  readonly messages: Messages
  readonly columns: ColumnsInView | null
}

/** A view is a saved query with its columns and decoders. This menu opens, saves and manages views, and its button names the open one. */
export function ViewsMenu({ page, messages, columns }: ViewsMenuProps) {
  // Watches the file that stores the saved views, which needs no input. `file` is undefined until it has been read.
  const file = useLatest('saved.watch', undefined).data
  const [openView, setOpenView] = useOpenView()
  const [dialog, setDialog] = useState<'save' | 'manage' | null>(null)
  const views = file === undefined ? [] : listAllViews(file)
  const viewEntries = useViewEntries(views, page)
  // The query as it is typed in the search box, submitted or not.
  const { draft } = messages.searching.search
  const invalidQueryReason = draft.text.trim() === '' || canSearch(draft) ? undefined : words.invalidQuery
  const closeView = () => {
    setOpenView(undefined)
    messages.reading.setSorting(null)
  }
  const entries: MenuEntry[] = [
    ...(file?.problem ? [{ label: words.unreadable, run: () => openPage({ kind: 'settings' }) }] : []),
    { label: words.save, disabledReason: file?.problem ?? invalidQueryReason, run: () => setDialog('save') },
    ...(views.length === 0 ? [] : [{ label: words.manage, run: () => setDialog('manage') }]),
    ...(openView === undefined ? [] : [{ label: words.close(openView.name), hint: words.closeHint, run: closeView }]),
    ...viewEntries,
  ]
  const closeDialog = () => setDialog(null)
  return (
    <>
      <Menu entries={entries} align="end">
        {openView === undefined ? (
          <IconButton label={words.name} tone="plain">
            <Bookmark aria-hidden />
          </IconButton>
        ) : (
          <Button className={styles.open} aria-label={words.nameWith(openView.name)} title={words.openHint(openView.name)}>
            <Bookmark aria-hidden fill="currentColor" />
            <span className="cut">{openView.name}</span>
          </Button>
        )}
      </Menu>
      {file && dialog === 'save' && <SaveViewDialog file={file} messages={messages} columns={columns} onClose={closeDialog} />}
      {file && dialog === 'manage' && <ManageDialog file={file} page={page} onClose={closeDialog} />}
    </>
  )
}

/** Lists the views of this topic, and then the generic ones, which have no topic. The views of other topics go into a submenu. */
function useViewEntries(views: readonly AnySavedView[], page: OpenTopic): MenuEntry[] {
  const [history] = useSearchHistory()
  if (views.length === 0) return []
  const appliesHere = (view: AnySavedView) => opensOnPage(view, page)
  // Earlier releases let the user pin a saved query to a topic. Such a generic view is sorted among the topic's own views.
  const topicKey = toTopicKey(page.connection, toListName(page))
  const isPinnedHere = (view: AnySavedView) => isPinnedTo(history, view.name, topicKey)
  const rank = (view: AnySavedView) => (isForAnyTopic(view) && !isPinnedHere(view) ? 1 : 0)
  const toEntry = (view: AnySavedView): MenuEntry => ({
    label: view.name,
    hint: shortenLabel(appliesHere(view) && !isForAnyTopic(view) ? view.query : summarizeView(view)),
    run: () => openPage(toViewRoute(view, page)),
  })
  const sortedViews = views.toSorted((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name))
  const otherTopicEntries = sortedViews.filter(view => !appliesHere(view)).map(toEntry)
  const submenu =
    otherTopicEntries.length === 0 ? [] : [{ kind: 'group', label: words.others, entries: otherTopicEntries } as const]
  return [{ kind: 'separator' }, ...sortedViews.filter(appliesHere).map(toEntry), ...submenu]
}
