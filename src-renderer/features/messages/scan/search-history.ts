// Keeps the user's recent searches in the preferences. The field names in this file are part of the stored format.
import { isObject } from '../../../../src-main/shared/json/is-object.ts'
import type { QueryDraft } from '../../../../src-main/shared/query/query-text.ts'
import { useRemembered } from '../../../preferences/use-remembered.ts'
import { isSameDraft } from '../../../common/query-box/query-draft.ts'

interface StoredQuery {
  readonly query: string
  readonly caseSensitive: boolean
}

/** Releases up to 0.3.0 could pin a saved search to a topic. The topic's menu still lists its pinned searches first. */
interface Pin {
  readonly name: string
  /** Identifies both the connection and the topic. */
  readonly topic: string
}

interface RecentSearch extends StoredQuery {
  /** Identifies both the connection and the topic. */
  readonly topic: string
}

/** This data is private to the user, unlike the saved views, which are in a file that a team may share. */
export interface SearchHistory {
  /** Both lists have the latest entry first. */
  readonly pins: readonly Pin[]
  readonly recent: readonly RecentSearch[]
}

export const toTopicKey = (connection: string, topic: string): string => `${connection} ${topic}`

export const historyKey = 'scan.history'
export const noHistory: SearchHistory = { pins: [], recent: [] }
const pinsMax = 200
const recentMax = 40
const recentShownMax = 8
/** The preferences store at most 64 KiB per key. */
const charsMax = 60_000

const toDraft = ({ query, caseSensitive }: StoredQuery): QueryDraft => ({ text: query, caseSensitive })
const toStored = ({ text, caseSensitive }: QueryDraft): StoredQuery => ({ query: text.trim(), caseSensitive })

export const isSearchHistory = (value: unknown): value is SearchHistory =>
  isObject(value) &&
  Array.isArray(value.pins) &&
  value.pins.every(isPin) &&
  Array.isArray(value.recent) &&
  value.recent.every(isRecent)

const isPin = (value: unknown): value is Pin =>
  isObject(value) && typeof value.name === 'string' && typeof value.topic === 'string'

const isRecent = (value: unknown): value is RecentSearch =>
  isObject(value) &&
  typeof value.query === 'string' &&
  typeof value.caseSensitive === 'boolean' &&
  typeof value.topic === 'string'

/** Drops the oldest recent searches, then the oldest pins, until everything fits. */
export function trimToLimits(history: SearchHistory): SearchHistory {
  let pins = history.pins.slice(0, pinsMax)
  let recent = history.recent.slice(0, recentMax)
  while (JSON.stringify({ pins, recent }).length > charsMax) {
    if (recent.length > 0) recent = recent.slice(0, -1)
    else pins = pins.slice(0, -1)
  }
  return { pins, recent }
}

/** A search that was used before moves to the front. */
export function withRecentSearch(history: SearchHistory, topic: string, draft: QueryDraft): SearchHistory {
  const otherSearches = history.recent.filter(search => search.topic !== topic || !isSameDraft(toDraft(search), draft))
  return trimToLimits({ ...history, recent: [{ topic, ...toStored(draft) }, ...otherSearches] })
}

export const listRecentSearches = (history: SearchHistory, topic: string): readonly QueryDraft[] =>
  history.recent
    .filter(search => search.topic === topic)
    .slice(0, recentShownMax)
    .map(toDraft)

const labelCharsMax = 70
export const shortenLabel = (text: string): string =>
  text.length > labelCharsMax ? `${text.slice(0, labelCharsMax - 1)}…` : text

export const isPinnedTo = ({ pins }: SearchHistory, name: string, topic: string): boolean =>
  pins.some(pin => pin.name === name && pin.topic === topic)

export const useSearchHistory = () => useRemembered(historyKey, noHistory, isSearchHistory)
