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
  /** The record or time that the tab's link points to, if any. A saved state is only restored for a link with the same target. */
  readonly at: TopicStart | undefined
  /** The topic was deleted and created again, so nothing is restored. */
  readonly isRecreated: boolean
}

const storageKey = 'brokerbench.messages'
const toTabId = ({ connection, topic }: Pick<TopicTab, 'connection' | 'topic'>): string =>
  routeId({ kind: 'topic', connection, topic, view: 'messages' })
const serializeStart = ({ at }: Pick<TopicTab, 'at'>): string => JSON.stringify(at ?? null)

interface Entry {
  /** The target of the tab's link (`TopicTab.at`), as JSON. */
  readonly start: string
  readonly view: TabState
}

/** The states by tab id. There are at most `tabsMax`. */
const tabStates = new Map<string, Entry>(readStoredEntries())
/** The save function of each mounted Messages tab. They are called when the page is closed or reloaded. */
const mountedSavers = new Set<() => void>()

export function findTabState(tab: TopicTab): TabState | undefined {
  const entry = tab.isRecreated ? undefined : tabStates.get(toTabId(tab))
  return entry?.start === serializeStart(tab) ? entry.view : undefined
}

/** Saves the tab's state when the page is closed or reloaded. Returns a function to call on unmounting, which saves it a last time. */
export function autoSaveTabState(tab: Omit<TopicTab, 'isRecreated'>, getState: () => TabState): () => void {
  const save = () => {
    const id = toTabId(tab)
    const isStillOpen = useTabs.getState().tabs.some(openTab => openTab.id === id)
    if (isStillOpen) tabStates.set(id, { start: serializeStart(tab), view: getState() })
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
  // The draft is what is typed in the search box. Earlier releases stored it with a `kind`. Such an entry is ignored, and its search is
  // restored from the URL instead.
  const hasCurrentDraftFormat = typeof view.search.draft.text === 'string' && !('kind' in view.search.draft)
  return typeof start === 'string' && isStartKind(view.choice.kind) && hasCurrentDraftFormat
}
