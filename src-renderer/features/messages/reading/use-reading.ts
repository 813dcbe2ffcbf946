import { useMemo } from 'react'
import { useChosenDecoders, useDecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import { clearScan, pagesField, scanField } from '../scan/scan-runs.ts'
import { resolveRange, type StartChoice } from '../toolbar/start-choice.ts'
import type { ListContext, ListSource } from './read-context.ts'
import type { ListProps, ListState } from './list-state.ts'
import { useFieldHandle } from '../../../tab-state/tab-state.ts'
import { clampToLaunch } from '../../../common/query-box/query-draft.ts'
import { activeSearch } from '../scan/search.ts'

/** `choice` is where reading starts, and `showControl` includes control records such as transaction markers. */
type ReadingChoices = Pick<ListState, 'choice' | 'partitions' | 'isolation' | 'showControl'>

export interface MessageReading extends ReadingChoices {
  /** The choices as the main process needs them: with the decoders, and with relative times resolved. */
  readonly context: ListContext
  /** Restarts reading and searching even if nothing changed, which advances relative ranges such as the last hour. */
  readonly change: (choices: Partial<ReadingChoices>) => void
  /** Changes where reading starts. Live stays on only for the choice `live`, because it would scroll away from any other. */
  readonly choose: (choice: StartChoice) => void
  /** Starts an empty list. Without a `liveStart`, that is looked up. */
  readonly clear: (start: Pick<ListState, 'liveStart' | 'clearedAt'>) => void
  /** The order that the user chose. Null for the default: by time, and descending only if reading starts at the newest record. */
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
      changeList(({ choice, liveStart, isInspecting, selected }) => ({
        ...choices,
        ...(choices.choice && {
          searchesNewestFirst: isNewestRequested || undefined,
          isLive: choices.choice.kind === 'live',
          clearedAt: undefined,
        }),
        // A cleared list stays cleared.
        liveStart: choice.kind === 'live' && choices.choice === undefined ? liveStart : undefined,
        chosenAtMs: Date.now(),
        selected: isInspecting ? selected : null,
      }))
    }
    return {
      choice: shownChoice,
      partitions,
      isolation,
      showControl,
      sorting,
      context,
      change,
      choose: next => change(next === shownChoice ? {} : { choice: next, ...selectNamedPartitions(next) }),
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

/** Offsets for some partitions list only those. */
const selectNamedPartitions = ({ kind, offset }: StartChoice): Pick<Partial<ReadingChoices>, 'partitions'> =>
  kind === 'offset' && offset.kind === 'offsets'
    ? { partitions: offset.offsets.map(it => it.partition).sort((a, b) => a - b) }
    : {}

function useListContext(source: ListSource, { choice, chosenAtMs, partitions, isolation }: ListState): ListContext {
  const { connection } = source
  const [topic, topics] = 'topics' in source ? ['', source.topics] : [source.topic, null]
  const [{ key: keyDecoder, value: valueDecoder }] = useDecoderChoices(connection, topic)
  const decoders = useChosenDecoders(topics && connection)
  return useMemo(() => {
    const { start, untilMs } = resolveRange(choice, clampToLaunch(chosenAtMs)) ?? newestRecords
    return topics === null
      ? { connection, topic, partitions, isolation, keyDecoder, valueDecoder, start, untilMs }
      : { connection, topics, partitions: null, isolation, decoders, start, untilMs }
  }, [connection, topic, topics, partitions, isolation, keyDecoder, valueDecoder, decoders, choice, chosenAtMs])
}
