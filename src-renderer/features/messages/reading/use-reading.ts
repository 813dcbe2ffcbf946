import { useMemo } from 'react'
import { useChosenDecoders, useDecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import { clearScan, pagesField, scanField } from '../scan/scan-runs.ts'
import { isChoiceFromNewest, isRange, openRange, readFromEnd, resolveRange, type StartChoice } from '../toolbar/start-choice.ts'
import type { ListContext, ListSource } from './read-context.ts'
import type { ListProps, ListState } from './list-state.ts'
import { useFieldHandle } from '../../../tab-state/tab-state.ts'
import { isSameData } from '../../../tab-state/same-data.ts'
import { clampToLaunch } from '../../../common/query-box/query-draft.ts'
import { activeSearch } from '../scan/search.ts'

/** `choice` is where reading starts, and `showControl` includes control records such as transaction markers. */
type ReadingChoices = Pick<ListState, 'choice' | 'partitions' | 'isolation' | 'showControl'>

export interface MessageReading extends ReadingChoices {
  /** The choices as the main process needs them: with the decoders, and with relative times resolved. */
  readonly context: ListContext
  /** Restarts reading and searching even if nothing changed, which advances relative ranges such as the last hour. Returns `chosenAtMs`. */
  readonly change: (choices: Partial<ReadingChoices>) => number
  /** Changes the range, and keeps the direction. It switches Live off, which would scroll away from the range. */
  readonly chooseRange: (choice: StartChoice) => void
  /** The direction of time in the list. While it is sorted by another column, the one to which it will return. */
  readonly isNewestFirst: boolean
  /** Changes the direction, and keeps the range. The list is read again from its new top. */
  readonly chooseDirection: (direction: { readonly isNewestFirst: boolean }) => void
  /** Reads the list again from one of its ends, and keeps both the range and the direction. */
  readonly jumpTo: (edge: 'start' | 'end') => void
  /** Starts an empty list. Without a `liveStart`, that is looked up. */
  readonly clear: (start: Pick<ListState, 'liveStart' | 'clearedAt'>) => void
  /** The order that the user chose. Null for the default: by time, and descending only if it is read from the newest record. */
  readonly sorting: Sorting | null
  /** Unlike `change`, this does not restart reading. */
  readonly setSorting: (sorting: Sorting | null) => void
  readonly isLive: boolean
  readonly setLive: (isLive: boolean) => void
  readonly muted: readonly string[]
  readonly setMuted: (topics: readonly string[]) => void
  /** Reads the list again, because this topic's offsets now belong to other records. */
  readonly forgetLog: (topic: string) => void
}

const noTopics: readonly string[] = []

/** The range to read while the chosen one is incomplete. */
const newestRecords = { start: { kind: 'newest' }, untilMs: null } as const

/** What the user has chosen in the Messages toolbar: where to start reading, which records to include, and their order. */
export function useReading(source: ListSource, { list, changeList }: ListProps): MessageReading {
  const { partitions, isolation, showControl, sorting = null, isLive = false, muted = noTopics } = list
  const isSetSearch = 'topics' in source && (activeSearch(list.search) !== null || list.fieldFilters.length > 0)
  const startsAtOldest = isSetSearch && list.choice.kind === 'newest' && list.searchesNewestFirst !== true
  const shownChoice = useMemo(
    (): StartChoice => (startsAtOldest ? { ...list.choice, kind: 'oldest' } : list.choice),
    [startsAtOldest, list.choice],
  )
  const context = useListContext(source, { ...list, choice: shownChoice })
  const scanHandle = useFieldHandle(scanField)
  const pagesHandle = useFieldHandle(pagesField)
  return useMemo((): MessageReading => {
    const change = (choices: Partial<ReadingChoices>) => {
      // The matches belong to the old choices.
      clearScan(scanHandle)
      clearScan(pagesHandle)
      const isNewestRequested = isSetSearch && choices.choice?.kind === 'newest' && shownChoice.kind !== 'live'
      const chosenAtMs = Date.now()
      changeList(({ choice, liveStart, isInspecting, selected }) => ({
        ...choices,
        ...(choices.choice && {
          searchesNewestFirst: isNewestRequested || undefined,
          isLive: choices.choice.kind === 'live',
          clearedAt: undefined,
        }),
        // A cleared list stays cleared.
        liveStart: choice.kind === 'live' && choices.choice === undefined ? liveStart : undefined,
        chosenAtMs,
        selected: isInspecting ? selected : null,
      }))
      return chosenAtMs
    }
    const isNewestFirst = sorting?.column === 'time' ? sorting.descending : isChoiceFromNewest(shownChoice)
    const readFrom = (fromNewest: boolean, descending: boolean) => {
      const choice = readFromEnd(shownChoice, { fromNewest })
      change({ choice })
      // Any order but that of a newly opened topic outlasts the next seek.
      changeList({ sorting: choice.kind === 'newest' && descending ? null : { column: 'time', descending } })
    }
    return {
      choice: shownChoice,
      partitions,
      isolation,
      showControl,
      sorting,
      context,
      change,
      chooseRange: next =>
        change({ choice: openRange(next, { isNewestFirst }), partitions: choosePartitions(shownChoice, next, partitions) }),
      isNewestFirst,
      chooseDirection: direction => readFrom(direction.isNewestFirst, direction.isNewestFirst),
      jumpTo: edge => readFrom(edge === 'end', isNewestFirst),
      clear(start) {
        change({ choice: { ...shownChoice, kind: 'live' } })
        changeList(start)
      },
      setSorting: next => changeList({ sorting: next }),
      isLive,
      setLive: next => changeList({ isLive: next }),
      muted,
      setMuted: next => changeList({ muted: next }),
      forgetLog(topic) {
        change({})
        changeList(({ liveStart }) => ({
          liveStart: liveStart && { topicId: null, offsets: liveStart.offsets.filter(it => (it.topic ?? topic) !== topic) },
          selected: null,
          isInspecting: false,
        }))
      },
    }
  }, [
    shownChoice,
    isSetSearch,
    partitions,
    isolation,
    showControl,
    sorting,
    isLive,
    muted,
    context,
    scanHandle,
    pagesHandle,
    changeList,
  ])
}

function listNamedPartitions({ kind, offset, record }: StartChoice): number[] | null {
  if (kind === 'record') return record && [record.partition]
  return kind === 'offset' && offset.kind === 'offsets' ? offset.offsets.map(it => it.partition).sort((a, b) => a - b) : null
}

/** Offsets for some partitions list only those, until the user leaves offsets behind. */
function choosePartitions(
  previous: StartChoice,
  next: StartChoice,
  partitions: ListState['partitions'],
): ListState['partitions'] {
  if (next.kind === 'offset') return listNamedPartitions(next) ?? partitions
  return isSameData(listNamedPartitions(previous), partitions) ? null : partitions
}

function useListContext(source: ListSource, { choice, chosenAtMs, partitions, isolation }: ListState): ListContext {
  const { connection } = source
  const [topic, topics] = 'topics' in source ? ['', source.topics] : [source.topic, null]
  const [{ key: keyDecoder, value: valueDecoder }] = useDecoderChoices(connection, topic)
  const decoders = useChosenDecoders(topics && connection)
  return useMemo(() => {
    const { start, untilMs } = resolveRange(choice, clampToLaunch(chosenAtMs)) ?? newestRecords
    const range = { start, untilMs, ...(isRange(choice) && choice.fromNewest === true && { fromNewest: true }) }
    return topics === null
      ? { connection, topic, partitions, isolation, keyDecoder, valueDecoder, ...range }
      : { connection, topics, partitions: null, isolation, decoders, ...range }
  }, [connection, topic, topics, partitions, isolation, keyDecoder, valueDecoder, decoders, choice, chosenAtMs])
}
