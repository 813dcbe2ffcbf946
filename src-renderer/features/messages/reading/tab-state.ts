// Remembers the state of each topic's Messages tab, so that it is restored when the user returns to the tab or reloads the page.
// The states are kept in memory, and are written to session storage when the page is closed.
import { routeId } from '../../../navigation/route.ts'
import type { TopicStart } from '../../../navigation/topic-address.ts'
import { tabsMax, useTabs } from '../../../navigation/tabs.ts'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import type { FieldValueFilter } from '../scan/field-filters.ts'
import type { Search } from '../scan/search.ts'
import type { ReadContext } from './read-context.ts'
import type { ReadingPosition } from './row-window.ts'
import { isStartKind, type StartChoice } from '../toolbar/start-choice.ts'

/** The saved view whose columns and decoders a tab uses. */
export interface OpenView {
  readonly name: string
  /** The view's settings, which replace the user's preferences in this tab. The keys are those of the preferences. */
  readonly overrides: Readonly<Record<string, string>>
}

/** The state of a topic's Messages tab. The field names are part of the stored format. */
export interface TabState {
  /** Where reading starts. */
  readonly choice: StartChoice
  readonly partitions: readonly number[] | null
  readonly isolation: ReadContext['isolation']
  /** Whether to show control records, such as transaction markers. */
  readonly showControl: boolean
  readonly search: Search
  readonly fieldFilters?: readonly FieldValueFilter[]
  readonly sorting?: Sorting | null | undefined
  readonly openView?: OpenView | undefined
  readonly selected: { readonly partition: number; readonly offset: number } | null
  /** Whether the record inspector is open for the selected record. */
  readonly isInspecting: boolean
  /** The scroll position. Null for the start or the newest record. */
  readonly position: ReadingPosition | null
}

export interface TopicTab {
  readonly connection: string
  readonly topic: string
  /** The position in the topic at which the tab was opened, if any. A saved state is only restored for the same position. */
  readonly at: TopicStart | undefined
  /** The topic was deleted and created again, so nothing is restored. */
  readonly isRecreated: boolean
}

const storageKey = 'brokerbench.messages'
const toTabId = ({ connection, topic }: Pick<TopicTab, 'connection' | 'topic'>): string =>
  routeId({ kind: 'topic', connection, topic, view: 'messages' })
const serializeStart = ({ at }: Pick<TopicTab, 'at'>): string => JSON.stringify(at ?? null)

interface Entry {
  /** The tab's `at`, as JSON. */
  readonly start: string
  readonly view: TabState
}

/** The states by tab id. There are at most `tabsMax`. */
const tabStates = new Map<string, Entry>(readStoredEntries())
/** The save function of each mounted view. They are called when the page is closed. */
const mountedSavers = new Set<() => void>()

export function findTabState(tab: TopicTab): TabState | undefined {
  const entry = tab.isRecreated ? undefined : tabStates.get(toTabId(tab))
  return entry?.start === serializeStart(tab) ? entry.view : undefined
}

/** Saves the result of `snapshot` when the page is reloaded, and when the view is unmounted. Returns the function to call on unmounting. */
export function autoSaveTabState(tab: Omit<TopicTab, 'isRecreated'>, snapshot: () => TabState): () => void {
  const save = () => {
    const id = toTabId(tab)
    if (useTabs.getState().tabs.some(openTab => openTab.id === id))
      tabStates.set(id, { start: serializeStart(tab), view: snapshot() })
  }
  mountedSavers.add(save)
  return () => {
    mountedSavers.delete(save)
    save()
  }
}

// Forgets the states of closed tabs.
useTabs.subscribe(({ tabs }) => {
  for (const id of tabStates.keys()) if (!tabs.some(tab => tab.id === id)) tabStates.delete(id)
})

globalThis.addEventListener?.('pagehide', () => {
  for (const save of mountedSavers) save()
  try {
    sessionStorage.setItem(storageKey, JSON.stringify([...tabStates]))
  } catch {
    // The browser does not allow storage. Each topic then starts at its newest record again.
  }
})

function readStoredEntries(): [string, Entry][] {
  try {
    const parsed = JSON.parse(sessionStorage.getItem(storageKey) ?? '[]') as [string, Entry][]
    return parsed.filter(([id, entry]) => typeof id === 'string' && isEntry(entry)).slice(-tabsMax)
  } catch {
    return []
  }
}

/** Must be a function declaration, because `tabStates` calls it while this module is being loaded. */
function isEntry({ start, view }: Entry): boolean {
  // Earlier releases stored the search draft with a `kind`. Such an entry is ignored, and its search is restored from the URL instead.
  const hasCurrentDraftFormat = typeof view.search.draft.text === 'string' && !('kind' in view.search.draft)
  return typeof start === 'string' && isStartKind(view.choice.kind) && hasCurrentDraftFormat
}
